"""
What this master knows of sites, and which of them somebody means. What it has kept of pillars counts as long
as hosts see the same, see ``cmha_found``; what it knew of a site whose pillar is wrong now, see
``cmha_memory``.
"""

import functools

from _cmha.checks import site_server
from _cmha.master import arguments as cmha_typed
from _cmha.master import discovery as cmha_found
from _cmha.master import fileserver as cmha_served
from _cmha.master import pillar_cache as cmha_pillars
from _cmha.master import site_cache as cmha_memory
from _cmha.pillar import selection as cmha_only
from _cmha.pillar import site_list as cmha_sites
from _cmha.util import code_digest as cmha_code
from _cmha.util.findings import ERROR, WARNING, Finding
from _cmha.util.mappings import mapping

# The pillars of so many sites are compiled sooner than their hosts answer
_FEW = 2


def meant(opts, said, keys, of_site=()):
    """
    What somebody means by the pillar of an orchestration.

    opts
        The master's configuration.
    said, keys, of_site
        See ``cmha_only.meant``. A key that this master's own pillar has, too, wasn't typed by anybody.

    Returns and raises what ``cmha_only.meant`` does.
    """
    typed = cmha_typed.pillar_of(opts, "cmha.orchestrate")
    if typed is not None:
        cmha_only.need_read(typed)
        return cmha_only.meant(said, [key for key in keys if key == "cmha_only"])
    try:
        return cmha_only.meant(said, keys, of_site)
    except ValueError:
        own = cmha_pillars.rendered(
            {**opts, "pillar": {}},
            opts.get("grains") or {},
            opts.get("id"),
            opts.get("saltenv") or "base",
            opts.get("pillarenv"),
        )
        typed = [key for key in keys if key not in own]
        return cmha_only.meant(
            said, typed, [key for key in of_site if key not in mapping(own.get("cmha"))]
        )


def found(opts, only, also=(), doubted=None):
    """
    What there is.

    opts
        The master's configuration. Where it has no ``saltenv``, that which has the formula is written into
        it.
    only, also, doubted
        See ``cmha_found.search``.

    Returns a ``cmha_found.Found``.
    """
    defaults, wrong = _defaults(opts)
    return _of_those(opts, only, cmha_found.search(opts, defaults, wrong, only, also, doubted))


def settled(opts, only, also, look):
    """
    What there is, by what this master has kept: hosts tell whether they see the same, and pillars are
    compiled only where they don't.

    opts, only, also
        See ``found``.
    look
        See ``cmha_found.Search.settle``.

    Returns a ``cmha_found.Found``.
    """
    defaults, wrong = _defaults(opts)
    search = cmha_found.begin(opts, defaults, wrong, only, also)
    return _of_those(opts, only, search.settle(look))


def now(opts, only, also=(), answers=None):
    """
    What there is now, for whoever doesn't look at hosts anyway.

    opts, only, also
        See ``found``.
    answers
        A mapping, which gets what each host has answered that was asked for that.

    Returns a ``cmha_found.Found``.
    """
    look = functools.partial(_digests, opts, {} if answers is None else answers)
    if not any(map(cmha_sites.is_glob, only or ())):
        is_few = only and len(only) <= _FEW
        return found(opts, only, also) if is_few else settled(opts, only, also, look)
    defaults, wrong = _defaults(opts)
    # a glob may mean a site whose name this master has yet to hear
    of_all = cmha_found.begin(opts, defaults, wrong, None, also).settle(look)
    if not of_all.minions:
        return of_all
    models, pillars, errors_ = cmha_sites.read(of_all.minions, defaults, only, of_all.unread)
    return _of_those(opts, only, of_all._replace(models=models, pillars=pillars, errors=errors_))


def _digests(opts, answers, of_search, due):
    """By site, the digests of the pillar that its hosts see."""
    hosts_of = {
        model["site"]: [node["id"] for node in cmha_sites.nodes(model)]
        for model in of_search.models
        if model["site"] in due
    }
    hosts_ = sorted(set().union(*hosts_of.values()))
    answers.update(cmha_pillars.ask(opts, hosts_, "cmha_host.digest") if hosts_ else {})
    return {
        site: {answers[host] for host in of_site if isinstance(answers.get(host), str)}
        for site, of_site in hosts_of.items()
    }


def _of_those(opts, only, of_search):
    """What doesn't concern the sites that somebody means is left out: the pillars that don't render of hosts
    that are known at others."""
    if not only or not of_search.unread or not of_search.models:
        return of_search
    others = {
        node["id"]
        for name, each in cmha_memory.recall(opts).items()
        if not cmha_sites.is_meant(name, only)
        for node in cmha_sites.nodes(each["site"])
    }
    unread = {host: why for host, why in of_search.unread.items() if host not in others}
    return of_search._replace(unread=unread)


def hosts(opts, only):
    """
    The hosts of sites as they were known the last time: when the pillar of one doesn't render, its site isn't
    to be passed over.

    opts, only
        See ``found``.

    Returns a list of minion ids.
    """
    return _hosts_of(_recalled(opts, only))


