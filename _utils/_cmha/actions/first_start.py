"""A resume has the service's first start done while the pair is still paused, and only watches. After an
upgrade that start changes the database, and must not be ended; after a restore it may fail, and must not be
repeated."""

from __future__ import annotations

import contextlib
import signal
import threading
import time
from collections.abc import Iterator
from typing import Any

from _cmha.actions.stepwise import Stepwise
from _cmha.checks.service_state_rules import MOST_ENDS
from _cmha.master import progress
from _cmha.master.client import HostError, Interrupted, is_silent
from _cmha.pacemaker import crm_mon
from _cmha.util import polling
from _cmha.util.findings import ERROR, Finding

# A caller without Ctrl-C would otherwise keep the site's lock for ever, and with it the way back
WAIT_HOURS = 2
_LOOK_SECONDS = 3
# systemd may restart a server that has ended
_RESTART_SECONDS = 15


@contextlib.contextmanager
def _noting_ctrl_c() -> Iterator[threading.Event]:
    """salt-run makes Ctrl-C an exception, which can get lost while Salt's client publishes a job."""
    pressed, before = threading.Event(), signal.getsignal(signal.SIGINT)
    if not callable(before) or threading.current_thread() is not threading.main_thread():
        yield pressed
        return

    def note(*arguments: Any) -> None:
        pressed.set()
        before(*arguments)

    signal.signal(signal.SIGINT, note)
    try:
        yield pressed
    finally:
        signal.signal(signal.SIGINT, before)


class FirstStart:
    """On one node. ``has_failed`` tells a failure of the server from a wait that has merely ended.
    ``is_retried``: systemd goes on restarting that server. ``has_run``: it had a process, which may have
    changed the database."""

    def __init__(self, action: Stepwise, node: str, stop: str) -> None:
        self._action, self._node, self._host = action, node, action.host_of[node]
        self._stop = stop  # see pause_mark
        self._logs = f"{crm_mon.logs(action.pair['service'])} on {node}"
        self.has_failed = self.is_retried = self.has_run = False

    def start(self) -> None:
        action = self._action
        arguments = action.resource, action.pair["service"], action.pair["role"], self._stop
        try:
            action.master.need([self._host], "cmha_pause.start", *arguments)
        except Interrupted:
            raise self._interrupted() from None
        except HostError as error:
            if is_silent(error):  # the start may be going well
                raise
            raise self._failure(str(error)) from None

    def wait(self) -> None:
        """Until the server answers. Raises ``HostError`` otherwise."""
        try:
            hint = f"Ctrl-C ends only this wait; see /var/log/{self._action.pair['service']}/ on that host"
            with _noting_ctrl_c() as pressed, progress.explained_by(lambda: hint):
                self._watch(pressed)
        except (Interrupted, KeyboardInterrupt, SystemExit):
            raise self._interrupted() from None

    def _watch(self, pressed: threading.Event) -> None:
        self.has_run = True
        action, began = self._action, time.monotonic()
        pids: set[int] = set()
        absence = polling.Streak()

        def find_failure(seen: dict[str, Any]) -> str | None:
            if pressed.is_set():
                raise KeyboardInterrupt
            pids.update([seen["pid"]] if seen["pid"] else [])
            is_absent = not seen["is_running"]
            is_early = time.monotonic() < began + action.pair["timeouts"]["started"]
            if is_absent and seen["owner"] and is_early:
                # the claim of the server that ran before expires by itself
                is_absent = False
                pids.clear()
                self.start()
            if len(pids) > MOST_ENDS:
                self.is_retried = True
                return f"the server process exited {len(pids) - 1} times"
            if absence.has_lasted(is_absent, _RESTART_SECONDS):
                owned = f", since the database is owned by {seen['owner']}" if seen["owner"] else ""
                return f"the server process exited{owned}"
            return None

        waited = polling.until(
            self._look,
            WAIT_HOURS * 3600,
            _LOOK_SECONDS,
            is_reached=lambda seen: seen["answers"],
            find_obstacle=find_failure,
        )
        if waited.obstacle:
            raise self._failure(waited.obstacle)
        if not waited:
            text = (
                f"{action.resource} on {self._node} is still starting after {WAIT_HOURS} hours, "
                "and keeps running"
            )
            advice = f"see {self._logs}"
            raise HostError.of(Finding("first-start-unfinished", ERROR, text, advice, self._host))

    def _look(self) -> dict[str, Any]:
        """A minion that restarts is waited for, but no host that its peer sees down."""
        action, host = self._action, self._host
        question = ("cmha_pause.look_at_server", action.resource, action.pair["service"])
        answers = action.lookout.outlast(
            lambda: action.master.need([host], *question, action.pair["port"])
        )
        return dict(answers[host])

    def _failure(self, why: str) -> HostError:
        self.has_failed = True
        text = f"the first start of {self._action.resource} on {self._node} failed: {why}"
        error: HostError = HostError.of(
            Finding("first-start-failed", ERROR, text, f"see {self._logs}", self._host)
        )
        return error

    def _interrupted(self) -> Interrupted:
        return Interrupted(f"interrupted; {self._action.resource} keeps starting on {self._node}")
