"""
``check-site``: all that can be known before the downtime. Step 4 repeats the old server's part.

The old server is checked first, and leaves notes in the export, with which each new host compares itself.
"""

from __future__ import annotations

import os
from collections.abc import Collection
from functools import partial

from _cmha.cloudera import needs_agent, needs_server
from _cmha.cloudera.host_files import HostFiles
from _cmha.host.one_server import (
    copy_list,
    database_copy,
    export,
    fstab,
    guards,
    owners,
    progress,
    server_database,
    services,
    site,
    terminal,
)
from _cmha.host.one_server.database_copy import Address
from _cmha.host.one_server.export import Export
from _cmha.host.one_server.site import Site
from _cmha.host.one_server.terminal import Refusal
from _cmha.util import tcp

# The old server's minion id; the host that its database is to move to; a note for each host that has passed
_OLD_SERVER, _NEW_DATABASE, _CHECKED = "old-server", "new-database", "checked"


def check_site(export_name: str, new_database: str | None = None) -> None:
    # After a stop that came before the check, the new hosts still need the old server's notes
    is_only_stopped = progress.get_stage() == "stopped" and not progress.MOUNTED.exists()
    if progress.get_stage() != "none" and not is_only_stopped:
        terminal.say("this host has begun its steps, and each of them checks what it needs")
        return
    here = site.read()
    guards.need_no_cluster()
    with export.mounted(export_name) as nfs:
        if _is_old_server(here, nfs):
            _check_old_server_first(here, nfs, new_database)
        else:
            _check_new_host(here, nfs)


def _is_old_server(here: Site, nfs: Export) -> bool:
    """Refuses on a new host that comes too early."""
    noted, why_not = progress.read(nfs.notes / _OLD_SERVER), guards.why_not_old_server(here)
    if noted in here.pairs["server"].addresses:
        return noted == here.id
    # An earlier release has done step 6 without this check
    is_begun = nfs.has_note("suffix")
    if noted or (is_begun and not why_not):
        raise Refusal(
            f"{nfs.name} has the notes of another migration. Give each site its own export. If that "
            f"migration was given up, remove {export.NOTES} from the export"
        )
    if why_not and not is_begun and not services.is_server_running():
        raise Refusal(
            f"{nfs.name} is not ready for this host. Run check-site on the old server first. "
            f"This host is not the old server: {why_not}"
        )
    return not is_begun


def _check_old_server_first(here: Site, nfs: Export, new_database: str | None) -> None:
    guards.need_proof_of_old_server(here)
    check_old_server(here, nfs, new_database)
    nfs.write_note(_OLD_SERVER, [here.id])
    nfs.write_note(_NEW_DATABASE, [new_database] if new_database else [])
    owners.note_own(nfs)
    terminal.say("this host is ready, as the old server. Now check the new hosts")


def repeat_for_step_4(here: Site, nfs: Export) -> None:
    need_no_other_old_server(here, nfs)
    if not nfs.has_note(_OLD_SERVER):
        raise Refusal(
            f"the site is not checked yet. Run check-site {nfs.name} on all four hosts first"
        )
    own = [str(each) for each in owners.read_own()]
    notes = {host: nfs.notes / _CHECKED / host for host in here.list_other_hosts()}
    if unchecked := [host for host, note in notes.items() if progress.read_lines(note) != own]:
        raise Refusal(
            f"the check has not passed on {', '.join(unchecked)}. Run cmha-one-server check-site "
            f"{nfs.name} there"
        )
    check_old_server(here, nfs, progress.read(nfs.notes / _NEW_DATABASE))


def need_no_other_old_server(here: Site, nfs: Export) -> None:
    noted = progress.read(nfs.notes / _OLD_SERVER)
    if noted and noted != here.id:
        raise Refusal(
            f"{guards.FOR_OLD_SERVER}, and check-site has found that to be {noted}. Run it there. If that "
            f"is wrong, remove {export.NOTES} from {nfs.name}, and check the site again"
        )


def check_old_server(here: Site, nfs: Export | None, new_database: str | None) -> None:
    """Without an export, what this host can tell by itself."""
    own = copy_list.select(here, "server")
    stores = copy_list.select(here, "agent") if "agent" in here.pairs else []
    checks: list[terminal.Check] = [
        owners.read_own,
        _check_defaults,
        partial(_check_database, new_database),
        partial(copy_list.need_whole, here, "server", own),
        partial(copy_list.need_whole, here, "agent", stores),
        *(partial(copy_list.need_no_mount_point, each) for each in own),
        *(partial(fstab.need_mounted, each) for each in (*own, *stores)),
        *(partial(owners.need_own_original, each) for each in (*own, *stores)),
        partial(_check_state, nfs, own),
    ]
    if nfs:
        checks.append(partial(nfs.need_place_for, [*own, *stores]))
    terminal.need_all(checks)


