"""
What the cluster would do when a node dies: asked of Pacemaker's own scheduler, on the configuration and the
state that there are now.
"""

import os
import re
from functools import partial

import salt.utils.files
from salt.exceptions import CommandExecutionError

from _cmha.checks import obstacles as cib_obstacles
from _cmha.checks import scenarios as cib_cases
from _cmha.cib import configuration as cib_configuration
from _cmha.corosync import votes as corosync_votes
from _cmha.fencing import in_cib as cib_fencing
from _cmha.fencing import manual
from _cmha.host.corosync import cmha_corosync
from _cmha.host.dunders import __grains__
from _cmha.host.fencing import device_check
from _cmha.host.pacemaker import crm, crm_scheduler
from _cmha.host.sbd import cmha_sbd, sbd_devices
from _cmha.host.system import cmha_bounded
from _cmha.pacemaker import cli as crm_commands
from _cmha.pacemaker import crm_mon, crm_simulate, fence_agents
from _cmha.util import versions as version_order
from _cmha.util.findings import WARNING, Finding, summarize

_cannot_fence = partial(Finding, "cannot-fence", WARNING)

# Seconds for a fence device
_FOR_A_DEVICE = 25
# What sbd does: with two_node half of the nodes has quorum for Corosync, and not for sbd
_LEFT_ALONE = _cannot_fence(
    "SBD runs without a disk: when one host fails, the watchdog also resets the surviving host, because "
    "SBD ignores Corosync's two_node",
    "give the pair a quorum device, or give SBD a disk, or stop using SBD (docs/fencing.md)",
)
_WAITS_FOR_WATCHDOGS = "2.1.8"
_GIVES_UP = _cannot_fence(
    "fencing times out before stonith-watchdog-timeout has passed, so a lost host never counts as reset",
    "set a longer stonith-timeout in pillar",
)
# The words have changed, the sense hasn't
_NO_DEVICE = re.compile(
    r"^\s*(?:no|0) (?:fence |fencing )?devices? found", re.IGNORECASE | re.MULTILINE
)

# Without any of these, and alone, a resource is started again: that needn't be asked in each look
_MAY_STAY_DEAD = re.compile(
    r"on-fail|critical|is-managed|maintenance|fail-count-|stop-all|"
    r'name="(migration-threshold|resource-stickiness)" value="(0*1|-[^"]*)"'
)

_IN_PARTS = re.compile("invalid transition", re.IGNORECASE)


def survival(resource):
    """
    For each node where a resource is started: where it goes when that node dies now, or why nowhere.

    The scheduler gets the live configuration, with that node dead and the quorum that the others would have;
    where fencing is on, it has to fence the node first. Why the resource goes nowhere is found by taking away
    what could be in the way and asking again.

    resource
        Id of a resource.

    Returns a mapping by node: ``takes_over``, the name of a node or ``None``, and ``why``, findings.
    Raises ``CommandExecutionError`` when no cluster answers here.

    Source: ``crm_simulate(8)``, ``corosync-quorumtool(8)``, ``stonith_admin(8)``.
    """
    seen = crm.status()
    where = seen["resources"].get(resource, {}).get("started", [])
    if not where:
        return {}
    xml = _resolved()
    foreseen = {}
    for node in where:
        takes_over, causes = _without(node, xml, seen, resource)
        foreseen[node] = {"takes_over": takes_over, "why": causes}
    return foreseen


def dependent(resource):
    """
    Whether a resource that runs on this node stops when another node dies: quorum may be lost, something that
    it needs may run there, or something that needs its place.

    resource
        Id of a resource.

    Returns a list of lines. Raises ``CommandExecutionError`` when no cluster answers here.

    Source: ``crm_simulate(8)``, ``corosync-quorumtool(8)``.
    """
    seen = crm.status()
    xml = _resolved()
    goes_on = cib_fencing.goes_on_without_quorum(xml)
    here, nodes = crm.node(), seen["nodes"]
    if seen["resources"].get(resource, {}).get("started") != [here]:
        return []
    belongs = cib_cases.belongs(xml, resource)
    if goes_on and not belongs and not _moves_here(seen["resources"], here):
        return []
    by_place = (
        "it depends on a resource that runs there"
        if belongs
        else "a resource from that node would displace it"
    )
    lines = []
    for name, node in nodes.items():
        if name == here or node["remote"] or not node["online"]:
            continue
        quorate = _quorate_without(node["id"])
        why = by_place if quorate or goes_on else "the cluster would lose quorum"
        left = cib_cases.without_node(xml, node["id"], nodes[here]["id"], quorate)
        if not _started_after(left, resource):
            lines.append(f"if {name} dies, {resource} stops on {here}, too: {why}")
    return lines


