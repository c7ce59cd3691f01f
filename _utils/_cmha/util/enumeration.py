"""Several things in a sentence."""

from __future__ import annotations

from collections.abc import Sequence


def join(words: Sequence[str]) -> str:
    """``a, b and c``"""
    *others, last = words
    return f"{', '.join(others)} and {last}" if others else last


def count(number: int, noun: str) -> str:
    """``1 error``, ``2 errors``"""
    return f"{number} {noun}" if number == 1 else f"{number} {noun}s"
