"""
Maintenance mode that cmha has entered: it is marked, and only cmha leaves it.

In maintenance mode Pacemaker starts, stops and recovers nothing: services run on while the cluster is
restarted below them, and nothing fails over meanwhile.

The mark is the cluster property ``cmha-maintenance``; it also names the holder (``cib.holder``). Maintenance
mode without it is somebody else's, and stays. While the mark is there, the module ``crm`` leaves
``maintenance-mode`` as it is, whatever pillar says, so that a highstate can't leave it half-way.

Source: "Pacemaker Explained", cluster options.
"""

from salt.exceptions import CommandExecutionError

from _cmha.cib import configuration as cib_configuration
from _cmha.host.actions import service_holder
from _cmha.host.configuration import crm_change
from _cmha.host.dunders import __grains__
from _cmha.host.pacemaker import crm, crm_resource
from _cmha.pacemaker import crm_simulate


def status():
    """Whether the cluster is in maintenance mode."""
    return cib_configuration.maintenance(crm.query())


def enter():
    """Put the cluster in maintenance mode, marked as ours, and wait until it has nothing left to do."""
    xml = crm.query()  # once: the other host may enter it at the same time
    seen = cib_configuration.maintenance(xml)
    if not seen["on"]:
        there = cib_configuration.model(xml, ["properties"])["properties"]
        before = there.get("maintenance-mode")
        crm_change.apply(cib_configuration.into_maintenance(before))
        crm_resource.wait(60)
        seen = status()
        if not seen["on"] or not crm.status()["maintenance"]:
            raise CommandExecutionError(
                f"{__grains__['id']}: the cluster didn't enter maintenance mode"
            )
    if seen["ours"]:
        service_holder.note()
    return seen


def leave():
    """The property gets its old value again; where somebody has left the mode, only the mark goes."""
    seen = status()
    if not seen["ours"]:
        return {}
    service_holder.take_back()
    return crm_change.apply(*cib_configuration.out_of_maintenance(seen))["changes"]


def ends(resource):
    """That Pacemaker recovers one that has failed is no reason to stay."""
    then = crm_change.plan(*cib_configuration.out_of_maintenance(status()))["effects"]
    return [
        crm_simulate.described(each)
        for each in crm_simulate.disruptive(then)
        if each["what"] == resource and each["action"] != "Recover"
    ]
