"""From the alerts on nodes and fencing to the times in which a node was out of its cluster. Pure."""

from __future__ import annotations

import math
from collections.abc import Sequence
from dataclasses import dataclass

from _cmha.pacemaker import crm_mon
from _cmha.reports import records
from _cmha.reports.records import SKEW_SECONDS, Action, Alert

# Alerts that lie so close tell of the same, though by two hosts and their two clocks
SAME_TIME_SECONDS = 60
# A lost node's fencing has an outcome by then
_FENCING_SECONDS = 600
# By the kind of an action that can tell Pacemaker that a node is off, its command
_DECLARING = {"recover": "cmha.recover", "fencing": "cmha.fence"}


@dataclass(eq=False)
class Absence:
    """
    lost_peer
        When the node has lost its peer, too: the network was cut, or the node stood still.
    fenced, declared_by
        Since when Pacemaker takes the node for off; and on whose word, if nothing has fenced it.
    protection
        As in ``Alert``.
    is_settled
        A later fencing has its own reason: a command has taken the node out, or the peer has started anew.
    may_have_left
        Just before the loss, the node has stopped the service, or its peer has given the last sign of life
        before a boot. Only a fencing that follows at once shows a crash then.
    is_in_pause, is_in_order
        In a pause, a crash looks like a shutdown. ``is_in_order``: Pacemaker was stopped there first.
    """

    node: str
    peer: str
    since: float
    protection: str | None = None
    lost: float | None = None
    fenced: float | None = None
    declared_by: str | None = None
    has_failed_fencing: bool = False
    back: float | None = None
    lost_peer: float | None = None
    is_settled: bool = False
    may_have_left: bool = False
    is_in_pause: bool = False
    is_in_order: bool = False

    @property
    def is_unclean(self) -> bool:
        """Whether Pacemaker wanted the node fenced."""
        return self.fenced is not None or self.has_failed_fencing

    @property
    def is_planned(self) -> bool:
        return (self.is_in_pause or self.is_in_order) and not self.is_unclean

    @property
    def awaits_person(self) -> bool:
        """Manual fencing is meant to fail."""
        return self.has_failed_fencing and self.fenced is None and self.protection == records.MANUAL

    @property
    def is_fencing(self) -> bool:
        """Whether a device or a watchdog was to end the node."""
        return self.is_unclean and not self.declared_by and not self.awaits_person

    @property
    def cause(self) -> str:
        loss, end = self._describe_loss(), self._describe_end()
        if self.lost is None or self.fenced == self.since:
            return end
        if self.fenced is not None and not (self.lost_peer or self.is_in_pause):
            if self.declared_by:
                return f"{self.node} was lost and {self._describe_word()}"
            return f"{self.node} was lost and fenced"
        if not self.is_unclean or (self.lost_peer and self.awaits_person):
            return loss
        return f"{loss}, and {end}"

    def _describe_loss(self) -> str:
        during = " during a pause" if self.is_in_pause else ""
        if self.lost_peer:
            return f"{self.node} and {self.peer} lost contact with each other{during}"
        if self.is_in_pause or self.is_in_order:
            return f"{self.node} left its cluster{during}"
        return f"{self.node} was lost"

    def _describe_end(self) -> str:
        if self.fenced is not None:
            return f"{self.node} was {self._describe_word() if self.declared_by else 'fenced'}"
        if self.awaits_person:
            return f"Pacemaker waited for a person to declare {self.node} off"
        return f"fencing {self.node} failed"

    def _describe_word(self) -> str:
        return f"declared off by {self.declared_by}"

    def lasts_until(self, time: float) -> bool:
        return self.back is None or self.back >= time

    def takes(self, alert: Alert) -> bool:
        """Whether a further alert on the node belongs to this absence."""
        if self.back is not None or (alert.kind == "node" and self.lost is not None):
            return False
        if self.fenced is not None:
            return alert.time - self.fenced <= SAME_TIME_SECONDS
        patience = SAME_TIME_SECONDS if self.may_have_left else _FENCING_SECONDS
        is_soon = alert.time - self.since <= patience
        return self.has_failed_fencing or (is_soon and not self.is_settled)


