"""Runs pytest in a copy of the checkout, in a fork of this process.

To start Python and to import Salt and pytest takes longer than most files of unit tests. A fork has all
that already. This process imports nothing of the formula or of its tests, so each fork reads them as they
are then.
"""

from __future__ import annotations

import contextlib
import gc
import importlib
import math
import os
import resource
import shutil
import signal
import subprocess
import sys
import time
import traceback
from dataclasses import dataclass
from pathlib import Path
from typing import NoReturn

import hypothesis
import pytest

# Of the installed plugins, only those that test/conftest.py and pyproject.toml need
PYTEST_OPTIONS = (
    *("-p", "xdist.plugin", "-p", "pytest_timeout", "-p", "no:cacheprovider"),
    *("--exitfirst", "--quiet"),
)
# A mutant may loop or wait for ever. Its tests get this multiple of their usual time, and some seconds more.
# The limit on the processor's time holds on a busy machine too; the one on the clock is for what only waits.
CPU_FACTOR, CPU_MARGIN_SECONDS = 3, 5
CLOCK_FACTOR, CLOCK_MARGIN_SECONDS = 10, 60


@dataclass(frozen=True)
class Cost:
    seconds: float
    cpu_seconds: float


@dataclass(frozen=True)
class Outcome:
    """``code`` is pytest's exit code, or the negative number of a signal."""

    code: int
    is_over_time: bool
    cost: Cost


class Copy:
    """The checkout's files, also those that aren't committed. One run of pytest at a time uses it."""

    def __init__(self, checkout: Path, directory: Path) -> None:
        self.top = directory / "checkout"
        self.log = directory / "pytest.log"
        self.imported = directory / "imported.txt"
        self._checkout = checkout
        self._temporary = directory / "tmp"
        self._pid = 0
        self._began = 0.0
        self._deadline = math.inf

    def fill(self) -> None:
        command = ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"]
        listed = subprocess.check_output(command, cwd=self._checkout, text=True)
        for name in listed.split("\0"):
            if (self._checkout / name).is_file():
                (self.top / name).parent.mkdir(parents=True, exist_ok=True)
                shutil.copy2(self._checkout / name, self.top / name)

    def write(self, name: Path, source: str) -> None:
        path = self.top / name
        path.write_text(source, encoding="utf-8")
        # Python would take the bytecode of another mutant that has the same size and the same second
        for bytecode in path.parent.glob(f"__pycache__/{path.stem}.*.pyc"):
            bytecode.unlink()

    def start(self, tests: str, usual: Cost | None) -> None:
        """``usual`` is what these tests take without a mutant. The run that measures it has no limit."""
        sys.stdout.flush()
        self._began, self._deadline = time.monotonic(), math.inf
        if usual:
            self._deadline = self._began + usual.seconds * CLOCK_FACTOR + CLOCK_MARGIN_SECONDS
        self._pid = os.fork()
        if self._pid == 0:
            self._in_the_fork(tests, usual)

    def outcome(self) -> Outcome | None:
        """Of the run that was started; ``None`` while it goes on."""
        is_late = time.monotonic() > self._deadline
        if is_late:
            self._kill()
        pid, status, usage = os.wait4(self._pid, 0 if is_late else os.WNOHANG)
        if pid == 0:
            return None
        self._kill()  # what a test has left running
        self._pid = 0
        code = os.waitstatus_to_exitcode(status)
        cost = Cost(time.monotonic() - self._began, usage.ru_utime + usage.ru_stime)
        return Outcome(code, is_late or code == -signal.SIGXCPU, cost)

    def stop(self) -> None:
        if self._pid:
            os.kill(self._pid, signal.SIGKILL)  # it may not have its own group yet
            self._kill()
            os.waitpid(self._pid, 0)
            self._pid = 0

    def _kill(self) -> None:
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self._pid, signal.SIGKILL)

    def _in_the_fork(self, tests: str, usual: Cost | None) -> NoReturn:
        code = pytest.ExitCode.INTERNAL_ERROR
        try:
            os.setsid()
            signal.signal(signal.SIGTERM, signal.SIG_DFL)
            os.chdir(self.top)
            with self.log.open("w") as log:
                os.dup2(log.fileno(), sys.stdout.fileno())
                os.dup2(log.fileno(), sys.stderr.fileno())
            options = [*PYTEST_OPTIONS, f"--basetemp={self._temporary}"]
            if usual:
                _limit_cpu(usual)
                options.append("--tb=no")  # to format a failure takes long, and nobody reads it
            code = pytest.main([*options, tests])
            if not usual:
                self.imported.write_text("\n".join(_installed_modules()))
        except BaseException:
            traceback.print_exc()
        finally:
            sys.stdout.flush()
            os._exit(code)


def prepare() -> None:
    """Sets what all forks inherit."""
    os.environ["PYTEST_DISABLE_PLUGIN_AUTOLOAD"] = "1"
    # The same examples each time. A failure needs no shrinking, and a slow machine is no failure.
    hypothesis.settings.register_profile(
        "mutants",
        derandomize=True,
        database=None,
        deadline=None,
        phases=[hypothesis.Phase.explicit, hypothesis.Phase.generate],
        report_multiple_bugs=False,
        suppress_health_check=[hypothesis.HealthCheck.too_slow],
    )
    hypothesis.settings.load_profile("mutants")


def preload(copy: Copy) -> None:
    """Imports what the last run without a mutant has imported from Python's and Salt's installation."""
    for name in copy.imported.read_text().split():
        with contextlib.suppress(ImportError):  # then each fork imports it in its own way
            importlib.import_module(name)
    gc.freeze()  # else each fork's garbage collector visits, and so copies, all of that


def _installed_modules() -> list[str]:
    installations = (os.path.join(sys.prefix, "lib"), os.path.join(sys.base_prefix, "lib"))
    return [
        name
        for name, module in sys.modules.copy().items()
        if str(getattr(module, "__file__", "")).startswith(installations)
    ]


def _limit_cpu(usual: Cost) -> None:
    seconds = math.ceil(usual.cpu_seconds * CPU_FACTOR + CPU_MARGIN_SECONDS)
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
    resource.setrlimit(resource.RLIMIT_CPU, (seconds, seconds + 1))