def missing(opts, only, of_search):
    """
    The sites that were known, and of which a search has found no pillar that renders.

    opts, only
        See ``found``.
    of_search
        A ``cmha_found.Found``.

    Returns two lists: the names of those whose pillar doesn't render; and warnings of those that no
    pillar names. Of those that somebody has named, the search tells itself.
    """
    if not of_search.minions and not of_search.unread:  # as in an environment without the formula
        return [], []
    recalled = _recalled(opts, only)
    known = _known_of(of_search, recalled)
    left = recalled.keys() - of_search.pillars.keys() - set(known["gone"])
    unread = [
        name
        for name in sorted(left)
        if any(node["id"] in of_search.unread for node in cmha_sites.nodes(recalled[name]["site"]))
    ]
    lost = left - {*unread, *(only or ())}
    return unread, [cmha_sites.lost(name).with_severity(WARNING) for name in sorted(lost)]


def remember(opts, models):
    """
    Keep what is known of sites now.

    opts
        The master's configuration.
    models
        A list of sites.
    """
    cmha_memory.remember(opts, [cmha_sites.outline(site) for site in models])


def errors(of_search):
    """
    What is wrong with sites, and with pillars that nobody could read: a list of findings.

    of_search
        A ``cmha_found.Found``.
    """
    return of_search.errors + cmha_sites.unread_lines(of_search.unread)


def nowhere(pair, models, only=None):
    """
    A list with a finding, where no site has such a pair, or one that somebody has named hasn't.

    pair
        Name of a pair, or ``None``.
    models
        A list of sites, or of their outlines.
    only
        See ``found``.
    """
    known = sorted({each["pair"] for site in models for each in site["pairs"]})
    if not pair or not known:
        return []
    if pair not in known:
        return [
            Finding(
                "name-unknown",
                ERROR,
                f"no site has a pair named {pair}",
                f"known names: {', '.join(known)}",
            )
        ]
    named = [each for each in only or () if not cmha_sites.is_glob(each)]
    return [
        Finding("name-unknown", ERROR, f"the site {site['site']} has no pair {pair}")
        for site in models
        if named
        and cmha_sites.is_meant(site["site"], named)
        and pair not in [each["pair"] for each in site["pairs"]]
    ]


def sought(opts, only, kind, name, several=False):
    """
    What is known of sites, and what of it somebody means by a name. Where that is this master knows from what
    it has kept, and it compiles pillars only there.

    opts, only
        See ``found``.
    kind
        ``node`` or ``pair``.
    name
        The name of a pair, or ``None`` for all; that of a node, or its minion id.
    several
        Whether there may be several.

    Returns what is known, see ``cmha_sites.known``; and a list of what is called so: of pairs the site's name
    and the pair, of nodes also the minion id. What is known has ``unsure`` where a site that nobody can read
    may have another one of that name.
    """
    recalled, called = _recalled(opts, only), _CALLED[kind]
    of_search = found(opts, only, _hosts_of(recalled), doubted=())
    kept = _known_of(of_search, recalled)
    there = called(kept, name)
    anywhere = not only and not several
    if anywhere and kept["hidden"] and name not in of_search.minions:
        known = _known(opts, None)  # what is wrong there may be an old pillar's
        if known["hidden"]:
            return {**known, "unsure": True}, called(known, name)
    is_choice = anywhere and len(kept["sites"]) > 1
    if is_choice and len(there) == 1 and name not in of_search.minions:
        # it may be another site's, too, by now; a minion id is only one's
        old = cmha_found.renamed(opts, of_search)
        kept = _known_of(found(opts, only, _hosts_of(recalled), doubted=old), recalled)
        there = called(kept, name)
    if len(there) > 1 and not several:
        return kept, there
    # of several, somebody may have named one that has none
    named = [] if not there or (several and only) else [[site for site, *_ in there]]
    for where in [*named, only]:
        known = _known(opts, where)
        there = called(known, name)
        if there:
            break
    return known, there


def is_only_a_pair(opts: dict, word: str, is_for_action: bool) -> bool:
    """Whether a word names a pair, and no site. For a look, what this master has kept is good enough."""
    recalled = cmha_memory.recall(opts)
    if cmha_sites.is_glob(word) or any(cmha_sites.is_meant(site, [word]) for site in recalled):
        return False
    also = _hosts_of(recalled)
    of_search = now(opts, None, also) if is_for_action else found(opts, None, also, doubted=())
    sites = map(cmha_sites.name_in, of_search.minions.values())
    if any(cmha_sites.is_meant(site, [word]) for site in sites):
        return False
    pairs = [
        str(name) for each in of_search.minions.values() for name in mapping(each.get("pairs"))
    ]
    return word in pairs or word in names(_known_of(of_search, recalled), "pair")


def _pairs_called(known, name):
    return [
        (site, pair)
        for site, outline in known["sites"].items()
        for pair in outline["pairs"]
        if name in (None, pair["pair"])
    ]


