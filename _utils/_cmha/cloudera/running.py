"""What the kernel says of the running service, and of who else listens. Source: ``proc(5)``."""

from __future__ import annotations

import contextlib
import glob
import ipaddress
import itertools
import os
import re
import struct
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any, NamedTuple

from _cmha.cloudera import roles
from _cmha.cloudera.client_check import USUAL_PORTS
from _cmha.cloudera.host_files import USER, HostFiles
from _cmha.util.host_facts import Running
from _cmha.util.processes import is_stranger, read_stat, uids_with

_COMMANDS = {
    "server": r"\0com\.cloudera\.server\.cmf\.Main\0",
    "agent": r"(/cm-agent/(bin/\.\./)?bin/cm\0agent|/cmf-agent|/src/cmf/agent\.py)\0",
}
# It may hold the agent's port. Alone it serves nobody, so the service doesn't run then.
_STATUS_SERVER = r"/cm-agent/(bin/\.\./)?bin/cm\0status_server\0"
_UNITS = ("cloudera-scm-server", "cloudera-scm-agent", "cloudera-scm-supervisord", "supervisord")
_JAVA = re.compile(r"(/(?!usr/bin/).+)/bin/java")
_TABLES = ("tcp", "tcp6")
_ESTABLISHED, _LISTEN = "01", "0A"


class Server(NamedTuple):
    """``java`` is the home that it was started by, and ``program`` the file that runs. It ``began`` so many
    seconds after 1970, and so many ``ticks`` after the boot."""

    java: str | None
    program: str
    words: list[str]
    began: float
    pid: int = 0
    ticks: int = 0


def find_server(host: HostFiles) -> Server | None:
    for process, program in find_processes(host, "server"):
        if program.endswith("java") and (stat := read_stat(process)[1]):
            booted = time.time() - time.clock_gettime(time.CLOCK_BOOTTIME)
            began = booted + int(stat[19]) / os.sysconf("SC_CLK_TCK")
            words = _read(f"{process}/cmdline").split("\0")
            java, pid = _find_java(process, program), int(os.path.basename(process))
            return Server(java, _target(f"{process}/exe"), words, began, pid, int(stat[19]))
    return None


def is_still_running(host: HostFiles, process: object) -> bool:
    """Of a ``Server``'s pid and ticks, as a note has them."""
    if not isinstance(process, list) or len(process) != 2:
        return False
    stat = read_stat(f"{host.root}/proc/{process[0]}")[1]
    return bool(stat) and int(stat[19]) == process[1]


def list_connections(host: HostFiles, pid: int) -> list[tuple[str, int]]:
    """The address and port at the other end of each of a process's TCP connections."""
    sockets = _list_sockets(f"{host.root}/proc/{pid}")
    found = []
    for name in _TABLES:
        for row in _read_table(host, name):
            if row[3] == _ESTABLISHED and f"socket:[{row[9]}]" in sockets:
                address, port = _read_endpoint(row[2])
                found.append((str(address), port))
    return found


def inspect(host: HostFiles, role: str) -> Running:
    """``java``, the home of the service's; ``own``, what it listens on at each start; the ``others``."""
    listeners, sockets = list(_listeners(host)), set()
    homes: list[str] = []
    commands = f"{_COMMANDS[role]}|{_STATUS_SERVER}" if role == "agent" else _COMMANDS[role]
    for process, program in _find_by_command(host, role, commands):
        homes += filter(None, [_find_java(process, program)])
        sockets |= _list_sockets(process)
    low, high = host.settings("/proc/sys/net/ipv4/ip_local_port_range").split() or (32768, 60999)
    found: Running = {"java": min(homes, default=None), "own": [], "others": []}
    for address, port, inode in listeners:
        is_own = f"socket:[{inode}]" in sockets
        is_fixed = port in USUAL_PORTS[role] or not int(low) <= port <= int(high)
        if is_fixed and not (is_own and address.is_loopback):
            found["own" if is_own else "others"].append({"address": str(address), "port": port})
    return found


def _find_java(process: str, program: str) -> str | None:
    """The path that the service is started by outlives an update of Java, and its target doesn't."""
    java = _JAVA.fullmatch(program) or _JAVA.fullmatch(_target(f"{process}/exe"))
    return os.path.normpath(java[1]) if java else None


def find_processes(host: HostFiles, role: str) -> Iterator[tuple[str, str]]:
    """Those by which the service runs, as its resource agent has it."""
    return _find_by_command(host, role, _COMMANDS[role])


def _find_by_command(host: HostFiles, role: str, commands: str) -> Iterator[tuple[str, str]]:
    uids = uids_with(USER)
    for process in glob.glob(f"{glob.escape(host.root)}/proc/[0-9]*"):
        command = _read(f"{process}/cmdline")
        program = command.partition("\0")[0]
        may_be_role = role == "agent" and program.endswith("java")
        variables = _read(f"{process}/environ").split("\0") if may_be_role else ()
        is_role = any(re.match(roles.MARK, each) for each in variables)
        is_like_ours = is_role or re.search(commands, command)
        if is_like_ours and not is_stranger(process, uids, _UNITS):
            yield process, program


def _listeners(host: HostFiles) -> Iterator[tuple[Any, int, str]]:
    for name in _TABLES:
        # they come before the connections, which may be many thousands
        for row in itertools.takewhile(lambda row: row[3] == _LISTEN, _read_table(host, name)):
            yield *_read_endpoint(row[1]), row[9]


def _read_table(host: HostFiles, name: str) -> Iterator[list[str]]:
    with contextlib.suppress(OSError), open(f"{host.root}/proc/net/{name}") as table:
        yield from map(str.split, itertools.islice(table, 1, None))


def _read_endpoint(field: str) -> tuple[Any, int]:
    words, port = field.split(":")
    packed = (struct.pack("=I", int(each, 16)) for each in re.findall(".{8}", words))
    address = ipaddress.ip_address(b"".join(packed))
    return getattr(address, "ipv4_mapped", None) or address, int(port, 16)


def _list_sockets(process: str) -> set[str]:
    return set(map(_target, glob.glob(f"{glob.escape(process)}/fd/*")))


def _read(path: str) -> str:
    with contextlib.suppress(OSError):  # the process may have ended
        return Path(path).read_bytes().decode(errors="replace")
    return ""


def _target(link: str) -> str:
    with contextlib.suppress(OSError):
        return os.readlink(link)
    return ""
