"""Which of Cloudera's packages a host has, by dpkg's files or by what rpm prints."""

from __future__ import annotations

import glob
import re
from typing import NamedTuple

from _cmha.cloudera.host_files import HostFiles
from _cmha.util import patient_glob

# By the grain os_family
WITH_RPM = ("RedHat", "Suse")
_DPKG_STATUS = "/var/lib/dpkg/status"
# What a dpkg that runs, or was killed, has done since it wrote its status
_DPKG_JOURNAL = "/var/lib/dpkg/updates/[0-9]*"
_DPKG_ENTRY = re.compile(
    r"^Package: (cloudera-manager-\S+)\nStatus: \w+ \w+ (\S+)\n(?:.+\n)*?Version: (\S+)", re.M
)
# dpkg(1), "Package states"
_GONE = ("not-installed", "config-files")
_UNFINISHED = ("half-installed", "unpacked", "half-configured")


class Installed(NamedTuple):
    """``unfinished`` names the packages that are half installed: their files may be of two versions."""

    versions: dict[str, str]
    unfinished: list[str]


def names_of(role: str) -> tuple[str, str]:
    return f"cloudera-manager-{role}", "cloudera-manager-daemons"


def rpm_query(role: str) -> list[str]:
    return ["rpm", "--query", "--queryformat", "%{NAME} %{VERSION}-%{RELEASE}\\n", *names_of(role)]


def read_rpm(printed: str) -> Installed:
    """An upgrade that was interrupted leaves both versions in rpm's database."""
    rows = [row for row in map(str.split, printed.splitlines()) if len(row) == 2]
    names = [name for name, _ in rows]
    twice = {name for name in names if names.count(name) > 1}
    return Installed({row[0]: row[1] for row in rows}, sorted(twice))


def read_dpkg(host: HostFiles, role: str) -> Installed:
    journal = sorted(patient_glob.glob(glob.escape(host.root) + _DPKG_JOURNAL))
    paths = [_DPKG_STATUS, *(path.removeprefix(host.root) for path in journal)]
    newest = {
        name: (state, version)
        for path in paths
        for name, state, version in _DPKG_ENTRY.findall(host.text(path))
        if name in names_of(role)
    }
    return Installed(
        {name: version for name, (state, version) in newest.items() if state not in _GONE},
        sorted(name for name, (state, _) in newest.items() if state in _UNFINISHED),
    )
