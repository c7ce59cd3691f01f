"""The entries of a pair's history: an action's entry stands for what Pacemaker did at its bidding. Pure."""

from __future__ import annotations

import time
from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Any

from _cmha.reports import happenings, holds, tries
from _cmha.reports.happenings import Happening
from _cmha.reports.records import INTERRUPTED, LOST_HOSTS, SKEW_SECONDS, Action, Alert, Record

Entry = dict[str, Any]

# Their own entry tells of an operation that fails meanwhile
_MOVING = ("failover", "drill", "leave", "restart")
# What happens only by a fault, unless it is orderly. A standby is also lost when it is shut down.
_FAULTS = ("failover", "restart", "outage", "death", "duplicate", "fencing")


def format_time(seconds: float) -> str:
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(seconds))


def of_pair(
    site: str, pair: str, records: Sequence[Record], has_roles: bool = False
) -> list[Entry]:
    """Of records in their order; the oldest first."""
    alerts = [each for each in records if isinstance(each, Alert)]
    actions = [each for each in records if isinstance(each, Action)]
    left = happenings.find(alerts, actions, has_roles)
    # no command takes a host down unseen
    crashes = [each for each in left if each.is_of_host]
    left = [each for each in left if not each.is_of_host]
    caused: dict[Action, list[Happening]] = {}
    for action, following in zip(actions, [*actions[1:], None]):
        end = min(action.latest_end, following.time) if following else action.latest_end
        during = (each for each in left if action.time <= each.time <= end)
        caused[action] = [
            each
            for each in during
            if _has_caused(action, each, end) and not _began_earlier(action, each)
        ]
        for each in caused[action]:
            left.remove(each)
    for action in actions:
        for expected in _expected(action):
            if not any(_signature(each) == expected for each in caused[action]):
                caused[action] += _take_nearest(left, action, expected)
    completed = [_completed(each, caused[each]) for each in actions]
    told: list[Action | Happening] = [*completed, *left, *crashes]
    # the hosts' alerts give only the least that such an action has cost
    unwatched = {
        each.key for each in actions if each.away_seconds is None and (has_roles or each.fences)
    }
    returned = {each.key for each in actions if _has_come_back(each, caused[each])}
    found = [
        _entry_of_action(site, pair, each, each.key in unwatched, each.key in returned)
        if isinstance(each, Action)
        else _entry_of_happening(site, pair, each)
        for each in sorted(told, key=lambda each: each.time)
    ]
    found += [_entry_of_tries(site, pair, each) for each in tries.find(alerts)]
    return sorted(found, key=lambda each: each["time"])


def _began_earlier(action: Action, happening: Happening) -> bool:
    """A slow start that ends while a person brings the other host back."""
    is_open = happening.kind in ("failover", "outage") and happening.away_seconds is None
    return is_open and action.kind in ("rejoin", "recover")


def _has_caused(action: Action, happening: Happening, end: float) -> bool:
    """Of a happening during the action. A crash at that time keeps its own entry."""
    absence = happening.absence
    if happening.kind == "rejoin" or action.kind == "clean":
        return True
    if absence is None:
        tells_failures = action.kind in _MOVING or (action.kind == "patch" and action.ok is False)
        has_own_entry = happening.kind in ("duplicate", "death", "refusal")
        has_own_entry = has_own_entry or happening.by == holds.BY
        return not has_own_entry and (tells_failures or not happening.has_failures)
    if absence.is_unclean:
        has_started_alone = absence.lost is None and happening.kind == "loss"
        return has_started_alone or (action.fences and action.node == absence.node)
    if action.kind == "orchestration":  # it restarts Corosync
        return not absence.lasts_until(end)
    if action.kind == "patch":  # either host leaves, but only after the service has
        return happening.kind == "loss" or (
            happening.time < absence.since and not happening.has_failures
        )
    return action.node == absence.node and action.kind not in ("rejoin", "recover")


def _expected(action: Action) -> Iterator[tuple[str | None, ...]]:
    """What the hosts have to tell of an action, at whatever time their clocks say."""
    if action.source and action.target and action.source != action.target:
        yield "failover", action.source, action.target
        if action.kind in ("drill", "patch"):
            yield "failover", action.target, action.source
    if action.ok and action.fences:
        yield "fenced", action.node
    elif action.ok and action.kind in ("leave", "rejoin"):
        yield "loss" if action.kind == "leave" else "rejoin", action.node
    elif action.ok and action.kind == "patch":
        yield "loss", action.node
        yield "rejoin", action.source or action.node


