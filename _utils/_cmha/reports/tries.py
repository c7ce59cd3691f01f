"""From the alerts of a pair's two hosts to healing's series of tries, one for each reason. Pure."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import NamedTuple

from _cmha.pacemaker import alert_series
from _cmha.pacemaker.alert_series import Told
from _cmha.reports.records import Alert


class Tries(NamedTuple):
    """``told``: the sum of the alerts of all ``nodes``."""

    nodes: list[str]
    told: Told


def find(alerts: Iterable[Alert]) -> Iterator[Tries]:
    retries = (told for each in alerts if (told := each.told).is_retry)
    for spell in alert_series.find_spells(retries):
        by_reason: dict[str, list[Told]] = {}
        for each in spell:
            by_reason.setdefault(each.reason, []).append(each)
        for equal in by_reason.values():
            yield Tries(sorted({each.node for each in equal}), alert_series.sum_up(equal))
