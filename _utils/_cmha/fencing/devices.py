"""
Fencing: what one device for each node means in Pacemaker's words, and what a host asks of a device.

Pure functions. Sources: ``pacemaker-fenced(7)``, Pacemaker Explained, "Fencing"; the library of fence-agents.
"""

from _cmha.corosync import quorum_device
from _cmha.fencing import conflicts as cmha_fence_refusals
from _cmha.fencing import in_cib as cib_fencing
from _cmha.fencing import race as cmha_fence_race
from _cmha.fencing import risks as cmha_fence_doubts
from _cmha.pacemaker import fence_agents, fence_device
from _cmha.pacemaker import values as cib_values
from _cmha.util import node_names
from _cmha.util.errors import SiteError, in_pillar
from _cmha.util.findings import ERROR, WARNING, Finding, lines
from _cmha.util.mappings import mapping

# What a pair with devices needs, too. Pacemaker gives up a host that it failed to fence ten times: for
# that half a minute without the BMCs' network suffices. By itself it looks again after 15 min
_WITH_DEVICES = {
    "stonith-enabled": True,
    "no-quorum-policy": "stop",
    "cluster-recheck-interval": "1min",
}


# --- what pillar says in short -------------------------------------------------------------------


def with_devices(*layers):
    """
    What a pair has by default since pillar declares what fences: any device, in short or in Pacemaker's
    words, or SBD without a disk.

    layers
        Layers of settings, which may not be checked yet.

    Returns a layer; it is empty where nothing fences.
    """
    sections = [mapping(layer_.get("pacemaker")) for layer_ in layers]
    templates = {name: each for section in sections for name, each in _agents(section, "templates")}
    agents = [
        str(templates.get(agent[1:]) if agent.startswith("@") else agent)
        for section in sections
        for _, agent in _agents(section, "primitives")
    ]
    watchdogs = [_property(layer_, "stonith-watchdog-timeout") for layer_ in layers]
    if any(map(fence_agents.can_fence, agents)) or any(
        said is not None and cib_values.duration(str(said)) for said in watchdogs
    ):
        return {"pacemaker": {"properties": dict(_WITH_DEVICES)}}
    return {}


def _agents(section, kind):
    """By name, the agent of what one says in short, or as a mapping."""
    for name, each in mapping(section.get(kind)).items():
        yield name, str(each.get("agent") if isinstance(each, dict) else each)


def _property(layer_, name):
    """What a layer of settings, which may not be checked yet, says of a property."""
    return cib_values.said_property(
        mapping(mapping(layer_.get("pacemaker")).get("properties")), name
    )[1]


def said(layers):
    """
    Which of the properties that fencing needs pillar says itself, a list of names.

    layers
        Those of pillar, which may not be checked yet.
    """
    return [
        name
        for name in _WITH_DEVICES
        if any(_property(layer_, name) is not None for layer_ in layers)
    ]


def packages(layers):
    """
    The packages of fence agents that pillar names, a list; ``None`` where cmha is to find them.

    layers
        Those of pillar; the last that names any counts.
    """
    named = [layer_["fencing"]["packages"] for layer_ in layers if _names_packages(layer_)]
    return named[-1] if named else None


def _names_packages(layer_):
    return "packages" in layer_.get("fencing", {})


def without_votes(pair):
    """
    A pair with Corosync 1.x, where Pacemaker counts the votes: one of two hosts has no quorum, and by
    ``no-quorum-policy: stop`` it would start nothing after it has fenced the other.

    pair
        A pair of a site's model, which has that policy.

    Returns the pair, changed; what pillar says itself stays.
    """
    if "no-quorum-policy" in pair["fencing"]["said"]:
        return pair
    changed = {**pair["pacemaker"]["properties"], "no-quorum-policy": "ignore"}
    return {**pair, "pacemaker": {**pair["pacemaker"], "properties": changed}}


