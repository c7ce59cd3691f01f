"""
Whether a MySQL or MariaDB server turns this host away before any login.

Its first packet is a greeting, or an error. Source: "Connection Phase" in the protocol's manual. The server
counts this connection as aborted, and blocks a host after ``max_connect_errors`` in a row, by default 100.
"""

from __future__ import annotations

import struct

from _cmha.util import tcp

_ERROR_PACKET = b"\xff"
_HEADER_BYTES = 4
_MOST_BYTES = 1024
# ER_HOST_IS_BLOCKED and ER_HOST_NOT_PRIVILEGED. Others, such as too many connections, may pass with a stop.
_REFUSALS = (1129, 1130)


def read_refusal(name: str, port: int, seconds: float) -> str | None:
    """The server's words, or ``None`` if it doesn't refuse this host. Raises OSError."""
    with tcp.connect(name, port, seconds) as connection, connection.makefile("rb") as stream:
        length = int.from_bytes(stream.read(_HEADER_BYTES)[:3], "little")
        packet = stream.read(min(length, _MOST_BYTES))
    if len(packet) < 3 or not packet.startswith(_ERROR_PACKET):
        return None
    (code,) = struct.unpack("<H", packet[1:3])
    words = packet[3:]
    if words.startswith(b"#"):  # and the five characters of an SQLSTATE
        words = words[6:]
    return words.decode(errors="replace") if code in _REFUSALS else None
