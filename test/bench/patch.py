"""What patch day costs, on one booted pair behind HAProxy. Medians of RUNS runs; the default is 3.

    make bench-patch               alone; make bench runs it too

patch_outage  all that a client misses during cmha.patch, against one failover. The aim is 1.1
patch_time    cmha.patch, against its steps as a script. The aim is 1.0

Each host gets one small package and a reboot, so the times are mostly cmha's and Salt's own.
"""

from __future__ import annotations

import os
import statistics
import time
from typing import Any

import balancer
import booted
import figures
import updates
from clients import PAUSE_SECONDS, TIMEOUT_SECONDS
from day_two import SERVER, active_node, peer
from guide import wait_for
from labs import CMS

RUNS = int(os.environ.get("RUNS") or 3)
# Its arguments are the standby and the active host
BY_HAND = """
boot_id() { salt --timeout=2 --out=txt "$host" file.read /proc/sys/kernel/random/boot_id; }
salt-run cmha.status
for host; do
    salt-run cmha.leave "$host" confirm=True
    salt "$host" pkg.upgrade
    salt "$host" state.apply cmha
    old=$(boot_id)
    salt --async "$host" system.reboot
    until new=$(boot_id) && [ "$new" != "$old" ]; do sleep 0.5; done
    salt-run cmha.rejoin "$host" confirm=True
    salt-run cmha.status
done
"""
SCRIPTS = {
    "failover": "salt-run cmha.failover cms",
    "patch": "salt-run cmha.patch reboot=always confirm=True",
    "by hand": BY_HAND,
}


def timed(lab: Any, script: str) -> tuple[float, float]:
    """The seconds that it takes, and those for which a client has no answer."""
    active, page = active_node(lab), f"curl -sf -m 1 -o /dev/null http://{balancer.ADDRESS}:7180/"
    with lab.client((balancer.ADDRESS,)) as seen:
        began = time.monotonic()
        lab.on("master", "sh", "-ec", script, "sh", peer(active), active)
        seconds = time.monotonic() - began
        wait_for(lab, "master", page)
    times = [each[0] for each in seen["missed"]]
    gaps = (later - earlier for earlier, later in zip(times, [*times[1:], float("inf")]))
    waits = (
        TIMEOUT_SECONDS if "timed out" in each[-1] else PAUSE_SECONDS for each in seen["missed"]
    )
    # a miss lasts until the next one, unless there was time for an answer in between
    return seconds, sum(
        gap if gap < wait + TIMEOUT_SECONDS else wait for gap, wait in zip(gaps, waits)
    )


def measure(lab: Any) -> dict[str, Any]:
    lab.run("up", "--die-with", str(os.getpid()))
    for host in CMS:
        lab.on(host, "sed", "-i", "s/^CLAIM_AGE=.*/CLAIM_AGE=3/", f"/etc/default/{SERVER}")
        updates.offer(lab, host, "library", 0, installed=True)
    lab.on("master", "salt-run", "state.orch", "cmha.orchestrate")
    balancer.install(lab)
    wait_for(lab, balancer.HOST, "journalctl -u haproxy | grep -q 'cms/cms. is DOWN'")
    runs: dict[str, list[tuple[float, float]]] = {name: [] for name in SCRIPTS}
    for version, name in enumerate([*SCRIPTS] * RUNS, 1):
        for host in CMS:
            updates.offer(lab, host, "library", version)
        runs[name].append(timed(lab, SCRIPTS[name]))
        seconds, missed = runs[name][-1]
        print(
            f"{name}: {seconds:.1f} s, away {missed:.1f} s, load {os.getloadavg()[0]:.1f}",
            flush=True,
        )
    took = {name: statistics.median(run[0] for run in each) for name, each in runs.items()}
    away = {name: statistics.median(run[1] for run in each) for name, each in runs.items()}
    return {
        "patch_outage": figures.row(away["patch"], "one failover", away["failover"]),
        "patch_time": figures.row(took["patch"], "its steps as a script", took["by hand"]),
    }


def main() -> None:
    name = os.environ.get("LAB", "bench")
    rows = booted.measured(measure, "patch day isn't", name, LAB_CM="7", LAB_HOSTS=" ".join(CMS))
    if rows:
        figures.keep(**rows)
        print("\npatch day: median seconds, those of one failover or of a script, ratio")
        figures.show(**rows)


if __name__ == "__main__":
    main()
