"""The watchdog that SBD is to use on this host: whether it is there, free, and would reset the host.

Source: the kernel's sysfs-class-watchdog; ``systemd-system.conf(5)``, RuntimeWatchdogSec.
"""

from __future__ import annotations

import contextlib
import glob
import os
import re
import stat
from pathlib import Path

from _cmha.fencing.sbd import SOFTDOG, unfit
from _cmha.host.system import cmha_bounded
from _cmha.util import processes
from _cmha.util.findings import Finding

_CLASS, _DEV, _PROC = "/sys/class/watchdog", "/dev", "/proc"
_SOFTDOG_IDENTITY = "Software Watchdog"
_NAME_ANOTHER = "or name another watchdog in fencing:sbd:SBD_WATCHDOG_DEV"
_SYSTEMD_HOLDS = (
    "set RuntimeWatchdogSec=0 in /etc/systemd/system.conf and run systemctl daemon-reexec, "
    f"{_NAME_ANOTHER}"
)
_ONLY_LOGS = re.compile(r"^options\s+softdog\s.*\bsoft_noboot=[1-9]", re.MULTILINE)


def why_unfit(device: str) -> Finding | None:
    """``device`` is pillar's ``SBD_WATCHDOG_DEV``."""
    if device == SOFTDOG:
        return _why_no_softdog()
    if os.path.realpath(SOFTDOG) in _list_names(device):
        return unfit(
            f"{device} is only the softdog that cmha has loaded, so SBD wouldn't start after the next boot",
            "load the driver of a hardware watchdog and name its device, or remove "
            "fencing:sbd:SBD_WATCHDOG_DEV",
        )
    if _is_device(device):
        return _why_taken(device, device)
    if _is_loaded_by_unit():
        return None
    return unfit(
        f"SBD needs a watchdog, and {device} is missing or isn't a watchdog device",
        "load the watchdog's driver, or remove fencing:sbd:SBD_WATCHDOG_DEV to use softdog",
    )


def load(device: str) -> Finding | None:
    """Returns why that has failed. Only a real load shows that the kernel takes softdog."""
    if device != SOFTDOG or _find_softdog():
        return None
    cmha_bounded.run(["modprobe", "softdog"])
    if _find_softdog():
        return None
    return unfit(
        f"SBD needs a watchdog, but after modprobe softdog, {_CLASS} doesn't list softdog",
        f"check the kernel's log and /etc/modprobe.d, {_NAME_ANOTHER}",
    )


def _why_no_softdog() -> Finding | None:
    if _ONLY_LOGS.search(cmha_bounded.run(["modprobe", "--showconfig"])["stdout"]):
        return unfit(
            "softdog has the option soft_noboot, so it would reset no host",
            f"remove that option from /etc/modprobe.d and reload softdog, {_NAME_ANOTHER}",
        )
    if device := _find_softdog():
        return _why_taken(device, "softdog")
    if cmha_bounded.run(["modprobe", "--dry-run", "softdog"])["retcode"] != 0:
        return unfit(
            "SBD needs a watchdog, but this host can't load the kernel module softdog",
            f"install the modules of the running kernel, {_NAME_ANOTHER}",
        )
    if not glob.glob(f"{_CLASS}/*") and _systemd_wants_one():
        return unfit("systemd would take softdog, the only watchdog, from SBD", _SYSTEMD_HOLDS)
    return None


def _find_softdog() -> str | None:
    for watchdog in Path(_CLASS).glob("*"):
        with contextlib.suppress(OSError):
            if (watchdog / "identity").read_text().strip() == _SOFTDOG_IDENTITY:
                return f"{_DEV}/{watchdog.name}"
    return None


def _why_taken(device: str, called: str) -> Finding | None:
    """A watchdog has one user at a time."""
    holder = _find_holder(os.path.realpath(device))
    if holder in (None, "sbd"):
        return None
    advice = (
        _SYSTEMD_HOLDS if holder == "systemd" else f"stop and disable {holder}, {_NAME_ANOTHER}"
    )
    return unfit(f"{holder} holds the watchdog {called}, so SBD couldn't start", advice)


def _find_holder(device: str) -> str | None:
    name = os.path.basename(device)
    if not name.startswith("watchdog") or _state(name) == "inactive":
        return None
    names = _list_names(device)
    for link in glob.iglob(f"{_PROC}/[0-9]*/fd/*"):
        with contextlib.suppress(OSError):
            if os.readlink(link) in names:
                return processes.read_stat(link.rpartition("/fd/")[0])[0]
    return None


def _list_names(device: str) -> set[str]:
    first = {f"{_DEV}/watchdog", f"{_DEV}/watchdog0"}  # two names of one device
    return first if device in first else {device}


def _state(name: str) -> str | None:
    with contextlib.suppress(OSError):
        return Path(_CLASS, name, "state").read_text().strip()
    return None


def _systemd_wants_one() -> bool:
    said = cmha_bounded.run(["systemctl", "show", "--property=RuntimeWatchdogUSec"])["stdout"]
    return said.partition("=")[2].strip() not in ("", "0", "infinity")


def _is_device(path: str) -> bool:
    """Also /dev/null, with which SBD does without."""
    try:
        return stat.S_ISCHR(os.stat(path).st_mode)
    except OSError:
        return False


def _is_loaded_by_unit() -> bool:
    """Until SBD starts there may be no watchdog, as after a boot."""
    return "modprobe" in cmha_bounded.run(["systemctl", "cat", "sbd.service"])["stdout"]
