"""The start guard's part of the formula's map."""

from __future__ import annotations

import shlex
from typing import Any

from _cmha.cib import configuration, guard_tag
from _cmha.host.system import start_guard
from _cmha.util import commands

_AGENT_PORT = 9000


def with_setting(pair: dict[str, Any], xml: str) -> dict[str, Any]:
    """Unless pillar says, a new pair is guarded, and one that exists stays as it is: its ``start_guard`` is
    ``None`` where that is off."""
    said, resource = pair.get("start_guard"), pair["resource"]
    if said is not False and not start_guard.is_possible():
        return pair
    if said is None and (guard_tag.is_in(xml) or not configuration.agent(xml, resource)):
        said = True
    if said is None:
        return pair
    pacemaker = guard_tag.declare(pair["pacemaker"], resource, said)
    return {**pair, "start_guard": said, "pacemaker": pacemaker}


def with_files(cmha: dict[str, Any]) -> dict[str, Any]:
    """The map with what ``cmha.guard`` writes, and what ``cmha.no_guard`` removes."""
    guard = None
    if cmha.get("start_guard") and start_guard.is_possible():
        services = [cmha["service"], *cmha["supervisors"]]
        unit_files = start_guard.name_unit_files(services)
        guard = {
            "settings": _quote_settings(cmha, services),
            "unit_files": unit_files,
            "restarts_unchecked": start_guard.restarts_unchecked(),
            "outdated_files": [
                path for path in start_guard.find_drop_ins() if path not in unit_files
            ],
        }
    return {**cmha, "guard": guard, "guard_files": start_guard.find_files()}


def _quote_settings(cmha: dict[str, Any], services: list[str]) -> dict[str, str]:
    node = cmha["node"]["name"]
    peer = next(each for each in cmha["nodes"] if each["name"] != node)
    has_roles = cmha["role"] == "agent"
    settings = {
        "service": cmha["service"],
        "units": " ".join(services),
        "resource": cmha["resource"],
        "roles_agent": f"{cmha['ocf_root']}/resource.d/cm/agent" if has_roles else "",
        "node": node,
        "peer": peer["name"],
        "peers_port": f"{peer['address'] or peer['name']}/{cmha['port'] or _AGENT_PORT}",
        "alert_agent": cmha["alert"]["agent"],
        "spool": cmha["alert"]["spool"],
        "failover": commands.on_pair("failover", cmha),
        "recover": commands.recover(cmha["site"]),
    }
    return {name: shlex.quote(value) for name, value in settings.items()}
