"""
A line that keeps its advice as a field.

Many rules give lines, not findings. Their callers still get a text, and
whoever makes a finding of it needs to read none of its words.
"""

from __future__ import annotations

from _cmha.util.findings import Finding, Severity


class Advised(str):
    """``text; advice``. Like any text, it loses its fields when it is joined to another one, or sent."""

    text: str
    advice: str | None

    def __new__(cls, text: str, advice: str | None = None) -> Advised:
        line = super().__new__(cls, f"{text}; {advice}" if advice else text)
        line.text, line.advice = text, advice or None
        return line


def split(line: str) -> tuple[str, str | None]:
    """What is wrong, and what to do. A plain text has no advice."""
    return (line.text, line.advice) if isinstance(line, Advised) else (line, None)


def prefix(words: str, line: str) -> Advised:
    text, advice = split(line)
    return Advised(words + text, advice)


def extend(line: str, words: str) -> Advised:
    """The line with more words at its end."""
    text, advice = split(line)
    return Advised(text, advice + words) if advice else Advised(text + words)


def add_advice(line: str, more: str | None) -> Advised:
    text, advice = split(line)
    return Advised(text, "; ".join(filter(None, (advice, more))))


def of_error(error: Exception) -> str:
    """The line that an error was raised with."""
    said = error.args[0] if error.args else None
    return said if isinstance(said, Advised) else str(error)


def to_finding(code: str, severity: Severity, line: str, host: str | None = None) -> Finding:
    text, advice = split(line)
    return Finding(code, severity, text, advice, host)
