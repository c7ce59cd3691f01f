"""
Fence agents: which are called by their name, what they read, and what they say.

Pure functions. Sources: ``pacemaker-fenced(7)``; the library of fence-agents; ``fence_legacy(8)``.
"""

import re

from _cmha.pacemaker import values as cib_values

# How the name of a fence agent begins in a primitive
_STONITH = "stonith:"

# What tells an agent whom to fence, in the order in which Pacemaker before 3.0.1 looks for it
PLUGS = ("port", "plug")
# What says how long a device may take to fence, in place of the cluster's time, and that, in milliseconds
TIMES = ("pcmk_reboot_timeout", "pcmk_off_timeout")
_USUAL = 60_000
_OFF = ("off", "poweroff")
# What stands in the CIB for a secret that Pacemaker keeps (crm resource secret)
KEPT_BY_PACEMAKER = "lrm://"
# By which agents of cluster-glue are told whom they are for; this means that they find out themselves
_LISTS, _BY_ITSELF = ("hostname", "hostlist"), "AUTO"
_DYNAMIC = "dynamic"  # a plug that is the node's after all
_OWN = "fence_watchdog"  # Pacemaker's
MANUAL = "stonith:fence_cmha_manual"  # see fencing/manual.py
# Where Pacemaker looks for agents; and its program there for those of cluster-glue
DIRECTORY, CALLS_PLUGINS = "/usr/sbin", "fence_legacy"
# How the name of a wrapper begins, see fencing/secret_files.py; and what stands for a plugin's slash in it
WRAPS, _SLASH = "fence_cmha-", "--"
# For each password of a device, the parameters by which its agent can get it
_WAYS_TO_A_PASSWORD = (
    ("password", "passwd", "password_script", "passwd_script", "ipmitool_path"),
    ("snmp_priv_passwd", "snmp_priv_passwd_script"),
)


# What ends no host: it cuts a disk or a network off, asks the host itself or a person, or does nothing
_ENDS_NOBODY = re.compile(
    r"stonith:(null|ssh|external/ssh|suicide|meatware|fence_(dummy|scsi|mpath|brocade|sanbox2|cisco_mds|ifmib|"
    r"crosslink|compute|evacuate|ack_manual))"
)
# What switches an outlet: a host with two power supplies runs on when one of them is off
_OUTLETS = re.compile(
    r"stonith:(fence_(apc|apc_snmp|cyberpower_ssh|eaton_snmp|eaton_ssh|emerson|eps|netio|raritan|raritan_px3|"
    r"tripplite_snmp|wti|ipdu|cdu|epsr2|lindypdu|powerman|shelly_gen2)|apcmaster|apcmastersnmp|baytech|nw_rpc100s|rps10|wti_mpc|wti_nps|"
    r"external/(rackpdu|ippower9258))"
)
# Whose plugs have names, which may be those of the nodes: Pacemaker says them, where nothing else does
_GOES_BY_NAME = re.compile(
    r"(stonith:)?(fence_(azure_arm|gce|hetzner_cloud|kubevirt|lpar|nutanix_ahv|openstack|ovh|pve|rhevm|sbd|vbox|"
    r"virsh|virt|vmware(_rest|_soap)?|xvm)|"
    r"external/(libvirt|sbd|vcenter))"
)
# Clouds and hypervisors whose plugs aren't called as nodes
_NUMBERED = re.compile(
    r"(stonith:)?(fence_(aliyun|aws|docker|ibm_powervs|ibm_vpc|ibmz|ldom|ovm|vmware_vcloud|xenapi|zvm|zvmip)|"
    r"external/ec2)"
)
# For how long who is to survive has to be fenced later, until the other host has no power: a BMC is asked for
# the state and then told to switch, and a hypervisor or cloud takes its time after that
_LATER, _LATER_IF_VIRTUAL = "4s", "15s"
# What only makes a level of the topology quicker, or keeps from it. The second one asks the network, and says
# of a host that runs that it was fenced
_ONLY_HELPS = re.compile(r"stonith:(fence_(kdump|heuristics_ping)|external/kdumpcheck)")
_ASKS_THE_NETWORK = "stonith:fence_heuristics_ping"
# Those of cluster-glue
_SCRIPTS = re.compile(r"external/[\w.-]+", re.ASCII)
_COMPILED = re.compile(
    r"apcmaster|apcmastersnmp|apcsmart|baytech|bladehpi|cyclades|drac3|ibmhmc|ipmilan|meatware|null|nw_rpc100s|"
    r"rcd_serial|rhcs/.+|riloe|rps10|ssh|suicide|vacm|wti_mpc|wti_nps"
)


