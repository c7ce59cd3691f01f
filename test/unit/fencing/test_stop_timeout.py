"""Which fence devices get a long timeout for their stop."""

import pytest

from _cmha.cib import configuration, declaration
from _cmha.fencing import stop_timeout


def declared(timeout=None):
    operations = {
        "start": {"timeout": "60s"},
        **({"stop": {"timeout": timeout}} if timeout else {}),
    }
    device = {"agent": "stonith:fence_ipmilan", "operations": operations}
    return declaration.check({"primitives": {"fence-a": device}})


def cib(timeout=None):
    return configuration.difference(configuration.empty(), declared(timeout))["xml"]


# Pillar's timeout, the CIB, and the timeout that is declared
CASES = {
    "a new device": (None, configuration.empty(), "300s"),
    "a device that has got the timeout": (None, cib("300s"), "300s"),
    "a device of an earlier release": (None, cib(), "300s"),
    "a timeout that was set by hand": (None, cib("90s"), None),
    "pillar's own timeout": ("900s", configuration.empty(), "900s"),
}


@pytest.mark.parametrize("case", CASES)
def test_a_device_gets_the_timeout_unless_it_has_its_own(case):
    said, xml, expected = CASES[case]
    assert stop_timeout.declare(declared(said), ["fence-a"], xml) == declared(expected)


@pytest.mark.parametrize(("timeout", "lacking"), [(None, ["fence-a"]), ("300s", []), ("90s", [])])
def test_status_learns_of_a_device_without_a_timeout(timeout, lacking):
    assert stop_timeout.list_lacking(cib(timeout)) == lacking


@pytest.mark.parametrize(("default", "lacking"), [("20s", ["fence-a"]), ("10min", [])])
def test_a_long_default_for_all_operations_is_enough(default, lacking):
    defaults = declaration.check({"op_defaults": {"timeout": default}})
    assert stop_timeout.list_lacking(configuration.difference(cib(), defaults)["xml"]) == lacking


@pytest.mark.parametrize("agent", ["stonith:fence_sbd", "ocf:heartbeat:Dummy"])
def test_what_has_no_bmc_needs_no_timeout(agent):
    other = declaration.check({"primitives": {"x": {"agent": agent}}})
    xml = configuration.difference(configuration.empty(), other)["xml"]
    assert stop_timeout.list_lacking(xml) == []


def test_a_device_that_pillar_declares_in_full_gets_it_too_and_none_is_added():
    assert stop_timeout.declare(declared(), ["fence-b"], configuration.empty()) == declared("300s")


@pytest.mark.parametrize(("of_template", "own"), [(None, "300s"), ("900s", None), ("300s", None)])
def test_a_device_of_a_template_has_its_timeout_after_one_run(of_template, own):
    sections = {"templates": declared(of_template)["primitives"], "primitives": {"b": "@fence-a"}}
    checked = declaration.check(sections)
    first = stop_timeout.declare(checked, [], configuration.empty())
    xml = configuration.difference(configuration.empty(), first)["xml"]
    operations = configuration.model(xml)["primitives"]["b"].get("operations", {})
    assert operations.get("stop", {}).get("timeout") == own
    assert configuration.difference(xml, stop_timeout.declare(checked, [], xml))["changes"] == {}
