"""A pair with ``qnetd: MINION``, whose minions have a domain that `uname -n` lacks. The tests tell one story,
in their order. The watchdog is the lab's stand-in for softdog."""

import re
import time
from concurrent.futures import ThreadPoolExecutor

import full_disk
import pytest
import watchdogs
from cmhalab.settings import THIRD
from day_two import PAGE, SERVER, acted, at_rest, peer, served, status
from guide import wait_for
from labs import CMS
from wording import has_facts

pytestmark = pytest.mark.lab(
    begins="converged cms", cloudera="7", third="yes", domain="example.com"
)

BACK = 300  # seconds for a boot, the wait after it, the wait for the peer, and a start
VOTES = "corosync-quorumtool -s | grep -q 'A,V,NMW.*local'"
REINSTALL = ("apt-get", "install", "--reinstall", "--yes", "corosync-qdevice")


def minion(host):
    return f"{host}.example.com"


def active(lab):
    (node,) = status(lab)[1]["service"]["nodes"]
    return node.partition(".")[0]


def cables(lab, order):
    with ThreadPoolExecutor() as pool:
        list(pool.map(lambda host: lab.run(order, host), CMS))


def assert_whole(lab):
    """Both hosts are in the cluster, one of them serves, and there never were two servers."""
    for host in CMS:
        wait_for(lab, host, "crm_mon -1 | grep -q 'Online: . cms1.* cms2'", BACK)
    at_rest(lab, "cms1", BACK)
    lab.wait_for_minions(*CMS)
    served(lab, active(lab))
    code, report = status(lab)
    assert (code, report["problems"], report["twice"]) == (0, [], [])
    lab.run("activity.py")


def list_resets(lab, since):
    return [host for host in CMS for _ in watchdogs.resets(lab, host, since)]


def test_the_watchdogs_are_armed_and_a_second_run_changes_nothing(lab):
    assert [watchdogs.is_armed(lab, host) for host in CMS] == [True, True]
    done = lab.orchestrate()
    assert (done.code, done.changed, done.warnings) == (0, {}, [])
    assert_whole(lab)


def test_after_an_upgrade_of_qdevice_the_standbys_shutdown_resets_nobody(lab):
    here, began = active(lab), time.monotonic()
    before = lab.on(here, "pidof", "corosync-qdevice")
    with lab.client() as seen:
        lab.on(here, *REINSTALL)
        wait_for(lab, here, VOTES)
        assert lab.on(here, "pidof", "corosync-qdevice") != before
        lab.run("reboot", peer(here))
        assert lab.code(here, "sh", "-c", "corosync-quorumtool -s | grep -q 'Quorate: *Yes'") == 0
    assert (seen["missed"], watchdogs.resets(lab, here, began)) == ([], [])


def test_neither_a_boot_nor_a_package_nor_a_highstate_starts_a_stopped_cluster(lab):
    standby = peer(active(lab))
    lab.on(standby, *REINSTALL)
    lab.wait_for_minions(standby)
    (states,) = lab.state([minion(standby)]).values()
    assert all(each["result"] for each in states.values()), states
    units = lab.on(
        standby, "systemctl", "is-active", "corosync", "corosync-qdevice", "cmha-vote", check=False
    )
    assert units.split() == ["inactive"] * 3


def test_a_cluster_that_is_started_by_hand_gets_the_vote(lab):
    here, began = active(lab), time.monotonic()
    lab.on(peer(here), "systemctl", "start", "pacemaker")
    wait_for(lab, peer(here), VOTES)
    assert_whole(lab)
    lab.run("reboot", here)
    served(lab, peer(here))
    lab.wait_for_minions(here)
    assert acted(lab, "rejoin", minion(here))[0] == 0
    assert_whole(lab)
    assert watchdogs.resets(lab, peer(here), began) == []


def test_a_network_that_is_away_for_15_seconds_resets_nobody(lab):
    began = time.monotonic()
    cables(lab, "cut")
    time.sleep(15)  # the fault's length
    cables(lab, "heal")
    for host in CMS:
        wait_for(lab, host, "test ! -e /var/lib/cmha-quorum-1/lost")
    assert_whole(lab)
    assert list_resets(lab, began) == []


def test_a_host_that_is_cut_off_is_reset_and_comes_back(lab):
    cut, began = active(lab), time.monotonic()
    lab.run("cut", cut)
    reset = watchdogs.wait_for_reset(lab, cut, began)
    served(lab, peer(cut))
    (spell,) = (each for each in lab.active(began) if each.host == peer(cut))
    assert reset.at < spell.start
    lab.run("heal", cut)
    assert_whole(lab)
    assert list_resets(lab, began) == [cut]
    assert "--dports 5405" in lab.on(cut, "iptables-save")


