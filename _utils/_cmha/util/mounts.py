"""What is mounted, and what should be. Sources: ``fstab(5)``, ``proc_pid_mountinfo(5)``."""

from __future__ import annotations

import re
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import PurePosixPath

# What two hosts may mount at once, as in cmha/files/ocf-mounts.sh. FUSE also has drivers for disks.
_SHAREABLE_KIND = re.compile(
    r"(fuse\.)?(nfs4?|efs|cifs|smb3|ceph|gfs2|ocfs2|gpfs|lustre|glusterfs|beegfs|sshfs|virtiofs)"
)
_ON_A_SERVER = re.compile(r"[^/=]+:/")


@dataclass(frozen=True)
class Mount:
    """``root`` is the directory of ``device`` that shows at ``point``; ``address`` is an NFS server's."""

    point: str
    kind: str
    device: str
    root: str
    address: str | None

    @property
    def is_network(self) -> bool:
        return self.kind.startswith("fuse.") or _SHAREABLE_KIND.fullmatch(self.kind) is not None


@dataclass(frozen=True)
class Entry:
    """A line of fstab. ``noauto`` leaves one to a person or a cluster. ``bound`` is a bind mount's source."""

    point: str
    is_automatic: bool
    bound: str | None
    device: str
    kind: str

    @property
    def is_shareable(self) -> bool:
        """A disk's own file system, such as ext4, is destroyed when a second host mounts it."""
        return bool(
            self.bound or _SHAREABLE_KIND.fullmatch(self.kind) or _ON_A_SERVER.match(self.device)
        )


def read_mountinfo(text: str) -> list[Mount]:
    """In the order of their mounting. A place that only waits for an automount is none."""
    mounts = []
    for line in text.splitlines():
        own, _, of_device = (part.split(" ") for part in line.partition(" - "))
        if len(own) < 5 or len(of_device) < 3 or of_device[0] == "autofs":
            continue
        kind, device, options = of_device[:3]
        address = re.search(r"(?:^|,)addr=([^,]+)", options)
        point, device, root = map(unescape, (own[4], device, own[3]))
        mounts.append(Mount(point, kind, device, root, address[1] if address else None))
    return mounts


def read_entries(text: str) -> list[Entry]:
    """Of fstab."""
    entries = []
    for fields in (line.split() for line in text.splitlines()):
        if len(fields) < 3 or fields[0].startswith("#") or not fields[1].startswith("/"):
            continue
        options = "".join(fields[3:4]).split(",")
        is_automatic = "noauto" not in options or "x-systemd.automount" in options
        is_bind = not {"bind", "rbind"}.isdisjoint(options)
        bound = _plain(fields[0]) if is_bind else None
        entries.append(
            Entry(_plain(fields[1]), is_automatic, bound, unescape(fields[0]), fields[2])
        )
    return entries


def read_fstab(text: str) -> list[str]:
    """The mount points that the host mounts by itself."""
    return [each.point for each in read_entries(text) if each.is_automatic]


def is_within(path: str, directory: str) -> bool:
    return PurePosixPath(path).is_relative_to(directory)


def mount_of(path: str, mounts: Iterable[Mount]) -> Mount | None:
    """The mount that holds a path. Of two at one point, the later one hides the other."""
    above = [mount for mount in mounts if is_within(path, mount.point)]
    return max(reversed(above), key=lambda mount: len(mount.point), default=None)


def _plain(field: str) -> str:
    return str(PurePosixPath("/", unescape(field).lstrip("/")))


def unescape(field: str) -> str:
    return re.sub(r"\\([0-7]{3})", lambda found: chr(int(found[1], 8)), field)
