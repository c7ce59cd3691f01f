"""Corosync's key, which nobody gets to see, and a second link: without downtime. The tests tell one story."""

import re

import pytest
import yaml
from day_two import (
    KEY_FILE,
    SERVER,
    UNENCRYPTED,
    acted,
    active_node,
    applied,
    cms_alone,
    corosyncs,
    faults,
    it_is_good,
    orchestrate,
    orchestrated,
    peer,
    pillar,
    served,
    uninterrupted,
)
from guide import wait_for
from labs import CMS, booted_pair

pytestmark = pytest.mark.lab

CONF = "/etc/corosync/corosync.conf"
EVENTS = "/var/log/events"
ENCRYPTION = ["totem.crypto_cipher", "totem.crypto_hash", "totem.secauth", "totem.transport"]


@pytest.fixture(scope="module")
def lab(ready):
    """Bare hosts. The master writes down every event, and the hosts log as much as Salt can."""
    with booted_pair("key", LAB_CM="7") as lab:
        listen = f"exec salt-run state.event >{EVENTS}"
        lab.on("master", "systemd-run", "--setenv=PYTHONUNBUFFERED=1", "sh", "-c", listen)
        for host in CMS:
            lab.write(host, "/etc/salt/minion.d/trace.conf", "log_level_logfile: trace\n")
            lab.on(host, "systemctl", "restart", "salt-minion")
        lab.wait_for_minions()
        wait_for(lab, "master", f"salt cms1 test.ping && grep -q test.ping {EVENTS}")
        yield lab


def new_key(lab):
    """A key from the runner, in one line."""
    printed, _ = lab.shown("cmha.keygen")
    return "".join(yaml.safe_load(printed)["cmha"]["corosync"]["authkey"].split())


# Salt's own cache of compiled pillars (minion_data_cache) has all that pillar has
FIND = """\
import base64, os, subprocess, sys
key = base64.b64decode(sys.stdin.read())
marks = [key[:24], base64.b64encode(key)[:32], key[:24].hex().encode()]
journal = subprocess.run(["journalctl", "--no-pager"], capture_output=True).stdout
contents = [("the journal", journal)]
for top in ("/var/cache/salt", "/var/log", "/run/salt", "/tmp", "/etc/salt"):
    for directory, _, files in os.walk(top):
        if not directory.startswith("/var/cache/salt/master/pillar"):
            for path in (os.path.join(directory, file) for file in files):
                try:
                    with open(path, "rb") as file:
                        contents.append((path, file.read()))
                except OSError:  # no file, or gone
                    pass
print(*(path for path, content in contents if any(mark in content for mark in marks)), sep=chr(10))
"""


def traces(lab, key):
    """Where on any machine the key is, beside its file and Salt's pillar."""
    return {
        host: found
        for host in ("master", *CMS)
        if (found := lab.run("on", host, "python3", "-c", FIND, stdin=key).stdout.split())
    }


def key_in_use(lab):
    """The one key with which both hosts run and encrypt."""
    for host in CMS:
        assert lab.on(host, "stat", "-c", "%a %U %G", KEY_FILE) == "400 root root"
        assert "transport knet" in lab.on(host, "corosync-cfgtool", "-s")
        assert lab.on(host, "corosync-cmapctl", "-g", "totem.crypto_cipher").endswith("= aes256")
    (key,) = {lab.on(host, "base64", "-w0", KEY_FILE) for host in CMS}
    it_is_good(lab)
    return key


def server(lab):
    """Its host and its process."""
    host = active_node(lab)
    served(lab, host)
    return host, lab.on(host, "systemctl", "show", "--property=MainPID", SERVER)


def replace_key(lab, host):
    lab.on(host, "sh", "-c", f"head -c 256 /dev/urandom >{KEY_FILE}")
    return lab.on(host, "base64", "-w0", KEY_FILE)


def count_seals(lab):
    return int(lab.on("master", "grep", "-c", "/new.*cmha_host.seal_key", EVENTS))


def codes(findings):
    return {each["code"] for each in findings}


def changes_nothing(lab):
    before = corosyncs(lab), count_seals(lab)
    done = orchestrated(lab)
    assert (done.changed, done.restarted) == ({}, {})
    assert (corosyncs(lab), count_seals(lab)) == before


