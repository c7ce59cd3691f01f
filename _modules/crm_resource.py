"""Operations on a Pacemaker resource: move it, clean up its failures, run its monitor, and wait for it."""

import _cmha

_cmha.refresh()

from _cmha.host.pacemaker import crm_resource


def clear(resource, node=None, only_own=False):
    """
    Remove the location constraints that moves of a resource have left behind.

    resource
        Id of a resource.
    node
        Only the constraints for this node; all of them by default.
    only_own
        Only the constraint of a move of cmha's, on whichever node.

    Returns ``True``. Raises ``CommandExecutionError``.

    CLI Example: ``salt 'cms1*' crm_resource.clear cloudera-scm-server``
    """
    return crm_resource.clear(resource, node, only_own)


def cleanup(resource=None, node=None):
    """
    Clean up the failures of resources, so that the cluster tries again where it had given up.

    resource
        Id of a resource; all of them by default.
    node
        Only the failures on this node; on all of them by default.

    Returns ``True``. Raises ``CommandExecutionError``.

    CLI Example: ``salt 'cms1*' crm_resource.cleanup node=cms2``
    """
    return crm_resource.cleanup(resource, node)


def wait(timeout=600, with_devices=True):
    """
    Wait until the cluster is idle.

    timeout
        Seconds to wait.
    with_devices
        With ``False``, actions on fence devices aren't awaited, and the wait ends when a fencing has failed
        that another resource needs.

    Returns ``True``. Raises ``CommandExecutionError`` when the cluster is still busy.

    CLI Example: ``salt 'cms1*' crm_resource.wait timeout=120``
    """
    return crm_resource.wait(timeout, with_devices)


def comes_up(resource, node, timeout=600):
    """
    Wait until a resource has started on a node, and nowhere else. Other actions of the cluster aren't
    awaited, such as minutes of attempts to reach a fence device that failed with its host.

    resource
        Id of a primitive.
    node
        The node's name.
    timeout
        Seconds to wait.

    Returns ``True`` once it has started, and ``False`` on a timeout, or if the cluster becomes idle first.

    CLI Example: ``salt 'cms2*' crm_resource.comes_up cloudera-scm-server cms2``
    """
    return crm_resource.comes_up(resource, node, timeout)
