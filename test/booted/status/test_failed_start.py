"""A start that has failed for a cause that no check sees keeps its pair poor, on a whole site."""

import pytest
import whole_site
from day_two import SERVER, acted, active_node, at_rest, peer, rejoined, status
from guide import wait_for
from labs import CMS, booted, own_name
from live_faults import SERVERS_DIRECTORY, during, read_only, setting
from recovering import lose_power, recover

pytestmark = pytest.mark.lab

ROLES = {"cms": "server", "mgmt": "agent"}
# The agent's resource agent counts the ends of its process, until a boot
BEFORE_A_BOOT = {"cms": "start-failed", "mgmt": "crash-loop"}


@pytest.fixture(scope="module")
def lab(ready):
    with booted(own_name("failed"), "site", LAB_CM="7") as lab:
        whole_site.wait_until_whole(lab)
        yield lab


def verdict(lab, pair):
    code, report = status(lab, pair)
    return code, [(each["code"], each["host"]) for each in report["findings"]]


def shown_without_incident(lab, pair):
    """For a day after a fault, the line below the pair's row tells of it, even if the pair is good."""
    row, *lines = lab.typed("cmha.status", f"pair={pair}")[1].splitlines()
    if "incident" in status(lab, pair)[1]:
        del lines[0]
    return "\n".join([row, *lines])


@pytest.mark.parametrize("pair", ROLES)
def test_a_failed_drill_keeps_the_pair_poor_until_a_drill_passes(lab, pair):
    here = active_node(lab, pair)
    there, poor = peer(here), (1, [("start-failed", peer(here))])
    assert acted(lab, "failover", pair, "drill=True")[:2] == (0, [])
    with during(lab, setting(ROLES[pair], "FAIL_START=yes"), there):
        assert acted(lab, "failover", pair, "drill=True")[0] == 1
    recover(lab, "confirm=True")
    assert verdict(lab, pair) == (1, [(BEFORE_A_BOOT[pair], there)])

    shown = lab.typed("cmha.status", f"pair={pair}")[1]
    print(shown)
    assert "last drill failed" in shown
    assert f"cmha.failover {pair}" in shown
    assert acted(lab, "patch", f"pair={pair}")[:2] == (1, [BEFORE_A_BOOT[pair]])

    assert acted(lab, "leave", there)[0] == 0
    lab.run("reboot", there)
    rejoined(lab, there)
    assert verdict(lab, pair) == poor

    assert acted(lab, "failover", pair, "drill=True")[:2] == (0, [])
    assert (verdict(lab, pair), active_node(lab, pair)) == ((0, []), here)
    assert "failed" not in shown_without_incident(lab, pair)


def test_a_fault_that_a_check_has_named_blames_nobody_once_it_is_gone(lab):
    there = peer(active_node(lab))
    with during(lab, read_only(SERVERS_DIRECTORY), there):
        assert acted(lab, "failover", "cms", "force=True")[0] == 1
    recover(lab, "confirm=True")
    assert verdict(lab, "cms") == (0, [])


def test_a_fault_that_both_hosts_had_blames_nobody_once_it_is_gone(lab):
    with during(lab, setting("server", "FAIL_START=yes"), *CMS):
        assert acted(lab, "failover", "cms")[0] == 1
    recover(lab, "confirm=True")
    assert verdict(lab, "cms") == (0, [])


def test_a_start_that_fails_after_a_crash_is_remembered_and_the_next_crash_still_goes_there(lab):
    here = active_node(lab)
    there = peer(here)
    with during(lab, setting("server", "FAIL_START=yes"), there):
        lose_power(lab, here)
        wait_for(lab, there, "crm_mon -1f | grep -q fail-count=1000000", 400)
        recover(lab, "confirm=True")
    recover(lab, "confirm=True")
    at_rest(lab, here, 120)
    assert (active_node(lab), verdict(lab, "cms")) == (here, (1, [("start-failed", there)]))

    lose_power(lab, here)
    wait_for(lab, there, f"crm_mon -1 | grep -q '{SERVER}.*Started {there}'", 400)
    recover(lab, "confirm=True")
    assert (active_node(lab), verdict(lab, "cms")) == (there, (0, []))
