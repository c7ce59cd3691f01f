"""
Test fence devices from this host before the cluster relies on them.
"""

from salt.exceptions import CommandExecutionError

import _cmha

_cmha.refresh()

from _cmha.cib import configuration as cib_configuration
from _cmha.fencing import devices as fencing_devices
from _cmha.host.configuration import crm_change
from _cmha.host.fencing import cmha_fencing
from _cmha.host.pacemaker import crm
from _cmha.host.sbd import sbd_devices
from _cmha.pacemaker import fence_device


def __virtual__():
    return True


def proven(name, devices, nodes=(), absent=(), purged=False):
    """
    Test each new or changed fence device that may run on this host, by asking it for the other node's power
    status. Changes nothing.

    name
        The cluster_name.
    devices
        Mapping of name to device, as in the example. If it is empty, the cluster's existing devices are used.
    nodes
        The names of the cluster's nodes.
    absent
        The names of primitives that pillar removes; they aren't tested.
    purged
        Whether pillar purges primitives, so that a parameter that only the CIB has doesn't stay.

    A device that the cluster already has, with pillar's password, isn't tested, because Pacemaker monitors
    it.

    .. code-block:: yaml

        cmf:
          cmha_fencing.proven:
            - devices:
                fence-cms2:
                  agent: stonith:fence_ipmilan
                  params: {ip: 198.51.100.12}
                  here: true
                  target: cms2
                  time: 60000
                  short: true
    """
    ret = {"name": name, "result": True, "changes": {}}
    if __opts__["test"] and not crm.running():
        return {**ret, "comment": f"these fence devices would be tested: {', '.join(devices)}"}
    try:
        devices = devices or cmha_fencing.there(nodes)
        devices = {each: device for each, device in devices.items() if each not in absent}
        left = _left_lines(cmha_fencing.undeclared(devices))
        left += cmha_fencing.unknown(devices)
        new = cmha_fencing.unproven(devices)
        if __opts__["test"]:
            return {**ret, **_would(devices, left, new)}
        answers = {
            each: cmha_fencing.ask(
                devices[each]["agent"],
                devices[each]["params"],
                devices[each]["target"],
                each,
                with_cib=not purged,
            )
            for each in new
            if devices[each]["here"] and devices[each]["target"]
        }
        wrong = left + _wrong_lines(devices, answers)
        # as on a pair that was stopped when SBD got other disks
        unsafe = sbd_devices.missing(crm.query()) if wrong else []
    except CommandExecutionError as error:
        return {**ret, "result": False, "comment": str(error)}
    if wrong:
        nothing = "nothing was configured: fencing that doesn't work would block the failover after a crash"
        said = [
            *wrong,
            nothing,
            *(f"in the cluster's current configuration: {line}" for line in unsafe),
        ]
        return {**ret, "result": False, "comment": "; ".join(said)}
    if not new:
        return {
            **ret,
            "comment": f"the cluster already has these fence devices: {', '.join(devices)}",
        }
    answering = [each for each, answer in answers.items() if answer["works"]]
    others = [answer["why"].line for answer in answers.values() if answer["works"] is None]
    said = [f"these fence devices answer: {', '.join(answering)}"] if answering else []
    return {
        **ret,
        "comment": "; ".join(said + others) or "no new fence device is allowed to run on this host",
    }


def delayed(name, delays, nodes):
    """
    Give the cluster's existing fence devices the delays from pillar, if they would otherwise fence both hosts
    at once. This runs before devices are tested, because after the removal of a quorum device a network cut
    would take down both hosts.

    name
        The cluster_name.
    delays
        The delay parameters of each device, by section, as in the example.
    nodes
        The names of the cluster's nodes.

    .. code-block:: yaml

        cmf:
          cmha_fencing.delayed:
            - delays: {primitives: {fence-cms1: {pcmk_delay_base: 5s}}}
            - nodes: [cms1, cms2]
    """
    ret = {
        "name": name,
        "result": True,
        "changes": {},
        "comment": "the fence devices have the required delays",
    }
    try:
        sections = ["primitives", "templates", "locations", "fencing_levels"]
        there = cib_configuration.model(crm.query(), sections)
        had = {section: _had(there[section], each) for section, each in delays.items()}
        # a priority decides only while its resource runs
        by_devices = {**there, "properties": {}}
        if any(had.values()) and fencing_devices.duel(by_devices, nodes):
            change = crm_change.plan if __opts__["test"] else crm_change.apply
            ret["changes"] = change(had)["changes"]
    except CommandExecutionError as error:
        return {**ret, "result": False, "comment": str(error)}
    if ret["changes"]:
        ret["result"] = None if __opts__["test"] else True
    return ret


