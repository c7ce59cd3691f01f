"""A service starts on the target of a move, and then gives no page or has no roles. The host's real modules
follow a played Pacemaker, with the default timeout."""

from types import SimpleNamespace

import pytest
from salt.exceptions import CommandExecutionError

from _cmha.host.actions import cmha_move
from _cmha.host.cloudera import cmha_roles
from _cmha.host.pacemaker import crm, crm_resource
from _cmha.host.system import move_lock

DIED = {"resource": "cm", "task": "monitor", "node": "b", "rc": 7, "reason": "not running"}
GAVE_WAY = {**DIED, "task": "start", "rc": 1, "reason": "it died twice"}
FOR_EVER = 10**6
KINDS = {"roles": {"roles": ["HOSTMONITOR"]}, "page": {"port": 7180}}


@pytest.fixture
def cluster(clock, monkeypatch, tmp_path):
    """``phases``: each is when it ends, where the service is, and any failures. It works on b from
    ``works_from`` on. ``noted`` has the reasons that b keeps of a failed start."""
    played = SimpleNamespace(phases=[], works_from=FOR_EVER, noted=[], leaves_at=FOR_EVER)

    def status():
        if not is_running():
            raise CommandExecutionError("b: can't read the cluster status")
        _, node, *failures = next(each for each in played.phases if clock.monotonic() < each[0])
        nodes, flags = [node] if node else [], dict.fromkeys(("pending", "failed", "blocked"))
        found = {"nodes": nodes, "started": nodes, "role": "Started", **flags}
        return {"resources": {"cm": found}, "failures": failures}

    def is_running():
        return clock.monotonic() < played.leaves_at

    def answers(*_):
        return clock.monotonic() < 1 or clock.monotonic() > played.works_from

    def list_ages():
        age = clock.monotonic() - played.works_from
        return {"HOSTMONITOR": age} if age > 0 else {}

    for module in (cmha_move, cmha_roles, crm, crm_resource):
        monkeypatch.setattr(module, "__grains__", {"id": "b"})
    for owner, name, value in (
        (cmha_move, "time", clock),
        (crm_resource, "time", clock),
        (
            crm_resource.cmha_bounded,
            "run",
            lambda *_, **__: {"retcode": 0, "stdout": "", "stderr": ""},
        ),
        (move_lock, "_PATH", tmp_path / "lock"),
        (crm, "status", status),
        (crm, "running", is_running),
        (crm, "installed", lambda: True),
        (crm, "dc", lambda: "a"),
        (crm, "node", lambda: "b"),
        (crm, "settled", lambda: True),
        (cmha_roles, "_ages", list_ages),
        (cmha_move.cmha_page, "answers", answers),
        (cmha_move.client_check, "fault", lambda _: None),
        (cmha_move.cmha_failed_start, "note", lambda reason, _: played.noted.append(reason)),
        (cmha_move.cmha_failed_start, "end", lambda: None),
    ):
        monkeypatch.setattr(owner, name, value)
    return played


@pytest.fixture(params=KINDS)
def move(request, cluster):
    def run(*phases):
        cluster.phases = [(1, "a"), (30, "b"), *phases]
        return cmha_move.move("cm", "b", ["192.0.2.12"], **KINDS[request.param])

    return run


@pytest.mark.parametrize(
    ("phases", "reason"),
    [
        ([(32, None, GAVE_WAY), (FOR_EVER, "a", GAVE_WAY)], "it died twice"),
        ([(32, None, DIED), (FOR_EVER, "a", DIED)], "not running"),
    ],
    ids=["its next start fails", "its migration-threshold is reached"],
)
def test_a_move_ends_when_pacemaker_has_given_the_target_up(move, cluster, clock, phases, reason):
    with pytest.raises(CommandExecutionError, match=f"{reason}.*; it runs on a again$"):
        move(*phases)
    assert clock.monotonic() < 35
    assert [reason in each for each in cluster.noted] == [True]


def test_a_move_ends_when_pacemaker_leaves_the_service_stopped(move, clock):
    with pytest.raises(CommandExecutionError, match="has stopped it there.*didn't move back to a"):
        move((FOR_EVER, None, DIED))
    assert clock.monotonic() < 60


def test_a_target_is_not_blamed_when_something_else_takes_the_service_away(move, cluster, clock):
    with pytest.raises(CommandExecutionError, match="has stopped it there; it runs on a again$"):
        move((FOR_EVER, "a"))
    assert (clock.monotonic() < 35, cluster.noted) == (True, [])


def test_a_target_is_not_blamed_when_it_leaves_its_cluster(move, cluster, clock):
    cluster.leaves_at = 20
    with pytest.raises(CommandExecutionError, match="no cluster runs here"):
        move()
    assert (clock.monotonic() < 25, cluster.noted) == (True, [])


def test_a_host_knows_whether_a_move_is_at_work_there(move, monkeypatch):
    seen = [move_lock.is_held()]
    monkeypatch.setattr(crm_resource, "begin_move", lambda *_: seen.append(move_lock.is_held()))
    with pytest.raises(CommandExecutionError):
        move((FOR_EVER, "a"))
    assert [*seen, move_lock.is_held()] == [False, True, False]


def test_a_restart_in_place_does_not_end_a_move(move, cluster):
    cluster.works_from = 300
    assert move((35, None, DIED), (FOR_EVER, "b", DIED))["started"] == ["b"]
