"""
Which database a JDBC URL names. Nothing else of the URL is kept: it may hold a password.

Sources: the manuals of Connector/J, pgJDBC and Oracle's thin driver.
"""

from __future__ import annotations

import re
from typing import NamedTuple

DEFAULT_PORTS = {"mysql": "3306", "postgresql": "5432", "oracle": "1521"}

_URL = re.compile(r"jdbc:(?:aws-wrapper:)?(\w+):(.*)", re.DOTALL | re.IGNORECASE)
_SERVER = re.compile(r"(?:[\w.-]+|\[[0-9A-Fa-f:.]+\])(?::[0-9]+)?")
_NAME = re.compile(r"[\w$#%.+ -]*")
_WITH_SID = re.compile(r"(?://)?([^/]+:[0-9]+):([^:/]+)")
_SERVICE = re.compile(r"\(\s*(?:SERVICE_NAME|SID)\s*=\s*([^()\s]+)", re.IGNORECASE)
_ADDRESS = re.compile(r"ADDRESS\s*=\s*((?:\([^()]*\)\s*)+)|(\([^()]*\))(?=,|$)", re.IGNORECASE)


class Database(NamedTuple):
    """Without ``servers``, the URL doesn't tell where it is: it has an alias, or an unknown form."""

    type: str
    servers: list[str]
    name: str


def parse(url: str) -> Database:
    """A server is ``HOST`` or ``HOST:PORT``."""
    found = _URL.fullmatch(url.strip())
    if not found:
        return Database("", [], "")
    kind = type_of(found[1])
    servers, name = _of_oracle(found[2]) if kind == "oracle" else _of_others(found[2])
    if not all(map(_SERVER.fullmatch, servers)) or not _NAME.fullmatch(name):
        return Database(kind, [], "")
    return Database(kind, servers, name)


def servers_of(hosts: str) -> list[str]:
    """Of ``db.host``, which becomes the hosts of a URL."""
    if "=" in hosts:
        return _addresses(hosts)
    return [each.strip() for each in hosts.partition("/")[0].split(",")]


def type_of(word: str) -> str:
    """One word for the databases that speak one protocol."""
    return {"mariadb": "mysql"}.get(word.lower(), word.lower())


def _of_others(rest: str) -> tuple[list[str], str]:
    before, slashes, place = re.split(r"[?;]", rest)[0].partition("//")
    if not slashes:  # jdbc:postgresql:NAME
        return ["localhost"], before.strip("/ ")
    hosts, _, name = place.rpartition("@")[2].partition("/")
    servers = _addresses(hosts) or [_or_localhost(each.strip()) for each in hosts.split(",")]
    return servers, name.strip()


def _or_localhost(server: str) -> str:
    return server if server.partition(":")[0] else f"localhost{server}"


def _of_oracle(rest: str) -> tuple[list[str], str]:
    # a password with an @ in it stands in quotes
    place = re.sub(r'"[^"]*"', "", rest).split("?")[0].rpartition("@")[2].strip()
    if place.startswith("("):
        service = _SERVICE.search(place)
        return _addresses(place), service[1] if service else ""
    with_sid = _WITH_SID.fullmatch(place)
    if with_sid:
        return [with_sid[1]], with_sid[2]
    if not re.search("[:/]", place):  # of tnsnames.ora
        return [], place
    hosts, _, name = re.sub(r"^(?i:tcps?:)?(//)?", "", place).partition("/")
    servers, port = [], ""
    # a port is that of the hosts before it, too
    for server in map(str.strip, reversed(re.split("[,;]", hosts))):
        own = re.search(r":[0-9]{1,5}$", server)
        port = own[0] if own else port
        servers.append(server if own else server + port)
    return servers[::-1], re.split("[:/]", name)[0]


def _addresses(text: str) -> list[str]:
    """Of ``ADDRESS=(HOST=H)(PORT=P)``, and of MySQL's ``(host=H,port=P)``."""
    servers = []
    for address in _ADDRESS.finditer(text):
        pairs = re.findall(r"\b(\w+)\s*=\s*([^(),\s]+)", address[1] or address[2])
        values = {key.lower(): value for key, value in pairs}
        if "host" in values:
            host = values["host"].strip("[]")
            host = f"[{host}]" if ":" in host else host
            servers.append(f"{host}:{values['port']}" if "port" in values else host)
    return servers
