"""The move of a service, watched by a client of the service."""

import _cmha

_cmha.refresh()

from _cmha.host.actions import cmha_move


def move(resource, node, addresses, port=None, timeout=600, service=None, roles=None):  # noqa: PLR0917
    """
    Move a resource and watch it as a client does: ten times a second it asks the service for its page, on all
    the pair's addresses.

    Without a port there is no page; then Pacemaker is asked whether the resource is started, and this host
    whether its ``roles`` run.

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
        Name of the service, whose log may say why nobody answers.
    roles
        List of the roles that have to run on this host before the move has ended, see ``cmha_roles.wait``.

    Returns a mapping: ``away``, the seconds for which nobody answered; ``seen_by``, what was asked;
    ``started``, the nodes where the resource is started afterwards; ``overcome``, a list of lines: failures
    on the node that the move brought, and that were over when somebody answered. They are cleaned up, since
    each counts against the node. Raises CommandExecutionError, and leaves no constraint behind, see
    ``crm_resource.move``; where nobody answers in time, though somebody did before, the resource is moved
    back. ``refusal`` is there only if the node turns away this client, which got the page before.

    CLI Example: ``salt cms2 cmha_move.move cloudera-scm-server cms2 '[192.0.2.11, 192.0.2.12]' 7180``
    """
    return cmha_move.move(resource, node, addresses, port, timeout, service, roles)
