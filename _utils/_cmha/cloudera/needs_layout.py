"""
What cmha discovers of how a site has laid Cloudera Manager out on a host. ``checks/layout.py`` judges it.

``faults_of_stores.py`` judges the data that a move would leave behind. A look that is late says nothing.
"""

from __future__ import annotations

import itertools
import os
from collections.abc import Callable, Collection
from dataclasses import dataclass
from functools import partial
from typing import Any

from _cmha.cloudera import needs_agent, role_settings, roles, running, server_names, stores
from _cmha.cloudera.host_files import HostFiles
from _cmha.util.deadline import call_all_within
from _cmha.util.host_facts import Layout, RoleLayout, Store, Tie

# The words for pillar's preflight:skip
STORES, LOCAL_DATA, SERVER_NAME = "stores", "local data", "server name"
STRAY_ROLES, PARCELS = "stray roles", "parcels"
ONLY_WARN = (SERVER_NAME, STRAY_ROLES, PARCELS)
ITEMS = (STORES, LOCAL_DATA, *ONLY_WARN)

PARCEL_REPOSITORY = "/opt/cloudera/parcel-repo"
_MOST_ENTRIES = 1000
# Activity Monitor has a cmon.conf too, and its data in a database
_WITH_NAMED_STORE = ("HOSTMONITOR", "SERVICEMONITOR")
# Cloudera's guide doesn't share it, and no lock is known there
_OF_TELEMETRY = "/var/lib/cloudera-scm-telemetrypublisher"


@dataclass(frozen=True)
class Site:
    """What pillar says: the pair's ``shared_directories``, the site's servers, and this host's minion id."""

    directories: Collection[str] = ()
    servers: server_names.Servers | None = None
    here: str | None = None


def gather(
    host: HostFiles,
    role: str,
    directories: Collection[str],
    *,
    site: Site | None,
    skipped: Collection[str],
    seconds: float,
) -> Layout | None:
    if site is None or set(ITEMS) <= set(skipped):
        return None
    servers = None if SERVER_NAME in skipped else site.servers
    for_lookups = seconds / 3
    looks: dict[str, Callable[[], Any]] = {}
    if role == "server" and STRAY_ROLES not in skipped:
        looks["roles"] = partial(_list_roles, host)
    if role == "server" and PARCELS not in skipped:
        looks["parcels"] = partial(_list_parcels, host)
    if role == "agent" and not {STORES, LOCAL_DATA, SERVER_NAME} <= set(skipped):
        looks["roles"] = partial(_inspect_roles, host, servers, for_lookups)
    if LOCAL_DATA not in skipped:
        # copies of the agent's own directories do: their settings and their uuid are compared
        with_data = [each for each in directories if each not in needs_agent.OWN_DIRECTORIES]
        looks["data"] = partial(stores.find_local_data, host, with_data)
    if servers:
        here = site.here if role == "server" else None
        looks["agent"] = partial(_find_tie_of_agent, host, servers, for_lookups, here)
    found = call_all_within(seconds, looks)
    return {
        "roles": found.get("roles") or {},
        "local_data": found.get("data") or {},
        "agent_tie": found.get("agent"),
        "parcels": found.get("parcels"),
    }


def find_stores(host: HostFiles) -> dict[str, list[Store]]:
    """By each role that runs."""
    return {role: its["stores"] for role, its in _inspect_roles(host, None, 0).items()}


def _list_parcels(host: HostFiles) -> list[str] | None:
    """``None`` where nobody can tell."""
    if host.disks().awaits_automount(PARCEL_REPOSITORY):
        return None
    try:
        with os.scandir(host.root + PARCEL_REPOSITORY) as entries:
            names = [each.name for each in itertools.islice(entries, _MOST_ENTRIES + 1)]
    except FileNotFoundError:
        return []
    except OSError:
        return None
    if len(names) > _MOST_ENTRIES:
        return None
    return sorted(name for name in names if name.endswith(".parcel") and name.isprintable())


def _list_roles(host: HostFiles) -> dict[str, RoleLayout]:
    return {role: {"stores": [], "tie": None} for role in roles.find_ages(f"{host.root}/proc")}


def _inspect_roles(
    host: HostFiles, servers: server_names.Servers | None, seconds: float
) -> dict[str, RoleLayout]:
    """By their processes: the agent keeps the directories of earlier ones, with settings that are over."""
    processes = sorted(roles.find_processes(f"{host.root}/proc"), key=lambda each: each.age)
    ties: dict[str, Tie | None] = {}
    found: dict[str, RoleLayout] = {}
    for role in {each.role for each in processes}:
        its = [each for each in processes if each.role == role]
        store, server = role_settings.read(host, its[0].directory)
        if servers and server and server not in ties:
            ties[server] = server_names.find_tie(server, servers, seconds)
        named = [store] if store and role in _WITH_NAMED_STORE else []
        if role == "TELEMETRYPUBLISHER":
            named += stores.find_local_data(host, [_OF_TELEMETRY])
        own = stores.find(host, named, [each.path for each in its])
        local = stores.find_local_data(host, {each["path"] for each in own} - {_OF_TELEMETRY})
        found[role] = {
            "stores": [
                {**each, "is_local": True} if each["path"] in local else each for each in own
            ],
            "tie": ties.get(server or ""),
        }
    return found


def _find_tie_of_agent(
    host: HostFiles, servers: server_names.Servers, seconds: float, here: str | None
) -> Tie | None:
    if needs_agent.would_mount_disk(host):
        return None
    general = needs_agent.read_section(host, "General")
    if general is None:
        return None
    name, _ = needs_agent.find_server(general)
    # the package's own config.ini, of an agent that nobody uses
    if name == "localhost" and not any(running.find_processes(host, "agent")):
        return None
    return server_names.find_tie(name, servers, seconds, here)
