"""From the alerts of a pair's two hosts to both ends of each stop by hand. Pure."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from _cmha.reports.records import Alert

BY = "systemctl"


class End(NamedTuple):
    """``kind`` is ``stop`` or ``start``. ``seconds``: of a start, since the stop."""

    kind: str
    alert: Alert
    seconds: float | None = None


def find(alerts: Sequence[Alert]) -> Iterator[End]:
    """Of alerts in their order. Where Pacemaker has ended the hold, its own start is the other end."""
    stopped: dict[str, float] = {}
    for alert in (each for each in alerts if each.kind == "hold"):
        since = stopped.pop(alert.node, None)
        if alert.task == "stop":
            stopped[alert.node] = alert.time
            yield End("stop", alert)
        elif alert.task == "start":
            yield End("start", alert, None if since is None else alert.time - since)
