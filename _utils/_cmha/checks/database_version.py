"""Which version of the server has used the database last. Pure."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from _cmha.cloudera import packages

Report = Mapping[str, Any]
Versions = Mapping[str, str]  # by package


def read(pair: Mapping[str, Any], report: Report, remembered: Versions) -> Versions:
    """``remembered`` is what the master last saw serve. Pacemaker may have failed over since, which only
    the notes of both hosts together can show."""
    served = report["served"]
    with_note = [node for node, each in served.items() if each["state"] != "unknown"]
    if len(with_note) < len(pair["nodes"]):
        return remembered
    node = max(pair["nodes"], key=lambda each: served[each["name"]]["last"] or "")
    note = served[node["name"]]
    is_compared = note["changed"] is not None and "packages" not in note["unchecked"]
    if not is_compared or has_server_changed(report, node["name"]):
        return remembered
    return report["hosts"][node["id"]].get("cloudera") or remembered


def has_server_changed(report: Report, node: str) -> bool:
    """Since it last served there. A changed package is listed by its name, and then its versions."""
    changed = (report["served"][node]["changed"] or {}).get("packages", ())
    return any(each.split()[0].partition(":")[0] in packages.names_of("server") for each in changed)
