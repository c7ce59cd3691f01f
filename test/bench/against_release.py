"""This checkout against the last release: two labs with Cloudera Manager 7, measured by turns in one run.

    make bench                     after the other tables, where a lab can run

move_cms, move_mgmt  the outage of a planned failover, as cmha reports it; at most 10 % more
site_status          cmha.status of a site with its database, mounts and certificates; at most 10 % more
highstate_cms, …     state.apply cmha there, with nothing to do; at most 10 % more

Each figure is a median. They go to bench.json (or $CMHA_BENCH), too.
"""

import os
import statistics
import sys
import time

import booted
import figures
import older_formula
import releases
import whole_site
from day_two import orchestrated

RUNS = int(os.environ.get("RUNS") or 9)
# Two calls of one command differ by more than the 10 % that are to be seen
COMMAND_RUNS = int(os.environ.get("RUNS") or 24)
COMMANDS = {
    "site_status": ("salt-run", "cmha.status"),
    "highstate_cms": ("salt", "cms1", "state.apply", "cmha"),
    "highstate_mgmt": ("salt", "mgmt1", "state.apply", "cmha"),
}


def time_command(lab, command):
    began = time.monotonic()
    lab.on("master", *command)
    return time.monotonic() - began


def time_move(lab, pair):
    code, data = lab.runner("cmha.failover", pair)
    if code:
        sys.exit(f"the failover of {pair} has failed: {data['error']}")
    return data["moves"][0]["away"]


def take_turn(labs, measure, subject, number):
    """Each lab goes first in every other turn, since a call may feel the end of the one before."""
    step = -1 if number % 2 else 1
    return [measure(lab, subject) for lab in labs[::step]][::step]


def compare(labs, measure, subject, runs=RUNS):
    """The first turn doesn't count: it fills caches."""
    turns = [take_turn(labs, measure, subject, number) for number in range(runs + 1)]
    print(subject, *(f"{new:.2f}/{old:.2f}" for new, old in turns[1:]), file=sys.stderr)
    seconds, before = map(statistics.median, zip(*turns[1:]))
    return figures.row(seconds, releases.LAST, before)


def measure_both(current, released):
    labs = current, released
    for lab in labs:
        lab.run("up", "--die-with", str(os.getpid()))
    older_formula.serve(released, older_formula.ON_MASTER, older_formula.archive(releases.LAST))
    released.on("master", "salt-run", "saltutil.sync_all")
    for lab in labs:
        orchestrated(lab)
    rows = {f"move_{pair}": compare(labs, time_move, pair) for pair in ("cms", "mgmt")}
    for lab in labs:
        whole_site.build(lab)
        whole_site.wait_until_whole(lab)
        for pair in ("cms", "mgmt"):  # only a host that has served is compared
            time_move(lab, pair)
    return rows | {
        name: compare(labs, time_command, each, COMMAND_RUNS) for name, each in COMMANDS.items()
    }


def in_lab(name, measure):
    return booted.measured(measure, f"the difference from {releases.LAST} isn't", name, LAB_CM="7")


def main():
    rows = in_lab("bench", lambda new: in_lab("bench-old", lambda old: measure_both(new, old)))
    if rows is None:
        return
    figures.keep(**rows)
    print(f"\nagainst the last release: median seconds, those of {releases.LAST}, ratio")
    figures.show(**rows)


if __name__ == "__main__":
    main()
