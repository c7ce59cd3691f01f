"""
Ask a service for its page, as a client does. That its port takes connections says little: the kernel does
that for a process that hangs, too.
"""

import dataclasses

from _cmha.cloudera import http_check
from _cmha.host.dunders import __opts__, __pillar__
from _cmha.pillar import spelling


def answers(port, address="127.0.0.1", seconds=5):
    """
    Whether the server gives its login page, by HTTP or by HTTPS, and takes the agents' connections.

    A redirect to another port is followed, on the same address. An answer that says that the server has
    failed or isn't ready (5xx) is none; what it says otherwise, as who one is, doesn't matter.

    port
        A TCP port.
    address
        The default is this host's own.
    seconds
        The most that all of it may take, a number. A server that hangs may give its answer byte by byte.
    """
    return fault(port, address, seconds) is None


def fault(port, address="127.0.0.1", seconds=5):
    """
    Why a server doesn't answer, or ``None``.

    port, address, seconds
        See ``answers``.

    Returns a mapping: ``detail``, a text where more is known than that nothing comes, or ``None``; and
    ``may_be_starting``, whether a server that starts looks the same.
    """
    found = http_check.fault(address, int(port), agent_port(port), seconds)
    return found and dataclasses.asdict(found)


def agent_port(port):
    """The port on which the server has to take the agents' connections, or ``None``: pillar's
    ``agent_port``."""
    pillar = spelling.normalize(__pillar__.get("cmha"))
    return port and http_check.agent_port(pillar, __opts__["id"], int(port))
