"""
What one asks at the master: which sites there are, whether they can be worked on, how they are, what would
change; and what one has done there: a failover, a host's return, the end of a pair. And a new key.

All of it goes by Salt jobs. What is printed for people is data in every other format (``--out=json``); its
``retcode`` is the exit code of ``salt-run``. Its ``findings`` are all that is wrong, each with a code: see
docs/commands.md.
"""

import inspect
import logging

import _cmha

_cmha.refresh()

from _cmha.actions import adopt as cmha_adopt
from _cmha.actions import clean as cmha_clean
from _cmha.actions import dispatch, orchestration_plan, publish, reports
from _cmha.actions import failover as cmha_failover
from _cmha.actions import fence as cmha_fence
from _cmha.actions import history as cmha_history
from _cmha.actions import leave as cmha_leave
from _cmha.actions import pair as cmha_pair
from _cmha.actions import patch as cmha_patch
from _cmha.actions import pause as cmha_pause
from _cmha.actions import plan as cmha_plan
from _cmha.actions import preflight as cmha_fit
from _cmha.actions import rejoin as cmha_rejoin
from _cmha.actions import restart as cmha_restart
from _cmha.actions import status as cmha_status
from _cmha.corosync import authkey as cmha_key
from _cmha.master import arguments as cmha_typed
from _cmha.master import caller, fileserver, terminal
from _cmha.master import lookup as cmha_known
from _cmha.master import site_cache as cmha_memory
from _cmha.pillar import selection as cmha_only
from _cmha.pillar import site_list as cmha_sites
from _cmha.util import printable, salt_internals
from _cmha.util.findings import ERROR, Finding, from_line, lines, summarize

log = logging.getLogger(__name__)

# What only looks. It may be interrupted, and it returns a list of errors where the others return one error.
# The number is its exit code when it can't say anything.
_LOOKS = {
    "sites": 1,
    "preflight": 1,
    "export": 1,
    "adopt": 1,
    "status": cmha_status.EXIT_CODES["unknown"],
    "plan": 1,
    "metrics": 1,
    "report": 1,
    "history": 1,
}

# What each word for a patch's reboot means
_REBOOTS = {
    "auto": "auto",
    **dict.fromkeys(("always", "true", "yes"), "always"),
    **dict.fromkeys(("never", "false", "no"), "never"),
}

# What people type, in the order of this file: ``help`` lists it
_COMMANDS = []


def __virtual__():
    return True


def _typed(function):
    """
    A function that somebody types. To an argument that it doesn't take, Salt prints the function's
    documentation, and exits with 0, which a script takes for good.
    """
    _COMMANDS.append(function)
    own = inspect.signature(function)
    known = list(own.parameters)
    needed = [name for name, each in own.parameters.items() if each.default is each.empty]

    def called(*positional, **named):
        terminal.prepare_exit(__opts__)
        passed = {name: named.pop(name) for name in list(named) if name.startswith("__")}
        words = cmha_typed.typed_words(__opts__, function.__name__)
        if __opts__.get("__cli") != "salt-run" or "__pub_user" in passed:
            words = positional
            positional, named = cmha_typed.as_typed(own.parameters, positional, named)
        if named.get("test") is False:
            passed["test"] = named.pop("test")
        token = caller.passed.set(passed)
        try:
            _with_exit_code({"retcode": 1})  # Salt takes a TypeError for success
            return _with_exit_code(checked(words, positional, named))
        finally:
            caller.passed.reset(token)

    def checked(words, positional, named):
        positional, named = cmha_typed.with_reason(
            __opts__, function.__name__, known, positional, named
        )
        named, twice = cmha_typed.with_repeated(function.__name__, words, named)
        line = cmha_typed.misunderstood(function.__name__, known, needed, positional, named)
        typed = cmha_typed.verbatim(
            __opts__, function.__name__, known, {**dict(zip(known, positional)), **named}
        )
        # what is a flag of one command may be a name for another
        texts = [name for name, each in own.parameters.items() if each.default is None]
        line = line or twice or cmha_typed.mistyped(typed, texts)
        if not line and "site" not in named:
            unnamed = dict(zip(known, positional))
            line = cmha_typed.misplaced(unnamed, known, lambda: cmha_memory.recall(__opts__))
        if line:
            return _bad_argument(function.__name__, line)
        return _run(function, typed)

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


