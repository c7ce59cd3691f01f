"""Rules: which mean the same, and what is no rule."""

import pytest
from everything import EVERYTHING

CHRISTMAS = {"start": "2026-12-26", "end": "2026-12-24"}


def test_a_rule_that_means_the_same_is_no_change(cib, full):
    rules = [
        {
            "score": "-INFINITY",
            "boolean-op": "OR",
            "expressions": [
                {"attribute": "pingd", "operation": "not_defined"},
                {"type": "number", "value": "1", "attribute": "pingd", "operation": "lt"},
            ],
        }
    ]
    assert cib.difference(full, {"locations": {"needs-network": {"rules": rules}}})["xml"] is None


def test_a_changed_rule_is_replaced_and_keeps_its_id(cib, full):
    declared = {"locations": {"needs-network": {"rules": "pingd gt 3"}}}
    difference = cib.difference(full, declared)
    assert list(difference["changes"]) == ["locations:needs-network:rules"]
    assert difference["xml"].count('<rule id="needs-network-rule"') == 1
    assert cib.model(difference["xml"])["locations"]["needs-network"]["rules"] == [
        {
            "score": "INFINITY",
            "expressions": [{"attribute": "pingd", "operation": "gt", "value": "3"}],
        }
    ]


def test_a_node_instead_of_a_rule(cib, full):
    declared = {"locations": {"needs-network": {"node": "cms1", "score": 5}}}
    after = cib.difference(full, declared)["xml"]
    assert cib.model(after)["locations"]["needs-network"] == {
        "rsc": "cloudera",
        "node": "cms1",
        "score": "5",
    }
    back = cib.difference(after, EVERYTHING)["xml"]
    assert cib.model(back)["locations"] == cib.model(full)["locations"]


@pytest.mark.parametrize(
    ("declared", "message"),
    [
        (
            {"locations": {"l": {"rsc": "vip", "rules": ["pingd is 1"]}}},
            "locations:l:rules:0:expressions:0: 'pingd is 1' is not a valid comparison",
        ),
        (
            {"locations": {"l": {"rsc": "vip", "rules": "pingd lt 1 or not_defined pingd"}}},
            "'pingd lt 1 or not_defined pingd' contains several comparisons; write each as a separate entry "
            "of expressions",
        ),
        (
            {"locations": {"l": {"rsc": "vip", "rules": ["date gt 2026-01-01"]}}},
            "would compare a node attribute named date; use date_expression",
        ),
        *(
            ({"locations": {"l": {"rsc": "vip", "rules": [rule]}}}, f"locations:l:rules:0:{says}")
            for rule, says in (
                (
                    "#unam eq cms1",
                    "expressions:0:attribute: #unam isn't a built-in node attribute; did you mean #uname",
                ),
                (
                    "uname eq cms1",
                    "expressions:0:attribute: there is no node attribute uname; did you mean '#uname'",
                ),
                (
                    {"expressions": [{"date_expression": {"operation": "in_range", **CHRISTMAS}}]},
                    "expressions:0:date_expression:end: is before start, so the range is empty",
                ),
                (
                    {
                        "expressions": [
                            {
                                "date_expression": {
                                    "operation": "date_spec",
                                    "date_spec": {"weekdays": "0-6"},
                                }
                            }
                        ]
                    },
                    "expressions:0:date_expression:date_spec:weekdays: is '0-6', but must be from 1 to 7",
                ),
                (
                    {"expressions": [{"attribute": "a", "operation": "lt"}]},
                    "expressions:0:value: is missing, but the operation lt requires a value",
                ),
                (
                    {"expressions": [{"attribute": "a", "operation": "defined", "value": 1}]},
                    "expressions:0:value: can't be combined with the operation defined",
                ),
                (
                    {"score": 1, "score-attribute": "a", "expressions": ["defined a"]},
                    "score-attribute: can't be combined with score",
                ),
            )
        ),
        (
            {"locations": {"l": {"rsc": "vip", "rules": [{"score": 1}]}}},
            "locations:l:rules:0: has no expressions",
        ),
        (
            {
                "locations": {
                    "l": {"rsc": "vip", "rules": [{"expressions": [{"date_expresion": {}}]}]}
                }
            },
            "expressions:0:date_expresion: unknown kind of expression; did you mean date_expression",
        ),
    ],
)
def test_bad_declarations_name_their_path(cib, full, declared, message):
    with pytest.raises(ValueError) as refused:
        cib.difference(full, declared)
    assert message in str(refused.value)
