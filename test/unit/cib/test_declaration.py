"""What may be declared of the CIB, and what is refused, with its path."""

import re

import pytest
from cib_texts import GUIDE, NOTHING_MORE, declared_vip, empty, xml
from everything import EVERYTHING

from _cmha.cib import declaration as cib_declared


def test_everything_is_declared_here(cib):
    assert list(EVERYTHING) == cib_declared.sections()


def test_check_gives_the_full_form_of_the_short_one(cib):
    assert cib_declared.check({"primitives": {"cm": "lsb:cm"}}) == {
        **{key: {} for key in cib_declared.sections()},
        "primitives": {"cm": {"agent": "lsb:cm", **NOTHING_MORE}},
    }


def test_check_of_nothing(cib):
    assert list(cib_declared.check({})) == cib_declared.sections()
    assert cib_declared.check({"properties": None})["properties"] == {}


def test_check_accepts_its_own_result(cib):
    once = cib_declared.check(declared_vip(operations={"monitor": {"interval": "10s"}}))
    assert cib_declared.check(once) == once


def test_check_leaves_what_it_was_given_as_it_was(cib):
    given = {"primitives": {"cm": {"agent": "lsb:cm", "operations": {"start": {"timeout": 5}}}}}
    cib_declared.check(given)
    assert given == {
        "primitives": {"cm": {"agent": "lsb:cm", "operations": {"start": {"timeout": 5}}}}
    }


BAD = [
    ({"propertys": {}}, "propertys: unknown section; did you mean properties?"),
    ({"nodes": {}}, "nodes: unknown section"),
    ([], ""),
    ({"properties": []}, "properties: is a list, but must be a mapping"),
    ({"properties": {"x": None}}, "properties:x: is empty, but must be a single value"),
    ({"properties": {"x": [1]}}, "properties:x: is a list, but must be a single value"),
    ({"properties": {"x": {"y": 1}}}, "properties:x: is a mapping, but must be a single value"),
    (
        {"properties": {"x": float("nan")}},
        "properties:x: is NaN (not a number), which Pacemaker can't read",
    ),
    ({"properties": {"x": "a\x00b"}}, "properties:x: contains a control character"),
    ({"properties": {"two words": 1}}, "properties:two words: "),
    ({"properties": {"x;y": 1}}, "properties:x;y: "),
    ({"properties": {"": 1}}, "properties:: "),
    ({"properties": {False: 1}}, "properties:False: is a boolean (False), but a name must be text"),
    ({"rsc_defaults": {"x": None}}, "rsc_defaults:x: "),
    ({"op_defaults": {"x": None}}, "op_defaults:x: "),
    ({"primitives": ["vip"]}, "primitives: is a list, but must be a mapping"),
    ({"primitives": {"vip": None}}, "primitives:vip: "),
    ({"primitives": {"vip": []}}, "primitives:vip: "),
    ({"primitives": {"vip": {}}}, "primitives:vip: has no agent"),
    (
        {"primitives": {"vip": {"agnet": "lsb:x"}}},
        "primitives:vip:agnet: unknown key; did you mean agent?",
    ),
    ({"primitives": {"1vip": "lsb:x"}}, "primitives:1vip: "),
    ({"primitives": {"a b": "lsb:x"}}, "primitives:a b: "),
    ({"primitives": {"a;b": "lsb:x"}}, "primitives:a;b: "),
    ({"primitives": {"a'b": "lsb:x"}}, "primitives:a'b: "),
    ({"primitives": {'a"b': "lsb:x"}}, 'primitives:a"b: '),
    ({"primitives": {"a<b": "lsb:x"}}, "primitives:a<b: "),
    ({"primitives": {"a&b": "lsb:x"}}, "primitives:a&b: "),
    ({"primitives": {"a\n": "lsb:x"}}, "primitives:a\\n: "),
    ({"primitives": {3: "lsb:x"}}, "primitives:3: is a number (3), but an id must be text"),
    ({"primitives": {"vip": "IPaddr2"}}, "primitives:vip:agent: "),
    ({"primitives": {"vip": "ocf:IPaddr2"}}, "primitives:vip:agent: "),
    ({"primitives": {"vip": "lsb:a b"}}, "primitives:vip:agent: "),
    ({"primitives": {"vip": "lsb:a;b"}}, "primitives:vip:agent: "),
    ({"primitives": {"vip": "init:x"}}, "primitives:vip:agent: "),
    ({"primitives": {"vip": {"agent": 5}}}, "primitives:vip:agent: "),
    (declared_vip(params={"ip": None}), "primitives:vip:params:ip: "),
    (
        declared_vip(meta={"priority": [1, 2]}),
        "primitives:vip:meta:priority: is a list, but must be a single value",
    ),
    (declared_vip(meta="x"), "primitives:vip:meta: "),
    (declared_vip(operations=[]), "primitives:vip:operations: "),
    (
        declared_vip(operations={"monitor": {}}),
        "primitives:vip:operations:monitor: a monitor operation needs an interval",
    ),
    (
        declared_vip(operations={"monitor": {"interval": "soon"}}),
        "primitives:vip:operations:monitor:interval: ",
    ),
    (declared_vip(operations={"start": []}), "primitives:vip:operations:start: is an empty list"),
    (
        declared_vip(operations={"start": "5min"}),
        "primitives:vip:operations:start: is text, but must be a mapping",
    ),
    (
        declared_vip(operations={"monitor": [{"interval": "60s"}, {"interval": "1min"}]}),
        "primitives:vip:operations:monitor: has two operations with the same interval and role",
    ),
    (
        {"orders": {"o": {"first": "a", "then": "a"}}},
        "orders:o:then: a is listed twice, and would wait for itself",
    ),
    (
        {"orders": {"o": {"first": "a", "first-action": "stop", "then": "a"}}},
        "orders:o:then: a is listed twice",
    ),
    ({"orders": {"o": {"sets": [["b", "a"], ["a"]]}}}, "orders:o:sets:1: a is listed twice"),
    (
        {"orders": {"o": {"sets": [["a", "b"], {"resources": ["a"], "action": "start"}]}}},
        "orders:o:sets:1: a is listed twice",
    ),
    (
        {"colocations": {"c": {"rsc": "a", "with-rsc": "a", "with-rsc-role": "Started"}}},
        "colocations:c:with-rsc: a is listed twice, and would be colocated with itself",
    ),
    ({"colocations": {"c": {"sets": [["a"], ["a"]]}}}, "colocations:c:sets:1: a is listed twice"),
    (
        declared_vip(operations={"monitor": [{"interval": "60s"}, {"interval": None}]}),
        "primitives:vip:operations:monitor:1:interval: ",
    ),
]


