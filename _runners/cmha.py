"""
What one asks at the master: which sites there are, whether they can be worked on, how they are, what would
change; and what one has done there: a failover, a host's return, the end of a pair. And a new key.

All of it goes by Salt jobs. What is printed for people is data in every other format (``--out=json``); its
``retcode`` is the exit code of ``salt-run``.
"""

import atexit
import contextlib
import gc
import inspect
import logging

import _cmha

_cmha.refresh()

from _cmha.actions import clean as cmha_clean
from _cmha.actions import drills as cmha_drills
from _cmha.actions import failover as cmha_failover
from _cmha.actions import fence as cmha_fence
from _cmha.actions import leave as cmha_leave
from _cmha.actions import orchestrate as cmha_orchestration
from _cmha.actions import pair as cmha_pair
from _cmha.actions import plan as cmha_plan
from _cmha.actions import preflight as cmha_fit
from _cmha.actions import rejoin as cmha_rejoin
from _cmha.actions import status as cmha_status
from _cmha.actions import steps as cmha_steps
from _cmha.actions import unchanged as cmha_idle
from _cmha.corosync import authkey as cmha_key
from _cmha.master import arguments as cmha_typed
from _cmha.master import fileserver as cmha_served
from _cmha.master import lock as cmha_lock
from _cmha.master import lookup as cmha_known
from _cmha.master import site_cache as cmha_memory
from _cmha.pillar import selection as cmha_only
from _cmha.pillar import site_list as cmha_sites
from _cmha.util import code_digest as cmha_code

log = logging.getLogger(__name__)

_EXIT = {"good": 0, "poor": 1, "unknown": 2, "bad": 2}

# What only looks. It may be interrupted, and it returns a list of errors where the others return one error.
# The number is its exit code when it can't say anything.
_LOOKS = {"sites": 1, "preflight": 1, "export": 1, "status": _EXIT["unknown"], "plan": 1}

# What salt-api and reactors give every runner beside its arguments
_OF_OTHER_CLIENTS = ("full_return", "print_event", "timeout")


def __virtual__():
    return True


def _typed(function):
    """
    A function that somebody types. To an argument that it doesn't take, Salt prints the function's
    documentation, and exits with 0, which a script takes for good.
    """
    own = inspect.signature(function)
    known = list(own.parameters)
    needed = [name for name, each in own.parameters.items() if each.default is each.empty]

    def called(*positional, **named):
        _end_promptly()
        own = () if __opts__.get("__cli") == "salt-run" else _OF_OTHER_CLIENTS
        named = {
            name: each
            for name, each in named.items()
            if not name.startswith("__") and (name in known or name not in own)
        }
        line = cmha_typed.misunderstood(function.__name__, known, needed, positional, named)
        typed = cmha_typed.verbatim(
            __opts__, function.__name__, known, {**dict(zip(known, positional)), **named}
        )
        line = line or cmha_typed.mistyped(typed)
        if line:
            return _refused(function.__name__, line)
        try:
            return function(**typed)
        except BaseException as error:
            if function.__name__ not in _LOOKS or not cmha_fit.is_interrupted(error):
                raise
        return _refused(function.__name__, "interrupted; nothing was changed")

    # As Salt sees it, all of them can be left out, and there may be others
    every = [
        each.replace(default=None) if name in needed else each
        for name, each in own.parameters.items()
    ]
    called.__signature__ = own.replace(
        parameters=[*every, inspect.Parameter("others", inspect.Parameter.VAR_KEYWORD)]
    )
    called.__name__, called.__doc__ = function.__name__, function.__doc__
    return called


# --- sites ---------------------------------------------------------------------------------------


