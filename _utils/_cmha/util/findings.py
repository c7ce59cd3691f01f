"""
What is wrong, as data. A finding is made where the fault is found, and its line for people is made last.

Each code has a row in docs/codes.md. Scripts and alerts go by codes, so a code never changes.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from enum import Enum, auto
from typing import Any, Final, Literal

Severity = Literal["error", "unknown", "warning"]

# Preflight stops at an error. Status calls a pair bad, unknown or poor by its worst finding.
ERROR: Final = "error"
UNKNOWN: Final = "unknown"
WARNING: Final = "warning"

_JSON_KEYS = ("code", "severity", "site", "pair", "host", "path", "subject", "text", "advice")


class Concern(Enum):
    """What a command may be about to do. Its plan prints each finding of status that concerns that."""

    STOP = auto()  # of the service, wherever it starts afterwards
    MOVE = auto()  # of the service to the other host
    START = auto()  # of the service on the finding's host
    SERVER_MOVE = auto()  # of the site's server, which is another pair's service
    FENCING = auto()
    NO_DRILL = auto()  # a drill is refused
    NO_RESTART = auto()  # a stop with a start after it is refused, on whichever host


@dataclass(frozen=True)
class Finding:
    """
    One fault.

    code
        Names the cause, as ``no-fencing``. Causes with the same cure share a code.
    text, advice
        What is wrong, and what to do. The text names its host or its pillar path itself.
    host, path, subject
        The minion id; the pillar path; the daemon, resource, device or node that it is about.
    site, pair
        Set by who collects the findings of several pairs, see ``at``.
    separator
        What stands between text and advice in the line.
    concerns
        Before which actions it is a warning, see ``concerning``.
    facts
        Data that the text tells and that a screen writes in its own way, see ``reports.readable_times``.
    """

    code: str
    severity: Severity
    text: str
    advice: str | None = None
    host: str | None = None
    path: str | None = None
    subject: str | None = None
    site: str | None = None
    pair: str | None = None
    separator: str = "; "
    concerns: frozenset[Concern] = field(default=frozenset(), compare=False, repr=False)
    facts: Mapping[str, Any] = field(default_factory=dict, compare=False, repr=False)

    @property
    def line(self) -> str:
        """What people read."""
        place = f"site {self.site}, pair {self.pair}" if self.pair else f"site {self.site}"
        text = self.text if self.site is None else f"{place}: {self.text}"
        return text if self.advice is None else f"{text}{self.separator}{self.advice}"

    def __str__(self) -> str:
        return self.line

    def at(self, site: str, pair: str | None = None) -> Finding:
        """The finding in a report on several sites: its line begins with site and pair."""
        return replace(self, site=site, pair=pair)

    def on(self, host: str) -> Finding:
        """What a host says of itself, as the master tells it."""
        return replace(self, text=f"{host}: {self.text}", host=host)

    def preceded_by(self, words: str) -> Finding:
        return replace(self, text=words + self.text)

    def advising(self, more: str) -> Finding:
        """The finding with more advice after its own."""
        return replace(self, advice=join(filter(None, (self.advice, more))))

    def followed_by(self, words: str) -> Finding:
        """The finding with more words at the end of its line."""
        if self.advice is None:
            return replace(self, text=self.text + words)
        return replace(self, advice=self.advice + words)

    def concerning(self, *concerns: Concern) -> Finding:
        return replace(self, concerns=self.concerns.union(concerns))

    def with_severity(self, severity: Severity) -> Finding:
        return replace(self, severity=severity)

    def to_json(self) -> dict[str, Any]:
        """The finding in a report."""
        fields = {key: getattr(self, key) for key in _JSON_KEYS}
        return {**fields, "facts": dict(self.facts)} if self.facts else fields


def only_host(hosts: Sequence[str]) -> str | None:
    """The ``host`` of a finding that holds for these hosts: none, where it holds for both."""
    return hosts[0] if len(hosts) == 1 else None


def lines(findings: Iterable[Finding]) -> list[str]:
    return [finding.line for finding in findings]


def to_warnings(findings: Iterable[Finding]) -> dict[str, Any]:
    """The key ``warnings`` of a report, with each finding once; nothing where there are none."""
    warnings = list(dict.fromkeys(each.with_severity(WARNING) for each in findings))
    return {"warnings": {"findings": warnings}} if warnings else {}


def read_warnings(report: Mapping[str, Any]) -> list[Finding]:
    """What ``to_warnings`` has put into a report."""
    return list(report.get("warnings", {}).get("findings", ()))


def join(findings: Iterable[object]) -> str:
    """The lines of several findings in one."""
    return "; ".join(map(str, findings))


def summarize(lead: str, causes: Sequence[Finding]) -> Finding:
    """One finding that tells a consequence, ``lead``, and then its causes. It has the first one's code."""
    *others, last = causes
    text = lead + join([*others, last.text])
    facts = {key: value for each in causes for key, value in each.facts.items()}
    return replace(causes[0], text=text, advice=last.advice, separator=last.separator, facts=facts)


def to_plain(value: Any) -> Any:
    """
    A report as Salt can send and print it. The findings below a key ``findings`` become mappings; a finding
    anywhere else becomes its line.
    """
    if isinstance(value, Finding):
        return value.line
    if isinstance(value, Mapping):
        return {key: _plain_field(key, each) for key, each in value.items()}
    if isinstance(value, list):
        return [to_plain(each) for each in value]
    return value


def _plain_field(key: object, value: Any) -> Any:
    if key == "findings" and isinstance(value, list):
        return [each.to_json() if isinstance(each, Finding) else each for each in value]
    return to_plain(value)
