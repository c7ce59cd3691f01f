"""Whether clients are served at the address of a load balancer, or at a floating IP.

``http_check`` asks a server itself, and takes any sign of life. A balancer gives such signs without a server:
it takes connections, ends TLS and redirects. So this check is stricter.
"""

from __future__ import annotations

import contextlib
import logging
import socket
import time
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, replace
from http import HTTPStatus
from urllib.parse import urlsplit

from _cmha.cloudera import http_check
from _cmha.util import http_get, tcp
from _cmha.util.deadline import call_within

log = logging.getLogger(__name__)

_CONNECT_SECONDS = http_check.CONNECT_SECONDS
# With the name's lookup. The patience with a page isn't for a silent name server.
_REACH_SECONDS = 4.0
# For the page of Cloudera's agent, which has no database behind it
_AGENT_SECONDS = 4.0
# Slow pages are asked for less often
_REPEAT_SECONDS = 2
_MOST_REDIRECTS = 3
_PORTS = {"http": 80, "https": 443}
_OF_A_PROXY = (HTTPStatus.BAD_GATEWAY, HTTPStatus.SERVICE_UNAVAILABLE, HTTPStatus.GATEWAY_TIMEOUT)
# Cloudera's defaults beside the address's own: the server's; the agent's and the roles'
USUAL_PORTS = {
    "server": (7180, 7182, 7183),
    "agent": (
        *(5678, 7184, 7185, 7186, 7187, 8083, 8084, 8086, 8087, 8089, 8091, 9000, 9086, 9087, 9091),
        *(9994, 9995, 9996, 9997, 9998, 9999, 10101),
    ),
}


@dataclass(frozen=True)
class Address:
    """Where clients go. ``agent_port`` has to take connections too. A refusal, such as 403, counts as an
    answer unless the address ``must_admit`` this client: some sites keep out all but their users."""

    host: str
    port: int
    role: str
    agent_port: int | None = None
    must_admit: bool = False

    def __str__(self) -> str:
        return f"[{self.host}]:{self.port}" if ":" in self.host else f"{self.host}:{self.port}"


class _FaultError(Exception):
    pass


class _NoReplyError(_FaultError):
    """The other side may speak TLS."""


def fault(address: Address, times: int = 1, seconds: float | None = None) -> str | None:
    """What a client meets there, or ``None`` if all of these ``times`` it has an answer within ``seconds``.
    Without these, a server has as long as its resource agent gives it.

    A balancer without a check sends only some connections to the standby, so one answer says little.
    """
    if seconds is None:
        seconds = http_check.MOST_SECONDS if address.role == "server" else _AGENT_SECONDS
    client = _Client(address, min(seconds, http_check.PATIENCE_SECONDS))
    end = time.monotonic() + _REPEAT_SECONDS
    for answered in range(times):
        found = _find_within(seconds, client.fault_of_page)
        if found:
            return f"{found} for some connections" if answered else found
        if time.monotonic() > end:
            break
    return _find_within(seconds, client.fault_of_agent_port)


def _find_within(seconds: float, find: Callable[[], str | None]) -> str | None:
    """A client whose check breaks is like one that is kept out: another client's answer then counts."""
    try:
        return call_within(seconds, find, "no answer")
    except Exception as error:
        log.warning("cmha's check of the client address failed", exc_info=True)
        return f"internal error in cmha's check ({type(error).__name__})"


def refusal(address: Address) -> str | None:
    """The fault of an address that answers, and doesn't admit this client."""
    found = fault(replace(address, must_admit=True))
    return found if found and not fault(replace(address, must_admit=False)) else None


def open_ports(address: Address, host: str) -> list[int]:
    """The service's ports that take connections on one of its hosts. A balancer takes them whatever is."""
    ports = sorted({*USUAL_PORTS[address.role], address.agent_port or address.port})
    return [port for port, why in _try_ports(host, ports).items() if why is None]


def filtered_ports(address: Address, host: str, ports: Sequence[int]) -> list[int]:
    """Of ``open_ports`` of the other host. A role opens its own minutes after its start."""
    closed = blocked_ports(host, ports, listens=address.role != "agent")
    # who gets through to none may only be no client of this host's
    return closed if len(closed) < len(ports) else []


