"""
What a host has of all that Cloudera Manager needs there. ``fitness.py`` judges it.

Each look has a thread, since a mount, a name server or a connection may hang. What doesn't come in time is
``None``: unknown. No secret is among the facts.
"""

from __future__ import annotations

import glob
import os
import re
from collections.abc import Callable, Collection, Iterable, Mapping
from concurrent.futures import Future
from functools import partial
from typing import Any

from _cmha.cloudera import (
    admission,
    database_in_use,
    java_trial,
    mounting,
    needs_agent,
    needs_layout,
    needs_server,
    needs_unit,
    packages,
    running,
    tls_ports,
)
from _cmha.cloudera.faults_since_start import PROGRAMS
from _cmha.cloudera.host_files import HostFiles, find_user, unseen_directory
from _cmha.util import patient_glob, refused_logins, tcp
from _cmha.util.deadline import call_all_within, call_within
from _cmha.util.host_facts import JavaTrial, User

Looks = dict[str, Callable[[], Any]]

_KEY_FILE = "/etc/corosync/authkey"
JAVA_HOMES = (
    *("/usr/java/*", "/usr/lib/jvm/*", "/usr/lib64/jvm/*", "/usr/jdk64/*", "/usr/lib/j2*"),
    # jdk, jre, java: any other name there may be a mount that hangs
    *("/opt/*j[adr][kev]*", "/opt/j[adr][kev]*/*", "/usr/local/*j[adr][kev]*"),
)
_DESCRIPTORS = "/opt/cloudera/csd/*.jar"
# A connection gives up a little earlier than its look, so that its silence is a fact
_SHARE_OF_CONNECTION = 0.9
# What only warns is not worth a long wait
_SHARE_OF_LAYOUT = 0.4


def gather(
    role: str,
    seconds: float,
    host: HostFiles,
    skipped: Collection[str] = (),
    units: str = "",
    *,
    has_page_failed: bool = False,
    site: needs_layout.Site | None = None,
) -> dict[str, Any]:
    """The field ``needs`` of a host's answer, as far as its files and sockets say it. ``units`` is what
    ``needs_unit.command`` has printed."""
    usual = (needs_server.DIRECTORY,) if role == "server" else needs_agent.DIRECTORIES
    declared = site.directories if site else ()
    directories = (*usual, *declared)
    patience = seconds * _SHARE_OF_CONNECTION
    if role == "server":
        of_role = _server_looks(host, patience, has_page_failed)
    else:
        of_role = _agent_looks(host, patience, with_server="server" not in skipped)
    looks: Looks = {
        "packages": partial(packages.read_dpkg, host, role),
        **_java_looks(host, role, with_trial=role == "server" and "java" not in skipped),
        "user": _user,
        "running": partial(running.inspect, host, role),
        "unit": partial(needs_unit.find_faults, host, units),
        "likely": partial(_likely_paths, host, role),
        "program": lambda: any(_find(host, each) for each in PROGRAMS[role]),
        "layout": lambda: needs_layout.gather(
            host, role, directories, site=site, skipped=skipped, seconds=seconds * _SHARE_OF_LAYOUT
        ),
        **of_role,
        **{path: partial(host.directory, path) for path in directories},
    }
    if ("database login" if role == "server" else "server") in skipped:
        del looks["admission"]
    if ("database" if role == "server" else "server") in skipped:
        del looks["reach"]
        looks.pop("database change", None)
        looks.pop("moved name", None)
    if "certificates" in skipped:
        del looks["presented"]
    if role == "agent" and needs_agent.would_mount_disk(host):
        looks = {name: it for name, it in looks.items() if name not in (*of_role, "likely")}
    found = call_all_within(seconds, looks)
    _set_apart_what_is_late(found)
    lib_dir = (found.get("agent") or {}).get("lib_dir", needs_agent.STATE_DIRECTORY)
    if lib_dir != needs_agent.STATE_DIRECTORY:
        directories = (*directories, lib_dir)
        found.update({lib_dir: found["lib_dir"]} if "lib_dir" in found else {})
    # The tag of a password stands in for a login. It stays here where it would add nothing.
    is_decided = found.get("admission") or (found.get("reach") or {}).get("fault")
    if found.get("server") and (is_decided or "database login" in skipped):
        found["server"] = {**(found["server"] or {}), "password": None}
    if found.get("server") and found.get("java trial"):
        found["server"] = {**(found["server"] or {}), "java_trial": found["java trial"]}
    installed = found.get("packages") or packages.Installed({}, [])
    late = f"no answer within {seconds:g} s"
    single = ("user", "server", "agent", "reach", "admission", "listening", "identity")
    unmounted = list_mountable(found.get(path) for path in directories)
    return {
        **{name: found.get(name) for name in single},
        **{name: found.get(name) for name in ("running", "unit", "likely", "descriptors", "late")},
        **(found.get("java") or {"java": None}),
        **_seek_own_java(host, found, seconds),
        "reported_name": found.get("reported_name"),
        "presented": found.get("presented") or {},
        "has_program": found.get("program"),
        "failed_at_boot": sorted(filter(partial(mounting.has_failed_at_boot, host), unmounted)),
        "packages": installed.versions,
        "unfinished": installed.unfinished,
        "addresses": found.get("addresses") or [],
        "files": {**(found.get("auto tls") or {}), **(found.get("files") or {})},
        "directories": {
            path: _directory(path, found, late, path in declared) for path in directories
        },
        "database_change": found.get("database change"),
        "moved_name": found.get("moved name"),
        **({"layout": found["layout"]} if found.get("layout") else {}),
    }


