"""
SBD, which ends its host when the others take that for dead: whether it suits what a cluster shall count on.
"""

import os
import re
import stat

import salt.utils.files
from salt.exceptions import CommandExecutionError

# Where a distribution keeps its settings, and where its process says that it runs
_SETTINGS = ("/etc/sysconfig/sbd", "/etc/default/sbd")
_PID = ("/run/sbd.pid", "/var/run/sbd.pid")
_PROC = "/proc"
_SERVICE = "sbd"

_TIMEOUT = "stonith-watchdog-timeout"
_ON_COMMAND_LINE = re.compile(r"(?:^|\s)-d\s*(\S+)")
# For ``started_with``: of which file, and whose
_READS = ("sbd", "sbd")


def __virtual__():
    return True


def problems(properties, starts=False):
    """
    Why Pacemaker would end itself on this host, and all that runs there with it, when the cluster has these
    properties: it does where it is to count on a watchdog, and SBD doesn't run, or needs longer.

    properties
        The cluster's properties, by name.
    starts
        Corosync is still to start here, and SBD with it.

    Returns a list of lines.

    Source: Pacemaker's lib/common/watchdog.c; ``sbd(8)``.

    CLI Example:

    .. code-block:: bash

        salt cms1 sbd.problems '{stonith-watchdog-timeout: 10s}'
    """
    wanted = timeout(properties)
    if not wanted:
        return []
    name, value = _said(properties)
    there = __salt__["services.at_boot"](_SERVICE) if starts else running()
    if not there:
        doing = "start with Corosync" if starts else "run"
        return [
            f"{name} is {value}, and SBD doesn't {doing} here: Pacemaker would end itself; set SBD up, see "
            f"docs/fencing.md, SBD, or {name}: 0 while the cluster runs"
        ]
    needs = _watchdogs_time()
    if isinstance(wanted, int) and isinstance(needs, int) and 0 < wanted <= needs:
        return [
            f"{name} is {value}, and SBD's watchdog here needs {needs / 1000:g} s (SBD_WATCHDOG_TIMEOUT): "
            "Pacemaker would end itself, or start elsewhere what may still run here; make it twice as long"
        ]
    return []


def unfit(wanted):
    """
    Why SBD couldn't run on this host as pillar wants it.

    wanted
        See ``cmha_sbd.set_up``.

    Returns a list of lines.

    Source: ``sbd(8)``.

    CLI Example:

    .. code-block:: bash

        salt cms1 sbd.unfit '{settings: {SBD_WATCHDOG_DEV: /dev/watchdog}, disks: [], timeout: null}'
    """
    watchdog = wanted["settings"]["SBD_WATCHDOG_DEV"]
    lines = [__salt__["sbd_disk.unfit"](disk, wanted["timeout"]) for disk in wanted["disks"]]
    if not _is_watchdog(watchdog) and not _loads_driver():
        lines.append(
            f"{watchdog} isn't there, or is no watchdog, and SBD needs one: load its driver; without hardware"
            " for it: modprobe softdog, and for the next boot see docs/fencing.md, SBD"
        )
    return [line for line in lines if line]


def pending(wanted):
    """
    What of SBD's settings the running cluster of this host gets at its next start: SBD starts with Corosync.

    wanted
        See ``cmha_sbd.set_up``; ``None`` where pillar leaves SBD alone.

    Returns a mapping by name: ``{'old': …, 'new': …}``.

    CLI Example:

    .. code-block:: bash

        salt cms1 sbd.pending '{settings: {SBD_WATCHDOG_TIMEOUT: "15"}, disks: [], timeout: 15}'
    """
    if not wanted:
        return {}
    declared = {name: value.strip("\"'") for name, value in wanted["settings"].items()}
    there = {name: _setting(name, "") for name in declared}
    changes = {
        name: {"old": there[name] or None, "new": value}
        for name, value in declared.items()
        if there[name] != value
    }
    if not running():
        changes["SBD"] = {"old": None, "new": "runs"}
    elif not changes and __salt__["started_with.is_outdated"](*_READS, _settings_file()):
        changes["SBD"] = {"old": "runs with other settings", "new": "runs with those of pillar"}
    return changes


def disks_found(wanted):
    """
    Which disks this host finds where pillar has those that it shares with the other one.

    wanted
        See ``pending``.

    Returns by file the ``id`` that ``sbd_disk.head`` says; ``None`` where none is prepared for SBD.

    CLI Example:

    .. code-block:: bash

        salt cms1 sbd.disks_found '{settings: {}, disks: [/dev/disk/by-id/scsi-3600a0b80], timeout: null}'
    """
    return {disk: _head(disk).get("id") for disk in (wanted or {}).get("disks", ())}


