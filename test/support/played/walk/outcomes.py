"""How a story has gone, and how that is told."""

from __future__ import annotations

import re
from typing import NamedTuple

from played.walk import administrator, excuses
from played.walk.stories import Story


class Outcome(NamedTuple):
    """``broken`` has the evidence by demand. ``serving`` has the hosts that serve in the end."""

    story: Story
    broken: dict
    excuses: set
    serving: tuple
    told: list

    def list_commands(self):
        """Those of cmha's that act, without their site."""
        typed = (line for line in self.told if re.match(r"salt-run .*(confirm|drill)=True$", line))
        return [re.sub(r" site=\w+", "", line) for line in typed]

    def tell(self, with_screens=True):
        """The story as the commands to type."""
        told = [line for line in self.told if with_screens or not line.startswith("    |")]
        verdicts = [f"# BROKEN {it.value}: {evidence}" for it, evidence in self.broken.items()]
        return "\n".join([f"# {self.story}", *told, *verdicts, f"# {self.story!r}"])


def go_through(story, ground):
    walk = administrator.Walk(story, ground)
    walk.go()
    found = walk.judge.broken
    excused = {demand: excuses.find(demand, walk, evidence) for demand, evidence in found.items()}
    return Outcome(
        story,
        broken={demand: evidence for demand, evidence in found.items() if not excused[demand]},
        excuses=set(filter(None, excused.values())),
        serving=tuple(host for each in ground.look().values() for host in each.serving),
        told=walk.told,
    )
