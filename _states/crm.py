"""
States for Pacemaker: wait for the cluster, configure it in one transaction, and verify that a resource runs.

All states work on the module ``crm`` of this formula. ``test=True`` touches nothing and says
exactly what would change; on a host where no cluster runs it compares with the configuration on the
disk. No state starts a cluster: after a crash, an administrator should check the host first.
"""

import itertools

from salt.exceptions import CommandExecutionError

import _cmha

_cmha.refresh()

from _cmha.cib import pause_mark
from _cmha.host.cloudera import cmha_page
from _cmha.host.configuration import crm_change
from _cmha.host.corosync import cmha_corosync, cmha_logs
from _cmha.host.pacemaker import crm, crm_resource, crm_scheduler
from _cmha.host.system import cmha_bounded
from _cmha.pacemaker import crm_mon, crm_simulate
from _cmha.pillar import tolerated
from _cmha.util import polling
from _cmha.util.findings import WARNING, Finding

# Seconds between two looks; and where both hosts stand still until it has come, in each first run
_PAUSE, _SHORT_PAUSE = 1, 0.4
# Looks at a cluster that rests until nothing more is expected of it
_PATIENCE = 10

# What a run of states has done so far. Salt sets it when it calls a state itself, and only then
__running__ = {}


def __virtual__():
    return True


# --- barrier -------------------------------------------------------------------------------------


def joined(name, nodes, timeout=120):
    """
    Wait until all members have joined Corosync, before Pacemaker is started. On its own, Pacemaker might
    start a service that runs on another host. If members are missing at the timeout, Corosync is stopped
    again. Reports no change.

    name, nodes, timeout
        See ``online``.

    .. code-block:: yaml

        cms has joined:
          crm.joined:
            - nodes:
                cms1.example.com: {nodeid: 1, address: 10.1.0.11}
                cms2.example.com: {nodeid: 2, address: 10.1.0.12}
    """
    nodes = _by_name(nodes)
    try:
        if crm.running():
            return _result(name, True, "Pacemaker is already running")
        if __opts__["test"]:
            return _result(
                name, None, "would wait for the Corosync members, and then start Pacemaker"
            )
        faults = polling.until(
            lambda: _missing_members(nodes, cmha_corosync.members()),
            timeout,
            _SHORT_PAUSE,
            is_reached=lambda faults: not faults,
        ).seen
        if faults:
            # before the stop, which may log errors of its own
            logged = "; ".join(cmha_logs.errors())
            return _result(
                name,
                False,
                f"Pacemaker wasn't started, because after {timeout} s {'; '.join(faults)}. Without "
                "its peer, Pacemaker might start a service that already runs on the other host. "
                f"{_stop_corosync()}; "
                f"{logged or 'check the network and the firewalls between the hosts'}",
            )
    except CommandExecutionError as error:
        return _result(name, False, "; ".join([str(error), *cmha_logs.errors()]))
    return _result(name, True, f"joined: {', '.join(nodes)}")


def _stop_corosync():
    try:
        cmha_corosync.leave()
    except CommandExecutionError as error:
        return str(error)
    return "Corosync was stopped again"


def online(name, nodes, timeout=120):
    """
    Wait until the cluster is complete: all its members joined, its nodes online, a designated controller (DC)
    elected. Reports no change.

    name
        Any text; by custom the name of the pair.
    nodes
        Mapping of node name to ``{nodeid: …, address: …}``, or a list of such mappings with a
        ``name`` each, or a list of node names.
    timeout
        Seconds to wait.

    On a timeout the comment names the hosts that are missing, what was seen, and the errors of daemons that
    this run has started.

    Source: ``crm_mon(8)``, ``corosync-cmapctl(8)``.

    .. code-block:: yaml

        cms is online:
          crm.online:
            - nodes:
                cms1.example.com: {nodeid: 1, address: 10.1.0.11}
                cms2.example.com: {nodeid: 2, address: 10.1.0.12}
            - timeout: 120
    """
    if __opts__["test"] and not crm.running():
        return _result(name, None, "would wait for the cluster, which doesn't run yet")
    nodes = _by_name(nodes)
    is_online = not __opts__["test"] and polling.until(
        lambda: not _faults_of_the_cluster(nodes, every=False), timeout, _SHORT_PAUSE
    )
    faults = [] if is_online else _faults_of_the_cluster(nodes, every=True)
    if not faults:
        cmha_logs.forget()
        return _result(name, True, f"online: {', '.join(nodes)}; DC {crm.dc()}")
    if __opts__["test"]:
        return _result(name, None, f"would wait for: {'; '.join(faults)}")
    faults += cmha_logs.errors()
    return _result(name, False, f"not online within {timeout} s: {'; '.join(faults)}")


