"""
What the master knew of sites when their pillar was right the last time, for whoever has to see a pair though
its pillar is wrong now. Names, addresses and ports; no settings and no secrets.

It lies in Salt's own cache, of which ``salt-run cache.list cmha/sites`` tells.
"""

import contextlib
import logging
import time
import urllib.parse

import salt.cache
from salt.exceptions import SaltException

from _cmha.pillar import site_list as cmha_sites

_BANK = "cmha/sites"
# Of an entry's form; 067bcce wrote none. A new key of a pair needs no new version: it has a default.
_VERSION = 1
# Without these nobody can look at a pair
_NEEDED = {"pair", "role", "cluster_name", "nodes", "resource", "service", "port", "timeouts"}
# For an entry that was written before a key was known; every other key is None there
_DEFAULTS = {"start_on_boot": "never", "leaves_off": (), "ignored": (), "skipped": ()}

log = logging.getLogger(__name__)


def remember(opts, sites):
    """
    Keep what is known of sites.

    opts
        The master's configuration.
    sites
        A list of sites, as ``cmha.sites`` lists them.
    """
    cache = salt.cache.factory(opts)
    for site in sites:
        # who may not write there, or has no room, can look all the same
        with _logged():
            entry = {"version": _VERSION, "at": int(time.time()), "site": site}
            cache.store(_BANK, _key(site["site"]), entry)


def recall(opts):
    """
    What was known of sites.

    opts
        The master's configuration.

    Returns a mapping by name: ``at``, seconds of the epoch, and ``site``, as ``cmha.sites`` lists it.
    """
    cache, found = salt.cache.factory(opts), {}
    with _logged():
        for key in cache.list(_BANK):
            kept = None
            with _logged():
                kept = cache.fetch(_BANK, key)
            if _is_whole(kept):
                found[kept["site"]["site"]] = _completed(kept)
            else:
                log.warning(
                    "the master's cache of the site %s can't be read, so cmha can show that site only while "
                    "its pillar is valid; salt-run cache.flush %s key=%s removes the entry",
                    *(urllib.parse.unquote(key), _BANK, key),
                )
    return found


def forget(opts, name):
    """
    Know nothing of a site any more.

    opts
        The master's configuration.
    name
        The site's name.
    """
    with _logged():
        salt.cache.factory(opts).flush(_BANK, _key(name))


def _key(name):
    """A name that every kind of cache can have for a file."""
    return urllib.parse.quote(name, safe="")


@contextlib.contextmanager
def _logged():
    try:
        yield
    except (OSError, SaltException, ValueError) as error:
        log.info("the cache %s can't be used: %s", _BANK, error)


def _completed(kept):
    lacking = {**dict.fromkeys(cmha_sites.OUTLINED), **_DEFAULTS}
    pairs = [{**lacking, **pair} for pair in kept["site"]["pairs"]]
    return {"at": kept["at"], "site": {**kept["site"], "pairs": pairs}}


def _is_whole(kept):
    """Another version of cmha may have written it, or half of it be there."""
    try:
        site = kept["site"]
        return (
            isinstance(kept["at"], int)
            and isinstance(site["site"], str)
            and all(len(pair["nodes"]) == 2 and pair.keys() >= _NEEDED for pair in site["pairs"])
        )
    except (KeyError, TypeError):
        return False
