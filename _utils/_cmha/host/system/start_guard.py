"""The start guard on this host: its files, and how it fares. ``cmha/files/guard`` has its rules."""

from __future__ import annotations

import contextlib
import glob
import os
import re
from collections.abc import Collection, Iterable, Iterator
from pathlib import Path

from salt.exceptions import CommandExecutionError

from _cmha.cib import record
from _cmha.cloudera import packages, record_gaps
from _cmha.cloudera.host_files import HostFiles
from _cmha.host.dunders import __grains__, __opts__
from _cmha.host.system import cmha_bounded
from _cmha.util.deadline import try_within
from _cmha.util.host_facts import Difference, StartGuard

_SCRIPT = "/usr/lib/cmha/guard"
_NOTES = "/run/cmha-guard"
_UNITS = "/etc/systemd/system"
_OWN_UNIT = "cmha-guard.service"
_DROP_IN = "cmha-guard.conf"
_REFUSED = 1  # its exit code
_FIRST_SYSTEMD = 219
_FIRST_WITH_UNCHECKED_RESTARTS = 254
_LOOK_SECONDS = 2
_HOST = HostFiles()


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


def find_leftovers_of_clean() -> list[str]:
    """In a pair, the resource agents and the guard see to the mounts."""
    return sorted(glob.glob(f"{_UNITS}/*.service.d/cmha-mounts.conf"))


def find_services() -> list[str]:
    directories = (os.path.basename(os.path.dirname(path)) for path in find_drop_ins())
    return [each.removesuffix(".service.d") for each in directories]


def find_files() -> list[str]:
    """All that this host has of the guard."""
    others = [*name_unit_files([]), _SCRIPT, _NOTES]
    return [*find_drop_ins(), *filter(os.path.lexists, others)]


def is_installed() -> bool:
    return os.path.exists(_SCRIPT)


def list_differences(
    served: str, meant: str, directories: Iterable[str], *, is_judged: bool
) -> list[Difference]:
    """Of this host from the pair's record. The guard looks into no directory but these. ``is_judged``: a
    start would be refused for them now."""
    if not is_installed() and find_drop_ins():
        text = f"{_SCRIPT} is missing on {__grains__['id']}, and so can't allow a start"
        return [{"item": "unit", "subject": _SCRIPT, "text": text, "is_refused": True}]
    if not served or not is_installed():
        return []
    is_refused = is_judged and not os.path.exists(f"{_NOTES}/off")
    answer = cmha_bounded.run(["sh", _SCRIPT, "compare", served, meant, *directories])
    rows = (line.split("|", 2) for line in answer["stdout"].splitlines() if line.count("|") > 1)
    return [
        {"item": item, "subject": subject, "text": text, "is_refused": is_refused}
        for item, subject, text in rows
    ]


def find_gaps(role: str, cib: str, declared: Collection[str]) -> record_gaps.Gaps | None:
    """In the pair's record, if the service runs on this host. ``None`` where the look has failed."""
    served = record.read(cib, record.SERVED)
    cache = __opts__["cachedir"]  # another thread has no dunders
    gaps = try_within(
        cmha_bounded.stretched(_LOOK_SECONDS),
        "the pair's record",
        lambda: record_gaps.find(_HOST, role, served, declared, cache),
    )
    if record_gaps.lacks_version(served) and _has_packages(role):
        return {record_gaps.PACKAGES: record_gaps.PACKAGES, **(gaps or {})}
    return gaps


def _has_packages(role: str) -> bool:
    if __grains__.get("os_family") in packages.WITH_RPM:
        printed = cmha_bounded.run(packages.rpm_query(role))["stdout"]
        return bool(packages.read_rpm(printed).versions)
    return bool(packages.read_dpkg(_HOST, role).versions)


def may_lack_items(role: str, cib: str, declared: Collection[str]) -> bool:
    """Whether the pair's record lacks something, or a look has failed."""
    return not record.read(cib, record.SERVED) or find_gaps(role, cib, declared) != {}


def prepare_start(force: bool = False) -> None:
    """A person has asked for Pacemaker's next start on this host. That start ends a stop by hand, and
    renews the record."""
    if not is_installed():
        return
    answer = cmha_bounded.run(["sh", _SCRIPT, "prepare-start", *(["force"] if force else [])])
    if answer["retcode"] == _REFUSED:
        why = answer["stderr"] or "the pair's record can't be written"
        raise CommandExecutionError(f"{__grains__['id']}: the start guard refuses the start: {why}")


def renew_record() -> None:
    """With what the service serves with, if Pacemaker has it on this host."""
    if is_installed():
        cmha_bounded.run(["sh", _SCRIPT, "renew-record"])


def complete_record() -> None:
    """With what it lacks, if the service runs on this host."""
    cmha_bounded.run(["sh", _SCRIPT, "complete-record"])


def end_stop() -> None:
    """Of a stop by hand, if there is one."""
    if is_installed():
        cmha_bounded.run(
            ["sh", _SCRIPT, "end-stop", "end", "a command of cmha's has ended the stop"]
        )


@contextlib.contextmanager
def resuming(stop: str) -> Iterator[None]:
    """The guard takes a start in the body for a resume's, while the pause has this ``stop``."""
    ticket = Path(_NOTES, f"resume.{stop}")
    with contextlib.suppress(OSError):  # the guard then refuses, and says why
        if is_installed():
            ticket.parent.mkdir(0o700, exist_ok=True)
            ticket.touch()
    try:
        yield
    finally:
        ticket.unlink(missing_ok=True)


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
