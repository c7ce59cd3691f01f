"""
In which packages fence agents are, and what they call.

Pure functions. Sources: the lists of files of Debian's and Ubuntu's packages; the spec file of fence-agents.
"""

from _cmha.pacemaker import fence_agents
from _cmha.pacemaker import values as cib_values

# Agents with a package of their own, where each has one
_ALONE = """
    ack_manual aliyun alom amt amt_ws apc apc_snmp aws aws_vpc_net azure_arm bladecenter brocade cdu
    cisco_mds cisco_ucs compute crosslink cyberpower_ssh docker drac drac5 dummy eaton_snmp
    eaton_ssh ecloud emerson eps gce hds_cb hetzner_cloud heuristics_ping hpblade ibm_powervs
    ibm_vpc ibmblade ibmz ifmib ilo2 ilo_moonshot ilo_mp ilo_ssh intelmodular ipdu ipmilan ironic
    kdump kubevirt ldom lpar mpath netio nutanix_ahv openstack ovh ovm powerman pve raritan
    raritan_px3 rcd_serial redfish rhevm rsa rsb sanbox2 sbd scsi skalar vbox virsh vmware
    vmware_rest vmware_soap vmware_vcloud wti xenapi
""".split()
# Agents that are in the package of another one there
_SHARED = {
    "epsr2": "eps",
    "evacuate": "compute",
    "idrac": "ipmilan",
    "ilo": "ilo2",
    "ilo3": "ipmilan",
    "ilo3_ssh": "ilo_ssh",
    "ilo4": "ipmilan",
    "ilo4_ssh": "ilo_ssh",
    "ilo5": "ipmilan",
    "ilo5_ssh": "ilo_ssh",
    "imm": "ipmilan",
    "ipmilanplus": "ipmilan",
    "lindypdu": "lindy_pdu",
    "shelly_gen2": "shelly",
    "tripplite_snmp": "apc_snmp",
    "zvmip": "zvm",
}
# Agents of fence-agents that are in a package of another name everywhere
_ELSEWHERE = {"virt": "fence-virt", "xvm": "fence-virt"}
_NEAR = 0.7
_KNOWN = {*_ALONE, *_SHARED, *_ELSEWHERE}
# What an agent calls and its package doesn't bring everywhere: a program, whose package has its name
_CALLS = {"ipmilan": "ipmitool", "external/ipmi": "ipmitool"}
# Its package starts a daemon with Corosync, which ends both where nobody has set it up
_SBD = ("sbd", "external/sbd")


def knows(agent):
    """
    Whether an agent is one of fence-agents.

    agent
        As in a primitive.
    """
    return agent.removeprefix("stonith:fence_") in _KNOWN


def meant(program):
    """
    A question after the agent that was meant, where a host hasn't the one that is named; or nothing.

    program
        The agent's program, or ``None``.
    """
    return _as_ending(suggest(program))


def suggest(program):
    """As ``meant``, for a mistake's advice."""
    name = (program or "").removeprefix("fence_")
    return None if name in _KNOWN else _did_you_mean("", name)


def suggest_spelling(agent):
    """A question after the agent that was meant by a name such as ``stonith:apc_snmp``, or ``None``."""
    name = agent.removeprefix("stonith:").lower().replace("-", "_")
    return _did_you_mean("stonith:", name.lstrip(":_").removeprefix("fence_"))


def _did_you_mean(standard, name):
    near = cib_values.nearest(name, sorted(_KNOWN), _NEAR)
    return f"did you mean {standard}fence_{near}?" if near else None


def _as_ending(question):
    return f"; {question}" if question else ""


def by_program(agents, of_agents, of_plugins, sbd=False):
    """
    What has to be there so that devices work.

    agents
        As in primitives: ``stonith:fence_ipmilan``, ``stonith:external/ipmi``.
    of_agents
        The platform's package of fence-agents; with ``{agent}`` where each agent has its own.
    of_plugins
        That of cluster-glue, or ``None``.
    sbd
        Whether SBD is set up here. Else its packages are for whoever does that.

    Returns a mapping: programs, and the package of each. Of an agent that isn't known here nobody can say in
    which package it is.
    """
    found = {"sbd": "sbd"} if sbd else {}
    for name in (each.removeprefix("stonith:") for each in agents):
        agent = name.removeprefix("fence_")
        base = _SHARED.get(agent, agent)
        if agent in _SBD and not sbd:
            continue
        if fence_agents.plugin(name) and of_plugins:
            found["stonith"] = of_plugins
        elif name != agent and agent in _KNOWN:
            own = of_agents.format(agent=base.replace("_", "-"))
            found[name] = _ELSEWHERE.get(agent, own)
        else:
            continue
        if base in _CALLS:
            found[_CALLS[base]] = _CALLS[base]
    return found
