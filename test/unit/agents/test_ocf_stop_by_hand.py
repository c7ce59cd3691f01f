"""Which stops hold, and what ends a hold, by the real resource agents on a played clock."""

import pytest
from clocked_pair import ClockedPair, Habits

from _cmha.cloudera import life
from _cmha.cloudera.host_files import HostFiles

PROBE = {"OCF_RESKEY_CRM_meta_interval": 0}
BY_A_PERSON = {"OCF_RESKEY_CRM_meta_on_node": "", "OCF_RESKEY_crm_feature_set": ""}
AGENT, SUPERVISOR = "cloudera-scm-agent", "cloudera-scm-supervisord"


def guarded(*arguments):
    pair = ClockedPair(*arguments)
    for host in pair.hosts:
        host.install_guard()
    return pair


@pytest.fixture(params=["server", "agent"])
def pair(request, formula, tmp_path):
    pair = guarded(formula, tmp_path, Habits(60), Habits(60), request.param)
    pair.live(120)
    return pair


@pytest.fixture
def agents(formula, tmp_path):
    pair = guarded(formula, tmp_path, Habits(60), Habits(60), "agent")
    pair.live(120)
    return pair


def states(pair):
    return [host.unit.state for host in pair.hosts]


def test_the_service_stays_stopped_until_it_is_started_there_and_has_not_died(pair):
    files = HostFiles(str(pair.first.folder))
    pair.first.systemctl("stop")
    pair.live(1000)
    assert (states(pair), pair.first.is_held) == (["inactive"] * 2, True)
    pair.first.systemctl("start")
    pair.live(300)
    assert (pair.first.unit.serves, pair.failures, pair.first.is_held) == (True, [], False)
    assert life.load(files, pair.role).events == ()


def test_the_terminals_get_two_lines(pair):
    pair.first.systemctl("stop")
    holds, advice = pair.first.terminals
    assert "also after a reboot or a crash" in holds
    assert advice.endswith(f"on a: systemctl start cloudera-scm-{pair.role}")


def test_with_restart_the_terminals_are_told_how_to_pause(pair):
    pair.holds = False
    pair.first.systemctl("stop")
    assert "stop=True" in pair.first.terminals[1]
    pair.live(300)
    assert states(pair) == ["active", "inactive"]


def test_a_stop_holds_while_pacemaker_waits_for_the_start(formula, tmp_path):
    pair = guarded(formula, tmp_path, Habits(190), Habits(190))
    pair.lookers.append(lambda: pair.now == 50 and pair.first.systemctl("stop"))
    pair.live(1000)
    assert (states(pair), pair.failures) == (["inactive"] * 2, [])


def test_a_stop_holds_that_comes_while_a_monitor_waits_for_a_hung_server(formula, tmp_path):
    pair = guarded(formula, tmp_path, Habits(60, hangs_after=200), Habits(60))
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


def test_no_restart_holds(pair):
    assert pair.first.systemctl("restart")
    assert (pair.first.is_held, pair.first.terminals) == (False, [])


def test_a_stop_outlasts_the_crash_of_its_host(pair):
    pair.first.systemctl("stop")
    pair.crash(pair.first)
    pair.live(1000)
    assert (states(pair), pair.active, pair.failures) == (["inactive"] * 2, pair.second, [])
    assert pair.second.systemctl("start")
    pair.live(300)
    assert (pair.second.unit.serves, pair.second.is_held, pair.failures) == (True, False, [])


@pytest.mark.parametrize("seconds", [20, 200], ids=["during a start", "after failed starts"])
@pytest.mark.parametrize("name", ["a", "b"])
def test_a_stop_holds_on_either_host_while_starts_keep_failing(formula, tmp_path, name, seconds):
    habits = Habits(60, has_database=False, restart="no")
    pair = guarded(formula, tmp_path, habits, habits)
    stopped = pair.host(name)

    def stop_and_restore():
        if pair.now == seconds:
            stopped.systemctl("stop")
        habits.has_database = pair.now > seconds + 30

    pair.lookers.append(stop_and_restore)
    pair.live(2000)
    assert ("active" in states(pair), stopped.is_held) == (False, True)
    stopped.systemctl("start")
    pair.live(300)
    assert (pair.is_served, stopped.is_held) == (True, False)


def test_a_stop_on_the_standby_of_a_first_start_has_no_effect(formula, tmp_path):
    pair = guarded(formula, tmp_path, Habits(190), Habits(190))
    pair.lookers.append(lambda: pair.now == 50 and pair.second.systemctl("stop"))
    pair.live(300)
    assert (pair.first.unit.serves, pair.second.is_held) == (True, False)


