"""
Which sites there are, found in the pillars of minions, and what is wrong with the others.

Pure functions: pillars in, sites and findings out.
"""

import fnmatch
import logging
import re
import time

from _cmha.cib import declaration as cib_declared
from _cmha.corosync import quorum_device
from _cmha.fencing import devices as cmha_fencing
from _cmha.pacemaker import values as cib_values
from _cmha.pillar import site as cmha_site
from _cmha.util import commands as cmha_advice
from _cmha.util import limits
from _cmha.util.errors import SiteError
from _cmha.util.findings import ERROR, Finding, only_host
from _cmha.util.mappings import mapping

log = logging.getLogger(__name__)

# What the runner tells of a pair, and what its like work with
_OUTLINE = (
    "pair", "role", "cluster_name", "nodes", "resource", "service", "port", "timeouts", "qnetd",
    "start_on_boot", "finds_device",
)  # fmt: skip
_NEAR = 0.8
_DERIVED = {
    "device": quorum_device.declared,
    "wants_certificate": quorum_device.wants_certificate,
    "has_fence_devices": cmha_fencing.proves_devices,
    "has_manual_fencing": lambda pair: pair["fencing"]["is_manual"],
    "leaves_off": cmha_fencing.leaves_off,
    "resets_without_quorum": cmha_fencing.resets_without_quorum,
    "opens_firewall": lambda pair: pair["firewall"]["enabled"],
    "clients": lambda pair: pair.get("clients"),
    "api_hosts": lambda pair: pair.get("api_hosts", []),
    "pinned": lambda pair: sorted(pair.get("versions", ())),
    "keep": lambda pair: pair.get("patch", {}).get("keep", []),
    "ignored": lambda pair: pair["preflight"]["ignore"],
    "skipped": lambda pair: pair["preflight"].get("skip", []),
}
# What a pair's outline has, see outlined()
OUTLINED = frozenset((*_OUTLINE, *_DERIVED))


def read(pillars, defaults, only=None, unread=None):
    """
    Find the sites, and check them.

    pillars
        By minion id, the value of the pillar key ``cmha``.
    defaults
        The content of ``cmha/defaults.yaml``.
    only
        See ``is_meant``; the default is all.
    unread
        By minion id, why a pillar doesn't render.

    Returns the sites' models (see ``cmha_site.site``), their pillars by site, and findings of what is wrong
    with the others. They are in the order of ``only``, else in that of their names.
    """
    by_site = _by_site(pillars)
    names = sorted(by_site)
    chosen = [name for each in only for name in _matching(names, each)] if only else names
    wanted = {name: by_site[name] for name in chosen}
    errors = []
    for said in (each for each in only or [] if not _matching(wanted, each)):
        is_pair = any(said in mapping(each.get("pairs")) for each in pillars.values())
        hint = f"did you mean pair={said}?" if is_pair else _suggest_site(said, by_site)
        errors.append(Finding("site-unknown", ERROR, _unnamed(said), hint, subject=said))
    models = []
    for name, minions in wanted.items():
        try:
            models.append(_site(minions, pillars, defaults, unread or {}))
        except SiteError as error:
            for each in error.mistakes:
                errors.append(each.to_finding().at(name))
        except ValueError as error:
            advice = error.advice if isinstance(error, _InconsistentError) else None
            errors.append(Finding("pillar-inconsistent", ERROR, str(error), advice).at(name))
        except Exception as error:
            # the other sites go on, and whoever reads the log can tell why
            log.exception("can't read the pillar of site %s", name)
            text = "reading the site's pillar failed with an unexpected error"
            errors.append(
                Finding("internal-error", ERROR, text, f"please report it: {error!r}").at(name)
            )
    return models, {name: pillars[minions[0]] for name, minions in wanted.items()}, errors


def is_meant(name, only):
    """
    Whether somebody means a site.

    name
        Its name.
    only
        A list of names, or of globs, of the sites that are meant; empty or ``None`` for all.
    """
    return not only or any(_matching([name], each) for each in only)


def is_glob(name):
    """
    Whether a name is a pattern of names.

    name
        A text, or anything else.
    """
    return isinstance(name, str) and any(character in name for character in "*?[")


