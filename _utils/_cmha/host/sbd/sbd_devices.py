"""
Whether SBD on this host does what the cluster's fencing counts on. A device that writes to a disk reports
success when its time is over, whatever became of the host.
"""

import os

from salt.exceptions import CommandExecutionError

from _cmha.cib import configuration as cib_configuration
from _cmha.fencing import in_cib as cib_fencing
from _cmha.fencing import sbd as fencing_sbd
from _cmha.host.pacemaker import crm, crm_agents
from _cmha.host.sbd import cmha_sbd, sbd_disk
from _cmha.host.system import cmha_services
from _cmha.pacemaker import fence_agents, fence_device
from _cmha.pacemaker import meta_attributes as cib_meta
from _cmha.pacemaker import values as cib_values

_POWER_TIMEOUT = 20  # seconds, of fence-agents

_NOT_BY_QUORUM = fencing_sbd.unfit(
    "Pacemaker expects the watchdog to reset a host that is cut off (stonith-watchdog-timeout), but SBD "
    "keeps this host running as long as its disk answers, so both hosts would run the service",
    "use fence devices, and set pacemaker: {properties: {stonith-watchdog-timeout: 0}}",
)
_DOES_NOT_RUN = fencing_sbd.unfit(
    "SBD doesn't run on this host, so the host would ignore a reset request on the SBD disk, and both hosts "
    "would run the service",
    "see docs/fencing.md, SBD, for how to start SBD with Corosync",
)


def useless(agent, params, time):
    """
    Why a fence device would end no host, though it answers: SBD doesn't run here, or see ``unwatched`` and
    ``too_slow``.

    agent, params, time
        See ``too_slow``.
    """
    if not fencing_sbd.writes_to_disk(agent):
        return None
    stopped = None if cmha_sbd.running() else _DOES_NOT_RUN
    return unwatched(agent, params) or too_slow(agent, params, time) or stopped


def misses(agent, params):
    """
    Why this host would run on when a fence device has written to SBD's disk: SBD watches another disk here,
    or another slot.

    agent, params
        See ``unwatched``, also for what it returns.
    """
    if not fencing_sbd.writes_to_disk(agent):
        return None
    return unwatched(agent, params) or _unread(agent, params) or _for_another_slot(params)


def unwatched(agent, params):
    """
    Why a fence device that writes to SBD's disk would end no host, though the disk can be read: SBD watches
    another one here. The disk keeps the names of the hosts, so whoever asks it finds them.

    agent
        As in a primitive.
    params
        The device's parameters.

    Returns a finding, or ``None``; that, too, where the agent is another one.

    Source: ``sbd(8)``; ``fence_sbd(8)``.
    """
    named = _disks_of(agent, params)
    watched = cmha_sbd.watched()
    others = _others(named, watched)
    if not others:
        return None
    return fencing_sbd.unfit(
        f"the device writes to {' and '.join(others)}, but SBD on this host watches "
        f"{' and '.join(watched) or 'no disk'} (SBD_DEVICE), so the host would keep running when fenced",
        "name the same disks for the device and for SBD",
    )


def too_slow(agent, params, time):
    """
    Why a fence device that writes to SBD's disk would fence nobody, though the disk can be read: SBD waits
    for ``msgwait`` until the other host has ended, and Pacemaker ends the agent before that.

    agent
        As in a primitive.
    params
        The device's parameters.
    time
        Milliseconds that Pacemaker gives it, see ``fence_agents.time_for``.

    Returns a finding, or ``None``; that, too, where the agent is another one, or the disk doesn't say.

    Source: ``sbd(8)``, "dump"; ``fence_sbd(8)``.
    """
    if not fencing_sbd.writes_to_disk(agent):
        return None
    disks = _disks_of(agent, params) or cmha_sbd.watched()
    waits = max((_msgwait(disk) for disk in disks), default=0)
    if waits * 1000 < time:
        return _gives_up(agent, params, waits)
    return fencing_sbd.unfit(
        f"SBD gives a host {waits} s to reset (msgwait of {', '.join(disks)}), but Pacemaker gives up after "
        f"{time / 1000:g} s, so no host could be fenced",
        f"set pcmk_reboot_timeout: {2 * waits}s",
    )


