"""From the alerts on nodes and fencing to the times in which a node was out of its cluster. Pure."""

from __future__ import annotations

import math
from collections.abc import Iterable
from dataclasses import dataclass

from _cmha.pacemaker import crm_mon
from _cmha.reports.records import Alert

# Alerts that lie so close tell of the same, though by two hosts and their two clocks
SAME_TIME_SECONDS = 60
# A lost node's fencing has an outcome by then
_FENCING_SECONDS = 600


@dataclass(eq=False)
class Absence:
    """``lost_peer``: when the node has lost its peer, too: the network was cut, or the node stood still.
    ``is_confirmed``: what counts as its fencing was a person's word."""

    node: str
    peer: str
    since: float
    lost: float | None = None
    fenced: float | None = None
    has_failed_fencing: bool = False
    back: float | None = None
    lost_peer: float | None = None
    is_confirmed: bool = False

    @property
    def cause(self) -> str:
        ended = "confirmed to be off" if self.is_confirmed else "fenced"
        if self.fenced == self.since:
            return f"{self.node} was {ended}"
        if self.lost is None:
            return f"fencing {self.node} failed"
        if self.lost_peer:
            lost = f"{self.node} and {self.peer} lost contact with each other"
            fenced = f"{lost}, and {self.node} was {ended}"
        else:
            lost = f"{self.node} was lost"
            how = "lost and confirmed to be off" if self.is_confirmed else "lost and fenced"
            fenced = f"{self.node} was {how}"
        if self.fenced is not None:
            return fenced
        return f"{lost}, and fencing {self.node} failed" if self.has_failed_fencing else lost

    def lasts_until(self, time: float) -> bool:
        return self.back is None or self.back >= time

    def takes(self, alert: Alert) -> bool:
        """Whether a further alert on the node belongs to this absence."""
        if self.back is not None or (alert.kind == "node" and self.lost is not None):
            return False
        if self.fenced is not None:
            return alert.time - self.fenced <= SAME_TIME_SECONDS
        return self.has_failed_fencing or alert.time - self.since <= _FENCING_SECONDS


def find(alerts: Iterable[Alert]) -> list[Absence]:
    """Of alerts in their order. A cut network is one absence, if no node or one was fenced."""
    found: list[Absence] = []
    latest: dict[str, Absence] = {}
    for alert in alerts:
        if (alert.kind, alert.text) == ("node", "member"):
            for each in latest.values():  # the two hear each other
                each.back = alert.time
            latest.clear()
        elif alert.kind == "fencing" or (alert.kind, alert.text) == ("node", "lost"):
            if alert.node not in latest or not latest[alert.node].takes(alert):
                peer = alert.peer if alert.node == alert.teller else alert.teller
                latest[alert.node] = Absence(alert.node, peer, alert.time)
                found.append(latest[alert.node])
            _note(latest[alert.node], alert)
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


def _note(absence: Absence, alert: Alert) -> None:
    if alert.kind == "node":
        absence.lost = alert.time
    elif alert.rc:
        absence.has_failed_fencing = True
    elif absence.fenced is None:
        absence.fenced, absence.is_confirmed = alert.time, f" by {crm_mon.PERSON} " in alert.text
