"""The CIB as data: what counts as a difference, what the new CIB says, and what others ask of it."""

from xml.etree import ElementTree

import pytest
from cib_texts import (
    GUIDE,
    NOTHING_MORE,
    applied,
    declared_vip,
    op,
    operations,
    params,
    primitive,
    property_set,
    same_as_declared,
    xml,
)

from _cmha.cib import declaration as cib_declared


def test_the_guide_on_an_empty_cib(cib):
    difference = cib.difference(cib.empty(), GUIDE)
    assert difference["changes"] == {
        "properties:no-quorum-policy": {"old": None, "new": "ignore"},
        "properties:stonith-enabled": {"old": None, "new": "false"},
        "rsc_defaults:resource-stickiness": {"old": None, "new": "100"},
        "primitives:cloudera-scm-server": {
            "old": None,
            "new": {"agent": "lsb:cloudera-scm-server", **NOTHING_MORE},
        },
    }
    assert cib.model(difference["xml"]) == {
        **{key: {} for key in cib_declared.sections()},
        "properties": {"no-quorum-policy": "ignore", "stonith-enabled": "false"},
        "rsc_defaults": {"resource-stickiness": "100"},
        "primitives": {"cloudera-scm-server": {"agent": "lsb:cloudera-scm-server", **NOTHING_MORE}},
    }


def test_ids_are_those_that_crmsh_chooses(cib):
    declared = declared_vip(
        params={"ip": "10.0.0.9"},
        meta={"priority": 5},
        operations={"monitor": {"interval": "10s", "depth": 10}, "start": {"timeout": "60s"}},
    )
    after = applied(cib, xml(), {**GUIDE, **declared, "op_defaults": {"timeout": "60s"}})
    ids = {
        element.get("id") for element in ElementTree.fromstring(after).iter() if element.get("id")
    }
    assert ids == {
        "cib-bootstrap-options",
        "cib-bootstrap-options-no-quorum-policy",
        "cib-bootstrap-options-stonith-enabled",
        "rsc-options",
        "rsc-options-resource-stickiness",
        "op-options",
        "op-options-timeout",
        "vip",
        "vip-instance_attributes",
        "vip-instance_attributes-ip",
        "vip-meta_attributes",
        "vip-meta_attributes-priority",
        "vip-monitor-10s",
        "vip-monitor-10s-instance_attributes",
        "vip-monitor-10s-instance_attributes-depth",
        "vip-start-0s",
    }


def test_nothing_declared_nothing_changed(cib):
    assert same_as_declared(cib.difference(xml(resources=primitive()), {}))


def test_absent_values(cib):
    before = xml(property_set("cib-bootstrap-options", a=1, b=2) + property_set("more", a=3))
    assert cib.difference(before, {}, {"properties": ["a"]})["changes"] == {
        "properties:a": {"old": "1", "new": None}
    }
    after = applied(cib, before, {}, {"properties": ["a"]})
    assert cib.model(after)["properties"] == {"b": "2"}
    assert 'id="more"' not in after


def test_absent_is_no_change_where_it_is_absent(cib):
    absent = {"properties": ["a"], "rsc_defaults": ["b"], "op_defaults": ["c"], "primitives": ["d"]}
    assert same_as_declared(cib.difference(xml(), {}, absent))


def test_model_is_declarable(cib):
    before = xml(
        property_set("p", x=1),
        primitive(
            content=params("i", ip="10.0.0.9")
            + operations(op("a", "monitor", "10s"), op("b", "monitor", "30s"))
        ),
    )
    model = cib.model(before)
    assert cib.difference(before, model)["changes"] == {}
    assert cib.model(cib.difference(cib.empty(), model)["xml"]) == model


@pytest.mark.parametrize(
    ("class_", "left"), [("stonith", {"ip": "b"}), ("ocf:x", {"ip": "b", "old": "1"})]
)
def test_a_fence_device_of_another_agent_forgets_what_the_old_one_was_told(cib, class_, left):
    before = {"primitives": {"f": {"agent": f"{class_}:a", "params": {"ip": "a", "old": "1"}}}}
    after = {"primitives": {"f": {"agent": f"{class_}:b", "params": {"ip": "b"}}}}
    there = applied(cib, cib.empty(), before)
    assert cib.model(applied(cib, there, after))["primitives"]["f"]["params"] == left
    # the same agent keeps what somebody else has told it
    after["primitives"]["f"]["agent"] = f"{class_}:a"
    assert "old" in cib.model(applied(cib, there, after))["primitives"]["f"]["params"]


