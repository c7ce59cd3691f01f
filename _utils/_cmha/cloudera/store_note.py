"""
A host's note of the stores that its roles have outside of the directories that cmha watches: those with data
on a local disk, and those on a network mount. The start guard takes them into the pair's record.

Each line has a role's type, a blank and a path. Only a running role shows its stores, so its lines stay
while it is stopped.
"""

from __future__ import annotations

import contextlib
from collections.abc import Collection
from pathlib import Path

from _cmha.cloudera import needs_agent, needs_layout, stores
from _cmha.cloudera.host_files import HostFiles
from _cmha.util import private_file

# In the minion's cache. The number is the version of its form.
NAME = "cmha-stores-1"

# By a role's type
Paths = dict[str, list[str]]


def find(host: HostFiles, noted: Paths, in_use: set[str], declared: Collection[str]) -> Paths:
    """What the note has to say now. ``in_use`` has the roles that are expected; ``declared`` is pillar's
    ``shared_directories``."""
    usual = set(needs_agent.DIRECTORIES) - needs_agent.unused_directories(in_use)
    disks = host.disks()
    watched = [(path, disks.resolve(path)) for path in (*usual, *declared)]
    found = {role: paths for role, paths in noted.items() if role in in_use}
    for role, its in needs_layout.find_stores(host).items():
        if its:  # one that is starting has none open yet
            found[role] = [
                store["path"]
                for store in its
                if (store.get("is_local") or not disks.is_local(store["real"]))
                and store["path"].isprintable()
                and not any(stores.holds(path, real, store) for path, real in watched)
            ]
    return {role: paths for role, paths in found.items() if paths}


def read(path: str) -> Paths:
    noted: Paths = {}
    with contextlib.suppress(OSError, ValueError):
        for line in Path(path).read_text(encoding="utf-8").splitlines():
            role, _, store = line.partition(" ")
            noted.setdefault(role, []).append(store)
    return noted


def write(path: str, noted: Paths) -> None:
    lines = (f"{role} {store}\n" for role, paths in sorted(noted.items()) for store in paths)
    private_file.put(path, "".join(lines).encode(), 0o600)
