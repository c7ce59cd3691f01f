"""
The move of a service, watched by a client of the service.
"""

import time

from salt.exceptions import CommandExecutionError

from _cmha.cloudera import client_check
from _cmha.host.cloudera import cmha_failed_start, cmha_page, cmha_roles, scm_active
from _cmha.host.dunders import __grains__
from _cmha.host.pacemaker import crm, crm_resource
from _cmha.host.pacemaker.crm_resource import MoveFailed, StartFailed
from _cmha.host.system import move_lock
from _cmha.pacemaker import crm_mon
from _cmha.util import host_fault, polling

# How often the client asks, in seconds
_PAUSE = 0.1
# For so long, a server that has only just opened its port may turn clients away
_REFUSAL_SECONDS = 10


# Salt 3006 passes no keyword-only arguments
def move(resource, node, addresses, port=None, timeout=600, service=None, roles=None):  # noqa: PLR0917
    """Move a resource and watch it as a client does: ten times a second it asks the service for its page, on
    all the pair's addresses."""
    pages = [
        client_check.Address(each, port, "server", must_admit=True) for each in addresses if port
    ]
    if roles:
        seen_by = "the processes of its roles"
        client = _Client(lambda: _has_roles(resource, node, roles))
    elif port is None:
        seen_by = "Pacemaker's status"
        client = _Client(lambda: bool(crm.started(resource)))
    else:
        seen_by = f"the page on port {port}"  # a documented value of the JSON output
        client = _Client(lambda: _find_answering(addresses, port))
    failed_before, served, late = _failed(resource, node), client.ask(), []
    # each further question to a server that hangs would put its move off
    is_mute = bool(pages) and not roles and not served
    was_admitted = not is_mute and _is_admitted(pages)
    watch = (lambda: None) if is_mute else client.ask
    began = time.time()

    def answered():
        try:
            if roles:
                cmha_roles.wait(roles, timeout, client.ask, resource)
            client.ask_until_answered(timeout, crm_resource.Stay(resource, node).find_end)
        except CommandExecutionError as error:
            if served:
                raise  # it goes back to where somebody answered
            late.append(error if isinstance(error, MoveFailed) else StartFailed(str(error)))

    try:
        with move_lock.held():
            started = crm_resource.move(resource, node, timeout, watch=watch, until=answered)
        if late:
            raise late[0]
        if client.is_missing:  # where it was there already
            client.ask_until_answered(timeout)
    except CommandExecutionError as error:
        if isinstance(error, StartFailed):
            cmha_failed_start.note(error.reason.removeprefix(f"{__grains__['id']}: "), error.time)
        owner = service and scm_active.owner(service, began)
        if owner and owner not in str(error):
            logged = f"; the server's log says: the database is owned by {owner}"
            told = host_fault.list_findings(error)[-1].followed_by(logged)
            raise host_fault.HostFaultError(told.text, told.advice) from None
        raise
    if port or roles:  # else only Pacemaker's start was seen
        cmha_failed_start.end()
    over = [each for each in _failed(resource, node) if each not in failed_before]
    if over:
        crm_resource.cleanup(resource, node)
        # Pacemaker has forgotten where it runs, and probes
        crm_resource.wait(timeout, with_devices=False)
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


def _find_answering(addresses, port):
    return next((each for each in addresses if cmha_page.answers(port, each)), None)


def _has_roles(resource, node, roles):
    """On the other host they run for as long as Pacemaker has their agent started there."""
    where = crm.started(resource)
    if where != [node]:
        return bool(where)
    return set(roles) <= set(cmha_roles.running() or ())


class _Client:
    """Asks a service again and again, and knows for how long nobody answered. ``answers`` may
    say who did: one question can last from the old host's end to the new one's first page."""

    def __init__(self, answers):
        self._answers = answers
        self._last_answer = time.monotonic()
        self._answerer = None
        self.is_missing = False
        self.away = 0.0

    def ask(self):
        answerer, now = self._answers(), time.monotonic()
        if not answerer:
            self.is_missing = True
            return False
        if self.is_missing or self._answerer not in (None, answerer):
            self.away += now - self._last_answer
        self._last_answer, self._answerer, self.is_missing = now, answerer, False
        return True

    def ask_until_answered(self, timeout, find_end=lambda: None):
        waited = polling.until(self.ask, timeout, _PAUSE, find_obstacle=lambda _: find_end())
        if not waited:
            raise waited.obstacle or CommandExecutionError(
                f"{__grains__['id']}: the resource is started, but the service didn't answer within "
                f"{timeout} s"
            )
