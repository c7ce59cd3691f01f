"""An action gets to its pair: the name that a person has typed is looked up, and the site is locked."""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Iterable, Iterator
from functools import partial
from typing import Any

from _cmha.actions import agents, drills, fence, patch, preflight, recording, recover, reports
from _cmha.actions.reports import Report
from _cmha.checks.site_server import with_servers
from _cmha.master import arguments, lock, lookup, own_host
from _cmha.master.client import HostError
from _cmha.pillar import site_list
from _cmha.util.findings import ERROR, Finding, join, read_warnings, to_warnings

Opts = dict[str, Any]
Pairs = dict[str, list[dict[str, Any]]]  # by site
Action = Callable[..., dict[str, Any]]

_ALL_AT_ONCE = {"batch": "100%", "fail_fast": False}


def run_on_node(
    opts: Opts,
    kind: str,
    action: Action,
    site: object,
    node: object,
    *,
    confirm: bool,
    **options: Any,
) -> Report:
    """Run an action on a node, by its name or minion id. ``kind`` names it in the report and in the lock."""
    node = arguments.name(node)
    known, found = lookup.sought(opts, arguments.names(site), "node", node)
    if len({name for name, *_ in found}) == 1 < len(found):
        return reports.failure(kind, arguments.ambiguous(node, found))
    if len(found) != 1 or known.get("unsure"):
        return reports.failure(kind, *_why_not_one("node", node, known, found))
    ((name, pair, host),) = found
    wrong = site_list.wrong_with(known, name, pair["pair"])
    if wrong:
        return reports.failure(kind, wrong)
    pair = _with_neighbours(pair, known["sites"][name])
    (about,) = (each["name"] for each in pair["nodes"] if each["id"] == host)
    entry = recording.of_action(opts, (name, pair["pair"]), *_entry(kind, action, options), about)
    work = partial(_recorded, entry, partial(action, opts, name, pair, host, confirm, **options))
    return _run_locked(opts, kind, (name, pair["pair"]), confirm, work)


def run_on_pair(
    opts: Opts, kind: str, action: Action, site: object, pair: object, **options: Any
) -> Report:
    """As ``run_on_node``, on a pair by its name."""
    pair = str(pair)
    known, found = lookup.sought(opts, arguments.names(site), "pair", pair)
    if len(found) != 1 or known.get("unsure"):
        return reports.failure(kind, *_why_not_one("pair", pair, known, found))
    ((name, outline),) = found
    wrong = site_list.wrong_with(known, name, pair)
    if wrong:
        return reports.failure(kind, wrong)
    outline = _with_neighbours(outline, known["sites"][name])
    entry = recording.of_action(opts, (name, outline["pair"]), *_entry(kind, action, options))
    work = partial(_recorded, entry, partial(action, opts, name, outline, **options))
    return _run_locked(opts, kind, (name, outline["pair"]), options.get("confirm", True), work)


def run_on_site(opts: Opts, kind: str, action: Action, site: object, **options: Any) -> Report:
    """Run an action on all pairs of one site, under one lock. See ``site_pause``."""
    found, errors = _find_pairs(opts, site, None)
    if errors:
        return reports.failure(kind, *errors)
    if len(found) != 1:
        text = (
            f"site={site} matches {' and '.join(found) or 'no site'}, but {kind} works on one site"
        )
        advice = "specify one site; salt-run cmha.sites lists the sites"
        code = "name-ambiguous" if found else "name-unknown"
        return reports.failure(kind, Finding(code, ERROR, text, advice))
    ((name, pairs),) = found.items()

    def run(step: Action, pair: dict[str, Any], **own: Any) -> dict[str, Any]:
        entry = recording.of_action(opts, (name, pair["pair"]), *_entry(kind, step, options))
        work = partial(_recorded, entry, partial(step, opts, name, pair, **own))
        return _with_place(_until_interrupted(work), name, pair["pair"])

    with lock.held(opts, name, kind) if options["confirm"] else contextlib.nullcontext() as busy:
        if busy:
            return reports.failure(kind, busy)
        outcome = action(name, pairs, run, **options)
    return reports.make(kind, bool(outcome["error"]), site=name, pair=None, **outcome)


def why_site_is_needed(opts: Opts, pair: str) -> list[Finding]:
    """Empty if only one site has a pair of that name."""
    known, found = lookup.sought(opts, None, "pair", pair)
    is_clear = len(found) == 1 and not known.get("unsure")
    return [] if is_clear else _why_not_one("pair", pair, known, found)