def _directory(path: str, found: dict[str, Any], late: str, is_declared: bool) -> dict[str, Any]:
    seen = found.get(path) or unseen_directory(path, None if path in found else late)
    return {**seen, "is_declared": True} if is_declared else seen


def list_mountable(directories: Iterable[Mapping[str, Any] | None]) -> list[str]:
    """The points of these directories that aren't mounted, and that cmha may mount."""
    points = {each["unmounted"] for each in directories if each and not each.get("disk")}
    return sorted(points - {None})


def with_replaced(needs: Any, noted: dict[str, Any] | None) -> Any:
    """``host_facts.Needs`` with what has been replaced below the running service, by ``cmha_served.seen``."""
    replaced = (noted or {}).get("replaced")
    return {**needs, "replaced": replaced} if needs and replaced else needs


def _set_apart_what_is_late(found: dict[str, Any]) -> None:
    """A master takes each fault in ``reach`` and ``admission`` for certain."""
    reach, late = found.get("reach"), found.setdefault("late", {})
    if reach and reach["fault"] == tcp.LATE_LOOKUP:
        late["lookup"] = found.pop("reach")["to"]
    if (agent := found.get("agent")) and "listening" not in found:
        late["own name"] = agent["listening_hostname"]
    if (found.get("admission") or {}).get("has_no_server"):
        late["server"] = found.pop("admission")["to"]
    if (found.get("admission") or {}).get("hangs_up"):
        hung_up = {"to": found.pop("admission")["to"], "fault": tcp.HANGS_UP}
        found.update({"reach": hung_up} if reach and not reach["fault"] else {})
    if "not_ready" in (found.get("admission") or {}):
        said = found.pop("admission")["not_ready"]
        if found.get("reach"):
            found["reach"]["not_ready"] = said
    if (found.get("admission") or {}).get("is_silent"):
        to = found.pop("admission")["to"]
        late.update({"login": to} if reach and not reach["fault"] else {})


def _seek_own_java(host: HostFiles, found: dict[str, Any], seconds: float) -> dict[str, Any]:
    """The running service may have its Java where nobody would look."""
    home, javas = (found.get("running") or {}).get("java"), (found.get("java") or {}).get("javas")
    if not home or javas is None:
        return {}
    if home in javas:
        return {"sought_java": home}
    there = call_within(seconds, partial(find_javas_near, host, home), None)
    return {} if there is None else {"javas": {**javas, **there}, "sought_java": home}


def _java_looks(host: HostFiles, role: str, with_trial: bool) -> Looks:
    """Two looks, so that a Java that is late with its answer is still known to be there."""
    search: Future[dict[str, Any]] = Future()

    def find() -> dict[str, Any]:
        try:
            search.set_result(_java(host, role))
        except Exception as error:
            search.set_exception(error)
        return search.result()

    def try_out() -> JavaTrial:
        found = search.result()
        return java_trial.take(host, found["java"] and found["java"]["home"], found["javas"])

    return {"java": find, "java trial": try_out} if with_trial else {"java": find}


