"""
Pacemaker restarts a resource on this host, as it does after a change of its parameters.

Only the CIB's status is touched, once, and Pacemaker does the rest by itself. So nothing is left to clean up
if this job or this host dies, and the resource can fail over at every moment.
"""

from __future__ import annotations

import time

from salt.exceptions import CommandExecutionError

from _cmha.cib import last_operation
from _cmha.host.dunders import __grains__
from _cmha.host.pacemaker import crm, crm_scheduler
from _cmha.host.system import cmha_bounded
from _cmha.pacemaker import cli

_PAUSE_SECONDS = 0.5
# Looks in a row at a cluster that rests, after which it won't act any more
_PATIENCE = 20


def effects(resource: str) -> list[dict[str, str]]:
    """What Pacemaker would do at ``restart``."""
    # crm.query masks secrets, and each resource that has one would look changed
    xml = last_operation.outdate(_cibadmin("--query"), resource, crm.node())
    found: list[dict[str, str]] = crm_scheduler.effects(xml)
    return found


def restart(resource: str, timeout: int = 600) -> bool:
    """Have Pacemaker restart a resource, and wait until it has begun."""
    node = crm.node()
    before = _digests(resource, node)
    if not before:
        raise CommandExecutionError(f"{__grains__['id']}: Pacemaker hasn't started {resource} here")
    outdated = dict.fromkeys(before, last_operation.OUTDATED)
    _record(resource, node, outdated)
    end, rests = time.monotonic() + timeout, 0
    while _digests(resource, node) == outdated:
        rests = rests + 1 if crm.settled() else 0
        if rests > _PATIENCE or time.monotonic() > end:
            _record(resource, node, before)
            raise CommandExecutionError(
                f"{__grains__['id']}: Pacemaker hasn't restarted {resource}; see salt-run cmha.status"
            )
        time.sleep(_PAUSE_SECONDS)
    return True


def _digests(resource: str, node: str) -> dict[str, str]:
    return last_operation.digests(_cibadmin("--query"), resource, node)


def _record(resource: str, node: str, digests: dict[str, str]) -> None:
    path, update = last_operation.path(resource, node), last_operation.update(resource, digests)
    _cibadmin("--modify", "--xpath", path, "--xml-pipe", stdin=update)


def _cibadmin(*options: str, stdin: str | None = None) -> str:
    answer = cmha_bounded.run(["cibadmin", *options], stdin=stdin)
    if answer["retcode"] != 0:
        raise CommandExecutionError(f"{__grains__['id']}: cibadmin failed: {cli.said(answer)}")
    return str(answer["stdout"])
