"""From the alerts of a pair's two hosts to what happened there, each thing once. Pure."""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from typing import NamedTuple

from _cmha.reports import absences, deaths, holds
from _cmha.reports.absences import SAME_TIME_SECONDS, Absence
from _cmha.reports.records import Alert
from _cmha.util import ages

# A stop and a start that lie further apart, without a fault, are two things. These are their two timeouts.
_MOVE_SECONDS = 1200
# So soon after a death a monitor has failed, if it fails for that death; and by so much their clocks differ
_NOTICED_SECONDS, _ROUNDED_SECONDS = 300, 2
_MOST_FAILURES = 3  # that a cause names
# A node that is lost later than this after a move hasn't caused the move
_LEAVE_SECONDS = 15
_ON_BOTH = "the service ran on both hosts"


@dataclass(eq=False)
class Happening:
    """
    ``absence``: of the node that it is about. ``has_failures``: an operation failed. ``is_orderly``: nothing
    speaks of a fault, as when a person moves the service with Pacemaker's tools, or shuts its host down.
    """

    time: float
    kind: str
    cause: str
    ok: bool = True
    source: str | None = None
    target: str | None = None
    away_seconds: float | None = None
    absence: Absence | None = None
    has_failures: bool = False
    node: str | None = None
    by: str = "pacemaker"
    is_orderly: bool = False

    def __post_init__(self) -> None:
        self.node = self.absence.node if self.absence else self.node


@dataclass
class _Gap:
    """
    The time between two starts of the service: ``after`` is the first, ``start`` the second.

    ``source`` is where it ran, and ``since`` when it failed or stopped there, if a host has said so.
    ``elsewhere``: what the other node has said of the service. ``next_end``: when the next gap opened.
    """

    after: float = -math.inf
    source: str | None = None
    since: float | None = None
    failures: list[Alert] = field(default_factory=list)
    start: Alert | None = None
    elsewhere: list[Alert] = field(default_factory=list)
    next_end: float = math.inf
    has_stopped: bool = False  # its end began with a stop or a failed monitor
    downs: list[Alert] = field(default_factory=list)  # that the source was down, told afterwards
    lack: Alert | None = None  # why cmha-heal has asked for a move


class Standstill(NamedTuple):
    """From a pause that has stopped the service until the next resume."""

    since: float
    until: float


def find(
    alerts: Sequence[Alert], has_roles: bool, standstills: Sequence[Standstill] = ()
) -> list[Happening]:
    """Of alerts in their order. A service that ``has_roles`` is back only when these are."""
    everyone = absences.find(alerts)
    gaps, found = list(_gaps(holds.without_idle_starts(alerts))), list[Happening]()
    for gap, following in zip(gaps, gaps[1:]):
        gap.next_end = following.since or (following.start.time if following.start else math.inf)
    backs = [each for each in alerts if each.kind == "back"]
    stops = [each.time for each in alerts if (each.kind, each.task) == ("hold", "stop")]
    for before, gap in zip([_Gap(), *gaps], gaps):
        if _was_stopped_before(gap, everyone, standstills):
            found += _of_standstill(gap)
            continue
        both = list(_duplicates(before, gap, everyone))
        stop = _stop_elsewhere(gap)  # Pacemaker stops both, and starts one
        is_recovery = bool(both and stop and gap.since and gap.since - stop < _MOVE_SECONDS)
        served = _served(gap, backs, stops, has_roles)
        found += [*both, *_of_gap(gap, everyone, is_recovery, served)]
    restarts = (each for each in alerts if (each.kind, each.task) == ("heal", "restart"))
    found += [Happening(each.time, "restart", each.text, node=each.node) for each in restarts]
    refusals = (each for each in alerts if each.kind == "refusal")
    found += [
        Happening(each.time, "refusal", each.text, node=each.node, by="start guard")
        for each in refusals
    ]
    found += map(_of_hold, holds.find(alerts))
    for death in deaths.find(alerts):
        _add_death(found, death)
    told = {each.absence for each in found}
    twins = [pair for pair in zip(everyone, everyone[1:]) if absences.are_twins(*pair)]
    echoes = {first if second in told else second for first, second in twins}
    for absence in everyone:
        if absence in echoes and absence.fenced is None:
            continue
        if absence not in told:
            is_fenced = absence.fenced is not None
            kind = "fencing" if is_fenced or absence.has_failed_fencing else "loss"
            found.append(Happening(absence.since, kind, absence.cause, is_fenced, absence=absence))
        if absence.back is not None:
            cause = f"{absence.node} joined its cluster"
            found.append(Happening(absence.back, "rejoin", cause, absence=absence))
    return found


