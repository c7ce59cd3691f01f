"""A host's files and directories, as Cloudera Manager's user finds them. Each call may hang on a mount."""

from __future__ import annotations

import contextlib
import errno
import hashlib
import itertools
import os
import pwd
import selectors
import stat
import subprocess
import time
from dataclasses import dataclass
from typing import Any

from _cmha.cloudera import luns
from _cmha.cloudera.disks import Disks
from _cmha.util import mounts, programs, regular_file, x509
from _cmha.util.deadline import call_within
from _cmha.util.host_facts import Entry, File
from _cmha.util.shortage import raise_if_shortage

USER = "cloudera-scm"
PACKAGE_PREFIX = "cloudera-"
_MOST_BYTES = 16 * 1024 * 1024
LATEST = 10**11  # that the master takes for a time; a certificate may end in the year 9999
_ACCESS = 'for path; do test "-$0" "$path"; echo $?; done'
# os.getgrouplist would stop all threads while LDAP is slow; subprocess's own user= copies the whole minion
_AS_USER = (
    'groups() { IFS=,; echo "$*"; }; exec setpriv --groups="$(groups $(id -G "$0") $FRESH)" "$@"'
)
# NFS remembers a filer's answer for each set of groups until the directory changes, which one that has turned
# read-only never does. So the question for writing adds a group of nobody's, another one every 20 s.
_UNUSED_GIDS, _GID_SECONDS = 2_010_000_000, 20
# Less than a look has, so that a slow LDAP doesn't pass for a mount that hangs
_ACCESS_SECONDS = 5
_MOST_ENTRIES = 16
_MOST_PRINTED = 64 * 1024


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
        """With Unix line ends, so that Windows line ends are one fault, and not one in each value."""
        content = self.read(path, regular_file.SETTINGS_BYTES) or b""
        return content.decode(encoding, "replace").replace("\r\n", "\n")

    def resolve(self, path: str) -> str:
        return os.path.realpath(self.root + path).removeprefix(self.root) or "/"

    def file(self, path: str, use: str, by_root: bool = False) -> File:
        """A file that is needed for ``use``: its ``fault`` or ``None``, and its certificates."""
        fault = self._fault(path, by_root, use == "script") or self._why_unread(path, use)
        has_certificates = use in ("certificate", "trust") and not fault
        found = x509.read_pem(self.text(path)) if has_certificates else []
        # a chain begins with the host's own; a list of authorities serves until its last one ends
        counted = found[:1] if use == "certificate" else found
        return {
            "use": use,
            "fault": fault,
            "ends": min(max(0, *(each.ends for each in counted)), LATEST) if counted else None,
            "keys": sorted({each.key_digest for each in counted}),
            "names": found[0].names if found and use == "certificate" else [],
        }

    def _fault(self, path: str, by_root: bool, is_program: bool) -> str | None:
        try:
            seen = os.stat(self.root + path)
        except PermissionError:  # a file server may keep root out, and let the user in
            return None if not by_root and self.permits("r", path)[0] else "can't be read"
        except (OSError, ValueError):
            return "is missing"
        if stat.S_ISREG(seen.st_mode) and not seen.st_size:
            return "is empty"
        if not by_root and self.permits("r", path) == [False]:
            return f"can't be read by {USER}"
        is_refused = is_program and self.permits("x", path) == [False]
        return f"isn't executable by {USER}" if is_refused else None

    def _why_unread(self, path: str, use: str) -> str | None:
        try:
            if use in ("settings", "variables"):
                regular_file.read(self.root + path)
        except OSError as error:
            return error.strerror if isinstance(error, regular_file.RefusedError) else None
        return None

    def disks(self) -> Disks:
        return Disks(self.root, self.text("/etc/fstab"), self.text("/proc/self/mountinfo"))

    def directory(self, path: str, is_quick: bool = False) -> dict[str, Any]:
        """``is_quick`` leaves out its entries, and the rights of a local directory."""
        disks = self.disks()
        if (entry := disks.find(path)) is None:
            return self._inspect(path, is_quick)
        disk = {"point": entry.point, "device": entry.device, "kind": entry.kind}
        if lun := luns.identify(self.root, entry.device):
            disk["lun"] = lun
        if disks.is_mounted_by_access(path):
            return {**unseen_directory(path, None), "unmounted": entry.point, "disk": disk}
        return {**self._inspect(path, is_quick), "disk": disk}

    def _inspect(self, path: str, is_quick: bool) -> dict[str, Any]:
        real = self.resolve(path)
        found = {**unseen_directory(path, None), "real": real}
        try:
            # this goes to the server where stat would ask a cache, and sets off an automount
            room = os.statvfs(self.root + real)
            found.update(
                owner=os.stat(self.root + real).st_uid,
                read_only=bool(room.f_flag & os.ST_RDONLY),
                free=_free_bytes(room),
            )
            if not is_quick or self._mount(path, real).get("source"):
                found["writable"] = self.permits("w", f"{real}/.")[0]
            if not is_quick:
                found["entries"] = self._entries(real)
        except OSError as error:
            raise_if_shortage(error)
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
            "kind": mount.kind,
        }
        return {"unmounted": max(missing, default=None), "source": source if is_its_own else None}

    def _entries(self, path: str) -> dict[str, Entry]:
        """What shows that two hosts see one directory. Names of files stay on the host."""
        seen = {".": os.stat(self.root + path)}
        with contextlib.suppress(OSError), os.scandir(self.root + path) as entries:
            for each in itertools.islice(entries, _MOST_ENTRIES):
                name = hashlib.sha256(os.fsencode(each.name)).hexdigest()[:8]
                seen[name] = os.lstat(each.path)  # see util/patient_glob.py
        return {
            name: {"inode": str(each.st_ino), "changed": min(max(each.st_ctime, 0), LATEST)}
            for name, each in seen.items()
        }

    def permits(self, right: str, *paths: str) -> list[bool | None]:
        """What the kernel answers to the user, for a letter of ``test(1)``: a file server has rules that no
        mode shows. ``None`` where it can't be asked."""
        said = call_within(_ACCESS_SECONDS, lambda: self._test(right, paths), None)
        return [each == b"0" for each in said or ()] or [None] * len(paths)

    def _test(self, right: str, paths: tuple[str, ...]) -> list[bytes] | None:
        if not paths:
            return None
        source = right == "w" and self._mount("", os.path.normpath(paths[0])).get("source")
        fresh = {"FRESH": str(_UNUSED_GIDS + int(time.time()) // _GID_SECONDS)}
        variables = fresh if source and source["kind"].startswith("nfs") else {}
        test = ["sh", "-c", _ACCESS, right, *(f"./{each}" for each in paths)]
        with contextlib.suppress(OSError):
            done = self.run_as_user(test, _ACCESS_SECONDS, variables)
            return None if done.returncode else done.stdout.split()
        return None

    def run_as_user(
        self, command: list[str], seconds: int, variables: dict[str, str] | None = None
    ) -> subprocess.CompletedProcess[bytes]:
        """A command that is late is killed. Raises OSError, also where the user is missing, or the command
        prints too much."""
        with programs.start(
            programs.with_limit([*_become_user(), *command], seconds),
            cwd=self.root or "/",
            env=variables or {},
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
        ) as process:
            stdout, stderr = _read_output(process)
        return subprocess.CompletedProcess(process.args, process.returncode, stdout, stderr)


def _read_output(process: subprocess.Popen[bytes]) -> list[bytes]:
    printed = {pipe.fileno(): b"" for pipe in (process.stdout, process.stderr) if pipe}
    with selectors.DefaultSelector() as pipes:
        for number in printed:
            pipes.register(number, selectors.EVENT_READ)
        while pipes.get_map():
            for pipe, _ in pipes.select():
                more = os.read(pipe.fd, _MOST_PRINTED)
                printed[pipe.fd] += more
                if not more:
                    pipes.unregister(pipe.fd)
                if len(printed[pipe.fd]) > _MOST_PRINTED:
                    programs.kill(process)
                    raise OSError(f"the command has printed more than {_MOST_PRINTED} bytes")
    return list(printed.values())


def _become_user() -> list[str]:
    if (user := find_user()) is None:
        raise OSError(f"there is no user {USER}")
    return ["sh", "-c", _AS_USER, user.pw_name, f"--reuid={user.pw_uid}", f"--regid={user.pw_gid}"]


def unseen_directory(path: str, error: str | None) -> dict[str, Any]:
    unknown = ("exists", "owner", "writable", "free", "unmounted", "source")
    return {"real": path, "error": error, "read_only": False, **dict.fromkeys(unknown)}


def find_user(name: str = USER) -> pwd.struct_passwd | None:
    try:
        return pwd.getpwnam(name)
    except KeyError:
        return None


def _free_bytes(room: os.statvfs_result) -> int | None:
    if room.f_files and not room.f_favail:
        return 0
    return room.f_bavail * room.f_frsize if room.f_blocks else None