def _moves_here(resources, here):
    """Whether anything runs elsewhere that may come here when its node dies. Fence devices need no place."""
    return any(
        set(each["nodes"]) - {here} and not fence_agents.is_one(each["agent"])
        for each in resources.values()
    )


def restarts(resource, every):
    """
    Whether a resource that dies on this node, where it runs, is started again, here or elsewhere.

    resource
        Id of a resource.
    every
        Seconds between two monitors of it.

    Raises ``CommandExecutionError`` when no cluster answers here.

    Source: ``crm_simulate(8)``, "--op-inject"; OCF's exit code 7, not running.
    """
    xml = _resolved()
    if not _MAY_STAY_DEAD.search(xml) and not cib_cases.belongs(xml, resource):
        return True
    died = f"{resource}_monitor_{round(every * 1000)}@{crm.node()}=7"
    then = _after(xml, None, "--op-inject", died)
    # one that is left as it is counts as started, and as failed
    return bool(_started(then, resource)) and not then[resource]["failed"]


def hindrances(resource):
    """
    Why Pacemaker starts a resource nowhere, and not on this node, though none is under way.

    resource
        Id of a resource.

    Returns a list of findings. Raises ``CommandExecutionError`` when no cluster answers here.

    Source: ``crm_simulate(8)``.
    """
    seen = crm.status()
    known = seen["resources"].get(resource)
    if not known or known["nodes"] or seen["dc"] is None:
        return []
    node = crm.node()
    xml = _resolved()

    def starts(cib):
        return node if _started_after(cib, resource) else None

    return [] if starts(xml) else _why_not(node, "", seen["nodes"][node], xml, starts)


def list_due_devices(resources: dict) -> list[str]:
    """Of ``crm.status``'s resources, the fence devices that Pacemaker is starting, or is about to start.

    Source: ``crm_simulate(8)``.
    """
    idle = [
        name
        for name, each in resources.items()
        if fence_agents.is_one(each.get("agent")) and not each["started"]
    ]
    if not idle:
        return []
    then = _after(_resolved())
    # a start that is under way stays pending in a simulation
    return [
        name
        for name in idle
        if name in then and then[name]["nodes"] and then[name]["pending"] != "Stopping"
    ]


def after_move(resource, node):
    """Where a resource is when it has been moved to a node, and nothing holds it there any more.

    Source: ``crm_simulate(8)``.
    """
    held = cib_cases.held(_cib(), resource, node)
    return _started_after(held, resource, then=cib_cases.released)


def after_return(resource, node, cleared=()):
    """Where a resource is when a node is there again, and what failed on it doesn't count any more.

    Source: ``crm_simulate(8)``, "--node-up".
    """
    forgiven = cib_obstacles.forgiven(_resolved(), node, cleared)
    return _started(_after(forgiven, None, "--node-up", node), resource)


def stays(node, resource=None):
    """
    Whether a node goes on with what it runs when it can't reach the others, and they can't reach it: nobody
    fences it before they start the same, and it doesn't stop what it runs by itself.

    node
        Its name.
    resource
        Id of what it runs: some of that may be none of Pacemaker's to stop, as on a node in maintenance.

    Raises ``CommandExecutionError`` when no cluster answers here.

    Source: ``pacemaker-schedulerd(7)``, "no-quorum-policy"; ``corosync-quorumtool(8)``.
    """
    seen = crm.status()
    xml = _resolved()
    nodes = seen["nodes"]
    others = _others(nodes, node)
    fenced = _fences(seen, xml) and not _switches_nobody_off(xml, node)
    if fenced and (
        resource is None or _waits_for_fencing(xml, resource, nodes[node]["id"], others)
    ):
        return False
    if cib_fencing.goes_on_without_quorum(xml):
        return True
    if len(others) != 1:  # more than two nodes are cut in many ways
        return False
    if _quorate_without(others[0], device=False):
        return True
    cut = cib_cases.without_node(xml, others[0], nodes[node]["id"], False)
    return resource is not None and node in _started_after(cut, resource)


