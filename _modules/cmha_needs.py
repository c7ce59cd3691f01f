"""Checks of Cloudera Manager's prerequisites on this host."""

from __future__ import annotations

from typing import Any

import _cmha

_cmha.refresh()

from _cmha.cib import dependencies
from _cmha.host.cloudera import cmha_needs
from _cmha.host.system import start_guard


def mounts(cmha: dict[str, Any]) -> list[str]:
    """
    The lines of a systemd unit that keep the service from starting without its mounts; none without systemd.

    cmha
        What ``cmha.mapped`` returns.

    CLI Example: none; ``cmha.clean`` calls it.
    """
    if not start_guard.is_possible():
        return []
    of_fstab = cmha_needs.list_mount_points(cmha["role"], cmha.get("shared_directories") or ())
    of_cluster = dependencies.list_mounts(list(cmha["pacemaker"]["primitives"].values()))
    # systemd mustn't mount a disk that the other host may have
    return [
        *(f'RequiresMountsFor="{point}"'.replace("%", "%%") for point in of_fstab),
        *(f"AssertPathIsMountPoint={point}".replace("%", "%%") for point in of_cluster),
    ]


def java(home: str) -> dict[str, str | None] | None:
    """
    List the Java installations that Cloudera Manager's user can run in a directory and its sibling
    directories.

    home
        The directory, as it would be written in ``JAVA_HOME``.

    Returns a mapping of directory to major version, or ``None`` if a mount hangs.

    CLI Example: ``salt cms2 cmha_needs.java /srv/jdk-11``
    """
    return cmha_needs.java(home)


def database(login: bool = False) -> dict[str, Any] | None:
    """
    Test whether this host reaches the server's database. Also detects a proxy that accepts connections but
    has no database behind it. While the database answers, repeated calls connect less and less often.

    login
        Log in to PostgreSQL instead, and wait up to 30 s for its answer.

    Returns a mapping: ``to``, the address, and ``fault``, a message or ``None``. Returns ``None`` if no
    database address is configured.

    CLI Example: ``salt cms2 cmha_needs.database``
    """
    return cmha_needs.database(login)


def greeting() -> dict[str, Any] | None:
    """
    Test whether the server's MySQL or MariaDB database rejects this host before the login. Don't repeat the
    call in a loop: by default, the database blocks a host after 100 connections in a row without a login.

    Returns a mapping: ``to``, the address, and ``refusal``, the database's error message. Otherwise ``None``.

    CLI Example: ``salt cms2 cmha_needs.greeting``
    """
    return cmha_needs.greeting()


def names(role: str) -> dict[str, Any]:
    """
    Test whether the host names that the service needs resolve on this host. Waits up to two minutes for
    unresponsive name servers.

    role
        ``server`` or ``agent``.

    Returns a mapping: ``reach``, with the address of the database or of the server and its ``fault``; and
    ``listening``, with the agent's own name and its ``address``. Each may be ``None``.

    CLI Example: ``salt cms2 cmha_needs.names server``
    """
    return cmha_needs.names(role)
