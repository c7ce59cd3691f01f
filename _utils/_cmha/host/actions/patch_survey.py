"""What a patch would do to this host: the updates that it installs or leaves, and what it would break."""

from __future__ import annotations

import fnmatch
import glob
import os
import re
from collections.abc import Iterator
from typing import Any

from _cmha.checks import patch_plan
from _cmha.checks.patch_plan import numbers
from _cmha.cloudera import needs, needs_server, roles, running
from _cmha.cloudera.host_files import PACKAGE_PREFIX, HostFiles
from _cmha.host.system import solver, updates
from _cmha.host.system.updates import Salt, Versions

_CLOUDERAS = (f"{PACKAGE_PREFIX}*", "openjdk8", "oracle-j2sdk1.*")
_SALTS = re.compile(r"(venv-)?salt(-.*)?|python\d*-salt")


def survey(salt: Salt, family: str, order: dict[str, Any]) -> dict[str, Any]:
    """See ``cmha_patch.survey``."""
    updates.refresh(salt, family)
    installed, offered = salt["pkg.list_pkgs"](), solver.list_offered(family)
    reasons = find_kept(family, installed, order)
    for pattern in _held_by_state(salt, order) if order.get("sls") else ():
        reasons.update(dict.fromkeys(fnmatch.filter(installed, pattern), patch_plan.HELD))
    kept = {name: installed[name] for name in reasons}
    waiting = solver.list_waiting(salt, family, kept)
    left = sorted(offered.keys() - {name.partition(":")[0] for name in waiting})
    free = solver.list_offered(family, with_held=False) if left else {}
    stuck = solver.explain(
        family, [name for name in left if name in free and name not in kept], kept
    )
    reasons.update({name: patch_plan.STUCK + why for name, why in stuck.items()})
    return {
        "waiting": waiting,
        "left": {name: reasons[name] if name in free else patch_plan.HELD for name in left},
        "unknown": [each for each in order.get("keep", ()) if not fnmatch.filter(installed, each)],
        "java": _inspect_java(salt, order.get("role", "server"), installed, offered),
        "roles": roles.find_all("/proc") if order.get("role") == "server" else [],
    }


def find_kept(family: str, installed: Versions, order: dict[str, Any]) -> dict[str, str]:
    """By each package that stays as it is, the reason."""
    kept = {}
    if order.get("salt") and (salts := list(filter(_SALTS.fullmatch, installed))):
        offered, most = solver.list_offered(family, with_held=False), numbers(order["salt"])[:2]
        if any(numbers(offered.get(name, ""))[:2] > most for name in salts):
            kept = dict.fromkeys(salts, patch_plan.PAST_MASTER + order["salt"])
    chosen = {
        "kept": order.get("keep", ()),
        "pinned by pillar": order["pinned"],
        "Cloudera's": _CLOUDERAS,
    }
    for why, patterns in chosen.items():
        names = [name for each in patterns for name in fnmatch.filter(installed, each)]
        names += solver.list_siblings(names) if names and family == "Debian" else []
        kept.update({name: why for name in names if name in installed})
    return kept


def _held_by_state(salt: Salt, order: dict[str, Any]) -> Iterator[str]:
    """A test run of pkg.uptodate knows nothing of these."""
    for state in salt["state.show_low_sls"](order["sls"], **order["environment"]):
        if isinstance(state, dict) and state["state"] == "pkg":
            holds = state["fun"] == "held" or state.get("hold")
            names = (state.get("pkgs") or state["name"]) if holds else state.get("exclude", "")
            yield from re.findall(r"[\w.+*?-]+", str(names))


def _inspect_java(salt: Salt, role: str, installed: Versions, offered: Versions) -> dict[str, Any]:
    """``renamed``: by each home whose name has what an update changes of the version, its package."""
    host = HostFiles()
    named = needs_server.read_variables(host).get("JAVA_HOME") if role == "server" else None
    named, renamed = named and os.path.normpath(named), {}
    if (
        named and os.path.islink(named) and not salt["pkg.owner"](named)
    ):  # no update mends this link
        named = os.path.normpath(os.path.join(os.path.dirname(named), os.readlink(named)))
    for home in needs.find_javas(host, *needs.JAVA_HOMES, *[glob.escape(named)] if named else []):
        if (
            re.search(r"\d", home)
            and (name := salt["pkg.owner"](f"{home}/bin/java").split(":")[0]) in offered
        ):
            old, new, path = map(numbers, (installed.get(name, ""), offered[name], home))
            telling = old[
                : next((at for at, both in enumerate(zip(old, new), 1) if len({*both}) > 1), None)
            ]
            if telling and any(path[at : at + len(telling)] == telling for at in range(len(path))):
                renamed.update(dict.fromkeys((home, home.removesuffix("/jre")), name))
    return {"named": named, "running": running.inspect(host, role)["java"], "renamed": renamed}
