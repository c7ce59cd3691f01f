"""
What one asks at the master: which sites there are, whether they can be worked on, how they are, what would
change; and what one has done there: a failover, a host's return, the end of a pair. And a new key.

All of it goes by Salt jobs. What is printed for people is data in every other format (``--out=json``); its
``retcode`` is the exit code of ``salt-run``. Its ``findings`` are all that is wrong, each with a code: see
docs/commands.md.

A command's docstring is its help for administrators. ``master/command_help.py`` adds the common arguments.
"""

import contextlib
import difflib
import inspect
import logging

import _cmha

_cmha.refresh()

from _cmha.util import release

# Salt syncs this file and the library by two commands, and shows this as the reason why cmha isn't available
_RELEASE = "202701-5"
if release.VERSION != _RELEASE:
    raise ImportError(
        f"this master has cmha's runner of {_RELEASE} and its library of {release.VERSION}; "
        "run salt-run saltutil.sync_all"
    )

from _cmha.actions import adopt as cmha_adopt
from _cmha.actions import clean as cmha_clean
from _cmha.actions import dispatch, orchestration_plan, publish, reports, site_pause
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
from _cmha.master import caller, command_help, fileserver, gate, terminal
from _cmha.master import lookup as cmha_known
from _cmha.master import site_cache as cmha_memory
from _cmha.pillar import selection as cmha_only
from _cmha.pillar import site_list as cmha_sites
from _cmha.util import printable, salt_internals
from _cmha.util.findings import ERROR, Finding, lines, summarize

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

# What monitoring may call every minute. It changes nothing on a host, not even its modules.
_SYNC_NOTHING = ("sites", "status", "metrics", "report", "history")

# What each word for a patch's reboot means
_REBOOTS = {
    "auto": "auto",
    **dict.fromkeys(("always", "true", "yes"), "always"),
    **dict.fromkeys(("never", "false", "no"), "never"),
}

# What people type. ``help`` lists it by the tasks of ``command_help``.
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
    known, needed = command_help.list_arguments(function), command_help.list_needed(function)

    def called(*positional, **named):
        terminal.prepare_exit(__opts__)
        passed = {name: named.pop(name) for name in list(named) if name.startswith("__")}
        words = cmha_typed.typed_words(__opts__, function.__name__)
        if __opts__.get("__cli") != "salt-run" or "__pub_user" in passed:
            words = positional
            positional, named = cmha_typed.as_typed(known, positional, named)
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
        pair = _pair_in_place_of_site(function.__name__, known, positional, named)
        if pair:
            positional, named = (), {**named, "pair": pair}
        wrong = cmha_typed.misunderstood(function.__name__, known, needed, positional, named)
        typed = cmha_typed.verbatim(
            __opts__, function.__name__, known, {**dict(zip(known, positional)), **named}
        )
        # what is a flag of one command may be a name for another
        texts = [name for name, each in own.parameters.items() if each.default is None]
        wrong = wrong or twice or cmha_typed.mistyped(typed, texts)
        if not wrong and "site" not in named:
            unnamed = dict(zip(known, positional))
            wrong = cmha_typed.misplaced(unnamed, known, lambda: cmha_memory.recall(__opts__))
        if wrong:
            return _refused(function.__name__, wrong)
        if pair and "confirm" in known and typed.get("site") is None:
            opts = _opts(typed.get("saltenv"), typed.get("pillarenv"))
            unclear = dispatch.why_site_is_needed(opts, pair)
            if unclear:
                return reports.failure(function.__name__, *unclear)
        if typed.pop("test", False):
            return {**_run(function, {**typed, "confirm": False}), "test": True}
        return _run(function, typed)

    # As Salt sees it, all of them can be left out, and there may be others
    every = [
        each.replace(default=None) if name in needed else each
        for name, each in own.parameters.items()
    ]
    called.__signature__ = own.replace(
        parameters=[*every, inspect.Parameter("others", inspect.Parameter.VAR_KEYWORD)]
    )
    called.__name__, called.__doc__ = function.__name__, command_help.to_docstring(function)
    return called


