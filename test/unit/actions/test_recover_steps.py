"""How cmha.recover carries each step out, on a played site."""

import time

import pytest
from facts import AWAITED, NOTHING_WAITS, own_key
from played import facts_of, faults, stage
from played.world import NEWER, Flaw

from _cmha.actions import joining, key_sharing, recover_steps
from _cmha.master.client import HostError, Interrupted
from _cmha.reports import patch_runs

CRASH, OFF, DARK = faults.LOSSES
HANG, MAINTENANCE = "the service hangs", "a change has left maintenance mode on"
FIREWALL, FAILING = "the firewall shuts clients out", "each start fails"
NO_MINION, NO_FILER = "salt-minion is down", "the host crashes, and boots before the filer"
MOVE = "move cloudera-scm-server from cms1 to cms2"
JOIN = "let cms2 rejoin its cluster"


@pytest.fixture
def played():
    with stage.without_healers("cms") as played:
        yield played


@pytest.fixture
def agents():
    with stage.without_healers("mgmt") as played:
        yield played


def asked(played, function):
    return [each[1:] for each in played.master.asked if each[0] == function]


def patched_node(played):
    return patch_runs.load(played.opts, stage.SITE, "cms").node


def fail(error):
    def answer(*_, **__):
        raise error

    return answer


# --- a patch -------------------------------------------------------------------------------------


def test_the_mark_of_a_patch_on_the_serving_node_holds_nothing_up(played):
    run = patch_runs.Run(saved=time.time(), node="cms1")
    patch_runs.save(patch_runs.path_of(played.opts, stage.SITE, "cms"), run)
    done = played.after(standby=DARK).recover(is_off=["cms2"])
    assert done.steps == [
        "let Pacemaker continue on cms1 alone: you have confirmed that cms2 is powered off"
    ]
    assert (done.code, played.pair.unclean) == (0, set())


def test_no_patch_is_awaited_on_a_node_that_is_in_its_cluster(played):
    run = patch_runs.Run(saved=time.time(), node="cms2")
    patch_runs.save(patch_runs.path_of(played.opts, stage.SITE, "cms"), run)
    done = played.after(active=DARK).recover(is_off=["cms1"])
    assert (done.code, asked(played, "cmha_patch.outcome")) == (0, [])


def test_a_step_that_is_never_carried_out_is_tried_once(played, monkeypatch):
    tried = []
    monkeypatch.setattr(recover_steps, "take", lambda _, step: tried.append(step.line) or [])
    done = played.after(standby=CRASH).recover()
    assert (tried, done.steps, done.code) == ([JOIN], [], 1)


def test_the_only_host_serves_when_its_patch_has_ended(played):
    played.choose("patch")
    done = played.after(active=OFF).recover()
    assert (done.code, patched_node(played)) == (0, None)
    assert [seconds for _, seconds in asked(played, "cmha_patch.outcome")] == [3600]


def test_both_clusters_start_only_after_the_patch_of_the_host_with_the_service(played):
    played.choose("patch")
    done = played.after(active=CRASH, standby="the service is started by hand").recover()
    assert done.steps[0] == "start Corosync and Pacemaker on cms1 and cms2"
    assert patched_node(played) is None


def test_a_patch_without_an_end_starts_no_cluster(played):
    played.choose("patch")
    played.master.answers["cmha_patch.outcome"] = None
    done = played.after(active=OFF).recover()
    assert ("still installing" in done.told, played.pair.members) == (True, [])


def test_a_host_that_its_patch_has_spoilt_is_not_started(played):
    def outcome(*_):
        played.pair.hosts[1].version = NEWER
        return {"patch": None}

    played.choose("patch")
    played.master.answers["cmha_patch.outcome"] = outcome
    done = played.after(active=OFF).recover(is_off=["cms1"])
    assert (done.steps, played.pair.members, patched_node(played)) == ([], [], "cms2")


@pytest.mark.parametrize(
    ("patch", "use", "said"),
    [
        ("runs", [], "is still running; to continue: repeat cmha.patch"),
        ("runs", ["cms2"], "is still running"),
        ("failed", [], "has failed"),
        ("failed", ["cms2"], None),
        ("done", [], None),
        (None, [], None),
    ],
)
def test_a_standby_rejoins_by_the_outcome_of_its_patch(played, patch, use, said):
    played.choose("patch")
    played.pair.hosts[1].patch = patch
    done = played.recover(use=use)
    assert (done.steps, patched_node(played)) == (([], "cms2") if said else ([JOIN], None))
    assert not said or f"the patch of cms2 {said}" in done.told


