"""
What of a pair's fencing looks right, and wouldn't save it. Preflight says so, and pillar may ignore it:
somebody may know better.

Pure functions, on a pair of a site's model whose fencing is on. Sources: ``pacemaker-fenced(7)``, Pacemaker
Explained, "Fencing"; the agents' own documentation; ``sbd(8)``.
"""

import re

from _cmha.corosync import quorum_device
from _cmha.fencing import conflicts as cmha_fence_refusals
from _cmha.fencing import in_cib as cib_fencing
from _cmha.fencing import race as cmha_fence_race
from _cmha.fencing import sbd as cmha_sbd
from _cmha.pacemaker import fence_agents, fence_device
from _cmha.pacemaker import meta_attributes as cib_meta
from _cmha.pacemaker import values as cib_values
from _cmha.util.errors import in_pillar
from _cmha.util.findings import ERROR, Finding

# What an account of IPMI may do that can't switch: it sees whether a host is on
_LOOKS_ONLY = ("callback", "user")

_WAITS_FOR_A_MESSAGE = "stonith:fence_kdump"
# Which do that anyway
_CYCLES = ("stonith:fence_gce", "stonith:fence_sbd")

# Seconds for which an agent by itself waits for a machine to be off, where that is as long as Pacemaker waits
# for the agent: those of clouds
_WAITS_FOR_OFF = {
    "stonith:fence_aliyun": 60,
    "stonith:fence_aws": 60,
    "stonith:fence_azure_arm": 150,
    "stonith:fence_gce": 60,
    "stonith:fence_ibm_powervs": 120,
    "stonith:fence_ibmz": 300,
    "stonith:fence_nutanix_ahv": 60,
    "stonith:fence_openstack": 60,
}

# An agent may wait at first for so many parts of the time that Pacemaker gives it
_PART = 2

# A property, which a device had as a parameter once
_CLUSTERS_TIME = "stonith-timeout"
# How often it sleeps after a switch
_PAUSES = 2

# Names of hosts that are no longer may be part of any other name
_SHORT = 2

_WATCHDOG = "stonith-watchdog-timeout"
_ENDS_BOTH = (
    "is too short for a pair with a quorum device: while Corosync waits for its vote, the watchdog of the "
    "host that is left may end that, too"
)


def lines(pair, devices, at):
    """
    What is doubtful: findings, each with its pillar path.

    pair
        A pair of a site's model.
    devices
        By device, what ``cmha_fencing.devices`` says of it, and ``nodes``: the names of those it is for.
    at
        Called with keys below ``pacemaker``; gives the pillar path.
    """
    found = [
        *_devices(pair, devices),
        *_nodes_without(pair, devices),
        *_levels(pair, devices),
        *_only_asked(pair, devices),
        *_power_supplies(pair, devices),
        *_called_as_others(pair, devices),
        *_own_addresses(pair, devices),
        *(list(cmha_fence_race.priority(pair, devices)) or cmha_fence_race.at_once(pair, devices)),
        *_watchdog(pair),
    ]
    # one that is for both may have a second beside it, each kept away from one host
    useless = [
        Finding("fence-device-unusable", ERROR, str(fault), path=fault.path, subject=name)
        for node, faults in cmha_fence_refusals.unable(pair, devices, at).items()
        for name, fault in faults.items()
        if fault and devices[name]["nodes"] == [node]
    ]
    return [in_pillar(at(*keys), finding) for keys, finding in found] + useless


def misread_times(pair, devices, at):
    """
    Times that Pacemaker before 2.1.8 reads otherwise, or is too short for, each with its pillar path.

    pair, devices, at
        See ``lines``.
    """
    found = [
        in_pillar(at(*keys), finding)
        for name, device in devices.items()
        for keys, finding in _times_without_unit(("primitives", name), device["params"])
    ]
    properties = pair["pacemaker"]["properties"]
    if cib_fencing.gives_watchdog_up(properties):
        needs = cib_values.milliseconds(properties[_WATCHDOG]) // 1000 + cmha_sbd.MORE
        too_short = Finding(
            "fence-timeout-too-short",
            ERROR,
            "needs a longer stonith-timeout: this Pacemaker gives the fencing up before the watchdog has had "
            "its time, and the service starts nowhere",
            f"set stonith-timeout: {needs}s",
        )
        found.append(in_pillar(at("properties", _WATCHDOG), too_short))
    return list(dict.fromkeys(found))  # devices may have them from one place


