"""salt-ssh, and no minion: the state file cmha does what a highstate does, and the others say so. The
tests tell one story, in their order."""

import json

import pytest
from day_two import ALERT, SERVER, active_node, configuration, served
from guide import wait_for
from labs import CMS, by_id, changed_ids

pytestmark = pytest.mark.lab(begins="bare cms", cloudera="7")

SITE = "/srv/pillar/cmha.sls"
KEY = "/root/.ssh/id_ed25519"
SALT_SSH = (
    "salt-ssh", "--roster-file=/root/roster", "--ignore-host-keys", "--out=json",
    "--thin-extra-modules=quicker_salt",  # of the lab's own Salt
)  # fmt: skip


@pytest.fixture(scope="module")
def by_ssh(lab):
    """What a host answers to the master by salt-ssh."""
    lab.on("master", "apt-get", "-qq", "install", "openssh-client")
    lab.on("master", "sh", "-c", f"mkdir -p /root/.ssh && ssh-keygen -q -t ed25519 -N '' -f {KEY}")
    may_enter = "mkdir -p /root/.ssh && cat >/root/.ssh/authorized_keys"
    for host in CMS:
        lab.on(host, "systemctl", "stop", "salt-minion")
        lab.on(host, "apt-get", "-qq", "install", "openssh-server")
        lab.run("on", host, "sh", "-c", may_enter, stdin=lab.on("master", "cat", f"{KEY}.pub"))
    roster = {host: {"host": host, "user": "root", "priv": KEY} for host in CMS}
    lab.run("on", "master", "tee", "/root/roster", stdin=json.dumps(roster))

    def call(host, *words):
        return json.loads(lab.on("master", *SALT_SSH, host, *words, check=False))[host]

    return call


def failed(states):
    return [each["comment"] for each in states.values() if each["result"] is False]


def test_the_key_has_to_be_in_pillar(by_ssh):
    (line, *_) = failed(by_ssh("cms1", "state.apply", "cmha"))
    assert "Without a master, the key must be in pillar" in line


def test_bare_hosts_are_prepared_and_no_cluster_is_started(lab, by_ssh):
    key = lab.on("master", "sh", "-c", "head -c 128 /dev/urandom | base64 -w0")
    lab.on("master", "sed", "-i", f"/^cmha:/a\\  corosync: {{authkey: {key}}}", SITE)
    for host in CMS:
        states = by_ssh(host, "state.apply", "cmha")
        assert failed(states) == []
        lab.on(host, "grep", "-q", "cluster_name: cmf", "/etc/corosync/corosync.conf")
        assert lab.code(host, "pgrep", "-x", "corosync") == 1


def test_a_cluster_that_was_started_by_hand_is_configured(lab, by_ssh):
    for daemon in ("corosync", "pacemaker"):
        for host in CMS:
            lab.on(host, "service", daemon, "start")
    wait_for(lab, "cms1", "crm_mon -1 | grep -q 'Online: . cms1 cms2'")
    states = by_ssh("cms1", "state.highstate")
    assert (failed(states), changed_ids(states)) == ([], ["cmha cluster"])
    wait_for(lab, "cms1", "crm_mon -1 | grep -q Started")
    served(lab, active_node(lab))


def test_a_test_run_says_what_is_missing_and_a_run_brings_it(lab, by_ssh):
    lab.on("cms2", "rm", ALERT)
    foreseen = by_ssh("cms2", "state.apply", "cmha", "test=True")
    assert (failed(foreseen), changed_ids(foreseen)) == ([], ["cmha alert agent"])
    assert lab.code("cms2", "test", "-e", ALERT) == 1
    states = by_ssh("cms2", "state.apply", "cmha")
    assert (failed(states), changed_ids(states)) == ([], ["cmha alert agent"])
    lab.on("cms2", "test", "-x", ALERT)


def test_what_would_restart_the_service_is_left_alone(lab, by_ssh):
    before = configuration(lab.cib("cms1"))
    away = f"s/dc-deadtime: 2s}}/&\\n    locations: {{away: {{rsc: {SERVER}, node: %s, score: -INFINITY}}}}/"
    lab.on("master", "sed", "-i.before", away % active_node(lab), SITE)
    states = by_ssh("cms1", "state.apply", "cmha")
    lab.on("master", "mv", f"{SITE}.before", SITE)
    assert failed(states) == []
    assert "cmha cluster waits for the orchestration" in by_id(states)
    assert configuration(lab.cib("cms1")) == before


def test_another_state_file_says_what_to_use_instead(by_ssh):
    (only,) = by_ssh("cms1", "state.apply", "cmha.start").values()
    assert only["result"] is False
    assert only["comment"].startswith(
        "cms1: with salt-ssh, only the whole state cmha can be applied"
    )


@pytest.mark.parametrize(
    ("change", "said"), [("s/cluster_name/cluster_nane/", "cluster_nane"), ("d", "pillar cmha")]
)
def test_a_wrong_pillar_or_none_is_one_line_and_a_failure(lab, by_ssh, change, said):
    lab.on("master", "sed", "-i", change, SITE)
    done = lab.run("on", "master", *SALT_SSH, "cms1", "state.apply", "cmha", check=False)
    states = json.loads(done.stdout)["cms1"]
    assert (bool(done.returncode), changed_ids(states)) == (True, [])
    assert [said in line for line in failed(states)] == [True, True]
    assert any(said in name for name in by_ssh("cms1", "state.apply", "cmha", "test=True"))
