"""
Whether the running server uses another database than ``db.properties`` names now.

The server reads that file once, at its start. So the file is noted while it is older than the process.
Without such a note, the server's connections show at least the address of its database. They also show
that the file is unchanged, and its name leads elsewhere by now.
"""

from __future__ import annotations

import contextlib
import ipaddress
import os
from pathlib import Path
from typing import Any, TypedDict, cast

from _cmha.cloudera import database, jdbc, needs_server, running
from _cmha.cloudera.host_files import HostFiles
from _cmha.util import ip_addresses, tcp, versioned_json
from _cmha.util.host_facts import Database, DatabaseChange, MovedName

# An address and a port. All of this host's own addresses are one.
Endpoint = tuple[str, int]

_NOTE = "/var/run/cmha-database.json"
_NAME_NOTE = "/var/run/cmha-database-name.json"
_VERSION = 1
_THIS_HOST = "this host"
# With that of Cloudera's embedded PostgreSQL
_USUAL_PORTS = frozenset((*map(int, jdbc.DEFAULT_PORTS.values()), 7432))
# A name server may give one of a name's addresses at a time, by turns
_LOOKUPS = 3
# One return to an address in use may be a move that somebody has taken back
_RETURNS_OF_A_CHANGING_NAME = 2


class _NameNote(TypedDict):
    """Where the database's name has led while one process of the server has run."""

    of: list[Any]  # the process's pid and ticks, and the servers that the file names
    reached: list[list[Any]]  # the endpoints in use to which the name has led
    left: list[list[Any]]  # those of them to which it didn't lead at the last look
    returns: int  # how often it has come back to one that it had left


def note(host: HostFiles) -> None:
    """Note the running server's database, while the file still shows it."""
    noted = versioned_json.load(_path(host), _VERSION)
    if running.is_still_running(host, noted.get("process")):
        return
    if server := running.find_server(host):
        _find_at_start(host, server)


def find_change(host: HostFiles) -> DatabaseChange | None:
    """By the file. ``None`` also where nobody can tell. Names are resolved, which may hang."""
    found = _find_server_and_database(host)
    if not found:
        return None
    server, named = found
    at_start = _find_at_start(host, server)
    if at_start and (change := _find_change_of_schema(host, at_start, named)):
        return change
    if at_start == named:
        return None
    if at_start and not database.may_have_same_name(at_start, named):
        return {"used": _describe(at_start), "named": _describe(named)}
    if _load_name(host, server, named)["reached"]:  # if it leads elsewhere now, DNS has changed
        return None
    connections = running.list_connections(host, server.pid)
    if at_start:
        used = _describe(at_start) if _are_two_servers(at_start, named, connections) else None
    else:
        others = _list_others(named, _resolve(named), connections)
        used = f"at {_tell(others[0])}" if others and _has_one_address(named) else None
    return {"used": used, "named": _describe(named)} if used else None


def find_moved_name(host: HostFiles) -> MovedName | None:
    """By DNS: the server is connected to an address to which the database's name doesn't lead any more."""
    found = _find_server_and_database(host)
    if not found:
        return None
    server, named = found
    names = [name for name in database.places(named) if not ip_addresses.is_address(name)]
    now = _resolve(named) if names else set()
    if not now:
        return None
    connections = running.list_connections(host, server.pid)
    noted = _note_name(host, server, named, now, _normalize(connections))
    # a pool that has renewed some of its connections uses both addresses
    left = _to_set(noted["left"])
    used = sorted({each for each in connections if _normalize([each]) <= left})
    used = used or _list_others(named, now, connections)
    if not used or noted["returns"] >= _RETURNS_OF_A_CHANGING_NAME:
        return None
    if any(answer != now for answer in _resolve_repeatedly(named)):
        return None
    return {
        "name": " or ".join(names),
        "used": [_tell(each) for each in used],
        "named": [_tell(each) for each in sorted(now)],
        "has_one_address": _has_one_address(named),
    }


def _find_server_and_database(host: HostFiles) -> tuple[running.Server, Database] | None:
    named = needs_server.read_database(host)
    server = running.find_server(host) if named and not named.get("unprepared") else None
    return (server, named) if server and named else None


