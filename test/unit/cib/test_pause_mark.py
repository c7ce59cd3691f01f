"""The mark of a pause: its text stays text, and only a resume takes it away."""

import re

import pytest

from _cmha.cib import configuration, pause_mark
from _cmha.pillar import corosync_conflicts
from _cmha.util.errors import SiteError

NOON = "2026-11-24T12:00:00Z"
MARK = f"version=1&by=ann&since={NOON}&reason=upgrade%20to%207.13"
PAUSE = {"by": "ann", "since": NOON, "reason": "upgrade to 7.13"}


def cib(**properties):
    declared = {name.replace("_", "-"): value for name, value in properties.items()}
    return configuration.difference(configuration.empty(), {"properties": declared})["xml"]


PAUSED = cib(maintenance_mode="true", cmha_pause=MARK)


def test_the_stored_form():
    assert pause_mark.encode(**PAUSE) == MARK
    assert pause_mark.in_force(PAUSED) == PAUSE


@pytest.mark.parametrize(
    "reason", [None, "a\"b'c\n\t<x/>&amp; $(id) 100% a+b &by=eve password=x ****", "ä😀" * 5000]
)
def test_a_reason_stays_text(reason):
    mark = pause_mark.encode("ann", NOON, reason)
    assert re.fullmatch(r"[\w%&=:.~-]+", mark, re.ASCII)
    xml = configuration.masked_xml(cib(cmha_pause=mark))
    assert pause_mark.read(xml) == {**PAUSE, "reason": reason}


def test_a_mark_that_can_not_be_read_is_still_a_pause():
    xml = cib(maintenance_mode="true", cmha_pause="since=noon&%")
    assert pause_mark.in_force(xml) == dict.fromkeys(PAUSE)


@pytest.mark.parametrize(
    "beside", [{}, {"maintenance_mode": "true", "cmha_maintenance": "was-unset"}]
)
def test_a_mark_without_its_mode_is_none(beside):
    assert pause_mark.in_force(cib(cmha_pause=MARK, **beside)) is None


@pytest.mark.parametrize(
    "change",
    [
        ({"properties": {"maintenance-mode": False}}, None, None),
        ({}, {"properties": ["maintenance-mode"]}, None),
        ({}, None, True),
        ({}, None, ["properties", "properties_sets"]),
    ],
)
def test_no_declaration_ends_a_pause(change):
    assert configuration.difference(PAUSED, *change)["changes"] == {}


def test_a_resume_leaves_nothing():
    after = configuration.difference(PAUSED, {}, {"properties": list(pause_mark.PROPERTIES)})["xml"]
    assert "nvpair" not in after


def test_a_pause_is_not_exported():
    assert "properties" not in configuration.export(PAUSED)


@pytest.mark.parametrize(
    "section", [{"properties": {"cmha-pause": "x"}}, {"absent": {"properties": ["cmha-pause"]}}]
)
def test_pillar_may_not_name_the_mark(section):
    with pytest.raises(SiteError, match="is reserved: salt-run"):
        corosync_conflicts.reserved(section, "cmha:pacemaker")
