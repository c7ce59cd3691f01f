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
            "requires a longer stonith-timeout: this version of Pacemaker times out the fencing before the "
            "watchdog has reset the lost host, so the service wouldn't fail over",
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
                    f"{agent} doesn't cut a host's power, so both hosts would run the service if the "
                    "network between them is cut",
                    "use an agent that cuts the power, see docs/fencing.md",
                ),
            )
        right = next((each for each in ("privlvl", "priv") if each in params), None)
        if str(params.get("method")).lower() == "cycle" and agent not in _CYCLES:
            yield (
                (*keys, "params", "method"),
                Finding(
                    "fence-method-cycle",
                    ERROR,
                    f"with cycle, {agent} doesn't check that the power went off, and may report a running "
                    "host as fenced",
                    "remove this parameter",
                ),
            )
        level = str(params.get(right)).lower()
        if level in _LOOKS_ONLY:
            yield (
                (*keys, "params", right),
                Finding(
                    "fence-privilege-too-low",
                    ERROR,
                    f"the privilege level {level} can read a host's power state but can't switch the host "
                    "off, so fencing would fail",
                    "set the level to operator, and give the BMC account that privilege",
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
                    f"this delay of {wait / 1000:g} s takes more than half of the fence agent's timeout of "
                    f"{limit / 1000:g} s, so fencing may time out",
                    f"use {fence_device.DELAY} instead",
                ),
            )
        pause = cib_values.milliseconds(params.get("power_wait"))
        if pause * _PAUSES >= limit:
            yield (
                (*keys, "params", "power_wait"),
                Finding(
                    "fence-timeout-too-short",
                    ERROR,
                    f"the fence agent waits {pause / 1000:g} s after switching a host off, and again after "
                    f"switching the host on, so fencing would exceed its timeout of {limit / 1000:g} s",
                    f"set a shorter power_wait, or a longer {counts}",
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
                    f"{agent} waits up to {for_off / 1000:g} s for a machine to power off, but Pacemaker "
                    f"gives up after {limit / 1000:g} s, so a slow machine would never be fenced",
                    f"set {counts}: {2 * for_off // 1000 + 60}s",
                ),
            )
        if _CLUSTERS_TIME in params:
            yield (
                (*keys, "params", _CLUSTERS_TIME),
                Finding(
                    "fence-timeout-misread",
                    ERROR,
                    "has no effect as a parameter of a fence device",
                    f"set {counts} instead",
                ),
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
                f"is {said}, but Pacemaker before 2.1.8 ignores the unit, and reads the number as seconds",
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
                f"this device is set to fence both {' and '.join(nodes)}, but {agent} controls the BMC of a "
                "single host, so fencing may switch off the wrong host",
                "set pcmk_host_list to the node that has this BMC",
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
                f"this device is set to fence both {' and '.join(nodes)}, but always switches the plug "
                f"{plugs[-1]}, so fencing may switch off the wrong host",
                f"remove the plug parameter, and give each node its own plug in pcmk_host_map{hint}",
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
                    f"lists {listed} but not {node}, so {agent} can't fence {node}",
                    f"add {node} to the list",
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
                        f"{found[0]} is the address of the host {node['name']}, so the fence device can't "
                        "be reached when that host is down",
                        "use the address of the host's BMC",
                    ),
                )


