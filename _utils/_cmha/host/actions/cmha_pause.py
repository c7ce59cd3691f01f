"""
A pause: maintenance mode that a person has entered, and that only a person ends. ``salt-run cmha.pause`` and
``salt-run cmha.resume`` look first; these functions don't.
"""

from __future__ import annotations

import os
from typing import TYPE_CHECKING, Any

from salt.exceptions import CommandExecutionError

import _cmha

_cmha.refresh()

from _cmha.cib import configuration, pause_mark
from _cmha.cib.objects import MAINTENANCE
from _cmha.pacemaker import cli
from _cmha.pacemaker.vocabulary import MAINTENANCE_MARK, PAUSE_MARK

if TYPE_CHECKING:
    __salt__: dict[str, Any]
    __grains__: dict[str, Any]

_SETTLE_SECONDS = 120
# As the resource agents advise it to Pacemaker
_STOP_SECONDS = 300
_AGENTS = "/usr/lib/ocf/resource.d/cm"


def __virtual__() -> bool:
    return True


def begin(mark: str) -> bool:
    """
    Enter maintenance mode and mark it as a pause, in one transaction. Waits until Pacemaker has cancelled its
    monitors. A mark that the orchestration has left goes: it would let the next one end the pause.

    mark
        See ``pause_mark.encode``.

    Returns ``True``. Raises ``CommandExecutionError``.

    CLI Example: none; ``salt-run cmha.pause`` is what a person types.
    """
    __salt__["crm.apply"](
        {"properties": {MAINTENANCE: "true", PAUSE_MARK: mark}}, {"properties": [MAINTENANCE_MARK]}
    )
    __salt__["crm_resource.wait"](_SETTLE_SECONDS)
    _require_mode(True)
    return True


def end() -> bool:
    """
    Leave maintenance mode, whoever has entered it, and remove cmha's marks.

    Returns whether there was a mark of a pause. Raises ``CommandExecutionError``.

    CLI Example: none; ``salt-run cmha.resume`` is what a person types.
    """
    changes = __salt__["crm.apply"]({}, {"properties": list(pause_mark.PROPERTIES)})["changes"]
    _require_mode(False)
    return f"properties:{PAUSE_MARK}" in changes


def stop(resource: str, service: str, role: str) -> bool:
    """
    Stop a pair's service on this host, past Pacemaker. A plain stop of Cloudera's agent would leave its roles
    running, so cmha's resource agent does it wherever that is installed.

    resource, service, role
        The pair's.

    Returns ``True``. Raises ``CommandExecutionError`` unless the service is stopped afterwards.

    CLI Example: none; ``salt-run cmha.pause stop=True`` is what a person types.
    """
    agent = f"service:{service}"
    params: dict[str, Any] = {}
    if os.access(f"{_AGENTS}/{role}", os.X_OK):
        agent = f"ocf:cm:{role}"
        known = configuration.primitive(__salt__["crm.query"](), resource)
        params = known.get("params", {}) if known and known["agent"] == agent else {}
        given = {**params, "CRM_meta_timeout": _STOP_SECONDS * 1000}
        environment = {f"OCF_RESKEY_{key}": str(value) for key, value in given.items()}
        command = [f"{_AGENTS}/{role}", "stop"]
    else:
        has_unit = __grains__.get("init") == "systemd"
        command = ["systemctl", "stop", service] if has_unit else ["service", service, "stop"]
        environment = None
    answer = __salt__["cmha_bounded.run"](command, seconds=_STOP_SECONDS, env=environment)
    if __salt__["cmha_resource_agent.runs"](agent, params)["running"] is not False:
        raise CommandExecutionError(
            f"{__grains__['id']}: {service} doesn't stop: {cli.said(answer)}"
        )
    return True


def probe(resource: str) -> bool:
    """
    Have Pacemaker forget what it knows of a resource, and ask its agent on each node. It does that in
    maintenance mode too.

    resource
        Id of a resource.

    Returns ``True``. Raises ``CommandExecutionError``.

    CLI Example:

    .. code-block:: bash

        salt cms1 cmha_pause.probe cloudera-scm-server
    """
    answer = __salt__["cmha_bounded.run"](["crm_resource", "--refresh", "--resource", resource])
    if answer["retcode"] != 0:
        raise CommandExecutionError(
            f"{__grains__['id']}: probing {resource} failed: {cli.said(answer)}"
        )
    __salt__["crm_resource.wait"](_SETTLE_SECONDS)
    return True


def _require_mode(wanted: bool) -> None:
    if __salt__["crm.status"]()["maintenance"] is not wanted:
        raise CommandExecutionError(
            f"{__grains__['id']}: maintenance mode is still {'off' if wanted else 'on'}; another set of "
            "cluster properties may say so, see crm configure show"
        )
