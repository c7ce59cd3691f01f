"""Every section of the CIB: what is compared, what a change and a purge leave."""

import copy

import pytest
from cib_texts import empty
from everything import EVERYTHING


def changed(keys, value):
    """What is declared, with one thing in it different."""
    declared = copy.deepcopy(EVERYTHING)
    inner = declared
    for key in keys[:-1]:
        inner = inner[key]
    inner[keys[-1]] = value
    return declared


def test_everything_arrives_and_is_equal_then(cib, full):
    difference = cib.difference(full, EVERYTHING)
    assert (difference["changes"], difference["xml"]) == ({}, None)


def test_what_is_exported_is_equal_and_makes_the_same_anew(cib, full):
    exported = cib.export(full, secrets=True)
    assert cib.difference(full, exported, purge=True)["changes"] == {}
    anew = cib.difference(empty(cib), exported)["xml"]
    assert cib.model(anew) == cib.model(full)


def test_an_export_masks_secrets_unless_asked(cib, full):
    assert "hunter2" not in str(cib.export(full))
    assert "hunter2" in str(cib.export(full, secrets=True))


def test_nothing_declared_changes_nothing(cib, full):
    assert cib.difference(full, {})["xml"] is None


def test_all_of_it_can_be_declared_absent(cib, full):
    absent = {key: list(each) for key, each in EVERYTHING.items() if not key.startswith("node_")}
    absent["node_attributes"] = {"cms1": ["rack", "room"]}
    absent["node_utilization"] = {"cms1": ["cpu"], "cms2": ["cpu"]}
    absent["node_attributes_sets"] = {"cms2": ["away"]}
    absent["node_utilization_sets"] = {"cms1": ["busy"]}
    absent["node_descriptions"], absent["node_scores"] = ["cms1"], ["cms2"]
    gone = cib.difference(full, {}, absent)["xml"]
    assert not any(cib.model(gone).values())


def test_all_of_it_can_be_purged(cib, full):
    difference = cib.difference(full, {}, purge=True)
    assert not any(cib.model(difference["xml"]).values())
    assert set(EVERYTHING["primitives"]) <= set(difference["purged_resources"])


@pytest.mark.parametrize(
    ("keys", "value", "path", "old"),
    [
        (["properties", "no-quorum-policy"], "ignore", None, "stop"),
        (["node_attributes", "cms1", "rack"], "b", None, "a"),
        (["node_utilization", "cms2", "cpu"], 9, None, "8"),
        (
            ["templates", "dummy-template", "agent"],
            "ocf:heartbeat:Dummy",
            None,
            "ocf:pacemaker:Dummy",
        ),
        (["primitives", "vip", "utilization", "cpu"], 2, None, "1"),
        (
            ["primitives", "vip", "description"],
            "another",
            None,
            "the address of <Cloudera> & 'Manager'",
        ),
        (["groups", "cloudera"], ["cm", "vip"], ["groups", "cloudera", "members"], ["vip", "cm"]),
        (["clones", "db-pair", "meta", "promoted-max"], 2, None, "1"),
        (["bundles", "web-bundle", "docker", "replicas"], 5, None, "3"),
        (["bundles", "web-bundle", "network", "ip-range-start"], "10.0.0.9", None, "10.0.0.100"),
        (
            ["bundles", "web-bundle", "network", "port-mappings", "httpd-port", "port"],
            81,
            None,
            "80",
        ),
        (["locations", "cloudera-likes-cms1", "score"], 60, None, "50"),
        (["locations", "dummies-stay-away", "resource-discovery"], "exclusive", None, "never"),
        (["colocations", "lonely-with-cloudera", "influence"], True, None, "false"),
        (["orders", "db-then-cloudera", "kind"], "Optional", None, "Mandatory"),
        (["tickets", "cloudera-needs-ticket", "loss-policy"], "fence", None, "stop"),
        (["fencing_levels", "by-pattern", "target-pattern"], "cms.*", None, "mgmt.*"),
        (
            ["acl_users", "alice"],
            ["watcher"],
            ["acl_users", "alice", "roles"],
            ["watcher", "operator"],
        ),
        (["alerts", "snmp", "select"], ["nodes"], None, {"nodes": "true", "fencing": "true"}),
        (
            ["alerts", "snmp", "recipients", "snmp-one"],
            "10.0.0.9",
            ["alerts", "snmp", "recipients", "snmp-one", "value"],
            "10.0.0.50",
        ),
        (
            ["tags", "everything-of-cm"],
            ["cloudera"],
            ["tags", "everything-of-cm", "references"],
            ["cloudera", "db-with-cloudera"],
        ),
    ],
)
def test_one_change_is_one_change(cib, full, keys, value, path, old):  # noqa: PLR0917
    declared = changed(keys, value)
    difference = cib.difference(full, declared)
    assert list(difference["changes"]) == [":".join(path or keys)]
    (change,) = difference["changes"].values()
    assert change["old"] == old
    assert cib.difference(difference["xml"], declared)["changes"] == {}
    back = cib.difference(difference["xml"], EVERYTHING)
    assert list(back["changes"]) == list(difference["changes"])


