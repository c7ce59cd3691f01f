"""
End the maintenance mode that cmha turned on, once that is safe.
"""

from salt.exceptions import CommandExecutionError

import _cmha

_cmha.refresh()

from _cmha.host.actions import cmha_maintenance
from _cmha.host.fencing import cmha_fencing
from _cmha.host.pacemaker import crm
from _cmha.host.sbd import sbd_devices
from _cmha.pacemaker import cli as crm_commands
from _cmha.util import findings, polling

_PAUSE = 1
# Looks in a row by which a cluster that rests has found out where the resource runs
_SURE = 10
_NOWHERE = "{} isn't running on any host"


def __virtual__():
    return True


def left(name, nodes, timeout=120, with_sbd=False):
    """
    Wait until it is safe, then end the maintenance mode that cmha turned on. All nodes must be online, and
    Pacemaker must not plan to stop, move or restart the resource. The resource must run on exactly one node,
    or on none if its host has crashed meanwhile; the cluster then starts it. A resource that doesn't exist
    yet is no obstacle. Maintenance mode that someone else turned on is left on.

    name
        Id of the resource that has to run.
    nodes
        List of node names.
    timeout
        Seconds to wait.
    with_sbd
        Set this if SBD may have been started with new settings. The cluster then stays in maintenance mode
        for as long as it would consider a host fenced that SBD doesn't reset. The state still succeeds.

    .. code-block:: yaml

        cloudera-scm-server:
          cmha_maintenance.left:
            - nodes: [cms1.example.com, cms2.example.com]
    """
    return _left(name, lambda: _wait_until_well(name, nodes, timeout), with_sbd)


def left_with_sbd(name):
    """
    End the maintenance mode that ``left`` kept on because of SBD, if the fencing configuration now matches
    SBD. The other checks of ``left`` aren't repeated, so changes made since then may move or restart the
    resource.

    name
        See ``left``.

    .. code-block:: yaml

        cloudera-scm-server:
          cmha_maintenance.left_with_sbd: []
    """
    return _left(name, lambda: None, with_sbd=True)


def entered_for_sbd(name):
    """
    Enter maintenance mode if the cluster would consider a host fenced that SBD doesn't reset, for example
    because SBD's disks changed while the cluster was stopped. ``left_with_sbd`` ends the mode.

    name
        See ``left``.

    .. code-block:: yaml

        cloudera-scm-server:
          cmha_maintenance.entered_for_sbd: []
    """
    ret = {
        "name": name,
        "result": True,
        "changes": {},
        "comment": "no need to enter maintenance mode for SBD",
    }
    if __opts__["test"] and not crm.running():
        comment = (
            "the cluster is stopped, so a test run can't tell whether SBD needs maintenance mode"
        )
        return {**ret, "comment": comment}
    try:
        unsafe = _unsafe()
        if not unsafe or cmha_maintenance.status()["on"]:
            return ret
        if not __opts__["test"]:
            cmha_maintenance.enter()
    except CommandExecutionError as error:
        return {**ret, "result": False, "comment": str(error)}
    return {
        **ret,
        "result": None if __opts__["test"] else True,
        "changes": {"maintenance mode": {"old": "off", "new": "on"}},
        "comment": f"maintenance mode is needed until fencing matches SBD's setup: {findings.join(unsafe)}",
    }


def _unsafe():
    xml = crm.query()
    return sbd_devices.missing(xml) if cmha_fencing.on(xml) else []


def _left(name, why_not, with_sbd):
    ret = {"name": name, "result": True, "changes": {}}
    try:
        seen = cmha_maintenance.status()
        if not seen["ours"]:
            whose = (
                "maintenance mode stays on, because cmha didn't turn it on"
                if seen["on"]
                else "the cluster isn't in maintenance mode"
            )
            return {**ret, "comment": whose}
        if __opts__["test"]:
            change = {"maintenance mode": {"old": "on", "new": "off"}}
            return {
                **ret,
                "result": None,
                "changes": change,
                "comment": "the cluster would leave maintenance mode once it is healthy",
            }
        fault = seen["on"] and why_not()
        if fault:
            return {**ret, "result": False, "comment": f"{fault}. {_way_back(name)}"}
        unsafe = seen["on"] and with_sbd and _unsafe()
        if unsafe:
            return {
                **ret,
                "comment": "maintenance mode stays on until fencing matches SBD's setup: "
                f"{findings.join(unsafe)}",
            }
        changes = cmha_maintenance.leave()
    except CommandExecutionError as error:
        return {**ret, "result": False, "comment": str(error)}
    return {**ret, "changes": changes, "comment": f"the cluster manages {name} again"}


def _wait_until_well(resource, nodes, timeout):
    nowhere = polling.Streak()
    waited = polling.until(
        lambda: _fault(resource, nodes),
        timeout,
        _PAUSE,
        is_reached=lambda fault: not fault,
        find_obstacle=lambda fault: nowhere.count_looks(fault == _NOWHERE.format(resource)) > _SURE,
    )
    return None if waited.obstacle else waited.seen


def _fault(resource, nodes):
    try:
        seen = crm.status()
        where = seen["resources"].get(resource, {}).get("started")
        settled = crm.settled()
    except CommandExecutionError as error:
        return str(error)
    away = [node for node in nodes if not seen["nodes"].get(node, {}).get("online")]
    if away:
        return f"not online: {' and '.join(away)}"
    if where and len(where) > 1:
        return f"{resource} runs on {' and '.join(where)}, but must run on exactly one host"
    if not settled:
        return "the cluster hasn't settled yet"
    if where == []:
        return _NOWHERE.format(resource)
    # one that isn't there yet may be made by the orchestration's next steps
    return _why_it_would_end(resource) if where else None


def _why_it_would_end(resource):
    try:
        ends = cmha_maintenance.ends(resource)
    except CommandExecutionError as error:
        return str(error)
    return f"after leaving maintenance mode, Pacemaker would {ends[0]}" if ends else None


def _way_back(resource):
    return (
        f"The cluster stays in maintenance mode: {resource} is unmanaged, and nothing fails over. Fix "
        "the host, then run the orchestration again: if it succeeds, the cluster leaves maintenance mode. "
        + crm_commands.by_hand_out_of_maintenance()
    )
