"""Which pairs get the start guard, and what preflight, status and the journal say of it."""

import json

import pytest

from _cmha.checks import status_guard
from _cmha.cib import configuration, guard_tag
from _cmha.host.configuration import guard_map
from _cmha.host.system import start_guard
from _cmha.pacemaker import alert_journal, alert_series, alert_spool

SERVICE = {"primitives": {"cm": {"agent": "lsb:cm"}}}
TAGS = {guard_tag.ID: {"references": ["cm"]}}
NEW = configuration.empty()
EXISTING = configuration.difference(NEW, SERVICE)["xml"]
GUARDED = configuration.difference(NEW, {**SERVICE, "tags": TAGS})["xml"]
SYSTEMD = {"init": "systemd", "systemd": {"version": "219"}}
OLD_SYSTEMD = {"init": "systemd", "systemd": {"version": "208"}}

# Pillar, the CIB and the grains; then what becomes of the tag, and what preflight says
SETTINGS = {
    "a new pair": (None, NEW, SYSTEMD, "declared", []),
    "a guarded pair": (None, GUARDED, SYSTEMD, "declared", []),
    "an existing pair": (None, EXISTING, SYSTEMD, "declared", []),
    "switched on": (True, EXISTING, SYSTEMD, "declared", []),
    "switched off": (False, GUARDED, SYSTEMD, "removed", []),
    "a new pair without systemd": (None, NEW, {"init": "sysvinit"}, "left", []),
    "switched on with an old systemd": (True, NEW, OLD_SYSTEMD, "left", ["start-guard-impossible"]),
}


@pytest.mark.parametrize("case", SETTINGS)
def test_a_pair_is_guarded_wherever_it_can_be_unless_pillar_says_no(case, monkeypatch):
    said, xml, grains, tag, codes = SETTINGS[case]
    monkeypatch.setattr(start_guard, "__grains__", grains)
    pair = {
        "role": "server",
        "resource": "cm",
        "start_guard": said,
        "pacemaker": {"tags": {}, "absent": {}},
    }
    pair = guard_map.with_setting(pair, xml)
    assert pair["pacemaker"] == {
        "tags": TAGS if tag == "declared" else {},
        "absent": {"tags": [guard_tag.ID]} if tag == "removed" else {},
    }
    setting = {"is_on": pair["start_guard"], "is_possible": start_guard.is_possible()}
    facts = {"cms1": {"start_guard": setting}, "of an older release": {}}
    assert [each.code for each in status_guard.advise(facts)] == codes


def test_status_has_a_line_only_for_a_guard_that_is_off_or_broken(tmp_path, monkeypatch):
    def lines(is_expected=True):
        facts = {"cms2": {"start_guard": start_guard.inspect("cm", is_expected)}}
        return " ".join(each.line for each in status_guard.warn(facts))

    monkeypatch.setattr(start_guard, "__grains__", SYSTEMD)
    for name, path in {"_SCRIPT": "guard", "_NOTES": "", "_UNITS": ""}.items():
        monkeypatch.setattr(start_guard, name, str(tmp_path / path))
    assert lines(is_expected=False) == ""
    (tmp_path / "cm.service.d").mkdir()
    for path in (tmp_path / "guard", *start_guard.name_unit_files(["cm"])):
        assert str(path) in lines()
        (tmp_path / path).touch()
    assert lines() == ""
    (tmp_path / "off").touch()
    assert "on cms2: /usr/lib/cmha/guard on" in lines(is_expected=False)


def test_refusals_push_no_other_alert_out_of_the_journal(tmp_path):
    spool = str(tmp_path)
    alert_spool.leave(spool, kind="node", node="cms1", desc="lost")
    for number in range(alert_journal.MOST_LINES):
        alert_spool.leave(spool, kind="refusal", node="cms2", desc=number)
    first, *others = map(json.loads, alert_journal.read(spool, {}))
    assert (first["text"], others[-1]["text"]) == ("lost", str(alert_journal.MOST_LINES - 1))
    assert len(others) == alert_series.MOST_REFUSALS
