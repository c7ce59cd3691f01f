"""From the alerts of a pair's two hosts to both ends of each stop by hand, with its outage. Pure."""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from _cmha.reports.absences import SAME_TIME_SECONDS
from _cmha.reports.records import Alert

BY = "systemctl"

# How the start guard's alert of a stop ends
_LASTS = "until it is started again"
# So soon after the end of a hold, a start by Pacemaker is that of the stopped service
_START_SECONDS = 1200


class End(NamedTuple):
    """``kind`` is ``stop`` or ``start``. ``seconds``: from the stop until the service served again."""

    kind: str
    alert: Alert
    seconds: float | None = None


def find(alerts: Sequence[Alert]) -> Iterator[End]:
    """Of alerts in their order. A start by hand has the outage; where something else has ended the hold, the
    stop has it."""
    by_hand = [each for each in alerts if each.kind == "hold" and each.task in ("stop", "start")]
    stops = [each for each in by_hand if each.task == "stop"]
    outages = {}
    for stop, next_stop in zip(stops, [*(each.time for each in stops[1:]), math.inf]):
        later = [each for each in alerts if each.time > stop.time]
        end = next((each for each in later if _ends_hold(each, stop)), None)
        if not end or end.time >= next_stop:
            continue
        is_by_hand = (end.kind, end.task) == ("hold", "start")
        start = end if is_by_hand else _find_start_by_pacemaker(end, later)
        served = min(_find_return(start or end, later), next_stop)
        outages[end if is_by_hand else stop] = served - stop.time
    for alert in by_hand:
        yield End(alert.task, alert, outages.get(alert))


def without_idle_starts(alerts: Sequence[Alert]) -> list[Alert]:
    """Of alerts in their order. While a stop holds, Pacemaker's starts of the service start nothing."""
    found, is_held = [], False
    for alert in alerts:
        if alert.kind == "hold":
            is_held = alert.task == "stop" and alert.text.endswith(_LASTS)
        if not (is_held and _is_start_by_pacemaker(alert)):
            found.append(alert)
    return found


def _ends_hold(alert: Alert, stop: Alert) -> bool:
    """While the stop holds, a start by Pacemaker succeeds without starting anything. A stop whose alert
    doesn't end with ``_LASTS`` was kept in one host's /run, and ended with that host."""
    if stop.text.endswith(_LASTS):
        return alert.kind == "hold"
    if alert.node == stop.node:
        return alert.kind in ("hold", "down")
    return _is_start_by_pacemaker(alert)


def _find_start_by_pacemaker(end: Alert, later: list[Alert]) -> Alert | None:
    soon_after = (each for each in later if 0 <= each.time - end.time <= _START_SECONDS)
    return next(filter(_is_start_by_pacemaker, soon_after), None)


def _is_start_by_pacemaker(alert: Alert) -> bool:
    return (alert.kind, alert.task, alert.rc) == ("resource", "start", 0) and alert.of_service


def _find_return(start: Alert, later: list[Alert]) -> float:
    """When the service served again. Until its host has told that: at the earliest."""
    back = next((each for each in later if (each.kind, each.node) == ("back", start.node)), None)
    if back and (back.since or 0) < start.time + SAME_TIME_SECONDS:
        return max(back.time, start.time)
    return start.time
