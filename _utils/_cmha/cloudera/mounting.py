"""
Mounts what fstab names for a directory in use, unless that is a disk's own file system.
Nothing here unmounts.

The resource agents do the same before a start, see ``mount_missing`` in cmha/files/ocf-mounts.sh. Each mount
point has a lock, which its ``mount`` inherits: one that no signal ends gets no second one beside it.
"""

from __future__ import annotations

import contextlib
import fcntl
import glob
import os
import subprocess
import tempfile
import time
from collections.abc import Collection, Iterable
from dataclasses import replace
from typing import IO

from _cmha.cloudera.host_files import HostFiles
from _cmha.util import mounts, programs
from _cmha.util.deadline import call_within

# As in cmha/files/ocf-mounts.sh
SECONDS = 15
_LOCK = "/var/run/cmha-mount"
_SYSTEMD = "/run/systemd/system"
_ASK_SECONDS = 5
_MOST_BINDS = 3


class NotMountedError(Exception):
    """Its text says why, as the end of a line."""


class BusyError(NotMountedError):
    """Another mount of the same point is under way."""


class Try:
    """One ``mount``, which runs beside its caller for at most ``SECONDS``."""

    def __init__(self, host: HostFiles, point: str, lock: IO[str]) -> None:
        self.point = point
        # a daemon of FUSE would else end with the service that has mounted it
        scope = ["systemd-run", "--quiet", "--scope"] if _has_systemd(host) else []
        self._said = tempfile.TemporaryFile("w+", errors="replace")  # noqa: SIM115
        self._process = programs.start(
            programs.with_limit([*scope, "mount", point], SECONDS),
            stdout=subprocess.DEVNULL,
            stderr=self._said,
            pass_fds=[lock.fileno()],
        )

    @property
    def is_running(self) -> bool:
        return self._process.poll() is None

    def finish(self) -> str:
        """Waits for its end. Returns what to say if nothing is mounted then."""
        was_killed = self._process.wait() < 0
        with self._said:
            self._said.seek(0)
            said = self._said.readline().strip().rstrip(".")
        if was_killed:
            return f"mount {self.point} got no answer within {SECONDS} s"
        return said or f"mount {self.point} finished, but nothing was mounted"


def mount_all(host: HostFiles, points: Collection[str]) -> str | None:
    """Side by side. Returns why one of them isn't mounted then, or ``None``."""
    try:
        while due := list_next(host, points):
            tries = [each for point in due if (each := _begin_when_free(host, point))]
            excuses = {each.point: each.finish() for each in tries}
            if failed := excuses.keys() & list_next(host, points):
                return excuses[min(failed)]
    except (NotMountedError, OSError) as error:
        return str(error)
    return None


def list_next(host: HostFiles, points: Iterable[str]) -> list[str]:
    """The mounts to make now. One that holds a point, or the source of its bind mount, comes first."""
    return sorted({entry.point for point in points if (entry := _find_next(host, point))})


def _find_next(host: HostFiles, point: str) -> mounts.Entry | None:
    mounted = mounts.read_mountinfo(host.text("/proc/self/mountinfo"))
    named = mounts.read_entries(host.text("/etc/fstab"))
    entries = [replace(each, point=_resolve(host, each.point, mounted)) for each in named]
    entry = _first_missing(point, [each for each in entries if each.is_automatic], mounted)
    # without its source's mount, a bind mount would show a local directory
    for _ in range(_MOST_BINDS):
        source = _resolve(host, entry.bound, mounted) if entry and entry.bound else None
        entry = (source and _first_missing(source, entries, mounted)) or entry
    if entry and not entry.is_automatic:
        raise NotMountedError(f"{point} needs {entry.point}, which has noauto in /etc/fstab")
    # mount takes the first line for its point, also one with noauto
    taken = next((each for each in entries if entry and each.point == entry.point), None)
    if taken and not taken.is_shareable:
        raise NotMountedError(
            f"cmha doesn't mount the disk at {taken.point} ({taken.kind}), "
            "because the other host may have it mounted"
        )
    return entry