def _check_defaults() -> None:
    fault = needs_server.find_fault_of_defaults(HostFiles()) or ""
    if not fault.startswith(needs_server.WINDOWS_LINE_ENDS):
        return
    line = rf"{needs_server.DEFAULTS} {fault}. Run: sed -i 's/\r$//' {needs_server.DEFAULTS}"
    if fault != needs_server.WINDOWS_LINE_ENDS:
        raise Refusal(line)
    terminal.say(line)


def _check_database(new_host: str | None) -> None:
    if not server_database.is_on_this_host():
        return
    if not new_host:
        terminal.say(
            "the database is on this host, and its move was not checked. Unless you move it by hand, "
            "name its new host to check-site"
        )
        return
    new = Address.parse(new_host)
    old = server_database.need_movable_to(new)
    size = database_copy.prepare(server_database.read_login(), old, new).rehearse()
    terminal.say(f"the database can move to {new}; its dump takes {terminal.format_size(size)}")


def _check_state(nfs: Export | None, wanted: Collection[str]) -> None:
    planned = site.list_planned_mounts()
    for directory in wanted:
        if directory not in planned:
            terminal.say(
                f"{site.STATE} doesn't mount {directory}, so you will have to mount its copy"
            )
        elif nfs and _is_other_export(planned[directory], nfs.name_of(directory)):
            raise Refusal(
                f"{site.STATE} would mount {directory} from {planned[directory]}, but its copy will be "
                f"{nfs.name_of(directory)}. Name the same export in {site.STATE}.sls and in this command"
            )


def _is_other_export(device: str, copy: str) -> bool:
    """An NFS server may have several names."""
    server, is_nfs, path = device.partition(":/")
    if not is_nfs:
        return False
    if not copy.endswith(os.path.normpath(f":/{path}")):
        return True
    names = [each.strip("[]") for each in (server, copy.partition(":/")[0])]
    return names[0] != names[1] and not set(tcp.resolve(names[0])) & set(tcp.resolve(names[1]))


def _check_new_host(here: Site, nfs: Export) -> None:
    note = f"{_CHECKED}/{here.id}"
    usual = needs_agent.DIRECTORIES if here.role == "agent" else copy_list.USUAL["server"]
    wanted = [each for each in (*usual, *here.list_directories(here.role)) if _is_local(each)]
    checks: list[terminal.Check] = [
        partial(guards.need_package, here.role),
        guards.need_no_roles,
        partial(owners.need_same_ids, nfs),
        partial(_check_state, nfs, wanted),
        *(partial(_need_no_disk_at, nfs, each) for each in wanted),
    ]
    if here.role == "server":
        checks.append(partial(_need_no_second_server, nfs))
    elif not nfs.has_note("stores-mounted"):
        checks.append(partial(nfs.need_place_for, needs_agent.OWN_DIRECTORIES))
    try:
        terminal.need_all(checks)
    except Refusal:
        (nfs.notes / note).unlink(missing_ok=True)
        raise
    nfs.write_note(note, map(str, owners.read_own()))
    part = "the second server" if here.role == "server" else "a MGMT host"
    terminal.say(f"this host is ready, as {part}")


def _is_local(directory: str) -> bool:
    return not fstab.is_on_network(directory)


def _need_no_disk_at(nfs: Export, directory: str) -> None:
    if fstab.is_mount_point(directory) and not nfs.is_shared(directory):
        raise Refusal(
            f"{directory} is a mount point, and its copy has to be mounted there. Unmount it, and remove "
            "its line from /etc/fstab"
        )


def _need_no_second_server(nfs: Export) -> None:
    would_start = services.is_server_running() or services.is_enabled(services.SERVER)
    if would_start and server_database.is_named():
        old = progress.read(nfs.notes / _OLD_SERVER) or "another host"
        raise Refusal(
            f"the old server is {old}, but this host names a database too, and its server runs or starts "
            f"at boot. If this host is the old server, remove {export.NOTES} from the export, and check "
            f"again. Otherwise run: systemctl disable --now {services.SERVER}"
        )
