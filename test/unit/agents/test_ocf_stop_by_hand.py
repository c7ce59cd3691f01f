"""Which stops hold, and what ends a hold, by the real resource agents on a played clock."""

import pytest
from clocked_pair import ClockedPair, Habits

from _cmha.cloudera import hold, life
from _cmha.cloudera.host_files import HostFiles

PROBE = {"OCF_RESKEY_CRM_meta_interval": 0}


@pytest.fixture(params=["server", "agent"])
def pair(request, formula, tmp_path):
    pair = ClockedPair(formula, tmp_path, Habits(60), Habits(60), request.param)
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


def test_a_stop_where_pacemaker_has_no_service_does_not_hold_and_says_so(pair):
    pair.second.systemctl("stop")
    assert (pair.second.is_held, len(pair.second.terminals)) == (False, 2)


def test_pacemakers_probe_keeps_the_hold_and_status_is_told_the_truth(pair):
    pair.first.systemctl("stop")
    assert pair.first.call("monitor", **PROBE) == 0
    assert pair.first.call("monitor", **PROBE, OCF_RESKEY_CRM_meta_on_node="") == 7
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


def test_only_pacemakers_own_stop_ends_a_hold(pair):
    pair.first.systemctl("stop")
    assert pair.first.call("stop", OCF_RESKEY_CRM_meta_on_node="") == 0
    assert pair.first.is_held
    assert (pair.first.call("stop"), pair.first.is_held) == (0, False)


def test_a_start_that_nobody_has_told_of_ends_the_hold_at_the_next_monitor(pair):
    pair.first.systemctl("stop")
    pair.first.unit.start()
    assert (pair.first.call("monitor"), pair.first.is_held) == (0, False)
