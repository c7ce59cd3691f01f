"""Cloudera's packages on the host that the master last saw serving. A dead host can't tell them."""

from __future__ import annotations

import contextlib
from collections.abc import Iterable
from pathlib import Path
from typing import Any

from _cmha.reports import store
from _cmha.util import versioned_json
from _cmha.util.host_facts import Health

_VERSION = 1


def load(opts: dict[str, Any], site: str, pair: str) -> dict[str, str]:
    return dict(versioned_json.load(_path(opts, site, pair), _VERSION).get("packages", {}))


def note(opts: dict[str, Any], site: str, pair: str, facts: Iterable[Health]) -> None:
    serving = [
        needs["packages"] for each in facts if each["answers"] and (needs := each.get("needs"))
    ]
    if len(serving) == 1 and serving[0] and serving[0] != load(opts, site, pair):
        with contextlib.suppress(OSError), store.locked(store.path_of(opts, site, pair)):
            versioned_json.save(_path(opts, site, pair), _VERSION, {"packages": serving[0]})


def _path(opts: dict[str, Any], site: str, pair: str) -> Path:
    return Path(store.path_of(opts, site, pair)).with_suffix(".version")
