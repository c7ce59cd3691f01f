"""
The rule by which a pair mends itself. Pure: ``host/actions/healer.py`` looks and acts on each host.

The service moves when its host has lacked, for some time without a break, something that the standby has had
all that time, and the standby lacks nothing. A service that runs nowhere because its starts failed is tried
again. A host that lacks something tells its peer, and the standby decides. No two clocks are compared.
"""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Any

from _cmha.cloudera import lacks
from _cmha.cloudera.faults_of_software import may_follow
from _cmha.pacemaker import crm_mon

# What a host tells its peer, see ``Healing.tell``
Message = dict[str, Any]

_MOVES_APART_SECONDS = 1800
# What was seen or heard longer ago than this isn't known
_FRESH_SECONDS = 30
_FIRST_RETRY_SECONDS, _SLOWEST_RETRY_SECONDS = 30, 600
_SILENT_AGENT_SECONDS = 60


@dataclass(frozen=True)
class Cluster:
    """
    seconds
        Of the constraint.
    active, is_started
        The nodes where the service is, or is being started or stopped; and whether a start has ended well.
    is_managed, is_settled
        Pacemaker manages the service; and both nodes are online, and nobody moves the service.
    failures
        The service's own, by node.
    """

    here: str
    peer: str
    seconds: int
    active: list[str]
    is_started: bool
    is_managed: bool
    is_settled: bool
    can_fence: bool
    failures: dict[str, dict[str, Any]]

    def has_failed(self, task: str, node: str) -> bool:
        return self.failures.get(node, {}).get("task") == task


@dataclass
class Verdict:
    """``line`` is for status; ``cause``, of a move that begins, for the history."""

    line: str | None = None
    cause: str | None = None
    retry: bool = False


