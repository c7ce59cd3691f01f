"""From the alerts of a pair's two hosts to what happened there, each thing once. Pure."""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace

from _cmha.reports import absences, deaths, gaps, holds, planned_work, records
from _cmha.reports.absences import SAME_TIME_SECONDS, Absence
from _cmha.reports.gaps import MOVE_SECONDS, Gap
from _cmha.reports.planned_work import Pause, Standstill
from _cmha.reports.records import Action, Alert
from _cmha.util import ages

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
    ``is_end_known``: the host that had the service has told when it ended there.
    ``is_of_host``: that host went down, and no absence shows it.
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
    is_end_known: bool = False
    is_of_host: bool = False

    def __post_init__(self) -> None:
        self.node = self.absence.node if self.absence else self.node


def find(alerts: Sequence[Alert], actions: Sequence[Action], has_roles: bool) -> list[Happening]:
    """Of records in their order. A service that ``has_roles`` is back only when these are."""
    pauses = planned_work.find_pauses(alerts, actions)
    standstills = planned_work.find_standstills(alerts, actions, pauses)
    everyone = absences.find(alerts, actions)
    for absence in everyone:
        absence.is_in_pause = any(each.covers(absence.since) for each in pauses)
        absence.is_in_order = _is_in_order(absence, alerts, standstills)
    found = list[Happening]()
    backs = [each for each in alerts if each.kind == "back"]
    between = gaps.find(alerts, standstills, pauses)
    for before, gap in zip([Gap(), *between], between):
        both = list(_duplicates(before, gap, everyone, pauses))
        stop = _stop_elsewhere(gap)  # Pacemaker stops both, and starts one
        is_recovery = bool(both and stop and gap.since and gap.since - stop < MOVE_SECONDS)
        served = _served(gap, backs, has_roles)
        found += [*both, *_of_gap(gap, everyone, pauses, is_recovery, served)]
    for standstill in standstills:
        found += _of_standstill(standstill, alerts)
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
    return [*found, *_of_absences(everyone, {each.absence for each in found})]


def _is_in_order(
    absence: Absence, alerts: Sequence[Alert], standstills: Sequence[Standstill]
) -> bool:
    """Also of a service that is kept stopped, Pacemaker tells the stop before it leaves."""
    if absence.is_unclean or not any(each.covers(absence.since) for each in standstills):
        return False
    stops = (each for each in alerts if each.is_of_operation("stop") and each.node == absence.node)
    return any(0 <= absence.since - each.time <= SAME_TIME_SECONDS for each in stops)


def _of_absences(everyone: list[Absence], told: set[Absence | None]) -> Iterator[Happening]:
    """Those that aren't ``told`` with what happened to the service; and each return."""
    twins = [pair for pair in zip(everyone, everyone[1:]) if absences.are_twins(*pair)]
    echoes = {first if second in told else second for first, second in twins}
    returns = {}
    for absence in everyone:
        if absence in echoes and absence.fenced is None:
            continue
        if absence not in told and absence.is_fencing:
            is_done = absence.fenced is not None
            yield Happening(absence.since, "fencing", absence.cause, is_done, absence=absence)
        elif absence not in told:
            cause = _describe_loss(absence)
            yield Happening(absence.since, "loss", cause, absence.is_planned, absence=absence)
        if absence.back is not None:
            returns[absence.back, absence.node] = absence
    for (time, node), absence in returns.items():
        yield Happening(time, "rejoin", f"{node} joined its cluster", absence=absence)


def _describe_loss(absence: Absence) -> str:
    """A cluster that fences wants a node fenced, unless the node has said goodbye."""
    is_spared = absence.protection in (records.MANUAL, records.FENCING) and not absence.is_unclean
    if is_spared and not absence.lost_peer and not absence.is_in_pause:
        return f"{absence.node} left its cluster"
    return absence.cause