def find(alerts: Sequence[Alert], actions: Sequence[Action] = ()) -> list[Absence]:
    """Of records in their order. A cut network is one absence, if no node or one was fenced."""
    found: list[Absence] = []
    unended: list[Absence] = []
    last_signs: dict[str, float] = {}  # by node, that it may have left; since the two last met
    for alert in alerts:
        latest = next((each for each in reversed(unended) if each.node == alert.node), None)
        if (alert.kind, alert.text) == ("node", "member"):
            for each in unended:  # the two hear each other
                each.back = alert.time
            unended.clear()
            last_signs.clear()
        elif alert.kind == "fencing" or (alert.kind, alert.text) == ("node", "lost"):
            if not latest or not latest.takes(alert):
                peer = alert.peer if alert.node == alert.teller else alert.teller
                latest = Absence(alert.node, peer, alert.time, alert.protection)
                last_sign = last_signs.get(alert.node, -math.inf)
                latest.may_have_left = alert.time - last_sign <= SAME_TIME_SECONDS
                found.append(latest)
                unended.append(latest)
            _note(latest, alert, actions)
        elif alert.kind == "down":
            if alert.node == alert.teller:
                last_signs[alert.peer] = alert.time
            for each in unended:
                each.is_settled |= each.peer == alert.teller
        elif latest and _has_stayed(latest, alert):
            unended.remove(latest)
        elif alert.is_of_operation("stop") and alert.rc == 0 and not unended:
            last_signs[alert.node] = alert.time
        elif alert.is_of_operation("start"):
            last_signs.pop(alert.node, None)
    return _join_twins(found)


def _join_twins(found: list[Absence]) -> list[Absence]:
    echoes = set()
    for first, second in zip(found, found[1:]):
        if are_twins(first, second):
            first.lost_peer, second.lost_peer = second.lost, first.lost
            spared = [each for each in (first, second) if each.fenced is None]
            echoes.update(spared if len(spared) == 1 else [])
    return [each for each in found if each not in echoes]


def are_twins(one: Absence, other: Absence) -> bool:
    """Whether each node has lost the other at the same time. One that stood still says so when it wakes."""
    apart = min(
        abs((each or math.inf) - (other.lost or -math.inf)) for each in (one.lost, one.back)
    )
    return one.node != other.node and apart <= SAME_TIME_SECONDS and one.back == other.back


def _has_stayed(absence: Absence, alert: Alert) -> bool:
    """As after a stop that has failed, and its fencing too: the node works again, and has never left."""
    works = alert.kind == "resource" and alert.of_service and alert.rc == 0
    return works and absence.lost is None and absence.fenced is None


def _note(absence: Absence, alert: Alert, actions: Sequence[Action]) -> None:
    if alert.kind == "node":
        absence.lost = alert.time
        absence.is_settled = any(_has_taken_out(each, alert) for each in actions)
    elif alert.rc:
        absence.has_failed_fencing = True
    elif absence.fenced is None:
        absence.fenced = alert.time
        if f" by {crm_mon.PERSON} " in alert.text:
            absence.declared_by = _name_declarer(alert, actions)


def _has_taken_out(action: Action, loss: Alert) -> bool:
    is_leave = (action.kind, action.node, action.ok) == ("leave", loss.node, True)
    return is_leave and action.time <= loss.time <= action.latest_end


def _name_declarer(alert: Alert, actions: Sequence[Action]) -> str:
    """Pacemaker says only that it was a person."""

    def find_distance(action: Action) -> float:
        return max(action.time - alert.time, alert.time - action.latest_end, 0)

    declaring = (
        each
        for each in reversed(actions)
        if each.kind == "recover" or (each.kind == "fencing" and each.node == alert.node)
    )
    nearest = min(declaring, key=find_distance, default=None)
    if not nearest or find_distance(nearest) > SKEW_SECONDS:
        return "a person"
    return f"{nearest.by} ({_DECLARING[nearest.kind]})"
