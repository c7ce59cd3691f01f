"""Whether ``cloudera-scm`` is the same user here as in the shared data. NFS knows only its numbers."""

from __future__ import annotations

import collections
import grp
import os
import pwd
import shlex
from collections.abc import Iterable
from typing import NamedTuple

from _cmha.cloudera import host_files, needs_server
from _cmha.cloudera.host_files import USER
from _cmha.host.one_server import progress
from _cmha.host.one_server.export import Export
from _cmha.host.one_server.terminal import Refusal

_NOTE = "owner"
# The uids of root and of nobody
_NOBODY_IN_PARTICULAR = (0, 65534)
# With -xdev, so that no shared data are among them
_LOCAL_FILES = "/etc /opt /run /var /var/lib /var/log"


class Ids(NamedTuple):
    uid: int
    gid: int


def read_own() -> Ids:
    user = host_files.find_user()
    if user is None:
        raise Refusal(f"this host has no user {USER}. Install Cloudera's packages first")
    return Ids(user.pw_uid, user.pw_gid)


def note_own(export: Export) -> None:
    """On the old server, whose user owns the data."""
    export.write_note(_NOTE, map(str, read_own()))


def need_same_ids(export: Export) -> None:
    own = read_own()
    wanted = _find_ids_of_data(export, own)
    if own == wanted:
        return
    changes, tests = [], []
    if own.gid != wanted.gid:
        changes.append(f"groupmod -g {wanted.gid} {USER}")
        tests.append(f"-gid {own.gid} -exec chgrp -h {wanted.gid} {{}} +")
    if own.uid != wanted.uid:
        changes.append(f"usermod -u {wanted.uid} {USER}")
        tests.append(f"-uid {own.uid} -exec chown -h {wanted.uid} {{}} +")
    changes.append(rf"find {_LOCAL_FILES} -xdev \( {' , '.join(tests)} \)")
    raise Refusal(
        f"{USER} has uid {own.uid} and gid {own.gid} on this host, but the shared data belong to uid "
        f"{wanted.uid} and gid {wanted.gid}. {_describe_holders(wanted, own)}Stop Cloudera's services "
        f"on this host, and run: {' && '.join(changes)}"
    )


def _describe_holders(wanted: Ids, own: Ids) -> str:
    users = (each for each in pwd.getpwall() if each.pw_uid == wanted.uid != own.uid)
    groups = (each for each in grp.getgrall() if each.gr_gid == wanted.gid != own.gid)
    holders = [f"the user {each.pw_name}" for each in users]
    holders += [f"the group {each.gr_name}" for each in groups]
    if not holders:
        return ""
    return f"Here these numbers are taken: first give {' and '.join(holders)} a free one in the same way. "


def _find_ids_of_data(export: Export, own: Ids) -> Ids:
    """An earlier release left no note, and may have given the directory itself to another host's uid."""
    if noted := progress.read_lines(export.notes / _NOTE):
        return Ids(*map(int, noted))
    directory = export.path_of(needs_server.DIRECTORY)
    files = [each for each in _list_owners(directory) if each.uid] or [_get_owner(directory)]
    ((found, _),) = collections.Counter(files).most_common(1)
    return Ids(found.uid or own.uid, found.gid or own.gid)


def need_own_directories(export: Export, shared: Iterable[str]) -> None:
    """That no directory belongs to another user than its files. A recipe of an earlier release did that."""
    own = read_own()
    for directory in shared:
        copy = export.path_of(directory)
        if not os.path.isdir(copy):
            continue
        seen = os.stat(copy)
        is_writable = seen.st_mode & 0o002 or (seen.st_gid == own.gid and seen.st_mode & 0o020)
        is_foreign = seen.st_uid not in (0, own.uid) and not is_writable
        if is_foreign and any(each.uid == own.uid for each in _list_owners(copy)):
            raise Refusal(
                f"{directory} belongs to uid {seen.st_uid}, so {USER} can't write to it. On a host that "
                f"has it mounted, run: chown {own.uid}:{own.gid} {shlex.quote(directory)}"
            )


def need_own_original(directory: str) -> None:
    """Its copy keeps the owner, and the recipe mounts none of another user's; see ``check-export.sh``."""
    if not os.path.isdir(directory):
        return
    own, seen = read_own(), os.stat(directory)
    if directory.startswith("/var/lib/cloudera-"):
        is_own = seen.st_uid == own.uid and seen.st_gid in (0, own.gid)
    else:
        is_own = seen.st_uid == own.uid or bool(seen.st_gid == own.gid and seen.st_mode & 0o020)
    if not is_own and seen.st_uid not in _NOBODY_IN_PARTICULAR:
        raise Refusal(
            f"{directory} belongs to uid {seen.st_uid} and gid {seen.st_gid}, not to {USER}, so its copy "
            f"would not be mounted. Run: chown {own.uid}:{own.gid} {shlex.quote(directory)}"
        )


def _get_owner(path: str) -> Ids:
    seen = os.lstat(path)
    return Ids(seen.st_uid, seen.st_gid)


def _list_owners(directory: str) -> list[Ids]:
    owners = []
    for name in os.listdir(directory):
        try:
            owners.append(_get_owner(f"{directory}/{name}"))
        except FileNotFoundError:  # the running service has removed it
            continue
    return owners
