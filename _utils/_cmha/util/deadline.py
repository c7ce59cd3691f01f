"""A time limit for what has none: a socket's timeout holds for each byte, and for no name's lookup."""

from __future__ import annotations

import logging
import threading
import time
from collections.abc import Callable, Mapping
from typing import TypeVar

log = logging.getLogger(__name__)

_Value = TypeVar("_Value")
_Late = TypeVar("_Late")


def call_within(seconds: float, find: Callable[[], _Value], late: _Late) -> _Value | _Late:
    """What ``find`` returns in time, or else ``late``."""
    found: list[_Value] = []
    thread = threading.Thread(target=lambda: found.append(find()), daemon=True)
    thread.start()
    thread.join(seconds)
    return found[0] if found else late


def call_all_within(
    seconds: float, finders: Mapping[str, Callable[[], _Value]]
) -> dict[str, _Value | None]:
    """What each returns, side by side. One that is late is left out; one that raises has ``None``."""
    found: dict[str, _Value | None] = {}

    def find(name: str) -> None:
        try:
            found[name] = finders[name]()
        except Exception:
            log.warning("cmha can't look at %s", name, exc_info=True)
            found[name] = None

    threads = [threading.Thread(target=find, args=(name,), daemon=True) for name in finders]
    for thread in threads:
        thread.start()
    end = time.monotonic() + seconds
    for thread in threads:
        thread.join(max(end - time.monotonic(), 0))
    return dict(found)
