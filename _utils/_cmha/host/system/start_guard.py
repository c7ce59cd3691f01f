"""The start guard on this host: its files, and how it fares. ``cmha/files/guard`` has its rules."""

from __future__ import annotations

import contextlib
import glob
import os
import re
from pathlib import Path

from _cmha.host.dunders import __grains__
from _cmha.util.host_facts import StartGuard

_SCRIPT = "/usr/lib/cmha/guard"
_NOTES = "/run/cmha-guard"
_UNITS = "/etc/systemd/system"
_OWN_UNIT = "cmha-guard.service"
_DROP_IN = "cmha-guard.conf"
_FIRST_SYSTEMD = 219
_FIRST_WITH_UNCHECKED_RESTARTS = 254


def is_possible() -> bool:
    return __grains__.get("init") == "systemd" and _may_have_systemd(_FIRST_SYSTEMD)


def restarts_unchecked() -> bool:
    """Whether systemd passes over a unit's conditions and assertions when it restarts that unit by itself."""
    return _may_have_systemd(_FIRST_WITH_UNCHECKED_RESTARTS)


def _may_have_systemd(first_version: int) -> bool:
    version = re.match(r"\d+", str((__grains__.get("systemd") or {}).get("version")))
    return version is None or int(version[0]) >= first_version


def name_unit_files(services: list[str]) -> dict[str, str]:
    """By their paths, the sources of the files that systemd needs to guard these services."""
    return {
        f"{_UNITS}/{_OWN_UNIT}": _OWN_UNIT,
        **{f"{_UNITS}/{service}.service.d/{_DROP_IN}": _DROP_IN for service in services},
    }


def find_drop_ins() -> list[str]:
    return sorted(glob.glob(f"{_UNITS}/*.service.d/{_DROP_IN}"))


def find_services() -> list[str]:
    directories = (os.path.basename(os.path.dirname(path)) for path in find_drop_ins())
    return [each.removesuffix(".service.d") for each in directories]


def find_files() -> list[str]:
    """All that this host has of the guard."""
    others = [*name_unit_files([]), _SCRIPT, _NOTES]
    return [*find_drop_ins(), *filter(os.path.lexists, others)]


def release_hold() -> None:
    """The guard disregards the holder in the saved CIB, until Pacemaker saves a newer one."""
    if not os.path.exists(_SCRIPT):
        return
    notes = Path(_NOTES)
    with contextlib.suppress(OSError):  # a guard that can't write there allows every start
        notes.mkdir(0o700, exist_ok=True)
        (notes / "released").touch()


def inspect(service: str | None, is_expected: bool) -> StartGuard | None:
    """``is_expected``: the CIB has the tag. Returns ``None`` where there is nothing to tell."""
    is_off = os.path.exists(f"{_NOTES}/off")
    trouble = _find_trouble(service) if service and is_expected and is_possible() else None
    return {"is_off": is_off, "trouble": trouble} if is_off or trouble else None


def _find_trouble(service: str) -> str | None:
    for path in (_SCRIPT, *name_unit_files([service])):
        if not os.path.isfile(path):
            return f"{path} is missing"
    return None
