"""
This host's note of the service's failed starts. Pacemaker forgets them at a cleanup, after its
``failure-timeout`` and at a boot; the note lasts until the service has served here.

``checks/failed_start.py`` judges it.
"""

from __future__ import annotations

import contextlib
import time
from collections.abc import Iterable
from pathlib import Path
from typing import cast

from salt.exceptions import CommandExecutionError

from _cmha.checks.failed_start import COUNTS, NAMED
from _cmha.cib import last_operation
from _cmha.cib.dependencies import Dependencies
from _cmha.cloudera import heal_note, life
from _cmha.host.cloudera import cmha_served
from _cmha.host.dunders import __opts__
from _cmha.host.pacemaker import crm
from _cmha.util import versioned_json
from _cmha.util.host_facts import FailedStart, Failure

_VERSION = 1
_LONGEST_REASON = 400
_NOT_RUNNING = 7  # the exit code of a monitor
# A start that begins so soon after the healer has last found a lack may still have met it
_LACK_SECONDS = 10


def seen() -> FailedStart | None:
    """The note, which the service's first work here since the failure has ended."""
    note = _load()
    if note and not note["served_again"] and (served := cmha_served.last() or 0) > note["last"]:
        note["served_again"] = served
        _save(note)
    return note


def note_failures(resource: str, failures: Iterable[Failure]) -> None:
    """Of the failures that Pacemaker lists, note the new ones that kept the service from working here."""
    suspects = [
        each
        for each in failures
        if each["task"] == "start"
        or (each["resource"], each["task"], each["rc"]) == (resource, "monitor", _NOT_RUNNING)
    ]
    if not suspects:
        return
    with contextlib.suppress(CommandExecutionError):  # the next look tries again
        node = crm.node()
        for failure in (each for each in suspects if each["node"] == node):
            _note_if_new(resource, failure, crm.query())


def _note_if_new(resource: str, failure: Failure, cib: str) -> None:
    name, reason = str(failure["resource"]), failure["reason"] or "Pacemaker gives no reason"
    if name != resource and name not in Dependencies(cib).needed_by(resource):
        return
    failed_at = last_operation.time_of_failure(cib, name, str(failure["node"])) or 0
    served, earlier = cmha_served.last() or 0, _load()
    if failed_at <= max(served, earlier["last"] if earlier else 0):
        return
    if name != resource:
        note(f"{name} did not start ({reason})", failed_at)
    elif failure["task"] == "start":
        note(f"its start failed ({reason})", failed_at)
    elif failed_at - served > life.STEADY_SECONDS:
        # the start of a script or a unit succeeds before the service works
        note("its process exited before the service was ready", failed_at)


def note(reason: str, failed_at: float | None = None) -> None:
    """The service has failed to start here, by default just now."""
    failed_at, earlier = failed_at or time.time(), seen()
    latest = {"last": failed_at, "reason": reason[:_LONGEST_REASON]}
    if earlier and not earlier["served_again"] and earlier["verdict"] in (None, COUNTS):
        _save(cast(FailedStart, {**earlier, **latest}))
        return
    first = {
        "first": failed_at,
        "served_before": cmha_served.last(),
        "served_again": None,
        "verdict": NAMED if _has_lacked_since(failed_at) else None,
    }
    _save(cast(FailedStart, {**first, **latest}))


def settle(verdict: str) -> None:
    """Keep the master's verdict, whose evidence may be gone at its next look."""
    if earlier := _load():
        earlier["verdict"] = verdict
        _save(earlier)


def end() -> None:
    """The service has worked here. A drill may take it away before ``cmha_served`` has noted that."""
    if (earlier := _load()) and not earlier["served_again"]:
        earlier["served_again"] = time.time()
        _save(earlier)


def _has_lacked_since(moment: float) -> bool:
    """Whether cmha-heal has found this host without its database or a mount."""
    lacked = heal_note.load().get("lacked")
    return bool(lacked and time.time() - (heal_note.now() - lacked) > moment - _LACK_SECONDS)


def _load() -> FailedStart | None:
    noted = versioned_json.load(_path(), _VERSION)
    is_whole = noted.keys() >= FailedStart.__annotations__.keys()
    has_times = is_whole and all(isinstance(noted[key], (int, float)) for key in ("first", "last"))
    return cast(FailedStart, noted) if has_times else None


def _save(failed: FailedStart) -> None:
    with contextlib.suppress(OSError):  # a full disk is no reason to give no status
        versioned_json.save(_path(), _VERSION, dict(failed))


def _path() -> Path:
    return Path(__opts__["cachedir"], "cmha-failed-start.json")
