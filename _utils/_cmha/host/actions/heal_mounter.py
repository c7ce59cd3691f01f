"""Mounts for the healer, which goes on looking meanwhile."""

from __future__ import annotations

import contextlib
from collections.abc import Collection

from _cmha.cloudera import heal_note, mounting
from _cmha.cloudera.host_files import HostFiles

_PAUSE_SECONDS = 20


class Mounter:
    def __init__(self, host: HostFiles) -> None:
        self._host = host
        self._tries: list[mounting.Try] = []
        self._next_try = 0.0

    @property
    def is_due(self) -> bool:
        return heal_note.now() >= self._next_try

    def keep_trying(self, points: Collection[str], only_failed_at_boot: bool) -> None:
        """At each look. Status tells of a mount that stays away."""
        if any(each.is_running for each in self._tries):
            return
        while self._tries:
            self._tries.pop().finish()
        if not points or not self.is_due:
            return
        self._next_try = heal_note.now() + _PAUSE_SECONDS
        if only_failed_at_boot:
            points = [each for each in points if mounting.has_failed_at_boot(self._host, each)]
        with contextlib.suppress(mounting.NotMountedError, OSError):
            for point in mounting.list_next(self._host, points):
                if begun := mounting.begin(self._host, point):
                    self._tries.append(begun)