def _signature(happening: Happening) -> tuple[str | None, ...] | None:
    absence = happening.absence
    if absence is None:
        moved = (happening.kind, happening.source, happening.target)
        return None if happening.has_failures else moved
    if absence.fenced is not None and happening.kind != "rejoin":
        is_older = absence.lost is not None and (absence.has_failed_fencing or absence.declared_by)
        return None if is_older else ("fenced", absence.node)
    if happening.kind == "failover" and happening.time < absence.since:
        return "failover", happening.source, happening.target  # and then its node left
    return happening.kind, absence.node


def _take_nearest(
    left: list[Happening], action: Action, expected: tuple[str | None, ...]
) -> list[Happening]:
    first, last = action.time - SKEW_SECONDS, (action.ended or action.time) + SKEW_SECONDS
    near = [each for each in left if first <= each.time <= last and _signature(each) == expected]
    if (action.kind, expected[0]) == ("recover", "fenced"):  # only a host that is out already
        near = [each for each in near if not each.absence or each.absence.lost is None]
    if not near:
        return []
    nearest = min(near, key=lambda each: abs(each.time - action.time))
    left.remove(nearest)
    return [nearest]


def _completed(action: Action, caused: list[Happening]) -> Action:
    """An action that hasn't moved the service itself learns from the hosts where it went; and for how long it
    was away, unless the action has measured that."""
    starts = sorted((each for each in caused if each.target), key=lambda each: each.time)
    if not starts or (action.source and action.away_seconds is not None):
        return action
    last = starts[0 if action.kind == "drill" else -1]
    moved = replace(action, source=starts[0].source, target=last.target if last.ok else last.source)
    away = [each.away_seconds for each in starts if each.away_seconds is not None]
    if action.away_seconds is None and away:
        return replace(moved, away_seconds=sum(away))
    return moved


def _has_come_back(action: Action, caused: list[Happening]) -> bool:
    """Whether an action that has moved the service has left it where it began."""
    if action.source in (None, action.target) or action.fences:
        return False
    if action.kind == "drill" and action.ok:
        return True
    moves = [each for each in caused if each.target and each.ok]
    return bool(moves) and max(moves, key=lambda each: each.time).target == action.source


def _entry_of_action(
    site: str, pair: str, action: Action, is_least: bool, has_come_back: bool
) -> Entry:
    flags = {"at_least": is_least and action.away_seconds is not None, "came_back": has_come_back}
    if action.kind == "drill" and action.ok is False:
        flags["was_interrupted"] = action.has_code(INTERRUPTED)
        flags["lost_hosts"] = action.has_code(LOST_HOSTS)
        if flags["was_interrupted"]:  # it has neither passed nor failed
            action = replace(action, ok=None)
    return _entry(site, pair, action, flags)


def _entry_of_happening(site: str, pair: str, happening: Happening) -> Entry:
    absence = happening.absence
    is_fault = happening.kind in _FAULTS and not happening.is_orderly
    was_cut = is_fault and absence is not None and absence.lost_peer is not None
    # the host looks at the page only every few seconds, and tells when it last missed it
    is_least = happening.by == holds.BY or (was_cut and happening.is_end_known)
    is_least = is_least and happening.away_seconds is not None
    flags = {"is_fault": is_fault, "was_cut": was_cut, "at_least": is_least}
    return _entry(site, pair, happening, flags)


def _entry_of_tries(site: str, pair: str, series: tries.Tries) -> Entry:
    nodes, told = series
    until, cause = format_time(told.time), told.text
    if told.alerts > 1:
        cause = f"{told.alerts} times on {' and '.join(nodes)} until {until}, last: {cause}"
    node = nodes[0] if len(nodes) == 1 else None
    happening = Happening(told.first, "retry", cause, False, node=node)
    return {**_entry(site, pair, happening, {}), "count": told.alerts, "until": until}


def _entry(site: str, pair: str, action: Action | Happening, flags: dict[str, bool]) -> Entry:
    """The entry has those of the ``flags`` that are true."""
    return {
        "time": format_time(action.time),
        "site": site,
        "pair": pair,
        "kind": action.kind,
        "by": action.by,
        "cause": action.cause,
        "node": action.node,
        "from": action.source,
        "to": action.target,
        "away_seconds": None if action.away_seconds is None else round(action.away_seconds, 1),
        "ok": action.ok,
        **{name: True for name, is_so in flags.items() if is_so},
    }
