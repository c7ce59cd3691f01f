"""
What the service has on this host, and the pair's record lacks. The start guard compares only the record.

The guard's own list plays no part here, so a fault in that list shows. Nothing here enters a network mount.
"""

from __future__ import annotations

import os
from collections.abc import Collection

from _cmha.cib import record
from _cmha.cloudera import (
    database,
    jdbc,
    needs_agent,
    needs_layout,
    needs_server,
    roles,
    store_note,
    stores,
)
from _cmha.cloudera.host_files import HostFiles

# The words for preflight:skip
PACKAGES, DATABASE, MOUNTS = "packages", "database", "mounts"

# By subject, the word for preflight:skip. A subject is a path, or that word itself.
Gaps = dict[str, str]


def find(host: HostFiles, role: str, served: str, declared: Collection[str], cache: str) -> Gaps:
    """All but the version. ``declared`` are further directories, and ``cache`` is the minion's."""
    if role == "server":
        gaps = _of_directories(host, served, [needs_server.DIRECTORY, *declared])
        return {DATABASE: DATABASE, **gaps} if _lacks_database(host, served) else gaps
    in_use = set(roles.read_note(os.path.join(cache, roles.NOTE)))
    usual = set(needs_agent.DIRECTORIES) - needs_agent.unused_directories(in_use)
    noted = store_note.read(os.path.join(cache, store_note.NAME))
    return {
        **_of_stores(host, served, [path for paths in noted.values() for path in paths]),
        **_of_directories(host, served, [*usual, *declared]),
    }


def lacks_version(served: str) -> bool:
    return "cloudera" not in record.read_words(served)


def _lacks_database(host: HostFiles, served: str) -> bool:
    words = record.read_words(served)
    if "db-servers" in words and "db-name" in words:
        return False
    named = needs_server.read_database(host)
    if not named or named.get("type") not in jdbc.DEFAULT_PORTS or not database.places(named):
        return False
    # With Oracle, the record has the schema in place of the name
    return "db-servers" not in words or (bool(named["name"]) and named["type"] != "oracle")


def _of_directories(host: HostFiles, served: str, paths: Collection[str]) -> Gaps:
    """An empty local directory needs no record, and each host may have a copy of the agent's own."""
    missing = sorted(set(paths) - set(map(os.path.normpath, record.list_paths(served))))
    if not missing:
        return {}
    disks = host.disks()
    real = {path: disks.resolve(path) for path in missing if not disks.awaits_automount(path)}
    mounted = [path for path, it in real.items() if disks.is_point(it) or not disks.is_local(it)]
    local = [path for path in real if path not in (*mounted, *needs_agent.OWN_DIRECTORIES)]
    return {
        **dict.fromkeys(mounted, MOUNTS),
        **dict.fromkeys(stores.find_local_data(host, local), needs_layout.LOCAL_DATA),
    }


def _of_stores(host: HostFiles, served: str, paths: Collection[str]) -> Gaps:
    """The note has only those with data on a local disk, and those on a network mount."""
    return dict.fromkeys(_of_directories(host, served, paths), needs_layout.STORES)