def test_the_peer_of_a_patched_host_starts_without_waiting_for_the_patch(played):
    played.choose("patch")
    run = patch_runs.Run(saved=time.time(), node="cms2", command="salt-run cmha.patch")
    patch_runs.save(patch_runs.path_of(played.opts, stage.SITE, "cms"), run)
    done = played.after(active=CRASH).recover()
    assert (done.code, played.pair.hosts[1].patch) == (0, "runs")
    assert "cmha_corosync.leave cms2" in played.master.actions
    assert "to continue: salt-run cmha.patch" in done.told


# --- fencing -------------------------------------------------------------------------------------


def test_a_host_that_comes_to_life_before_its_fencing_keeps_its_power(played):
    signs = iter([None, "it answers a ping"])
    played.choose("left")
    played.master.answers["cmha_start.sign_of_life"] = lambda *_: next(signs)
    done = played.after(active=CRASH, standby=OFF).recover()
    assert (done.steps, played.pair.fencings, "cms2 is powered on" in done.told) == ([], [], True)


@pytest.mark.parametrize(("master", "is_fenced"), [("cms2", False), ("cms1", True), (None, True)])
def test_a_silent_host_is_fenced_unless_the_master_runs_on_it(played, master, is_fenced):
    played.master.runs_on = master
    done = played.after(both=CRASH, standby=NO_MINION).recover()
    assert (bool(played.pair.fencings), played.is_served) == (is_fenced, is_fenced)
    assert ("start salt-minion on this machine" in done.told) != is_fenced


def test_the_masters_own_host_is_never_taken_for_off(played):
    played.master.runs_on = "cms2"
    played.master.answers["cmha_start.sign_of_life"] = None
    done = played.after(both=CRASH, standby=NO_MINION).recover(is_off=["cms2"])
    assert ("salt-master runs on it" in done.told, played.pair.members) == (True, [])


@pytest.mark.parametrize("has_minion", [True, False])
def test_the_end_of_maintenance_mode_doesnt_fence_the_masters_host(played, has_minion):
    played.master.runs_on = "cms2"
    played.pair.hosts[1].flaws |= set() if has_minion else {Flaw.NO_MINION}
    played.after(active=MAINTENANCE, standby=CRASH).recover()
    played.rest()
    assert "fence" not in [kind for kind, *_ in played.pair.events]
    assert played.pair.maintenance == (None if has_minion else "cmha")


@pytest.mark.parametrize(("lost", "waits"), [("before", 0), ("during", 1), ("never", 0)])
def test_the_end_of_maintenance_mode_waits_for_a_fencing_that_is_due(played, lost, waits):
    played.after(**({"standby": OFF} if lost == "before" else {}))
    played.after(active=MAINTENANCE, **({"standby": OFF} if lost == "during" else {}))
    assert (played.recover().code, len(asked(played, "cmha_start.alone"))) == (0, waits)


@pytest.mark.parametrize("is_outside", [True, False])
def test_the_orchestrations_maintenance_mode_ends(played, is_outside):
    if is_outside:
        played.choose("left")
    played.after(active=MAINTENANCE).recover()
    assert played.pair.maintenance is None


def test_maintenance_mode_stays_if_its_end_would_stop_the_service(played):
    played.master.answers["cmha_maintenance.ends"] = ["stop it"]
    done = played.after(active=MAINTENANCE).recover()
    assert (played.pair.maintenance, "would then stop it" in done.told) == ("cmha", True)


# --- a pause -------------------------------------------------------------------------------------


@pytest.mark.parametrize("survivor", [{}, {"standby": CRASH}], ids=["runs", "has booted"])
def test_a_pause_keeps_the_word_that_a_host_is_off_and_resume_relies_on_it(played, survivor):
    played.choose("pause")
    played.after(active=DARK, **survivor)
    assert played.resume()["needs_off"] == ["cms1"]
    played.recover(is_off=["cms1"])
    assert "cmha_pause.note_off cms2" in played.master.actions
    assert (played.pair.maintenance, played.is_served) == ("pause", False)
    assert played.resume()["error"] is None
    assert (played.is_served, played.pair.where.name) == (True, "cms2")


def test_a_host_that_has_only_left_is_not_noted_as_off_in_a_pause(played):
    played.choose("pause and left")
    done = played.after(active=CRASH).recover()
    assert done.steps == ["start the cluster on cms1 alone: the cluster is stopped on cms2"]
    assert asked(played, "cmha_pause.note_off") == []


def test_without_a_pause_the_word_that_a_host_is_off_is_not_kept(played):
    done = played.after(active=DARK).recover(is_off=["cms1"])
    assert (done.code, asked(played, "cmha_pause.note_off")) == (0, [])


# --- mounts, starts and returns ------------------------------------------------------------------


