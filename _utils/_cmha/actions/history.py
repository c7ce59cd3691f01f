"""What has happened at sites."""

from __future__ import annotations

import re
import time
from datetime import datetime, timezone
from typing import Any

from _cmha.actions import reports
from _cmha.master import arguments
from _cmha.pillar import site_list
from _cmha.reports import entries, history
from _cmha.util.findings import ERROR, Finding

_DAY = 86400
_UNIT_SECONDS = {
    "s|secs?|seconds?": 1,
    "m|mins?|minutes?": 60,
    "h|hrs?|hours?": 3600,
    "d|days?": _DAY,
    "w|weeks?": 7 * _DAY,
    "months?": 31 * _DAY,
    "y|years?": 365 * _DAY,
}
_DAYS_AGO = {"today": 0, "yesterday": 1}
_DATE = re.compile(r"[0-9]{4}-[0-9]{2}-[0-9]{2}([T ].+)?")


def report(
    opts: dict[str, Any], only: list[str] | None, pair: str | None, since: object
) -> reports.Report:
    """What the runner's ``history`` returns."""
    try:
        first = parse_since(since)
    except ValueError as error:
        return _refused(arguments.bad_argument(str(error)))
    known = history.known_pairs(opts)
    sites = [site for site, _ in known]
    for name in only or ():
        if not any(site_list.is_meant(site, [name]) for site in sites):
            text = f"this master has no history of a site {name}"
            return _refused(Finding("site-unknown", ERROR, text, "salt-run cmha.sites lists them"))
    meant = history.select(known, only, pair)
    if pair and not meant:
        others = [name for _, name in history.select(known, only, None)]
        return _refused(arguments.not_one("pair", pair, [], others))
    found = history.of_pairs(opts, meant, first)
    begins = None if first is None else entries.format_time(first)
    # the entries are plain data already, and many
    return {**reports.of_checks("history", found.warnings, since=begins), "entries": found.entries}


def parse_since(since: object) -> float | None:
    """Seconds of the epoch, or ``None`` for ``all``. Raises ValueError with a line for people."""
    text, now = str(since), time.time()
    if text == "all":
        return None
    if text.lower() in _DAYS_AGO:
        return (now // _DAY - _DAYS_AGO[text.lower()]) * _DAY
    for unit, length in _UNIT_SECONDS.items():
        if duration := re.fullmatch(rf"([0-9]{{1,9}}) ?(?:{unit})(?: ago)?", text.lower()):
            return max(0.0, now - int(duration[1]) * length)
    wrong = ValueError(
        f"since is {text[:60]!r}, but must be a duration (30m, 12h, 7d, 4w, 1y), a date in UTC "
        "(2026-03-01, 2026-03-01T14:30), or all"
    )
    if not _DATE.fullmatch(text):
        raise wrong
    try:
        moment = datetime.fromisoformat(text.removesuffix("Z"))
        seconds = moment.replace(tzinfo=moment.tzinfo or timezone.utc).timestamp()
    except (ValueError, OverflowError):
        raise wrong from None
    if seconds > now:
        raise ValueError(
            f"since is {text}, which is in the future; the time is now {entries.format_time(now)}"
        )
    return max(0.0, seconds)


def _refused(finding: Finding) -> reports.Report:
    return reports.of_checks("history", [finding], since=None, entries=[])
