"""What a site's own Salt does on this host that gets into the cluster's way."""

from __future__ import annotations

import logging
import re
from collections.abc import Callable, Collection, Mapping
from typing import Any

from _cmha.host.system import cmha_bounded
from _cmha.util.findings import WARNING, Finding

log = logging.getLogger(__name__)

Salt = Mapping[str, Callable[..., Any]]
Chunk = dict[str, Any]

_BEACONS = ("cmha_alerts", "cmha_watch")
_STOPS_THE_SERVICE = re.compile(r"corosync$|pacemaker$|sbd$|cloudera-manager-")
# A package manager's upgrade that names no package
_UPGRADE_COMMAND = re.compile(
    r"\b(apt(-get|itude)? [^;&|\n]*upgrade|(yum|dnf|zypper) ([^;&|\n]* )?(update|upgrade|up|dup|patch))"
    r"( +-\S+)* *($|[;&|>\n])"
)


def find_test_mode(opts: Mapping[str, Any], grains: Mapping[str, Any], pillar: Any) -> str | None:
    """Where ``test: True`` makes a dry run of each state, in the order in which Salt looks."""
    places = {"the minion's configuration": opts, "its grains": grains, "its pillar": pillar}
    return next((name for name, each in places.items() if each.get("test") is True), None)


def read_other_states(salt: Salt) -> list[Chunk]:
    """The highstate's states, other than cmha's."""
    try:
        chunks = _render_others(salt)
    except Exception:  # whatever another formula raises is no reason to refuse a pair
        log.warning("cmha can't read this host's highstate", exc_info=True)
        return []
    return [
        each
        for each in chunks
        if isinstance(each, dict) and not _is_own(each.get("__sls__", "cmha"))
    ]


def _render_others(salt: Salt) -> list[Any]:
    """cmha's own files take longest to render. They are left out, unless another file fails without them."""
    chunks = []
    for saltenv, files in salt["state.show_top"](queue=False).items():
        if others := [name for name in files if not _is_own(name)]:
            chunks += salt["state.show_low_sls"](others, saltenv=saltenv, queue=False)
    if all(isinstance(each, dict) for each in chunks):
        return chunks
    return list(salt["state.show_lowstate"](queue=False))


def _is_own(sls: str) -> bool:
    return sls.split(".", maxsplit=1)[0] == "cmha"


def find_rival_states(states: list[Chunk], services: Collection[str]) -> list[str]:
    """Lines on the states that start, stop or enable these services."""
    return [
        f"{_describe(each)} controls {name}"
        for each in states
        for name in services
        if _controls(each, re.escape(name) + r"(\.service)?")
    ]


def find_upgrading_states(states: list[Chunk]) -> list[str]:
    """Lines on the states that install each new version of a package whose upgrade stops the service."""
    return [
        f"{_describe(each)} upgrades the cluster's or Cloudera's packages"
        for each in states
        if _upgrades_all(each) or any(map(_STOPS_THE_SERVICE.match, _list_upgraded(each)))
    ]


def _describe(chunk: Chunk) -> str:
    return f"the state {chunk['__id__']} of {chunk['__sls__']} ({chunk['state']}.{chunk['fun']})"


def _upgrades_all(chunk: Chunk) -> bool:
    if chunk["state"] == "cmd":
        return bool(_UPGRADE_COMMAND.search(str(chunk.get("name"))))
    if chunk["state"] == "module":
        return "pkg.upgrade" in (chunk.get("name"), *chunk)
    return (chunk["state"], chunk["fun"]) == ("pkg", "uptodate") and not chunk.get("pkgs")


def _list_upgraded(chunk: Chunk) -> list[str]:
    """The packages that a state names, and keeps at their newest version."""
    if chunk["state"] != "pkg":
        return []
    listed = chunk.get("pkgs") or [{chunk.get("name"): chunk.get("version")}]
    versions: dict[Any, Any] = {}
    for each in listed if isinstance(listed, list) else [listed]:
        versions.update(each if isinstance(each, dict) else {str(each): None})
    takes_newest = chunk["fun"] in ("latest", "uptodate")
    return [str(name) for name, version in versions.items() if takes_newest or version == "latest"]


def _controls(chunk: Chunk, unit: str) -> bool:
    name = str(chunk.get("name"))
    if chunk["state"] == "service":
        return chunk["fun"] not in ("disabled", "unmasked") and bool(re.fullmatch(unit, name))
    verb = "(start|restart|stop|enable)"
    command = rf"systemctl {verb} (--now )?{unit}(?![\w-])|[ /]{unit} {verb}"
    return chunk["state"] == "cmd" and bool(re.search(command, name))


def find_idle_beacons(salt: Salt, host: str) -> list[Finding]:
    """By the running minion's list, if that comes. A look that has tested the states has it already."""
    beacons = cmha_bounded.once(
        ("beacons",), lambda: salt["beacons.list"](return_yaml=False, timeout=3)
    )
    if beacons is None or "result" in beacons:
        return []
    is_off = beacons.get("enabled") is False
    idle = [
        name
        for name in _BEACONS
        if is_off or name not in beacons or {"enabled": False} in list(beacons[name] or ())
    ]
    text = (
        f"salt-minion doesn't run the beacon {' or '.join(idle)}, so this host's events are missing from "
        "alerts and history"
    )
    advice = f"salt {host} state.apply cmha.alerts"
    return [Finding("beacon-stopped", WARNING, text, advice)] if idle else []