def test_one_job_mounts_on_both_hosts_and_a_failed_mount_is_no_step(played):
    def mount(host, _points):
        return "access denied" if host == "cms1" else played.pair.mount(played.pair.host(host))

    played.master.answers["cmha_start.mount"] = mount
    done = played.after(both=NO_FILER).recover()
    assert [each for each in done.steps if "mount" in each] == [
        "mount /var/lib/cloudera-scm-server on cms2"
    ]
    assert (len(asked(played, "cmha_start.mount")), done.code) == (1, 0)


def test_nothing_is_mounted_on_a_host_that_has_its_directory(played):
    asked_hosts = []

    def mount(host, _points):
        asked_hosts.append(host)
        return played.pair.mount(played.pair.host(host))

    played.master.answers["cmha_start.mount"] = mount
    done = played.after(active=CRASH, standby=NO_FILER).recover()
    assert (asked_hosts, done.code) == (["cms2"], 0)


@pytest.mark.parametrize("differ", [True, False])
def test_corosyncs_files_are_written_before_a_start_only_if_they_differ(played, differ):
    played.master.answers["cmha_host.pending"] = lambda host, **_: {
        **NOTHING_WAITS,
        "unwritten": differ and host,
    }
    assert played.after(both=CRASH).recover().code == 0
    assert bool(asked(played, "cmha.corosync")) == differ


@pytest.mark.parametrize(
    ("keys", "senders"),
    [
        ((AWAITED, AWAITED), []),
        ((own_key("a"), own_key("a")), []),
        ((AWAITED, own_key("a")), ["cms2"]),
        ((own_key("a"), own_key("b")), ["cms1"]),
    ],
)
def test_both_hosts_are_started_with_the_same_key(played, monkeypatch, keys, senders):
    of_host, sealed_by = dict(zip(("cms1", "cms2"), keys)), []
    played.master.answers["cmha_host.pending"] = lambda host, **_: {
        **NOTHING_WAITS,
        "key": of_host[host],
    }
    monkeypatch.setattr(key_sharing, "seal", lambda *said: sealed_by.append(said[-1]) or {})
    assert played.after(both=CRASH).recover().code == 0
    assert (sealed_by, bool(asked(played, "cmha.corosync"))) == (senders, bool(senders))


@pytest.mark.parametrize("differ", [True, False])
def test_with_changes_pending_a_host_rejoins_only_with_the_files_of_its_peer(played, differ):
    played.master.answers["cmha_host.pending"] = lambda host, **_: {
        **NOTHING_WAITS,
        "unwritten": differ and host,
        "corosync": ["token"],
    }
    done = played.after(standby=CRASH).recover()
    assert (done.steps, done.code, len(played.pair.members)) == ([JOIN], differ, 1 if differ else 2)


@pytest.mark.parametrize("left", [[], ["cli-prefer-cm"]])
def test_a_return_clears_only_what_a_move_to_that_host_has_left(played, monkeypatch, left):
    monkeypatch.setattr(joining.Joining, "drawn_back", lambda *_: left)
    assert played.after(standby=CRASH).recover().code == 0
    assert len(asked(played, "crm_resource.clear")) == len(left)
    assert not asked(played, "cmha_patch.outcome")
    assert not patch_runs.path_of(played.opts, stage.SITE, "cms").exists()


@pytest.mark.parametrize("more", [{}, {"standby": CRASH}], ids=["cleanup", "return"])
def test_no_step_draws_a_service_that_works_to_a_preferred_standby(played, more):
    done = played.after(standby="a constraint prefers the host").after(**more).recover()
    assert (done.steps, done.code, "doesn't change cms2. Pacemaker" in done.told) == ([], 0, True)


def test_a_preferred_standby_may_draw_a_service_that_serves_nobody(played):
    done = played.after(standby="a constraint prefers the host", active=FIREWALL).recover()
    assert (done.steps, done.code) == (["clean up the failures on cms2"], 0)


def test_no_cleanup_of_a_failed_stop_lets_a_newer_server_start(played):
    played.choose("none")
    played.after(active="the BMC is dead", standby="a newer server is installed")
    done = played.after(active="a stop fails on a mount, which then is back").recover()
    assert (done.steps, "crm_attribute -N cms2 -n standby -v on" in done.told) == ([], True)
    assert played.after(standby="the node is in standby").recover().code == 0
    assert played.pair.database != NEWER


# --- moves and restarts --------------------------------------------------------------------------


@pytest.mark.parametrize(
    "standby",
    [{}, {"standby": OFF}, {"standby": "a constraint prefers the host"}],
    ids=["a fit standby", "no standby", "a preferred standby"],
)
def test_one_late_answer_stops_no_server(played, standby):
    def health(name, *_, **__):
        facts = facts_of.health(played.pair, played.pair.host(name))
        return {**facts, "answers": next(answers, True)} if name == "cms1" else facts

    active, answers = played.after(**standby).pair.where, iter([False])
    began = active.began
    played.master.answers["cmha_host.health"] = health
    done = played.recover()
    assert (done.steps, done.code, "second check" in done.pairs["cms"]["notes"][0]) == ([], 0, True)
    assert (played.pair.where, active.began) == (active, began)


