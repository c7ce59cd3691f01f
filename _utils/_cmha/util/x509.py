"""
When certificates end, whose keys and names they hold, and what a request asks for.
Sources: RFC 7468; RFC 5280, 4.1; RFC 2986, 4.

Python's ``ssl`` shows only a peer's certificate or an authority's, and Salt 3006 may bring no other library.
"""

from __future__ import annotations

import base64
import calendar
import contextlib
import hashlib
import ipaddress
import re
import time
from typing import NamedTuple

_PEM = re.compile(r"-----BEGIN CERTIFICATE-----([A-Za-z0-9+/=\s]+)-----END CERTIFICATE-----")
_VERSION_TAG, _UTC_TIME_TAG = 0xA0, 0x17
_UTF8_TAG, _PRINTABLE_TAG = 0x0C, 0x13
_COMMON_NAME = bytes.fromhex("550403")
_ALTERNATIVE_NAMES = bytes.fromhex("551d11")
_EXTENSIONS_TAG, _DNS_TAG, _ADDRESS_TAG = 0xA3, 0x82, 0x87


class Certificate(NamedTuple):
    ends: int
    key_digest: str
    names: list[str]


def read_pem(text: str) -> list[Certificate]:
    """The certificates of a file, without those that are damaged."""
    found = []
    for encoded in _PEM.findall(text):
        with contextlib.suppress(ValueError, IndexError):
            found.append(read_der(base64.b64decode(encoded)))
    return found


def requested_name(request: str) -> str | None:
    """
    The common name that a request in base64 asks for. ``None`` where it is no request, or asks for more: a
    second name, or an extension, which could hold other names.
    """
    with contextlib.suppress(ValueError, IndexError):
        ((_, whole),) = _elements(base64.b64decode(request))
        _, (_, subject), _, (_, attributes) = _elements(_elements(whole)[0][1])
        ((_, names),) = _elements(subject)
        ((_, name),) = _elements(names)
        (_, kind), (tag, value) = _elements(name)
        if kind == _COMMON_NAME and tag in (_UTF8_TAG, _PRINTABLE_TAG) and not attributes:
            return value.decode()
    return None


def read_der(der: bytes) -> Certificate:
    """Raises ValueError or IndexError."""
    certificate = _elements(der)[0][1]
    fields = _elements(_elements(certificate)[0][1])
    _, _, _, validity, subject, key, *_ = (each for tag, each in fields if tag != _VERSION_TAG)
    tag, value = _elements(validity)[1]
    written = value.decode("ascii")
    if tag == _UTC_TIME_TAG:
        written = ("19" if written >= "50" else "20") + written
    ends = calendar.timegm(time.struct_time((*_date(written), 0, 0, 0)))
    names = _names(subject, dict(fields).get(_EXTENSIONS_TAG, b""))
    return Certificate(ends, hashlib.sha256(key).hexdigest()[:16], names)


def _names(subject: bytes, extensions: bytes) -> list[str]:
    """The common name counts only without alternative ones."""
    listed = _by_id(extensions).get(_ALTERNATIVE_NAMES)
    common = [(_DNS_TAG, _by_id(subject).get(_COMMON_NAME, b""))]
    return [
        name.decode(errors="replace").lower()
        if tag == _DNS_TAG
        else str(ipaddress.ip_address(name))
        for tag, name in (_elements(_elements(listed)[0][1]) if listed else common)
        if tag in (_DNS_TAG, _ADDRESS_TAG)
    ]


def _by_id(der: bytes) -> dict[bytes, bytes]:
    entries = (_elements(entry) for _, group in _elements(der) for _, entry in _elements(group))
    return {entry[0][1]: entry[-1][1] for entry in entries}


def _date(written: str) -> list[int]:
    return [int(written[:4]), *(int(written[at : at + 2]) for at in range(4, 14, 2))]


def _elements(der: bytes) -> list[tuple[int, bytes]]:
    """Tag and content of each element."""
    found, at = [], 0
    while at < len(der):
        tag, length, at = der[at], der[at + 1], at + 2
        if length > 0x80:  # the number of bytes that say the length
            size = length - 0x80
            length, at = int.from_bytes(der[at : at + size], "big"), at + size
        found.append((tag, der[at : at + length]))
        at += length
    return found
