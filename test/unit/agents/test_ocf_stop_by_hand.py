"""Which stops hold, and what ends a hold, by the real resource agents on a played clock."""

import pytest
from clocked_pair import ClockedPair, Habits

from _cmha.cloudera import hold, life
from _cmha.cloudera.host_files import HostFiles

PROBE = {"OCF_RESKEY_CRM_meta_interval": 0}
BY_A_PERSON = {"OCF_RESKEY_CRM_meta_on_node": "", "OCF_RESKEY_crm_feature_set": ""}
AGENT, SUPERVISOR = "cloudera-scm-agent", "cloudera-scm-supervisord"


@pytest.fixture(params=["server", "agent"])
def pair(request, formula, tmp_path):
    pair = ClockedPair(formula, tmp_path, Habits(60), Habits(60), request.param)
    for host in pair.hosts:
        host.install_watch()
    pair.live(120)
    return pair


@pytest.fixture
def agents(formula, tmp_path):
    pair = ClockedPair(formula, tmp_path, Habits(60), Habits(60), "agent")
    pair.live(120)
    return pair


def states(pair):
    return [host.unit.state for host in pair.hosts]


def test_the_service_stays_stopped_until_it_is_started_there_and_has_not_died(pair):
    files = HostFiles(str(pair.first.folder))
    pair.first.systemctl("stop")
    since = hold.find_beginning(files)
    pair.live(1000)
    assert (states(pair), hold.find_beginning(files)) == (["inactive"] * 2, since)
    assert since is not None
    pair.first.systemctl("start")
    pair.live(300)
    assert (pair.first.unit.serves, pair.failures, pair.first.is_held) == (True, [], False)
    assert life.load(files, pair.role).events == ()


def test_the_terminals_get_two_lines(pair):
    pair.first.systemctl("stop")
    holds, crash = pair.first.terminals
    assert f"systemctl start cloudera-scm-{pair.role}" in holds
    assert "cmha.pause" in crash


def test_with_restart_the_terminals_are_told_how_to_pause(pair):
    pair.holds = False
    pair.first.systemctl("stop")
    assert "stop=True" in pair.first.terminals[1]
    pair.live(300)
    assert states(pair) == ["active", "inactive"]


def test_a_stop_holds_while_pacemaker_waits_for_the_start(formula, tmp_path):
    pair = ClockedPair(formula, tmp_path, Habits(190), Habits(190))
    pair.lookers.append(lambda: pair.now == 50 and pair.first.systemctl("stop"))
    pair.live(1000)
    assert (states(pair), pair.failures) == (["inactive"] * 2, [])


def test_a_stop_holds_that_comes_while_a_monitor_waits_for_a_hung_server(formula, tmp_path):
    pair = ClockedPair(formula, tmp_path, Habits(60, hangs_after=200), Habits(60))
    pair.lookers.append(lambda: pair.now == 260 and pair.first.systemctl("stop"))
    pair.live(1000)
    assert (states(pair), pair.failures) == (["inactive"] * 2, [])


DOWN_SINCE = {"ActiveState": "inactive", "ActiveExitTimestampMonotonic": 2000}
NEVER_UP = {"ActiveState": "inactive", "ActiveExitTimestampMonotonic": 0}
# How the service's unit depends on another one, how that is, and whether a stop then holds
DEPENDENCIES = {
    "a mount that stays": ("Requires", {}, True),
    "a mount that is being stopped": ("Requires", {"Job": 8}, False),
    "a mount that is gone": ("BindsTo", DOWN_SINCE, False),
    "a unit that was stopped": ("PartOf", DOWN_SINCE, False),
    "a target that nobody has started": ("PartOf", NEVER_UP, True),
    "a unit that systemd says nothing of": ("Requires", {"ActiveState": ""}, False),
    "no shutdown": ("Conflicts", NEVER_UP, True),
    "a shutdown": ("Conflicts", {**NEVER_UP, "Job": 9}, False),
    "a rival that has started": ("ConflictedBy", {}, False),
}


