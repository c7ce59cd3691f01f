"""Patch day by dnf. The tests tell one story, in their order."""

import time

import balancer
import pytest
import updates
from day_two import SERVER, active_node, peer
from labs import CMS
from updates import boot_ids, offer, patch, version

pytestmark = pytest.mark.lab

CLOUDERA = "cloudera-manager-server"


@pytest.fixture(scope="module")
def lab(ready):
    with updates.fenced_pair("dnf", LAB_SUITE="rhel-9") as lab:
        yield lab


def test_all_is_upgraded_but_cloudera_and_what_pillar_pins(lab):
    pinned = version(lab, "cms1", "corosync")
    site = lab.on("master", "cat", "/srv/pillar/cmha.sls")
    lab.write_pillar(site.replace("site: lab", f"site: lab\n  versions: {{corosync: '{pinned}'}}"))
    for host in CMS:
        updates.offer_newer(lab, host, "pacemaker", "corosync")
        for name in (CLOUDERA, "library", "plugin"):
            offer(lab, host, name, "7.4", installed=True)
            offer(lab, host, name, "7.13", needs=f"{CLOUDERA} >= 7.13" if name == "plugin" else "")
    began, boots, here = time.monotonic(), boot_ids(lab), active_node(lab)
    with lab.client((balancer.ADDRESS,)) as seen:
        code, done = patch(lab, "back=True", "confirm=True")
    assert (code, updates.interruptions(seen)) == (0, 2)
    assert updates.hosts_in_turn(lab, SERVER, began) == [here, peer(here), here]
    assert not boots & boot_ids(lab)
    for host in CMS:
        assert done["cms"]["hosts"][host]["packages"] == ["library", "pacemaker"]
        assert [version(lab, host, name) for name in (CLOUDERA, "corosync")] == ["7.4-1", pinned]
    updates.assert_nobody_fenced_and_never_two(lab)


def test_a_second_run_does_nothing_though_dnf_lists_what_it_cannot_install(lab):
    assert "plugin" in lab.on("cms1", "dnf", "list", "--upgrades")
    code, done = patch(lab, "confirm=True")
    assert (code, done["cms"]["steps"]) == (0, [])
