"""From the alerts of a pair's two hosts to the deaths of its service, each with its outage. Pure."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from _cmha.cloudera import life
from _cmha.reports.records import Alert


class Death(NamedTuple):
    """``until``: when the service served again, or the next death took the outage over."""

    alert: Alert
    until: float | None


def find(alerts: Sequence[Alert]) -> Iterator[Death]:
    """Of alerts in their order. An agent is back in the second of its death."""
    last: Alert | None = None
    for alert in sorted(alerts, key=lambda each: (each.time, each.task == life.OVER)):
        if last and _ends_outage(alert, last.node):
            yield Death(last, alert.time)
            last = None
        if alert.kind == "death" and alert.task != life.OVER:
            last = alert
    if last:
        yield Death(last, None)


def _ends_outage(alert: Alert, node: str) -> bool:
    """A start on the node of the death may succeed without a page. A node that is lost tells no more."""
    if alert.node == node:
        return alert.kind in ("death", "node", "down")
    is_start = (alert.kind, alert.task, alert.rc) == ("resource", "start", 0) and alert.of_service
    return alert.kind == "death" or is_start
