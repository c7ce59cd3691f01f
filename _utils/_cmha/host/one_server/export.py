"""The NFS export: the copies in it, and the notes by which the hosts tell each other what they have done."""

from __future__ import annotations

import contextlib
import errno
import os
import tempfile
import time
from collections.abc import Iterable, Iterator
from pathlib import Path

from _cmha.cloudera import host_files
from _cmha.host.one_server import directories, fstab, progress, site, terminal
from _cmha.host.one_server.terminal import Refusal
from _cmha.util import mounts

# The number is the version of the format
NOTES = ".cmha-one-server-1"
_EXPORT_ADVICE = "On the NFS server, export it to this host with rw,sync,no_root_squash"
# These are for a boot. With the first two, mount succeeds although nothing is mounted.
_OPTIONS_FOR_BOOT = ("bg", "nofail", "_netdev")


@contextlib.contextmanager
def mounted(name: str) -> Iterator[Export]:
    """On a directory of its own, so that no copy can end up on the local disk."""
    name = name if name.endswith(":/") else name.removesuffix("/")
    kind, options = site.find_way_to_mount()
    options = ",".join(each for each in options.split(",") if each not in _OPTIONS_FOR_BOOT)
    words = ["-t", kind, "-o", options or "defaults"]
    point = tempfile.mkdtemp(prefix="cmha-export.", dir="/run")
    try:
        done = terminal.attempt("mount", *words, name, point)
        if done.returncode:
            raise Refusal(
                f"{name} can't be mounted with {' '.join(words)} ({terminal.describe_failure(done)}). Check "
                f"its name, the options in {site.STATE}.sls, that the NFS server exports it to this host, "
                "and that the NFS client is installed"
            )
        _need_rights_of_root(name, point)
        yield Export(name, point)
    finally:
        if terminal.attempt("umount", point).returncode:
            terminal.attempt("umount", "--lazy", point)
        with contextlib.suppress(OSError):
            os.rmdir(point)


def _need_rights_of_root(name: str, point: str) -> None:
    """Tries what a copy does: root creates a file, and gives it to the owner of the data."""
    user = host_files.find_user()
    # The other checks name a host that lacks the user
    wanted = (user.pw_uid, user.pw_gid) if user else (0, 0)
    try:
        with tempfile.NamedTemporaryFile(prefix=".cmha-probe.", dir=point) as probe:
            creator = os.fstat(probe.fileno()).st_uid
            os.fchown(probe.fileno(), *wanted)
            # NFS asks its server again when a file is opened
            with open(probe.name, "rb") as again:
                seen = os.fstat(again.fileno())
    except PermissionError:
        raise _refuse_squashing(name) from None
    except OSError as error:
        if error.errno == errno.EINVAL:
            raise _refuse_id_mapping(name, f"rejects the owner {_format_ids(*wanted)}") from None
        if error.errno == errno.EROFS:
            raise Refusal(
                f"{name} is read-only on this host. {_EXPORT_ADVICE}, and don't mount it with ro in "
                f"{site.STATE}.sls"
            ) from None
        # A full export is no reason to refuse the way back, and a copy checks its room
        if error.errno not in (errno.ENOSPC, errno.EDQUOT):
            raise
        return
    # With anonuid, a squashed root may be that very user, and give the file to itself
    if creator != 0 and creator == wanted[0]:
        raise _refuse_squashing(name)
    if (seen.st_uid, seen.st_gid) != wanted:
        shown = _format_ids(seen.st_uid, seen.st_gid)
        raise _refuse_id_mapping(name, f"shows a file of {_format_ids(*wanted)} as one of {shown}")
    if creator != 0:
        raise _refuse_id_mapping(name, f"shows a file of root as one of uid {creator}")


def _format_ids(uid: int, gid: int) -> str:
    return f"uid {uid} and gid {gid}"


def _refuse_squashing(name: str) -> Refusal:
    return Refusal(
        f"{name} squashes root on this host, so root can't copy files there. {_EXPORT_ADVICE}"
    )


def _refuse_id_mapping(name: str, symptom: str) -> Refusal:
    return Refusal(
        f"{name} {symptom}, so the copies would lose their owners. The usual cause is NFS 4's id mapping: "
        f"set the same Domain in /etc/idmapd.conf here and on the NFS server, create {host_files.USER} "
        f"there, and run nfsidmap -c here. Or add vers=3 to the options in {site.STATE}.sls"
    )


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
