"""The rules of the start guard, with Pacemaker's own tools. test/booted/guard has systemd's part."""

import json
import os
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from guarded_host import SERVICE, TAG, Host, cib

from _cmha.pacemaker import alert_spool

ALLOWS, REFUSES, UNCHECKED = "allows", "refuses", "allows, and logs"
PAUSE = {"maintenance_mode": "true"}
ORCHESTRATION = {**PAUSE, "cmha_maintenance": "unset"}
RECORDINGS = Path(__file__).parents[1] / "data/recordings"
UNIT, WRAPPER = f'class="systemd" type="{SERVICE}"', 'class="lsb" type="wrapper"'
OWN = {"OCF_RESOURCE_INSTANCE": SERVICE}
RECURRING = {**OWN, "OCF_RESKEY_CRM_meta_interval": "30000"}


@pytest.fixture
def pair(tmp_path, pacemaker_tools):
    hosts = []

    def with_cib(xml, tools=pacemaker_tools):
        hosts[:] = Host(tmp_path, "cms1", "cms2", tools), Host(tmp_path, "cms2", "cms1", tools)
        for host in hosts:
            host.set_cib(xml)
        return hosts

    yield with_cib
    for host in hosts:
        for child in host.processes:
            child.communicate()


@pytest.fixture
def standby(pair):
    return pair(cib("started", "stopped"))[1]


# The CIB, and the answers of cms1 and cms2. None: that host isn't asked.
CASES = {
    "the service runs": (cib("started", "stopped"), ALLOWS, REFUSES),
    "a move stops the service": (cib("stopping", "stopped"), REFUSES, REFUSES),
    "a move between stop and start": (cib("stopped", "stopped"), REFUSES, REFUSES),
    "a move of a script that wraps the service": (
        cib("stopped", "stopped", agent=WRAPPER),
        REFUSES,
        ALLOWS,
    ),
    "a unit waits for the fencing of an unseen peer": (
        cib("unknown", "stopped", agent=UNIT, stonith_enabled="true"),
        None,
        REFUSES,
    ),
    "a move starts the service": (cib("stopped", "starting"), REFUSES, ALLOWS),
    "a stop has failed": (cib("failed stop", "stopped"), ALLOWS, REFUSES),
    "the peer awaits its fencing": (cib("lost", "stopped", stonith_enabled="true"), None, REFUSES),
    "the host has lost the quorum": (cib("lost", "stopped", quorum=0), None, REFUSES),
    "the host has yet to join": (cib("unknown", "unknown", quorum=0), REFUSES, REFUSES),
    "the host joins in a pause": (cib("unknown", "unknown", **PAUSE), REFUSES, REFUSES),
    "starts have failed on both hosts": (cib("banned", "banned"), ALLOWS, REFUSES),
    "starts have failed on the last host": (cib("left", "banned"), None, ALLOWS),
    "an upgrade": (cib("started", "left", **PAUSE), ALLOWS, None),
    "an upgrade in a pair that ignores the quorum": (
        cib("stopped", "left", quorum=0, no_quorum_policy="ignore", **PAUSE),
        ALLOWS,
        None,
    ),
    "a pause with a peer that says nothing": (cib("started", "stopped", **PAUSE), None, REFUSES),
    "an orchestration has stopped the peer": (
        cib("left", "stopped", **ORCHESTRATION),
        None,
        REFUSES,
    ),
    "the CIB has no tag": (cib("started", "stopped").replace(TAG, ""), ALLOWS, ALLOWS),
    "the resource has another name": (
        cib("started", "stopped").replace(SERVICE, "cm"),
        ALLOWS,
        ALLOWS,
    ),
}


@pytest.mark.parametrize("tools", ["pacemaker_tools", "pacemaker_3_tools"])
@pytest.mark.parametrize("case", CASES)
def test_a_start_by_hand(pair, case, tools, request):
    xml, *expected = CASES[case]
    hosts = pair(xml, request.getfixturevalue(tools))
    assert [answer and host.ask() for host, answer in zip(hosts, expected)] == expected


@pytest.mark.parametrize("platform", ["rhel-7", "debian-11", "debian-12"])
def test_one_host_may_start_by_a_recorded_cib(pair, platform):
    calls = json.loads((RECORDINGS / platform / "healthy.json").read_text())
    xml = next(each["stdout"] for each in calls if each["stdout"].startswith("<cib "))
    hosts = pair(xml.replace("</configuration>", f"{TAG}</configuration>"))
    assert sorted(host.ask() for host in hosts) == [ALLOWS, REFUSES]


