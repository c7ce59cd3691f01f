"""The patch of this host. It runs apart from salt-minion, which it may restart, and records how it ended."""

from __future__ import annotations

import contextlib
import fcntl
import math
import os
import re
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import IO, Any

from salt.exceptions import CommandExecutionError

from _cmha.host.actions import patch_survey
from _cmha.host.pacemaker import crm
from _cmha.host.system import cmha_bounded, cmha_daemons, start_guard, updates
from _cmha.host.system.updates import Salt
from _cmha.util import polling, programs, state_returns, versioned_json

# Not in /var/lib/cmha, which the state cmha.no_boot removes
_RECORD = Path("/var/lib/cmha-patch.json")
_VERSION = 1
# Held by the patch's process, so it ends with that
_LOCK = Path("/var/run/cmha-patch.lock")
_BOOT_ID = Path("/proc/sys/kernel/random/boot_id")
_UNITS = Path("/run/systemd/system")
_DAEMONS = ("corosync", "corosync-qdevice", "pacemaker", "sbd")
_MINIONS = ("salt-minion", "venv-salt-minion")
_NO_RESULT = "the patch process ended without a result (see salt-minion's log)"


def start(salt: Salt, order: dict[str, Any], command: list[str]) -> None:
    """``command`` has to call ``work``. Another attempt of a run counts the changes from its first one."""
    _need_stopped_cluster()
    with _locking() as lock:
        if not lock:
            raise CommandExecutionError("another patch is still running there")
        last = _load()
        before = last["before"] if last.get("run") == order["run"] else salt["pkg.list_pkgs"]()
        owed = _owed_reboots(salt, last)
        _save({**order, "before": before, "owed": owed, "boot_id": _boot_id(), "error": _NO_RESULT})
        # a scope, since needrestart would restart a service
        scope = ["systemd-run", "--scope"] if _UNITS.is_dir() else []
        quiet = dict.fromkeys(("stdout", "stderr"), subprocess.DEVNULL)
        programs.start([*scope, *command], pass_fds=[lock.fileno()], **quiet)


def work(salt: Salt, family: str) -> None:
    """Do what ``start`` has recorded."""
    _need_stopped_cluster()
    record = _load()
    polling.until(lambda: not salt["state.running"](), math.inf, 1)
    minions = list(filter(salt["service.status"], filter(salt["service.available"], _MINIONS)))
    # also the supervisor, since a patch's own state may start the agent, and the guard would fail that
    services = sorted({record["service"], *start_guard.find_services()})
    try:
        with _kept_from_starting(salt, family, [*_DAEMONS, *services]):
            if record["sls"]:
                states = salt["state.apply"](record["sls"], test=False, **record["environment"])
                record["error"] = _why_state_failed(states)
                record["has_changed"] = bool(state_returns.to_do(states))
            else:
                installed = salt["pkg.list_pkgs"]()
                kept = patch_survey.find_kept(family, installed, record)
                updates.install(salt, family, {name: installed[name] for name in kept})
                record["error"] = None
    except CommandExecutionError as error:
        record["error"] = updates.describe_failure(error, family)
    finally:
        _save(record)
        for name in minions:  # the RPMs of Salt 3006.24 to 3006.26 leave it stopped
            salt["service.start"](name)


def outcome(salt: Salt, family: str, run: str, seconds: float) -> dict[str, Any] | None:
    """See ``cmha_patch.outcome``."""
    if not polling.until(lambda: not _is_running(), seconds, 0.1):
        return None
    record, patch = _load(), None
    if record.get("run") == run:
        before, now = record["before"], salt["pkg.list_pkgs"]()
        changed = sorted(name for name in {*before, *now} if before.get(name) != now.get(name))
        patch = {key: record[key] for key in ("sls", "boot_id", "error")}
        patch.update(packages=changed, has_changed=bool(changed or record.get("has_changed")))
    due, owed = updates.is_reboot_due(family), _owed_reboots(salt, record)
    return {
        "patch": patch,
        "boot_id": _boot_id(),
        "reboot_due": "always" in owed or bool(owed and due is None) or due,
        "is_patched_since_boot": bool(owed),
    }


def reboot(salt: Salt, boot_id: str) -> None:
    """Only that boot ends, so the master may ask again when it has had no answer."""
    if _boot_id() == boot_id:
        _need_stopped_cluster()
        salt["system.reboot"]()


def boot() -> dict[str, Any]:
    state = _UNITS.is_dir() and cmha_bounded.run(["systemctl", "is-system-running"])["stdout"]
    return {"id": _boot_id(), "is_complete": state not in ("initializing", "starting")}


@contextlib.contextmanager
def _kept_from_starting(salt: Salt, family: str, services: list[str]) -> Iterator[None]:
    """Debian's packages start their daemons. Unlike a mask, a condition fails no script, and ends with us."""
    with contextlib.ExitStack() as undo:
        _keep_from_booting(salt, services)
        undo.callback(_keep_from_booting, salt, services)
        if _UNITS.is_dir():
            undo.callback(salt["service.systemctl_reload"])
            for service in services:
                path = _UNITS / f"{service}.service.d/cmha-patch.conf"
                path.parent.mkdir(exist_ok=True)
                path.write_text(f"[Unit]\nConditionPathExists=!/proc/{os.getpid()}\n")
                undo.callback(path.unlink)
            salt["service.systemctl_reload"]()
        elif family == "Debian":
            undo.callback(cmha_daemons.release)
            cmha_daemons.hold_back(services)
        yield


def _keep_from_booting(salt: Salt, services: list[str]) -> None:
    """The state cmha does so too, and checks it; but the master may be gone by then."""
    for service in services:
        with contextlib.suppress(CommandExecutionError):
            if salt["service.enabled"](service):
                salt["service.disable"](service)


def _why_state_failed(states: Any) -> str | None:
    """Its comment may be all that the package manager has said; a command's words are among the changes."""
    why: str | None = state_returns.why_failed(states, is_real=True)
    if not why or not isinstance(states, dict):
        return why
    said = [
        each.get("changes", {}).get("stderr", "") for each in states.values() if not each["result"]
    ]
    first, _, rest = "\n".join([why, *said]).partition("\n")
    return "; ".join(filter(None, [first, updates.find_errors(re.sub(r"(?m)^ {4,}", "", rest))]))


def _need_stopped_cluster() -> None:
    if crm.running():
        raise CommandExecutionError(
            "Pacemaker is running on this host, so cmha doesn't patch or reboot it"
        )


def _owed_reboots(salt: Salt, record: dict[str, Any]) -> list[str]:
    """The argument ``reboot`` of each patch that has changed something since the boot."""
    if record.get("boot_id") != _boot_id():
        return []
    has_changed = record.get("has_changed") or record["before"] != salt["pkg.list_pkgs"]()
    return sorted({*record.get("owed", ()), *[record.get("reboot", "auto")] * has_changed})


@contextlib.contextmanager
def _locking(kind: int = fcntl.LOCK_EX) -> Iterator[IO[str] | None]:
    _LOCK.touch(0o600)
    with _LOCK.open() as file:
        try:
            fcntl.flock(file, kind | fcntl.LOCK_NB)
        except BlockingIOError:
            yield None
        else:
            yield file


def _is_running() -> bool:
    with _locking(fcntl.LOCK_SH) as lock:
        return not lock


def _boot_id() -> str:
    return _BOOT_ID.read_text().strip()


def _load() -> dict[str, Any]:
    return versioned_json.load(_RECORD, _VERSION)


def _save(record: dict[str, Any]) -> None:
    versioned_json.save(_RECORD, _VERSION, record)
