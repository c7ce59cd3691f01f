"""Stories of planned work on the played site.

    make walk [STORIES=5000] [SEED=0]

plays the stories of the seeds from SEED on. Of those that break a demand in the same way, the first is
shrunk, and printed as the commands to type, with their screens. With STORIES=1 the story is printed as it is.
The exit status is 0 if no story has broken a demand.
"""

import os
import re
import sys
from collections import Counter

from played.walk import played_ground, stories


def main(environment):
    count, first = (environment.get("STORIES") or "5000"), (environment.get("SEED") or "0")
    if not (count.isdigit() and first.isdigit() and int(count)):
        print("walk: STORIES and SEED must be numbers, and STORIES at least 1", file=sys.stderr)
        return 64
    seeds, excuses, finds = range(int(first), int(first) + int(count)), Counter(), {}
    for seed in seeds:
        outcome = played_ground.play(stories.draw(seed))
        excuses.update(map(str, outcome.excuses))
        for demand, evidence in outcome.broken.items():
            finds.setdefault((demand, _without_names(evidence)), []).append(seed)
    if len(seeds) == 1:
        print(outcome.tell())
    else:
        _print_finds(finds)
    for excuse, times in sorted(excuses.items()):
        print(f"{times:7}  {excuse}")
    broken = {seed for of_find in finds.values() for seed in of_find}
    print(f"{len(seeds)} stories from seed {seeds[0]}: {len(broken)} broken")
    return 1 if broken else 0


def _without_names(evidence):
    return re.sub(r"cms|mgmt|server|agent|\d+", "", evidence)


def _print_finds(finds):
    printed = set()
    for (demand, _), seeds in finds.items():
        outcome = played_ground.shrink(stories.draw(seeds[0]), demand)
        if outcome.story not in printed:
            printed.add(outcome.story)
            print(f"=== rule {demand.value}; {len(seeds)} stories, the first with SEED={seeds[0]}")
            print(outcome.tell(), end="\n\n", flush=True)


if __name__ == "__main__":
    sys.exit(main(os.environ))
