"""What is known of a round when it is over. Pure. Times are seconds of the monotonic clock."""

from __future__ import annotations

import itertools
from dataclasses import dataclass

from activity import Interval


@dataclass(frozen=True)
class Question:
    """Of a client, through HAProxy. ``is_answered``: by the server or a role; ``is_whole``: by each role."""

    asked: float
    ended: float
    is_answered: bool
    is_whole: bool


@dataclass(frozen=True)
class Spell:
    """Questions without a break, that one host has answered; or nobody, if ``host`` is ``None``."""

    host: str | None
    first: Question
    last: Question


@dataclass(frozen=True)
class Service:
    """Of a pair: the ``lives`` of its processes, by their heartbeats, and its client's ``questions``."""

    lives: list[Interval]
    questions: list[Question]

    def spells(self):
        found = []
        for host, group in itertools.groupby(self.questions, self._answered_by):
            questions = list(group)
            found.append(Spell(host, questions[0], questions[-1]))
        return found

    def host_at(self, time):
        """Who has answered the last question that was answered by then."""
        answered = [each for each in self.questions if each.is_answered and each.asked <= time]
        return self._answered_by(answered[-1]) if answered else None

    def _answered_by(self, question):
        if not question.is_answered:
            return None
        begun = [each for each in self.lives if each.start <= question.ended]
        # a process answers for a moment after its last heartbeat
        return max(begun, key=lambda each: min(each.end, question.ended)).host if begun else None


@dataclass(frozen=True)
class Recovery:
    """
    One cmha.recover.

    steps, said
        Of both pairs; and all else that it says of the round's pair.
    asks_for
        The hosts that it wants after ``is_off=``.
    served
        The pairs whose clients were served afterwards. The lab says that.
    """

    is_off: list[str]
    code: int
    steps: list[str]
    said: list[str]
    asks_for: list[str]
    served: list[str]
    began: float
    ended: float


@dataclass(frozen=True)
class Seen:
    """
    struck, rested, ended
        When both faults were made, when the pair had done what it does by itself, and the round's end.
    services
        By pair.
    recoveries
        The first, perhaps once more with ``is_off=``; and last the second.
    clustered, unpaused
        The pair's hosts on which Corosync was seen after the faults; and a cluster without maintenance mode.
    powered_off
        The hosts that lived after the faults, and have lost their power since.
    """

    active: str
    standby: str
    struck: float
    rested: float
    ended: float
    services: dict[str, Service]
    recoveries: list[Recovery]
    clustered: set[str]
    unpaused: set[str]
    powered_off: set[str]

    def serves_on(self, pair):
        """At the end: "active", "standby" or ``None``."""
        if pair not in self.recoveries[-1].served:
            return None
        return self.role_of(self.services[pair].host_at(self.ended))

    def role_of(self, host):
        """At the round's beginning. ``None`` for a host of the other pair."""
        return {self.active: "active", self.standby: "standby"}.get(host)
