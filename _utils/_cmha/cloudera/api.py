"""
What Cloudera Manager's API says of the Management Service. It only reads.

The login goes to the one URL: http.client follows no redirect and knows no proxy. Of the roles
only single words are passed on, since what a host returns stays in the job cache.
"""

from __future__ import annotations

import base64
import contextlib
import datetime
import email.utils
import functools
import http.client
import json
import re
import ssl
import urllib.parse
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any, TypeVar

from _cmha.cloudera import needs_agent
from _cmha.cloudera.host_files import HostFiles
from _cmha.util import refused_logins, tls_handshake
from _cmha.util.deadline import call_within
from _cmha.util.host_facts import ApiAnswer, ApiRole

_HOST = HostFiles()
_MOST_BYTES, _PIECE_BYTES = 2**20, 2**16
_WORD = re.compile(r"[A-Z][A-Z0-9_]{0,79}")
_ORIGIN = re.compile(r"https?://[\w.\[\]:-]{1,260}(?=/|$)", re.ASCII)
_NOT_THE_API = "returns a response that isn't from Cloudera Manager; check api:url in pillar"
# So does a balancer that has no server yet, or that gives one up
_HANGS_UP = "doesn't answer (the connection was closed)"

_Value = TypeVar("_Value")


@dataclass(frozen=True)
class Login:
    url: str
    username: str
    password: str = field(repr=False)
    ca_file: str | None = None

    @property
    def has_tls(self) -> bool:
        return self.url.lower().startswith("https:")


class Fault(Exception):
    """What is wrong with the API, as the rest of a sentence about it."""

    def describe(self, login: Login) -> str:
        return f"Cloudera Manager's API at {login.url} {self}"


class PassingFault(Fault):
    """To ask again may help, and locks no account."""


class RefusedLogin(Fault):
    """To ask again may lock the account."""


class NotFound(PassingFault):
    """The status 404."""


def account_of(login: Login) -> refused_logins.Account:
    sent = (login.url, login.username, login.password)
    return refused_logins.Account("api", sent, refused_logins.is_backing_off())


def attempt(read: Callable[[], _Value]) -> _Value | Fault:
    """What ``read`` makes of the API's answers, or why nothing."""
    try:
        return read()
    except Fault as fault:
        return fault
    except (ValueError, LookupError, TypeError, AttributeError, RecursionError, OverflowError):
        return Fault(_NOT_THE_API)


def ask(login: Login, seconds: float) -> ApiAnswer:
    """Takes no more than these seconds."""

    def unknown(why: Fault) -> ApiAnswer:
        fault = why.describe(login)
        may_pass = isinstance(why, PassingFault)
        return {"fault": fault, "may_pass": may_pass, "roles": [], "silent_seconds": None}

    account = account_of(login)
    if refusal := account.recall_refusal():
        return unknown(Fault(refusal.text))
    late = unknown(PassingFault(f"doesn't answer within {seconds:g} s"))

    def answer() -> ApiAnswer:
        found = attempt(lambda: _ask(Client(login, seconds + 1)))
        if isinstance(found, RefusedLogin):
            account.note_refusal(str(found))
        if isinstance(found, Fault):
            return unknown(found)
        account.note_success()
        return found

    return call_within(seconds, answer, late)


def _ask(client: Client) -> ApiAnswer:
    version = client.find_version()
    roles = json.loads(client.get(f"/api/{version}/cm/service/roles")[0]).get("items", [])
    # some roles may be on a host outside the pair
    own_id = _HOST.settings(f"{needs_agent.find_lib_dir(_HOST)}/uuid").strip()
    roles = [each for each in roles if each["hostRef"]["hostId"] == own_id] or roles
    ages = []
    for host_id in {each["hostRef"]["hostId"] for each in roles}:
        path = f"/api/{version}/hosts/{urllib.parse.quote(host_id, safe='')}?view=full"
        body, now = client.get(path)
        ages.append(age(json.loads(body).get("lastHeartbeat"), now))
    return {
        "fault": None,
        "roles": sorted(map(_role, roles), key=lambda each: each["type"]),
        "silent_seconds": None if None in ages else max(filter(None, ages), default=0),
    }


def _role(said: dict[str, Any]) -> ApiRole:
    checks = [each for each in said.get("healthChecks") or [] if not each.get("suppressed")]
    failed = [each for each in checks if each.get("summary") in ("BAD", "CONCERNING")]
    return {
        "type": _word(said["type"]),
        "state": _word(said.get("roleState")),
        "health": _word(said.get("healthSummary")),
        "failed_checks": [_word(each.get("name")) for each in failed],
        "in_maintenance": is_in_maintenance(said),
    }


def is_in_maintenance(said: dict[str, Any]) -> bool:
    """Of a role or a host: by its own setting, or by that of its service, host or cluster."""
    return said.get("maintenanceMode") is True or bool(said.get("maintenanceOwners"))


def _word(said: object) -> str:
    return said if isinstance(said, str) and _WORD.fullmatch(said) else "UNKNOWN"


