"""Whether Cloudera Manager Server serves people and agents.

``/`` is a fixed page with no database behind it, and with TLS the first port only redirects. So the check
asks for the login page. The resource agent (``cmha/files/server.jinja``) has to do the same without Salt.
"""

from __future__ import annotations

import re
import socket
from dataclasses import dataclass
from typing import Any

from _cmha.util import http_get
from _cmha.util.deadline import call_within

_LOGIN = "/cmf/login"
_USUAL_PORTS = (7180, 7183)
_USUAL_AGENT_PORT = 7182
# The server's own page: a login service has other paths, and a load balancer's usual ports aren't written
_REDIRECT = re.compile(r"(?P<scheme>https?)://[^/?]+:(?P<port>[0-9]+)(/|/cmf([/?;].*)?)?")


@dataclass(frozen=True)
class Fault:
    """Why a server doesn't answer."""

    # what its first port doesn't show
    detail: str | None = None
    # a server that starts looks the same
    may_be_starting: bool = False


def agent_port(pillar: Any, minion_id: str, port: int) -> int | None:
    """The port for the agents' heartbeats beside this one, by the pillar ``cmha``, which isn't checked yet.

    Who has moved the page's port may have moved this one too: then only pillar knows it.
    """
    usual = _USUAL_AGENT_PORT if port in _USUAL_PORTS else None
    try:
        said = pillar["agent_port"]
        pairs = pillar["pairs"].values()
        is_server = any(pair["role"] == "server" and minion_id in pair["nodes"] for pair in pairs)
        return (int(said) or None) if is_server else usual
    except (AttributeError, KeyError, TypeError, ValueError):
        return usual


def fault(address: str, port: int, agents: int | None, seconds: float) -> Fault | None:
    """What is wrong with the server at this address, or ``None``. Takes no more than these seconds."""
    return call_within(seconds, lambda: _fault(address, port, agents, seconds), Fault())


def _fault(address: str, port: int, agents: int | None, seconds: float) -> Fault | None:
    found = _fault_of_page(address, port, seconds)
    if not found and agents and not _takes_connections(address, agents, seconds):
        return Fault(f"port {agents}, for the agents, is closed")
    return found


def _fault_of_page(address: str, port: int, seconds: float) -> Fault | None:
    asked, schemes = port, ["http", "https"]
    try:
        reply = _ask(address, asked, schemes, _LOGIN, seconds)
        target = _REDIRECT.fullmatch(reply.location) if reply.status // 100 == 3 else None
        if target and int(target["port"]) != port:
            asked, schemes = int(target["port"]), [target["scheme"]]
            reply = _ask(address, asked, schemes, _LOGIN, seconds)
        if reply.status >= 500:
            if _ask(address, asked, schemes, "/", seconds).status >= 500:
                return Fault(may_be_starting=True)
            return Fault(f"its login page has the status {reply.status}")
    except ConnectionRefusedError:
        if asked == port:
            return Fault(may_be_starting=True)
        return Fault(f"it redirects to port {asked}, which is closed")
    except (OSError, OverflowError):
        return Fault()
    return None


def _ask(address: str, port: int, schemes: list[str], path: str, seconds: float) -> http_get.Reply:
    def by_name(name: str) -> http_get.Reply:
        for scheme in schemes:
            connected = socket.create_connection((address, port), seconds)
            try:
                return http_get.get(connected, name, port, path, scheme == "https")
            except http_get.HungUpAfterTlsError:
                return http_get.REFUSAL
            except http_get.NoReplyError:
                continue
        raise http_get.NoReplyError

    reply = by_name(address)
    # newer servers say that to a name that they don't know, however they are
    return by_name(_name_of(address, seconds / 4)) if reply.status == 403 else reply


def _name_of(address: str, seconds: float) -> str:
    own = socket.gethostname()
    if address == "127.0.0.1":
        return call_within(seconds, lambda: socket.getfqdn(own), own)
    return call_within(seconds, lambda: socket.getfqdn(address), own)


def _takes_connections(address: str, port: int, seconds: float) -> bool:
    try:
        socket.create_connection((address, port), seconds).close()
    except OSError:
        return False
    return True
