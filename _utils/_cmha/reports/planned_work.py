"""From a pair's records to the times in which it was paused, or a person kept its service stopped. Pure."""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from _cmha.reports import holds
from _cmha.reports.absences import SAME_TIME_SECONDS
from _cmha.reports.records import SKEW_SECONDS, Action, Alert


class Pause(NamedTuple):
    """Pacemaker manages nothing. ``until`` is infinite while it lasts."""

    since: float
    until: float

    def covers(self, time: float) -> bool:
        return self.since <= time < self.until


class Standstill(NamedTuple):
    """
    The service is stopped, so nothing that happens to a host takes it down or moves it.

    pause
        That has stopped the service. Without one, a person has stopped it by hand.
    node
        Where the service is afterwards, if that is known.
    """

    since: float
    until: float
    pause: Action | None = None
    node: str | None = None

    @property
    def began(self) -> float:
        """A stop takes its time."""
        return self.pause.time if self.pause else self.since

    def covers(self, time: float) -> bool:
        return self.since <= time < self.until


def find_pauses(alerts: Sequence[Alert], actions: Sequence[Action]) -> list[Pause]:
    """
    Of records in their order. A pause may have been ended by hand, or at another master. Where Pacemaker is
    at work again without a resume, nobody knows since when, and the pause excuses nothing.
    """
    at_work = [each.time for each in alerts if _shows_management(each, actions)]
    pauses = []
    for pause in (each for each in actions if each.kind == "pause"):
        begun = pause.ended or pause.time
        since = max([pause.time, *(each for each in at_work if each <= begun)])
        managed = min((each for each in at_work if each > begun), default=math.inf)
        until = min(managed, _find_resumption(pause, actions))
        if until < math.inf:
            tries = _list_resumes(pause, actions, until + SKEW_SECONDS)
            until = _date_end(tries[-1], alerts, until) if tries else since
        pauses.append(Pause(since, until))
    return pauses


def find_standstills(
    alerts: Sequence[Alert], actions: Sequence[Action], pauses: Sequence[Pause]
) -> list[Standstill]:
    """Of records in their order; the oldest first. No two of them overlap."""
    found = [*_of_pauses(alerts, actions), *_of_holds(alerts, pauses)]
    joined: list[Standstill] = []
    for each in sorted(found, key=lambda each: each.since):
        if not joined or each.since > joined[-1].until:
            joined.append(each)
        elif each.until > joined[-1].until:
            joined[-1] = joined[-1]._replace(until=each.until, node=each.node)
    return joined


def _shows_management(alert: Alert, actions: Sequence[Action]) -> bool:
    if alert.kind == "fencing":
        is_ordered = any(it.fences and it.time <= alert.time <= it.latest_end for it in actions)
        return bool(alert.rc) and not is_ordered
    return alert.is_of_operation("start", "stop")


def _list_resumes(pause: Action, actions: Sequence[Action], until: float) -> list[Action]:
    return [each for each in actions if each.kind == "resume" and pause.time <= each.time <= until]


def _find_resumption(pause: Action, actions: Sequence[Action]) -> float:
    """A resume that has failed may have left the pair paused."""
    resumes = _list_resumes(pause, actions, math.inf)
    return min((each.latest_end for each in resumes if each.ok), default=math.inf)


def _date_end(resume: Action, alerts: Sequence[Alert], latest: float) -> float:
    """Of a pause. A resume ends it right after its probe, and may then verify the service for minutes."""
    latest = min(latest, resume.latest_end)
    probes = [it.time for it in alerts if resume.time <= it.time < latest and it.is_found_running]
    if probes:  # the probe itself belongs to the pause
        return math.nextafter(max(probes), math.inf)
    return latest if resume.ok else min(resume.time, latest)


def _find_next_start(alerts: Sequence[Alert], since: float) -> float:
    """By Pacemaker; or in a pause, where a probe or the host's watch tells of it."""
    start = next((each for each in alerts if each.time >= since and _shows_start(each)), None)
    if not start:
        return math.inf
    # if the host crashed soon after that probe, the service's last sign of life is the earlier one
    earliest = max(since, start.time - SAME_TIME_SECONDS) if start.is_found_running else math.inf
    downs = (each for each in alerts if each.kind == "down" and each.time > earliest)
    return min([start.time, *(it.time for it in downs if it.teller == it.node == start.node)])


def _shows_start(alert: Alert) -> bool:
    is_by_hand = (alert.kind, alert.task) == ("hold", "start")
    is_seen = alert.is_found_running or alert.kind == "back"
    return alert.is_of_operation("start") or is_by_hand or is_seen


def _of_pauses(alerts: Sequence[Alert], actions: Sequence[Action]) -> Iterator[Standstill]:
    """Pacemaker sees no stop that a pause makes, so no alert tells of it."""
    for pause in (each for each in actions if each.kind == "pause" and each.source):
        since = pause.ended or pause.time
        until = min(_find_resumption(pause, actions), _find_next_start(alerts, since))
        yield Standstill(since, until, pause)


def _of_holds(alerts: Sequence[Alert], pauses: Sequence[Pause]) -> Iterator[Standstill]:
    for hold in holds.list_all(alerts):
        end = hold.find_release(alerts)
        if not end:
            yield Standstill(hold.stop.time, math.inf)
        elif (
            end.kind == "back" or end.is_found_running or (end.kind, end.task) == ("hold", "start")
        ):
            yield Standstill(hold.stop.time, end.time, node=end.node)
        elif resumed := [each.until for each in pauses if each.covers(end.time)]:
            until = min(max(resumed), _find_next_start(alerts, end.time))
            yield Standstill(hold.stop.time, until)
        else:
            yield Standstill(hold.stop.time, end.time, node=None if hold.lasts else hold.stop.node)
