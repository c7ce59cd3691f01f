"""
Pacemaker: read its configuration (the CIB) and its status, and change the configuration in one
transaction. What is done to a resource is in ``crm_resource``.

It works with Pacemaker's own tools ``cibadmin``, ``crm_diff``, ``crm_verify``, ``crm_mon``,
``crmadmin`` and ``pacemakerd`` (each has its man page, section 8), and with the ``cib`` utility module of
this formula. It loads where Pacemaker isn't installed too, so that a state can say so.

With ``CIB_file`` in the environment the tools work on that file in place of a cluster
(``cibadmin(8)``), and so does this module.
"""

import functools
import os
import re

import salt.utils.path
from salt.exceptions import CommandExecutionError

import _cmha

_cmha.refresh()

from _cmha.checks import scenarios as cib_cases
from _cmha.cib import configuration as cib_configuration
from _cmha.cib import declaration as cib_declared
from _cmha.cib import document as cib_document
from _cmha.cib import first_start
from _cmha.pacemaker import change_summary as crm_summary
from _cmha.pacemaker import cli as crm_commands
from _cmha.pacemaker import crm_mon
from _cmha.pillar import resource_conflicts as cmha_resource_refusals
from _cmha.pillar import tolerated
from _cmha.released import doors
from _cmha.util import limits, regular_file

# CRM_EX_USAGE, of sysexits.h
_USAGE = 64

# cmap_keys(7), since Corosync 2
_THIS_NODE = re.compile(r"^runtime\.votequorum\.this_node_id \(u32\) = (\d+)$", re.MULTILINE)

# Seconds for what a controller is asked, where it waits for its answer itself
_CONTROLLER = 6


def __virtual__():
    return True


# --- is there a cluster --------------------------------------------------------------------------


def installed():
    """
    Whether Pacemaker's command line tools are installed on this host.

    CLI Example:

    .. code-block:: bash

        salt '*' crm.installed
    """
    return bool(salt.utils.path.which("cibadmin"))


def version():
    """
    The version of the installed Pacemaker, as text, or ``None`` when it isn't installed or doesn't say.

    Source: ``pacemakerd(8)``.

    CLI Example:

    .. code-block:: bash

        salt '*' crm.version
    """
    return _found(r"^Pacemaker (\d\S*)")


def feature_set():
    """
    The feature set of the installed Pacemaker, as ``3.16.1``: by it a cluster decides who may join. ``None``
    when it isn't installed or doesn't say.

    Source: ``pacemakerd(8)``.

    CLI Example:

    .. code-block:: bash

        salt '*' crm.feature_set
    """
    return _found(r"Supporting v?([0-9]+\.[0-9]+(?:\.[0-9]+)?):")


def _found(pattern):
    """The pattern's group in what Pacemaker says of itself; None where it isn't installed, or says something
    else."""
    if not salt.utils.path.which("pacemakerd"):
        return None
    found = re.search(pattern, _run(["pacemakerd", "--features"])["stdout"], re.MULTILINE)
    return found.group(1) if found else None


def running():
    """
    Whether a live cluster runs on this host, that is, whether its CIB manager answers.

    Raises ``CommandExecutionError`` when it is there, and doesn't answer in time.

    CLI Example:

    .. code-block:: bash

        salt '*' crm.running
    """
    return installed() and _query_cluster() is not None


def dc():
    """
    Name of the designated controller (DC), or ``None`` while none is elected or no cluster runs
    here.

    Source: ``crmadmin(8)``.

    CLI Example:

    .. code-block:: bash

        salt '*' crm.dc
    """
    if not installed():
        return None
    answer = _crmadmin("--dc_lookup")
    _, found, name = answer["stdout"].partition("is: ")
    words = name.split()
    return words[0] if answer["retcode"] == 0 and found and words else None