def begin(host: HostFiles, point: str) -> Try | None:
    """``None`` if another has mounted it meanwhile. Raises ``NotMountedError``."""
    with open(f"{host.root}{_LOCK}{point.replace('/', '-')}.lock", "a") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise BusyError(f"an earlier mount of {point} hasn't ended") from None
        entry = _find_next(host, point)
        if not entry or entry.point != point:
            return None
        if entry.bound and not _has_files(host, entry.bound, lock):
            raise NotMountedError(
                f"the source of the bind mount, {entry.bound}, is empty or unavailable"
            )
        if _is_in_use(host, point):
            raise NotMountedError(f"files below {point} are in use, and a mount would hide them")
        return Try(host, point, lock)


def is_mounted(host: HostFiles, point: str) -> bool:
    mounted = mounts.read_mountinfo(host.text("/proc/self/mountinfo"))
    return any(each.point == point for each in mounted)


def has_failed_at_boot(host: HostFiles, point: str) -> bool:
    """Whether it is known not to have been mounted since the boot. Only systemd remembers that."""
    if not _has_systemd(host):
        return False
    asked = "--property=LoadState,ActiveState,ActiveEnterTimestampMonotonic"
    with contextlib.suppress(OSError, subprocess.SubprocessError):
        said = programs.run(["systemctl", "show", asked, point], _ASK_SECONDS).stdout.split()
        is_untried = {"LoadState=loaded", "ActiveEnterTimestampMonotonic=0"} <= set(said)
        return is_untried and "ActiveState=activating" not in said
    return False


def _begin_when_free(host: HostFiles, point: str) -> Try | None:
    """The healer may be at the same mount."""
    end = time.monotonic() + SECONDS
    while True:
        try:
            return begin(host, point)
        except BusyError:
            if time.monotonic() > end:
                raise
        time.sleep(0.2)


def _first_missing(
    path: str, entries: list[mounts.Entry], mounted: list[mounts.Mount]
) -> mounts.Entry | None:
    holder = mounts.mount_of(path, mounted)
    missing = (
        each
        for each in entries
        if holder and mounts.is_within(path, each.point) and len(each.point) > len(holder.point)
    )
    return min(missing, key=lambda each: len(each.point), default=None)


def _resolve(host: HostFiles, path: str, mounted: list[mounts.Mount]) -> str:
    """fstab may name a link. To look for one may hang on a mount."""
    holder = mounts.mount_of(path, mounted)
    if not holder or holder.is_network or holder.point == path or holder.kind == "fuse":
        return path
    return call_within(_ASK_SECONDS, lambda: host.resolve(path), path)


def _has_files(host: HostFiles, directory: str, lock: IO[str]) -> bool:
    """What fstab doesn't name may be missing below it too, such as a mount unit."""
    command = programs.with_limit(["ls", "-A", f"{host.root}{directory}/."], _ASK_SECONDS)
    with contextlib.suppress(subprocess.SubprocessError):
        done = programs.run(command, 2 * _ASK_SECONDS, pass_fds=[lock.fileno()])
        return not done.returncode and bool(done.stdout)
    return False


def _is_in_use(host: HostFiles, point: str) -> bool:
    """By an open file or another mount. A shell that only stands there doesn't count."""
    mounted = mounts.read_mountinfo(host.text("/proc/self/mountinfo"))
    used = [each.point for each in mounted]
    for link in glob.iglob(f"{glob.escape(host.root)}/proc/[0-9]*/fd/*"):
        with contextlib.suppress(OSError):
            used.append(os.readlink(link))
    return any(each.startswith(f"{point}/") for each in used)


def _has_systemd(host: HostFiles) -> bool:
    return os.path.isdir(host.root + _SYSTEMD)
