"""
Whether sites can be worked on: preflight, at all of them side by side.
"""

import functools
import threading
import time
from collections import namedtuple

from _cmha.actions import postponed as cmha_postponed
from _cmha.actions import start, third_host
from _cmha.actions import steps as cmha_steps
from _cmha.checks import host_state as cmha_presence
from _cmha.checks import preflight as cmha_preflight
from _cmha.corosync import quorum_device
from _cmha.fencing import devices as cmha_fencing
from _cmha.master import arguments as cmha_typed
from _cmha.master import gate, own_host
from _cmha.master import lock as cmha_lock
from _cmha.master import lookup as cmha_known
from _cmha.master.batching import each
from _cmha.master.client import HostError, Interrupted, Master, ask, is_late, is_silent
from _cmha.pillar import site as cmha_site
from _cmha.pillar import site_list as cmha_sites
from _cmha.reports import known_pause, server_version
from _cmha.util import code_digest as cmha_code
from _cmha.util import salt_internals
from _cmha.util.errors import in_pillar
from _cmha.util.findings import ERROR, WARNING, Finding, lines, summarize

Preflighted = namedtuple("Preflighted", "sites errors warnings refused")
Preflighted.__doc__ = """
What was seen of sites: a list of mappings, each what ``look`` says of one, and ``site``, its model; all that
is wrong, and all warnings, two lists of findings; and the names of those that can't be worked on.
"""


# Seconds for which several sites wait for the hosts of one, when all others have answered
_OTHERS_WAIT = 40

# The hosts of so many pairs get their pillars within the seconds for which each listens for the other
_FEW_PAIRS = threading.Semaphore(8)
# Seconds for which these wait for others, who wait for them
_AT_ONCE = 0.1


def preflighted(opts, only, pair=None, *, all_answer=False, alone=False, deep=False):
    """
    Find sites, and see whether they can be worked on.

    opts, only
        See ``cmha_known.found``.
    pair
        Name of a pair; the default is all.
    all_answer
        Only sites whose hosts all answer.
    alone
        Only sites where nobody else is at work. Whoever asks has those that can be worked on for itself then.
    deep
        See, too, whether there is anything to do.

    Returns a ``Preflighted``.
    """
    pair = cmha_typed.name(pair)
    left_out, looked_at = {}, {}  # by site: a finding that says why; what was seen there
    taken = set()  # the sites that this process has for itself

    def see(found, due):
        # what was held against these may have been an old pillar of another site
        due = {*due, *(name for name, each in looked_at.items() if _is_judged_by_others(each))}
        models = [site for site in found.models if site["site"] in due]
        for name in due:
            left_out.pop(name, None)
            looked_at.pop(name, None)
        if alone:
            models = _without(left_out, models, _busy(opts, models))
            mine = [site["site"] for site in models]
            # of several, each is locked when its turn comes: a slow host would keep others from all of them
            if len(found.models) > 1:
                _give_back(opts, mine)
                taken.difference_update(mine)
            else:
                taken.update(mine)
        chosen = {
            site["site"]: [each for each in site["pairs"] if not pair or each["pair"] == pair]
            for site in models
        }
        at_devices = found.models + (_others(opts, chosen, found.models) if only else [])
        if models:
            _sync_master(opts)
        seen = look(opts, chosen, found.pillars, at_devices, deep, len(found.models) > 1)
        for name, each_one in seen.items():
            if deep:
                again = functools.partial(
                    look, opts, {name: chosen[name]}, found.pillars, at_devices
                )
                cmha_postponed.put_off(name, functools.partial(_said_of, name, again))
            if each_one["late"]:
                each_one.update(wrong=[], warnings=[], silent={}, seen={})
        if all_answer:
            unheard = {name: each["silent"] for name, each in seen.items() if each["silent"]}
            models = _without(
                left_out, models, {name: _lost(name, each) for name, each in unheard.items()}
            )
        looked_at.update({site["site"]: {"site": site, **seen[site["site"]]} for site in models})
        return {name: each["digests"] for name, each in seen.items()}

    found = cmha_known.settled(opts, only, cmha_known.hosts(opts, only), see)
    unread, lost = cmha_known.missing(opts, only, found)
    cmha_known.remember(opts, found.models)
    names = [site["site"] for site in found.models]
    if alone and not taken:
        left = [each["site"] for each in looked_at.values() if each["pairs"] and not each["wrong"]]
        if len(left) == 1:  # it has no turn to wait for
            _without(left_out, left, _busy(opts, left))
            taken.update(names)
    seen = [looked_at[name] for name in names if name in looked_at and name not in left_out]
    fit = {each["site"]["site"] for each in seen if not each["wrong"]}
    worked_at = {each["site"]["site"] for each in seen if each["pairs"] and not each["wrong"]}
    # one whose pillar was right when it was taken may be none of them any more; or it has no such pair
    _give_back(opts, taken - worked_at)
    errors = [
        *cmha_known.errors(found),
        *(left_out[name] for name in names if name in left_out),
        *cmha_known.nowhere(pair, found.models, only),
        *(finding for each in seen for finding in each["wrong"]),
    ]
    warnings = [finding for each in seen for finding in each["warnings"]] + lost
    return Preflighted(seen, errors, warnings, sorted({*found.pillars, *unread} - fit))


