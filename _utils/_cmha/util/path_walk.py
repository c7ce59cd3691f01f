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
