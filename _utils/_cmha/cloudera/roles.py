"""The processes of the Management Service's roles, and a host's note of when it last saw each."""

from __future__ import annotations

import contextlib
import glob
import json
import os
import re
import time
from collections.abc import Iterator, Mapping
from typing import NamedTuple

from _cmha.cloudera.host_files import USER
from _cmha.util import private_file
from _cmha.util.processes import is_stranger, uids_with

# The default of agent_processes: the supervisor names a role's process in its environment
MARK = "^(SUPERVISOR_PROCESS_NAME=|CONF_DIR=/.*/)[0-9]+-cloudera-mgmt-"
# A command's process has more words behind the type
_ROLE = re.compile(rf"{MARK}(\w+)/?".encode())
_ANY_ROLE = re.compile(
    rb"(SUPERVISOR_PROCESS_NAME=|CONF_DIR=/.*/)[0-9]+-([\w-]+-[A-Z][A-Z0-9_]+)/?"
)
_RUN_DIRECTORY = "/var/run/cloudera-scm-agent"
_FOLDERS = "*-cloudera-mgmt-*"
_UNITS = ("cloudera-scm-agent", "cloudera-scm-supervisord", "supervisord")
# ocf:cm:agent reads the note too
NOTE = "cmha-roles.json"
_NOTE_VERSION = 1
# In pillar's preflight:skip
ITEM = "roles"


class Process(NamedTuple):
    """``path`` is in ``/proc``; ``directory`` has the role's settings; ``age`` is in seconds."""

    role: str
    path: str
    directory: str
    age: float


def find_all(processes: str) -> list[str]:
    """Hadoop's roles too, as ``hive-HIVEMETASTORE``. Nobody starts HDFS's balancer again."""
    return sorted(each for each in find_ages(processes, _ANY_ROLE, "*") if "-BALANCER" not in each)


def find_ages(
    processes: str, role_mark: re.Pattern[bytes] = _ROLE, folders: str = _FOLDERS
) -> dict[str, float]:
    """By the type of each role that has a process in this ``/proc``, the seconds of its oldest one."""
    found: dict[str, float] = {}
    for each in find_processes(processes, role_mark, folders):
        found[each.role] = max(each.age, found.get(each.role, 0))
    return found


def find_processes(
    processes: str, role_mark: re.Pattern[bytes] = _ROLE, folders: str = _FOLDERS
) -> Iterator[Process]:
    uids = _uids(folders)
    for path in glob.glob(f"{glob.escape(processes)}/[0-9]*/environ"):
        process = os.path.dirname(path)
        if is_stranger(process, uids, _UNITS):
            continue
        with contextlib.suppress(OSError), open(path, "rb") as file:  # it may have ended
            marks = (role_mark.fullmatch(variable) for variable in file.read().split(b"\0"))
            places: dict[str, str] = {}
            # CONF_DIR sorts first: it has the whole path, and the supervisor only its last part
            for mark in sorted(filter(None, marks), key=lambda each: each[0]):
                places.setdefault(mark[2].decode(), os.fsdecode(mark[0].partition(b"=")[2]))
            for role, place in places.items():
                directory = os.path.join(_RUN_DIRECTORY, "process", place)
                yield Process(role, process, directory, _age(process))


def _uids(folders: str) -> set[int]:
    """Cloudera Manager may give each role a user of its own, who then owns the directory of its process."""
    uids = uids_with(USER)
    for path in (_RUN_DIRECTORY, *glob.glob(f"{_RUN_DIRECTORY}/process/{folders}")):
        with contextlib.suppress(OSError):
            uids.add(os.lstat(path).st_uid)
    return uids


def _age(process: str) -> float:
    """proc(5): the 22nd field of stat has its start, in ticks since the boot."""
    with open(f"{process}/stat", "rb") as file:
        ticks = int(file.read().rpartition(b")")[2].split()[19])
    return time.clock_gettime(time.CLOCK_BOOTTIME) - ticks / os.sysconf("SC_CLK_TCK")


def read_note(path: str) -> dict[str, int]:
    """A note that is damaged, or of a later form, is as none."""
    with contextlib.suppress(OSError, ValueError, TypeError, KeyError, AttributeError):
        with open(path, encoding="utf-8") as file:
            note = json.load(file)
        if note["version"] == _NOTE_VERSION:
            return {name: int(when) for name, when in note["last_seen"].items()}
    return {}


def write_note(path: str, last_seen: Mapping[str, int]) -> None:
    """A full disk is no reason to give no status."""
    note = json.dumps({"version": _NOTE_VERSION, "last_seen": last_seen})
    with contextlib.suppress(OSError):
        private_file.put(path, note.encode(), 0o600)
