"""
Which pairs have nothing to do: their hosts have seen by a test run of the state files that the orchestration
would apply that these would change nothing, nothing waits for a restart, and the pair is good. Such a pair's
steps are reported, and send no job. So are the first steps of a pair that has something to do only later, as
where a property of the cluster has changed.

A test run that doesn't look at something, and calls it well, would be a lie here; see
``test/booted/changes/test_nothing_to_do.py``.
"""

from _cmha.actions import certify as cmha_qdevice
from _cmha.actions import orchestration_notes, third_host
from _cmha.actions import reconfigure as cmha_reconfigure
from _cmha.actions import steps as cmha_steps
from _cmha.checks import outlook as cmha_outlook
from _cmha.checks import status as cmha_status
from _cmha.checks import status_fencing
from _cmha.master.batching import each
from _cmha.master.client import HostError, Interrupted, Master
from _cmha.util import state_returns

# Seconds for which all sites wait for what the host of a quorum device has to do
_AT_DEVICE = 40


def of_sites(opts, sites, seen):
    """
    The pairs that have nothing to do.

    opts
        The master's configuration.
    sites
        A list of sites, as ``cmha.sites`` lists them.
    seen
        By site, in it by host, what ``cmha_look.everything`` says.

    Returns by site, in it by name of each such pair, ``comment`` and ``warnings`` for the step that verifies
    it; or ``begins``, the state file of the first step that has something to do. A pair that comes after one
    that has something to do isn't among them: it may have something to do by then.
    """
    of_all = {
        f"{site['site']} {pair['pair']}": (pair, seen[site["site"]])
        for site in sites
        for pair in site["pairs"]
    }
    what = "pairs checked" if len(sites) > 1 else None
    said = each(opts, what, of_all, lambda _, pair: _said_or_not(opts, *pair))
    return {site["site"]: _until_one_has_something_to_do(site, said) for site in sites}


def seen_again(opts, site):
    """
    The pairs of a site that have nothing to do by now: their hosts are looked at once more.

    opts
        The master's configuration.
    site
        As ``cmha.sites`` lists it.

    Returns what ``of_sites`` does, for this site.
    """
    seen = {}
    for pair in site["pairs"]:
        hosts, sls = [node["id"] for node in pair["nodes"]], ",".join(cmha_steps.state_files(pair))
        answers = Master(opts).ask(hosts, "cmha_look.everything", sls)
        seen.update(
            {host: each for host, each in answers.items() if not isinstance(each, HostError)}
        )
    return of_sites(opts, [site], {site["site"]: seen})[site["site"]]


def _until_one_has_something_to_do(site, said):
    idle = {}
    for pair in site["pairs"]:
        of_pair = said[f"{site['site']} {pair['pair']}"]
        if not of_pair:
            break
        idle[pair["pair"]] = of_pair
        if "begins" in of_pair:
            break
    return idle


def _said_or_not(opts, pair, seen):
    """What can't be judged has its steps done; those say what is wrong."""
    try:
        return _said(opts, pair, seen)
    except HostError:  # it was interrupted
        raise
    except Exception:
        return None


def _said(opts, pair, seen):
    """What is said of a pair that has nothing to do, or nothing at first; else ``None``."""
    answers = {node["id"]: seen.get(node["id"]) for node in pair["nodes"]}
    if not all(
        each_one and each_one["pending"] and each_one["health"] for each_one in answers.values()
    ):
        return None
    pending, health = (
        {host: each_one[key] for host, each_one in answers.items()} for key in ("pending", "health")
    )
    if "keys" in pair or not cmha_reconfigure.nothing_waits(pending):
        return None
    if any(each_one["to_do"] != [] for each_one in answers.values()):
        begins = _begins(pair, answers.values())
        return (
            {"begins": begins}
            if begins and _device_has_nothing_to_do(opts, pair, answers)
            else None
        )
    report = cmha_status.judge(pair, health, {})
    if not status_fencing.is_good_or_manual(report) or not _device_has_nothing_to_do(
        opts, pair, answers
    ):
        return None
    orchestration_notes.note_idle(pair, report)
    return {
        "comment": ". ".join(["nothing to do", *cmha_outlook.outlook(report)]),
        "warnings": cmha_status.warnings(report),
    }


def _begins(pair, answers):
    """Each step has state files of its own, but for the first, which has all others."""
    files = set()
    for answer in answers:
        if answer["to_do"] and not answer["files"]:
            return None
        files.update(answer["files"] or ())
    _, *later = cmha_steps.state_files(pair)
    return next((name for name in later if name in files), None) if files <= set(later) else None


def _device_has_nothing_to_do(opts, pair, answers):
    """Of the quorum device that the orchestration prepares, if the pair has one."""
    device = pair["qnetd"]
    if not device:
        return True
    try:
        # one that is busy with other states isn't waited for: the steps do that
        master = Master(opts, longest=_AT_DEVICE)
        states = master.ask_once([device], "state.apply", "cmha.qnetd", test=True)[device]
        facts = [answer["fitness"] for answer in answers.values()]
        is_set_up = state_returns.to_do(states) == [] and _is_certified(master, pair, answers)
        return is_set_up and third_host.is_located(master, pair, facts)
    except Interrupted:
        raise
    except HostError:  # the steps will say it
        return False


def _is_certified(master, pair, answers):
    if not pair["wants_certificate"]:
        return True
    has_one = all(answer["fitness"]["certified"] for answer in answers.values())
    return has_one and cmha_qdevice.trust_it(master, pair)