def ended_alone():
    """Whether this host ends itself when the other node's cluster is stopped, even in order, and in
    maintenance mode: SBD without a disk goes by quorum alone.

    Source: ``sbd(8)``; ``corosync-quorumtool(8)``.
    """
    if not cmha_sbd.goes_by_quorum():
        return False
    others = _others(crm.status()["nodes"], crm.node())
    # with two_node the one that is left has quorum, and SBD doesn't believe it
    return bool(others) and (
        cmha_corosync.two_node() or any(not _quorate_without(each) for each in others)
    )


def unfenced(node):
    """Why a node wouldn't be fenced from here.

    Source: ``stonith_admin(8)``.
    """
    seen = crm.status()
    xml = _resolved()
    if not _fences(seen, xml):
        return [_cannot_fence("fencing is off (stonith-enabled)")]
    if manual.is_all(xml):
        return [manual.WAITS]
    return _unfenced(node, xml, [crm.node()], _is_up(seen["nodes"].get(node)))


def _is_up(node):
    return bool(node) and node["online"] and not node["unclean"]


def _fences(seen, xml):
    return cib_fencing.fences(xml, seen["fencing"])


def _switches_nobody_off(xml, node):
    """Whether that is so of each fence device that there is for a node, and fences by itself."""
    agents = [
        agent for agent in cib_fencing.agents(xml, node) if not fence_agents.only_helps(agent)
    ]
    return bool(agents) and all(map(fence_agents.switches_nobody_off, agents))


def _without(dead, xml, seen, resource):
    """The node that takes over from a dead one, or ``None``; and the findings that say why not."""
    nodes = seen["nodes"]
    others = [name for name in nodes if name != dead and not nodes[name]["remote"]]
    left = [nodes[name]["id"] for name in others if nodes[name]["online"]]
    quorate = _quorate_without(nodes[dead]["id"])

    def after(cib):
        return _after(cib_cases.without_node(cib, nodes[dead]["id"], left[0], quorate))

    def takes_over(cib, then=None):
        where = _started(then or after(cib), resource)
        return next((node for node in where if node != dead), None)

    # the scheduler lets a remote node go on without anybody who could tell it what to do
    then = after(xml) if left else {}
    found = takes_over(xml, then) if left else None
    if found is not None:
        # for manual fencing the master adds the wait, once it has seen whether the standby is fit
        by_itself = _fences(seen, xml) and not manual.is_all(xml)
        first = by_itself and _waits_for_fencing(xml, resource, nodes[dead]["id"], left)
        why = _not_fenced(dead, nodes, xml, others) if first else []
        if why:
            return None, why
        return found, [
            Finding(
                "dependency-starts-nowhere",
                WARNING,
                f"{each} can't start on any node",
                subject=each,
            )
            for each in _lost(dead, xml, resource, seen["resources"], then)
        ]
    try:
        why = [
            cause for node in others for cause in _why_not(node, dead, nodes[node], xml, takes_over)
        ]
    except CommandExecutionError as error:  # that it goes nowhere is known all the same
        text = (
            "Pacemaker wouldn't start the service on another node, and the search for the cause failed: "
            f"{error}"
        )
        why = [Finding("failover-blocked", WARNING, text)]
    return None, why or [Finding("failover-blocked", WARNING, "the cluster has no other node")]


def _lost(dead, xml, resource, now, then):
    """What belongs to a resource, as its address, and runs nowhere when a node has died: it ran there, or
    doesn't run now either, though it has a place beside the resource."""
    belongs = cib_cases.belongs
    beside = belongs(xml, resource, by_order=False)
    return [
        name
        for name in sorted(belongs(xml, resource))
        if not _started(then, name)
        and (_started(now, name) == [dead] or (name in beside and not _started(now, name)))
    ]


def _waits_for_fencing(xml, resource, dead, left):
    """Whether the start of a resource elsewhere comes after the fencing of a dead node; both by their ids."""
    said = cib_fencing.waits_for_it(xml, resource)
    if said is False and cib_cases.belongs(xml, resource):
        said = None  # what is started before it may wait
    if said is not None or not left:
        return said is not False
    with crm_scheduler.workspace() as directory:
        cib = cib_cases.without_node(xml, dead, left[0], True)
        graph = os.path.join(directory, "graph")
        _simulated(directory, cib, "--save-dotfile", graph)
        with salt.utils.files.fopen(graph) as file:
            return crm_simulate.starts_after_fencing(file.read(), resource)


