"""The order in which files of tests are begun, and what is said and noted of their time."""

import json
import threading
from pathlib import Path
from types import SimpleNamespace

import pytest
import times


@pytest.fixture
def noted(tmp_path, monkeypatch):
    monkeypatch.setattr(times, "NOTED", tmp_path / "times.json")
    monkeypatch.chdir(tmp_path)
    for name in ("slow.py", "quick.py", "new.py"):
        (tmp_path / name).touch()
    times.write({"slow.py": 100.4, "quick.py": 0.2, "gone.py": 7})
    return tmp_path / "times.json"


CONVERGED = pytest.mark.lab(begins="converged cms")


def items(*names, marks=()):
    def iter_markers(name):
        return [each for each in marks if each.name == name]

    return [SimpleNamespace(nodeid=name, iter_markers=iter_markers) for name in names]


def report(test, seconds=0, why=None, properties=()):
    crash = why and SimpleNamespace(reprcrash=SimpleNamespace(message=why))
    return SimpleNamespace(
        nodeid=test,
        duration=seconds,
        when="call",
        failed=bool(why),
        longrepr=crash,
        user_properties=properties,
    )


class Terminal:
    def __init__(self):
        self.lines = []

    def section(self, title):
        self.lines.append(title)

    write_line = section


@pytest.fixture
def run():
    """What a run of these tests took, and what it then says."""
    run = times.Times(SimpleNamespace())
    for test, seconds in (
        ("quick.py::a", 0.5),
        ("slow.py::b", 2),
        ("quick.py::a", 1),
        ("slow.py::c", 1),
    ):
        run.pytest_runtest_logreport(report(test, seconds))
    return run


def test_the_longest_file_is_begun_first_and_a_new_one_before_it(noted):
    run = items("quick.py::a", "slow.py::b", "slow.py::a", "new.py::a")
    times.pytest_collection_modifyitems(run)
    assert [each.nodeid for each in run] == ["new.py::a", "slow.py::b", "slow.py::a", "quick.py::a"]


def test_what_needs_no_booted_hosts_is_begun_before_but_for_one(noted):
    noted.write_text(json.dumps({"test/booted/a.py": 5, "test/booted/b.py": 9, "slow.py": 100}))
    run = items(
        "test/booted/a.py::a", "test/booted/b.py::a", "test/booted/b.py::b", marks=[CONVERGED]
    )
    run += items("slow.py::a")
    times.pytest_collection_modifyitems(run)
    assert [each.nodeid for each in run] == [
        "test/booted/b.py::a",
        "test/booted/b.py::b",
        "slow.py::a",
        "test/booted/a.py::a",
    ]


@pytest.mark.parametrize("marks", [[], [CONVERGED, pytest.mark.skipif(True, reason="")]])
def test_the_first_file_is_one_that_really_makes_the_saved_states(noted, marks):
    noted.write_text(json.dumps({"test/booted/a.py": 5, "test/booted/b.py": 9}))
    run = items("test/booted/b.py::a", marks=marks) + items(
        "test/booted/a.py::a", marks=[CONVERGED]
    )
    times.pytest_collection_modifyitems(run)
    assert run[0].nodeid == "test/booted/a.py::a"


def test_what_is_noted(noted):
    assert json.loads(noted.read_text()) == {"quick.py": 1, "slow.py": 100}


def test_the_slowest_tests_and_each_file_are_said(run, monkeypatch):
    monkeypatch.setattr(times, "SLOWEST", 2)
    said = Terminal()
    run.pytest_terminal_summary(said)
    assert said.lines == [
        "the 2 slowest tests, in seconds",
        "    2.0  slow.py::b",
        "    1.5  quick.py::a",
        "by file",
        "    3.0  slow.py",
        "    1.5  quick.py",
    ]


@pytest.mark.parametrize(("asked", "kept"), [("write", {"quick.py": 2, "slow.py": 3}), ("", None)])
def test_it_is_noted_when_one_asks_for_it(noted, run, monkeypatch, asked, kept):
    before = json.loads(noted.read_text())
    monkeypatch.setenv("CMHA_TIMES", asked)
    run.pytest_terminal_summary(Terminal())
    assert json.loads(noted.read_text()) == (kept or before)


