"""
What a host has of all that Cloudera Manager needs there. ``fitness.py`` judges it.

Each look has a thread, since a mount, a name server or a connection may hang. What doesn't come in time is
``None``: unknown. No secret is among the facts.
"""

from __future__ import annotations

import glob
import os
import re
from collections.abc import Callable, Collection
from functools import partial
from typing import Any

from _cmha.cloudera import admission, needs_agent, needs_server
from _cmha.cloudera.host_files import HostFiles, find_user, unseen_directory
from _cmha.util.deadline import call_all_within

Looks = dict[str, Callable[[], Any]]

_KEY_FILE = "/etc/corosync/authkey"
_JAVA_HOMES = ("/usr/java/*", "/usr/lib/jvm/*", "/usr/lib64/jvm/*", "/usr/jdk64/*", "/usr/lib/j2*")
_DPKG_ENTRY = re.compile(
    r"^Package: (cloudera-manager-\S+)\nStatus: \w+ ok installed\n(?:.+\n)*?Version: (\S+)", re.M
)
# A connection gives up a little earlier than its look, so that its silence is a fact
_SHARE_OF_CONNECTION = 0.9


def packages_of(role: str) -> tuple[str, str]:
    return f"cloudera-manager-{role}", "cloudera-manager-daemons"


def gather(
    role: str, seconds: float, host: HostFiles, skipped: Collection[str] = ()
) -> dict[str, Any]:
    """The field ``needs`` of a host's answer, as far as its files and sockets say it."""
    directories = (needs_server.DIRECTORY,) if role == "server" else needs_agent.DIRECTORIES
    of_role = _server_looks if role == "server" else _agent_looks
    looks: Looks = {
        "packages": partial(_debian_packages, host, role),
        "java": partial(_java, host, role),
        "user": _user,
        **of_role(host, seconds * _SHARE_OF_CONNECTION),
        **{path: partial(host.directory, path) for path in directories},
    }
    if ("database login" if role == "server" else "server") in skipped:
        del looks["admission"]
    found = call_all_within(seconds, looks)
    # The tag of a password stands in for a login. It stays here where it would add nothing.
    is_decided = found.get("admission") or (found.get("reach") or {}).get("fault")
    if found.get("server") and (is_decided or "database login" in skipped):
        found["server"] = {**(found["server"] or {}), "password": None, "password_v2": None}
    late = f"no answer within {seconds:g} s"
    single = ("java", "user", "server", "agent", "reach", "admission", "listening", "identity")
    return {
        **{name: found.get(name) for name in single},
        "packages": found.get("packages") or {},
        "addresses": found.get("addresses") or [],
        "files": {**(found.get("auto tls") or {}), **(found.get("files") or {})},
        "directories": {
            path: found.get(path) or unseen_directory(path, None if path in found else late)
            for path in directories
        },
    }


def _server_looks(host: HostFiles, seconds: float) -> Looks:
    return {
        "server": lambda: needs_server.read_settings(host, host.read(_KEY_FILE)),
        "files": partial(needs_server.find_files, host),
        "auto tls": partial(needs_server.find_auto_tls_files, host),
        "reach": partial(needs_server.try_database, host, seconds),
        "admission": partial(admission.try_login, host, seconds),
        "addresses": partial(needs_server.resolve_database, host),
    }


def _agent_looks(host: HostFiles, seconds: float) -> Looks:
    return {
        "agent": partial(needs_agent.read_settings, host),
        "files": partial(needs_agent.find_files, host),
        "identity": partial(needs_agent.read_identity, host),
        "reach": partial(needs_agent.try_server, host, seconds),
        "admission": partial(admission.try_handshake, host, seconds),
        "listening": partial(needs_agent.try_listening, host),
    }


def _debian_packages(host: HostFiles, role: str) -> dict[str, str]:
    found = _DPKG_ENTRY.findall(host.text("/var/lib/dpkg/status"))
    return {name: version for name, version in found if name in packages_of(role)}


def _user() -> dict[str, int | None]:
    user = find_user()
    return {"uid": user.pw_uid if user else None, "gid": user.pw_gid if user else None}


def _java(host: HostFiles, role: str) -> dict[str, Any] | None:
    """By each Java's file ``release``: to start one takes longer than all the rest."""
    home = needs_server.read_variables(host).get("JAVA_HOME") if role == "server" else None
    if role == "server" and needs_server.is_computed(host, "JAVA_HOME"):
        return None
    homes = [home] if home else _java_homes(host)
    homes = [each for each in homes if host.can_run(f"{each}/bin/java")]
    releases = "\n".join(host.settings(f"{each}/release") for each in homes)
    majors = re.findall(r'^JAVA_VERSION="(?:1\.)?(\d{1,4})', releases, re.M)
    return {"home": home, "found": bool(homes), "majors": sorted(set(majors), key=int)}


def _java_homes(host: HostFiles) -> list[str]:
    found = [path for each in _JAVA_HOMES for path in glob.glob(glob.escape(host.root) + each)]
    on_path = os.path.dirname(os.path.dirname(host.resolve("/usr/bin/java")))
    return [*(path.removeprefix(host.root) for path in found), on_path]
