"""
The roles of the Cloudera Management Service on this host.
"""

from __future__ import annotations

import os
import time
from collections.abc import Callable
from typing import Any

from salt.exceptions import CommandExecutionError

from _cmha.cloudera import roles
from _cmha.host.dunders import __grains__, __opts__
from _cmha.host.pacemaker import crm, crm_resource
from _cmha.host.system import cmha_bounded
from _cmha.util import polling
from _cmha.util.deadline import try_within

_PROCESSES = "/proc"
# The environment of a process whose storage hangs may hang too
_LOOK_SECONDS = 2
# The supervisor starts a role again and again that dies at its start
_STEADY_SECONDS = 3
_PAUSE_SECONDS = 0.1


def running(steady: bool = False) -> list[str] | None:
    """
    The types of the roles that run here, as ``HOSTMONITOR``; ``None`` where nobody can tell.

    steady
        Only those whose process has lived for three seconds.
    """
    ages = _ages()
    return None if ages is None else sorted(_steady(ages) if steady else ages)


def started() -> dict[str, float]:
    """By each role that has lived for three seconds, when it started, in seconds of the epoch."""
    ages = _ages() or {}
    return {role: time.time() - ages[role] for role in _steady(ages)}


def wait(
    expected: list[str],
    timeout: float = 600,
    watch: Callable[[], object] | None = None,
    resource: str | None = None,
) -> list[str]:
    """Wait until roles run here, each with a process that has lived for three seconds; but only while
    Pacemaker keeps their agent, the ``resource``, on this host."""

    def list_missing() -> list[str]:
        if watch:
            watch()
        return sorted(set(expected) - _steady(_ages() or {}))

    stay = crm_resource.Stay(resource, crm.node()) if resource else None
    waited = polling.until(
        list_missing,
        timeout + _STEADY_SECONDS,
        _PAUSE_SECONDS,
        is_reached=lambda missing: not missing,
        find_obstacle=lambda _: stay and stay.find_end(),
    )
    if waited:
        return expected
    raise waited.obstacle or CommandExecutionError(
        f"{__grains__['id']}: the agent runs, but these roles didn't start within {timeout} s: "
        f"{', '.join(waited.seen)} (see /var/log/cloudera-scm-agent there)"
    )


def seen(mark: str | None = roles.MARK) -> dict[str, Any] | None:
    """
    The roles that run here, and those that did. It notes them in the minion's cache.

    mark
        The pair's pattern for a role's process. With another one than Cloudera's, to find no role says
        nothing.

    Returns a mapping: ``running``; ``last_seen``, by role, and ``time``, in seconds of the epoch. Or ``None``
    where nobody can tell. A process that has only just started doesn't renew ``last_seen``.
    """
    ages, now = _ages(), int(time.time())
    if ages is None:
        return None
    noted = roles.read_note(_note())
    last_seen = {
        **dict.fromkeys(ages, now),
        **{
            role: min(when, now) for role, when in noted.items()
        },  # the clock may have been set back
        **dict.fromkeys(_steady(ages), now),
    }
    if last_seen != noted:
        roles.write_note(_note(), last_seen)
    if not last_seen and mark != roles.MARK:
        return None
    return {"running": sorted(ages), "last_seen": last_seen, "time": now}


def expect(more: list[str]) -> list[str]:
    """Note roles that run on the other host."""
    last_seen = {**dict.fromkeys(more, int(time.time())), **roles.read_note(_note())}
    roles.write_note(_note(), last_seen)
    return sorted(last_seen)


def forget() -> list[str]:
    """Stop expecting the roles that don't run here now."""
    expected = sorted(roles.read_note(_note()))
    if os.path.exists(_note()):
        os.unlink(_note())
    return expected


def _steady(ages: dict[str, float]) -> set[str]:
    return {role for role, seconds in ages.items() if seconds >= _STEADY_SECONDS}


def _ages() -> dict[str, float] | None:
    seconds = cmha_bounded.stretched(_LOOK_SECONDS)
    return try_within(seconds, "the roles", lambda: roles.find_ages(_PROCESSES))


def _note() -> str:
    return os.path.join(__opts__["cachedir"], roles.NOTE)