def _meant(node, others):
    """A question after a name of no node, which may be this one's."""
    near = cib_values.nearest(node.lower(), others)
    return (f"did you mean {node} instead of {near}?") if near else None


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
                Finding(
                    "fence-level-unusable", ERROR, f"no fencing level can fence {node}: {said}"
                ),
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
                    "this device only tests the network and switches nothing off, so Pacemaker would count "
                    f"{node} as fenced while {node} still runs",
                    "add a fencing level that lists this device first, and then a device that cuts the power",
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
                    f"{' and '.join(sorted(named))} each switch one power outlet of {node}. Pacemaker would "
                    f"use only one of these devices, and count {node} as fenced while another power supply "
                    "keeps the host running",
                    "name all these devices in one fencing level",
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
                        f"{name} is set to fence {node}, but powers off {machine}, whose name suggests that "
                        f"it belongs to {called[0]}",
                        "check whether the two hosts' addresses or plugs are swapped",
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
        return f"{name} isn't set to fence {node}"
    if device["agent"] == _WAITS_FOR_A_MESSAGE:
        return f"{name} waits for a message from kdump, which a host without power can't send"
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
                    f"neither this device nor any other can switch {node['name']} off, so {pair['service']} "
                    f"wouldn't fail over if {node['name']} crashes",
                    _meant(node["name"], strangers),
                ),
            )


def _watchdog(pair):
    device, sbd = quorum_device.declared(pair), pair["fencing"]["sbd"]
    if device:
        yield from _watchdog_times(pair, quorum_device.sync_timeout(device))
    elif has_watchdog(pair):
        yield (
            ("properties", _WATCHDOG),
            Finding(
                "sbd-needs-qdevice",
                ERROR,
                "turns on fencing by watchdog, which isn't safe without a quorum device: a watchdog resets "
                "a host that has lost quorum, and both hosts keep quorum if the network between them is cut",
                "Add a quorum device (docs/fencing.md), or remove this property, which SBD with a disk "
                "doesn't need",
                separator=". ",
            ),
        )
    elif sbd and not sbd["disks"]:
        yield (
            ("properties", _WATCHDOG),
            Finding(
                "sbd-needs-qdevice",
                ERROR,
                "is 0, but fencing:sbd still runs SBD without a disk. Without a quorum device, SBD "
                "then resets the surviving host as soon as the other host is lost",
                "Add a quorum device or a disk, or remove fencing:sbd",
                separator=". ",
            ),
        )


def _watchdog_times(pair, sync_timeout):
    """The time of an SBD that pillar doesn't set up is on the hosts, and has to be the least one at least."""
    least = cmha_sbd.least_timeout(sync_timeout)
    own = (pair["fencing"]["sbd"] or {}).get("timeout") or least
    wait = cmha_sbd.least_wait(own, sync_timeout)
    if own < least:
        yield (
            ("properties", _WATCHDOG),
            Finding(
                "watchdog-timeout-too-short",
                ERROR,
                f"relies on SBD_WATCHDOG_TIMEOUT: {own}, but Corosync waits up to {sync_timeout / 1000:g} s "
                "for the quorum device, so SBD wouldn't trust the quorum, and may reset a healthy host",
                f"set fencing:sbd:SBD_WATCHDOG_TIMEOUT to {least}, or remove that key",
            ),
        )
    elif _is_wait_too_short(pair, wait):
        yield (
            ("properties", _WATCHDOG),
            Finding(
                "watchdog-timeout-too-short",
                ERROR,
                "is too short for a pair with a quorum device: the standby may start the service before "
                "the watchdog has reset its peer",
                f"set {wait}s, and stonith-timeout: {wait + cmha_sbd.MORE}s, with "
                f"SBD_WATCHDOG_TIMEOUT={own} on both hosts; or remove this property",
            ),
        )


def _is_wait_too_short(pair, least):
    """A negative wait stands for twice the watchdog's time, which only the hosts know of an SBD that pillar
    doesn't set up. Without any wait, something else has to fence."""
    fencing, wait = pair["fencing"], cib_values.milliseconds(_property(pair, _WATCHDOG))
    if wait > 0:
        return wait < least * 1000
    return bool(fencing["sbd"]) and (has_watchdog(pair) or fencing["is_default"])


def has_watchdog(pair):
    """
    Whether a pair counts on watchdogs.

    pair
        A pair of a site's model.
    """
    return bool(cib_values.duration(str(_property(pair, _WATCHDOG) or "0")))


def _property(pair, name):
    return pair["pacemaker"]["properties"].get(name)
