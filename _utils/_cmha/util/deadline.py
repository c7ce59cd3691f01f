"""A time limit for what has none: a socket's timeout holds for each byte, and for no name's lookup."""

from __future__ import annotations

import threading
from collections.abc import Callable
from typing import TypeVar

_Value = TypeVar("_Value")
_Late = TypeVar("_Late")


def call_within(seconds: float, find: Callable[[], _Value], late: _Late) -> _Value | _Late:
    """What ``find`` returns in time, or else ``late``."""
    found: list[_Value] = []
    thread = threading.Thread(target=lambda: found.append(find()), daemon=True)
    thread.start()
    thread.join(seconds)
    return found[0] if found else late