def _devices(pair, devices):
    properties, levels = (pair["pacemaker"][key] for key in ("properties", "fencing_levels"))
    for name, device in devices.items():
        counts = fence_agents.time_that_counts(
            properties, fence_agents.has_others_beside(name, levels)
        )
        agent, params = device["agent"], device["params"]
        keys = ("primitives", name)
        yield from _for_whom(keys, device)
        if fence_agents.switches_nobody_off(agent):
            yield (
                (*keys, "agent"),
                Finding(
                    "fence-agent-no-power",
                    ERROR,
                    f"{agent} switches no host off, so a cut network gives two active servers",
                    "docs/fencing.md has agents that do",
                ),
            )
        right = next((each for each in ("privlvl", "priv") if each in params), None)
        if str(params.get("method")).lower() == "cycle" and agent not in _CYCLES:
            yield (
                (*keys, "params", "method"),
                Finding(
                    "fence-method-cycle",
                    ERROR,
                    f"cycle doesn't see whether the host was off: {agent} may call it fenced while it runs",
                    "leave it out",
                ),
            )
        level = str(params.get(right)).lower()
        if level in _LOOKS_ONLY:
            yield (
                (*keys, "params", right),
                Finding(
                    "fence-privilege-too-low",
                    ERROR,
                    f"{level} may see whether a host is on, and not switch it off",
                    "set operator, and give the BMC's account that right",
                ),
            )
        wait = cib_values.milliseconds(params.get(fence_device.OWN_DELAY))
        limit = device["time"]
        if wait * _PART > limit:
            yield (
                (*keys, "params", fence_device.OWN_DELAY),
                Finding(
                    "fence-timeout-too-short",
                    ERROR,
                    f"is {wait / 1000:g} s, which counts: Pacemaker ends the fence agent after "
                    f"{limit / 1000:g} s",
                    f"use {fence_device.DELAY}",
                ),
            )
        pause = cib_values.milliseconds(params.get("power_wait"))
        if pause * _PAUSES >= limit:
            yield (
                (*keys, "params", "power_wait"),
                Finding(
                    "fence-timeout-too-short",
                    ERROR,
                    f"is {pause / 1000:g} s, for which the agent waits after it has switched a host off, and "
                    f"again after it has switched it on; Pacemaker ends it after {limit / 1000:g} s",
                ),
            )
        for_off = 0  # as of a BMC's host
        if agent in _WAITS_FOR_OFF:
            for_off = cib_values.milliseconds(params.get("power_timeout", _WAITS_FOR_OFF[agent]))
        if for_off >= limit:
            yield (
                (*keys, "params"),
                Finding(
                    "fence-timeout-too-short",
                    ERROR,
                    f"a machine that needs {for_off / 1000:g} s to be off is never fenced: Pacemaker ends "
                    f"{agent} after {limit / 1000:g} s",
                    f"set {counts}: {2 * for_off // 1000 + 60}s",
                ),
            )
        if _CLUSTERS_TIME in params:
            yield (
                (*keys, "params", _CLUSTERS_TIME),
                Finding("fence-timeout-misread", ERROR, "has no effect", f"say {counts}"),
            )


def _times_without_unit(keys, params):
    for name, said in params.items():
        if not re.fullmatch(r"pcmk_\w+_timeout", name) or re.fullmatch(r"\d+ *(s|sec)?", str(said)):
            continue
        seconds = cib_values.milliseconds(said) // 1000
        yield (
            (*keys, "params", name),
            Finding(
                "fence-timeout-misread",
                ERROR,
                f"is {said}, of which Pacemaker before 2.1.8 reads the number alone, as seconds",
                f"set {seconds}s",
            ),
        )


def _for_whom(keys, device):
    agent, params, nodes = device["agent"], device["params"], device["nodes"]
    # who is told its host otherwise, says so itself
    is_told = "hostname" in params or "pcmk_host_map" in params
    if len(nodes) > 1 and not is_told and fence_device.processor(agent, params):
        yield (
            (*keys, "params"),
            Finding(
                "fence-wrong-target",
                ERROR,
                f"{agent} speaks to the management processor of one host, and is for {' and '.join(nodes)}: "
                "who fences the one may switch the other one off",
                "set pcmk_host_list to the name of its host",
            ),
        )
    plugs = [params[name] for name in fence_agents.plugs_said(params) if params[name]]
    hint = cmha_fence_refusals.network_port(params)
    # of cluster-glue's agents the port may be one of the network
    if len(nodes) > 1 and plugs and fence_agents.program(agent):
        yield (
            (*keys, "params"),
            Finding(
                "fence-wrong-target",
                ERROR,
                f"has the plug {plugs[-1]}, and is for {' and '.join(nodes)}: who fences the one may switch "
                "the other one off",
                f"set pcmk_host_map in place of the plug{hint}",
            ),
        )
    for node in nodes:
        listed = fence_device.unlisted(agent, params, node)
        if listed:
            yield (
                (*keys, "params", "hostlist"),
                Finding(
                    "fence-node-not-listed",
                    ERROR,
                    f"is {listed}, and {agent} is told to fence {node}, which isn't there",
                ),
            )
    yield from _left_out(keys, device, bool(plugs) or fence_agents.goes_by_name(agent))


