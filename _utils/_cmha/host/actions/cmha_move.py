"""
The move of a service, watched by a client of the service.
"""

import time

from salt.exceptions import CommandExecutionError

from _cmha.cloudera import client_check
from _cmha.host.cloudera import cmha_page, cmha_roles, scm_active
from _cmha.host.dunders import __grains__
from _cmha.host.pacemaker import crm, crm_resource
from _cmha.pacemaker import crm_mon
from _cmha.util import polling

# How often the client asks, and how long it waits for an answer, in seconds
_PAUSE = 0.1
_PATIENCE = 1
# For so long, a server that has only just opened its port may turn clients away
_REFUSAL_SECONDS = 10


# Salt 3006 passes no keyword-only arguments
def move(resource, node, addresses, port=None, timeout=600, service=None, roles=None):  # noqa: PLR0917
    """Move a resource and watch it as a client does: ten times a second it asks the service for its page, on
    all the pair's addresses."""
    pages = [
        client_check.Address(each, port, "server", must_admit=True) for each in addresses if port
    ]
    was_admitted = _is_admitted(pages)
    if roles:
        seen_by = "the processes of its roles"
        client = _Client(lambda: _has_roles(resource, node, roles))
    elif port is None:
        seen_by = "Pacemaker's status"
        client = _Client(lambda: bool(crm.started(resource)))
    else:
        seen_by = f"the page on port {port}"  # a released value of the JSON output
        client = _Client(lambda: any(_answers(address, port) for address in addresses))
    failed_before, served, late = _failed(resource, node), client.ask(), []
    began = time.time()

    def answered():
        try:
            if roles:
                cmha_roles.wait(roles, timeout, client.ask)
            client.ask_until_answered(timeout)
        except CommandExecutionError as error:
            if served:
                raise  # it goes back to where somebody answered
            late.append(error)

    try:
        started = crm_resource.move(resource, node, timeout, watch=client.ask, until=answered)
        if late:
            raise late[0]
        client.ask_until_answered(timeout)  # where it was there already
    except CommandExecutionError as error:
        owner = service and scm_active.owner(service, began)
        if owner and owner not in str(error):
            raise CommandExecutionError(
                f"{error}; its log says: the database is owned by {owner}"
            ) from None
        raise
    over = [each for each in _failed(resource, node) if each not in failed_before]
    if over:
        crm_resource.cleanup(resource, node)
        crm_resource.wait(timeout)  # Pacemaker has forgotten where it runs, and probes
    refusal = _find_lasting_refusal(pages) if was_admitted else None
    return {
        **({"refusal": refusal} if refusal else {}),
        "away": round(client.away, 1),
        "seen_by": seen_by,
        "started": started,
        "overcome": [crm_mon.failure(each) for each in over],
    }


def _is_admitted(pages: list[client_check.Address]) -> bool:
    return any(client_check.fault(page) is None for page in pages)


def _find_lasting_refusal(pages: list[client_check.Address]) -> "str | None":
    if polling.until(lambda: _is_admitted(pages), _REFUSAL_SECONDS):
        return None
    return next(filter(None, map(client_check.refusal, pages)), None)


def _failed(resource, node):
    failures = crm.status()["failures"]
    return [each for each in failures if (each["resource"], each["node"]) == (resource, node)]


def _answers(address, port):
    return cmha_page.answers(port, address, _PATIENCE)


def _has_roles(resource, node, roles):
    """On the other host they run for as long as Pacemaker has their agent started there."""
    where = crm.started(resource)
    if where != [node]:
        return bool(where)
    return set(roles) <= set(cmha_roles.running() or ())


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
