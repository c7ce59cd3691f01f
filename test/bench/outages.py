"""What each row of docs/outages.md costs a client behind HAProxy, with a server that is slow to start.

    make bench-healing START=190

Each outage stands against its floor: the rule's own wait, and the starts that it allows. The aim is 1.15.
"""

from __future__ import annotations

import os
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import figures
import healing
import live_faults as faults
import slow_server
import whole_site
from cms_hosts import JAVA, SETTINGS, clean_up, kill, settings
from day_two import active_node, peer
from labs import CMS
from recovering import lose_power

# The rules' own waits, in seconds
MONITOR, HANG, LACK, SILENT_MOUNT, FENCING, ELECTION = 30, 150, 90, 20, 15, 20
FOR_GOOD = 10  # seconds


def outage(lab: Any, fault: Callable[[], object]) -> float:
    """From a client's last page, or the fault's beginning, to its next page."""
    with ThreadPoolExecutor() as pool:
        began, made = time.monotonic(), pool.submit(fault)
        end, misses = began + 300, 0
        while misses < 3:  # one slow answer is no outage
            misses = 0 if whole_site.is_served(lab, "cms") else misses + 1
            began = began if misses else time.monotonic()
            if began > end:
                raise SystemExit("the fault has caused no outage: there is nothing to measure")
            time.sleep(0.3)
        seconds = wait_until_served_for_good(lab) - began
    made.result()
    return seconds


def wait_until_served_for_good(lab: Any) -> float:
    """Returns since when. A frozen server that is told to stop may give a page before it ends."""
    while True:
        whole_site.wait_until_served(lab, "cms", 3600)
        since = time.monotonic()
        while whole_site.is_served(lab, "cms"):
            if time.monotonic() - since > FOR_GOOD:
                return since
            time.sleep(0.3)


def measure(lab: Any, start: int) -> dict[str, Any]:
    lab.run("up", "--die-with", str(os.getpid()), "site")
    whole_site.wait_until_whole(lab)
    slow_server.slow_down(lab, start)
    rows = {}

    def row(name: str, wait: int, fault: Callable[[], object]) -> None:
        rows[name] = figures.row(outage(lab, fault), f"{wait} s and a start", wait + start)
        figures.show(**{name: rows[name]})

    def fail_over() -> None:
        lab.runner("cmha.failover", "cms")

    def recover() -> None:
        lab.runner("cmha.recover", "pair=cms", "confirm=True")

    row("planned_failover", 0, fail_over)
    row("first_death", 0, lambda: kill(lab, active_node(lab)))
    row("second_death", MONITOR, lambda: kill(lab, active_node(lab)))
    clean_up(lab)
    row("hang", HANG, lambda: lab.on(active_node(lab), "pkill", "-STOP", "-f", JAVA))
    clean_up(lab)
    life = start * 3 // 4
    with settings(lab, [peer(active_node(lab))], f"DIES_AFTER={life}"):
        row("failed_start", 2 * life, fail_over)

    here, _ = healing.begin(lab, "cms")
    with faults.during(lab, faults.NO_DATABASE, here):
        row("database_lost", LACK, lambda: None)

    here, _ = healing.begin(lab, "cms")
    row("crash", FENCING, lambda: lab.run("crash", here))
    lab.run("boot", here)
    lose_power(lab, *CMS)
    row("both_hosts_down", ELECTION, recover)

    here, _ = healing.begin(lab, "cms")
    hang = f"echo PAGES=filer >>{SETTINGS}; {faults.hanging(faults.SERVERS_DIRECTORY).make}"
    row("mount_hangs", LACK + SILENT_MOUNT, lambda: lab.on(here, "sh", "-ec", hang))
    return rows
