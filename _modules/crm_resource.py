"""What is done to a resource of Pacemaker's: move it, forget its failures, ask its monitor, wait."""

import _cmha

_cmha.refresh()

from _cmha.host.pacemaker import crm_resource


def move(resource, node, timeout=600, keep=False, watch=None, until=None):  # noqa: PLR0917
    """
    Move a resource to a node, and wait until it has started there and nowhere else.

    ``crm_resource --move`` makes a location constraint, which would pin the resource for good. It
    is cleared afterwards, whether or not the move went well. A move that failed is taken back: the resource
    is moved where it ran. What has failed of other resources on the node is cleaned up; the resource's own
    failure too, when that is what keeps it from there.

    resource
        Id of a resource.
    node
        Name of the node to move to.
    timeout
        Seconds to wait, 600 by default: Cloudera Manager takes minutes.
    keep
        Leave the constraint behind.
    watch
        For modules: called without arguments ten times a second while the resource moves.
    until
        For modules: called without arguments when the resource has started. The constraint holds it there
        until that returns; where it raises ``CommandExecutionError``, the move has failed.

    Returns the list of the nodes where the resource is started, that is ``[node]``. Raises
    ``CommandExecutionError`` when its stop or its start there fails, or the resource didn't arrive in time;
    it says where the resource is then.

    CLI Example: ``salt 'cms1*' crm_resource.move cloudera-scm-server cms2``
    """
    return crm_resource.move(resource, node, timeout, keep, watch, until)


def begin_move(resource, node):
    """
    Let a move begin, and wait for nothing. It leaves a location constraint, which ``clear`` removes.

    resource
        Id of a resource.
    node
        Name of the node to move to.

    Returns ``True``. Raises ``CommandExecutionError``.

    CLI Example: ``salt 'cms1*' crm_resource.begin_move cloudera-scm-server cms2``
    """
    return crm_resource.begin_move(resource, node)


def clear(resource, node=None):
    """
    Remove the location constraints that moves of a resource have left behind.

    resource
        Id of a resource.
    node
        Only those about this node; all of them by default.

    Returns ``True``. Raises ``CommandExecutionError``.

    CLI Example: ``salt 'cms1*' crm_resource.clear cloudera-scm-server``
    """
    return crm_resource.clear(resource, node)


def cleanup(resource=None, node=None):
    """
    Forget the failures of resources, so that the cluster tries again where it had given up.

    resource
        Id of a resource; all of them by default.
    node
        Only the failures on this node; on all of them by default.

    Returns ``True``. Raises ``CommandExecutionError``.

    CLI Example: ``salt 'cms1*' crm_resource.cleanup node=cms2``
    """
    return crm_resource.cleanup(resource, node)


def wait(timeout=600):
    """
    Wait until the cluster has nothing left to do.

    timeout
        Seconds to wait.

    Returns ``True``. Raises ``CommandExecutionError`` when the cluster is still busy.

    CLI Example: ``salt 'cms1*' crm_resource.wait timeout=120``
    """
    return crm_resource.wait(timeout)


def comes_up(resource, node, timeout=600):
    """
    Wait until a resource has started on a node, and nowhere else. What the cluster does beside that keeps
    nobody waiting: it may try for minutes to reach a fence device that died with its host.

    resource
        Id of a primitive.
    node
        The node's name.
    timeout
        Seconds to wait.

    Returns whether it has. It hasn't either when the cluster has nothing left to do.

    CLI Example: ``salt 'cms2*' crm_resource.comes_up cloudera-scm-server cms2``
    """
    return crm_resource.comes_up(resource, node, timeout)


def check(resource):
    """
    Run a resource's own monitor on this host, now, whatever the cluster believes.

    resource
        Id of a primitive.

    Returns ``{'running': bool or None, 'rc': int, 'text': str}``. ``rc`` is the agent's in OCF's
    terms, into which what an LSB script says is translated: 0 running, 8 running promoted,
    7 not running; with any other ``running`` is ``None``, for nobody can tell.

    CLI Example: ``salt 'cms1*' crm_resource.check cloudera-scm-server``
    """
    return crm_resource.check(resource)
