"""Resources, constraints, levels, roles, alerts: what one consists of, and where it stands."""

from xml.etree import ElementTree

import pytest
from cib_texts import applied, declared_vip, empty, params, primitive, xml
from everything import EVERYTHING


def test_a_primitive_in_a_clone_of_a_group_is_found(cib):
    before = xml(resources=f'<clone id="c"><group id="g">{primitive()}</group></clone>')
    after = applied(cib, before, declared_vip(params={"ip": "10.0.0.9"}))
    assert (
        ElementTree.fromstring(after).find(".//clone/group/primitive/instance_attributes")
        is not None
    )


def test_another_agent(cib):
    before = xml(resources=primitive(content=params("p", ip="10.0.0.9")))
    declared = {"primitives": {"vip": "systemd:vip@1"}}
    assert cib.difference(before, declared)["changes"] == {
        "primitives:vip:agent": {"old": "ocf:heartbeat:IPaddr2", "new": "systemd:vip@1"}
    }
    changed = ElementTree.fromstring(applied(cib, before, declared)).find(".//primitive")
    assert changed.attrib == {"id": "vip", "class": "systemd", "type": "vip@1"}


def test_an_id_that_something_else_has(cib):
    before = xml(resources=f'<group id="g">{primitive("inner")}</group>')
    with pytest.raises(
        ValueError, match="^primitives:g: this id is already used by a group element in the CIB"
    ):
        cib.difference(before, {"primitives": {"g": "lsb:x"}})
    with pytest.raises(ValueError, match="^primitives:g: is a group, not a primitive"):
        cib.difference(before, {}, {"primitives": ["g"]})


def test_a_primitive_has_what_its_template_says(cib):
    xml = """<cib><configuration><crm_config/><nodes/><constraints/><resources>
      <template id="t" class="lsb" type="cm"><instance_attributes id="a"><nvpair id="a1" name="x" value="t"/>
        <nvpair id="a2" name="y" value="t"/></instance_attributes>
        <operations><op id="o1" name="monitor" interval="30s"/><op id="o2" name="monitor" interval="10s"
          enabled="false"/><op id="o3" name="stop" interval="0" timeout="9s"/></operations></template>
      <primitive id="cm" template="t"><instance_attributes id="b"><nvpair id="b1" name="x" value="own"/>
        </instance_attributes><operations><op id="o4" name="monitor" interval="30000ms" timeout="7s"/>
        <op id="o5" name="monitor" interval="5s" role="Stopped"/></operations></primitive>
      <primitive id="lost" template="nosuch"/>
    </resources></configuration></cib>"""
    found = cib.primitive(xml, "cm")
    assert (found["agent"], found["params"]) == ("lsb:cm", {"x": "own", "y": "t"})
    monitors = [(each["interval"], each.get("timeout")) for each in found["operations"]["monitor"]]
    assert monitors == [("30000ms", "7s"), ("5s", None), ("10s", None)]
    assert cib.monitored_every(found["operations"]) == 30
    assert (cib.agent(xml, "cm"), cib.agent(xml, "lost"), cib.agent(xml, "no")) == (
        "lsb:cm",
        "@nosuch",
        None,
    )


@pytest.mark.parametrize(
    ("more", "every"),
    [
        ({}, 30),
        ({"enabled": "false"}, None),
        ({"on-fail": "restart"}, 30),
        ({"on-fail": "block"}, None),
    ],
)
def test_how_often_a_resource_is_looked_after(cib, more, every):
    assert cib.monitored_every({"monitor": {"interval": "30s", **more}}) == every
    assert cib.monitored_every({"monitor": {"interval": "30s"}}, more) == every


def test_a_primitive_moves_into_a_group_and_out_again(cib, full):
    into = {"groups": {"cloudera": ["vip", "lonely", "cm"]}}
    after = cib.difference(full, into)["xml"]
    assert cib.model(after)["groups"]["cloudera"]["members"] == ["vip", "lonely", "cm"]
    back = cib.difference(after, EVERYTHING)["xml"]
    resources = ElementTree.fromstring(back).find("configuration/resources")
    assert "lonely" in [each.get("id") for each in resources]


def test_a_clone_around_a_group(cib, full):
    after = cib.difference(full, {"clones": {"of-group": "cloudera"}})["xml"]
    assert cib.model(after)["clones"]["of-group"]["resource"] == "cloudera"
    # the group's constraints still name it, and it can come out again
    out = cib.difference(after, {}, {"clones": ["of-group"]})["xml"]
    assert cib.model(out) == cib.model(full)


def test_a_group_that_would_be_left_empty_is_refused(cib, full):
    stolen = {"groups": {"other": ["vip", "cm"]}}
    with pytest.raises(ValueError, match="^groups:cloudera: would be left without any resource"):
        cib.difference(full, stolen)
    after = cib.difference(full, stolen, {"groups": ["cloudera"]})["xml"]
    assert cib.model(after)["groups"]["other"]["members"] == ["vip", "cm"]


def test_an_absent_group_leaves_its_members(cib, full):
    after = cib.difference(full, {}, {"groups": ["cloudera"]})["xml"]
    assert {"vip", "cm"} <= set(cib.model(after)["primitives"])
    assert "cloudera-likes-cms1" not in cib.model(after)["locations"]