def node():
    """
    Name of this host's own node, as Pacemaker has it.

    Raises ``CommandExecutionError`` when no cluster runs here.

    Source: ``crm_node(8)``.

    CLI Example:

    .. code-block:: bash

        salt '*' crm.node
    """
    __salt__["crm_refusals.without_pacemaker"]()
    return (
        _node_by_number() or _command(["crm_node", "--name"], "asking for this node's name").strip()
    )


def agent(resource):
    """
    The agent of a resource, as ``lsb:cloudera-scm-server``, or ``None`` when there is no such resource.

    resource
        Id of a primitive.

    CLI Example:

    .. code-block:: bash

        salt 'cms1*' crm.agent cloudera-scm-server
    """
    return cib_configuration.agent(_query()[0], resource)


# --- reading -------------------------------------------------------------------------------------


def query():
    """
    The CIB as XML text, secrets masked and without digests of parameters, since an answer goes to the
    master's job cache: of the live cluster; where it is stopped, what Pacemaker left on the disk; where there
    is nothing, an empty one.

    Source: ``cibadmin(8)``.

    CLI Example:

    .. code-block:: bash

        salt 'cms1*' crm.query
    """
    return cib_configuration.masked_xml(_query()[0])


def nodes():
    """
    The cluster nodes that the CIB knows: a mapping of node name to node id.

    CLI Example:

    .. code-block:: bash

        salt 'cms1*' crm.nodes
    """
    return cib_document.nodes(_query()[0])


def status(file=None):
    """
    Status of the cluster as data: DC, quorum, nodes, resources and failures.

    file
        Path of a CIB in a file, to say it of that; the default is the live cluster.

    Returns the mapping that the ``cib`` utility's ``status`` describes. Raises
    ``CommandExecutionError`` when no cluster runs on this host.

    Source: ``crm_mon(8)``.

    CLI Example:

    .. code-block:: bash

        salt 'cms1*' crm.status
    """
    __salt__["crm_refusals.without_pacemaker"]()
    env = {"CIB_file": file} if file else None
    answer = _run(["crm_mon", "-1", "--inactive", "--output-as=xml"], env=env)
    if not answer.get("late") and not answer["stdout"].lstrip().startswith("<"):
        # before Pacemaker 2.0.3; some then print their help, without a word on what they don't know
        answer = _run(["crm_mon", "--as-xml", "--inactive"], env=env)
    _require_in_time(answer, "Pacemaker")
    if answer["retcode"] != 0:
        how = crm_commands.how_to_start(__grains__["id"])
        raise CommandExecutionError(
            f"{__grains__['id']}: no cluster status: {_said(answer)}; {how}"
        )
    return crm_mon.status(answer["stdout"])


def started(resource, seen=None):
    """
    List of the nodes on which a resource has started, sorted by name. Starting or stopping isn't
    started.

    resource
        Id of a primitive. One inside a group or clone counts too.
    seen
        What ``crm.status`` has returned; it is asked for by default.

    Raises ``CommandExecutionError`` when the cluster has no such resource, or no cluster runs on
    this host.

    CLI Example:

    .. code-block:: bash

        salt 'cms1*' crm.started cloudera-scm-server
    """
    resources = (seen or status())["resources"]
    if resource not in resources:
        known = ", ".join(sorted(resources)) or "none"
        raise CommandExecutionError(
            f"{__grains__['id']}: the cluster has no resource {resource} (it has: {known})"
        )
    return sorted(resources[resource]["started"])


def settled():
    """
    Whether the cluster has nothing left to do: the controller on the DC is idle.

    Source: ``crmadmin(8)``.

    CLI Example:

    .. code-block:: bash

        salt 'cms1*' crm.settled
    """
    coordinator = dc()
    if coordinator is None:
        return False
    answer = _crmadmin(f"--status={coordinator}")
    return answer["retcode"] == 0 and "S_IDLE" in answer["stdout"]


