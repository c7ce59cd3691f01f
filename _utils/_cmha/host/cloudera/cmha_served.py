"""When the service last served on this host, and what has changed here since."""

from __future__ import annotations

import hmac
import os
from collections.abc import Collection
from typing import Any

from _cmha.cloudera import needs_agent, needs_server
from _cmha.cloudera.host_files import HostFiles
from _cmha.host.cloudera import cmha_roles
from _cmha.host.cloudera.inventory_files import Files
from _cmha.host.cloudera.served_note import Note
from _cmha.host.dunders import __opts__
from _cmha.host.pacemaker import cib_disk, cmha_resource_agent
from _cmha.host.system import cmha_bounded
from _cmha.util import regular_file

_LOOK_SECONDS = 2


def seen(service: str, cluster_mounts: Collection[str] = ()) -> dict[str, Any] | None:
    """This host's note, compared with the host as it is now."""
    # an inventory looks into each of Cloudera's directories
    if HostFiles().disks().is_mounted_by_access(needs_server.DIRECTORY, *needs_agent.DIRECTORIES):
        return None
    note = _note(service, cluster_mounts)
    return note.compare() if note else None


def renew(service: str, roles: dict[str, Any] | None = None) -> None:
    """
    For modules that have seen the service run and answer here: note that it serves.

    service
        The service's name.
    roles
        What ``cmha_roles.seen`` has returned, if the service needs roles. Each has to run steadily.
    """
    steady = set(cmha_roles.running(True) or ()) if roles else None
    has_roles = not roles or (steady and steady >= set(roles["last_seen"]))
    if has_roles and (note := _note(service)):
        note.renew(lambda: cmha_resource_agent.main_process(service))


def last() -> int | None:
    """When the service last served here."""
    return note.begin(False)["last"] if (note := _note("")) else None


def begin() -> None:
    """For modules and states, before Pacemaker starts: a host that is new in its cluster has never served."""
    if cib_disk.is_new() and (note := _note("")):
        note.begin(True)


def _note(service: str, cluster_mounts: Collection[str] = ()) -> Note | None:
    """The tags' key comes from the minion's private key, which is in no cache and never leaves the host."""
    try:
        private = regular_file.read(os.path.join(__opts__["pki_dir"], "minion.pem"))
    except OSError:
        return None
    key = hmac.digest(b"cmha served", private, "sha256")
    files = Files(
        service, lambda text: hmac.digest(key, text.encode(), "sha256")[:12].hex(), cluster_mounts
    )
    seconds = cmha_bounded.stretched(_LOOK_SECONDS)
    return Note(os.path.join(__opts__["cachedir"], "cmha-served"), files, seconds)
