"""Who is left when the network between two hosts is cut."""

import pytest
from pillars import IPMI, OF_CMS, with_
from wording import has_facts

from _cmha.util.findings import lines


@pytest.fixture
def fencing(pure):
    return pure("fencing.devices")


@pytest.fixture
def declared(site_model):
    return site_model(with_(OF_CMS, IPMI))["pairs"][0]["pacemaker"]["primitives"]


@pytest.mark.parametrize(
    ("params", "properties", "told"),
    [
        ({}, {}, 1),
        ({"pcmk_delay_base": "5s"}, {}, 0),
        ({"pcmk_delay_max": "10s"}, {}, 0),
        # it counts by what runs on a node
        ({}, {"priority-fencing-delay": "10s"}, 1),
        ({"priority": 10}, {"priority-fencing-delay": "10s"}, 0),
    ],
)
def test_devices_that_somebody_has_made_end_both_hosts(fencing, pure, params, properties, told):
    """In a cluster as it runs, whatever pillar says."""
    priority = {"priority": params.get("priority", 0)}
    cib = pure("cib.configuration")
    devices = {
        f"f{number}": {
            "agent": "stonith:fence_x",
            "params": {"pcmk_host_list": f"cms{number}", **(params if number == 1 else {})},
        }
        for number in (1, 2)
    }
    devices["cm"] = {"agent": "ocf:x:y", "meta": priority}
    there = cib.difference(cib.empty(), {"primitives": devices, "properties": properties})["xml"]
    said = fencing.duel(cib.model(there), ["cms1", "cms2"])
    assert [has_facts(line, "same time … pcmk_delay_base") for line in said] == [True] * told


@pytest.mark.parametrize(
    ("takes", "told"),
    [
        ({}, []),
        (
            {"fence-cms2": 1900, "fence-cms1": 9000},
            [],
        ),  # whom the other one fences first is dead by then
        (
            {"fence-cms2": 2600},
            ["fence-cms2 took 2.6 s", "set pcmk_delay_base: 11s on fence-cms1"],
        ),
    ],
)
def test_a_bmc_that_is_slower_than_the_delay(fencing, pure, declared, takes, told):
    """The other host may fence, too, before it is off."""
    cib = pure("cib.configuration")
    there = cib.difference(cib.empty(), {"primitives": declared})["xml"]
    said = " ".join(lines(fencing.duel(cib.model(there), ["cms1", "cms2"], takes)))
    assert bool(said) == bool(told)
    assert all(each in said for each in told)


FOR_BOTH = (
    "set pcmk_delay_base: 'cms1:15s;cms2:0s' (before Pacemaker 2.1.2, use one device for each host, and set "
    "the delay on only one)"
)


@pytest.mark.parametrize(
    ("params", "advice"),
    [
        ({"pcmk_host_list": "cms1"}, "set pcmk_delay_base: 15s on the fence device of one host"),
        ({}, FOR_BOTH),
    ],
)
def test_what_to_type_depends_on_whom_a_device_is_for(pure, params, advice):
    device = {"agent": "stonith:fence_vmware_rest", "params": params}
    devices = {"a": {**device, "nodes": ["cms1"] if params else ["cms1", "cms2"]}}
    if params:
        devices["b"] = {**device, "nodes": ["cms2"]}
    pacemaker = {"properties": {}, "fencing_levels": {}, "primitives": devices}
    nodes = [{"name": name} for name in ("cms1", "cms2")]
    pair = {"nodes": nodes, "pacemaker": pacemaker, "corosync": {}}
    ((_, said),) = pure("fencing.race").at_once(pair, devices)
    assert said.line.endswith(advice)


BY_CHANCE = {"pcmk_delay_max": "5s"}


@pytest.mark.parametrize(
    ("agent", "first", "second", "told"),
    [
        ("fence_ipmilan", {"pcmk_delay_base": "2s"}, {}, None),
        ("fence_ipmilan", {}, {}, None),  # that is refused
        ("fence_ipmilan", BY_CHANCE, BY_CHANCE, "there is a 52% chance"),
        ("fence_ipmilan", {"pcmk_delay_max": "10s"}, {}, "there is a 20% chance"),
        ("fence_ipmilan", {"pcmk_delay_base": "4s", "pcmk_delay_max": "10s"}, {}, None),
        ("fence_aws", {}, {"pcmk_delay_base": "2s"}, "set pcmk_delay_base: 15s for cms2"),
        ("fence_aws", {"pcmk_delay_base": "10s"}, {}, None),
    ],
)
def test_delays_that_do_not_always_leave_one(pure, agent, first, second, told):
    devices = {
        node: {"agent": f"stonith:{agent}", "params": params, "nodes": [node]}
        for node, params in (("cms1", first), ("cms2", second))
    }
    pacemaker = {"properties": {}, "fencing_levels": {}, "primitives": devices}
    pair = {"nodes": [{"name": name} for name in devices], "pacemaker": pacemaker}
    said = list(pure("fencing.race").narrow(pair, devices))
    assert [told in each.line for each in said] == ([True] if told else [])


@pytest.mark.parametrize(("wait", "told"), [("1s", ["set at least 2s"]), ("2s", [])])
def test_a_priority_needs_its_time_also_where_no_device_waits(pure, wait, told):
    devices = {"a": {"agent": "stonith:fence_x", "params": {}, "nodes": ["cms1", "cms2"]}}
    primitives = {"cm": {"agent": "ocf:x:y", "meta": {"priority": "10"}}}
    empty = pure("cib.configuration").empty()
    wanted = {"primitives": primitives, "properties": {"priority-fencing-delay": wait}}
    pair = {
        "pacemaker": pure("cib.configuration").model(
            pure("cib.configuration").difference(empty, wanted)["xml"]
        )
    }
    said = pure("fencing.race").priority(pair, devices)
    assert [each.advice for _, each in said] == told
