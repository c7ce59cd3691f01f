"""Cloudera's packages on the host that the master last saw serving, or that a resume has handed to Pacemaker
as the new version. A dead host can't tell them."""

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
    if len(serving) == 1:
        save(opts, site, pair, serving[0])


def save(opts: dict[str, Any], site: str, pair: str, packages: dict[str, str]) -> None:
    if packages and packages != load(opts, site, pair):
        with contextlib.suppress(OSError), store.locked(store.path_of(opts, site, pair)):
            versioned_json.save(_path(opts, site, pair), _VERSION, {"packages": packages})


def _path(opts: dict[str, Any], site: str, pair: str) -> Path:
    return Path(store.path_of(opts, site, pair)).with_suffix(".version")
