"""The NFS export: the copies in it, and the notes by which the hosts tell each other what they have done."""

from __future__ import annotations

import contextlib
import errno
import os
import tempfile
import time
from collections.abc import Iterable, Iterator
from pathlib import Path

from _cmha.host.one_server import directories, fstab, progress, site, terminal
from _cmha.host.one_server.terminal import Refusal
from _cmha.util import mounts

# The number is the version of the format
NOTES = ".cmha-one-server-1"
# Any uid but root's, to see whether root may give a file away
_TRIAL_UID = 1


@contextlib.contextmanager
def mounted(name: str) -> Iterator[Export]:
    """On a directory of its own, so that no copy can end up on the local disk."""
    name = name if name.endswith(":/") else name.removesuffix("/")
    point = tempfile.mkdtemp(prefix="cmha-export.", dir="/run")
    try:
        done = terminal.attempt("mount", "-t", "nfs", name, point)
        if done.returncode:
            raise Refusal(
                f"{name} can't be mounted ({terminal.describe_failure(done)}). Check its name, that the "
                "NFS server exports it to this host, and that the NFS client is installed"
            )
        _need_rights_of_root(name, point)
        yield Export(name, point)
    finally:
        if terminal.attempt("umount", point).returncode:
            terminal.attempt("umount", "--lazy", point)
        with contextlib.suppress(OSError):
            os.rmdir(point)


def _need_rights_of_root(name: str, point: str) -> None:
    advice = "On the NFS server, export it to this host with rw,sync,no_root_squash"
    squashed = Refusal(
        f"{name} squashes root on this host, so root can't copy files there. {advice}"
    )
    try:
        with tempfile.NamedTemporaryFile(prefix=".cmha-probe.", dir=point) as probe:
            if os.fstat(probe.fileno()).st_uid != 0:
                raise squashed
            os.fchown(probe.fileno(), _TRIAL_UID, _TRIAL_UID)
    except PermissionError:
        raise squashed from None
    except OSError as error:
        if error.errno == errno.EROFS:
            raise Refusal(f"{name} is read-only on this host. {advice}") from None
        # A full export is no reason to refuse the way back, and a copy checks its room
        if error.errno not in (errno.ENOSPC, errno.EDQUOT, errno.EINVAL):
            raise