@_typed
def sites(only=None, saltenv=None, pillarenv=None):
    """
    Find the sites, check their pillars, and see whether their hosts answer.

    Pillars are compiled here on the master, so that nothing of them enters a job's return.

    only
        A list of names of sites, or of globs; or one of them. The default is all.
    saltenv
        The environment of this master that has the formula. The default is the master's own setting of this
        name, then ``base``, then the only one that has it.
    pillarenv
        The environment of pillar; the default is the master's own setting, then all of them, as Salt has it.

    Returns a mapping: ``sites``, a list as ``cmha_site.site`` makes it, without the settings, and
    ``errors``, a list of lines that each say what is wrong, where, and what to do; with these also
    ``retcode``, which is 1. A site with an error isn't in ``sites``.

    CLI Example:

    .. code-block:: bash

        salt-run cmha.sites
        salt-run cmha.sites '[east]'
    """
    return _sites(_opts(saltenv, pillarenv), cmha_typed.names(only))


def _sites(opts, only):
    answers = {}
    found = _now(opts, only, answers)
    lost = cmha_fit.lost(opts, found.models, answers)
    outline = cmha_sites.outline
    there = [outline(site) for site in found.models if site["site"] not in lost]
    errors = [*cmha_known.errors(found), *lost.values()]
    return {"sites": there, "errors": errors, **({"retcode": 1} if errors else {})}


def fit_sites(only=None, pair=None, saltenv=None, pillarenv=None):
    """
    The sites that preflight finds nothing against, and what the orchestration would do there.

    only
        A list of names of sites, or of globs; or one of them. The default is all.
    pair
        Name of a pair; the default is all.
    saltenv, pillarenv
        See ``sites``.

    Returns what ``sites`` does, each site with ``steps``, see ``cmha_steps.of_site``; ``summary`` and
    ``states``, what the orchestration prints, see ``cmha_steps.states``; and ``warnings``, a list of lines.

    CLI Example:

    .. code-block:: bash

        salt-run cmha.fit_sites
        salt-run cmha.fit_sites '[east]' pair=cms
    """
    found = _fit(_opts(saltenv, pillarenv), only, pair, {})
    return {**found, **({"retcode": 1} if found["errors"] else {})}


def orchestration(  # noqa: PLR0917
    said=None, keys=(), of_site=(), saltenv=None, pillarenv=None, alone=False, synced=False
):
    """
    What ``cmha.orchestrate`` does. Only its template asks for it.

    said, keys, of_site
        What the orchestration's pillar says, see ``cmha_only.meant``.
    saltenv, pillarenv
        See ``sites``.
    alone
        Whoever asks has the sites for itself until its process ends, and a site where somebody else is at
        work is an error.
    synced
        This master has just synced its modules. It may keep others beside them.

    Returns what ``fit_sites`` does, and ``high``, see ``cmha_steps.high``; ``None`` where this master has
    other modules than its file server, and hasn't just synced them: that has to come first.

    CLI Example: none; ``salt-run state.orch cmha.orchestrate`` is what a person types.
    """
    if __opts__.get("fun") == "cmha.orchestration":  # typed by a person, who meant to do something
        return orchestrate()
    _end_promptly()
    opts = _opts(saltenv, pillarenv)
    ours, current = cmha_served.code(opts)
    if not current and not synced:
        cmha_code.forget(opts["extension_modules"])
        return None
    found = _meant(opts, (said, keys, of_site), alone=alone, ours=ours)
    return {**found, "high": cmha_steps.high(found)}


def _meant(opts, typed, **how):
    """See ``fit_sites``: of those that the orchestration's pillar means."""
    nothing = {"sites": [], "summary": [], "states": [], "warnings": []}
    # Salt would make a text of it, and the orchestration go on
    interrupted = {
        **nothing,
        "errors": ["interrupted while preflight looked at the hosts; nothing was done"],
    }
    try:
        only, pair, pace = cmha_known.meant(opts, *typed)
        return _fit(opts, only, pair, pace, **how)
    except ValueError as error:
        return {**nothing, "errors": [str(error)]}
    except BaseException as error:
        if cmha_fit.is_interrupted(error):
            return interrupted
        raise


