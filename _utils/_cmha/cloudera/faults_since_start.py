"""
The rows of ``fitness.ITEMS`` that need no peer: what a host lacks of all that the running service found at
its start. Each fault names in ``proofs`` what the note of that start must show as replaced. During
planned work, that is the service's last start, see ``checks/since_stop.py``.
"""

from __future__ import annotations

import os
from collections.abc import Iterator
from fnmatch import fnmatchcase

from _cmha.cloudera import faults_of_settings, needs_agent, needs_server
from _cmha.cloudera.host_files import USER
from _cmha.cloudera.inspected_host import Fault, Host

# What is started, in releases 6 and 7 and in release 5
PROGRAMS = {
    "server": ("/opt/cloudera/cm/lib/server-*.jar", "/usr/share/cmf/lib/server-*.jar"),
    "agent": ("/opt/cloudera/cm-agent/bin/cm", "/usr/sbin/cmf-agent"),
}


def _advise(host: Host, path: str) -> str:
    if not host.while_stopped:
        return "restore it before the service is stopped or restarted"
    if copy := host.while_stopped["copies"].get(path):
        return f"restore it from {copy}, which the package manager has kept"
    if path in (needs_server.PROPERTIES, needs_server.DEFAULTS, needs_agent.CONFIG):
        return "restore it, with its owner and mode; a package may have kept it as .rpmsave or .dpkg-old"
    return "restore it as it was when the service was stopped"


def unusable_file(host: Host) -> Iterator[Fault]:
    for path, each in host.files.items():
        if each["fault"]:
            text = f"{path} {each['fault']} on {host.name}"
            # no Java starts without the jar of an agent that its options name
            is_guess = each["use"] != "agent" and faults_of_settings.may_be_unread(host, path)
            yield Fault(path, text, _advise(host, path), is_guess, (path,))


def no_program(host: Host) -> Iterator[Fault]:
    """An upgrade brings other names, so only a host that has none has lost it."""
    if host.needs.get("has_program") is False:
        patterns = PROGRAMS["server" if host.needs["server"] else "agent"]
        gone = [path for path in host.replaced if any(fnmatchcase(path, it) for it in patterns)]
        for path in gone[:1]:
            yield Fault(
                "program", f"{path} is missing on {host.name}", _advise(host, path), proofs=(path,)
            )


def unloadable_keys(host: Host) -> Iterator[Fault]:
    """Such a refusal comes before any handshake."""
    seen = host.admission
    is_refused = seen and seen["refusal"] and "has_expired" not in seen
    if seen and is_refused and not any(each["fault"] for each in host.files.values()):
        proofs = tuple(path for path, each in host.files.items() if each["use"] != "settings")
        text = f"the agent on {host.name} can't use TLS: {seen['refusal']}"
        yield Fault("admission", text, "restore the files that config.ini names", proofs=proofs)


def unusable_driver(host: Host) -> Iterator[Fault]:
    """Where no driver is found, its path is only the usual one."""
    server = host.needs["server"]
    driver = server["driver"] if server else None
    if not server or not driver or (not driver["fault"] and driver.get("loads") is not False):
        return
    kind = server["database"].get("type", "jdbc") if server["database"] else "jdbc"
    gone = (path for path, is_gone in host.replaced.items() if is_gone and path.endswith(".jar"))
    proofs = (driver["path"], *(path for path in gone if kind in os.path.basename(path)))
    text = f"the JDBC driver {driver['path']} {driver['fault'] or 'is damaged'} on {host.name}"
    # a new version may bring its driver to a place that isn't known here
    is_guess = host.reads_more or bool(host.while_stopped)
    yield Fault("driver", text, _advise(host, driver["path"]), is_guess, proofs)


def no_database(host: Host) -> Iterator[Fault]:
    server, path = host.needs["server"], needs_server.PROPERTIES
    if server and (not server["database"] or server["database"].get("unprepared")):
        yield Fault(
            path, f"{path} names no database on {host.name}", _advise(host, path), proofs=(path,)
        )


def no_server(host: Host) -> Iterator[Fault]:
    """The package's own file names localhost. So may a site's, with a proxy on each host."""
    path = needs_agent.CONFIG
    if host.while_stopped and host.agent and host.agent["server_host"] == "localhost":
        text = f"{path} has the package's default server_host=localhost on {host.name}"
        is_guess = path not in host.while_stopped["copies"]
        yield Fault(path, text, _advise(host, path), is_guess, (path,))


def no_identity(host: Host) -> Iterator[Fault]:
    """An agent makes a missing uuid anew, and is then another host."""
    for path, uuid in host.identity.items():
        if not uuid and os.path.basename(path) == "uuid":
            yield Fault(
                path, f"{path} is missing on {host.name}", _advise(host, path), proofs=(path,)
            )


def no_user(host: Host) -> Iterator[Fault]:
    if host.needs["user"] and host.needs["user"]["uid"] is None:
        yield Fault(USER, f"{host.name} has no user {USER}", _advise(host, USER), proofs=(USER,))
