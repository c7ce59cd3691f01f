"""
Whether a host is let in: by the server's database with a login, by the agent's server with a TLS handshake.

Each function returns ``None`` where it can't tell.
"""

from __future__ import annotations

import contextlib
import re
import socket
import ssl
from collections.abc import Mapping
from urllib.parse import parse_qsl

from _cmha.cloudera import java_options, needs_agent, needs_server
from _cmha.cloudera.host_files import HostFiles
from _cmha.util import mysql, postgresql, refused_logins, regular_file, tcp, tls_handshake
from _cmha.util.host_facts import Admission

# The driver's options that have no part in a login. With any other that cmha doesn't follow, it doesn't try.
_HARMLESS = re.compile(
    r"\w{0,40}(timeout|cache\w{0,40}|threshold|size|schema|encoding|applicationname)|tcp\w+|logger\w+"
    r"|autosave|stringtype|rewritebatchedinserts|preferquerymode|binarytransfer|charset|targetservertype",
    re.I,
)
# Hibernate passes its other properties of a connection on to the driver
_OF_HIBERNATE = ("url", "username", "password", "isolation", "autocommit", "provider_class")
_PASSED_ON = re.compile(r"\b(?:hibernate\.connection|dataSource)\.(.+)")
_OF_SECURITY = re.compile(r"ssl|tls|gss|auth|binding", re.I)
# The time of its start tells one server from another, whatever names and addresses lead to it
_QUERY = (
    "SELECT extract(epoch FROM pg_postmaster_start_time()), current_setting('transaction_read_only'),"
    " (SELECT bool_or(has_table_privilege(oid, 'UPDATE')) FROM pg_class WHERE relname = 'cm_version')"
)
_X509_V_ERR_CERT_HAS_EXPIRED = 10


def try_login(
    host: HostFiles, seconds: float, backs_off: bool = False
) -> Mapping[str, object] | None:
    """PostgreSQL only: MySQL blocks a host, and Oracle a user, after some logins that fail."""
    named = needs_server.read_database(host)
    properties = needs_server.read_properties(host)
    user, password = needs_server.find_login(properties)
    if not named or named.get("type") != "postgresql" or not user:
        return None
    servers = needs_server.list_servers(named)
    is_plain = re.fullmatch(r"[\w$-]+", named["name"]) and len(servers) == 1
    tls = _tls(host, _driver_options(host, properties)) if is_plain else None
    if tls is None:
        return None
    login = postgresql.Login(named["name"], user, password, *tls)
    return _log_in(*servers[0], login, seconds, backs_off)


def read_greeting(host: HostFiles, seconds: float) -> Admission | None:
    """MySQL's or MariaDB's refusal of this host. Only the first server that takes a connection gets one."""
    named = needs_server.read_database(host)
    if not named or named.get("type") != "mysql":
        return None
    for name, port in needs_server.list_servers(named):
        with contextlib.suppress(OSError, OverflowError):
            refusal = mysql.read_refusal(name, int(port or 0), seconds)
            return _outcome(name, port, refusal) if refusal else None
    return None


def _driver_options(host: HostFiles, properties: dict[str, str]) -> list[tuple[str, str]]:
    """Wherever the site may have given them to the driver, in db.properties or as options of Java."""
    of_java = java_options.system_properties(host.settings(needs_server.DEFAULTS))
    ours = {
        name.removeprefix("com.cloudera.cmf."): value
        for name, value in of_java.items()
        if name.startswith(("com.cloudera.cmf.db.", "com.cloudera.cmf.orm."))
    }
    options = []
    for name, value in (*properties.items(), *ours.items()):
        passed_on = _PASSED_ON.search(name)
        if name in (needs_server.URL, "db.name", "db.host"):
            query = "&".join(re.split(r"[?;]", value.strip())[1:])
            options += parse_qsl(query, keep_blank_values=True)
        elif passed_on and passed_on[1] not in _OF_HIBERNATE:
            if (passed_on[1], value.strip()) != ("driver_class", "org.postgresql.Driver"):
                options.append((passed_on[1], value.strip()))
        elif _OF_SECURITY.search(name):
            options.append((name, value))
    return options


def _tls(host: HostFiles, options: list[tuple[str, str]]) -> tuple[str, str] | None:
    """``sslmode`` and the authorities; ``None`` where the driver would do more, or something else."""
    counted = {each for each in options if not _HARMLESS.fullmatch(each[0])}
    said = dict(counted)
    if len(said) < len(counted) or said.keys() - {"ssl", "sslmode", "sslrootcert"}:
        return None
    by_default = "prefer" if said.get("ssl", "false").lower() == "false" else "verify-full"
    mode, path = said.get("sslmode", by_default).lower(), said.get("sslrootcert", "")
    if mode == "require" and path:  # some drivers verify then
        mode = "verify-ca"
    authorities = host.text(path) if path.startswith("/") else ""
    if mode not in postgresql.SSL_MODES or (mode.startswith("verify") and not authorities):
        return None
    return mode, authorities


