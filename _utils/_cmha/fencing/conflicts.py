"""
What in pillar keeps a fence device from fencing the host that it is for.

Pure functions. What refuses raises a ``SiteError`` for the first thing that is wrong.
Sources: ``pacemaker-fenced(7)``, Pacemaker Explained, "Fencing"; the library of fence-agents.
"""

import functools
import re

from _cmha.fencing import in_cib as cib_fencing
from _cmha.fencing import packages as cmha_fence_packages
from _cmha.fencing import passwords as cmha_fence_passwords
from _cmha.fencing import sbd as cmha_sbd
from _cmha.pacemaker import fence_agents, fence_device
from _cmha.pacemaker import meta_attributes as cib_meta
from _cmha.pacemaker import values as cib_values
from _cmha.util.errors import SiteError, described
from _cmha.util.mappings import mapping

# What inet_aton(3) takes for an address, and people often don't mean so
_NUMBERS = re.compile(r"[0-9]+\.[0-9.]*(/[0-9]+)?")

# Milliseconds that switching a host off and on takes at least, and by which the fencer would give it up
_SHORTEST = 5_000
_LONGEST = 300_000  # by which a device may wait
_LONGEST_LIMIT = 3_600_000
_BY_PRIORITY = "priority-fencing-delay"
_TIMES = re.compile(r"pcmk_(reboot|off)_timeout|(stonith|fencing)-timeout")
_ASKS_THE_NETWORK = "heuristics"  # such an agent switches nothing
# Parameters of fence-agents that have an older name, too. An agent takes the one that it reads last.
# Its metadata tells of others, once it is installed
_OLDER = {"plug": "port", "ip": "ipaddr", "username": "login", "ssh": "secure"}
# Ports of the network by which devices are spoken to
_NETWORK = (22, 23, 80, 161, 443, 623, 6230, 6231, 8006, 8443, 9440)
_IPPORT = "; use ipport for the device's network port"
# By which the levels of the topology say for whom they are
_TARGETS = ("target", "target-pattern", "target-attribute", "target-value")


def params(said, path):
    """
    Refuse names of parameters that are no text: YAML reads ``on`` as true.

    said
        The parameters.
    path
        Called with a parameter's name, or without; where pillar says it.
    """
    for name in said:
        if isinstance(name, int) and not isinstance(name, bool):
            raise SiteError(
                path(),
                f"has the number {name} as a key",
                advice="check for a comma in place of a dot",
            )
        if not isinstance(name, str):
            raise SiteError(
                path(),
                f"has a key that YAML reads as {name!r}",
                advice="write the name in quotes, such as 'on'",
            )
    for name in fence_device.ADDRESSES:
        if "://" in str(said.get(name)):
            raise SiteError(
                path(name),
                "is a URL",
                advice="give only the fence device's host name or IP address",
            )
        if (
            name in said
            and _NUMBERS.fullmatch(str(said[name]))
            and not fence_device.as_ip(said[name])
        ):
            raise SiteError(
                path(name),
                f"is {described(said[name])}, but must be an IP address such as 198.51.100.11; the fence "
                "agent may contact the wrong machine (011, for example, is read as 9)",
            )


def other_than_meant(agent, name, value, path):
    """
    Refuse a value of which YAML makes another one.

    agent
        The device's, as ``fencing`` names it, or a primitive.
    name, value, path
        Of the parameter, and where pillar says it.
    """
    if name in cmha_fence_passwords.said() and not (
        isinstance(value, str) and value and value.isprintable()
    ):
        raise SiteError(
            path,
            "must be one line of text",
            advice="write a password in quotes if it looks like a number (the value isn't shown here)",
        )
    if name in _TEXTS and isinstance(value, (bool, float)):
        raise SiteError(
            path, f"YAML reads this value as {_kind(value)}", advice="write the value in quotes"
        )
    if name in _DIGITS and not isinstance(value, str):
        raise SiteError(
            path,
            "YAML doesn't read this value as text, and may change it (0123 becomes 83)",
            advice="write it in quotes",
        )
    if (
        name in fence_agents.PLUGS
        and fence_agents.switches_an_outlet(fence_agents.in_full(agent))
        and isinstance(value, int)
        and value >= _SIXTY
        and value not in _NETWORK
    ):
        raise SiteError(
            path,
            f"YAML reads this outlet as the number {value} (1:3, for example, becomes 63)",
            advice="write the outlet in quotes",
        )


