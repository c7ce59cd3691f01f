"""Sets of resources in constraints."""

import pytest


def test_a_set_instead_of_two_resources(cib, full):
    declared = {"orders": {"db-then-cloudera": {"sets": [["db-pair"], ["cloudera"]]}}}
    after = cib.difference(full, declared)["xml"]
    order = cib.model(after)["orders"]["db-then-cloudera"]
    assert "first" not in order
    assert "then" not in order
    assert order["sets"] == [{"resources": ["db-pair"]}, {"resources": ["cloudera"]}]


def test_a_shared_set_is_read_and_replaced(cib, full):
    """An id-ref stands for a set that is defined elsewhere, and stays as it is there."""
    shared = full.replace(
        "</constraints>",
        '<rsc_order id="again"><resource_set id-ref="ping-then-rest-set"/></rsc_order></constraints>',
    )
    assert cib.model(shared)["orders"]["again"]["sets"] == [{"resources": ["ping-everywhere"]}]
    declared = {"orders": {"again": {"sets": [["lonely"]]}}}
    after = cib.difference(shared, declared)["xml"]
    assert cib.model(after)["orders"]["again"]["sets"] == [{"resources": ["lonely"]}]
    assert (
        cib.model(after)["orders"]["ping-then-rest"] == cib.model(full)["orders"]["ping-then-rest"]
    )


@pytest.mark.parametrize(
    ("declared", "message"),
    [
        (
            {"locations": {"l": {"rsc": "vip", "sets": [["cm"]], "node": "cms1", "score": 1}}},
            "locations:l:sets: can't be combined with rsc",
        ),
        (
            {"colocations": {"c": {"sets": [{"resources": []}], "score": 1}}},
            "colocations:c:sets:0: needs resources",
        ),
    ],
)
def test_bad_declarations_name_their_path(cib, full, declared, message):
    with pytest.raises(ValueError) as refused:
        cib.difference(full, declared)
    assert message in str(refused.value)
