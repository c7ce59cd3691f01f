"""A directory's content, links and size, and the disks below it."""

from __future__ import annotations

import contextlib
import hashlib
import os
import shutil
from collections.abc import Collection, Iterable, Iterator
from pathlib import Path
from typing import NamedTuple

from _cmha.cloudera import disks
from _cmha.host.one_server import terminal
from _cmha.host.one_server.terminal import Refusal, format_size
from _cmha.util import mounts

# What a copy leaves free, for the services that write to the same file system
_SPARE_BYTES, _SPARE_FILES = 100 * 2**20, 100
_MOST_LINKS_NAMED = 5


class Size(NamedTuple):
    bytes: int
    files: int


def has_entries(directory: str) -> bool:
    return os.path.isdir(directory) and bool(set(os.listdir(directory)) - {"lost+found"})


def list_outermost(directories: Iterable[str]) -> list[str]:
    """The copy of a directory has those below it."""
    found: list[str] = []
    for directory in sorted(set(directories)):
        if not any(mounts.is_within(directory, each) for each in found):
            found.append(directory)
    return found


def fingerprint(directory: str) -> str:
    """Tells whether a directory has changed, without comparing the clocks of two hosts. Records keep it."""
    of_each = ("-type", "d", "-printf", r"%P\n", "-o", "-printf", r"%P %s %T@ %m %U\n")
    lines = os.fsencode(_find(directory, "-mindepth", "1", *of_each)).split(b"\n")[:-1]
    return hashlib.sha256(b"".join(each + b"\n" for each in sorted(lines))).hexdigest() + "  -"


def measure(directory: str) -> Size:
    """A file with several names counts once."""
    blocks = dict(line.split() for line in _find(directory, "-printf", r"%D:%i %b\n").splitlines())
    return Size(sum(map(int, blocks.values())) * 512, len(blocks))


def _find(directory: str, *expression: str) -> str:
    """A file that a running service removes meanwhile is no error."""
    if not os.path.isdir(directory):
        return ""
    done = terminal.attempt("find", f"{directory}/", *expression)
    if any("No such file" not in line for line in done.stderr.splitlines()):
        raise Refusal(f"{directory} can't be read ({terminal.describe_failure(done)}). Fix that")
    return done.stdout


def need_room(copies: Iterable[tuple[str, Size]], purpose: str, name: str = "") -> None:
    """``copies``: where each will be, and its size. ``name`` is said in the place of a mount point."""
    needed: dict[int, tuple[Path, Size]] = {}
    for target, size in copies:
        place = next(each for each in (Path(target), *Path(target).parents) if each.exists())
        _, before = needed.get(place.stat().st_dev, (place, Size(0, 0)))
        needed[place.stat().st_dev] = (
            place,
            Size(before.bytes + size.bytes, before.files + size.files),
        )
    for place, size in needed.values():
        room, where = os.statvfs(place), name or f"the file system of {place}"
        free = room.f_bavail * room.f_frsize
        if room.f_blocks and free < size.bytes + _SPARE_BYTES:
            raise Refusal(
                f"{where} has {format_size(free)} free, but needs {format_size(size.bytes)} for {purpose}, "
                f"and {format_size(_SPARE_BYTES)} to spare. Make room, and run this command again"
            )
        if room.f_files and room.f_favail < size.files + _SPARE_FILES:
            raise Refusal(
                f"{where} has {room.f_favail} free inodes, but needs {size.files + _SPARE_FILES} for "
                f"{purpose}. Make room, and run this command again"
            )


def remove(path: str) -> None:
    if os.path.isdir(path) and not os.path.islink(path):
        shutil.rmtree(path)
    elif os.path.lexists(path):
        os.unlink(path)


@contextlib.contextmanager
def removed_on_failure(path: str) -> Iterator[None]:
    """A part of a copy is of no use, and may have taken the room that a running service needs."""
    try:
        yield
    except BaseException:
        with contextlib.suppress(OSError):
            remove(path)
        raise


def need_no_links_out(directories: Collection[str], pillar_key: str) -> None:
    """``directories`` are all that the hosts of one pair will have of this host."""
    lines = {}
    for directory in list_outermost(directories):
        for name in _find(directory, "-mindepth", "1", "-type", "l", "-printf", r"%P\0").split(
            "\0"
        ):
            link = f"{directory}/{name}"
            if name and not _stays_within(link, directories):
                lines[os.path.realpath(link)] = _describe_link(link, directories, pillar_key)
    if lines:
        raise Refusal(*list(lines.values())[:_MOST_LINKS_NAMED])


def _follow_as_written(link: str) -> str:
    """Where a link leads on another host, which has none of this host's links above the directories."""
    return os.path.normpath(os.path.join(os.path.dirname(link), os.readlink(link)))


def _stays_within(link: str, directories: Collection[str]) -> bool:
    try:
        target = _follow_as_written(link)
    except FileNotFoundError:  # a running service has removed it
        return True
    is_copied = any(mounts.is_within(target, each) for each in directories)
    return is_copied and os.path.realpath(target) == os.path.realpath(link)


def _describe_link(link: str, directories: Collection[str], pillar_key: str) -> str:
    target, real = _follow_as_written(link), os.path.realpath(link)
    text = f"{link} is a link to {os.readlink(link)}, which the other hosts would lack"
    if not os.path.exists(link):
        return f"{text}. The link is broken here too: mount its disk, or remove the link"
    if os.path.realpath(target) != real:
        return f"{text}. Make it an absolute link to {real}"
    wanted = target if os.path.isdir(link) else os.path.dirname(target)
    is_too_wide = any(mounts.is_within(each, wanted) for each in directories)
    if (
        is_too_wide
        or wanted in disks.OF_THE_SYSTEM
        or wanted.startswith(("/usr/", "/etc/", "/dev"))
    ):
        return f"{text}. Replace the link by a copy of its target"
    return f"{text}. Add {wanted} to the list {pillar_key} in pillar"
