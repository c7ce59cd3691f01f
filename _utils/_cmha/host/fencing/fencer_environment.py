"""
The environment in which Pacemaker's fencer runs a fence agent. A proxy or a cloud's credentials there decide
whether a device works, and those of salt-minion don't.

Sources: ``proc(5)``, "environ"; ``systemd.exec(5)``, "Environment Variables in Spawned Processes".
"""

from __future__ import annotations

import contextlib
import glob
import os
import re
import shlex
from pathlib import Path

from _cmha.host.system import cmha_bounded
from _cmha.util import environment_file, processes

# As the kernel has it, cut to 15 characters; and before Pacemaker 2
_FENCERS = ("pacemaker-fence", "stonithd")
_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
# Pacemaker's init script exports what these set
_SETTINGS = ("/etc/default/pacemaker", "/etc/sysconfig/pacemaker")


def read(init: str | None, proc: str = "/proc") -> dict[str, str]:
    """That of the fencer which runs here; where none does, what the next one would get."""
    found = _read_running_fencer(proc)
    if not found:
        found = _read_unit() if init == "systemd" else _read_settings()
    return {"PATH": _PATH, **found}


def _read_running_fencer(proc: str) -> dict[str, str]:
    for pid in filter(str.isdigit, os.listdir(proc)):
        process = f"{proc}/{pid}"
        is_fencer = processes.read_stat(process)[0] in _FENCERS
        # the agent runs as root, so no other user's process may give it an environment
        if is_fencer and not processes.is_stranger(process, {os.getuid()}):
            return _to_variables(_read_text(f"{process}/environ").split("\0"))
    return {}


def _read_unit() -> dict[str, str]:
    of_systemd = cmha_bounded.run(["systemctl", "show-environment"])["stdout"]
    # systemd quotes a value as $'…'
    found = _to_variables(_split(of_systemd.replace("=$'", "='")))
    unit = cmha_bounded.run(["systemctl", "show", "pacemaker.service"])["stdout"]
    for line in re.findall(r"^Environment=(.*)", unit, re.M):
        found.update(_to_variables(_split(line)))
    for pattern in re.findall(r"^EnvironmentFiles?=(.*) \(ignore_errors=\w+\)$", unit, re.M):
        for path in sorted(glob.glob(pattern)):
            found.update(environment_file.parse(_read_text(path), _read_systemd_version))
    return found


def _read_systemd_version() -> int:
    number = re.search(r"\d+", cmha_bounded.run(["systemctl", "--version"])["stdout"])
    return int(number[0]) if number else 0


def _read_settings() -> dict[str, str]:
    return _to_variables(_split("\n".join(map(_read_text, _SETTINGS)), has_comments=True))


def _split(text: str, has_comments: bool = False) -> list[str]:
    with contextlib.suppress(ValueError):
        return shlex.split(text, has_comments)
    return text.split()  # systemd 219 quotes nothing


def _to_variables(assignments: list[str]) -> dict[str, str]:
    parts = (each.partition("=") for each in assignments)
    return {name: value for name, sign, value in parts if name and sign}


def _read_text(path: str) -> str:
    try:
        return Path(path).read_bytes().decode(errors="replace")
    except OSError:
        return ""