def called(said, names):
    """
    The name that somebody has typed in a pillar; what was typed, where there is none.

    said
        A name, or ``None``.
    names
        Those that there are.
    """
    return next(iter(_matching(names, said)), said) if said else said


def _matching(names, pattern):
    """YAML makes the number 7 of the name 007."""
    if pattern in names:
        return [pattern]
    return [
        name
        for name in names
        if fnmatch.fnmatchcase(name, pattern)
        or (re.fullmatch("[0-9]+", name) and str(int(name)) == pattern)
    ]


def unread_lines(unread):
    """
    What is said of pillars that don't render: a finding for each error of Salt.

    unread
        By minion id, the error.
    """
    minions = {}
    for minion, error in sorted(unread.items()):
        minions.setdefault(error, []).append(minion)
    return [
        Finding(
            "pillar-render-failed",
            ERROR,
            f"the pillar of {', '.join(each)} doesn't render: {error}",
            host=only_host(each),
        )
        for error, each in minions.items()
    ]


def known(models, errors, unread, recalled, pillars):
    """
    The sites, for whoever looks at pairs or acts on one: what is seen of them doesn't depend on their pillar.

    models, errors
        What ``read`` returned.
    unread
        See ``unread_lines``.
    recalled
        What was known of sites, see ``cmha_memory.recall``.
    pillars
        What ``read`` got.

    Returns a mapping:

    ``sites``
        By name, see ``outline``; where pillar is wrong, as they were known the last time.
    ``seen_anyway``, ``also_wrong``
        By name of such a site, the first finding that says what is wrong, and a list of the others.
    ``changed``
        By name and pair, those of such a site that have other nodes in pillar now.
    ``hidden``
        Findings of what is wrong with sites of which nothing can be seen.
    ``gone``
        Names of sites that were known, and whose hosts are all other sites' now.
    """
    sites = {model["site"]: outline(model) for model in models}
    others = {node["id"] for each in sites.values() for node in nodes(each)}
    seen_anyway, also_wrong, changed, gone, hidden = {}, {}, set(), [], list(errors)
    for name in sorted(recalled.keys() - sites.keys()):
        kept = recalled[name]["site"]
        hosts = [node["id"] for node in nodes(kept)]
        if others.issuperset(hosts):
            gone.append(name)
            continue
        # its hosts' pillars may call it otherwise now, or not at all
        names = (name, *_by_site({host: pillars[host] for host in hosts if host in pillars}))
        own = [finding for finding in errors if finding.site in names]
        of_hosts = {host: unread[host] for host in hosts if host in unread}
        wrong = own or [finding.at(name) for finding in unread_lines(of_hosts)] or [lost(name)]
        when = time.strftime("%Y-%m-%d %H:%M:%S UTC", time.gmtime(recalled[name]["at"]))
        sites[name], also_wrong[name] = kept, wrong[1:]
        changed.update((name, pair) for pair in _with_other_nodes(kept, pillars))
        seen_anyway[name] = wrong[0].followed_by(
            f" (showing the site's pairs as last known, at {when})"
        )
        hidden = [
            finding
            for finding in hidden
            if finding not in own and (finding.code, finding.subject) != ("site-unknown", name)
        ]
    shown = {node["id"] for each in sites.values() for node in nodes(each)}
    hidden += unread_lines({host: error for host, error in unread.items() if host not in shown})
    return {
        "sites": sites,
        "seen_anyway": seen_anyway,
        "also_wrong": also_wrong,
        "changed": changed,
        "hidden": hidden,
        "gone": gone,
    }


def _with_other_nodes(kept, pillars):
    """The pairs of a site as it was known whose hosts' pillars name others now."""
    for pair in kept["pairs"]:
        ids = {node["id"] for node in pair["nodes"]}
        said = [
            mapping(mapping(mapping(pillars.get(host)).get("pairs")).get(pair["pair"]))
            for host in ids
        ]
        if any("nodes" in each and set(mapping(each["nodes"])) != ids for each in said):
            yield pair["pair"]


def wrong_with(known_sites, name, pair):
    """
    What is wrong about a pair's pillar, unless it is about another pair only.

    known_sites
        What ``known`` returned.
    name, pair
        The site's name and the pair's.

    Returns a finding, or ``None``.
    """
    for finding in mistakes_of(known_sites, name):
        about = re.match("cmha:pairs:([^:]*)", finding.path or "")
        if not about or about[1] == pair or (name, pair) in known_sites["changed"]:
            return finding
    return None


