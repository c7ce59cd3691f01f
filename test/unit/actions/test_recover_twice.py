"""cmha.recover where the service runs twice, on a played site."""

import pytest
from played import facts_of, faults, stage
from played.world import ROLES, Flaw, Process

from _cmha.actions import advice
from _cmha.master.client import HostError
from _cmha.reports import store

BY_HAND, LEFT_ROLES = "the service is started by hand", "roles run without their agent"
STOP_SERVER = "stop the second cloudera-scm-server on cms2"
STOP_AGENT = "stop the second cloudera-scm-agent on mgmt2, with its roles"


@pytest.fixture
def servers():
    with stage.without_healers("cms") as played:
        yield played


@pytest.fixture
def agents():
    with stage.without_healers("mgmt") as played:
        yield played


def stops(played):
    return [each[1:] for each in played.master.asked if each[0] == "cmha_second.stop"]


def processes(played):
    return [each.process for each in played.pair.hosts]


def before_the_step(played, change):
    """The hosts are asked for their ages after the first look."""
    played.master.answers["cmha_second.age"] = lambda *_: change() or 60


def test_the_second_server_is_stopped_and_the_first_is_left_alone(servers):
    servers.after(standby=BY_HAND).site.wait(lambda: False, 240)
    done = servers.recover()
    assert (done.code, done.steps, done.pairs["cms"]["health"]) == (0, [STOP_SERVER], "good")
    assert processes(servers) == [Process.RUNS, Process.NONE]
    assert [each[0] for each in servers.pair.events] == ["end of a second"]
    (note,) = done.pairs["cms"]["notes"]
    assert "4 min" in note


@pytest.mark.parametrize("fault", [BY_HAND, LEFT_ROLES])
def test_second_roles_are_stopped_with_a_warning_of_their_stores(agents, fault):
    done = agents.after(standby=fault).recover()
    assert (done.code, done.steps) == (0, [STOP_AGENT])
    assert [each.roles for each in agents.pair.hosts] == [ROLES, frozenset()]
    assert "may be damaged" in done.pairs["mgmt"]["notes"][1]


def test_without_confirm_all_is_told_and_nothing_stopped(agents):
    done = agents.after(standby=faults.CRASH).after(standby=BY_HAND).recover(confirm=False)
    assert done.steps == [STOP_AGENT, "let mgmt2 rejoin its cluster"]
    assert (len(done.pairs["mgmt"]["notes"]), stops(agents)) == (2, [])


def test_a_crashed_host_rejoins_after_the_stop(servers):
    done = servers.after(standby=faults.CRASH).after(standby=BY_HAND).recover()
    assert (done.code, done.steps) == (0, [STOP_SERVER, "let cms2 rejoin its cluster"])


@pytest.mark.parametrize("choice", ["left", "patch"])
def test_a_host_that_was_taken_out_loses_its_server_and_stays_out(servers, choice):
    servers.choose(choice)
    done = servers.after(standby=BY_HAND).recover()
    assert (done.steps, servers.pair.hosts[1].has_cluster) == ([STOP_SERVER], False)


def test_second_roles_are_stopped_before_the_server_is_awaited(agents):
    agents.after(standby=BY_HAND).after(active="both servers crash, and start slowly").recover()
    asked = [each[0] for each in agents.master.asked]
    assert asked.index("cmha_second.stop") < asked.index("cmha_start.with_peer")


def test_a_role_that_runs_on_neither_host_holds_nothing_up(agents):
    agents.after(active="a role is stopped in Cloudera Manager", standby=BY_HAND)
    began, done = agents.site.now, agents.recover()
    assert (done.steps, done.pairs["mgmt"]["error"], agents.site.now) == ([STOP_AGENT], None, began)


def test_status_advises_recover_and_names_the_stop_by_hand(servers):
    (report,) = servers.after(standby=BY_HAND).reports()
    advised = advice.advise(servers.opts, stage.SITE, [(servers.outlines[0], report)])
    assert advised == "salt-run cmha.recover site=east confirm=True"
    (finding,) = report["findings"]
    assert "service cloudera-scm-server stop" in finding.advice


