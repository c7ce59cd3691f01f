"""
How the orchestration works at sites: at each the steps of ``cmha_steps``, one after the other; at all sites
side by side. What it applies on hosts are the formula's state files.
"""

import contextlib
import functools
import time

import salt.utils.state

from _cmha.actions import certify as cmha_qdevice
from _cmha.actions import (
    key_sharing,
    orchestrated_stop,
    orchestration_notes,
    recording,
    start,
    step_findings,
    step_words,
    third_host,
)
from _cmha.actions import pair as cmha_pair
from _cmha.actions import postponed as cmha_postponed
from _cmha.actions import reconfigure as cmha_reconfigure
from _cmha.actions import steps as cmha_steps
from _cmha.actions import unchanged as cmha_idle
from _cmha.checks import outlook as cmha_outlook
from _cmha.checks import service_state
from _cmha.checks import status as cmha_status
from _cmha.checks.service_state import Phase
from _cmha.master import batching as cmha_together
from _cmha.master import lock as cmha_lock
from _cmha.master.client import HostError, Interrupted, Master, busy, line_on
from _cmha.master.progress import Words, announced, printed
from _cmha.util import state_returns
from _cmha.util.findings import ERROR, WARNING, Finding, join

# In this one hosts wait for each other: it is begun on both, or on none.
_MEET = "cmha.start"
# With this one they get their key for Corosync.
_PREPARE = "cmha.prepare"

_QNETD_RUNS = "cmha qnetd runs"  # a state of cmha.qnetd

# Seconds for which that waits for other sites that do the same
_AT_ONCE = 0.5

# Where a step with one of these fails, a host may not have looked at its SBD since maintenance mode was left
_UNGUARDED = frozenset(("cmha.managed", "cmha.sbd_guard"))

# Of sites that weren't begun, so many are named
_NAMED = 10

# What ends a site's work, and not that of others: a defect, too, and who interrupts it
_BROKEN = (Exception, KeyboardInterrupt, SystemExit)

# Seconds for which it counts that preflight has seen a pair with nothing to do, beside those that a look at
# all hosts takes the master: else each look at a thousand would be old at its end
_FRESH = 60
# and that it has found nothing wrong: with a batch, a site's turn may come hours later
_STANDS = 300


_STILL_RUNNING = Finding("interrupted", ERROR, "interrupted, but still running")


class _Refused(HostError):
    """Nothing was begun at a site, since it can't be worked on any more."""


def at_sites(opts, sites, batch=None, fail_fast=None, canary=None, refused=()):  # noqa: PLR0917
    """
    Work at sites side by side. One that fails, or is slow, holds no other up. Each is locked while it is
    worked at, and no longer.

    opts
        The master's configuration.
    sites, batch, fail_fast, canary, refused
        See the state ``cmha.at_sites``.

    Returns a mapping: ``steps``, by name the return of a state, for each step that was tried; ``result`` and
    ``comment`` of the whole.
    """
    return _AtSites(opts, fail_fast).run(sites, batch, canary, refused)


