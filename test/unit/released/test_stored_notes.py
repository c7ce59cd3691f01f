"""
What f5937e2a was the first to store is read by today's code: the holder, a stop by hand, a failed start, the
database in use, and the entries in the history's cache. That commit's code wrote the files.
"""

import json
import shutil
from pathlib import Path

import pytest
import salt.config
from masters import PAIR

from _cmha.cib import configuration, holder, pause_mark
from _cmha.cloudera import database_in_use
from _cmha.cloudera.host_files import HostFiles
from _cmha.host.configuration import guard_map
from _cmha.pacemaker import alert_journal
from _cmha.reports import history, store

STORED = Path(__file__).parents[2] / "data/released/stored"
NOTES, HOLD = STORED / "notes-f5937e2a", STORED / "hold-f5937e2a"
CIB = """<cib><configuration><crm_config><cluster_property_set id="cib-bootstrap-options">
<nvpair id="mode" name="maintenance-mode" value="true"/><nvpair id="mark" name="{name}" value="{value}"/>
</cluster_property_set></crm_config><nodes/><resources/><constraints/></configuration></cib>"""


def cib_with(name, value):
    return CIB.format(name=name, value=value.replace("&", "&amp;"))


def test_the_mark_of_a_pause_has_its_holder_and_clouderas_versions():
    mark = (NOTES / "pause.mark").read_text().strip()
    xml = cib_with("cmha-pause", mark)
    assert holder.find_mark(xml).holder == "cms2"
    assert pause_mark.in_force(xml) == {
        "by": "root",
        "since": "2027-01-02T21:09:59Z",
        "reason": "upgrade to 7.13 & more",
    }
    then = {"holder": "cms2", "versions": {"cms1": "7.11.3", "cms2": "7.11.3"}, "has_changed": True}
    then.update(stop="", differed=[])
    notes = pause_mark.decode_notes(mark)
    assert {key: notes[key] for key in then} == then


def test_the_mark_of_an_orchestration_has_its_holder():
    xml = cib_with("cmha-maintenance", "was-unset&holder=cms2")
    assert holder.find_mark(xml).holder == "cms2"
    assert configuration.maintenance(xml)["ours"]


def test_a_stop_by_hand_is_moved_into_the_pairs_record(monkeypatch):
    """test/integration/test_start_rule.py has the guard's part."""
    monkeypatch.setattr(guard_map, "_OLD_STOPS", str(NOTES / "cmha-hold"))
    command = "/usr/lib/cmha/guard import-stop cloudera-scm-server"
    assert guard_map._import_stop("cloudera-scm-server") == command


def test_a_failed_start_counts_until_the_service_has_served(tmp_path, load_file):
    path = Path(shutil.copy(NOTES / "cmha-failed-start.json", tmp_path))
    then = json.loads(path.read_text())
    del then["version"]

    def seen(served):
        note = load_file(
            "host/cloudera/cmha_failed_start.py",
            salt={"cmha_served.last": lambda: served},
            opts={"cachedir": str(tmp_path)},
        ).seen()
        return {key: note[key] for key in then}

    assert seen(then["served_before"]) == then
    assert seen(then["last"] + 60) == {**then, "served_again": then["last"] + 60}


def test_the_database_in_use_is_known_after_the_file_has_changed(tmp_path, monkeypatch):
    keys = ("type=postgresql", "host=old", "name=scm2", "user=scm")
    files = {
        "var/run/cmha-database.json": (NOTES / "cmha-database.json").read_text(),
        "etc/cloudera-scm-server/db.properties": "".join(
            f"com.cloudera.cmf.db.{key}\n" for key in keys
        ),
        "proc/7/cmdline": "/usr/java/bin/java\0com.cloudera.server.cmf.Main\0",
        "proc/7/stat": f"7 (java) S {'1 ' * 18}30217 1 1",
    }
    for path, text in files.items():
        (tmp_path / path).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / path).write_text(text)
    monkeypatch.setattr("_cmha.cloudera.running.is_stranger", lambda *_: False)
    monkeypatch.setattr("_cmha.util.tcp.resolve", lambda _: [])
    change = database_in_use.find_change(HostFiles(str(tmp_path)))
    assert change == {"used": "scm at old", "named": "scm2 at old"}


@pytest.mark.parametrize(
    "kept_in",
    [["spool"], ["journal"], ["master"], ["master", "cache"], ["spool", "journal", "master"]],
    ids="+".join,
)
def test_a_stop_by_hand_has_both_its_entries_in_the_history(tmp_path, kept_in):
    opts = {**salt.config.master_config(None), "cachedir": str(tmp_path)}
    spool, path = tmp_path / "alerts", Path(store.path_of(opts, "east", "cms"))
    spool.mkdir()
    if "spool" in kept_in:
        shutil.copytree(HOLD / "spool", spool, dirs_exist_ok=True)
    if "journal" in kept_in:
        shutil.copy(HOLD / "cms2.journal", tmp_path / "alerts.journal")
    if "master" in kept_in:
        path.parent.mkdir(parents=True)
        shutil.copy(HOLD / "history.jsonl", path)
    if "cache" in kept_in:  # as if the records hadn't changed since
        cache = json.loads((HOLD / "history.jsonl.cache").read_text())
        cache["stamp"] = history._stamp(str(path), {})
        Path(f"{path}.cache").write_text(json.dumps(cache))
    lines = alert_journal.read(str(spool), {"site": "east", "pair": "cms"})
    pair = {**PAIR, "resource": "cloudera-scm-server"}
    now = history._merged(opts, ("east", "cms"), pair, {"h2": "\n".join(lines)} if lines else {})
    then = json.loads((HOLD / "entries.json").read_text())
    assert [{key: entry[key] for key in then[0]} for entry in now.entries] == then
    assert now.warnings == []