def _gives_up(agent, params, waits):
    """From fence-agents 4.7 on, ``disable_timeout`` overrules ``power_timeout``. Pacemaker turns it on."""
    limit = cib_values.milliseconds(params.get("power_timeout", _POWER_TIMEOUT)) / 1000
    if agent != "stonith:fence_sbd" or not limit or limit > waits:
        return None
    is_disabled = cib_values.is_true(str(params.get("disable_timeout", True)))
    if is_disabled and "disable_timeout" in (crm_agents.parameters(agent) or ()):
        return None
    return fencing_sbd.unfit(
        f"SBD gives a host {waits} s to reset (msgwait), but fence_sbd gives up after {limit:g} s, so no "
        "host could be fenced",
        f"set power_timeout: {waits + fencing_sbd.MORE}",
    )


def left_behind(xml, wanted, pacemaker):
    """
    The fence devices of a cluster that write to a disk which SBD will watch no more, since pillar has another
    one or none, or counts on the watchdog of an SBD without any: who is fenced so would run on.

    xml
        The CIB as text.
    wanted
        See ``cmha_sbd.set_up``; ``None`` where pillar leaves SBD alone.
    pacemaker
        What pillar declares, see ``cib_declared.check_whole``. Its own devices get its disks.

    Returns a list of findings.
    """
    by_watchdog = cmha_sbd.timeout(pacemaker.get("properties", {}))
    if not wanted and (not by_watchdog or cmha_sbd.watched()):
        return []
    disks = wanted["disks"] if wanted else ()
    declared = [
        *pacemaker.get("primitives", ()),
        *pacemaker.get("absent", {}).get("primitives", ()),
    ]
    return [
        fencing_sbd.unfit(
            f"{name} fences through a disk that SBD would no longer watch, so a host would keep running "
            "when fenced",
            f"remove the device with pacemaker: {{absent: {{primitives: [{name}]}}}} for this pair",
        )
        for name, agent, params in _on_disks(xml)
        if name not in declared and _others(_disks_of(agent, params), disks)
    ]


def foreseen(xml, wanted, pacemaker, node):
    """
    What ``missing`` will say when the cluster is as pillar wants it, and SBD has started anew: beforehand,
    nothing has to be undone.

    xml, wanted, pacemaker
        See ``left_behind``.
    node
        This host's name in the cluster.

    Returns a list of findings.
    """
    if not (wanted["disks"] if wanted else cmha_sbd.watched()):
        is_counted_on = not wanted and cmha_sbd.timeout(pacemaker.get("properties", {}))
        return list(filter(None, [is_counted_on and cmha_sbd.why_not_found(node)]))
    then = _as_declared(xml, pacemaker)
    if not then or not cib_fencing.fences(then):
        return []
    starts = bool(wanted) or cmha_services.at_boot("sbd")
    on_disks = _on_disks(then)
    properties = cib_configuration.model(then, ["properties"])["properties"]
    if starts and cmha_sbd.timeout(properties) and not _is_any_for(on_disks, node):
        return [_NOT_BY_QUORUM]
    if on_disks and not starts:
        return [
            fencing_sbd.unfit(
                "SBD doesn't start with Corosync on this host, so the host would ignore a reset request on "
                "the SBD disk, and both hosts would run the service",
                "run systemctl enable sbd",
            )
        ]
    slot = cmha_sbd.slot(wanted)
    found = {name: _for_another_name(params, node, slot) for name, _, params in on_disks}
    return [why.preceded_by(f"{name}: ") for name, why in found.items() if why]


def _as_declared(xml, pacemaker):
    """``None`` where pillar doesn't go with this CIB: the cluster's own state says why."""
    sections = dict(pacemaker)
    absent, purge = sections.pop("absent", None), sections.pop("purge", None)
    try:
        return cib_configuration.difference(xml, sections, absent, purge)["xml"] or xml
    except ValueError:
        return None


