"""
What ed84369b stored for the start guard is read by today's code: the tag in the CIB, and a refused start.

That commit's guard refused a start on cms2, and its host and master wrote the journal and the history.
"""

import json
import shutil
from pathlib import Path

import pytest
import salt.config
from masters import PAIR

from _cmha.cib import configuration
from _cmha.host.configuration import guard_map
from _cmha.host.system import start_guard
from _cmha.pacemaker import alert_journal
from _cmha.reports import history, store

STORED = Path(__file__).parents[2] / "data/released/stored"
REFUSAL = STORED / "refusal-ed84369b"


@pytest.fixture
def guarded_pair(monkeypatch):
    """Given ``start_guard`` of pillar: whether the pair is guarded, and what changes in its CIB."""
    monkeypatch.setattr(start_guard, "is_possible", lambda: True)
    xml = (STORED / "guarded-ed84369b.xml").read_text()

    def with_pillar(setting):
        pair = {
            "role": "server",
            "resource": "cm",
            "start_guard": setting,
            "pacemaker": {"tags": {}, "absent": {}},
        }
        pair = guard_map.with_setting(pair, xml)
        tags, absent = pair["pacemaker"]["tags"], pair["pacemaker"]["absent"]
        return pair["start_guard"], configuration.difference(xml, {"tags": tags}, absent)["changes"]

    return with_pillar


@pytest.mark.parametrize("setting", [None, True])
def test_a_pair_with_the_tag_stays_guarded_and_its_cib_unchanged(guarded_pair, setting):
    assert guarded_pair(setting) == (True, {})


def test_pillar_removes_the_tag(guarded_pair):
    is_guarded, changes = guarded_pair(False)
    assert (is_guarded, list(changes)) == (False, ["tags:cmha-start-guard"])


@pytest.mark.parametrize(
    "kept_in", [["spool"], ["journal"], ["master"], ["spool", "journal", "master"]], ids="+".join
)
def test_a_refusal_is_one_entry_of_the_history(tmp_path, kept_in):
    opts = {**salt.config.master_config(None), "cachedir": str(tmp_path)}
    spool = tmp_path / "alerts"
    spool.mkdir()
    if "spool" in kept_in:
        shutil.copytree(REFUSAL / "spool", spool, dirs_exist_ok=True)
    if "journal" in kept_in:
        shutil.copy(REFUSAL / "cms2.journal", tmp_path / "alerts.journal")
    if "master" in kept_in:
        path = Path(store.path_of(opts, "east", "cms"))
        path.parent.mkdir(parents=True)
        shutil.copy(REFUSAL / "history.jsonl", path)
    lines = alert_journal.read(str(spool), {"site": "east", "pair": "cms"})
    pair = {**PAIR, "resource": "cloudera-scm-server"}
    now = history._merged(opts, ("east", "cms"), pair, {"h2": "\n".join(lines)} if lines else {})
    (then,) = json.loads((REFUSAL / "entries.json").read_text())
    assert [{key: entry[key] for key in then} for entry in now.entries] == [then]
    assert now.warnings == []