def orchestrate(*_, **__):
    """
    Says what to type: the orchestration is no function of this runner.

    CLI Example:

    .. code-block:: bash

        salt-run state.orch cmha.orchestrate
    """
    return _refused(
        "preflight", "nothing was done; did you mean salt-run state.orch cmha.orchestrate?"
    )


def _fit(opts, only, pair, pace, **how):
    """See ``fit_sites``. ``pace``: how fast an orchestration goes on, see ``cmha_only.meant``."""
    seen = cmha_fit.preflighted(
        opts, cmha_typed.names(only), pair, all_answer=True, deep=True, **how
    )
    outline, errors = cmha_sites.outline, seen.errors
    fit = [
        outline({**each["site"], "pairs": each["pairs"]})
        for each in seen.sites
        if not each["wrong"]
    ]
    begun_at = [site["site"] for site in fit if site["pairs"]]
    there = [*(site["site"] for site in fit), *seen.refused]
    canary, refused = cmha_sites.called(pace.get("canary"), there), seen.refused
    if canary and canary not in begun_at:
        errors = [*errors, cmha_only.no_canary(canary, there, refused)]
        fit, refused = [], []  # a summary would count the refused ones alone
    warnings = seen.warnings + [
        f"site {site['site']} has no pair {pair}, and is left out"
        for site in fit
        if begun_at and not site["pairs"]
    ]
    left = len(begun_at) - bool(canary)
    begun = cmha_orchestration.at_once(pace.get("batch"), left)
    if pace.get("fail_fast") and 1 < left <= begun:
        warnings = [
            *warnings,
            f"cmha_only:fail_fast has no effect: all {left} sites are begun at once; a smaller "
            "batch would leave some to be spared",
        ]
    by_host = {each["site"]["site"]: each["seen"] for each in seen.sites}
    idle = cmha_idle.of_sites(opts, fit, by_host)
    steps = cmha_steps.of_site
    when = {
        each["site"]["site"]: {"asked": each["asked"], **({"late": True} if each["late"] else {})}
        for each in seen.sites
    }
    sites_ = [
        {**site, "steps": steps(site, idle[site["site"]]), **when[site["site"]]} for site in fit
    ]
    worked_at = [site for site in sites_ if site["steps"]]
    pace = {**pace, **({"canary": canary} if canary else {})}
    locked = cmha_lock.lasts()
    summary, states = cmha_steps.states(worked_at, pace, refused, locked)
    return {
        "sites": sites_,
        "summary": summary,
        "states": states,
        "errors": errors,
        "warnings": warnings,
    }


@_typed
def preflight(site=None, pair=None, saltenv=None, pillarenv=None):
    """
    Find out whether sites can be worked on, before anything is touched. The orchestration does it first.

    Every host has to answer. The other checks, and which of them pillar may ignore, are in
    docs/troubleshooting.md. Gives the hosts cmha's modules where theirs are others, and touches nothing else.

    site
        Name of a site, or a glob; the default is all.
    pair
        Name of a pair; the default is all.
    saltenv, pillarenv
        See ``sites``.

    Returns a mapping: ``sites`` (by name, the pairs that were looked at), ``errors`` and ``warnings``, lists
    of lines; ``retcode`` 1 when there is an error.

    CLI Example:

    .. code-block:: bash

        salt-run cmha.preflight
        salt-run cmha.preflight site=east pair=cms --out=json
    """
    opts = _opts(saltenv, pillarenv)
    seen = cmha_fit.preflighted(opts, cmha_typed.names(site), pair)
    pairs = {each["site"]["site"]: [pair["pair"] for pair in each["pairs"]] for each in seen.sites}
    said = {"errors": seen.errors, "warnings": seen.warnings}
    return _report("preflight", bool(seen.errors), sites=pairs, **said)


