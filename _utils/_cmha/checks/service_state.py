"""
Where a pair's service is, and what it does there. ``service_state_rules.py`` works that out once for a
report, and whoever tells or decides something about the service reads it here. Pure.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, replace
from enum import Enum
from typing import Any


class Phase(Enum):
    """The values are those of the JSON output."""

    SERVES = "serves"
    STARTING = "starting"
    FIRST_START_FAILED = "first-start-failed"
    STOPPED_BY_HAND = "stopped-by-hand"
    STOPPED_IN_PAUSE = "stopped-in-pause"
    DOWN = "down"
    ON_BOTH_HOSTS = "on-both-hosts"
    UNKNOWN = "unknown"


@dataclass(frozen=True)
class ServiceState:
    """
    nodes
        Where the service is, or was last.
    running
        The nodes on which it has a process, whether that serves or not.
    since
        When this phase began, in ISO 8601 and UTC, if that is known.
    is_upgrading
        A start in a pause may be upgrading the database, and so has no time limit.
    failures, is_retried
        Of a first start that has failed: how often, and whether systemd goes on restarting the server.
    unchecked
        In a pause, the nodes on which nobody can tell whether the service runs.

    The rest is the evidence, for a decision that may rest on one witness only. JSON has it beside ``state``.

    listed, lost
        Where Pacemaker has the service started, be it in a pause or on a dead host; and those of these nodes
        that it waits to fence.
    seen, left
        The nodes whose own host says that the service runs; and that only its roles do.
    answering, mute
        The nodes whose HTTP check has passed; and has failed.
    """

    phase: Phase
    nodes: tuple[str, ...] = ()
    running: tuple[str, ...] = ()
    since: str | None = None
    is_upgrading: bool = False
    failures: int = 0
    is_retried: bool = False
    unchecked: tuple[str, ...] = ()
    listed: tuple[str, ...] = ()
    lost: tuple[str, ...] = ()
    seen: tuple[str, ...] = ()
    left: tuple[str, ...] = ()
    answering: tuple[str, ...] = ()
    mute: tuple[str, ...] = ()

    @property
    def active(self) -> str | None:
        """The node on which Pacemaker has the service, if that is exactly one."""
        return self.listed[0] if len(self.listed) == 1 else None

    @property
    def occupied(self) -> tuple[str, ...]:
        """The nodes whose own host sees the service, or a part of it."""
        return (*self.seen, *self.left)

    def is_only_on(self, node: str) -> bool:
        """By Pacemaker's word and by the hosts' own."""
        return self.listed == self.seen == (node,)

    @property
    def is_stopped(self) -> bool:
        """On purpose."""
        return self.phase in (Phase.STOPPED_BY_HAND, Phase.STOPPED_IN_PAUSE)

    def to_json(self) -> dict[str, Any]:
        return {
            "name": self.phase.value,
            "nodes": list(self.nodes),
            "running": list(self.running),
            "since": self.since,
            "is_upgrading": self.is_upgrading,
            "failures": self.failures,
            "is_retried": self.is_retried,
            "unchecked": list(self.unchecked),
        }


def of_report(report: Mapping[str, Any]) -> ServiceState:
    return read(report["service"])


def read(service: Mapping[str, Any]) -> ServiceState:
    """Of a report's ``service``."""
    answers = service.get("answers", {})
    return replace(
        _read_verdict(service),
        listed=tuple(service.get("nodes", ())),
        lost=tuple(service.get("lost", ())),
        seen=tuple(service.get("seen", ())),
        left=tuple(service.get("left", ())),
        answering=tuple(node for node, has_passed in answers.items() if has_passed),
        mute=tuple(node for node, has_passed in answers.items() if has_passed is False),
    )


def _read_verdict(service: Mapping[str, Any]) -> ServiceState:
    """A report of an earlier release, as in the job cache, tells only where it ran."""
    if "state" not in service:
        nodes, running = service.get("nodes", ()), tuple(service.get("seen", ()))
        phase = Phase.SERVES if nodes or running else Phase.DOWN
        return ServiceState(phase, tuple(nodes or running), running, service.get("since"))
    state = service["state"]
    return ServiceState(
        phase=Phase(state["name"]),
        nodes=tuple(state["nodes"]),
        running=tuple(state["running"]),
        since=state["since"],
        is_upgrading=state["is_upgrading"],
        failures=state["failures"],
        is_retried=state["is_retried"],
        unchecked=tuple(state["unchecked"]),
    )


def describe(resource: str, state: ServiceState) -> str:
    """As a sentence: ``cloudera-scm-server runs on cms2``."""
    where = " and ".join(state.nodes)
    return {
        Phase.SERVES: f"{resource} runs on {where}",
        Phase.STARTING: f"{resource} is starting on {where}",
        Phase.FIRST_START_FAILED: f"{resource} has failed to start on {where}",
        Phase.STOPPED_BY_HAND: f"{resource} was stopped by hand on {where}",
        Phase.STOPPED_IN_PAUSE: f"{resource} is stopped in a pause",
        Phase.DOWN: f"{resource} is down on {where}" if where else f"{resource} runs on no host",
        Phase.ON_BOTH_HOSTS: f"{resource} runs on both hosts",
        Phase.UNKNOWN: f"it is unknown whether {resource} runs",
    }[state.phase]
