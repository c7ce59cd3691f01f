"""
The logins that were refused on this host. Monitoring runs status each minute, and an account may lock after a
few wrong passwords, so status waits before it repeats such a login.

Only status waits. Whoever is about to act logs in at once, and a login that works ends the wait. The
master tells the hosts which it is, by ``backs_off`` in the argument of ``cmha_host.health``.
"""

from __future__ import annotations

import contextlib
import secrets
import time
from collections.abc import Iterator
from contextvars import ContextVar
from pathlib import Path
from typing import NamedTuple

from _cmha.util import secret_tags, versioned_json

_NOTES = Path("/var/run/cmha-logins")
_VERSION = 1
# After each refusal in a row. The first costs no wait: a person may correct its cause, and look again.
_WAIT_MINUTES = (0, 5, 10, 15)
_REMARK = f"(status retries this login within {_WAIT_MINUTES[-1]} min; cmha.recover retries it immediately)"

_backs_off = ContextVar("backs_off", default=False)


@contextlib.contextmanager
def backing_off(is_on: bool) -> Iterator[None]:
    """Sets ``is_backing_off`` for the body, but not for the threads that the body starts."""
    before = _backs_off.set(is_on)
    try:
        yield
    finally:
        _backs_off.reset(before)


def is_backing_off() -> bool:
    return _backs_off.get()


class Refusal(NamedTuple):
    text: str
    at: float
    tries: int


class Account:
    """``name`` is that of the note's file. ``login`` has all that is sent: a corrected login never waits."""

    def __init__(self, name: str, login: object, backs_off: bool) -> None:
        self._note, self._login, self._backs_off = _NOTES / f"{name}.json", repr(login), backs_off

    def recall_refusal(self) -> Refusal | None:
        """The refusal to report in place of a login, while the wait lasts."""
        last = self._load() if self._backs_off else None
        if last is None:
            return None
        minutes = _WAIT_MINUTES[min(last.tries, len(_WAIT_MINUTES)) - 1]
        if 0 <= time.time() - last.at < minutes * 60:
            return last._replace(text=f"{last.text} {_REMARK}")
        return None

    def note_refusal(self, text: str) -> None:
        if not self._backs_off:
            return
        last, key = self._load(), secrets.token_hex(16)
        refusal = Refusal(text, time.time(), last.tries + 1 if last else 1)
        noted = {**refusal._asdict(), "key": key, "tag": self._tag(key)}
        with contextlib.suppress(OSError):  # then the next status logs in again
            versioned_json.save(self._note, _VERSION, noted)

    def note_success(self) -> None:
        with contextlib.suppress(OSError):
            self._note.unlink()

    def _load(self) -> Refusal | None:
        noted = versioned_json.load(self._note, _VERSION)
        with contextlib.suppress(KeyError, TypeError, ValueError):
            if noted["tag"] == self._tag(str(noted["key"])) and noted["tries"] > 0:
                return Refusal(str(noted["text"]), float(noted["at"]), int(noted["tries"]))
        return None

    def _tag(self, key: str) -> str:
        return secret_tags.make_tag(self._login, key.encode())
