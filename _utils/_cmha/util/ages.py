"""Times as people read them: when something began, how long ago that is, and how long it took."""

from __future__ import annotations

import datetime
import email.utils
import re
import time

# As cmha and Pacemaker write a time with its zone. One after "=" is an argument, and has to stay as it is.
_ZONED = re.compile(
    r"(?<![=\w/.-])(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d:\d\d)(?:\.\d+)?(Z| ?[+-]\d\d:?\d\d)(?![\w/])"
)
# Pacemaker writes the time of a failure so, without its zone
_IN_WORDS = re.compile(r"\b[A-Z][a-z]{2} [A-Z][a-z]{2} [ \d]\d \d\d:\d\d:\d\d \d{4}\b")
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


def since(moment: str) -> str:
    return f"since {moment}"


def for_how_long(moment: str) -> str:
    """``for 3 h``, of a time in ISO 8601 and UTC; the time itself, where it has no age."""
    passed = age(moment)
    return f"for {passed}" if passed else since(for_people(moment))


def has_time(text: str) -> bool:
    return bool(_ZONED.search(text) or _IN_WORDS.search(text))


def for_people(text: str) -> str:
    """A text with each of its times written as ``2027-01-02 19:13:05 UTC``. Data keep ISO 8601."""
    return _IN_WORDS.sub(_as_local_time, _ZONED.sub(_as_utc, text))


def with_age(moment: str) -> str:
    """``2027-01-02 19:13:05 UTC (8 min ago)``, of a time in ISO 8601 and UTC."""
    passed = age(moment)
    return f"{for_people(moment)} ({passed} ago)" if passed else for_people(moment)


def _as_utc(found: re.Match[str]) -> str:
    day, clock, zone = found.groups()
    try:
        moment = datetime.datetime.strptime(f"{day} {clock}{zone.strip()}", "%Y-%m-%d %H:%M:%S%z")
        return f"{moment.astimezone(datetime.timezone.utc):%Y-%m-%d %H:%M:%S} UTC"
    except (ValueError, OverflowError):
        return found[0]


def _as_local_time(found: re.Match[str]) -> str:
    # unlike strptime, this reads English in any locale
    parts = email.utils.parsedate(found[0])
    if not parts:
        return found[0]
    return "{:04}-{:02}-{:02} {:02}:{:02}:{:02} in the host's time zone".format(*parts[:6])