@_typed
def export(site=None, secrets=False, saltenv=None, pillarenv=None):
    """
    Turn the live clusters' configuration into pillar data: what stands, or could stand, under
    ``cmha:pairs:…:pacemaker``.

    site
        Name of a site, or a glob; the default is all.
    secrets
        Show secrets, and don't mask them. They then go to the master's job cache.
    saltenv, pillarenv
        See ``sites``.

    Returns a mapping by site, in it by pair; and, where something is wrong, ``errors``, a list of lines, and
    ``retcode`` 1.

    CLI Example:

    .. code-block:: bash

        salt-run --out=json cmha.export
        salt-run cmha.export site=east
    """
    opts = _opts(saltenv, pillarenv)
    found = _now(opts, cmha_typed.names(site))
    outlines = map(cmha_sites.outline, found.models)
    pairs = [(each["site"], pair) for each in outlines for pair in each["pairs"]]
    exported, errors = {}, cmha_known.errors(found)
    answers = cmha_pair.exports(opts, pairs, secrets)
    for (where, pair), answer in zip(pairs, answers):
        if isinstance(answer, dict):
            exported.setdefault(where, {})[pair["pair"]] = {"pacemaker": answer}
        else:
            why = answer or "its cluster runs on no host"
            errors.append(f"site {where}, pair {pair['pair']}: {why}")
    return {**exported, **({"errors": errors, "retcode": 1} if errors else {})}


# --- looking -------------------------------------------------------------------------------------


@_typed
def status(site=None, pair=None, saltenv=None, pillarenv=None, verbose=False):
    """
    How the pairs are: one screen for all sites. Touches nothing.

    site
        Name of a site, or a glob; the default is all.
    pair
        Name of a pair; the default is all.
    saltenv, pillarenv
        See ``sites``.
    verbose
        ``True`` also prints since when each host is up, its versions of Corosync and Pacemaker, the fence
        devices and the last fencing of each node.

    Returns a mapping: ``sites``, by site and pair what ``cmha_status.judge`` describes; ``errors``, a list of
    lines; ``retcode``: 0 all is well; 1 the services run, but something isn't as it should be; 2 a service
    doesn't run on exactly one host, or nobody can tell.

    CLI Example:

    .. code-block:: bash

        salt-run cmha.status
        salt-run cmha.status site=east --out=json
        salt-run cmha.status site='eu-*' verbose=True
    """
    opts, pair = _opts(saltenv, pillarenv), cmha_typed.name(pair)
    only = cmha_typed.names(site)
    known, seen = cmha_status.health(opts, only, pair)
    hidden = known["hidden"] + cmha_known.nowhere(pair, known["sites"].values(), only)
    worst = max(
        (_EXIT[each["health"]] for pairs in seen.values() for each in pairs.values()), default=0
    )
    least = _EXIT["unknown"] if hidden else _EXIT["poor"] if known["seen_anyway"] else _EXIT["good"]
    errors = hidden + list(known["seen_anyway"].values())
    more = {"verbose": True} if verbose else {}
    return _report("status", max(worst, least), sites=seen, errors=errors, **more)


@_typed
def plan(site=None, pair=None, saltenv=None, pillarenv=None):
    """
    What the orchestration would change on every host and in every cluster, and what the clusters would do
    then. Touches nothing.

    site
        Name of a site, or a glob; the default is all.
    pair
        Name of a pair; the default is all.
    saltenv, pillarenv
        See ``sites``.

    Returns a mapping: ``sites``, by site and pair what ``cmha_plan.plans`` describes; ``errors`` and
    ``warnings`` (preflight's), lists of lines; ``retcode`` 1 when there is an error.

    CLI Example:

    .. code-block:: bash

        salt-run cmha.plan
        salt-run cmha.plan site=east pair=cms --out=json
    """
    opts = _opts(saltenv, pillarenv)
    looked_at, errors, warnings, _ = cmha_fit.preflighted(opts, cmha_typed.names(site), pair)
    outline = cmha_sites.outline
    of_all = [
        (each["site"]["site"], pair)
        for each in looked_at
        for pair in outline({**each["site"], "pairs": each["pairs"]})["pairs"]
    ]
    seen = {each["site"]["site"]: {} for each in looked_at}
    for (where, each), planned in zip(of_all, cmha_plan.plans(opts, of_all)):
        seen[where][each["pair"]] = planned
    errors += [
        f"site {name}, pair {each}: {planned['error']}"
        for name, pairs in seen.items()
        for each, planned in pairs.items()
        if planned["error"]
    ]
    errors = list(dict.fromkeys(errors))  # preflight has said the same of a host that is lost
    return _report("plan", bool(errors), sites=seen, errors=errors, warnings=warnings)


