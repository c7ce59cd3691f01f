"""The rule of self-healing, played by two hosts that look every five seconds."""

import itertools

import facts
import pytest

from _cmha.checks.self_heal import Cluster, Healing
from _cmha.cloudera.lacks import HANGS, THERE, UNKNOWN, UNREACHED

PEER = {"a": "b", "b": "a"}


class Pair:
    """Pacemaker follows a verdict at once. A start that is tried again fails again."""

    def __init__(self):
        self.hosts, self.told = {node: Healing() for node in PEER}, {"a": {}, "b": {}}
        self.cluster = dict.fromkeys(("is_started", "is_managed", "is_settled", "can_fence"), True)
        self.cluster.update(active=["a"], failures={})
        self.now, self.moves, self.tries, self.lines = -5000, [], [], {}
        self.live(5000)

    def live(self, seconds, a=THERE, b=THERE):
        """``None``: that host doesn't look."""
        for _ in range(seconds // 5):
            self.now += 5
            for node, state in {"a": a, "b": b}.items():
                if state:
                    self._look(node, state)

    def fail(self, **tasks):
        failures = {
            node: {**facts.FAILURE, "node": node, "task": task} for node, task in tasks.items()
        }
        self.cluster.update(active=[], is_started=False, failures=failures)

    def _look(self, node, state):
        host, cluster = self.hosts[node], Cluster(node, PEER[node], 90, **self.cluster)
        uptime = self.now + {"a": 5000, "b": 70000}[node]
        host.see({"db:5432": state}, uptime, uptime)
        verdict = host.decide(cluster, self.told[PEER[node]])
        self.told[node], self.lines[node] = host.tell(cluster), verdict.line
        self.tries += [self.now] * (verdict.retry and node == "a")
        if verdict.cause:
            self.moves.append((self.now, verdict.cause))
            self.cluster["active"] = [node]


@pytest.fixture
def pair():
    return Pair()


def test_it_moves_after_90_s_and_not_back(pair):
    pair.live(65, a=UNREACHED)
    assert pair.lines["b"] == "a didn't reach db:5432 for 60 s; the service moves to b in 30 s"
    pair.live(100, a=UNREACHED)
    pair.live(4000)
    assert pair.moves == [(95, "a didn't reach db:5432 for 90 s")]
    assert (pair.hosts["b"].takes_over, pair.told) == (False, {"a": {}, "b": {}})


@pytest.mark.parametrize(("first", "last"), list(itertools.product("ab", repeat=2)))
def test_a_fault_of_both_moves_nothing(pair, first, last):
    pair.live(30, **{first: UNREACHED})
    pair.live(240, UNREACHED, UNREACHED)
    pair.live(30, **{last: UNREACHED})
    assert pair.moves == []


@pytest.mark.parametrize("between", [{}, {"a": UNKNOWN}, {"a": UNREACHED, "b": UNKNOWN}])
def test_a_break_begins_the_count_anew(pair, between):
    for _ in range(3):
        pair.live(80, a=UNREACHED)
        pair.live(5, **between)
    assert pair.moves == []


def test_a_host_that_has_stopped_looking_moves_nothing(pair):
    pair.live(200, UNREACHED, UNREACHED)
    pair.live(600, a=None)
    assert pair.moves == []


def test_faults_that_alternate_move_it_once_in_half_an_hour(pair):
    pair.live(100, a=UNREACHED)
    pair.live(2000, b=UNREACHED)
    assert [when for when, _ in pair.moves] == [95, 1900]


@pytest.mark.parametrize(
    ("state", "cluster", "why"),
    [
        (HANGS, {"can_fence": False}, "fencing is off"),
        (UNREACHED, {"is_settled": False}, "at work"),
    ],
)
def test_what_keeps_it_is_said(pair, state, cluster, why):
    pair.cluster.update(cluster)
    pair.live(600, a=state)
    assert (pair.moves, why in pair.lines["b"]) == ([], True)


def test_a_standby_that_has_just_joined_waits_the_whole_time(pair):
    pair.cluster["is_settled"] = False
    pair.live(600, a=UNREACHED)
    pair.cluster["is_settled"] = True
    pair.live(100, a=UNREACHED)
    assert [when for when, _ in pair.moves] == [690]


def test_a_newer_server_takes_nothing_over(pair):
    for host, version in zip(pair.hosts.values(), ("7.4.4", "7.13.1")):
        host.packages = {"cloudera-manager-server": version}
    pair.live(600, a=UNREACHED)
    assert (pair.moves, "another version" in pair.lines["b"]) == ([], True)


def test_tries_slow_down_until_what_was_lacking_is_back(pair):
    pair.fail(a="start", b="start")
    pair.live(2500, UNREACHED, UNREACHED)
    pauses = [later - earlier for earlier, later in itertools.pairwise(pair.tries)]
    assert pauses == [60, 120, 240, 480, 600, 600]
    pair.live(5)
    assert pair.tries[-1] == pair.now


@pytest.mark.parametrize("tasks", [{"a": "stop"}, {"a": "start", "b": "stop"}])
def test_nothing_is_tried_after_a_failed_stop(pair, tasks):
    pair.fail(**tasks)
    pair.live(4000)
    assert pair.tries == []


@pytest.mark.parametrize(
    ("has_answered", "state", "is_silent"),
    [(True, THERE, True), (False, THERE, False), (True, HANGS, False)],
)
def test_an_agent_that_does_not_answer(pair, has_answered, state, is_silent):
    host, cluster = pair.hosts["a"], Cluster("a", "b", 90, **pair.cluster)
    host.is_agent_silent(cluster, has_answered)
    pair.live(60, a=state)
    assert host.is_agent_silent(cluster, False) is is_silent
