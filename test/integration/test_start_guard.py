"""The rules of the start guard, with Pacemaker's own tools. test/booted/guard has systemd's part."""

import fcntl
import json
import os
import subprocess
import sys
from pathlib import Path

import pytest
from guarded_host import SERVICE, TAG, Host, cib

from _cmha.cib import holder, pause_mark
from _cmha.pacemaker import alert_spool

ALLOWS, REFUSES, SKIPS, UNCHECKED = "allows", "refuses", "skips", "allows, and logs"
WAY_OUT = "/usr/lib/cmha/guard off"
# The marks of 202701-1, which name no holder
OLD_PAUSE = {"maintenance_mode": "true", "cmha_pause": "version=1&by=ann&since=&reason="}
OLD_ORCHESTRATION = {"maintenance_mode": "true", "cmha_maintenance": "was-unset"}
# cms1 is their holder
PAUSE = {
    **OLD_PAUSE,
    "cmha_pause": holder.put(pause_mark.encode("ann", "", "&holder=cms2"), "cms1"),
}
ORCHESTRATION = {**OLD_ORCHESTRATION, "cmha_maintenance": holder.put("was-unset", "cms1")}
RECORDINGS = Path(__file__).parents[1] / "data/recordings"
UNIT, WRAPPER = f'class="systemd" type="{SERVICE}"', 'class="lsb" type="wrapper"'
OWN = {"OCF_RESOURCE_INSTANCE": SERVICE}
RECURRING = {**OWN, "OCF_RESKEY_CRM_meta_interval": "30000"}


@pytest.fixture
def pair(tmp_path, pacemaker_tools):
    hosts = []

    def with_cib(xml, tools=pacemaker_tools, has_roles=False):
        names = [("cms1", "cms2"), ("cms2", "cms1")]
        hosts[:] = [Host(tmp_path, name, peer, tools, has_roles) for name, peer in names]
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
    "starts have failed on both hosts": (cib("banned", "banned"), REFUSES, REFUSES),
    "starts have failed on the last host": (cib("left", "banned"), None, REFUSES),
    "Pacemaker has found it on both hosts": (cib("started", "started"), REFUSES, REFUSES),
    "a pause": (cib("started", "stopped", **PAUSE), ALLOWS, REFUSES),
    "a pause, and a probe has found it stopped": (
        cib("stopped", "stopped", **PAUSE),
        ALLOWS,
        REFUSES,
    ),
    "a pause, and a probe has found it on both hosts": (
        cib("started", "started", **PAUSE),
        ALLOWS,
        REFUSES,
    ),
    "a pause, and a probe has found it on the standby": (
        cib("stopped", "started", **PAUSE),
        REFUSES,
        REFUSES,
    ),
    "the hosts join in a pause": (cib("unknown", "unknown", **PAUSE), REFUSES, REFUSES),
    "an upgrade": (cib("started", "left", **PAUSE), ALLOWS, None),
    "an upgrade in a pair that ignores the quorum": (
        cib("stopped", "left", quorum=0, no_quorum_policy="ignore", **PAUSE),
        ALLOWS,
        None,
    ),
    "an orchestration has stopped the holder's cluster": (
        cib("left", "stopped", **ORCHESTRATION),
        None,
        REFUSES,
    ),
    "somebody has ended a pause by hand, and the service has moved": (
        cib("stopped", "started", **{**PAUSE, "maintenance_mode": "false"}),
        REFUSES,
        ALLOWS,
    ),
    "an older orchestration beside the leftover of a pause": (
        cib("stopped", "started", **{**PAUSE, **OLD_ORCHESTRATION}),
        REFUSES,
        ALLOWS,
    ),
    "an older pause": (cib("started", "stopped", **OLD_PAUSE), ALLOWS, REFUSES),
    "an older pause, and a probe has found it stopped": (
        cib("stopped", "stopped", **OLD_PAUSE),
        REFUSES,
        REFUSES,
    ),
    "an older orchestration has stopped the peer": (
        cib("left", "stopped", **OLD_ORCHESTRATION),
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
        (["agent", "monitor"], RECURRING, REFUSES),
        (["agent", "monitor"], {**RECURRING, "OCF_RESKEY_CRM_meta_role": "Stopped"}, REFUSES),
        (["agent", "monitor"], {**OWN, "OCF_RESKEY_CRM_meta_interval": "0"}, REFUSES),
        (["IPaddr2", "start"], {"OCF_RESOURCE_INSTANCE": f"{SERVICE}-ip"}, REFUSES),
    ],
)
@pytest.mark.parametrize("mode", [{}, PAUSE, OLD_PAUSE], ids=["managed", "pause", "older pause"])
def test_pacemakers_own_start_is_allowed_whatever_the_cib_says(
    standby, words, environment, answer, mode
):
    standby.set_cib(cib("started", "stopped", **mode))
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