def _faults_of_the_cluster(nodes, every):
    """Unless ``every`` one is wanted, Corosync isn't asked while Pacemaker misses a node."""
    try:
        faults = _missing_nodes(nodes, crm.status()["nodes"])
        if every or not faults:
            faults = _missing_members(nodes, cmha_corosync.members()) + faults
    except CommandExecutionError as error:
        return [str(error)]
    if not faults and crm.dc() is None:
        faults = ["no designated controller (DC) is elected yet"]
    return faults


def _by_name(nodes):
    if isinstance(nodes, dict):
        return nodes
    return {each["name"]: each for each in map(_described, nodes)}


def _described(node):
    return node if isinstance(node, dict) else {"name": node}


def _missing_members(nodes, members):
    joined = {str(nodeid): each for nodeid, each in members.items() if each["status"] == "joined"}
    seen = f"corosync sees {_addresses(joined)}"
    absent = [
        f"{node} ({each.get('address')}, nodeid {each['nodeid']}) hasn't joined ({seen})"
        for node, each in nodes.items()
        if "nodeid" in each and str(each["nodeid"]) not in joined
    ]
    too_few = f"{len(joined)} of {len(nodes)} members have joined ({seen})"
    return absent or ([too_few] if len(joined) < len(nodes) else [])


def _addresses(members):
    return (
        ", ".join(f"nodeid {nodeid} at {each.get('address')}" for nodeid, each in members.items())
        or "nobody"
    )


def _missing_nodes(nodes, seen):
    conditions = {node: crm_mon.condition(each) for node, each in seen.items()}
    others = ", ".join(f"{node} {each}" for node, each in sorted(conditions.items())) or "nobody"
    return [
        f"{node} is {conditions.get(node, 'unknown')} in Pacemaker, which sees {others}"
        for node in nodes
        if not crm_mon.is_in(conditions.get(node))
    ]


# --- configuration -------------------------------------------------------------------------------