def _of_standstill(standstill: Standstill, alerts: Sequence[Alert]) -> Iterator[Happening]:
    """That the host of a service that a pause has stopped was down since."""
    if not (pause := standstill.pause):
        return
    downs = (each for each in alerts if each.kind == "down" and each.node == pause.source)
    recent = (each for each in downs if each.time >= pause.time - SAME_TIME_SECONDS)
    if down := next((each for each in recent if gaps.is_stop_of(standstill, each, alerts)), None):
        time = max(down.time, standstill.since)
        cause = f"the service had been stopped in a pause before {down.node} was down"
        yield Happening(time, "stop", cause, source=down.node, has_failures=True, by=pause.by)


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


def _served(gap: Gap, backs: list[Alert], has_roles: bool) -> float:
    """When the service served again, or 0 if that isn't known.
    Without a look soon after the start: at the earliest."""
    start = gap.start
    if not start or _may_second_have_served(gap):
        return 0
    for back in (each for each in backs if (gap.since or gap.after) < each.time < gap.next_end):
        if back.node == start.node and (back.since or 0) < start.time + SAME_TIME_SECONDS:
            return back.time if has_roles or start.is_found_running else max(back.time, start.time)
    return 0 if start.is_found_running else start.time


def _may_second_have_served(gap: Gap) -> bool:
    last = next((each for each in reversed(gap.elsewhere) if each.kind == "second"), None)
    return bool(last and ("over: " not in last.text or last.time > gap.until - SAME_TIME_SECONDS))


def _duplicates(
    before: Gap, gap: Gap, everyone: list[Absence], pauses: Sequence[Pause]
) -> Iterator[Happening]:
    """The service on both hosts: by the standby's watch, after a host was taken for dead, or by a probe."""
    seen = [each for each in gap.elsewhere if each.kind == "second" and "over: " not in each.text]
    lost, stop = _absence_in(before, everyone), _stop_elsewhere(gap)
    if lost and before.start and lost.node != gap.source and _may_have_kept_it(lost, before):
        since = max(gap.after, lost.lost_peer or lost.back or math.inf)
        seconds = min(stop, gap.since or stop) - since
        # Pacemaker stops it as soon as the two meet. While they are apart, only a vote would have stopped it.
        is_found = seconds > 0 and lost.lasts_until(stop - MOVE_SECONDS)
        is_apart = lost.lost_peer and lost.back is None and not stop and not lost.protection
        if is_found or is_apart:
            length = f" for {ages.duration(seconds)}" if stop else ""
            cause = f"{_ON_BOTH}{length}: {lost.node} was lost but not fenced"
            yield Happening(since, "duplicate", cause, False, node=lost.node)
            return
    probes = [each for each in gap.elsewhere if stop and each.is_found_running]
    for each in seen or ([] if gap.failures else probes[:1]):
        start = f"was started on {each.node} outside Pacemaker"
        is_monitored = not any(pause.covers(each.time) for pause in pauses)
        is_on_both = is_monitored and _has_run_until(gap, everyone, each.time)
        cause = f"{_ON_BOTH}: it {start}" if is_on_both else f"the service {start}"
        yield Happening(each.time, "duplicate", cause, False, node=each.node)


def _has_run_until(gap: Gap, everyone: list[Absence], time: float) -> bool:
    """Pacemaker lists a lost host's service until that host is fenced."""
    losses = (each for each in everyone if each.node == gap.source and not each.lost_peer)
    is_lost = any(gap.after <= each.since < time and each.lasts_until(time) for each in losses)
    return not is_lost and not (gap.since and gap.since < time)


def _may_have_kept_it(lost: Absence, before: Gap) -> bool:
    """A person's word may have been wrong."""
    is_fenced = lost.fenced is not None and not lost.declared_by
    return not (is_fenced or before.has_stopped or before.own_down)


def _stop_elsewhere(gap: Gap) -> float:
    """When Pacemaker stopped the service on the other node, or 0. A stop after a failure only cleans up."""
    ends = [each for each in gap.elsewhere if each.task == "stop" or each.rc]
    return ends[0].time if ends and ends[0].task == "stop" else 0


