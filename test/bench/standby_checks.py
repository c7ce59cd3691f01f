"""What the checks of the standby add to cmha.status.

    make bench                     after the other tables, where a lab can run

cmha.status where Cloudera Manager has its database, mounts and certificates, against the same with those
checks and the note of the last serving switched off. The difference should be at most 0.3 s.

The figures are medians. They go to bench.json (or $CMHA_BENCH), too.
"""

import json
import os
import statistics
import time

import booted
import figures
import labs
import whole_site

from _cmha.cloudera import fitness

RUNS = 5
STATUS = ("salt-run", "cmha.status")
# Pillar has no switch for the note, so a line is added to the hosts' synced module
SERVED = "/var/cache/salt/minion/extmods/utils/_cmha/host/cloudera/cmha_served.py"
NO_NOTE = "_note = lambda *_: None"


def took(lab, command):
    """Seconds of a command on the master, which has to go well."""
    began = time.monotonic()
    lab.on("master", *command)
    return time.monotonic() - began


def measure_standby_checks(lab):
    """By turns: what else the machine does meets both."""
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
    return {"standby_checks": measure_standby_checks(lab)}


def main():
    rows = booted.measured(
        measure, "the checks of the standby aren't", os.environ.get("LAB", "bench")
    )
    if rows is None:
        return
    figures.keep(**rows)
    print("\nstatus: median seconds, those without the checks, ratio")
    figures.show(**rows)


if __name__ == "__main__":
    main()