def _not_fenced(dead, nodes, xml, others):
    """Why nothing would start: each node that may still run it has to be fenced first, also one that only
    the configuration knows."""
    faults = _unfenced(dead, xml, others, _is_up(nodes[dead]))
    for name, each in nodes.items():
        if name != dead and each["unclean"] and not each["remote"]:
            advice = f"if {name} is no longer a node, run crm_node --force --remove {each['id']}"
            faults += [each.advising(advice) for each in _unfenced(name, xml, others, online=False)]
    return faults


def _unfenced(dead, xml, others, online=True):
    """
    Why that node wouldn't be fenced, a list of findings. The scheduler takes it that whoever has a device can
    fence with it; only the fencer knows for whom it is, and only the device whether it answers. Both are
    asked on a host that is left.
    """
    if crm.node() not in others:
        return []
    # whatever else fences
    if cmha_sbd.goes_by_quorum() and cmha_corosync.two_node():
        return [_LEFT_ALONE]
    if cib_fencing.has_watchdog(xml):
        # a host whose cluster it has lost ends itself; nobody has a device for another one
        is_late = cib_fencing.gives_watchdog_up(xml)
        old = version_order.is_before(crm.version(), _WAITS_FOR_WATCHDOGS)
        return [_GIVES_UP] if is_late and old else []
    look = f"see stonith_admin --list {dead}"
    answer = cmha_bounded.run(["stonith_admin", "--list", dead])
    if answer.get("late"):  # it asks the devices themselves, and some take their time
        with cmha_bounded.patience():
            answer = cmha_bounded.run(["stonith_admin", "--list", dead], seconds=_FOR_A_DEVICE)
    said = answer["stdout"] + answer["stderr"]
    if answer.get("late"):
        fault = _cannot_fence(f"no responding fence device can fence {dead}", look)
        return [fault] if device_check.are_all_down() else []
    if answer["retcode"] != 0 and not _NO_DEVICE.search(said):
        lines = " ".join(said.split())[:300]
        raise CommandExecutionError(
            f"{__grains__['id']}: stonith_admin --list {dead} failed: {lines}"
        )
    if _NO_DEVICE.search(said):
        return [_cannot_fence(f"no running fence device can fence {dead}", look)]
    devices = _devices(xml, answer["stdout"])
    silent = _silent(dead, devices, xml, online)
    levels = cib_fencing.fencing_levels(xml, dead)
    works = set(devices) - set(silent)
    helps = {name for name, each in devices.items() if fence_agents.asks_the_network(each["agent"])}
    why = _lacking(dead, levels, works, helps)
    if not levels and silent and not works:
        told = summarize(f"no responding fence device can fence {dead}: ", list(silent.values()))
        why = [_cannot_fence(told.text, told.advice)]
    return why


def _devices(xml, listed):
    """Those lines of the fencer's list that are devices, and what they are."""
    lines = [("primitives", line.strip()) for line in listed.splitlines()]
    known = cib_configuration.with_templates(xml, lines)
    return {name: device for (_, name), device in known.items() if device}


def _silent(dead, devices, xml, online):
    """Why devices don't answer this host, by device: the fencer lists all that may run here, whatever they
    answer. A BMC may take its time. What a rule says of parameters, only Pacemaker knows."""
    silent = {}
    properties = cib_configuration.model(xml, ["properties"])["properties"]
    for name, device in devices.items():
        if fence_agents.only_helps(device["agent"]):
            silent[name] = _cannot_fence(
                f"{name}: {device['agent']} can't power off a host by itself"
            )
            continue
        if device.get("params_sets"):
            continue
        fault = device_check.find_fault(name, device, dead, xml, _FOR_A_DEVICE, is_online=online)
        if fault:
            silent[name] = fault.preceded_by(f"{name}: ")
            continue
        params = device.get("params", {})
        time = fence_agents.time_for(params, properties)
        useless = sbd_devices.useless(device["agent"], params, time)
        if useless:
            silent[name] = useless.preceded_by(f"{name}: ")
    return silent


def _lacking(dead, levels, running, helps=frozenset()):
    """Where a topology says how a node is fenced, only a level can that has all of its devices. One that only
    tells the others whether they may needn't be there."""
    lacks = {
        index: [
            each for each in devices if each not in running | helps or helps.issuperset(devices)
        ]
        for index, devices in levels.items()
    }
    if not lacks or not all(lacks.values()):
        return []
    said = ", ".join(
        f"level {index} is missing {' and '.join(each)}" for index, each in lacks.items()
    )
    text = f"no level of the fencing topology can fence {dead}: {said}"
    return [_cannot_fence(text, f"see stonith_admin --list {dead}")]


