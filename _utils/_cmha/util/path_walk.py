"""A path resolved name by name, by descriptor: each link's owner is known, and no name can be swapped."""

from __future__ import annotations

import contextlib
import errno
import os
import stat
from collections.abc import Iterator
from dataclasses import dataclass, field

_MOST_LINKS = 40  # as Linux
_ONLY_LOOK = os.O_PATH | os.O_NOFOLLOW


@dataclass
class Place:
    """Where a path ends: ``name`` in the open ``directory``, or ``.`` for that directory itself."""

    directory: int
    name: str = "."
    # The owners of the links on the way, other than root and this process's user
    strangers: set[int] = field(default_factory=set)
    # The directories that only their links have led to
    detour: list[os.stat_result] = field(default_factory=list)
    # Another user could swap a name on the way
    is_exposed: bool = False


def is_stranger(uid: int) -> bool:
    return uid not in (0, os.geteuid())


@contextlib.contextmanager
def walk(path: str) -> Iterator[Place]:
    """Raises OSError as ``os.stat`` does."""
    names, links, direct = os.fspath(path).split("/")[::-1], 0, set()
    place = Place(os.open("/" if os.path.isabs(path) else ".", _ONLY_LOOK))
    try:
        while names:
            name = names.pop() or "."
            seen, target = _step(place, name, path)
            is_open = (
                stat.S_ISDIR(seen.st_mode) and _is_shared(seen) and not seen.st_mode & stat.S_ISVTX
            )
            place.is_exposed |= is_open or is_stranger(seen.st_uid)
            if target is not None:
                links += 1
                if links > _MOST_LINKS:
                    raise OSError(errno.ELOOP, os.strerror(errno.ELOOP), path)
                place.strangers.update(filter(is_stranger, [seen.st_uid]))
                names += target.split("/")[::-1] + (["/"] if os.path.isabs(target) else [])
            elif not stat.S_ISDIR(seen.st_mode):
                if names:
                    raise OSError(errno.ENOTDIR, os.strerror(errno.ENOTDIR), path)
                place.name = name
            elif not place.strangers:
                direct.add((seen.st_dev, seen.st_ino))
            elif (seen.st_dev, seen.st_ino) not in direct:
                place.detour.append(seen)
        yield place
    finally:
        os.close(place.directory)


def follow_own_links(path: str) -> str:
    """Where the links at the end of a path lead, as far as no other user can have made or can change them."""
    for _ in range(_MOST_LINKS):
        directory, name = os.path.split(
            os.path.join("" if os.path.isabs(path) else os.getcwd(), path)
        )
        try:
            with walk(directory) as place:
                owner = os.lstat(name, dir_fd=place.directory).st_uid
                if place.is_exposed or _is_shared(os.fstat(place.directory)) or is_stranger(owner):
                    break
                path = os.path.join(directory, os.readlink(name, dir_fd=place.directory))
        except OSError:  # it is no link
            break
    return path


def _is_shared(directory: os.stat_result) -> bool:
    return bool(directory.st_mode & (stat.S_IWGRP | stat.S_IWOTH))


def _step(place: Place, name: str, path: str) -> tuple[os.stat_result, str | None]:
    """What the name is, and a link's target. A directory is entered."""
    try:
        # without O_DIRECTORY, an automount isn't set off
        found = os.open(name, _ONLY_LOOK | os.O_DIRECTORY, dir_fd=place.directory)
    except NotADirectoryError:
        found = os.open(name, _ONLY_LOOK, dir_fd=place.directory)
    except OSError as error:
        raise OSError(error.errno, error.strerror, path) from None
    try:
        seen = os.fstat(found)
        if stat.S_ISDIR(seen.st_mode):
            place.directory, found = found, place.directory
        return seen, os.readlink("", dir_fd=found) if stat.S_ISLNK(seen.st_mode) else None
    finally:
        os.close(found)
