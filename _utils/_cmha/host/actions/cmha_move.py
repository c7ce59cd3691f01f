"""
The move of a service, watched by a client of the service.
"""

import time

from salt.exceptions import CommandExecutionError

import _cmha

_cmha.refresh()

from _cmha.pacemaker import crm_mon

# How often the client asks, and how long it waits for an answer, in seconds
_PAUSE = 0.1
_PATIENCE = 1


def __virtual__():
    return True


# Salt 3006 passes no keyword-only arguments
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
    back.

    CLI Example:

    .. code-block:: bash

        salt cms2 cmha_move.move cloudera-scm-server cms2 '[192.0.2.11, 192.0.2.12]' 7180
    """
    if roles:
        seen_by = "the processes of its roles"
        client = _Client(lambda: _has_roles(resource, node, roles))
    elif port is None:
        seen_by = "Pacemaker's status"
        client = _Client(lambda: bool(__salt__["crm.started"](resource)))
    else:
        seen_by = f"HTTP on port {port}"
        client = _Client(lambda: any(_answers(address, port) for address in addresses))
    failed_before, served, late = _failed(resource, node), client.ask(), []
    began = time.time()

    def answered():
        try:
            if roles:
                __salt__["cmha_roles.wait"](roles, timeout, client.ask)
            client.ask_until_answered(timeout)
        except CommandExecutionError as error:
            if served:
                raise  # it goes back to where somebody answered
            late.append(error)

    try:
        started = __salt__["crm_resource.move"](
            resource, node, timeout, watch=client.ask, until=answered
        )
        if late:
            raise late[0]
        client.ask_until_answered(timeout)  # where it was there already
    except CommandExecutionError as error:
        owner = service and __salt__["scm_active.owner"](service, began)
        if owner and owner not in str(error):
            raise CommandExecutionError(
                f"{error}; its log says: the database is owned by {owner}"
            ) from None
        raise
    over = [each for each in _failed(resource, node) if each not in failed_before]
    if over:
        __salt__["crm_resource.cleanup"](resource, node)
        __salt__["crm_resource.wait"](timeout)  # Pacemaker has forgotten where it runs, and probes
    return {
        "away": round(client.away, 1),
        "seen_by": seen_by,
        "started": started,
        "overcome": [crm_mon.failure(each) for each in over],
    }


def _failed(resource, node):
    failures = __salt__["crm.status"]()["failures"]
    return [each for each in failures if (each["resource"], each["node"]) == (resource, node)]


def _answers(address, port):
    return __salt__["cmha_page.answers"](port, address, _PATIENCE)


def _has_roles(resource, node, roles):
    """On the other host they run for as long as Pacemaker has their agent started there."""
    where = __salt__["crm.started"](resource)
    if where != [node]:
        return bool(where)
    return set(roles) <= set(__salt__["cmha_roles.running"]() or ())


class _Client:
    """Asks a service again and again, and knows for how long nobody answered."""

    def __init__(self, answers):
        self._answers = answers
        self._last_answer = time.monotonic()
        self._missed = False
        self.away = 0.0

    def ask(self):
        now = time.monotonic()
        if not self._answers():
            self._missed = True
            return False
        if self._missed:
            self.away += now - self._last_answer
        self._last_answer, self._missed = now, False
        return True

    def ask_until_answered(self, timeout):
        end = time.monotonic() + timeout
        while not self.ask():
            if time.monotonic() > end:
                raise CommandExecutionError(
                    f"{__grains__['id']}: the resource is started, but nobody answers within {timeout} s"
                )
            time.sleep(_PAUSE)
