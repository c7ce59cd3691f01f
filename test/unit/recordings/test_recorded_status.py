"""Status and recover's plan, on what each platform's tools have printed."""

import re
import time

from replay import SERVER, read

from _cmha.checks import status_fencing
from _cmha.checks.recovery import Kind, State
from _cmha.cloudera import needs_unit
from _cmha.cloudera.host_files import HostFiles
from _cmha.corosync import votes
from _cmha.host.answers import crm_forecast
from _cmha.host.corosync import cmha_corosync
from _cmha.host.pacemaker import crm, crm_resource
from _cmha.pacemaker import cli, crm_mon, crm_simulate

YEAR_3000 = 32_503_680_000


def codes(report):
    return {each.code for each in report["findings"]}


def steps(plan):
    return [(each.kind, each.node) for each in plan.steps]


def test_a_healthy_pair_is_good_and_recover_leaves_it_alone(replay):
    host = replay("healthy")
    report = host.status()
    assert (report["health"], report["problems"], report["quorum"]) == ("good", [], True)
    assert report["service"]["nodes"] == [host.peer]
    assert report["survival"][host.peer]["takes_over"] == host.here
    assert report["fencing"]["devices"] == {"fence-cms1": ["cms2"], "fence-cms2": ["cms1"]}
    assert (host.plan().state, steps(host.plan())) == (State.SERVED, [])


def test_a_stopped_cluster_is_started_by_recover(replay):
    host = replay("cluster-stopped")
    assert host.status()["nodes"] == {"cms1": "stopped", "cms2": "stopped"}
    assert steps(host.plan()) == [(Kind.START, "cms1")]
    assert (host.call(crm.dc), host.call(cmha_corosync.running)) == (None, False)


def test_failed_starts_have_the_agents_reason_and_recover_cleans_up(replay):
    host = replay("failed-start")
    report = host.status()
    assert report["health"] == "bad"
    for node in ("cms1", "cms2"):
        assert f"start failed on {node}: curl is not installed" in " ".join(report["problems"])
    assert host.call(crm.given_up, SERVER)
    assert {kind for kind, _ in steps(host.plan())} == {Kind.CLEANUP}


def test_recover_waits_for_a_start_that_is_under_way(replay):
    host = replay("healing")
    assert "service-in-transition" in codes(host.status())
    assert [kind for kind, _ in steps(host.plan())] == [Kind.WAIT]


def test_a_fenced_peer_is_told_with_a_time_that_can_be_compared(replay):
    host = replay("peer-lost-fenced")
    report = host.status()
    event = report["fencing"]["last"][host.peer]
    assert (event["status"], event["by"], report["fencing"]["unclean"]) == (
        "success",
        host.here,
        [],
    )
    assert status_fencing.is_history(event, YEAR_3000)
    assert not status_fencing.is_history(event, 1)
    assert host.plan().needs_off is None
    assert not host.call(crm.hears, host.peer)


def test_after_a_failed_fencing_recover_asks_for_is_off(replay):
    host = replay("peer-lost-fencing-fails")
    report = host.status()
    assert report["fencing"].get("in_vain") == [host.peer]
    assert "node-unclean" in codes(report)
    assert (host.plan().needs_off, steps(host.plan())) == (host.peer, [])
    assert steps(host.plan(off=[host.peer]))[0] == (Kind.ALONE, host.here)


def test_a_peer_that_was_confirmed_off_is_waited_for_no_more(replay):
    host = replay("peer-confirmed-off")
    report = host.status()
    assert (report["service"]["nodes"], report["fencing"]["unclean"]) == ([host.here], [])
    assert (host.plan().state, host.plan().needs_off) == (State.SERVED, None)


def test_versions_names_and_members_are_read(replay):
    host = replay("healthy")
    for version in (crm.version, crm.feature_set, cmha_corosync.version):
        assert re.fullmatch(r"\d+\.\d+\.\d+", host.call(version))
    assert (host.call(crm.node), host.call(crm.dc)) == (host.here, host.status()["dc"])
    assert host.call(cmha_corosync.members) == {
        1: {"address": "192.0.2.11", "status": "joined"},
        2: {"address": "192.0.2.12", "status": "joined"},
    }
    assert host.call(cmha_corosync.broken_links) == []


def test_the_standby_of_an_idle_cluster_is_seen_as_such(replay):
    host = replay("healthy")
    assert host.call(crm.settled) and host.call(crm_resource.wait, 10)
    assert host.call(crm_resource.check, SERVER)["running"] is False


def test_the_fencer_has_a_device_for_the_peer_and_none_for_a_stranger(replay):
    host = replay("healthy")
    assert host.call(crm_forecast.unfenced, host.peer) == []
    assert len(host.call(crm_forecast.unfenced, "nobody")) == 1


def test_votes_say_who_has_quorum_alone(replay):
    host = replay("peer-lost-fenced")
    printed = host.answer(["corosync-quorumtool", "-s"])["stdout"]
    assert votes.quorate_without(printed, host.peer[-1])
    assert not votes.quorate_without(printed, host.here[-1])


def test_a_simulation_is_read_as_text_and_where_there_is_xml_as_data(replay):
    host, simulate = replay("healthy"), ["crm_simulate", "--simulate", "--live-check"]
    effects = crm_simulate.effects(host.answer([*simulate, "--node-fail", host.peer])["stdout"])
    assert [(each["action"], each["where"]) for each in effects if each["what"] == SERVER] == [
        ("Move", f"{host.peer} -> {host.here}")
    ]
    answer = host.answer([*simulate, "--output-as=xml"])
    has_xml = answer["stdout"].startswith("<pacemaker-result")
    assert cli.is_unknown(answer) != has_xml
    if has_xml:
        assert crm_mon.after_simulation(answer["stdout"])[SERVER]["started"] == [host.peer]


def test_the_files_that_a_unit_needs_are_read(platform, tmp_path):
    faults = needs_unit.find_faults(
        HostFiles(str(tmp_path)), read(platform, "systemctl")[-1]["stdout"]
    )
    assert [path for path in faults if path.startswith("/opt/cloudera/")]
    assert {line.split()[0] for path, line in faults.items() if path.startswith("/")} <= {
        "ExecStart",
        "ExecStartPre",
        "EnvironmentFile",
    }


def test_a_local_time_in_words_gets_the_hosts_zone(monkeypatch):
    printed = read("rhel-7", "peer-lost-fenced")[0]["stdout"]
    with monkeypatch.context() as patch:
        patch.setenv("TZ", "EST5")
        time.tzset()
        (event,) = crm_mon.status(printed)["fencings"]
    time.tzset()
    assert event["when"] == "2026-12-31 09:28:24 -05:00"