def _nodes_called(known, name):
    """Of one site there may be two. What one site calls so exactly, another may call so in short. A minion id
    is only one's."""
    of_all = [
        (site, pair, node)
        for site, outline in known["sites"].items()
        for pair in outline["pairs"]
        for node in pair["nodes"]
    ]
    if any(node["id"] == name for _, _, node in of_all):
        meant = cmha_typed.nodes(name, [node for _, _, node in of_all])
    else:
        sites = map(cmha_sites.nodes, known["sites"].values())
        meant = [node for nodes in sites for node in cmha_typed.nodes(name, nodes)]
    ids = [node["id"] for node in meant]
    return [(site, pair, node["id"]) for site, pair, node in of_all if node["id"] in ids]


_CALLED = {"node": _nodes_called, "pair": _pairs_called}


def names(known, kind):
    """
    The names that there are.

    known
        See ``cmha_sites.known``.
    kind
        ``node``, of which these are minion ids, or ``pair``.
    """
    pairs = [pair for outline in known["sites"].values() for pair in outline["pairs"]]
    if kind == "pair":
        return [pair["pair"] for pair in pairs]
    return [node["id"] for pair in pairs for node in pair["nodes"]]


class PairSearch:
    """
    The pairs that status shows, also those of a site whose pillar is wrong now: as they were known last.

    opts, only
        See ``found``.
    pair
        Name of a pair, or ``None`` for all.
    """

    def __init__(self, opts, only, pair):
        self._opts, self._only, self._pair = opts, only, pair
        self._recalled, self._reports = _recalled(opts, only), {}
        self._search = cmha_found.begin(opts, *_defaults(opts), only, _hosts_of(self._recalled))

    def due_pairs(self) -> list[tuple[str, dict]]:
        """Each with its site's name: those without a report, or with one by an outdated pillar."""
        while True:
            due = [
                (name, site_server.with_servers(each, outline))
                for name, outline in self._known()["sites"].items()
                if name in self._search.due or name not in self._reports
                for each in outline["pairs"]
                if not self._pair or each["pair"] == self._pair
            ]
            if due or self._search.is_settled:
                return due
            self._search.compare({})

    def note(self, pairs: list[tuple[str, dict]], reports: list, digests: dict[str, str]) -> None:
        """``digests``: by host, that of the pillar which it sees."""
        self._reports.update({name: {} for name, _ in pairs})
        for (name, each), report in zip(pairs, reports):
            self._reports[name][each["pair"]] = report
        if not self._search.is_settled:
            self._search.compare(
                {
                    name: {digests.get(node["id"]) for node in cmha_sites.nodes(outline)} - {None}
                    for name, outline in self._known()["sites"].items()
                }
            )

    def end(self) -> tuple[dict, dict]:
        """Remembers and returns what is known, see ``cmha_sites.known``; and the reports by site and pair."""
        known = self._known()
        _remember(self._opts, known)
        return known, {name: self._reports.get(name, {}) for name in known["sites"]}

    def _known(self) -> dict:
        of_search = self._search.found
        if self._search.is_settled:
            of_search = _of_those(self._opts, self._only, of_search)
        return _known_of(of_search, self._recalled)


def _known(opts, only):
    """What is known of sites now is remembered."""
    recalled = _recalled(opts, only)
    known = _known_of(now(opts, only, _hosts_of(recalled)), recalled)
    _remember(opts, known)
    return known


def _recalled(opts, only):
    return {
        name: each
        for name, each in cmha_memory.recall(opts).items()
        if cmha_sites.is_meant(name, only)
    }


def _hosts_of(recalled):
    return [node["id"] for each in recalled.values() for node in cmha_sites.nodes(each["site"])]


def _known_of(of_search, recalled):
    return cmha_sites.known(
        of_search.models, of_search.errors, of_search.unread, recalled, of_search.minions
    )


def _remember(opts, known):
    seen = [site for name, site in known["sites"].items() if name not in known["seen_anyway"]]
    cmha_memory.remember(opts, seen)
    for name in known["gone"]:
        cmha_memory.forget(opts, name)


def _defaults(opts):
    """The formula's defaults, and what is wrong with its environment. What nobody has said of that is found
    out here, once, and written down in ``opts``; so is the digest of the tables, for hosts."""
    wanted = opts["saltenv"]
    opts["saltenv"] = wanted or "base"
    defaults, opts["cmha_tables"] = cmha_served.defaults(opts, opts["saltenv"])
    if defaults:
        return defaults, None
    known = {each: cmha_served.defaults(opts, each) for each in cmha_served.environments(opts)}
    others = [each for each, (defaults, _) in known.items() if defaults]
    if len(others) == 1 and not wanted:
        (opts["saltenv"],) = others
        defaults, opts["cmha_tables"] = known[others[0]]
        return defaults, None
    there = "no other environment has it either"
    if others:
        there = f"the formula is in {' and '.join(others)}; choose the environment with saltenv={others[0]}"
    where = (
        f"this master has no salt://{cmha_code.tables()[0]} in the environment {opts['saltenv']}"
    )
    return None, Finding("formula-not-found", ERROR, where, there)
