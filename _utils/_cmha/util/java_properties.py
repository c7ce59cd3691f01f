"""A file of properties, as ``java.util.Properties.load`` reads it."""

from __future__ import annotations

import re
from collections.abc import Iterator

ENCODING = "latin-1"

_BLANKS = " \t\f"
_ENTRY = re.compile(r"((?:\\.|[^\\=: \t\f])*)[ \t\f]*[=:]?[ \t\f]*(.*)", re.DOTALL)
_ESCAPE = re.compile(r"\\(u[0-9A-Fa-f]{4}|.)", re.DOTALL)
_CONTROLS = {"t": "\t", "n": "\n", "r": "\r", "f": "\f"}


def parse(text: str) -> dict[str, str]:
    """The values by key. The last one counts, and blanks at its end belong to it."""
    entries = filter(None, map(_ENTRY.fullmatch, _logical_lines(text)))
    return {_unescape(entry[1]): _unescape(entry[2]) for entry in entries}


def _logical_lines(text: str) -> Iterator[str]:
    begun: list[str] = []
    for natural in re.split(r"\r\n|\r|\n", text):
        line = natural.lstrip(_BLANKS)
        if not begun and line[:1] in ("", "#", "!"):
            continue
        backslashes = len(line) - len(line.rstrip("\\"))
        if backslashes % 2 == 0:
            yield "".join([*begun, line])
            begun = []
        elif line[:-1]:
            begun.append(line[:-1])
    if begun:
        yield "".join(begun)


def _unescape(text: str) -> str:
    def character(escape: re.Match[str]) -> str:
        code = escape[1]
        return chr(int(code[1:], 16)) if len(code) > 1 else _CONTROLS.get(code, code)

    # Java's escapes are units of UTF-16
    units = _ESCAPE.sub(character, text).encode("utf-16", "surrogatepass")
    return units.decode("utf-16", "replace")
