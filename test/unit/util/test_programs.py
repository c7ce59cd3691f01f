"""A program that is late ends, with all that it has started."""

import fcntl
import signal
import subprocess

import pytest

from _cmha.util import programs


def test_what_a_program_prints_is_text_whatever_its_bytes():
    done = programs.run(["sh", "-c", r"cat; printf '\377' >&2; exit 3"], 30, "Zürich")
    assert (done.returncode, done.stdout, done.stderr) == (3, "Zürich", "\ufffd")


def test_a_late_program_ends_with_its_children(tmp_path):
    with (tmp_path / "lock").open("w") as inherited:
        fcntl.flock(inherited, fcntl.LOCK_EX)
        with pytest.raises(subprocess.TimeoutExpired):
            programs.run(["sh", "-c", "sleep 600 & wait"], 0.5, pass_fds=[inherited.fileno()])
    with (tmp_path / "lock").open() as another:
        fcntl.flock(another, fcntl.LOCK_EX)  # a child that lives on would hold it


def test_a_limit_needs_no_caller():
    assert programs.start(programs.with_limit(["sleep", "600"], 0.1)).wait(30) == -signal.SIGKILL
