"""Which directories fstab puts on a disk's own file system. Two hosts that mount one destroy its files."""

from __future__ import annotations

import os
import re
from dataclasses import replace

from _cmha.util import mounts

# Each host has its own, though clones of one image give them the same name and UUID
OF_THE_SYSTEM = ("/", "/etc", "/home", "/opt", "/usr", "/usr/local", "/var", "/var/lib")
_DEVICE = re.compile(r"/|(PART)?(UUID|LABEL)=|ID=")
_MOST_BINDS, _MOST_LINKS = 3, 40


class Disks:
    """``root`` is where the host's ``/`` is. No call sets off an automount."""

    def __init__(self, root: str, fstab: str, mountinfo: str) -> None:
        self._root = root
        self._entries = [each for each in mounts.read_entries(fstab) if each.is_automatic]
        self._mounted = mounts.read_mountinfo(mountinfo)
        automounts = re.findall(r"^(?:\S+ ){4}(\S+) .*- autofs ", mountinfo, re.M)
        self._points = {each.point for each in self._mounted}
        self._waiting = set(map(mounts.unescape, automounts)) - self._points
        self._not_entered = self._waiting | {it.point for it in self._mounted if it.is_network}

    def find(self, directory: str) -> mounts.Entry | None:
        """The line that mounts a disk for it by itself, also behind links and bind mounts."""
        if not any(map(_is_disk, self._entries)):
            return None
        for _ in range(_MOST_BINDS):
            real = self.resolve(directory)
            entry = self._find_holder(directory, real)
            if entry is None or not entry.bound:
                return entry if entry and _is_disk(entry) else None
            directory = os.path.normpath(f"{entry.bound}/{os.path.relpath(real, entry.point)}")
        return None

    def is_mounted_by_access(self, *directories: str) -> bool:
        """Whether a look into one of them would make systemd mount a disk."""
        if self._waiting.isdisjoint(each.point for each in self._entries):
            return False
        on_disks = [self.resolve(each) for each in directories if self.find(each)]
        return any(mounts.is_within(real, point) for real in on_disks for point in self._waiting)

    def awaits_automount(self, directory: str) -> bool:
        """Whether a look into it would mount anything."""
        return self.find_point(self.resolve(directory)) in self._waiting

    def is_local(self, real: str) -> bool:
        """Whether a path without links is behind no network mount and no automount."""
        return not any(mounts.is_within(real, point) for point in self._not_entered)

    def is_point(self, real: str) -> bool:
        return real in self._points or real in self._waiting

    def find_point(self, real: str) -> str:
        """Of the mount or automount that holds a path without links."""
        while real.strip("/") and not self.is_point(real):
            real = os.path.dirname(real)
        return real

    def _find_holder(self, path: str, real: str) -> mounts.Entry | None:
        named = (replace(it, point=real) if it.point == path else it for it in self._entries)
        above = [each for each in named if mounts.is_within(real, each.point)]
        entry = max(above, key=lambda each: len(each.point), default=None)
        # a mount unit or the automounter may put NFS below a local disk
        others = (each for each in self._not_entered if mounts.is_within(real, each))
        return None if entry and any(len(each) > len(entry.point) for each in others) else entry

    def resolve(self, path: str) -> str:
        """As ``realpath``, which would enter each mount on the way."""
        real, names, links = "/", path.split("/"), 0
        while names and real not in self._not_entered and links < _MOST_LINKS:
            step = os.path.normpath(os.path.join(real, names.pop(0)))
            if step in self._not_entered or not os.path.islink(self._root + step):
                real = step
                continue
            target = os.path.join(real, os.readlink(self._root + step).removeprefix(self._root))
            real, names, links = "/", target.split("/") + names, links + 1
        return os.path.normpath(os.path.join(real, *names))


def _is_disk(entry: mounts.Entry) -> bool:
    """As ``find_missing_mount`` of ocf-mounts.sh. ZFS names a pool of disks, and no device."""
    is_on_device = entry.kind == "zfs" or _DEVICE.match(entry.device) is not None
    return is_on_device and not entry.is_shareable and entry.point not in OF_THE_SYSTEM
