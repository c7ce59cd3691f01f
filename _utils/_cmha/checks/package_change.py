"""Whether Cloudera's packages have changed during a pause, and what the resume has to do about it. Pure."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import Any, NamedTuple

from _cmha.checks import service_state
from _cmha.cib.pause_mark import Notes
from _cmha.cloudera import packages

Pair = Mapping[str, Any]
Report = Mapping[str, Any]


class Change(NamedTuple):
    """``before`` and ``now`` are the holder's versions; each is empty where it is unknown."""

    holder: str
    before: str
    now: str
    # The holder has another version than the service last ran with, or has had one during this pause
    is_new_version: bool
    # Why the hosts need the state cmha, or None
    why_apply: str | None
    # As in ``pause_mark``
    stop: str = ""
    differed: Collection[str] = ()


def list_versions(report: Report) -> dict[str, str]:
    """By each node whose host answers. Empty for a host without Cloudera's packages."""
    return {
        each["node"]: name_version(each.get("cloudera", {})) for each in report["hosts"].values()
    }


def name_version(installed: Mapping[str, str]) -> str:
    """A host's packages all have one version, unless an installation is under way."""
    return "/".join(sorted(set(installed.values())))


def find(pair: Pair, report: Report, notes: Notes, holder: str, last_served: str) -> Change:
    """``last_served``, the version that the master last saw serving, stands in where the mark has none."""
    installed = list_versions(report)
    noted = notes["versions"] or dict.fromkeys(installed if last_served else (), last_served)
    # a host that was silent at the pause should have had its peer's version
    before = {
        node: noted.get(node, next(iter(noted.values()), now)) for node, now in installed.items()
    }
    changed = [node for node, now in installed.items() if now and now != before[node]]
    is_holder_silent = holder not in installed
    is_new_version = (
        holder in changed or (is_holder_silent and bool(changed)) or notes["has_changed"]
    )
    if holder not in service_state.of_report(report).answering:
        is_new_version = is_new_version or has_changed_since_start(pair, report, holder)
    why_apply = None
    if changed or is_new_version:
        why_apply = "Cloudera's packages have changed"
    elif any(pair["service"] in at_boot for at_boot in report["at_boot"].values()):
        # as after packages were upgraded and downgraded again
        why_apply = f"{pair['service']} is enabled at boot"
    versions = before.get(holder, ""), installed.get(holder, "")
    return Change(holder, *versions, is_new_version, why_apply, notes["stop"], notes["differed"])


def has_changed_since_start(pair: Pair, report: Report, node: str) -> bool:
    """Since the start of the process that last served there, which may be older than the pause."""
    changed = report["served"].get(node, {}).get("changed") or {}
    names = {line.partition(" ")[0] for line in changed.get("packages", ())}
    return bool(names.intersection(packages.names_of(pair["role"])))
