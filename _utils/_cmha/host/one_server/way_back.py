"""The way back to one server: ``cancel``, ``leave`` and ``fetch``."""

from __future__ import annotations

import os
import shlex
import shutil
from functools import partial
from pathlib import Path
from typing import NamedTuple

from _cmha.cloudera import needs_agent, needs_server
from _cmha.host.one_server import (
    directories,
    export,
    fstab,
    guards,
    new_hosts,
    progress,
    server_database,
    services,
    site,
    terminal,
)
from _cmha.host.one_server.export import Export
from _cmha.host.one_server.services import AGENT, SERVER, SUPERVISOR
from _cmha.host.one_server.site import Site
from _cmha.host.one_server.terminal import Refusal, say
from _cmha.util import mounts

# What the MGMT hosts had mounted from the export when they left
_STORES_IN_USE = "stores-in-use"
_LOGS = Path("/var/log", SERVER)
# A server that runs logs more often
_SILENT_SECONDS = 3600


def _is_single_server() -> bool:
    """Says so too."""
    if progress.get_stage() != "none":
        return False
    entry = fstab.find_entry(needs_server.DIRECTORY)
    if entry and entry.kind in ("nfs", "nfs4"):
        raise Refusal(
            f"{needs_server.DIRECTORY} was not shared by this script, so this script can't undo the "
            "sharing. Roll back by hand"
        )
    say("no step was done on this host, so there is nothing to undo. Nothing was changed")
    return True


def cancel() -> None:
    guards.need_old_server()
    guards.need_no_way_back()
    if _is_single_server():
        return
    if progress.get_stage() != "stopped":
        raise Refusal(
            "step 6 is done, and the local directories are out of date. Follow the way back for step 6 or "
            "later in docs/one-server.md"
        )
    guards.need_no_cluster()
    is_mounted = fstab.is_mount_point(needs_server.DIRECTORY) and progress.MOUNTED.exists()
    if is_mounted and not services.is_server_held():
        raise Refusal(
            "the server may have run on the shared directories. Do steps 4 and 6 again, and take the way "
            "back from step 6 on"
        )
    here = site.read_or_recall()
    found = _recall_server(here)
    if "running" in found:
        guards.need_no_second_service(here, SERVER)
    services.hold_server()
    _unmount_copies(progress.read_lines(progress.MOUNTED))
    server_database.point_back()
    server_database.need_moved()
    if "masked" not in found:
        services.release_server(starts_at_boot="enabled" in found)
    if "running" in found:
        _start_alone(here, "again")
    else:
        progress.forget()
        say(
            "step 4 is undone. The server didn't run before it, and was not started. Its database is on "
            f"{server_database.get_place()}"
        )


def _recall_server(here: Site | None) -> list[str]:
    """What step 4 has found. An earlier release made no note, and took any host for the old server."""
    if progress.FOUND.exists():
        return progress.read_lines(progress.FOUND)
    has_run = not guards.why_not_old_server(here) and not _was_silent_before_step_4()
    return ["running", "enabled"] if has_run else []


def _was_silent_before_step_4() -> bool:
    """A second server may have the data of a trial. Its logs are then old."""
    written = [each.stat().st_mtime for each in _LOGS.glob("*") if each.is_file()]
    return bool(written) and max(written) < progress.SUFFIX.stat().st_mtime - _SILENT_SECONDS


def _unmount_copies(shared: list[str]) -> None:
    """A directory that was only meant to be shared may be a local disk."""
    entries = {each: fstab.find_entry(each) for each in shared}
    fstab.unmount(each for each, entry in entries.items() if not entry or entry.is_shareable)


def _start_alone(here: Site | None, how: str) -> None:
    services.systemctl("start", SERVER)
    progress.forget()
    place = server_database.get_place()
    say(f"the server is starting {how}, with its database on {place}")
    services.await_server(here)
    say("the server runs")


def leave(export_name: str) -> None:
    if not progress.is_new_host():
        if progress.get_stage() != "none":
            raise Refusal(
                "leave is for the three new hosts. On this host, run fetch after you have run leave on them"
            )
        say("this script has not set up this host. Nothing was changed")
        return
    part = progress.read(progress.PART)
    guards.need_no_cluster()
    guards.need_no_roles()
    with export.mounted(export_name) as nfs:
        is_late = _has_missed_way_back(nfs)
        if not is_late:
            nfs.need_own()
        progress.set_stage("joining")
        shared = nfs.list_shared()
        if part == new_hosts.SECOND_SERVER:
            _stop_second_server()
        else:
            _stop_agent()
            if not is_late:
                progress.add(nfs.notes / _STORES_IN_USE, shared)
        _unmount_copies([*progress.read_lines(progress.MOUNTED), *shared])
        if not is_late:
            if part == new_hosts.SECOND_SERVER:
                (nfs.notes / "settings-unpacked").unlink(missing_ok=True)
            (nfs.notes / "hosts" / part).unlink(missing_ok=True)
    progress.forget()
    say("this host no longer uses the shared directories")


