"""Each start that the guard has to allow, from a single server to a pair and back. The tests tell one story,
in their order."""

import procedures
import pytest
from cms_hosts import clean_up, fail_over, kill
from day_two import (
    AGENT,
    SERVER,
    acted,
    active_node,
    at_rest,
    faults,
    moved,
    orchestrated,
    peer,
    pillar,
    rejoined,
    served,
    status,
)
from guide import wait_for
from labs import CMS, booted_pair
from recovering import server_pid
from starts_by_hand import (
    GUARD,
    is_allowed,
    is_refused,
    nothing_runs_on,
    show,
    wait_for_reason,
)
from stops_by_hand import is_held

pytestmark = pytest.mark.lab

FILES = "find /etc/systemd /usr/lib/cmha /run/cmha-* -name '*guard*'"


@pytest.fixture(scope="module")
def lab(ready):
    with booted_pair("allowed", LAB_CM="7") as lab:
        yield lab


def hosts(lab):
    active = active_node(lab)
    return active, peer(active)


def test_a_highstate_leaves_a_single_server_as_it_was(lab):
    lab.on("cms1", "systemctl", "start", SERVER)
    lab.salt(CMS, "state.apply", "cmha")
    assert "cmha-guard.service" in show(lab, "cms1", "Wants")
    assert is_allowed(lab, "cms1", "restart")
    served(lab, "cms1")
    orchestrated(lab)
    assert (active_node(lab), is_refused(lab, "cms2")) == ("cms1", True)


def test_the_ordinary_agent_of_a_standby_starts(lab):
    _, standby = hosts(lab)
    unit = "[Service]\nExecStart=/bin/sleep 9999\n"
    lab.write(standby, f"/etc/systemd/system/{AGENT}.service", unit)
    lab.salt([standby], "state.apply", "cmha")
    assert lab.code(standby, "systemctl", "restart", AGENT) == 0


def test_systemd_and_a_person_restart_the_service_on_its_host(lab):
    active, _ = hosts(lab)
    kill(lab, active)
    wait_for(lab, active, f"systemctl show --property=NRestarts {SERVER} | grep -q =1")
    served(lab, active)
    assert is_allowed(lab, active, "restart")
    served(lab, active)
    assert (active_node(lab), faults(lab)) == (active, [])


def test_while_an_orchestration_restarts_the_cluster_only_a_holder_in_it_starts(lab):
    """The orchestration's own calls, so that the cluster stays stopped for as long as the test needs."""
    active, standby = hosts(lab)
    lab.ask([active], "cmha_maintenance.enter")
    with nothing_runs_on(lab, standby):
        lab.salt([standby], "cmha_corosync.stop")
        assert (is_allowed(lab, active, "restart"), is_refused(lab, standby)) == (True, True)
        served(lab, active)
        orchestrated(lab)


def test_in_a_pause_the_holder_alone_starts_and_not_after_its_reboot(lab):
    holder, standby = hosts(lab)
    assert acted(lab, "pause", "cms")[0] == 0
    assert (is_refused(lab, standby), is_allowed(lab, holder, "restart")) == (True, True)
    lab.on(holder, "systemctl", "enable", SERVER)  # as a package does
    lab.run("reboot", holder)
    wait_for(lab, holder, "systemctl is-system-running | grep -qE 'running|degraded'")
    assert show(lab, holder, "ActiveState") == "inactive"
    assert (is_refused(lab, standby), is_refused(lab, holder)) == (True, True)
    lab.on(holder, "systemctl", "disable", SERVER)
    assert acted(lab, "resume", "cms", "force=True")[0] == 0
    served(lab, standby)
    assert is_refused(lab, holder)
    wait_for_reason(lab, holder, "a member of its cluster")
    rejoined(lab, holder)


def test_a_standby_whose_run_is_full_refuses(lab):
    _, standby = hosts(lab)
    try:
        lab.on(standby, "sh", "-c", "mount -t tmpfs -o size=4k,nr_inodes=1 none /run/cmha-guard")
        assert is_refused(lab, standby)
        lab.on(
            standby,
            "sh",
            "-c",
            "mount -o remount,nr_inodes=9 /run/cmha-guard; yes >/run/cmha-guard/all; :",
        )
        assert is_refused(lab, standby)
    finally:
        lab.on(standby, "umount", "--lazy", "/run/cmha-guard")


