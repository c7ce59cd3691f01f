"""
The pillars of minions: as this master compiles them, or has kept them the last time.

Salt takes a tenth of a second for each that it compiles. What it has kept is as good, as long as the minion
sees the same, which only that can say (``cmha_found``).
"""

import contextlib
import functools
import logging
import threading
from pathlib import Path

import salt.utils.data

from _cmha.checks import host_state
from _cmha.master import unrelated_minions
from _cmha.master.client import HostError, ask
from _cmha.pillar import render_errors as pillar_faults
from _cmha.pillar.site_list import is_meant, name_in
from _cmha.util import salt_internals
from _cmha.util.mappings import mapping


def read(opts, also=(), only=None, doubted=None):
    """
    Read the pillars of cmha's minions, and of others.

    opts
        The master's configuration.
    also
        Ids of those others.
    only
        Names of sites: only the minions that this master knows there are read, and the nodes that these
        name. What it knows may be old, so a reading that misses something has to be done again without. The
        default is all.
    doubted
        Ids of minions whose pillar may be another one than this master has kept. The default is all.

    Returns two mappings by minion id: the value of the pillar key ``cmha``; and, of those that have cmha's
    pillar or are in ``also``, why their pillar doesn't render. Then the ids of those whose pillar wasn't
    compiled now.
    """
    kept = _kept_pillars(opts)
    also = kept.keys() & also  # whose key was deleted since is nobody's host
    candidates = {
        minion
        for minion, pillar in kept.items()
        if _may_be_cmhas(pillar) and _may_be_meant(pillar, only)
    }
    uncached = {minion for minion in candidates if kept[minion] is None}
    if doubted is not None:
        candidates -= unrelated_minions.among(opts, uncached)
    wanted = {*candidates, *also}
    guessed = set() if doubted is None else _held(kept, wanted - set(doubted))
    fresh = compiled(opts, wanted - guessed)
    strange = [] if only else _strange(opts, fresh, kept, any_found=bool(guessed))
    absent = _compile_with_grains(opts, strange, fresh)
    found = {**fresh, **{minion: kept[minion] for minion in guessed}}
    # a site's new host, whose pillar was kept before it had one of cmha's
    sites = [pillar.get("cmha") for pillar in found.values()]
    new = {host for host in named(sites) if host in kept and host not in found}
    fresh.update(compiled(opts, new))
    at_odds = _at_odds(opts, {**found, **fresh}, kept)
    absent |= _compile_with_grains(opts, sorted(at_odds - set(strange)), fresh)
    fresh.update(_as_their_sites(at_odds & absent, {**found, **fresh}))
    found.update(fresh)
    pillars = {
        minion: pillar["cmha"]
        for minion, pillar in sorted(found.items())
        if isinstance(pillar.get("cmha"), dict)
    }
    unread = {
        minion: _error(pillar)
        for minion, pillar in fresh.items()
        if minion not in pillars and pillar.get("_errors")
    }
    if pillars:
        unrelated_minions.update(
            opts,
            unrelated=(uncached & fresh.keys()) - pillars.keys() - (unread.keys() - absent),
            related={minion for minion in pillars if kept[minion] is None},
        )
        # of a minion that is gone, and of one that was never cmha's, nobody has to hear
        others = {*strange, *(minion for minion in fresh if _is_broken(kept.get(minion)))}
        others.difference_update(named(pillars.values()))
        unread = {
            minion: why for minion, why in unread.items() if minion in also or minion not in others
        }
    return pillars, unread, guessed


def compiled(opts, minions):
    """
    The pillars of minions, as Salt's ``pillar.show_pillar`` has them.

    opts
        The master's configuration.
    minions
        Their ids.

    Returns a mapping by minion id.
    """
    # in an orchestration that would merge the master's own pillar into each of them
    at_master = {**opts, "pillar": {}}
    return {minion: _compile(at_master, minion) for minion in sorted(minions)}


