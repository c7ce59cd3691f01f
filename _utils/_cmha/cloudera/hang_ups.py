"""
Whether a proxy before the database hangs up, as it does while it has no database behind it.

Only a whole connection shows that, and MySQL blocks a host after 100 that end without a login. So cmha asks
only while the server's page fails, and less often each time that the database answers. A proxy that has hung
up is asked at each look: no database sees those connections. Status and the healer share one note of this.
"""

from __future__ import annotations

import contextlib
import time
from dataclasses import asdict, dataclass
from pathlib import Path

from _cmha.util import tcp, versioned_json

_NOTE = Path("/var/run/cmha-hang-ups.json")
_VERSION = 1
# ocf:cm:server writes there when its page has last failed, in seconds since the boot
_PAGE_NOTE = Path("/var/run/cmha-server/page-failed")
_PAGE_SECONDS = 60

_FIRST_PAUSE_SECONDS = 30
# After so long without a suspicion, the server's own logins have ended the database's count
_CALM_SECONDS = 300
# HAProxy tries a server that refuses for three seconds
_WAIT_SECONDS = 4


@dataclass
class _Asked:
    to: str = ""
    hangs_up: bool = False
    suspected_at: float = 0
    next_at: float = 0
    pause: float = 0


def ask(name: str, port: int, is_suspected: bool) -> bool:
    """Whether that address is known to hang up."""
    now, asked = _now(), _load(f"{name}:{port}")
    if not is_suspected and not asked.hangs_up:
        return False
    if now - asked.suspected_at > _CALM_SECONDS:
        asked.next_at, asked.pause = 0, 0
    asked.suspected_at = now
    if asked.hangs_up or now >= asked.next_at:
        asked.pause = 0 if asked.hangs_up else asked.pause
        asked.pause = max(2 * asked.pause, _FIRST_PAUSE_SECONDS)
        asked.next_at = now + asked.pause
        if not _save(asked):  # without the note there would be no bound
            return False
        asked.hangs_up = tcp.hangs_up(name, port, _WAIT_SECONDS)
    _save(asked)
    return asked.hangs_up


def has_page_failed() -> bool:
    """Lately, for the server's resource agent."""
    with contextlib.suppress(OSError, ValueError):
        return 0 <= _now() - int(_PAGE_NOTE.read_text()) < _PAGE_SECONDS
    return False


def _load(to: str) -> _Asked:
    noted = versioned_json.load(_NOTE, _VERSION)
    with contextlib.suppress(TypeError):
        if noted.get("to") == to:
            return _Asked(**noted)
    return _Asked(to)


def _save(asked: _Asked) -> bool:
    try:
        versioned_json.save(_NOTE, _VERSION, asdict(asked))
    except OSError:
        return False
    return True


def _now() -> float:
    return time.clock_gettime(time.CLOCK_BOOTTIME)
