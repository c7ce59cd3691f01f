"""
A report's lines with their times as people read them. The lines keep ISO 8601, for scripts. Pure.

A time is told by its form, since it may be Pacemaker's or a stored entry's. What the report has as data is
written anew from those: the age of a pause or of a running service, and the reason of a pause, which stays as
it was typed.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from typing import Any, cast

from _cmha.checks import pause
from _cmha.util import ages
from _cmha.util.findings import Finding
from _cmha.util.host_facts import Pause


class ReadableTimes:
    def __init__(self, *reports: object, with_ages: bool = True) -> None:
        """``with_ages`` is for the terminal: in a file that is read later, an age would be wrong."""
        self._reports, self._with_ages = reports, with_ages
        self._phrases: dict[str, str] | None = None

    def write(self, line: str) -> str:
        if not ages.has_time(line):
            return line
        if self._phrases is None:
            self._phrases = dict(self._find_phrases(self._reports))
        known = sorted((each for each in self._phrases if each in line), key=len, reverse=True)
        if not known:
            return ages.for_people(line)
        parts = re.split(f"({'|'.join(map(re.escape, known))})", line)
        return "".join(self._phrases.get(part) or ages.for_people(part) for part in parts)

    def _find_phrases(self, value: Any) -> Iterator[tuple[str, str]]:
        """Each as the lines have it, and as people read it."""
        if isinstance(value, Finding):
            yield from self._find_phrases(value.facts)
        elif isinstance(value, (list, tuple)):
            for each in value:
                yield from self._find_phrases(each)
        elif isinstance(value, Mapping):
            yield from self._of_mapping(value)
            for each in value.values():
                yield from self._find_phrases(each)

    def _of_mapping(self, value: Mapping[str, Any]) -> Iterator[tuple[str, str]]:
        if value.keys() >= Pause.__annotations__.keys():
            paused = cast(Pause, value)
            yield pause.describe(paused), pause.describe(paused, self._tell_since)
        if isinstance(moment := value.get("running_since"), str):
            yield ages.since(moment), self._tell_since(moment)

    def _tell_since(self, moment: str) -> str:
        return ages.for_how_long(moment) if self._with_ages else ages.since(ages.for_people(moment))


def tell_cause(entry: Mapping[str, Any]) -> str:
    """Of an entry of the history. That of a pause is the reason that a person has typed."""
    cause: str = entry["cause"] or ""
    return cause if entry["kind"] == "pause" else ages.for_people(cause)
