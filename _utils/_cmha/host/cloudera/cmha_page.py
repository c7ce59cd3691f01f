"""
Ask a service for its page, as a client does. That its port takes connections says little: the kernel does
that for a process that hangs, too.
"""

import dataclasses
import logging

from salt.exceptions import CommandExecutionError

from _cmha.cloudera import http_check
from _cmha.host.dunders import __opts__, __pillar__
from _cmha.pillar import spelling
from _cmha.util.host_fault import HostFaultError

log = logging.getLogger(__name__)


def answers(port, address="127.0.0.1", seconds=http_check.MOST_SECONDS):
    """
    Whether the server gives its login page, by HTTP or by HTTPS, and takes the agents' connections.

    A redirect to another port is followed, on the same address. An answer that says that the server has
    failed or isn't ready (5xx) is none; what it says otherwise, as who one is, doesn't matter. As in the
    resource agent, each request has 20 s, and a check that breaks isn't held against the server.

    port
        A TCP port.
    address
        The default is this host's own.
    seconds
        The most that all of it may take, a number. A server that hangs may give its answer byte by byte.
    """
    try:
        return fault(port, address, seconds) is None
    except CommandExecutionError:
        return True


def fault(port, address="127.0.0.1", seconds=http_check.MOST_SECONDS):
    """
    Why a server doesn't answer, or ``None``.

    port, address, seconds
        See ``answers``.

    Returns a mapping: ``detail``, a text where more is known than that nothing comes, or ``None``; and
    ``may_be_starting``, whether a server that starts looks the same.

    Raises ``CommandExecutionError`` if the check itself breaks.
    """
    question = (address, int(port), agent_port(port), float(seconds))
    try:
        found = http_check.fault(*question)
    except Exception as error:
        log.warning("cmha's HTTP check of port %s failed", port, exc_info=True)
        raise HostFaultError(
            f"internal error in cmha's HTTP check ({type(error).__name__})", "see the minion's log"
        ) from None
    return found and dataclasses.asdict(found)


def agent_port(port):
    """The port on which the server has to take the agents' connections, or ``None``: pillar's
    ``agent_port``."""
    pillar = spelling.normalize(__pillar__.get("cmha"))
    return port and http_check.agent_port(pillar, __opts__["id"], int(port))
