"""
The rules by which a pair moves its service by itself. Pure: ``host/actions/healer.py`` looks and acts.

The active host tells its peer what it can't reach, and the standby decides. It takes the service over when it
has had all of that for long enough, and ``gate.py`` has no objection. No two clocks are compared.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from enum import Enum, auto
from typing import NamedTuple

from _cmha.checks import gate
from _cmha.checks.heal_memory import Cluster, Memory, Message, View
from _cmha.cloudera import lacks

_MOVES_APART_SECONDS = 1800
# The costly checks begin so long before a move is due. On a mount that hangs, each runs into its timeout.
_CHECK_AHEAD_SECONDS, _CHECK_AHEAD_OF_HANG_SECONDS = 20, 60
_LATE_CHECK_SECONDS = 200
_SILENT_AGENT_SECONDS = 60


class State(Enum):
    """Of this host, as the one that would take the service over."""

    TAKING_OVER = auto()
    IDLE = auto()
    HELD = auto()  # by what each look shows
    COUNTING = auto()
    REFUSED = auto()  # by the costly checks
    NEARLY_DUE = auto()
    CHECKING = auto()
    DUE = auto()


class Decision(NamedTuple):
    """``line`` is for status; ``cause``, of a move that begins, for the history."""

    state: State
    line: str | None = None
    cause: str | None = None

    @property
    def draws_service(self) -> bool:
        return self.state in (State.TAKING_OVER, State.DUE)

    @property
    def needs_check(self) -> bool:
        return self.state in (State.REFUSED, State.NEARLY_DUE, State.CHECKING)


def decide(view: View) -> Decision:
    """By the first of ``RULES`` that has something to say."""
    return next(filter(None, (rule(view) for rule in RULES)))


def remember(memory: Memory, decision: Decision) -> None:
    memory.moves.takes_over = decision.draws_service
    if decision.state is State.DUE:
        memory.moves.next_move = memory.looks.now + _MOVES_APART_SECONDS


def tell(view: View) -> Message:
    """What the peer has to know."""
    looks, moves, cluster = view.memory.looks, view.memory.moves, view.cluster
    heard = view.memory.hearing.message
    has_trouble = looks.lacking or view.misses or needs_versions(view.memory, cluster)
    if not has_trouble and not view.deaths and not moves.asked_at and not heard.misses:
        return Message()
    message = Message(
        looks.states,
        view.installed.versions,
        asks=moves.asked_at,
        misses=list(view.misses),
        reaches=[each for each in heard.misses if each in view.reaches],
        runs_unknown=view.runs_unknown,
    )
    if not looks.lacking or cluster.active != [cluster.here] or cluster.is_stopped_by_hand:
        return message
    seconds = {need: int(looks.age(need)) for need in looks.lacking}
    return replace(message, seconds=seconds, wait=max(int(moves.next_move - view.now), 0))


def needs_versions(memory: Memory, cluster: Cluster) -> bool:
    """Whether a start may be tried again. An old failure of a monitor is no reason."""
    has_failed_start = any(each.task == "start" for each in cluster.failures.values())
    is_down = bool(cluster.failures) and not cluster.is_started
    return has_failed_start or is_down or bool(memory.tries.last_failure)


def is_alert(memory: Memory, cluster: Cluster | None) -> bool:
    """Whether something may have to be done within seconds. Else the healer is idle, and cheap: a standby's
    lack may last for days."""
    heard, is_lacking = memory.hearing.message, bool(memory.looks.lacking)
    if memory.moves.asked_at or heard.asks or heard.seconds:
        return True
    if cluster is None or not cluster.is_started:
        has_failed = cluster is not None and needs_versions(memory, cluster)
        return is_lacking or memory.moves.takes_over or has_failed
    return is_lacking if cluster.here in cluster.active else memory.moves.takes_over


def why_not_taken_over(view: View) -> str | None:
    """What speaks against this host, whatever the peer's fault is."""
    return _own_lack(view) or _of_gate(view)


# --- the rules, in their order -------------------------------------------------------------------


def _goes_on_taking_over(view: View) -> Decision | None:
    """The attribute counts as well as the memory: a process may end at any time, and the move goes on."""
    has_begun = view.memory.moves.takes_over or view.cluster.has_points
    if not has_begun or not _is_still_better(view):
        return None
    if not _has_active_peer_a_lack(view):
        return Decision(State.TAKING_OVER)
    line = (
        f"{_lead(view)} is failing over to {view.cluster.here}, unless a constraint prevents that"
    )
    return Decision(State.TAKING_OVER, line)


def _is_idle(view: View) -> Decision | None:
    return None if _has_active_peer_a_lack(view) else Decision(State.IDLE)


def _is_held(view: View) -> Decision | None:
    obstacle = _own_lack(view) or _of_cluster(view.cluster) or _of_gate(replace(view, check=None))
    return (
        Decision(State.HELD, f"{_lead(view)} won't fail over, because {obstacle}")
        if obstacle
        else None
    )


def _is_counting(view: View) -> Decision | None:
    ahead = _CHECK_AHEAD_OF_HANG_SECONDS if _does_peer_hang(view) else _CHECK_AHEAD_SECONDS
    if max(_left_to_count(view), _left_to_wait(view)) <= ahead:
        return None
    return Decision(State.COUNTING, _countdown(view))


def _is_refused(view: View) -> Decision | None:
    objection = _of_gate(view)
    return (
        Decision(State.REFUSED, f"{_lead(view)} won't fail over, because {objection}")
        if objection
        else None
    )


