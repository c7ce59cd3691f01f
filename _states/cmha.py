"""
The orchestration's steps. These states run on the master; what they apply on the hosts are the formula's
state files.
"""

import json

import _cmha

_cmha.refresh()

from _cmha.actions import orchestrate as cmha_orchestration
from _cmha.master import caller, gate
from _cmha.screens.orchestrated_pair import NOT_BEGUN

# Where this run keeps what was done at sites side by side
_DONE = "cmha_at_sites"
_GATE = "cmha_gate"


def __virtual__():
    return True


def at_sites(name, sites, batch=None, fail_fast=None, canary=None, refused=(), findings=None):  # noqa: PLR0917
    """
    Orchestrate several sites in parallel. The states for their steps follow this one, and report the results.

    name
        Any.
    sites
        A list of sites, each with its ``steps``, as the runner ``cmha.fit_sites`` returns it; as JSON, too.
    batch
        How many sites run at once, as a number or a percentage; the default is all.
    fail_fast
        Start no further site after this many failures; by default there is no limit.
    canary
        The name of a site that goes first: the other sites start only if it succeeds.
    refused
        The names of further sites that preflight has refused. Each of their faults is reported as a failed
        state.
    findings
        What preflight has found, as JSON. The return has it in ``findings``.

    .. code-block:: yaml

        2 sites:
          cmha.at_sites:
            - sites: [{site: east, steps: [...]}, {site: west, steps: [...]}]
            - batch: 10%
            - canary: east
    """
    sites = json.loads(sites) if isinstance(sites, str) else sites
    with _open_gate():
        done = cmha_orchestration.at_sites(_opts(), sites, batch, fail_fast, canary, refused)
    __context__[_DONE] = done.pop("steps")
    return _with_findings({"name": name, "changes": {}, **done}, findings)


def reported(name):
    """
    Report the result of one step that ``at_sites`` has run.

    name
        The step's name.

    .. code-block:: yaml

        'east cms: prepare cms1 and cms2':
          cmha.reported: []
    """
    wasnt = {"name": name, "result": False, "changes": {}, "comment": NOT_BEGUN}
    return __context__.get(_DONE, {}).get(name, wasnt)


def step(name, site, pair, hosts, sls, what=None, findings=None):  # noqa: PLR0917
    """
    Apply state files on hosts, and report progress as events under ``cmha/`` and as lines on the terminal.

    name
        The step's description, with site, pair and hosts. It identifies a failed step in the output.
    site
        The site's name.
    pair
        The pair, as the runner ``cmha.sites`` lists it.
    hosts
        List of minion ids.
    sls
        State file, or a list of them.
    what
        The ``step`` of its events; the default is the name, without site and pair.
    findings
        What preflight has found, as JSON. The return has it in ``findings``.

    .. code-block:: yaml

        'east cms: prepare cms1 and cms2':
          cmha.step:
            - site: east
            - pair: {pair: cms, resource: cloudera-scm-server, nodes: [...]}
            - hosts: [cms1, cms2]
            - sls: cmha.host
    """
    arguments = {"site": site, "pair": pair, "hosts": hosts, "sls": sls, "what": what}
    return _with_findings(_do("step", name, arguments), findings)


def verified(name, site, pair, hosts, sls, what=None):  # noqa: PLR0917
    """
    Like ``step``. After a success, also warn if the pair would not survive the loss of its active host, or if
    a host couldn't fence its peer.

    name, site, pair, hosts, sls, what
        See ``step``.

    .. code-block:: yaml

        'east cms: verify that cloudera-scm-server runs once':
          cmha.verified:
            - site: east
            - pair: {pair: cms, resource: cloudera-scm-server, nodes: [...]}
            - hosts: [cms1, cms2]
            - sls: cmha.verify
    """
    return _do(
        "verified", name, {"site": site, "pair": pair, "hosts": hosts, "sls": sls, "what": what}
    )


def located(name, site, pair, findings=None):
    """
    Give the nodes of a pair the address of its quorum device, and let them through that host's firewall.

    name
        What is done, with site and pair.
    site
        The site's name.
    pair
        The pair, as the runner ``cmha.sites`` lists it.
    findings
        What preflight has found, as JSON. The return has it in ``findings``.

    .. code-block:: yaml

        'east cms: find the address of the quorum device qnetd':
          cmha.located:
            - site: east
            - pair: {pair: cms, qnetd: qnetd, nodes: [...]}
    """
    return _with_findings(_do("located", name, {"site": site, "pair": pair}), findings)


def certified(name, site, pair):
    """
    Ensure that each node of a pair has a certificate for the pair's quorum device.

    name
        What is done, with site and pair.
    site
        The site's name.
    pair
        The pair, as the runner ``cmha.sites`` lists it.

    .. code-block:: yaml

        'east cms: certify cms1 and cms2 at qnetd':
          cmha.certified:
            - site: east
            - pair: {pair: cms, cluster_name: cmf, qnetd: qnetd, nodes: [...]}
    """
    return _do("certified", name, {"site": site, "pair": pair})


def reconfigured(name, site, pair):
    """
    Apply the changes that need a reload or a restart of Corosync, and new package versions, to a running
    pair. The service keeps running.

    name
        What is done, with site and pair.
    site
        The site's name.
    pair
        The pair, as the runner ``cmha.sites`` lists it.

    .. code-block:: yaml

        'east cms: reload or restart what changed':
          cmha.reconfigured:
            - site: east
            - pair: {pair: cms, resource: cloudera-scm-server, nodes: [...]}
    """
    return _do("reconfigured", name, {"site": site, "pair": pair})


def idle(name, comment, warnings=(), verified=None, findings=None):
    """
    Report a step that the orchestration skips, because its initial check found nothing to change.

    name
        What would be done, with site, pair and hosts.
    comment
        What the check found.
    warnings
        A list of lines.
    verified
        For the skipped verification of a healthy pair: a mapping with ``site``, ``pair`` (its name),
        ``hosts`` and ``what``, see ``step``. The step's events are still sent.
    findings
        What preflight has found, as JSON. The return has it in ``findings``.

    .. code-block:: yaml

        'east cms: prepare cms1 and cms2':
          cmha.idle:
            - comment: nothing to do
    """
    said = {"comment": comment, "warnings": warnings, "verified": verified}
    return _with_findings(_do("idle", name, said), findings)


def _with_findings(ret, findings):
    if not findings:
        return ret
    return {**ret, "findings": [*json.loads(findings), *ret.get("findings", ())]}


def _do(function, name, arguments):
    step_ = {"name": name, "function": function, "arguments": arguments}
    with _open_gate():
        return cmha_orchestration.do(_opts(), step_)


def _open_gate():
    """One gate for all steps of a run."""
    return gate.opened(__context__.setdefault(_GATE, gate.Gate()))


def _opts():
    return caller.with_caller(__opts__, __opts__.get("user"))