class _AtSites:
    def __init__(self, opts, fail_fast):
        self._opts, self._fail_fast = opts, fail_fast
        self._steps, self._failed, self._begun, self._well = {}, [], [], []
        self._broken = 0  # how many of those that failed had begun to work
        self._interrupted = False
        self._fresh = _FRESH

    def run(self, sites, batch, canary, refused):
        hosts = sum(len(pair["nodes"]) for site in sites for pair in site.get("pairs", ()))
        self._fresh += hosts * cmha_together.FOR_A_HOST
        for site in sites:  # preflight has locked them all, and the last may be begun hours later
            cmha_lock.give_back(self._opts, site["site"])
        of_name = {site["site"]: site for site in sites}
        first = {canary: of_name.pop(canary)} if canary in of_name else {}
        self._work(first, None)
        if not self._failed and not self._interrupted:
            self._work(of_name, at_once(batch, len(of_name)))
        left = [site["site"] for site in sites if site["site"] not in self._begun]
        # who interrupts it twice doesn't wait for them
        ended = {*left, *self._failed, *self._well}
        under_way = [site["site"] for site in sites if site["site"] not in ended]
        foreseen = any(each["result"] is None for each in self._steps.values())
        less = self._failed or left or under_way or refused or not sites
        return {
            "steps": self._steps,
            "result": False if less else None if foreseen else True,
            "comment": _summary(
                len(self._well), len(sites), sorted(self._failed), under_way, left, refused
            ),
        }

    def _work(self, of_name, at_most):
        # who interrupts it is told by the sites, each of which has ended
        try:
            cmha_together.each(self._opts, "sites done", of_name, self._at, at_most, self._goes_on)
        except (KeyboardInterrupt, SystemExit):
            self._interrupted = True

    def _do(self, step):
        """What one site can't go on with is no other's concern, nor is a defect."""
        try:
            return do(self._opts, step)
        except _BROKEN as error:
            return _failed_by(step, error)

    def _goes_on(self):
        return not self._fail_fast or self._broken < self._fail_fast

    def _at(self, name, site):
        self._begun.append(name)
        with self._alone(name) as busy:
            try:
                warnings = _looked_at_again(site)
                steps = self._steps_of(site)
            except _BROKEN as error:
                done = _failed_by(site["steps"][0], error)
                return self._ended_by(name, site["steps"][0], done, not isinstance(error, _Refused))
            for step in steps:
                # who interrupts it twice doesn't wait for it
                self._steps[step["name"]] = _failed(step, _STILL_RUNNING.line, [_STILL_RUNNING])
                done = _failed(step, str(busy), [busy]) if busy else self._do(step)
                if warnings and step is steps[0]:
                    lines = [*map(str, warnings), *done.get("warnings", ())]
                    done = step_findings.add({**done, "warnings": lines}, warnings)
                self._steps[step["name"]] = done
                if done["result"] is False:
                    return self._ended_by(name, step, done, not busy)
        self._well.append(name)
        return {}

    def _ended_by(self, name, step, done, was_begun):
        self._steps[done["name"]] = done
        self._failed.append(name)
        self._broken += was_begun
        return {"failed": f"{step.get('label', step['name'])}: {done['comment']}"}

    def _alone(self, name):
        if self._opts["test"]:
            return contextlib.nullcontext()
        return cmha_lock.held(self._opts, name, "orchestrate")

    def _steps_of(self, site):
        """Where others came first, or were slow, a pair that had nothing to do may have something by now."""
        functions = {step["function"] for step in site["steps"]}
        if "idle" not in functions or time.time() - site["asked"] < self._fresh:
            return site["steps"]
        return cmha_steps.of_site(site, cmha_idle.seen_again(self._opts, site))


def _looked_at_again(site):
    """Refuses a site that preflight couldn't wait for, or saw long ago, if something is wrong there. Returns
    the warnings that nobody has had yet."""
    if not site.get("late") and time.time() - site["asked"] <= _STANDS:
        return []
    wrong, warnings = cmha_postponed.looked_at(site["site"])
    if wrong:
        raise _Refused(join(wrong), findings=_as_findings(wrong, ERROR))
    return _as_findings(warnings, WARNING) if site.get("late") else []


def _as_findings(found, severity):
    """A look that somebody else has put off may give lines."""
    code = "step-failed" if severity == ERROR else "state-warning"
    return [each if isinstance(each, Finding) else Finding(code, severity, each) for each in found]


def _failed(step, why, findings):
    ret = {"name": step["name"], "result": False, "changes": {}, "comment": why}
    return _completed(step, step_findings.add(ret, findings))


def _failed_by(step, error):
    why = line_on(error)
    code = "internal-error" if isinstance(error, Exception) else "interrupted"
    return _failed(
        step, why, error.findings if isinstance(error, HostError) else [Finding(code, ERROR, why)]
    )


def _completed(step, ret):
    """A step that is idle names its place only if it stands for the verification."""
    arguments = step.get("arguments", {})
    place = arguments.get("verified") or {}
    if "pair" in arguments:
        place = {"site": arguments["site"], "pair": arguments["pair"]["pair"]}
    return step_findings.complete(ret, place.get("site"), place.get("pair"))


def _summary(well, number, failed, under_way, left, refused):  # noqa: PLR0917
    some = [*left[:_NAMED], "…"] if len(left) > _NAMED else left
    kinds = (
        (failed, "failed", failed),
        (under_way, "interrupted, but still running", under_way),
        (left, "not begun", some),
        (refused, "refused by preflight", refused),
    )
    parts = [f"{len(names)} {what}: {', '.join(named)}" for names, what, named in kinds if names]
    return "; ".join([*parts, f"{well} of {number + len(refused)} sites went well"])


