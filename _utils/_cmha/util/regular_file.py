"""
The one reader of files that another user may write or replace.

It opens no FIFO and no device, and reads up to a limit. Another user's link is followed only to a file which
that user could read anyway. A dead mount can still hang it. Each function raises OSError.
"""

from __future__ import annotations

import errno
import os
import pwd
import stat
from typing import BinaryIO

from _cmha.util import path_walk

SETTINGS_BYTES = 64 * 1024


class RefusedError(OSError):
    """The file is there, and isn't read. ``strerror`` continues a sentence that begins with its path."""


def read(path: str, limit: int = SETTINGS_BYTES) -> bytes:
    """A whole file. A larger one is refused, since a part of it could mean something else."""
    with open_binary(path) as file:
        content = file.read(limit + 1) or b""
    if len(content) > limit:
        raise RefusedError(errno.EFBIG, f"is larger than {limit // 1024} KiB", path)
    return content


def read_end(path: str, limit: int) -> bytes:
    """The last bytes of a log."""
    with open_binary(path) as file:
        file.seek(max(os.fstat(file.fileno()).st_size - limit, 0))
        return file.read(limit) or b""


def open_binary(path: str) -> BinaryIO:
    """For a caller that sets its own limit."""
    with path_walk.walk(path) as place:
        # before it is opened, too: that alone starts a watchdog
        _check(path, place, os.stat(place.name, dir_fd=place.directory, follow_symlinks=False))
        flags = os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK | os.O_NOCTTY
        descriptor = os.open(place.name, flags, dir_fd=place.directory)
        try:
            _check(path, place, os.fstat(descriptor))
        except OSError:
            os.close(descriptor)
            raise
    return os.fdopen(descriptor, "rb")


def _check(path: str, place: path_walk.Place, file: os.stat_result) -> None:
    if not stat.S_ISREG(file.st_mode):
        raise RefusedError(errno.EINVAL, "isn't a regular file", path)
    # a hard link has no owner of its own
    linkers = [os.fstat(place.directory).st_uid] if file.st_nlink > 1 else []
    for uid in {*place.strangers, *filter(path_walk.is_stranger, linkers)} - {file.st_uid}:
        may_reach = all(_permits(uid, each, stat.S_IXOTH) for each in place.detour)
        if not (may_reach and _permits(uid, file, stat.S_IROTH)):
            why = f"is a link, made by uid {uid}, to a file that uid {uid} can't read"
            raise RefusedError(errno.EACCES, why, path)


def _permits(uid: int, seen: os.stat_result, bit: int) -> bool:
    try:
        user = pwd.getpwuid(uid)
        groups = os.getgrouplist(user.pw_name, user.pw_gid)
    except KeyError:
        groups = []
    return seen.st_uid == uid or bool(seen.st_mode & (bit << 3 if seen.st_gid in groups else bit))
