"""Patch day of a pair that fences by SBD."""

import time

import pytest
import updates
from cmhalab.fencing import without_guide
from cmhalab.shared_disk import IN_HOSTS as DISK
from day_two import SERVER, active_node, it_is_good, orchestrated, peer
from labs import CMS, booted_pair

pytestmark = pytest.mark.lab

SBD = f"fencing: {{sbd: {{SBD_DEVICE: {DISK}, SBD_WATCHDOG_DEV: /dev/null}}}}"


@pytest.fixture(scope="module")
def lab(ready):
    with booted_pair("sbdpatch", LAB_CM="7", LAB_DISK="yes") as lab:
        site = lab.on("master", "cat", "/srv/pillar/cmha.sls")
        lab.write_pillar(without_guide(site).replace("site: lab", f"site: lab\n  {SBD}"))
        orchestrated(lab)
        yield lab


def test_sbd_itself_is_patched_and_nobody_is_fenced(lab):
    for host in CMS:
        updates.offer_newer(lab, host, "sbd")
    began, boots, here = time.monotonic(), updates.boot_ids(lab), active_node(lab)
    assert updates.patch(lab, "reboot=always", "confirm=True")[0] == 0
    assert updates.hosts_in_turn(lab, SERVER, began) == [here, peer(here)]
    assert not boots & updates.boot_ids(lab)
    for host in CMS:
        assert updates.version(lab, host, "sbd").endswith("+cmha1")
        assert lab.on(host, "systemctl", "is-active", "sbd") == "active"
    it_is_good(lab)
    updates.assert_nobody_fenced_and_never_two(lab)