def _failure(alert: Alert) -> str:
    return f"{alert.task} of {alert.resource} failed on {alert.node} ({alert.text})"


def _of_gap(
    gap: Gap, everyone: list[Absence], pauses: Sequence[Pause], is_duplicate: bool, served: float
) -> Iterator[Happening]:
    absence = None if is_duplicate else _absence_in(gap, everyone)
    if gap.downs and not _has_seen_end(gap, absence) and not gap.has_stopped:
        yield from _of_unseen_end(gap, absence, everyone, pauses, served)
    elif absence and absence.is_in_pause and not gap.has_stopped:
        yield from _of_end_in_pause(gap, absence)
    else:
        yield from _of_end(gap, absence, is_duplicate, served)


def _has_seen_end(gap: Gap, absence: Absence | None) -> bool:
    """Of a host that was down. A peer that starts its cluster alone says so too, however it has lost it."""
    if not absence or absence.lost is None:
        return False
    return all(absence.lasts_until(each.time) for each in gap.downs if each.teller != each.node)


def _of_unseen_end(
    gap: Gap,
    absence: Absence | None,
    everyone: list[Absence],
    pauses: Sequence[Pause],
    served: float,
) -> Iterator[Happening]:
    """No peer was there to tell of it."""
    began, start, cause = gap.downs[0].time, gap.start, "both hosts were down"
    # The last sign of life may be older than the peer's leave, which the host has seen
    peers = (each for each in everyone if each.node != gap.source and not each.lost_peer)
    seen = (each for each in peers if each.lost and each.lost < min(gap.until, gap.reunion))
    if peer := next((each for each in seen if each.lasts_until(began)), None):
        began = max(began, peer.since)
        cause = f"{gap.source} went down while {peer.node} was out of its cluster"
    if peer and gap.own_down and any(each.covers(began) for each in pauses):
        yield from _of_reboot_in_pause(gap, began)
        return
    target, lasted = start.node if start else None, served - began if served else None
    told = Happening(began, "outage", cause, False, gap.source, target, lasted, absence, True)
    yield replace(told, is_of_host=True)


def _of_end_in_pause(gap: Gap, absence: Absence) -> Iterator[Happening]:
    """Nothing fails over in a pause, and the service outlives a cluster that is stopped."""
    if absence.fenced is not None and not gap.own_down:
        yield Happening(
            absence.since, "outage", absence.cause, False, absence.node, absence=absence
        )
        yield from _of_start_after_pause(gap)
    elif gap.own_down:
        yield from _of_reboot_in_pause(gap, absence.since)
    else:
        yield from _of_start_after_pause(gap)


def _of_reboot_in_pause(gap: Gap, time: float) -> Iterator[Happening]:
    cause = f"{gap.source} went down during a pause"
    yield Happening(time, "stop", cause, source=gap.source, has_failures=True)
    yield from _of_start_after_pause(gap)


def _of_start_after_pause(gap: Gap) -> Iterator[Happening]:
    rest = Gap(gap.after, None, True, gap.since, gap.failures, gap.start)
    yield from _of_end(rest, None, False, gap.until)