def configured(name, absent=None, purge=None, nodes=None, serves=None, **sections):
    """
    Apply the declared configuration to the cluster, in one transaction. What isn't declared stays as it is,
    unless its section is purged.

    With ``test=True`` the comment says what would change, and what the cluster would then do about it.

    name
        Any text; by custom the name of the pair.
    properties, rsc_defaults, op_defaults
        Cluster properties, and defaults of resources and operations: mapping of name to value.
    node_attributes, node_utilization
        Mapping of node to a mapping of name to value.
    properties_sets, rsc_defaults_sets, op_defaults_sets, node_attributes_sets, node_utilization_sets
        Additional sets of these, each with a rule or a score: mapping of id to a mapping with ``rule``,
        ``score`` and ``values``; for nodes, a mapping of node to such a mapping.
    node_descriptions, node_scores
        Mapping of node to text, or to a score.
    primitives, templates
        Mapping of id to agent, or to a mapping with ``agent``, ``description``, ``params``, ``meta``,
        ``operations`` and ``utilization``, and sets of them (``meta_sets``, …). The agent ``@ID`` is that
        of a template.
    groups
        Mapping of id to the list of its members, or to a mapping with ``members``, ``meta``, ….
    clones
        Mapping of id to the resource, or to a mapping with ``resource``, ``meta``, …. A promotable clone
        has the meta attribute ``promotable``.
    bundles
        Mapping of id to a mapping with ``docker``, ``podman`` or ``rkt``, ``network``, ``storage`` and
        ``primitive``.
    locations
        Mapping of id to a mapping with ``rsc``, ``rsc-pattern`` or ``sets``; ``node`` and ``score``, or
        ``rules``; ``role``, ``resource-discovery``.
    colocations
        Mapping of id to a mapping with ``rsc`` and ``with-rsc``, or ``sets``; ``score``, roles, ….
    orders
        Mapping of id to a mapping with ``first`` and ``then``, or ``sets``; ``kind``, actions, ….
    tickets
        Mapping of id to a mapping with ``ticket``; ``rsc`` or ``sets``; ``loss-policy``.
    fencing_levels
        Mapping of id to a mapping with ``target``, ``target-pattern``, or ``target-attribute`` and
        ``target-value``; ``index`` and ``devices``.
    acl_roles
        Mapping of id to the list of permissions, each a mapping, or text such as ``read xpath //status``.
    acl_users, acl_groups
        Mapping of name to the list of roles.
    alerts
        Mapping of id to path, or to a mapping with ``path``, ``params``, ``meta``, ``select`` and
        ``recipients``.
    tags
        Mapping of id to the list of ids.
    allow_unknown
        List of names (properties, meta attributes, operations and their options) that Pacemaker doesn't know,
        but that are intended: newer ones, or those of an agent of your own. Unlisted, a property or a meta
        attribute is a warning, or an error if it looks misspelt.
    absent
        The objects to remove: mapping of section to a list of names.
    purge
        ``True``, or a list of sections: everything in them that isn't declared is removed, except what
        Pacemaker itself or an administrator's ``crm resource`` has added. A resource that runs isn't purged.
    nodes
        List of node names, or a mapping by node name. If given, a cluster with other nodes is
        refused.
    serves
        Id of the cluster's main resource. A change is refused if this resource could no longer start, either
        with all nodes up or with one node down.

    Source: "Pacemaker Explained".

    .. code-block:: yaml

        cms is configured:
          crm.configured:
            - properties: {no-quorum-policy: ignore, stonith-enabled: false}
            - rsc_defaults: {resource-stickiness: 100}
            - primitives:
                cloudera-scm-server:
                  agent: lsb:cloudera-scm-server
                  operations:
                    start: {timeout: 600s}
                    monitor: {interval: 30s, timeout: 60s}
                vip: {agent: 'ocf:heartbeat:IPaddr2', params: {ip: 10.0.0.9}}
            - groups: {cloudera: [vip, cloudera-scm-server]}
            - locations: {at-home: {rsc: cloudera, node: cms1.example.com, score: 50}}
            - nodes: [cms1.example.com, cms2.example.com]
    """
    declared = {key: value for key, value in sections.items() if value is not None}
    return _converged(name, declared, absent, purge, nodes, serves)


def property_present(name, value):
    """
    Set one cluster property.

    name
        Name of the property.
    value
        Text, number or boolean.

    Source: ``pacemaker-schedulerd(7)``, ``pacemaker-controld(7)``.

    .. code-block:: yaml

        no-quorum-policy:
          crm.property_present:
            - value: ignore
    """
    return _converged(name, {"properties": {name: value}})


def property_absent(name):
    """
    Remove one cluster property, so that Pacemaker's own default counts.

    name
        Name of the property.

    .. code-block:: yaml

        maintenance-mode:
          crm.property_absent
    """
    return _converged(name, {}, {"properties": [name]})


def rsc_default_present(name, value):
    """
    Set the default of one meta attribute of all resources.

    name
        Name of the meta attribute.
    value
        Text, number or boolean.

    .. code-block:: yaml

        resource-stickiness:
          crm.rsc_default_present:
            - value: 100
    """
    return _converged(name, {"rsc_defaults": {name: value}})


def rsc_default_absent(name):
    """
    Remove the default of one meta attribute of all resources.

    name
        Name of the meta attribute.

    .. code-block:: yaml

        migration-threshold:
          crm.rsc_default_absent
    """
    return _converged(name, {}, {"rsc_defaults": [name]})


