"""What a backup by cmha.pause and cmha.resume costs clients, against a stop and a start by hand, in one run.

    make bench                     after the other tables, where a lab can run

On a whole site with Cloudera Manager 7. Nothing is done between the stop and the start. One client asks the
server for a page ten times a second. The aim is at most 10 s more.

Each figure is a median. They go to bench.json (or $CMHA_BENCH), too.
"""

import os
import statistics
import sys

import booted
import figures
import whole_site
from day_two import SERVER, active_node, orchestrated, served
from planned_work import PAUSE, RESUME

RUNS = int(os.environ.get("RUNS") or 5)


def time_outage(lab, host, script):
    with lab.client() as seen:
        lab.on(host, "sh", "-ec", script)
        served(lab, active_node(lab))
    missed = seen["missed"]
    if not missed:
        sys.exit("the client has missed nothing: there is nothing to measure")
    # from its last answer, one question before, to the next
    return missed[-1][0] - missed[0][0] + 0.2


def take_turn(lab):
    by_hand = time_outage(
        lab, active_node(lab), f"systemctl stop {SERVER}; systemctl start {SERVER}"
    )
    whole_site.wait_until_whole(lab)
    paused = time_outage(lab, "master", f"{PAUSE}; {RESUME}")
    print(f"backup {paused:.1f}/{by_hand:.1f}", file=sys.stderr)
    return paused, by_hand


def measure(lab):
    lab.run("up", "--die-with", str(os.getpid()))
    orchestrated(lab)
    whole_site.build(lab)
    whole_site.wait_until_whole(lab)
    return [take_turn(lab) for _ in range(RUNS)]


def main():
    turns = booted.measured(measure, "the outage of a backup isn't", "bench", LAB_CM="7")
    if turns is None:
        return
    seconds, by_hand = map(statistics.median, zip(*turns))
    rows = {"backup": figures.row(seconds, "a stop and a start by hand", by_hand)}
    figures.keep(**rows)
    print("\nthe outage of a backup: median seconds, those of a stop and a start by hand, ratio")
    figures.show(**rows)
    print(f"{seconds - by_hand:.1f} s more")


if __name__ == "__main__":
    main()
