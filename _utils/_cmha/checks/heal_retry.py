"""
The rules by which a start that has failed is tried again. Pure.

Each host has Pacemaker forget its own failed start. The pause between two tries doubles, and ends at once
when something that the host lacked is back.
"""

from __future__ import annotations

from collections.abc import Callable
from enum import Enum, auto
from typing import NamedTuple

from _cmha.checks import gate
from _cmha.checks.heal_memory import Cluster, Memory, View

_FIRST_PAUSE_SECONDS, _LONGEST_PAUSE_SECONDS = 30, 600


class State(Enum):
    NO_FAILURE = auto()
    HELD = auto()
    RUNS_HERE = auto()  # somebody has started it past Pacemaker
    CHECKING = auto()  # the service runs on the peer, and this host may become its standby again
    UNFIT = auto()
    FORGIVEN = auto()
    PAUSING = auto()
    DUE = auto()


class Decision(NamedTuple):
    """``line`` is for status."""

    state: State
    line: str | None = None

    @property
    def cleans_up(self) -> bool:
        return self.state in (State.RUNS_HERE, State.FORGIVEN, State.DUE)

    @property
    def needs_check(self) -> bool:
        return self.state is State.CHECKING


def observe(memory: Memory, cluster: Cluster) -> None:
    """Before each decision."""
    tries, looks = memory.tries, memory.looks
    if cluster.active or not tries.last_failure:
        tries.last_active = looks.now
    if looks.has_regained or looks.now - tries.failed_at > 2 * _LONGEST_PAUSE_SECONDS:
        tries.tries, tries.next_check = 0, 0
    if not cluster.has_failed("start", cluster.here):
        tries.is_excused = False
        if cluster.is_started:
            tries.last_failure = ""
        return
    tries.last_failure, tries.failed_at = cluster.failures[cluster.here].line, looks.now
    if looks.lacking or cluster.has_failed("start", cluster.peer):
        tries.is_excused = True


def decide(view: View) -> Decision:
    """By the first of ``RULES`` that has something to say."""
    return next(filter(None, (rule(view) for rule in RULES)))


def remember(memory: Memory, decision: Decision) -> None:
    if decision.state is State.DUE:
        memory.tries.tries += 1
        memory.tries.last_active = memory.looks.now
    if decision.state is State.UNFIT:
        memory.tries.next_check = memory.looks.now + _LONGEST_PAUSE_SECONDS


def may_mount(cluster: Cluster) -> bool:
    """Not in a pause, nor below a service that runs."""
    return cluster.is_managed and cluster.is_online and cluster.here not in cluster.active


def is_start_due(cluster: Cluster) -> bool:
    """Only then does a mount count that a person may have unmounted."""
    return not cluster.active and cluster.has_failed("start", cluster.here)


def _has_no_failure(view: View) -> Decision | None:
    if view.cluster.has_failed("start", view.cluster.here):
        return None
    failure = view.memory.tries.last_failure
    return Decision(
        State.NO_FAILURE, f"{failure}; self-healing is retrying the start" if failure else None
    )


def _is_held(view: View) -> Decision | None:
    """After a stop that has failed, the service may still be on the peer."""
    cluster = view.cluster
    is_blocked = cluster.has_failed("stop", cluster.peer) or cluster.is_stopped_by_hand
    if is_blocked or not cluster.is_managed or not view.own_node.suits_database:
        return Decision(State.HELD)
    return None


def _runs_on_peer(view: View) -> Decision | None:
    """Without its failure this host gets the service after a crash, or at once where it is preferred."""
    if not view.cluster.is_started:
        return None
    tries = view.memory.tries
    if not tries.is_excused or view.memory.looks.lacking or view.now < tries.next_check:
        return Decision(State.HELD)
    if not view.check:
        return Decision(State.CHECKING)
    return Decision(State.UNFIT if gate.why_not_started(view.own_node) else State.FORGIVEN)


def _runs_unknown_to_pacemaker(view: View) -> Decision | None:
    """A try would start a second service. After a cleanup on the host where it runs, Pacemaker probes that
    host, and takes the service as it is."""
    cluster = view.cluster
    if view.runs_unknown:
        return Decision(State.RUNS_HERE)
    if view.memory.hearing.message.runs_unknown:
        line = (
            f"self-healing doesn't retry the start on {cluster.here}, because the service is already "
            f"running on {cluster.peer}"
        )
        return Decision(State.HELD, line)
    return None


def _is_pausing(view: View) -> Decision | None:
    tries = view.memory.tries
    pause = min(_FIRST_PAUSE_SECONDS * 2**tries.tries, _LONGEST_PAUSE_SECONDS)
    left = tries.last_active + pause - view.now
    if left <= 0 or view.memory.looks.has_regained:
        return None
    if view.cluster.active:  # the peer has its try
        return Decision(State.PAUSING)
    return Decision(
        State.PAUSING, f"{tries.last_failure}; self-healing retries the start in {left:.0f} s"
    )


def _is_due(view: View) -> Decision:
    return Decision(
        State.DUE, f"{view.memory.tries.last_failure}; self-healing is retrying the start"
    )


RULES: tuple[Callable[[View], Decision | None], ...] = (
    _has_no_failure,
    _is_held,
    _runs_on_peer,
    _runs_unknown_to_pacemaker,
    _is_pausing,
    _is_due,
)
