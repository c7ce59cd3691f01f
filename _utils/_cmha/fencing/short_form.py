"""
Fence devices that pillar declares in short: one for each node, in Pacemaker's words.

Pure functions. Sources: ``pacemaker-fenced(7)``, Pacemaker Explained, "Fencing"; the library of fence-agents.
"""

from _cmha.corosync import quorum_device
from _cmha.fencing import conflicts as cmha_fence_refusals
from _cmha.fencing import ipmitool
from _cmha.fencing import passwords as cmha_fence_passwords
from _cmha.pacemaker import fence_agents, fence_device
from _cmha.pacemaker import values as cib_values
from _cmha.util.errors import SiteError, suggest
from _cmha.util.mappings import mapping

# A device that failed is stopped. So it is watched again by itself, when its BMC answers again
_META = {"failure-timeout": "15min"}
# A BMC may take its time: Pacemaker's own 20 s are too few for some
_OPERATIONS = {"start": {"timeout": "60s"}, "monitor": {"interval": "60s", "timeout": "60s"}}
# What tells Pacemaker whom a device fences: in the short form that is said by where a parameter stands
_WHOM = ("pcmk_host_list", "pcmk_host_map", "pcmk_host_check")
_OF_A_PAIR = "cmha:pairs:"


def layer(settings, nodes, foreign, path):
    """
    What a pair has by default since pillar declares a fence device for each of its nodes.

    settings
        Those of the pair, with ``fencing``.
    nodes
        The pair's nodes, by ascending nodeid.
    foreign
        Minion ids of the site's other pairs: a site may list the nodes of all of them.
    path
        Called with keys below ``fencing``: where pillar says it.

    Returns a layer of settings, without the devices' passwords where their agent can read one from a program;
    it is empty when no device is declared. Raises SiteError.
    """
    fencing = settings["fencing"]
    if not {"agent", "params", "nodes"} & set(fencing):
        return {}
    if "agent" not in fencing:
        raise SiteError(
            path("agent"), "is missing", advice="set it to a fence agent, for example fence_ipmilan"
        )
    if "nodes" not in fencing:
        # where another agent is named, an outer layer's nodes don't count
        raise SiteError(
            f"{path('agent').rpartition(':')[0]}:nodes",
            "is missing",
            advice=f"list each node's fence device, for example {{{nodes[0]['id']}: {{ip: 198.51.100.11}}, "
            "…}",
        )
    devices = _each_with_its_params(fencing, nodes, foreign, path)
    agent = fencing["agent"]
    _refuse_alike(fence_agents.in_full(agent), devices, path)
    named = {cmha_fence_passwords.device_of(node): node for node in devices}
    in_full = mapping(mapping(settings.get("pacemaker")).get("primitives"))
    said = [mapping(mapping(in_full.get(name)).get("params")) for name in named]
    if not any(
        key in params for params in (*devices.values(), *said) for key in fence_device.DELAYS
    ):
        _delay_one(devices, "0s" if quorum_device.decides(settings) else fence_agents.delay(agent))
    return {
        "pacemaker": {
            "primitives": {
                name: {
                    "agent": fence_agents.in_full(agent),
                    "params": {
                        "pcmk_host_list": node,
                        **_host_argument(devices[node]),
                        **_own_timeouts(fence_agents.in_full(agent), devices[node]),
                        **cmha_fence_passwords.without(name, agent, devices[node]),
                    },
                    "meta": dict(_META),
                    "operations": {name: dict(each) for name, each in _OPERATIONS.items()},
                }
                for name, node in named.items()
            },
            # who is cut off can't be asked to fence itself
            "locations": {
                f"{name}-elsewhere": {"rsc": name, "node": node, "score": "-INFINITY"}
                for name, node in named.items()
            },
        }
    }


def names(fencing, nodes):
    """
    The devices that pillar declares in short.

    fencing, nodes
        See ``layer``.
    """
    return (
        [cmha_fence_passwords.device_of(node["name"]) for node in nodes]
        if "nodes" in fencing
        else []
    )