def mistakes_of(known_sites: dict, name: str) -> list[Finding]:
    """What is wrong with the pillar of a site that ``known`` shows as it was."""
    first = known_sites["seen_anyway"].get(name)
    return [first, *known_sites["also_wrong"][name]] if first else []


def lost(site):
    """
    What is said of a site that was known, and that no pillar names any more.

    site
        Its name.
    """
    return Finding(
        "site-not-in-pillar",
        ERROR,
        f"{_unnamed(site)} any more",
        "check cmha:site in the hosts' pillar, and the pillar's top.sls; if the site no longer exists, run "
        f"salt-run cmha.forget {cmha_advice.argument(site)}",
    ).at(site)


def outline(site):
    """
    A site without its settings.

    site
        A site's model.

    Returns a mapping: ``site``, its name, and ``pairs``, a list.
    """
    return {
        "site": site["site"],
        "pairs": [outlined(pair) for pair in site["pairs"]],
    }


def outlined(pair):
    """
    A pair without its settings.

    pair
        A pair of a site's model.
    """
    return {
        **{key: pair[key] for key in _OUTLINE},
        **{key: of(pair) for key, of in _DERIVED.items()},
    }


def nodes(site):
    """
    The nodes of all pairs of a site, each with its pair's name.

    site
        A site's model, or its outline.
    """
    return [{**node, "pair": pair["pair"]} for pair in site["pairs"] for node in pair["nodes"]]


def _unnamed(site):
    return f"no minion's pillar names the site {site}"


def did_you_mean(said, sites):
    """
    A question after the site that was meant, after a slip of a finger: east and west are as near as many, and
    both may be meant.

    said
        What was typed.
    sites
        The names that there are.
    """
    question = _suggest_site(said, sites)
    return f"; {question}" if question else ""


def _suggest_site(said, sites):
    if "," in said:
        return f"write several sites as a list: [{', '.join(re.findall('[^, ]+', said))}]"
    of_lower = {name.lower(): name for name in sites}
    near = cib_values.nearest(said.lower(), of_lower, _NEAR)
    return f"did you mean {of_lower[near]}?" if near else None


def name_in(pillar):
    """The name of the site in the pillar ``cmha``, which isn't checked yet."""
    name = pillar.get("site")
    return str(None if limits.excess(name, limits.PILLAR) else name).strip()


def _by_site(pillars):
    grouped = {}
    for minion, pillar in pillars.items():
        grouped.setdefault(name_in(pillar), []).append(minion)
    return grouped


class _InconsistentError(ValueError):
    """The pillars of a site's hosts don't go together."""

    def __init__(self, text, advice):
        super().__init__(text)
        self.advice = advice


def _site(minions, pillars, defaults, unread):
    pillar = pillars[minions[0]]
    site = cmha_site.site(pillar, defaults, cib_declared.check_whole)
    for node in nodes(site):
        if node["id"] in unread:
            raise ValueError(
                f"{node['id']} is listed in pair {node['pair']}, but its own pillar doesn't render: "
                f"{unread[node['id']]}"
            )
        if node["id"] not in pillars:
            listed = {each["id"] for each in nodes(site)}
            near = cib_values.nearest(node["id"].lower(), sorted({*minions} - listed))
            where = f"{node['id']} is listed in pair {node['pair']}"
            if near:
                text = f"{where}, but no minion of that name has this pillar"
                raise _InconsistentError(text, f"did you mean {near}?")
            advice = (
                "assign the site's pillar to this minion, and check that its Salt key is accepted"
            )
            raise _InconsistentError(f"{where}, but its own pillar has no cmha key", advice)
        other = name_in(pillars[node["id"]])
        if other != site["site"]:
            raise ValueError(
                f"{node['id']} is listed in pair {node['pair']}, but its own pillar is for site {other}; a "
                "host can belong to only one site"
            )
    for minion in minions:
        if pillars[minion] != pillar:
            text = f"{minions[0]} and {minion} have different cmha pillars"
            raise _InconsistentError(text, "give all hosts of a site the same pillar")
        if minion not in {pair["qnetd"] for pair in site["pairs"]}:
            cmha_site.pair_of(site, minion)
    return site
