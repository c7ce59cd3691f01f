"""What a pair's settings say of its quorum device."""

import copy

import pytest
from pillars import with_

DEVICE = {"model": "net", "net": {"host": "192.0.2.2", "algorithm": "ffsplit"}}


@pytest.fixture
def quorum_device(pure):
    return pure("corosync.quorum_device")


def test_two_sites_with_one_name_at_one_device(site_model, quorum_device):
    east = site_model(with_("corosync:quorum:device", DEVICE))
    west = {**copy.deepcopy(east), "site": "west"}
    pair = east["pairs"][0]
    assert quorum_device.taken_for_another("east", pair, [east, west]) == (
        "site west, pair cms also has the cluster_name cmf, but the quorum device 192.0.2.2 requires a "
        "unique name for each pair"
    )
    assert quorum_device.taken_for_another("east", pair, [east]) is None
    # it has an address in the network of each site, and one minion
    for site, address in ((east, "192.0.2.2"), (west, "198.51.100.2")):
        site["pairs"][0]["corosync"]["quorum"]["device"]["net"]["host"] = address
    assert quorum_device.taken_for_another("east", pair, [east, west]) is None
    east["pairs"][0]["qnetd"] = west["pairs"][0]["qnetd"] = "third"
    assert "also has the cluster_name cmf" in quorum_device.taken_for_another(
        "east", pair, [east, west]
    )


@pytest.mark.parametrize(
    ("tls", "wants"), [(None, True), ("on", True), ("required", True), ("off", False)]
)
def test_a_certificate_is_for_a_device_that_encrypts(site_model, quorum_device, tls, wants):
    net = {**DEVICE["net"], **({"tls": tls} if tls else {})}
    pillar = with_("pairs:cms:corosync:quorum:device", {**DEVICE, "net": net})
    cms, mgmt = site_model(pillar)["pairs"]
    assert (quorum_device.wants_certificate(cms), quorum_device.wants_certificate(mgmt)) == (
        wants,
        False,
    )
