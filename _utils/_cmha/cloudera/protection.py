"""What switches off a server's check for another one's claim on the database."""

from __future__ import annotations

import ipaddress
import re
import socket

_KILL_ON_ERROR = re.compile(r"""-D[\w.]*\bscmActive\.killOnError=["']?(\w*)""")
_COMMENT = re.compile(r"(^|\s)#.*")


def is_disabled_by(settings: str) -> bool:
    """Whether a file of settings has the server go on when it finds a claim. Java takes the last value."""
    values = _KILL_ON_ERROR.findall(_COMMENT.sub("", settings))
    return bool(values) and values[-1].lower() != "true"


def own_loopback_address() -> str | None:
    """The address that Java finds for this host's name, if it is loopback: the server skips its check."""
    try:
        found = socket.getaddrinfo(socket.gethostname(), None, type=socket.SOCK_STREAM)
    except (OSError, UnicodeError):
        return None
    # Java prefers IPv4
    *_, address = min(found, key=lambda each: each[0] != socket.AF_INET)
    return str(address[0]) if ipaddress.ip_address(address[0]).is_loopback else None