def is_interrupted(error):
    """
    Whether an error means that a person has interrupted this process, or a question to hosts.

    error
        An exception. For the runner, which can't import its class.
    """
    return isinstance(error, (Interrupted, KeyboardInterrupt, SystemExit))


def _said_of(name, look_again):
    """What is wrong with a site, and warnings, by a look at it alone."""
    seen = look_again()[name]
    wrong = [_lost(name, seen["silent"])] if seen["silent"] else seen["wrong"]
    return lines(wrong), lines(seen["warnings"])


def _is_judged_by_others(seen):
    return seen["taken"] or any(pair["fencing"].get("shared") for pair in seen["pairs"])


def _without(left_out, models, findings):
    """The sites but those that there is a finding for, which are left out by it."""
    left_out.update(findings)
    return [site for site in models if site["site"] not in findings]


def _busy(opts, models):
    """By site that this process can't have for itself, a finding that says why."""
    found = {site["site"]: cmha_lock.take(opts, site["site"], "orchestrate") for site in models}
    return {name: finding for name, finding in found.items() if finding}


def _give_back(opts, names):
    for name in names:
        cmha_lock.give_back(opts, name)


def _others(opts, chosen, meant):
    """The models of sites, beside those that are meant, that have a device of one of the chosen pairs."""
    pairs = [(site, pair) for site, pairs in chosen.items() for pair in pairs]
    if not any(quorum_device.declared(pair) or cmha_fencing.has_devices(pair) for _, pair in pairs):
        return []
    # it would take minutes to compile the pillars of a thousand; those kept say whose have to be
    names = {model["site"] for model in meant}
    of_all = cmha_known.found(opts, None, doubted=()).models
    kept = [model for model in of_all if model["site"] not in names]
    processors = cmha_fencing.processors(kept)
    others = {
        other
        for site, pair in pairs
        for _, _, other, _ in cmha_fencing.of_other_sites(site, pair, processors)
    }
    others |= {
        model["site"]
        for model in kept
        for site, pair in pairs
        if quorum_device.taken_for_another(site, pair, [model])
    }
    return cmha_known.found(opts, sorted(others)).models if others else []


def _sync_master(opts):
    with gate.opened() as opened:
        _, is_current = opened.read_served(opts)
        if not is_current:
            for kind in cmha_code.OF_MASTER:
                salt_internals.sync_master(opts, kind)
            opened.note_master_synced(opts)


def lost(opts, models, answers):
    """
    Sites with a host that doesn't answer.

    opts
        The master's configuration.
    models
        A list of sites.
    answers
        By host, what it has just answered to another question: it isn't asked again.

    Returns by site a finding that says which.
    """
    hosts = {node["id"] for site in models for node in cmha_sites.nodes(site)}
    unheard = {host: each.findings[0] for host, each in answers.items() if is_silent(each)}
    unheard.update(silent(opts, hosts - answers.keys()))
    found = {}
    for site in models:
        ids = {node["id"] for node in cmha_sites.nodes(site)} & unheard.keys()
        if ids:
            found[site["site"]] = _lost(site["site"], {host: unheard[host] for host in ids})
    return found


def _lost(site, unheard):
    return summarize(
        "nothing was done at this site: ", [unheard[host] for host in sorted(unheard)]
    ).at(site)


