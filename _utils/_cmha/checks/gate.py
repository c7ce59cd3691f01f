"""
The three questions that come before a stop, a start, a move or a fencing. Pure.

1. Would the service start there?
2. Can it be ended here?
3. Has a person chosen otherwise?

Healing and ``cmha.recover`` both ask here, with the findings that status has. Each function returns its
objection as a part of a line, or ``None``.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from enum import Enum, auto
from typing import Any

from _cmha.checks import standby, status_fencing
from _cmha.cloudera import faults_of_software
from _cmha.util.findings import WARNING, Finding

Report = Mapping[str, Any]


class Fencing(Enum):
    """Whether a node's peer could cut its power, and go on."""

    WORKS = auto()
    OFF = auto()
    FAILS = auto()


@dataclass(frozen=True)
class Node:
    """
    faults
        Why the service is certain to fail there, whichever version it has.
    suits_database
        See that function.
    may_stick
        A mount hangs there, or nobody can tell. No signal ends a process that has written to it.
    choice
        Why a person wants the service not to be started there.
    sign_of_life
        How a host answers that is out of its cluster, and whose minion is silent.
    carries_master
        The command that asks runs on that host, and would end with its fencing.
    """

    name: str
    faults: tuple[Finding, ...] = ()
    suits_database: bool = True
    may_stick: bool = False
    fencing: Fencing = Fencing.OFF
    choice: str | None = None
    sign_of_life: str | None = None
    carries_master: bool = False


def why_not_started(node: Node) -> str | None:
    if not node.suits_database:
        return f"the server on {node.name} doesn't match the database's version, or is only partly installed"
    if node.faults:
        return node.faults[0].text
    return None


def why_not_ended(node: Node) -> str | None:
    if not node.may_stick:
        return None
    if node.fencing is Fencing.OFF:
        why = "fencing is off"
    elif node.fencing is Fencing.FAILS:
        why = f"{node.name} can't be fenced"
    elif node.carries_master:
        why = f"salt-master runs on {node.name}"
    else:
        return None
    return f"a process on a hung mount can be stopped only by fencing, and {why}"


def why_not_moved(origin: Node, target: Node) -> str | None:
    return target.choice or why_not_started(target) or why_not_ended(origin)


def why_not_fenced(silent: Node, survivor: Node) -> str | None:
    """A fencing is for nothing unless the survivor then serves."""
    if silent.carries_master:
        return f"{silent.name} is powered on (salt-master runs on it)"
    if silent.sign_of_life:
        return f"{silent.name} is powered on ({silent.sign_of_life})"
    return why_not_started(survivor)


def suits_database(own: Mapping[str, str], is_unfinished: bool, last: Mapping[str, str]) -> bool:
    """Whether a server is known to take the database as the ``last`` one has left it, and to leave it so.
    A newer server upgrades the schema at its start, and the way back is a restore."""
    return not is_unfinished and faults_of_software.may_follow(own, last)


def select_faults(certain: Iterable[Finding]) -> tuple[Finding, ...]:
    """``Node.faults``. Status compares versions with the peer's, and the database may have seen neither."""
    return tuple(each for each in certain if each.code != "cloudera-version-mismatch")


def read_fencing(report: Report, node: str) -> Fencing:
    """By a report of status, for which the peer has asked the devices of the node that has the service."""
    if not report["fencing"]["on"]:
        return Fencing.OFF
    causes = report["survival"].get(node, {}).get("why", ())
    is_in_vain = any(each.code in status_fencing.AFTER_A_LOSS for each in causes)
    if (
        is_in_vain
        or report["fencing"].get("is_manual")
        or node in report["fencing"].get("in_vain", ())
    ):
        return Fencing.FAILS
    return Fencing.WORKS


def find_hangs(report: Report, host: str) -> list[Finding]:
    return [each for each in standby.why_unfit(report, host) if each.code == "mount-hangs"]


def warn_of_hang(report: Report, node: str, host: str) -> list[Finding]:
    """Before a move away from that node, which a person has asked for."""
    then = {
        Fencing.WORKS: f"in which case {host} is fenced",
        Fencing.OFF: "in which case, without fencing, the service stays down until the mount responds again",
        Fencing.FAILS: f"in which case the service stays down, because {host} can't be fenced",
    }[read_fencing(report, node)]
    hangs = find_hangs(report, host)
    return [
        Finding("mount-hangs", WARNING, f"{each.text}, so the stop may fail, {then}", host=host)
        for each in hangs[:1]
    ]
