"""SBD in pillar: what its settings become, for its file and for the cluster. With a disk, and without one."""

import pytest
import recipes
from pillars import SITE, with_

DISK = "/dev/disk/by-id/scsi-3600a0b80"
DEVICE = {
    "qnetd": "third",
    "corosync": {
        "quorum": {
            "device": {
                "model": "net",
                "votes": 1,
                "net": {"host": "192.0.2.30", "algorithm": "ffsplit"},
            }
        }
    },
}


@pytest.fixture
def cms(site_model):
    """The pair cms where its fencing says this."""
    return lambda fencing, **more: site_model(
        with_("pairs:cms", {**SITE["pairs"]["cms"], **more, "fencing": fencing})
    )["pairs"][0]


def test_with_a_disk(cms):
    pair = cms({"sbd": {"SBD_DEVICE": DISK}})
    assert pair["fencing"]["sbd"] == {
        "settings": {
            "SBD_DEVICE": f'"{DISK}"',
            "SBD_PACEMAKER": "yes",
            "SBD_WATCHDOG_DEV": "/run/cmha-softdog",
            "SBD_WATCHDOG_TIMEOUT": "5",
        },
        "names": {"cms1": "cms1", "cms2": "cms2"},
        "disks": [DISK],
        "timeout": None,
        "sync_timeout": None,
        "starts_after_reset": False,
    }
    devices = {
        name: (each["agent"], each["params"]["plug"], each["params"]["devices"])
        for name, each in pair["pacemaker"]["primitives"].items()
        if name.startswith("fence-")
    }
    assert devices == {
        f"fence-{node}": ("stonith:fence_sbd", node, DISK) for node in ("cms1", "cms2")
    }
    properties = pair["pacemaker"]["properties"]
    assert (properties["stonith-enabled"], properties["stonith-watchdog-timeout"]) == ("true", "0")
    assert "stonith-timeout" not in properties
    assert pair["fencing"]["doubts"] == []


def test_pacemaker_waits_for_a_slow_disk(cms):
    """SBD takes the other host for ended after twice the time."""
    pair = cms({"sbd": {"SBD_DEVICE": DISK, "SBD_WATCHDOG_TIMEOUT": 60}})
    assert pair["pacemaker"]["properties"]["stonith-timeout"] == "130s"


def test_three_disks_and_what_pillar_says_of_their_devices(cms):
    disks = ["/dev/a", "/dev/b", "/dev/c"]
    said = {
        "sbd": {"SBD_DEVICE": disks, "SBD_WATCHDOG_TIMEOUT": 40},
        "params": {"pcmk_reboot_timeout": "160s"},
        "nodes": {"cms2": {"plug": "cms2.example.com"}},
    }
    pair = cms(said)
    assert pair["fencing"]["sbd"]["settings"]["SBD_DEVICE"] == '"/dev/a;/dev/b;/dev/c"'
    assert pair["fencing"]["sbd"]["timeout"] == 40
    params = pair["pacemaker"]["primitives"]["fence-cms2"]["params"]
    assert params["devices"] == "/dev/a,/dev/b,/dev/c"
    assert (params["plug"], params["pcmk_reboot_timeout"]) == ("cms2.example.com", "160s")
    assert pair["fencing"]["sbd"]["names"] == {"cms1": "cms1", "cms2": "cms2.example.com"}


def test_sbd_goes_by_the_nodes_name_and_not_by_the_plug_of_another_agent(cms):
    nodes = {
        f"cms{number}.example.com": {"nodeid": number, "address": f"192.0.2.1{number}"}
        for number in (1, 2)
    }
    nodes["cms2.example.com"]["name"] = "second"
    plugs = {minion: {"plug": f"vm-{minion}"} for minion in nodes}
    vcenter = {"agent": "fence_vmware_rest", "params": {"ip": "vcenter"}, "nodes": plugs}
    for fencing in ({"sbd": {}}, {**vcenter, "sbd": {}}, {**vcenter, "sbd": {"SBD_DEVICE": DISK}}):
        names = cms(fencing, nodes=nodes, qnetd="third")["fencing"]["sbd"]["names"]
        assert names == {"cms1.example.com": "cms1.example.com", "cms2.example.com": "second"}


@pytest.mark.parametrize(
    ("said", "sync_timeout", "timeout", "wait"),
    [({}, None, "20", 45), ({}, 10_000, "15", 35), ({"SBD_WATCHDOG_TIMEOUT": 50}, None, "50", 100)],
)
def test_without_a_disk_the_cluster_counts_on_watchdogs(cms, said, sync_timeout, timeout, wait):
    device = {
        **DEVICE["corosync"]["quorum"]["device"],
        **({"sync_timeout": sync_timeout} if sync_timeout else {}),
    }
    pair = cms({"sbd": said}, qnetd="third", corosync={"quorum": {"device": device}})
    assert pair["fencing"]["sbd"] == {
        "settings": {
            "SBD_DEVICE": None,
            "SBD_PACEMAKER": "yes",
            "SBD_WATCHDOG_DEV": "/run/cmha-softdog",
            "SBD_WATCHDOG_TIMEOUT": timeout,
        },
        "names": {"cms1": "cms1", "cms2": "cms2"},
        "disks": [],
        "timeout": said.get("SBD_WATCHDOG_TIMEOUT"),
        "sync_timeout": sync_timeout or 15_000,
        "starts_after_reset": True,
    }
    properties = pair["pacemaker"]["properties"]
    assert properties["stonith-watchdog-timeout"] == f"{wait}s"
    assert properties["stonith-timeout"] == f"{max(wait + 10, 60)}s"
    assert (properties["stonith-enabled"], properties["no-quorum-policy"]) == ("true", "stop")
    assert pair["fencing"]["doubts"] == []


def test_without_a_disk_a_quorum_device_is_missed(cms):
    (line,) = cms({"sbd": {}})["fencing"]["doubts"]
    assert "Add a quorum device" in line


def test_another_agent_fences_beside_it(cms):
    nodes = {name: {"ip": f"10.2.0.1{name[-1]}"} for name in ("cms1", "cms2")}
    pair = cms({"agent": "fence_ipmilan", "nodes": nodes, "sbd": {"SBD_DEVICE": DISK}})
    assert pair["pacemaker"]["primitives"]["fence-cms1"]["agent"] == "stonith:fence_ipmilan"
    assert pair["fencing"]["sbd"]["disks"] == [DISK]


def test_where_pillar_does_not_name_it_sbd_is_left_alone(site_model):
    assert [pair["fencing"]["sbd"] for pair in site_model(SITE)["pairs"]] == [None, None]


def test_the_recipes_of_the_documentation_are_good_pillars(site_model):
    with_disk, without = recipes.sbd()
    for recipe, disks in ((with_disk, 1), (without, 0)):
        (pair, _) = site_model(with_("pairs:cms", {**SITE["pairs"]["cms"], **recipe}))["pairs"]
        assert (len(pair["fencing"]["sbd"]["disks"]), pair["fencing"]["doubts"]) == (disks, [])


def test_a_pair_may_have_no_disk_where_its_site_has_one(site_model):
    pillar = with_("pairs:cms", {**SITE["pairs"]["cms"], **DEVICE, "fencing": {"sbd": {}}})
    cms, mgmt = site_model({**pillar, "fencing": {"sbd": {"SBD_DEVICE": DISK}}})["pairs"]
    assert [each["fencing"]["sbd"]["disks"] for each in (cms, mgmt)] == [[], [DISK]]
    assert [len(each["fencing"]["devices"]) for each in (cms, mgmt)] == [0, 2]