@pytest.mark.parametrize(
    "declared",
    [
        {
            "primitives": {"cm": "lsb:cm", "ip": "lsb:ip"},
            "colocations": {"c": {"rsc": "cm", "with-rsc": "ip", "lifetime": []}},
        },
        {"alerts": {"a": {"path": "/bin/true", "select": []}}},
        {"alerts": {"a": {"path": "/bin/true", "select": {"nodes": False}}}},
        {"acl_roles": {"r": []}},
        {"acl_users": {"u": []}},
        {
            "primitives": {
                "cm": {"agent": "lsb:cm", "operations": {}, "meta": {}, "params_sets": {}}
            }
        },
    ],
)
def test_an_empty_list_is_put_once(cib, declared):
    """It is written as nothing, or as an empty element: either way the next time nothing differs."""
    first = cib.difference(cib.empty(), declared)
    assert cib.difference(first["xml"], declared)["changes"] == {}


def test_a_purge_takes_what_isnt_declared_and_nothing_else(cib, full):
    rest = copy.deepcopy(EVERYTHING)
    del rest["primitives"]["lonely"]
    del rest["primitives"]["vip"]["operations"]["start"]
    del rest["alerts"]["snmp"]["recipients"]["snmp-one"]
    del rest["node_attributes"]["cms1"]["room"]
    for key, identifier in (
        ("locations", "by-day"),
        ("locations", "both-on-cms2"),
        ("colocations", "lonely-with-cloudera"),
        ("colocations", "set-of-three"),
        ("orders", "ping-then-rest"),
        ("tickets", "others-need-ticket"),
    ):
        del rest[key][identifier]
    difference = cib.difference(full, rest, purge=True)
    assert set(difference["changes"]) == {
        "primitives:lonely", "primitives:vip:operations:start", "node_attributes:cms1:room",
        "alerts:snmp:recipients:snmp-one", "locations:by-day", "locations:both-on-cms2",
        "colocations:lonely-with-cloudera", "colocations:set-of-three", "orders:ping-then-rest",
        "tickets:others-need-ticket",
    }  # fmt: skip
    assert difference["purged_resources"] == ["lonely"]
    assert cib.difference(difference["xml"], rest, purge=True)["xml"] is None


def test_what_agents_and_people_set_for_a_while_is_neither_exported_nor_purged(cib, full):
    """Declared anew after the next failover, it would say that the old half has the data."""
    theirs = {
        "properties": {"hana_ha1_site_srHook_B": "SOK", "redis_REPL_INFO": "cms1"},
        "node_attributes": {
            "cms1": {"standby": "off", "pgsql-data-status": "LATEST", "lpa_ha1_lpt": 10}
        },
    }
    used = cib.difference(full, theirs)["xml"]
    assert cib.difference(used, EVERYTHING, purge=True)["xml"] is None
    exported = cib.export(used)
    assert exported["node_attributes"] == cib.export(full)["node_attributes"]
    assert exported["properties"] == cib.export(full)["properties"]