def _why_not(node, dead, state, xml, takes_over):
    condition = crm_mon.condition(state)
    if not crm_mon.is_in(condition):
        return [Finding("node-not-online", WARNING, f"{node} is {condition}", subject=node)]
    search = cib_obstacles.search(cib_obstacles.obstacles(xml, node, dead))
    while search.part is not None:
        search.tell(takes_over(cib_obstacles.without(xml, search.part)) == node)
    if search.found is None:
        return [
            Finding(
                "failover-blocked",
                WARNING,
                f"Pacemaker wouldn't start the service on {node}, and cmha found no cause for that",
                "see crm_simulate -L -s",
            )
        ]
    return [obstacle.finding for obstacle in search.found]


def _started_after(cib, resource, then=None):
    """The nodes where the resource is started after what ``_after`` says."""
    return _started(_after(cib, then), resource)


def _started(resources, resource):
    return resources.get(resource, {}).get("started", [])


def _after(cib, then=None, *options):
    """
    What ``crm.status`` says of resources when the cluster has done what it would do; and when it has, after
    that, done what it would with what ``then`` makes of its CIB.
    """
    with crm_scheduler.workspace() as directory:
        said, after = _simulated(directory, cib, *options)
        if then:
            with salt.utils.files.fopen(after) as file:
                said, after = _simulated(directory, then(file.read()))
        found = crm_mon.after_simulation(said)
        return crm.status(after)["resources"] if found is None else found


def _simulated(directory, cib, *options):
    """What ``crm_simulate`` says of another CIB; and the path of the one that there is when the cluster has
    done what it would do with it."""
    before, after = os.path.join(directory, "before"), os.path.join(directory, "after")
    with salt.utils.files.fopen(before, "w") as file:
        file.write(crm_simulate.unvalidated(cib, crm.version()))
    command = ["crm_simulate", "--simulate", "--xml-file", before, "--save-output", after, *options]
    env = {"CIB_shadow_dir": directory}
    answer = cmha_bounded.run([*command, "--output-as=xml"], env=env)
    if crm_commands.is_unknown(answer):  # before Pacemaker 2.1
        answer = cmha_bounded.run(command, env=env)
    # where another resource is in the way of itself, the rest is done all the same
    is_done = answer["retcode"] == 0 or _IN_PARTS.search(answer["stdout"] + answer["stderr"])
    if not is_done or not os.path.exists(after):
        said = crm_commands.said(answer)[:300]
        raise CommandExecutionError(f"{__grains__['id']}: crm_simulate failed: {said}")
    return answer["stdout"], after


def _others(nodes, node):
    """The ids of the nodes that are in the cluster with this one, and vote."""
    return [
        each["id"]
        for name, each in nodes.items()
        if name != node and each["online"] and not each["remote"]
    ]


def _quorate_without(nodeid, device=True):
    if cmha_corosync.two_node():  # whoever is left has quorum alone
        return any(str(member) != str(nodeid) for member in _joined())
    answer = cmha_bounded.run(["corosync-quorumtool", "-s"])
    if answer.get("late"):
        raise CommandExecutionError(f"{__grains__['id']}: {answer['stderr']}")
    ties = re.search(
        r"^quorum\.auto_tie_breaker_node \(str\) = (.*)$",
        cmha_corosync.cmap(),
        re.MULTILINE,
    )
    return corosync_votes.quorate_without(
        answer["stdout"], str(nodeid), ties.group(1).strip() if ties else "lowest", device
    )


def _joined():
    members = cmha_corosync.members()
    return [member for member, said in members.items() if said["status"] == "joined"]


def _resolved():
    return cmha_bounded.once(("resolved CIB",), lambda: cib_cases.resolved(_cib()))


def _cib():
    answer = cmha_bounded.run(["cibadmin", "--query"], rstrip=False)
    if answer["retcode"] != 0:
        raise CommandExecutionError(
            f"{__grains__['id']}: can't read the CIB: {answer['stderr'].strip()}"
        )
    return answer["stdout"] if crm_commands.is_whole_cib(answer["stdout"]) else crm.query_live()
