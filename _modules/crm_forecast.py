"""What the cluster would do when a node dies: asked of Pacemaker's own scheduler, on the configuration and
the state that there are now."""

import _cmha

_cmha.refresh()

from _cmha.host.answers import crm_forecast
from _cmha.released import doors


def after_move(resource, node):
    """
    Where a resource is when it has been moved to a node, and nothing holds it there any more.

    resource
        Id of a resource.
    node
        Name of a node.

    Returns a list of nodes. Raises ``CommandExecutionError`` when no cluster answers here.

    CLI Example: ``salt cms1 crm_forecast.after_move cloudera-scm-server cms2``
    """
    return crm_forecast.after_move(resource, node)


def after_return(resource, node, cleared=()):
    """
    Where a resource is when a node is there again, and what failed on it doesn't count any more.

    resource
        Id of a resource.
    node
        Name of the node.
    cleared
        Ids of constraints that are gone by then.

    Returns a list of nodes. Raises ``CommandExecutionError`` when no cluster answers here.

    CLI Example: ``salt cms1 crm_forecast.after_return cloudera-scm-server cms2``
    """
    return crm_forecast.after_return(resource, node, cleared)


def ended_alone():
    """
    Whether this host ends itself when the other node's cluster is stopped, even in order, and in maintenance
    mode: SBD without a disk goes by quorum alone.

    Raises ``CommandExecutionError`` when no cluster answers here.

    CLI Example: ``salt cms1 crm_forecast.ended_alone``
    """
    return crm_forecast.ended_alone()


def unfenced(node):
    """
    Why a node wouldn't be fenced from here.

    node
        Its name.

    Returns a list of lines; empty when a device that answers can. Raises ``CommandExecutionError`` when no
    cluster answers here.

    CLI Example: ``salt cms1 crm_forecast.unfenced cms2``
    """
    return crm_forecast.unfenced(node)


doors.add_old_names(globals())
