"""
The states in which the master finds a host, each with the finding that says what it means and what to do.

Pure functions. What is seen of a host by its peer makes of silence something that one can act on.
"""

from dataclasses import replace

from _cmha.pacemaker import crm_mon
from _cmha.util import findings
from _cmha.util.findings import Finding

SILENT, SEEN, OFF, ALONE = "silent", "seen by its peer", "off", "silent as its peer"
NO_KEY, NO_MASTER, LATE = "no key", "no master", "late"
ERROR, WITHOUT_MODULES, ANOTHER_VERSION = "error", "without modules", "another version"
OLD_PYTHON, COPY = "old Python", "a copy"

# Text and advice are templates
_FINDINGS = {
    SILENT: Finding(
        "host-silent",
        findings.ERROR,
        "{host} doesn't answer this master",
        "check that the host is up and that its salt-minion is running",
    ),
    SEEN: Finding(
        "minion-silent",
        findings.ERROR,
        "{host} doesn't answer this master, but {peer} sees it online in the cluster",
        "check that host for a full disk (df), and restart its salt-minion. If the host still doesn't "
        "answer, restart salt-master",
    ),
    COPY: Finding(
        "minion-id-shared",
        findings.ERROR,
        "{host} reports no cluster, but {peer} sees it online: either {host} has just crashed or rebooted, "
        "or another machine, such as a copy of the VM, may be using this minion id",
        "check again in a minute. If nothing has changed, find the copy with salt {host} network.ip_addrs, "
        "and shut the copy down",
    ),
    OFF: Finding(
        "host-down",
        findings.ERROR,
        "{host} doesn't answer this master, and {peer} sees it offline: the host is down, or cut off from "
        "the network",
        "bring the host back up, then run salt-run cmha.recover",
    ),
    ALONE: Finding(
        "host-silent",
        findings.ERROR,
        "{host} doesn't answer this master, and {peer} can't report the state of {host} either",
        "check that {host} is up and that its salt-minion is running",
    ),
    NO_KEY: Finding(
        "key-not-accepted",
        findings.ERROR,
        "{host} has no accepted key on this master",
        "verify the key's fingerprint, then run salt-key -a {host}; for a rejected key, add "
        "--include-rejected and restart salt-minion on that host",
    ),
    NO_MASTER: Finding(
        "master-down",
        findings.ERROR,
        "{host} can't be queried, because salt-master doesn't accept jobs ({said})",
        "check that salt-master is running, then run salt-run cmha.status; jobs that have already started "
        "on {host} keep running",
    ),
    LATE: Finding(
        "host-timeout",
        findings.ERROR,
        "{host} is still running {function} after {minutes} minutes",
        "find the job with salt {host} saltutil.running, and check what it is waiting for, such as an "
        "unreachable package mirror",
    ),
    ERROR: Finding("host-error", findings.ERROR, "{said}"),
    WITHOUT_MODULES: Finding(
        "modules-missing",
        findings.ERROR,
        "{host} doesn't have cmha's modules, or has older ones that can't answer {function}",
        "run salt-run cmha.preflight, which syncs cmha's modules to that host",
    ),
    ANOTHER_VERSION: Finding(
        "modules-outdated",
        findings.ERROR,
        "{host} seems to have modules of a different cmha version, because {function} returned an "
        "unexpected result: {said}",
        "run salt {host} saltutil.sync_all, then try again",
    ),
    OLD_PYTHON: Finding(
        "python-too-old",
        findings.ERROR,
        "{host} runs Salt under Python {python}, and cmha needs {needed} or later",
        "install Salt 3006 or later there from the Salt Project's packages, which bring their own Python",
    ),
}


def line(state, host, **words):
    """
    What a state of a host means, and what to do.

    state
        One of this module's names.
    host
        Minion id.
    words
        ``function``, ``said``, ``peer``, where the state has them.
    """
    return finding(state, host, **words).line


def finding(state, host, **words):
    """As ``line``, a finding."""
    template = _FINDINGS[state]
    text, advice = (
        each and each.format(host=host, **words) for each in (template.text, template.advice)
    )
    return replace(template, text=text, advice=advice, host=host)


def foreign_cluster(host, seen):
    """A host has a cluster, and not its pair's. ``seen``: what shows that, see ``cmha_corosync.cluster``."""
    return Finding(
        "foreign-cluster",
        findings.ERROR,
        f"{host} belongs to another cluster ({seen}), which cmha won't overwrite",
        "If that cluster is the one for this pair, set its node names in pillar "
        "(cmha:pairs:…:nodes:…:name). If only "
        "the addresses in pillar have changed, stop the cluster on both hosts, the standby first, then "
        "orchestrate. If the cluster is obsolete, remove it first",
        host,
        separator=". ",
    )


def copies(pair, facts):
    """By minion id, the finding of a machine without Corosync whose node is a member all the same."""
    found = {}
    for node, other in zip(pair["nodes"], reversed(pair["nodes"])):
        own, peer = facts.get(node["id"]), facts.get(other["id"])
        if not own or own["corosync"] is not False or own["cluster"] or own["hangs"]:
            continue
        # a Pacemaker that hangs, or has no DC, may not have noticed a loss
        if peer and peer["cluster"] and peer["cluster"]["dc"] and not peer["hangs"]:
            seen = peer["cluster"]["nodes"].get(node["name"])
            if seen and crm_mon.is_in(crm_mon.condition(seen)):
                found[node["id"]] = finding(COPY, node["id"], peer=other["id"])
    return found


def seen_by_peer(host, peer, online):
    """
    The finding of a silent host, with what its peer says.

    host, peer
        Minion ids.
    online
        Whether the peer's cluster has the host online; ``None`` when the peer doesn't say either.
    """
    state = ALONE if online is None else SEEN if online else OFF
    return finding(state, host, peer=peer)
