"""Roles, as each version of Pacemaker spells them."""

import pytest
from cib_texts import declared_vip, empty, meta, primitive, xml


@pytest.mark.parametrize(("present", "wanted"), [("Master", "Promoted"), ("stopped", "Stopped")])
def test_roles_of_all_versions(cib, present, wanted):
    before = xml(resources=primitive(content=meta("m", target_role=present)))
    assert cib.difference(before, declared_vip(meta={"target-role": wanted}))["xml"] is None


def test_roles_as_old_versions_spell_them(cib):
    declared = {
        "primitives": {
            "db": {
                "agent": "ocf:pacemaker:Stateful",
                "meta": {"target-role": "Promoted"},
                "operations": {"monitor": {"interval": "10s", "role": "Promoted"}},
            }
        },
        "clones": {"db-pair": {"resource": "db", "meta": {"promotable": True, "promoted-max": 1}}},
        "locations": {"l": {"rsc": "db-pair", "role": "Promoted", "node": "cms1", "score": 1}},
    }
    old = cib.difference(empty(cib, "pacemaker-2.10"), declared)["xml"]
    assert "Promoted" not in old
    assert 'name="master-max"' in old
    assert '<master id="db-pair">' in old
    assert "promotable" not in old
    between = cib.difference(empty(cib, "pacemaker-3.2"), declared)["xml"]
    assert "Promoted" not in between
    assert '<clone id="db-pair">' in between
    new = cib.difference(empty(cib, "pacemaker-3.9"), declared)["xml"]
    assert "Master" not in new
    for each in (old, between, new):
        assert cib.difference(each, declared)["changes"] == {}
        assert cib.model(each)["clones"]["db-pair"]["meta"]["promotable"] == "true"


def test_a_master_can_not_be_made_a_plain_clone(cib):
    promotable = {
        "primitives": {"db": "ocf:pacemaker:Stateful"},
        "clones": {"c": {"resource": "db", "meta": {"promotable": True}}},
    }
    old = cib.difference(empty(cib, "pacemaker-2.10"), promotable)["xml"]
    with pytest.raises(ValueError, match="^clones:c:meta:promotable: a master resource can't"):
        cib.difference(old, {"clones": {"c": {"resource": "db", "meta": {"promotable": False}}}})
