"""
What a highstate may do on this host, and what it leaves to the orchestration: a highstate runs at any time,
on any host, on both at once or on one alone.
"""

from salt.exceptions import CommandExecutionError

import _cmha

_cmha.refresh()

from _cmha.cib import configuration as cib_configuration
from _cmha.fencing import in_cib as cib_fencing
from _cmha.pacemaker import fence_agents
from _cmha.pacemaker import values as cib_values

# SBD's settings without which it doesn't run, or fences nobody
_FOR_BOTH_SBDS = {"SBD_DEVICE", "SBD_WATCHDOG_DEV"}


def __virtual__():
    return True


def course(cmha):
    """
    What a highstate does here with Corosync's files, and with the cluster's configuration.

    cmha
        What the map gives this host, see ``cmha.mapping``.

    Returns a mapping: ``runs``, whether this pair's cluster does; ``another``, whether one does that isn't
    this pair's, or has other addresses than pillar; ``corosync``, see ``corosync_files``;
    ``waits``, a line on why the configuration of a cluster that runs stays as it is, or ``None``;
    ``sbd_waits``, the same of SBD. Where the cluster hangs, ``hangs`` alone, a line: an error that came out
    of a template would end the highstate of the whole host.

    CLI Example:

    .. code-block:: bash

        salt cms1 cmha_highstate.course "$(cat mapping.json)"
    """
    try:
        with __salt__["cmha_bounded.rendering"]():
            whose = __salt__["cmha_corosync.cluster"](cmha["nodes"])["runs"]
            runs = whose == "this pair"
            return {
                "runs": runs,
                "another": whose == "another",
                "corosync": _corosync_files(cmha),
                "waits": _why_it_waits(cmha) if runs else None,
                "sbd_waits": sbd_waits(cmha),
            }
    except (CommandExecutionError, ValueError) as error:
        return {"hangs": str(error)}


def _why_it_waits(cmha):
    if __salt__["cmha_takeover.refusal"](cmha):
        return "pillar first has to describe the pair as it is"
    if _may_replace_agent(cmha):
        return (
            f"it has no designated controller yet, so nobody knows how it runs {cmha['resource']}"
        )
    agent = other_agent(cmha)
    if not agent:
        return fencing_waits(cmha) or (_why_it_would_stop(cmha) if _has_master() else None)
    return (
        f"it runs {cmha['resource']} by {agent}, and pillar names another resource agent; that change "
        f"restarts {cmha['resource']}"
    )


def _may_replace_agent(cmha):
    """A new host's CIB is empty until it has joined, and the pair may have another agent than its own."""
    if not cmha["agent_is_new"] or not _has_master():
        return False
    agent = cmha["pacemaker"]["primitives"][cmha["resource"]]["agent"]
    return agent.startswith("ocf:") and not __salt__["crm.dc"]()


def _why_it_would_stop(cmha):
    """Where pillar changes the parameters of the pair's service, or where it may run, Pacemaker restarts or
    moves it: that is for who is there and has seen the plan."""
    try:
        ends = __salt__["crm.disrupted"](cmha["resource"], cmha["pacemaker"])
    except CommandExecutionError as error:
        return f"nobody can tell what pillar's changes would do to {cmha['resource']}: {error}"
    return f"with pillar's changes Pacemaker would {ends[0]}" if ends else None


def corosync_files(cmha):
    """
    The state file for corosync.conf and the key, where nobody has stopped the pair's cluster for them.

    cmha
        What the map gives this host, see ``cmha.mapping``.

    Returns its name: ``cmha.corosync``, which writes them, or ``cmha.waiting``, see ``for_orchestration``
    and ``cmha_takeover.refusal``. Where the cluster hangs, it is the one whose state says so, and fails.

    CLI Example:

    .. code-block:: bash

        salt cms1 cmha_highstate.corosync_files "$(cat mapping.json)"
    """
    try:
        return _corosync_files(cmha)
    except (CommandExecutionError, ValueError):
        return "cmha.identity"


def _corosync_files(cmha):
    waits = for_orchestration(cmha) or __salt__["cmha_takeover.refusal"](cmha)
    return "cmha.waiting" if waits else "cmha.corosync"


def for_orchestration(cmha, text=None, key=None):
    """
    Where pillar has other values than the pair's running Corosync, and only a restart applies them. A host
    that boots with them alone may not find its peer, or go by another quorum, and start a second server. So
    each host gets them while its cluster is stopped by the orchestration.

    cmha
        What the map gives this host, see ``cmha.mapping``.
    text, key
        What pillar declares, see ``corosync.pending``; the default is what the minion's own pillar does.

    Returns a list of keys, as in cmap_keys(7); empty where there is nothing of that kind, or no pair yet.
    Without a master nobody else would write what hosts may have one after the other: that isn't in it.

    CLI Example:

    .. code-block:: bash

        salt cms1 cmha_highstate.for_orchestration "$(cat mapping.json)"
    """
    found = _pending(cmha, text, key)
    waits = ("one by one", "together") if _has_master() else ("together",)
    return sorted(found["changes"]) if found["way"] in waits else []


