"""
The CIB with which a new cluster starts. Without one, each node waits 20 s for a DC that can't exist.

The property's id marks it as cmha's, so that whichever transaction comes first can take it out again. Once
the cluster has a resource, that transaction is over, and a property that is still there is pillar's.
"""

from __future__ import annotations

from typing import Any

from _cmha.util import versions

NAME, VALUE, ID = "dc-deadtime", "2s", "cmha-first-start"


def choose_value(pacemaker: str | None) -> str:
    """By Pacemaker's version. 1.1 and the first 2.0 log an error at less than 5 s, and wait their 20 s."""
    return "5s" if versions.is_before(pacemaker, "2.0.5") else VALUE


def add_to_absent(xml: str, declared: Any, absent: Any) -> Any:
    """``absent`` with the property, unless that is declared. What is malformed stays, to be refused."""
    if f'id="{ID}"' not in xml or "<primitive " in xml or not isinstance(declared, dict):
        return absent
    absent = absent or {}
    listed = absent.get("properties") or [] if isinstance(absent, dict) else None
    if not isinstance(listed, list) or NAME in (*(declared.get("properties") or ()), *listed):
        return absent
    return {**absent, "properties": [*listed, NAME]}
