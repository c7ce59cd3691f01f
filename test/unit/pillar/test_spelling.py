"""Pillar as people and other systems write it."""

import base64
import copy

import pytest
import yaml
from pillars import IPMI, PASSWORD, SITE, with_

NODE = "pairs:cms:nodes:cms1"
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
        ("pairs:cms:role", "Server", "server"),
        ("corosync:totem:transport", "UDPU", "udpu"),
        ("corosync:quorum:two_node", "1", 1),
        ("corosync:logging:debug", "true", "on"),
        ("preflight:ignore", "clock", ["clock"]),
        ("preflight:ignore", ["Clock ", "other sites"], ["clock", "other sites"]),
        ("pacemaker:purge", "false", False),
        ("pacemaker:purge", "locations", ["locations"]),
        ("pacemaker:absent:primitives", "old", ["old"]),
        ("pacemaker:absent:node_attributes:cms1", "rack", ["rack"]),
        ("pacemaker:primitives:x", "ocf:heartbeat:Dummy ", "ocf:heartbeat:Dummy"),
        ("pairs:cms:pacemaker:groups:g", "cloudera-scm-server", ["cloudera-scm-server"]),
        ("pairs:cms:fencing:sbd:SBD_DEVICE", ";".join(DISKS), DISKS),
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
        ("fencing", None, "cmha:fencing: should be a mapping, is empty"),
        ("pairs:cms:fencing:sbd", None, "sbd: should be a mapping, is empty"),
        ("port", "07180", "should be a number from 1 to 65535, is '07180'"),
        ("port", "2m", "should be a number"),
        ("timeouts:online", "500ms", "should be a number"),
        ("service", "sshd ", "sshd is no service for a pair"),
        (
            f"{NODE}:address",
            "10.1.0.11/24",
            "is '10.1.0.11/24'; leave out the prefix length, from the / on$",
        ),
        (f"{NODE}:address", "10.1.0.11:5405", "leave out the port$"),
        (f"{NODE}:address", "10.1.0.011", "leave out the zeros in front"),
        (f"{NODE}:address", "10.1.0.11\xa0", "is a no-break space"),
        (NODE, {"nodeid:\xa01": None}, "nodeid: has a no-break space after its colon"),
        ("\u200balerts", True, "is a zero width space"),
    ],
)
def test_what_is_refused_names_its_cause(site_model, path, value, cause):
    with pytest.raises(ValueError, match=cause):
        site_model(with_(path, value))


def test_an_address_resource_without_an_address_shares_none(site_model):
    pillar = with_("pacemaker:primitives:vip", {"agent": "ocf:heartbeat:IPaddr2"})
    assert all("vip" in pair["pacemaker"]["primitives"] for pair in site_model(pillar)["pairs"])


def test_a_pillar_that_is_right_stays_as_it_is(pure, formula):
    pillar = yaml.safe_load((formula / "pillar.example").read_text())["cmha"]
    pillar.update(agent_processes="^A=b ", fencing={**IPMI, "params": {"password": " 1 "}})
    assert pure("pillar.spelling").normalize(pillar) == pillar


def test_the_secrets_of_a_role_are_found_however_it_is_spelt(cmha_site, load_file):
    key = bytes(range(256))
    pillar = with_("pairs:cms:role", "Server")
    pillar["pairs"]["cms"]["corosync"] = None
    pillar["roles"] = {
        "server": {"fencing": IPMI, "corosync": {"authkey": base64.b64encode(key).decode()}}
    }
    assert cmha_site.authkey(pillar, "cms1") == key
    fencing = load_file("_modules/cmha_fencing.py")
    fencing.__pillar__, fencing.__grains__ = {"cmha": pillar}, {"id": "cms1"}
    assert PASSWORD in str(fencing._passwords())
