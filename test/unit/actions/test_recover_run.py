"""A run of cmha.recover on a played site: the order of its steps, its waits, and its report."""

import pytest
from played import faults, stage

from _cmha.actions import recover
from _cmha.checks import next_start
from _cmha.master.client import Interrupted
from _cmha.reports import known_pause, store
from _cmha.util.findings import WARNING, Finding

CRASH, OFF, DARK = faults.LOSSES
HANG, FAILING, MASKED = "the service hangs", "each start fails", "the unit is masked"
STOPPED_ROLE, NO_MINION = "a role is stopped in Cloudera Manager", "salt-minion is down"


@pytest.fixture
def played():
    with stage.without_healers("cms") as played:
        yield played


@pytest.fixture
def agents():
    with stage.without_healers("mgmt") as played:
        yield played


def strike_servers(agents, *names, place="both"):
    for name in names:
        faults.make(agents.site.pairs["cms"], faults.BY_NAME[name], place)


def count(played, function):
    return [each[0] for each in played.master.asked].count(function)


def history(played):
    records = store.RecordFile(store.path_of(played.opts, stage.SITE, played.pair.name)).records
    return [(each.kind, each.node) for each in records]


@pytest.fixture
def looks(monkeypatch):
    """The pairs at which recover has looked again."""
    found, usual = [], recover.Recovering.look
    monkeypatch.setattr(
        recover.Recovering, "look", lambda self: found.append(self.pair["pair"]) or usual(self)
    )
    return found


# --- the report ----------------------------------------------------------------------------------


def test_a_plan_lists_the_steps_and_touches_nothing(played):
    done = played.after(standby=CRASH).recover(confirm=False)
    told = done.pairs["cms"]
    assert (done.code, done.steps, len(played.pair.members)) == (
        1,
        ["let cms2 rejoin its cluster"],
        1,
    )
    assert (told["left"], told["findings"], told["error"]) == ([], [], None)
    assert done.next == "to take these steps, add confirm=True; nothing was touched"


def test_a_run_that_succeeds_tells_what_was_wrong_what_was_done_and_how_it_is(played):
    done = played.after(both=CRASH).recover()
    told = done.pairs["cms"]
    assert "runs on no host" in told["happened"][0]
    assert told["steps"][0] == "start Corosync and Pacemaker on cms1 and cms2"
    assert (told["health"], told["left"], done.next, done.code) == ("good", [], None, 0)


def test_a_plan_without_steps_tells_only_what_is_left(played):
    done = played.after(both=CRASH, standby=NO_MINION, active=MASKED).recover(confirm=False)
    told = done.pairs["cms"]
    assert (told["happened"], done.next, done.code) == ([], None, 1)
    assert "cms2 doesn't answer" in str(told["left"])


def test_no_past_event_is_told_where_no_step_is_taken(played):
    played.after(standby=CRASH).after(standby="a constraint prefers the host")
    assert played.recover().pairs["cms"]["happened"] == []


def test_what_is_still_wrong_is_told_once(played):
    told = played.after(active=CRASH, standby=OFF).recover().pairs["cms"]
    assert "cms2 doesn't answer" in str(told["left"])
    played.after(active="a change has left maintenance mode on")
    told = played.recover().pairs["cms"]
    assert told["happened"] and "cms2 doesn't answer" not in str(told["happened"])


def test_a_dead_host_that_cannot_be_fenced_is_asked_about(agents):
    assert "is_off=mgmt1 confirm=True" in agents.after(active=DARK).recover().next


def test_a_failed_step_ends_the_run_with_its_error_and_the_findings(played):
    played.master.answers["cmha.start"] = "no start"
    done = played.after(active="a change has left maintenance mode on", standby=CRASH).recover()
    told = done.pairs["cms"]
    assert done.steps == ["let cms2 rejoin its cluster"]
    assert told["error"].startswith("cms2: no start")
    assert {"host-error", "node-stopped"} <= {each.code for each in told["findings"]}


def test_an_error_fails_the_run_though_clients_are_served(played):
    played.master.answers["cmha.verify"] = "no proof"
    assert (played.after(standby=CRASH).recover().code, played.is_served) == (1, True)