def _with_exit_code(report):
    """A step of an orchestration fails by this. A reactor would keep it, and fail each later runner."""
    if "__pub_user" in caller.passed.get() or globals().get("__user__") != "Reactor":
        __context__["retcode"] = report.get("retcode", 0)
    return report


def _run(function, arguments):
    name = function.__name__
    try:
        with terminal.keep_stdout_clear(__opts__, name):
            return function(**arguments)
    except BaseException as error:
        if name in _LOOKS and cmha_fit.is_interrupted(error):
            return _refused(name, Finding("interrupted", ERROR, "interrupted; nothing was changed"))
        if name not in terminal.DATA_COMMANDS or not isinstance(error, Exception):
            raise
        # Salt would print the traceback, which may quote a host, in place of the data
        log.exception("cmha.%s has failed", name)
        text = f"cmha.{name} ended with {type(error).__name__}"
        return _refused(name, Finding("internal-error", ERROR, text, "see the master's log"))


# --- sites ---------------------------------------------------------------------------------------


@_typed
def sites(only=None, saltenv=None, pillarenv=None, site=None):
    """
    Find the sites, check their pillars, and see whether their hosts answer.

    Pillars are compiled here on the master, so that nothing of them enters a job's return.

    site, only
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
        salt-run cmha.sites site=east
    """
    found = _sites(_opts(saltenv, pillarenv), cmha_typed.names(only if site is None else site))
    if terminal.is_printed(__opts__, "cmha.sites"):
        return {**found, "outputter": "cmha", "report": "sites"}
    return found


def _sites(opts, only):
    answers = {}
    found = _now(opts, only, answers)
    lost = cmha_fit.lost(opts, found.models, answers)
    outline = cmha_sites.outline
    there = [outline(site) for site in found.models if site["site"] not in lost]
    errors = lines([*cmha_known.errors(found), *lost.values()])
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
    found = orchestration_plan.for_sites(_opts(saltenv, pillarenv), only, pair, {})
    return _with_exit_code({**found, **({"retcode": 1} if found["errors"] else {})})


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
    terminal.prepare_exit(__opts__)
    typed = (said, keys, of_site)
    return orchestration_plan.for_template(_opts(saltenv, pillarenv), typed, alone, synced)


def orchestrate(*_, **__):
    """
    Says what to type: the orchestration is no function of this runner.

    CLI Example:

    .. code-block:: bash

        salt-run state.orch cmha.orchestrate
    """
    terminal.prepare_exit(__opts__)
    line = "nothing was done; did you mean salt-run state.orch cmha.orchestrate?"
    return _with_exit_code(_bad_argument("preflight", line))