def given_up(resource):
    """
    Whether the cluster has given a resource up: its start failed on every node that could run it, and
    the cluster has settled. It then makes no further attempt until someone cleans these failures up.

    resource
        Id of a primitive.

    CLI Example:

    .. code-block:: bash

        salt 'cms1*' crm.given_up cloudera-scm-server
    """
    seen = status()
    failed = {
        failure["node"]
        for failure in seen["failures"]
        if (failure["resource"], failure["task"]) == (resource, "start")
    }
    able = {name for name, node in seen["nodes"].items() if node["online"] and not node["standby"]}
    known = seen["resources"].get(resource)
    busy = known is None or known["active"] or known["pending"]
    return bool(able) and able <= failed and not busy and settled()


# --- changing the configuration ------------------------------------------------------------------


def plan(declared=None, absent=None, purge=None, serves=None, nodes=None):
    """
    What ``apply`` would change, and what the cluster would then do about it. Nothing is touched.

    declared
        Mapping by section: ``properties``, ``rsc_defaults``, ``op_defaults`` (name to value),
        ``primitives`` (id to agent, or to a mapping with agent, params, meta and operations), and the
        others that the ``cib`` utility describes. The default is what pillar declares for this host.
    absent
        What shall not be there: mapping of section to a list of names.
    purge
        ``True``, or a list of sections: what isn't declared there shall not be there.
    serves
        Id of the resource for which the cluster is there. A change is refused by which it would not be
        started any more, with all nodes or when one of them is gone.
    nodes
        See ``apply``.

    Returns a mapping, secrets masked:

    - ``summary``: list of lines for people; when a running resource would stop or move, the first says so
    - ``warnings``: list of lines: what Pacemaker may ignore, and what it would say of it
    - ``changes``: ``{path: {'old': …, 'new': …}}``
    - ``effects``: list of what ``crm_simulate`` says: ``action``, ``what``, ``where``, ``why``

    Raises ``CommandExecutionError`` that names the path of what can't be configured.

    CLI Example:

    .. code-block:: bash

        salt 'cms1*' crm.plan
        salt 'cms1*' crm.plan '{rsc_defaults: {resource-stickiness: 100}}'
    """
    xml, live = _query()
    if live:
        _require_nodes(xml, nodes)
    declared, own_names = tolerated.allow_own_names(declared)
    declared, absent, purge = _wanted(declared, absent, purge)
    wanted = _difference(xml, declared, absent, purge)
    warnings = __salt__["crm_refusals.of_plan"](xml, wanted, declared, serves) if live else []
    effects = __salt__["crm_scheduler.effects"](wanted["xml"]) if live and wanted["xml"] else []
    return {
        "summary": crm_summary.lines(wanted["changes"], effects),
        "warnings": own_names + warnings,
        "changes": wanted["changes"],
        "effects": effects,
    }


def disrupted(resource, declared=None, absent=None, purge=None):
    """
    What a change would end of a resource that runs, of what belongs to it, as its address, or of another one
    for the same service: now, or as soon as nobody works on the cluster any more.

    resource
        Id of the resource.
    declared, absent, purge
        See ``plan``. What can't be declared ends nothing: ``apply`` refuses it.

    Returns a list of lines. Raises ``CommandExecutionError`` when nobody can tell.

    CLI Example:

    .. code-block:: bash

        salt 'cms1*' crm.disrupted cloudera-scm-server
    """
    xml, live = _query()
    try:
        wanted = _difference(xml, *_wanted(declared, absent, purge)) if live else {"xml": None}
    except CommandExecutionError:
        return []
    if wanted["xml"] is None:
        return []
    primitives = {
        **cib_configuration.model(wanted["xml"], ["primitives"])["primitives"],
        **cib_configuration.model(xml, ["primitives"])["primitives"],
    }
    same = [resource]
    if resource in primitives:
        same += cmha_resource_refusals.others_for(primitives, resource)
    names = {name for each in same for name in (each, *cib_cases.belongs(xml, each))}
    return __salt__["crm_scheduler.disrupted"](xml, wanted["xml"], names)