def test_a_holder_whose_start_is_slow_keeps_the_service(formula, tmp_path):
    pair = guarded(formula, tmp_path, Habits(800), Habits(60))
    pair.live(1000)
    assert pair.first.systemctl("restart")
    pair.live(1000)
    assert (pair.first.unit.serves, pair.second.runs, pair.failures) == (True, [], [])


def test_a_newer_standby_is_refused_and_pacemaker_is_told_why(pair):
    pair.second.version = "7.13.1"
    pair.crash(pair.first)
    pair.live(300)
    assert pair.second.unit.runs == []
    assert "refused: Cloudera Manager is 7.13.1 on b" in pair.failures[0].said


def test_the_first_start_of_a_newer_version_is_not_ended_before_it_has_served(formula, tmp_path):
    pair = guarded(formula, tmp_path, Habits(60), Habits(60))
    pair.live(120)
    pair.first.systemctl("stop")
    pair.first.version, pair.first.habits.start = "7.13.1", 45 * 60
    assert pair.first.systemctl("start")
    pair.live(50 * 60)
    assert (pair.first.unit.serves, pair.failures) == (True, [])
    assert "upgrading" not in pair.record["cmha-served"]


def test_a_stop_on_the_standby_says_what_the_service_does_on_the_other_host(pair):
    def say():
        pair.second.terminals = []
        before = dict(pair.record)
        pair.second.systemctl("stop")
        assert pair.record == before
        return pair.second.terminals[0]

    assert "runs on a, and keeps running" in say()
    pair.first.systemctl("stop")
    assert "was stopped by hand on a" in say()
    pair.first.systemctl("start")
    assert "runs on a, and keeps running" in say()
    pair.is_paused = True
    assert "keeps running there" in say()


@pytest.mark.parametrize("stops", [["first"], ["second"], ["first", "second"]], ids=" and ".join)
def test_a_stop_in_a_pause_is_told_the_pause_and_its_resume(pair, stops):
    pair.is_paused = True
    for name in stops:
        host = getattr(pair, name)
        host.terminals.clear()
        host.systemctl("stop")
    said = " ".join(host.terminals)
    assert all(each in said for each in ("ann has paused the pair (a restore)", "cmha.resume"))
    assert "cmha.pause" not in said


def test_a_stop_on_the_standby_of_a_lost_host_holds(pair):
    pair.online.remove(pair.first)
    pair.second.systemctl("stop")
    assert pair.second.is_held


def test_pacemakers_probe_has_the_standby_watch_for_stops(pair):
    pair.second.is_watched = False
    assert (pair.second.call("monitor", **PROBE), pair.second.is_watched) == (7, True)


def test_a_stop_on_a_host_that_is_out_of_its_cluster_says_so(pair):
    pair.online.remove(pair.second)
    saved = pair.second.folder / "var/lib/pacemaker/cib/cib.xml"
    saved.parent.mkdir(parents=True)
    saved.write_text('<cib>\n<primitive id="service" class="ocf" provider="cm"/>\n</cib>\n')
    pair.second.systemctl("stop")
    assert "isn't a member of its cluster" in pair.second.terminals[0]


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


def test_the_start_of_the_supervisor_alone_leaves_the_agent_held(agents):
    agents.first.systemctl("stop")
    agents.first.jobs = [f"6 {SUPERVISOR}.service start waiting"]
    assert agents.first.tell("ask") == 0
    assert (agents.first.call("monitor"), agents.first.is_held) == (0, True)


@pytest.mark.parametrize("names_nodes", [True, False])
def test_pacemakers_probe_keeps_the_hold_and_status_is_told_the_truth(pair, names_nodes):
    pair.names_nodes = names_nodes
    pair.first.systemctl("stop")
    assert pair.first.call("monitor", **PROBE) == 0
    assert pair.first.call("monitor", **PROBE, **BY_A_PERSON) == 7
    assert pair.first.is_held


@pytest.mark.parametrize("meanwhile", ["a pause", "a failover"])
def test_a_probe_tells_the_truth_where_pacemaker_does_not_keep_the_service_here(pair, meanwhile):
    pair.first.systemctl("stop")
    pair.is_paused, pair.active = (
        (True, pair.first) if meanwhile == "a pause" else (False, pair.second)
    )
    assert (pair.first.call("monitor", **PROBE), pair.first.is_held) == (7, True)


@pytest.mark.parametrize("names_nodes", [True, False])
def test_a_move_by_pacemaker_does_not_end_a_hold(pair, names_nodes):
    pair.names_nodes = names_nodes
    pair.first.systemctl("stop")
    pair.fail_over()
    assert (states(pair), pair.first.is_held, pair.failures) == (["inactive"] * 2, True, [])


def test_a_start_that_nobody_has_told_of_ends_the_hold_at_the_next_monitor(pair):
    pair.first.systemctl("stop")
    pair.first.unit.start()
    assert (pair.first.call("monitor"), pair.first.is_held) == (0, False)
