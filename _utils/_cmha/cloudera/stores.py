"""Where a running role keeps its data, and which local directories have any. Nothing here enters a network
mount, or sets off an automount."""

from __future__ import annotations

import contextlib
import itertools
import os
import re
import stat
from collections.abc import Iterable, Iterator

from _cmha.cloudera.disks import Disks
from _cmha.cloudera.host_files import HostFiles
from _cmha.util.host_facts import Store
from _cmha.util.mounts import is_within

# LevelDB and Lucene keep these open
_LOCKS = ("LOCK", "write.lock")
# What lies between a store and a lock: a monitor's table, or the version of Event Server's index
_INSIDE_A_STORE = re.compile(
    r"/((ts|subject_record|impala|yarn|reports)(/\w+)?/partition(s(/[^/]+)?|_metadata)|ts(_\w+)?|v\d)$"
)
_PASSING = ("/dev/", "/run/", "/tmp/", "/var/run/", "/var/tmp/")
_MOST_OPEN_FILES, _MOST_STORES, _MOST_ENTRIES = 10_000, 8, 500


def find(host: HostFiles, named: Iterable[str], processes: Iterable[str]) -> list[Store]:
    """Of one role: the stores that its settings have ``named``, and those in which it holds a lock."""
    disks = host.disks()
    locked = {store for process in processes for store in _find_locked(host, process)}
    found: list[Store] = []
    for path in (*sorted(named), *sorted(locked)):
        real = disks.resolve(path)
        mount = disks.find_point(real)
        if not any(is_within(real, each["real"]) and mount == each["mount"] for each in found):
            found.append({"path": path, "real": real, "mount": mount})
        if len(found) == _MOST_STORES:
            break
    return found


def holds(path: str, real: str, store: Store) -> bool:
    """To watch a directory says nothing of another mount below it."""
    if store["path"] == path:
        return True
    return is_within(store["real"], real) and is_within(real, store["mount"])


def _find_locked(host: HostFiles, process: str) -> Iterator[str]:
    at_the_top = os.listdir(f"{host.root}/")
    for link in _list(f"{process}/fd", _MOST_OPEN_FILES):
        with contextlib.suppress(OSError):  # it may have been closed
            path = os.readlink(link).removeprefix(host.root)
            directory, name = os.path.split(path)
            if name not in _LOCKS or path.startswith(_PASSING) or not path.isprintable():
                continue
            # after a lazy unmount, the kernel tells a path without its mount point
            if path.split("/")[1] in at_the_top:
                yield _INSIDE_A_STORE.sub("", directory) or directory


def find_local_data(host: HostFiles, directories: Iterable[str]) -> dict[str, str]:
    """By each directory that has data on no network mount, the point of the mount that holds it."""
    disks, found = host.disks(), {}
    for path in directories:
        real = disks.resolve(path)
        if disks.is_local(real) and _has_data(host, disks, real):
            found[path] = disks.find_point(real)
    return found


def _has_data(host: HostFiles, disks: Disks, directory: str) -> bool:
    """Empty files are none, and neither are the dot files of a home. Links and mounts lead elsewhere."""
    waiting = _list(host.root + directory, _MOST_ENTRIES)
    for _ in range(_MOST_ENTRIES):
        if not waiting:
            break
        path = waiting.pop()
        if os.path.basename(path).startswith(".") or disks.is_point(path.removeprefix(host.root)):
            continue
        with contextlib.suppress(OSError):
            seen = os.lstat(path)
            if stat.S_ISREG(seen.st_mode) and seen.st_size:
                return True
            if stat.S_ISDIR(seen.st_mode):
                waiting += _list(path, _MOST_ENTRIES)
    return False


def _list(directory: str, most: int) -> list[str]:
    with contextlib.suppress(OSError), os.scandir(directory) as entries:
        return [each.path for each in itertools.islice(entries, most)]
    return []
