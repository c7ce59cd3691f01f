"""
Whether the running server uses another database than ``db.properties`` names now.

The server reads that file once, at its start. So the file is noted while it is older than the process.
Without such a note, the server's connections show at least the address of its database.
"""

from __future__ import annotations

import contextlib
import ipaddress
import os
from pathlib import Path

from _cmha.cloudera import database, jdbc, needs_server, running
from _cmha.cloudera.host_files import HostFiles
from _cmha.util import tcp, versioned_json
from _cmha.util.host_facts import Database, DatabaseChange

# An address and a port. All of this host's own addresses are one.
Endpoint = tuple[str, int]

_NOTE = "/var/run/cmha-database.json"
_VERSION = 1
_THIS_HOST = "this host"
# With that of Cloudera's embedded PostgreSQL
_USUAL_PORTS = frozenset((*map(int, jdbc.DEFAULT_PORTS.values()), 7432))


def note(host: HostFiles) -> None:
    """Note the running server's database, while the file still shows it."""
    noted = versioned_json.load(_path(host), _VERSION)
    if running.is_still_running(host, noted.get("process")):
        return
    if server := running.find_server(host):
        _find_at_start(host, server)


def find_change(host: HostFiles) -> DatabaseChange | None:
    """``None`` also where nobody can tell. Names are resolved, which may hang."""
    named = needs_server.read_database(host)
    server = running.find_server(host) if named and not named.get("unprepared") else None
    if not server or not named:
        return None
    at_start = _find_at_start(host, server)
    if at_start == named:
        return None
    connections = running.list_connections(host, server.pid)
    if at_start:
        used = _describe(at_start) if _are_two(at_start, named, connections) else None
    else:
        used = _find_other_address(named, connections)
    return {"used": used, "named": _describe(named)} if used else None


def _find_at_start(host: HostFiles, server: running.Server) -> Database | None:
    noted = versioned_json.load(_path(host), _VERSION)
    process = [server.pid, server.ticks]
    if noted.get("process") == process:
        return noted.get("database")
    # the file first: a change that comes in between then shows in its time
    named = needs_server.read_database(host)
    at_start = named if _find_last_change(host) < server.began else None
    with contextlib.suppress(OSError):
        versioned_json.save(_path(host), _VERSION, {"process": process, "database": at_start})
    return at_start


def _find_last_change(host: HostFiles) -> float:
    """A copy may keep an old time of modification, and the file may be a link."""
    path = host.root + needs_server.PROPERTIES
    try:
        return max(os.stat(path).st_ctime, os.lstat(path).st_ctime)
    except OSError:
        return float("inf")


def _are_two(at_start: Database, named: Database, connections: list[Endpoint]) -> bool:
    if not database.may_have_same_name(at_start, named):
        return True
    # connections count more than the old name, which may be gone from DNS, or lead to the copy by now
    if _find_other_address(named, connections):
        return True
    old, new = _resolve(at_start), _resolve(named)
    return bool(old and new) and not new & (old | _normalize(connections))


def _find_other_address(named: Database, connections: list[Endpoint]) -> str | None:
    """A connection to a database's port, if the server has none to the database that is ``named``."""
    if named.get("type") == "oracle":  # its listeners send clients on to other addresses
        return None
    new = _resolve(named)
    if not new or new & _normalize(connections):
        return None
    ports = _USUAL_PORTS | {port for _, port in new}
    for address, port in sorted(connections):
        if port in ports:
            return f"at [{address}]:{port}" if ":" in address else f"at {address}:{port}"
    return None


def _resolve(named: Database) -> set[Endpoint]:
    servers = needs_server.list_servers(named)
    return _normalize(
        [(address, int(port)) for name, port in servers if port for address in tcp.resolve(name)]
    )


def _normalize(endpoints: list[Endpoint]) -> set[Endpoint]:
    def name(address: str) -> str:
        return _THIS_HOST if tcp.can_listen(address) else str(ipaddress.ip_address(address))

    return {(name(address), port) for address, port in set(endpoints)}


def _describe(named: Database) -> str:
    return f"{named['name']} at {named['host']}"


def _path(host: HostFiles) -> Path:
    return Path(host.root + _NOTE)
