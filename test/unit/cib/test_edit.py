"""An edit of a CIB: the account of what changes, and what goes along with an object that is gone."""

from xml.etree import ElementTree

import pytest
from cib_texts import applied, primitive, xml


@pytest.fixture
def edit_of(pure):
    return lambda **sections: pure("cib.edit").Edit(xml(**sections))


def test_a_change_of_a_secret_is_accounted_without_it(edit_of):
    edit = edit_of()
    edit.record("primitives:a:params:passwd", "passwd", "old", "new")
    edit.record("primitives:a:params:ip", "ip", "old", "new")
    assert edit.changes == {
        "primitives:a:params:passwd": {"old": "********", "new": "********"},
        "primitives:a:params:ip": {"old": "old", "new": "new"},
    }


def test_many_changes_inside_one_addition_are_one(edit_of):
    edit = edit_of()
    edit.record("before", "before", 1, 2)
    with edit.one_change("alerts:a", "a") as change:
        edit.record("alerts:a:path", "path", None, "/bin/true")
        change["new"] = {"path": "/bin/true"}
    assert edit.changes == {
        "before": {"old": 1, "new": 2},
        "alerts:a": {"old": None, "new": {"path": "/bin/true"}},
    }


def test_an_id_is_taken_once(edit_of):
    edit = edit_of(resources=primitive("vip"))
    edit.need_free("groups:g", "g")
    with pytest.raises(
        ValueError, match="^groups:vip: this id is already used by a primitive element in the CIB"
    ):
        edit.need_free("groups:vip", "vip")


@pytest.mark.parametrize(
    ("rest", "gone", "left"),
    [
        (
            '<tags><tag id="t"><obj_ref id="vip"/><obj_ref id="cm"/></tag></tags>',
            {"tags:t:references": ["cm"]},
            ["t"],
        ),
        ('<tags><tag id="t"><obj_ref id="vip"/></tag></tags>', {"tags:t": None}, []),
        (  # a role may have no permission, a user no role
            '<acls><acl_role id="r"><acl_permission id="p" kind="read" reference="vip"/></acl_role></acls>',
            {"acl_roles:r:permissions": None},
            ["r"],
        ),
        (
            '<acls><acl_target id="ann"><role id="vip"/></acl_target></acls>',
            {"acl_users:ann:roles": None},
            ["ann"],
        ),
    ],
)
def test_what_named_an_object_that_is_gone(edit_of, rest, gone, left):
    edit = edit_of(resources=primitive("vip") + primitive("cm"), rest=rest)
    edit.forget("vip")
    assert {path: change["new"] for path, change in edit.changes.items()} == gone
    (section,) = ElementTree.fromstring(edit.document.text()).findall("configuration/*")[4:] or [[]]
    assert [each.get("id") for each in section] == left


def test_an_absent_primitive_takes_its_references_along(cib):
    before = xml(
        resources=primitive("vip") + primitive("other") + primitive("third"),
        constraints='<rsc_location id="l" rsc="vip" node="cms1" score="1"/>'
        '<rsc_colocation id="c" rsc="other" with-rsc="vip" score="INFINITY"/>'
        '<rsc_order id="o"><resource_set id="os"><resource_ref id="vip"/><resource_ref id="other"/>'
        '<resource_ref id="third"/></resource_set></rsc_order>'
        '<rsc_order id="kept" first="other" then="third"/>',
        rest='<tags><tag id="t"><obj_ref id="vip"/></tag></tags>',
    )
    absent = {"primitives": ["vip"]}
    changes = cib.difference(before, {}, absent)["changes"]
    assert changes["locations:l"] == {
        "old": {"rsc": "vip", "node": "cms1", "score": "1"},
        "new": None,
    }
    assert changes["orders:o:sets"] == {
        "old": [{"resources": ["vip", "other", "third"]}],
        "new": [{"resources": ["other", "third"]}],
    }
    assert set(changes) == {
        "primitives:vip", "locations:l", "colocations:c", "orders:o:sets", "tags:t",
    }  # fmt: skip
    after = applied(cib, before, {}, absent)
    assert '"vip"' not in after
    root = ElementTree.fromstring(after)
    assert [each.get("id") for each in root.find("configuration/constraints")] == ["o", "kept"]


def test_what_only_wraps_an_absent_primitive_goes_too(cib):
    before = xml(
        resources=f'<clone id="c"><group id="g">{primitive("vip")}</group></clone>{primitive("other")}',
        constraints='<rsc_location id="l" rsc="c" node="cms1" score="1"/>',
    )
    after = applied(cib, before, {}, {"primitives": ["vip"]})
    resources = ElementTree.fromstring(after).find("configuration/resources")
    assert [each.get("id") for each in resources] == ["other"]
    assert "rsc_location" not in after


def test_a_tag_that_loses_several_references_is_shown_as_it_was(cib):
    references = "".join(f'<obj_ref id="{each}"/>' for each in "abc")
    before = xml(
        resources="".join(map(primitive, "abc")),
        rest=f'<tags><tag id="t">{references}</tag></tags>',
    )

    def of_tags(gone):
        changes = cib.difference(before, {}, {"primitives": list(gone)})["changes"]
        return {path: change for path, change in changes.items() if path.startswith("tags")}

    assert of_tags("ab") == {"tags:t:references": {"old": ["a", "b", "c"], "new": ["c"]}}
    assert of_tags("abc") == {"tags:t": {"old": {"references": ["a", "b", "c"]}, "new": None}}