@pytest.mark.parametrize(
    ("words", "environment", "answer"),
    [
        (["/usr/lib/ocf/resource.d/any/agent", "start"], OWN, ALLOWS),
        ([f"/etc/init.d/{SERVICE}", "start"], {}, ALLOWS),
        (["systemctl", "start", SERVICE], {}, ALLOWS),
        (["agent", "monitor"], RECURRING, ALLOWS),
        (["agent", "monitor"], {**RECURRING, "OCF_RESKEY_CRM_meta_role": "Stopped"}, REFUSES),
        (["agent", "monitor"], {**OWN, "OCF_RESKEY_CRM_meta_interval": "0"}, REFUSES),
        (["IPaddr2", "start"], {"OCF_RESOURCE_INSTANCE": f"{SERVICE}-ip"}, REFUSES),
    ],
)
def test_pacemakers_own_start_is_allowed_whatever_the_cib_says(standby, words, environment, answer):
    standby.executes(*words, **environment)
    assert standby.ask() == answer


def test_pacemakers_start_of_a_unit_counts_only_while_it_is_recent(standby):
    override = standby.write(f"run/systemd/system/{SERVICE}.service.d/50-pacemaker.conf")
    assert standby.ask() == ALLOWS
    os.utime(override, (0, 0))
    assert standby.ask() == REFUSES


def test_a_start_of_pacemakers_that_joins_a_persons_is_allowed(standby):
    standby.executes("agent", "start", **OWN)
    (standby.folder / "children").rename(standby.folder / "later")
    standby.write("children")
    standby.play("logger", "cp later children")
    assert standby.ask() == ALLOWS


def test_no_start_undoes_a_stop_that_the_cib_does_not_show(pair):
    active, _ = pair(cib("started", "stopped"))
    active.executes("agent", "stop", **OWN)
    assert active.ask() == REFUSES


def test_a_refusal_says_why_and_what_to_type_and_is_an_alert(standby):
    assert standby.ask() == REFUSES
    why, advice, way_out = standby.journal.splitlines()
    assert why.endswith("cms1")
    assert advice.endswith("salt-run cmha.failover cms")
    assert way_out.endswith("/usr/lib/cmha/guard off")
    (alert,) = map(alert_spool.read, alert_spool.waiting(standby.folder / "spool"))
    assert (alert["kind"], alert["node"], alert["rsc"]) == ("refusal", "cms2", SERVICE)
    assert alert_spool.is_news(alert)
    assert list(standby.notes.glob("cib.*")) == []  # a CIB may hold passwords


