"""What the service cmha-heal has seen last: for its next process, for status, and for the resource agents."""

from __future__ import annotations

import time
from pathlib import Path
from typing import Any

from _cmha.util import private_file, versioned_json
from _cmha.util.host_facts import SelfHeal

_NOTE = Path("/var/run/cmha-heal/note.json")
SURVEY = _NOTE.with_name("survey.json")
_VERSION = 1
# As in cmha/files/ocf-common.sh
_FRESH_SECONDS = 60


def now() -> float:
    return time.clock_gettime(time.CLOCK_BOOTTIME)


def load() -> dict[str, Any]:
    return versioned_json.load(_NOTE, _VERSION)


def save(word: str, agent_answered: float, note: dict[str, Any]) -> None:
    """``word``: this host is ``whole`` or ``lacking``, its agent is ``silent``, or healing is ``off``."""
    versioned_json.save(_NOTE, _VERSION, {**note, "time": now()})
    # a file of its own, since the resource agents take no further word in the verdict
    line = f"{_VERSION} {note.get('standby', 'unknown')} {note.get('lacked', 0):.0f}\n"
    private_file.put(str(_NOTE.with_name("standby")), line.encode(), 0o600)
    line = f"{_VERSION} {now():.0f} {word} {agent_answered:.0f}\n"
    private_file.put(str(_NOTE.with_name("verdict")), line.encode(), 0o600)


def for_status() -> SelfHeal:
    note = load()
    is_fresh = 0 <= now() - note.get("time", -_FRESH_SECONDS) < _FRESH_SECONDS
    seen: SelfHeal = {"runs": is_fresh, "line": note["line"] if is_fresh else None}
    if is_fresh and note.get("trouble"):
        seen["trouble"] = note["trouble"]
    return seen
