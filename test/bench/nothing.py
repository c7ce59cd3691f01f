"""How long it takes to find that there is nothing to do, against what Salt takes to do nothing, in one run.

    make bench                     after the other tables, where a lab can run

On booted hosts, two verified pairs. All figures are medians:

noop_orchestrate   cmha.orchestrate, against an orchestration of four steps with an empty state file each
noop_highstate     state.apply cmha on one host, against an empty state file there
noop_status        cmha.status, against a test.ping to the same hosts
standby_checks     cmha.status where Cloudera Manager has its database, mounts and certificates, against the
                   same with the standby's checks and the note of the last serving switched off. The
                   difference should be at most 0.3 s.

Seconds depend on the machine; the ratio is what counts. They go to bench.json (or $CMHA_BENCH), too.
"""

import json
import os
import statistics
import sys
import time

import booted
import figures
import labs
import whole_site

from _cmha.cloudera import fitness

RUNS = 5
ALL = ("salt", "-L", ",".join(labs.HOSTS))
STATUS = ("salt-run", "cmha.status")
# Pillar has no switch for the note, so a line is added to the hosts' synced module
SERVED = "/var/cache/salt/minion/extmods/utils/_cmha/host/cloudera/cmha_served.py"
NO_NOTE = "_note = lambda *_: None"
ROWS = {
    "noop_orchestrate": (
        ("salt-run", "state.orch", "cmha.orchestrate"),
        ("salt-run", "state.orch", "bench.four_steps"),
    ),
    "noop_highstate": (
        ("salt", "cms1", "state.apply", "cmha"),
        ("salt", "cms1", "state.apply", "bench.empty"),
    ),
    "noop_status": (STATUS, (*ALL, "test.ping")),
}


def took(lab, command):
    """Seconds of a command on the master, which has to go well."""
    began = time.monotonic()
    lab.on("master", *command)
    return time.monotonic() - began


def measured(lab, command, against):
    """By turns: what else the machine does meets both."""
    both = [(took(lab, command), took(lab, against)) for _ in range(RUNS)]
    seconds, floor = (statistics.median(each) for each in zip(*both))
    return figures.row(seconds, " ".join(against), floor)


def measure_standby_checks(lab):
    """By turns, as the others."""
    whole_site.build(lab)
    whole_site.wait_until_whole(lab)
    for pair in ("cms", "mgmt"):  # only a host that has served is compared
        lab.on("master", "salt-run", "cmha.failover", pair)
    checked = lab.on("master", "cat", "/srv/pillar/cmha.sls")
    unchecked = checked.replace(
        "cmha:\n", f"cmha:\n  preflight: {{skip: {json.dumps(fitness.NAMES)}}}\n", 1
    )

    def status_with(pillar):
        edit = "/^_note = /d" if pillar == checked else f"$a{NO_NOTE}"
        for host in labs.HOSTS:
            lab.on(host, "sed", "-i", edit, SERVED)
        lab.write_pillar(pillar)
        took(lab, STATUS)  # the first one after a change of pillar reads the sites anew
        return took(lab, STATUS)

    both = [(status_with(checked), status_with(unchecked)) for _ in range(RUNS)]
    seconds, floor = (statistics.median(each) for each in zip(*both))
    return figures.row(seconds, "cmha.status without these checks and the note", floor)


def measure(lab):
    lab.run("up", "--die-with", str(os.getpid()))
    lab.run("restore", "converged")
    rows = {}
    for name, (command, against) in ROWS.items():
        print(f"{name}: {' '.join(command)}", file=sys.stderr)
        rows[name] = measured(lab, command, against)
    rows["standby_checks"] = measure_standby_checks(lab)
    return rows


def main():
    rows = booted.measured(
        measure, "what it costs to have nothing to do isn't", os.environ.get("LAB", "bench")
    )
    if rows is None:
        return
    figures.keep(**rows)
    print("\nnothing to do: median seconds, those of what it is compared to, ratio")
    figures.show(**rows)


if __name__ == "__main__":
    main()
