"""
Healing tries a failed start again without end, and each try leaves the same alerts. Pure.

Of a series of equal alerts, the first stays as it is, and the last stands for the others: it has their
``count``, and the time of the ``first`` of them. By these times an alert that arrives again is known to be
counted.
"""

from __future__ import annotations

import math
import re
from collections.abc import Iterable, Iterator, Mapping
from typing import NamedTuple, TypeVar

FEWEST_TRIES = 3  # that make a series
# Of the start guard's. A playbook that runs twice an hour would else push all failovers out of the history.
MOST_REFUSALS = 50
# The alerts of 50 stops by hand: the stop, the start, and the service's return
_KEPT_OF_HOLDS = 150
# Longer than healing's longest pause and a start on each host
_LONGEST_BREAK_SECONDS = 3600

# A process id, a duration, a date; but not the end of a name, as in /data1
_NUMBER = re.compile(r"\b[0-9][\w.,:]*")
# A journal cuts a long text off, at a place that moves with the length of the numbers in it
_COMPARED_CHARACTERS = 150

Key = TypeVar("Key")


class Told(NamedTuple):
    """``alerts`` equal alerts of a node, from the time ``first`` to ``time``. ``text`` is the last one's."""

    kind: str
    node: str
    resource: str
    task: str
    rc: int
    text: str
    time: float
    first: float
    alerts: int

    @property
    def subject(self) -> tuple[object, ...]:
        """What equal alerts have in common."""
        return self.kind, self.node, self.resource, self.task, self.rc, self.reason

    @property
    def reason(self) -> str:
        """The text, without what differs from host to host and from try to try."""
        return _NUMBER.sub("#", self.text.replace(self.node, ""))[:_COMPARED_CHARACTERS]

    @property
    def is_retry(self) -> bool:
        return (self.kind, self.task) == ("heal", "retry")

    def stands_for(self, other: Told) -> bool:
        is_within = self.first <= other.first and other.time <= self.time
        return is_within and self.alerts > other.alerts and self.subject == other.subject


def fold(told: Mapping[Key, Told], before: float = math.inf) -> dict[Key, Told]:
    """What remains of one host's alerts. From the time ``before`` on, no further alerts are summed up."""
    left = _counted_once(told)
    keys = {each: key for key, each in left.items()}
    refusals = sorted((each for each in keys if each.kind == "refusal"), key=lambda each: each.time)
    for each in refusals[:-MOST_REFUSALS]:
        del left[keys[each]]
    others = (each for each in keys if each.kind != "refusal")
    for spell in find_spells(each for each in others if each.time < before):
        for _, *repeats in _series_in(spell):
            for each in repeats[:-1]:
                del left[keys[each]]
            if repeats:
                left[keys[repeats[-1]]] = sum_up(repeats)
    return left


def choose_to_drop(told: Mapping[Key, Told], surplus: int) -> list[Key]:
    """Where one host has ``surplus`` alerts too many, those that go before all others: the oldest of its
    stops and restarts by hand. A nightly backup would else push each crash out of the history."""
    by_hand: list[Key] = []
    last_kind = None
    for key in sorted(told, key=lambda each: told[each].time):
        kind = told[key].kind
        # the service's return belongs to whatever has taken it away
        if kind == "hold" or (kind == "back" and last_kind in ("hold", "back")):
            by_hand.append(key)
        if kind != "refusal":
            last_kind = kind
    return by_hand[:-_KEPT_OF_HOLDS][: max(surplus, 0)]


def sum_up(equal: list[Told]) -> Told:
    last = max(equal, key=lambda each: each.time)
    first = min(each.first for each in equal)
    return last._replace(first=first, alerts=sum(each.alerts for each in equal))


def find_spells(told: Iterable[Told]) -> Iterator[list[Told]]:
    """The alerts of each time in which healing has tried again and again, and nothing else has happened."""
    for run in _runs(sorted(told, key=lambda each: each.first)):
        if sum(each.alerts for each in run if each.is_retry) >= FEWEST_TRIES:
            yield run


def _runs(in_order: list[Told]) -> Iterator[list[Told]]:
    services = {each.resource for each in in_order if each.is_retry}
    run: list[Told] = []
    end = -math.inf
    for each in in_order:
        is_of_try = _is_of_try(each, services)
        if not is_of_try or each.first - end > _LONGEST_BREAK_SECONDS:
            yield run
            run = []
        if is_of_try:
            run.append(each)
            end = max(end, each.time)
    yield run


def _is_of_try(told: Told, services: set[str]) -> bool:
    """What the service depends on may start and stop with each try."""
    is_running = told.resource in services and told.task != "stop" and told.rc == 0
    return told.is_retry or (told.kind == "resource" and not is_running)


def _series_in(spell: list[Told]) -> Iterator[list[Told]]:
    by_subject: dict[tuple[object, ...], list[Told]] = {}
    for each in spell:
        by_subject.setdefault(each.subject, []).append(each)
    yield from by_subject.values()


def _counted_once(told: Mapping[Key, Told]) -> dict[Key, Told]:
    sums = [each for each in told.values() if each.alerts > 1]
    # a host's answer has the same alert in another line than its journal
    keys = {each: key for key, each in told.items()}
    return {
        key: each for each, key in keys.items() if not any(one.stands_for(each) for one in sums)
    }
