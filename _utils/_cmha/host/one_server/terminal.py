"""What the administrator reads and types, and the programs that a step runs."""

from __future__ import annotations

import getpass
import re
import socket
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path
from typing import Any

Check = Callable[[], object]

# MariaDB's client repeats a statement that has failed, with all its rows, before the error
_STATEMENT = re.compile(r"^-{14}\n.*\n-{14}$", re.MULTILINE | re.DOTALL)
# A database server's own error; or else a program's. Warnings and notices may come before either.
_ERRORS = (re.compile(r"(^|: +)(ERROR|FATAL)[: ]"), re.compile(r"(^|: )(error|Got error):"))


class Refusal(Exception):
    """Ends the command. Each argument is a line: what is wrong, and what to do."""


def say(text: str) -> None:
    print(f"{socket.gethostname()}: {text}", flush=True)


def complain(text: str) -> None:
    print(f"{socket.gethostname()}: error: {text}", file=sys.stderr, flush=True)


def need_all(checks: list[Check]) -> None:
    """Runs each check, so that one run names all that is wrong."""
    lines: list[str] = []
    for check in checks:
        try:
            check()
        except Refusal as refusal:
            lines += refusal.args
    if lines:
        raise Refusal(*dict.fromkeys(lines))


def ask_password(prompt: str) -> str:
    try:
        typed = getpass.getpass(prompt) if sys.stdin.isatty() else input()
    except EOFError:
        raise Refusal("no password was given. Type this command in a terminal") from None
    return typed


def attempt(*command: str | Path, **options: Any) -> subprocess.CompletedProcess[str]:
    """Runs a program, and keeps what it prints off the screen."""
    options.setdefault("stdout", subprocess.PIPE)
    if "input" not in options:
        options.setdefault("stdin", subprocess.DEVNULL)
    return subprocess.run(
        command, stderr=subprocess.PIPE, errors="surrogateescape", check=False, **options
    )


def run(*command: str | Path, **options: Any) -> str:
    """As ``attempt``, for a program that has to succeed. Returns its output."""
    done = attempt(*command, **options)
    if done.returncode:
        raise Refusal(
            f"{Path(command[0]).name} failed ({describe_failure(done)}). "
            "Fix that, and run the same command again"
        )
    return done.stdout or ""


def describe_failure(done: subprocess.CompletedProcess[str]) -> str:
    """The first error is the cause, and may be followed by thousands."""
    lines = [each.strip() for each in _STATEMENT.sub("", done.stderr).splitlines() if each.strip()]
    errors = (number for form in _ERRORS for number, it in enumerate(lines) if form.search(it))
    first = next(errors, 0)
    return " ".join(lines[first : first + 2]).rstrip(".") or f"exit code {done.returncode}"


def format_size(size: int) -> str:
    return f"{size / 2**30:.1f} GiB" if size >= 2**30 else f"{-(-size // 2**20)} MiB"
