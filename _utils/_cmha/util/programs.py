"""
Starts a program, and ends it when it is late. Each has a session of its own, so that all that it has started
ends with it.
"""

from __future__ import annotations

import contextlib
import os
import signal
import subprocess
from collections.abc import Sequence
from typing import Any

# A process that hangs on a mount doesn't end even by SIGKILL
_DYING_SECONDS = 1


def start(command: Sequence[str], **options: Any) -> subprocess.Popen[Any]:
    """Beside its caller. ``options`` are those of ``Popen``; without them it reads nothing."""
    options.setdefault("stdin", subprocess.DEVNULL)
    return subprocess.Popen(command, start_new_session=True, **options)


def with_limit(command: Sequence[str], seconds: float) -> list[str]:
    """The command, such that it is killed after so long even if its caller is gone by then."""
    return ["timeout", "--signal=KILL", str(seconds), *command]


def kill(process: subprocess.Popen[Any]) -> None:
    with contextlib.suppress(ProcessLookupError):
        os.killpg(process.pid, signal.SIGKILL)


def run(
    command: Sequence[str], seconds: float, given: str = "", **options: Any
) -> subprocess.CompletedProcess[str]:
    """Until its end; it reads ``given``. One that is late is killed, and raises ``TimeoutExpired``."""
    pipes: dict[str, Any] = dict.fromkeys(("stdin", "stdout", "stderr"), subprocess.PIPE)
    process = start(command, encoding="utf-8", errors="replace", **pipes, **options)
    try:
        stdout, stderr = process.communicate(given, seconds)
    except BaseException:  # Ctrl-C doesn't reach another session
        kill(process)
        with contextlib.suppress(subprocess.TimeoutExpired):
            process.communicate(timeout=_DYING_SECONDS)
        raise
    return subprocess.CompletedProcess(command, process.returncode, stdout, stderr)
