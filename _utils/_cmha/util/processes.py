"""Whose a process is: anybody can give one any name, arguments and environment. Source: ``proc(5)``."""

from __future__ import annotations

import contextlib
import os
import pwd
import re
from collections.abc import Collection
from pathlib import Path


def uids_with(user: str) -> set[int]:
    """Root's, the minion's own, and that of this user if the host has one."""
    uids = {0, os.getuid()}
    with contextlib.suppress(KeyError):
        uids.add(pwd.getpwnam(user).pw_uid)
    return uids


def cluster_pids(proc: str) -> list[str]:
    """The processes in this ``/proc`` that may be daemons of the cluster."""
    uids = uids_with("hacluster")
    pids = filter(str.isdigit, os.listdir(proc))
    return [pid for pid in pids if not is_stranger(f"{proc}/{pid}", uids)]


def is_being_started(proc: str, resource: str) -> bool:
    """Whether Pacemaker's executor has an OCF agent at the start of that resource."""
    for pid in cluster_pids(proc):
        process = f"{proc}/{pid}"
        if not _read(process, "cmdline").endswith("\0start\0"):
            continue
        parent = "".join(read_stat(process)[1][1:2])
        is_pacemakers = read_stat(f"{proc}/{parent}")[0] in ("pacemaker-execd", "lrmd")
        if is_pacemakers and f"OCF_RESOURCE_INSTANCE={resource}" in _read(process, "environ").split(
            "\0"
        ):
            return True
    return False


def is_stranger(process: str, uids: Collection[int], units: Collection[str] = ()) -> bool:
    """Whether a directory of ``/proc`` is known to be of a container, or of none of these users and units."""
    with contextlib.suppress(OSError):
        if not os.path.samefile(f"{process}/root", "/"):
            return True
    # the real uid: a setuid program has root's as its effective one
    uid = re.search(r"^Uid:\t(\d+)", _read(process, "status"), re.M)
    if not uid or int(uid[1]) in uids:
        return False
    # a user's own systemd may have units of any name
    groups = [f"{each}/" for each in _read(process, "cgroup").split("\n") if "/user@" not in each]
    return not any(f"/system.slice/{unit}.service/" in each for unit in units for each in groups)


def read_stat(process: str) -> tuple[str, list[str]]:
    """Its name, which may hold anything, and the fields from its state on. Empty if it has ended."""
    before, _, after = _read(process, "stat").rpartition(")")
    return before.partition("(")[2], after.split()


def _read(process: str, name: str) -> str:
    try:
        return Path(process, name).read_bytes().decode(errors="replace")
    except OSError:  # it has ended meanwhile
        return ""
