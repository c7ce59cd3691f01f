"""The start guard on this host: its files, and how it fares. ``cmha/files/guard`` has its rules."""

from __future__ import annotations

import contextlib
import glob
import os
import re

from salt.exceptions import CommandExecutionError

from _cmha.host.dunders import __grains__
from _cmha.host.system import cmha_services
from _cmha.util.host_facts import StartGuard

_SCRIPT = "/usr/lib/cmha/guard"
_NOTES = "/run/cmha-guard"
_UNITS = "/etc/systemd/system"
_WATCH = "cmha-guard-watch"
_OWN_UNITS = ("cmha-guard.service", f"{_WATCH}.service")
_DROP_IN = "cmha-guard.conf"
_FIRST_SYSTEMD = 219


def is_possible() -> bool:
    if __grains__.get("init") != "systemd":
        return False
    version = re.match(r"\d+", str((__grains__.get("systemd") or {}).get("version")))
    return version is None or int(version[0]) >= _FIRST_SYSTEMD


def name_unit_files(services: list[str]) -> dict[str, str]:
    """By their paths, the sources of the files that systemd needs to guard these services."""
    return {
        **{f"{_UNITS}/{unit}": unit for unit in _OWN_UNITS},
        **{f"{_UNITS}/{service}.service.d/{_DROP_IN}": _DROP_IN for service in services},
    }


def find_drop_ins() -> list[str]:
    return sorted(glob.glob(f"{_UNITS}/*.service.d/{_DROP_IN}"))


def find_services() -> list[str]:
    directories = (os.path.basename(os.path.dirname(path)) for path in find_drop_ins())
    return [each.removesuffix(".service.d") for each in directories]


def find_files() -> list[str]:
    """All that this host has of the guard."""
    return [*find_drop_ins(), *filter(os.path.lexists, [*name_unit_files([]), _SCRIPT, _NOTES])]


def forget_service() -> None:
    """After a stop for good: during an orchestration, the guard would allow another start here."""
    with contextlib.suppress(OSError):
        os.unlink(f"{_NOTES}/state")


def inspect(service: str | None, is_expected: bool) -> StartGuard | None:
    """``is_expected``: the CIB has the tag. Returns ``None`` where there is nothing to tell."""
    is_off = os.path.exists(f"{_NOTES}/off")
    trouble = _find_trouble(service) if service and is_expected and is_possible() else None
    return {"is_off": is_off, "trouble": trouble} if is_off or trouble else None


def _find_trouble(service: str) -> str | None:
    for path in (_SCRIPT, *name_unit_files([service])):
        if not os.path.isfile(path):
            return f"{path} is missing"
    with contextlib.suppress(CommandExecutionError):
        if not cmha_services.unit(_WATCH)["active"]:
            return f"the service {_WATCH} doesn't run"
    return None