def passwords_kept(name):
    """
    Store the fence devices' passwords from pillar on this host, and delete Pacemaker's copies of earlier CIBs
    that have them.

    name
        The cluster_name.

    .. code-block:: yaml

        cmf:
          cmha_fencing.passwords_kept: []
    """
    ret = {
        "name": name,
        "result": True,
        "changes": {},
        "comment": "the fence devices' passwords are stored on this host",
    }
    try:
        if __opts__["test"]:
            changed = cmha_fencing.unkept_passwords()
            copies = cmha_fencing.find_copies_with_passwords()
        else:
            changed = cmha_fencing.keep_passwords()
            copies = cmha_fencing.remove_copies_with_passwords()
    except (CommandExecutionError, OSError) as error:
        return {**ret, "result": False, "comment": str(error)}
    ret["changes"] = {each: {"password": "(secret)"} for each in changed}
    if copies:
        ret["changes"]["copies of the CIB with a password"] = {"old": len(copies), "new": 0}
    if ret["changes"] and __opts__["test"]:
        ret.update(
            result=None,
            comment="the passwords would be stored in files that only root can read",
        )
    return ret


def passwords_present(name):
    """
    Before Pacemaker starts, write the passwords that are missing on this host, for example after a
    reinstallation. Pacemaker starts the cluster's fence devices as soon as the host has joined, and doesn't
    repeat a start that has failed.

    name
        The cluster_name.

    .. code-block:: yaml

        cmf:
          cmha_fencing.passwords_present: []
    """
    ret = {
        "name": name,
        "result": True,
        "changes": {},
        "comment": "no password needs to be written before Pacemaker starts",
    }
    try:
        missing = cmha_fencing.missing_passwords()
        if not missing or crm.running():
            return ret
        if not __opts__["test"]:
            cmha_fencing.add_missing_passwords()
    except CommandExecutionError as error:
        return {**ret, "result": False, "comment": str(error)}
    ret["changes"] = {each: {"password": "(secret)"} for each in missing}
    if __opts__["test"]:
        return {**ret, "result": None, "comment": "the missing passwords would be written"}
    return {**ret, "comment": "the missing passwords were written"}


def _had(there, delays):
    """With the agents that they have: another one has to be proven first."""
    agents = {name: there[name]["agent"] for name in delays if name in there}
    known = {name: fence_device.known_delays(agent, delays[name]) for name, agent in agents.items()}
    return {name: {"agent": agents[name], "params": each} for name, each in known.items() if each}


def _would(devices, left, new):
    if left:
        return {"result": False, "comment": "; ".join(left)}
    if new:
        return {
            "result": None,
            "comment": f"these fence devices would be tested: {', '.join(new)}",
        }
    return {"comment": f"the cluster already has these fence devices: {', '.join(devices)}"}


def _wrong_lines(devices, answers):
    silent = [
        f"{each} ({devices[each]['agent']}) doesn't work from {__grains__['id']}: {answer['why']}"
        for each, answer in answers.items()
        if answer["works"] is False
    ]
    useless = {
        each: _why_useless(device, answers.get(each, {}).get("works"))
        for each, device in devices.items()
    }
    return silent + [f"{each}: {why}" for each, why in useless.items() if why]


def _why_useless(device, has_answered):
    """Of an old one, too: SBD may have other disks by now, or this host another name."""
    agent, params = device["agent"], device["params"]
    why = has_answered and sbd_devices.useless(agent, params, device["time"])
    return why or sbd_devices.misses(agent, params)


def _left_lines(left):
    return [
        f"pillar has no password for {device}, but the cluster has one; add the password to pillar. If "
        f"the device no longer needs a password, run crm_resource --resource {device} --delete-parameter "
        f"{param}"
        if is_password
        else f"{device} has the parameter {param} in the cluster, but not in pillar: run crm_resource "
        f"--resource {device} --delete-parameter {param}, or add the parameter to pillar"
        for device, param, is_password in left
    ]
