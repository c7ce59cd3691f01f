"""
The pause that the master has last seen in force. The file lies beside the pair's history.

The pause's mark is in the CIB, and a host that was out of its cluster when the pause began doesn't have it.
"""

from __future__ import annotations

import contextlib
import urllib.parse
from collections.abc import Iterable
from pathlib import Path
from typing import Any

from _cmha.checks import outlook
from _cmha.reports import store
from _cmha.util import versioned_json
from _cmha.util.host_facts import Health, Pause

Opts = dict[str, Any]

_VERSION = 1
# Of maintenance mode that somebody has set by hand
_UNMARKED: Pause = {"by": None, "since": None, "reason": None}


def load(opts: Opts, site: str, pair: str) -> Pause | None:
    if "cachedir" not in opts:
        return None
    noted = versioned_json.load(_path(opts, site, pair), _VERSION)
    if not noted:
        return None
    return {"by": noted.get("by"), "since": noted.get("since"), "reason": noted.get("reason")}


def list_paused(opts: Opts, site: str) -> list[str]:
    """The names of the site's pairs that are paused."""
    if "cachedir" not in opts:
        return []
    folder = _path(opts, site, "any").parent
    return sorted(urllib.parse.unquote(each.stem) for each in folder.glob("*.pause"))


def is_site_paused(opts: Opts, site: str) -> bool:
    """Whether more than one of its pairs is, so that advice has to name the site."""
    return len(list_paused(opts, site)) > 1


def locate(opts: Opts, site: str, pair: dict[str, Any]) -> dict[str, Any]:
    """A pair's outline, with what an advice needs to name a command for it."""
    return {**pair, "site": site, "is_site_paused": is_site_paused(opts, site)}


def note(opts: Opts, site: str, pair: str, facts: Iterable[Health]) -> None:
    """Only a cluster that runs can tell."""
    views = [each for each in facts if each["cluster"]]
    paused = [each for each in views if outlook.maintenance_of(each) == "somebody"]
    if paused:
        save(opts, site, pair, paused[0].get("pause") or _UNMARKED)
    elif views:
        forget(opts, site, pair)


def save(opts: Opts, site: str, pair: str, pause: Pause) -> None:
    if "cachedir" in opts and pause != load(opts, site, pair):
        with contextlib.suppress(OSError), store.locked(store.path_of(opts, site, pair)):
            versioned_json.save(_path(opts, site, pair), _VERSION, dict(pause))


def save_hosts(opts: Opts, site: str, pair: str, host_ids: Iterable[str]) -> None:
    """The Hadoop hosts that reported when the pause stopped the server."""
    if "cachedir" in opts:
        with contextlib.suppress(OSError), store.locked(store.path_of(opts, site, pair)):
            versioned_json.save(
                _path(opts, site, pair, ".hosts"), _VERSION, {"ids": sorted(host_ids)}
            )


def load_hosts(opts: Opts, site: str, pair: str) -> set[str] | None:
    if "cachedir" not in opts:
        return None
    ids = versioned_json.load(_path(opts, site, pair, ".hosts"), _VERSION).get("ids")
    return set(map(str, ids)) if isinstance(ids, list) else None


def forget(opts: Opts, site: str, pair: str) -> None:
    for suffix in (".pause", ".hosts") if "cachedir" in opts else ():
        with contextlib.suppress(OSError):
            _path(opts, site, pair, suffix).unlink()


def _path(opts: Opts, site: str, pair: str, suffix: str = ".pause") -> Path:
    return Path(store.path_of(opts, site, pair)).with_suffix(suffix)
