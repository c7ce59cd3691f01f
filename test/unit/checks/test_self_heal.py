"""The rules of self-healing, played by two hosts that look every five seconds."""

import itertools
import json

import pytest

from _cmha.checks import heal_retry, self_heal
from _cmha.checks.heal_memory import Check, Cluster, Failure, Memory, Message, View
from _cmha.checks.self_heal import State
from _cmha.cloudera.lacks import HANGS, THERE, UNKNOWN, UNREACHED
from _cmha.cloudera.packages import Installed
from _cmha.util.findings import ERROR, Finding

PEER = {"a": "b", "b": "a"}
DATABASE, SERVER = "db:5432", "cloudera-manager-server"
NO_DRIVER = Check((Finding("jdbc-driver-missing", ERROR, "b has no driver"),))


class Pair:
    """Pacemaker ``follows`` a decision at once. A start that is tried again fails again. A check is there
    at the look after the one that has asked for it."""

    def __init__(self):
        self.memories, self.told = {node: Memory() for node in PEER}, {"a": {}, "b": {}}
        self.cluster, self.follows = {"active": ["a"]}, True
        self.installed, self.check = dict.fromkeys(PEER, Installed({SERVER: "7.4.4"}, [])), Check()
        self.now, self.moves, self.tries, self.lines, self.states = -10, [], [], {}, {}
        self.checked = []
        self.live(10)

    def live(self, seconds, a=THERE, b=THERE):
        """``None``: that host doesn't look. A mapping has several needs."""
        for _ in range(seconds // 5):
            self.now += 5
            for node, state in {"a": a, "b": b}.items():
                if state:
                    self._look(node, state if isinstance(state, dict) else {DATABASE: state})

    def fail(self, active=(), **tasks):
        failures = {node: Failure(task, f"{task} failed") for node, task in tasks.items()}
        self.cluster.update(active=list(active), is_started=bool(active), failures=failures)

    def _look(self, node, states):
        memory, cluster = self.memories[node], Cluster(node, PEER[node], 90, **self.cluster)
        uptime = self.now + {"a": 5000, "b": 70000}[node]
        memory.looks.see(states, uptime, uptime)
        memory.hearing.hear(self.told[PEER[node]], cluster, uptime)
        memory.moves.see(cluster, uptime)
        heal_retry.observe(memory, cluster)
        check = self.check if memory.moves.asked_at else None
        view = View(cluster, memory, self.installed[node], check)
        move, retry = self_heal.decide(view), heal_retry.decide(view)
        self_heal.remember(memory, move)
        heal_retry.remember(memory, retry)
        needs_check = move.needs_check or retry.needs_check
        memory.moves.asked_at = (memory.moves.asked_at or uptime) if needs_check else 0
        self.checked += [self.now] if memory.moves.asked_at else []
        self.told[node] = json.loads(json.dumps(self_heal.tell(view).to_json()))
        self.lines[node], self.states[node] = retry.line or move.line, move.state
        self.tries += [self.now] if retry.cleans_up and node == "a" else []
        if move.cause:
            self.moves.append((self.now, move.cause))
            self.cluster["active"] = [node] if self.follows else self.cluster["active"]

    @property
    def times_of_moves(self):
        return [when for when, _ in self.moves]


@pytest.fixture
def pair():
    return Pair()


@pytest.fixture
def decided(pair):
    """The standby has just asked Pacemaker for the service."""
    pair.follows = False
    pair.live(95, a=UNREACHED)
    assert pair.states["b"] is State.DUE
    return pair


# --- moves ---------------------------------------------------------------------------------------


def test_it_moves_after_90_s_and_not_back(pair):
    pair.live(65, a=UNREACHED)
    assert pair.lines["b"] == "a didn't reach db:5432 for 60 s; the service fails over to b in 30 s"
    pair.live(100, a=UNREACHED)
    assert (pair.states["b"], pair.lines["b"]) == (State.TAKING_OVER, None)
    pair.live(2000)
    assert pair.moves == [(95, "a didn't reach db:5432 for 90 s")]
    assert (pair.states["b"], pair.told) == (State.IDLE, {"a": {}, "b": {}})


def test_the_costly_checks_are_made_only_when_a_move_is_nearly_due(pair):
    pair.live(200, a=UNREACHED)
    assert pair.checked == [75, 80, 85, 90]


@pytest.mark.parametrize(("first", "last"), list(itertools.product("ab", repeat=2)))
def test_a_fault_of_both_moves_nothing_and_costs_no_check(pair, first, last):
    pair.live(30, **{first: UNREACHED})
    pair.live(240, UNREACHED, UNREACHED)
    assert pair.lines["b"].endswith("won't fail over, because b didn't reach db:5432 too")
    pair.live(30, **{last: UNREACHED})
    assert (pair.moves, pair.checked) == ([], [])


@pytest.mark.parametrize(
    ("standby", "why"),
    [
        ({DATABASE: THERE, "/mount": HANGS}, "b got no answer from /mount"),
        ({"/mount": THERE}, "it is unknown whether b can access db:5432"),
    ],
)
def test_a_standby_has_to_have_all_that_either_host_needs(pair, standby, why):
    pair.live(200, UNREACHED, standby)
    assert (pair.moves, pair.lines["b"].endswith(why)) == ([], True)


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


def test_only_the_active_host_counts(pair):
    pair.live(50, b=UNREACHED)
    assert Message(**pair.told["b"]).seconds == {}


def test_the_last_message_of_a_host_that_had_the_service_moves_nothing(pair):
    pair.live(90, a=UNREACHED)
    pair.cluster["active"] = ["b"]
    pair.live(10, a=None)
    assert pair.states["b"] is State.IDLE


def test_faults_that_alternate_move_it_once_in_half_an_hour(pair):
    pair.live(100, a=UNREACHED)
    pair.live(200, b=UNREACHED)
    assert pair.lines["a"].endswith("30 minutes after the last failover by self-healing")
    pair.live(1800, b=UNREACHED)
    assert pair.times_of_moves == [95, 1900]


@pytest.mark.parametrize(
    ("state", "cluster", "check", "why"),
    [
        (HANGS, {"has_fencing": False}, Check(), "fencing is off"),
        (HANGS, {}, Check(can_fence=False), "a can't be fenced"),
        (UNREACHED, {"is_settled": False}, Check(), "is paused"),
        (UNREACHED, {"failures": {"b": Failure("start", "")}}, Check(), "has failed to start on b"),
        (UNREACHED, {}, NO_DRIVER, "b has no driver"),
        (
            UNREACHED,
            {},
            None,
            "won't fail over, because the checks on one of the hosts haven't returned a result",
        ),
    ],
)
def test_what_keeps_the_service_is_said(pair, state, cluster, check, why):
    pair.cluster.update(cluster)
    pair.check = check
    pair.live(300, a=state)
    assert (pair.moves, why in pair.lines["b"]) == ([], True)


def test_a_move_that_cant_be_made_is_never_announced_and_costs_no_check(pair):
    pair.cluster["has_fencing"] = False
    pair.live(10, a=HANGS)
    assert (pair.states["b"], "fencing is off" in pair.lines["b"]) == (State.HELD, True)
    pair.live(200, a=HANGS)
    assert pair.checked == []


def test_slow_checks_are_waited_for(pair):
    pair.check = None
    pair.live(200, a=UNREACHED)
    assert pair.lines["b"].endswith("once the checks on both hosts have passed")
    pair.check = Check()
    pair.live(5, a=UNREACHED)
    assert pair.times_of_moves == [205]


@pytest.mark.parametrize(
    ("state", "check"), [(HANGS, Check()), (UNREACHED, Check(can_fence=False))]
)
def test_only_a_mount_that_hangs_needs_a_fence_device(pair, state, check):
    pair.check = check
    pair.live(100, a=state)
    assert pair.times_of_moves == [95]


def test_a_standby_that_is_mended_takes_over_at_once(pair):
    pair.check = NO_DRIVER
    pair.live(300, a=UNREACHED)
    pair.check = Check()
    pair.live(5, a=UNREACHED)
    assert pair.times_of_moves == [305]


def test_a_standby_that_has_just_joined_waits_the_whole_time(pair):
    pair.cluster["is_settled"] = False
    pair.live(600, a=UNREACHED)
    pair.cluster["is_settled"] = True
    pair.live(100, a=UNREACHED)
    assert pair.times_of_moves == [690]


@pytest.mark.parametrize(
    "installed",
    [Installed({SERVER: "7.13.1"}, []), Installed({SERVER: "7.4.4"}, [SERVER]), Installed({}, [])],
    ids=["newer", "half installed", "unknown"],
)
def test_another_server_takes_nothing_over(pair, installed):
    pair.installed["b"] = installed
    pair.live(300, a=UNREACHED)
    assert (pair.moves, "doesn't match the database's version" in pair.lines["b"]) == ([], True)


# --- a move that has begun -----------------------------------------------------------------------

UNDER_WAY, ARRIVED = {"is_started": False}, {"active": ["b"]}


@pytest.mark.parametrize(
    ("cluster", "a", "b", "goes_on"),
    [
        ({}, UNREACHED, THERE, True),
        ({}, THERE, THERE, False),
        ({}, UNREACHED, UNREACHED, False),
        ({"is_managed": False}, UNREACHED, THERE, False),
        (UNDER_WAY, THERE, THERE, True),
        (UNDER_WAY, UNREACHED, UNREACHED, True),
        (UNDER_WAY, THERE, UNREACHED, False),
        ({**UNDER_WAY, "failures": {"b": Failure("start", "")}}, UNREACHED, THERE, False),
        (ARRIVED, UNREACHED, UNREACHED, True),
        (ARRIVED, THERE, THERE, False),
    ],
)
def test_whether_the_standby_goes_on_drawing_the_service(decided, cluster, a, b, goes_on):
    decided.cluster.update(cluster)
    decided.live(5, a, b)
    assert (decided.states["b"] is State.TAKING_OVER) is goes_on


def test_a_move_outlives_the_healers_memory(decided):
    decided.cluster.update(UNDER_WAY, has_points=True)
    decided.memories["b"] = Memory()
    decided.live(5, a=UNREACHED)
    assert decided.states["b"] is State.TAKING_OVER


def test_a_decision_that_a_ban_has_kept_from_working_is_made_anew(decided):
    decided.live(5, a=UNREACHED)
    assert decided.lines["b"].endswith("is failing over to b, unless a constraint prevents that")
    decided.live(1820, a=UNREACHED)
    assert decided.times_of_moves == [95, 1905]


# --- starts that have failed ---------------------------------------------------------------------


def test_tries_slow_down_until_what_was_lacking_is_back(pair):
    pair.fail(a="start", b="start")
    pair.live(2500, UNREACHED, UNREACHED)
    pauses = [later - earlier for earlier, later in itertools.pairwise(pair.tries)]
    assert (pair.tries[0], pauses) == (35, [60, 120, 240, 480, 600, 600])
    assert pair.lines["a"] == "start failed; self-healing retries the start in 235 s"
    pair.live(5)
    assert pair.tries[-1] == pair.now
    pair.live(60)
    assert pair.tries[-2:] == [pair.now - 60, pair.now]


def test_a_database_that_is_back_ends_even_the_shortest_pause(pair):
    pair.fail(a="start", b="start")
    pair.live(40, UNREACHED, UNREACHED)
    pair.live(5)
    assert pair.tries == [35, 45]


def test_a_long_time_without_a_failure_ends_the_slowing_down(pair):
    pair.fail(a="start")
    pair.live(300)
    pair.fail(["a"])
    pair.live(1300)
    assert (pair.lines["a"], pair.told["a"]) == (None, {})
    pair.fail(a="start")
    pair.live(35)
    assert pair.tries[-1] == pair.now


def test_the_pause_begins_when_the_peers_try_has_ended(pair):
    pair.fail(a="start")
    pair.cluster["active"] = ["b"]
    pair.live(300)
    assert (pair.tries, pair.lines["a"]) == ([], None)


def test_status_keeps_the_cause_while_a_try_is_under_way(pair):
    pair.fail(a="start")
    pair.live(35)
    pair.fail()
    pair.live(5)
    assert pair.lines["a"] == "start failed; self-healing is retrying the start"
    assert pair.told["a"]["packages"] == {SERVER: "7.4.4"}


@pytest.mark.parametrize(
    ("tasks", "cluster"),
    [
        ({"a": "stop"}, {}),
        ({"a": "start", "b": "stop"}, {}),
        ({"a": "start"}, {"is_managed": False}),
    ],
)
def test_nothing_is_tried_after_a_failed_stop_or_in_a_pause(pair, tasks, cluster):
    pair.fail(**tasks)
    pair.cluster.update(cluster)
    pair.live(100)
    assert pair.tries == []


def test_a_newer_server_isnt_tried_though_the_older_one_has_died(pair):
    pair.installed["a"] = Installed({SERVER: "7.13.1"}, [])
    pair.fail(a="start")
    pair.live(10)
    pair.told["b"] = {}
    pair.live(100, b=None)
    assert pair.tries == []


@pytest.mark.parametrize(
    ("tasks", "state", "check", "is_forgiven"),
    [
        ({"a": "start"}, UNREACHED, Check(), True),
        ({"a": "start", "b": "start"}, THERE, Check(), True),
        ({"a": "start"}, THERE, Check(), False),
        ({"a": "start"}, UNREACHED, NO_DRIVER, False),
        ({"a": "start"}, UNREACHED, None, False),
    ],
)
def test_a_standby_forgets_a_failure_that_has_an_excuse(pair, tasks, state, check, is_forgiven):
    pair.check = check
    pair.fail(**tasks)
    pair.live(10, a=state)
    pair.fail(["b"], a="start")
    pair.live(10, a=state)
    assert bool(pair.tries) is (is_forgiven and state == THERE)
    pair.live(20)
    assert bool(pair.tries) is is_forgiven


def test_an_unfit_standby_is_checked_only_once_for_its_failure(pair):
    pair.check = NO_DRIVER
    pair.fail(["b"], a="start")
    pair.live(10, a=UNREACHED)
    pair.live(100)
    assert pair.checked == [15]


def test_an_excuse_is_for_one_failure(pair):
    pair.fail(["b"], a="start")
    pair.live(5, a=UNREACHED)
    pair.fail(["b"])
    pair.live(5)
    pair.fail(["b"], a="start")
    pair.live(20)
    assert pair.tries == []


# --- an agent that hangs -------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("first", "last", "state", "cluster", "is_silent"),
    [
        (True, False, THERE, {}, True),
        (False, False, THERE, {}, False),
        (True, None, THERE, {}, False),
        (True, True, THERE, {}, False),
        (True, False, HANGS, {}, False),
        (True, False, THERE, {"is_managed": False}, False),
        (True, False, THERE, {"active": ["b"]}, False),
        (True, False, THERE, {"is_stopped_by_hand": True}, False),
    ],
)
def test_an_agent_is_silent_only_after_it_has_answered(  # noqa: PLR0917
    pair, first, last, state, cluster, is_silent
):
    memory = pair.memories["a"]
    assert not self_heal.watch_agent(memory, Cluster("a", "b", 90, ["a"]), first)
    pair.live(55)
    assert not self_heal.watch_agent(memory, Cluster("a", "b", 90, ["a"]), False)
    pair.live(5, a=state)
    then = Cluster("a", "b", 90, **{"active": ["a"], **cluster})
    assert self_heal.watch_agent(memory, then, last) is is_silent


