"""Lines and columns. Pure."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

# A line of a screen, and its health: ``bad``, ``poor``, ``good`` or ``None``
Line = tuple[str, Any]


def columns(rows: Sequence[Sequence[str]]) -> list[str]:
    """A line for each row. A text with nothing to its right doesn't widen its column."""
    widths: dict[int, int] = {}
    for row in rows:
        for column, text in enumerate(row):
            if any(row[column + 1 :]):
                widths[column] = max(widths.get(column, 0), len(text))
    return [
        "  ".join(text.ljust(widths.get(column, 0)) for column, text in enumerate(row)).rstrip()
        for row in rows
    ]