def _left_out(keys, device, needs_no_plug):
    """Nodes that a device is for, and that a parameter with something for each node calls otherwise."""
    params, nodes = device["params"], device["nodes"]
    names = {node.lower() for node in nodes}
    mapped = set(fence_agents.host_map(params))
    delayed = {name.lower() for name, _ in fence_device.delays_of_nodes(params)}
    for node in nodes:
        near = _meant(node, delayed - names)
        if near and node.lower() not in delayed:
            yield (
                (*keys, "params", fence_device.DELAY),
                Finding("fence-node-not-listed", ERROR, f"has no delay for {node}", near),
            )
        if mapped and node.lower() not in mapped and not needs_no_plug:
            near = _meant(node, mapped - names)
            yield (
                (*keys, "params", "pcmk_host_map"),
                Finding("fence-node-not-listed", ERROR, f"has no plug for {node}", near),
            )


def _own_addresses(pair, devices):
    """A BMC has an address of its own; only AMT may share that of its host."""
    for name, device in devices.items():
        found = fence_device.processor(device["agent"], device["params"])
        for node in pair["nodes"]:
            if found and found[0] in node["addresses"] and "fence_amt" not in device["agent"]:
                yield (
                    ("primitives", name, "params"),
                    Finding(
                        "fence-wrong-target",
                        ERROR,
                        f"{found[0]} is an address of {node['name']} itself, and not of its BMC, which has "
                        "to answer when the host is off",
                    ),
                )


def _meant(node, others):
    """A question after a name of no node, which may be this one's."""
    near = cib_values.nearest(node.lower(), others)
    return f"did you mean {node} by {near}?" if near else None


def _levels(pair, devices):
    """Where a topology says how a node is fenced, a level needs all of its devices."""
    pacemaker = pair["pacemaker"]
    for node in (each["name"] for each in pair["nodes"]):
        why = {
            index: [
                fault
                for name in named
                if (fault := _why_useless(pacemaker, name, devices.get(name), node))
            ]
            for index, named in cmha_fence_race.levels_for(pair, node).items()
        }
        if why and all(why.values()):
            said = "; ".join(
                f"level {index}: {' and '.join(faults)}" for index, faults in why.items()
            )
            yield (
                ("fencing_levels",),
                Finding("fence-level-unusable", ERROR, f"no level fences {node}: {said}"),
            )


def _only_asked(pair, devices):
    """What asks the network says yes, and Pacemaker takes a host that runs for fenced."""
    asks = {name for name, each in devices.items() if fence_agents.asks_the_network(each["agent"])}
    for node in (each["name"] for each in pair["nodes"]) if asks else ():
        alone = [[name] for name, each in devices.items() if node in each["nodes"]]
        found = next(
            filter(asks.issuperset, cmha_fence_race.levels_for(pair, node).values() or alone), None
        )
        if found:
            yield (
                ("primitives", found[0]),
                Finding(
                    "fence-agent-no-power",
                    ERROR,
                    f"only asks the network, and Pacemaker would take {node} for fenced while it runs",
                    "write it into one level with a device that switches the host off, before that one",
                ),
            )


def _power_supplies(pair, devices):
    """A host that has two of them is off when both are: its outlets belong into one level."""
    for node in (each["name"] for each in pair["nodes"]):
        outlets = {}
        for name, device in devices.items():
            params = fence_agents.for_node(device["params"], node)
            which = fence_device.switched(device["agent"], params)
            is_outlet = which and fence_agents.switches_an_outlet(device["agent"])
            # a PDU without a list says itself which hosts it has
            if is_outlet and (device["nodes"] == [node] or params is not device["params"]):
                outlets.setdefault(which._replace(kind=None), name)  # by whichever agent
        named = set(outlets.values())
        levels = cmha_fence_race.levels_for(pair, node).values()
        if len(named) > 1 and not any(named.issubset(level) for level in levels):
            yield (
                ("fencing_levels",),
                Finding(
                    "fence-outlets-apart",
                    ERROR,
                    f"{' and '.join(sorted(named))} switch one outlet of {node} each, and Pacemaker takes it "
                    "for fenced when one of them is off: with two power supplies it runs on",
                    "write them into one level",
                ),
            )