@_typed
def preflight(site=None, pair=None, saltenv=None, pillarenv=None):
    """
    Check that the hosts are ready, before anything is touched. The orchestration does it first.

    Every host has to answer. The other checks, and which of them pillar may ignore, are in
    docs/codes.md. Gives the hosts cmha's modules where theirs are others, and touches nothing else.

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
    return reports.of_checks("preflight", seen.errors + seen.warnings, sites=pairs)


@_typed
def export(site=None, secrets=False, saltenv=None, pillarenv=None, pair=None):
    """
    Print the live clusters' configuration as pillar data: what stands, or could stand, under
    ``cmha:pairs:…:pacemaker``.

    site
        Name of a site, or a glob; the default is all.
    pair
        Name of a pair; the default is all.
    secrets
        Show secrets, and don't mask them. They then go to the master's job cache.
    saltenv, pillarenv
        See ``sites``.

    Returns a mapping by site, in it by pair; and, where something is wrong, ``errors``, a list of lines, and
    ``retcode`` 1.

    CLI Example:

    .. code-block:: bash

        salt-run cmha.export site=east
        salt-run --out=json cmha.export
    """
    opts = _opts(saltenv, pillarenv)
    found = _now(opts, cmha_typed.names(site))
    outlines = map(cmha_sites.outline, found.models)
    meant = cmha_typed.name(pair)
    pairs = [
        (outline["site"], each)
        for outline in outlines
        for each in outline["pairs"]
        if meant in (None, each["pair"])
    ]
    exported = {}
    errors = lines(cmha_known.errors(found) + cmha_known.nowhere(meant, found.models))
    answers = cmha_pair.exports(opts, pairs, secrets)
    for (where, each), answer in zip(pairs, answers):
        if isinstance(answer, dict):
            exported.setdefault(where, {})[each["pair"]] = {"pacemaker": answer}
        else:
            why = answer or "its cluster runs on no host"
            errors.append(printable.without_jinja(f"site {where}, pair {each['pair']}: {why}"))
    found = {**exported, **({"errors": errors, "retcode": 1} if errors else {})}
    if terminal.is_printed(__opts__, "cmha.export"):
        pillar = terminal.to_pillar(exported)
        return {**found, "outputter": "cmha", "report": "export", "yaml": pillar}
    return found


@_typed
def adopt(  # noqa: PLR0917
    node, site="main", pair=None, peer=None, resource=None, saltenv=None, pillarenv=None
):
    """
    Print the pillar of a pair that somebody else has set up: YAML that is ready to save. Secrets are left
    out. Gives the hosts cmha's modules where they have none, and touches nothing else.

    node
        Minion id of one of the pair's hosts. It needs no pillar.
    site, pair
        Their names in the pillar; the pair's default is ``cms`` or ``mgmt``.
    peer
        Minion id of the other host; needed where it isn't like the name of its node.
    resource
        The primitive that runs the service; needed where neither its name nor its agent says so.
    saltenv, pillarenv
        See ``sites``.

    Returns a mapping: ``pillar``; ``notes``, a list of lines on what is left out; ``yaml``, both as a file;
    ``errors``, a list of lines; ``retcode`` 1 when there is an error.

    CLI Example:

    .. code-block:: bash

        salt-run cmha.adopt cms1 site=east > /srv/pillar/sites/east.sls
    """
    name = cmha_typed.name
    names = {"site": name(site), "pair": name(pair), "resource": name(resource)}
    return cmha_adopt.report(_opts(saltenv, pillarenv), name(node), name(peer), names)


# --- looking -------------------------------------------------------------------------------------


@_typed
def status(site=None, pair=None, saltenv=None, pillarenv=None, verbose=False):
    """
    Show whether each pair would survive a crash: one screen for all sites. Changes no cluster.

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
    opts = _opts(saltenv, pillarenv)
    return cmha_status.report(opts, cmha_typed.names(site), cmha_typed.name(pair), verbose)


@_typed
def history(site=None, pair=None, since="7d"):
    """
    List what has happened: failovers, drills, fencings, and changes.

    site
        Name of a site, or a glob; the default is all.
    pair
        Name of a pair; the default is all.
    since
        A duration (``12h``, ``7d``, ``1y``), a date in UTC (``2026-03-01``), or ``all``.

    Returns a mapping: ``entries``, the oldest first, see docs/history.md; ``since``; ``errors`` and
    ``warnings``, lists of lines; ``retcode`` 1 when there is an error.

    CLI Example:

    .. code-block:: bash

        salt-run cmha.history
        salt-run cmha.history site=east pair=cms since=1y --out=json
    """
    return cmha_history.report(
        _opts(None, None), cmha_typed.names(site), cmha_typed.name(pair), since
    )