def run_drills(
    opts: Opts,
    sites: object,
    pair: str,
    by_fencing: bool,
    options: dict[str, Any],
    *,
    confirm: bool = True,
) -> Report:
    """Drill the pair of that name at several sites, see ``drills.at_sites``."""
    only = arguments.names(sites)
    known, found = lookup.sought(opts, only, "pair", str(pair), several=True)
    if not found:
        why = _why_not_one("pair", pair, known, found)
        return reports.make("drills", 1, why, pair=pair, sites={}, not_begun=[], errors=[join(why)])
    pairs = {name: _with_neighbours(each, known["sites"][name]) for name, each in found}
    wrong = [site_list.wrong_with(known, name, pair) for name in pairs]
    nowhere = lookup.nowhere(pair, known["sites"].values(), only)
    errors = [*known["hidden"], *nowhere, *filter(None, wrong)]
    if errors:
        return reports.make(
            "drills", 1, errors, pair=pair, sites={}, not_begun=sorted(pairs), errors=errors
        )
    if confirm:
        done = drills.at_sites(opts, pairs, by_fencing, **options)
    else:
        done = drills.plan_at_sites(opts, pairs, by_fencing, options["force"])
    done = {name: _with_place(outcome, name, pair) for name, outcome in done.items()}
    findings = [finding for outcome in done.values() for finding in outcome["findings"]]
    left = sorted(pairs.keys() - done.keys())
    failed = bool(left) or any(outcome["error"] for outcome in done.values())
    return reports.make(
        "drills",
        failed,
        findings,
        pair=pair,
        sites=done,
        not_begun=left,
        errors=[],
        **_collect_warnings(done.values()),
    )


def run_patches(
    opts: Opts, sites: object, pair: str | None, options: patch.Options, pace: dict[str, Any]
) -> Report:
    """Patch the pairs of each site one after the other. Sites take turns as for drills."""
    found, errors = _find_pairs(opts, sites, pair)
    found = _masters_host_last(opts, found)

    def work(site: str) -> Iterator[tuple[str, dict[str, Any]]]:
        for each in found[site]:
            yield each["pair"], (outcome := patch.patch(opts, site, each, options))
            if outcome["error"] and options.confirm:
                break

    done = (
        {}
        if errors
        else _at_sites(opts, "patch", found, work, pace if options.confirm else None, errors)
    )
    left = [
        f"{site} {each['pair']}"
        for site in found
        for each in found[site]
        if each["pair"] not in done.get(site, ())
    ]
    findings = errors + [finding for outcome in _outcomes(done) for finding in outcome["findings"]]
    return reports.make(
        "patch",
        bool(findings or left),
        findings,
        sites=done,
        not_begun=left,
        errors=errors,
        **_collect_warnings(_outcomes(done)),
    )


def run_recovery(
    opts: Opts, sites: object, pair: str | None, confirm: bool, **words: list[str]
) -> Report:
    """Recover all sites at once. One whose pillar is wrong doesn't hold up the others."""
    found, errors = _find_pairs(opts, sites, pair, but_wrong=True)
    for word in (word for each in words.values() for word in each):
        places = [
            site
            for site in found
            for each in found[site]
            for _ in arguments.nodes(word, each["nodes"])
        ]
        if len(places) != 1:
            names = [
                node["id"] for pairs in found.values() for each in pairs for node in each["nodes"]
            ]
            return reports.failure(
                "recover", *errors, arguments.not_one("node", word, places, names)
            )

    def work(site: str) -> Iterator[tuple[str, dict[str, Any]]]:
        yield from recover.recover(opts, site, found[site], confirm, **words).items()

    done = _at_sites(opts, "recover", found, work, _ALL_AT_ONCE if confirm else None, errors)
    findings = errors + [finding for outcome in _outcomes(done) for finding in outcome["findings"]]
    is_done = bool(done) and not errors and all(each["is_done"] for each in _outcomes(done))

    def list_used(site: str) -> list[str]:
        nodes = [node for each in found[site] for node in each["nodes"]]
        return [word for word in words["use"] if arguments.nodes(word, nodes)]

    then = {
        site: line
        for site, pairs in done.items()
        if (line := recover.what_next(site, pairs, confirm, list_used(site)))
    }
    return reports.make(
        "recover",
        not is_done,
        findings,
        sites=done,
        next=then,
        errors=errors,
        confirmed=confirm,
        **_collect_warnings(_outcomes(done)),
    )


def _with_neighbours(pair: dict[str, Any], site: dict[str, Any]) -> dict[str, Any]:
    """A pair's outline with the other pairs of its site that an action asks too."""
    return agents.with_agents(with_servers(pair, site), site)


def _masters_host_last(opts: Opts, sites: Pairs) -> Pairs:
    """A patch stops before the reboot of the master's own host, which shouldn't hold up other pairs."""

    def carries_master(pair: dict[str, Any]) -> bool:
        return own_host.find(opts, pair) is not None

    names = sorted(sites, key=lambda site: any(map(carries_master, sites[site])))
    return {site: sorted(sites[site], key=carries_master) for site in names}


