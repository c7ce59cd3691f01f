"""A time limit for what has none: a socket's timeout holds for each byte, and for no name's lookup."""

from __future__ import annotations

import logging
import threading
from collections.abc import Callable, Mapping
from functools import partial
from typing import TypeVar

log = logging.getLogger(__name__)

_Value = TypeVar("_Value")
_Late = TypeVar("_Late")


def call_within(seconds: float, find: Callable[[], _Value], late: _Late) -> _Value | _Late:
    """What ``find`` returns or raises in time, or else ``late``. A call that breaks isn't late."""
    return need_all_within(seconds, {"": find}).get("", late)


def try_within(seconds: float, what: str, find: Callable[[], _Value]) -> _Value | None:
    """``None`` where ``find`` is late or raises, since nothing is known then. ``what`` is for the log."""
    return call_all_within(seconds, {what: find}).get(what)


def call_all_within(
    seconds: float,
    finders: Mapping[str, Callable[[], _Value]],
    is_enough: Callable[[_Value | None], bool] = lambda _: False,
) -> dict[str, _Value | None]:
    """As ``need_all_within``, but one that raises has ``None``."""

    def find_or_log(name: str) -> _Value | None:
        try:
            return finders[name]()
        except Exception:
            log.warning("cmha failed to check %s", name, exc_info=True)
            return None

    guarded = {name: partial(find_or_log, name) for name in finders}
    return need_all_within(seconds, guarded, is_enough)


def need_all_within(
    seconds: float,
    finders: Mapping[str, Callable[[], _Value]],
    is_enough: Callable[[_Value], bool] = lambda _: False,
) -> dict[str, _Value]:
    """What each returns, side by side. One that is late is left out, and the first error is raised. A value
    that ``is_enough`` ends the wait."""
    found: dict[str, _Value] = {}
    errors: list[Exception] = []
    done = threading.Event()

    def find(name: str) -> None:
        try:
            found[name] = finders[name]()
        except Exception as error:
            errors.append(error)
        if errors or len(found) == len(finders) or is_enough(found[name]):
            done.set()

    for name in finders:
        threading.Thread(target=find, args=(name,), daemon=True).start()
    done.wait(seconds if finders else 0)
    if errors:
        raise errors[0]
    return dict(found)