def refuse_turned_off(pair, path):
    """
    Refuse devices in short, and SBD, beside a property that keeps them from being used: one of both was
    forgotten.

    pair
        A pair of a site's model.
    path
        Called with a key below ``fencing``: where pillar says it.

    Raises SiteError.
    """
    declared = pair["fencing"]
    is_on = cib_values.is_true(pair["pacemaker"]["properties"]["stonith-enabled"])
    if is_on or not (declared["devices"] or declared["sbd"]):
        return
    key, what = ("nodes", "fence devices") if declared["devices"] else ("sbd", "SBD")
    raise SiteError(
        path(key),
        f"declares {what}, but pacemaker:properties:stonith-enabled turns fencing off",
        advice="remove one of the two settings",
    )


def refuse_ignored_quorum(pair: dict, at) -> None:
    """SBD spares a host that has had no quorum since its start, and that host's wait for its peer is only a
    timer. ``at``: see ``refuse_unused``."""
    properties = pair["pacemaker"]["properties"]
    if (
        cib_values.fences(properties)
        and resets_without_quorum(pair)
        and quorum_device.declared(pair)
        and cib_values.quorum_policy(properties) == "ignore"
    ):
        raise SiteError(
            at("properties", "no-quorum-policy"),
            "is ignore, but the pair fences by watchdog: a host that starts its cluster while it is cut off "
            "would start the service a second time",
            advice="remove this setting",
        )


def refuse_unused(pair, at):
    """
    Refuse what keeps devices from fencing, and times in which none can.

    pair, at
        See ``cmha_fence_refusals.unused``.
    """
    cmha_fence_refusals.times(pair["pacemaker"], at)
    cmha_fence_refusals.unused(pair, _for_whom(pair), at)


def judged(pair, at):
    """
    What a pair's fencing lacks, or may lack, where it is on.

    pair, at
        See ``cmha_fence_refusals.unused``.

    Returns a mapping: ``doubts`` and ``misread``, lists of lines, see ``cmha_fence_doubts``; ``needs``, a
    list of pairs: a fence device that the pair counts on and pillar doesn't declare, ``None`` for any, and a
    line to say where there is none. Somebody may have put it into the cluster. ``findings`` has the same
    three with the fields of a finding in place of each line: a model goes into templates, and is plain data.
    """
    doubts, misread, needs = [], [], []
    if cib_values.fences(pair["pacemaker"]["properties"]):
        declared = _for_whom(pair)
        doubts = cmha_fence_doubts.lines(pair, declared, at)
        misread = cmha_fence_doubts.misread_times(pair, declared, at)
        needs = _needs(pair, declared, at)
    return {
        "doubts": lines(doubts),
        "misread": lines(misread),
        "needs": [[device, finding.line] for device, finding in needs],
        "findings": {
            "doubts": list(map(_to_fields, doubts)),
            "misread": list(map(_to_fields, misread)),
            "needs": [[device, _to_fields(finding)] for device, finding in needs],
        },
    }


def _needs(pair, declared, at):
    found = [
        (
            device,
            in_pillar(
                at("fencing_levels", name),
                Finding(
                    "no-fence-device", ERROR, f"there is no fence device {device}", subject=device
                ),
            ),
        )
        for name, level in pair["pacemaker"]["fencing_levels"].items()
        for device in fence_agents.of_level(level)
        if device not in declared
    ]
    if (
        not declared
        and not cmha_fence_doubts.has_watchdog(pair)
        and not pair["fencing"]["is_manual"]
    ):
        none = Finding(
            "no-fence-device",
            ERROR,
            "enables fencing, but there is no fence device, so Pacemaker wouldn't start any resource",
            "declare a fence device (see docs/fencing.md), or remove this property",
        )
        found.append((None, in_pillar(at("properties", "stonith-enabled"), none)))
    return found