@_typed
def metrics(site=None, path=None, saltenv=None, pillarenv=None):
    """
    Print status as metrics for Prometheus, or write them to a file.

    site
        Name of a site, or a glob; the default is all.
    path
        A file on the master, for node_exporter's textfile collector. It is replaced in one step.
    saltenv, pillarenv
        See ``sites``.

    Returns a mapping: ``text``, the metrics, or ``path`` and ``warnings``; and ``errors``. ``retcode`` is 1
    only when there are no metrics: what is wrong with pairs and pillar is in them.

    CLI Example:

    .. code-block:: bash

        salt-run cmha.metrics
        salt-run cmha.metrics path=/var/lib/prometheus/node-exporter/cmha.prom
    """
    return publish.metrics(_opts(saltenv, pillarenv), cmha_typed.names(site), path)


@_typed
def report(path=None, site=None, saltenv=None, pillarenv=None):
    """
    Write status and history as one page of HTML.

    path
        A file on the master, which is replaced in one step. The default is in the master's ``cachedir``.
    site
        Name of a site, or a glob; the default is all.
    saltenv, pillarenv
        See ``sites``.

    Returns a mapping: ``path``, ``warnings`` and ``errors``; ``retcode`` 1 when the file wasn't written.

    CLI Example:

    .. code-block:: bash

        salt-run cmha.report
        salt-run cmha.report path=/var/www/html/cmha.html site='eu-*'
    """
    return publish.page(_opts(saltenv, pillarenv), cmha_typed.names(site), path)


@_typed
def plan(site=None, pair=None, saltenv=None, pillarenv=None):
    """
    Show what the orchestration would change: on every host and in every cluster, and what the clusters would
    do then. Touches nothing.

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
    return cmha_plan.report(_opts(saltenv, pillarenv), cmha_typed.names(site), pair)


# --- doing ---------------------------------------------------------------------------------------


@_typed
def recover(  # noqa: PLR0917
    site=None, pair=None, is_off=None, use=None, confirm=False, saltenv=None, pillarenv=None
):
    """
    Bring the service back, and then the standby, by the shortest safe way. Does nothing at a good site.

    site, pair
        See ``status``.
    is_off
        A node of which you have seen that it has no power, or several with commas between them.
    use
        A node that somebody has taken out with ``leave``, and that may serve all the same.
    confirm
        Do it. Without it only what has happened and the steps are listed.
    saltenv, pillarenv
        See ``sites``.

    Returns a mapping: ``sites``, by site and pair what docs/commands.md describes; ``next``, by site;
    ``errors``; ``retcode`` 0 if clients are served, and nothing more can be done from here.

    CLI Example:

    .. code-block:: bash

        salt-run cmha.recover
        salt-run cmha.recover site=east is_off=cms2 confirm=True
    """
    wrong = confirm and cmha_typed.typed_null(__opts__, "recover", ("site", "pair"))
    if isinstance(is_off, bool) or isinstance(use, bool):
        wrong = "is_off and use take the name of a node, as is_off=cms2; nothing was done"
    if wrong:
        return _bad_argument("recover", wrong)
    words = {"is_off": cmha_typed.split(is_off), "use": cmha_typed.split(use)}
    return dispatch.run_recovery(
        _opts(saltenv, pillarenv), site, cmha_typed.name(pair), confirm, **words
    )


@_typed
def failover(  # noqa: PLR0917
    pair,
    to=None,
    site=None,
    drill=False,
    saltenv=None,
    pillarenv=None,
    batch=1,
    fail_fast=1,
    force=False,
):
    """
    Move a pair's service to its other node, or run a drill. Verifies that it is active there and stopped
    where it was. No constraint is left behind; one that an interrupted move has left is cleared first.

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
    force
        Move it whatever cmha foresees of the target. If it doesn't work there, it still moves back.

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
        return _bad_argument("failover", " ".join(wrong))
    opts, pair, to = (
        _opts(saltenv, pillarenv),
        cmha_typed.name(pair),
        cmha_typed.name(to),
    )
    at_several = isinstance(site, list) or cmha_sites.is_glob(site)
    if drill == "fence" and force:
        return _bad_argument("failover", "drill=fence takes no force: a fencing has no way back")
    if drill in (True, "fence") and not to and at_several:
        return dispatch.run_drills(opts, site, pair, drill == "fence", {**pace, "force": force})
    if drill == "fence":
        if to:
            error = "drill=fence takes no to: the node is fenced where the service runs"
            return _bad_argument("failover", error)
        return dispatch.run_on_pair(opts, "fence", cmha_fence.drill, site, pair)
    work = cmha_failover.failover
    return dispatch.run_on_pair(opts, "failover", work, site, pair, to=to, drill=drill, force=force)