def _of_end(
    gap: Gap, absence: Absence | None, is_duplicate: bool, served: float
) -> Iterator[Happening]:
    source, start = absence.node if absence else gap.source, gap.start
    causes = list(dict.fromkeys(map(_failure, gap.failures)))[:_MOST_FAILURES]
    causes += [_ON_BOTH] if is_duplicate else []
    since = max(gap.since or 0, _stop_elsewhere(gap)) if is_duplicate else gap.since
    is_fault = has_failures = bool(causes)
    should_move = any(each.task == "start" and each.node != source for each in gap.failures)
    ended = since
    if absence and _has_left_in_order(gap, absence):
        causes.append(f"{absence.node} left its cluster")
    elif absence:
        since, is_fault = min(absence.since, since or math.inf), True
        ended = _date_end_in_cut(gap, absence) if absence.lost_peer else since
        causes.insert(0 if since == absence.since else len(causes), absence.cause)
        should_move = should_move or not (absence.lost_peer or absence.awaits_person)
    if gap.lack and since and since - gap.lack.time < MOVE_SECONDS:
        causes, is_fault, has_failures = [gap.lack.text, *causes], True, True
    cause = "; ".join(causes) or "cause unknown: no failure was reported"
    away = served - ended if start and ended and served >= ended else None
    if since is not None and start and (is_fault or start.time - since <= MOVE_SECONDS):
        source = start.node if is_duplicate else source  # both have stopped
        ok = not (should_move and source == start.node)
        target = start.node if ok else start.peer
        kind = "restart" if source in (None, target) else "failover"
        cause += "" if ok else f"; the service came back on {source}"
        told = Happening(since, kind, cause, ok, source, target, away, absence, has_failures)
        yield replace(told, is_orderly=not is_fault, is_end_known=gap.has_stopped)
        return
    if since is not None:
        kind = "outage" if is_fault else "stop"
        yield Happening(since, kind, cause, not is_fault, source, None, None, absence, has_failures)
    if start and since is None and source not in (None, start.node) and not gap.follows_standstill:
        cause = f"cause unknown: {source} reported no stop"
        yield Happening(start.time, "failover", cause, True, source, start.node, is_orderly=True)
    elif start:
        who = "it was found running" if start.is_found_running else "Pacemaker started it"
        yield Happening(start.time, "start", who, True, None, start.node, away)


def _date_end_in_cut(gap: Gap, absence: Absence) -> float | None:
    """When the service ended on a host that was cut off, and went on. With the vote, it goes on for good."""
    if gap.has_stopped:
        return gap.since
    if gap.own_down:
        return max(absence.since, gap.own_down.time)
    if absence.fenced is not None:
        return (
            absence.since if absence.fenced - absence.since <= SAME_TIME_SECONDS else absence.fenced
        )
    return None if absence.protection else absence.since


def _absence_in(gap: Gap, everyone: list[Absence]) -> Absence | None:
    """
    That of the node where the service ran, if it has to do with the service's end there. An absence that is
    over may have left the service running, so of these the last one counts.
    """
    start = gap.start
    source = gap.source or (start.peer if start else None)
    until = gap.until
    # a node that leaves in order does so after its stop, and its peer may be quicker
    if start and start.node != source and gap.since is not None:
        until = min(until + _LEAVE_SECONDS, gap.next_end)
    own = [
        each
        for each in everyone
        if each.node == source and gap.after <= each.since <= until
        if each.since <= gap.until or _has_left_in_order(gap, each)
        if not _has_served_through(gap, each)
    ]
    needed = gap.since or gap.until
    if ending := [each for each in own if each.fenced is not None or each.lasts_until(needed)]:
        return ending[0]
    if gap.has_stopped:
        return None
    if gap.own_down:
        own = [each for each in own if each.since > gap.own_down.time - SAME_TIME_SECONDS]
    else:  # a start tells only of its end, and the lost host may have rejoined by then
        own = [each for each in own if start and each.lasts_until(needed - MOVE_SECONDS)]
    return own[-1] if own else None


def _has_served_through(gap: Gap, absence: Absence) -> bool:
    """Where the network is cut, the service goes on unless somebody says otherwise."""
    if not absence.lost_peer or absence.fenced is not None:
        return False
    if gap.has_stopped:  # on its own host, and so without regard to the peer
        return bool(gap.failures) and gap.failures[0].time <= (gap.since or 0)
    if gap.own_down:
        return not absence.lasts_until(gap.own_down.time)
    return not gap.start and gap.since is None


def _has_left_in_order(gap: Gap, absence: Absence) -> bool:
    is_after_stop = gap.has_stopped and gap.since is not None and gap.since <= absence.since
    has_failed = any(it.node == absence.node and it.time <= absence.since for it in gap.failures)
    return is_after_stop and not (absence.is_unclean or absence.lost_peer or has_failed)