def _find_pairs(
    opts: Opts, sites: object, pair: str | None, but_wrong: bool = False
) -> tuple[dict[str, list[dict[str, Any]]], list[Finding]]:
    """The pairs by site, and what is wrong with their pillar."""
    only = arguments.names(sites)
    known, found = lookup.sought(opts, only, "pair", pair, several=True)
    errors = [*known["hidden"], *lookup.nowhere(pair, known["sites"].values(), only)]
    pairs: dict[str, list[dict[str, Any]]] = {}
    for site, each in found:
        wrong = site_list.wrong_with(known, site, each["pair"])
        errors += [wrong] if wrong and wrong not in errors else []
        if not (wrong and but_wrong):
            pairs.setdefault(site, []).append(_with_neighbours(each, known["sites"][site]))
    return pairs, errors


def _at_sites(  # noqa: PLR0917
    opts: Opts,
    kind: str,
    sites: dict[str, Any],
    work: Callable[[str], Iterator[tuple[str, dict[str, Any]]]],
    pace: dict[str, Any] | None,
    errors: list[Finding],
) -> dict[str, dict[str, Any]]:
    """The outcomes by site and pair; adds to ``errors``. Without a ``pace`` it takes no lock."""
    done: dict[str, dict[str, Any]] = {}

    def at(site: str, _pairs: object) -> dict[str, Any]:
        with lock.held(opts, site, kind) if pace else contextlib.nullcontext() as busy:
            if busy:
                raise HostError.of(busy)
            for name, outcome in work(site):
                done.setdefault(site, {})[name] = _with_place(outcome, site, name)
        return {"error": outcome["error"]}

    for site, ended in drills.in_turns(opts, sites, at, **pace or _ALL_AT_ONCE).items():
        errors += [each if each.site else each.at(site) for each in ended.get("findings", ())]
    return done


def _outcomes(done: dict[str, dict[str, Any]]) -> list[dict[str, Any]]:
    return [outcome for pairs in done.values() for outcome in pairs.values()]


def _why_not_one(what: str, name: object, known: dict[str, Any], found: list[Any]) -> list[Finding]:
    """Of a name that no site has, or several."""
    sites, others = [site for site, *_ in found], lookup.names(known, what)
    why = arguments.not_one(what, name, sites, others)
    if len(sites) == 1:
        text = f"that site may have a {what} {name} too, as {sites[0]} has"
        why = Finding("name-ambiguous", ERROR, text, "name the site with site=NAME")
    unreadable = [*known["hidden"], *known["seen_anyway"].values()]
    if unreadable and not others:  # of sites that nobody has found, there is nothing more to say
        return unreadable
    return [*unreadable, why]


def _entry(kind: str, action: Action, options: dict[str, Any]) -> tuple[str, str]:
    """Kind and cause of the action's entry in the history."""
    if action is fence.drill or options.get("drill"):
        return "drill", drills.cause(action is fence.drill, options.get("force"))
    overrides = [f"{name}=True" for name in ("is_off", "stop", "force") if options.get(name)]
    command = " ".join([f"cmha.{kind}", *overrides])
    return "fencing" if kind == "fence" else kind, str(options.get("reason") or command)


def _recorded(
    entry: contextlib.AbstractContextManager[recording.Recording], work: Action
) -> dict[str, Any]:
    with entry as recorded:
        outcome = work()
        recorded.note_findings(outcome.get("findings", ()))
        recorded.end(outcome["error"])
    return outcome


def _run_locked(
    opts: Opts, kind: str, place: tuple[str, str], acts: bool, work: Callable[[], dict[str, Any]]
) -> Report:
    """``place``: the names of site and pair. What only looks, as it waits for ``confirm``, takes no lock."""
    site, pair = place
    with lock.held(opts, site, kind) if acts else contextlib.nullcontext() as busy:
        if busy:
            return reports.failure(kind, busy)
        outcome = _until_interrupted(work)
    outcome = _with_place(outcome, site, pair)
    return reports.make(kind, bool(outcome["error"]), site=site, pair=pair, **outcome)


def _until_interrupted(work: Callable[[], dict[str, Any]]) -> dict[str, Any]:
    try:
        return work()
    except BaseException as error:
        if not preflight.is_interrupted(error):
            raise
        advice = "check the pair with salt-run cmha.status"
        by_signal = HostError.of(Finding("interrupted", ERROR, "interrupted", advice))
        return dict((error if isinstance(error, HostError) else by_signal).to_report())


def _with_place(outcome: dict[str, Any], site: str, pair: str) -> dict[str, Any]:
    return {
        **outcome,
        "findings": [each.at(site, pair) for each in outcome.get("findings", ())],
        **to_warnings(each.at(site, pair) for each in read_warnings(outcome)),
    }


def _collect_warnings(outcomes: Iterable[dict[str, Any]]) -> dict[str, Any]:
    return to_warnings(each for outcome in outcomes for each in read_warnings(outcome))
