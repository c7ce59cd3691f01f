"""Whether Cloudera Manager Server serves people and agents.

``/`` is a fixed page with no database behind it, and with TLS the first port only redirects. So the check
asks for the login page. The resource agent (``cmha/files/server.jinja``) has to do the same without Salt;
both pass the cases of ``test/support/login_pages.py``.
"""

from __future__ import annotations

import re
import socket
from dataclasses import dataclass
from typing import Any

from _cmha.util import http_get
from _cmha.util.deadline import call_within
from _cmha.util.shortage import raise_if_shortage

# For one request, as ``patience`` of the resource agent. A page that comes by then is slow at worst.
PATIENCE_SECONDS = 20
# For one check: a redirect and a refused name each cost a request more
MOST_SECONDS = 3 * PATIENCE_SECONDS
# Another host that takes no connection by then is off, or behind a firewall
CONNECT_SECONDS = 1.5
_NAME_SECONDS = 2
_AGENT_PORT_SECONDS = 1
_OWN_ADDRESS = "127.0.0.1"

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
        said = int(pillar["agent_port"])
        pairs = pillar["pairs"].values()
        is_server = any(pair["role"] == "server" and minion_id in pair["nodes"] for pair in pairs)
        return (said or None) if is_server and 0 <= said < 2**16 else usual
    except (AttributeError, KeyError, OverflowError, TypeError, ValueError):
        return usual


def fault(address: str, port: int, agents: int | None, seconds: float) -> Fault | None:
    """What is wrong with the server at this address, or ``None``. Takes no more than these seconds.
    A check that breaks raises its exception, which says nothing of the server."""
    patience = min(seconds, PATIENCE_SECONDS)
    return call_within(seconds, lambda: _fault(address, port, agents, patience), Fault())


def _fault(address: str, port: int, agents: int | None, seconds: float) -> Fault | None:
    found = _fault_of_page(address, port, seconds)
    if not found and agents and _is_closed(address, agents):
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
    except (OSError, OverflowError) as error:
        raise_if_shortage(error)
        return Fault()
    return None


def _ask(address: str, port: int, schemes: list[str], path: str, seconds: float) -> http_get.Reply:
    def by_name(name: str) -> http_get.Reply:
        for scheme in schemes:
            connected = _connect(address, port, seconds)
            try:
                return http_get.get(connected, name, port, path, scheme == "https")
            except http_get.HungUpAfterTlsError:
                return http_get.REFUSAL
            except http_get.NoReplyError:
                continue
        raise http_get.NoReplyError

    def in_time(name: str) -> http_get.Reply:
        reply = call_within(seconds, lambda: by_name(name), None)
        if reply is None:
            raise socket.timeout
        return reply

    reply = in_time(address)
    if reply.status == 403:  # newer servers say so to a name that they don't know, however they are
        return in_time(_name_of(address, min(seconds / 4, _NAME_SECONDS)))
    return reply


def _connect(address: str, port: int, seconds: float) -> socket.socket:
    limit = seconds if address == _OWN_ADDRESS else min(seconds, CONNECT_SECONDS)
    connected = socket.create_connection((address, port), limit)
    connected.settimeout(seconds)
    return connected


def _name_of(address: str, seconds: float) -> str:
    own = socket.gethostname()
    if address == _OWN_ADDRESS:
        return call_within(seconds, lambda: socket.getfqdn(own), own)
    return call_within(seconds, lambda: socket.getfqdn(address), own)


def _is_closed(address: str, port: int) -> bool:
    try:
        socket.create_connection((address, port), _AGENT_PORT_SECONDS).close()
    except socket.timeout:
        return False  # the queue of a busy server is full
    except OSError as error:
        raise_if_shortage(error)
        return True
    return False