@pytest.mark.parametrize("confirm", [False, True])
@pytest.mark.parametrize(
    ("made", "hosts"),
    [
        ({"active": HANG}, ["cms2"]),
        ({"active": HANG, "standby": OFF}, ["cms1"]),
        ({"both": CRASH}, []),
    ],
    ids=["move", "restart", "no stop"],
)
def test_a_stop_comes_with_the_doubts_about_the_next_start(
    played, monkeypatch, made, hosts, confirm
):
    monkeypatch.setattr(next_start, "list_doubts", lambda _, *asked: as_warnings(*asked))
    assert played.after(**made).recover(confirm=confirm).pairs["cms"]["notes"] == [
        f"warning: {host}" for host in hosts
    ]


def as_warnings(*texts):
    return [Finding("x", WARNING, text) for text in texts]


def test_the_doubts_are_those_from_before_the_stop(played, monkeypatch):
    monkeypatch.setattr(next_start, "list_doubts", lambda report, *_: as_warnings(report["health"]))
    assert played.after(active=HANG).recover().pairs["cms"]["notes"] == ["warning: bad"]


def test_only_a_plan_is_refused_while_the_site_is_locked(played, monkeypatch):
    """A confirmed run holds that lock itself."""
    monkeypatch.setattr(recover.lock, "find_holder", lambda *_: "ann is at work")
    assert ("ann is at work" in played.recover(confirm=False).told, played.recover().code) == (
        True,
        0,
    )


@pytest.mark.parametrize(
    ("active", "use", "entries"),
    [
        (OFF, ["cms2"], [("recover", "cms1"), ("rejoin", "cms2")]),
        (OFF, ["cms1"], [("recover", "cms1")]),
        (OFF, [], [("recover", "cms1")]),
        (CRASH, ["cms2"], [("recover", "cms2")]),
    ],
)
def test_the_history_has_the_return_of_a_used_host_beside_a_fencing(played, active, use, entries):
    played.after(active=active, standby=CRASH).recover(use=use)
    assert history(played) == entries


# --- waits ---------------------------------------------------------------------------------------


def test_a_start_that_this_run_has_seen_failing_is_not_repeated(played):
    done = played.after(both=FAILING).after(both=CRASH).recover()
    starts = [host.name for kind, host, *_ in played.pair.events if kind == "start"]
    assert (done.code, starts) == (1, ["cms1", "cms2"])
    assert "started on no host" in done.pairs["cms"]["error"]


def test_the_booted_host_is_taken_in_when_the_awaited_start_fails(played):
    played.after(standby=FAILING).make(faults.BY_NAME[CRASH], "active")
    played.site.tick()
    done = played.recover()
    assert [each.split()[0] for each in done.steps] == ["wait", "let", "clean"]
    assert (done.code, played.pair.where.name) == (0, "cms1")


def test_no_standby_returns_after_a_failed_step_for_the_service(played):
    played.master.answers["cmha.verify"] = "no proof"
    played.after(both=CRASH, standby=MASKED).recover()
    assert [each.name for each in played.pair.members] == ["cms1"]


def test_nobody_waits_for_a_start_that_is_certain_to_fail(played):
    done = played.after(both=MASKED).after(both=CRASH).recover()
    assert (len(done.steps), count(played, "cmha.verify")) == (1, 0)


def test_a_service_that_serves_on_an_unfit_host_is_proven(played):
    done = played.after(active=MASKED, standby=CRASH).recover()
    assert (done.code, count(played, "cmha.verify")) == (0, 1)


def test_nobody_waits_for_a_start_in_a_pause(played):
    played.choose("pause")
    done = played.after(both=CRASH).recover()
    assert (len(done.steps), count(played, "cmha.verify")) == (1, 0)


def test_nobody_waits_for_a_start_after_a_failed_fencing(played):
    done = played.after(active=CRASH, standby=DARK).recover()
    assert (len(done.steps), count(played, "cmha.verify")) == (1, 0)


def test_no_proof_is_asked_of_an_active_host_whose_minion_is_silent(played):
    played.pair.failures[played.pair.hosts[1], played.pair.resource] = "start"
    done = played.after(active=NO_MINION).recover()
    assert (len(done.steps), count(played, "cmha.verify"), done.code) == (1, 0, 0)


def test_a_standby_returns_without_a_wait_for_a_stopped_role(agents):
    done = agents.after(active=STOPPED_ROLE, standby=CRASH).recover()
    assert (len(agents.pair.members), done.pairs["mgmt"]["error"]) == (2, None)


