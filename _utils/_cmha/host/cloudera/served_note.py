"""
A host's note of when the service last served there, and of what the host was like at that process's start.

It has three parts: ``times``, which is small and written often; ``start``, the values that a start has
proven; and ``latest``, the last inventory, which saves reading.
"""

from __future__ import annotations

import contextlib
import json
import os
import time
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from _cmha.host.cloudera import inventory
from _cmha.host.cloudera.inventory_files import Files, Item
from _cmha.util import private_file, regular_file

# Raise it when the same host gives another inventory
_VERSIONS = {"times": 1, "start": 1, "latest": 1}
_MOST_BYTES = 16 * 1024 * 1024
# What a process writes at once belongs to its start
_START_SECONDS = 1
_NEEDED_KINDS = {"settings", "certificates", "programs", "user"}


@dataclass(frozen=True)
class Note:
    """``seconds`` is how long an inventory may take."""

    directory: str
    files: Files
    seconds: float

    def begin(self, is_new: bool) -> dict[str, Any]:
        """The part ``times``. Only a host that is new in its cluster knows that it has never served."""
        times = self._read("times")
        if not times or (is_new and not times["is_new"] and not times["last"]):
            times = {"since": int(time.time()), "is_new": is_new, "last": None, "process": None}
            self._write("times", times)
        return times

    def renew(self, find_pid: Callable[[], int | None]) -> None:
        """The service serves now."""
        times = self.begin(False)
        process = times["process"]
        if not process or process != self._identify(process["pid"]):
            process = self._identify(find_pid())
        if process:
            self._note_start(process)
        self._write("times", {**times, "last": int(time.time()), "process": process})

    def compare(self) -> dict[str, Any]:
        """See ``cmha_served.seen``."""
        times, start = self.begin(False), self._read("start")
        changed, unchecked, replaced, is_running = None, [], {}, False
        if start and start["process"] == times["process"]:
            now = self._take(start["values"])
            found = {kind: _differences(kind, start["values"][kind], now[kind]) for kind in now}
            changed = {kind: found[kind] for kind in inventory.KINDS if found.get(kind)}
            unchecked = [kind for kind in inventory.KINDS if kind not in now]
            replaced = _replaced(start["values"], now)
            is_running = start["process"] == self._identify(start["process"]["pid"])
        return {
            "last": times["last"],
            "never": times["is_new"] and not times["last"],
            "since": times["since"],
            "changed": changed,
            "unchecked": unchecked,
            **({"replaced" if is_running else "replaced_since_stop": replaced} if replaced else {}),
        }

    def _note_start(self, process: dict[str, Any]) -> None:
        start = self._read("start")
        values = start["values"] if start.get("process") == process else {}
        missing = {kind: () for kind in inventory.KINDS if kind not in values}
        if not missing:
            return
        age = time.clock_gettime(time.CLOCK_BOOTTIME) - process["ticks"] / os.sysconf("SC_CLK_TCK")
        began, earlier = time.time() - age + _START_SECONDS, self._latest()
        for kind, items in self._take(missing).items():
            values[kind], proven = {}, start.get("values", {}).get(kind, {})
            for name, item in items.items():
                # the process hasn't read what was written after its start, but what was there before
                known = (item, earlier.get(kind, {}).get(name))
                read = (it.value for it in known if it and not began < it.changed <= time.time())
                values[kind][name] = next(read, proven.get(name))
        self._write("start", {"process": process, "values": values})

    def _take(self, kinds: dict[str, Any]) -> inventory.Inventory:
        latest = self._latest()
        found = inventory.take(self.files, kinds, latest, self.seconds)
        if {**latest, **found} != latest:
            self._write("latest", {**latest, **found})
        return found

    def _latest(self) -> inventory.Inventory:
        kinds = self._read("latest").items()
        return {kind: {name: Item(*it) for name, it in items.items()} for kind, items in kinds}

    def _identify(self, pid: int | None) -> dict[str, Any] | None:
        """proc(5): the 22nd field of stat is the start, in ticks since the boot."""
        fields = self.files.text(f"/proc/{pid}/stat").rpartition(")")[2].split()
        boot = self.files.text("/proc/sys/kernel/random/boot_id").strip()
        return {"boot": boot, "pid": pid, "ticks": int(fields[19])} if fields else None

    def _read(self, part: str) -> dict[str, Any]:
        """A part that is damaged, of a later form, or under another key is as none."""
        with contextlib.suppress(OSError, ValueError, RecursionError):
            stored = regular_file.read(f"{self.directory}/{part}.jsonl", _MOST_BYTES)
            head, body = stored.decode().splitlines()
            if json.loads(head) == self._head(part, body):
                return dict(json.loads(body))
        return {}

    def _write(self, part: str, data: dict[str, Any]) -> None:
        body = json.dumps(data)
        content = f"{json.dumps(self._head(part, body))}\n{body}\n".encode()
        with contextlib.suppress(OSError):  # a full disk is no reason to give no status
            private_file.put(f"{self.directory}/{part}.jsonl", content, 0o600, 0o700)

    def _head(self, part: str, body: str) -> dict[str, Any]:
        return {"version": _VERSIONS[part], "check": self.files.tag(body)}


def _replaced(proven: dict[str, Any], now: inventory.Inventory) -> dict[str, bool]:
    """By each file or user that the process found at its start, and that differs now: whether it is gone."""
    return {
        name: name not in now[kind]
        for kind in now.keys() & _NEEDED_KINDS
        for name, old in proven[kind].items()
        if old is not None and (name not in now[kind] or now[kind][name].value not in (old, None))
    }


def _differences(kind: str, proven: dict[str, str | None], now: inventory.Items) -> list[str]:
    names = []
    for name in sorted({*proven, *now}):
        old, item = proven.get(name), now.get(name)
        new = item.value if item else None
        if old == new or (item and (new is None or (item.is_own and old is None))):
            continue
        versions = f" {old} -> {new}" if old else f" {new}"
        how = " (gone)" if not item else versions if kind in inventory.WITH_VERSIONS else ""
        names.append(name.encode(errors="replace").decode() + how)
    return names