# Names of people, and of outlets: no is false to YAML, and 1.10 is 1.1
_TEXTS = ("username", "login", "userid", *fence_agents.PLUGS)
# YAML takes 1:3 for a time, and makes 63 of it
_SIXTY = 60
# Texts that may be digits alone, of which YAML makes another number: 0123 is 83 to it, and 0x1234 is 4660
_DIGITS = ("community", "hexadecimal_kg", "kg")


def _kind(value):
    """Without the value, which may be a secret."""
    return str(value).lower() if isinstance(value, bool) else "a number"


def named_otherwise(said, host, names, path):
    """
    Refuse a device that is called as another host: who fences one, switches the other one off.

    said
        The device's parameters.
    host
        The minion id of the host that the device is for.
    names
        By minion id, the names that each host of the site has, in small letters.
    path
        Where pillar says it.
    """
    for kind, called in (("plug", fence_device.plug(said)), ("hostname", said.get("hostname"))):
        hosts = [other for other, own in names.items() if str(called).lower() in own]
        if hosts and host not in hosts:
            raise SiteError(
                path,
                f"the fence device of {host} has the {kind} {called}, which is the name of {hosts[0]}, so "
                "the device would power off the wrong host",
            )


def shared(devices):
    """
    Refuse two hosts with one device for both: who fences one, switches the other one off.

    devices
        A list of tuples: the host, its device's agent, its parameters, and where pillar says them.
    """
    owners = {}
    for host, agent, said, path in devices:
        for which in fence_device.each_switched(agent, said):
            owner = owners.setdefault(which, host)
            if owner != host:
                raise SiteError(
                    path,
                    f"the fence devices of {owner} and {host} both control the same machine ({which[0]})",
                    advice=f"give each host its own address or plug{network_port(said)}",
                )


def network_port(said):
    """A hint, where somebody may have meant the device's port of the network."""
    port = str(said.get("port", ""))
    return _IPPORT if port.isdigit() and int(port) in _NETWORK else ""


def times(pacemaker, at):
    """
    Refuse parameters with which no device can fence as it should: times above all.

    pacemaker
        The pair's ``pacemaker``, in its full form.
    at
        Called with keys below ``pacemaker``; gives the pillar path.
    """
    properties = pacemaker["properties"]
    if cib_values.fences(properties):
        _refuse_odd_limits(properties, lambda name: at("properties", name))
        by_priority = cib_values.duration(str(properties.get(_BY_PRIORITY, "0")))
        _refuse_long_delay(by_priority, at("properties", _BY_PRIORITY))
    for where, agent, said in _devices(pacemaker):
        if _ASKS_THE_NETWORK in agent:
            continue
        path = functools.partial(at, *where, "params")
        _refuse_impossible(agent, at(*where, "agent"))
        cmha_sbd.need_disks(agent, said, path)
        _refuse_two_names(agent, said, path)
        _refuse_switching_questions(said, path)
        _refuse_odd_limits(said, path)
        _refuse_no_delay(said, path(fence_device.DELAY))
        _refuse_misread_map(said, path("pcmk_host_map"))
        longest = cib_values.duration(str(said.get(fence_device.LONGEST_DELAY, "0")))
        _refuse_long_delay(longest, path(fence_device.LONGEST_DELAY))


def misread(declared, at):
    """
    Refuse parameters of fence devices of which YAML has made something else.

    declared
        The pair's ``pacemaker``, as pillar has it.
    at
        See ``times``.
    """
    for where, agent, said in _devices(declared):
        for name, value in said.items():
            other_than_meant(agent, name, value, at(*where, "params", name))


def _devices(pacemaker):
    """Fence devices and their templates: keys below ``pacemaker``, the agent, and their own parameters."""
    for section in ("primitives", "templates"):
        for name, each in mapping(pacemaker.get(section)).items():
            template = fence_device.template(each, pacemaker.get("templates"))
            agent = str((template or mapping(each)).get("agent"))
            if fence_agents.is_one(agent):
                yield (section, name), agent, mapping(each.get("params"))


def _refuse_impossible(agent, path):
    if not fence_agents.is_possible(agent):
        advice = cmha_fence_packages.suggest_spelling(agent)
        raise SiteError(path, f"there is no fence agent {described(agent)}", advice=advice)