def test_a_standby_returns_after_a_vain_wait_for_a_stopped_role(agents):
    done = agents.after(both=CRASH, active=STOPPED_ROLE, standby=MASKED).recover()
    assert (len(agents.pair.members), "roles are missing" in done.pairs["mgmt"]["error"]) == (
        2,
        True,
    )


def test_a_service_that_is_whole_after_the_standbys_return_is_proven(agents):
    def start(host, **_):
        agents.pair.stopped_roles = frozenset()
        agents.pair.start_cluster(agents.pair.host(host))
        agents.site.tick()

    agents.master.answers["cmha.start"] = start
    done = agents.after(active=STOPPED_ROLE, standby=CRASH).recover()
    assert (done.code, count(agents, "cmha.verify")) == (0, 1)


def test_a_move_is_followed_by_the_proof_of_the_run(played):
    played.master.answers["cmha.verify"] = "no proof"
    done = played.after(active="the firewall shuts clients out", standby=FAILING).recover()
    assert "no proof" in done.pairs["cms"]["error"]


# --- two pairs -----------------------------------------------------------------------------------


def test_the_roles_are_awaited_when_their_server_is_back(agents):
    strike_servers(agents, CRASH)
    done = agents.after(active=STOPPED_ROLE).recover()
    assert [each.split()[0] for each in done.pairs["mgmt"]["steps"]] == ["wait"]
    assert "roles are missing" in done.pairs["mgmt"]["error"]


def test_no_role_is_awaited_beside_a_server_that_has_run_all_along(agents, looks):
    assert (agents.after(active=STOPPED_ROLE).recover().steps, looks) == ([], [])


@pytest.mark.parametrize(("made", "steps"), [({"both": CRASH}, 1), ({"active": STOPPED_ROLE}, 0)])
def test_no_role_is_awaited_while_clients_dont_reach_the_server(agents, made, steps):
    strike_servers(agents, "the firewall shuts clients out", CRASH)
    told = agents.after(**made).recover().pairs["mgmt"]
    assert (count(agents, "cmha_roles.wait"), told["error"]) == (0, None)
    assert bool(told["steps"]) == bool(steps)


def test_the_roles_are_awaited_where_no_pair_of_servers_is_recovered(agents):
    del agents.outlines[0]
    assert (agents.after(both=CRASH).recover().code, count(agents, "cmha_roles.wait")) == (0, 1)


def test_a_good_pair_is_not_looked_at_again(agents, looks):
    strike_servers(agents, "the firewall shuts clients out", place="active")
    done = agents.recover()
    assert (done.code, done.pairs["mgmt"]["steps"], "mgmt" in looks) == (0, [], False)


def test_a_standby_that_boots_during_the_other_pairs_steps_is_taken_in(agents):
    servers = agents.site.pairs["cms"]
    strike_servers(agents, OFF, place="standby")
    agents.after(both=CRASH).site.lookers.append(lambda: servers.boot(servers.hosts[1]))
    assert agents.recover().pairs["cms"]["steps"] == ["let cms2 rejoin its cluster"]


def test_a_pairs_own_steps_cause_no_further_look(played, looks):
    assert (played.after(active=CRASH, standby=OFF).recover().code, looks) == (0, [])


def test_ctrl_c_during_the_wait_for_the_balancer_ends_the_run(played):
    def interrupt(*_, **__):
        raise Interrupted("interrupted")

    played.master.answers["cmha_clients.ask"] = interrupt
    done = played.after(active="the firewall shuts clients out", standby=CRASH).recover()
    assert (done.told, len(played.pair.members)) == ("interrupted", 1)


@pytest.mark.parametrize(
    ("choice", "fault", "is_paused"),
    [("none", {}, False), ("pause", {}, True), ("pause", {"both": CRASH}, True)],
)
def test_the_outcome_names_a_pause_also_while_no_cluster_runs(played, choice, fault, is_paused):
    played.choose(choice)
    outcome = played.after(**fault).recover(confirm=False).pairs["cms"]
    assert ("paused" in outcome) is is_paused


def test_the_outcome_names_a_pause_that_this_master_does_not_remember(played):
    played.choose("pause")
    known_pause.forget(played.opts, stage.SITE, "cms")
    assert "paused" in played.recover(confirm=False).pairs["cms"]
