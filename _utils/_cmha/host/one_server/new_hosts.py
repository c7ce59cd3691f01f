"""The steps on the three new hosts: 8, and the second half of 10. And the check of step 11."""

from __future__ import annotations

import socket

from _cmha.cloudera import needs_agent
from _cmha.host.one_server import (
    export,
    guards,
    old_server,
    owners,
    progress,
    server_database,
    services,
    site,
    terminal,
)
from _cmha.host.one_server.export import Export
from _cmha.host.one_server.services import AGENT, SERVER
from _cmha.host.one_server.site import Site
from _cmha.host.one_server.terminal import Refusal, say

FIRST_MGMT, SECOND_MGMT, SECOND_SERVER = "first-mgmt", "second-mgmt", "second-server"


def first_mgmt(export_name: str) -> None:
    here = _need_new_host(FIRST_MGMT, "agent")
    with export.mounted(export_name) as nfs:
        nfs.need_note("stores", "Do step 7 first")
        _need_fit(here, nfs, FIRST_MGMT, "stores")
        if progress.get_stage() != "joined":
            _join_as_first(here, nfs)
        # Also after a reboot, and after step 7 was repeated for a further store
        _mount_listed(nfs, "agent", "stores")
        # Until then, an agent there has its own uuid and directories
        has_peer_joined = nfs.has_note(f"hosts/{SECOND_MGMT}")
    if guards.is_in_cluster():
        say("this host is prepared already, and has all stores mounted")
        return
    if not services.is_active(AGENT):
        if has_peer_joined:
            guards.need_no_second_service(here, AGENT)
        services.systemctl("start", AGENT)
    progress.set_stage("joined")
    services.await_agent()
    say("the agent runs on the shared directories")


def _join_as_first(here: Site, nfs: Export) -> None:
    is_copy_due = not nfs.has_note("agent")
    if is_copy_due:
        nfs.need_place_for(needs_agent.OWN_DIRECTORIES)
    _join(here, nfs, FIRST_MGMT, AGENT)
    nfs.write_note("stores-mounted")
    if is_copy_due:
        nfs.copy_all(needs_agent.OWN_DIRECTORIES)
        nfs.write_note("agent", needs_agent.OWN_DIRECTORIES)


def second_mgmt(export_name: str) -> None:
    here = _need_new_host(SECOND_MGMT, "agent")
    with export.mounted(export_name) as nfs:
        nfs.need_note("agent", "Run first-mgmt on the first MGMT host first")
        _need_fit(here, nfs, SECOND_MGMT, "stores")
        if progress.get_stage() != "joined":
            _join(here, nfs, SECOND_MGMT, AGENT)
        _mount_listed(nfs, "agent", "stores")
    progress.set_stage("joined")
    say("this host is prepared. Don't start its agent")


def second_server(export_name: str) -> None:
    here = _need_new_host(SECOND_SERVER, "server")
    with export.mounted(export_name) as nfs:
        has_joined = progress.get_stage() == "joined"
        needed = "server" if has_joined else "settings.tar"
        nfs.need_note(needed, "Run pack-settings on the old server first")
        _need_fit(here, nfs, SECOND_SERVER, "server")
        if not has_joined:
            _join(here, nfs, SECOND_SERVER, SERVER)
        _mount_listed(nfs, "server")
        if nfs.has_note("settings.tar"):
            _unpack_settings(nfs)
    say("this host is prepared. Don't start its server")


def _unpack_settings(nfs: Export) -> None:
    archive = nfs.notes / "settings.tar"
    if not progress.OWN_SETTINGS.exists():
        new = progress.OWN_SETTINGS.with_suffix(".new")
        terminal.run("tar", "-cPf", new, "--ignore-failed-read", *old_server.SETTINGS, umask=0o077)
        new.replace(progress.OWN_SETTINGS)
    terminal.run("tar", "-xPf", archive)
    nfs.write_note("settings-unpacked", [old_server.digest_of(str(archive))])
    progress.set_stage("joined")
    # It has the database's password
    archive.unlink()


def _need_new_host(part: str, role: str) -> Site:
    if progress.is_new_host():
        if (own := progress.read(progress.PART)) != part:
            raise Refusal(f"this host was set up with {own}, so {part} is for another host")
        return site.read()
    in_use = progress.get_stage() != "none" or part != SECOND_SERVER or services.is_server_running()
    if in_use and server_database.is_named():
        advice = ". If step 4 was typed here by mistake, run cancel first"
        raise Refusal(
            f"this host has a Cloudera Manager Server that is in use, so {part} is for another host"
            + (advice if progress.get_stage() == "stopped" else "")
        )
    here = site.read()
    if here.role != role:
        raise Refusal(
            f"in pillar, this host's pair has the role {here.role}, so {part} is for another host"
        )
    guards.need_package(role)
    guards.need_no_cluster()
    guards.need_no_roles()
    return here


def _need_fit(here: Site, nfs: Export, part: str, note: str) -> None:
    """Before anything is stopped or mounted. ``note`` lists the directories of the pair's service."""
    if progress.get_stage() != "none":
        nfs.need_own()
    elif nfs.has_note(f"hosts/{part}") and not progress.is_new_host():
        host = progress.read(nfs.notes / "hosts" / part)
        raise Refusal(f"{part} was run on {host} already, and is for one host only")
    owners.need_same_ids(nfs)
    owners.need_own_directories(nfs, {*nfs.read_notes(note), *here.list_directories(here.role)})


def _join(here: Site, nfs: Export, part: str, unit: str) -> None:
    progress.write(progress.PART, [part])
    progress.write(progress.SUFFIX, nfs.read_notes("suffix"))
    here.remember()
    nfs.write_note(f"hosts/{part}", [socket.gethostname()])
    progress.set_stage("joining")
    services.disable(unit)
    services.systemctl("stop", unit)


def _mount_listed(nfs: Export, *notes: str) -> None:
    wanted = nfs.read_notes(*notes)
    progress.write(progress.MOUNTED, wanted)
    nfs.mount_all(wanted)


def check() -> None:
    stage = progress.get_stage()
    if stage not in ("shared", "joined"):
        raise Refusal("this host is not prepared for its pair. Do steps 4 to 10 first")
    if stage == "shared":
        server_database.need_moved()
    here = site.read_or_recall()
    old_server.need_mounts(here.list_directories(here.role) if here else ())
    if not guards.is_in_cluster():
        if progress.read(progress.PART) == FIRST_MGMT and not services.is_active(AGENT):
            raise Refusal(
                "the agent doesn't run, as after a reboot. Run cmha-one-server first-mgmt on this host again"
            )
        if stage == "shared" and not services.is_server_running():
            say(f"the shared directories are mounted, but {old_server.NOT_RUNNING}")
            return
    say("this host is prepared for its pair")
