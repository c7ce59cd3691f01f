"""What the kernel denies the service here, by the probes of status, in a process that can be killed."""

from __future__ import annotations

import json
import os
import select
import signal
from collections.abc import Collection
from functools import partial
from typing import Any

from _cmha.cloudera import hang_ups, needs_agent, needs_server
from _cmha.cloudera.host_files import HostFiles
from _cmha.cloudera.inspected_host import REACH
from _cmha.cloudera.needs import Looks
from _cmha.util import tcp
from _cmha.util.deadline import call_all_within

# The state of a need. A lack is worded for "cms1 … NEED for 90 s".
THERE, UNKNOWN = "there", "unknown"
UNREACHED, HANGS = "didn't reach", "got no answer from"
HUNG_UP = "was hung up on by"
BROKEN, UNMOUNTED, READ_ONLY = "got errors from", "lacked the mount of", "couldn't write to"

_OF_CONNECTION = {None: THERE, tcp.LATE_LOOKUP: UNKNOWN, tcp.HANGS_UP: HUNG_UP}

_LOOK_SECONDS, _CONNECTION_SECONDS = 7, 6


def is_lack(state: str) -> bool:
    return state not in (THERE, UNKNOWN)


class Prober:
    """``skipped``: pillar's ``preflight:skip``. ``agent_answers`` and ``lib_dir`` are of the last look."""

    def __init__(self, host: HostFiles, role: str, skipped: Collection[str] = ()) -> None:
        self._host, self._role, self._skipped = host, role, skipped
        # By each process that hasn't ended yet, its late probes. These get no second one.
        self._stuck: dict[int, set[str]] = {}
        self._shared: set[str] = set()
        self.agent_answers: bool | None = None
        self.lib_dir = needs_agent.STATE_DIRECTORY

    def look(self, directories: Collection[str], is_suspected: bool = False) -> dict[str, str]:
        """The state of the service's connection, by its address, and of each directory that is shared.
        ``is_suspected``: a proxy before the database may hang up, though the page hasn't failed here."""
        directories = () if "mounts" in self._skipped else directories
        looks: Looks = {
            **self._of_role(is_suspected),
            **{path: partial(self._host.directory, path) for path in directories},
        }
        found = self._run_apart(looks)
        self.agent_answers = found.get("agent")
        self.lib_dir = found.get("lib_dir") or self.lib_dir
        states = {
            path: self._judge(path, found[path]) if path in found else HANGS for path in directories
        }
        # without that mount, the address is that of the package's own config.ini
        has_settings = not is_lack(states.get(needs_agent.SETTINGS_DIRECTORY) or THERE)
        if has_settings and (reach := found.get(REACH)):
            states[reach["to"]] = _OF_CONNECTION.get(reach["fault"], UNREACHED)
        return {need: state for need, state in states.items() if state}

    def _of_role(self, is_suspected: bool) -> Looks:
        if self._role == "server":
            is_suspected = is_suspected or hang_ups.has_page_failed()
            database = partial(
                needs_server.try_database, self._host, _CONNECTION_SECONDS, is_suspected
            )
            return {} if "database" in self._skipped else {REACH: database}
        server = partial(needs_agent.try_server, self._host, _CONNECTION_SECONDS)
        return {
            **({} if "server" in self._skipped else {REACH: server}),
            "agent": partial(needs_agent.try_agent, self._host, _CONNECTION_SECONDS),
            "lib_dir": partial(needs_agent.find_lib_dir, self._host),
        }

    def _judge(self, path: str, seen: dict[str, Any] | None) -> str | None:
        if seen is None:
            return UNKNOWN
        if seen["error"] or seen["unmounted"]:
            return BROKEN if seen["error"] else UNMOUNTED
        if not seen["source"]:  # a mount unit isn't in fstab
            return UNMOUNTED if path in self._shared else None
        self._shared.add(path)
        is_written = path != needs_agent.SETTINGS_DIRECTORY and "directories" not in self._skipped
        is_users = path in (needs_server.DIRECTORY, *needs_agent.ROLE_DIRECTORIES)
        is_denied = seen["read_only"] or (is_users and seen["writable"] is False)
        return READ_ONLY if is_written and is_denied else THERE

    def _run_apart(self, looks: Looks) -> dict[str, Any]:
        """As ``call_all_within``. Of a process that fails or says nothing, each look is ``None``."""
        self._stuck = {
            pid: late for pid, late in self._stuck.items() if not os.waitpid(pid, os.WNOHANG)[0]
        }
        due = {name: looks[name] for name in set(looks).difference(*self._stuck.values())}
        reading, writing = os.pipe()
        with open(reading, "rb") as answer:
            with open(writing, "wb", buffering=0) as pipe:
                if not (pid := os.fork()):
                    try:
                        pipe.write(json.dumps(call_all_within(_LOOK_SECONDS, due)).encode() + b"\n")
                    finally:
                        os._exit(0)
            line = (
                answer.readline() if select.select([answer], [], [], 2 * _LOOK_SECONDS)[0] else b""
            )
        os.kill(pid, signal.SIGKILL)
        found: dict[str, Any] = json.loads(line or "{}")
        self._stuck[pid] = due.keys() - found.keys()
        return found if line else dict.fromkeys(due)
