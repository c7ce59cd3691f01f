"""A mistake in pillar, and the words for it."""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Callable, Iterable
from dataclasses import replace

from _cmha.util import masking, printable
from _cmha.util.findings import Finding

# As ``repr`` writes them
_INVISIBLE = re.compile(r"\\(?:xa0|xad|u200[0-9a-f]|u202f|u2060|u3000|ufeff)")


class SiteError(ValueError):
    """The pillar is wrong: says where (the pillar path), what is wrong and what to do."""

    def __init__(self, path: str, problem: str) -> None:
        problem = masking.without_secrets(path, problem)
        line = printable.line(f"pillar {path}: {problem}", 5000)
        super().__init__(line + _name_invisible(line))
        self.path = str(path)


def _name_invisible(line: str) -> str:
    """What a web page or a word processor leaves in a text, and an editor doesn't show."""
    found = _INVISIBLE.search(line)
    if not found:
        return ""
    name = unicodedata.name(chr(int(found[0][2:], 16))).lower()
    return f"; {found[0]} is a {name}: delete it, or type a plain space"


def in_pillar(path: str, finding: Finding) -> Finding:
    """A finding about the value at a pillar path, in the words of a ``SiteError``, and without secrets."""

    def shown(words: str) -> str:
        return str(printable.line(masking.without_secrets(path, words), 5000))

    text = f"pillar {printable.line(path)}: {shown(finding.text)}"
    return replace(finding, text=text, advice=finding.advice and shown(finding.advice), path=path)


def described(value: object) -> str:
    """A value in a message, by what it is."""
    if value is None:
        return "empty"
    if isinstance(value, dict):
        return "a mapping"
    if isinstance(value, list):
        return "a list"
    if isinstance(value, bool):
        return f"the boolean {str(value).lower()}"
    return repr(value)


def nearest(key: object, known: Iterable[object]) -> str:
    """
    A question after the name that was meant, or nothing where none is near.

    key
        What somebody has written.
    known
        The names that there are.
    """
    names = [str(name) for name in known]
    in_full = [name for name in names if name.startswith(f"{key}.")]  # of a host
    near = in_full[0] if len(in_full) == 1 else masking.nearest(key, names)
    return f"; did you mean {near}?" if near else ""


def matching(pattern: re.Pattern[str], what: str, more: str = "") -> Callable[[object, str], str]:
    """A rule for text of a pattern; what it is, and what else to say of another text."""

    def rule(value: object, path: str) -> str:
        if not isinstance(value, str) or not pattern.fullmatch(value):
            raise SiteError(path, f"should be {what}, is {described(value)}{more}")
        return value

    return rule
