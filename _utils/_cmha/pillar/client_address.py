"""A pair's ``client_address``: its load balancer, or its floating IP."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

from _cmha.cloudera import http_check
from _cmha.pillar import validators
from _cmha.util.errors import SiteError, described

_AGENTS_OWN_PORT = 9000
_WITH_PORT = re.compile(r"(?:\[(?P<ipv6>[^]]+)\]|(?P<name>[^:]+))(?::(?P<port>[0-9]{1,5}))?")


def check(value: Any, path: str) -> str:
    """The rule of the key."""
    if isinstance(value, str) and re.search("[/@]", value):  # a URL may hold a password
        raise SiteError(path, "must not be a URL or a network", advice="write NAME or NAME:PORT")
    host, port = _split(value) if isinstance(value, str) else (None, None)
    try:
        validators.host(host, path)
    except SiteError:
        raise SiteError(
            path,
            f"is {described(value)}, but must be a host name or an IP address that other hosts can reach, "
            "such as cms.example.com or 192.0.2.10:443",
        ) from None
    if port is not None and not 0 < port < 2**16:
        raise SiteError(path, f"has the port {port}, but the port must be from 1 to 65535")
    return str(value)


def of_pair(said: str, pair: Mapping[str, Any], site: Mapping[str, Any]) -> dict[str, Any]:
    """The fields of a ``client_check.Address``, by a pair's settings and the site's checked pillar."""
    host, port = _split(said)
    agent_port = None
    # an address with a port of its own may be for people alone
    if pair["role"] == "server" and port in (None, pair["port"]):
        agent_port = http_check.agent_port(site, pair["nodes"][0]["id"], pair["port"])
    return {
        "host": host,
        "port": port or pair["port"] or _AGENTS_OWN_PORT,
        "role": pair["role"],
        "agent_port": agent_port,
    }


def _split(value: str) -> tuple[str, int | None]:
    found = _WITH_PORT.fullmatch(value)
    if not found:  # of IPv6, without brackets
        return value, None
    return found["ipv6"] or found["name"], int(found["port"]) if found["port"] else None
