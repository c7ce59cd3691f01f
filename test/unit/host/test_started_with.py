"""What a daemon has of a file that it has read: its processes are files of the test's own."""

import pytest
from processes import Processes

FILE = ("sbd", "sbd")


@pytest.fixture
def notes(load_file, tmp_path):
    module = load_file("host/system/started_with.py")
    module._PLACE, module._PROC = str(tmp_path / "run"), str(tmp_path / "proc")
    processes = Processes(tmp_path / "proc")
    module.starts = lambda pid, name="sbd": processes.start(pid, 7 * pid, name)
    return module


def test_who_runs_has_what_was_there_before(notes):
    notes.starts(7)
    assert notes.digest(*FILE, "old") == "old"
    notes.note(*FILE, "old")
    assert notes.digest(*FILE, "new") == "old"
    notes.note(*FILE, "new")
    assert notes.digest(*FILE, "newer") == "old"


@pytest.mark.parametrize("name", ["sbd", "corosync"])
def test_who_starts_afterwards_has_what_is_there(notes, tmp_path, name):
    notes.starts(7)
    notes.note(*FILE, "old")
    (tmp_path / "proc/7/comm").write_text("another\n")
    notes.starts(8, name)
    assert notes.digest(*FILE, "new") == "new"


def test_where_none_runs_the_next_one_has_what_is_there(notes):
    notes.note(*FILE, "old")
    assert notes.digest(*FILE, "new") == "new"
    assert notes.digest(*FILE, None) is None