@_typed
def pause(  # noqa: PLR0917
    pair, reason=None, site=None, confirm=False, saltenv=None, pillarenv=None, stop=False
):
    """
    Have Pacemaker leave a pair's service alone, for planned work. Nothing fails over until ``resume``.
    Neither highstate nor the orchestration ends a pause.

    pair
        Name of the pair.
    reason
        Any text. Status shows it, with who has paused and when.
    site
        Name of the site; needed when several have such a pair.
    confirm
        Do it. Without it only the steps are listed.
    saltenv, pillarenv
        See ``sites``.
    stop
        Also stop the service, with its roles. ``resume`` starts it again.

    Returns a mapping: ``site``, ``pair``; ``steps``, lines on what is, or would be, done; ``next``, a line on
    what to do now; ``error``, a line, or ``None``; ``retcode`` 1 when there is one.

    CLI Example:

    .. code-block:: bash

        salt-run cmha.pause cms reason='upgrade to 7.13' confirm=True
    """
    opts = _opts(saltenv, pillarenv)
    options = {"by": caller.name(opts), "reason": cmha_typed.name(reason), "confirm": confirm}
    return dispatch.run_on_pair(opts, "pause", cmha_pause.pause, site, pair, stop=stop, **options)


@_typed
def resume(  # noqa: PLR0917
    pair, site=None, confirm=False, force=False, saltenv=None, pillarenv=None
):
    """
    End a pause, or a maintenance mode that was set by hand. A service that is stopped is then started.

    It is refused when Pacemaker would stop or move the service, or the hosts don't fit each other.

    pair, site, confirm
        See ``pause``.
    force
        Resume in spite of a refusal.
    saltenv, pillarenv
        See ``sites``.

    Returns what ``pause`` does.

    CLI Example:

    .. code-block:: bash

        salt-run cmha.resume cms
        salt-run cmha.resume cms confirm=True
    """
    opts, work = _opts(saltenv, pillarenv), cmha_pause.resume
    return dispatch.run_on_pair(opts, "resume", work, site, pair, force=force, confirm=confirm)


@_typed
def restart(pair, site=None, confirm=False, saltenv=None, pillarenv=None, force=False):  # noqa: PLR0917
    """
    Restart a pair's service on the host where it runs. Verifies that it answers again.

    pair, site, confirm
        See ``pause``.
    saltenv, pillarenv
        See ``sites``.
    force
        Restart it whatever cmha foresees of its start.

    Returns what ``pause`` does.

    CLI Example:

    .. code-block:: bash

        salt-run cmha.restart cms confirm=True
    """
    opts, work = _opts(saltenv, pillarenv), cmha_restart.restart
    return dispatch.run_on_pair(opts, "restart", work, site, pair, confirm=confirm, force=force)


