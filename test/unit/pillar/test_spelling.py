"""Pillar as people and other systems write it."""

import base64
import copy

import pytest
import recipes
import yaml
from pillars import IPMI, PASSWORD, SITE, with_

NODE = "pairs:cms:nodes:cms1"
SERVER = "pairs:cms:pacemaker:primitives:cloudera-scm-server"
DISKS = ["/dev/disk/by-id/a", "/dev/disk/by-id/b"]


@pytest.mark.parametrize(
    ("path", "written", "meant"),
    [
        (f"{NODE}:nodeid", "1", 1),
        (f"{NODE}:nodeid", 1.0, 1),
        (f"{NODE}:address", "192.0.2.11 ", "192.0.2.11"),
        (
            NODE,
            {"nodeid": 1, "addresses": "192.0.2.11"},
            {"nodeid": 1, "addresses": ["192.0.2.11"]},
        ),
        ("site", "east\n", "east"),
        ("port", "7183", 7183),
        ("agent_port", "False", False),
        ("alerts", "false", False),
        ("firewall:save", "Yes", True),
        ("timeouts:online", "2m", 120),
        ("timeouts:started", "1 h", 3600),
        ("timeouts:online", "2 Minutes", 120),
        ("timeouts:online", "1m 30s", 90),
        ("timeouts:online", "1.5m", 90),
        ("timeouts:online", "90000ms", 90),
        ("corosync:totem:token", "5s", 5000),
        ("corosync:totem:token", "2500 ms", 2500),
        ("start_on_boot", False, "never"),
        ("start_on_boot", "no", "never"),
        ("preflight:ignore", "", []),
        ("pairs:cms:role", "Server", "server"),
        ("corosync:totem:transport", "UDPU", "udpu"),
        ("corosync:quorum:two_node", "1", 1),
        ("corosync:logging:debug", "true", "on"),
        ("preflight:ignore", "clock", ["clock"]),
        ("preflight:ignore", ["Clock ", "other sites"], ["clock", "other sites"]),
        ("pacemaker:purge", "false", False),
        ("pacemaker:purge", 0, False),
        ("pacemaker:purge", "Locations", ["locations"]),
        ("pacemaker:properties:no-quorum-policy", "stop ", "stop"),
        ("pacemaker:rsc_defaults:resource-stickiness", "200\n", "200"),
        (f"{SERVER}:operations:monitor:interval", "10s ", "10s"),
        (f"{SERVER}:meta:priority", "1 ", "1"),
        (SERVER, {"operations": None, "meta": {"priority": 1}}, {"meta": {"priority": 1}}),
        (
            "pairs:cms:pacemaker:locations:l",
            {"rsc": "cloudera-scm-server ", "node": "cms1 ", "score": "50 "},
            {"rsc": "cloudera-scm-server", "node": "cms1", "score": "50"},
        ),
        ("pacemaker:absent:primitives", "old", ["old"]),
        ("pacemaker:absent:node_attributes:cms1", "rack", ["rack"]),
        ("pacemaker:primitives:x", "ocf:heartbeat:Dummy ", "ocf:heartbeat:Dummy"),
        ("pairs:cms:pacemaker:groups:g", "cloudera-scm-server", ["cloudera-scm-server"]),
        ("pairs:cms:fencing:sbd:SBD_DEVICE", ";".join(DISKS), DISKS),
        ("pairs:cms:fencing:sbd:SBD_DEVICE", f'"{";".join(DISKS)}"', DISKS),
    ],
)
def test_what_can_mean_one_thing_only(site_model, path, written, meant):
    pillar = with_(path, written)
    before = copy.deepcopy(pillar)
    assert site_model(pillar) == site_model(with_(path, meant))
    assert pillar == before  # hosts and master compare it by a digest


@pytest.mark.parametrize(
    "path",
    [
        "corosync",
        "corosync:quorum:device",
        "corosync:interface:0",
        "pacemaker",
        "roles:server",
        "preflight:ignore",
    ],
)
def test_a_section_whose_keys_are_commented_out(site_model, path):
    assert site_model(with_(path, None)) == site_model(SITE)


@pytest.mark.parametrize(
    ("path", "value", "cause"),
    [
        ("fencing", None, "cmha:fencing: is empty, but must be a mapping"),
        ("pairs:cms:fencing:sbd", None, "sbd: is empty, but must be a mapping"),
        ("port", "07180", "is '07180', but must be a number from 1 to 65535"),
        ("port", "2m", "must be a number"),
        ("timeouts:online", "500ms", "must be a number"),
        ("corosync:totem:window_size", "5s", "must be a number"),
        ("start_on_boot", True, "must be never, after_clean_shutdown or always"),
        (
            "pacemaker:primitives:vip",
            {"agent": "ocf:heartbeat:IPaddr2"},
            "^pillar cmha:pacemaker:primitives:vip: has no params:ip; ",
        ),
        ("service", "sshd ", "sshd can't be the service of a pair"),
        (
            f"{NODE}:address",
            "10.1.0.11/24",
            "is '10.1.0.11/24', but .*; remove the / and the prefix length$",
        ),
        (f"{NODE}:address", "10.1.0.11:5405", "remove the port$"),
        (f"{NODE}:address", "10.1.0.011", "remove the leading zeros"),
        (f"{NODE}:address", "10.1.0.11\xa0", "is a no-break space"),
        (NODE, {"nodeid:\xa01": None}, "nodeid: has a no-break space after its colon"),
        ("\u200balerts", True, "is a zero width space"),
    ],
)
def test_what_is_refused_names_its_cause(site_model, path, value, cause):
    with pytest.raises(ValueError, match=cause):
        site_model(with_(path, value))


def test_an_address_resource_of_the_site_may_get_its_address_at_each_pair(site_model):
    pillar = with_("pacemaker:primitives:vip", {"agent": "ocf:heartbeat:IPaddr2"})
    for number, pair in enumerate(pillar["pairs"].values()):
        pair["pacemaker"] = {"primitives": {"vip": {"params": {"ip": f"192.0.2.5{number}"}}}}
    assert all("vip" in pair["pacemaker"]["primitives"] for pair in site_model(pillar)["pairs"])


def test_a_pillar_that_is_right_stays_as_it_is(pure):
    pillar = yaml.safe_load(recipes.example())["cmha"]
    pillar.update(agent_processes="^A=b ", fencing={**IPMI, "params": {"password": " 1 "}})
    pillar["pacemaker"] = {"primitives": {"x": {"params": {"a": " 1 "}, "description": "b "}}}
    assert pure("pillar.spelling").normalize(pillar) == pillar


def test_the_secrets_of_a_role_are_found_however_it_is_spelt(cmha_site, load_file):
    key = bytes(range(256))
    pillar = with_("pairs:cms:role", "Server")
    pillar["pairs"]["cms"]["corosync"] = None
    pillar["roles"] = {
        "server": {"fencing": IPMI, "corosync": {"authkey": base64.b64encode(key).decode()}}
    }
    assert cmha_site.authkey(pillar, "cms1") == key
    fencing = load_file("host/fencing/cmha_fencing.py")
    fencing.__pillar__, fencing.__grains__ = {"cmha": pillar}, {"id": "cms1"}
    assert PASSWORD in str(fencing._passwords())
