"""The steps on the old server: 4 to 7, and the first half of 10."""

from __future__ import annotations

import hashlib
import os
import time
from collections.abc import Collection

from _cmha.cloudera import database, needs_server
from _cmha.host.one_server import (
    copy_list,
    database_copy,
    directories,
    export,
    fstab,
    guards,
    owners,
    progress,
    server_database,
    services,
    site,
    site_check,
    terminal,
)
from _cmha.host.one_server.database_copy import Address, Login
from _cmha.host.one_server.export import Export
from _cmha.host.one_server.site import Site
from _cmha.host.one_server.terminal import Refusal, say

SETTINGS = (needs_server.PROPERTIES, needs_server.DEFAULTS, "/opt/cloudera/csd")
NOT_RUNNING = (
    "the server doesn't run on this host. Unless it runs on the other CMS host, "
    f"run: systemctl start {services.SERVER}"
)


def stop_server(export_name: str | None = None) -> None:
    guards.need_old_server()
    guards.need_no_way_back()
    if progress.get_stage() == "shared":
        say("steps 4 and 6 are done already. Nothing was changed")
        return
    guards.need_no_cluster()
    here = site.read()
    guards.need_proof_of_old_server(here)
    guards.need_no_roles()
    if progress.get_stage() == "none" and export_name:
        with export.mounted(export_name) as nfs:
            site_check.repeat_for_step_4(here, nfs)
    elif progress.get_stage() == "none":
        site_check.check_old_server(here, None, None)
    _begin(here)
    services.hold_server()
    say("the server is stopped, and can't be started until step 6")


def _begin(here: Site) -> None:
    if progress.get_stage() == "none":
        progress.write(progress.FOUND, services.describe_server())
        progress.write(progress.SUFFIX, [f"old-{time.strftime('%Y%m%d-%H%M%S')}-{os.getpid()}"])
        here.remember()
        progress.set_stage("stopped")


def move_database(new_host: str) -> None:
    guards.need_old_server()
    guards.need_no_way_back()
    server_database.need_moved()
    new = Address.parse(new_host)
    if server_database.list_addresses() and not server_database.is_on_this_host():
        place = server_database.get_place()
        say(f"the database is on {place}, not on this host. Nothing was changed")
        return
    old = server_database.need_movable_to(new)
    guards.need_no_cluster()
    guards.need_no_roles()
    here = site.read()
    guards.need_proof_of_old_server(here)
    copy = database_copy.prepare(server_database.read_login(), old, new)
    if progress.get_stage() == "none":
        site_check.check_old_server(here, None, new_host)
    elif services.is_server_running():
        copy.rehearse()
    _begin(here)
    services.hold_server()
    copy.carry_out()
    server_database.point_at(new)
    if progress.get_stage() == "shared":
        _start_on_mounts(here)
        say(f"the server runs, with its database on {new}")
    else:
        say(f"the database is on {new}. The server stays stopped until step 6")


def copy_database(kind: str, old_host: str, new_host: str, name: str, user: str) -> None:
    guards.need_step_4()
    # The driver's options are of no use here, and may have a password
    name = database.before_options(name)
    if name == server_database.get_name():
        raise Refusal(f"{name} is the server's own database. Use move-database for it")
    guards.need_no_roles()
    old, new = Address.parse(old_host), Address.parse(new_host)
    copy = database_copy.prepare(Login.of(kind, name, user, None), old, new)
    # This dump must not take the room of a server that runs again
    if services.is_server_running():
        copy.rehearse()
    copy.carry_out()
    say(f"the database {name} is copied. Enter its new host in step 9")


def share_server(export_name: str, *words: str) -> None:
    guards.need_step_4()
    here, typed = site.read(), copy_list.read_typed(words)
    guards.need_proof_of_old_server(here)
    with export.mounted(export_name) as nfs:
        if progress.get_stage() == "stopped":
            _copy_and_mount_server(here, nfs, typed)
        nfs.need_own()
        copied, has_second = nfs.read_notes("server"), nfs.has_note("hosts/second-server")
        later = [each for each in nfs.list_shared() if each not in copied]
        for directory in typed:
            if directory not in (*copied, *later):
                raise Refusal(
                    f"step 6 is done, and did not copy {directory}. To share it now, see the recipe for "
                    "shared directories"
                )
        owners.need_own_directories(nfs, (*copied, *later))
        need_mounts(later)
        nfs.need_shared(copied)
    if guards.is_in_cluster():
        say("step 6 is done already. Nothing was changed")
    elif services.is_server_running():
        services.await_server(here)
        say("step 6 is done already. Nothing was changed")
    elif has_second:
        say(f"step 6 is done already, but {NOT_RUNNING}")
    else:
        _start_on_mounts(here)
        say("the server runs on the shared directories")


def need_mounts(further: Collection[str] = ()) -> None:
    for directory in (*progress.read_lines(progress.MOUNTED), *further):
        fstab.need_mounted(directory)


def _start_on_mounts(here: Site) -> None:
    need_mounts(here.list_directories("server"))
    server_database.need_moved()
    guards.need_no_second_service(here, services.SERVER)
    # At a boot without NFS it would start on the originals
    services.release_server(starts_at_boot=False)
    services.systemctl("start", services.SERVER)
    services.await_server(here)