def is_possible(agent):
    """
    Whether there may be an agent of that name. Pacemaker takes a device with any other one, and never fences
    by it.

    agent
        As in a primitive.
    """
    return bool(program(agent) or plugin(agent) or agent.removeprefix(_STONITH) == _OWN)


def can_fence(agent: "str | None") -> bool:
    """Whether an agent is a fence device's, and not that of manual fencing."""
    return bool(is_one(agent)) and agent != MANUAL


def is_one(agent):
    """
    Whether an agent is one that fences, or helps with it.

    agent
        As in a primitive, or ``None``.
    """
    return str(agent).startswith(_STONITH)


def in_full(agent):
    """
    An agent as a primitive names it.

    agent
        As ``fencing`` does, or a primitive.
    """
    return f"{_STONITH}{agent.removeprefix(_STONITH)}"


def of_one_agent(outer, nearer):
    """
    What an outer layer of pillar says in its ``fencing``, as far as it counts beside a nearer layer. Where
    that names another agent, parameters are left out: they are the first agent's own. So is ``sbd`` where the
    nearer layer has its own, which may be one without a disk.

    outer, nearer
        Mappings, as ``fencing`` of a site, and of a pair.
    """
    if "sbd" in nearer:
        outer = {key: value for key, value in outer.items() if key != "sbd"}
    agents = [str(each.get("agent", "")).removeprefix(_STONITH) for each in (outer, nearer)]
    if not all(agents) or agents[0] == agents[1]:
        return outer
    return {key: value for key, value in outer.items() if key not in ("params", "nodes")}


def switches_nobody_off(agent):
    """
    Whether a host that was fenced by this agent runs on, so that a cut network gives two active servers.

    agent
        As in a primitive.
    """
    return _ENDS_NOBODY.fullmatch(agent) is not None


def goes_by_name(agent):
    """
    Whether an agent can be told by the node's name alone whom to fence.

    agent
        As in a primitive, or as ``fencing`` names it.
    """
    return _GOES_BY_NAME.fullmatch(agent) is not None


def delay(agent):
    """
    By how much later one of two hosts has to be fenced, so that a cut network doesn't end both: a duration.

    agent
        As in a primitive, or as ``fencing`` names it.
    """
    is_virtual = goes_by_name(agent) or _NUMBERED.fullmatch(agent)
    return _LATER_IF_VIRTUAL if is_virtual else _LATER


def switches_an_outlet(agent):
    """
    Whether an agent switches an outlet, and not a host.

    agent
        As in a primitive.
    """
    return _OUTLETS.fullmatch(agent) is not None


def is_for(params, node):
    """
    Whether a device can fence a node, as far as its parameters say.

    params
        The device's parameters.
    node
        The node's name.
    """
    # by other ways than a list Pacemaker, or the agent, finds out
    check = params.get("pcmk_host_check")
    if check not in (None, "static-list"):
        return True
    named = nodes(params) or _own_list(params)
    return node.lower() in named if named else check is None


def nodes(params):
    """
    The names of nodes, in small letters, that a device says to Pacemaker it is for.

    params
        The device's parameters.
    """
    said = re.split(r"[,;\s]+", str(params.get("pcmk_host_list", "")))
    return {each.lower() for each in (*filter(None, said), *host_map(params))}


def _own_list(params):
    """The hosts that a device of cluster-glue says it is for, when Pacemaker asks it."""
    said = next((str(params[name]) for name in _LISTS if params.get(name)), "")
    if said.upper() == _BY_ITSELF:
        return set()
    return {each.partition(":")[0].lower() for each in re.split(r"[,;\s]+", said) if each}


def only_helps(agent):
    """
    Whether an agent is of use beside another one alone.

    agent
        As in a primitive.
    """
    return _ONLY_HELPS.fullmatch(agent) is not None


def asks_the_network(agent):
    """
    Whether an agent fences nobody, and only says whether others in its level may.

    agent
        As in a primitive.
    """
    return agent == _ASKS_THE_NETWORK


