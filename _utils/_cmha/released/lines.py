"""Utility functions that gave lines in a release, and give findings today. Their old names give lines."""

from __future__ import annotations

import contextlib
import functools
from collections.abc import Callable, Iterator
from types import GeneratorType
from typing import Any

from _cmha.util.findings import Finding, to_plain

# By forwarder
FUNCTIONS = {
    "cmha_clean": ("clean",),
    "cmha_drills": ("at_sites",),
    "cmha_failover": ("failover",),
    "cmha_fence": ("drill", "fence"),
    "cmha_fence_checks": (
        "forgotten", "missing_devices", "off", "open_passwords", "others", "strangers", "watchdogs", "weak",
    ),
    "cmha_fence_doubts": ("lines", "misread_times"),
    "cmha_fence_race": ("at_once", "narrow", "priority"),
    "cmha_fenced": ("problems", "unable"),
    "cmha_fencing": ("narrow_race",),
    "cmha_fit": ("look", "lost", "preflighted", "silent"),
    "cmha_found": ("search",),
    "cmha_known": ("errors", "found", "health", "missing", "now", "nowhere", "settled", "sought"),
    "cmha_leave": ("leave",),
    "cmha_lock": ("held", "take"),
    "cmha_outlook": ("survival_of",),
    "cmha_pair": ("health", "seen"),
    "cmha_plan": ("plans",),
    "cmha_preflight": ("judge",),
    "cmha_presence": ("seen_by_peer",),
    "cmha_rejoin": ("rejoin",),
    "cmha_sbd": ("two_disks",),
    "cmha_service": ("bad", "untold", "unwatched"),
    "cmha_sites": ("known", "lost", "read", "unread_lines"),
    "cmha_status": ("judge",),
    "pacemaker_versions": ("mixed",),
    "scm_database": ("different", "mortal"),
}  # fmt: skip


def wrap(forwarder: str, names: dict[str, Any]) -> None:
    """Replace these functions among a forwarder's ``globals()``."""
    for name in FUNCTIONS[forwarder]:
        names[name] = _with_lines(names[name])


def _with_lines(function: Callable[..., Any]) -> Callable[..., Any]:
    @functools.wraps(function)
    def released(*arguments: Any, **options: Any) -> Any:
        return _as_lines(function(*arguments, **options))

    return released


def _as_lines(value: Any) -> Any:
    if isinstance(value, GeneratorType):
        return (_as_lines(each) for each in value)
    if isinstance(value, contextlib.AbstractContextManager):
        return _entered_as_lines(value)
    if isinstance(value, tuple):
        return getattr(value, "_make", tuple)(map(_as_lines, value))
    return to_plain(value) if isinstance(value, (Finding, list, dict)) else value


@contextlib.contextmanager
def _entered_as_lines(context: contextlib.AbstractContextManager[Any]) -> Iterator[Any]:
    with context as value:
        yield _as_lines(value)
