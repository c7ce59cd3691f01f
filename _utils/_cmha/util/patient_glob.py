"""``glob`` for a thread with a deadline. Python's own asks each link in a directory what it leads to, and
before 3.11 keeps the interpreter's lock meanwhile: one link into a dead mount stops all threads."""

from __future__ import annotations

import contextlib
import fnmatch
import os
from glob import has_magic


def glob(pattern: str) -> list[str]:
    if not has_magic(pattern):
        return [pattern] if os.path.lexists(pattern) else []
    above, name = os.path.split(pattern)
    found: list[str] = []
    for directory in glob(above):
        with contextlib.suppress(OSError):
            names = fnmatch.filter(os.listdir(directory), name) if has_magic(name) else [name]
            shown = (each for each in names if name.startswith(".") or not each.startswith("."))
            found += filter(os.path.lexists, (os.path.join(directory, each) for each in shown))
    return found