def _refuse_two_names(agent, said, path):
    if not cmha_fence_packages.knows(agent):
        return
    for name, older in _OLDER.items():
        if {name, older} <= set(said) and str(said[name]) != str(said[older]):
            hint = _IPPORT if name == "plug" else ""
            raise SiteError(
                path(older),
                f"is an older name for {name}, which is set to another value, and the fence agent may use "
                "either value",
                advice=f"remove {older}{hint}",
            )


def _refuse_switching_questions(said, path):
    for name in ("pcmk_monitor_action", "pcmk_status_action", "pcmk_list_action"):
        if str(said.get(name)).lower() in ("on", "off", "reboot"):
            raise SiteError(
                path(name),
                f"is {said[name]}, so each routine check of the fence device would switch the power of a "
                "host",
                advice="remove this parameter",
            )


def _refuse_odd_limits(values, path):
    for name, value in values.items():
        said = cib_values.duration(str(value))
        if not _TIMES.fullmatch(name) or not isinstance(said, int):
            continue
        if said < _SHORTEST:
            raise SiteError(
                path(name),
                f"is {said / 1000:g} s, which is too short for any device to fence a host",
                advice=f"set at least {_SHORTEST // 1000}s, or remove this timeout",
            )
        if said > _LONGEST_LIMIT:
            raise SiteError(
                path(name),
                f"is {said // 1000} s, so a fence device that doesn't answer would delay a failover for "
                "that long (a number without a unit is seconds)",
                advice="set 120s",
            )


def _refuse_misread_map(said, path):
    wrong = fence_agents.misread_in_map(said)
    if wrong:
        raise SiteError(
            path,
            f"Pacemaker would misread {described(wrong)}",
            advice="write NAME:PLUG for each host, without spaces, as in cms1:3;cms2:4, and put a "
            "backslash before a colon within a plug",
        )


def _refuse_no_delay(said, path):
    base = str(said.get(fence_device.DELAY, "0"))
    values = [value for _, value in fence_device.delays(base)] if ":" in base else [base]
    for value in filter(str.strip, values):
        meant = cib_values.duration(value)
        if not isinstance(meant, int):
            raise SiteError(path, f"is {described(value)}, but must be a duration such as 5s")
        _refuse_long_delay(meant, path)


def _refuse_long_delay(delay_, path):
    if isinstance(delay_, int) and delay_ > _LONGEST:
        raise SiteError(
            path,
            f"is {delay_ // 1000} s, so fencing and failover may be delayed for that long (a number "
            "without a unit is seconds)",
            advice="set 5s",
        )


def unused(pair, devices, at):
    """
    Refuse what keeps all devices of a node from fencing it, where fencing is on.

    pair
        A pair of a site's model.
    devices
        By device, what ``cmha_fencing.devices`` says of it; ``nodes``: the names of those it is for; ``own``:
        the node for which pillar declares it in short, or ``None``.
    at
        See ``times``.
    """
    pacemaker = pair["pacemaker"]
    properties = pacemaker["properties"]
    if not cib_values.fences(properties):
        return
    if not cib_values.is_true(properties.get("startup-fencing", "true")):
        raise SiteError(
            at("properties", "startup-fencing"),
            f"is false, so at startup the cluster wouldn't fence a missing host, and {pair['service']} may "
            "run on both hosts",
            advice="remove this property",
        )
    if not devices:
        return
    names = [node["name"] for node in pair["nodes"]]
    for name, device in devices.items():
        _refuse_for_others(name, device, names, pacemaker, at)
    for faults in unable(pair, devices, at).values():
        if faults and all(faults.values()):
            raise next(iter(faults.values()))
    _refuse_levels(pacemaker, devices, names, at)


def unable(pair, devices, at):
    """
    Why devices can't fence whom they are for: by node, by device a ``SiteError``, or ``None``.

    pair, devices, at
        See ``unused``.
    """
    names = [node["name"] for node in pair["nodes"]]
    return {
        node: {
            name: _fault(pair["pacemaker"], name, node, names, at)
            for name, device in devices.items()
            if node in device["nodes"]
        }
        for node in names
    }


