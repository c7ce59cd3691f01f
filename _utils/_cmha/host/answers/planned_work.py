"""What only counts while a person has taken the service from Pacemaker: in a pause, or by a stop by hand."""

from __future__ import annotations

import contextlib
import os
import re
import signal
import time

from _cmha.cib import configuration, holder, pause_mark
from _cmha.cloudera import needs_agent, needs_server
from _cmha.host.cloudera import cmha_served
from _cmha.host.dunders import __grains__
from _cmha.host.system import cmha_bounded
from _cmha.util.host_facts import PauseNotes, PlannedWork, UnitRun

_SETTINGS = (needs_server.PROPERTIES, needs_server.DEFAULTS, needs_agent.CONFIG)
# Under which rpm, dpkg and ucf keep a changed file that they replace
_SUFFIXES = (".rpmsave", ".rpmorig", ".dpkg-old", ".dpkg-bak", ".ucf-old")
_INSTALLATION_SECONDS = 3600
# Of a process that was told to stop. Java exits with 128 and the signal's number.
_STOPPED = (str(int(signal.SIGTERM)), str(128 + signal.SIGTERM))


def seen(service: str, cib: str | None, is_held: bool) -> PlannedWork | None:
    """``cib`` is the live one, or else the saved one."""
    mode = configuration.maintenance(cib) if cib else None
    if not is_held and not (mode and mode["on"] and not mode["ours"]):
        return None
    return {"mark": _read_mark(cib or ""), "unit": _inspect_unit(service), "copies": _find_copies()}


def _read_mark(cib: str) -> PauseNotes | None:
    mark = holder.find_mark(cib) if cib else None
    if not mark:
        return None
    notes = pause_mark.decode_notes(mark.value)
    return {
        "holder": notes["holder"],
        "versions": notes["versions"],
        "has_changed": notes["has_changed"],
        "off": pause_mark.decode_off(mark.value),
    }


def _find_copies() -> dict[str, str]:
    """A copy from long before the file's last change may name a database that is out of use."""
    copies = {}
    for path in _SETTINGS:
        times = {path + each: _find_change(path + each) for each in _SUFFIXES}
        newest = max(times, key=times.__getitem__)
        if times[newest] and times[newest] > _find_change(path) - _INSTALLATION_SECONDS:
            copies[path] = newest
    return copies


def _find_change(path: str) -> float:
    """0 of a file that is missing."""
    with contextlib.suppress(OSError):
        return os.path.getctime(path)
    return 0


def _inspect_unit(service: str) -> UnitRun | None:
    """All properties are asked for, since RHEL 7's systemctl fails at one that it doesn't know."""
    if __grains__.get("init") != "systemd":
        return None
    answer = cmha_bounded.run(["systemctl", "show", f"{service}.service"])
    unit = dict(line.split("=", 1) for line in answer["stdout"].splitlines() if "=" in line)
    if "ActiveState" not in unit:
        return None
    is_down = unit["ActiveState"] in ("inactive", "failed")
    # a unit whose restart the guard has refused is inactive
    has_ended_itself = unit["ActiveState"] == "failed" or unit.get("Result", "success") != "success"
    has_failed = is_down and has_ended_itself and unit.get("ExecMainStatus") not in _STOPPED
    is_restarting = unit.get("SubState", "").startswith("auto-restart")
    return {
        "began": _to_epoch(unit.get("InactiveExitTimestampMonotonic")),
        "ended": _find_end(service, unit) if is_down else None,
        "restarts": _count_restarts(service, unit) if has_failed or not is_down else 0,
        "has_failed": has_failed,
        "is_restarting": is_restarting,
    }


def _find_end(service: str, unit: dict[str, str]) -> int | None:
    """systemd unloads a unit that has stopped, and forgets its times. Then the journal tells."""
    if ended := _to_epoch(unit.get("InactiveEnterTimestampMonotonic")):
        return ended
    logged = _read_journal(service, "--boot", "--lines=1", "--output=json")
    found = re.search(r'"__REALTIME_TIMESTAMP" ?: ?"(\d+)\d{6}"', logged)
    return int(found[1]) if found else None


def _read_journal(service: str, *options: str) -> str:
    command = ["journalctl", "--quiet", *options, "_PID=1", f"UNIT={service}.service"]
    return str(cmha_bounded.run(command)["stdout"])


def _count_restarts(service: str, unit: dict[str, str]) -> int:
    """systemd counts them since 235. An older one only logs each."""
    if unit.get("NRestarts", "").isdecimal():
        return int(unit["NRestarts"])
    served = cmha_served.last()
    since = f"--since=-{max(int(time.time() - served), 1)}s" if served else "--boot"
    return _read_journal(service, since, "--output=cat").count("scheduling restart")


def _to_epoch(microseconds: str | None) -> int | None:
    if not microseconds or not microseconds.isdecimal() or not int(microseconds):
        return None
    return int(time.time() - time.monotonic() + int(microseconds) / 1e6)