def _is_nearly_due(view: View) -> Decision | None:
    if max(_left_to_count(view), _left_to_wait(view)) <= 0:
        return None
    return Decision(State.NEARLY_DUE, _countdown(view))


def _is_checking(view: View) -> Decision | None:
    if view.check:
        return None
    asked_at = view.memory.moves.asked_at
    if asked_at and view.now - asked_at > _LATE_CHECK_SECONDS:
        why = (
            "the checks on one of the hosts haven't returned a result; see journalctl -u cmha-heal on both "
            "hosts"
        )
        return Decision(State.CHECKING, f"{_lead(view)} won't fail over, because {why}")
    line = (
        f"{_lead(view)} fails over to {view.cluster.here} once the checks on both hosts have passed"
    )
    return Decision(State.CHECKING, line)


def _is_due(view: View) -> Decision:
    line = f"{_lead(view)} fails over to {view.cluster.here} now"
    return Decision(State.DUE, line, f"{_lack(view)} for {view.cluster.seconds} s")


RULES: tuple[Callable[[View], Decision | None], ...] = (
    _goes_on_taking_over,
    _is_idle,
    _is_held,
    _is_counting,
    _is_refused,
    _is_nearly_due,
    _is_checking,
    _is_due,
)


# --- what the rules ask --------------------------------------------------------------------------


def _is_still_better(view: View) -> bool:
    """As long as this holds, no preference for the old host draws the service back."""
    cluster, peer_lacks = view.cluster, view.memory.hearing.message.has_lack
    is_whole = not view.memory.looks.lacking
    if not cluster.is_managed or cluster.has_failed("start", cluster.here):
        return False
    if not cluster.is_started:  # the move is under way
        return is_whole or peer_lacks
    if cluster.active == [cluster.here]:
        return peer_lacks
    # a ban has kept the service on the peer: when that goes, this decision may be old
    return is_whole and peer_lacks and view.now <= view.memory.moves.next_move


def _has_active_peer_a_lack(view: View) -> bool:
    has_lack = bool(view.memory.hearing.message.seconds)
    return has_lack and view.is_peer_heard and view.cluster.active == [view.cluster.peer]


def _own_lack(view: View) -> str | None:
    here, own, message = view.cluster.here, view.memory.looks.states, view.memory.hearing.message
    for need in {**message.states, **own}:
        state = own.get(need, lacks.UNKNOWN)
        if state == lacks.UNKNOWN:
            return f"it is unknown whether {here} can access {need}"
        if lacks.is_lack(state):
            return (
                f"{here} {lacks.describe(state, need)}{' too' if need in message.seconds else ''}"
            )
    return None


def _of_cluster(cluster: Cluster) -> str | None:
    if not cluster.is_settled:
        return "the pair is paused, a move is under way, or a node isn't online"
    if cluster.has_failed("start", cluster.here):
        return f"the service has failed to start on {cluster.here}"
    return None


def _of_gate(view: View) -> str | None:
    fencing = gate.Fencing.WORKS
    if not view.cluster.has_fencing:
        fencing = gate.Fencing.OFF
    elif view.check and not view.check.can_fence:
        fencing = gate.Fencing.FAILS
    origin = gate.Node(view.cluster.peer, may_stick=_does_peer_hang(view), fencing=fencing)
    return gate.why_not_moved(origin, view.own_node)


def _does_peer_hang(view: View) -> bool:
    return lacks.HANGS in view.memory.hearing.message.states.values()


def _longest_lack(view: View) -> tuple[str, float]:
    """The need that the peer has lacked for longest while this host has had it; and for how long."""
    lacked = view.memory.hearing.message.seconds
    times = {need: min(seconds, view.memory.looks.age(need)) for need, seconds in lacked.items()}
    return max(times.items(), key=lambda each: each[1])


def _left_to_count(view: View) -> float:
    at_rest = view.now - view.memory.moves.settled_since
    return view.cluster.seconds - min(_longest_lack(view)[1], at_rest)


def _left_to_wait(view: View) -> float:
    """Either host may have begun the last move."""
    return max(view.memory.hearing.message.wait, view.memory.moves.next_move - view.now)


def _lack(view: View) -> str:
    need, _ = _longest_lack(view)
    return f"{view.cluster.peer} {lacks.describe(view.memory.hearing.message.states[need], need)}"


def _lead(view: View) -> str:
    need, _ = _longest_lack(view)
    return f"{_lack(view)} for {view.memory.hearing.message.seconds[need]} s; the service"


def _countdown(view: View) -> str:
    to_count, to_wait = _left_to_count(view), _left_to_wait(view)
    why = ", 30 minutes after the last failover by self-healing" if to_wait > to_count else ""
    return f"{_lead(view)} fails over to {view.cluster.here} in {max(to_count, to_wait):.0f} s{why}"


# --- an agent that hangs -------------------------------------------------------------------------


def watch_agent(memory: Memory, cluster: Cluster, answers: bool | None) -> bool:
    """Notes whether Cloudera's agent ``answers``, and returns whether it has fallen silent. Only one that
    has answered in this run can, since a start may be slow."""
    watch, now = memory.agent, memory.looks.now
    if answers:
        watch.agent_answered = now
    elif cluster.active != [cluster.here] or cluster.is_stopped_by_hand:
        watch.agent_answered = 0
    if answers is not False or memory.looks.lacking or not cluster.is_managed:
        watch.agent_excused = now
    limit = min(cluster.seconds, _SILENT_AGENT_SECONDS)
    return bool(watch.agent_answered) and now - watch.agent_excused >= limit