def gives_time(settings, test=False):
    """
    See to it that the cluster waits long enough for watchdogs, before they get more time: a Pacemaker that
    counts on them ends itself where its own time isn't longer than SBD's.

    settings
        Those of SBD that are to be written, by name.
    test
        Change nothing.

    Returns whether they can be written here now: only a cluster that runs can be told to wait longer.

    CLI Example:

    .. code-block:: bash

        salt cms1 sbd.gives_time '{SBD_WATCHDOG_TIMEOUT: "35"}' test=True
    """
    there = __utils__["cib.model"](__salt__["crm.query"](), ["properties"])["properties"]
    waits, needs = timeout(there), int(settings["SBD_WATCHDOG_TIMEOUT"])
    if not isinstance(waits, int) or waits <= 0 or waits > needs * 1000:
        return True
    if not __salt__["crm.running"]():
        return False
    if not test:
        name, _ = _said(there)
        times = {name: f"{2 * needs}s"}
        if __utils__["cib_fencing.gives_watchdog_up"]({**there, **times}):
            times["stonith-timeout"] = times[name]
        __salt__["crm.apply"]({"properties": times})
    return True


def remember():
    """
    Remember which settings the SBD has that runs here, before they are changed.

    CLI Example:

    .. code-block:: bash

        salt cms1 sbd.remember
    """
    __salt__["started_with.note"](*_READS, _settings_file())


def useless(agent, params, time):
    """
    Why a fence device would end no host, though it answers; see ``unwatched`` and ``too_slow``.

    agent, params, time
        See ``too_slow``.

    CLI Example:

    .. code-block:: bash

        salt cms1 sbd.useless stonith:fence_sbd '{devices: /dev/disk/by-id/scsi-3600a0b80}' 60000
    """
    return unwatched(agent, params) or too_slow(agent, params, time)


def unwatched(agent, params):
    """
    Why a fence device that writes to SBD's disk would end no host, though the disk can be read: SBD watches
    another one here. The disk keeps the names of the hosts, so whoever asks it finds them.

    agent
        As in a primitive.
    params
        The device's parameters.

    Returns a line, or ``None``; that, too, where the agent is another one.

    Source: ``sbd(8)``; ``fence_sbd(8)``.

    CLI Example:

    .. code-block:: bash

        salt cms1 sbd.unwatched stonith:fence_sbd '{devices: /dev/disk/by-id/scsi-3600a0b80}'
    """
    named = _disks_of(agent, params)
    watched = _watched()
    there = {os.path.realpath(each) for each in watched}
    others = [each for each in named if os.path.realpath(each) not in there]
    if not others:
        return None
    return (
        f"it writes to {' and '.join(others)}, and SBD here watches {' and '.join(watched) or 'no disk'} "
        "(SBD_DEVICE): a host that is fenced so would run on; name the same disks in both"
    )


def too_quick(properties, sync_timeout):
    """
    Why the watchdog would end this host, too, when the other one is lost: it doesn't wait as long as Corosync
    may do for the vote of the quorum device.

    properties
        The cluster's properties, by name.
    sync_timeout
        Milliseconds, see ``corosync-qdevice(8)``.

    Returns a line, or ``None``.

    Source: ``sbd(8)``; Corosync's ``sync_timeout``.

    CLI Example:

    .. code-block:: bash

        salt cms1 sbd.too_quick '{stonith-watchdog-timeout: 70s}' 30000
    """
    needs = _watchdogs_time()
    if (
        not timeout(properties)
        or not running()
        or not isinstance(needs, int)
        or needs > sync_timeout
    ):
        return None
    least = __utils__["cmha_sbd.least_timeout"](sync_timeout)
    return (
        f"SBD's watchdog waits {needs / 1000:g} s here (SBD_WATCHDOG_TIMEOUT), and Corosync up to "
        f"{sync_timeout / 1000:g} s for the quorum device when a host is lost: the host that is left may be "
        f"reset, too; set SBD_WATCHDOG_TIMEOUT={least // 1000} on both hosts, see "
        "docs/fencing.md, SBD"
    )


def left_behind(xml, wanted, declared):
    """
    The fence devices of a cluster that write to a disk which SBD will watch no more, since pillar has another
    one or none: who is fenced so would run on.

    xml
        The CIB as text.
    wanted
        See ``pending``.
    declared
        The names of the devices that pillar has, which get its disks, or takes away.

    Returns a list of lines.

    CLI Example:

    .. code-block:: bash

        salt cms1 sbd.left_behind "$(cat cib.xml)" '{disks: []}' '[]'
    """
    there = __utils__["cib.model"](xml, ["primitives"])["primitives"]
    return [
        f"{name} fences by a disk that SBD would watch no more, so a host would run on that is taken for "
        f"dead; say pacemaker: {{absent: {{primitives: [{name}]}}}} for this pair"
        for name, each in there.items()
        if name not in declared
        and not set(_disks_of(each["agent"], each.get("params", {}))) <= set(wanted["disks"])
    ]


