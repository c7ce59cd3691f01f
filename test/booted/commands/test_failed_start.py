"""A start of the standby fails, and the host that serves goes on working. The tests tell one story, in their
order."""

from contextlib import contextmanager

import pytest
from day_two import (
    SERVER,
    SITE_UNENCRYPTED,
    active_node,
    cms_alone,
    it_is_good,
    orchestrated,
    peer,
    pillar,
    served,
    status,
)
from guide import wait_for

pytestmark = pytest.mark.lab(begins="converged cms")

DAEMONS = "^(corosync|pacemaker)"
NAME = "cluster_name: cmf"
IMPATIENT = cms_alone("timeouts: {online: 25}")
IGNORED = "  preflight: {ignore: [mtu]}\n"
TOO_SMALL = "Corosync's packets of 1500 bytes don't reach"


@pytest.fixture(scope="module")
def active(lab):
    """Of a pair with udpu: knet would find a small MTU by itself."""
    site = lab.on("master", "cat", "/srv/pillar/cmha.sls")
    lab.write_pillar(site.replace("site: lab", SITE_UNENCRYPTED))
    orchestrated(lab)
    return active_node(lab)


@pytest.fixture(scope="module")
def standby(lab, active):
    """It is out of its cluster."""
    lab.on(peer(active), "systemctl", "stop", "pacemaker", "corosync")
    return peer(active)


@contextmanager
def small_mtu(lab, host):
    lab.on(host, "ip", "link", "set", "dev", "eth0", "mtu", "1400")
    try:
        yield
    finally:
        lab.on(host, "ip", "link", "set", "dev", "eth0", "mtu", "1500")


@contextmanager
def drop_in(lab, host, unit, settings):
    path = f"/run/systemd/system/{unit}.service.d/fault.conf"
    write = 'mkdir -p "${1%/*}" && printf "[Service]\\n%s\\n" "$2" >"$1" && systemctl daemon-reload'
    lab.on(host, "sh", "-c", write, "sh", path, settings)
    try:
        yield
    finally:
        lab.on(host, "sh", "-c", 'rm "$1" && systemctl daemon-reload', "sh", path)


def failed_rejoin(lab, host):
    """Its report; nothing of the cluster runs on the host afterwards."""
    code, data = lab.runner("cmha.rejoin", host, "confirm=True")
    print(data["error"])
    assert code == 1
    assert lab.code(host, "pgrep", DAEMONS) == 1
    return data


def last_start(lab, host):
    return lab.on(
        host, "systemctl", "show", "--property=ExecMainStartTimestampMonotonic", "corosync"
    )


def kill_the_server_and_see_it_come_back(lab, host):
    main_pid = f"systemctl show --value --property=MainPID {SERVER}"
    pid = lab.on(host, "sh", "-c", main_pid)
    assert int(pid) > 1
    lab.on(host, "kill", "-KILL", pid)
    wait_for(lab, host, f"{main_pid} | grep -qvx -e 0 -e {pid}")
    served(lab, host)
    lab.on(host, "crm_resource", "--cleanup", "--resource", SERVER)


def test_a_small_mtu_is_refused_before_any_start(lab, active, standby):
    before = last_start(lab, standby)
    with small_mtu(lab, standby):
        code, preflight = lab.runner("cmha.preflight")
        data = failed_rejoin(lab, standby)
    assert data["error"].startswith(f"{TOO_SMALL} {standby}: the MTU is ")
    assert f"1400 on {standby}" in data["error"]
    assert "corosync:totem:netmtu: 1400" in data["error"]
    assert code == 1
    assert "mtu-too-small" in [each["code"] for each in preflight["findings"]]
    assert last_start(lab, standby) == before


def test_a_firewall_that_drops_icmp_and_the_standbys_large_packets(lab, active, standby):
    """The serving host's Corosync holds the port."""
    rules = (("-p", "icmp"), ("-p", "udp", "-m", "length", "--length", "1301:"))
    for rule in rules:
        lab.on(active, "iptables", "-I", "INPUT", *rule, "-j", "DROP")
    try:
        _, refused = lab.runner("cmha.rejoin", standby)
        lab.on(active, "iptables", "-D", "INPUT", "1")
        _, passed = lab.runner("cmha.rejoin", standby)
    finally:
        lab.on(active, "iptables", "-D", "INPUT", "1")
    assert refused["error"].startswith(f"{TOO_SMALL} {active}: the network between the hosts has")
    assert "corosync:totem:netmtu: 1300" in refused["error"]
    assert passed["error"] is None


def test_with_the_check_ignored_the_host_is_taken_out_again(lab, active, standby):
    site = lab.on("master", "cat", "/srv/pillar/cmha.sls")
    with small_mtu(lab, standby), pillar(lab, site, f"{site.replace(NAME, IMPATIENT)}\n{IGNORED}"):
        before = last_start(lab, standby)
        data = failed_rejoin(lab, standby)
        assert last_start(lab, standby) != before
        assert f"{standby} is out of the cluster again" in data["error"]
        kill_the_server_and_see_it_come_back(lab, active)
    assert "node-stopped" in [each["code"] for each in status(lab)[1]["findings"]]


def test_a_corosync_that_was_started_by_hand_is_seen_and_taken_out(lab, active, standby):
    with small_mtu(lab, standby):
        lab.on(standby, "systemctl", "start", "corosync")
        _, report = status(lab)
        shown, _ = lab.shown("cmha.status")
        data = failed_rejoin(lab, standby)
    codes = [each["code"] for each in report["findings"]]
    assert ("node-half-started" in codes, "node-stopped" in codes) == (True, False)
    assert f"{standby} not joined" in shown
    assert data["error"].startswith(TOO_SMALL)
    assert f"{standby} is out of the cluster again" in data["error"]


def test_corosync_is_named_with_its_error_of_this_start(lab, standby):
    start = "ExecStart=\nExecStart=/usr/sbin/corosync -f -c /etc/corosync/{}.conf"
    with drop_in(lab, standby, "corosync", start.format("older")):
        assert lab.code(standby, "systemctl", "start", "corosync") != 0
    with drop_in(lab, standby, "corosync", start.format("newer")):
        data = failed_rejoin(lab, standby)
    assert "corosync didn't start; corosync logged: " in data["error"]
    assert "/etc/corosync/newer.conf" in data["error"]
    # journald can miss the unit of a process that ends at once
    assert "older.conf" in lab.on(standby, "journalctl", "--identifier=corosync")
    assert "older.conf" not in str(data)
    assert "journalctl" not in data["error"]


def test_pacemaker_is_named_with_its_error_though_systemd_calls_it_started(lab, standby):
    fault = "Environment=PCMK_cluster_type=nonsense"
    with drop_in(lab, standby, "pacemaker", fault), pillar(lab, NAME, IMPATIENT):
        data = failed_rejoin(lab, standby)
    assert "pacemaker logged: " in data["error"]
    assert "nonsense" in data["error"]
    assert f"{standby} is out of the cluster again" in data["error"]


def test_pillars_netmtu_makes_it_pass(lab, active, standby):
    with small_mtu(lab, standby), pillar(lab, NAME, cms_alone("corosync: {totem: {netmtu: 1400}}")):
        done = lab.orchestrate()
        assert (done.code, done.failed) == (0, []), done.printed
        it_is_good(lab)
        assert active_node(lab) == active