@pytest.mark.parametrize(("stop", "answer"), [("17", ALLOWS), ("16", REFUSES)])
def test_a_start_of_this_pauses_resume_that_joins_a_persons_is_allowed(pair, stop, answer):
    stopped = {**PAUSE, "cmha_pause": f"{PAUSE['cmha_pause']}&stop=17"}
    host, _ = pair(cib("stopped", "stopped", **stopped))
    host.play("logger", f"touch {host.notes}/resume.{stop}")
    assert host.ask() == answer


def test_no_start_undoes_a_stop_that_the_cib_does_not_show(pair):
    active, _ = pair(cib("started", "stopped"))
    active.executes("agent", "stop", **OWN)
    assert active.ask() == REFUSES


def test_a_refusal_says_why_and_what_to_type_and_is_an_alert(standby):
    assert standby.ask() == REFUSES
    why, advice = standby.journal.splitlines()
    assert why.endswith("cms1")
    assert advice.endswith("salt-run cmha.failover cms")
    (alert,) = map(alert_spool.read, alert_spool.waiting(standby.folder / "spool"))
    assert (alert["kind"], alert["node"], alert["rsc"]) == ("refusal", "cms2", SERVICE)
    assert alert_spool.is_news(alert)


def test_refusals_leave_half_of_the_spool_to_other_alerts(standby):
    for number in range(alert_spool.MOST // 2):
        standby.write(f"spool/{number}")
    assert standby.ask() == REFUSES
    assert len(alert_spool.waiting(standby.folder / "spool")) == alert_spool.MOST // 2


@pytest.mark.parametrize(
    ("xml", "advice", "is_way_out_offered"),
    [
        (cib("started", "stopped"), "cmha.failover", False),
        (cib("lost", "stopped", stonith_enabled="true"), "cmha.recover", False),
        (cib("started", "started"), "crm_resource --refresh", False),
        (cib("stopped", "stopped", **PAUSE), "cmha.recover", False),
        (cib("banned", "banned"), "cmha.recover", True),
    ],
    ids=["it runs", "the peer is lost", "it runs twice", "a pause", "failed starts"],
)
def test_the_advice_suits_the_peer(standby, xml, advice, is_way_out_offered):
    standby.set_cib(xml)
    assert standby.ask() == REFUSES
    assert advice in standby.journal.splitlines()[1]
    assert (WAY_OUT in standby.journal) is is_way_out_offered


def test_a_restart_that_pacemakers_stop_overtakes_is_no_alert(pair):
    failing, standby = pair(cib("stopping", "stopped"))
    standby.write("jobs", f"78 {SERVICE}.service stop running\n")
    assert (failing.ask(), standby.ask()) == (REFUSES, REFUSES)
    assert [alert_spool.waiting(host.folder / "spool") for host in (failing, standby)] == [[], []]


def expire(host, list_jobs):
    """Returns after how many seconds the refusal has ended. Its start ends after the first, and a third one
    ends the wait."""
    assert host.ask() == REFUSES
    _, _, *words = (host.folder / "expiry").read_text().split()
    host.play("systemctl", list_jobs)
    host.write("seconds")
    host.play("sleep", "echo >>seconds; : >jobs; [ $(wc -l <seconds) -lt 3 ] || kill $PPID")
    host.run(*words)
    return None if host.refusals else len((host.folder / "seconds").read_text())


@pytest.mark.parametrize("code", [0, 1], ids=["systemd 252", "RHEL 7"])
def test_a_refusal_lasts_as_long_as_its_start_waits(standby, code):
    assert expire(standby, f"cat jobs; exit {code}") == 1


@pytest.mark.parametrize("failure", ["echo 'Failed to list jobs' >&2; exit 1", "exit 124"])
def test_a_refusal_stands_while_systemd_does_not_list_its_jobs(standby, failure):
    assert expire(standby, failure) is None


@pytest.mark.parametrize("lock", ["dpkg/lock", "dpkg/lock-frontend", "rpm/.rpm.lock"])
def test_while_a_package_manager_has_its_lock_a_refusal_is_a_skip(pair, lock):
    active, standby = pair(cib("started", "stopped"))
    with standby.write(f"var/lib/{lock}").open("w") as file:
        assert standby.ask() == REFUSES
        fcntl.lockf(file, fcntl.LOCK_EX)
        assert (active.ask(), standby.ask()) == (ALLOWS, SKIPS)
    (line,) = standby.journal.splitlines()
    assert line.endswith("cms1")
    assert len(alert_spool.waiting(standby.folder / "spool")) == 2


def test_only_roots_command_allows_a_start_without_a_cluster(pair):
    crashed, _ = pair(cib("started", "stopped"))
    crashed.write("cluster-is-stopped")
    assert crashed.ask() == REFUSES
    assert ("salt-run cmha.recover" in crashed.journal, WAY_OUT in crashed.journal) == (True, True)
    assert (crashed.run("off").returncode, crashed.ask()) == (0, UNCHECKED)
    assert (crashed.run("on").returncode, crashed.ask()) == (0, REFUSES)
    assert (crashed.run("of").returncode, crashed.ask()) == (2, REFUSES)


@pytest.mark.parametrize("code", [102, 107])
def test_a_pacemaker_that_starts_is_no_broken_tool(standby, code):
    standby.play("cibadmin", f"exit {code}")
    assert standby.ask() == REFUSES
    assert "isn't a member of its cluster" in standby.journal


@pytest.mark.parametrize("tool", ["cibadmin", "crm_resource"])
@pytest.mark.parametrize("text", ["exit 1", "exit 127", "/bin/sleep 600"])
@pytest.mark.parametrize("mode", [{}, PAUSE], ids=["managed", "pause"])
def test_a_host_that_cannot_tell_starts_only_for_pacemaker(pair, tool, text, mode):
    host, _ = pair(cib("started", "stopped", **mode))
    host.play(tool, text)
    limit = {"TOOL_SECONDS": "2"} if "sleep" in text else {}
    assert (host.ask(**limit), tool in host.journal) == (REFUSES, True)
    host.executes("agent", "start", **OWN)
    assert host.ask(**limit) == ALLOWS


@pytest.mark.parametrize("mode", [{}, PAUSE], ids=["managed", "pause"])
def test_a_holder_whose_tools_are_slow_may_start(pair, pacemaker_tools, mode):
    holder, _ = pair(cib("started", "stopped", **mode))
    holder.play("cibadmin", "/bin/sleep 1; cat var/lib/pacemaker/cib/cib.xml")
    holder.play("crm_resource", f'/bin/sleep 1; exec {pacemaker_tools}/crm_resource "$@"')
    assert holder.ask() == ALLOWS


def test_a_full_run_changes_no_answer(pair):
    """As on a full tmpfs, the guard can make a file, and write nothing into it."""
    hosts = pair(cib("started", "stopped"))
    for host in hosts:
        host.script.write_text(f"trap '' XFSZ; ulimit -S -f 0\n{host.script.read_text()}")
        for tool in ("logger", "systemd-run"):  # they write elsewhere
            path = host.folder / "bin" / tool
            host.play(tool, f"ulimit -S -f unlimited\n{path.read_text()}")
    assert [host.ask() for host in hosts] == [ALLOWS, REFUSES]


def test_a_refusal_that_cannot_be_written_cancels_the_start(standby):
    standby.play("touch", "exit 1")
    standby.ask()
    assert (standby.folder / "canceled").read_text() == "77\n"


def test_a_guard_that_is_killed_has_not_answered(pair):
    _, standby = pair(cib("unprobed", "unprobed"))
    standby.play("sleep", "kill -KILL $PPID")
    assert standby.run("ask").stdout == ""


def test_a_new_host_starts_no_server_beside_a_peer_that_serves(standby):
    standby.write("cluster-is-stopped")
    standby.cib.unlink()
    assert standby.ask() == ALLOWS
    standby.write("peers-port-is-open")
    assert standby.ask() == REFUSES


def test_the_live_cib_outweighs_a_saved_one_that_is_outdated(pair):
    hosts = pair(cib("started", "stopped", **PAUSE))
    for host in hosts:
        host.write("live.xml", cib("stopped", "started"))
        host.play("cibadmin", "cat live.xml")
    assert [host.ask(CIB_file="live.xml") for host in hosts] == [REFUSES, ALLOWS]


@pytest.mark.parametrize(
    ("afterwards", "answer"),
    [(cib("stopped", "stopped", **OLD_PAUSE), REFUSES), (cib("started", "stopped"), ALLOWS)],
    ids=["the holder is taken out", "it has ended, and the service stays"],
)
def test_a_pause_ends_while_the_holder_is_asked(pair, afterwards, answer):
    host, _ = pair(cib("stopped", "stopped", **PAUSE))
    host.write("afterwards.xml", afterwards)
    saved = "var/lib/pacemaker/cib/cib.xml"
    host.play("cibadmin", f"cat {saved} && cp afterwards.xml {saved}")
    assert host.ask() == answer


@pytest.mark.parametrize("mode", [ORCHESTRATION, PAUSE])
def test_a_holder_outside_its_cluster_cannot_tell_whether_it_still_is_one(pair, mode):
    """Its peer may have been made the holder, and have a first start whose port is still closed."""
    hosts = pair(cib("started", "stopped", **mode))
    for host in hosts:
        host.boot()
    assert [host.ask() for host in hosts] == [REFUSES, REFUSES]


# The CIB, or None without a cluster; and the answer of cms2, whose roles run
ROLES = {
    "its cluster is stopped": (None, REFUSES),
    "Pacemaker has it on no host": (cib("stopped", "stopped"), ALLOWS),
    "Pacemaker has it on the peer": (cib("started", "stopped"), REFUSES),
    "Pacemaker is stopping it": (cib("stopped", "stopping"), REFUSES),
    "the peer holds it": (cib("stopped", "stopped", **PAUSE), REFUSES),
}


@pytest.mark.parametrize("case", ROLES)
def test_an_agent_starts_where_its_roles_run(pair, case):
    xml, answer = ROLES[case]
    _, host = pair(xml or cib("stopped", "started"), has_roles=True)
    if not xml:
        host.write("cluster-is-stopped")
    assert host.ask() == REFUSES
    host.play("roles-agent", '[ "$1" = has-roles ]')
    assert host.ask() == answer


def test_a_restart_just_after_a_cleanup_waits_for_the_probe(pair):
    active, _ = pair(cib("unprobed", "unprobed"))
    active.write("probed.xml", cib("started", "stopped"))
    active.play("sleep", "cp probed.xml var/lib/pacemaker/cib/cib.xml")
    assert active.ask() == ALLOWS


def test_a_cib_that_a_power_cut_has_emptied_is_read_from_its_backup(standby):
    standby.write("cluster-is-stopped")
    standby.write("var/lib/pacemaker/cib/cib.xml")
    standby.write("var/lib/pacemaker/cib/cib-7.raw", cib("started", "stopped"))
    assert standby.ask() == REFUSES


HOLD_TAG = f'<tag id="cmha-hold">\n<obj_ref id="{SERVICE}"/>\n</tag>\n</tags>'
OWN_AGENT, SCRIPT = 'class="ocf" provider="cm" type="server"', f'class="lsb" type="{SERVICE}"'
OF_OWN_STOP = {**OWN, "CMHA_OWN_STOP": "yes"}


def does_stop_hold(host):
    shown = "ActiveState=active ActiveEnterTimestampMonotonic=1"
    host.play("systemctl", f"[ $1 != list-jobs ] || exec cat jobs; printf '%s\\n' {shown}")
    host.play("wall", "cat >terminals")
    host.write("jobs", f"77 {SERVICE}.service stop waiting\n")
    host.script.write_text(host.script.read_text().replace('9<"$GUARD"', '9<"$0"'))  # its lock
    assert host.run("note-stop", SERVICE).stderr == ""
    return "cmha-stopped" in host.cib.read_text()


@pytest.mark.parametrize(
    ("stopped_as", "is_held"),
    [
        (f'id="{SERVICE}" {SCRIPT}', False),
        (f'id="{SERVICE}" {UNIT}', False),
        (f'id="{SERVICE}" {WRAPPER}', False),
        (f'id="{SERVICE}" class="ocf" provider="cm" type="of-the-site"', False),
        (f'id="renamed" {UNIT}', False),
        (f'id="renamed" class="systemd" type="{SERVICE}.service"', False),
        # That agent ends the watch before its own stop, so only a person's is heard
        (f'id="{SERVICE}" {OWN_AGENT}', True),
    ],
)
def test_pacemakers_stop_for_a_change_to_cmhas_agent_is_no_stop_by_hand(pair, stopped_as, is_held):
    xml = cib("stopping", "stopped").replace("</tags>", HOLD_TAG)
    host, _ = pair(
        xml.replace(f'<lrm_resource id="{SERVICE}" {OWN_AGENT}', f"<lrm_resource {stopped_as}")
    )
    assert does_stop_hold(host) == is_held


@pytest.mark.parametrize(
    ("environments", "is_held"),
    [([OF_OWN_STOP], False), ([OF_OWN_STOP, {}], True), ([OWN], True), ([], True)],
    ids=["the agent's", "also a person's", "a person's who debugs agents", "by D-Bus"],
)
def test_a_stop_that_is_heard_because_systemds_restart_has_started_the_watch_again(
    pair, environments, is_held
):
    host, _ = pair(cib("stopping", "stopped").replace("</tags>", HOLD_TAG))
    for environment in environments:
        host.executes("systemctl", "stop", SERVICE, **environment)
    host.write("typed", "".join(f"{each.pid}\n" for each in host.processes))
    assert does_stop_hold(host) == is_held


@pytest.mark.parametrize(
    ("words", "is_held"),
    [
        (f"stop {SERVICE}", True),
        (f"--no-ask-password stop nginx {SERVICE}.service", True),
        (f"disable {SERVICE} --now", True),
        ("stop cloudera*", True),
        ("stop nginx", False),
        ("disable --now nginx", False),
    ],
)
def test_with_a_systemd_agent_only_a_systemctl_for_the_service_is_a_persons_stop(
    pair, words, is_held
):
    """Pacemaker 1.1 records no pending stop."""
    host, _ = pair(cib("started", "stopped", agent=UNIT).replace("</tags>", HOLD_TAG))
    matches = f'echo "systemctl {words}" | grep -qE "$2" && echo {os.getpid()}'
    host.play("pgrep", f"case $1 in -f) {matches} ;; -P) exit 1 ;; *) echo 1 ;; esac")
    assert does_stop_hold(host) == is_held


def test_shellcheck_finds_nothing(standby):
    shellcheck = Path(sys.executable).with_name("shellcheck")
    done = subprocess.run([shellcheck, standby.script], capture_output=True, text=True, check=False)
    assert (done.returncode, done.stdout) == (0, "")
