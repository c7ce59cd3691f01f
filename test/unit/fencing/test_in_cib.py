"""What a CIB says of fencing, and of a cluster without quorum."""

import pytest
from cib_texts import property_set, xml


@pytest.fixture
def fencing(pure):
    return pure("fencing.in_cib")


def said(**properties):
    return xml(property_set("cib-bootstrap-options", **properties))


LEVEL = '<fencing-level id="l{0}" index="{0}" devices="{1}" {2}="{3}"/>'


def topology(*levels, nodes=""):
    found = "".join(LEVEL.format(*each) for each in levels)
    return xml(rest=f"<fencing-topology>{found}</fencing-topology>", nodes=nodes)


@pytest.mark.parametrize(
    ("levels", "found"),
    [
        ([], {}),
        ([("1", "fd,nope", "target", "cms1")], {"1": ["fd", "nope"]}),
        ([("1", "fd", "target", "cms2")], {}),
        ([("1", "fd", "target", "CMS1")], {"1": ["fd"]}),
        ([("2", "fd", "target-pattern", "^cms[13]$")], {"2": ["fd"]}),
        ([("1", "fd", "target-pattern", "[")], {}),
        ([("1", "fd", "target-pattern", "CMS.*")], {}),
        ([("1", "fd", "target-pattern", "cms[[:digit:]]$")], {"1": ["fd"]}),
        # the one by name counts alone, and else the first that fits
        (
            [("2", "fd", "target-pattern", "cms.*"), ("1", "nope", "target", "cms1")],
            {"1": ["nope"]},
        ),
        (
            [("1", "fd", "target-pattern", "cms"), ("1", "no", "target-pattern", "1$")],
            {"1": ["fd"]},
        ),
        ([("1", "nope", "target", "cms1"), ("10", "fd", "target", "cms1")], {"1": ["nope"]}),
        ([("1", "a", "target", "cms1"), ("2", "b", "target", "cms1")], {"1": ["a"], "2": ["b"]}),
    ],
)
def test_the_levels_of_a_topology(fencing, levels, found):
    assert fencing.fencing_levels(topology(*levels), "cms1") == found


def test_a_level_for_nodes_of_an_attribute(fencing):
    node = '<node id="{0}" uname="cms{0}"><instance_attributes id="i{0}">{1}</instance_attributes></node>'
    rack = '<nvpair id="r" name="rack" value="7"/>'
    level = ("1", "fd", 'target-value="7" target-attribute', "rack")
    text = topology(level, nodes=node.format(1, rack) + node.format(2, ""))
    assert fencing.fencing_levels(text, "cms1") == {"1": ["fd"]}
    assert fencing.fencing_levels(text, "cms2") == {}


@pytest.mark.parametrize(
    ("name", "value", "has"),
    [
        ("stonith_watchdog_timeout", "10s", True),
        ("fencing_watchdog_timeout", "-1", True),
        ("stonith_watchdog_timeout", "0", False),
        ("x", "10", False),
    ],
)
def test_a_watchdog_that_fences(fencing, name, value, has):
    assert fencing.has_watchdog(said(have_watchdog="true", **{name: value})) is has
    assert fencing.has_watchdog(said(have_watchdog="false", **{name: value})) is False


@pytest.mark.parametrize(
    ("properties", "on"),
    [({"stonith_enabled": "true"}, True), ({"stonith_enabled": "false"}, False), ({}, True)],
)
def test_whether_fencing_is_on_where_the_tools_do_not_say(fencing, properties, on):
    """Before Pacemaker 1.1.14."""
    assert fencing.fences(said(**properties)) is on


@pytest.mark.parametrize("by_tools", [True, False])
def test_what_the_tools_say_of_fencing_counts(fencing, by_tools):
    assert fencing.fences(said(stonith_enabled=str(not by_tools).lower()), by_tools) is by_tools


@pytest.mark.parametrize(
    ("policy", "goes_on"),
    [(None, False), ("stop", False), ("suicide", False), ("ignore", True), ("freeze", True)],
)
def test_what_is_done_without_quorum(fencing, policy, goes_on):
    properties = {"no_quorum_policy": policy} if policy else {}
    assert fencing.goes_on_without_quorum(said(**properties)) is goes_on


def test_of_two_sets_of_properties_the_first_counts(fencing):
    both = property_set("a", no_quorum_policy="freeze") + property_set("b", no_quorum_policy="stop")
    assert fencing.goes_on_without_quorum(xml(both)) is True


def test_the_agents_of_the_fence_devices(fencing):
    """Also of one that has a template; and of no other resource."""
    text = xml(
        resources='<template id="t" class="stonith" type="fence_sbd"/><primitive id="a" template="t"/>'
        '<primitive id="b" class="stonith" type="fence_ipmilan"/><primitive id="c" class="lsb" type="x"/>'
    )
    assert fencing.agents(text) == ["stonith:fence_sbd", "stonith:fence_ipmilan"]


@pytest.mark.parametrize(
    ("requires", "waits"),
    [(None, True), ("fencing", True), ("quorum", False), ("nothing", False)],
)
def test_who_is_started_before_a_lost_node_is_fenced(fencing, requires, waits):
    """Also where that is said of the template."""
    meta = f'<meta_attributes id="m"><nvpair id="r" name="requires" value="{requires}"/></meta_attributes>'
    text = xml(
        resources=f'<template id="t" class="lsb" type="x">{meta if requires else ""}</template>'
        '<primitive id="cm" template="t"/>'
    )
    assert fencing.waits_for_it(text, "cm") is waits


def test_of_two_sets_of_properties_that_with_pacemakers_own_name_counts(fencing):
    sets = "".join(
        f'<cluster_property_set id="{name}" score="{score}"><nvpair id="{name}-p" name="no-quorum-policy" '
        f'value="{value}"/></cluster_property_set>'
        for name, score, value in (("a", 1, "ignore"), ("b", 2, "{b}"), ("{own}", 0, "stop"))
    )
    text = f"<cib><configuration><crm_config>{sets}</crm_config></configuration></cib>"
    by_name = text.replace("{own}", "cib-bootstrap-options").replace("{b}", "ignore")
    assert fencing.goes_on_without_quorum(by_name) is False
    by_score = text.replace("{own}", "c").replace("{b}", "stop")
    assert fencing.goes_on_without_quorum(by_score) is False


def test_how_long_devices_took_to_answer(fencing):
    """The least of each: a host may be busy. What it was found like, or a failure, is no answer of a BMC."""
    operations = "".join(
        f'<lrm_rsc_op id="{number}" operation="{name}" rc-code="{code}" exec-time="{time}"/>'
        for number, (name, code, time) in enumerate(
            [
                ("start", 0, 2100),
                ("monitor", 0, 700),
                ("monitor", 7, 12),
                ("stop", 0, 0),
                ("start", 0, "x"),
            ]
        )
    )
    resources = "".join(
        f'<lrm_resource id="{name}" class="{kind}">{operations}</lrm_resource>'
        for name, kind in (("fence-cms1", "stonith"), ("cm", "ocf"))
    )
    status = f'<status><node_state id="1"><lrm id="1">{resources}</lrm></node_state></status>'
    assert fencing.times(f"<cib>{status}</cib>") == {"fence-cms1": 700}
    assert fencing.times("<cib/>") == {}
