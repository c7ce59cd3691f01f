"""What this host has of all that Cloudera Manager needs there."""

from __future__ import annotations

from typing import Any

import _cmha

_cmha.refresh()

from _cmha.host.cloudera import cmha_needs
from _cmha.released import doors


def java(home: str) -> dict[str, str | None] | None:
    """
    The Javas that Cloudera Manager's user can run in a directory, and in those beside it.

    home
        What ``JAVA_HOME`` would be.

    Returns the major version by each one's home, or ``None`` where a mount hangs.

    CLI Example: ``salt cms2 cmha_needs.java /srv/jdk-11``
    """
    return cmha_needs.java(home)


def database(login: bool = False) -> dict[str, Any] | None:
    """
    Whether this host reaches the server's database, also behind a proxy that takes connections without one.
    Where the database answers, further calls connect less and less often.

    login
        Log in to PostgreSQL instead, and wait up to 30 s for its answer.

    Returns a mapping: ``to``, the address, and ``fault``, a line or ``None``. Without an address, ``None``.

    CLI Example: ``salt cms2 cmha_needs.database``
    """
    return cmha_needs.database(login)


def greeting() -> dict[str, Any] | None:
    """
    Whether the server's MySQL or MariaDB turns this host away before any login. Don't repeat the call
    in a loop: by default, the database blocks a host after 100 connections in a row without a login.

    Returns a mapping: ``to``, the address, and ``refusal``, the database's words. Otherwise ``None``.

    CLI Example: ``salt cms2 cmha_needs.greeting``
    """
    return cmha_needs.greeting()


def names(role: str) -> dict[str, Any]:
    """
    Whether the names resolve that the service needs here. Waits up to two minutes for silent name servers.

    role
        ``server`` or ``agent``.

    Returns a mapping: ``reach``, with the address of the database or of the server and its ``fault``; and
    ``listening``, with the agent's own name and its ``address``. Each may be ``None``.

    CLI Example: ``salt cms2 cmha_needs.names server``
    """
    return cmha_needs.names(role)


doors.add_old_names(globals())
