"""Whether a TLS server lets a client in. Source: RFC 8446, 4.4.2.4 and 4.6.1."""

from __future__ import annotations

import contextlib
import select
import socket
import ssl
import time

from _cmha.util import tcp

# A server that sends no ticket accepts a client in silence
_VERDICT_SECONDS = 2
_OF_VERSIONS = (
    "TLSV1_ALERT_PROTOCOL_VERSION",
    "SSLV3_ALERT_HANDSHAKE_FAILURE",  # it has only the ciphers of another version
    "UNSUPPORTED_PROTOCOL",
    "NO_PROTOCOLS_AVAILABLE",  # by this host's own policy
)


def find_error(context: ssl.SSLContext, name: str, port: int, seconds: float) -> OSError | None:
    """Why the handshake fails. Raises OSError where the port takes no connection, or is silent."""
    with tcp.connect(name, port, seconds) as plain:
        try:
            with context.wrap_socket(plain, server_hostname=name) as secured:
                if secured.version() == "TLSv1.3":
                    _await_verdict(secured)
        except socket.timeout:
            raise
        except OSError as error:
            return error
    return None


def is_hang_up(error: OSError | None) -> bool:
    """Whether the connection was closed without an alert. Releases of OpenSSL say that differently."""
    endings = (ConnectionError, ssl.SSLEOFError, ssl.SSLZeroReturnError, ssl.SSLSyscallError)
    return isinstance(error, endings) or _reason(error) == "UNEXPECTED_EOF_WHILE_READING"


def may_be_of_version(error: OSError | None) -> bool:
    return is_hang_up(error) or _reason(error) in _OF_VERSIONS


def _reason(error: OSError | None) -> str | None:
    return getattr(error, "reason", None)


def _await_verdict(secured: ssl.SSLSocket) -> None:
    """With TLS 1.3 the server judges the client's certificate after the client's handshake has ended. It
    then sends an alert or hangs up, which raises OSError here; or it sends a session ticket."""
    secured.setblocking(False)
    end = time.monotonic() + _VERDICT_SECONDS
    while not _has_ticket(secured) and (left := end - time.monotonic()) > 0:
        select.select([secured], [], [], left)
        with contextlib.suppress(ssl.SSLWantReadError):
            if secured.recv(1) or _has_ticket(secured):
                return
            raise ConnectionAbortedError(
                0, "the server closed the connection after the TLS handshake"
            )


def _has_ticket(secured: ssl.SSLSocket) -> bool:
    return secured.session is not None and secured.session.has_ticket
