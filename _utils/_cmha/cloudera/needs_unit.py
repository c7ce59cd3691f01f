"""What systemd needs to start the service's units. Sources: ``systemctl(1)``, ``systemd.exec(5)``."""

from __future__ import annotations

import os
import re
from collections.abc import Iterator, Sequence

from _cmha.cloudera.host_files import HostFiles, find_user

_PATHS = (
    r"^(EnvironmentFile)s?=(/[^*?[\n]*) \(ignore_errors=no\)$",
    r"^(ExecStartPre|ExecStart)=\{ path=(/.*?) ; .* ; ignore_errors=no ;",
    r"^(WorkingDirectory)=(/.*)",
)


def command(units: Sequence[str]) -> list[str]:
    """It names no properties: at one that it doesn't know, systemd 219 leaves out the further units."""
    return ["systemctl", "show", "--", *units]


def find_faults(host: HostFiles, shown: str) -> dict[str, str]:
    """By a path or a user, why systemd would refuse the start. ``shown`` is what ``command`` has printed."""
    found = {}
    for text in shown.split("\n\n"):
        unit = dict(re.findall(r"^(\w+)=(.+)", text, re.M))
        if "Id" not in unit or "RootDirectory" in unit:
            continue
        # a start may bring these
        made = ["/run/", "/var/run/"]
        for kind, parent in (("State", "lib"), ("Logs", "log"), ("Cache", "cache")):
            made += [f"/var/{parent}/{each}" for each in unit.get(f"{kind}Directory", "").split()]
        for setting, path in _paths(host, text, unit):
            mode = os.X_OK if setting.startswith("Exec") else os.F_OK
            if not path.startswith(tuple(made)) and not _is_usable(host, path, mode):
                how = "isn't executable" if os.path.exists(host.root + path) else "is missing"
                found[path] = f"{setting} of {unit['Id']} needs {path}, which {how}"
        user = unit.get("User", "0")
        if not user.isdecimal() and not find_user(user):
            found[user] = f"{unit['Id']} needs the user {user}, which doesn't exist"
    return found


def _is_usable(host: HostFiles, path: str, mode: int) -> bool:
    """A file server may keep root out."""
    return os.access(host.root + path, mode) or bool(host.permits("x" if mode else "e", path)[0])


def _paths(host: HostFiles, text: str, unit: dict[str, str]) -> Iterator[tuple[str, str]]:
    for pattern in _PATHS:
        yield from re.findall(pattern, text, re.M)
    for name in ("ReadWritePaths", "ReadWriteDirectories"):  # the second is systemd 219's
        yield from ((name, path) for path in re.findall(r"(?<!\S)/\S*", unit.get(name, "")))
    # systemd shows that the output goes to a file, and not to which
    files = [unit.get("FragmentPath", ""), *unit.get("DropInPaths", "").split()]
    for name in ("StandardOutput", "StandardError"):
        if unit.get(name) in ("file", "append", "truncate"):
            named = re.findall(rf"^{name}=\w+:(/.*)/", "\n".join(map(host.settings, files)), re.M)
            yield from ((name, path) for path in named[-1:] if "%" not in path)