def renewed(opts: dict, pillars: dict) -> set[str]:
    """Of minions with their pillar ``cmha``, those of which this master has kept another one by now."""
    kept = _kept_pillars(opts) if pillars else {}
    return {minion for minion in pillars if (kept.get(minion) or {}).get("cmha") != pillars[minion]}


def broken(opts):
    """
    The minions whose pillar doesn't render, as far as this master has kept that, by id with the error.

    opts
        The master's configuration.
    """
    found = compiled(opts, [each for each, kept in _kept_pillars(opts).items() if _is_broken(kept)])
    return {minion: _error(pillar) for minion, pillar in found.items() if pillar.get("_errors")}


def named(sites):
    """
    The nodes that sites have, by what may be in a pillar.

    sites
        Values of the pillar key ``cmha``, which may not be checked yet.
    """
    for site in sites:
        for pair in mapping(mapping(site).get("pairs")).values():
            yield from mapping(mapping(pair).get("nodes"))


def _compile_with_grains(opts: dict, minions: list[str], pillars: dict) -> set[str]:
    """Compile the minions' ``pillars`` anew. Their grains come with their question for their pillar.
    Returns those that don't answer."""
    if not minions:
        return set()
    answers = ask(opts, minions, "saltutil.refresh_pillar", wait=True)
    absent = {minion for minion, answer in answers.items() if _is_absent(answer)}
    pillars.update(compiled(opts, set(minions) - absent))
    return absent


def _at_odds(opts: dict, pillars: dict, kept: dict) -> set[str]:
    """Of the sites whose hosts' pillars differ, the hosts whose grains this master hasn't kept."""
    if not opts.get("minion_data_cache"):
        return set()
    uncached = set()
    for pillar in pillars.values():
        hosts = pillars.keys() & named([pillar.get("cmha")])
        if any(pillars[host].get("cmha") != pillar["cmha"] for host in hosts):
            uncached.update(host for host in hosts if kept[host] is None)
    if not uncached:
        return set()
    return uncached - salt_internals.minions_with_cached_grains(opts, uncached)


def _as_their_sites(silent: set[str], pillars: dict) -> dict:
    """For each silent host, the pillar of another host of its site: its own can't be known without grains."""
    taken: dict = {}
    for minion in sorted(pillars.keys() - silent):
        site = pillars[minion].get("cmha")
        hosts = set(named([site]))
        if minion in hosts:
            for host in hosts & silent:
                taken.setdefault(host, {"cmha": site})
    return taken


def _is_absent(answer):
    return isinstance(answer, HostError) and answer.state in (host_state.SILENT, host_state.NO_KEY)


def _error(pillar):
    return " ".join(str(pillar["_errors"][0]).split())


def _held(kept, minions):
    """Those of the minions of which this master has kept a pillar with a site of cmha's."""
    pillars = {minion: kept.get(minion) or {} for minion in minions}
    return {
        minion
        for minion, pillar in pillars.items()
        if not pillar.get("_errors")
        and isinstance(pillar.get("cmha"), dict)
        and pillar["cmha"].get("site") is not None
    }


def _strange(opts, fresh, kept, any_found):
    """The minions of which this master has kept nothing, though it keeps data, and whose pillar may be
    another one with their grains."""
    if not opts.get("minion_data_cache"):
        return []
    any_found = any_found or any("cmha" in pillar for pillar in fresh.values())
    return [
        minion
        for minion, pillar in fresh.items()
        if kept.get(minion) is None and (pillar.get("_errors") or not any_found)
    ]


def _compile(opts, minion):
    grains = salt_internals.cached_grains(opts, minion)
    grains = {"fqdn": minion} if grains is None else grains
    saltenv, pillarenv = opts.get("saltenv") or "base", opts.get("pillarenv")
    return rendered(opts, grains, minion, saltenv, pillarenv)