def program(agent):
    """
    The program of a fence agent, or ``None`` where it isn't called by its name, as Pacemaker's own watchdog.

    agent
        As in a primitive.
    """
    name = agent.removeprefix(_STONITH)
    return name if re.fullmatch(r"fence_(?!watchdog$)[\w.-]+", name, re.ASCII) else None


def plugin(agent):
    """
    The name of an agent of cluster-glue, or ``None``: Pacemaker calls it by ``fence_legacy``.

    agent
        As in a primitive.
    """
    name = agent.removeprefix(_STONITH)
    return name if _SCRIPTS.fullmatch(name) or _COMPILED.fullmatch(name) else None


def wrapper(agent: str) -> "str | None":
    """The name of an agent's wrapper. An agent that isn't a fence agent's program or plugin has none."""
    name = is_one(agent) and (program(agent) or plugin(agent))
    return f"{WRAPS}{name.replace('/', _SLASH)}" if name else None


def unwrapped(name: str) -> str:
    """The agent's own name, for that of a wrapper. Any other name stays."""
    if not name.startswith(WRAPS):
        return name
    own = name.removeprefix(WRAPS)
    return own if program(own) else own.replace(_SLASH, "/", 1)


def question_to_plugin(agent, params):
    """
    What ``fence_legacy`` reads when a device of cluster-glue is asked whether it works. Of the node itself it
    says nothing.

    agent
        As in a primitive.
    params
        The device's parameters.
    """
    return _lines({"plugin": plugin(agent), **own_params(params), "action": "monitor"})


def question(params, target, known, actions=(), takes="port"):
    """
    What a fence agent reads when it is asked whether a node is on: as Pacemaker asks, whose own parameters
    aren't the agent's. A few agents can only be asked whether they work.

    params
        The device's parameters.
    target
        The node's name.
    known
        Names of the parameters that the agent knows.
    actions
        Names of its actions, where it says them.
    takes
        See ``plugs_twice``.
    """
    own = own_params(params)
    preferred = next((name for name in (takes, *PLUGS) if name in known), None)
    plug = params.get("pcmk_host_argument") or preferred
    if plug and plug != "none" and not plugs_said(own):
        own[plug] = host_map(params).get(target.lower(), target)
    only_monitors = "monitor" in actions and "status" not in actions
    return _lines({**own, "action": "monitor" if only_monitors else "status"})


def own_params(params):
    """
    The parameters of a device that are its agent's, and not Pacemaker's.

    params
        All of them.
    """
    return {name: value for name, value in params.items() if not name.startswith("pcmk_")}


def _lines(params):
    return "".join(f"{name}={value}\n" for name, value in params.items())


def plugs_twice(params, known, takes):
    """
    Which parameter Pacemaker would send beside the one that is declared, so that nobody knows which of both
    counts; ``None`` where that isn't so.

    params
        The device's parameters.
    known
        Names of the parameters that the agent knows.
    takes
        ``port`` or ``plug``, which the installed Pacemaker takes when the agent knows both.
    """
    said = plugs_said(params)
    if "pcmk_host_argument" in params or not said or not set(PLUGS) <= set(known):
        return None
    return None if takes in said else takes


def plugs_said(params):
    """
    Names of the parameters by which a device is told what to switch, and not by the node's name.

    params
        The device's parameters.
    """
    return [name for name in PLUGS if str(params.get(name, _DYNAMIC)).lower() != _DYNAMIC]


# fence-agents end many failures with this line, also that a device is away
_USAGE_HINT = "Please use '-h' for usage"
# Its address differs in each call, and one fault would look like many
_PYTHON_OBJECT = re.compile(r"<[\w.]+ object at 0x[0-9a-f]+>[:,] ")
_LOGIN_IN_URL = re.compile(r"(?<=://)[^/\s]+(?=@)")


def answer(said, params, secrets=()):
    """
    What of an agent's output says why it failed: its last error, or else its last line; without the
    time, and without secrets.

    said
        What it printed on standard error, or else on standard output.
    params
        The device's parameters.
    secrets
        More text that isn't shown.
    """
    lines = [line.strip() for line in said.splitlines() if line.strip()]
    lines = [line for line in lines if not line.endswith(_USAGE_HINT)]
    errors = [error for line in lines if (error := line.partition("ERROR: ")[2])]
    last = (errors or lines or ["the command printed no message"])[-1]
    secret = {
        str(value) for name, value in params.items() if cib_values.masked(value, name) != value
    }
    for each in sorted({*secret, *secrets}, key=len, reverse=True):
        last = last.replace(each, "****") if each else last
    return _LOGIN_IN_URL.sub("****", _PYTHON_OBJECT.sub("", last))


