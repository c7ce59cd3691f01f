"""What could keep a resource from a node, and the CIB without it. Which of it does, the scheduler says."""

import time
from xml.etree import ElementTree

import pytest
from cib_texts import meta, params, primitive, property_set, xml


@pytest.fixture
def rooms(pure):
    return pure("checks.obstacles")


@pytest.fixture
def cases(pure):
    return pure("checks.scenarios")


def pair(name, value):
    return f'<nvpair id="{name}" name="{name}" value="{value}"/>'


def node(number, lasting=""):
    attributes = f'<instance_attributes id="n{number}">{lasting}</instance_attributes>'
    return f'<node id="{number}" uname="cms{number}">{attributes}</node>'


def state(number, passing="", history=""):
    return (
        f'<node_state id="{number}" uname="cms{number}" in_ccm="true" crmd="online" join="member">'
        f'<transient_attributes id="{number}"><instance_attributes id="s{number}">{passing}'
        f"</instance_attributes></transient_attributes>"
        f"<lrm><lrm_resources>{history}</lrm_resources></lrm></node_state>"
    )


def lines(rooms, text):
    """Those that somebody has made; the cluster's defaults are in each list."""
    return [each.line for each in rooms.obstacles(text, "cms2", "cms1") if not each.unset]


def with_status(text, *states):
    return text.replace("<status/>", f"<status>{''.join(states)}</status>")


FAILED = '<lrm_resource id="vip"><lrm_rsc_op id="o" operation="start" rc-code="{}"/></lrm_resource>'

CASES = {
    "a failure": (
        with_status(xml(), state(2, pair("fail-count-vip#start_0", "INFINITY"), FAILED.format(1))),
        "vip has failed on cms2 (fail count INFINITY); fix the cause, then run crm_resource --cleanup "
        "--resource vip",
    ),
    "a meta attribute": (
        xml(resources=primitive(content=meta("m", target_role="Stopped"))),
        "vip has the meta attribute target-role=Stopped; "
        "crm_resource --resource vip --meta --delete-parameter target-role",
    ),
    "one of a template, which is no resource": (
        xml(
            resources=f'<template id="t" class="lsb" type="x">{meta("m", target_role="Stopped")}</template>'
        ),
        "t has the meta attribute target-role=Stopped; "
        "cibadmin --delete --xml-text '<nvpair id=\"m-target_role\"/>'",
    ),
    "an attribute of the node": (
        xml(nodes=node(1) + node(2, pair("standby", "on"))),
        "cms2 has the attribute standby=on; "
        "crm_attribute --node cms2 --name 'standby' --lifetime forever --delete",
    ),
    "one until it boots": (
        with_status(xml(), state(2, pair("#health-disk", "red"))),
        "cms2 has the attribute #health-disk=red; fix the condition that #health-disk reports on that node",
    ),
    "maintenance of the one that dies": (
        xml(nodes=node(1, pair("maintenance", "true") + pair("rack", "7")) + node(2)),
        "cms1 has the attribute maintenance=true; "
        "crm_attribute --node cms1 --name 'maintenance' --lifetime forever --delete",
    ),
    "a property of the cluster": (
        xml(property_set("p", stop_all_resources="true")),
        "the cluster property stop-all-resources is true; crm_attribute --name stop-all-resources --update "
        "false",
    ),
    "quorum": (
        xml(property_set("p", no_quorum_policy="freeze")),
        "the surviving node would have no quorum, and no-quorum-policy is freeze",
    ),
    "a constraint": (
        xml(constraints='<rsc_location id="l" rsc="vip" node="cms2" score="-INFINITY"/>'),
        "the constraint l prevents the start: location (vip cms2 -INFINITY); cibadmin --delete --xml-text "
        "'<rsc_location id=\"l\"/>'",
    ),
}


@pytest.mark.parametrize(("text", "line"), CASES.values(), ids=CASES)
def test_what_is_in_the_way_and_what_to_do(rooms, text, line):
    assert lines(rooms, text) == [line]
    found = rooms.obstacles(text, "cms2", "cms1")
    # a property isn't gone then: it has the value that keeps nothing from anywhere
    assert [each for each in lines(rooms, rooms.without(text, found)) if each == line] == []


@pytest.mark.parametrize(
    "text",
    [
        xml(),
        xml(nodes=node(1, pair("rack", "7")) + node(2)),
        xml(property_set("p", cluster_name="cm")),
        xml(resources=primitive(content=params("p", ip="10.0.0.9") + meta("m", priority="5"))),
        with_status(xml(), state(1, pair("fail-count-vip#start_0", "3")), state(2)),
        with_status(xml(), state(2, history=FAILED.format(7))),
    ],
)
def test_what_keeps_nothing_from_a_node(rooms, text):
    assert lines(rooms, text) == []