def test_a_host_with_a_full_disk_that_returns_while_it_is_fenced_resets_itself_and_comes_back(lab):
    cut, began = active(lab), time.monotonic()
    is_fenced = f"stonith_admin --history {minion(cut)} --verbose | grep -Eq ' pending|wishes to'"
    with full_disk.without_inodes(lab, cut):
        assert lab.code(cut, "touch", "/var/lib/new") != 0
        lab.run("cut", cut)
        wait_for(lab, peer(cut), is_fenced)
        lab.run("heal", cut)
        reset = watchdogs.wait_for_reset(lab, cut, began)
        served(lab, peer(cut))
        (spell,) = (each for each in lab.active(began) if each.host == peer(cut))
        assert reset.at < spell.start
        wait_for(lab, peer(cut), "crm_mon -1 | grep -q 'Online: . cms1.* cms2'", BACK)
    assert_whole(lab)
    assert list_resets(lab, began) == [cut]


def test_the_watchdog_resets_a_host_whose_sbd_is_frozen(lab):
    cut, began = active(lab), time.monotonic()
    lab.run("cut", cut)
    lab.on(cut, "systemctl", "kill", "--signal=STOP", "sbd")
    assert watchdogs.wait_for_reset(lab, cut, began).by == "watchdog"
    served(lab, peer(cut))
    lab.run("heal", cut)
    assert_whole(lab)


def test_both_hosts_come_back_after_a_long_time_without_a_network(lab):
    began = time.monotonic()
    cables(lab, "cut")
    for host in CMS:
        watchdogs.wait_for_reset(lab, host, began)
    for host in CMS:
        wait_for(lab, host, "systemctl is-active --quiet pacemaker", BACK)
    cables(lab, "heal")
    assert_whole(lab)
    assert list_resets(lab, began) == CMS


def test_the_way_that_pause_names_resets_nobody(lab):
    here, began = active(lab), time.monotonic()
    shown = lab.typed("cmha.pause", "cms", "confirm=True")[1]
    stop, start = re.search(r"(salt -L .*?stop)\. .*?: (salt-run .*?confirm=True)", shown).groups()
    lab.on("master", "sh", "-c", stop)
    assert [watchdogs.is_armed(lab, host) for host in CMS] == [False, False]
    assert lab.code(here, "sh", "-c", PAGE) == 0
    print(lab.on("master", "sh", "-c", start, check=False))
    assert acted(lab, "resume", "cms")[:2] == (0, [])
    assert_whole(lab)
    assert [(each.service, each.host) for each in lab.active(began)] == [(SERVER, here)]
    assert list_resets(lab, began) == []


@pytest.mark.parametrize("order", ["the standby first", "the active host first"])
def test_a_paused_cluster_can_be_stopped_host_by_host(lab, order):
    here = active(lab)
    assert acted(lab, "pause", "cms")[0] == 0
    for host in (peer(here), here) if order == "the standby first" else (here, peer(here)):
        assert lab.on("master", "salt", minion(host), "cmha_corosync.stop").split()[-1] == "True"
    lab.typed("cmha.recover", "confirm=True")
    assert acted(lab, "resume", "cms")[:2] == (0, [])
    assert_whole(lab)


def test_the_cluster_isnt_stopped_beside_a_host_that_has_missed_the_pause(lab):
    """That host would get the third host's vote, and start a second server."""
    here, began = active(lab), time.monotonic()
    lab.run("cut", peer(here))
    watchdogs.wait_for_reset(lab, peer(here), began)
    at_rest(lab, here, BACK)
    assert acted(lab, "pause", "cms")[0] == 0
    said = lab.on("master", "salt", minion(here), "cmha_corosync.stop", check=False)
    assert has_facts(said, f"nothing was stopped … {minion(peer(here))} … cmha.recover")
    assert watchdogs.is_armed(lab, here)
    lab.run("heal", peer(here))
    wait_for(lab, here, "crm_mon -1 | grep -q 'Online: . cms1.* cms2'", BACK)
    lab.wait_for_minions(*CMS)
    assert acted(lab, "resume", "cms")[:2] == (0, [])
    assert_whole(lab)


def test_a_crashed_host_stays_out(lab):
    victim = active(lab)
    lab.run("crash", victim)
    served(lab, peer(victim))
    lab.run("boot", victim)
    assert lab.on(victim, "systemctl", "list-jobs", "--no-legend") == ""
    assert lab.code(victim, "pidof", "corosync") != 0


def test_a_sole_host_serves_again_when_the_third_host_is_back(lab):
    sole, began = active(lab), time.monotonic()
    lab.run("crash", THIRD)
    watchdogs.wait_for_reset(lab, sole, began)
    lab.run("boot", THIRD)
    served(lab, sole, BACK)
    assert acted(lab, "rejoin", minion(peer(sole)))[0] == 0
    assert_whole(lab)


def test_a_whole_pair_misses_nothing_while_the_third_host_reboots(lab):
    began = time.monotonic()
    with lab.client() as seen:
        lab.run("reboot", THIRD)
        for host in CMS:
            wait_for(lab, host, VOTES)
    assert (seen["missed"], list_resets(lab, began)) == ([], [])
    assert_whole(lab)
