"""A patch day on which all goes wrong, with fencing and start_on_boot: always. The tests tell one story."""

from concurrent.futures import ThreadPoolExecutor

import pytest
import updates
from day_two import acted, active_node, it_is_good, peer, status
from guide import wait_for
from labs import CMS
from updates import offer, patch, version
from whole_site import is_served

pytestmark = pytest.mark.lab

CLOUDERA = "cloudera-manager-server"
AGAIN = ". To continue: salt-run cmha.patch site=lab pair=cms confirm=True"
RUDE = """
systemctl enable --now cloudera-scm-server pacemaker
systemctl restart salt-minion
[ ! -e /root/fails ] || { echo no luck >&2; exit 1; }
touch /root/installing
while [ -e /root/waits ]; do sleep 0.2; done
"""
NO_CLIENTS = "INPUT ! -i lo -p tcp --dport 7180 -j REJECT"


@pytest.fixture(scope="module")
def lab(ready):
    with updates.fenced_pair("troubles", "start_on_boot: always") as lab:
        for host in CMS:
            offer(lab, host, CLOUDERA, "7.4.4", installed=True)
            offer(
                lab, host, CLOUDERA, "7.13.1", script="systemctl enable --now cloudera-scm-server"
            )
            offer(lab, host, "rude", 1, installed=True)
            offer(lab, host, "rude", 2, script=RUDE)
            updates.offer_next_pacemaker(lab, host)
        yield lab


@pytest.fixture
def standby(lab):
    return peer(active_node(lab))


def failed(lab, *arguments):
    code, done = patch(lab, *arguments, "confirm=True")
    assert code == 1
    return [each["code"] for each in done["cms"]["findings"]], done["cms"]["error"]


def assert_out_and_peer_serves(lab, host):
    units = ("corosync", "pacemaker", "cloudera-scm-server")
    for verb, state in (("is-active", "inactive"), ("is-enabled", "disabled")):
        assert lab.on(host, "systemctl", verb, *units, check=False).split() == [state] * 3
    assert (active_node(lab), is_served(lab, "cms")) == (peer(host), True)


def test_a_state_that_upgrades_cloudera_manager(lab, standby):
    sls = f"apt-get update && apt-get -y install {CLOUDERA}: cmd.run"
    lab.on("master", "sh", "-c", 'echo "$1" >/srv/salt/mine.sls', "sh", sls)
    assert failed(lab, "state=mine")[0] == ["patch-changes-cloudera"]
    assert_out_and_peer_serves(lab, standby)
    lab.on(standby, "apt-get", "-y", "--allow-downgrades", "install", f"{CLOUDERA}=7.4.4")


def test_a_patch_that_restarts_the_minion_and_fails(lab, standby):
    lab.on(standby, "touch", "/root/fails")
    codes, error = failed(lab)
    assert (codes, "rude" in error, error.endswith(AGAIN)) == (["patch-failed"], True, True)
    assert_out_and_peer_serves(lab, standby)
    lab.on(standby, "mv", "/root/fails", "/root/waits")


def test_ctrl_c_during_the_patch(lab, standby):
    command = "echo $$ >/root/pid; exec env --default-signal=INT salt-run cmha.patch confirm=True"
    with ThreadPoolExecutor() as pool:
        run = pool.submit(lab.on, "master", "sh", "-c", command, check=False)
        wait_for(lab, standby, "[ -e /root/installing ]", 300)
        metrics = lab.shown("cmha.metrics")[0]
        lab.on("master", "sh", "-c", "kill -INT $(cat /root/pid)")
    assert f'patch_deadline_timestamp_seconds{{site="lab",pair="cms",node="{standby}"}}' in metrics
    assert AGAIN in run.result()
    assert lab.on(standby, "apt-mark", "showhold") == ""


def test_the_master_restarts_and_then_the_patched_host_serves_nobody(lab, standby):
    # a rule that is there after the reboot
    unit, path = (
        f"[Service]\nExecStartPre=iptables -I {NO_CLIENTS}",
        "pacemaker.service.d/rule.conf",
    )
    lab.on(
        standby,
        "sh",
        "-c",
        f'echo "$1" | install -D /dev/stdin /etc/systemd/system/{path}',
        "sh",
        unit,
    )
    progress = "/var/cache/salt/master/cmha-history/lab/cms.patch"
    with ThreadPoolExecutor() as pool:
        command = ("salt-run", "cmha.patch", "confirm=True")
        run = pool.submit(lab.on, "master", *command, check=False)
        wait_for(lab, "master", f"grep -q 'deadline.: [1-9]' {progress}")
        lab.on("master", "systemctl", "restart", "salt-master")
        lab.wait_for_minions()
        lab.on(standby, "rm", "/root/waits")
    assert f"runs on {peer(standby)} again, and clients reach it. " in run.result()
    assert f"cmha.failover cms site=lab drill=True{AGAIN}" in run.result()
    assert f"{standby}: 14 changed: " in run.result()  # by all attempts together
    assert [version(lab, host, "rude") for host in (standby, peer(standby))] == ["2", "1"]
    report = status(lab)[1]
    assert [each["code"] for each in report["findings"]] == [
        "pacemaker-too-old-to-join",
        "start-failed",
    ]
    assert "patching" not in report
    lab.on(standby, "iptables", "-D", *NO_CLIENTS.split())
    assert acted(lab, "failover", "cms", "drill=True")[:2] == (0, [])


def test_the_same_command_patches_the_host_with_the_older_pacemaker(lab, standby):
    code, done = patch(lab, "confirm=True")
    rebooted = [host for host, each in done["cms"]["hosts"].items() if each["rebooted"]]
    assert (code, rebooted, active_node(lab)) == (0, [peer(standby)], standby)
    assert lab.ask(CMS, "crm.feature_set") == dict.fromkeys(CMS, "3.17.1")
    it_is_good(lab)
    updates.assert_nobody_fenced_and_never_two(lab)
