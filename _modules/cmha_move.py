"""Move a service, and measure the outage as a client sees it."""

import _cmha

_cmha.refresh()

from _cmha.host.actions import cmha_move


def move(resource, node, addresses, port=None, timeout=600, service=None, roles=None):  # noqa: PLR0917
    """
    Move a resource, and measure the outage by requesting the service's login page ten times a second on all
    of the pair's addresses.

    Without ``port``, it checks instead that Pacemaker has started the resource, and that the ``roles`` run on
    this host.

    resource
        Id of a resource.
    node
        Name of the node to move to.
    addresses
        List of the pair's addresses.
    port
        TCP port of the service.
    timeout
        Seconds to wait.
    service
        Name of the service, whose log may show why it doesn't answer.
    roles
        List of the roles that have to run on this host before the move counts as complete, see
        ``cmha_roles.wait``.

    Returns a mapping: ``away``, the outage in seconds; ``seen_by``, how it was measured; ``started``, the
    nodes where the resource runs afterwards; ``overcome``, the failures on the target node that the resource
    recovered from during the move (they are cleaned up, since each counts against the node); and ``refusal``,
    only if the target node rejects a request that succeeded before the move. On failure it raises
    CommandExecutionError and leaves no constraint behind, see ``crm_resource.move``. If the service answered
    before the move but doesn't answer in time afterwards, it is moved back.

    CLI Example: ``salt cms2 cmha_move.move cloudera-scm-server cms2 '[192.0.2.11, 192.0.2.12]' 7180``
    """
    return cmha_move.move(resource, node, addresses, port, timeout, service, roles)
