"""Drops the conditions of source files one at a time, and names those that no test notices.

    make mutants [FILES="checks/self_heal.py"]

table.toml has the files and their tests. Cosmic Ray makes the mutants, by the operator in plugin/. They are
run by forked_tests.py, since Cosmic Ray's own runner changes the checkout and starts Python anew for each.

Exits with 1 if too few are noticed, and with 2 if there is no result.
"""

from __future__ import annotations

import json
import os
import signal
import subprocess
import sys
import tempfile
import time
from collections import deque
from collections.abc import Callable, Generator, Iterable
from dataclasses import dataclass
from functools import partial
from pathlib import Path

import forked_tests
import mutants_table
import pytest
from forked_tests import Copy, Cost, Outcome
from mutants_table import LIBRARY, NoResult

HERE = Path(__file__).resolve().parent
CHECKOUT = HERE.parent.parent
NEEDED_PERCENT = 95
POLL_SECONDS = 0.01
# A test has failed; or the mutant can't be imported, by a file of tests or by a conftest.py
FAILURES = (pytest.ExitCode.TESTS_FAILED, pytest.ExitCode.INTERRUPTED, pytest.ExitCode.USAGE_ERROR)

# Work on one copy: it starts a run of pytest, yields, and is sent the outcome
Steps = Generator[None, Outcome, None]
Job = Callable[[Copy], Steps]


@dataclass(frozen=True, order=True)
class Mutant:
    file: str
    line: int
    condition: str
    how: str
    source: str

    def __str__(self) -> str:
        return f"{LIBRARY / self.file}:{self.line}: {self.how}: {self.condition}"


class Trial:
    """The jobs of a run, and what they have found."""

    def __init__(self, table: dict[str, list[str]]) -> None:
        self.table = table
        self.usual: dict[str, Cost] = {}
        self.survivors: list[Mutant] = []
        self.endless: list[Mutant] = []
        self.cpu_seconds = 0.0

    def measure(self, tests: str, copy: Copy) -> Steps:
        """Tests that fail without a mutant would seem to notice each."""
        copy.start(tests, None)
        outcome = yield
        if outcome.code != pytest.ExitCode.OK:
            raise NoResult(f"{tests} doesn't pass without a mutant:\n{copy.log.read_text()}")
        self.usual[tests] = outcome.cost
        print(f"{tests} passes, in {outcome.cost.cpu_seconds:.1f} s of CPU with its first imports")
        forked_tests.preload(copy)

    def judge(self, mutant: Mutant, copy: Copy) -> Steps:
        path = LIBRARY / mutant.file
        original = (copy.top / path).read_text(encoding="utf-8")
        copy.write(path, mutant.source)
        for tests in self.table[mutant.file]:
            copy.start(tests, self.usual[tests])
            outcome = yield
            self.cpu_seconds += outcome.cost.cpu_seconds
            if outcome.is_over_time:
                self.endless.append(mutant)
                break
            if outcome.code in FAILURES:
                break
            if outcome.code != pytest.ExitCode.OK:
                raise NoResult(
                    f"{mutant}: pytest ends with {outcome.code}:\n{copy.log.read_text()}"
                )
        else:
            self.survivors.append(mutant)
        copy.write(path, original)


def run_jobs(jobs: Iterable[Job], copies: list[Copy]) -> None:
    """As many at a time as there are copies."""
    waiting = deque(jobs)
    running: dict[Copy, Steps] = {}
    while waiting or running:
        for copy in copies:
            if copy not in running and waiting:
                running[copy] = waiting.popleft()(copy)
                next(running[copy])
        time.sleep(POLL_SECONDS)
        for copy, steps in list(running.items()):
            if outcome := copy.outcome():
                try:
                    steps.send(outcome)
                except StopIteration:
                    del running[copy]


def mutants_of(file: str, copy: Copy, venv: str) -> list[Mutant]:
    command = [f"{venv}/bin/python", HERE / "plugin/make_mutants.py", copy.top / LIBRARY / file]
    listed = json.loads(subprocess.check_output(command))
    if not listed:
        raise NoResult(f"{file} has no condition; take it out of {mutants_table.PATH}")
    print(f"{file} has {len(listed)} conditions to drop")
    return [Mutant(file, **each) for each in listed]


def report(trial: Trial, count: int, seconds: float) -> bool:
    """Returns whether enough were noticed."""
    for mutant in sorted(trial.endless):
        print(f"noticed, since its tests don't end: {mutant}")
    for mutant in sorted(trial.survivors):
        print(mutant)
    print(f"a mutant took {seconds / count:.2f} s, and {trial.cpu_seconds / count:.2f} s of CPU")
    noticed = count - len(trial.survivors)
    percent = 100 * noticed // count
    print(f"{noticed} of {count} dropped conditions noticed ({percent} %)")
    return percent >= NEEDED_PERCENT


def run(table: dict[str, list[str]], copies: list[Copy]) -> bool:
    venv = subprocess.check_output([HERE / "cosmic-ray-venv"], text=True).strip()
    for copy in copies:
        copy.fill()
    mutants = [mutant for file in table for mutant in mutants_of(file, copies[0], venv)]
    forked_tests.prepare()
    trial = Trial(table)
    all_tests = dict.fromkeys(tests for row in table.values() for tests in row)
    run_jobs((partial(trial.measure, tests) for tests in all_tests), copies)
    began = time.monotonic()
    run_jobs((partial(trial.judge, mutant) for mutant in mutants), copies)
    return report(trial, len(mutants), time.monotonic() - began)


def main(files: list[str]) -> int:
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # the forks end, and the copies go
    with tempfile.TemporaryDirectory(prefix="cmha-mutants-") as directory:
        cores = len(os.sched_getaffinity(0))
        copies = [Copy(CHECKOUT, Path(directory, str(core))) for core in range(cores)]
        try:
            return 0 if run(mutants_table.read(CHECKOUT, files), copies) else 1
        except (NoResult, subprocess.CalledProcessError) as error:
            print(f"mutants: {error}", file=sys.stderr)
            return 2
        except KeyboardInterrupt:
            return 2
        finally:
            for copy in copies:
                copy.stop()


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