def test_the_history_has_the_stop(servers):
    servers.after(standby=BY_HAND).recover()
    with open(store.path_of(servers.opts, stage.SITE, "cms")) as history:
        assert f"cmha.recover: {STOP_SERVER}" in history.read()


def test_healing_stops_no_second_server():
    with stage.staged("cms") as played:
        played.after(standby=BY_HAND).site.wait(lambda: False, 300)
        assert processes(played) == [Process.RUNS, Process.RUNS]


def test_nothing_is_stopped_in_a_pause(servers):
    servers.choose("pause")
    done = servers.after(standby=BY_HAND).recover()
    assert (done.code, stops(servers)) == (1, [])
    assert "service cloudera-scm-server stop" in done.pairs["cms"]["left"][0]


def test_nothing_is_stopped_of_a_resource_that_somebody_has_unmanaged(servers):
    def health(host, _known):
        said = facts_of.health(*servers.site.find(host))
        said["cluster"]["resources"][servers.pair.resource]["managed"] = False
        return said

    servers.master.answers["cmha_host.health"] = health
    done = servers.after(standby=BY_HAND).recover()
    assert (done.code, stops(servers), "the resource is unmanaged" in done.told) == (1, [], True)


def test_the_maintenance_mode_of_an_interrupted_change_spares_no_second_server(servers):
    done = servers.after(active="a change has left maintenance mode on", standby=BY_HAND).recover()
    assert (done.code, done.steps[0]) == (0, STOP_SERVER)


@pytest.mark.parametrize("flaw", [Flaw.NO_PORT, Flaw.FIREWALL, Flaw.NO_MINION])
def test_nothing_is_stopped_unless_the_first_server_is_known_to_serve(servers, flaw):
    servers.after(standby=BY_HAND).pair.hosts[0].flaws.add(flaw)
    done = servers.recover()
    assert (done.code, done.steps, stops(servers)) == (1, [], [])


def test_a_role_that_only_the_second_host_has_is_not_stopped(agents):
    done = agents.after(active="a needed mount is read-only", standby=BY_HAND).recover()
    assert (done.code, stops(agents)) == (1, [])


def test_the_first_server_fails_after_the_first_look(servers):
    first = servers.after(standby=BY_HAND).pair.hosts[0]
    before_the_step(servers, lambda: servers.pair.hang(first))
    assert (servers.recover().steps, stops(servers)) == ([], [])


def test_the_hosts_own_objection_is_told(servers):
    servers.master.answers["cmha_second.stop"] = "Pacemaker is starting it there"
    done = servers.after(standby=BY_HAND).recover()
    assert (done.code, done.steps, len(stops(servers))) == (1, [], 1)
    assert "Pacemaker is starting it there" in done.told


def test_a_host_whose_stop_fails_stays_out(servers):
    servers.master.answers["cmha_second.stop"] = HostError("cms2: it doesn't stop")
    done = servers.after(standby=faults.CRASH).after(standby=BY_HAND).recover()
    assert (done.code, done.steps, servers.pair.hosts[1].has_cluster) == (1, [STOP_SERVER], False)
    assert done.pairs["cms"]["error"] == "cms2: it doesn't stop"


def test_no_cleanup_shows_pacemaker_a_second_server_that_has_come_back(servers):
    pair = servers.after(standby=BY_HAND).pair
    pair.failures[pair.hosts[1], pair.resource] = "monitor"
    servers.master.answers["cmha_second.stop"] = None
    done = servers.recover()
    assert (done.code, done.steps) == (1, [STOP_SERVER])


@pytest.mark.parametrize("age", [None, HostError("cms2: it has failed")])
def test_an_unknown_age_holds_nothing_up(servers, age):
    servers.master.answers["cmha_second.age"] = age
    done = servers.after(standby=BY_HAND).recover()
    assert (done.code, done.steps) == (0, [STOP_SERVER])
    assert "it is unknown" in done.pairs["cms"]["notes"][0]