@dataclass
class Healing:
    """What a host remembers from look to look. Times are seconds since its boot."""

    now: float = 0
    states: dict[str, str] = field(default_factory=dict)
    since: dict[str, float] = field(default_factory=dict)
    packages: dict[str, str] = field(default_factory=dict)
    peers_packages: dict[str, str] = field(default_factory=dict)
    settled_on: list[str] = field(default_factory=list)
    settled_since: float = 0
    heard: Message = field(default_factory=dict)
    heard_at: float = 0
    takes_over: bool = False
    next_move: float = 0
    has_regained: bool = False
    is_excused: bool = False
    tries: int = 0
    last_active: float = 0
    last_failure: str = ""
    failed_at: float = 0
    agent_answered: float = 0
    agent_excused: float = 0

    @property
    def lacking(self) -> dict[str, str]:
        return {need: state for need, state in self.states.items() if lacks.is_lack(state)}

    def see(self, states: dict[str, str], began: float, now: float) -> None:
        before = self.states if began - self.now <= _FRESH_SECONDS else {}
        self.has_regained = any(states.get(need) == lacks.THERE for need in self.lacking)
        self.since = {
            need: self.since[need] if _is_alike(state, before.get(need, lacks.UNKNOWN)) else began
            for need, state in states.items()
        }
        self.states, self.now = states, now

    def tell(self, cluster: Cluster) -> Message:
        """Pacemaker logs each change. So it is empty while all is well, and only the active host counts."""
        if not self.lacking and not cluster.failures and not self.last_failure:
            return {}
        message = {"states": self.states, "packages": self.packages}
        if not self.lacking or cluster.active != [cluster.here]:
            return message
        seconds = {need: int(self.now - self.since[need]) for need in self.lacking}
        return {**message, "seconds": seconds, "wait": max(int(self.next_move - self.now), 0)}

    def decide(self, cluster: Cluster, heard: Message) -> Verdict:
        remembered = {} if cluster.is_started else self.peers_packages  # the peer may have died
        self.peers_packages = heard.get("packages", remembered)
        if heard != self.heard:
            # the first message may be an old one, of a peer that has stopped looking
            self.heard, self.heard_at = heard, self.now if self.heard else -_FRESH_SECONDS
        if not cluster.is_settled or cluster.active != self.settled_on:
            self.settled_on, self.settled_since = cluster.active, self.now
        self.takes_over = self.takes_over and self._is_still_better(cluster)
        retry = self._retry(cluster)
        return retry if retry.line or retry.retry else self._move(cluster)

    def is_agent_silent(self, cluster: Cluster, answers: bool | None) -> bool:
        if answers or cluster.active != [cluster.here]:
            self.agent_answered = self.now if answers else 0
        if answers is not False or self.lacking or not cluster.is_managed:
            self.agent_excused = self.now
        limit = min(cluster.seconds, _SILENT_AGENT_SECONDS)
        return bool(self.agent_answered) and self.now - self.agent_excused >= limit

    def _is_still_better(self, cluster: Cluster) -> bool:
        """As long as this holds, no preference for the old host draws the service back."""
        peer_lacks = any(map(lacks.is_lack, self.heard.get("states", {}).values()))
        is_fit = not self.lacking and not cluster.has_failed("start", cluster.here)
        # a ban has kept the service there: when that goes, this verdict may be old
        is_in_vain = cluster.active == [cluster.peer] and self.now > self.next_move
        return peer_lacks and is_fit and cluster.is_managed and not is_in_vain

    def _move(self, cluster: Cluster) -> Verdict:
        lacked = self.heard.get("seconds")
        is_fresh = self.now - self.heard_at < _FRESH_SECONDS
        if not lacked or not is_fresh or cluster.active != [cluster.peer]:
            return Verdict()
        had = {each: self.now - self.since.get(each, self.now) for each in lacked}
        need = max(lacked, key=lambda each: min(lacked[each], had[each]))
        lack = f"{cluster.peer} {self.heard['states'][need]} {need} for"
        lead = f"{lack} {lacked[need]} s; the service"
        if self.takes_over:
            return Verdict(f"{lead} moves to {cluster.here}, unless a constraint keeps it")
        if obstacle := self._obstacle(cluster):
            return Verdict(f"{lead} stays, since {obstacle}")
        left = cluster.seconds - min(lacked[need], had[need], self.now - self.settled_since)
        wait = max(self.heard["wait"], self.next_move - self.now)
        if max(left, wait) > 0:
            why = ", half an hour after its last such move" if wait > left else ""
            return Verdict(f"{lead} moves to {cluster.here} in {max(left, wait):.0f} s{why}")
        self.takes_over, self.next_move = True, self.now + _MOVES_APART_SECONDS
        return Verdict(f"{lead} moves to {cluster.here} now", f"{lack} {cluster.seconds} s")

    def _obstacle(self, cluster: Cluster) -> str | None:
        here, theirs = cluster.here, self.heard["states"]
        for need in {**theirs, **self.states}:
            if need in self.lacking:
                return (
                    f"{here} {self.states[need]} {need}{' too' * (need in self.heard['seconds'])}"
                )
            if self.states.get(need) != lacks.THERE:
                return f"{here} isn't known to have {need}"
        obstacles = {
            "a node isn't online, or somebody is at work": not cluster.is_settled,
            f"its start has failed on {here}": cluster.has_failed("start", here),
            f"{here} has another version of the server": not self._suits_database(),
            "only fencing ends a process on a mount that hangs, and fencing is off or has failed": (
                lacks.HANGS in theirs.values() and not cluster.can_fence
            ),
        }
        return next((text for text, holds in obstacles.items() if holds), None)

    def _suits_database(self) -> bool:
        return may_follow(self.packages, self.peers_packages)

    def _retry(self, cluster: Cluster) -> Verdict:
        """Each host has Pacemaker forget its own failed start."""
        self.last_active = self.now if cluster.active or not self.last_failure else self.last_active
        if self.has_regained or self.now - self.failed_at > 2 * _SLOWEST_RETRY_SECONDS:
            self.tries = 0
        if not cluster.has_failed("start", cluster.here):
            self.is_excused = False
            self.last_failure = "" if cluster.is_started else self.last_failure
            return Verdict(
                f"{self.last_failure}; it is being tried again" if self.last_failure else None
            )
        failure = crm_mon.failure(cluster.failures[cluster.here])
        self.last_failure, self.failed_at = failure, self.now
        self.is_excused |= bool(self.lacking) or cluster.has_failed("start", cluster.peer)
        is_blocked = cluster.has_failed("stop", cluster.peer)
        if is_blocked or not cluster.is_managed or not self._suits_database():
            return Verdict()
        if cluster.is_started:  # so that the pair has a standby again
            return Verdict(retry=self.is_excused and not self.lacking)
        pause = min(_FIRST_RETRY_SECONDS * 2**self.tries, _SLOWEST_RETRY_SECONDS)
        left = 0 if self.has_regained else self.last_active + pause - self.now
        if left > 0:
            return Verdict(
                None if cluster.active else f"{failure}; the next try is in {left:.0f} s"
            )
        self.tries, self.last_active = self.tries + 1, self.now
        return Verdict(f"{failure}; it is being tried again", retry=True)


def _is_alike(state: str, before: str) -> bool:
    """A mount that hangs and then gives errors has been lacking all the time."""
    return state == before == lacks.THERE or (lacks.is_lack(state) and lacks.is_lack(before))