def _refuse_for_others(name, device, names, pacemaker, at):
    where = at("primitives", name, "params")
    if not device["nodes"] and not _has_remote_nodes(pacemaker):
        said = device["params"].get("pcmk_host_list") or device["params"].get("pcmk_host_map")
        if not said:
            raise SiteError(
                where,
                "has pcmk_host_check: static-list but no pcmk_host_list, so this device fences no node",
                advice="add pcmk_host_list",
            )
        raise SiteError(
            where,
            f"this device is set to fence {described(said)}, but the pair's nodes are {' and '.join(names)}",
            advice="use their names in pcmk_host_list or pcmk_host_map",
        )
    if device["own"] and device["own"] not in device["nodes"]:
        raise SiteError(
            where,
            f"{name} is the fence device of {device['own']}, but these parameters exclude {device['own']}",
            advice="remove pcmk_host_list and pcmk_host_map here",
        )


def _has_remote_nodes(pacemaker):
    return bool(pacemaker.get("bundles")) or any(
        str(each.get("agent", "")).endswith(":remote") or "remote-node" in mapping(each.get("meta"))
        for section in ("primitives", "templates")
        for each in map(mapping, pacemaker[section].values())
    )


def _fault(pacemaker, name, node, names, at):
    """Why nobody can fence a node with a device, or ``None``."""
    keys = cib_meta.stopped_at(pacemaker, name)
    if keys:
        return SiteError(
            at(*keys),
            f"is Stopped, so Pacemaker can't fence {node} with {name}",
            advice="remove this setting",
        )
    others = [each for each in names if each != node]
    bans = [_ban(pacemaker, name, each) for each in others]
    if all(bans):
        return SiteError(
            at("locations", bans[0]),
            f"this constraint bans {name} from {' and '.join(others)}, which needs that device to fence "
            f"{node}",
            advice="remove the constraint",
        )
    if not _is_invited(pacemaker, name, others):
        return SiteError(
            at("properties", "symmetric-cluster"),
            "is false, so a resource runs only where a location constraint allows it, and "
            f"{' or '.join(others)} can't use {name} to fence {node}",
            advice=f"add a location constraint for {name} on {' or '.join(others)}",
        )
    return None


def _ban(pacemaker, resource, node):
    """The location by which a resource may not run on a node, if there is one."""
    return next(
        (
            name
            for name, each in pacemaker["locations"].items()
            if cib_fencing.is_about(each, resource)
            and each.get("node") == node
            and re.fullmatch(r"-INFINITY|-\d{7,}", str(each.get("score")))
        ),
        None,
    )


def _is_invited(pacemaker, resource, nodes):
    """Whether a resource may run on one of the nodes as far as locations invite it: where nothing runs that
    isn't invited, what stands for it, a pattern, a set or a rule may invite it, too."""
    if cib_values.is_true(pacemaker["properties"].get("symmetric-cluster", "true")):
        return True
    of_others = set(pacemaker["primitives"]) - {resource}
    return any(
        each.get("rsc") not in of_others
        and each.get("node") in (None, *nodes)
        and not str(each.get("score", "")).startswith("-")
        for each in pacemaker["locations"].values()
    )


def _refuse_levels(pacemaker, devices, names, at):
    by_place = {}
    for name, level in pacemaker["fencing_levels"].items():
        place = tuple(str(level.get(key)).lower() for key in (*_TARGETS, "index"))
        first = by_place.setdefault(place, name)
        if first != name:
            raise SiteError(
                at("fencing_levels", name, "index"),
                f"the level {first} has the same target and index, so Pacemaker would drop one of the two "
                "levels or merge them",
                advice="use another index for a fallback, or, if all devices are needed, one level with "
                f"devices: {pacemaker['fencing_levels'][first]['devices']},{level['devices']}",
            )
        target = next(
            (each for each in names if each.lower() == str(level.get("target")).lower()), None
        )
        if level.get("target") and not target and not _has_remote_nodes(pacemaker):
            raise SiteError(
                at("fencing_levels", name, "target"),
                f"{described(level['target'])} isn't a node of this pair",
                advice=f"use {' or '.join(names)}",
            )
        for each in fence_agents.of_level(level):
            if target and each in devices and target not in devices[each]["nodes"]:
                whom = " and ".join(devices[each]["nodes"]) or "other nodes"
                raise SiteError(
                    at("fencing_levels", name),
                    f"this level is for {target}, but its device {each} fences only {whom}",
                    advice=f"name a device that fences {target}",
                )