def _server_looks(host: HostFiles, seconds: float, has_page_failed: bool) -> Looks:
    return {
        "server": lambda: needs_server.read_settings(host, host.read(_KEY_FILE)),
        "files": partial(needs_server.find_files, host),
        "auto tls": partial(needs_server.find_auto_tls_files, host),
        "reach": partial(needs_server.try_database, host, seconds, has_page_failed),
        "presented": partial(tls_ports.of_server, host, seconds / 6),
        "admission": partial(admission.try_login, host, seconds, refused_logins.is_backing_off()),
        "addresses": partial(needs_server.resolve_database, host),
        "descriptors": partial(_descriptors, host),
        "database change": partial(database_in_use.find_change, host),
        "moved name": partial(database_in_use.find_moved_name, host),
    }


def _agent_looks(host: HostFiles, seconds: float, with_server: bool) -> Looks:
    return {
        "agent": partial(needs_agent.read_settings, host),
        "files": partial(needs_agent.find_files, host),
        "identity": partial(needs_agent.read_identity, host),
        "reach": partial(needs_agent.try_server, host, seconds),
        "lib_dir": partial(needs_agent.inspect_lib_dir, host),
        # its silence is no finding, and so needs no patience
        "admission": partial(admission.try_handshake, host, seconds / 3),
        "presented": partial(tls_ports.of_agent, host, seconds / 6, with_server),
        "listening": partial(needs_agent.try_listening, host),
        "reported_name": partial(needs_agent.try_reported_name, host),
    }


def _user() -> User:
    user = find_user()
    return {"uid": user.pw_uid if user else None, "gid": user.pw_gid if user else None}


def _likely_paths(host: HostFiles, role: str) -> dict[str, str | None]:
    """The fault of each path that the service needs unless the site has set it up otherwise."""
    logs = f"/var/log/cloudera-scm-{role}"
    found = {logs: None if os.path.isdir(host.root + logs) else "is missing"}
    if role == "server" and not found[logs] and host.permits("w", logs) == [False]:
        found[logs] = "isn't writable"
    paths = [needs_server.DEFAULTS] if role == "server" else needs_agent.list_drivers(host)
    return {**found, **{path: host.file(path, "likely")["fault"] for path in paths}}


def _descriptors(host: HostFiles) -> dict[str, int]:
    return {path: os.path.getsize(host.root + path) for path in _find(host, _DESCRIPTORS)}


def _java(host: HostFiles, role: str) -> dict[str, Any]:
    """``javas`` has all that were found; ``java`` is the guess at what the service would take."""
    named = needs_server.read_variables(host).get("JAVA_HOME") if role == "server" else None
    home = os.path.normpath(named) if named else None
    on_path = os.path.dirname(os.path.dirname(host.resolve("/usr/bin/java")))
    javas = find_javas(host, *JAVA_HOMES, *map(glob.escape, {on_path, home or on_path}))
    if role == "server" and needs_server.is_computed(host, "JAVA_HOME"):
        return {"javas": javas, "java": None}
    taken = {major for path, major in javas.items() if home in (None, path)}
    majors = sorted(filter(None, taken), key=int)
    return {"javas": javas, "java": {"home": home, "found": bool(taken), "majors": majors}}


def find_javas_near(host: HostFiles, home: str) -> dict[str, str | None]:
    """In that directory, and in those beside it."""
    beside = os.path.join(glob.escape(os.path.dirname(home.removesuffix("/jre"))), "*")
    return find_javas(host, glob.escape(home), beside)


def find_javas(host: HostFiles, *patterns: str) -> dict[str, str | None]:
    """By each home, the major version in its file ``release``: to start a Java takes too long."""
    ends = ("/bin/java", "/jre/bin/java")
    programs = [path for each in patterns for end in ends for path in _find(host, each + end)]
    found = {}
    for program, may_run in zip(programs, host.permits("x", *programs)):
        home = program.removesuffix("/bin/java")
        release = host.settings(f"{home.removesuffix('/jre')}/release")
        major = re.search(r'^JAVA_VERSION="(?:1\.)?(\d{1,4})', release, re.M)
        if may_run is not False:
            found[home] = major[1] if major else None
    return found


def _find(host: HostFiles, pattern: str) -> list[str]:
    paths = filter(os.path.exists, patient_glob.glob(glob.escape(host.root) + pattern))
    return [path.removeprefix(host.root) for path in paths]
