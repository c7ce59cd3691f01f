"""What the server knows of the managed hosts, its running commands and its settings.

Files that all hosts share stand for the database's tables, so a server without a database has them too.
"""

from __future__ import annotations

import json
import time
from pathlib import Path
from typing import Any

TABLES = Path("/mnt/cm-shared/inventory")
_STARTED = time.time()


def note_heartbeat(said: dict[str, str]) -> None:
    """A host is known from its first heartbeat on. The Management Service's agent says no name."""
    if "hostname" in said:
        (TABLES / "hosts").mkdir(parents=True, exist_ok=True)
        (TABLES / "hosts" / said["hostname"]).touch()


def read_heartbeats() -> dict[str, float | None]:
    """By host, the time of its last one. Whether a real server keeps it over a restart isn't known."""
    since = _STARTED if read("switches").get("forgets_heartbeats") else 0
    times = {path.name: path.stat().st_mtime for path in sorted(TABLES.glob("hosts/*"))}
    return {name: then if then >= since else None for name, then in times.items()}


def read(table: str) -> dict[str, Any]:
    """``commands``: by the API's path, names; ``config``: by name, a value; ``states``: by host, its
    commissionState; ``switches``."""
    try:
        return json.loads((TABLES / f"{table}.json").read_text())
    except FileNotFoundError:
        return {}