def _for_whom(pair):
    """A pair's devices, with the nodes that each is for."""
    nodes = [node["name"] for node in pair["nodes"]]
    own = dict(zip(pair["fencing"]["devices"], nodes))
    return {
        name: {
            **device,
            "own": own.get(name),
            "nodes": [node for node in nodes if fence_agents.is_for(device["params"], node)],
        }
        for name, device in devices(pair, nodes[0]).items()
    }


def duel(configuration, nodes, times=None):
    """
    That both hosts of a running cluster are fenced when the network between them is cut. What keeps it from
    that in pillar's devices, others may lack.

    configuration
        The cluster's, as the ``cib`` utility's ``model`` has it.
    nodes
        The names of its two nodes.
    times
        See ``cib_fencing.times``.

    Returns a list of one finding, or none.
    """
    pair = {
        "pacemaker": configuration,
        "nodes": [{"name": name} for name in nodes],
        "fencing": {"devices": []},
    }
    found = cmha_fence_race.at_once(pair, _for_whom(pair), times)
    return [Finding("fence-race", WARNING, finding.text, finding.advice) for _, finding in found]


def narrow_race(pair):
    """
    See ``cmha_fence_race.narrow``.

    pair
        A pair of a site's model.
    """
    return list(cmha_fence_race.narrow(pair, _for_whom(pair)))


def missing_delay(pair):
    """
    See ``cmha_fence_race.missing_delay``.

    pair
        A pair of a site's model.
    """
    return cmha_fence_race.missing_delay(pair, _for_whom(pair))


def refuse_shared(pairs, path_of):
    """
    Refuse that hosts of a site, of one pair or of two, have one device, where that is seen.

    pairs
        All of a site's model.
    path_of
        Called with a pair and a device's name; where pillar says it.
    """
    own = [
        (pair, node, device, path_of(pair, name))
        for pair in pairs
        for node, name, device in _for_one_node(pair)
    ]
    names = {
        node["id"]: {name.lower() for name in node_names.names_of(node)}
        for pair in pairs
        for node in pair["nodes"]
    }
    for _, node, device, path in own:
        cmha_fence_refusals.named_otherwise(device["params"], node["id"], names, path)
    cmha_fence_refusals.shared(
        [
            (f"{pair['pair']}'s {node['name']}", device["agent"], device["params"], path)
            for pair, node, device, path in own
        ]
    )


def processors(models):
    """
    What the devices of sites switch off: management processors, virtual machines, outlets.

    models
        A list of sites.

    Returns by each of these a list of pairs: the name of the site, and of the node.
    """
    owners = {}
    for site in models:
        for pair in site["pairs"]:
            for node, _, processor in _processors(pair):
                owners.setdefault(processor, []).append((site["site"], node["name"]))
    return owners


def of_other_sites(site, pair, owners):
    """
    What devices of a pair have in common with those of other sites: where both sites reach it over one
    network, who fences the one host switches the other one off.

    site, pair
        The name of a site, and a pair of its model.
    owners
        What ``processors`` says of all sites.

    Returns a list of tuples: the device, the address or the plug, the other site, and its node.
    """
    return [
        (device, processor.name, other, owner)
        for _, device, processor in _processors(pair)
        for other, owner in owners.get(processor, ())
        if other != site
    ]


def _processors(pair):
    for node, name, device in _for_one_node(pair):
        switched = fence_device.switched_anywhere(device["agent"], device["params"])
        if switched:
            yield node, name, switched


def _for_one_node(pair):
    """The devices of a pair that are for one node alone, or have a plug for each: the node, the name, and
    the device with the node's plug."""
    for node in pair["nodes"]:
        for name, device in devices(pair, node["name"]).items():
            params = device["params"]
            whom = [each for each in pair["nodes"] if fence_agents.is_for(params, each["name"])]
            own = fence_agents.for_node(params, node["name"])
            if own is not params or whom == [node]:
                yield node, name, {**device, "params": own}


# --- all of a pair's devices -----------------------------------------------------------------------


