"""
Maintenance mode that cmha has entered: it is marked, and only cmha leaves it.

In maintenance mode Pacemaker starts, stops and recovers nothing: services run on while the cluster is
restarted below them, and nothing fails over meanwhile.

The mark is the cluster property ``cmha-maintenance``. Maintenance mode without it is somebody else's, and
stays. While the mark is there, the module ``crm`` leaves ``maintenance-mode`` as it is, whatever pillar
says, so that a highstate can't leave it half-way.

Source: "Pacemaker Explained", cluster options.
"""

from salt.exceptions import CommandExecutionError

import _cmha

_cmha.refresh()

from _cmha.cib import configuration as cib_configuration
from _cmha.pacemaker import crm_simulate
from _cmha.released import doors


def __virtual__():
    return True


def status():
    """
    Whether the cluster is in maintenance mode.

    Returns a mapping, see ``cib.maintenance``.

    CLI Example:

    .. code-block:: bash

        salt cms1 cmha_maintenance.status
    """
    return cib_configuration.maintenance(__salt__["crm.query"]())


def enter():
    """
    Put the cluster in maintenance mode, marked as ours, and wait until it has nothing left to do.

    Where it is in maintenance mode already, nothing is changed: it is then somebody else's, or ours from a
    run that didn't come to its end.

    Returns the status that it leaves, see ``status``. Raises CommandExecutionError.

    CLI Example:

    .. code-block:: bash

        salt cms1 cmha_maintenance.enter
    """
    xml = __salt__["crm.query"]()  # once: the other host may enter it at the same time
    seen = cib_configuration.maintenance(xml)
    if not seen["on"]:
        there = cib_configuration.model(xml, ["properties"])["properties"]
        before = there.get("maintenance-mode")
        __salt__["crm.apply"](cib_configuration.into_maintenance(before))
        __salt__["crm_resource.wait"](60)
        seen = status()
        if not seen["on"] or not __salt__["crm.status"]()["maintenance"]:
            raise CommandExecutionError(
                f"{__grains__['id']}: the cluster didn't go into maintenance mode"
            )
    return seen


def leave():
    """
    Leave maintenance mode if it is ours; somebody else's stays. ``maintenance-mode`` gets the value again
    that it had before; where somebody has left it by hand, only the mark goes.

    Returns the changes to the configuration, ``{path: {'old': …, 'new': …}}``. Raises
    CommandExecutionError.

    CLI Example:

    .. code-block:: bash

        salt cms1 cmha_maintenance.leave
    """
    seen = status()
    if not seen["ours"]:
        return {}
    return __salt__["crm.apply"](*cib_configuration.out_of_maintenance(seen))["changes"]


def ends(resource):
    """
    What Pacemaker would do to a resource that runs as soon as the cluster leaves our maintenance mode: stop,
    move or restart it. That it recovers one that has failed is no reason to stay.

    resource
        Its id.

    Returns a list of lines.

    CLI Example:

    .. code-block:: bash

        salt cms1 cmha_maintenance.ends cloudera-scm-server
    """
    then = __salt__["crm.plan"](*cib_configuration.out_of_maintenance(status()))["effects"]
    return [
        crm_simulate.described(each)
        for each in crm_simulate.disruptive(then)
        if each["what"] == resource and each["action"] != "Recover"
    ]


doors.add_old_names(globals())