def op_default_present(name, value):
    """
    Set one default of all operations.

    name
        Name of the option.
    value
        Text, number or boolean; durations with their unit.

    .. code-block:: yaml

        timeout:
          crm.op_default_present:
            - value: 60s
    """
    return _converged(name, {"op_defaults": {name: value}})


def op_default_absent(name):
    """
    Remove one default of all operations.

    name
        Name of the option.

    .. code-block:: yaml

        timeout:
          crm.op_default_absent
    """
    return _converged(name, {}, {"op_defaults": [name]})


def primitive_present(name, agent, params=None, meta=None, operations=None):
    """
    Create or update one primitive.

    name
        Id of the primitive.
    agent
        ``ocf:PROVIDER:TYPE``, ``lsb:TYPE``, ``systemd:TYPE``, …
    params
        Instance attributes: mapping of name to value.
    meta
        Meta attributes: mapping of name to value.
    operations
        Mapping of operation to its options, or to a list of those for several monitors.

    .. code-block:: yaml

        cloudera-scm-server:
          crm.primitive_present:
            - agent: lsb:cloudera-scm-server
            - operations:
                monitor: {interval: 30s, timeout: 60s}
    """
    primitive = {"agent": agent, "params": params, "meta": meta, "operations": operations}
    return _converged(name, {"primitives": {name: primitive}})


def primitive_absent(name):
    """
    Remove one primitive, with the constraints that name it.

    name
        Id of the primitive.

    .. code-block:: yaml

        old-vip:
          crm.primitive_absent
    """
    return _converged(name, {}, {"primitives": [name]})


def _converged(name, declared, absent=None, purge=None, nodes=None, serves=None):  # noqa: PLR0917
    declared, warnings = tolerated.allow_own_names(declared)
    warned = {"warnings": warnings} if warnings else {}
    try:
        if __opts__["test"]:
            plan = crm_change.plan(declared, absent, purge, serves, nodes)
            return _predicted(name, plan) | warned
        with cmha_bounded.unchanged(__running__):
            differs = crm_change.differences(declared, absent, purge, nodes)
        changes = (
            crm_change.apply(declared, absent, purge, nodes, serves)["changes"] if differs else {}
        )
    except CommandExecutionError as error:
        return _result(name, False, str(error))
    comment = f"changed: {', '.join(changes)}" if changes else "already as declared"
    return _result(name, True, comment, changes) | warned


def _predicted(name, plan):
    if not plan["changes"]:
        return _result(name, True, "already as declared")
    lines = [*plan["summary"], *(f"warning: {line}" for line in plan["warnings"])]
    ret = _result(name, None, "\n".join(lines), plan["changes"])
    found = [Finding("cib-doubtful", WARNING, line) for line in plan["warnings"]]
    if crm_simulate.disruptive(plan["effects"]):  # the summary begins with that
        found.insert(0, Finding("change-would-interrupt", WARNING, plan["summary"][0]))
    return {**ret, "findings": [each.to_json() for each in found]} if found else ret


# --- verification --------------------------------------------------------------------------------


