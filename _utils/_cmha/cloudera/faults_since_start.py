"""
The rows of ``fitness.ITEMS`` that need no peer: what a host lacks of all that the running service found at
its start. Each fault names in ``proofs`` what the note of that start must show as replaced.
"""

from __future__ import annotations

import os
from collections.abc import Iterator

from _cmha.cloudera import faults_of_settings, needs_server
from _cmha.cloudera.host_files import USER
from _cmha.cloudera.inspected_host import Fault, Host

_ADVICE = "bring it back before the service stops"


def unusable_file(host: Host) -> Iterator[Fault]:
    for path, each in host.files.items():
        if each["fault"]:
            text = f"{path} {each['fault']} on {host.name}"
            yield Fault(path, text, _ADVICE, faults_of_settings.may_be_unread(host, path), (path,))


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
    yield Fault("driver", text, _ADVICE, host.reads_more, proofs)


def no_database(host: Host) -> Iterator[Fault]:
    server, path = host.needs["server"], needs_server.PROPERTIES
    if server and (not server["database"] or server["database"].get("unprepared")):
        yield Fault(path, f"{path} names no database on {host.name}", _ADVICE, proofs=(path,))


def no_identity(host: Host) -> Iterator[Fault]:
    """An agent makes a missing uuid anew, and is then another host."""
    for path, uuid in host.identity.items():
        if not uuid and os.path.basename(path) == "uuid":
            yield Fault(path, f"{path} is missing on {host.name}", _ADVICE, proofs=(path,))


def no_user(host: Host) -> Iterator[Fault]:
    if host.needs["user"] and host.needs["user"]["uid"] is None:
        yield Fault(USER, f"{host.name} has no user {USER}", _ADVICE, proofs=(USER,))