def look(opts, chosen, pillars, models, deep=False, several=False):  # noqa: PLR0917
    """
    Look at pairs of sites.

    opts
        The master's configuration.
    chosen
        By site, a list of models of pairs.
    pillars
        By site, its pillar.
    models
        Those of all sites, where pairs have a device that other sites may have, too.
    deep
        See, too, whether there is anything to do.
    several
        Whether there is more than one site to work at, be it looked at now or not.

    Returns by site a mapping: ``pairs`` as they can be worked on; ``wrong`` and ``warnings``, findings;
    ``facts``, by host what ``cmha_host.fitness`` says;
    ``seen``, by host what ``cmha_look.everything`` says, where that was asked; ``silent``, by host that
    doesn't answer a finding; ``late``, whether hosts are only slow, and other sites shouldn't wait for them;
    ``digests``, a set: of the pillar that the hosts see; ``asked``, when they were, in
    seconds of the epoch; ``taken``, whether its quorum device would take a pair for another one.
    """

    processors = cmha_fencing.processors(models)
    longest = _OTHERS_WAIT if deep and several else None

    def at(name, pairs):
        try:
            return seen_at(name, pairs)
        except HostError:  # it was interrupted
            raise
        except Exception as error:  # a defect is no other site's concern
            text = f"preflight failed with {error!r}, which is a bug in cmha; nothing was done"
            wrong = [Finding("internal-error", ERROR, text).at(name)]
            return {
                **_nothing_seen(),
                "pairs": pairs,
                "wrong": wrong,
                "late": False,
                "taken": False,
            }

    def seen_at(name, pairs):
        taken = _taken_at_device(name, pairs, models)
        pairs, unheard = _with_devices_that_answer(opts, name, pairs)
        pairs = [_beside_others(name, pair, processors) for pair in pairs]
        seen = _preflight(opts, name, pillars[name], pairs, deep, longest)
        return {
            "pairs": pairs,
            "wrong": seen["wrong"] + taken,
            "warnings": unheard + seen["warnings"],
            "facts": seen["facts"],
            "seen": seen["seen"],
            "silent": seen["silent"],
            "late": bool(longest and seen["late"]) and seen["late"] == set(seen["silent"]),
            "digests": seen["digests"],
            "asked": seen["asked"],
            "taken": bool(taken),
        }

    return each(opts, "sites checked", chosen, at)


def silent(opts, minions):
    """
    Ask minions whether they are there.

    opts
        The master's configuration.
    minions
        A set of minion ids.

    Returns by minion that doesn't answer a finding.
    """
    answers = ask(opts, sorted(minions), "test.ping") if minions else {}
    return {
        minion: answer.findings[0]
        if isinstance(answer, HostError)
        else Finding("host-error", ERROR, str(answer), host=minion)
        for minion, answer in answers.items()
        if answer is not True
    }


def _with_devices_that_answer(opts, site, pairs):
    """Pairs, and a warning for each whose quorum device's minion doesn't answer. To such a pair the device is
    somebody else's: it is left as it is, and what it has to be for that is for preflight to see."""
    asked = {pair["qnetd"] for pair in pairs if pair["qnetd"]}
    unheard = silent(opts, asked)
    warnings = [
        Finding(
            "host-silent",
            WARNING,
            f"{pair['qnetd']}, the minion of its quorum device, doesn't answer this master, so cmha "
            "doesn't manage the device in this run",
            host=pair["qnetd"],
        ).at(site, pair["pair"])
        for pair in pairs
        if pair["qnetd"] in unheard
    ]
    return [
        {**pair, "qnetd": None} if pair["qnetd"] in unheard else pair for pair in pairs
    ], warnings


def _beside_others(site, pair, processors):
    """A pair, with what its fence devices have in common with those of other sites."""
    shared = [
        Finding(
            "fence-device-shared",
            ERROR,
            f"{device} has the same address {address} as the fence device of {node} at site {other}, so "
            "fencing would power off the wrong host",
            "correct the address in pillar. If each site has its own management network, set preflight: "
            "{ignore: [other sites]}",
            subject=device,
        )
        for device, address, other, node in cmha_fencing.of_other_sites(site, pair, processors)
    ]
    return {**pair, "fencing": {**pair["fencing"], "shared": shared}}


def _taken_at_device(site, pairs, models):
    """A finding for each pair that its quorum device would take for another one, of whatever site."""
    problems = {pair["pair"]: quorum_device.taken_for_another(site, pair, models) for pair in pairs}
    return [
        in_pillar(
            f"cmha:pairs:{name}:cluster_name",
            Finding("cluster-name-taken", ERROR, problem),
        ).at(site, name)
        for name, problem in problems.items()
        if problem
    ]


def _nothing_seen():
    return {
        "wrong": [],
        "warnings": [],
        "facts": {},
        "seen": {},
        "silent": {},
        "late": set(),
        "digests": set(),
        "asked": time.time(),
    }


