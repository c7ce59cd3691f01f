"""Runs ``heal_survey.py`` beside the healer, which goes on looking meanwhile."""

from __future__ import annotations

import contextlib
import json
import subprocess
import sys
from pathlib import Path
from typing import Any

from _cmha.checks.heal_check import Survey
from _cmha.cloudera import heal_note
from _cmha.util import programs

_LIBRARY = str(Path(__file__).resolve().parents[3])
_PROGRAM = (
    "import sys; sys.path.append(sys.argv[1]); "
    "from _cmha.host.actions import heal_survey; heal_survey.main()"
)
# A survey that takes no longer costs no further look
_WAIT_SECONDS = 4
# After a survey that has failed
_RETRY_SECONDS = 20
# A fence device has 25 s, and three times as long on a busy host
_LONGEST_SECONDS = 180


class Surveyor:
    """One process at a time, also where it hangs on a mount and no signal ends it."""

    def __init__(self, settings: dict[str, Any], path: Path) -> None:
        self._settings, self._path = settings, path
        self._process: subprocess.Popen[bytes] | None = None
        self._question: dict[str, Any] | None = None
        self._began = 0.0
        self._survey: Survey | None = None

    def take(self, question: dict[str, Any], lasts_seconds: float) -> Survey | None:
        """The last survey for this question of ``heal_survey.take``. One that is older is taken anew."""
        if question != self._question:
            self.forget()
        if self._question is not None:  # first, since a new survey removes the last one's file
            self._collect()
        lasts_seconds = lasts_seconds if self._survey else _RETRY_SECONDS
        is_due = self._question is None or heal_note.now() - self._began > lasts_seconds
        if is_due and not self._is_running():
            self._begin(question)
            self._collect()
        return self._survey

    def forget(self) -> None:
        self._kill()
        self._question, self._survey = None, None

    def _is_running(self) -> bool:
        return self._process is not None and self._process.poll() is None

    def _begin(self, question: dict[str, Any]) -> None:
        self._path.unlink(missing_ok=True)
        words = (_LIBRARY, str(self._path), json.dumps(self._settings), json.dumps(question))
        self._question, self._began = question, heal_note.now()
        self._process = programs.start([sys.executable, "-I", "-c", _PROGRAM, *words])
        with contextlib.suppress(subprocess.TimeoutExpired):
            self._process.wait(_WAIT_SECONDS)

    def _collect(self) -> None:
        """A survey that has failed, or is late, outdates the one before it."""
        has_ended = not self._is_running()
        try:
            self._survey = json.loads(self._path.read_bytes())
        except (OSError, ValueError):
            if has_ended or heal_note.now() - self._began > _LONGEST_SECONDS:
                self._kill()
                self._survey = None

    def _kill(self) -> None:
        if self._process is not None and self._is_running():
            programs.kill(self._process)