def _copy_and_mount_server(here: Site, nfs: Export, typed: list[str]) -> None:
    if not services.is_server_held() or services.is_server_running():
        raise Refusal("the server was unmasked or started after step 4. Do step 4 again")
    site_check.need_no_other_old_server(here, nfs)
    server_database.need_moved()
    _need_mounted_by_state(here, typed)
    wanted = copy_list.select(here, "server", typed)
    copy_list.need_whole(here, "server", wanted)
    due = [
        each
        for each in directories.list_outermost(wanted)
        if not (nfs.is_copied(each) and nfs.is_shared(each))
    ]
    for directory in due:
        copy_list.need_no_mount_point(directory)
    nfs.need_place_for(due)

    # What an earlier attempt was told to share, and this one is not
    dropped = [each for each in progress.read_lines(progress.MOUNTED) if each not in wanted]
    fstab.unmount(each for each in dropped if nfs.is_source_of(fstab.find_entry(each)))
    _say_dropped(nfs, dropped)
    progress.write(progress.MOUNTED, wanted)
    nfs.copy_all(due)
    nfs.mount_all(wanted)
    owners.note_own(nfs)
    nfs.write_note("suffix", progress.read_lines(progress.SUFFIX))
    nfs.write_note("server", wanted)
    (nfs.notes / "hosts").mkdir(exist_ok=True)
    progress.set_stage("shared")


def _need_mounted_by_state(here: Site, typed: list[str]) -> None:
    """A site's own state may mount more than pillar lists."""
    known = (*copy_list.USUAL["server"], *here.list_directories("server"))
    further = [each for each in typed if each not in known and not fstab.find_entry(each)]
    planned = site.list_planned_mounts() if further else {}
    for directory in further:
        if directory not in planned:
            raise Refusal(
                f"{directory} is not in {here.pairs['server'].pillar_key} in pillar, so {site.STATE} would "
                "not mount it. Add it there, or leave it out of this command"
            )


def _say_dropped(nfs: Export, dropped: list[str]) -> None:
    for directory in filter(nfs.is_copied, dropped):
        say(
            f"{directory} is no longer to be shared. Its copy {nfs.name_of(directory)} can be deleted"
        )


def copy_stores(export_name: str, *words: str) -> None:
    guards.need_step_6()
    guards.need_no_roles()
    here, typed = site.read(), copy_list.read_typed(words)
    wanted = copy_list.select(here, "agent", typed)
    copy_list.need_whole(here, "agent", wanted)
    with export.mounted(export_name) as nfs:
        nfs.need_own()
        are_mounted, listed = nfs.has_note("stores-mounted"), nfs.read_notes("stores")
        if are_mounted:
            # Shared by the recipe since step 8
            wanted = [each for each in wanted if each in typed or not _is_foreign_copy(nfs, each)]
        for directory in wanted:
            if directory in nfs.read_notes("server"):
                raise Refusal(f"{directory} is a directory of the server, not the store of a role")
            if are_mounted and nfs.is_copied(directory) and not nfs.is_copy_current(directory):
                raise Refusal(
                    f"{directory} has changed since it was copied, but step 8 has already mounted that copy "
                    "for the roles. Nothing was copied"
                )
        nfs.need_place_for(wanted)
        nfs.copy_all(wanted)
        unwanted = [each for each in listed if each not in wanted]
        dropped = [each for each in unwanted if nfs.is_copy_unused(each)]
        nfs.write_note("stores", sorted({*wanted, *unwanted} - {*dropped}))
        _say_dropped(nfs, dropped)
    for directory in sorted(
        {*typed} - {*copy_list.USUAL["agent"], *here.list_directories("agent")}
    ):
        say(
            f"{directory} is not in the MGMT pair's shared_directories, so step 8 won't mount it. Add it to "
            "pillar, or run this command again without it"
        )
    say(f"the stores are in {nfs.name}. Don't start the roles on this host again")


def _is_foreign_copy(nfs: Export, directory: str) -> bool:
    return directories.has_entries(nfs.path_of(directory)) and not nfs.is_copied(directory)


def pack_settings(export_name: str, *further: str) -> None:
    guards.need_step_6()
    server_database.need_moved()
    if server_database.is_on_this_host():
        raise Refusal("the database is still on this host. Do step 5 first")
    for path in further:
        if not path.startswith("/") or not os.path.exists(path):
            raise Refusal(f"{path} is not the absolute path of a file or directory on this host")
    paths = [*filter(os.path.exists, SETTINGS), *further]
    with export.mounted(export_name) as nfs:
        nfs.need_own()
        new = str(nfs.notes / "settings.tar.new")
        with directories.removed_on_failure(new):
            terminal.run("tar", "-chPf", new, *paths, umask=0o077)
        if [digest_of(new)] == nfs.read_notes("settings-unpacked"):
            os.unlink(new)
            say("the second server has these settings already. Nothing was changed")
            return
        os.replace(new, nfs.notes / "settings.tar")
    say("the settings are packed for the second server")


def digest_of(archive: str) -> str:
    """As ``sha256sum`` prints it for its input, since earlier releases have noted that."""
    with open(archive, "rb") as file:
        return hashlib.sha256(file.read()).hexdigest() + "  -"
