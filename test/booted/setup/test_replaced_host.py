"""The manual's "Replace a host", in a pair with fencing. The tests tell one story, in their order."""

import time

import pytest
from day_two import (
    INSTALL_VERSION,
    SERVER,
    acted,
    active_node,
    it_is_good,
    orchestrated,
    peer,
    served,
)
from fenced_pair import bare_pair_with_bmcs, never_twice
from labs import CMS
from planned_work import list_servers
from recovering import server_pid

OLD, NEW = "7.4.4", "7.13.1"


@pytest.fixture(scope="module")
def lab(ready):
    with bare_pair_with_bmcs("replace") as its:
        yield its


def install(lab, version, *hosts):
    for host in hosts:
        lab.on(host, "sh", "-ec", INSTALL_VERSION, "sh", version)


def stop_cluster(lab, host):
    lab.on(host, "systemctl", "stop", "pacemaker", "corosync")


def assert_refused(lab, host):
    done = lab.orchestrate()
    assert lab.on(host, "pidof", "corosync", "pacemakerd", check=False) == ""
    (line,) = done.failed
    assert done.code == 1
    assert f"{NEW} on {host}" in line and OLD in line


def test_a_first_orchestration_takes_both_hosts_in(lab):
    install(lab, OLD, *CMS)
    orchestrated(lab)
    it_is_good(lab)


def test_a_new_host_with_a_newer_server_stays_out(lab):
    new = peer(active_node(lab))
    stop_cluster(lab, new)
    lab.run("reset", new)
    install(lab, NEW, new)
    assert_refused(lab, new)


def test_a_new_host_with_the_same_server_makes_a_good_pair(lab):
    active = active_node(lab)
    before = server_pid(lab, active)
    install(lab, OLD, peer(active))
    orchestrated(lab)
    it_is_good(lab)
    assert server_pid(lab, active) == before


def test_a_stopped_pair_with_one_newer_server_stays_stopped(lab):
    active = active_node(lab)
    for host in (peer(active), active):
        stop_cluster(lab, host)
    install(lab, NEW, "cms1")
    assert_refused(lab, "cms1")


def test_a_stopped_pair_that_was_upgraded_on_both_hosts_starts_only_by_a_resume(lab):
    install(lab, NEW, *CMS)
    began = time.monotonic()
    done = lab.orchestrate()
    assert done.failed == [f"lab cms: verify that {SERVER} runs once"], done.printed
    said = done.steps[done.failed[0]]["comment"]
    assert [word for word in ("refused", NEW, OLD) if word not in said] == [], said
    assert list_servers(lab, began) == []

    assert acted(lab, "pause", "cms", "stop=True")[:2] == (0, [])
    assert acted(lab, "resume", "cms")[:2] == (0, [])
    served(lab, active_node(lab))
    it_is_good(lab)
    never_twice(lab)
