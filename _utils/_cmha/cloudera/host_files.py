"""A host's files and directories, as Cloudera Manager's user finds them. Each call may hang on a mount."""

from __future__ import annotations

import errno
import os
import pwd
import stat
from dataclasses import dataclass
from pathlib import PurePosixPath
from typing import Any

from _cmha.util import mounts, regular_file, x509

USER = "cloudera-scm"
_MOST_BYTES = 16 * 1024 * 1024
_LATEST = 10**11  # that the master takes for a time; a certificate may end in the year 9999
_READ, _RUN, _WRITE_AND_ENTER = 0o4, 0o1, 0o3


@dataclass(frozen=True)
class HostFiles:
    """``root`` is where the host's ``/`` is; no path that goes in or comes out has it."""

    root: str = ""

    def read(self, path: str, limit: int = _MOST_BYTES) -> bytes | None:
        try:
            return regular_file.read(self.root + path, limit)
        except (OSError, ValueError):
            return None

    def text(self, path: str) -> str:
        return (self.read(path) or b"").decode(errors="replace")

    def settings(self, path: str, encoding: str = "utf-8") -> str:
        return (self.read(path, regular_file.SETTINGS_BYTES) or b"").decode(encoding, "replace")

    def resolve(self, path: str) -> str:
        return os.path.realpath(self.root + path).removeprefix(self.root) or "/"

    def file(self, path: str, use: str, by_root: bool = False) -> dict[str, Any]:
        """A file that is needed for ``use``: its ``fault`` or ``None``, and its certificates."""
        fault = self._fault(path, by_root, use == "script") or self._why_unread(path, use)
        has_certificates = use in ("certificate", "trust") and not fault
        found = x509.read_pem(self.text(path)) if has_certificates else []
        # a chain begins with the host's own; a list of authorities serves until its last one ends
        counted = found[:1] if use == "certificate" else found
        return {
            "use": use,
            "fault": fault,
            "ends": min(max(0, *(each.ends for each in counted)), _LATEST) if counted else None,
            "keys": sorted({each.key_digest for each in counted}),
        }

    def _fault(self, path: str, by_root: bool, is_program: bool) -> str | None:
        try:
            seen = os.stat(self.root + path)
        except (OSError, ValueError):
            return "is missing"
        if stat.S_ISREG(seen.st_mode) and not seen.st_size:
            return "is empty"
        if not by_root and self._permits(path, _READ) is False:
            return f"can't be read by {USER}"
        return f"isn't executable by {USER}" if is_program and not self.can_run(path) else None

    def _why_unread(self, path: str, use: str) -> str | None:
        try:
            if use in ("settings", "variables"):
                regular_file.read(self.root + path)
        except OSError as error:
            return error.strerror if isinstance(error, regular_file.RefusedError) else None
        return None

    def can_run(self, path: str) -> bool:
        return os.access(self.root + path, os.X_OK) and self._permits(path, _RUN) is not False

    def directory(self, path: str) -> dict[str, Any]:
        real = self.resolve(path)
        found = {**unseen_directory(path, None), "real": real}
        try:
            # this goes to the server where stat would ask a cache, and sets off an automount
            room = os.statvfs(self.root + real)
            found.update(
                owner=os.stat(self.root + real).st_uid,
                writable=self._permits(real, _WRITE_AND_ENTER),
                read_only=bool(room.f_flag & os.ST_RDONLY),
                free=_free_bytes(room),
            )
        except OSError as error:
            if error.errno not in (errno.ENOENT, errno.ENOTDIR, errno.EACCES):
                return unseen_directory(path, os.strerror(error.errno or errno.EIO).lower())
            found["exists"] = None if error.errno == errno.EACCES else False
        else:
            found["exists"] = True
        return {**found, **self._mount(path, real)}

    def _mount(self, path: str, real: str) -> dict[str, Any]:
        mount = mounts.mount_of(real, mounts.read_mountinfo(self.text("/proc/self/mountinfo")))
        if mount is None:
            return {}
        points = [
            real if each == path else each for each in mounts.read_fstab(self.text("/etc/fstab"))
        ]
        missing = [
            each for each in points if mounts.is_within(real, each) and len(each) > len(mount.point)
        ]
        # a local /var holds the directory, and is no mount of its own
        is_its_own = mount.point == real or (mount.is_network and mount.point != "/")
        server, colon, export = mount.device.partition(":/")
        below = os.path.relpath(real, mount.point)
        source = {
            "device": server,
            "path": os.path.normpath(f"/{export}/{mount.root}/{below}").replace("//", "/"),
            "address": mount.address if colon else None,
        }
        return {"unmounted": max(missing, default=None), "source": source if is_its_own else None}

    def _permits(self, path: str, bits: int) -> bool | None:
        """By the modes on the way. ``None`` where there is no such user, or an ACL may allow more."""
        user = find_user()
        if user is None:
            return None
        above = {
            str(each) for way in (path, self.resolve(path)) for each in PurePosixPath(way).parents
        }
        answers = [self._mode_permits(user, each, _RUN) for each in above - {"/"}]
        answers.append(self._mode_permits(user, path, bits))
        return False if False in answers else None if None in answers else True

    def _mode_permits(self, user: pwd.struct_passwd, path: str, bits: int) -> bool | None:
        seen = os.stat(self.root + path)
        if seen.st_uid == user.pw_uid:
            return (seen.st_mode >> 6) & bits == bits
        shift = 3 if seen.st_gid in os.getgrouplist(USER, user.pw_gid) else 0
        if (seen.st_mode >> shift) & bits == bits:
            return True
        try:
            os.getxattr(self.root + path, "system.posix_acl_access")
        except OSError:
            return False
        return None


def unseen_directory(path: str, error: str | None) -> dict[str, Any]:
    unknown = ("exists", "owner", "writable", "free", "unmounted", "source")
    return {"real": path, "error": error, "read_only": False, **dict.fromkeys(unknown)}


def find_user() -> pwd.struct_passwd | None:
    try:
        return pwd.getpwnam(USER)
    except KeyError:
        return None


def _free_bytes(room: os.statvfs_result) -> int | None:
    if room.f_files and not room.f_favail:
        return 0
    return room.f_bavail * room.f_frsize if room.f_blocks else None
