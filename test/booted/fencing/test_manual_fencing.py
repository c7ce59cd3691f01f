"""A pair whose pillar has neither fencing nor a third host. The tests tell one story, in their order."""

import time

import pytest
from cmhalab.fencing import without_guide
from day_two import (
    PAGE,
    SERVER,
    acted,
    active_node,
    orchestrated,
    peer,
    rejoined,
    served,
    status,
    wait_until_fencing_has_failed,
)
from guide import wait_for
from labs import CMS, booted_pair
from recovering import server_pid

ONE_LINE = "qnetd: MINION"


@pytest.fixture(scope="module")
def lab(ready):
    with booted_pair("manual", LAB_CM="7") as lab:
        lab.write_pillar(without_guide(lab.on("master", "cat", "/srv/pillar/cmha.sls")), CMS)
        yield lab


def assert_only_fencing_is_missing(lab):
    code, report = status(lab)
    assert (code, report["health"], report["twice"]) == (1, "poor", [])
    assert [each["code"] for each in report["findings"]] == ["cannot-fence"]
    lab.run("activity.py")


def test_the_screens_name_the_one_line(lab):
    code, built = lab.typed("state.orch", "cmha.orchestrate")
    shown = lab.typed("cmha.status")[1]
    print(built, shown)
    assert (code, built.count(ONE_LINE), shown.count(ONE_LINE)) == (0, 1, 1)
    assert_only_fencing_is_missing(lab)
    assert orchestrated(lab).changed == {}


def test_a_drill_needs_no_fencing(lab):
    assert acted(lab, "failover", "cms", "drill=True")[0] == 0
    assert_only_fencing_is_missing(lab)


def test_a_clean_reboot_fails_over_by_itself(lab):
    here = active_node(lab)
    lab.run("reboot", here)
    served(lab, peer(here))
    rejoined(lab, here)
    assert_only_fencing_is_missing(lab)


def test_after_a_crash_the_standby_waits_for_a_person(lab):
    victim = active_node(lab)
    began = time.monotonic()
    lab.run("crash", victim)
    wait_until_fencing_has_failed(lab, victim)
    shown = lab.typed("cmha.recover", "confirm=True")[1]
    print(lab.typed("cmha.status")[1], shown)
    assert f"is_off={victim}" in shown
    assert peer(victim) not in [each.host for each in lab.active(began)]
    assert acted(lab, "recover", f"is_off={victim}")[0] == 0
    served(lab, peer(victim))
    rejoined(lab, victim)
    assert_only_fencing_is_missing(lab)


def test_a_crashed_host_that_has_booted_needs_no_word_of_a_person(lab):
    victim = active_node(lab)
    lab.run("crash", victim)
    wait_until_fencing_has_failed(lab, victim)
    lab.run("boot", victim)
    assert acted(lab, "recover")[0] == 0
    served(lab, active_node(lab))
    assert_only_fencing_is_missing(lab)


@pytest.mark.parametrize("is_active", [True, False])
def test_a_cut_network_leaves_the_one_server_running(lab, is_active):
    here = active_node(lab)
    cut = here if is_active else peer(here)
    before = server_pid(lab, here)
    lab.run("cut", cut)
    for host in CMS:
        wait_until_fencing_has_failed(lab, host)
    assert [lab.code(host, "sh", "-c", PAGE) == 0 for host in (here, peer(here))] == [True, False]
    lab.run("heal", cut)
    lab.wait_for_minions(cut)
    for host in CMS:
        wait_for(lab, host, "crm_mon -1 | grep -q 'Online: . cms1 cms2 .'")
    lab.on(here, "timeout", "60", "crm_resource", "--wait")
    assert (active_node(lab), server_pid(lab, here)) == (here, before)
    assert_only_fencing_is_missing(lab)
    assert lab.started(here, SERVER)
