"""A lab with a third host, whose pairs' minions have a domain that `uname -n` lacks."""

import pytest
from cmhalab.settings import THIRD
from labs import CMS

pytestmark = pytest.mark.lab(
    begins="converged cms", cloudera="7", third="yes", domain="example.com"
)

IDS = [f"{host}.example.com" for host in CMS]


def test_minion_and_node_have_the_domain_and_the_kernel_has_not(lab):
    assert lab.salt(IDS, "grains.get", "id") == dict(zip(IDS, IDS))
    assert [lab.on(host, "crm_node", "--name") for host in CMS] == IDS
    assert [lab.on(host, "uname", "-n") for host in CMS] == CMS


def test_the_third_host_stays_when_one_pair_is_put_back(lab):
    accepted = lab.on("master", "salt-key", "--list=accepted").splitlines()[1:]
    assert accepted == [*IDS, THIRD]
    assert lab.salt([THIRD], "pillar.get", "cmha") == {THIRD: ""}


@pytest.mark.parametrize(("fault", "mending"), [("crash", "boot"), ("cut", "heal")])
def test_the_third_host_fails_without_the_master(lab, fault, mending):
    lab.run(fault, THIRD)
    assert lab.salt(IDS, "test.ping") == dict.fromkeys(IDS, True)
    lab.run(mending, THIRD)
    lab.wait_for_minions(THIRD)


def test_the_third_host_serves_a_quorum_device_after_a_reboot(lab):
    lab.salt([THIRD], "pkg.install", "corosync-qnetd")
    lab.run("reboot", THIRD)
    assert "Connected clients" in lab.on(THIRD, "corosync-qnetd-tool", "-s")