def test_what_agents_call_their_own_on_a_node_is_purged_elsewhere(cib):
    declared = {"primitives": {"a": "ocf:x:y"}}
    there = {"primitives": {"a": {"agent": "ocf:x:y", "params": {"master-ip": "192.0.2.1"}}}}
    before = cib.difference(cib.empty(), there)["xml"]
    changes = cib.difference(before, declared, purge=["primitives"])["changes"]
    assert list(changes) == ["primitives:a:params:master-ip"]


GROUP = {"groups": {"g": {"members": ["a", "b"]}}, "primitives": {"a": "ocf:x:y", "b": "ocf:x:y"}}


def test_a_purge_of_primitives_leaves_those_that_a_group_holds(cib):
    there = cib.difference(cib.empty(), GROUP)["xml"]
    declared = {**GROUP, "primitives": {"a": "ocf:x:y"}}
    assert cib.difference(there, declared, purge=["primitives"])["xml"] is None
    assert cib.difference(there, declared)["xml"] is None
    without = cib.difference(there, {}, purge=["primitives", "groups"])
    assert sorted(without["purged_resources"]) == ["a", "b", "g"]


def test_a_fence_device_that_is_absent_leaves_its_level(cib):
    """One that named what isn't there would fence nobody; one with less might leave a power supply on."""
    fences = dict.fromkeys(("ipmi", "pdu1", "pdu2"), "stonith:fence_x")
    levels = {
        "l1": {"target": "cms1", "index": 1, "devices": ["ipmi"]},
        "l2": {"target": "cms1", "index": 2, "devices": ["pdu1", "pdu2"]},
    }
    nodes = cib.empty().replace("<nodes/>", '<nodes><node id="1" uname="cms1"/></nodes>')
    there = cib.difference(nodes, {"primitives": fences, "fencing_levels": levels})["xml"]
    after = cib.difference(there, {}, {"primitives": ["ipmi"]})["xml"]
    assert list(cib.model(after)["fencing_levels"]) == ["l2"]
    with pytest.raises(ValueError, match="fencing_levels:l2:devices: pdu1 is listed under absent"):
        cib.difference(there, {}, {"primitives": ["pdu1"]})
    less = {"fencing_levels": {"l2": {**levels["l2"], "devices": ["pdu2"]}}}
    after = cib.difference(there, less, {"primitives": ["pdu1"]})["xml"]
    assert cib.model(after)["fencing_levels"]["l2"]["devices"] == "pdu2"


def test_an_operation_with_an_on_fail_that_is_not_for_it_is_exported_without(cib):
    there = cib.difference(
        cib.empty(),
        {"primitives": {"a": {"agent": "ocf:x:y", "operations": {"stop": {"timeout": 600}}}}},
    )["xml"].replace('timeout="600"', 'timeout="600" on-fail="stop"')
    exported = cib.export(there)
    assert exported["primitives"]["a"]["operations"] == {
        "stop": {"interval": "0s", "timeout": "600"}
    }
    assert any("stop:on-fail" in line for line in exported["left_out"])


def test_what_a_resource_has_from_its_group(cib):
    declared = {**GROUP, "groups": {"g": {"members": ["a", "b"], "params": {"ip": "192.0.2.1"}}}}
    there = cib.difference(cib.empty(), declared)["xml"]
    assert cib.inherited(there) == {"a": {"ip"}, "b": {"ip"}}


def test_a_purge_of_one_section_leaves_the_others(cib, full):
    difference = cib.difference(full, {}, purge=["tags"])
    assert list(difference["changes"]) == ["tags:everything-of-cm"]


def test_a_purge_leaves_what_is_pacemakers_and_the_administrators(cib, full):
    theirs = {
        "properties": {"dc-version": "2.1.5", "cluster-infrastructure": "corosync", "have-watchdog": False},
        "primitives": {"lonely": {"agent": "ocf:pacemaker:Dummy", "meta": {"is-managed": False}}},
        "locations": {"cli-prefer-lonely": {"rsc": "lonely", "node": "cms1", "score": "INFINITY"}},
    }  # fmt: skip
    used = cib.difference(full, theirs)["xml"]
    assert cib.difference(used, EVERYTHING, purge=True)["xml"] is None
    assert "cli-prefer-lonely" not in cib.export(used)["locations"]
    assert "dc-version" not in cib.export(used)["properties"]