def _pair_in_place_of_site(name, known, positional, named):
    """The first word, if it names a pair and no site: ``status cms`` reads as ``restart cms`` does."""
    takes_both = known[0] == "site" and "pair" in known
    if not takes_both or len(positional) != 1 or "pair" in named:
        return None
    word = cmha_typed.first_word(__opts__, name, positional[0])
    opts = _opts(named.get("saltenv"), named.get("pillarenv"))
    with terminal.keep_stdout_clear(__opts__, name):
        return word if word and cmha_known.is_only_a_pair(opts, word, "confirm" in known) else None


def _with_exit_code(report):
    """A step of an orchestration fails by this. A reactor would keep it, and fail each later runner."""
    if "__pub_user" in caller.passed.get() or globals().get("__user__") != "Reactor":
        __context__["retcode"] = report.get("retcode", 0)
    return report


def _run(function, arguments):
    name = function.__name__
    try:
        may_sync = contextlib.nullcontext() if name in _SYNC_NOTHING else gate.opened()
        with may_sync, terminal.keep_stdout_clear(__opts__, name):
            return function(**arguments)
    except BaseException as error:
        if name in _LOOKS and cmha_fit.is_interrupted(error):
            return _refused(name, Finding("interrupted", ERROR, "interrupted; nothing was changed"))
        if name not in terminal.DATA_COMMANDS or not isinstance(error, Exception):
            raise
        # Salt would print the traceback, which may quote a host, in place of the data
        log.exception("cmha.%s has failed", name)
        text = f"cmha.{name} failed with {type(error).__name__}"
        return _refused(name, Finding("internal-error", ERROR, text, "see the master's log"))


# --- sites ---------------------------------------------------------------------------------------


