"""Which errors speak of a lost job, and what of Pacemaker's work is worth a wait."""

import contextlib
from types import SimpleNamespace

import pytest

from _cmha.actions import lost_job
from _cmha.checks.gate import Fencing
from _cmha.checks.recovery import State
from _cmha.master.client import HostError, Interrupted
from _cmha.util.findings import ERROR, Finding

WHOLE = {"nodes": {"cms1": "online", "cms2": "online"}, "silent": {}}
SECOND_GONE = {"nodes": {"cms1": "online", "cms2": "stopped"}, "silent": {}}


def lookout(now, before=WHOLE):
    action = SimpleNamespace(
        site="east",
        pair={"pair": "cms", "timeouts": {"online": 0, "started": 0}},
        resource="cm",
        name_of={"h1": "cms1", "h2": "cms2"},
        health=lambda: now,
        clear_own_move=lambda _: None,
        master=SimpleNamespace(printed=contextlib.nullcontext),
    )
    return lost_job.Lookout(action, before, ["h1", "h2"])


def error(*findings, kind=HostError):
    return kind(
        "failed", findings=[Finding(code, ERROR, code, host=host) for code, host in findings]
    )


@pytest.fixture(autouse=True)
def pair(monkeypatch):
    """The situation that any report is read as. Its service runs nowhere, and nothing is under way."""
    seen = SimpleNamespace(members=["cms1"], maintenance="off", is_whole=False, nodes=[])
    seen.lacks_quorum, seen.state = False, State.NOT_SERVING
    monkeypatch.setattr(lost_job.situation, "read", lambda *_: seen)
    monkeypatch.setattr(lost_job.recovery, "plan", lambda pair: pair)
    return seen


@pytest.mark.parametrize(
    ("failure", "before"),
    [
        pytest.param(error(("host-silent", "h2"), kind=Interrupted), WHOLE, id="Ctrl-C"),
        pytest.param(error(("host-silent", "h2")), SECOND_GONE, id="it was gone before"),
        pytest.param(error(("host-silent", "third")), WHOLE, id="it is of no host of the pair"),
        pytest.param(error(("roles-missing", "h2")), WHOLE, id="the job has answered"),
    ],
)
def test_another_cause_is_no_loss(failure, before):
    assert lookout(SECOND_GONE, before).find_loss(failure) is None


def test_a_loss_keeps_only_the_findings_that_it_does_not_explain():
    failure = error(("host-error", "h2"), ("roles-missing", "h1"))
    causes = lookout(SECOND_GONE).find_loss(failure).causes
    assert [each.code for each in causes] == ["node-stopped", "roles-missing"]


def test_a_silence_without_a_host_is_told_as_a_restart_of_salt():
    (cause,) = lookout(WHOLE).find_loss(error(("master-down", None))).causes
    assert cause.text.startswith("a host didn't answer for a while")


def test_a_job_that_has_failed_is_not_repeated():
    calls = []

    def job():
        calls.append("job")
        raise error(("host-error", "h2"))

    with pytest.raises(HostError):
        lookout(WHOLE).outlast(job)
    assert calls == ["job"]


UNCLEAN = [SimpleNamespace(name="cms2", is_unclean=True, fencing=Fencing.WORKS)]
MOVING = {**WHOLE, "moving": ["a constraint"]}


@pytest.mark.parametrize(
    ("report", "facts", "work"),
    [
        (MOVING, {}, "Pacemaker is moving cm"),
        ({"nodes": {"cms1": "shutting down"}}, {}, "Pacemaker is moving cm"),
        (MOVING, {"members": []}, None),
        (MOVING, {"maintenance": "pause"}, None),
        (WHOLE, {"nodes": UNCLEAN}, "waiting for the fencing of cms2"),
        (WHOLE, {"nodes": UNCLEAN, "is_whole": True}, None),
        (WHOLE, {"nodes": UNCLEAN, "lacks_quorum": True}, None),
        (WHOLE, {"state": State.ON_ITS_WAY}, "Pacemaker is starting cm"),
        (WHOLE, {}, None),
    ],
)
def test_only_what_pacemaker_does_by_itself_is_awaited(pair, report, facts, work):
    vars(pair).update(facts)
    assert lookout(report)._name_pacemakers_work(report) == work
