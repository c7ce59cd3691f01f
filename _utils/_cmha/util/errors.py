"""A mistake in pillar, and the words for it."""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Callable, Iterable
from dataclasses import replace
from itertools import islice
from typing import Any

from _cmha.util import masking, printable
from _cmha.util.findings import ERROR, Finding

# As ``repr`` writes them
_INVISIBLE = re.compile(r"\\(?:xa0|xad|u200[0-9a-f]|u202f|u2060|u3000|ufeff)")
_MOST_MISTAKES = 50


class Mistake(ValueError):
    """An input is wrong at a path. The first mistake that is found is raised, and lists all."""

    rest: Any = None  # the part of the input that is right
    spoils = ""  # the path whose value is unknown for this mistake, if not its own
    advice: str | None = None  # what to do; the line ends with it

    def __init__(self, path: str, line: str) -> None:
        super().__init__(line)
        self.path, self.line, self.mistakes = path, line, [self]


class SiteError(Mistake):
    """The pillar is wrong: a line for each mistake says where (the pillar path), what, and what to do."""

    def __init__(
        self, path: str, problem: str, spoils: str = "", advice: str | None = None
    ) -> None:
        text = printable.line(f"pillar {path}: {masking.without_secrets(path, problem)}", 5000)
        advice = advice and printable.line(masking.without_secrets(path, advice), 5000)
        advice = with_advice(advice, _name_invisible(with_advice(text, advice)))
        super().__init__(str(path), with_advice(text, advice))
        self.text, self.advice, self.spoils = text, advice or None, spoils

    @classmethod
    def of(cls, path: str, fault: Finding) -> SiteError:
        return cls(path, fault.text, advice=fault.advice)

    def __str__(self) -> str:
        return "\n".join(each.line for each in self.mistakes)

    def to_finding(self) -> Finding:
        """Of this mistake alone."""
        return Finding("pillar-invalid", ERROR, self.text, self.advice, path=self.path)


def wrong_value(problem: str, advice: str | None = None) -> Finding:
    """What a rule says of a value whose path only its caller knows, see ``SiteError.of``."""
    return Finding("pillar-invalid", ERROR, problem, advice)


def with_advice(text: str | None, advice: str | None) -> str:
    return "; ".join(filter(None, (text, advice)))


def refuse_all(mistakes: Iterable[Mistake], rest: Any = None) -> None:
    """Raise the mistakes as one error, if there are any."""
    if found := list(islice(mistakes, _MOST_MISTAKES)):
        found[0].mistakes, found[0].rest = found, rest
        raise found[0] from None


def check_each(keys: Iterable[Any], rule: Callable[[Any], Any]) -> dict[Any, Any]:
    """What a rule returns for each key. Raises the mistakes of all keys together."""
    found, mistakes = {}, []
    for key in keys:
        try:
            found[key] = rule(key)
        except Mistake as error:
            mistakes += error.mistakes
            if error.rest is not None:
                found[key] = error.rest
    refuse_all(mistakes, found)
    return found


def _name_invisible(line: str) -> str:
    """What a web page or a word processor leaves in a text, and an editor doesn't show."""
    found = _INVISIBLE.search(line)
    if not found:
        return ""
    name = unicodedata.name(chr(int(found[0][2:], 16))).lower()
    return f"{found[0]} is a {name}: delete it, or replace it with a plain space"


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
    question = suggest(key, known)
    return f"; {question}" if question else ""


def suggest(key: object, known: Iterable[object]) -> str | None:
    """As ``nearest``, for a mistake's advice."""
    names = [str(name) for name in known]
    in_full = [name for name in names if name.startswith(f"{key}.")]  # of a host
    near = in_full[0] if len(in_full) == 1 else masking.nearest(key, names)
    return f"did you mean {near}?" if near else None


def matching(
    pattern: re.Pattern[str], what: str, more: str = "", advice: str | None = None
) -> Callable[[object, str], str]:
    """A rule for text of a pattern; what it is, what else to say of another text, and what to do."""

    def rule(value: object, path: str) -> str:
        if not isinstance(value, str) or not pattern.fullmatch(value):
            raise SiteError(path, f"is {described(value)}, but must be {what}{more}", advice=advice)
        return value

    return rule