def missing(xml):
    """
    Why SBD wouldn't end this host when the cluster takes it for dead: it doesn't run here, watches another
    disk or another slot than a device writes to, or has a disk where its watchdog is counted on.
    Pacemaker does that whenever no device can fence.

    xml
        The CIB as text.

    Returns a list of findings.

    Source: ``sbd(8)``.
    """
    on_disks = _on_disks(xml)
    if _is_left_to_the_watchdog(xml, on_disks):
        return [_NOT_BY_QUORUM]
    if on_disks and not cmha_sbd.running():
        return [_DOES_NOT_RUN]
    if not on_disks and cib_fencing.has_watchdog(xml):
        return list(filter(None, [cmha_sbd.why_not_found(crm.node())]))
    found = {name: misses(agent, params) for name, agent, params in on_disks}
    return [why.preceded_by(f"{name}: ") for name, why in found.items() if why]


def _is_left_to_the_watchdog(xml, on_disks):
    """Whether that is counted on for this host, though SBD has a disk here."""
    if not cib_fencing.has_watchdog(xml):
        return False
    by_settings = cmha_sbd.watched() and not cmha_sbd.goes_by_quorum()
    if not by_settings and not cmha_sbd.read_disks():
        return False
    return not (on_disks and _is_any_for(on_disks, crm.node()))


def _on_disks(xml):
    """Name, agent and parameters, also of its template, of each device that writes to SBD's disks."""
    found = [
        (name, each["agent"], each.get("params", {}))
        for name, each in cib_fencing.fence_devices(xml).items()
        if fencing_sbd.writes_to_disk(each["agent"])
    ]
    model = found and cib_configuration.model(xml)
    return [each for each in found if not cib_meta.stopped_at(model, each[0])]


def _is_any_for(on_disks, node):
    return any(_plug(params, node) for _, _, params in on_disks)


def _others(disks, known):
    """One disk may have several names."""
    there = {os.path.realpath(each) for each in known}
    return [each for each in disks if os.path.realpath(each) not in there]


def _unread(agent, params):
    """SBD's settings have got other disks since its start. It heeds what it finds on any one."""
    named = _disks_of(agent, params) or cmha_sbd.watched()
    read = cmha_sbd.read_disks()
    is_heard = len(_others(read, named)) < len(read)
    if is_heard or not read:
        return None
    return fencing_sbd.unfit(
        f"the device writes to {' and '.join(named) or 'no disk'}, but SBD on this host still reads "
        f"{' and '.join(read)} until it restarts, so the host would keep running when fenced",
        _restart(),
    )


def _restart():
    node = crm.node()
    return (
        f"run salt-run cmha.leave {node}, then salt-run cmha.rejoin {node}; in maintenance mode, run "
        f"systemctl restart corosync on {node} instead"
    )


def _for_another_slot(params):
    """The disk keeps the slot of a name that the host had once, and whoever asks for it finds it."""
    node = crm.node()
    return _for_another_name(params, node, cmha_sbd.slot()) or _for_a_name_since_the_start(
        params, node
    )


def _plug(params, node):
    """The slot by which a device fences the node; ``None`` where it is for others."""
    if not fence_agents.is_for(params, node):
        return None
    return fence_device.plug(fence_agents.for_node(params, node)) or node


def _for_another_name(params, node, slot):
    plug = _plug(params, node)
    if not plug or plug.lower() == slot.lower():
        return None
    return fencing_sbd.unfit(
        f"the device writes to the slot {plug} of SBD's disk, but this host reads the slot {slot} (uname "
        "-n, or SBD_OPTS), and would keep running when fenced",
        f"put -n {plug} into SBD_OPTS, or set plug: {slot} on the device",
    )


def _for_a_name_since_the_start(params, node):
    plug = _plug(params, node)
    taken = plug and cmha_sbd.slot_taken()
    if not taken or plug.lower() == taken.lower():
        return None
    return fencing_sbd.unfit(
        f"the device writes to the slot {plug} of SBD's disk, but this host still reads the slot {taken} "
        f"until SBD restarts, and would keep running when fenced",
        _restart(),
    )


def _disks_of(agent, params):
    return fencing_sbd.named_disks(agent, params)


def _msgwait(disk):
    try:
        return (sbd_disk.head(disk) or {}).get("msgwait", 0)
    except CommandExecutionError:
        return 0