def _each_with_its_params(fencing, nodes, foreign, path):
    """The parameters of each node's device, by the node's name."""
    ids, own = [node["id"] for node in nodes], fencing["nodes"]
    for each in own:
        place = path("nodes", each)
        if each not in ids and each in foreign and place.startswith(_OF_A_PAIR):
            raise SiteError(
                place,
                "is a node of another pair",
                advice="declare its fence device under that pair, or move the whole fencing section "
                "directly under cmha",
            )
        if each not in (*ids, *foreign):
            meant = [node["id"] for node in nodes if node["name"] == each]
            if meant:
                raise SiteError(
                    place, "is a node name", advice=f"use the minion id {meant[0]} instead"
                )
            raise SiteError(
                place, "isn't a node of this site", advice=suggest(each, [*ids, *foreign])
            )
    for each in ids:
        if each not in own:
            raise SiteError(
                path("nodes", each),
                "is missing, but each node of a pair needs a fence device",
                advice="if only one pair has fence devices, move the fencing section under that pair",
            )
    common = fencing.get("params", {})
    agent = fencing["agent"]
    _check(agent, common, lambda *name: path("params", *name))
    found = {}
    for node in nodes:
        _check(agent, own[node["id"]], lambda *name, each=node["id"]: path("nodes", each, *name))
        params = {**common, **own[node["id"]]}
        twice = cmha_fence_passwords.named_twice(params)
        if twice:
            raise SiteError(
                path("nodes", node["id"]),
                f"has {' and '.join(twice)}, each of which sets the password of the fence device",
                advice="remove all but one",
            )
        found[node["name"]] = params
    return found


def _check(agent, params, path):
    """``path``: called with a parameter's name, or without; where pillar says it."""
    cmha_fence_refusals.params(params, path)
    secret = {*cmha_fence_passwords.said(), *cmha_fence_passwords.reading()}
    for name, value in params.items():
        if cib_values.is_nearly_secret(name) or _is_meant_for_password(name):
            raise SiteError(path(name), "unknown parameter", advice="did you mean password?")
        cmha_fence_refusals.other_than_meant(agent, name, value, path(name))
        # agents read both spellings
        if name not in secret and name.replace("-", "_") in secret:
            raise SiteError(path(name), f"must be spelled {name.replace('-', '_')}")
    for name in cmha_fence_passwords.said():
        if name not in params:
            continue
        own_word = cmha_fence_passwords.called(agent, name)
        if own_word != name:
            raise SiteError(
                path(name), f"{agent} calls this parameter {own_word}", advice="use that name"
            )
        if params[name] == cib_values.MASK:
            raise SiteError(
                path(name),
                "is the mask that cmha prints in place of a password",
                advice="set the real password",
            )
    for name in cmha_fence_passwords.reading():
        if cmha_fence_passwords.is_there(params.get(name, "")):
            place = cmha_fence_passwords.place()
            raise SiteError(
                path(name),
                f"is in {place}, where cmha deletes files that it didn't create",
                advice="use another directory",
            )
    for name in _WHOM:
        if name in params:
            raise SiteError(
                path(name),
                "can't be set under fencing, because each device there fences only the node that it is "
                "listed for",
                advice="remove this parameter",
            )


def _is_meant_for_password(name):
    """What no agent knows would go into the CIB, and what Salt returns, with the password."""
    word = name.lower().replace("-", "").replace("_", "")
    return name not in ("password", "passwd") and word in _WORDS_FOR_IT


_WORDS_FOR_IT = ("password", "passwd", "pwd", "pass", "passphrase", "secret")


def _refuse_alike(agent, devices, path):
    own = [
        {name: str(value) for name, value in fence_agents.own_params(params).items()}
        for params in devices.values()
    ]
    is_told = fence_agents.goes_by_name(agent) and not fence_device.plug(own[0])
    if own[0] == own[1] and not is_told:
        raise SiteError(
            path("nodes"),
            f"the fence devices of {' and '.join(devices)} have the same parameters, so both would control "
            "the same machine",
            advice="give each host its own address or plug",
        )
    cmha_fence_refusals.shared(
        [(node, agent, params, path("nodes")) for node, params in devices.items()]
    )


def _delay_one(devices, delay):
    """Sees to it that both nodes don't fence each other at the same time: a cut network lets both try, and
    nobody would be left. The first node is fenced with a delay, it is the one that survives. What pillar says
    of delays itself is judged with the rest of the pair (``doubts``)."""
    next(iter(devices.values()))[fence_device.DELAY] = delay


def _host_argument(params):
    """By which parameter an agent is told whom to fence. Where it knows two names for that, Pacemaker takes
    the other one for its own, and sends the node's name beside what stands here."""
    said = [name for name in fence_agents.PLUGS if name in params]
    if "pcmk_host_argument" in params or len(said) != 1:
        return {}
    return {"pcmk_host_argument": said[0]}


def _own_timeouts(agent: str, params: dict) -> dict:
    """Under Pacemaker an agent waits without end for the host to power on again, which one with a hardware
    fault never does. Its fencing would time out although it is off. Agents of other kinds keep that default,
    since their own limits for a login are too short."""
    asks_bmc = ipmitool.is_called_by(agent) or agent == "stonith:fence_redfish"
    is_said = "disable_timeout" in (name.replace("-", "_") for name in params)
    return {"disable_timeout": "false"} if asks_bmc and not is_said else {}