def _fetch_row(
    address: tuple[str, int], login: postgresql.Login, seconds: float, backs_off: bool
) -> list[str] | None:
    account = refused_logins.Account("database", (address, login), backs_off)
    if refusal := account.recall_refusal():
        raise postgresql.RefusedError(refusal.text)
    try:
        row = postgresql.fetch_row(address, login, _QUERY, seconds)
    except postgresql.WrongPasswordError as error:
        account.note_refusal(str(error))
        raise
    if row:
        account.note_success()
    return row


def _log_in(
    name: str, port: str | None, login: postgresql.Login, seconds: float, backs_off: bool
) -> Mapping[str, object] | None:
    try:
        row = _fetch_row((name, int(port or 0)), login, seconds, backs_off)
    except socket.timeout:
        return {**_outcome(name, port, None), "is_silent": True}
    except postgresql.HangUpError:
        return {**_outcome(name, port, None), "hangs_up": True}
    except postgresql.NotReadyError as error:
        return {**_outcome(name, port, None), "not_ready": str(error)}
    except postgresql.RefusedError as error:
        return _outcome(name, port, str(error))
    return _judge_row(name, port, login, row) if row else None


def _judge_row(name: str, port: str | None, login: postgresql.Login, row: list[str]) -> Admission:
    started, read_only, may_update = row
    if read_only == "on":
        return _outcome(name, port, "the database is read-only")
    if may_update == "f":
        return _outcome(name, port, f"{login.user} has no write permission on the table cm_version")
    return {**_outcome(name, port, None), "instance": f"{login.database} {started}"}


def try_handshake(host: HostFiles, seconds: float) -> Mapping[str, object] | None:
    general = needs_agent.read_section(host, "General")
    needs_command = (needs_agent.read_section(host, "Security") or {}).get("client_keypw_cmd")
    if general is None or needs_command or not needs_agent.uses_tls(host):
        return None
    name, port = needs_agent.find_server(general)
    try:
        with contextlib.ExitStack() as files:
            context = _agents_context(host, files)
    except (OSError, ValueError) as error:
        return _outcome(
            name, port, f"the agent's key and certificates can't be loaded: {_reason(error)}"
        )
    with contextlib.suppress(OSError, ValueError, OverflowError):
        return _judge_handshake(context, name, port, seconds)
    return None


def _judge_handshake(
    context: ssl.SSLContext, name: str, port: str, seconds: float
) -> Mapping[str, object]:
    """TLS 1.2 comes first, since its handshake ends with the server's verdict on the client."""
    context.maximum_version = ssl.TLSVersion.TLSv1_2
    error = tls_handshake.find_error(context, name, int(port), seconds)
    if tls_handshake.is_hang_up(error) and tcp.hangs_up(name, int(port), seconds / 2):
        return {**_outcome(name, port, None), "has_no_server": True}
    if tls_handshake.may_be_of_version(error):
        context.maximum_version = ssl.TLSVersion.MAXIMUM_SUPPORTED
        error = tls_handshake.find_error(context, name, int(port), seconds)
    if error is None:
        return _outcome(name, port, None)
    return {**_outcome(name, port, _reason(error)), "has_expired": _is_for_expiry(error)}


def _is_for_expiry(error: OSError) -> bool:
    """Of a certificate of the server's chain, or by the server's alert of this host's own."""
    code, reason = (getattr(error, name, None) for name in ("verify_code", "reason"))
    return code == _X509_V_ERR_CERT_HAS_EXPIRED or reason == "SSLV3_ALERT_CERTIFICATE_EXPIRED"


def _agents_context(host: HostFiles, files: contextlib.ExitStack) -> ssl.SSLContext:
    def checked(path: str) -> str:
        """OpenSSL takes only paths, and would wait at a FIFO."""
        return f"/proc/self/fd/{files.enter_context(regular_file.open_binary(path)).fileno()}"

    security = needs_agent.read_section(host, "Security") or {}
    authorities, directory, certificate, key = (
        host.root + security[name] if security.get(name) else None
        for name in ("verify_cert_file", "verify_cert_dir", "client_cert_file", "client_key_file")
    )
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    if authorities or directory:
        context.load_verify_locations(authorities and checked(authorities), directory)
    else:
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    if certificate:
        password = host.settings(security.get("client_keypw_file", "")).strip()
        context.load_cert_chain(checked(certificate), key and checked(key), password)
    return context


def _reason(error: Exception) -> str:
    said = (getattr(error, name, None) for name in ("verify_message", "reason", "strerror"))
    return str(next(filter(None, said), "no reason")).lower().replace("_", " ")


def _outcome(name: str, port: str | None, refusal: str | None) -> Admission:
    return {"to": f"{name}:{port}", "refusal": refusal, "instance": None}
