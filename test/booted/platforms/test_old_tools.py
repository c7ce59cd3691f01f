"""The main job, a crash and recover, on Debian's tools behind stand-ins with the quirks of RHEL 7's.
The tests tell one story, in their order."""

import pytest
from cmhalab import fencing
from cmhalab.settings import LAB
from day_two import acted, active_node, orchestrated, peer, served, status
from fenced_pair import boots, never_twice, wait_until_fenced
from guide import wait_for
from labs import CMS, HOSTS, booted, own_name
from recovering import dead_bmcs, recover

AGENT_MONITOR = "OCF_ROOT=/usr/lib/ocf /usr/lib/ocf/resource.d/cm/agent monitor"
DROP_INS = "/etc/systemd/system/cloudera-scm-supervisord.service.d"


@pytest.fixture(scope="module")
def lab(ready):
    with booted(own_name("oldtools"), LAB_CM="7", LAB_BMC="yes") as its:
        for host in HOSTS:
            for tool in (LAB / "old-tools").iterdir():
                its.write(host, f"/usr/local/sbin/{tool.name}", tool.read_text())
                its.on(host, "chmod", "755", f"/usr/local/sbin/{tool.name}")
        site = its.on("master", "cat", "/srv/pillar/cmha.sls")
        its.write_pillar(fencing.for_a_busy_machine(its.touched(), site))
        yield its


def quirks_played(lab, host):
    return lab.on(host, "cat", "/var/log/old-tools").splitlines()


def test_the_first_orchestration_ends_with_two_good_pairs(lab):
    orchestrated(lab)
    assert lab.faults() == []
    for host in HOSTS:
        assert "no XML" in quirks_played(lab, host)


def test_a_second_orchestration_changes_nothing(lab):
    assert orchestrated(lab).changed == {}


def test_the_agents_monitor_waits_for_nothing(lab):
    active = active_node(lab, "mgmt")
    lab.write(active, "/root/sleep", '#!/bin/sh\ntouch /root/slept\nexec /bin/sleep "$@"\n')
    lab.on(active, "chmod", "755", "/root/sleep")
    lab.on(active, "sh", "-ec", f"PATH=/root:/usr/local/sbin:$PATH {AGENT_MONITOR}")
    assert lab.code(active, "test", "-e", "/root/slept") == 1


def test_status_sees_a_fault_in_the_second_unit_of_a_service(lab):
    standby = peer(active_node(lab, "mgmt"))
    lab.on(standby, "mkdir", "-p", DROP_INS)
    lab.write(standby, f"{DROP_INS}/gone.conf", "[Service]\nEnvironmentFile=/etc/gone\n")
    lab.on(standby, "systemctl", "daemon-reload")
    faults = lab.faults("pair=mgmt")
    lab.on(standby, "sh", "-ec", f"rm {DROP_INS}/gone.conf; systemctl daemon-reload")
    assert any("/etc/gone" in line for line in faults), faults


def test_a_drill_of_the_management_service_passes(lab):
    assert acted(lab, "failover", "mgmt", "drill=True")[:2] == (0, [])


def test_recover_takes_a_crashed_and_fenced_host_back(lab):
    active = active_node(lab)
    before = {active: boots(lab, active)}
    lab.run("crash", active)
    wait_until_fenced(lab, before)
    served(lab, peer(active), 300)
    lab.wait_for_minions(*CMS)
    assert status(lab)[1]["fencing"]["last"][active]["status"] == "success"
    assert "old fencing" in quirks_played(lab, peer(active))
    recover(lab, "pair=cms", "confirm=True")
    assert lab.faults("pair=cms") == []


def test_after_a_failed_fencing_recover_asks_for_is_off_and_brings_the_service_back(lab):
    active = active_node(lab)
    with dead_bmcs(lab, active):
        lab.run("crash", active)
        has_failed = "/usr/sbin/crm_mon -1 --output-as=xml | grep -q '<fence_event.*\"failed\"'"
        wait_for(lab, peer(active), has_failed, 400)
        assert f"is_off={active}" in lab.typed("cmha.recover", "pair=cms")[1]
        print(lab.typed("cmha.recover", "pair=cms", f"is_off={active}", "confirm=True")[1])
        served(lab, peer(active))
    never_twice(lab)