# --- what 22c35d7b has noted, and sends ----------------------------------------------------------


def test_the_note_of_22c35d7b_opens_whole():
    noted = json.loads(
        '{"now": 900.5, "states": {"db:5432": "there"}, "since": {"db:5432": 20.1}, "packages": {},'
        ' "peers_packages": {"cloudera-manager-server": "7.4.4"}, "settled_on": ["a"], "settled_since": 30.0,'
        ' "heard": {"states": {"db:5432": "didn\'t reach"}, "packages": {}, "seconds": {"db:5432": 95},'
        ' "wait": 0}, "heard_at": 900.5, "takes_over": true, "next_move": 2700.5, "has_regained": false,'
        ' "is_excused": false, "tries": 2, "last_active": 900.5, "last_failure": "", "failed_at": 3.0,'
        ' "agent_answered": 0, "agent_excused": 900.5}'
    )
    memory = Memory.from_json(noted)
    del noted["packages"]  # they are read anew at each look
    assert memory.to_json() == {
        **noted,
        "asked_at": 0,
        "next_check": 0,
        "by_fstab": [],
        "by_others": [],
    }
    assert memory.hearing.message.seconds == {DATABASE: 95}


def test_a_service_that_is_stopped_by_hand_stays_where_it_is(pair):
    pair.cluster["is_stopped_by_hand"] = True
    pair.live(600, a=UNREACHED)
    assert pair.moves == []
    pair.cluster["is_stopped_by_hand"] = False
    pair.live(60, a=UNREACHED)
    assert len(pair.moves) == 1