def _has_missed_way_back(nfs: Export) -> bool:
    """Whether ``fetch`` has ended this migration while this host was off."""
    retired = f"{nfs.path_of(needs_server.DIRECTORY)}.{progress.read(progress.SUFFIX)}"
    entries = map(fstab.find_entry, progress.read_lines(progress.MOUNTED))
    return not nfs.is_own() and (os.path.isdir(retired) or any(map(nfs.is_source_of, entries)))


def _stop_second_server() -> None:
    services.disable(SERVER)
    services.systemctl("stop", SERVER)
    # Without them, it can't start on the site's database
    if progress.OWN_SETTINGS.exists():
        terminal.run("tar", "-xPf", progress.OWN_SETTINGS)


def _stop_agent() -> None:
    services.disable(AGENT)
    services.systemctl("stop", AGENT)
    # It outlives the agent
    if services.is_active(SUPERVISOR):
        services.systemctl("stop", SUPERVISOR)


def fetch(export_name: str) -> None:
    guards.need_old_server()
    if _is_single_server():
        return
    if progress.get_stage() == "stopped":
        raise Refusal(
            "step 6 is not done, so the data are still on this host. Run cmha-one-server cancel"
        )
    guards.need_no_cluster()
    guards.need_no_roles()
    here = site.read_or_recall()
    with export.mounted(export_name) as nfs:
        if progress.get_stage() != "fetched":
            _fetch_all(here, nfs)
        if nfs.is_own():
            _retire_copies(here, nfs)
    # A highstate with cloudera_hosts may have mounted them again meanwhile
    _unmount_copies(_list_recorded())
    server_database.need_moved()
    guards.need_no_second_service(here, SERVER)
    services.release_server(starts_at_boot=True)
    _start_alone(here, "on its own directories")


def _list_recorded() -> list[str]:
    return [*progress.read_lines(progress.MOUNTED), *progress.read_lines(progress.SHARED)]


def _list_stores(here: Site | None, nfs: Export) -> list[str]:
    """Those of step 7, and those that were shared later. A MGMT host that is dead has left no list."""
    found = nfs.read_notes("stores", _STORES_IN_USE)
    if here and nfs.has_note("stores-mounted"):
        declared = here.list_directories("agent")
        found += [each for each in declared if os.path.isdir(nfs.path_of(each))]
    others = (*needs_agent.OWN_DIRECTORIES, *_list_recorded(), *nfs.list_shared())
    return directories.list_outermost(each for each in found if each not in others)


def _fetch_all(here: Site | None, nfs: Export) -> None:
    nfs.need_own()
    _need_lists(nfs)
    _need_hosts_gone(nfs)
    server_database.need_moved()
    guards.need_no_second_service(here, SERVER)
    # One that is a link is mounted under another name
    declared = filter(fstab.is_mount_point, here.list_directories("server") if here else ())
    shared = [*_list_recorded(), *nfs.list_shared(), *filter(nfs.is_shared, declared)]
    own, stores = directories.list_outermost(shared), _list_stores(here, nfs)
    for directory in (*own, *stores):
        if not os.path.isdir(nfs.path_of(directory)):
            raise Refusal(f"{nfs.name_of(directory)} is missing. Restore it; nothing was fetched")
    used = [each for each in stores if not nfs.is_copy_unused(each)]
    terminal.need_all([partial(_need_no_disk_within, each) for each in used])
    _need_room(nfs, own, used)

    progress.add(progress.SHARED, shared)
    nfs.write_note("way-back")
    progress.set_stage("fetching")
    _say_what_stays(here, [*shared, *stores])
    # The stores take longest, and the server can run meanwhile
    for directory in stores:
        if directory in used:
            _fetch_directory(nfs, directory)
        else:
            say(f"{directory} stays as it is: no role has written to its copy")
    guards.need_no_roles()
    services.hold_server()
    _unmount_copies(shared)
    for directory in own:
        _fetch_directory(nfs, directory)
    progress.set_stage("fetched")


