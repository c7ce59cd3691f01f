"""A private file with one JSON object that has a ``version``."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

from _cmha.util import private_file


def load(path: Path, version: int) -> dict[str, Any]:
    """Empty if the file is missing, damaged, or of another version."""
    try:
        values = json.loads(path.read_bytes())
    except (OSError, ValueError):
        return {}
    return values if isinstance(values, dict) and values.pop("version", None) == version else {}


def save(path: Path, version: int, values: dict[str, Any]) -> None:
    """Raises OSError."""
    private_file.put(str(path), json.dumps({"version": version, **values}).encode(), 0o600)
