"""The CIB's XML: what is read of it, and what stays as it was."""

from xml.etree import ElementTree

import pytest
from cib_texts import GUIDE, applied, meta, params, primitive, property_set, xml

from _cmha.cib import document as cib_document


def test_a_new_id_gives_way_to_an_old_one(cib):
    before = xml(resources=primitive("rsc-options"))
    after = applied(cib, before, {"rsc_defaults": {"resource-stickiness": 1}})
    assert 'id="rsc-options-1"' in after


def test_what_nobody_declared_stays(cib):
    before = xml(
        property_set("cib-bootstrap-options", dc_version="2.1.5"),
        primitive("other", params("p", ip="10.0.0.1") + meta("m", priority=3)),
        '<rsc_location id="here" rsc="other" node="cms1" score="INFINITY"/>',
        "<tags><tag id='t'><obj_ref id='other'/></tag></tags><!-- ours, don't touch -->",
    )
    after = applied(cib, before, GUIDE)
    assert "<!-- ours, don't touch -->" in after
    assert cib.model(after)["properties"]["dc-version"] == "2.1.5"
    assert cib.model(after)["primitives"]["other"]["params"] == {"ip": "10.0.0.1"}
    for tag in ("rsc_location", "obj_ref"):
        assert ElementTree.fromstring(after).find(f".//{tag}") is not None


def test_reading_alone_makes_no_sections(cib):
    after = applied(cib, xml(), {"properties": {"x": 1}}, {"primitives": ["gone"]})
    for tag in ("rsc_defaults", "op_defaults", "tags"):
        assert ElementTree.fromstring(after).find(f"configuration/{tag}") is None


def test_nodes():
    text = xml(
        nodes='<node id="1" uname="cms1"/><node id="2" uname="cms2"/><node id="r" uname="r" type="remote"/>'
    )
    assert cib_document.nodes(text) == {"cms1": "1", "cms2": "2"}


def test_broken_xml(cib):
    with pytest.raises(ValueError, match="not well-formed"):
        cib.model("<cib>")
    with pytest.raises(ValueError, match="no configuration"):
        cib.model("<cib/>")
