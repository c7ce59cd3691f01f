"""
The sites that this master finds: by the pillars that it has kept, as long as hosts see the same.

What it has kept may be old. So nothing wrong is said of it; and before anything is done with a site, one of
its hosts has told what it sees, or its pillars were compiled.
"""

import functools
from collections import namedtuple

from _cmha.master import pillar_cache as cmha_pillars
from _cmha.pillar import site as cmha_site
from _cmha.pillar import site_list as cmha_sites
from _cmha.util.findings import ERROR, Finding
from _cmha.util.mappings import mapping

Found = namedtuple("Found", "models pillars errors unread minions guessed")
Found.__doc__ = """
What a search has found: ``models``, ``pillars`` (by site) and ``errors``, see ``cmha_sites.read``;
``unread``, and by minion what its pillar says, ``minions``, see ``cmha_pillars.read``; and by site the ids of
those of its minions whose pillar wasn't compiled, ``guessed``.
"""


def search(opts, defaults, wrong=None, only=None, also=(), doubted=None):  # noqa: PLR0917
    """
    Find the sites.

    opts
        The master's configuration.
    defaults
        The content of ``cmha/defaults.yaml``.
    wrong
        Why there are no defaults: a finding.
    only
        Names of sites, or globs; the default is all.
    also, doubted
        See ``cmha_pillars.read``.

    Returns a ``Found``.
    """
    if wrong:
        return Found([], {}, [wrong], {}, {}, {})
    found = _in_kept(opts, defaults, only, also, set(doubted)) if doubted is not None else None
    if not found or _is_missing(found, only):
        found = _search(opts, defaults, only, also)
    if not found.minions and not found.unread:
        found.errors.append(_none_here(opts))
    elif _is_missing(found, only):  # it may be the site of those whose pillar has never rendered
        found.unread.update(cmha_pillars.broken(opts))
    return found


def _none_here(opts):
    if opts.get("order_masters"):
        return Finding(
            "no-sites",
            ERROR,
            "no minion of this master has cmha:pairs in its pillar; this is a master of masters "
            "(order_masters): run cmha on the master that the hosts connect to",
        )
    return Finding(
        "no-sites",
        ERROR,
        "no minion's pillar has cmha:pairs",
        "assign the site's pillar in the pillar top file, then run salt '*' saltutil.refresh_pillar",
    )


def _in_kept(opts, defaults, only, also, doubted):
    """What there is as far as kept pillars say; what is wrong is said only of those that were compiled."""
    while True:
        found = _search(opts, defaults, only, also, doubted)
        nodes = {node["id"] for model in found.models for node in cmha_sites.nodes(model)}
        # a quorum device's minion is no node, and isn't asked what it sees
        unsettled = set().union(*found.guessed.values()) - nodes
        if not unsettled:
            return found
        doubted |= unsettled


def _is_missing(found, only):
    """Whether somebody means a site that no kept pillar names."""
    return any(
        not any(cmha_sites.is_meant(name, [each]) for name in found.pillars) for each in only or ()
    )


def _search(opts, defaults, only, also, doubted=None):
    # with a glob nobody could tell that a site is missing
    names = None if any(map(cmha_sites.is_glob, only or ())) else only
    found = _read(opts, defaults, only, also, names, doubted)
    if names and (found.unread or (doubted is None and found.errors)):
        # whose pillar it is that doesn't render, and what another site has to do with it, tells what this
        # master has kept of the others
        read = {*found.minions, *found.unread} if doubted is None else doubted
        found = _read(opts, defaults, only, also, None, read)
    if names and doubted is None and _is_missing(found, only):
        found = _read(opts, defaults, only, also, None, None)
    return found


def _read(opts, defaults, only, also, names, doubted):  # noqa: PLR0917
    pillars, unread, guessed = cmha_pillars.read(opts, also, names, doubted)
    models, by_site, errors = cmha_sites.read(pillars, defaults, only, unread)
    of_site = {}
    for minion in guessed:
        of_site.setdefault(cmha_sites.name_in(pillars[minion]), set()).add(minion)
    meant = {site: minions for site, minions in of_site.items() if cmha_sites.is_meant(site, only)}
    return Found(models, by_site, errors, unread, pillars, meant)