def _was_stopped_before(
    gap: _Gap, everyone: list[Absence], standstills: Sequence[Standstill]
) -> bool:
    """Whether its host went down only after a pause had stopped the service. A host dates its going down by
    the service's last sign of life, which is about the time of the stop."""
    absence = _absence_in(gap, everyone)
    losses = [each.time + SAME_TIME_SECONDS for each in gap.downs[:1]]
    losses += [absence.since] if absence else []
    return bool(losses) and any(
        gap.after < each.since <= min(*losses, gap.since or math.inf)
        and min([*(it.time for it in gap.downs), *losses]) < each.until
        for each in standstills
    )


def _of_standstill(gap: _Gap) -> Iterator[Happening]:
    """The loss of a host gets its own entry."""
    if any(each.teller == each.node for each in gap.downs):
        cause = f"the service had been stopped in a pause before {gap.source} was down"
        yield Happening(
            gap.downs[0].time, "stop", cause, source=gap.source, has_failures=True, is_orderly=True
        )
    if gap.start:
        yield Happening(gap.start.time, "start", "Pacemaker started it", True, None, gap.start.node)


def _of_hold(end: holds.End) -> Happening:
    alert = end.alert
    return Happening(
        alert.time, end.kind, alert.text, away_seconds=end.seconds, node=alert.node, by=holds.BY
    )


def _add_death(found: list[Happening], death: deaths.Death) -> None:
    """A death that Pacemaker has acted on is the beginning of that restart or failover."""
    alert = death.alert
    latest = min(death.until or math.inf, alert.time + _NOTICED_SECONDS)
    for each in found:
        is_recovery = each.has_failures and each.source == alert.node and not each.absence
        if is_recovery and alert.time - _ROUNDED_SECONDS <= each.time <= latest:
            if each.away_seconds is not None:
                each.away_seconds += max(each.time - alert.time, 0)
            each.time, each.cause = min(each.time, alert.time), f"{alert.text}; {each.cause}"
            return
    away = None if death.until is None else death.until - alert.time
    found.append(
        Happening(alert.time, "death", alert.text, False, away_seconds=away, node=alert.node)
    )


def _gaps(alerts: Sequence[Alert]) -> Iterator[_Gap]:
    gap = _Gap()
    of_others = None  # the last failure of another resource, which the service may depend on
    for alert in alerts:
        if (alert.task, alert.text) == ("monitor", "Cancelled"):
            continue  # older releases stored these; each repeats its monitor's last result
        if alert.of_service and alert.peer == gap.source:
            gap.elsewhere.append(alert)
        if (alert.kind, alert.task) == ("heal", "move"):
            gap.lack = alert
        if alert.kind == "down" and alert.node == gap.source:
            gap.downs.append(alert)
        if alert.kind != "resource":
            continue
        is_found_running = alert.task == "monitor" and alert.rc == 0
        has_failed = alert.rc != alert.target_rc and not is_found_running
        if not alert.of_service:
            of_others = alert if has_failed else of_others
        elif is_found_running and gap.since is None:
            gap.source = gap.source or alert.node
        elif is_found_running or (alert.task == "start" and not has_failed):
            gap.start = alert
            yield gap
            gap = _Gap(alert.time, alert.node)
        elif gap.source in (None, alert.node) or alert.task == "start":
            if gap.since is None and (has_failed or alert.task == "stop"):
                gap.since, gap.has_stopped = alert.time, alert.task != "start"
                gap.source = gap.source or (None if alert.task == "start" else alert.node)
                if of_others and of_others.time > max(gap.after, alert.time - _MOVE_SECONDS):
                    gap.failures.append(of_others)
            gap.failures += [alert] if has_failed else []
    yield gap


def _served(gap: _Gap, backs: list[Alert], stops: list[float], has_roles: bool) -> float:
    """When the service served again, or 0. Without a look soon after the start: at the earliest.
    A return after one of the ``stops`` by hand ends the outage of that stop."""
    start = gap.start
    if not start:
        return 0
    until = min([gap.next_end, *(each for each in stops if each > start.time)])
    for back in (each for each in backs if (gap.since or gap.after) < each.time < until):
        if back.node == start.node and (back.since or 0) < start.time + SAME_TIME_SECONDS:
            return back.time if has_roles else max(back.time, start.time)
    return start.time


def _duplicates(before: _Gap, gap: _Gap, everyone: list[Absence]) -> Iterator[Happening]:
    """The service on both hosts: by the standby's watch, after a host was taken for dead, or by a probe."""
    seen = [each for each in gap.elsewhere if each.kind == "second" and "over: " not in each.text]
    lost, stop = _absence_in(before, everyone), _stop_elsewhere(gap)
    if lost and lost.node != gap.source and not lost.fenced and not before.since:
        since = max(gap.after, lost.lost_peer or lost.back or math.inf)
        seconds = min(stop, gap.since or stop) - since
        if seconds > 0 or (lost.lost_peer and not stop):
            length = f" for {ages.duration(seconds)}" if stop else ""
            cause = f"{_ON_BOTH}{length}: {lost.node} was lost but not fenced"
            yield Happening(since, "duplicate", cause, False, node=lost.node)
            return
    probes = [each for each in gap.elsewhere if stop and each.task == "monitor" and each.rc == 0]
    for each in seen or ([] if gap.failures else probes[:1]):
        cause = f"{_ON_BOTH}: it was started on {each.node} outside Pacemaker"
        yield Happening(each.time, "duplicate", cause, False, node=each.node)


