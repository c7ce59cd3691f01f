"""The patch that the cluster takes."""

from xml.etree import ElementTree

import pytest
from cib_texts import xml

from _cmha.pacemaker import patch as cib_patch


def test_a_patch_names_the_next_version_of_what_it_is_for_and_no_source():
    patch = cib_patch.onto(
        '<diff format="2" digest="d"><version><source admin_epoch="0" epoch="5" num_updates="3"/>'
        '<target admin_epoch="0" epoch="5" num_updates="3"/></version><change epoch="x"/></diff>',
        xml().replace('epoch="7"', 'epoch="17"'),
    )
    (only,) = ElementTree.fromstring(patch).find("version")
    assert only.tag == "target"
    assert only.attrib == {"admin_epoch": "0", "epoch": "18", "num_updates": "0"}
    assert 'epoch="x"' in patch
    assert "digest" not in patch


def test_an_old_patch_too():
    patch = cib_patch.onto(
        '<diff digest="d"><diff-removed admin_epoch="0" epoch="5" num_updates="3"><cib epoch="5"/>'
        '</diff-removed><diff-added><cib epoch="5" num_updates="4"/></diff-added></diff>',
        xml(),
    )
    assert patch == (
        '<diff><diff-removed admin_epoch="0" epoch="7"><cib epoch="7" /></diff-removed>'
        '<diff-added><cib epoch="7" /></diff-added></diff>'
    )


BEFORE = (
    '<cib epoch="1"><configuration><a id="changed" x="1"><b id="child"/></a><a id="removed"><b id="in"/></a>'
    '<a id="anew"><b id-ref="one"/><b id="own"/></a><a id="other"/></configuration><status/></cib>'
)
AFTER = (
    BEFORE.replace('x="1"', 'x="2"')
    .replace('<a id="removed"><b id="in"/></a>', "")
    .replace('id-ref="one"', 'id-ref="two"')
)


@pytest.mark.parametrize(
    ("old", "new", "overwrites"),
    [
        ('epoch="1"', 'epoch="2"', False),
        ("<status/>", '<status><node_state id="1"/></status>', False),
        ('id="other"', 'id="other" y="theirs"', False),
        ('id="child"', 'id="child" y="theirs"', False),
        ('x="1"', 'x="1" y="theirs"', True),
        ('id="changed"', 'id="renamed"', True),
        ('id="in"', 'id="in" y="theirs"', True),
        ('id="own"', 'id="own" y="theirs"', True),
    ],
)
def test_which_edits_an_earlier_patch_would_overwrite(old, new, overwrites):
    assert cib_patch.would_overwrite(BEFORE, AFTER, BEFORE.replace(old, new)) is overwrites