# --- doing ---------------------------------------------------------------------------------------


@_typed
def failover(  # noqa: PLR0917
    pair, to=None, site=None, drill=False, saltenv=None, pillarenv=None, batch=1, fail_fast=1
):
    """
    The guide's test of the failover: move a pair's service to its other node, and verify that it is active
    there and stopped where it was. No constraint is left behind; one that an interrupted move has left is
    cleared first.

    It is refused when the target can't take over, or Pacemaker says beforehand that it wouldn't go there.

    pair
        Name of the pair.
    to
        Name or minion id of the node; the default is the one where the service isn't.
    site
        Name of the site; needed when several have such a pair. A drill takes several: a glob, or a list.
    drill
        ``True`` moves it back afterwards. ``fence`` moves nothing: the node where the service is gets fenced,
        see ``fence``, and the other takes over, as after a crash.
    saltenv, pillarenv
        See ``sites``.
    batch
        Of a drill at several sites, how many are begun at once: a number, or a percentage.
    fail_fast
        After so many of these have gone wrong, no other is begun. With ``False`` all are.

    Returns a mapping: ``site``, ``pair``, what ``cmha_failover.failover`` (with ``drill=fence``
    ``cmha_fence.drill``) describes, and ``retcode`` 1 when something went wrong. With a glob: ``pair``,
    ``sites`` (the same by site), ``not_begun`` (a list of sites), ``errors`` and ``retcode``.

    CLI Example:

    .. code-block:: bash

        salt-run cmha.failover cms
        salt-run cmha.failover cms to=cms2 site=east
        salt-run cmha.failover mgmt drill=True
        salt-run cmha.failover cms drill=fence
        salt-run cmha.failover cms site='eu-*' drill=True batch=2
    """
    pace = {"batch": batch, "fail_fast": fail_fast}
    wrong = cmha_only.wrong_pace(pace)
    if wrong:
        return _refused("failover", " ".join(wrong))
    opts, pair, to = (
        _opts(saltenv, pillarenv),
        cmha_typed.name(pair),
        cmha_typed.name(to),
    )
    at_several = isinstance(site, list) or cmha_sites.is_glob(site)
    if drill in (True, "fence") and not to and at_several:
        return _drills(opts, site, pair, drill == "fence", pace)
    if drill == "fence":
        if to:
            error = "drill=fence takes no to: the node is fenced where the service runs"
            return _report("failover", True, error=error)
        return _with_pair(opts, "fence", cmha_fence.drill, site, pair)
    work = cmha_failover.failover
    return _with_pair(opts, "failover", work, site, pair, to=to, drill=drill)


@_typed
def leave(node, site=None, confirm=False, saltenv=None, pillarenv=None):
    """
    Take a host out of its cluster in order, to patch, repair or boot it. Its peer serves meanwhile: if the
    service runs on the host, it moves there first. ``rejoin`` takes the host back.

    It is refused when the peer couldn't take the service over.

    node
        Minion id of the host, or the name of its node.
    site
        Name of the site; needed when several have such a node.
    confirm
        Do it. Without it only the steps are listed.
    saltenv, pillarenv
        See ``sites``.

    Returns a mapping: ``site``, ``pair``, what ``cmha_leave.leave`` describes, and ``retcode`` 1 when
    something is wrong.

    CLI Example:

    .. code-block:: bash

        salt-run cmha.leave cms1
        salt-run cmha.leave cms1 confirm=True
    """
    work = cmha_leave.leave
    return _with_node(_opts(saltenv, pillarenv), "leave", work, node, site, confirm)