def _stop_elsewhere(gap: _Gap) -> float:
    """When Pacemaker stopped the service on the other node, or 0. A stop after a failure only cleans up."""
    ends = [each for each in gap.elsewhere if each.task == "stop" or each.rc]
    return ends[0].time if ends and ends[0].task == "stop" else 0


def _failure(alert: Alert) -> str:
    return f"{alert.task} of {alert.resource} failed on {alert.node} ({alert.text})"


def _of_gap(
    gap: _Gap, everyone: list[Absence], is_duplicate: bool, served: float
) -> Iterator[Happening]:
    absence = None if is_duplicate else _absence_in(gap, everyone)
    source, start = absence.node if absence else gap.source, gap.start
    is_unseen = not absence or any(each.teller != each.node for each in gap.downs)
    if gap.downs and is_unseen and not gap.has_stopped:
        began, target = gap.downs[0].time, start.node if start else None
        lasted = served - began if start else None
        yield Happening(
            began, "outage", "both hosts were down", False, source, target, lasted, absence, True
        )
        return
    causes = list(dict.fromkeys(map(_failure, gap.failures)))[:_MOST_FAILURES]
    causes += [_ON_BOTH] if is_duplicate else []
    since = max(gap.since or 0, _stop_elsewhere(gap)) if is_duplicate else gap.since
    is_fault = has_failures = bool(causes)
    should_move = any(each.task == "start" and each.node != source for each in gap.failures)
    if absence and _has_left_in_order(gap, absence):
        causes.append(f"{absence.node} left its cluster")
    elif absence:
        since, is_fault = min(absence.since, since or math.inf), True
        causes.insert(0 if since == absence.since else len(causes), absence.cause)
        should_move = should_move or not absence.lost_peer
    if gap.lack and since and since - gap.lack.time < _MOVE_SECONDS:
        causes, is_fault, has_failures = [gap.lack.text, *causes], True, True
    cause = "; ".join(causes) or "cause unknown: no failure was reported"
    away = served - since if since and served >= since else None
    if since is not None and start and (is_fault or start.time - since <= _MOVE_SECONDS):
        source = start.node if is_duplicate else source  # both have stopped
        ok = not (should_move and source == start.node)
        target = start.node if ok else start.peer
        kind = "restart" if source in (None, target) else "failover"
        cause += "" if ok else f"; the service came back on {source}"
        told = Happening(since, kind, cause, ok, source, target, away, absence, has_failures)
        yield replace(told, is_orderly=not is_fault)
        return
    if since is not None:
        kind = "outage" if is_fault else "stop"
        yield Happening(since, kind, cause, not is_fault, source, None, None, absence, has_failures)
    if start and since is None and source not in (None, start.node):
        cause = f"cause unknown: {source} reported no stop"
        yield Happening(start.time, "failover", cause, True, source, start.node, is_orderly=True)
    elif start:
        yield Happening(start.time, "start", "Pacemaker started it", True, None, start.node, away)


def _absence_in(gap: _Gap, everyone: list[Absence]) -> Absence | None:
    """That of the node where the service ran, if it has to do with the service's end there."""
    start = gap.start
    source = gap.source or (start.peer if start else None)
    until = start.time if start else math.inf
    # a node that leaves in order does so after its stop, and its peer may be quicker
    if start and start.node != source and gap.since is not None:
        until = min(until + _LEAVE_SECONDS, gap.next_end)
    # a start tells only of its end, and the lost host may have rejoined by then
    longest = _MOVE_SECONDS if start and start.node != source else SAME_TIME_SECONDS
    needed = gap.since or (start.time - SAME_TIME_SECONDS if start else math.inf)
    earlier = None
    for absence in everyone:
        if absence.node != source or not gap.after < absence.since <= until:
            continue
        if start and absence.since > start.time and not _has_left_in_order(gap, absence):
            continue
        # where the network is cut, the service goes on unless somebody says otherwise
        goes_on = absence.lost_peer and absence.fenced is None and not start and gap.since is None
        if absence.lasts_until(needed) and not goes_on:
            return absence
        if start and gap.since is None and absence.lasts_until(start.time - longest):
            earlier = absence
    return earlier


def _has_left_in_order(gap: _Gap, absence: Absence) -> bool:
    is_unclean = absence.fenced is not None or absence.has_failed_fencing or absence.lost_peer
    is_after_stop = gap.since is not None and gap.since <= absence.since
    return is_after_stop and not is_unclean and not gap.failures
