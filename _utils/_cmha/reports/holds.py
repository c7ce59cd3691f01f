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


class Hold(NamedTuple):
    """One that ``lasts`` is in the CIB. Releases up to 202701-2 kept it on one host, with which it ended."""

    stop: Alert
    lasts: bool

    def find_release(self, alerts: Sequence[Alert]) -> Alert | None:
        """The first alert by which the stop no longer holds. That of its end may have got lost."""
        later = (each for each in alerts if each.time > self.stop.time)
        return next(filter(self._releases, later), None)

    def _releases(self, alert: Alert) -> bool:
        if alert.kind == "hold":
            return alert.task != "stop" or not self.lasts
        if alert.kind == "back":
            return alert.time > self.stop.time + SAME_TIME_SECONDS
        is_lost = (alert.kind, alert.text, alert.node) == ("node", "lost", self.stop.node)
        return not self.lasts and (is_lost or alert.is_of_operation("start", "stop", "monitor"))


class End(NamedTuple):
    """``kind`` is ``stop`` or ``start``. ``seconds``: from the stop until the service served again."""

    kind: str
    alert: Alert
    seconds: float | None = None


def list_all(alerts: Sequence[Alert]) -> list[Hold]:
    """Of alerts in their order. The guard tells of an earlier release's stop again when it takes it over."""
    found: list[Hold] = []
    for stop in (each for each in alerts if (each.kind, each.task) == ("hold", "stop")):
        lasts = stop.text.endswith(_LASTS)
        if lasts and found and found[-1].find_release(alerts) is stop:
            found[-1] = found[-1]._replace(lasts=True)
        else:
            found.append(Hold(stop, lasts))
    return found


def find(alerts: Sequence[Alert]) -> Iterator[End]:
    """Of alerts in their order. A start by hand has the outage; where something else has ended the hold, the
    stop has it."""
    found = list_all(alerts)
    outages = {}
    for hold, next_stop in zip(found, [*(each.stop.time for each in found[1:]), math.inf]):
        later = [each for each in alerts if each.time > hold.stop.time]
        end = next((each for each in later if _ends_hold(each, hold)), None)
        if not end or end.time >= next_stop:
            continue
        is_by_hand = (end.kind, end.task) == ("hold", "start")
        start = end if is_by_hand else _find_start_by_pacemaker(end, later)
        served = min(_find_return(start or end, later), next_stop)
        outages[end if is_by_hand else hold.stop] = served - hold.stop.time
    starts = [each for each in alerts if (each.kind, each.task) == ("hold", "start")]
    for alert in [*(each.stop for each in found), *starts]:
        yield End(alert.task, alert, outages.get(alert))


def _ends_hold(alert: Alert, hold: Hold) -> bool:
    """While the stop holds, a start by Pacemaker succeeds without starting anything."""
    if hold.lasts:
        return alert.kind == "hold" and alert.task != "stop"
    if alert.node == hold.stop.node:
        return alert.kind in ("hold", "down")
    return _is_start_by_pacemaker(alert)


def _find_start_by_pacemaker(end: Alert, later: list[Alert]) -> Alert | None:
    soon_after = (each for each in later if 0 <= each.time - end.time <= _START_SECONDS)
    return next(filter(_is_start_by_pacemaker, soon_after), None)


def _is_start_by_pacemaker(alert: Alert) -> bool:
    return alert.is_of_operation("start") and alert.rc == 0


def _find_return(start: Alert, later: list[Alert]) -> float:
    """When the service served again. Until its host has told that: at the earliest."""
    back = next((each for each in later if (each.kind, each.node) == ("back", start.node)), None)
    if back and (back.since or 0) < start.time + SAME_TIME_SECONDS:
        return max(back.time, start.time)
    return start.time
