"""
The minions of which Salt has cached nothing, and whose pillar has nothing of cmha's: most often the keys of
hosts that are gone. Without this list each search for sites would compile all their pillars.

An entry counts as Salt's cached pillar would: until the minion asks for its pillar, or a site names it.
"""

from __future__ import annotations

import logging
import urllib.parse
from collections.abc import Collection

import salt.cache
from salt.exceptions import SaltException

from _cmha.util import salt_internals
from _cmha.util.salt_internals import Opts

_BANK = "cmha/unrelated_minions"
_VERSION = 1

log = logging.getLogger(__name__)


def among(opts: Opts, minions: Collection[str]) -> set[str]:
    """Those of the minions that are on the list, and haven't asked for their pillar since."""
    # without that cache nothing would ever take a minion off the list
    if not minions or not opts.get("minion_data_cache"):
        return set()
    listed = _load(opts).intersection(minions)
    return listed - salt_internals.minions_with_cached_grains(opts, listed) if listed else listed


def update(opts: Opts, *, unrelated: Collection[str], related: Collection[str]) -> None:
    """Put minions on the list, and take others off."""
    if not opts.get("minion_data_cache") or not (unrelated or related):
        return
    before = _load(opts)
    after = before.union(unrelated).difference(related)
    if after == before:
        return
    try:
        entry = {"version": _VERSION, "minions": sorted(after)}
        salt.cache.factory(opts).store(_BANK, _key(opts), entry)
    except (OSError, SaltException) as error:  # a user who may not write there can still look
        log.info("the cache %s can't be written: %s", _BANK, error)


def _load(opts: Opts) -> set[str]:
    try:
        entry = salt.cache.factory(opts).fetch(_BANK, _key(opts))
        return set(entry["minions"]) if entry["version"] == _VERSION else set()
    except (OSError, SaltException, ValueError, KeyError, TypeError):
        return set()


def _key(opts: Opts) -> str:
    """A minion's pillar may be another one in each environment."""
    environments = f"{opts.get('saltenv') or 'base'}:{opts.get('pillarenv') or ''}"
    return urllib.parse.quote(environments, safe="")
