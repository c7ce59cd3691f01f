"""A unit's ``EnvironmentFile=``, as systemd reads it. Source: ``systemd.exec(5)``."""

from __future__ import annotations

import re
from collections.abc import Callable

# From this version on, a backslash at the end of a comment doesn't continue it
_ONE_LINE_COMMENTS = 254
_BLANKS = " \t"
_QUOTED = r"""'(?P<single>[^']*)'?|"(?P<double>(?:\\.?|[^\\"])*)"?"""
# Once a value is unquoted, it is so to the end of its line: quotes and # are then part of it
_PART = re.compile(rf"[ \t]*(?:{_QUOTED}|(?P<plain>(?:\\.?|[^\\\r\n])*))", re.DOTALL)
_NAME = re.compile(r"[A-Za-z_][A-Za-z0-9_]*")


def parse(text: str, version: Callable[[], int]) -> dict[str, str]:
    """
    The variables that systemd sets. It expands nothing, and ignores ``export NAME=``.

    ``version`` gives systemd's, and is called only for a file where that matters.
    """
    newer, older = _variables(text, r"[^\r\n]*"), _variables(text, r"(?:\\.?|[^\\\r\n])*")
    return newer if newer == older or version() >= _ONE_LINE_COMMENTS else older


def _variables(text: str, comment: str) -> dict[str, str]:
    start = re.compile(rf"[ \t\r\n]*(?:[#;]{comment}|(?P<name>[^=\r\n]*)(?P<is>=)?)", re.DOTALL)
    variables, position = {}, 0
    while position < len(text) and (line := start.match(text, position)):
        position = line.end()
        if line["is"]:
            value, position = _read_value(text, position)
            if _NAME.fullmatch(name := line["name"].rstrip(_BLANKS)):
                variables[name] = value
    return variables


def _read_value(text: str, position: int) -> tuple[str, int]:
    value = ""
    while part := _PART.match(text, position):
        position = part.end()
        if part["plain"] is not None:
            value += re.sub(r"\\(?:[\r\n]|\Z|(.))|[ \t]+\Z", r"\1", part["plain"])
            break
        value += part["single"] or re.sub(r'\\(?:\n|(["\\`$]))', r"\1", part["double"] or "")
    return value, position