def renamed(opts, found):
    """
    The minions of sites whose kept pillar is an old one; one of each site tells.

    opts
        The master's configuration.
    found
        A ``Found``.

    Returns a set of minion ids.
    """
    one_of = {min(minions): site for site, minions in found.guessed.items() if minions}
    # to compile all of them takes a tenth of a second for each; a host that says nothing has it compiled
    seen = cmha_pillars.ask(opts, list(one_of), "cmha_host.digest")
    one_of = {
        one: site
        for one, site in one_of.items()
        if seen.get(one) != cmha_site.digest(found.minions.get(one))
    }
    now = cmha_pillars.compiled(opts, one_of)
    return {
        minion
        for one, site in one_of.items()
        if now[one].get("cmha") != found.minions.get(one)
        for minion in found.guessed[site]
    }


def begin(opts, defaults, wrong=None, only=None, also=()):
    """
    Begin to find the sites in kept pillars.

    opts, defaults, wrong, only, also
        See ``search``.

    Returns a ``Search``.
    """
    find = functools.partial(search, opts, defaults, wrong, only, also)
    return Search(find, functools.partial(cmha_pillars.renewed, opts))


def _digests(found):
    return {site: cmha_site.digest(pillar) for site, pillar in found.pillars.items()}


def _of_other_sites(found):
    """Nodes of a site whose own pillar names another one: it may have been kept too long."""
    return {
        node
        for site, pillar in found.pillars.items()
        for node in cmha_pillars.named([pillar])
        if cmha_sites.name_in(mapping(found.minions.get(node))) != site
    }


class Search:
    """
    A search in kept pillars. Until it ``is_settled``, the hosts of the ``due`` sites are to be asked which
    pillar they see; ``found`` is what there is so far.

    find
        What is called with ids of minions whose kept pillar isn't to be believed, and gives a ``Found``.
    renewed
        What is called with pillars by minion id, and gives the ids of those that are outdated.
    """

    def __init__(self, find, renewed):
        self._find, self._renewed, self._doubted, self._seen = find, renewed, set(), {}
        self.found = find(())
        self.due, self.is_settled = list(self.found.pillars), False

    def settle(self, look):
        """
        Look at sites, until hosts see what this master takes for their pillar, or it was compiled.

        look
            What is called with a ``Found`` and the names of those of its sites that are to be looked at, for
            the first time or again. Returns what ``compare`` takes.

        Returns the ``Found`` at the end.
        """
        while not self.is_settled:
            self.compare(look(self.found, self.due))
        return self.found

    def compare(self, reported: dict[str, set[str]]) -> None:
        """``reported``: by site, the digests of the pillar that its hosts see, of those that say it."""
        found, digests = self.found, _digests(self.found)
        # one that is no site as far as this master knew may be one when pillars have been compiled
        models = {model["site"] for model in found.models}
        self._seen.update({site: found.pillars[site] for site in self.due if site in models})
        # a digest covers no password. But whoever was asked has had its pillar compiled, and kept
        guessed = (minion for site in self.due for minion in found.guessed.get(site, ()))
        renewed = self._renewed({minion: found.minions[minion] for minion in guessed})
        stale = {
            minion
            for site in self.due
            if reported.get(site) != {digests[site]} or renewed & found.guessed.get(site, set())
            for minion in found.guessed.get(site, ())
        }
        strangers = _of_other_sites(found) - self._doubted if found.errors else set()
        if stale:
            self._renew(stale, reported)
        elif strangers:
            self._doubt(strangers)
        now = self.found.pillars if stale or strangers else {}
        self.due = [site for site, pillar in now.items() if self._seen.get(site) != pillar]
        self.is_settled = not self.due

    def _renew(self, stale: set[str], reported: dict[str, set[str]]) -> None:
        before = _digests(self.found)
        # whoever was asked has had its pillar compiled, and this master has kept that
        self.found = self._find(self._doubted)
        kept = _digests(self.found)
        left = {
            minion
            for site, minions in self.found.guessed.items()
            if reported.get(site) != {kept.get(site)}
            for minion in minions & stale
        }
        if left or kept == before:
            self._doubt(left or stale)

    def _doubt(self, minions: set[str]) -> None:
        self._doubted |= minions
        self.found = self._find(self._doubted)
