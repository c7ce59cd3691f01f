"""For how long clients behind HAProxy have no server when it fails over, against the floor, in one run.

    make bench-clients             alone; make bench runs it too

On one booted pair, with the HAProxy of docs/recipes.md. Both figures come from the same client, which asks
for a page ten times a second, and are medians:

floor     the service is stopped and started by hand on one host; the client asks the hosts
failover  salt-run cmha.failover; the client asks HAProxy

The aim is 1.2 times the floor, plus what HAProxy's check needs to find the new host (inter times rise).
"""

from __future__ import annotations

import os
import re
import statistics
import sys
from collections.abc import Callable
from typing import Any

import balancer
import booted
import day_two
import figures
from guide import wait_for
from unguarded import REMOVE_GUARD_AND_HOLD

RUNS = 3
AIM = 1.2
ADDRESSES = ("192.0.2.11", "192.0.2.12")
RESTART = f"service {day_two.SERVER} stop && service {day_two.SERVER} start"
# As test/lab/client.py has them
PAUSE_SECONDS, TIMEOUT_SECONDS = 0.1, 1


def outage(lab: Any, addresses: tuple[str, ...], action: Callable[[], object]) -> float:
    """Seconds from the client's last answer to its next."""
    page = " || ".join(f"curl -sf -m 1 -o /dev/null http://{each}:7180/" for each in addresses)
    wait_for(lab, "cms1", page)
    with lab.client(addresses) as seen:
        action()
        wait_for(lab, "cms1", page)
    if not seen["missed"]:
        sys.exit("the client has missed nothing: there is nothing to measure")
    first, last = seen["missed"][0], seen["missed"][-1]
    last_took = TIMEOUT_SECONDS if "timed out" in last[-1] else PAUSE_SECONDS
    return float(last[0] + last_took - first[0] + PAUSE_SECONDS)


def check_seconds() -> int:
    ((inter, rise),) = re.findall(r"inter (\d+)s .*rise (\d+)", balancer.configuration())
    return int(inter) * int(rise)


def measure(lab: Any) -> dict[str, Any]:
    lab.run("up", "--die-with", str(os.getpid()), "converged", "cms")
    balancer.install(lab)
    # HAProxy takes both hosts for active until it has checked them
    wait_for(lab, balancer.HOST, "journalctl -u haproxy | grep -q 'cms/cms. is DOWN'")
    fail_over = ("master", "salt-run", "cmha.failover", "cms")
    moves = [outage(lab, (balancer.ADDRESS,), lambda: lab.on(*fail_over)) for _ in range(RUNS)]
    active = day_two.active_node(lab)
    lab.on(active, "sh", "-c", REMOVE_GUARD_AND_HOLD)
    with day_two.unwatched(lab, active):
        floors = [
            outage(lab, ADDRESSES, lambda: lab.on(active, "sh", "-c", RESTART)) for _ in range(RUNS)
        ]
    floor = statistics.median(floors)
    row = figures.row(statistics.median(moves), "a stop and a start on one host", floor)
    return {**row, "aim_seconds": round(AIM * floor + check_seconds(), 2)}


def main() -> None:
    name = os.environ.get("LAB", "bench")
    row = booted.measured(measure, "the outage behind HAProxy isn't", name)
    if row is None:
        return
    figures.keep(behind_haproxy=row)
    print(
        "\na failover behind HAProxy: median seconds, those of a stop and a start on one host, ratio"
    )
    figures.show(behind_haproxy=row)
    print(
        f"the aim, {AIM} times those plus {check_seconds()} s for its check: {row['aim_seconds']} s"
    )


if __name__ == "__main__":
    main()