def at_once(batch, number):
    """
    How many sites are begun at once.

    batch
        A number, a percentage, as text, or ``None`` for all.
    number
        How many sites there are.
    """
    if batch is None:
        return None
    text = str(batch)
    return max(1, number * int(text[:-1]) // 100) if text.endswith("%") else int(text)


def do(opts, step):
    """
    One step.

    opts
        The master's configuration.
    step
        See ``cmha_steps.of_site``.

    Returns the return of a state; with ``findings``, if it has a warning or an error.
    """
    return _completed(step, _take(opts, step))


def _take(opts, step):
    arguments = step["arguments"]
    run = functools.partial(_FUNCTIONS[step["function"]], opts, step["name"], **arguments)
    if step["function"] == "idle":
        return run()
    if opts["test"]:
        return orchestrated_stop.around(opts, step, run)
    place = arguments["site"], arguments["pair"]["pair"]
    entry = recording.of_orchestration(opts, place)
    ret = orchestrated_stop.around(opts, step, run)
    if _has_changed(ret):
        entry.note_step(arguments.get("what") or _default_what(step["name"], *place))
    entry.end(None if ret["result"] else ret["comment"])
    if step["function"] == "verified" or not ret["result"]:
        recording.close_orchestration(place)
    return ret


def _has_changed(ret):
    """The ``changes`` of a step that applies states also have the hosts that only failed."""
    if ret["changes"].get("out") != "highstate":
        return bool(ret["changes"])
    return any(isinstance(each, dict) and _changes(each) for each in ret["changes"]["ret"].values())


def apply(opts, name, site, pair, hosts, sls, then=None, what=None):  # noqa: PLR0917
    """
    Apply state files on hosts, and say so while it goes on: events under ``cmha/``, lines on the terminal.

    opts
        The master's configuration.
    name, site, pair, hosts, sls, what
        See the state ``cmha.step``.
    then
        What is called with the return where that went well, and gives the return of the step.

    Returns the return of a state; in its ``changes`` what the hosts returned that changed something, or
    failed, as Salt's ``salt.state`` has it.
    """
    what = what or _default_what(name, site, pair["pair"])
    sls = [sls] if isinstance(sls, str) else sls
    words = step_words.choose(pair, hosts, sls, what, opts["test"])
    told = {"what": what, "hosts": hosts, "words": words}
    with announced(opts, site, pair["pair"], "orchestrate", **told) as outcome:
        if _MEET in sls and not opts["test"]:
            ret = _started(opts, name, pair, hosts, sls, None if words.at_once else site)
        elif _PREPARE in sls:
            ret = _prepared(opts, name, site, pair, hosts, sls)
        else:
            ret = _applied(opts, name, hosts, sls)
        if ret["result"] and then:
            ret = then(ret)
        is_over = ret.pop("interrupted", False)
        if ret["result"] is False and hosts == [pair.get("qnetd")] and not is_over:
            ret = _without_device(opts, pair, _with_errors_of_qnetd(opts, hosts[0], ret))
        if ret["result"] is False and _UNGUARDED.intersection(sls) and not is_over:
            ret = _guarded(opts, pair, ret)
        if ret["result"] is False:
            ret = _with_way_back(opts, pair, ret)
            outcome["failed"] = ret["comment"]
    return ret


def _prepared(opts, name, site, pair, hosts, sls):  # noqa: PLR0917
    """As ``_applied``, with the pair's key if a host lacks it."""
    try:
        options = key_sharing.to_options(Master(opts), site, pair, opts["test"])
    except HostError as error:
        ret = step_findings.add(_ret(opts, name, {}, str(error)), error.findings)
        return {**ret, "interrupted": isinstance(error, Interrupted)}
    return _applied(opts, name, hosts, sls, **options)


def _started(opts, name, pair, hosts, sls, site):  # noqa: PLR0917
    """As ``_applied``, with what surrounds a start. With ``site``, the progress hasn't told of it yet."""
    master, ret = Master(opts, patience=_AT_ONCE), _ret(opts, name, {}, None)
    try:
        stopped = start.without_pacemaker(master, hosts)
        with _showing_start(opts, site, pair, stopped), start.guarded(master, pair, stopped):
            ret = _applied(opts, name, hosts, sls)
            if ret["result"] is False and not ret.get("interrupted"):
                raise HostError(ret["comment"])
    except HostError as error:
        is_over = isinstance(error, Interrupted)
        # a state that has failed has its findings already
        ret = ret if "findings" in ret else step_findings.add(ret, error.findings)
        return {**ret, "result": False, "comment": str(error), "interrupted": is_over}
    return ret


def _showing_start(opts, site, pair, stopped):
    if not site or not stopped:
        return contextlib.nullcontext()
    what = f"start the cluster {pair['cluster_name']} on {' and '.join(stopped)}"
    return printed(opts, f"{site} {pair['pair']}: {what}", hosts=stopped)


def _with_errors_of_qnetd(opts, host, ret):
    """Its host may have no state of cmha's, and Salt's own doesn't tell what a service has logged."""
    states = ret["changes"].get("ret", {}).get(host)
    if not isinstance(states, dict) or state_returns.first_failed(states) != _QNETD_RUNS:
        return ret
    with contextlib.suppress(HostError):
        logged = Master(opts).need([host], "cmha_logs.try_start", "corosync-qnetd")[host]
        if logged:
            return {**ret, "comment": "; ".join([f"{host}: corosync-qnetd didn't start", *logged])}
    return ret


def _default_what(name, site, pair):
    """For a step in a state file of one's own; the orchestration's steps say ``what``."""
    return name.removeprefix(f"{site} {pair}: ")


def verify(opts, name, site, pair, hosts, sls, what=None):  # noqa: PLR0917
    """
    As ``apply``; and where that went well, warn of what ``cmha_status.warnings`` finds: what is seen counts,
    and not that every step went well. A cluster that is still in cmha's maintenance mode is a failure.

    opts, name, site, pair, hosts, sls, what
        See ``apply``.
    """
    as_seen = functools.partial(_as_seen, opts, site, pair)
    if not _is_paused(opts, hosts):
        return apply(opts, name, site, pair, hosts, sls, as_seen, what)
    # the state files would wait for a service that a person may have stopped
    what = what or _default_what(name, site, pair["pair"])
    words = Words("check the paused pair")
    with announced(
        opts, site, pair["pair"], "orchestrate", what=what, hosts=hosts, words=words
    ) as outcome:
        ret = as_seen(
            {"name": name, "result": True, "changes": {}, "comment": "the pair is paused"}
        )
        ret.pop("interrupted", None)
        if ret["result"] is False:
            outcome["failed"] = ret["comment"]
    return ret


def _is_paused(opts, hosts):
    """A host that doesn't tell is left to the state files."""
    modes = Master(opts).ask(hosts, "cmha_maintenance.status").values()
    return all(isinstance(each, dict) and each["on"] and not each["ours"] for each in modes)


def _as_seen(opts, site, pair, ret):
    try:
        (report,) = cmha_pair.health(opts, [(site, pair)])
        orchestration_notes.note_verified(opts, pair, report)
    except HostError as error:  # it was interrupted
        return {
            **step_findings.add(ret, error.findings),
            "result": False,
            "comment": f"{ret['comment']}. {error}",
            "interrupted": True,
        }
    warnings = cmha_status.warnings(report)
    if report["maintenance"] == "cmha" and not opts["test"]:  # SBD has kept it there
        ret = step_findings.add(ret, [cmha_outlook.MAINTENANCE["cmha"].with_severity(ERROR)])
        return {**ret, "result": False, "comment": ". ".join([ret["comment"], *warnings])}
    if service_state.read(report["service"]).phase is Phase.ON_BOTH_HOSTS:
        return {
            **step_findings.add(ret, report["findings"][:1]),
            "result": False,
            "comment": ". ".join([ret["comment"], report["problems"][0]]),
        }
    ret = step_findings.add(ret, (each.with_severity(WARNING) for each in report["findings"]))
    if warnings:
        ret["warnings"] = [*ret.get("warnings", []), *warnings]
    return {**ret, "comment": ". ".join([ret["comment"], *cmha_outlook.outlook(report)])}


def certify(opts, name, site, pair):
    """
    See ``cmha_qdevice.certify``.

    opts, name, site, pair
        See ``apply``.
    """
    ret = {"name": name, **cmha_qdevice.certify(opts, site, pair, opts["test"])}
    return _with_way_back(opts, pair, ret) if ret["result"] is False else ret


def _without_device(opts, pair, ret):
    """A device that the pair had before, and is broken now, keeps no stopped pair from its start."""
    if not cmha_qdevice.was_set_up(opts, pair):
        return ret
    line = f"{ret['comment']}. The pair continues without the vote of its quorum device"
    passed = {**ret, "result": True, "comment": line, "warnings": [], "findings": []}
    return step_findings.warn(passed, [Finding("qdevice-left-out", WARNING, line)])


def _guarded(opts, pair, ret):
    """One host has left maintenance mode, and what the other one's SBD needs may not have come. Each is asked
    by itself: a step waits for no busy host once it has failed on another."""
    if not pair["has_fence_devices"]:
        return ret
    answers, said = ret["changes"].get("ret", {}), [ret["comment"]]
    for host in (node["id"] for node in pair["nodes"]):
        is_lost = answers.get(host) is False
        seen = {} if is_lost else _applied(opts, ret["name"], [host], ["cmha.sbd_guard"])
        if is_lost or seen["result"] is False:
            said.append(f"Whether fencing would stop {host} is unknown; see salt-run cmha.status")
        if seen.get("interrupted"):
            break
    return {**ret, "comment": ". ".join(said)}


def _with_way_back(opts, pair, ret):
    way_back = cmha_reconfigure.way_back(opts, pair)
    return {**ret, "comment": ". ".join(filter(None, (ret["comment"], way_back)))}


def reconfigure(opts, name, site, pair):
    """
    See ``cmha_reconfigure.reconfigure``.

    opts, name, site, pair
        See ``apply``.
    """
    done = cmha_reconfigure.attempt(opts, site, pair, opts["test"])
    orchestration_notes.note_reconfiguration(pair, done["changes"])
    return {"name": name, **done}


def idle(opts, name, comment, warnings=(), verified=None):
    """
    Nothing is done. Where it is seen that all is well, the events of the step are sent.

    opts
        The master's configuration.
    name, comment, warnings, verified
        See the state ``cmha.idle``.
    """
    if verified:
        site, pair, hosts = (verified[key] for key in ("site", "pair", "hosts"))
        what = verified.get("what") or _default_what(name, site, pair)
        words = Words("nothing to change")
        with announced(opts, site, pair, "orchestrate", what=what, hosts=hosts, words=words):
            pass
    ret = {"name": name, "result": True, "changes": {}, "comment": comment}
    return {**ret, "warnings": list(warnings)} if warnings else ret


_FUNCTIONS = {
    "idle": idle,
    "step": apply,
    "verified": verify,
    "located": third_host.locate,
    "certified": certify,
    "reconfigured": reconfigure,
}


def _applied(opts, name, hosts, sls, **options):
    """A host that is busy with other states gets these when it has done those."""
    # what both hosts have to begin together isn't held back for other sites
    master = Master(opts, patience=_AT_ONCE if _MEET in sls else None)
    if opts["test"]:
        options["test"] = True
    answers, left, comments = {}, hosts, []
    try:
        if _MEET in sls:
            master.need_rest(hosts)
        while left:
            answers.update(master.ask_once(left, "state.apply", ",".join(sls), **options))
            left = list(busy(answers))
            done = [each for host, each in answers.items() if host not in left]
            if not left or not all(_went_well(opts, each) for each in done):
                break
            comments.append(f"{' and '.join(left)} had to finish other states first")
            master.need_rest(left)
    except HostError as error:  # it was interrupted, or others don't end
        ended = {"interrupted": isinstance(error, Interrupted)}
        return {**step_findings.add(_ret(opts, name, answers, str(error)), error.findings), **ended}
    return _ret(opts, name, answers, None, comments)


def _ret(opts, name, answers, wrong, comments=()):
    """The return of a state that had these answers, by host; ``wrong``: a line on what else ended it."""
    failed = {
        host: _why(host, each) for host, each in answers.items() if not _went_well(opts, each)
    }
    changed = [host for host, each in answers.items() if host not in failed and _changes(each)]
    kept = {
        host: False if isinstance(each, HostError) else each
        for host, each in answers.items()
        if host in failed or host in changed
    }
    if wrong:
        said, result = [wrong], False
    elif failed:
        said, result = [f"Run failed on minions: {', '.join(failed)}", *failed.values()], False
    else:
        said, result = [_went(answers, changed)], None if opts["test"] and changed else True
    ret = {
        "name": name,
        "result": result,
        "changes": {"out": "highstate", "ret": kept} if kept else {},
        "comment": ". ".join([*comments, *said]),
    }
    for host, why in failed.items():
        answer, of_state = answers[host], Finding("state-failed", ERROR, why, host=host)
        ret = step_findings.add(
            ret, answer.findings if isinstance(answer, HostError) else [of_state]
        )
    return ret


def _went(answers, changed):
    rest = [host for host in answers if host not in changed]
    updated = f". Updating {', '.join(changed)}" if changed else ""
    same = f". No changes made to {', '.join(rest)}" if rest else ""
    return f"States ran successfully{updated}{same}"


def _went_well(opts, answer):
    if not isinstance(answer, dict) or state_returns.why_failed(answer, is_real=not opts["test"]):
        return False
    return salt.utils.state.check_result(answer, recurse=True)


def _changes(answer):
    return any(each.get("changes") for each in answer.values() if isinstance(each, dict))


def _why(host, answer):
    """In one line, which names the host, why states didn't go well there."""
    if isinstance(answer, HostError):
        return str(answer)
    why = state_returns.why_failed(answer, is_real=True)
    return f"{host}: {why or 'the minion returned no state result'}"
