"""
Links that don't carry packets of Corosync's full size. Corosync joins over such a link, and then stalls on
both hosts at its first long message.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from _cmha.corosync.mtu import LEAST
from _cmha.util.findings import ERROR, Finding, only_host
from _cmha.util.host_facts import Fitness, Probe

CHECK = "mtu"  # its name in preflight:ignore


def find_lost_packets(facts: Mapping[str, Fitness]) -> Iterator[Finding]:
    """``facts`` has by host a mapping with ``packets``, see ``corosync_mtu.probe``."""
    by_link: dict[int, dict[str, Probe]] = {}
    for host, answer in facts.items():
        for probed in answer["packets"]:
            by_link.setdefault(probed["link"], {})[host] = probed
    for number, ends in sorted(by_link.items()):
        losing = [host for host, end in ends.items() if _has_lost(end)]
        if losing:
            yield _finding(ends, losing, f" on link {number}" if number else "")


def _has_lost(end: Probe) -> bool:
    return end["largest"] is not None and end["largest"] < end["size"]


def _finding(ends: Mapping[str, Probe], losing: list[str], on_link: str) -> Finding:
    key, size = ends[losing[0]]["key"], ends[losing[0]]["size"]
    largest = min(ends[host]["largest"] or 0 for host in losing)
    mtus = {host: end["mtu"] for host, end in ends.items() if end["mtu"]}
    small = [host for host, mtu in mtus.items() if mtu < size]
    # an interface may take a few bytes more than its MTU
    fits = min([largest, *mtus.values()])
    if small:
        cause = "the MTU is " + " and ".join(f"{mtu} on {host}" for host, mtu in mtus.items())
        repair = f"set the MTU to {size} on {' and '.join(small)}"
    else:
        cause = f"the network between the hosts has an MTU of {largest}"
        repair = f"raise the network's MTU to {size}"
    if largest < LEAST:
        cause, repair = (
            f"even packets of {LEAST} bytes are dropped",
            f"fix the network's MTU, because lowering {key} won't help",
        )
    else:
        repair += f", or set corosync:totem:{key}: {fits} in pillar and orchestrate"
    return Finding(
        "mtu-too-small",
        ERROR,
        f"Corosync's packets of {size} bytes don't reach {' and '.join(losing)}{on_link}: {cause}",
        repair,
        host=only_host(small or losing),
        path=f"cmha:corosync:totem:{key}",
    )