@pytest.mark.parametrize(
    "made", [{"active": HANG}, {"active": HANG, "standby": OFF}], ids=["move", "restart"]
)
def test_a_server_that_was_stopped_is_not_said_to_have_passed_a_second_check(played, made):
    done = played.after(**made).recover()
    assert (done.code, len(done.steps), "second check" in done.told) == (0, 1, False)


def test_a_preferred_standby_draws_no_service_that_serves_at_a_second_look(played, monkeypatch):
    def moves_back(*_):
        played.pair.hosts[0].flaws.discard(Flaw.FIREWALL)
        return "Pacemaker would move it"

    monkeypatch.setattr(joining.Joining, "moves_back", moves_back)
    done = played.after(standby="a constraint prefers the host", active=FIREWALL).recover()
    assert (done.steps, done.code, played.pair.where.name) == ([], 0, "cms1")


def test_a_move_that_is_refused_gives_way_to_a_restart(played):
    played.master.answers["crm.plan"] = {"effects": []}
    done = played.after(active=HANG).recover()
    assert (done.steps, done.code) == (["restart cloudera-scm-server on cms1"], 0)


def test_a_restart_that_fails_is_the_error_of_the_run(played):
    played.master.answers["cmha_restart.restart"] = fail(HostError("no restart"))
    done = played.after(active=HANG, standby=OFF).recover()
    assert "no restart" in done.pairs["cms"]["error"]


@pytest.mark.parametrize(("standby", "code"), [("a constraint prefers the host", 0), (OFF, 1)])
def test_after_a_restart_that_starts_nothing_the_standby_is_tried(played, standby, code):
    done = played.after(active=FAILING, standby=standby).after(active=HANG).recover()
    step, _, fault = done.steps[0].partition(": ")
    assert (step, done.code) == ("restart cloudera-scm-server on cms1", code)
    assert "started on no host" in (done.pairs["cms"]["error"] if code else fault)
    assert bool(fault) != bool(code)


def test_ctrl_c_in_a_restart_ends_the_run(played):
    played.master.answers["cmha_restart.restart"] = fail(Interrupted("interrupted"))
    done = played.after(active=HANG, standby="a constraint prefers the host").recover()
    assert (done.told, done.pairs) == ("interrupted", {})


def test_a_hung_service_serves_on_its_old_host_after_a_failed_move(played):
    done = played.after(active=HANG, standby=FAILING).recover()
    assert (done.steps, done.code, "the move didn't help" in done.told) == ([MOVE], 0, True)


def test_a_move_after_which_the_service_runs_nowhere_is_the_error_of_the_run(played):
    done = played.after(active=HANG, both=FAILING).recover()
    assert "doesn't work there" in done.pairs["cms"]["error"]


@pytest.mark.parametrize(("may_go_back", "where"), [(True, "cms1"), (False, "cms2")])
def test_a_move_that_serves_no_client_goes_back_to_a_fit_host(played, may_go_back, where):
    played.pair.hosts[0].flaws |= set() if may_go_back else {Flaw.MASKED}
    done = played.after(active=HANG, standby=FIREWALL).recover()
    assert (played.pair.where.name, "has moved to cms2, but" in done.told) == (
        where,
        not may_go_back,
    )


@pytest.mark.parametrize("seconds", [60, 300], ids=["starting", "serving"])
def test_a_move_whose_answer_is_lost_is_not_taken_back(played, seconds):
    def move(*_, **__):
        played.pair.moves_to = played.pair.hosts[1]
        played.site.wait(lambda: False, seconds)
        raise HostError("cms2 doesn't answer")

    played.master.answers["cmha_move.move"] = move
    played.after(active=HANG, standby="a start takes minutes").recover()
    assert [node for _, node, *_ in asked(played, "cmha_move.move")] == ["cms2"]


def test_a_move_that_brings_some_roles_back_stays(agents):
    done = agents.after(active=HANG, both="a role is stopped in Cloudera Manager").recover()
    assert (agents.pair.where.name, "has moved to mgmt2, but" in done.told) == ("mgmt2", True)


def test_a_move_to_roles_that_no_client_reaches_goes_back(agents):
    done = agents.after(active=HANG, standby=FIREWALL).recover()
    assert (agents.pair.where.name, done.code) == ("mgmt1", 0)


def test_ctrl_c_before_a_return_starts_no_cluster(played, monkeypatch):
    monkeypatch.setattr(joining.Joining, "refuse_drift", fail(Interrupted("interrupted")))
    done = played.after(standby=CRASH).recover()
    assert (done.told, len(played.pair.members)) == ("interrupted", 1)
