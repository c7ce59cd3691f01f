"""What objects of a CIB refer to, and what of that leads nowhere."""

import pytest
from cib_texts import NODES, primitive, xml

from _cmha.cib.document import Document


@pytest.fixture
def references(pure):
    return pure("cib.references")


@pytest.mark.parametrize(
    ("declared", "found"),
    [
        ("lsb:cm", []),
        ({"agent": "lsb:cm", "params": {"rsc": "no reference"}}, []),
        ({"agent": "@vips"}, [("agent", "vips")]),
        ({"members": ["a", "b"]}, [("members", "a"), ("members", "b")]),
        ({"rsc": "a", "with-rsc": "b", "score": "5"}, [("rsc", "a"), ("with-rsc", "b")]),
        ({"index": "1", "devices": "fd,fe"}, [("devices", "fd"), ("devices", "fe")]),
        ({"sets": [{}, {"resources": ["a"]}]}, [("sets:1:resources", "a")]),
        ({"permissions": [{"kind": "read", "reference": "a"}]}, [("permissions:0:reference", "a")]),
    ],
)
def test_the_ids_that_an_object_refers_to(references, declared, found):
    assert list(references.ids(declared)) == found


def expression(**said):
    return {"expressions": [{"attribute": "#uname", "operation": "eq", **said}]}


@pytest.mark.parametrize(
    ("section", "declared", "found"),
    [
        ("locations", {"node": "cms1"}, [("node", "cms1")]),
        ("fencing_levels", {"target": "cms1"}, [("target", "cms1")]),
        ("orders", {"node": "cms1"}, []),
        (
            "locations",
            {"rules": [expression(value="cms2")]},
            [("rules:0:expressions:0:value", "cms2")],
        ),
        ("locations", {"rules": [expression(value="cms2", operation="ne")]}, []),
        ("locations", {"rules": [expression(value="name", **{"value-source": "param"})]}, []),
    ],
)
def test_the_nodes_that_an_object_names(references, section, declared, found):
    assert list(references.nodes(section, declared)) == found


RESOURCES = (
    primitive("vip")
    + '<primitive id="fd" class="stonith" type="fence_ipmilan"/><template id="t" class="lsb" type="cm"/>'
    + '<primitive id="far" class="ocf" provider="pacemaker" type="remote"/>'
    + '<bundle id="web"><podman image="x" replicas="2"/></bundle>'
)


@pytest.mark.parametrize(
    ("declared", "found"),
    [
        ({"locations": {"l": {"rsc": "vip", "node": "cms1"}}}, []),
        ({"locations": {"l": {"rsc": "vip", "node": "far"}}}, []),
        ({"locations": {"l": {"rsc": "vip", "node": "web-1"}}}, []),
        (
            {"locations": {"l": {"rsc": "vpi", "node": "web-2"}}},
            [("locations:l:rsc", "vpi", "resource"), ("locations:l:node", "web-2", "node")],
        ),
        ({"primitives": {"p": {"agent": "@t"}}}, []),
        ({"primitives": {"p": {"agent": "@vip"}}}, [("primitives:p:agent", "vip", "template")]),
        ({"fencing_levels": {"f": {"devices": "fd", "target": "cms1"}}}, []),
        (
            {"fencing_levels": {"f": {"devices": "fd,vip", "target": "cms1"}}},
            [("fencing_levels:f:devices", "vip", "fence device")],
        ),
        # names in a rule are compared without regard to capitals
        ({"locations": {"l": {"rsc": "vip", "rules": [expression(value="CMS1")]}}}, []),
    ],
)
def test_what_leads_nowhere(references, declared, found):
    document = Document(xml(resources=RESOURCES).replace("<nodes></nodes>", NODES))
    assert list(references.nowhere(document, declared)) == found


def test_a_guest_has_a_name_of_its_own(references):
    document = Document(xml(resources=RESOURCES).replace("<nodes></nodes>", NODES))
    guests = {name: {"meta": {"remote-node": name}} for name in ("vip", "cms1", "new")}
    assert list(references.taken(document, {"primitives": guests})) == [
        ("primitives:vip:meta:remote-node", "vip"),
        ("primitives:cms1:meta:remote-node", "cms1"),
    ]