def started(name, nodes=None, port=None, timeout=600):
    """
    Verify that a resource is started on exactly one node, and check that on this host: on the active node the
    service must answer on its port, and on any other node its resource agent must report it as stopped. The
    state waits while the service is starting, and while Pacemaker is about to restart or move it. It fails
    early if the cluster is idle, or has given up on starting the resource. Reports no change.

    name
        Id of the resource.
    nodes
        List of node names, or a mapping by node name. The resource must run on one of them.
    port
        TCP port to check by HTTP or HTTPS, on the loopback address of the active node. Without it, the
        resource agent's monitor action is used.
    timeout
        Seconds to wait.

    Source: ``crm_mon(8)``, ``crm_resource(8)``.

    .. code-block:: yaml

        cloudera-scm-server:
          crm.started:
            - nodes: [cms1.example.com, cms2.example.com]
            - port: 7180
            - timeout: 600
    """
    if __opts__["test"] and not crm.running():
        return _result(name, None, "would wait for the resource; the cluster doesn't run yet")
    rests, looks = polling.Streak(), itertools.count()

    def why_in_vain(seen):
        if __opts__["test"]:
            return None
        if why := _why_nothing_will_happen(name, is_first_look=next(looks) == 0):
            return why
        is_resting = not isinstance(seen[1], _MayYetCome) and _says(crm.settled)
        if rests.count_looks(is_resting) > _PATIENCE:
            return "the cluster is idle, so waiting longer won't help: see salt-run cmha.status"
        return None

    waited = polling.until(
        lambda: _fault_of_the_resource(name, nodes, port),
        0 if __opts__["test"] else timeout,
        _PAUSE,
        is_reached=lambda seen: not seen[1],
        find_obstacle=why_in_vain,
    )
    where, fault = waited.seen
    if waited:
        return _result(name, True, f"started on {where}")
    if __opts__["test"]:
        return _result(name, None, f"would wait: {fault}")
    if waited.obstacle:
        return _result(name, False, f"{fault}; {waited.obstacle}")
    return _result(name, False, f"the resource isn't healthy after {timeout} s: {fault}")


def _why_nothing_will_happen(name, is_first_look):
    if is_first_look and pause_mark.in_force(_says(crm.query) or ""):
        return "the pair is paused, so Pacemaker does nothing until you run salt-run cmha.resume"
    if _says(crm.given_up, name):
        # The start guard may have refused, and then nothing is broken. Status can tell.
        return "the start has failed on every node; to see what to do, run salt-run cmha.status"
    return None


def _says(function, *arguments):
    try:
        return function(*arguments)
    except CommandExecutionError:
        return False  # the cluster doesn't answer at the moment: that is worth waiting for


class _MayYetCome(str):
    """A fault that ends without the cluster doing anything."""

    __slots__ = ()


def _fault_of_the_resource(name, nodes, port):
    """Where the resource is, and what is wrong about it."""
    try:
        seen = crm.status()
        where = crm.started(name, seen)
        if len(where) != 1:
            somewhere = ", ".join(where) or "no host"
            return None, (
                f"{name} is started on {somewhere}, but must run on exactly one "
                f"host{_failures(name, seen)}"
            )
        if seen["resources"][name]["failed"]:
            # Until it has been stopped there, Pacemaker lists a start that failed as started.
            return None, f"{name} has failed on {where[0]}{_failures(name, seen)}"
        if nodes is not None and where[0] not in nodes:
            return None, f"{name} is started on {where[0]}, which isn't one of {', '.join(nodes)}"
        return where[0], _fault_here(name, where[0] == crm.node(), port) or _coming_action(name)
    except CommandExecutionError as error:
        return None, str(error)


def _failures(name, seen):
    said = [crm_mon.failure(each) for each in seen["failures"] if each["resource"] == name]
    return f" ({'; '.join(said)}; see {crm_mon.logs(name)})" if said else ""


def _fault_here(name, is_here, port):
    if is_here and port is not None:
        if _answers(port):
            return None
        return _MayYetCome(f"{name} is started here, but nothing answers on port {port}")
    here = crm_resource.check(name)
    if here["running"] is is_here:
        return None
    said = f"(rc {here['rc']}: {here['text']})"
    if is_here:
        return f"{name} is started here, but its resource agent doesn't report it as running {said}"
    return f"{name} {'runs here too' if here['running'] else 'may run here too'} {said}"


def _coming_action(name):
    """After a change of the configuration, the resource goes on answering until Pacemaker has acted on it."""
    if crm.settled():
        return None
    effects = crm_scheduler.effects(crm.query_unmasked()[0])
    coming = [crm_simulate.described(each) for each in effects if each["what"] == name]
    return _MayYetCome(f"Pacemaker has an action pending: {coming[0]}") if coming else None


def _answers(port):
    return cmha_page.answers(port)


# --- results -------------------------------------------------------------------------------------


def _result(name, result, comment, changes=None):
    return {"name": name, "result": result, "comment": comment, "changes": changes or {}}
