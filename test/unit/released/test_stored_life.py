"""
What the releases stored of a process's life is read by today's code.

The resource agents, beacon and master of 32ead11b wrote the files, and the resource agents of ed84369b wrote
form 2 of the record, on the clock of ``clocked_pair``. The service began 5000 s after the boot, and died at
5400. systemd started it again. A server's start took 190 s.
"""

import json
import shutil
from pathlib import Path

import pytest
import salt.config
from clocked_pair import ClockedPair, Habits
from masters import PAIR

from _cmha.cloudera import life
from _cmha.cloudera.host_files import HostFiles
from _cmha.pacemaker import alert_journal
from _cmha.reports import history, store

STORED = Path(__file__).parents[2] / "data/released/stored/life-32ead11b"
RELEASES = ("32ead11b", "ed84369b")


def put(name, path):
    path.parent.mkdir(parents=True, exist_ok=True)
    shutil.copy(STORED / name, path)


def host_with_files(root, role, release="32ead11b"):
    put(f"../life-{release}/{role}.life", root / f"var/run/cmha-{role}/life")
    put(f"{role}.start", root / f"var/lib/cmha-{role}-start")
    return HostFiles(root=str(root))


@pytest.mark.parametrize("release", RELEASES)
@pytest.mark.parametrize(
    ("role", "pids", "served"), [("server", ("10001",), 5590), ("agent", ("10001", "7"), 5400)]
)
def test_the_record_opens(tmp_path, role, pids, served, release):
    record = life.load(host_with_files(tmp_path, role, release), role)
    assert (record.pids, record.began, record.served) == (pids, 5400, served)
    assert (record.deaths, record.died) == (1, 5400)
    assert record.events == ((life.EXIT, 5400), (life.OVER, served))


@pytest.mark.parametrize(("role", "seconds"), [("server", 210), ("agent", 400)])
def test_form_2_has_the_longest_time_that_a_process_has_served(tmp_path, role, seconds):
    record = life.load(host_with_files(tmp_path, role, "ed84369b"), role)
    assert (record.longest, record.acquitted) == (seconds, 0)


@pytest.mark.parametrize(("role", "seconds"), [("server", 190), ("agent", 75)])
def test_the_time_of_the_last_start_opens(tmp_path, role, seconds):
    assert life.read_last_start(host_with_files(tmp_path, role), role) == seconds


@pytest.mark.parametrize("release", RELEASES)
@pytest.mark.parametrize("role", ["server", "agent"])
def test_todays_resource_agent_counts_on_from_the_recorded_death(formula, tmp_path, role, release):
    pair = ClockedPair(formula, tmp_path, Habits(dies_after=400), Habits(), role)
    pair.start(pair.first)
    pair.advance(640 - pair.now)
    host = host_with_files(pair.first.folder, role, release)
    assert pair.first.call("monitor") == 0
    assert life.load(host, role).deaths == 1
    pair.live(300, until=lambda: pair.active is pair.second)
    assert pair.active is pair.second


def test_the_beacon_tells_no_death_again(load_file, tmp_path):
    beacon = load_file("_beacons/cmha_watch.py")
    beacon._NOTES = STORED / "watch.json"
    told = life.load(host_with_files(tmp_path, "server"), "server").events
    new = life.Event(life.HANG, 5800)
    assert beacon._after((*told, new), beacon._notes()) == (new,)


@pytest.mark.parametrize(
    "kept_in", [["spool"], ["journal"], ["master"], ["spool", "journal", "master"]], ids="+".join
)
def test_a_death_is_one_entry_of_the_history(tmp_path, kept_in):
    opts = {**salt.config.master_config(None), "cachedir": str(tmp_path)}
    spool = tmp_path / "alerts"
    spool.mkdir()
    if "spool" in kept_in:
        shutil.copytree(STORED / "spool", spool, dirs_exist_ok=True)
    if "journal" in kept_in:
        put("cms1.journal", tmp_path / "alerts.journal")
    if "master" in kept_in:
        put("history.jsonl", Path(store.path_of(opts, "east", "cms")))
    lines = alert_journal.read(str(spool), {"site": "east", "pair": "cms"})
    now = history._merged(opts, ("east", "cms"), PAIR, {"h1": "\n".join(lines)} if lines else {})
    (then,) = json.loads((STORED / "entries.json").read_text())
    assert [{key: entry[key] for key in then} for entry in now.entries] == [then]
    assert now.warnings == []