def age(heartbeat: str | None, date: str | None) -> int | None:
    if not heartbeat:
        return None
    # Python 3.9 reads neither a Z nor each length of a fraction
    then = datetime.datetime.strptime(re.sub(r"\.\d+", "", heartbeat), "%Y-%m-%dT%H:%M:%S%z")
    now = email.utils.parsedate_to_datetime(date) if date else datetime.datetime.now(then.tzinfo)
    return max(int((now - then).total_seconds()), 0)


class Client:
    def __init__(self, login: Login, seconds: float, most_bytes: int = _MOST_BYTES) -> None:
        self._login, self._seconds, self._most_bytes = login, seconds, most_bytes
        self.has_connected = False
        # with its session's cookie, the audit log gets one login for all requests
        self._session: dict[str, str] = {}

    @functools.cached_property
    def _context(self) -> ssl.SSLContext | None:
        return _tls_context(self._login.ca_file) if self._login.has_tls else None

    def find_version(self) -> str:
        if not self._context:
            # a server with TLS redirects this port: it needn't get the password in the clear for that
            response, _ = self._request("/api/version", {})
            if response.status != http.HTTPStatus.UNAUTHORIZED:
                self._need_success(response)
        version = self.get("/api/version")[0].decode().strip()
        if not re.fullmatch(r"v[0-9]{1,4}", version):
            raise Fault(_NOT_THE_API)
        return version

    def get(self, path: str) -> tuple[bytes, str | None]:
        """The body, and the server's time."""
        login = base64.b64encode(f"{self._login.username}:{self._login.password}".encode())
        response, body = self._request(
            path, {"Authorization": f"Basic {login.decode()}", **self._session}
        )
        self._need_success(response)
        if cookies := response.headers.get_all("Set-Cookie"):
            self._session = {"Cookie": "; ".join(each.partition(";")[0] for each in cookies)}
        return body, response.getheader("Date")

    def _request(
        self, path: str, headers: dict[str, str]
    ) -> tuple[http.client.HTTPResponse, bytes]:
        place = urllib.parse.urlsplit(self._login.url).netloc
        connection = (
            http.client.HTTPSConnection(place, timeout=self._seconds, context=self._context)
            if self._context
            else http.client.HTTPConnection(place, timeout=self._seconds)
        )
        try:
            with contextlib.closing(connection):
                connection.request("GET", path, headers=headers)
                self.has_connected = True
                response = connection.getresponse()
                return response, _read(response, self._most_bytes)
        except ssl.SSLCertVerificationError as error:
            why = error.verify_message.rstrip(".")
            raise Fault(
                f"has a certificate that isn't trusted ({why}); check api:url and api:ca_file in pillar"
            ) from None
        except ssl.SSLError as error:
            if tls_handshake.is_hang_up(error):
                raise PassingFault(_HANGS_UP) from None
            raise Fault(
                f"fails the TLS handshake ({error.reason}); check api:url in pillar"
            ) from None
        except OSError as error:
            raise PassingFault(
                f"doesn't answer ({(error.strerror or 'no reply').lower()})"
            ) from None
        except http.client.IncompleteRead:
            raise PassingFault(_HANGS_UP) from None
        except http.client.HTTPException:
            raise Fault(_NOT_THE_API) from None

    def _need_success(self, response: http.client.HTTPResponse) -> None:
        status, user = response.status, self._login.username
        if status == http.HTTPStatus.OK:
            return
        if status == http.HTTPStatus.UNAUTHORIZED:
            raise RefusedLogin(
                f"refuses the login of {user}; check api:username and api:password in pillar"
            )
        if status == http.HTTPStatus.FORBIDDEN:
            raise Fault(
                f"returns HTTP status 403; give {user} the role Read-Only, and use a host name in api:url "
                "that Cloudera Manager accepts"
            )
        if status // 100 == 3:
            origin = _ORIGIN.match(response.getheader("Location", ""))
            where = f" to {origin[0]}" if origin else ""
            raise Fault(
                f"redirects{where}, but cmha doesn't follow redirects; correct api:url in pillar"
            )
        kind = NotFound if status == http.HTTPStatus.NOT_FOUND else PassingFault
        raise kind(f"returns HTTP status {status}")


def _read(response: http.client.HTTPResponse, most_bytes: int) -> bytes:
    """In pieces: where the length isn't told, one read would reserve the whole limit."""
    body = bytearray()
    while piece := response.read(min(_PIECE_BYTES, most_bytes - len(body))):
        body += piece
    if response.length and len(body) < most_bytes:
        raise http.client.IncompleteRead(b"", response.length)
    return bytes(body)


def _tls_context(ca_file: str | None) -> ssl.SSLContext:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)  # it verifies certificate and name
    if not ca_file:
        context.load_default_certs()
        return context
    try:
        context.load_verify_locations(ca_file)
    except OSError as error:
        why = "no certificate in PEM format" if isinstance(error, ssl.SSLError) else error.strerror
        raise Fault(
            f"wasn't queried, because {ca_file} can't be loaded: {why}; check api:ca_file in pillar"
        ) from None
    return context