def _find_change_of_schema(
    host: HostFiles, at_start: Database, named: Database
) -> DatabaseChange | None:
    used = versioned_json.load(_path(host), _VERSION).get("schema")
    schema = needs_server.read_oracle_schema(host)
    if not used or not schema or used == schema:
        return None
    return {"used": f"{used} at {at_start['host']}", "named": f"{schema} at {named['host']}"}


def _find_at_start(host: HostFiles, server: running.Server) -> Database | None:
    noted = versioned_json.load(_path(host), _VERSION)
    process = [server.pid, server.ticks]
    if noted.get("process") == process:
        return noted.get("database")
    # the file first: a change that comes in between then shows in its time
    named, schema = needs_server.read_database(host), needs_server.read_oracle_schema(host)
    at_start = named if _find_last_change(host) < server.began else None
    noted = {"process": process, "database": at_start}
    if at_start and schema:
        noted["schema"] = schema
    with contextlib.suppress(OSError):
        versioned_json.save(_path(host), _VERSION, noted)
    return at_start


def _find_last_change(host: HostFiles) -> float:
    """A copy may keep an old time of modification, and the file may be a link."""
    path = host.root + needs_server.PROPERTIES
    try:
        return max(os.stat(path).st_ctime, os.lstat(path).st_ctime)
    except OSError:
        return float("inf")


def _load_name(host: HostFiles, server: running.Server, named: Database) -> _NameNote:
    """Empty for another process, or another name."""
    noted = versioned_json.load(Path(host.root + _NAME_NOTE), _VERSION)
    of = [server.pid, server.ticks, named.get("servers", [named["host"]])]
    if noted.keys() >= _NameNote.__annotations__.keys() and noted["of"] == of:
        return cast(_NameNote, noted)
    return {"of": of, "reached": [], "left": [], "returns": 0}


def _note_name(
    host: HostFiles,
    server: running.Server,
    named: Database,
    now: set[Endpoint],
    used: set[Endpoint],
) -> _NameNote:
    before = _load_name(host, server, named)
    reached = (_to_set(before["reached"]) | now) & used or _to_set(before["reached"])
    has_returned = bool(_to_set(before["left"]) & now)
    noted: _NameNote = {
        "of": before["of"],
        "reached": [list(each) for each in sorted(reached)],
        "left": [list(each) for each in sorted(reached - now)],
        "returns": before["returns"] + 1 if has_returned else before["returns"],
    }
    if noted != before:
        with contextlib.suppress(OSError):
            versioned_json.save(Path(host.root + _NAME_NOTE), _VERSION, dict(noted))
    return noted


def _to_set(noted: list[list[Any]]) -> set[Endpoint]:
    return {(address, port) for address, port in noted}


def _are_two_servers(at_start: Database, named: Database, connections: list[Endpoint]) -> bool:
    if needs_server.list_servers(at_start) == needs_server.list_servers(named):
        return False
    new = set[Endpoint]().union(*_resolve_repeatedly(named))
    # connections count more than the old name, which may be gone from DNS, or lead to the copy by now
    if _list_others(named, new, connections):
        return True
    old = _resolve(at_start)
    return bool(old and new) and not new & (old | _normalize(connections))


def _list_others(
    named: Database, new: set[Endpoint], connections: list[Endpoint]
) -> list[Endpoint]:
    """The connections to a database's port, if the server has none to ``new``, where ``named`` leads."""
    if named.get("type") == "oracle":  # its listeners send clients on to other addresses
        return []
    if not new or new & _normalize(connections):
        return []
    ports = _USUAL_PORTS | {port for _, port in new}
    return sorted({(address, port) for address, port in connections if port in ports})


def _has_one_address(named: Database) -> bool:
    """Of each family, and always the same. Else a connection to another one proves no change."""
    for name in database.places(named):
        addresses = {each for _ in range(_LOOKUPS) for each in tcp.resolve(name)}
        if len(addresses) > len(set(map(ip_addresses.family, addresses))):
            return False
    return True


def _resolve_repeatedly(named: Database) -> list[set[Endpoint]]:
    return [_resolve(named) for _ in range(_LOOKUPS)]


def _tell(endpoint: Endpoint) -> str:
    address, port = endpoint
    if address == _THIS_HOST:
        return f"port {port} of that host"
    return f"[{address}]:{port}" if ":" in address else f"{address}:{port}"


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