def missing(xml):
    """
    Why nobody could fence this host by a disk, though the disk can be read: SBD, which would end the host,
    doesn't run here, or watches another disk. Whoever writes to the disk takes it for dead all the same.

    xml
        The CIB as text.

    Returns a list of lines.

    Source: ``sbd(8)``.

    CLI Example:

    .. code-block:: bash

        salt cms1 sbd.missing "$(cat cib.xml)"
    """
    if not any(map(__utils__["cmha_sbd.writes_to_disk"], __utils__["cib_fencing.agents"](xml))):
        return []
    if running():
        there = __utils__["cib.model"](xml, ["primitives"])["primitives"]
        found = {
            name: unwatched(each["agent"], each.get("params", {})) for name, each in there.items()
        }
        return [f"{name}: {why}" for name, why in found.items() if why]
    return [
        "SBD doesn't run here, so this host goes on when it is fenced by the disk: two servers would be "
        "active; SBD starts with Corosync, see docs/fencing.md, SBD"
    ]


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

    Returns a line, or ``None``; that, too, where the agent is another one, or the disk doesn't say.

    Source: ``sbd(8)``, "dump"; ``fence_sbd(8)``.

    CLI Example:

    .. code-block:: bash

        salt cms1 sbd.too_slow stonith:fence_sbd '{devices: /dev/disk/by-id/scsi-3600a0b80}' 60000
    """
    if not __utils__["cmha_sbd.writes_to_disk"](agent):
        return None
    disks = _disks_of(agent, params) or _disks(_setting("SBD_DEVICE", ""))
    waits = max((_head(disk).get("msgwait", 0) for disk in disks), default=0)
    if waits * 1000 < time:
        return None
    return (
        f"SBD waits {waits} s (msgwait of {', '.join(disks)}) until the other host has ended, and Pacemaker "
        f"ends the agent after {time / 1000:g} s, so nobody would be fenced; set pcmk_reboot_timeout: "
        f"{2 * waits}s"
    )


def _watched():
    """The disks by which SBD learns here that this host is fenced."""
    options = _setting("SBD_OPTS", "")
    return _disks(_setting("SBD_DEVICE", "")) + _ON_COMMAND_LINE.findall(options)


def _watchdogs_time():
    """Milliseconds, or a text that nobody understands."""
    return __utils__["cib_values.duration"](_setting("SBD_WATCHDOG_TIMEOUT", "5"))


def _disks_of(agent, params):
    return __utils__["cmha_sbd.named_disks"](agent, params)


def _disks(said):
    return __utils__["cmha_sbd.listed"](said)


def _head(disk):
    try:
        return __salt__["sbd_disk.head"](disk) or {}
    except CommandExecutionError:
        return {}


def timeout(properties):
    """
    After how long a cluster with these properties takes it that a watchdog has ended a host.

    properties
        The cluster's properties, by name.

    Returns milliseconds, 0 where it doesn't count on any; the text where that is no number for all versions
    of Pacemaker.

    CLI Example:

    .. code-block:: bash

        salt cms1 sbd.timeout '{stonith-watchdog-timeout: 10s}'
    """
    return __utils__["cib_values.duration"](str(_said(properties)[1]))


def _said(properties):
    """The property, under the name that it has here, and its value."""
    name, value = __utils__["cib_values.said_property"](properties, _TIMEOUT)
    return name, "0" if value is None else value


def running():
    """
    Whether SBD runs on this host.

    CLI Example:

    .. code-block:: bash

        salt cms1 sbd.running
    """
    pid = _first_line(_PID)
    if not pid.isdigit():
        return False
    return _first_line([os.path.join(_PROC, pid, "comm")]) == "sbd"


def goes_by_quorum():
    """
    Whether SBD runs here without a disk: then it ends this host as soon as that has no quorum, in maintenance
    mode, too.

    CLI Example:

    .. code-block:: bash

        salt cms1 sbd.goes_by_quorum
    """
    return running() and not _watched()


def _setting(name, default):
    """One of SBD's settings, which a shell would read."""
    found = default
    for line in _read(_SETTINGS).splitlines():
        said = re.fullmatch(rf"\s*(?:export\s+)?{name}=(.*?)\s*(?:#.*)?", line)
        if said:
            found = said.group(1).strip("\"'") or default
    return found


def _is_watchdog(path):
    """Also /dev/null, with which SBD does without."""
    try:
        return stat.S_ISCHR(os.stat(path).st_mode)
    except OSError:
        return False


def _loads_driver():
    """Whether SBD's unit does it when it starts; until then there may be no watchdog, as after a boot."""
    return (
        "modprobe" in __salt__["bounded.run"](["systemctl", "cat", f"{_SERVICE}.service"])["stdout"]
    )


def _settings_file():
    return next(filter(os.path.exists, _SETTINGS), _SETTINGS[0])


def _first_line(paths):
    return _read(paths).partition("\n")[0].strip()


def _read(paths):
    for path in paths:
        try:
            with salt.utils.files.fopen(path, "r", errors="replace") as file:
                return file.read()
        except OSError:
            continue
    return ""
