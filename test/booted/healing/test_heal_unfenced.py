"""A whole site without fencing; and a pair that hasn't mended itself so far."""

import time
from xml.etree import ElementTree

import healing
import live_faults as faults
import pytest
from day_two import AGENT, pillar, status
from guide import wait_for
from healing import SECONDS, begin, holding_still, looks_for, says
from labs import CMS, MGMT, booted, own_name
from live_faults import during

pytestmark = pytest.mark.lab


@pytest.fixture(scope="module")
def lab(ready):
    with booted(own_name("heal"), "site", LAB_CM="7") as lab:
        healing.shorten(lab)
        yield lab
        lab.run("activity.py")


def test_a_pair_heals_unless_pillar_says_no(lab):
    def heals():
        lab.salt(CMS, "state.apply", "cmha")
        return "cmha-self-heal" in lab.cib("cms1"), lab.code(
            "cms2", "systemctl", "is-active", "cmha-heal"
        ) == 0

    with holding_still(lab, "cms"):
        with pillar(lab, f"self_heal: {SECONDS}s", "self_heal: false"):
            assert heals() == (False, False)
        assert "the constraint for self-healing" in lab.shown("cmha.plan", "pair=cms")[0]
        with pillar(lab, f"self_heal: {SECONDS}s", ""):
            assert heals() == (True, True)
        with pillar(lab, "    properties: {", "    purge: true\n    properties: {"):
            assert heals() == (True, True)
    adopted = lab.runner("cmha.adopt", "cms1")[1]["pillar"]["cmha"]["pairs"]["cms"]
    assert (adopted["self_heal"], "locations" in adopted["pacemaker"]) == (SECONDS, False)


def test_the_service_stays_on_a_mount_that_hangs(lab):
    here, there = begin(lab, "mgmt")
    with holding_still(lab, "mgmt"), during(lab, faults.hanging(faults.STORE), here):
        says(lab, there, "for [3-9][0-9] s")
        assert "fencing is off" in str(status(lab, "mgmt")[1]["outlook"])
        assert "the stop may fail" in lab.shown("cmha.leave", here)[0]


def test_a_failed_stop_never_expires_into_a_second_service(lab):
    here, there = begin(lab, "mgmt")
    began, of_agent = time.monotonic(), ("crm_resource", "--resource", AGENT)
    lab.on(here, *of_agent, "--meta", "--set-parameter=failure-timeout", "--parameter-value=10s")
    stop = ElementTree.fromstring(lab.cib(here)).find(".//op[@name='stop']").get("id")
    lab.on(here, "cibadmin", "--modify", "--xml-text", f'<op id="{stop}" timeout="20s"/>')
    with during(lab, faults.STUCK_ROLE, here), during(lab, faults.NO_SERVER, here):
        wait_for(
            lab,
            here,
            "[ $(journalctl -u pacemaker | grep -c 'Result of stop.*: error') -ge 2 ]",
            240,
        )
        looks_for(lab, there)
        assert {each.host for each in lab.active(began)} & set(MGMT) == {here}