@_typed
def sites(site=None, saltenv=None, pillarenv=None):
    """
    List the sites, check their pillar, and check that their hosts answer.

    CLI Example:

        salt-run cmha.sites
        salt-run cmha.sites site=east
    """
    found = _sites(_opts(saltenv, pillarenv), cmha_typed.names(site))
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
    Build the pairs, and apply changes of pillar. The orchestration checks the hosts, builds or
    changes each pair as pillar describes it, and verifies the service. Run it with state.orch.

    This command acts at once. With test=True it only shows what it would do, as cmha.plan does.

    pillar
        cmha_only limits the run to some sites, or to one pair.

    CLI Example:

        salt-run state.orch cmha.orchestrate
        salt-run state.orch cmha.orchestrate pillar='{cmha_only: {sites: [east], pair: cms}}'
    """
    terminal.prepare_exit(__opts__)
    advice = "did you mean salt-run state.orch cmha.orchestrate?"
    return _with_exit_code(_bad_argument("preflight", "nothing was done", advice))


@_typed
def preflight(site=None, pair=None, saltenv=None, pillarenv=None):
    """
    Check that the hosts are ready for the orchestration. The orchestration begins with the same
    checks. If a host has another version of cmha's modules, preflight syncs the modules to it.

    CLI Example:

        salt-run cmha.preflight
        salt-run cmha.preflight site=east pair=cms
    """
    opts = _opts(saltenv, pillarenv)
    seen = cmha_fit.preflighted(opts, cmha_typed.names(site), pair)
    pairs = {each["site"]["site"]: [pair["pair"] for pair in each["pairs"]] for each in seen.sites}
    return reports.of_checks("preflight", seen.errors + seen.warnings, sites=pairs)


@_typed
def export(site=None, secrets=False, saltenv=None, pillarenv=None, pair=None):
    """
    Print the configuration of the running clusters as pillar data.

    secrets
        True prints passwords unmasked. The passwords are then stored in the master's job cache.

    CLI Example:

        salt-run cmha.export site=east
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
            why = answer or "the cluster isn't running on either host"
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
    Print the pillar of a pair that was set up without cmha. Secrets are left out. The hosts need no
    pillar. cmha syncs its modules to them, and changes nothing else.

    node
        The minion id of one of the pair's hosts.
    site
        The site's name in the printed pillar. The default is main.
    pair
        The pair's name in the printed pillar. The default is cms or mgmt.
    peer
        The other host's minion id, if that differs from its node name.
    resource
        The primitive that runs the service, if neither its name nor its agent is Cloudera's.

    CLI Example:

        salt-run cmha.adopt cms1 site=east > /srv/pillar/sites/east.sls
    """
    name = cmha_typed.name
    names = {"site": name(site), "pair": name(pair), "resource": name(resource)}
    return cmha_adopt.report(_opts(saltenv, pillarenv), name(node), name(peer), names)


# --- looking -------------------------------------------------------------------------------------


@_typed
def status(site=None, pair=None, saltenv=None, pillarenv=None, verbose=False):
    """
    Show whether each pair would survive a crash. The exit code is 0 if all pairs are good, 1 if a
    service runs but something is wrong, and 2 if a service is down, runs on both hosts, or can't be
    checked. For a day after a fault, status also says what happened.

    verbose
        True shows every finding, the fence devices, each host's boot time and versions, and cmha's
        version.

    CLI Example:

        salt-run cmha.status
        salt-run cmha.status cms
        salt-run cmha.status site='eu-*' verbose=True
    """
    opts = _opts(saltenv, pillarenv)
    return cmha_status.report(opts, cmha_typed.names(site), cmha_typed.name(pair), verbose)


@_typed
def history(site=None, pair=None, since="7d"):
    """
    List past failovers, drills, fencings, and changes.

    since
        A duration (12h, 7d, 1y), a date in UTC (2026-03-01), or all. The default is 7d.

    CLI Example:

        salt-run cmha.history
        salt-run cmha.history site=east pair=cms since=1y
    """
    return cmha_history.report(
        _opts(None, None), cmha_typed.names(site), cmha_typed.name(pair), since
    )


@_typed
def metrics(site=None, path=None, saltenv=None, pillarenv=None):
    """
    Print status as metrics for Prometheus, or write them to a file. The exit code is 0 even if a
    pair is bad.

    path
        A file on the master, for node_exporter's textfile collector. It is replaced atomically.

    CLI Example:

        salt-run cmha.metrics
        salt-run cmha.metrics path=/var/lib/prometheus/node-exporter/cmha.prom
    """
    return publish.metrics(_opts(saltenv, pillarenv), cmha_typed.names(site), path)


@_typed
def report(path=None, site=None, saltenv=None, pillarenv=None):
    """
    Write status and history as one HTML page.

    path
        A file on the master. The default is cmha-report.html in the master's cachedir.

    CLI Example:

        salt-run cmha.report
        salt-run cmha.report path=/var/www/html/cmha.html site='eu-*'
    """
    return publish.page(_opts(saltenv, pillarenv), cmha_typed.names(site), path)


@_typed
def plan(site=None, pair=None, saltenv=None, pillarenv=None, verbose=False):
    """
    Show what the orchestration would change. The plan covers each host and each cluster, and says
    whether a service would stop or move.

    verbose
        True lists each state on each host, with the differences of the files.

    CLI Example:

        salt-run cmha.plan
        salt-run cmha.plan site=east pair=cms
    """
    return cmha_plan.report(_opts(saltenv, pillarenv), cmha_typed.names(site), pair, verbose)


# --- doing ---------------------------------------------------------------------------------------


@_typed
def recover(  # noqa: PLR0917
    site=None, pair=None, is_off=None, use=None, confirm=False, saltenv=None, pillarenv=None
):
    """
    Restore the service after an outage, and then the standby. Run this command after any outage. It
    says what happened, and changes nothing at a site whose pairs are good.

    is_off
        A host that you have verified to be powered off, or a comma-separated list of such hosts. If
        one of them is still running, the service may run on both hosts.
    use
        A host that should rejoin its cluster, although it was taken out with cmha.leave or its patch
        failed.

    CLI Example:

        salt-run cmha.recover
        salt-run cmha.recover cms confirm=True
        salt-run cmha.recover site=east is_off=cms2 confirm=True
    """
    if isinstance(is_off, bool) or isinstance(use, bool):
        text = "is_off and use take the name of a node, as in is_off=cms2; nothing was done"
        return _bad_argument("recover", text)
    null = confirm and cmha_typed.typed_null(__opts__, "recover", ("site", "pair"))
    if null:
        return _refused("recover", null)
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
    confirm=True,
):
    """
    Move a pair's service to the standby, or run a drill. The service is down for one stop and one
    start. cmha refuses if the standby can't take over, and moves the service back if it doesn't
    work on the standby.

    to
        The node to move to. The default is the standby.
    site
        The site's name, if several sites have that pair. A drill also takes a glob or a list.
    drill
        drill=True moves the service to the standby and back. drill=fence cuts the power of the
        active host, so that the standby takes over as after a crash.
    force
        True moves the service even if cmha's checks say that it won't work on the standby.
    confirm
        Not needed. False is the same as test=True.

    CLI Example:

        salt-run cmha.failover cms test=True
        salt-run cmha.failover cms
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
        return _bad_argument(
            "failover", "force=True can't be used with drill=fence, since fencing can't be undone"
        )
    if drill in (True, "fence") and not to and at_several:
        return dispatch.run_drills(
            opts, site, pair, drill == "fence", {**pace, "force": force}, confirm=confirm
        )
    dry_run = {} if confirm else {"confirm": False}
    if drill == "fence":
        if to:
            error = "to= can't be used with drill=fence, which always fences the active host"
            return _bad_argument("failover", error)
        return dispatch.run_on_pair(opts, "fence", cmha_fence.drill, site, pair, **dry_run)
    work = cmha_failover.failover
    return dispatch.run_on_pair(
        opts, "failover", work, site, pair, to=to, drill=drill, force=force, **dry_run
    )