def apply(declared=None, absent=None, purge=None, nodes=None, serves=None):
    """
    Make the live cluster's configuration what is declared, in one transaction.

    One read, and where something differs one write, which fails when anyone else changed the
    configuration in between; then it is read again. Other people's objects and edits stay.

    Processes: one ``cibadmin`` when nothing differs; else ``cibadmin``, ``crmadmin`` (is there a DC?),
    ``crm_verify``, ``crm_diff`` and ``cibadmin``, for any number of objects, one ``crm_simulate`` where
    orders, groups or tags change, with ``serves`` one and another for each node, and one
    ``crm_resource`` for each agent of a resource that is new or gets other parameters. A lost race costs two
    more ``cibadmin``, and one to see the outcome.

    declared
        See ``plan``.
    absent
        See ``plan``.
    purge
        See ``plan``. A resource that runs isn't purged; name it in ``absent``.
    nodes
        List of node names, or a mapping by node name. If given, the cluster's nodes must be exactly
        these.
    serves
        See ``plan``.

    Returns ``{'changes': {path: {'old': …, 'new': …}}}``, secrets masked. Raises
    ``CommandExecutionError`` when no cluster runs here, no DC is elected, the nodes are others, an agent
    isn't installed, resources would wait for each other, what the cluster serves would not be started, or
    Pacemaker refuses the configuration.

    Source: ``cibadmin(8)``, ``crm_diff(8)``, ``crm_verify(8)``.

    CLI Example:

    .. code-block:: bash

        salt 'cms1*' crm.apply
        salt 'cms1*' crm.apply '{rsc_defaults: {resource-stickiness: 100}}' nodes='[cms1, cms2]'
    """
    wanted = _wanted(declared, absent, purge)
    look = functools.partial(_live_difference, wanted, nodes)
    return {"changes": __salt__["crm_transaction.carried_out"](look, wanted[0], serves)}


def differences(declared=None, absent=None, purge=None, nodes=None):
    """
    What ``apply`` would change in the live cluster's configuration. Nobody is asked what would come of it:
    ``plan`` does that.

    declared, absent, purge, nodes
        See ``apply``.

    Returns ``{path: {'old': …, 'new': …}}``, secrets masked. Raises ``CommandExecutionError`` when no cluster
    runs here, or the nodes are others.

    Source: ``cibadmin(8)``.

    CLI Example:

    .. code-block:: bash

        salt 'cms1*' crm.differences
    """
    return _live_difference(_wanted(declared, absent, purge), nodes)[1]["changes"]


def export(secrets=False):
    """
    What the cluster's configuration holds, as data for pillar (``cmha:pairs:…:pacemaker``).

    What Pacemaker itself and an administrator's move have put there isn't in it. To apply what was exported
    on the same cluster changes nothing.

    secrets
        Show secrets, and don't mask them. They then go to the master's job cache.

    CLI Example:

    .. code-block:: bash

        salt 'cms1*' crm.export --out=json
    """
    return cib_configuration.export(_query()[0], secrets)


# --- helpers -------------------------------------------------------------------------------------


def _node_by_number():
    """In a hurried look Corosync has said this node's number, and the CIB whose that is."""
    if not __salt__["cmha_bounded.hurried"]():
        return None
    number, (xml, live) = _THIS_NODE.search(__salt__["cmha_corosync.cmap"]()), _query()
    names = {each: name for name, each in cib_document.nodes(xml).items()}
    return names.get(number[1]) if number and live else None


def _run(command, env=None, seconds=None):
    return __salt__["cmha_bounded.run"](command, seconds, env=env, rstrip=False)


def _require_in_time(answer, who):
    if answer.get("late"):
        raise CommandExecutionError(f"{__grains__['id']}: {who} hangs: {_said(answer)}")


