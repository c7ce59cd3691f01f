"""The start guard's part of the formula's map."""

from __future__ import annotations

import glob
import os
import shlex
from typing import Any

from _cmha.cib import guard_tag
from _cmha.cloudera import needs_server, packages
from _cmha.host.configuration import hold_map
from _cmha.host.system import start_guard
from _cmha.util import commands

# Formats up to 10 kept a stop by hand here, with a file for each unit
_OLD_STOPS = "/var/run/cmha-hold"


def with_setting(pair: dict[str, Any], xml: str) -> dict[str, Any]:
    """A pair is guarded wherever its host can be, unless pillar says no."""
    is_on = pair.get("start_guard") is not False
    if is_on and not start_guard.is_possible():
        return pair
    pacemaker = guard_tag.declare(pair["pacemaker"], pair["resource"], is_on)
    lacks_record = f'id="{pair["resource"]}"' in xml and start_guard.may_lack_items(
        pair["role"], xml, pair.get("shared_directories", ())
    )
    return {**pair, "start_guard": is_on, "pacemaker": pacemaker, "lacks_record": lacks_record}


def with_files(cmha: dict[str, Any]) -> dict[str, Any]:
    """The map with what ``cmha.guard`` writes, and what ``cmha.no_guard`` removes. A stop by hand holds by
    the same program."""
    guard = None
    is_wanted = cmha.get("start_guard") or cmha.get("stop_by_hand") == hold_map.HOLD
    if is_wanted and start_guard.is_possible():
        services = [cmha["service"], *cmha["supervisors"]]
        unit_files = start_guard.name_unit_files(services)
        others = [path for path in start_guard.find_drop_ins() if path not in unit_files]
        guard = {
            "settings": _quote_settings(cmha, services),
            "unit_files": unit_files,
            "restarts_unchecked": start_guard.restarts_unchecked(),
            "outdated_files": [*others, *start_guard.find_leftovers_of_clean()],
            "import_stop": _import_stop(cmha["service"]),
        }
    return {**cmha, "guard": guard, "guard_files": start_guard.find_files()}


def _import_stop(service: str) -> str | None:
    """The command that moves a stop which still holds into the pair's record."""
    units = [os.path.basename(path) for path in sorted(glob.glob(f"{_OLD_STOPS}/*"))]
    if not units:
        return None
    unit = shlex.quote(service if service in units else units[0])
    return f"/usr/lib/cmha/guard import-stop {unit}"


def _quote_settings(cmha: dict[str, Any], services: list[str]) -> dict[str, str]:
    node = cmha["node"]["name"]
    peer = next(each for each in cmha["nodes"] if each["name"] != node)
    is_server = cmha["role"] == "server"
    directories = [
        *([needs_server.DIRECTORY] if is_server else []),
        *cmha.get("shared_directories", ()),
    ]
    has_port = is_server and cmha["port"]
    settings = {
        "service": cmha["service"],
        "units": " ".join(services),
        "resource": cmha["resource"],
        "packages": " ".join(packages.names_of(cmha["role"])),
        "properties": needs_server.PROPERTIES if is_server else "",
        "directories": "\n".join(directories),
        "roles_agent": "" if is_server else f"{cmha['ocf_root']}/resource.d/cm/agent",
        "skipped": "|".join(cmha["preflight"].get("skip", ())),
        "node": node,
        "peer": peer["name"],
        "peers_port": f"{peer['address'] or peer['name']}/{cmha['port']}" if has_port else "",
        "alert_agent": cmha["alert"]["agent"],
        "spool": cmha["alert"]["spool"],
        **{name: commands.on_pair(name, cmha) for name in ("failover", "pause", "resume")},
        "recover": commands.recover(cmha["site"]),
    }
    return {name: shlex.quote(value) for name, value in settings.items()}
