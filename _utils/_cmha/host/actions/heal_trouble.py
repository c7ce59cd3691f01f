"""The looks of the healer that have failed in a row, and what they mean."""

from __future__ import annotations

import subprocess

from _cmha.cloudera import heal_note
from _cmha.host.actions.heal_tools import NOT_CONNECTED
from _cmha.util import printable

_LASTING_SECONDS = 30
_LONGEST_TEXT = 200


class Trouble:
    def __init__(self) -> None:
        self._text: str | None = None
        self._since = 0.0
        self._unconnected_looks = 0

    def note(self, error: Exception) -> None:
        """A cause is logged once, however long it lasts."""
        code = error.returncode if isinstance(error, subprocess.CalledProcessError) else None
        self._unconnected_looks = self._unconnected_looks + 1 if code in NOT_CONNECTED else 0
        text = (
            "the cluster doesn't answer on this host"
            if self._unconnected_looks
            else _describe(error)
        )
        if self._text is None or self.is_cluster_stopped:
            self._since = heal_note.now()
        if text != self._text:
            print(f"a health check failed, and will be retried: {text}", flush=True)
        self._text = text

    def end(self) -> None:
        if self._text:
            print("health checks succeed again", flush=True)
        self._text, self._unconnected_looks = None, 0

    @property
    def has_last_look_failed(self) -> bool:
        return self._text is not None

    @property
    def is_cluster_stopped(self) -> bool:
        """One such look may only have met a daemon that Pacemaker restarts."""
        return self._unconnected_looks > 1

    @property
    def lasting(self) -> str | None:
        """The cause, once status should name it."""
        return self._text if heal_note.now() - self._since >= _LASTING_SECONDS else None


def _describe(error: Exception) -> str:
    """Without a tool's arguments, which may be a whole survey."""
    if isinstance(error, (subprocess.CalledProcessError, subprocess.TimeoutExpired)):
        tool = error.cmd if isinstance(error.cmd, str) else error.cmd[0]
        if isinstance(error, subprocess.TimeoutExpired):
            return f"{tool} gave no answer within {error.timeout:.0f} s"
        return f"{tool} exited with code {error.returncode}"
    return str(printable.line(f"{type(error).__name__}: {error}", _LONGEST_TEXT))