def test_a_highstate_leaves_a_new_host_to_the_orchestration(lab):
    states = lab.state(["cms2"], "cmha")["cms2"]
    assert [name for name, each in states.items() if not each["result"]] == []
    assert "has no key" in states["cmha corosync.conf waits for the orchestration"]["comment"]
    assert lab.code("cms2", "test", "-e", KEY_FILE) == 1


def test_a_new_pair_has_a_key_that_is_shown_nowhere(lab):
    assert "write Corosync's key" in lab.typed("cmha.plan")[1]
    foreseen = lab.orchestrate("test=True")
    assert foreseen.failed == []
    for changed in foreseen.changed["lab cms: prepare cms1 and cms2"].values():
        assert {"cmha shared key", "cmha corosync.conf"} <= set(changed)
    done = orchestrated(lab)
    key = key_in_use(lab)
    assert count_seals(lab) == 1
    assert key[:32] not in done.printed
    assert traces(lab, key) == {}
    assert "no-authentication" not in codes(done.findings)
    changes_nothing(lab)


def test_a_running_pair_without_a_key_works_as_before(lab):
    with pillar(lab, "cluster_name: cmf", UNENCRYPTED):
        assert "no-authentication" in codes(orchestrated(lab).findings)
        for host in CMS:
            lab.on(host, "rm", KEY_FILE)
            assert "transport: udpu" in lab.on(host, "cat", CONF)
    for states in lab.state(CMS, "cmha").values():
        assert [
            name for name, each in states.items() if each["changes"] or not each["result"]
        ] == []
    standby = peer(active_node(lab))
    assert acted(lab, "leave", standby)[:2] == (0, [])
    assert acted(lab, "rejoin", standby)[:2] == (0, [])
    it_is_good(lab)
    assert "no-authentication" in codes(lab.runner("cmha.preflight")[1]["findings"])


def test_a_running_pair_gets_a_key_and_its_service_keeps_running(lab):
    before, together = server(lab), dict.fromkeys(CMS, ("together", ENCRYPTION))
    code, printed = lab.typed("cmha.plan")
    print(printed)
    assert code == 0
    for words in ("write Corosync's key", "totem.transport to knet", f"{SERVER} keeps running"):
        assert words in printed
    assert applied(lab.orchestrate("test=True")) == together
    assert [lab.code(host, "test", "-e", KEY_FILE) for host in CMS] == [1, 1]
    with uninterrupted(lab):
        done = orchestrated(lab)
    assert applied(done) == together
    assert "no-authentication" not in codes(done.findings)
    assert server(lab) == before
    assert traces(lab, key_in_use(lab)) == {}
    changes_nothing(lab)


def test_a_host_that_rejoins_with_another_key_gets_its_peers(lab):
    key, standby = key_in_use(lab), peer(active_node(lab))
    assert acted(lab, "leave", standby)[:2] == (0, [])
    replace_key(lab, standby)
    assert acted(lab, "rejoin", standby)[:2] == (0, [])
    assert key_in_use(lab) == key


def test_a_key_that_was_replaced_by_hand_under_a_running_corosync_is_put_to_use(lab):
    before = server(lab)
    standby = peer(before[0])
    key = replace_key(lab, before[0])
    lab.on(standby, "sh", "-c", f"systemctl stop pacemaker corosync; rm {KEY_FILE}")
    code, found, data = acted(lab, "rejoin", standby)
    assert (code, found) == (1, ["pillar-drift"])
    assert "run the orchestration" in data["error"]
    orchestrated(lab)
    assert (key_in_use(lab), server(lab)) == (key, before)


def test_a_replaced_host_gets_its_peers_key(lab):
    key, before = key_in_use(lab), server(lab)
    corosync = lab.on(before[0], "pidof", "corosync")
    lab.run("reset", peer(before[0]))
    lab.salt(CMS, "saltutil.refresh_pillar", "wait=True")
    orchestrated(lab)
    assert (key_in_use(lab), server(lab)) == (key, before)
    assert lab.on(before[0], "pidof", "corosync") == corosync
    assert traces(lab, key) == {}