@pytest.mark.parametrize("is_worker", [False, True])
def test_one_that_fails_is_named_at_once(is_worker):
    said = Terminal()
    config = SimpleNamespace(pluginmanager=SimpleNamespace(get_plugin=lambda name: said))
    run = times.Times(config)
    run.is_worker = is_worker
    run.pytest_runtest_logreport(report("slow.py::b"))
    run.pytest_runtest_logreport(report("slow.py::c", why="assert 1 == 2\n  and more"))
    assert said.lines == ([] if is_worker else ["\nfailed: slow.py::c: assert 1 == 2 and more"])


def test_what_runs_is_said_now_and_then(run):
    run.start = 0
    assert run.what_runs(300) == "after 5 min: 0 tests done; running: none"
    run.pytest_runtest_logstart("slow.py::d")
    run.pytest_runtest_logstart("slow.py::e")
    run.pytest_runtest_logfinish("slow.py::d")
    run.running["slow.py::e"] = 200
    assert run.what_runs(300) == "after 5 min: 1 tests done; running: slow.py::e (100 s)"


def test_it_is_said_until_the_run_is_over(monkeypatch):
    monkeypatch.setattr(times, "SECONDS_BETWEEN_LINES", 0)
    said = threading.Event()
    terminal = SimpleNamespace(write_line=lambda line: said.set())
    run = times.Times(SimpleNamespace(pluginmanager=SimpleNamespace(get_plugin=lambda _: terminal)))
    run.pytest_sessionstart()
    assert said.wait(10)
    run.pytest_sessionfinish()


def test_a_worker_of_a_run_says_nothing(run):
    run.is_worker = True
    said = Terminal()
    run.pytest_terminal_summary(said)
    assert said.lines == []


def test_what_is_noted_is_of_files_that_there_are(formula):
    for file, seconds in json.loads((formula / "test/runner/times.json").read_text()).items():
        path = formula / file.partition("[")[0]
        assert path.exists(), f"{file} is gone: CMHA_TIMES=write make test"
        assert seconds >= 1


def test_the_commands_of_the_lab_are_said(run):
    for spent in ({"restore converged": [1, 30.5], "on": [2, 1.0]}, {"on": [3, 0.5]}):
        properties = [("another's", "x"), (times.OF_THE_LAB, spent)]
        run.pytest_runtest_logreport(report("slow.py::b", properties=properties))
    said = Terminal()
    run.pytest_terminal_summary(said)
    assert said.lines[-2:] == ["   30.5     1  restore converged", "    1.5     5  on"]
    assert "by command of the lab" in said.lines[-3]


def test_of_a_file_that_was_skipped_nothing_is_noted(noted, run, monkeypatch):
    """As where no host can boot: it would be begun last where one can."""
    monkeypatch.setenv("CMHA_TIMES", "write")
    skipped = report("new.py::a", 0.01)
    skipped.when = "setup"
    run.pytest_runtest_logreport(skipped)
    run.pytest_terminal_summary(Terminal())
    assert "new.py" not in json.loads(noted.read_text())


def test_each_platform_counts_as_a_file(noted):
    platforms = Path(times.BY_PARAMETER[0])
    platforms.parent.mkdir(parents=True)
    platforms.touch()
    times.write({f"{platforms}[trixie]": 300, f"{platforms}[rhel-9]": 500})
    run = items(*(f"{platforms}::{test}[{on}]" for test in "ab" for on in ("trixie", "rhel-9")))
    times.pytest_collection_modifyitems(run)
    names = [each.nodeid.partition("::")[2] for each in run]
    assert names == ["a[rhel-9]", "b[rhel-9]", "a[trixie]", "b[trixie]"]
    assert times.file_of("slow.py::a[trixie]") == "slow.py"


def test_without_saved_states_the_longest_booted_file_is_begun_first(noted):
    noted.write_text(json.dumps({"test/booted/a.py": 5, "test/booted/b.py": 9, "slow.py": 100}))
    run = items("slow.py::a", "test/booted/a.py::a", "test/booted/b.py::a")
    times.pytest_collection_modifyitems(run)
    assert [each.nodeid for each in run] == [
        "test/booted/b.py::a",
        "slow.py::a",
        "test/booted/a.py::a",
    ]


def test_the_first_file_is_chosen_after_other_groups_are_left_out(pytestconfig):
    hooks = pytestconfig.hook.pytest_collection_modifyitems.get_hookimpls()
    called = [each.plugin_name for each in reversed(hooks)]
    assert called.index("groups") < called.index("times")
