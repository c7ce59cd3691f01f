"""Patch day of a whole site, by apt. The tests tell one story, in their order."""

import time

import balancer
import pytest
import updates
import whole_site
from day_two import active_node, peer
from labs import CMS, HOSTS
from updates import boot_ids, patch, version
from whole_site import SERVICES

pytestmark = pytest.mark.lab

CLOUDERA = {host: f"cloudera-manager-{'server' if host in CMS else 'agent'}" for host in HOSTS}
WAITING = ["kernel", "kernel-2", "libqb100", "pacemaker"]


@pytest.fixture(scope="module")
def lab(ready):
    with whole_site.with_fencing("patch") as lab:
        for host in HOSTS:
            updates.offer_newer(lab, host, "libqb100", "pacemaker", "libknet1")
            lab.on(host, "apt-mark", "hold", "libknet1")
            updates.offer(lab, host, CLOUDERA[host], "7.13.1")
            updates.offer(lab, host, "kernel", 1, installed=True)
            updates.offer(lab, host, "kernel", 2, needs="kernel-2")
            updates.offer(lab, host, "kernel-2", 1, script="touch /run/reboot-required")
        yield lab


def test_unconfirmed_it_lists_packages_and_interruptions(lab):
    shown = lab.shown("cmha.patch")[0]
    print(shown)
    for host in HOSTS:
        assert f"{host}: 4 waiting: {', '.join(WAITING)}\n" in shown
        assert version(lab, host, "kernel") == "1"
    assert shown.count("an outage") == 2


def test_one_command_patches_and_reboots_all_hosts(lab):
    began, boots = time.monotonic(), boot_ids(lab)
    before = {pair: active_node(lab, pair) for pair in SERVICES}
    with lab.client((balancer.ADDRESS,)) as seen:
        assert patch(lab, "confirm=True")[0] == 0
    assert updates.interruptions(seen) == 1
    assert not boots & boot_ids(lab)
    for pair, service in SERVICES.items():
        spells = updates.hosts_in_turn(lab, service, began)
        assert spells == [before[pair], peer(before[pair])]
        assert whole_site.is_served(lab, pair)
    for host in HOSTS:
        names = ("libqb100", "pacemaker", "libknet1")
        assert [version(lab, host, name).endswith("+cmha1") for name in names] == [
            True,
            True,
            False,
        ]
        assert version(lab, host, CLOUDERA[host]) == "7.4.4"
        assert lab.on(host, "apt-mark", "showhold") == "libknet1"
    updates.assert_nobody_fenced_and_never_two(lab)


def test_a_second_run_does_nothing(lab):
    code, done = patch(lab, "confirm=True")
    assert (code, [done[pair]["steps"] for pair in SERVICES]) == (0, [[], []])


def test_the_history_has_one_entry_for_each_pair(lab):
    entries = lab.runner("cmha.history")[1]["entries"]
    entries = entries[[each["kind"] for each in entries].index("patch") :]
    assert [(each["pair"], each["kind"]) for each in entries] == [
        ("cms", "patch"),
        ("mgmt", "patch"),
    ]
    for each in entries:
        assert (
            each["cause"] == f"cmha.patch: {each['to']} (4 packages), {each['from']} (4 packages)"
        )
        assert each["away_seconds"] > 0
