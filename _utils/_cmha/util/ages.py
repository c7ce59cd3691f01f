"""How long ago something began, and how long it took, as people say it."""

from __future__ import annotations

import datetime
import re
import time

_TIME = r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ"
_SINCE = re.compile(rf"\bsince ({_TIME})")
# By so much a host's clock may be ahead of this one
_AHEAD_SECONDS = 60
# From which age on a unit is used, and its length; in seconds
_UNITS = ((2 * 86400, 86400, "d"), (3600, 3600, "h"), (60, 60, "min"), (0, 1, "s"))


def age(moment: str, now: float | None = None) -> str | None:
    """``3 h``, of a time in ISO 8601 and UTC. ``None`` where that is no time, or lies ahead."""
    try:
        began = datetime.datetime.strptime(moment, "%Y-%m-%dT%H:%M:%S%z").timestamp()
    except ValueError:
        return None
    seconds = (time.time() if now is None else now) - began
    if seconds < -_AHEAD_SECONDS:
        return None
    return span(seconds)


def span(seconds: float) -> str:
    """``3 h``, of an age in seconds."""
    seconds = max(seconds, 0)
    return next(
        f"{int(seconds // size)} {unit}" for least, size, unit in _UNITS if seconds >= least
    )


def duration(seconds: float) -> str:
    """Of an outage, which is told more exactly than an age."""
    if seconds < 120:
        return f"{seconds:.1f} s"
    return f"{seconds / 60:.0f} min" if seconds < 7200 else f"{seconds / 3600:.1f} h"


def shorten_since(line: str, now: float | None = None) -> str:
    """A line with ``for 3 h`` in place of its first ``since TIME``. A later one may be a person's words."""

    def shorten(found: re.Match[str]) -> str:
        passed = age(found[1], now)
        return f"for {passed}" if passed else found[0]

    return _SINCE.sub(shorten, line, count=1)
