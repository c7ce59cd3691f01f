"""A resource's operations: which is which, and what may be said of one."""

from xml.etree import ElementTree

import pytest
from cib_texts import applied, declared_vip, meta, op, operations, primitive, xml

from _cmha.cib import declaration as cib_declared


def vip_with(*each):
    return xml(resources=primitive(content=operations(*each)))


def test_operations_in_other_words(cib):
    before = vip_with(
        op("a", "start", "0", timeout="5min"),
        op("b", "monitor", "10000ms", role="Master", timeout="20"),
    )
    declared = declared_vip(
        operations={
            "start": {"timeout": "300s"},
            "monitor": {"interval": "10s", "role": "Promoted", "timeout": "20s"},
        }
    )
    assert cib.difference(before, declared)["changes"] == {}


def test_one_monitors_interval_is_edited_in_place(cib):
    before = vip_with(op("mine", "monitor", "10s", timeout="20s", on_fail="block"))
    declared = declared_vip(operations={"monitor": {"interval": "30s"}})
    assert cib.difference(before, declared)["changes"] == {
        "primitives:vip:operations:monitor 10s:interval": {"old": "10s", "new": "30s"}
    }
    monitors = ElementTree.fromstring(applied(cib, before, declared)).findall(".//op")
    assert [monitor.attrib for monitor in monitors] == [
        {"id": "mine", "name": "monitor", "interval": "30s", "timeout": "20s", "on-fail": "block"}
    ]


def test_one_of_two_monitors_changes_its_interval(cib):
    before = vip_with(op("a", "monitor", "10s"), op("b", "monitor", "30s"))
    declared = declared_vip(operations={"monitor": [{"interval": "30s"}, {"interval": "60s"}]})
    after = cib.model(applied(cib, before, declared))
    assert after["primitives"]["vip"]["operations"]["monitor"] == [
        {"interval": "60s"},
        {"interval": "30s"},
    ]


def test_another_monitor_is_somebody_elses(cib):
    before = vip_with(op("a", "monitor", "10s"), op("b", "monitor", "30s"))
    declared = declared_vip(operations={"monitor": {"interval": "60s"}})
    after = cib.model(applied(cib, before, declared))
    assert [each["interval"] for each in after["primitives"]["vip"]["operations"]["monitor"]] == [
        "10s",
        "30s",
        "60s",
    ]


PROMOTED, UNPROMOTED = {"role": "Promoted"}, {"role": "Unpromoted"}


@pytest.mark.parametrize(
    ("there", "wanted"),
    [
        # two of one interval are the same to Pacemaker, which would run neither
        ([("10s", {})], [("10s", PROMOTED), ("11s", UNPROMOTED)]),
        ([("10s", PROMOTED), ("11s", UNPROMOTED)], [("30s", PROMOTED), ("31s", UNPROMOTED)]),
        ([("10s", {}), ("11s", {})], [("30s", {}), ("31s", {})]),
    ],
)
def test_monitors_take_the_place_of_those_that_they_change(cib, there, wanted):
    before = vip_with(*(op(f"m{each}", "monitor", each, **role) for each, role in there))
    monitors = [{"interval": each, **role} for each, role in wanted]
    after = applied(cib, before, declared_vip(operations={"monitor": monitors}))
    assert cib.model(after)["primitives"]["vip"]["operations"]["monitor"] == monitors


def test_a_monitor_of_another_role_is_another_monitor(cib):
    before = vip_with(op("a", "monitor", "10s", role="Slave"))
    declared = declared_vip(operations={"monitor": {"interval": "11s", "role": "Promoted"}})
    assert list(cib.difference(before, declared)["changes"]) == [
        "primitives:vip:operations:monitor 11s Promoted"
    ]
    assert len(ElementTree.fromstring(applied(cib, before, declared)).findall(".//op")) == 2


def test_a_time_limit_changes(cib):
    before = vip_with(op("a", "start", "0s", timeout="20s"))
    declared = declared_vip(operations={"start": {"timeout": "300s"}})
    assert cib.difference(before, declared)["changes"] == {
        "primitives:vip:operations:start:timeout": {"old": "20s", "new": "300s"}
    }


def test_an_operations_meta_attribute_is_read(cib):
    inside = '<op id="a" name="start" interval="0">' + meta("am", timeout="300s") + "</op>"
    declared = declared_vip(operations={"start": {"timeout": "5min"}})
    assert cib.difference(vip_with(inside), declared)["xml"] is None


def test_shared_operations_are_not_edited(cib):
    shared = primitive(
        "other", '<operations id="ops">' + op("a", "start", "0", timeout="20s") + "</operations>"
    )
    borrower = primitive("vip", '<operations id-ref="ops"/>')
    declared = declared_vip(operations={"start": {"timeout": "300s"}})
    with pytest.raises(
        ValueError, match="^primitives:vip:operations:start: is shared through an id-ref"
    ):
        cib.difference(xml(resources=shared + borrower), declared)


def test_a_parameter_of_an_operation_may_be_called_meta(cib):
    declared = {"agent": "ocf:x:y", "operations": {"start": {"meta": "x"}}}
    found = cib_declared.check_whole({"primitives": {"p": declared}})["primitives"]["p"][
        "operations"
    ]
    assert found == {"start": [{"meta": "x", "interval": "0s"}]}


def test_words_of_an_operation_are_written_as_the_schema_has_them(cib, full):
    said = {"interval": "10s", "on-fail": "Restart", "role": "started", "enabled": "yes"}
    found = cib.difference(full, with_operations(monitor={**said, "record-pending": "on"}))["xml"]
    monitor = cib.model(found)["primitives"]["cm"]["operations"]["monitor"]
    assert {name: monitor[name] for name in (*said, "record-pending")} == {
        "interval": "10s",
        "on-fail": "restart",
        "role": "Started",
        "enabled": "true",
        "record-pending": "true",
    }


def with_operations(**operations):
    return {"primitives": {"cm": {"agent": "ocf:x:y", "operations": operations}}}


@pytest.mark.parametrize(
    ("declared", "message"),
    [
        (
            with_operations(start={"interval": "10s"}),
            "primitives:cm:operations:start:interval: Pacemaker never repeats a start operation; remove the "
            "interval",
        ),
        (
            with_operations(monitor={"interval": "10s", "on-fail": "demote"}),
            "primitives:cm:operations:monitor:on-fail: demote is valid only for a promote operation, or for "
            "a monitor with",
        ),
        (
            with_operations(start={"on-fail": "demote"}),
            "primitives:cm:operations:start:on-fail: demote is valid only for a promote",
        ),
        (
            with_operations(stop={"on-fail": "Standby"}),
            "primitives:cm:operations:stop:on-fail: standby isn't valid for a stop operation; Pacemaker "
            "would use",
        ),
        (
            {"primitives": {"cm": {"agent": "ocf:x:y", "parameters": {}}}},
            "primitives:cm:parameters: unknown key; did you mean params?",
        ),
    ],
)
def test_bad_declarations_name_their_path(cib, full, declared, message):
    with pytest.raises(ValueError) as refused:
        cib.difference(full, declared)
    assert message in str(refused.value)
