"""One mapping over another."""

import pytest

from _cmha.util import mappings


@pytest.mark.parametrize("value", [None, 7, "text", [{"a": 1}]])
def test_what_is_no_mapping_is_an_empty_one(value):
    assert mappings.mapping(value) == {}


def test_a_layer_over_another():
    base = {"a": {"b": 1, "c": [1]}, "d": {"e": 1}, "f": 1}
    over = {"a": {"c": [2]}, "d": None, "f": {"g": 1}}
    assert mappings.overlaid(base, over) == {"a": {"b": 1, "c": [2]}, "d": None, "f": {"g": 1}}


def test_neither_layer_is_changed():
    base, over = {"a": {"b": [1]}}, {"a": {"c": [2]}}
    result = mappings.overlaid(base, over)
    result["a"]["b"].append(3)
    result["a"]["c"].append(3)
    assert (base, over) == ({"a": {"b": [1]}}, {"a": {"c": [2]}})