class Export:
    def __init__(self, name: str, point: str) -> None:
        self.name, self._point = name, point
        self.notes = Path(point, NOTES)

    def path_of(self, directory: str) -> str:
        """Of the copy of a directory."""
        return self._point + directory

    def name_of(self, directory: str) -> str:
        return self.name.removesuffix("/") + directory

    def has_note(self, name: str) -> bool:
        return (self.notes / name).exists()

    def read_notes(self, *names: str) -> list[str]:
        """Their lines, each once."""
        return sorted({line for name in names for line in progress.read_lines(self.notes / name)})

    def write_note(self, name: str, lines: Iterable[str] = ()) -> None:
        self.notes.mkdir(mode=0o700, exist_ok=True)
        progress.write(self.notes / name, lines)

    def need_note(self, name: str, advice: str) -> None:
        if self.has_note("way-back"):
            raise Refusal("a rollback (the way back) has begun on the old server. Finish it there")
        if not self.has_note(name):
            raise Refusal(f"{self.name} is not ready for this host. {advice}")

    def is_own(self) -> bool:
        """Whether its notes are of the migration that this host has a part in."""
        return self.read_notes("suffix") == [progress.read(progress.SUFFIX)]

    def need_own(self) -> None:
        if not self.is_own():
            raise Refusal(
                f"{self.name} is not the export that step 6 copied to. Name the same export in each step"
            )

    def is_shared(self, directory: str) -> bool:
        """Whether the directory shows its copy in the export."""
        copy = self.path_of(directory)
        try:
            if os.path.samefile(copy, directory):
                return True
            # Two mounts of one export may be two devices
            with tempfile.NamedTemporaryFile(prefix=".cmha-probe.", dir=copy) as probe:
                return Path(directory, Path(probe.name).name).exists()
        except OSError:
            return False

    def is_source_of(self, entry: mounts.Entry | None) -> bool:
        """Whether a line of fstab mounts a directory's copy. The NFS server may have several names."""
        if entry is None or not entry.is_shareable:
            return False
        if fstab.is_mount_point(entry.point):
            return entry.device.rstrip("/") == self.name_of(entry.point) or self.is_shared(
                entry.point
            )
        return entry.device.rstrip("/").endswith(self.name_of(entry.point).rpartition(":")[2])

    def list_shared(self) -> list[str]:
        """The directories that this host mounts from the export, now or by fstab, whoever has added them."""
        points = {each.point for each in fstab.list_entries()}
        points |= {each.point for each in fstab.list_mounts()}
        return [
            each
            for each in sorted(points - {"/"})
            if os.path.isdir(self.path_of(each))
            and (self.is_source_of(fstab.find_entry(each)) or self.is_shared(each))
        ]

    def mount_all(self, wanted: Iterable[str]) -> None:
        site.apply_state()
        self.need_shared(wanted)

    def need_shared(self, wanted: Iterable[str]) -> None:
        for directory in wanted:
            if not self.is_shared(directory):
                raise Refusal(
                    f"{directory} is not mounted from {self.name_of(directory)}. Check the export in "
                    f"{site.STATE}.sls, and that shared_directories in the pair's pillar lists the "
                    "directory. Mount it yourself if it is in not_mounted_here. Then run this command again"
                )

    # The record of a copy has the export's name, the original's fingerprint, and the copy's

    def is_copied(self, directory: str) -> bool:
        """Whether the export has this host's copy of it."""
        is_there = os.path.isdir(self.path_of(directory))
        return is_there and f"export {self.name}" in _read_record(directory)

    def is_copy_current(self, directory: str) -> bool:
        if not self.is_copied(directory):
            return False
        return f"original {directories.fingerprint(directory)}" in _read_record(directory)

    def is_copy_unused(self, directory: str) -> bool:
        return f"copy {directories.fingerprint(self.path_of(directory))}" in _read_record(directory)

    def need_place_for(self, wanted: Iterable[str]) -> None:
        """That each directory can be copied: it is whole, overwrites nothing, and fits."""
        due = [
            each for each in directories.list_outermost(wanted) if not self.is_copy_current(each)
        ]
        for directory in due:
            entry = fstab.find_entry(directory)
            fstab.need_mounted(directory, but_for=entry if self.is_source_of(entry) else None)
            if directories.has_entries(self.path_of(directory)) and not self.is_copied(directory):
                raise Refusal(
                    f"{self.name_of(directory)} already has data, and was not changed. If that is only a "
                    "trial copy, move it away"
                )
        for directory in due:
            directories.remove(f"{self.path_of(directory)}.cmha-partial")  # left by a crash
        sizes = [(self.path_of(each), directories.measure(each)) for each in due]
        directories.need_room(sizes, "the copies", self.name)

    def copy_all(self, wanted: Iterable[str]) -> None:
        for directory in directories.list_outermost(wanted):
            if self.is_copy_current(directory):
                terminal.say(f"{directory} is copied already")
            else:
                self._copy(directory)

    def _copy(self, directory: str) -> None:
        """A copy gets its name only when it is whole, so nobody can mount a part of it."""
        target = self.path_of(directory)
        partial, original = f"{target}.cmha-partial", directories.fingerprint(directory)
        os.makedirs(os.path.dirname(target), exist_ok=True)
        with directories.removed_on_failure(partial):
            if os.path.isdir(directory):
                terminal.say(f"copying {directory}")
                terminal.run("cp", "-a", f"{directory}/.", partial)
            else:
                terminal.say(f"{directory} does not exist here, so its copy is empty")
                os.mkdir(partial)
            if directories.fingerprint(directory) != original:
                raise Refusal(
                    f"{directory} changed during the copy. Stop what writes to it, and run this command again"
                )
            copy = directories.fingerprint(partial)
            if os.path.isdir(target) and os.listdir(target):
                os.rename(target, f"{target}.{progress.read(progress.SUFFIX)}-{time.time():.6f}")
            os.rename(partial, target)
        record = [f"export {self.name}", f"original {original}", f"copy {copy}"]
        progress.write(progress.record_of("copied", directory), record)


def _read_record(directory: str) -> list[str]:
    return progress.read_lines(progress.record_of("copied", directory))