@_typed
def rejoin(node, site=None, confirm=False, saltenv=None, pillarenv=None):
    """
    After a crash: show whether the failover succeeded and what is known about the cause; and, confirmed,
    start Corosync and Pacemaker on the host, wait until both nodes are online, and clean up the failures.

    node
        Minion id of the host, or the name of its node.
    site
        Name of the site; needed when several have such a node.
    confirm
        Start it. Without it nothing is touched: the guide wants a person to look first.
    saltenv, pillarenv
        See ``sites``.

    Returns a mapping: ``site``, ``pair``, what ``cmha_rejoin.rejoin`` describes, and ``retcode`` 1 when
    something is wrong.

    CLI Example:

    .. code-block:: bash

        salt-run cmha.rejoin cms2
        salt-run cmha.rejoin cms2 confirm=True
    """
    work = cmha_rejoin.rejoin
    return _with_node(_opts(saltenv, pillarenv), "rejoin", work, node, site, confirm)


@_typed
def fence(  # noqa: PLR0917
    node, site=None, confirm=False, is_off=False, saltenv=None, pillarenv=None
):
    """
    Show what it would mean to fence a node, and, confirmed, have Pacemaker do it: the proof that fencing
    works, and the end of a host that hangs. Its power is taken away, without a shutdown, and given back.

    It is refused when no device that answers could fence the node, or its peer wouldn't take the service
    over.

    node
        Minion id of the host, or the name of its node.
    site
        Name of the site; needed when several have such a node.
    confirm
        Fence it. Without it nothing is touched.
    is_off
        You have checked that the host has no power, and can't get it back. Its BMC died with it, so nobody
        can fence it, and Pacemaker waits. With ``confirm=True`` Pacemaker is told so, and starts the service
        on the other host. If the host is on after all, the service then runs on both.
    saltenv, pillarenv
        See ``sites``.

    Returns a mapping: ``site``, ``pair``, what ``cmha_fence.fence`` describes, and ``retcode`` 1 when
    something is wrong.

    CLI Example:

    .. code-block:: bash

        salt-run cmha.fence cms2
        salt-run cmha.fence cms2 confirm=True
        salt-run cmha.fence cms2 is_off=True confirm=True
    """
    work = cmha_fence.fence
    opts = _opts(saltenv, pillarenv)
    return _with_node(opts, "fence", work, node, site, confirm, is_off=is_off)


@_typed
def clean(  # noqa: PLR0917
    pair, keep, site=None, confirm=False, saltenv=None, pillarenv=None
):
    """
    Take a pair apart: Cloudera Manager goes on, without a cluster, on the host of your choice, and starts at
    boot there again; the other host has neither.

    pair
        Name of the pair.
    keep
        Name or minion id of the node where the service goes on.
    site
        Name of the site; needed when several have such a pair.
    confirm
        Do it. Without it only the steps are listed.
    saltenv, pillarenv
        See ``sites``.

    Returns a mapping: ``site``, ``pair``, what ``cmha_clean.clean`` describes, and ``retcode`` 1 when
    something went wrong.

    CLI Example:

    .. code-block:: bash

        salt-run cmha.clean cms keep=cms1
        salt-run cmha.clean cms keep=cms1 confirm=True
    """
    opts = _opts(saltenv, pillarenv)
    work = cmha_clean.clean
    return _with_pair(opts, "clean", work, site, pair, keep=cmha_typed.name(keep), confirm=confirm)


