"""This host's mounts, and their lines in fstab."""

from __future__ import annotations

import os
import shlex
from collections.abc import Iterable
from pathlib import Path

from _cmha.host.one_server import services, terminal
from _cmha.host.one_server.terminal import Refusal
from _cmha.util import mounts, replaced_file

_PATH = "/etc/fstab"


def _read(path: str) -> str:
    return Path(path).read_text(errors="surrogateescape")


def list_entries() -> list[mounts.Entry]:
    return mounts.read_entries(_read(_PATH))


def find_entry(directory: str) -> mounts.Entry | None:
    points = (directory, os.path.realpath(directory))
    return next((each for each in list_entries() if each.point in points), None)


def list_mounts() -> list[mounts.Mount]:
    return mounts.read_mountinfo(_read("/proc/self/mountinfo"))


def _find_mount(path: str) -> mounts.Mount | None:
    return mounts.mount_of(os.path.realpath(path), list_mounts())


def is_mount_point(path: str) -> bool:
    mount = _find_mount(path)
    return mount is not None and mount.point == os.path.realpath(path)


def is_on_network(path: str) -> bool:
    """Whether it is on a file system that other hosts may mount too."""
    mount = _find_mount(path)
    return mount is not None and mount.is_network and mount.point != "/"


def need_mounted(directory: str, but_for: mounts.Entry | None = None) -> None:
    """A directory whose disk is missing looks like one without data."""
    if os.path.islink(directory) and not os.path.isdir(directory):
        raise Refusal(f"{directory} is a broken symbolic link. Mount its disk, or remove the link")
    real = os.path.realpath(directory)
    for entry in list_entries():
        is_above = entry.point != "/" and any(
            mounts.is_within(each, entry.point) for each in (directory, real)
        )
        is_disk = entry.is_automatic and not entry.is_shareable
        is_below = is_disk and any(
            mounts.is_within(entry.point, each) for each in (directory, real)
        )
        if (is_above or is_below) and entry != but_for and not is_mount_point(entry.point):
            raise Refusal(
                f"{entry.point} is in {_PATH} but is not mounted, so {directory} may lack its data. "
                f"Run: mount {shlex.quote(entry.point)}"
            )


def unmount(directories: Iterable[str]) -> None:
    """Also removes their lines."""
    for directory in sorted(set(directories), reverse=True):
        real = os.path.realpath(directory)
        while is_mount_point(real):
            if terminal.attempt("umount", real).returncode:
                raise Refusal(
                    f"{directory} can't be unmounted. Stop the processes that fuser -vm "
                    f"{shlex.quote(directory)} lists, and run this command again"
                )
        _remove_lines({directory, real})
    services.systemctl("daemon-reload")


def _remove_lines(points: set[str]) -> None:
    lines = _read(_PATH).splitlines(keepends=True)
    kept = [it for it in lines if not any(each.point in points for each in mounts.read_entries(it))]
    if kept != lines:
        with replaced_file.replaced(_PATH) as draft:
            Path(draft).write_text("".join(kept), errors="surrogateescape")