def _preflight(opts, site, pillar, pairs, deep, longest):  # noqa: PLR0917
    """What is wrong with pairs of a site, and what their hosts say."""
    found, master = _nothing_seen(), Master(opts, longest=longest)
    digest = cmha_site.digest(pillar)
    for hosts, sls in _questions(pairs, deep):
        asked = time.time()
        question = ("cmha_look.everything", sls) if sls else ("cmha_host.fitness",)
        with master.printed("preflight"):
            # in one job: a pair's hosts try at the same time whether they hear each other
            answers = master.ask(hosts, *question)
        answered = time.time()
        if deep:
            there = {
                host: each for host, each in answers.items() if not isinstance(each, Exception)
            }
            found["seen"].update(there)
            answered -= min((each["spent"] for each in there.values()), default=0)
            answers.update({host: each["fitness"] for host, each in there.items()})
        for pair in pairs:
            if pair["nodes"][0]["id"] in hosts:
                answers.update(_tried_among_few(opts, pair, answers, longest))
                answers.update(_with_packets(opts, pair, answers, longest))
                known = _with_last_served(opts, site, pair)
                if known_pause.is_site_paused(opts, site):  # so that the advice resumes the site
                    known = known_pause.locate(opts, site, known)
                _judge(
                    site, known, answers, (digest, asked, answered, opts.get("cmha_test")), found
                )
                namesakes = third_host.find_namesake(opts, pair, _of_pair(pair, answers)[0])
                found["wrong"] += [each.at(site, pair["pair"]) for each in namesakes]
                on_master = own_host.find_for_preflight(opts, pair)
                found["warnings"] += [each.at(site, pair["pair"]) for each in on_master]
        found["silent"].update(
            {host: each.findings[0] for host, each in answers.items() if is_silent(each)}
        )
        found["late"].update(host for host, each in answers.items() if is_late(each))
    return found


def _with_last_served(opts, site, pair):
    if "cachedir" not in opts:
        return pair
    return {**pair, "last_served": server_version.load(opts, site, pair["pair"])}


def _tried_among_few(opts, pair, answers, longest):
    """Facts of hosts that didn't hear each other, with another try. Each begins to listen when it has its
    pillar: among hundreds, one may be done before the other one has it. And only now is it known that no
    Corosync runs, whose port the first try has spared."""
    here, _ = _of_pair(pair, answers)
    if not cmha_preflight.is_unheard(pair, here):
        return {}
    if not _FEW_PAIRS.acquire(timeout=longest):
        said = "timed out before the link to its peer could be tested again"
        return {
            host: HostError.of(
                Finding("host-timeout", ERROR, f"{host} {said}", host=host),
                state=cmha_presence.LATE,
            )
            for host in here
        }
    try:
        again = Master(opts, _AT_ONCE, longest).ask(list(here), "cmha_host.ports")
    finally:
        _FEW_PAIRS.release()
    return {
        host: said if isinstance(said, HostError) else {**here[host], "ports": said["ports"]}
        for host, said in again.items()
    }


def _with_packets(opts, pair, answers, longest):
    """Where Corosync runs on one host alone, that one hasn't listened for the other's packets."""
    here, _ = _of_pair(pair, answers)
    if sorted(each["running"] for each in here.values()) != [False, True]:
        return {}
    probed = start.probe_packets(Master(opts, _AT_ONCE, longest), list(here))
    return {host: {**here[host], "packets": said["packets"]} for host, said in probed.items()}


def _questions(pairs, deep):
    """Hosts that are asked the same, with the state files that it is about: all at once where that can be."""
    of_sls = {}
    for pair in pairs:
        sls = ",".join(cmha_steps.state_files(cmha_sites.outlined(pair))) if deep else None
        of_sls.setdefault(sls, []).extend(node["id"] for node in pair["nodes"])
    return [(hosts, sls) for sls, hosts in of_sls.items()]


def _of_pair(pair, answers):
    """By host of a pair, its facts; and the findings of those that have given none."""
    here = {node["id"]: answers[node["id"]] for node in pair["nodes"]}
    errors = [
        finding
        for each in here.values()
        if isinstance(each, Exception)
        for finding in each.findings
    ]
    return {host: each for host, each in here.items() if not isinstance(each, Exception)}, errors


def _judge(site, pair, answers, of_question, found):
    here, errors = _of_pair(pair, answers)
    found["facts"].update(here)
    found["digests"].update(each["pillar"] for each in here.values())
    wrong, less = cmha_preflight.judge(pair, here, *of_question) if here else ([], [])
    found["wrong"] += [finding.at(site, pair["pair"]) for finding in errors + wrong]
    found["warnings"] += [finding.at(site, pair["pair"]) for finding in less]
