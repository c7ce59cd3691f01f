"""
What e2d3b404 was the first to store for its start guard and its commands is read by today's code: the pair's
record, a pause's stop, the note of the stores, the constraint of a move, and an Oracle schema. That commit's
code wrote the files.
"""

import json
from pathlib import Path

import pytest

from _cmha.checks import work_in_pause
from _cmha.cib import configuration, holder, pause_mark, record
from _cmha.cloudera import database_in_use, store_note
from _cmha.cloudera.host_files import HostFiles

NOTES = Path(__file__).parents[2] / "data/released/stored/notes-e2d3b404"
# By role, the properties of the set cmha-record
RECORDS = json.loads((NOTES / "record.json").read_text())
MARK = (NOTES / "pause.mark").read_text().strip()
CIB = """<cib><configuration><crm_config><cluster_property_set id="{set_id}">{pairs}</cluster_property_set>
</crm_config><nodes/><resources/><constraints>{constraints}</constraints></configuration></cib>"""


def cib_with(properties, set_id="cmha-record", constraints=""):
    pairs = "".join(
        f'<nvpair id="{set_id}-{name}" name="{name}" value="{value.replace("&", "&amp;")}"/>'
        for name, value in properties.items()
    )
    return CIB.format(set_id=set_id, pairs=pairs, constraints=constraints)


@pytest.mark.parametrize("role", RECORDS)
def test_the_record_is_read_whole_and_survives_a_purge(role):
    xml = cib_with(RECORDS[role])
    assert {name: record.read(xml, name) for name in RECORDS[role]} == RECORDS[role]
    purged = configuration.difference(xml, {"properties": {}}, None, ["properties"])
    assert purged["changes"] == {}


def test_a_stop_by_hand_has_its_node_its_time_and_its_person():
    stop = record.read_stop(cib_with(RECORDS["server"]))
    assert (stop.node, stop.since, stop.by) == ("cms1", 1_799_574_956, "root")


def test_the_record_has_the_local_stores_and_the_shared_ones():
    stores = record.list_stores(RECORDS["agent"]["cmha-served"])
    assert stores == ["/nfs/smon", "/srv/host monitor"]


def test_the_note_of_the_stores_has_each_roles_paths():
    assert store_note.read(str(NOTES / store_note.NAME)) == {
        "HOSTMONITOR": ["/srv/host monitor"],
        "SERVICEMONITOR": ["/nfs/smon"],
    }


def test_the_mark_of_a_pause_has_its_stop():
    xml = cib_with({"maintenance-mode": "true", "cmha-pause": MARK}, "cib-bootstrap-options")
    assert holder.find_mark(xml).holder == "cms1"
    assert pause_mark.in_force(xml) == {
        "by": "root",
        "since": "2027-01-10T08:00:00Z",
        "reason": "restore",
    }
    notes = pause_mark.decode_notes(MARK)
    assert (notes["stop"], notes["versions"]) == ("1799568000", {"cms1": "7.13.1"})


@pytest.mark.parametrize(
    ("node", "version", "is_earlier"),
    [("cms1", "7.13.1", True), ("cms1", "7.13.2", False), ("cms2", "7.13.2", True)],
)
def test_the_mark_of_a_pause_tells_which_differences_are_older_than_it(node, version, is_earlier):
    """When the pause began, cms1 had 7.13.1, and cms2 didn't answer."""
    text = f"Cloudera Manager is {version} on {node}, and the service last served with 7.4.4"
    report = {"hosts": {"h": {"node": node, "differences": {"packages": text}}}}
    differed = pause_mark.decode_notes(MARK)["differed"]
    assert bool(work_in_pause.find_unmeant(report, "h", differed)) is is_earlier


def test_the_constraint_that_a_move_has_left_is_known_as_cmhas():
    xml = cib_with({}, constraints=(NOTES / "move.xml").read_text())
    (left,) = configuration.move_constraints(xml)
    assert (left["node"], left["is_own"]) == ("cms2", True)


def test_the_oracle_schema_in_use_is_known_after_the_file_has_changed(tmp_path, monkeypatch):
    note = (NOTES / "cmha-database.json").read_text()
    keys = ("type=oracle", "host=old", "name=xe", "user=other")
    files = {
        "var/run/cmha-database.json": note,
        "etc/cloudera-scm-server/db.properties": "".join(
            f"com.cloudera.cmf.db.{key}\n" for key in keys
        ),
        "proc/7/cmdline": "/usr/java/bin/java\0com.cloudera.server.cmf.Main\0",
        "proc/7/stat": f"7 (java) S {'1 ' * 18}{json.loads(note)['process'][1]} 1 1",
    }
    for path, text in files.items():
        (tmp_path / path).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / path).write_text(text)
    monkeypatch.setattr("_cmha.cloudera.running.is_stranger", lambda *_: False)
    change = database_in_use.find_change(HostFiles(str(tmp_path)))
    assert change == {"used": "SCM at old", "named": "OTHER at old"}
