"""Starts have failed on both hosts, and a person starts the server past Pacemaker and the start guard."""

import time

import activity
import pytest
from cms_hosts import settings
from day_two import SERVER, active_node, at_rest, served
from guide import wait_for
from healing import looks_for, says
from labs import CMS, booted, own_name
from unguarded import past_the_guard

pytestmark = pytest.mark.lab


@pytest.fixture(scope="module")
def lab(ready):
    with booted(own_name("byhand"), "converged", LAB_HOSTS=" ".join(CMS), LAB_CM="7") as lab:
        at_rest(lab, CMS[0], 300)
        yield lab


def test_healing_starts_no_second_server_beside_a_persons(lab):
    with settings(lab, CMS, "FAIL_START=yes"):
        lab.on(active_node(lab), "/usr/lib/ocf/resource.d/cm/server", "stop")
        for host in CMS:
            says(lab, host, "retries the start in", 300)
        # On an idle machine the hosts' tries coincide. This puts cms2's far behind, as load does.
        lab.on("cms2", "systemctl", "stop", "cmha-heal")
        lab.on("cms2", "sed", "-i", 's/"tries": [0-9]*/"tries": 9/', "/run/cmha-heal/note.json")
        lab.on("cms2", "systemctl", "start", "cmha-heal")
        says(lab, "cms2", "self-healing retries the start in [0-9]{3} s", 300)
        says(lab, "cms1", "self-healing retries the start in [3-9][0-9] s", 300)
    began = time.monotonic()
    with past_the_guard(lab, "cms2"):
        lab.on("cms2", "systemctl", "start", SERVER)
    wait_for(lab, "cms2", f"crm_mon -1 | grep -q '{SERVER}.*Started'", 300)
    looks_for(lab, "cms1")
    assert activity.overlaps(lab.active(began)) == []
    served(lab, "cms2")
    assert (active_node(lab), len(lab.active(began))) == ("cms2", 1)
