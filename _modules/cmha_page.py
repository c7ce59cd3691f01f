"""Ask a service for its page, as a client does."""

import _cmha

_cmha.refresh()

from _cmha.host.cloudera import cmha_page
from _cmha.released import doors


def agent_port(port):
    """
    The port on which the server has to take the agents' connections, or ``None``: pillar's ``agent_port``.

    port
        That of the page.

    CLI Example: ``salt cms1 cmha_page.agent_port 7180``
    """
    return cmha_page.agent_port(port)


doors.add_old_names(globals())