@pytest.mark.parametrize("case", DEPENDENCIES)
def test_no_stop_holds_that_systemd_passes_on(pair, case):
    kind, other, holds = DEPENDENCIES[case]
    host = pair.first
    host.properties = {f"cloudera-scm-{pair.role}": {kind: "other.unit"}, "other.unit": other}
    host.systemctl("stop")
    assert (host.is_held, bool(host.terminals)) == (holds, holds)


def test_no_stop_holds_while_pacemaker_is_being_stopped(pair):
    pair.first.properties = {"pacemaker.service": {"Job": 3}}
    pair.first.systemctl("stop")
    assert not pair.first.is_held


@pytest.mark.parametrize(
    "shown",
    [r"a\\x2db.mount", r'"a\\\\x2db.mount"', r"a\\x5cx2db.mount"],
    ids=["plain", "252", "219"],
)
def test_a_mount_with_a_dash_is_known_however_systemd_escapes_it(pair, shown):
    host, service = pair.first, f"cloudera-scm-{pair.role}"
    host.properties = {service: {"Requires": shown}, r"a\x2db.mount": {"Job": 8}}
    host.systemctl("stop")
    assert not host.is_held


def test_no_restart_holds_nor_a_stop_in_a_pause(pair):
    pair.first.systemctl("restart")
    pair.is_paused = True
    pair.first.systemctl("stop")
    assert (pair.first.is_held, pair.first.terminals) == (False, [])


def test_each_stop_after_failed_starts_is_told_that_it_does_not_hold(pair):
    assert pair.first.call("stop") == 0
    pair.active = None
    for _ in range(2):
        pair.first.systemctl("stop")
    warning, advice, *again = pair.first.terminals
    assert ("doesn't hold" in warning, "stop=True" in advice) == (True, True)
    assert (again, pair.first.is_held) == ([warning, advice], False)


def test_a_stop_on_the_standby_says_what_the_service_does_on_the_other_host(pair):
    def say():
        pair.second.terminals = []
        pair.second.systemctl("stop")
        assert not pair.second.is_held
        return pair.second.terminals[0]

    assert "runs on a, and keeps running" in say()
    pair.first.systemctl("stop")
    assert "was stopped by hand on a" in say()
    pair.first.systemctl("start")
    assert "runs on a, and keeps running" in say()
    pair.is_paused = True
    assert "paused" in say()


def test_a_stop_on_the_standby_of_a_lost_host_does_not_say_that_the_service_runs(pair):
    pair.online.remove(pair.first)
    pair.second.systemctl("stop")
    assert "doesn't hold" in pair.second.terminals[0]


def test_pacemakers_probe_has_the_standby_watch_for_stops(pair):
    pair.second.is_watched = False
    assert (pair.second.call("monitor", **PROBE), pair.second.is_watched) == (7, True)


def test_a_stop_on_a_host_that_is_out_of_its_cluster_says_so(pair):
    pair.second.properties = {"pacemaker.service": {"ActiveState": "inactive"}}
    pair.second.systemctl("stop")
    assert "isn't in its cluster" in pair.second.terminals[0]


def test_the_watch_goes_on_while_a_restart_waits_for_the_start_guard(pair):
    pair.first.tell_of_stop(f"cloudera-scm-{pair.role}", "restart")
    pair.first.unit.stop()
    pair.first.systemctl("stop")
    assert pair.first.is_held


def test_a_stop_holds_long_after_a_mount_has_gone(pair):
    service = f"cloudera-scm-{pair.role}"
    pair.first.properties = {
        service: {"Requires": "other.mount"},
        "other.mount": DOWN_SINCE,
        f"cmha-hold@{service}.service": {"ActiveExitTimestampMonotonic": 60_000_000},
    }
    pair.first.systemctl("stop")
    assert pair.first.is_held


