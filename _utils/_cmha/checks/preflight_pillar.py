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
    pair = case.pair
    versions = {
        each.get("corosync") or each.get("to_come", {}).get("corosync") or ""
        for each in case.facts.values()
    }
    for section, key in keys.PASSED_OVER:
        value = pair.get("corosync", {}).get(section, {}).get(key)
        for version in sorted(versions) if value is not None else ():
            number = re.search(r"([1-3])\.\d+(\.\d+)?", version)
            problem = number and keys.unknown(int(number[1]), section, key, value, number[0])
            if problem:
                path = paths.place_of(pair["places"], pair["pair"], f"{section}:{key}")
                yield in_pillar(
                    path, Finding("pillar-ignored", WARNING, f"is ignored: {problem}", "remove it")
                )
