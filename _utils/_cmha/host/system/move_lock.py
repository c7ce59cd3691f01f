"""Whether a move's job is at work on this host. Its lock ends with its process, however that ends."""

from __future__ import annotations

import contextlib
import fcntl
from collections.abc import Iterator
from pathlib import Path

_PATH = Path("/var/run/cmha-move.lock")


@contextlib.contextmanager
def held() -> Iterator[None]:
    """Several jobs can hold it."""
    _PATH.touch(0o600)
    with _PATH.open() as file:
        fcntl.flock(file, fcntl.LOCK_SH)
        yield


def is_held() -> bool:
    try:
        with _PATH.open() as file:
            fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except OSError as error:
        return isinstance(error, BlockingIOError)
    return False
