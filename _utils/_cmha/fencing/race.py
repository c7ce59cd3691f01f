"""
Who is left when the network between two hosts is cut: each has the other one fenced, and one has to be
quicker.

Pure functions, on a pair of a site's model whose fencing is on. Sources: ``pacemaker-fenced(7)``, Pacemaker
Explained, "Fencing".
"""

import math
from collections import namedtuple
from fractions import Fraction

from _cmha.corosync import quorum_device
from _cmha.fencing import in_cib as cib_fencing
from _cmha.pacemaker import fence_agents, fence_device
from _cmha.pacemaker import meta_attributes as cib_meta
from _cmha.pacemaker import values as cib_values
from _cmha.util.findings import ERROR, WARNING, Finding

# Milliseconds by which two hosts have to be fenced apart, so that the first can't fence the second any more;
# and a delay by chance that is long enough for that, most of the time
_APART, _APART_BY_CHANCE = 2_000, 5_000
# An agent asks for the state first, and then has its host switched off
_SESSIONS = 2
_BY_PRIORITY = "priority-fencing-delay"

# A node, the device that fences it first, and after how many milliseconds
_Runner = namedtuple("_Runner", "node device least most")


def at_once(pair, devices, times=None):
    """
    Both hosts are fenced, and nobody is left.

    pair, devices
        See ``cmha_fence_doubts.lines``.
    times
        How long devices took to answer, see ``cib_fencing.times``; those of a cluster that runs.

    Returns pairs of keys below ``pacemaker`` and a finding: one, or none.
    """
    runners = _runners(pair, devices)
    if not runners or _is_by_chance(runners):
        return
    loser, survivor, apart = _outcome(runners)
    takes = (times or {}).get(loser.device, 0)
    if apart < _APART:
        yield (
            ("primitives", runners[0].device),
            Finding(
                "fence-race",
                ERROR,
                "if the network between the hosts is cut, both hosts fence each other at nearly the same "
                "time, and both go down",
                f"set {_advice(devices, runners)}",
            ),
        )
    elif apart < _SESSIONS * takes:
        yield (
            ("primitives", survivor.device),
            Finding(
                "fence-race",
                ERROR,
                f"{loser.device} took {takes / 1000:.1f} s to report the power state of {loser.node}, but "
                f"the fencing of {survivor.node} is delayed by only {apart / 1000:g} s. If the network "
                "between the hosts is cut, each may fence the other, and both go down",
                f"set {fence_device.DELAY}: {_enough(takes)}s on {survivor.device}. To measure again: "
                f"crm_resource --refresh --resource {loser.device}",
            ),
        )


def narrow(pair, devices):
    """
    Where ``at_once`` has nothing to say, and both hosts may be fenced all the same: the delays are left to
    chance, or short for what the agent does.

    pair, devices
        See ``at_once``.

    Returns findings: one, or none.
    """
    runners = _runners(pair, devices)
    if not runners or any(at_once(pair, devices)):
        return
    loser, survivor, apart = _outcome(runners)
    agent = devices[loser.device]["agent"]
    share = _share_at_once(loser, survivor)
    if share:
        yield Finding(
            "fence-race",
            WARNING,
            "the fencing delays are random. If the network between the hosts is cut, there is a "
            f"{math.ceil(100 * share)}% chance that the hosts fence each other at nearly the same time, and "
            "both may go down",
            f"in place of {fence_device.LONGEST_DELAY}, set {_advice(devices, runners)}",
        )
    elif 2 * apart < cib_values.milliseconds(fence_agents.delay(agent)):
        yield Finding(
            "fence-race",
            WARNING,
            f"the fencing of {survivor.node} may have a delay as short as {apart / 1000:g} s, and {agent} "
            f"may need longer to switch {loser.node} off. If the network between the hosts is cut, each may "
            "fence the other, and both go down",
            f"set {fence_device.DELAY}: {fence_agents.delay(agent)} for {survivor.node}",
        )


def _runners(pair, devices):
    """Both nodes, where the devices' delays decide between them; else nobody."""
    by_priority = cib_values.milliseconds(pair["pacemaker"]["properties"].get(_BY_PRIORITY))
    if quorum_device.decides(pair) or (by_priority and _has_priorities(pair["pacemaker"])):
        return []
    soonest = {node["name"]: _soonest(pair, devices, node["name"]) for node in pair["nodes"]}
    if not all(soonest.values()):
        return []
    return [_Runner(node, device, *span) for node, (device, span) in soonest.items()]


