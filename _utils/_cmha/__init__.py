"""
cmha's library. It is private: only the formula's own modules, states, runner and beacons import it.

A folder imports only from those below it: actions, screens, reports, master or host, questions, checks,
pillar, cloudera, fencing, corosync, cib, pacemaker, util.

After a sync Salt executes its own modules anew, but Python keeps a package that it has imported. So each of
Salt's modules calls ``refresh`` before it imports from here, and this file imports none of its parts.
"""

import contextlib
import importlib
import os
import sys
import threading
from collections.abc import Iterator

# Salt shows this as the reason why a module or the runner isn't available. So this file and the runner keep
# to the syntax of Python 3.6, under which SLES 15 runs its own Salt.
OLDEST_PYTHON = (3, 9)
if sys.version_info < OLDEST_PYTHON:
    raise ImportError(
        "this Salt runs under Python {}.{}, and cmha needs {}.{} or later; install Salt 3006 or later from "
        "the Salt Project's packages, which bring their own Python".format(
            *sys.version_info[:2], *OLDEST_PYTHON
        )
    )

# The open files of the sites that this process has locked, by path. A package imported anew would not
# know them, and would wait for its own process.
open_locks: dict[str, int] = {}


def _stamps(directory: str) -> Iterator[tuple[str, int, int]]:
    try:
        entries = list(os.scandir(directory))
    except OSError:  # a sync removes it at this moment
        return
    for entry in entries:
        if entry.name.endswith(".py"):
            with contextlib.suppress(OSError):
                status = entry.stat()
                yield entry.path, status.st_mtime_ns, status.st_size
        elif entry.name != "__pycache__":
            yield from _stamps(entry.path)


_DIRECTORY = os.path.dirname(__file__)
_IMPORTED = frozenset(_stamps(_DIRECTORY))
_THIS = sys.modules[__name__]
_ONE_THREAD = threading.Lock()


def refresh() -> None:
    """Have the next import read the package anew, if its files have changed since it was imported."""
    if open_locks or frozenset(_stamps(_DIRECTORY)) == _IMPORTED:
        return
    with _ONE_THREAD:
        if sys.modules.get(__name__) is not _THIS:  # another thread was first
            return
        # a copy, since a finalizer or another thread may import something meanwhile
        for name in sys.modules.copy():
            if name.startswith(f"{__name__}."):
                sys.modules.pop(name, None)
        importlib.invalidate_caches()
        del sys.modules[__name__]
