"""A test that fails or times out leaves its lab's logs, though its own ``with`` block takes the lab down."""

import os
import subprocess
import sys

import pytest
from cmhalab.settings import FORMULA

pytestmark = pytest.mark.lab

TEST = """
import pathlib, signal
import evidence
from labs import booted, own_name

evidence.ARTIFACTS = pathlib.Path(__file__).with_name("artifacts")

def times_out(lab):
    try:
        signal.setitimer(signal.ITIMER_REAL, 1)  # pytest-timeout's timer, however long the boot took
        lab.on("one", "sleep", "infinity")
    finally:
        lab.run("crash", "one")  # a clean-up, after which the host has nothing to say

def fails(lab):
    lab.on("one", "false")

def test_it():
    with booted(own_name("evidence"), LAB_HOSTS="one") as lab:
        lab.on("one", "sh", "-c", "logger the last words; journalctl --sync")
        {end}(lab)
"""


@pytest.mark.parametrize(("end", "reason"), [("times_out", "Timeout"), ("fails", "exit 1")])
def test_the_logs_are_kept_and_the_report_says_where(ready, tmp_path, end, reason):
    (tmp_path / "test_it.py").write_text(TEST.format(end=end))
    (tmp_path / "conftest.py").symlink_to(FORMULA / "test/booted/conftest.py")
    # The lab's commands inherit this, and another Python runs them
    helpers = [each for each in sys.path if each.startswith(f"{FORMULA}/")]
    printed = subprocess.run(
        [sys.executable, "-m", "pytest", "--timeout=2000", "--show-capture=stdout"],
        cwd=tmp_path,
        env={**os.environ, "PYTHONPATH": os.pathsep.join(helpers)},
        capture_output=True,
        text=True,
        check=False,
    ).stdout
    assert reason in printed
    (journal,) = tmp_path.glob("artifacts/*/*/one/journal")
    assert "the last words" in journal.read_text()
    assert str(journal.parents[1]) in printed
