"""A pillar with several mistakes: each is named, and nothing that follows from one."""

import copy
import itertools

import pytest
from pillars import ALL, IPMI, PASSWORD, SITE

from _cmha.checks import host_findings
from _cmha.master import client
from _cmha.pillar import corosync_settings
from _cmha.util.host_fault import HostFaultError

SERVER = "pairs:cms:pacemaker:primitives:cloudera-scm-server"
FENCING = {**IPMI, "nodes": {node: {"ip": f"198.51.100.{n}"} for n, node in enumerate(ALL, 1)}}
INDEPENDENT = {
    "colour": "blue",
    "corosync:totem:tokn": 5000,
    "pacemaker:properties:no-quorum-polcy": "stop",
    "pacemaker:properties:maintenance-mode": True,
    "pacemaker:rsc_defaults:resource-stickiness": "much",
    "pairs:cms:cluster_name": "a b",
    "pairs:cms:nodes:cms1:address": "192.0.2.11/24",
    "pairs:cms:nodes:cms2:nodeid": 1,
    "pairs:cms:pacemaker:primitives:vip:agent": "no such",
    "pairs:cms:pacemaker:primitives:disk:agent": "no such",
    f"{SERVER}:meta:requires": "nothing",
    f"{SERVER}:meta:priorty": 1,
    f"{SERVER}:operations:start:timeout": "1s",
    "pairs:mgmt:corosync:quorum:expected_votes": 5,
    "pairs:mgmt:fencing:nodes": PASSWORD,
}


def place_of(pillar, path):
    *parents, key = path.split(":")
    for parent in parents:
        pillar = pillar.setdefault(parent, {})
    return pillar, key


def site_with(values):
    pillar = copy.deepcopy({**SITE, "fencing": FENCING})
    for path, value in values.items():
        place, key = place_of(pillar, path)
        place[key] = copy.deepcopy(value)
    return pillar


@pytest.fixture
def named(site_model):
    def paths(pillar):
        with pytest.raises(ValueError) as error:
            site_model(pillar)
        assert PASSWORD not in str(error.value)
        found = [line.split(": ")[0] for line in str(error.value).splitlines()]
        assert found[0] == f"pillar {error.value.path}"
        return sorted(each.removeprefix("pillar cmha:") for each in found)

    return paths


@pytest.mark.parametrize("count", [1, 2, len(INDEPENDENT)])
def test_each_mistake_is_named_once(named, count):
    for paths in itertools.combinations(sorted(INDEPENDENT), count):
        assert named(site_with({path: INDEPENDENT[path] for path in paths})) == list(paths)


RIGHT = {
    "qnetd": "q",
    "corosync:quorum:device": {"model": "net", "net": {"host": "q", "tie_breaker": 2}},
    "api": {"url": "https://cms", "username": "cmha", "password": PASSWORD},
    "pairs:cms:resource": "cm",
    "pairs:cms:pacemaker:primitives:cm": "lsb:cloudera-scm-server",
    "pairs:cms:nodes:cms2": {"nodeid": 2, "addresses": ["192.0.2.12"]},
}


@pytest.mark.parametrize(
    "path",
    [
        *("site", "pairs", "api:password", "fencing", "fencing:agent", "fencing:nodes"),
        *("corosync", "corosync:quorum:device", "corosync:quorum:device:net:host"),
        *(f"pairs:cms:{key}" for key in ("role", "cluster_name", "nodes", "resource", "pacemaker")),
        *(f"pairs:cms:nodes:{key}" for key in ("cms1:address", "cms2:addresses", "cms2:nodeid")),
    ],
)
def test_nothing_follows_from_a_wrong_value_or_a_misspelt_key(site_model, named, path):
    pillar = site_with(RIGHT)
    assert site_model(pillar)
    assert named(site_with({**RIGHT, path: [[]]})) == [path]
    place, key = place_of(pillar, path)
    place[f"{key}x"] = place.pop(key)
    assert named(pillar) == [f"{path}x"]


@pytest.mark.parametrize(
    ("path", "wrong"),
    [
        ("pairs:cms:nodes:cms2", "pairs:cms:cms2"),
        ("pairs:cms:nodes:cms2:nodeid", "pairs:cms:nodeid"),
        ("pairs:cms:role", "role"),
        ("corosync:quorum", "quorum"),
        ("api:password", "password"),
    ],
)
def test_nothing_follows_from_a_wrong_indentation(named, path, wrong):
    pillar = site_with(RIGHT)
    place, key = place_of(pillar, path)
    place_of(pillar, wrong)[0][key] = place.pop(key)
    assert named(pillar) == [wrong]


def test_a_flood_of_mistakes_is_cut(named):
    assert len(named(site_with({f"x{number}": 1 for number in range(60)}))) == 50


def test_what_only_a_host_finds_reaches_the_master_line_by_line(site_model):
    totem = {"knet_pmtud_interval": 30, "knet_compression_level": 1}
    pair = site_model(site_with({"corosync:totem": totem}))["pairs"][0]
    with pytest.raises(ValueError) as error:
        corosync_settings.for_version(pair, 2)
    fault = HostFaultError.of([each.to_finding() for each in error.value.mistakes])
    found = client._complaint("cms1", "cmha_host.fitness", host_findings.to_failure(fault)).findings
    assert [each.line.split(": ")[1].rpartition(":")[2] for each in found] == list(totem)


@pytest.mark.parametrize(
    ("path", "place"),
    [
        ("pairs:cms:agent_port", "cmha"),
        ("backend", "firewall"),
        ("repository", "crmsh"),
        ("ca_file", "api"),
        ("fencing:password", "api or fencing:params"),
        ("corosync:sched_rr", "corosync:system"),
        ("corosync:start_on_boot", "cmha or pairs:PAIR"),
    ],
)
def test_where_a_key_belongs(site_model, path, place):
    with pytest.raises(ValueError, match=f"it belongs under {place}$"):
        site_model(site_with({path: "x"}))


def test_a_copied_node_gets_no_fence_device(named):
    node = "pairs:cms:nodes:cms2"
    copied = {"nodeid": 1, "address": "192.0.2.11", "name": "cms1"}
    assert named(site_with({node: copied})) == [f"{node}:address", f"{node}:nodeid"]