def test_a_bundle_of_any_number_of_containers(cib):
    """Their names are nodes; nobody counts them out."""
    bundle = '<bundle id="web"><podman image="x" replicas="{}"/></bundle>'
    for number in ("100000000000", "9" * 5000, "-1", "x"):
        text = empty(cib).replace("<resources/>", f"<resources>{bundle.format(number)}</resources>")
        assert cib.difference(text, {"properties": {"x-y": 1}, "allow_unknown": ["x-y"]})["changes"]


@pytest.mark.parametrize(
    ("declared", "message"),
    [
        ({"groups": {"g": []}}, "groups:g:members: is empty"),
        (
            {"groups": {"g": ["nosuch"]}},
            "groups:g:members: nosuch doesn't exist, but must be a primitive",
        ),
        ({"groups": {"g": ["vip", "vip"]}}, "groups:g:members:1: vip is listed twice"),
        ({"groups": {"g": ["cloudera"]}}, "cloudera is a group, but must be a primitive"),
        ({"groups": {"g": {"meta": {}}}}, "groups:g: has no members"),
        (
            {"groups": {"vip": ["cm"]}},
            "groups:vip: this id is already used by a primitive element in the CIB",
        ),
        (
            {"clones": {"c": {"resources": "vip"}}},
            "clones:c:resources: unknown key; did you mean resource",
        ),
        ({"bundles": {"b": {"network": {}}}}, "bundles:b: needs docker or podman or rkt"),
        (
            {"bundles": {"web-bundle": {"docker": {"replicas": "many"}}}},
            "bundles:web-bundle:docker:replicas: is 'many', but must be a whole number",
        ),
        ({"locations": {"l": {"rsc": "vip", "score": 1}}}, "locations:l: needs node or rules"),
        ({"locations": {"l": {"node": "cms1", "score": 1}}}, "needs rsc or rsc-pattern or sets"),
        (
            {"locations": {"l": {"rsc": "vip", "node": "cms1", "score": "high"}}},
            "locations:l:score: is 'high', but must be a number, INFINITY or -INFINITY",
        ),
        (
            {"colocations": {"c": {"rsc": "vip", "score": 1}}},
            "colocations:c: needs with-rsc or sets",
        ),
        (
            {"orders": {"o": {"first": "vip", "then": "cm", "kind": "Mandatry"}}},
            "is 'Mandatry', but must be one of Mandatory, Optional, Serialize; did you mean Mandatory",
        ),
        ({"tickets": {"t": {"rsc": "vip"}}}, "tickets:t: has no ticket"),
        ({"tickets": {"t": {"rsc": "vip", "ticket": " "}}}, "tickets:t:ticket: is empty"),
        (
            {"locations": {"l": {"rsc-pattern": "(", "node": "cms1", "score": 1}}},
            "locations:l:rsc-pattern: '(' is not a valid regular expression",
        ),
        ({"alerts": {"a": {"path": " "}}}, "alerts:a:path: is empty"),
        (
            {"locations": {"l": {"rsc-pattern": "c{99999999999}", "node": "cms1", "score": 1}}},
            "locations:l:rsc-pattern: 'c{99999999999}' is not a valid regular expression",
        ),
        (
            {"acl_roles": {"r": [{"xpath": "//x"}]}},
            "acl_roles:r:permissions:0: has no kind",
        ),
        (
            {"fencing_levels": {"f": {"index": 1, "target-attribute": "rack", "devices": ["d"]}}},
            "fencing_levels:f: needs target or target-pattern or target-value",
        ),
        (
            {"groups": {"g": ["vip"], "h": ["vip"]}},
            "groups:h:members: vip is already in groups:g, and a resource can be in only one group, clone "
            "or bundle",
        ),
        (
            {"groups": {"g": ["vip"]}, "clones": {"c": "vip"}},
            "clones:c:resource: vip is already in groups:g",
        ),
        (
            {"fencing_levels": {"f": {"index": 1, "devices": []}}},
            "fencing_levels:f:devices: is empty",
        ),
        (
            {"fencing_levels": {"f": {"index": 10, "target": "cms1", "devices": ["d"]}}},
            "fencing_levels:f:index: is '10', but must be a number from 1 to 9",
        ),
        (
            {"fencing_levels": {"f": {"index": 1, "target-pattern": "(", "devices": ["d"]}}},
            "fencing_levels:f:target-pattern: '(' is not a valid regular expression: ",
        ),
        (
            {"acl_roles": {"r": ["look at //status"]}},
            "acl_roles:r:permissions:0: must be KIND xpath XPATH",
        ),
        (
            {"alerts": {"a": {"path": "/bin/true", "select": ["noods"]}}},
            "alerts:a:select:noods: unknown kind of event; did you mean nodes",
        ),
        (
            {"alerts": {"a": {"path": "/bin/true", "recipients": {"r": {"meta": {}}}}}},
            "alerts:a:recipients:r: has no value",
        ),
        (
            {"node_attributes": {"cms9": {"a": 1}}},
            "the cluster has no node cms9 (its nodes: cms1, cms2)",
        ),
    ],
)
def test_bad_declarations_name_their_path(cib, full, declared, message):
    with pytest.raises(ValueError) as refused:
        cib.difference(full, declared)
    assert message in str(refused.value)