@_typed
def patch(  # noqa: PLR0917
    site=None,
    pair=None,
    state=None,
    reboot="auto",
    back=False,
    batch=1,
    fail_fast=1,
    confirm=False,
    saltenv=None,
    pillarenv=None,
    keep=None,
    verbose=False,
):
    """
    Patch and reboot the hosts of each pair, the standby first. The service moves once. After a failure or an
    interruption, the same command continues.

    site, pair
        See ``status``.
    state
        A state file to apply. The default is ``pkg.upgrade``, without Cloudera's packages and pinned ones.
    reboot
        Whether a patched host reboots: ``always``, ``never``, or ``auto``, which asks the distribution.
    keep
        More packages that stay as they are: names or globs.
    verbose
        Name all packages.
    back
        Move the service back at the end.
    batch, fail_fast
        See ``failover``.
    confirm
        Do it. Without it only the waiting packages and the steps are listed.
    saltenv, pillarenv
        See ``sites``.

    Returns a mapping: ``sites``, by site and pair what docs/commands.md describes; ``not_begun`` and
    ``errors``, lists of lines; ``retcode`` 1 when something went wrong.

    CLI Example:

    .. code-block:: bash

        salt-run cmha.patch
        salt-run cmha.patch site=east back=True confirm=True
    """
    pace = {"batch": batch, "fail_fast": fail_fast}
    wrong = cmha_only.wrong_pace(pace)
    reboot = _REBOOTS.get(str(reboot).lower(), reboot)
    if keep and state:
        wrong = ["keep has no effect on a state; hold the packages there. Nothing was done"]
    if reboot not in ("auto", "always", "never"):
        wrong = [f"reboot should be auto, always or never, is {reboot!r}; nothing was done"]
    if state is not None and not isinstance(state, str):
        wrong = [f"state should name a state file, is {state!r}; nothing was done"]
    null = confirm and cmha_typed.typed_null(__opts__, "patch", ("site", "pair", "state"))
    if null:
        wrong = [null]
    if wrong:
        return _bad_argument("patch", " ".join(wrong))
    options = cmha_patch.Options(state, reboot, back, confirm, tuple(cmha_typed.split(keep)))
    done = dispatch.run_patches(
        _opts(saltenv, pillarenv), site, cmha_typed.name(pair), options, pace
    )
    return {**done, "verbose": True} if verbose else done


@_typed
def leave(node, site=None, confirm=False, saltenv=None, pillarenv=None, force=False):  # noqa: PLR0917
    """
    Take a host out of its cluster, to patch, repair or reboot it. Its peer serves meanwhile: if the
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
    force
        Leave whatever cmha foresees of the peer. If the service doesn't work there, it still moves back.

    Returns a mapping: ``site``, ``pair``, what ``cmha_leave.leave`` describes, and ``retcode`` 1 when
    something is wrong.

    CLI Example:

    .. code-block:: bash

        salt-run cmha.leave cms1
        salt-run cmha.leave cms1 confirm=True
    """
    work = cmha_leave.leave
    return dispatch.run_on_node(
        _opts(saltenv, pillarenv), "leave", work, site, node, confirm=confirm, force=force
    )


@_typed
def rejoin(node, site=None, confirm=False, saltenv=None, pillarenv=None, verbose=False):  # noqa: PLR0917
    """
    Bring a host back into its cluster. Shows whether the failover succeeded and what is known about the
    cause. Confirmed, it starts Corosync and Pacemaker on the host, waits until both nodes are online, and
    cleans up the failures.

    node
        Minion id of the host, or the name of its node.
    site
        Name of the site; needed when several have such a node.
    confirm
        Start it. Without it nothing is touched: the guide wants a person to look first.
    saltenv, pillarenv
        See ``sites``.
    verbose
        Print ten lines of each of the host's logs, not ten in all.

    Returns a mapping: ``site``, ``pair``, what ``cmha_rejoin.rejoin`` describes, and ``retcode`` 1 when
    something is wrong.

    CLI Example:

    .. code-block:: bash

        salt-run cmha.rejoin cms2
        salt-run cmha.rejoin cms2 confirm=True
    """
    opts = _opts(saltenv, pillarenv)
    done = dispatch.run_on_node(opts, "rejoin", cmha_rejoin.rejoin, site, node, confirm=confirm)
    return {**done, "verbose": True} if verbose else done