def devices(pair, node):
    """
    A cluster's fence devices, as a node sees them.

    pair
        A pair of a site's model.
    node
        The node's name.

    Returns a mapping by device: ``agent`` and ``params``, with those of its template; ``primitive`` and
    ``template``, as they are declared; ``here``, whether it may run on that node; ``target``, the other
    node's name, or ``None`` when it isn't for that; ``time``, how many milliseconds it has to
    fence; ``short``, whether pillar declares it in short; ``on``, whether fencing shall be on;
    ``allow_unknown``, names of parameters.
    """
    pacemaker = pair["pacemaker"]
    bans = [
        each
        for each in pacemaker["locations"].values()
        if each.get("node") == node and each.get("score") == "-INFINITY"
    ]
    (other,) = (each["name"] for each in pair["nodes"] if each["name"] != node)
    levels = pacemaker["fencing_levels"]
    found = {}
    for name, primitive in pacemaker["primitives"].items():
        base = primitive["agent"].removeprefix("@")
        template = fence_device.template(primitive, pacemaker["templates"])
        agent = template.get("agent", primitive["agent"])
        if fence_agents.can_fence(agent):
            params = {**template.get("params", {}), **primitive.get("params", {})}
            found[name] = {
                "agent": agent,
                "params": params,
                "primitive": _agent_and_params(primitive),
                "template": {base: _agent_and_params(template)} if template else {},
                "here": not any(cib_fencing.is_about(ban, name) for ban in bans),
                "target": other if fence_agents.is_for(params, other) else None,
                "time": fence_agents.time_for(
                    params,
                    pacemaker["properties"],
                    fence_agents.has_others_beside(name, levels),
                ),
                "short": name in pair["fencing"]["devices"],
                "on": cib_values.fences(pacemaker["properties"]),
                "allow_unknown": list(pacemaker.get("allow_unknown") or ()),
            }
    return found


def delays(devices_):
    """
    The parameters that say after what time devices fence: by section of the CIB, in it by name.

    devices_
        See ``devices``.
    """
    found = {}
    for device, each in devices_.items():
        own = {"primitives": {device: each["primitive"]}, "templates": each["template"]}
        for section, declared in own.items():
            for name, one in declared.items():
                params = one.get("params", {})
                said = {key: value for key, value in params.items() if key in fence_device.DELAYS}
                if said:
                    found.setdefault(section, {})[name] = said
    return found


def _agent_and_params(primitive):
    return {key: primitive[key] for key in ("agent", "params") if key in primitive}


def proves_devices(pair):
    """
    Whether a pair's hosts have to see that fence devices work: those of pillar, or where that only turns
    fencing on, those that somebody has put into the cluster.

    pair
        A pair of a site's model.
    """
    turned_on = (
        cib_values.fences(pair["pacemaker"]["properties"]) and not pair["fencing"]["is_manual"]
    )
    return has_devices(pair) or (turned_on and not cmha_fence_doubts.has_watchdog(pair))


def resets_without_quorum(pair: dict) -> bool:
    """Whether SBD resets a host that has lost its quorum, also in maintenance mode."""
    return bool(cmha_fence_doubts.has_watchdog(pair))


def leaves_off(pair):
    """
    The nodes of a pair that somebody has to switch on after a person has had them fenced, as pillar has it.

    pair
        A pair of a site's model.
    """
    found, names = _for_whom(pair).values(), []
    for node in pair["nodes"]:
        own = [each["params"] for each in found if node["name"] in each["nodes"]]
        if own and all(map(fence_agents.leaves_off, own)):
            names.append(node["name"])
    return names


def has_devices(pair):
    """
    Whether a pair's pillar declares any fence device, in short or in Pacemaker's words.

    pair
        A pair of a site's model.
    """
    return bool(devices(pair, pair["nodes"][0]["name"]))


def _to_fields(finding):
    """As plain data, of which ``Finding(**fields)`` has the same line."""
    return {**finding.to_json(), "separator": finding.separator}
