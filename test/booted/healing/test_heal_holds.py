"""When a pair that mends itself has to hold still, on a whole site with fencing."""

import healing
import live_faults as faults
import pytest
import whole_site
from day_two import acted, active_node, status
from healing import begin, finds, holding_still, looks_for, says
from labs import CMS, MGMT
from live_faults import Fault, during

pytestmark = pytest.mark.lab


@pytest.fixture(scope="module")
def lab(ready):
    with healing.site("heal") as lab:
        yield lab
        lab.run("activity.py")


def test_the_filer_hangs_for_both_hosts_of_each_pair_and_the_page_with_it(lab):
    here, _ = begin(lab, "cms")
    begin(lab, "mgmt")
    with (
        holding_still(lab, "cms", "mgmt"),
        during(lab, faults.setting("server", "PAGES=filer"), here),
        during(lab, faults.hanging(faults.SERVERS_DIRECTORY), *CMS),
        during(lab, faults.hanging(faults.STORE), *MGMT),
    ):
        looks_for(lab, here, 160)  # a monitor's interval and timeout
        assert not whole_site.is_served(lab, "cms")
        assert int(lab.on(here, "pgrep", "-fc", "[h]ealer.main")) <= 2


def test_a_short_fault_and_a_role_that_dies_on_a_host_that_lacks_nothing(lab):
    (here, there), (mgmt, _) = begin(lab, "cms"), begin(lab, "mgmt")
    store = f"{faults.STORE}/store"
    dying = Fault(
        f"mv {store} {store}.away; pkill -f 'mgmt-[h]ostmonitor'", f"mv {store}.away {store}"
    )
    with holding_still(lab, "cms", "mgmt"), during(lab, dying, mgmt):
        for _ in range(2):
            with during(lab, faults.NO_DATABASE, here):
                finds(lab, here, "lacking")
            finds(lab, here, "whole")
        looks_for(lab, there)
        assert not whole_site.is_served(lab, "mgmt")


def test_a_standby_with_a_newer_server(lab):
    here, there = begin(lab, "cms")
    older = Fault("dpkg --install /root/7.4.2.deb", "dpkg --install /root/7.4.4.deb")
    with holding_still(lab, "cms"), during(lab, older, here), during(lab, faults.NO_DATABASE, here):
        says(lab, there, "for [3-9][0-9] s.*doesn't match the database's version")


def test_a_pause(lab):
    here, there = begin(lab, "cms")
    with holding_still(lab, "cms"):
        assert acted(lab, "pause", "cms")[0] == 0
        with during(lab, faults.NO_DATABASE, here):
            says(lab, there, "for [3-9][0-9] s.*the pair is paused")
        whole_site.wait_until_served(lab, "cms")
        assert acted(lab, "resume", "cms")[0] == 0


def test_a_standby_that_has_just_joined_has_to_prove_itself(lab):
    here, there = begin(lab, "mgmt")
    with holding_still(lab, "mgmt"), during(lab, faults.unmounted(faults.STORE), here):
        lab.on(there, "systemctl", "stop", "pacemaker")
        looks_for(lab, here)
        lab.on(there, "systemctl", "start", "pacemaker")
        says(lab, there, f"fails over to {there} in")


def test_a_drill_of_the_server_moves_nothing_else(lab):
    here, _ = begin(lab, "cms")
    begin(lab, "mgmt")
    with holding_still(lab, "mgmt"):
        assert acted(lab, "failover", "cms", "drill=True")[0] == 0
        looks_for(lab, here)
    assert active_node(lab) == here


def test_probes_that_have_stopped_move_nothing_and_status_says_so(lab):
    here, there = begin(lab, "cms")
    frozen = Fault(*(f"systemctl kill --signal={each} cmha-heal" for each in ("STOP", "CONT")))
    lab.on(here, "sh", "-ec", faults.NO_DATABASE.make)
    finds(lab, here, "lacking")
    with holding_still(lab, "cms"), during(lab, frozen, here):
        lab.on(here, "sh", "-ec", faults.NO_DATABASE.mend)
        looks_for(lab, there, 65)
        assert [each["code"] for each in status(lab)[1]["findings"]] == ["self-heal-stopped"]
