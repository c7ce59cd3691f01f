"""The parts of which an object consists: how each is declared, read, written, and taken away."""

from xml.etree import ElementTree

import pytest
from cib_texts import xml

from _cmha.cib.edit import Edit
from _cmha.pacemaker import values as cib_values


@pytest.fixture(scope="module")
def fields(pure):
    return pure("cib.fields")


def made(fields):
    """One of each kind, by the name of its class."""
    depth = fields.Attribute("depth", cib_values.number)
    return {
        "Attribute": fields.Attribute("score", cib_values.score),
        "Agent": fields.Agent(),
        "References": fields.References("references", "obj_ref"),
        "Items": fields.Items("mappings", "port-mapping", {"port": cib_values.number}),
        "Rules": fields.Rules(),
        "Lifetime": fields.Lifetime(),
        "Select": fields.Select(),
        "Nested": fields.Nested("network", [depth]),
        "Objects": fields.Objects(
            "recipients", "recipient", [fields.Attribute("value")], short="value"
        ),
    }


def rule(operation="eq"):
    return {
        "score": "5",
        "expressions": [{"attribute": "#uname", "operation": operation, "value": "cms1"}],
    }


# By kind: what may be declared, the same as it is read, and another value
VALUES = {
    "Attribute": (5, "5", "INFINITY"),
    "Agent": ("ocf:heartbeat:IPaddr2", "ocf:heartbeat:IPaddr2", "@vips"),
    "References": ("vip", ["vip"], ["cm", "vip"]),
    "Items": ([{"port": 80}], [{"port": "80"}], [{"port": "80"}, {"port": "443"}]),
    "Rules": (rule(), [rule()], [rule("ne")]),
    "Lifetime": (rule(), [rule()], [rule("ne")]),
    "Select": (["nodes"], {"nodes": "true"}, {"nodes": "true", "attributes": ["pingd"]}),
    "Nested": ({"depth": 3}, {"depth": "3"}, {"depth": "4"}),
    "Objects": ({"r": "x"}, {"r": {"value": "x"}}, {"r": {"value": "y"}, "s": {"value": "x"}}),
}


@pytest.fixture
def edit():
    return Edit(xml(resources='<primitive id="it"/>'))


@pytest.fixture
def element(edit):
    return edit.document.with_id("it")


def test_each_kind_is_tested(fields):
    classes = {
        name for name, each in vars(fields).items() if isinstance(each, type) and name[0] != "_"
    }
    assert classes - {"InvalidCib"} == set(VALUES) == set(made(fields))


@pytest.mark.parametrize("kind", VALUES)
def test_what_is_put_is_read(fields, edit, element, kind):
    field = made(fields)[kind]
    declared, same, another = VALUES[kind]
    assert field.read(edit.document, element) == field.absent
    for wanted in (field.check(declared, "it"), field.check(another, "it")):
        edit.changes.clear()
        field.put(edit, "it", element, wanted)
        assert field.read(edit.document, element) == wanted
        assert edit.changes
        edit.changes.clear()
        field.put(edit, "it", element, wanted)
        assert edit.changes == {}
    assert field.check(declared, "it") == same
    assert list(fields.unread(edit.document, element, [field])) == []


@pytest.mark.parametrize("kind", [kind for kind in VALUES if kind not in ("Agent", "Objects")])
def test_what_is_cleared_is_gone(fields, edit, element, kind):
    field = made(fields)[kind]
    before = ElementTree.tostring(element)
    field.clear(edit, "it", element)
    assert edit.changes == {}
    field.put(edit, "it", element, field.check(VALUES[kind][0], "it"))
    field.clear(edit, "it", element)
    assert edit.changes["it"]["new"] is None
    assert ElementTree.tostring(element) == before


@pytest.mark.parametrize(
    ("kind", "value", "message"),
    [
        ("Attribute", "high", "^it: is .*, but must be a number"),
        ("Agent", "ocf:", "^it: "),
        ("References", ["vip", "vip"], "^it:1: vip is listed twice"),
        ("Items", [{"prt": 1}], "^it:0:prt: unknown key; did you mean port"),
        ("Rules", [rule(), rule("is")], "^it:1:expressions:0:operation: "),
        ("Lifetime", "soon", "^it:0:expressions:0: .soon. is not a valid comparison"),
        ("Select", ["noods"], "^it:noods: unknown kind of event; did you mean nodes"),
        ("Nested", {"depth": "deep"}, "^it:depth: is 'deep', but must be a whole number"),
        ("Objects", {"r": {}}, "^it:r: has no value"),
    ],
)
def test_what_cannot_be_declared_names_its_path(fields, kind, value, message):
    with pytest.raises(ValueError, match=message):
        made(fields)[kind].check(value, "it")


@pytest.mark.parametrize(
    ("kind", "content", "path"),
    [
        ("Attribute", 'score="high"', "score"),
        ("Attribute", 'colour="red"', "colour"),
        ("Nested", "><network depth='3' width='2'/", "network:width"),
        ("Items", "><port-mapping id='p' port='http'/", "mappings:0:port"),
        ("Objects", "><recipient id='r' value='x' colour='red'/", "recipients:r:colour"),
        ("References", "><obj_ref id='a'/><other/", "other"),
    ],
)
def test_what_stands_there_and_has_no_words_is_named(fields, kind, content, path):
    """Whoever exports a configuration is told what isn't in it."""
    element = f"<primitive id='it' {content}>" + ("</primitive>" if content[0] == ">" else "")
    element = element if content[0] == ">" else element.replace(">", "/>")
    document = Edit(xml(resources=element)).document
    found = list(fields.unread(document, document.with_id("it"), [made(fields)[kind]]))
    assert [where for where, _ in found] == [path]
    assert all(why for _, why in found)


def test_a_purge_takes_the_objects_that_are_not_wanted(fields, edit, element):
    field = made(fields)["Objects"]
    field.put(edit, "it", element, field.check({"r": "x", "s": "y"}, "it"))
    field.purge(edit, "it", element, {"s"})
    assert field.read(edit.document, element) == {"s": {"value": "y"}}
    assert edit.changes["it:r"]["new"] is None
