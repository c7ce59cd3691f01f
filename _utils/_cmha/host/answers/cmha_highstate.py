"""
What a highstate may do on this host, and what it leaves to the orchestration: a highstate runs at any time,
on any host, on both at once or on one alone.
"""

import os

from salt.exceptions import CommandExecutionError

from _cmha.cib import configuration as cib_configuration
from _cmha.fencing import in_cib as cib_fencing
from _cmha.fencing import manual, stop_timeout
from _cmha.host.answers import cmha_takeover
from _cmha.host.configuration import crm_change, formula_map
from _cmha.host.corosync import cmha_conf, cmha_corosync
from _cmha.host.dunders import __opts__, __pillar__
from _cmha.host.fencing import cmha_fencing
from _cmha.host.pacemaker import crm
from _cmha.host.sbd import cmha_sbd
from _cmha.host.system import cmha_bounded, cmha_services
from _cmha.pacemaker import fence_agents
from _cmha.pacemaker import values as cib_values

# SBD's settings without which it doesn't run, or fences nobody
_FOR_BOTH_SBDS = {"SBD_DEVICE", "SBD_OPTS", "SBD_WATCHDOG_DEV"}
_GETS_MANUAL_FENCING = (
    "the pair is to get manual fencing, with which the standby waits for a person after a crash"
)
_APPLY_CLUSTER = "salt-call --local state.apply cmha.cluster"
_GETS_WATCHDOGS = "the pair is to get watchdogs, since it has a quorum device"


def course(cmha):
    """What a highstate does here with Corosync's files, and with the cluster's configuration."""
    try:
        with cmha_bounded.rendering():
            whose = cmha_corosync.cluster(cmha["nodes"])["runs"]
            runs = whose == "this pair"
            waits = _why_it_waits(cmha) if runs else None
            is_by_hand = waits == _GETS_MANUAL_FENCING and not _has_master()
            return {
                "runs": runs,
                "another": whose == "another",
                "corosync": _corosync_files(cmha),
                "waits": waits,
                "command": _APPLY_CLUSTER if is_by_hand else cmha["orchestrate"],
                "sbd_waits": sbd_waits(cmha),
            }
    except (CommandExecutionError, ValueError) as error:
        return {"hangs": str(error)}


def _why_it_waits(cmha):
    if cmha_takeover.refusal(cmha):
        return "the takeover is refused until pillar matches the existing pair"
    if _may_replace_agent(cmha):
        return (
            f"no designated controller (DC) is elected yet, so the resource agent of {cmha['resource']} "
            "isn't known"
        )
    agent = other_agent(cmha)
    if not agent:
        return fencing_waits(cmha) or (_why_it_would_stop(cmha) if _has_master() else None)
    return (
        f"{cmha['resource']} has the resource agent {agent}, but pillar names a different agent; that "
        f"change would restart {cmha['resource']}"
    )


def _may_replace_agent(cmha):
    """A new host's CIB is empty until it has joined, and the pair may have another agent than its own."""
    if not (cmha["agent_is_new"] or cmha.get("heal_is_new")) or not _has_master():
        return False
    agent = cmha["pacemaker"]["primitives"][cmha["resource"]]["agent"]
    return agent.startswith("ocf:") and not crm.dc()


def _why_it_would_stop(cmha):
    """Where pillar changes the parameters of the pair's service, or where it may run, Pacemaker restarts or
    moves it: that is for who is there and has seen the plan."""
    try:
        ends = crm_change.disrupted(cmha["resource"], cmha["pacemaker"])
    except CommandExecutionError as error:
        return f"cmha can't tell what pillar's changes would do to {cmha['resource']}: {error}"
    return f"pillar's changes would interrupt a resource: {ends[0]}" if ends else None


def corosync_files(cmha):
    """The state file for corosync.conf and the key, where nobody has stopped the pair's cluster for them."""
    try:
        return _corosync_files(cmha)
    except (CommandExecutionError, ValueError):
        return "cmha.identity"


def _corosync_files(cmha):
    waits = for_orchestration(cmha) or cmha_takeover.refusal(cmha) or _is_new_without_key(cmha)
    return "cmha.waiting" if waits else "cmha.corosync"


def _is_new_without_key(cmha):
    """Corosync's check refuses a file whose key is missing, and only the master can bring that."""
    if not cmha["authenticated"] or cmha["key_size"] or cmha["gets_key"]:
        return False
    is_new = cmha_conf.whose(cmha["nodes"]) in ("none", "packaged")
    return is_new and formula_map.has_minion() and not os.path.exists(cmha["key_file"])


def for_orchestration(cmha, text=None, key=None):
    """Where pillar has other values than the pair's running Corosync, and only a restart applies them."""
    found = _pending(cmha, text, key)
    waits = ("one by one", "together") if _has_master() else ("together",)
    return sorted(found["changes"]) if found["way"] in waits else []


def _has_master():
    """Without one there is no orchestration that would do it. Whoever uses salt-ssh may have one."""
    return __opts__.get("file_client") != "local" or formula_map.by_ssh()