def rendered(opts, grains, minion, saltenv, pillarenv):
    """
    A pillar as Salt compiles it. What doesn't render is in its key ``_errors``, each fault a line, and
    nowhere else: Salt's log would have the lines around it, and among them passwords.

    opts, grains, minion, saltenv, pillarenv
        See ``salt.pillar.Pillar``.
    """
    compile_pillar = salt_internals.pillar_compiler(opts, grains, minion, saltenv, pillarenv)
    with _unlogged() as lines:
        found = compile_pillar()
    if found.get("_errors"):
        read = functools.partial(_pillar_file, opts, pillarenv or saltenv)
        found["_errors"] = [
            pillar_faults.in_a_line(each, lines.get(each), read)
            for each in map(str, found["_errors"])
        ]
    return found


def _pillar_file(opts, environment, name):
    """The bytes of a file in ``pillar_roots``; none where it comes from elsewhere."""
    for root in opts.get("pillar_roots", {}).get(environment or "base", ()):
        for ending in (".sls", "/init.sls"):
            with contextlib.suppress(OSError):
                return Path(root, name.replace(".", "/") + ending).read_bytes()
    return b""


class _Lines(logging.Handler):
    """By what Salt has to log, the line of a file that is wrong: of YAML's faults it says that nowhere."""

    def __init__(self):
        super().__init__()
        self.of = {}

    def emit(self, record):
        """See ``logging.Handler``."""
        line = getattr(record.exc_info and record.exc_info[1], "line_num", None)
        if line:
            self.of[record.getMessage()] = line


@contextlib.contextmanager
def _unlogged():
    """What this thread has to log meanwhile, nobody gets. Gives the lines that it names, see ``_Lines``."""
    own, root, lines = threading.get_ident(), logging.getLogger(), _Lines()

    def is_anothers(record):
        return record.thread != own

    handlers = list(root.handlers)
    for handler in handlers:
        handler.addFilter(is_anothers)
    root.addHandler(lines)
    try:
        yield lines.of
    finally:
        root.removeHandler(lines)
        for handler in handlers:
            handler.removeFilter(is_anothers)


def _kept_pillars(opts):
    """What the master has kept of each minion's pillar, or ``None``. Salt's own search by pillar passes over
    minions of which it has kept nothing, and its release 3008 begins with nothing."""
    kept = salt_internals.cached_pillars(opts)
    without = [minion for minion, pillar in kept.items() if not pillar]
    if without:  # Salt keeps grains and pillar together
        with_grains = salt_internals.minions_with_cached_grains(opts, without)
        elsewhere = _kept_by_environment(opts, set(without))
        kept.update(
            {
                minion: elsewhere.get(minion, {} if minion in with_grains else None)
                for minion in without
            }
        )
    return kept


def _kept_by_environment(opts, minions):
    """Salt 3008 keeps the pillar of a minion with a ``pillarenv`` under both names. By each such minion, that
    pillar; ``None`` where nobody knows which one is meant, and where it has no nodes of cmha's: it may never
    be refreshed."""
    kept = {}
    for minion, there in salt_internals.cached_pillars_by_environment(opts, minions).items():
        meant = [each for each in there if opts.get("pillarenv") in (None, each)]
        pillar = there[meant[0]] if len(meant) == 1 else None
        kept[minion] = pillar if any(named([mapping(pillar).get("cmha")])) else None
    return kept


def _may_be_meant(pillar, only):
    cmha = (pillar or {}).get("cmha")
    site = cmha.get("site") if isinstance(cmha, dict) else None
    if site is None:
        return not only or cmha is not None
    return is_meant(name_in(cmha), only)


def _may_be_cmhas(pillar):
    """What didn't render when it was kept may have been mended."""
    return (
        pillar is None or _is_broken(pillar) or salt.utils.data.subdict_match(pillar, "cmha:pairs")
    )


def _is_broken(pillar):
    return bool(pillar) and "_errors" in pillar