@_typed
def fence(  # noqa: PLR0917
    node, site=None, confirm=False, is_off=False, saltenv=None, pillarenv=None
):
    """
    Have Pacemaker fence a node, or confirm that it is off. It is the proof that fencing works, and the end
    of a host that hangs. The host is power-cycled without a shutdown.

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
    return dispatch.run_on_node(opts, "fence", work, site, node, confirm=confirm, is_off=is_off)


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
    return dispatch.run_on_pair(
        opts, "clean", work, site, pair, keep=cmha_typed.name(keep), confirm=confirm
    )


@_typed
def forget(site, saltenv=None, pillarenv=None):
    """
    Remove a site that pillar doesn't name any more from ``status``. The site's hosts are not changed.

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
        return _bad_argument("forget", f"say the name of one site; {site!r} is none")
    (site,) = names
    found = cmha_known.now(_opts(saltenv, pillarenv), None)
    if site in {str(each.get("site")) for each in found.minions.values()}:
        named = f"pillar still names the site {site}"
        return _refused(
            "forget",
            Finding("site-still-in-pillar", ERROR, named, "remove it there, then run this again"),
        )
    if (saltenv or pillarenv) and not found.minions:
        lead = "nothing was forgotten, since no site at all is found there: "
        return _refused("forget", summarize(lead, found.errors[:1]))
    if site not in cmha_memory.recall(__opts__):
        return _refused(
            "forget", Finding("site-unknown", ERROR, f"no site {site} is known", subject=site)
        )
    cmha_memory.forget(__opts__, site)
    return reports.make("forget", 0, error=None, site=site)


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
        return _bad_argument(
            "keygen", "keygen prints a secret, which no other client may have; run it by salt-run"
        )
    if generation is not None:
        log.warning("generation=%s: this is called major=%s now", generation, generation)
        major = generation
    try:
        print(cmha_key.made(major, gpg, gnupghome), end="", flush=True)
    except ValueError as error:
        return _refused("keygen", from_line("keygen-failed", ERROR, str(error)))
    return reports.make("keygen", 0)


@_typed
def help():
    """
    List the commands.

    Returns a mapping: ``commands``, what each does, by how it is typed.

    CLI Example:

    .. code-block:: bash

        salt-run cmha.help
    """
    commands = {
        "state.orch cmha.orchestrate": "Set sites up, and apply changes",
        **terminal.summarize_commands(_COMMANDS),
    }
    return reports.make("help", 0, commands=commands)


# --- helpers -------------------------------------------------------------------------------------


def _now(opts, only, answers=None):
    """The sites that there are; one that was known isn't passed over when its pillar doesn't render."""
    known = cmha_known.hosts(opts, only)
    return cmha_known.now(opts, only, known, answers)


def _refused(function, finding):
    """The report on what a person has typed, where nothing comes of it."""
    if function in _LOOKS:
        return reports.make(function, _LOOKS[function], [finding], sites={}, errors=[finding.line])
    return reports.failure(function, finding)


def _bad_argument(function, line):
    return _refused(function, from_line("bad-argument", ERROR, line))


def _opts(saltenv, pillarenv):
    """This master's configuration, with the caller, and the environments that are meant."""
    passed = caller.passed.get()
    schedule = passed.get("__pub_schedule")
    user = f"schedule {schedule}" if schedule else globals().get("__user__")
    opts = caller.with_caller(__opts__, user)
    # a step always gets the environment of its own orchestration, which needn't have the formula
    if saltenv and "__pub_user" in passed and not fileserver.defaults(opts, saltenv)[0]:
        saltenv = None
    saltenv, by_pillar = saltenv or opts.get("saltenv"), opts.get("pillarenv")
    if opts.get("pillarenv_from_saltenv"):
        by_pillar = by_pillar or saltenv
    test = passed.get("test", salt_internals.orchestration_test())
    return {**opts, "saltenv": saltenv, "pillarenv": pillarenv or by_pillar, "cmha_test": test}
