"""Preflight's warnings on pillar that cmha takes, and that may not do what was meant."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Any

from _cmha.corosync import keys
from _cmha.pillar import paths
from _cmha.util.errors import in_pillar
from _cmha.util.findings import WARNING, Finding


def doubts(case: Any) -> list[Finding]:
    """What was noted when the pillar was read."""
    return [Finding(**each) for each in case.pair.get("doubts", ())]


def keys_without_effect(case: Any) -> Iterator[Finding]:
    """Keys of corosync.conf that the Corosync on a host passes over."""
    said = (each["corosync"] or each["to_come"].get("corosync") for each in case.facts.values())
    numbers = (re.search(r"[1-3]\.\d+(\.\d+)?", version or "") for version in said)
    for version in sorted({number[0] for number in numbers if number}):
        for key, why in _passed_over(case.pair.get("corosync", {}), version):
            path = paths.place_of(case.pair["places"], case.pair["pair"], key)
            yield in_pillar(
                path, Finding("pillar-ignored", WARNING, f"is ignored: {why}", "remove it")
            )


def _passed_over(corosync: dict[str, Any], version: str) -> Iterator[tuple[str, str]]:
    major = int(version[0])
    for (section, key), majors in keys.PASSED_OVER.items():
        value = corosync.get(section, {}).get(key)
        why = (
            value is not None
            and major in majors
            and keys.unknown(major, section, key, value, version)
        )
        if why:
            yield f"{section}:{key}", why
    for number, settings in corosync.get("interface", {}).items():
        if major == 2 and "bindnetaddr" in settings:
            yield f"interface:{number}:bindnetaddr", "Corosync 2.x binds to the node's address"
