"""What ``cmha-one-server`` asks Salt. The answers go to the master's job cache, so they have no secret."""

from __future__ import annotations

import os
import sys
from typing import Any

from salt.exceptions import CommandExecutionError

from _cmha.cib import declaration
from _cmha.host.configuration import formula_map
from _cmha.pillar import site


def list_program(extension_modules: str) -> list[str]:
    return [sys.executable, os.path.join(extension_modules, "utils")]


def describe_site(pillar: Any, minion_id: str) -> dict[str, Any]:
    try:
        defaults, _ = formula_map.tables()
        checked = site.site(pillar, defaults, declaration.check_whole)
        own, _ = site.pair_of(checked, minion_id)
    except (ValueError, CommandExecutionError) as error:
        return {"error": str(error)}
    pairs = {
        pair["role"]: {
            "name": pair["pair"],
            "addresses": {node["id"]: node["address"] for node in pair["nodes"]},
            "directories": pair.get("shared_directories", []),
            "port": pair.get("port"),
        }
        for pair in (*checked["pairs"], own)
    }
    return {"id": minion_id, "role": own["role"], "pairs": pairs}