@_typed
def forget(site, saltenv=None, pillarenv=None):
    """
    Remove a site from ``status``, which goes on showing a site that pillar doesn't name any more. The site's
    hosts are not changed.

    site
        Name of the site.
    saltenv, pillarenv
        See ``sites``.

    Returns a mapping: ``error``, a line or ``None``, and ``retcode`` 1 when there is one.

    CLI Example:

    .. code-block:: bash

        salt-run cmha.forget east
    """
    names = cmha_typed.names(site) or []
    if len(names) != 1 or cmha_sites.is_glob(names[0]):
        return _report("forget", True, error=f"say the name of one site; {site!r} is none")
    (site,) = names
    found = cmha_known.now(_opts(saltenv, pillarenv), None)
    if site in {str(each.get("site")) for each in found.minions.values()}:
        named = f"pillar still names the site {site}; remove it there, then run this again"
        return _report("forget", True, error=named)
    if (saltenv or pillarenv) and not found.minions:
        why = f"nothing was forgotten, since no site at all is found there: {found.errors[0]}"
        return _report("forget", True, error=why)
    if site not in cmha_memory.recall(__opts__):
        return _report("forget", True, error=f"no site {site} is known")
    cmha_memory.forget(__opts__, site)
    return _report("forget", False, error=None, site=site)


@_typed
def keygen(major=3, gpg=None, gnupghome="/etc/salt/gpgkeys", generation=None):
    """
    Make a key for Corosync and print it as pillar data. With it in the pillar of a site, or of one pair, its
    traffic is encrypted.

    It is printed, and not returned: what a runner returns stays in the master's job cache and goes over the
    event bus. So it needs ``salt-run``, at whose standard output it comes.

    major
        The major version of the Corosync that shall read it: 1, 2 or 3. Each can read a key of 1 or 2.
    gpg
        Encrypt it to this recipient, for Salt's ``gpg`` renderer.
    gnupghome
        The directory of GPG's keys; the default is where Salt's ``gpg`` renderer looks.
    generation
        What ``major`` was called before.

    Returns a mapping: ``retcode``, 1 when there is an ``error``, a line.

    Source: ``corosync-keygen(8)``.

    CLI Example:

    .. code-block:: bash

        salt-run cmha.keygen > /srv/pillar/sites/east-key.sls
        salt-run cmha.keygen gpg=salt-master@example.com
    """
    if __opts__.get("__cli") != "salt-run":
        return _report(
            "keygen",
            True,
            error="keygen prints a secret, which no other client may have; run it by salt-run",
        )
    if generation is not None:
        log.warning("generation=%s: this is called major=%s now", generation, generation)
        major = generation
    try:
        print(cmha_key.made(major, gpg, gnupghome), end="", flush=True)
    except ValueError as error:
        return _report("keygen", True, error=str(error))
    return _report("keygen", False)


# --- helpers -------------------------------------------------------------------------------------


def _end_promptly():
    """When all is printed, Python would search all of Salt for garbage: a tenth of the time of a status."""
    if __opts__.get("__cli") == "salt-run":
        atexit.register(gc.freeze)


def _now(opts, only, answers=None):
    """The sites that there are; one that was known isn't passed over when its pillar doesn't render."""
    known = cmha_known.hosts(opts, only)
    return cmha_known.now(opts, only, known, answers)


def _drills(opts, site, pair, by_fencing, pace):
    only = cmha_typed.names(site)
    known, found = cmha_known.sought(opts, only, "pair", pair, several=True)
    if not found:
        line = _not_one("drills", "pair", pair, known, found)["error"]
        return _report("drills", True, pair=pair, sites={}, not_begun=[], errors=[line])
    pairs = dict(found)
    wrong = [cmha_sites.wrong_with(known, name, pair) for name in pairs]
    nowhere = cmha_known.nowhere(pair, known["sites"].values(), only)
    errors = [*known["hidden"], *nowhere, *filter(None, wrong)]
    if errors:
        return _report("drills", True, pair=pair, sites={}, not_begun=sorted(pairs), errors=errors)
    done = cmha_drills.at_sites(opts, pairs, by_fencing, **pace)
    left = sorted(pairs.keys() - done.keys())
    failed = bool(left) or any(each["error"] for each in done.values())
    return _report("drills", failed, pair=pair, sites=done, not_begun=left, errors=[])


