"""The real fence_vmware_rest, and on each host a stand-in for a vCenter that locks its account. The tests
tell one story, in their order."""

import json
from pathlib import Path

import pytest
import vcenter
from cmhalab.fencing import GUIDE
from day_two import acted, active_node, it_is_good, nobody_can_read, orchestrated, peer, status
from guide import wait_for
from labs import CMS, booted_pair

PORT, PASSWORD_FILE, LOGINS = 8480, "/root/vcenter-password", "/root/vcenter-logins"
OLD, NEW = "the-old-word", "the-new-word"
FENCING = {
    "agent": "fence_vmware_rest",
    "params": {"ip": "127.0.0.1", "ipport": PORT, "username": "fencer", "password": OLD},
    "nodes": {host: {"plug": host} for host in CMS},
}


@pytest.fixture(scope="module")
def lab(ready):
    with booted_pair("password", LAB_CM="7") as its:
        change_in_vcenter(its, OLD)
        for host in CMS:
            its.write(host, "/root/vcenter.py", Path(vcenter.__file__).read_text())
            server = ("python3", "/root/vcenter.py", str(PORT), PASSWORD_FILE, LOGINS)
            its.on(host, "systemd-run", "--unit=vcenter", *server)
            wait_for(its, host, f"curl -sf http://127.0.0.1:{PORT}/")
        change_in_pillar(its, GUIDE, "")
        change_in_pillar(its, "cmha:\n", f"cmha:\n  fencing: {json.dumps(FENCING)}\n")
        orchestrated(its)
        yield its


def change_in_vcenter(lab, password):
    for host in CMS:
        lab.write(host, PASSWORD_FILE, password)


def change_in_pillar(lab, old, new):
    lab.write_pillar(lab.on("master", "cat", "/srv/pillar/cmha.sls").replace(old, new, 1))


def logins(lab, *outcomes):
    """How many each host has had."""
    lines = (lab.on(host, "cat", LOGINS).split() for host in CMS)
    return [sum(each in outcomes for each in of_host) for of_host in lines]


def codes(lab):
    return {each["code"] for each in status(lab)[1]["findings"]}


def test_the_manuals_order_sends_no_wrong_password(lab):
    assert acted(lab, "pause", "cms")[0] == 0
    change_in_pillar(lab, OLD, NEW)
    change_in_vcenter(lab, NEW)
    assert "pillar-drift" in codes(lab)
    orchestrated(lab)
    assert acted(lab, "resume", "cms")[0] == 0
    it_is_good(lab)
    assert logins(lab, "wrong", "locked") == [0, 0]


def test_the_metrics_back_off_from_a_refused_login(lab):
    """In a pause Pacemaker makes no logins of its own, and only the active host asks its device."""
    assert acted(lab, "pause", "cms")[0] == 0
    change_in_vcenter(lab, "a word that pillar lacks")
    for _ in range(vcenter.WRONG_LOGINS):
        assert 'code="cannot-fence"' in lab.on("master", "salt-run", "cmha.metrics")
    assert sorted(logins(lab, "wrong", "locked")) == [0, 2]
    nobody_can_read(lab, NEW)


def test_a_command_logs_in_at_once_and_ends_the_wait(lab):
    change_in_vcenter(lab, NEW)
    assert "cannot-fence" in codes(lab)
    lab.runner("cmha.recover")
    assert "cannot-fence" not in codes(lab)
    assert acted(lab, "resume", "cms")[0] == 0
    it_is_good(lab)


def test_a_silent_device_fences_nobody_while_pacemaker_tries_to_start_it(lab):
    """As each time that the device's failure has expired."""
    active = active_node(lab)
    standby, device = peer(active), ("crm_resource", "--resource", f"fence-{active}", "--meta")
    lab.on(standby, *device, "--set-parameter", "target-role", "--parameter-value", "Stopped")
    lab.on(standby, "timeout", "60", "crm_resource", "--wait")
    lab.on(standby, "systemctl", "kill", "--signal=STOP", "vcenter")
    lab.on(standby, *device, "--delete-parameter", "target-role")
    wait_for(lab, standby, f"crm_mon -1 --inactive | grep -q 'fence-{active}.*Starting'")
    (why,) = status(lab)[1]["survival"][active]["why"]
    assert "doesn't answer within" in why