def _has_master():
    """Without one there is no orchestration that would do it. Whoever uses salt-ssh may have one."""
    return __opts__.get("file_client") != "local" or __salt__["cmha.by_ssh"]()


def _pending(cmha, text=None, key=None):
    with __salt__["cmha_bounded.rendering"]():
        runs = __salt__["cmha_corosync.cluster"](cmha["nodes"])["runs"]
        is_pair = runs == "this pair" or (
            runs == "none" and __salt__["cmha_conf.whose"](cmha["nodes"]) in ("cmha", "this pair")
        )
        if not is_pair:
            return {"changes": {}, "way": None}
        declared = (text, key) if text else __salt__["cmha_conf.declared"](cmha, __pillar__["cmha"])
        return __salt__["cmha_corosync.pending"](*declared, at_rest=True)


def sbd_waits(cmha):
    """
    Why SBD stays as it is on this host: the orchestration first sees that both hosts have its watchdog and
    the same disks. Corosync doesn't start where its SBD can't, and a host goes on that is fenced by another
    disk.

    cmha
        What the map gives this host, see ``cmha.mapping``.

    Returns a line, or ``None``; that, too, where there is no master to orchestrate.

    CLI Example:

    .. code-block:: bash

        salt cms1 cmha_highstate.sbd_waits "$(cat mapping.json)"
    """
    wanted = cmha["fencing"]["sbd"]
    if not wanted or not _has_master():
        return None
    if not __salt__["cmha_services.at_boot"]("sbd"):
        return "both hosts first have to show that it can run there"
    pending = set(__salt__["cmha_sbd.pending"](wanted))
    other = sorted(_FOR_BOTH_SBDS & pending)
    if other:
        return f"pillar has another {' and '.join(other)}, which both hosts have to find"
    if "SBD_WATCHDOG_TIMEOUT" in pending:
        return "pillar has another SBD_WATCHDOG_TIMEOUT, which has to suit the cluster's times"
    return None


def other_agent(cmha):
    """
    The agent by which the cluster runs the pair's service, where pillar has another one. To change it
    restarts the service, and a host that hasn't the new one yet counts as one that can't run it: so it is for
    the orchestration, which prepares both hosts first.

    cmha
        What the map gives this host, see ``cmha.mapping``.

    Returns its name, or ``None``.

    CLI Example:

    .. code-block:: bash

        salt cms1 cmha_highstate.other_agent "$(cat mapping.json)"
    """
    there = __salt__["crm.agent"](cmha["resource"])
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

    CLI Example:

    .. code-block:: bash

        salt cms1 cmha_highstate.fencing_waits "$(cat mapping.json)"
    """
    try:
        return _fencing_waits(cmha)
    except CommandExecutionError as error:
        # out of a template it would end the highstate of the whole host
        return f"nobody can tell what differs about its fencing ({error})"


def _fencing_waits(cmha):
    devices = cmha["fence_devices"]
    unproven = __salt__["cmha_fencing.unproven"](devices) if devices else []
    if unproven:
        return f"both hosts first have to test {' and '.join(unproven)}"
    xml, declared = __salt__["crm.query"](), cmha["pacemaker"]["properties"]
    there = cib_configuration.model(xml, ["properties"])["properties"]
    watchdog = __salt__["cmha_sbd.timeout"](declared)
    if watchdog and watchdog != __salt__["cmha_sbd.timeout"](there):
        return "both hosts have to check their SBD before the cluster relies on a watchdog"
    is_true = cib_values.is_true
    was_on = is_true(there.get("stonith-enabled", "false")) or __salt__["cmha_fencing.on"](xml)
    if not was_on:
        by_hand = is_true(declared["stonith-enabled"]) and not devices
        return "both hosts first have to test the cluster's fence devices" if by_hand else None
    if not is_true(declared["stonith-enabled"]):
        return "pillar turns fencing off, which is on"
    absent = cmha["pacemaker"].get("absent", {}).get("primitives", ())
    agent = cib_configuration.agent
    gone = [name for name in absent if fence_agents.is_one(agent(xml, name))]
    if gone:
        return f"pillar takes the fence device {' and '.join(gone)} away"
    return _changes_of_fencing(xml, cmha["pacemaker"]) if _has_master() else None


def _changes_of_fencing(xml, declared):
    try:
        changes = __salt__["crm.differences"](declared)
    except CommandExecutionError:  # the cluster's own state fails for that, and says it
        return None
    named = " and ".join(cib_fencing.concerned(xml, declared, changes))
    return f"pillar changes {named}, on which fencing depends" if named else None