@pytest.mark.parametrize("has_stop_job", [True, False], ids=["stopped", "killed"])
def test_a_supervisor_takes_a_bound_agent_along_and_only_its_stop_holds(agents, has_stop_job):
    host = agents.first
    host.properties = {AGENT: {"BindsTo": f"{SUPERVISOR}.service"}}
    host.properties[f"{SUPERVISOR}.service"] = {"Job": 6} if has_stop_job else DOWN_SINCE
    host.jobs = [f"6 {SUPERVISOR}.service stop waiting"] if has_stop_job else []
    host.systemctl("stop")
    assert (host.is_held, bool(host.terminals)) == (has_stop_job, has_stop_job)


@pytest.mark.parametrize("is_heard", [True, False], ids=["heard", "unheard"])
@pytest.mark.parametrize("units", [[AGENT, "supervisord"], ["supervisord"]], ids=" and ".join)
def test_a_start_ends_the_hold_of_a_supervisor_that_has_another_name_now(agents, units, is_heard):
    host = agents.first
    notes = host.folder / "var/run/cmha-hold"
    notes.mkdir()
    for unit in units:
        (notes / unit).write_text("1 5100 70\n")
    host.properties = {"supervisord": {"ActiveState": "inactive"}}
    if is_heard:
        host.tell("note-start", AGENT)
    else:
        assert host.call("monitor") == 0
    assert not host.is_held


def test_the_start_of_the_supervisor_alone_leaves_the_agent_held(agents):
    agents.first.systemctl("stop")
    agents.first.tell("note-start", SUPERVISOR)
    assert (agents.first.call("monitor"), agents.first.is_held) == (0, True)


@pytest.mark.parametrize("names_nodes", [True, False])
def test_pacemakers_probe_keeps_the_hold_and_status_is_told_the_truth(pair, names_nodes):
    pair.names_nodes = names_nodes
    pair.first.systemctl("stop")
    assert pair.first.call("monitor", **PROBE) == 0
    assert pair.first.call("monitor", **PROBE, **BY_A_PERSON) == 7
    assert pair.first.is_held


@pytest.mark.parametrize("meanwhile", ["a pause", "a failover", "a new Pacemaker"])
def test_a_probe_ends_a_hold_that_is_outdated(pair, meanwhile):
    pair.first.properties = {"pacemaker.service": {"MainPID": 70}}
    pair.first.systemctl("stop")
    if meanwhile == "a pause":
        pair.is_paused = True
    elif meanwhile == "a failover":
        pair.active = pair.second
    else:
        pair.first.properties = {"pacemaker.service": {"MainPID": 71}}
    assert (pair.first.call("monitor", **PROBE), pair.first.is_held) == (7, False)


@pytest.mark.parametrize("names_nodes", [True, False])
def test_only_pacemakers_own_stop_ends_a_hold(pair, names_nodes):
    pair.names_nodes = names_nodes
    pair.first.systemctl("stop")
    assert pair.first.call("stop", **BY_A_PERSON) == 0
    assert pair.first.is_held
    assert (pair.first.call("stop"), pair.first.is_held) == (0, False)


def test_a_start_that_nobody_has_told_of_ends_the_hold_at_the_next_monitor(pair):
    pair.first.systemctl("stop")
    pair.first.unit.start()
    assert (pair.first.call("monitor"), pair.first.is_held) == (0, False)


@pytest.mark.parametrize(("began", "is_held"), [(0, True), (4000, True), (6000, False)])
def test_a_target_that_starts_the_watch_has_not_started_the_service(agents, began, is_held):
    """systemctl isolate multi-user.target starts each unit that this target wants."""
    host = agents.first
    host.systemctl("stop")
    host.properties = {
        f"cmha-hold@{AGENT}.service": {"InactiveEnterTimestampMonotonic": 5000},
        AGENT: {"InactiveExitTimestampMonotonic": began},
    }
    host.tell("note-start", AGENT)
    assert host.is_held == is_held
