"""
Whether the standby passes the gate, should the service die a second time. Pure.

The active host tells of the first death, and the standby checks itself from then on. So the answer is there
when the resource agent needs it, which decides and acts: see cmha/files/ocf-give-way.sh.
"""

from __future__ import annotations

from dataclasses import replace
from typing import NamedTuple

from _cmha.checks import self_heal
from _cmha.checks.heal_memory import Cluster, Message, View
from _cmha.cloudera import life

FIT, UNFIT, UNKNOWN = "fit", "unfit", "unknown"
# The resource agent writes nothing during a stop
_WATCHED_SECONDS = 400


class Answer(NamedTuple):
    """``word`` is empty while nobody asks. ``line`` is for status."""

    word: str = ""
    line: str | None = None
    needs_check: bool = False


def count_deaths(record: life.Record, cluster: Cluster, now: float) -> int:
    """Those to tell the peer. A host keeps its record when the service has left it."""
    has_left = cluster.peer in cluster.active or cluster.has_failed("start", cluster.here)
    return 0 if has_left or now - record.looked > _WATCHED_SECONDS else record.deaths


def answer(view: View) -> Answer:
    cluster = view.cluster
    is_asked = view.memory.hearing.message.deaths and view.is_peer_heard
    if not is_asked or cluster.here in cluster.active:
        return Answer()
    lead = f"if the service fails again on {cluster.peer}, it won't fail over, because"
    if objection := self_heal.why_not_taken_over(replace(view, check=None)):
        return Answer(UNFIT, f"{lead} {objection}")
    if objection := self_heal.why_not_taken_over(view):
        return Answer(UNFIT, f"{lead} {objection}", needs_check=True)
    return Answer(FIT if view.check else UNKNOWN, needs_check=True)


def tell(message: Message, view: View, own: Answer) -> Message:
    """The message with the question, or with the answer."""
    if not view.deaths and not own.word:
        return message
    return replace(message, deaths=view.deaths, standby=own.word, time=int(view.now))


def hear(view: View) -> str:
    """The peer's answer, for the resource agent."""
    word = view.memory.hearing.message.standby
    return word if word in (FIT, UNFIT) and view.is_peer_heard else UNKNOWN
