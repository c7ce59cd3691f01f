"""A time limit for what has none: a socket's timeout holds for each byte, and for no name's lookup."""

from __future__ import annotations

import logging
import threading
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
    seconds: float,
    finders: Mapping[str, Callable[[], _Value]],
    is_enough: Callable[[_Value | None], bool] = lambda _: False,
) -> dict[str, _Value | None]:
    """What each returns, side by side. One that is late is left out; one that raises has ``None``.
    A value that ``is_enough`` ends the wait."""
    found: dict[str, _Value | None] = {}
    done = threading.Event()

    def find(name: str) -> None:
        try:
            found[name] = finders[name]()
        except Exception:
            log.warning("cmha can't look at %s", name, exc_info=True)
            found[name] = None
        if len(found) == len(finders) or is_enough(found[name]):
            done.set()

    for name in finders:
        threading.Thread(target=find, args=(name,), daemon=True).start()
    done.wait(seconds if finders else 0)
    return dict(found)
