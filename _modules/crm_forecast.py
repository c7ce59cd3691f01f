"""Predict what the cluster would do if a node failed, by running Pacemaker's scheduler on the current CIB."""

import _cmha

_cmha.refresh()

from _cmha.checks import host_findings
from _cmha.host.answers import crm_forecast


def after_move(resource, node):
    """
    Predict where a resource would run after a move to a node, once the move's constraint is removed.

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
    Predict where a resource would run after a node rejoins and the node's failures are cleaned up.

    resource
        Id of a resource.
    node
        Name of the node.
    cleared
        Ids of constraints to treat as removed.

    Returns a list of nodes. Raises ``CommandExecutionError`` when no cluster answers here.

    CLI Example: ``salt cms1 crm_forecast.after_return cloudera-scm-server cms2``
    """
    return crm_forecast.after_return(resource, node, cleared)


def ended_alone():
    """
    Return whether SBD would reset this host when the cluster stops on the other node. Diskless SBD relies on
    quorum alone, so this can happen even after a clean stop, and in maintenance mode.

    Raises ``CommandExecutionError`` when no cluster answers here.

    CLI Example: ``salt cms1 crm_forecast.ended_alone``
    """
    return crm_forecast.ended_alone()


def unfenced(node):
    """
    List the reasons why this host couldn't fence a node.

    node
        The node's name.

    Returns a list of findings; it is empty if a responding device can fence the node. Raises
    ``CommandExecutionError`` when no cluster answers here.

    CLI Example: ``salt cms1 crm_forecast.unfenced cms2``
    """
    return host_findings.to_json(crm_forecast.unfenced(node))
