"""A thread that never ends doesn't keep pytest from ending."""

import os
import subprocess
import sys
from pathlib import Path

import endings
import pytest

# As the log server of pytest-salt-factories does, in the controller and in each worker
CONFTEST = """
import atexit, os, threading
import endings
endings.GRACE_SECONDS = {grace}
def pytest_sessionstart():
    atexit.register(open, f"ended-{{os.getpid()}}", "w")
    if {hangs}:
        threading.Thread(target=threading.Event().wait, name="log server").start()
"""


@pytest.fixture
def run(tmp_path):
    def with_test(body, *options, hangs=True, grace=0.1):
        (tmp_path / "conftest.py").write_text(CONFTEST.format(hangs=hangs, grace=grace))
        (tmp_path / "test_one.py").write_text(f"def test_one():\n    {body}\n")
        alone = {
            "PYTHONPATH": str(Path(endings.__file__).parent),
            "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1",
        }
        # otherwise, pytest ends by deleting the files of earlier runs, which can take minutes
        own_files = f"--basetemp={tmp_path / 'temporary'}"
        # the output ends only when no worker holds it any more
        return subprocess.run(
            [sys.executable, "-m", "pytest", "-p", "endings", own_files, *options],
            cwd=tmp_path,
            env={**os.environ, **alone},
            capture_output=True,
            text=True,
            timeout=120,
            check=False,
        )

    return with_test


@pytest.mark.parametrize("options", [[], ["-p", "xdist.plugin", "-n", "2"]], ids=["alone", "xdist"])
@pytest.mark.parametrize(("body", "code", "word"), [("pass", 0, "passed"), ("1 / 0", 1, "failed")])
def test_pytest_ends_with_its_own_exit_code_and_names_the_thread(run, options, body, code, word):
    done = run(body, *options)
    assert (done.returncode, f"1 {word} in" in done.stdout) == (code, True)
    assert "doesn't wait for log server" in done.stderr


def test_an_interrupted_pytest_keeps_its_exit_code(run):
    assert run("raise KeyboardInterrupt").returncode == pytest.ExitCode.INTERRUPTED


@pytest.mark.parametrize("grace", [0, 3600])
def test_without_such_a_thread_pytest_ends_as_usual(run, tmp_path, grace):
    done = run("pass", hangs=False, grace=grace)
    assert (done.returncode, done.stderr, len(list(tmp_path.glob("ended-*")))) == (0, "", 1)


def test_these_runs_leave_the_temporary_files_of_other_runs_alone(
    run, tmp_path_factory, monkeypatch
):
    shared = tmp_path_factory.mktemp("shared")
    monkeypatch.setenv("TMPDIR", str(shared))
    assert run("pass", "-p", "xdist.plugin", "-n", "1").returncode == 0
    assert list(shared.iterdir()) == []


def test_the_projects_tests_have_the_plugin(pytestconfig):
    assert pytestconfig.pluginmanager.get_plugin("endings") is endings
