"""From the alerts of a pair's two hosts to the times between two starts of its service. Pure."""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field

from _cmha.reports.absences import SAME_TIME_SECONDS
from _cmha.reports.planned_work import Pause, Standstill
from _cmha.reports.records import Alert

# A stop and a start that lie further apart, without a fault, are two things. These are their two timeouts.
MOVE_SECONDS = 1200


@dataclass
class Gap:
    """
    It begins at ``after``, with a start or the end of a standstill. It ends with the next ``start``, with
    a ``standstill``, or not yet.

    ``source`` is where the service ran, and ``since`` when it failed or stopped there, if a host has said so.
    ``elsewhere``: what the other node has said of the service. ``next_end``: when the next gap opened.
    """

    after: float = -math.inf
    source: str | None = None
    follows_standstill: bool = False
    since: float | None = None
    failures: list[Alert] = field(default_factory=list)
    start: Alert | None = None
    standstill: Standstill | None = None
    elsewhere: list[Alert] = field(default_factory=list)
    next_end: float = math.inf
    has_stopped: bool = False  # its end began with a stop or a failed monitor
    downs: list[Alert] = field(default_factory=list)  # that the source was down, told afterwards
    lack: Alert | None = None  # why cmha-heal has asked for a move
    is_source_gone: bool = False  # it was lost, fenced or down
    reunion: float = math.inf  # when the two hosts met again after those downs

    @property
    def until(self) -> float:
        if self.start:
            return self.start.time
        return self.standstill.since if self.standstill else math.inf

    @property
    def own_down(self) -> Alert | None:
        """The source has told after a boot when the service last served there."""
        return next((each for each in self.downs if each.teller == each.node), None)


def find(
    alerts: Sequence[Alert], standstills: Sequence[Standstill], pauses: Sequence[Pause]
) -> list[Gap]:
    """Of alerts in their order. What Pacemaker says of the service in a standstill counts for nothing."""
    found, first = list[Gap](), Gap()
    for standstill in standstills:
        part = [each for each in alerts if first.after <= each.time < standstill.since]
        found += _split(first, part, pauses)
        last = found[-1]
        last.standstill = standstill
        last.downs = [each for each in last.downs if not is_stop_of(standstill, each, alerts)]
        first = Gap(standstill.until, standstill.node, follows_standstill=True)
    found += _split(first, [each for each in alerts if each.time >= first.after], pauses)
    for gap, following in zip(found, found[1:]):
        gap.next_end = following.since or following.until
    return found


def is_stop_of(standstill: Standstill, down: Alert, alerts: Sequence[Alert]) -> bool:
    """
    Whether a host went down only after the service had been stopped. It dates that by the service's last sign
    of life, which may be much older. Then the peer shows it, which has seen the host leave.
    """
    if down.teller != down.node or down.time >= standstill.until:
        return False
    between = (each for each in alerts if down.time < each.time < standstill.began)
    first = next((each for each in between if each.is_of_operation("start", "stop")), None)
    if first and first.task == "start" and first.rc:  # the service had ended with its host
        return False
    if down.time >= standstill.began - SAME_TIME_SECONDS:
        return True
    change = next((each for each in alerts if each.kind == "node" and each.time > down.time), None)
    return bool(change and change.text == "lost" and standstill.covers(change.time))


def _split(gap: Gap, alerts: Sequence[Alert], pauses: Sequence[Pause]) -> Iterator[Gap]:
    of_others = None  # the last failure of another resource, which the service may depend on
    for alert in alerts:
        if (alert.task, alert.text) == ("monitor", "Cancelled"):
            continue  # older releases stored these; each repeats its monitor's last result
        _note_circumstance(gap, alert)
        if alert.kind != "resource":
            continue
        has_failed = alert.rc != alert.target_rc and (alert.task, alert.rc) != ("monitor", 0)
        if not alert.of_service:
            of_others = alert if has_failed else of_others
        elif _is_start(gap, alert, pauses):
            gap.start = alert
            yield gap
            gap = Gap(alert.time, alert.node)
        elif alert.is_found_running:
            gap.source = gap.source or alert.node
        elif gap.source in (None, alert.node) or alert.task == "start":
            if gap.since is None and (has_failed or alert.task == "stop"):
                gap.since, gap.has_stopped = alert.time, alert.task != "start"
                gap.source = gap.source or (None if alert.task == "start" else alert.node)
                if of_others and of_others.time > max(gap.after, alert.time - MOVE_SECONDS):
                    gap.failures.append(of_others)
            gap.failures += [alert] if has_failed else []
    yield gap


def _note_circumstance(gap: Gap, alert: Alert) -> None:
    if alert.of_service and alert.peer == gap.source:
        gap.elsewhere.append(alert)
    if (alert.kind, alert.task) == ("heal", "move"):
        gap.lack = alert
    if (alert.kind, alert.text) == ("node", "member") and gap.downs:
        gap.reunion = min(gap.reunion, alert.time)
    has_served = alert.kind == "back" or (alert.kind, alert.teller) == ("down", alert.node)
    if has_served and gap.follows_standstill and gap.since is None:
        gap.source = gap.source or alert.node
    if alert.node == gap.source:
        gap.downs += [alert] if alert.kind == "down" else []
        gap.is_source_gone |= alert.kind in ("down", "fencing") or alert.text == "lost"


def _is_start(gap: Gap, alert: Alert, pauses: Sequence[Pause]) -> bool:
    """Of a start past Pacemaker, as in a pause, only the next probe tells."""
    if not alert.is_found_running:
        return alert.task == "start" and alert.rc == alert.target_rc
    is_in_pause = any(each.covers(alert.time) for each in pauses)
    if alert.node != gap.source:
        has_ended = bool(gap.own_down) or (is_in_pause and gap.is_source_gone)
    else:  # the last sign of life before a crash may be a little older than a probe
        booted = min([gap.reunion, *(each.time + SAME_TIME_SECONDS for each in gap.downs)])
        has_ended = is_in_pause and booted < alert.time
    return has_ended or gap.since is not None