def test_refusals_leave_half_of_the_spool_to_other_alerts(standby):
    for number in range(alert_spool.MOST // 2):
        standby.write(f"spool/{number}")
    assert standby.ask() == REFUSES
    assert len(alert_spool.waiting(standby.folder / "spool")) == alert_spool.MOST // 2


def test_a_refusal_lasts_as_long_as_its_start_waits(standby):
    assert standby.ask() == REFUSES
    standby.set_unit("inactive", job=77)
    standby.watch()
    assert len(standby.refusals) == 1
    standby.set_unit("inactive")
    standby.watch()
    assert standby.refusals == []


def test_only_roots_command_allows_a_start_without_a_cluster(pair):
    crashed, _ = pair(cib("started", "stopped"))
    crashed.write("cluster-is-stopped")
    assert crashed.ask() == REFUSES
    assert "salt-run cmha.recover" in crashed.journal
    assert (crashed.run("off").returncode, crashed.ask()) == (0, UNCHECKED)
    assert (crashed.run("on").returncode, crashed.ask()) == (0, REFUSES)
    assert (crashed.run("of").returncode, crashed.ask()) == (2, REFUSES)


@pytest.mark.parametrize("code", [102, 107])
def test_a_pacemaker_that_starts_is_no_broken_tool(standby, code):
    standby.play("cibadmin", f"exit {code}")
    assert standby.ask() == REFUSES
    standby.play("ps", "echo '  900'")
    assert standby.ask() == UNCHECKED


@pytest.mark.parametrize("tool", ["cibadmin", "crm_resource", "crm_simulate"])
@pytest.mark.parametrize("code", [1, 127])
def test_a_broken_tool_allows_the_start_and_is_named(pair, tool, code):
    host, _ = pair(cib("stopped", "stopped"))
    host.play(tool, f"exit {code}")
    assert (host.ask(), tool in host.journal) == (UNCHECKED, True)


def test_a_tool_that_hangs_allows_the_start(standby):
    standby.play("cibadmin", "/bin/sleep 600")
    assert standby.ask(TOOL_SECONDS="1") == UNCHECKED


def test_in_a_pause_the_peer_says_whether_it_runs_the_service(pair):
    first, second = pair(cib("started", "stopped", **PAUSE))
    first.set_unit("active")
    assert (first.watch(), second.watch(), second.ask()) == ("running", "stopped", REFUSES)
    first.set_unit("inactive", job=77)  # a restart
    assert (first.watch(), second.ask(), first.ask()) == ("running", REFUSES, ALLOWS)
    first.set_unit("inactive")
    first.play("resource-agent", "exit 1")  # roles have outlived their agent
    assert (first.watch(), second.ask()) == ("running", REFUSES)
    first.play("resource-agent", "exit 7")
    assert (first.watch(), second.ask(), first.ask()) == ("stopped", ALLOWS, REFUSES)


def test_of_two_hosts_that_ask_at_once_the_first_starts(pair):
    first, second = pair(cib("banned", "banned"))
    # Each host has found the other silent before either speaks. The first then waits for the second's answer.
    meet = "touch {0}; until [ -e ../cms1/{0} ] && [ -e ../cms2/{0} ]; do /bin/sleep 0.05; done"
    for host in (first, second):
        host.play("flock", meet.format("has-listened"))
    second.play("sleep", meet.format("has-spoken"))
    first.play(
        "sleep",
        f"""[ -e has-spoken ] || {{ {meet.format("has-spoken")}; exit; }}
        timeout 60 sh -c 'until grep -q stopped ../cms2/attribute; do /bin/sleep 0.05; done'""",
    )
    with ThreadPoolExecutor() as pool:
        assert list(pool.map(Host.ask, (first, second))) == [ALLOWS, REFUSES]


def test_a_start_by_hand_is_watched_until_pacemaker_has_the_service(pair):
    first, _ = pair(cib("banned", "banned"))
    assert (first.watch(), first.ask()) == (None, ALLOWS)
    first.set_unit("active")
    first.play("crm_resource", ":")
    assert first.watch() == "running"
    first.play("crm_resource", "echo cms1")
    assert first.watch() == "unwatched"


@pytest.mark.parametrize(("mode", "after_a_stop"), [(ORCHESTRATION, ALLOWS), (PAUSE, REFUSES)])
def test_a_host_keeps_the_service_while_its_cluster_restarts(pair, mode, after_a_stop):
    active, standby = pair(cib("started", "stopped", **mode))
    active.set_unit("active")
    for host in (active, standby):
        host.write("cluster-is-stopped")
        host.watch()
    assert (active.ask(), standby.ask()) == (ALLOWS, REFUSES)
    active.set_unit("inactive")
    active.watch()
    assert active.ask() == after_a_stop


def test_without_its_watch_the_guard_refuses_no_restart_in_an_orchestration(pair):
    active, _ = pair(cib("started", "stopped", **ORCHESTRATION))
    active.write("cluster-is-stopped")
    active.write("cmha-guard-watch-is-stopped")
    assert active.ask() == UNCHECKED


def test_a_restart_just_after_a_cleanup_waits_for_the_probe(pair):
    active, _ = pair(cib("unprobed", "unprobed"))
    active.write("probed.xml", cib("started", "stopped"))
    active.play("sleep", "cp probed.xml var/lib/pacemaker/cib/cib.xml")
    assert active.ask() == ALLOWS


def test_a_host_of_an_interrupted_orchestration_keeps_a_stopped_service_only_for_a_while(pair):
    host, _ = pair(cib("started", "stopped", **ORCHESTRATION))
    host.write("cluster-is-stopped")
    for state in ("active", "inactive"):
        host.set_unit(state)
        host.watch()
    for note in host.notes.iterdir():
        os.utime(note, (0, 0))
    host.watch()
    assert host.ask() == REFUSES


def test_the_word_of_a_stopped_watch_does_not_outweigh_the_peers(pair):
    first, second = pair(cib("started", "stopped", **PAUSE))
    for host in (first, second):
        host.set_unit("active")
        host.watch()
    first.write("cmha-guard-watch-is-stopped")
    assert first.ask() == REFUSES


def test_in_a_pause_a_start_past_systemd_is_seen(pair):
    first, second = pair(cib("stopped", "stopped", **PAUSE))
    assert first.watch() == "stopped"
    first.play("resource-agent", "exit 0")
    assert (first.watch(), second.ask()) == ("running", REFUSES)


def test_a_cib_that_a_power_cut_has_emptied_is_read_from_its_backup(standby):
    standby.write("cluster-is-stopped")
    standby.write("var/lib/pacemaker/cib/cib.xml")
    standby.write("var/lib/pacemaker/cib/cib-7.raw", cib("started", "stopped"))
    assert standby.ask() == REFUSES


def test_shellcheck_finds_nothing(standby):
    shellcheck = Path(sys.executable).with_name("shellcheck")
    done = subprocess.run([shellcheck, standby.script], capture_output=True, text=True, check=False)
    assert (done.returncode, done.stdout) == (0, "")
