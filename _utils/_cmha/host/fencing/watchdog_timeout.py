"""The cluster's wait for the watchdogs, which has to change before SBD does."""

from _cmha.cib import configuration as cib_configuration
from _cmha.fencing import in_cib as cib_fencing
from _cmha.fencing import manual
from _cmha.host.configuration import crm_change
from _cmha.host.pacemaker import crm
from _cmha.host.sbd import cmha_sbd
from _cmha.pacemaker import values as cib_values


def gives_time(settings, test=False):
    """
    See to it that the cluster waits long enough for watchdogs, before they get more time: a Pacemaker that
    counts on them ends itself where its own time isn't longer than SBD's.

    settings
        Those of SBD that are to be written, by name.
    test
        Change nothing.

    Returns whether they can be written here now: only a cluster that runs can be told to wait longer.
    """
    there = cib_configuration.model(crm.query(), ["properties"])["properties"]
    waits, needs = cmha_sbd.timeout(there), int(settings["SBD_WATCHDOG_TIMEOUT"])
    if not isinstance(waits, int) or waits <= 0 or waits > needs * 1000:
        return True
    if not crm.running():
        return False
    if not test:
        name, _ = cib_values.said_property(there, "stonith-watchdog-timeout")
        times = {name: f"{2 * needs}s"}
        if cib_fencing.gives_watchdog_up({**there, **times}):
            times["stonith-timeout"] = times[name]
        crm_change.apply({"properties": times})
    return True


def give_up() -> None:
    """Before SBD goes, without which Pacemaker would end itself. Manual fencing takes its place in the same
    transaction, until the cluster has what pillar declares."""
    there = cib_configuration.model(crm.query(), ["properties"])["properties"]
    if cmha_sbd.timeout(there):
        name, _ = cib_values.said_property(there, "stonith-watchdog-timeout")
        crm_change.apply({"properties": {name: "0"}, "primitives": manual.describe()})