@_typed
def pause(  # noqa: PLR0917
    pair=None, reason=None, site=None, confirm=False, saltenv=None, pillarenv=None, stop=False
):
    """
    Put a site or a pair in maintenance mode, as for an upgrade or a restore. Nothing fails over
    until cmha.resume. Neither highstate nor the orchestration ends a pause.

    pair
        A pair's name, such as cms. Leave it out to pause all pairs of the site.
    site
        The site's name. Needed without a pair, and if several sites have that pair.
    reason
        Any text. Status shows it, with who has paused and when.
    stop
        True also stops the service, with its roles. cmha.resume starts it again.

    CLI Example:

        salt-run cmha.pause site=east stop=True confirm=True
        salt-run cmha.pause cms reason='upgrade to 7.13' confirm=True
    """
    opts = _opts(saltenv, pillarenv)
    options = {"by": caller.name(opts), "reason": cmha_typed.name(reason), "confirm": confirm}
    if pair is None:
        return _on_site(opts, "pause", site_pause.pause, site, stop=stop, **options)
    return dispatch.run_on_pair(opts, "pause", cmha_pause.pause, site, pair, stop=stop, **options)


@_typed
def resume(  # noqa: PLR0917
    pair=None, site=None, confirm=False, force=False, saltenv=None, pillarenv=None
):
    """
    End a pause, or a maintenance mode that was set by hand. Pacemaker then starts a stopped service
    where it was, or else on the other host. cmha refuses if Pacemaker would stop or move a running
    service, or if the service wouldn't work on the standby.

    If Cloudera's packages have changed, cmha first applies the state cmha. If the server's version
    has changed, cmha starts the server while the pair is still paused, and waits until it answers.
    Ctrl-C ends only that wait; repeat the command to go on waiting.

    pair
        A pair's name, such as cms. Leave it out to resume all pairs of the site.
    site
        The site's name. Needed without a pair, and if several sites have that pair.
    force
        True ends the pause in spite of a refusal.

    CLI Example:

        salt-run cmha.resume site=east confirm=True
        salt-run cmha.resume cms
        salt-run cmha.resume cms confirm=True
    """
    opts, work = _opts(saltenv, pillarenv), cmha_pause.resume
    if pair is None:
        return _on_site(opts, "resume", site_pause.resume, site, force=force, confirm=confirm)
    return dispatch.run_on_pair(opts, "resume", work, site, pair, force=force, confirm=confirm)