def test_a_thousand_resources_are_no_matter(cib):
    many = {
        f"dummy{number}": {
            "agent": "ocf:pacemaker:Dummy",
            "operations": {"monitor": {"interval": "10s"}},
        }
        for number in range(1000)
    }
    after = applied(cib, cib.empty(), {"primitives": many})
    many["dummy500"]["operations"]["monitor"]["interval"] = "20s"
    assert len(cib.difference(after, {"primitives": many})["changes"]) == 1


LEFT = """
<rsc_location id="cli-prefer-cm" rsc="cm" role="Started" node="cms2" score="INFINITY"/>
<rsc_location id="cli-ban-cm-on-cms1" rsc="cm" role="Started" node="cms1" score="-INFINITY"/>
<rsc_location id="cli-prefer-vip" rsc="vip">
  <rule id="r" score="INFINITY" boolean-op="and">
    <expression id="e" attribute="#uname" operation="eq" value="cms2" type="string"/>
    <date_expression id="d" operation="lt" end="2126-11-24 12:00:00Z"/>
  </rule>
</rsc_location>
<rsc_location id="mine" rsc="cm" node="cms1" score="50"/>
<rsc_colocation id="cli-odd" rsc="cm" with-rsc="vip"/>
"""


def test_move_constraints(cib):
    assert cib.move_constraints(xml(constraints=LEFT)) == [
        {"id": "cli-prefer-cm", "resource": "cm", "node": "cms2"},
        {"id": "cli-ban-cm-on-cms1", "resource": "cm", "node": "cms1"},
        {"id": "cli-prefer-vip", "resource": "vip", "node": "cms2"},
    ]
    assert cib.move_constraints(xml()) == []


@pytest.mark.parametrize(
    ("end", "is_over"),
    [
        ("2026-11-24 12:00:00Z", True),
        ("2026-11-24 12:00:00 +01:00", True),
        ("2026-11-24 12:00:00 -11:30", True),
        ("2126-11-24 12:00:00 -11:30", False),
        ("2026-11-24", False),  # nobody writes it so, and nobody knows
        ("2026-11-54 12:00:00Z", False),
        ("", False),
    ],
)
def test_a_move_with_an_end_leaves_nothing_behind_that_holds(cib, end, is_over):
    left = LEFT.replace("2126-11-24 12:00:00Z", end)
    found = [each["id"] for each in cib.move_constraints(xml(constraints=left))]
    assert ("cli-prefer-vip" not in found) is is_over


def test_what_a_move_left_can_be_planned_away(cib):
    trial = {"locations": {"trial": {"rsc": "cm", "node": "cms2", "score": "INFINITY"}}}
    cm = '<primitive id="cm" class="lsb" type="cm"/>'
    found = xml(resources=cm, constraints=LEFT)
    planned = cib.difference(found, trial, {"locations": ["cli-ban-cm-on-cms1"]})
    assert set(planned["changes"]) == {"locations:trial", "locations:cli-ban-cm-on-cms1"}
    assert set(cib.difference(found, trial, {"locations": []})["changes"]) == {"locations:trial"}


def operation(name, rc, changed, interval=0):
    when = f' last-rc-change="{changed}"' if changed is not None else ""
    return (
        f'<lrm_rsc_op id="cm_{name}_{interval}" operation="{name}" rc-code="{rc}" '
        f'interval="{interval}"{when}/>'
    )


@pytest.mark.parametrize(
    ("operations", "since"),
    [
        ([operation("start", 0, 100), operation("monitor", 0, 130, 30)], 100),
        ([operation("promote", 0, 200), operation("monitor", 0, 130, 30)], 200),
        # found running
        ([operation("monitor", 0, 90)], 90),
        ([operation("monitor", 0, 90), operation("monitor", 0, 120, 30)], 90),
        # a failure is no start
        ([operation("start", 1, 100), operation("monitor", 0, 130, 30)], 130),
        ([operation("start", 1, 100)], None),
        ([operation("monitor", 7, 90)], None),
        ([operation("start", 0, None)], None),
        ([], None),
    ],
)
def test_since(cib, operations, since):
    status = (
        '<status><node_state uname="cms1"><lrm><lrm_resources><lrm_resource id="cm">'
        f"{''.join(operations)}</lrm_resource>"
        f'<lrm_resource id="vip">{operation("start", 0, 1)}</lrm_resource>'
        '</lrm_resources></lrm></node_state><node_state uname="cms2"><lrm><lrm_resources>'
        f'<lrm_resource id="cm">{operation("start", 0, 2)}</lrm_resource>'
        "</lrm_resources></lrm></node_state></status>"
    )
    assert cib.since(xml().replace("<status/>", status), "cm", "cms1") == since