def superseded(present: dict, declared: dict) -> list[str]:
    """Of a device's parameters in the CIB, those for a password that it is to get in another way."""
    names = []
    is_cmhas = cib_values.is_password_file
    for ways in _WAYS_TO_A_PASSWORD:
        left = [name for name in ways if name in present and name not in declared]
        if any(is_cmhas(declared.get(name)) for name in ways):
            # an ipmitool of the site's own has no password
            names += [name for name in left if name != "ipmitool_path" or is_cmhas(present[name])]
        elif any(name.endswith("_script") and name in declared for name in ways):
            names += [name for name in left if is_cmhas(present[name])]
    return names


def has_secrets_of_pacemaker(params):
    """Whether only Pacemaker knows some of a device's parameters."""
    return any(str(value).startswith(KEPT_BY_PACEMAKER) for value in params.values())


def time_for(params, properties, beside_others=False):
    """
    Milliseconds that Pacemaker gives a device to fence a node; then it ends the agent, and the node isn't
    fenced. Where it reboots a host, it may do that in two steps, and the shorter time counts.

    params
        The device's parameters.
    properties
        The cluster's properties, by name.
    beside_others
        Whether a level has other devices, too: then it is always switched off, and on.
    """
    by_default = cib_values.milliseconds(properties.get("stonith-timeout")) or _USUAL
    which = time_that_counts(properties, beside_others)
    said = [cib_values.milliseconds(params[name]) for name in TIMES if name in params]
    own = cib_values.milliseconds(params.get(which)) or by_default
    return min([own, *said]) if which == TIMES[0] else own


def time_that_counts(properties, beside_others=False):
    """
    The parameter that says how long a device may take to fence.

    properties, beside_others
        See ``time_for``.
    """
    only_off = beside_others or str(properties.get("stonith-action")).lower() in _OFF
    return TIMES[only_off]


def has_others_beside(name, levels):
    """
    Whether a device shares a level of the topology with others.

    name
        The device's.
    levels
        The pair's ``fencing_levels``.
    """
    return any(name in each and len(each) > 1 for each in map(of_level, levels.values()))


def of_level(level):
    """
    The names of the devices of a level of the topology, a list.

    level
        As pillar, or the CIB, has it.
    """
    return re.findall(r"[^\s,]+", str(level.get("devices", "")))


def leaves_off(params):
    """
    Whether a host that a person has fenced doesn't get its power back.

    params
        The device's parameters.
    """
    return str(params.get("pcmk_reboot_action")).lower() in _OFF


def host_map(params):
    """
    By node, in small letters, its plugs, as Pacemaker's ``pcmk_host_map`` has them: ``cms1:1;cms2:2,3``. A
    backslash keeps the character behind it from being read as a separator.

    params
        The device's parameters.
    """
    pairs = re.findall(r"(?:\\.|[^\\;\s])+", str(params.get("pcmk_host_map", "")))
    found = (re.match(r"((?:\\.|[^\\:=])+)[:=](.*)", each) for each in pairs)
    return {_plain(each.group(1)).lower(): _plain(each.group(2)) for each in found if each}


def for_node(params, node):
    """
    The parameters of a device for one of its nodes, with the plug that its map has for that.

    params
        The device's parameters.
    node
        The node's name.
    """
    mapped = host_map(params).get(node.lower())
    if not mapped or any(params.get(name) for name in PLUGS):
        return params
    return {**params, params.get("pcmk_host_argument") or "plug": mapped}


def misread_in_map(params):
    """
    What of ``pcmk_host_map`` Pacemaker reads otherwise than it looks, or ``None``: it takes the last name
    before a value, and a space ends the value.

    params
        The device's parameters.
    """
    parts = re.split(r"(?<!\\)[;\s]+", str(params.get("pcmk_host_map", "")).strip("; \t"))
    return next((each for each in parts if each and not _NAME_AND_PLUG.fullmatch(each)), None)


_NAME_AND_PLUG = re.compile(r"(\\.|[^\\:=])+[:=](\\.|[^\\:=])+")


def _plain(escaped):
    return re.sub(r"\\(.)", r"\1", escaped)
