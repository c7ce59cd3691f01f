"""What the healer of a host sees, hears and remembers from look to look. Times are seconds since its boot."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass, field, fields
from typing import Any, TypeVar

from _cmha.checks import gate
from _cmha.cloudera import lacks
from _cmha.cloudera.packages import Installed
from _cmha.util.findings import Finding

# What was seen or heard longer ago than this isn't known
FRESH_SECONDS = 30

_Part = TypeVar(
    "_Part", "Message", "Looks", "Hearing", "Moves", "Tries", "AgentWatch", lacks.Shared
)


@dataclass(frozen=True)
class Failure:
    """``resource`` is the service, or one that it can't run without."""

    task: str
    line: str
    resource: str = ""


@dataclass(frozen=True)
class Cluster:
    """
    seconds
        Of the constraint.
    active, is_started
        The nodes where the service is, or is being started or stopped; and whether a start has ended well.
    is_managed, is_settled
        Pacemaker manages the service; and both nodes are online, and nobody moves the service.
    is_online
        This node is neither in standby nor in maintenance.
    has_fencing
        A stop that fails has its host fenced.
    has_points
        This node has the attribute that draws the service to it.
    failures
        By node, the worst one of the service and of what it can't run without.
    is_stopped_by_hand
        Such a stop holds, though Pacemaker may list the service as started.
    """

    here: str
    peer: str
    seconds: int
    active: list[str]
    is_started: bool = True
    is_managed: bool = True
    is_settled: bool = True
    is_online: bool = True
    has_fencing: bool = True
    has_points: bool = False
    failures: Mapping[str, Failure] = field(default_factory=dict)
    is_stopped_by_hand: bool = False

    def has_failed(self, task: str, node: str) -> bool:
        return node in self.failures and self.failures[node].task == task


@dataclass(frozen=True)
class Message:
    """
    What a host tells its peer. Pacemaker logs each change, so it is empty while all is well.

    states, packages
        Of each need, see ``lacks``; and Cloudera's.
    seconds, wait
        Only of the active host: for how long it has lacked each need; and how long no move may come yet.
    asks
        A number that names a request for the peer's survey, or 0.
    misses, reaches
        Of a database with several servers: those that this host doesn't reach while its page fails; and of
        the peer's ``misses``, those that it does reach.
    deaths, standby
        How often the service has died here in a row; and the peer's answer, see ``heal_standby``.
    runs_unknown
        The service runs here, and Pacemaker doesn't know.
    time
        Changes with each look while ``deaths`` or ``standby`` is told, which shows the peer that it is fresh.
    """

    states: Mapping[str, str] = field(default_factory=dict)
    packages: Mapping[str, str] = field(default_factory=dict)
    seconds: Mapping[str, int] = field(default_factory=dict)
    wait: int = 0
    asks: int = 0
    misses: Sequence[str] = field(default_factory=list)
    reaches: Sequence[str] = field(default_factory=list)
    deaths: int = 0
    standby: str = ""
    runs_unknown: bool = False
    time: int = 0

    @property
    def server(self) -> str | None:
        """The address of the service's connection."""
        return next((need for need in self.states if not need.startswith("/")), None)

    @property
    def has_lack(self) -> bool:
        return any(map(lacks.is_lack, self.states.values()))

    def to_json(self) -> dict[str, Any]:
        return asdict(self) if self != Message() else {}


@dataclass(frozen=True)
class Check:
    """What the costly checks have found: the certain faults of this host, and whether it could fence its
    peer."""

    faults: tuple[Finding, ...] = ()
    can_fence: bool = True


@dataclass
class Looks:
    """The ``states`` of this host's needs, and ``since`` when each has been there, or lacking."""

    now: float = 0
    states: dict[str, str] = field(default_factory=dict)
    since: dict[str, float] = field(default_factory=dict)
    has_regained: bool = False

    @property
    def lacking(self) -> list[str]:
        return [need for need, state in self.states.items() if lacks.is_lack(state)]

    def see(self, states: dict[str, str], began: float, now: float) -> None:
        before = self.states if began - self.now <= FRESH_SECONDS else {}
        self.has_regained = any(states.get(need) == lacks.THERE for need in self.lacking)
        self.since = {
            need: self.since[need] if lacks.continues(state, before.get(need)) else began
            for need, state in states.items()
        }
        self.states, self.now = states, now

    def age(self, need: str) -> float:
        return self.now - self.since.get(need, self.now)


