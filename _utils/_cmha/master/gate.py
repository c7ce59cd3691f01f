"""
Before a command acts on a host, that host has the modules that this master serves.

A command opens the gate. ``client.Master`` then sends the digest of the served modules with its first
question to each host, and syncs a host that has others. What only reports opens no gate, and syncs nothing.
"""

from __future__ import annotations

import contextlib
import contextvars
import threading
from collections.abc import Iterable, Iterator
from typing import Any

from _cmha.master import fileserver


class Gate:
    """What one command knows of the modules. ``passed`` has the hosts that were compared, or synced: one that
    keeps an earlier release's files beside the master's would never compare equal."""

    def __init__(self) -> None:
        self.passed: set[str] = set()
        self._served: dict[str, tuple[str, bool]] = {}
        self._one_thread = threading.Lock()

    def list_waiting(self, hosts: Iterable[str]) -> list[str]:
        return [host for host in hosts if host not in self.passed]

    def read_served(self, opts: dict[str, Any]) -> tuple[str, bool]:
        """``fileserver.code``, read once. A command that acts asks for it before hosts get any files."""
        saltenv = opts.get("saltenv") or "base"
        with self._one_thread:
            if saltenv not in self._served:
                fileserver.fill_gitfs_cache(opts, saltenv)
                self._served[saltenv] = fileserver.code({**opts, "saltenv": saltenv})
            return self._served[saltenv]

    def note_master_synced(self, opts: dict[str, Any]) -> None:
        served, _ = self.read_served(opts)
        self._served[opts.get("saltenv") or "base"] = served, True


current: contextvars.ContextVar[Gate | None] = contextvars.ContextVar("gate", default=None)


@contextlib.contextmanager
def opened(gate: Gate | None = None) -> Iterator[Gate]:
    gate = gate or current.get() or Gate()
    token = current.set(gate)
    try:
        yield gate
    finally:
        current.reset(token)