def blocked_ports(host: str, ports: Sequence[int], listens: bool) -> list[int]:
    """Those that a firewall shuts. A refusal is a firewall's only where the service surely ``listens``."""
    is_passed = (None,) if listens else (None, "connection refused")
    return [port for port, why in _try_ports(host, ports).items() if why not in is_passed]


def _try_ports(host: str, ports: Sequence[int]) -> dict[int, str | None]:
    with ThreadPoolExecutor(max_workers=len(ports) or 1) as pool:
        found = pool.map(lambda port: tcp.why_unreachable(host, port, _CONNECT_SECONDS), ports)
    return dict(zip(ports, found))


class _Client:
    """It opens no connection in between that may fail: that one would take the standby's turn each time."""

    def __init__(self, address: Address, seconds: float) -> None:
        self._address, self._seconds = address, seconds
        self._encrypted_ports: set[int] = set()

    def fault_of_page(self) -> str | None:
        is_server = self._address.role == "server"
        try:
            status = self._follow("/cmf/login" if is_server else "/")
        except _FaultError as error:
            return str(error)
        # 404: something else than Cloudera Manager answers
        is_no_page = status >= HTTPStatus.INTERNAL_SERVER_ERROR or status == HTTPStatus.NOT_FOUND
        is_wrong = is_no_page if is_server else status in _OF_A_PROXY
        if is_wrong:
            return f"HTTP status {status}"
        # cmha's own many questions may run into a balancer's rate limit
        is_refusal = status >= HTTPStatus.BAD_REQUEST and status != HTTPStatus.TOO_MANY_REQUESTS
        if is_refusal and self._address.must_admit:
            return f"HTTP status {status} instead of the login page"
        return None

    def fault_of_agent_port(self) -> str | None:
        port = self._address.agent_port
        try:
            if port:
                _connect(self._address.host, port, self._seconds).close()
        except _FaultError as error:
            return f"{error} on port {port}, which the agents use"
        return None

    def _follow(self, path: str) -> int:
        """The last status. Only this host is asked, whichever a redirect names."""
        port = self._address.port
        status, location = self._ask(port, path)
        for _ in range(_MOST_REDIRECTS):
            target = _next_port(self._address.host, location) if status // 100 == 3 else None
            if target is None or target == port:
                break
            port = target
            try:
                status, location = self._ask(port, path)
            except _FaultError as error:
                raise _FaultError(f"{error} on port {port}, the target of a redirect") from None
        return status

    def _ask(self, port: int, path: str) -> tuple[int, str]:
        request = (self._address.host, port, path, self._seconds)
        if port not in self._encrypted_ports:
            with contextlib.suppress(_NoReplyError):
                reply = _get(*request, is_encrypted=False)
                # nginx and Apache say that to plain HTTP on a port for TLS
                if reply[0] != HTTPStatus.BAD_REQUEST:
                    return reply
        self._encrypted_ports.add(port)
        return _get(*request, is_encrypted=True)


def _next_port(host: str, location: str) -> int | None:
    """Of a redirect to the server's own page; a login service has other paths."""
    try:
        url = urlsplit(location)
        is_own_page = url.path in ("", "/") or url.path.startswith("/cmf")
        usual = _PORTS.get(url.scheme) if url.hostname == host.lower() else None
        return (url.port or usual) if is_own_page else None
    except ValueError:
        return None


def _get(host: str, port: int, path: str, seconds: float, is_encrypted: bool) -> tuple[int, str]:
    try:
        return http_get.get(_connect(host, port, seconds), host, port, path, is_encrypted)
    except socket.timeout:
        raise _FaultError("no answer") from None
    except http_get.NoReplyError:
        raise _NoReplyError("connection closed without an answer") from None


def _connect(host: str, port: int, seconds: float) -> socket.socket:
    def connect() -> socket.socket:
        return socket.create_connection((host, port), min(seconds, _CONNECT_SECONDS))

    try:
        connected = call_within(_REACH_SECONDS, connect, None)
    except (socket.gaierror, UnicodeError):
        raise _FaultError("the name doesn't resolve") from None
    except OSError as error:
        raise _FaultError((error.strerror or "no connection").lower()) from None
    if connected is None:
        raise _FaultError("no answer")
    connected.settimeout(seconds)
    return connected