def test_defaults_that_nobody_has_set_can_be_taken_away_too(rooms):
    found = {each.unset[0]: each for each in rooms.obstacles(xml(), "cms2", "cms1")}
    assert set(found) == {"no-quorum-policy", "stonith-enabled"}
    harmless = rooms.without(xml(), found.values())
    values = {
        each.get("name"): each.get("value")
        for each in ElementTree.fromstring(harmless).iter("nvpair")
    }
    assert values == {"no-quorum-policy": "ignore", "stonith-enabled": "false"}


@pytest.mark.parametrize(
    ("needed", "found"),
    [
        (["d"], ["d"]),
        (["b", "g"], ["b", "g"]),
        (["a", "b", "c", "d", "e", "f", "g", "h"], ["a", "b", "c", "d", "e", "f", "g", "h"]),
        (["nothing of these"], None),
    ],
)
def test_the_fewest_that_have_to_go_together(rooms, needed, found):
    search = rooms.search(list("abcdefgh"))
    asked = 0
    while search.part is not None:
        search.tell(set(needed) <= set(search.part))
        asked += 1
    assert search.found == found
    assert asked <= 1 + 2 * 3 * len(needed)


def test_what_refers_to_an_element_has_a_copy_of_its_own(cases):
    shared = meta("shared", target_role="Stopped")
    text = xml(
        resources=primitive(content=shared)
        + primitive("two", '<meta_attributes id-ref="shared"/>'),
        rest='<acls><acl_role id="r"><acl_permission id="q" kind="read" reference="vip"/></acl_role></acls>',
    )
    own = ElementTree.fromstring(cases.resolved(text))
    assert own.find(".//primitive[@id='two']//nvpair").get("value") == "Stopped"
    ids = [each.get("id") for each in own.iter() if each.get("id")]
    assert len(ids) == len(set(ids))
    assert own.find("configuration/acls") is None


def test_the_cib_of_those_who_are_left(cases):
    text = with_status(xml(), state(1, pair("standby", "on")), state(2, pair("standby", "on")))
    left = ElementTree.fromstring(cases.without_node(text, "1", "2", quorate=False))
    assert (left.get("have-quorum"), left.get("dc-uuid")) == ("0", "2")
    gone, there = left.findall("status/node_state")
    assert (gone.get("in_ccm"), gone.get("crmd"), gone.get("join")) == ("false", "offline", "down")
    assert gone.find(".//nvpair") is None
    assert (there.get("crmd"), there.find(".//nvpair").get("name")) == ("online", "standby")


def test_a_resource_is_held_as_by_a_move_and_released(cases):
    mine = '<rsc_location id="mine" rsc="vip" node="cms1" score="5"/>'
    earlier = '<rsc_location id="cli-prefer-vip" rsc="vip" node="cms1" score="INFINITY"/>'
    other = earlier.replace("vip", "cm")
    held = cases.held(xml(constraints=mine + earlier + other), "vip", "cms2")
    constraints = ElementTree.fromstring(held).findall(".//rsc_location")
    assert [(each.get("id"), each.get("node")) for each in constraints] == [
        ("mine", "cms1"),
        ("cli-prefer-cm", "cms1"),
        ("cmha-held", "cms2"),
    ]
    released = ElementTree.fromstring(cases.released(held)).findall(".//rsc_location")
    assert [each.get("id") for each in released] == ["mine", "cli-prefer-cm"]


TIED = """<cib><configuration><resources>
  <clone id="nfs-everywhere"><primitive id="nfs"/></clone>
  <group id="g"><primitive id="ip"/><primitive id="arp"/></group>
  <primitive id="cm"/><primitive id="proxy"/><primitive id="backup"/><primitive id="far"/></resources>
  <constraints>
    <rsc_colocation id="c1" rsc="proxy" with-rsc="cm" score="INFINITY"/>
    <rsc_colocation id="c2" rsc="g" with-rsc="proxy" score="INFINITY"/>
    <rsc_colocation id="c3" rsc="far" with-rsc="ip" score="-10"/>
    <rsc_order id="o1" first="nfs-everywhere" then="cm"/>
    <rsc_order id="o2" first="nfs-everywhere" then="backup"/>
  </constraints></configuration></cib>"""


def test_what_belongs_to_a_resource(pure):
    """By a chain, too; what runs everywhere, or keeps away from it, ties nothing to it."""
    assert pure("checks.scenarios").belongs(TIED, "cm") == {"proxy", "ip", "arp", "nfs"}


def test_a_failure_that_ends_by_itself_says_when(rooms):
    """Until then nobody takes over; and nobody has to act."""
    failed = pair("fail-count-vip#start_0", "2") + pair("last-failure-vip#start_0", "1700000000")
    text = with_status(
        xml(resources=primitive(content=meta("m", failure_timeout="15min"))), state(2, failed)
    )
    end = time.strftime("%Y-%m-%d %H:%M:%S UTC", time.gmtime(1_700_000_000 + 900))
    (line,) = lines(rooms, text)
    assert line.startswith(
        f"vip has failed on cms2 (fail count 2), and that failure expires at {end} (failure-timeout); fix "
        "the cause"
    )