def _with_node(opts, action, work, node, site, confirm, **more):  # noqa: PLR0917
    """The report on what is done with a node, by its name or minion id."""
    node = cmha_typed.name(node)
    only = cmha_typed.names(site)
    known, found = cmha_known.sought(opts, only, "node", node)
    if len(found) != 1 or known.get("unsure"):
        if len({name for name, *_ in found}) == 1 < len(found):
            return _report(action, True, error=cmha_typed.ambiguous(node, found))
        return _not_one(action, "node", node, known, found)
    ((name, pair, host),) = found
    wrong = cmha_sites.wrong_with(known, name, pair["pair"])
    if wrong:
        return _report(action, True, error=wrong)
    where = (name, pair["pair"])
    return _done(
        opts, action, where, confirm, lambda: work(opts, name, pair, host, confirm, **more)
    )


def _with_pair(opts, action, work, site, pair, **options):
    pair = cmha_typed.name(pair)
    only = cmha_typed.names(site)
    known, found = cmha_known.sought(opts, only, "pair", pair)
    if len(found) != 1 or known.get("unsure"):
        return _not_one(action, "pair", pair, known, found)
    ((name, outline),) = found
    wrong = cmha_sites.wrong_with(known, name, pair)
    if wrong:
        return _report(action, True, error=wrong)
    acts = options.get("confirm", True)
    return _done(opts, action, (name, pair), acts, lambda: work(opts, name, outline, **options))


def _not_one(action, kind, name, known, found):
    """The report on a name that no site has, or several."""
    sites_, others = [site for site, *_ in found], cmha_known.names(known, kind)
    error = cmha_typed.not_one(kind, name, sites_, others)
    lines = [*known["hidden"], *known["seen_anyway"].values()]
    if len(sites_) == 1:
        error = f"it may have a {kind} {name}, as {sites_[0]} has; say which, by site=NAME"
    # of sites that nobody has found, there is nothing more to say
    lines += [error] if others or not lines else []
    return _report(action, True, error="; ".join(lines))


def _done(opts, action, where, acts, work):
    """The report on what is done with a pair; where something is touched, with its site for oneself."""
    site, pair = where
    alone = cmha_lock.held(opts, site, action) if acts else contextlib.nullcontext()
    with alone as busy:
        if busy:
            return _report(action, True, error=busy)
        try:
            done = work()
        except BaseException as error:
            if not cmha_fit.is_interrupted(error):
                raise
            said = "interrupted; salt-run cmha.status shows how the pair is"
            done = {"error": str(error) if isinstance(error, Exception) else said}
    return _report(action, bool(done["error"]), site=site, pair=pair, **done)


def _refused(function, line):
    """The report on what a person has typed, where nothing comes of it."""
    if function in _LOOKS:
        return _report(function, _LOOKS[function], sites={}, errors=[line])
    return _report(function, True, error=line)


def _report(kind, retcode, **data):
    """What a runner returns: printed by the outputter of that name, data for any other."""
    return {"outputter": "cmha", "report": kind, "retcode": int(retcode), **data}


def _opts(saltenv, pillarenv):
    """This master's configuration, with the environments that are meant."""
    saltenv, by_pillar = saltenv or __opts__.get("saltenv"), __opts__.get("pillarenv")
    if __opts__.get("pillarenv_from_saltenv"):
        by_pillar = by_pillar or saltenv
    return {**__opts__, "saltenv": saltenv, "pillarenv": pillarenv or by_pillar}