def _called_as_others(pair, devices):
    """Swapped devices, as far as their names show it."""
    names = [node["name"] for node in pair["nodes"]]
    for name, device in devices.items():
        for node in device["nodes"]:
            machine = _machine(device, node)
            called = [each for each in names if _has_name_of(machine, each)]
            if called and node not in called:
                yield (
                    ("primitives", name, "params"),
                    Finding(
                        "fence-wrong-target",
                        ERROR,
                        f"{name} fences {node}, and switches off {machine}, which is called as {called[0]}",
                        "are the two swapped?",
                    ),
                )


def _machine(device, node):
    """What a device switches off for a node, as far as it is said."""
    params = fence_agents.for_node(device["params"], node)
    is_for_it = device["nodes"] == [node] or params is not device["params"]
    which = is_for_it and fence_device.switched(device["agent"], params)
    return which.machine if which else ""


def _has_name_of(machine, node):
    short = re.escape(node.partition(".")[0])
    return len(short) > _SHORT and re.search(rf"{short}(?![0-9])", machine, re.IGNORECASE)


def _why_useless(pacemaker, name, device, node):
    """``None``, too, of a device that somebody else has put into the cluster."""
    if device is None:
        return None
    if node not in device["nodes"]:
        return f"{name} isn't for {node}"
    if device["agent"] == _WAITS_FOR_A_MESSAGE:
        return f"{name} hears nothing of a host without power"
    return f"{name} is stopped (target-role)" if cib_meta.stopped_at(pacemaker, name) else None


def _nodes_without(pair, devices):
    if has_watchdog(pair) and quorum_device.declared(pair):
        return
    fencing = [each for each in devices.values() if not fence_agents.only_helps(each["agent"])]
    named = set().union(*(fence_agents.nodes(device["params"]) for device in fencing))
    strangers = named - {node["name"].lower() for node in pair["nodes"]}
    for node in pair["nodes"]:
        if devices and not any(node["name"] in device["nodes"] for device in fencing):
            yield (
                ("primitives", next(iter(devices))),
                Finding(
                    "no-fence-device",
                    ERROR,
                    f"by itself fences {node['name']} never, and there is no other device for it: if it "
                    f"crashes, {pair['service']} starts nowhere else",
                    _meant(node["name"], strangers),
                ),
            )


def _watchdog(pair):
    device = quorum_device.declared(pair)
    if not has_watchdog(pair):
        sbd = pair["fencing"]["sbd"]
        if sbd and not sbd["disks"] and not device:
            yield (
                ("properties", _WATCHDOG),
                Finding(
                    "sbd-needs-qdevice",
                    ERROR,
                    "is 0, and fencing:sbd runs SBD without a disk all the same: without a quorum device "
                    "that ends the host that is left",
                    "Add a quorum device or a disk, or take sbd out of pillar",
                    separator=". ",
                ),
            )
        return
    if device:
        # SBD's own time, which has to be longer than this, is on the hosts, and half of the property
        least = 2 * cmha_sbd.least_timeout(quorum_device.sync_timeout(device))
        own = (pair["fencing"]["sbd"] or {}).get("timeout")
        if 0 < cib_values.milliseconds(_property(pair, _WATCHDOG)) < least:
            yield (
                ("properties", _WATCHDOG),
                Finding(
                    "watchdog-timeout-too-short",
                    ERROR,
                    _ENDS_BOTH,
                    f"set {least // 1000}s, and SBD_WATCHDOG_TIMEOUT={least // 2000} on both hosts",
                ),
            )
        elif own and own * 2000 < least:
            yield (
                ("properties", _WATCHDOG),
                Finding(
                    "watchdog-timeout-too-short",
                    ERROR,
                    f"counts on SBD_WATCHDOG_TIMEOUT: {own}, which {_ENDS_BOTH}",
                    f"set {least // 2000} below fencing:sbd, or leave it out there",
                ),
            )
    else:
        yield (
            ("properties", _WATCHDOG),
            Finding(
                "sbd-needs-qdevice",
                ERROR,
                "makes Pacemaker count on watchdogs, which reset a host that has lost its quorum; but each "
                "of two hosts keeps it when the network is cut",
                "Add a quorum device (docs/fencing.md), or leave this out: SBD with a disk doesn't "
                "need it",
                separator=". ",
            ),
        )


def has_watchdog(pair):
    """
    Whether a pair counts on watchdogs.

    pair
        A pair of a site's model.
    """
    return bool(cib_values.duration(str(_property(pair, _WATCHDOG) or "0")))


def _property(pair, name):
    return pair["pacemaker"]["properties"].get(name)