@dataclass
class Hearing:
    """The peer's last message, as it was sent, and when it last changed."""

    heard: dict[str, Any] = field(default_factory=dict)
    heard_at: float = 0
    peers_packages: dict[str, str] = field(default_factory=dict)

    @property
    def message(self) -> Message:
        return load(Message, self.heard)

    def hear(self, sent: dict[str, Any], cluster: Cluster, now: float) -> None:
        # while the service is down, the host that has served last may have died
        if "packages" in sent or cluster.is_started:
            self.peers_packages = sent.get("packages", {})
        if sent != self.heard:
            # the first message may be an old one, of a peer that has stopped looking
            self.heard_at = now if self.heard else -FRESH_SECONDS
            self.heard = sent


@dataclass
class Moves:
    """``settled_since``: from when the service has been on ``settled_on``, in a cluster at rest."""

    settled_on: list[str] = field(default_factory=list)
    settled_since: float = 0
    takes_over: bool = False
    next_move: float = 0
    asked_at: int = 0

    def see(self, cluster: Cluster, now: float) -> None:
        if not cluster.is_settled or cluster.active != self.settled_on:
            self.settled_on, self.settled_since = cluster.active, now


@dataclass
class Tries:
    """Of this host's failed starts. One ``is_excused`` if a lack, or the same failure on the peer, explains
    it. ``next_check`` is for a standby that was found unfit."""

    tries: int = 0
    last_active: float = 0
    last_failure: str = ""
    failed_at: float = 0
    is_excused: bool = False
    next_check: float = 0


@dataclass
class AgentWatch:
    """When Cloudera's agent last answered here; and when its silence last had a reason."""

    agent_answered: float = 0
    agent_excused: float = 0


@dataclass
class Memory:
    looks: Looks = field(default_factory=Looks)
    hearing: Hearing = field(default_factory=Hearing)
    moves: Moves = field(default_factory=Moves)
    tries: Tries = field(default_factory=Tries)
    agent: AgentWatch = field(default_factory=AgentWatch)
    shared: lacks.Shared = field(default_factory=lacks.Shared)

    @classmethod
    def from_json(cls, noted: Mapping[str, Any]) -> Memory:
        return cls(
            load(Looks, noted),
            load(Hearing, noted),
            load(Moves, noted),
            load(Tries, noted),
            load(AgentWatch, noted),
            load(lacks.Shared, noted),
        )

    def to_json(self) -> dict[str, Any]:
        """One flat mapping, which is the stored format."""
        parts = (self.looks, self.hearing, self.moves, self.tries, self.agent, self.shared)
        return {name: value for part in parts for name, value in vars(part).items()}


@dataclass(frozen=True)
class View:
    """All that a rule reads. ``check`` is ``None`` until a rule has asked for it, and it has been made.
    ``misses`` and ``reaches``: see ``lacks.Prober``. ``deaths`` and ``runs_unknown``: see ``Message``."""

    cluster: Cluster
    memory: Memory
    installed: Installed
    check: Check | None = None
    misses: Sequence[str] = ()
    reaches: Sequence[str] = ()
    deaths: int = 0
    runs_unknown: bool = False

    @property
    def now(self) -> float:
        return self.memory.looks.now

    @property
    def is_peer_heard(self) -> bool:
        return self.now - self.memory.hearing.heard_at < FRESH_SECONDS

    @property
    def own_node(self) -> gate.Node:
        last = self.memory.hearing.peers_packages
        own, unfinished = self.installed
        return gate.Node(
            self.cluster.here,
            faults=self.check.faults if self.check else (),
            suits_database=gate.suits_database(own, bool(unfinished), last),
        )


def load(part: type[_Part], values: Mapping[str, Any]) -> _Part:
    """Another release may have noted, or sent, other fields."""
    return part(**{each.name: values[each.name] for each in fields(part) if each.name in values})
