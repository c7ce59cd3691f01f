"""How soon clients are served again, on the whole site with fencing and the default of self_heal. One run.

    make bench-healing             alone; make bench runs it too
    make bench-healing START=190   in place of these, the rows of outages.py

idle           processor seconds of cmha-heal on the busiest host, against a core's. The aim is 0.02
lost_database  the active host alone loses the database, against 120 s and a start. The aim is 1.0
hung_mount     a role is stuck on a mount that hangs, against 200 s and a start. The aim is 1.0
power_failure  cmha.recover after all hosts have booted, against the orchestration. The aim is 1.0
late_filer     start_on_boot: always, and filer and database return last; against 90 s and the starts
"""

from __future__ import annotations

import os
import time
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from typing import Any

import booted
import figures
import live_faults as faults
import outages
import whole_site
from day_two import active_node, peer
from healing import is_started_on, says
from labs import HOSTS
from recovering import boots_before_filer_and_database, lose_power

IDLE_SECONDS = 60
# Of the unit's shell, of the healer below it, and of their children that have ended; see proc(5)
TICKS = """
shell=$(systemctl show --value -p MainPID cmha-heal)
for pid in $shell $(pgrep -P $shell); do cat /proc/$pid/stat; done |
    awk '{ticks += $14 + $15 + $16 + $17} END {print ticks}'
"""


def idle(lab: Any) -> dict[str, Any]:
    before = {host: int(lab.on(host, "sh", "-c", TICKS)) for host in HOSTS}
    time.sleep(IDLE_SECONDS)
    ticks = max(int(lab.on(host, "sh", "-c", TICKS)) - before[host] for host in HOSTS)
    if ticks <= 0:
        raise SystemExit("cmha-heal has used no time: there is nothing to measure")
    return figures.row(ticks / os.sysconf("SC_CLK_TCK"), "one core", IDLE_SECONDS)


def move(lab: Any, pair: str, script: str, aim: int) -> dict[str, Any]:
    here, service = active_node(lab, pair), whole_site.SERVICES[pair]
    lab.on(here, "sh", "-ec", script)
    began = time.monotonic()
    is_started_on(lab, pair, peer(here), 900)
    served = time.monotonic()
    start = min(
        each.start
        for each in lab.active(began)
        if (each.service, each.host) == (service, peer(here))
    )
    return figures.row(served - began, f"{aim} s and the start", aim + served - start)


def after_power_failure(lab: Any, *command: str) -> float:
    lose_power(lab, *HOSTS)
    with ThreadPoolExecutor() as pool:
        began, run = time.monotonic(), pool.submit(lab.on, "master", "salt-run", *command)
        for pair in whole_site.SERVICES:
            whole_site.wait_until_served(lab, pair, 900)
        seconds = time.monotonic() - began
    run.result()
    return seconds


def after_late_filer(lab: Any) -> dict[str, Any]:
    pillar = lab.on("master", "cat", "/srv/pillar/cmha.sls")
    lab.write_pillar(pillar.replace("site: lab", "start_on_boot: always\n  site: lab"))
    lab.salt(HOSTS, "state.apply", "cmha")
    with boots_before_filer_and_database(lab):
        for host in HOSTS:
            says(lab, host, "retries the start in", 600)
    began = time.monotonic()
    for pair in whole_site.SERVICES:
        whole_site.wait_until_served(lab, pair, 900)
    served, starts = (
        time.monotonic(),
        [each.start for each in lab.active(began) if each.start > began],
    )
    lab.write_pillar(pillar)
    lab.salt(HOSTS, "state.apply", "cmha")
    lab.on("master", "timeout", "300", "sh", "-c", "until salt-run cmha.status; do sleep 5; done")
    return figures.row(served - began, "90 s and the starts", 90 + served - min(starts))


def measure(lab: Any) -> dict[str, Any]:
    lab.run("up", "--die-with", str(os.getpid()), "site")
    whole_site.wait_until_whole(lab)
    rows = {"idle": idle(lab)}
    recovered = after_power_failure(lab, "cmha.recover", "confirm=True")
    orchestrated = after_power_failure(lab, "state.orch", "cmha.orchestrate")
    rows["power_failure"] = figures.row(recovered, "the orchestration", orchestrated)
    rows["late_filer"] = after_late_filer(lab)
    rows["lost_database"] = move(lab, "cms", faults.NO_DATABASE.make, 120)
    hang = f"{faults.STUCK_ROLE.make}; {faults.hanging(faults.STORE).make}"
    return {**rows, "hung_mount": move(lab, "mgmt", hang, 200)}


def main() -> None:
    name = os.environ.get("LAB", "bench")
    start = os.environ.get("START", "")
    if start and not (start.isdecimal() and int(start) >= 20):
        raise SystemExit(f"START={start} should be a number of seconds from 20 on, such as 190")
    chosen = partial(outages.measure, start=int(start)) if start else measure
    if rows := booted.measured(chosen, "healing isn't", name, LAB_CM="7", LAB_BMC="yes"):
        figures.keep(**rows)
        print("\nhealing and recovery: seconds, those of the aim or the baseline, ratio")
        figures.show(**rows)


if __name__ == "__main__":
    main()
