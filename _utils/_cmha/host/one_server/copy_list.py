"""Which directories of the old server are copied: the usual ones, pillar's, and those that were typed."""

from __future__ import annotations

import os
from collections.abc import Collection, Iterable

from _cmha.cloudera import needs_agent, needs_server
from _cmha.host.one_server import directories, fstab, progress, terminal
from _cmha.host.one_server.site import Site
from _cmha.host.one_server.terminal import Refusal

USUAL = {"server": (needs_server.DIRECTORY,), "agent": tuple(needs_agent.ROLE_DIRECTORIES)}


def read_typed(words: Iterable[str]) -> list[str]:
    found = []
    for word in words:
        if not word.startswith("/") or not word.strip("/."):
            raise Refusal(f"{word} is not the absolute path of a service's directory")
        found.append(os.path.normpath("/" + word.lstrip("/")))
    return found


def select(site: Site, role: str, typed: Collection[str] = ()) -> list[str]:
    """For the pair with this role. The agent's own directories come from the first MGMT host."""
    wanted = {*USUAL[role], *typed}
    for directory in site.list_directories(role):
        if directory in wanted or directory in needs_agent.OWN_DIRECTORIES:
            continue
        if fstab.is_on_network(directory) and not progress.record_of("copied", directory).exists():
            terminal.say(
                f"{directory} is on shared storage already, and is not copied: add it to not_mounted_here "
                f"in the recipe. To have it copied, name it in step {6 if role == 'server' else 7}"
            )
        else:
            wanted.add(directory)
    return sorted(wanted)


def need_whole(site: Site, role: str, wanted: Collection[str]) -> None:
    """That the copies of these directories would have all that the service has here."""
    key = site.pairs[role].pillar_key if role in site.pairs else "shared_directories"
    for directory in wanted:
        if os.path.islink(directory) or directory in USUAL["agent"]:
            fstab.need_mounted(directory)
        if not os.path.isdir(directory) and directory not in USUAL["agent"]:
            origin = f" in {key}" if directory in site.list_directories(role) else ""
            raise Refusal(
                f"{directory} is not a directory on this host. Check the path{origin}, and that its disk "
                "is mounted"
            )
    directories.need_no_links_out({*wanted, *site.list_directories(role)}, key)


def need_no_mount_point(directory: str) -> None:
    if fstab.is_mount_point(directory):
        raise Refusal(
            f"{directory} is a mount point. Move its data to a plain directory of that name, and remove its "
            "line from /etc/fstab"
        )