def _command(command, doing):
    answer = _run(command)
    if answer["retcode"] != 0:
        raise CommandExecutionError(f"{__grains__['id']}: {doing} failed: {_said(answer)}")
    return answer["stdout"]


def _crmadmin(question):
    """
    What a controller answers within five seconds. A number without its unit is milliseconds, but seconds in
    Pacemaker 2.1.5; Pacemaker 2.0.5 knows no units, and older ones no limit.
    """
    for limit in (["--timeout=5000ms"], ["--timeout=5000"], []):
        answer = _run(["crmadmin", question, *limit], seconds=_CONTROLLER)
        if answer["retcode"] != _USAGE and not crm_commands.is_unknown(answer):
            break
    return answer


def _said(answer):
    return crm_commands.said(answer)


def _require_nodes(xml, wanted):
    if wanted is None:
        return
    found, wanted = set(cib_document.nodes(xml)), set(wanted)
    faults = [f"{node} is missing" for node in sorted(wanted - found)]
    faults += [f"{node} doesn't belong" for node in sorted(found - wanted)]
    if faults:
        raise CommandExecutionError(
            f"{__grains__['id']}: this cluster isn't {', '.join(sorted(wanted))}: {'; '.join(faults)}; "
            "start corosync on a missing node; remove a foreign one, when Corosync has it no more, with "
            "crm_node --force --remove ID"
        )


def _query():
    """The CIB, and whether it is a live cluster's."""
    live = _query_cluster() if installed() else None
    if live is not None:
        return live, True
    return _on_disk() or cib_configuration.empty(), False


def _on_disk():
    """``None``, too, where the file was cut short, as by a power cut: Pacemaker then takes an older copy."""
    path = cib_configuration.file()
    if not os.path.exists(path):
        return None
    try:
        # with room for characters of several bytes
        content = regular_file.read(path, 2 * limits.CIB.length)
    except regular_file.RefusedError as error:
        line = f"{__grains__['id']}: {path} {error.strerror}; move it away"
        raise CommandExecutionError(line) from None
    text = _within_limits(content.decode(errors="replace"))
    try:
        cib_document.nodes(text)
    except ValueError:
        return None
    return text


def _query_live():
    __salt__["crm_refusals.without_pacemaker"]()
    live = _query_cluster()
    if live is None:
        how = crm_commands.how_to_start(__grains__["id"])
        raise CommandExecutionError(f"{__grains__['id']}: no cluster runs here; {how}")
    return live


def _query_cluster():
    answer = _run(["cibadmin", "--query"])
    _require_in_time(answer, "Pacemaker's CIB manager")
    return _within_limits(answer["stdout"]) if answer["retcode"] == 0 else None


def _within_limits(xml):
    if line := cib_document.too_large(xml):
        raise CommandExecutionError(f"{__grains__['id']}: {line}")
    return xml


def _live_difference(wanted, nodes):
    """The CIB as text, and how it differs from what is wanted."""
    xml = _query_live()
    _require_nodes(xml, nodes)
    return xml, _difference(xml, *wanted)


def _wanted(declared, absent, purge):
    """What the caller says, or else what pillar does."""
    if declared is None:
        declared = __salt__["cmha.declared"](secrets=True)
    if isinstance(declared, dict):  # what shall go may stand beside the sections, as in pillar
        declared = dict(declared)
        said = declared.pop("absent", None), declared.pop("purge", None)
        absent, purge = absent or said[0], purge or said[1]
    declared, _ = tolerated.allow_own_names(declared)
    try:
        cib_declared.check_words(declared)
    except ValueError as error:
        raise CommandExecutionError(f"{__grains__['id']}: {error}") from None
    return declared, absent, purge


def _difference(xml, declared, absent, purge):
    absent = first_start.add_to_absent(xml, declared, absent)
    try:
        return cib_configuration.difference(xml, declared, absent, purge)
    except ValueError as error:
        raise CommandExecutionError(f"{__grains__['id']}: {error}") from None


doors.add_old_names(globals())
