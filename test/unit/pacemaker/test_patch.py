"""The patch that the cluster takes."""

from xml.etree import ElementTree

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
