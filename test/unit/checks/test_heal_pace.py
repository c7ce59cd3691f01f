"""When a healer is alert, what it then tells its peer, and when it may mount."""

import pytest

from _cmha.checks import heal_retry, self_heal
from _cmha.checks.heal_memory import Cluster, Failure, Memory, Message, View
from _cmha.cloudera.lacks import THERE, UNREACHED
from _cmha.cloudera.packages import Installed

START, MONITOR = ({"a": Failure(task, "")} for task in ("start", "monitor"))
LACKS = {"states": {"db": UNREACHED}}
STANDBY, DOWN = {"active": ["b"]}, {"active": [], "is_started": False}


def cluster(**more):
    return Cluster(**{"here": "a", "peer": "b", "seconds": 90, "active": ["a"], **more})


@pytest.mark.parametrize(("noted", "more", "is_alert"), [
    ({}, {}, False),
    ({}, {"failures": MONITOR}, False),
    ({}, {**STANDBY, "failures": START}, False),
    ({}, DOWN, False),
    ({}, {**DOWN, "failures": MONITOR}, True),
    ({"last_failure": "x"}, DOWN, True),
    (LACKS, {}, True),
    (LACKS, STANDBY, False),
    (LACKS, DOWN, True),
    ({"takes_over": True}, {}, False),
    ({"takes_over": True}, STANDBY, True),
    ({"takes_over": True}, DOWN, True),
    ({"asked_at": 5}, STANDBY, True),
    ({"heard": {"asks": 5}}, {}, True),
    ({"heard": LACKS}, {}, False),
    ({"heard": {**LACKS, "seconds": {"db": 5}}}, STANDBY, True),
])  # fmt: skip
def test_whether_it_is_alert(noted, more, is_alert):
    assert self_heal.is_alert(Memory.from_json(noted), cluster(**more)) is is_alert


def test_a_healer_that_hasnt_read_its_cluster_is_idle():
    assert self_heal.is_alert(Memory(), None) is False


@pytest.mark.parametrize(("noted", "more", "seen", "told"), [
    ({}, {"failures": MONITOR}, {}, None),
    ({}, DOWN, {}, None),
    ({}, {**DOWN, "failures": MONITOR}, {}, {}),
    ({}, {**STANDBY, "failures": START}, {}, {}),
    ({"last_failure": "x"}, DOWN, {}, {}),
    ({"asked_at": 5}, STANDBY, {}, {"asks": 5}),
    ({"next_move": 900}, {}, {"misses": ["p"]}, {"misses": ["p"]}),
    ({"heard": {"misses": ["p", "q"]}}, STANDBY, {"reaches": ["p", "r"]}, {"reaches": ["p"]}),
])  # fmt: skip
def test_what_it_tells(noted, more, seen, told):
    states = {"db": THERE}
    view = View(
        cluster(**more), Memory.from_json({"states": states, **noted}), Installed({}, []), **seen
    )
    assert self_heal.tell(view) == (Message() if told is None else Message(states, **told))


@pytest.mark.parametrize(("more", "may_mount", "is_start_due"), [
    (STANDBY, True, False),
    ({**STANDBY, "failures": START}, True, False),
    ({}, False, False),
    ({**STANDBY, "is_managed": False}, False, False),
    ({**STANDBY, "is_online": False}, False, False),
    (DOWN, True, False),
    ({**DOWN, "failures": START}, True, True),
])  # fmt: skip
def test_when_it_mounts(more, may_mount, is_start_due):
    seen = cluster(**more)
    assert (heal_retry.may_mount(seen), heal_retry.is_start_due(seen)) == (may_mount, is_start_due)


@pytest.mark.parametrize(
    ("next_check", "state"), [(0, heal_retry.State.CHECKING), (600, heal_retry.State.HELD)]
)
def test_a_standby_that_was_unfit_waits_with_its_next_check(next_check, state):
    memory = Memory.from_json({"now": 100, "is_excused": True, "next_check": next_check})
    assert (
        heal_retry.decide(View(cluster(**STANDBY, failures=START), memory, Installed({}, []))).state
        is state
    )


@pytest.mark.parametrize("runs", [False, True])
def test_a_service_that_runs_past_pacemaker_is_taken_over_without_a_pause(runs):
    memory = Memory.from_json({"now": 100, "last_active": 100})
    view = View(cluster(**DOWN, failures=START), memory, Installed({}, []), runs_unknown=runs)
    assert heal_retry.decide(view).cleans_up is runs