def _on_site(opts, function, action, site, **options):
    """Unlike the other commands, these two never mean all sites."""
    if site is None:
        usage = f"salt-run cmha.{function} PAIR, or site=SITE for all pairs of a site"
        return _bad_argument(function, f"pair is missing: {usage}; nothing was done")
    null = cmha_typed.typed_null(__opts__, function, ("pair",))
    if null:
        return _refused(function, null)
    return dispatch.run_on_site(opts, function, action, site, **options)


@_typed
def restart(pair, site=None, confirm=False, saltenv=None, pillarenv=None, force=False):  # noqa: PLR0917
    """
    Restart a pair's service on the host where it runs. cmha waits until the service answers again.
    If the start fails, the service fails over.

    force
        True restarts the service even if cmha's checks say that it won't start again.

    CLI Example:

        salt-run cmha.restart cms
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
    Patch and reboot the hosts of each pair, the standby first. The service moves once. After a
    failure or an interruption, run the same command again to continue. A dry run refreshes the
    hosts' package index.

    state
        A state file to apply. By default all packages are upgraded, except Cloudera's and pinned
        ones.
    reboot
        Whether a patched host reboots: always, never, or auto. With auto, the default, a host
        reboots if its distribution reports that a reboot is needed.
    keep
        More packages to hold back: names or globs.
    verbose
        True lists all packages, not only the first few.
    back
        True moves the service back at the end, which causes a second outage.

    CLI Example:

        salt-run cmha.patch site=east
        salt-run cmha.patch site=east confirm=True
    """
    pace = {"batch": batch, "fail_fast": fail_fast}
    wrong = cmha_only.wrong_pace(pace)
    reboot = _REBOOTS.get(str(reboot).lower(), reboot)
    if keep and state:
        wrong = [
            "keep= can't be used with state=; hold the packages in the state file. Nothing was done"
        ]
    if reboot not in ("auto", "always", "never"):
        wrong = [f"reboot is {reboot!r}, but must be auto, always or never; nothing was done"]
    if state is not None and not isinstance(state, str):
        wrong = [f"state is {state!r}, but must be the name of a state file; nothing was done"]
    null = confirm and cmha_typed.typed_null(__opts__, "patch", ("site", "pair", "state"))
    if null:
        return _refused("patch", null)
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
    Take a host out of its cluster, to patch, repair or reboot it. If the service runs on that host,
    cmha first moves the service to the peer. cmha refuses if the peer can't run the service alone.
    cmha.rejoin brings the host back.

    force
        True goes ahead even if cmha's checks say that the service won't work on the peer. If the
        service then fails on the peer, it moves back, and the host stays in its cluster.

    CLI Example:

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
    Bring a host back into its cluster. cmha shows why the host was lost, if that is known, starts
    Corosync and Pacemaker there, waits until both nodes are online, and cleans up old failures.

    verbose
        True prints ten lines of each of the host's logs, not ten in all.

    CLI Example:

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
    Have Pacemaker fence a node, or confirm that it is off. Fencing cuts the host's power without a
    shutdown: use it to test a fence device, or to reset a host that hangs. cmha refuses if no
    working device can fence the node, or if the other node wouldn't take over.

    is_off
        True fences nothing. It tells Pacemaker that a host which can't be fenced is powered off, so
        that the service starts on the peer. Verify this first: if the host is still running, the
        service will run on both hosts.

    CLI Example:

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
    Remove a pair's cluster. The service keeps running on one host, and is enabled at boot on that
    host. The service can't fail over afterwards.

    keep
        The node that keeps the service.

    CLI Example:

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
    Drop a site from status after it was removed from pillar.

    site
        The site's name.

    CLI Example:

        salt-run cmha.forget east
    """
    names = cmha_typed.names(site) or []
    if len(names) != 1 or cmha_sites.is_glob(names[0]):
        return _bad_argument("forget", f"site is {site!r}, but must be the name of one site")
    (site,) = names
    found = cmha_known.now(_opts(saltenv, pillarenv), None)
    if site in {str(each.get("site")) for each in found.minions.values()}:
        named = f"pillar still names the site {site}"
        return _refused(
            "forget",
            Finding(
                "site-still-in-pillar", ERROR, named, "remove the site from pillar, then try again"
            ),
        )
    if (saltenv or pillarenv) and not found.minions:
        lead = "nothing was forgotten, since that environment has no sites: "
        return _refused("forget", summarize(lead, found.errors[:1]))
    if site not in cmha_memory.recall(__opts__):
        return _refused(
            "forget", Finding("site-unknown", ERROR, f"no site {site} is known", subject=site)
        )
    cmha_memory.forget(__opts__, site)
    return reports.make("forget", 0, error=None, site=site)


@_typed
def keygen(major=3, gpg=None, gnupghome="/etc/salt/gpgkeys"):
    """
    Generate a Corosync key and print it as pillar data. It replaces the keys that the
    orchestration creates. Only salt-run can print the key, which stays out of the job cache.

    major
        The major version of Corosync: 1, 2 or 3, the default. Every version can read a key for 1 or
        2.
    gpg
        Encrypt the key to this recipient, for Salt's gpg renderer.
    gnupghome
        The directory of GPG's keys. The default is /etc/salt/gpgkeys.

    CLI Example:

        salt-run cmha.keygen > /srv/pillar/sites/east-key.sls
        salt-run cmha.keygen gpg=salt-master@example.com
    """
    if __opts__.get("__cli") != "salt-run":
        text = "keygen prints a secret, so only salt-run may call it"
        return _bad_argument("keygen", text, "run salt-run cmha.keygen")
    try:
        print(cmha_key.made(major, gpg, gnupghome), end="", flush=True)
    except ValueError as error:
        return _refused("keygen", Finding("keygen-failed", ERROR, str(error)))
    return reports.make("keygen", 0)


@_typed
def help(command=None):
    """
    List the commands, or explain one. Also prints cmha's version.

    command
        A command's name, such as failover.

    CLI Example:

        salt-run cmha.help
        salt-run cmha.help failover
    """
    if command is not None:
        return _explain(str(command).removeprefix("cmha."))
    commands = dict([command_help.ORCHESTRATE], **command_help.summarize(_COMMANDS))
    tasks = command_help.group_by_task(_COMMANDS)
    return reports.make("help", 0, version=release.VERSION, commands=commands, tasks=tasks)


def _explain(name):
    texts = {each.__name__: command_help.describe(each) for each in _COMMANDS}
    texts["orchestrate"] = inspect.getdoc(orchestrate)
    if name not in texts:
        near = difflib.get_close_matches(name, texts, 1)
        advice = f"did you mean {near[0]}?" if near else "salt-run cmha.help lists the commands"
        return _bad_argument("help", f"cmha has no command {name}", advice)
    return reports.make("help", 0, version=release.VERSION, command=name, text=texts[name])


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


def _bad_argument(function, text, advice=None):
    return _refused(function, cmha_typed.bad_argument(text, advice))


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