def test_after_failed_starts_on_both_hosts_only_pacemaker_starts(lab):
    active, standby = hosts(lab)
    is_stopped = f"! crm_resource --quiet --locate --resource {SERVER} | grep -q ."
    lab.salt(CMS, "service.stop", "cmha-heal")  # it would try again
    with moved(lab, active, "/usr/bin/curl"), moved(lab, standby, "/usr/bin/curl"):
        lab.on(active, "/usr/lib/ocf/resource.d/cm/server", "stop")
        wait_for(lab, active, is_stopped)
        at_rest(lab, active)
    assert (is_refused(lab, standby), is_refused(lab, active)) == (True, True)
    # Both hosts note their failure now. If only one beacon came before the cleanup, it would count.
    assert status(lab)[1]["health"] == "bad"
    clean_up(lab)
    lab.salt(CMS, "service.start", "cmha-heal")
    served(lab, active_node(lab))
    assert faults(lab) == []
    lab.run("activity.py")


@pytest.mark.parametrize(
    ("path", "text", "logged"),
    [
        (GUARD, None, "is broken"),
        (GUARD, "if then", "is broken"),
        (GUARD, ":", "is broken"),
        ("/usr/sbin/cibadmin", "#!/bin/sh\nsleep 9999", "cibadmin didn't answer"),
    ],
)
def test_a_broken_guard_refuses(lab, path, text, logged):
    _, standby = hosts(lab)
    since = lab.on(standby, "date", "+@%s")
    with moved(lab, standby, path):
        if text:
            lab.write(standby, path, text)
            lab.on(standby, "chmod", "755", path)
        else:
            assert any(path in line for line in faults(lab))
        assert is_refused(lab, standby)
    wait_for(lab, standby, f'journalctl -t cmha-guard --since {since} | grep -qF "{logged}"', 30)


def test_root_starts_the_service_without_salt_and_without_a_cluster(lab):
    for host in reversed(hosts(lab)):
        lab.on(host, "systemctl", "stop", "pacemaker", "corosync", "salt-minion")
    assert is_refused(lab, "cms1")
    wait_for_reason(lab, "cms1", f"{GUARD} off")
    for line in procedures.lines("master-down.md", "Start the service without a cluster"):
        lab.on("cms1", "sh", "-c", line)
    served(lab, "cms1")
    for host in CMS:
        lab.on(host, "systemctl", "start", "salt-minion")
    lab.wait_for_minions()
    assert f"on cms1: {GUARD} on" in " ".join(lab.shown("cmha.status")[0].split())
    lab.run("reboot", "cms1")
    assert is_refused(lab, "cms1")
    assert acted(lab, "recover")[0] == 0


def test_an_existing_pair_gets_the_guard_and_its_record_without_a_restart(lab):
    active, standby = hosts(lab)
    pid = server_pid(lab, active)
    with pillar(lab, "site: lab", "site: lab\n  start_guard: false\n  stop_by_hand: restart"):
        orchestrated(lab)
        assert lab.on(standby, "sh", "-c", FILES) == ""
    lab.on(active, "cibadmin", "--delete", "--xpath", "//cluster_property_set[@id='cmha-record']")
    lab.salt(CMS, "state.apply", "cmha")
    assert (is_refused(lab, standby), server_pid(lab, active)) == (True, pid)
    assert "cmha-served" in lab.cib(active)


def test_pacemaker_starts_the_service_as_a_unit(lab):
    with pillar(lab, "role: server", f"role: server\n      resource: systemd:{SERVER}"):
        orchestrated(lab)
    move = fail_over(lab)
    assert is_refused(lab, move["from"])
    assert is_allowed(lab, move["to"], "restart")
    served(lab, move["to"])
    assert not is_held(lab, move["to"])


@pytest.mark.parametrize("end", ["systemctl", "resume"])
def test_a_stop_by_hand_holds_against_pacemakers_starts_of_the_unit(lab, end):
    active, standby = hosts(lab)
    lab.on(active, "systemctl", "stop", SERVER)
    lab.on(active, "crm_resource", "--refresh", "--resource", SERVER)
    wait_for(lab, active, "[ $(crm_mon -1 | grep -c 'start.* on cms.*error') = 2 ]", 300)
    at_rest(lab, active)
    assert [show(lab, host, "MainPID") for host in (active, standby)] == ["0", "0"]
    if end == "resume":
        assert acted(lab, "resume", "cms")[0] == 0
    else:
        assert is_allowed(lab, active)
    at_rest(lab, active)
    served(lab, active_node(lab))
    assert not is_held(lab, active)


def test_nothing_is_refused_after_clean(lab):
    active, _ = hosts(lab)
    assert acted(lab, "clean", "cms", f"keep={active}")[0] == 0
    assert [lab.on(host, "sh", "-c", FILES, check=False) for host in CMS] == ["", ""]
    assert is_allowed(lab, active, "restart")
