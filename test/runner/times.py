"""How long each file of tests takes: in which order files are begun, and what is said of it at the end.
A test that fails is named at once, and so is now and then what runs: a run may be ended before its end.

    CMHA_TIMES=write make test-all

notes what was measured, in test/runner/times.json.
"""

import json
import os
import threading
import time
from collections import Counter
from pathlib import Path

import groups
import pytest
from xdist.scheduler import LoadFileScheduling

# A report's property: by command how often, and for how many seconds
OF_THE_LAB = "commands of the lab"

OF_BOOTED_HOSTS = "test/booted/"
# Their tests boot a lab for each parameter: each of these counts as a file
BY_PARAMETER = tuple(
    f"test/booted/{name}.py"
    for name in (
        "platforms/test_platforms",
        "salt/test_elsewhere",
        "commands/test_unreachable_standby",
        "commands/test_master_down",
        "smoke/test_main_job",
        "salt/test_delivery",
    )
)

NOTED = Path(__file__).with_name("times.json")
SLOWEST = 10
SECONDS_BETWEEN_LINES = 300  # on what runs
LONGEST_REASON = 600  # characters of why a test failed, where it is named


def pytest_configure(config):
    config.pluginmanager.register(Times(config), "times of this run")


def pytest_xdist_make_scheduler(config, log):
    return _ByFile(config, log) if config.getvalue("dist") == "loadfile" else None


class _ByFile(LoadFileScheduling):
    def _split_scope(self, nodeid):
        return file_of(nodeid)


@pytest.hookimpl(trylast=True)  # once other groups are left out
def pytest_collection_modifyitems(items):
    """What needs no booted hosts first: it says soonest what is wrong. Of each kind group by group, so that a
    run that is stopped has ended most of those that it began. The longest file first, and a new one before
    it: none is left over when the others are done. But one file with booted hosts is begun before all: it
    makes the lab's saved states, for which all others would wait, or else would run alone at the end."""
    noted = read()
    group_of = {file_of(item.nodeid): groups.group_of(item.nodeid) for item in items}
    longest = Counter()
    for file, group in group_of.items():
        longest[group] = max(longest[group], noted.get(file, float("inf")))
    from_converged = sorted({file_of(item.nodeid) for item in items if _begins_converged(item)})
    booted = sorted(file for file in group_of if file.startswith(OF_BOOTED_HOSTS))
    first = max(from_converged or booted, key=lambda file: noted.get(file, 0), default=None)

    def place(item):
        file = file_of(item.nodeid)
        return (
            file != first,
            file.startswith(OF_BOOTED_HOSTS),
            -longest[group_of[file]],
            group_of[file] or "",
            -noted.get(file, float("inf")),
        )

    items.sort(key=place)


def _begins_converged(item):
    """Not one that has a lab of its own, or that is skipped."""
    begins = "".join(mark.kwargs.get("begins", "") for mark in item.iter_markers("lab"))
    return "converged" in begins and not any(mark.args[0] for mark in item.iter_markers("skipif"))


class Times:
    """What the tests of a run took."""

    def __init__(self, config):
        self.config = config
        self.is_worker = hasattr(config, "workerinput")
        self.by_test = Counter()
        self.by_command = {}
        self.ran = set()  # the files of which not everything was skipped
        self.running = {}  # by test, since when
        self.done = 0
        self.start = time.monotonic()
        self.over = threading.Event()

    def pytest_sessionstart(self):
        if not self.is_worker:
            threading.Thread(target=self._say_what_runs, daemon=True).start()

    def pytest_sessionfinish(self):
        self.over.set()

    def pytest_runtest_logstart(self, nodeid):
        self.running[nodeid] = time.monotonic()

    def pytest_runtest_logfinish(self, nodeid):
        self.running.pop(nodeid, None)
        self.done += 1

    def pytest_runtest_logreport(self, report):
        if report.failed and not self.is_worker:
            self._named_at_once(report)
        self.by_test[report.nodeid] += report.duration
        if report.when == "call":
            self.ran.add(file_of(report.nodeid))
        for name, commands in report.user_properties:
            for command, (count, seconds) in commands.items() if name == OF_THE_LAB else ():
                before = self.by_command.get(command, (0, 0))
                self.by_command[command] = (before[0] + count, before[1] + seconds)

    def _named_at_once(self, report):
        crash = getattr(report.longrepr, "reprcrash", None)
        why = " ".join(crash.message.split())[:LONGEST_REASON] if crash else "see below"
        self._say(f"failed: {report.nodeid}: {why}")

    def _say_what_runs(self):
        while not self.over.wait(SECONDS_BETWEEN_LINES):
            self._say(self.what_runs(time.monotonic()))

    def what_runs(self, now):
        """A line on how far the run is, and for how many seconds each test has been running."""
        running = (f"{test} ({now - since:.0f} s)" for test, since in sorted(self.running.items()))
        return (
            f"after {(now - self.start) / 60:.0f} min: {self.done} tests done; "
            f"running: {', '.join(running) or 'none'}"
        )

    def _say(self, line):
        self.config.pluginmanager.get_plugin("terminalreporter").write_line(f"\n{line}")

    def pytest_terminal_summary(self, terminalreporter):
        if self.is_worker or not self.by_test:
            return
        by_file = Counter()
        for test, seconds in self.by_test.items():
            by_file[file_of(test)] += seconds
        for title, times in (
            (f"the {SLOWEST} slowest tests, in seconds", self.by_test.most_common(SLOWEST)),
            ("by file", by_file.most_common(2 * SLOWEST)),
        ):
            terminalreporter.section(title)
            for name, seconds in times:
                terminalreporter.write_line(f"{seconds:7.1f}  {name}")
        if self.by_command:
            terminalreporter.section("by command of the lab: seconds, how often")
        slowest = sorted(self.by_command.items(), key=lambda item: -item[1][1])
        for command, (count, seconds) in slowest[: 2 * SLOWEST]:
            terminalreporter.write_line(f"{seconds:7.1f}  {count:4}  {command}")
        if os.environ.get("CMHA_TIMES") == "write":
            write({**read(), **{file: by_file[file] for file in self.ran}})


def file_of(test):
    file, _, name = test.partition("::")
    _, bracket, parameter = name.partition("[")
    return file + bracket + parameter if file in BY_PARAMETER else file


def read():
    """Seconds by file, as they were noted last."""
    return json.loads(NOTED.read_text()) if NOTED.exists() else {}


def write(seconds):
    there = [file for file in sorted(seconds) if Path(file.partition("[")[0]).exists()]
    noted = {file: max(1, round(seconds[file])) for file in there}
    NOTED.write_text(json.dumps(noted, indent=1) + "\n")
