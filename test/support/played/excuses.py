"""Where a rule of ``cases.py`` can't be kept. Each excuse is for one demand, and each use is counted."""

from collections.abc import Callable
from enum import Enum
from typing import NamedTuple

from played import truth
from played.world import NEWER, VERSION, Flaw, Process


class Demand(Enum):
    SERVES_AFTER_END = "2: the service is ended, and doesn't serve on the peer"
    SERVES = "4: a host could serve"
    NAMES_CAUSE = "4: no cause is named"
    RESTS = "5: a second recover takes steps"
    EXIT = "5: the exit code is wrong"


class Excuse(NamedTuple):
    """``holds`` gets the pair, and the host whose service was ended or else what recover has reported."""

    demand: Demand
    name: str
    holds: Callable

    def __str__(self):
        return f"rule {self.demand.value}; but {self.name}"


def find(demand, pair, detail):
    fitting = (each for each in EXCUSES if each.demand is demand and each.holds(pair, detail))
    return next(fitting, None)


def _peer_has(flaw):
    return lambda pair, host: flaw in pair.peer(host).flaws


def _is_active_host_hidden(pair, _detail):
    return any(
        each.is_reachable
        and not each.answers_salt
        and (each.process is not Process.NONE or each is pair.where)
        for each in pair.hosts
    )


def _is_fault_hidden(pair, _done):
    """Clients would fare the same with a broken balancer; and a failed stop may have left a process."""
    host = pair.where
    is_hidden = host in pair.members and not host.answers_salt
    return is_hidden and (host.process is not Process.NONE or pair.is_blocked)


def _are_roles_hidden(pair, done):
    return pair.role == "agent" and _is_active_host_hidden(pair, done)


def _is_for_a_person_to_stop(pair, _done):
    return truth.runs_by_hand(pair) and not truth.is_stop_promised(pair)


def _is_only_cluster_hidden(pair, _done):
    return len(pair.members) == 1 and not pair.members[0].answers_salt


def _is_stopped_by_corosync(pair, done):
    is_refused = len(done.steps) == 1 and "Corosync is still connected to" in done.told
    return is_refused and _is_only_cluster_hidden(pair, done)


def _failing_without_sign(pair):
    """Only a service that runs shows which Java and which files it needs. And only its own host
    shows that a newer server, which Pacemaker's failover has started, has upgraded the database."""
    flaws = {Flaw.START_FAILS}
    if all(each.process is Process.NONE or not each.answers_salt for each in pair.hosts):
        flaws |= {Flaw.NO_FILE, Flaw.NO_JAVA}
    return [
        each
        for each in pair.hosts
        if each.flaws & flaws or (each.version, pair.database) == (VERSION, NEWER)
    ]


def _names_failed_start(pair, done):
    return any(f"start failed on {each.name}" in done.told for each in _failing_without_sign(pair))


def _only_tries_again(pair, done):
    """A person who repeats the command may have mended such a cause."""
    tries = tuple(
        line
        for each in _failing_without_sign(pair)
        for line in (
            f"let Pacemaker continue on {each.name} alone: the cluster is stopped",
            f"clean up the failures on {each.name}",
            f"move {pair.resource} from {pair.peer(each).name} to {each.name}",
        )
    )
    return not truth.could_serve(pair) and all(step.startswith(tries) for step in done.steps)


def _only_forgives_standby(pair, done):
    standbys = [each for each in _failing_without_sign(pair) if pair.has_clients(pair.peer(each))]
    return done.steps == [f"clean up the failures on {each.name}" for each in standbys]


EXCUSES = (
    Excuse(
        Demand.SERVES_AFTER_END,
        "the peer's start fails without a sign",
        _peer_has(Flaw.START_FAILS),
    ),
    Excuse(
        Demand.SERVES_AFTER_END,
        "the peer's firewall shuts a port on which nothing listened",
        _peer_has(Flaw.FIREWALL),
    ),
    Excuse(
        Demand.RESTS,
        "no host can serve, and a start that fails without a sign is tried again",
        _only_tries_again,
    ),
    Excuse(
        Demand.RESTS,
        "the first run has left a start that it tried in vain to be seen",
        _only_forgives_standby,
    ),
    Excuse(
        Demand.RESTS,
        "only Corosync shows that the silent host is on, and ends the step",
        _is_stopped_by_corosync,
    ),
    Excuse(
        Demand.NAMES_CAUSE,
        "no running service shows what is needed, so only the failed start is named",
        _names_failed_start,
    ),
    Excuse(
        Demand.SERVES,
        "the only cluster runs on a host whose minion is silent",
        _is_only_cluster_hidden,
    ),
    Excuse(
        Demand.SERVES,
        "only the silent minion could tell how the service is on the active host",
        _is_fault_hidden,
    ),
    Excuse(
        Demand.EXIT,
        "a service runs unknown to Pacemaker, and recover may not stop it",
        _is_for_a_person_to_stop,
    ),
    Excuse(Demand.EXIT, "only the silent minion knows whether each role runs", _are_roles_hidden),
)