def _need_lists(nfs: Export) -> None:
    """A directory that a list lacks would not be fetched, and its service would start on the original."""
    has_lost_stores = nfs.has_note("stores-mounted") and not nfs.read_notes("stores")
    if has_lost_stores or nfs.read_notes("server") != sorted(
        {*progress.read_lines(progress.MOUNTED)}
    ):
        raise Refusal(
            f"the lists of directories in {nfs.name}/{export.NOTES} are damaged. Restore them, or roll "
            "back by hand"
        )


def _need_hosts_gone(nfs: Export) -> None:
    lines = [
        f"{progress.read(note)} still uses the shared directories. Run cmha-one-server leave there. If that "
        f"host is dead, make sure that it stays off, and run: mount -t nfs {shlex.quote(nfs.name)} /mnt && "
        f"rm /mnt/{export.NOTES}/hosts/{note.name} && umount /mnt"
        for note in sorted(nfs.notes.glob("hosts/*"))
    ]
    if lines:
        raise Refusal(*lines)


def _say_what_stays(here: Site | None, fetched: list[str]) -> None:
    declared = [each for pair in here.pairs.values() for each in pair.directories] if here else []
    for directory in declared:
        if directory not in directories.list_outermost([*fetched, directory]):
            continue
        if directory not in (*fetched, *needs_agent.OWN_DIRECTORIES):
            say(
                f"{directory} is in pillar, but was not shared from this export, and stays as it is"
            )


class _Places(NamedTuple):
    """The directory itself stays, since it may be a mount point or the target of a link."""

    own: str
    new: str
    old: str

    @classmethod
    def of(cls, directory: str, is_unmounted_first: bool = False) -> _Places:
        own, suffix = os.path.realpath(directory), progress.read(progress.SUFFIX)
        if fstab.is_mount_point(own) and not is_unmounted_first:
            return cls(own, f"{own}/.cmha-new", f"{own}/.cmha-{suffix}")
        return cls(own, f"{own}.cmha-new", f"{own}.{suffix}")


def _need_no_disk_within(store: str) -> None:
    """A mount point can't be set aside, and would hide what is fetched."""
    real = os.path.realpath(store)
    for point in (each.point for each in fstab.list_mounts()):
        if point != real and mounts.is_within(point, real):
            raise Refusal(
                f"{point} is a mount point within {store}, whose copy has that disk's files too. Unmount "
                "it, remove its line from /etc/fstab, and run this command again"
            )


def _need_room(nfs: Export, own: list[str], stores: list[str]) -> None:
    copies = []
    for directory in (*own, *stores):
        if directory in stores:
            fstab.need_mounted(directory)
        if not progress.record_of("set-aside", directory).exists():
            new = _Places.of(directory, is_unmounted_first=directory in own).new
            directories.remove(new)  # left by a crash
            copies.append((new, directories.measure(nfs.path_of(directory))))
    directories.need_room(copies, "the directories to fetch")


def _fetch_directory(nfs: Export, directory: str) -> None:
    set_aside, fetched = (progress.record_of(each, directory) for each in ("set-aside", "fetched"))
    if fetched.exists():
        return
    fstab.need_mounted(directory)
    if nfs.is_shared(directory):
        raise Refusal(
            f"{directory} is mounted from the export. Unmount it, and run this command again"
        )
    own, new, old = _Places.of(directory)
    if not set_aside.exists():
        say(f"fetching {directory}; its old content goes to {old}")
        os.makedirs(own, exist_ok=True)
        directories.remove(new)
        with directories.removed_on_failure(new):
            terminal.run("cp", "-a", f"{nfs.path_of(directory)}/.", new)
        os.makedirs(old, 0o700, exist_ok=True)
        _move_entries(own, old)
        set_aside.touch()
    os.chown(own, os.stat(new).st_uid, os.stat(new).st_gid)
    shutil.copymode(new, own)
    _move_entries(new, own)
    fetched.touch()
    directories.remove(new)


def _move_entries(source: str, target: str) -> None:
    for each in Path(source).iterdir():
        if each.name not in ("lost+found", ".cmha-new") and not each.name.startswith(".cmha-old-"):
            terminal.run("mv", "-t", target, each)


def _retire_copies(here: Site | None, nfs: Export) -> None:
    """The copies are out of date once the server starts. Under other names, nobody mounts them again."""
    shared = (*_list_recorded(), *_list_stores(here, nfs), *nfs.read_notes("agent"))
    for copy in map(nfs.path_of, directories.list_outermost(shared)):
        if os.path.isdir(copy):
            os.rename(copy, f"{copy}.{progress.read(progress.SUFFIX)}")
    shutil.rmtree(nfs.notes)
