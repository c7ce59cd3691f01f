"""
What a fence device switches off, and when: its machine or outlet, and its delays.

Pure functions, on the parameters of a device as pillar has them. Sources: ``pacemaker-fenced(7)``; the
library of fence-agents.
"""

import ipaddress
import re
from collections import namedtuple

from _cmha.pacemaker import fence_agents
from _cmha.pacemaker import values as cib_values
from _cmha.util.mappings import mapping

# By which parameters a device waits, and where it is
DELAY, LONGEST_DELAY = "pcmk_delay_base", "pcmk_delay_max"
# The agent waits, and not Pacemaker
OWN_DELAY = "delay"
DELAYS = (DELAY, LONGEST_DELAY, OWN_DELAY)
# Agents that speak to one machine's own management processor: its address says which machine
_PROCESSORS = re.compile(
    r"(stonith:)?(fence_(ipmilan|ipmilanplus|idrac|drac5?|ilo[2345]?|ilo[345]?_ssh|ilo_mp|imm|redfish|amt|"
    r"amt_ws|rsa|rsb)|external/(ipmi|drac5|riloe))"
)
# Of these one may be a chassis', with a plug for each machine
_OF_A_CHASSIS = re.compile(r"(stonith:)?fence_drac5?")
ADDRESSES = ("ip", "ipaddr", "ilo_hostname")
_PLUGS = ("plug", "port")
_WHICH = {"ipport": "623", "target": "", "systems_uri": "", "module_name": ""}
# What says where a plug is, of which there may be others of its name
_WHERE = (
    "region", "zone", "project", "resourceGroup", "subscriptionId", "switch", "datacenter", "managed",
    "suborg", "session_url",
)  # fmt: skip
# Clouds where a plug is the only one of its name, if these say where it is
_PLUGS_OF_THE_WORLD = {
    "stonith:fence_aws": (),
    "stonith:fence_azure_arm": ("resourceGroup", "subscriptionId"),
    "stonith:fence_gce": ("zone", "project"),
}
_BY_ITSELF = "AUTO"  # the device says its plugs itself

# What a device switches off. ``machine`` is a plug, or the address of a management processor; ``kind`` and
# ``where`` tell it from others that are called so; ``name`` is for messages.
Target = namedtuple("Target", "name machine kind where")


def template(primitive, templates):
    """
    The template of a primitive; an empty mapping where it has none.

    primitive, templates
        As pillar has them; they may not be checked yet.
    """
    agent = str(mapping(primitive).get("agent"))
    found = mapping(templates).get(agent[1:]) if agent.startswith("@") else None
    return {"agent": found} if isinstance(found, str) else mapping(found)


def processor(agent, said):
    """
    The management processor that a device speaks to: what can be compared, its address first; ``None`` where
    there is none.

    agent
        As in a primitive.
    said
        The device's parameters.
    """
    address = _address(said)
    if address is None or not _PROCESSORS.fullmatch(agent):
        return None
    more = [str(said.get(name, default)) for name, default in _WHICH.items()]
    if _OF_A_CHASSIS.fullmatch(agent):
        more.append(str(plug(said)))
    text = str(address).strip().rstrip(".").lower()
    return (str(as_ip(text) or text), *more)


def as_ip(said):
    """
    An IP address, by which it can be compared: of IPv6 one has several spellings. ``None`` of another text.

    said
        What pillar has.
    """
    try:
        return ipaddress.ip_address(str(said).strip("[]"))
    except ValueError:
        return None


def _address(said):
    return next((said[name] for name in ADDRESSES if name in said), None)


def switched(agent, said):
    """
    What a device switches off, a ``Target``; ``None`` where nobody knows.

    agent, said
        See ``processor``.
    """
    outlet = plug(said)
    if _PROCESSORS.fullmatch(agent) or not outlet:
        found = processor(agent, said)
        return found and Target(found[0], found[0], None, found[1:])
    kind = "an outlet" if fence_agents.switches_an_outlet(agent) else agent
    where = (str(said.get(name)) for name in _WHERE)
    return Target(f"plug {outlet}", outlet, kind, (str(_address(said)), *where))


def each_switched(agent, said):
    """
    As ``switched``, each outlet by itself: a host with two power supplies has two.

    agent, said
        See ``processor``.

    Returns a list.
    """
    which = switched(agent, said)
    if which is None:
        return []
    if not fence_agents.switches_an_outlet(agent):
        return [which]
    outlets = re.findall(r"[^\s,]+", which.machine)
    return [which._replace(name=f"plug {outlet}", machine=outlet) for outlet in outlets]


def switched_anywhere(agent, said):
    """
    As ``switched``, where that can be compared with another site's: the plugs of two machines may have the
    same names.

    agent, said
        See ``processor``.
    """
    is_known = _address(said) is not None or all(
        map(said.get, _PLUGS_OF_THE_WORLD.get(agent, ("",)))
    )
    return switched(agent, said) if is_known else None


def plug(said):
    """
    The virtual machine, or the outlet, that a device switches off; ``None`` where its address says which.

    said
        The device's parameters.
    """
    return next((str(said[name]) for name in _PLUGS if said.get(name)), None)


def unlisted(agent, said, node):
    """
    The ``hostlist`` of a device of cluster-glue that hasn't the name by which it is told whom to fence;
    ``None`` where it has, or there is none.

    agent, said
        See ``processor``.
    node
        The node's name.
    """
    listed = said.get("hostlist")
    if not listed or str(listed).upper() == _BY_ITSELF or not fence_agents.plugin(agent):
        return None
    names = {each.partition(":")[0].lower() for each in re.split(r"[,\s]+", str(listed))}
    told = fence_agents.host_map(said).get(node.lower(), node)
    return None if told.lower() in names else str(listed)


def delay(said, node):
    """
    By how many milliseconds a node is fenced later, as far as pillar says.

    said
        The device's parameters.
    node
        The node's name.
    """
    own = delays_of_nodes(said)  # from Pacemaker 2.1.2 on
    if own:
        of_nodes = {each.lower(): value for each, value in reversed(own)}
        return cib_values.duration(of_nodes.get(node.lower(), "0"))
    return cib_values.duration(str(said.get(DELAY, "0")))


def span(said, node):
    """
    The least and the most milliseconds by which a node is fenced later, as far as pillar says.

    said, node
        See ``delay``.
    """
    base, most = delay(said, node), cib_values.duration(str(said.get(LONGEST_DELAY, "0")))
    least = base if isinstance(base, int) else 0
    most = most if isinstance(most, int) and most else least
    return min(least, most), most


def delays_of_nodes(said):
    """
    See ``delays``; nothing where all nodes have the same.

    said
        The device's parameters.
    """
    base = str(said.get(DELAY, "0"))
    return list(delays(base)) if ":" in base else []


def delays(base):
    """
    What stands for each node, as Pacemaker reads it: pairs of its name and a duration.

    base
        As ``cms1:5s;cms2:0s``.
    """
    for each in re.split(r"[; \t]+", base.strip()):
        node, _, value = each.partition(":")
        yield node, value


def known_delays(agent, said):
    """
    Those of a device's delays that an agent knows: one of cluster-glue has none of its own.

    agent
        As in a primitive.
    said
        The delays, by the name of their parameter.
    """
    if not fence_agents.plugin(agent):
        return said
    return {name: value for name, value in said.items() if name != OWN_DELAY}
