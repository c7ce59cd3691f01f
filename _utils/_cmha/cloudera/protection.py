"""What switches off a server's check for another one's claim on the database."""

from __future__ import annotations

import ipaddress
import socket

from _cmha.cloudera import java_options


def is_disabled_by(settings: str) -> bool:
    """Whether a file of settings has the server go on when it finds a claim."""
    return any(
        name.endswith("scmActive.killOnError") and not java_options.is_true(value)
        for name, value in java_options.system_properties(settings).items()
    )


def own_loopback_address() -> str | None:
    """The address that Java finds for this host's name, if it is loopback: the server skips its check."""
    try:
        found = socket.getaddrinfo(socket.gethostname(), None, type=socket.SOCK_STREAM)
    except (OSError, UnicodeError):
        return None
    # Java prefers IPv4
    *_, address = min(found, key=lambda each: each[0] != socket.AF_INET)
    return str(address[0]) if ipaddress.ip_address(address[0]).is_loopback else None
