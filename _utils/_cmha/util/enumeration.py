"""Several things in a sentence."""

from __future__ import annotations

from collections.abc import Iterable


def join(words: Iterable[str]) -> str:
    """``a, b and c``"""
    *others, last = words
    return f"{', '.join(others)} and {last}" if others else last


def count(number: int, noun: str, plural: str = "") -> str:
    """``1 error``, ``2 errors``"""
    return f"{number} {noun}" if number == 1 else f"{number} {plural or noun + 's'}"
