"""The HTTP check of Cloudera Manager Server."""

import _cmha

_cmha.refresh()

from _cmha.host.cloudera import cmha_page


def agent_port(port):
    """
    Return the port on which the server must accept the agents' connections (pillar's ``agent_port``), or
    ``None``.

    port
        The port of the server's login page.

    CLI Example: ``salt cms1 cmha_page.agent_port 7180``
    """
    return cmha_page.agent_port(port)