def _outcome(runners):
    """Who is fenced first, who second, and the least milliseconds between them."""
    loser, survivor = sorted(runners, key=lambda each: (each.least, each.most))
    return loser, survivor, survivor.least - loser.most


def _is_by_chance(runners):
    return max(each.most - each.least for each in runners) >= _APART_BY_CHANCE


def _share_at_once(*runners):
    """Pacemaker draws whole seconds, from the least to just below the most."""
    one, other = (
        range(each.least // 1000, max(each.most // 1000, each.least // 1000 + 1))
        for each in runners
    )
    near = range(1 - _APART // 1000, _APART // 1000)
    return Fraction(sum(each + by in other for each in one for by in near), len(one) * len(other))


def missing_delay(pair, devices):
    """
    Where no device waits, and so both hosts are fenced at once: a device, and the delay that it needs.

    pair, devices
        See ``at_once``.

    Returns ``None`` where there is nothing to add.
    """
    runners = _runners(pair, devices)
    if not runners or any(each.most for each in runners):
        return None
    return runners[0].device, _delay(devices, runners)


def _delay(devices, runners):
    first, second = runners
    device = devices[first.device]
    delay = fence_agents.delay(device["agent"])
    is_for_both = len(device["nodes"]) >= len(runners)
    return f"{first.node}:{delay};{second.node}:0s" if is_for_both else delay


def _advice(devices, runners):
    delay = _delay(devices, runners)
    if len(devices[runners[0].device]["nodes"]) < len(runners):
        return f"{fence_device.DELAY}: {delay} on the fence device of one host"
    return (
        f"{fence_device.DELAY}: '{delay}' (before Pacemaker 2.1.2, use one device for each host, and set "
        "the delay on only one)"
    )


def _enough(takes):
    """Seconds, twice as many as a host has needed at least."""
    return math.ceil(2 * _SESSIONS * takes / 1000)


def _soonest(pair, devices, node):
    """The name of the device that fences a node first, and its span; or ``None``. The devices of a level work
    one after the other."""
    able = {
        name: _span(device, node)
        for name, device in devices.items()
        if node in device["nodes"] and not fence_agents.only_helps(device["agent"])
    }
    for _, named in sorted(levels_for(pair, node).items()):
        first = [name for name in named if name in able]
        if first:
            return first[0], tuple(map(sum, zip(*(able[name] for name in first))))
    return min(able.items(), key=lambda each: each[1], default=None)


def _has_priorities(pacemaker):
    """Without any, no node counts more than the other, and none is fenced later for that."""
    return any(
        cib_values.rank(str(cib_meta.nearest(pacemaker, name, "priority")[0] or "0"))
        for name, each in pacemaker["primitives"].items()
        if not fence_agents.is_one(each.get("agent"))
    )


def _span(device, node):
    """The least and the most milliseconds by which a device fences later."""
    more = cib_values.milliseconds(device["params"].get(fence_device.OWN_DELAY))
    least, most = fence_device.span(device["params"], node)
    return least + more, most + more


def priority(pair, devices):
    """
    What keeps the node with more important resources from being the one that is left.

    pair, devices
        See ``at_once``, also for what it returns.
    """
    wait = cib_values.milliseconds(pair["pacemaker"]["properties"].get(_BY_PRIORITY))
    if not wait or not devices or quorum_device.decides(pair):
        return
    keys = ("properties", _BY_PRIORITY)
    longest = max(
        _span(each, node)[1] for each in devices.values() for node in each["nodes"] or [""]
    )
    enough = max(2 * longest, longest + _APART)
    if wait < enough:
        yield (
            keys,
            Finding(
                "fence-race",
                ERROR,
                f"is {wait / 1000:g} s, which is too short compared with the fence devices' own delay of up "
                f"to {longest / 1000:g} s. If the network between the hosts is cut, each may fence the "
                "other, and both go down",
                f"set at least {enough / 1000:g}s",
            ),
        )
    if not _has_priorities(pair["pacemaker"]):
        yield (
            keys,
            Finding(
                "fence-priority-no-effect",
                ERROR,
                "has no effect, because no resource has a priority",
                f"set primitives:{pair['resource']}:meta:priority: 10",
            ),
        )


def levels_for(pair, node):
    """
    The levels of the topology by which a node is fenced: by index, the names of devices.

    pair
        A pair of a site's model.
    node
        The node's name.
    """
    levels = [
        {key: str(value) for key, value in each.items()}
        for each in pair["pacemaker"]["fencing_levels"].values()
    ]
    return cib_fencing.levels_for(levels, node)
