"""Mounts for the healer, which goes on looking meanwhile."""

from __future__ import annotations

from collections.abc import Collection

from _cmha.cloudera import heal_note, mounting
from _cmha.cloudera.host_files import HostFiles

_PAUSE_SECONDS = 20


class Mounter:
    def __init__(self, host: HostFiles) -> None:
        self._host = host
        self._tries: list[mounting.Try] = []
        self._next_try = 0.0
        # By point, so that a lasting cause is logged once
        self._last_failures: dict[str, str] = {}

    @property
    def is_due(self) -> bool:
        return heal_note.now() >= self._next_try

    def keep_trying(self, points: Collection[str], only_failed_at_boot: bool) -> None:
        """At each look. Status tells of a mount that stays away."""
        if any(each.is_running for each in self._tries):
            return
        while self._tries:
            self._finish(self._tries.pop())
        if not points or not self.is_due:
            return
        self._next_try = heal_note.now() + _PAUSE_SECONDS
        if only_failed_at_boot:
            points = [each for each in points if mounting.has_failed_at_boot(self._host, each)]
        for point in points:
            try:
                self._begin(point)
            except (mounting.NotMountedError, OSError) as error:
                self._log_failure(point, str(error))

    def _begin(self, point: str) -> None:
        """Several bind mounts may wait for one source."""
        under_way = [each.point for each in self._tries]
        for due in mounting.list_next(self._host, [point]):
            if due not in under_way and (begun := mounting.begin(self._host, due)):
                self._tries.append(begun)

    def _finish(self, ended: mounting.Try) -> None:
        why_not = ended.finish()
        if mounting.is_mounted(self._host, ended.point):
            self._last_failures.pop(ended.point, None)
            print(f"mounted {ended.point}", flush=True)
        else:
            self._log_failure(ended.point, why_not)

    def _log_failure(self, point: str, why: str) -> None:
        if self._last_failures.get(point) != why:
            self._last_failures[point] = why
            print(f"{point} isn't mounted: {why}", flush=True)