def _pending(cmha, text=None, key=None):
    with cmha_bounded.rendering():
        runs = cmha_corosync.cluster(cmha["nodes"])["runs"]
        is_pair = runs == "this pair" or (
            runs == "none" and cmha_conf.whose(cmha["nodes"]) in ("cmha", "this pair")
        )
        if not is_pair:
            return {"changes": {}, "way": None}
        declared = (text, key) if text else cmha_conf.declared(cmha, __pillar__["cmha"])
        return cmha_corosync.pending(*declared, at_rest=True)


def sbd_waits(cmha):
    """
    Why SBD stays as it is on this host: the orchestration first sees that both hosts have its watchdog and
    the same disks. Corosync doesn't start where its SBD can't, and a host goes on that is fenced by another
    disk.

    cmha
        What the map gives this host, see ``cmha.mapping``.

    Returns a line, or ``None``. Without a master, only an SBD waits that pillar doesn't name.
    """
    wanted = cmha["fencing"]["sbd"]
    if not wanted:
        return None
    if not _has_master():
        is_unasked = cmha["fencing"]["is_default"] and not cmha_services.at_boot("sbd")
        return _GETS_WATCHDOGS if is_unasked and _has_cluster(cmha) else None
    if not cmha_services.at_boot("sbd"):
        return "the orchestration must first check that SBD can run on both hosts"
    pending = set(cmha_sbd.pending(wanted))
    other = sorted(_FOR_BOTH_SBDS & pending)
    if other:
        return f"pillar changes {' and '.join(other)}, which must first be checked on both hosts"
    if "SBD_WATCHDOG_TIMEOUT" in pending:
        return "pillar changes SBD_WATCHDOG_TIMEOUT, which must first be compared with Pacemaker's timeouts"
    return None


def _has_cluster(cmha):
    return bool(cib_configuration.agent(crm.query(), cmha["resource"]))


def other_agent(cmha):
    """
    The agent by which the cluster runs the pair's service, where pillar has another one. To change it
    restarts the service, and a host that hasn't the new one yet counts as one that can't run it: so it is for
    the orchestration, which prepares both hosts first.

    cmha
        What the map gives this host, see ``cmha.mapping``.

    Returns its name, or ``None``.
    """
    there = crm.agent(cmha["resource"])
    declared = cmha["pacemaker"]["primitives"][cmha["resource"]]["agent"]
    return there if there != declared else None


def fencing_waits(cmha):
    """
    What of the cluster's fencing is for the orchestration, since both hosts have to agree: a device that
    pillar declares and the cluster doesn't have so, which both hosts try before it counts, and any where that
    turns fencing on; a watchdog, without which Pacemaker ends itself on either host; that pillar turns off
    what is on, or changes anything on which it depends: preflight sees that each host can still be fenced.

    cmha
        What the map gives this host, see ``cmha.mapping``.

    Returns a line, or ``None``.
    """
    try:
        return _fencing_waits(cmha)
    except CommandExecutionError as error:
        # out of a template it would end the highstate of the whole host
        return f"cmha can't compare the cluster's fencing with pillar ({error})"


def _fencing_waits(cmha):
    devices = cmha["fence_devices"]
    unproven = cmha_fencing.unproven(devices) if devices else []
    if unproven:
        return f"both hosts first have to test {' and '.join(unproven)}"
    xml, declared = crm.query(), cmha["pacemaker"]["properties"]
    there = cib_configuration.model(xml, ["properties"])["properties"]
    watchdog = cmha_sbd.timeout(declared)
    if watchdog and watchdog != cmha_sbd.timeout(there):
        return "both hosts have to check their SBD before the cluster relies on a watchdog"
    if cmha["fencing"]["is_manual"] and not (manual.is_in(xml) and cib_values.fences(there)):
        return None if _is_new_pair(xml) else _GETS_MANUAL_FENCING
    return _why_devices_wait(cmha, xml, there)


def _is_new_pair(xml):
    """A new host of an old pair has an empty CIB too, until it has joined."""
    has_resources = cib_configuration.model(xml, ["primitives"])["primitives"]
    return not has_resources and (not _has_master() or bool(crm.dc()))


def _why_devices_wait(cmha, xml, there):
    devices, declared = cmha["fence_devices"], cmha["pacemaker"]["properties"]
    is_true = cib_values.is_true
    was_on = is_true(there.get("stonith-enabled", "false")) or cmha_fencing.on(xml)
    if not was_on:
        by_hand = is_true(declared["stonith-enabled"]) and not devices
        return "both hosts first have to test the cluster's fence devices" if by_hand else None
    if not is_true(declared["stonith-enabled"]):
        return "fencing is enabled, and pillar would disable it"
    absent = cmha["pacemaker"].get("absent", {}).get("primitives", ())
    agent = cib_configuration.agent
    gone = [name for name in absent if fence_agents.is_one(agent(xml, name))]
    if gone:
        return f"pillar removes the fence device {' and '.join(gone)}"
    return _changes_of_fencing(xml, cmha["pacemaker"]) if _has_master() else None


def _changes_of_fencing(xml, declared):
    try:
        changes = crm_change.differences(declared)
    except CommandExecutionError:  # the cluster's own state fails for that, and says it
        return None
    changes = [path for path in changes if not stop_timeout.is_change_of_it(path)]
    named = " and ".join(cib_fencing.concerned(xml, declared, changes))
    return f"pillar changes {named}, on which fencing depends" if named else None
