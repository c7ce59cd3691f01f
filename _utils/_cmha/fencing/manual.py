"""Manual fencing: what protects a pair that has neither a fence device nor a watchdog.

Fencing is on, and the only device never succeeds. So the standby starts nothing until a person has confirmed
that its peer is off. Without any device, Pacemaker would start no resource at all.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from _cmha.cib import configuration
from _cmha.fencing import in_cib
from _cmha.pacemaker import fence_agents
from _cmha.util.findings import WARNING, Finding

ID = "cmha-manual-fencing"
ONE_LINE = (
    "for an automatic failover, add qnetd: MINION to pillar, with the minion id of a third host, and "
    "orchestrate"
)
WAITS = Finding(
    "cannot-fence",
    WARNING,
    "nothing can fence a host, so the standby waits until cmha.recover is told that the host is off",
    ONE_LINE,
)


def is_in(xml: str) -> bool:
    return configuration.agent(xml, ID) is not None


def is_all(xml: str) -> bool:
    """Whether a cluster has no other way to fence."""
    return is_in(xml) and not in_cib.devices(xml) and not in_cib.has_watchdog(xml)


def describe() -> dict[str, Any]:
    """The device, as the section ``primitives`` of a declaration."""
    return {ID: {"agent": fence_agents.MANUAL, "params": {"pcmk_host_check": "none"}}}


def declare(pacemaker: Mapping[str, Any], is_wanted: bool, xml: str) -> dict[str, Any]:
    """A pair's checked declaration with the device, or with its absence if the cluster has it."""
    others = {name: each for name, each in pacemaker["primitives"].items() if name != ID}
    if is_wanted:
        return {**pacemaker, "primitives": {**others, **describe()}}
    absent = pacemaker["absent"]
    if is_in(xml):
        absent = {**absent, "primitives": [*absent.get("primitives", ()), ID]}
    return {**pacemaker, "primitives": others, "absent": absent}