@pytest.mark.parametrize(("declared", "message"), BAD)
def test_bad_declarations_name_their_path(cib, declared, message):
    with pytest.raises(ValueError, match="^" + re.escape(message)):
        cib_declared.check(declared)
    # from a pillar the path goes all the way
    with pytest.raises(
        ValueError, match="^" + re.escape(f"cmha:pairs:cms{':' if message else ''}{message}")
    ):
        cib_declared.check(declared, "cmha:pairs:cms")
    with pytest.raises(ValueError, match="^" + re.escape(message)):
        cib.difference(xml(), declared)


@pytest.mark.parametrize(
    ("absent", "message"),
    [
        ({"properties": "x"}, "absent:properties: is text, but must be a list"),
        ({"primitves": []}, "absent:primitves: unknown section; did you mean primitives?"),
        ({"primitives": ["a b"]}, "absent:primitives: 'a b' is not an id"),
        ({"properties": [None]}, "absent:properties: is empty (None), but a name must be text"),
        (
            {"properties": ["no-quorum-policy"]},
            "properties:no-quorum-policy: is declared, but is also",
        ),
    ],
)
def test_bad_absents(cib, absent, message):
    with pytest.raises(ValueError, match="^" + re.escape(message)):
        cib.difference(xml(), GUIDE, absent)


def test_a_purge_of_what_is_no_section(cib):
    with pytest.raises(ValueError, match="^purge:tag: unknown section; did you mean tags"):
        cib.difference(empty(cib), {}, purge=["tag"])