def test_a_key_in_pillar_encrypts_and_is_shown_nowhere(lab):
    key, another = new_key(lab), new_key(lab)
    printed = ""
    with pillar(lab, "cluster_name: cmf", cms_alone(f"corosync: {{authkey: {key}}}")):
        with uninterrupted(lab):
            done = orchestrate(lab)
        assert (done.code, done.failed) == (0, [])
        printed += done.printed
        assert applied(done) == dict.fromkeys(CMS, ("together", ["totem.authkey"]))
        assert key_in_use(lab) == key
        for host in CMS:
            assert "--dports 5405 " in lab.on(host, "iptables-save")
        _, data = lab.runner("cmha.preflight", "pair=cms")
        assert not any("authenticated" in line for line in data["warnings"])

        with pillar(lab, key, another):
            code, data = lab.runner("cmha.plan", "pair=cms")
            planned = data["sites"]["lab"]["cms"]
            assert (code, data["errors"]) == (0, [])
            secret = {"totem.authkey": {"old": "(secret)", "new": "(secret)"}}
            change = {"corosync": secret, "how": "together"}
            assert planned["restart"]["changes"] == dict.fromkeys(CMS, change)
            with uninterrupted(lab):
                done = orchestrate(lab)
            assert (done.code, done.failed) == (0, [])
            printed += done.printed + str(planned)
            assert applied(done) == dict.fromkeys(CMS, ("together", ["totem.authkey"]))
            for host in CMS:
                assert lab.on(host, "base64", "-w0", KEY_FILE) == another
            assert faults(lab) == []

            before = corosyncs(lab)
            done = orchestrate(lab)
            assert (done.code, done.restarted) == (0, {})
            assert corosyncs(lab) == before
        for each in (key, another):
            assert each[:32] not in printed
            assert traces(lab, each) == {}
        lab.on("master", "sh", "-c", f"echo {key} > /tmp/left-behind")
        assert traces(lab, key) == {"master": ["/tmp/left-behind"]}
        lab.on("master", "rm", "/tmp/left-behind")
    changes_nothing(lab)
    assert key_in_use(lab) == another


def test_a_second_link_over_ipv6_carries_the_cluster_alone(lab):
    device = "$(ip -o -4 address show to 192.0.2.0/24 | awk '{print $2}')"
    for number, host in enumerate(CMS, 1):
        lab.on(host, "sh", "-c", f"ip address add 2001:db8::1{number}/64 dev {device} nodad")
    first = "cms1: {nodeid: 1, address: 192.0.2.11}"
    second = "cms2: {nodeid: 2, address: 192.0.2.12}"
    with (
        pillar(lab, first, "cms1: {nodeid: 1, addresses: [192.0.2.11, '2001:db8::11']}"),
        pillar(lab, second, "cms2: {nodeid: 2, addresses: [192.0.2.12, '2001:db8::12']}"),
    ):
        with uninterrupted(lab):
            done = orchestrate(lab)
        assert (done.code, done.failed) == (0, [])
        assert "--dports 5406 " in lab.on("cms1", "ip6tables-save")
        drop = ("-p", "udp", "--dport", "5405", "-j", "DROP")
        lab.on("cms1", "iptables", "-I", "INPUT", *drop)
        wait_for(lab, "cms1", "corosync-cfgtool -s | grep -q 'nodeid: *2:.*disconnected'")
        links = lab.on("cms1", "corosync-cfgtool", "-s")
        drift = lab.ask(["cms1"], "cmha_host.health")["cms1"]["drift"]
        members = lab.library("cms1", "cmha_corosync.members")
        lab.on("cms1", "iptables", "-D", "INPUT", *drop)
        assert re.findall(r"nodeid: +2:\s+(\w+)", links) == ["disconnected", "connected"]
        assert [each["status"] for each in members.values()] == ["joined", "joined"]
        assert [(each["code"], each["text"]) for each in drift] == [
            ("corosync-link-down", "Corosync's link 0 to the other host is down")
        ]
        wait_for(lab, "cms1", "! corosync-cfgtool -s | grep -q 'disconnected'")
    with uninterrupted(lab):
        assert orchestrate(lab).code == 0
