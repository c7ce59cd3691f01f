"""
SBD, which ends its host when the others take that for dead: whether it suits what a cluster shall count on.
"""

import os
import re

import salt.utils.files
from salt.exceptions import CommandExecutionError

from _cmha.fencing import in_cib as cib_fencing
from _cmha.fencing import sbd as cmha_sbd
from _cmha.host.dunders import __grains__
from _cmha.host.pacemaker import crm
from _cmha.host.sbd import sbd_disk, watchdog
from _cmha.host.system import cmha_bounded, cmha_services, started_with
from _cmha.pacemaker import values as cib_values
from _cmha.util import environment_file, shell_variables
from _cmha.util.findings import Finding
from _cmha.util.processes import cluster_pids

# Where a distribution keeps its settings, and where its process says that it runs
_SETTINGS = ("/etc/sysconfig/sbd", "/etc/default/sbd")
_PID = ("/run/sbd.pid", "/var/run/sbd.pid")
_PROC = "/proc"
_SERVICE = "sbd"
_INIT_SCRIPT, _BOOTED_BY_SYSTEMD = "/etc/init.d/sbd", "/run/systemd/system"
# It shows that cmha has set SBD up
DROP_IN = "/etc/systemd/system/sbd.service.d/cmha.conf"

_TIMEOUT = "stonith-watchdog-timeout"
_DISK_OPTION, _NAME_OPTION = (re.compile(rf"(?:^|\s)-{each}\s*(\S+)") for each in "dn")
_WITHOUT_IT = (
    "to continue with the other disks, remove this disk from fencing:sbd:SBD_DEVICE, and run the "
    "orchestration"
)
# For ``started_with``: of which file, and whose
_READS = ("sbd-settings", "sbd")
# What cmha writes there; the rest is the administrator's
_OURS = ("SBD_DEVICE", "SBD_WATCHDOG_DEV", "SBD_WATCHDOG_TIMEOUT", "SBD_PACEMAKER", "SBD_OPTS")
# How the process calls itself that reads a disk
_WATCHER = re.compile(r"sbd: watcher: (?P<disk>\S+) - slot: (?P<number>\d+)")


def problems(properties, starts=False):
    """
    Why Pacemaker would end itself on this host, and all that runs there with it, when the cluster has these
    properties: it does where it is to count on a watchdog, and SBD doesn't run, or needs longer.

    properties
        The cluster's properties, by name.
    starts
        Corosync is still to start here, and SBD with it.

    Returns a list of findings.

    Source: Pacemaker's lib/common/watchdog.c; ``sbd(8)``.
    """
    wanted = timeout(properties)
    if not wanted:
        return []
    name, value = _said(properties)
    there = cmha_services.at_boot(_SERVICE) if starts else running()
    if not there:
        doing = "start with Corosync" if starts else "run"
        return [
            cmha_sbd.unfit(
                f"{name} is {value}, but SBD doesn't {doing} on this host, so Pacemaker would shut down",
                f"set up SBD (docs/fencing.md, SBD), or set {name}: 0 while the cluster runs",
            )
        ]
    needs = _watchdogs_time()
    if isinstance(wanted, int) and isinstance(needs, int) and 0 < wanted <= needs:
        return [
            cmha_sbd.unfit(
                f"{name} is {value}, but SBD's watchdog needs {needs / 1000:g} s to reset this host "
                "(SBD_WATCHDOG_TIMEOUT), so Pacemaker would shut down, or start the service on the peer "
                "while the service still runs here",
                f"set {name}: {2 * needs / 1000:g}s",
            )
        ]
    return []


def unfit(wanted):
    """
    Why SBD couldn't run on this host as pillar wants it.

    wanted
        See ``cmha_sbd.set_up``.

    Returns a list of findings.

    Source: ``sbd(8)``.
    """
    init = __grains__.get("init")
    if init != "systemd":  # elsewhere SBD doesn't start with Corosync
        return [
            cmha_sbd.unfit(
                f"SBD needs systemd, and this host has {init}",
                "use a fence device, see docs/fencing.md",
            )
        ]
    found = [sbd_disk.unfit(disk, wanted) for disk in wanted["disks"]]
    faults = [fault for fault in found if fault]
    if len(faults) < len(found):
        faults = [fault.advising(_WITHOUT_IT) for fault in faults]
    no_watchdog = watchdog.why_unfit(wanted["settings"]["SBD_WATCHDOG_DEV"])
    return [*faults, no_watchdog] if no_watchdog else faults


def options_with_name(name: str) -> str:
    """This host's ``SBD_OPTS``, with that name. Without one SBD seeks its node by ``uname -n``."""
    return f"{_NAME_OPTION.sub('', _setting('SBD_OPTS', ''))} -n {name}".strip()


def is_over(properties: dict) -> bool:
    """Of a pair whose pillar has no SBD, and these properties: whether cmha has set one up without a disk,
    which nobody has taken over."""
    return os.path.exists(DROP_IN) and not timeout(properties) and not watched()


def why_not_found(node: str) -> "Finding | None":
    """Why SBD would never find this host's node in Pacemaker, and so never learn that it has no quorum."""
    name = slot()
    if name.lower() == node.lower():
        return None
    return cmha_sbd.unfit(
        f"SBD calls this host {name}, but its node is {node}, so SBD would never reset this host when it "
        "is cut off",
        f"add -n {node} to SBD_OPTS and restart the cluster on this host, or have cmha set SBD up",
    )


def pending(wanted, is_over=False):
    """
    What of SBD's settings the running cluster of this host gets at its next start: SBD starts with Corosync.

    wanted
        See ``cmha_sbd.set_up``; ``None`` where pillar leaves SBD alone.
    is_over
        See that function.

    Returns a mapping by name: ``{'old': …, 'new': …}``.
    """
    if not wanted:
        return {"SBD": {"old": "runs", "new": None}} if is_over and running() else {}
    # to an SBD that runs, an empty setting and a missing one are the same
    declared = {name: (value or "").strip("\"'") for name, value in wanted["settings"].items()}
    there = {name: _setting(name, "") for name in declared}
    changes = {
        name: {"old": there[name] or None, "new": value}
        for name, value in declared.items()
        if there[name] != value
    }
    if not running():
        changes["SBD"] = {"old": None, "new": "runs"}
    elif not changes and _is_outdated():
        changes["SBD"] = {
            "old": "runs with other settings",
            "new": "runs with the settings from pillar",
        }
    return changes


def disks_found(wanted):
    """
    Which disks this host finds where pillar has those that it shares with the other one.

    wanted
        See ``pending``.

    Returns by file the ``id`` that ``sbd_disk.head`` says; ``None`` where none is prepared for SBD.
    """
    return {disk: _head(disk).get("id") for disk in (wanted or {}).get("disks", ())}


def remember():
    """Remember which settings the SBD has that runs here, before they are changed."""
    started_with.note(*_READS, _ours())


def _ours():
    return " ".join(f"{name}={_setting(name, '')}" for name in _OURS)


def _is_outdated():
    now = _ours()
    return started_with.digest(*_READS, now) != now


def too_quick(properties, sync_timeout):
    """
    Why the times of the SBD that runs here don't suit a quorum device.

    properties
        The cluster's properties, by name.
    sync_timeout
        Milliseconds, see ``corosync-qdevice(8)``.

    Returns a finding, or ``None``.

    Source: ``sbd(8)``; Corosync's ``sync_timeout``.
    """
    if not running():
        return None
    if disks := watched():
        faults = (sbd_disk.too_quick(disk, _head(disk), sync_timeout) for disk in disks)
        return next(filter(None, faults), None)
    needs, waits = _watchdogs_time(), timeout(properties)
    if not waits or not isinstance(needs, int):
        return None
    if str(waits).startswith("-"):  # Pacemaker then takes twice the watchdog's time
        waits = 2 * needs
    if needs <= sync_timeout:
        return cmha_sbd.unfit(
            f"SBD's watchdog resets this host after {needs / 1000:g} s (SBD_WATCHDOG_TIMEOUT), but Corosync "
            f"waits up to {sync_timeout / 1000:g} s for the quorum device when a host is lost, so SBD "
            "doesn't trust the quorum",
            f"set SBD_WATCHDOG_TIMEOUT={cmha_sbd.least_timeout(sync_timeout)} on both hosts, see "
            "docs/fencing.md, SBD",
        )
    least = cmha_sbd.least_wait(needs // 1000, sync_timeout)
    if isinstance(waits, int) and waits < least * 1000:
        return cmha_sbd.unfit(
            f"the peer counts this host as fenced after {waits / 1000:g} s ({_TIMEOUT}), but the reset "
            f"may take {least} s, so both hosts may run the service",
            f"set {_TIMEOUT} to at least {least}s, and orchestrate",
        )
    return None


def settings():
    """Those of SBD's settings on this host that pillar has a key for, where they are set; a mapping."""
    found = {name: _setting(name, "") for name in ("SBD_WATCHDOG_DEV", "SBD_WATCHDOG_TIMEOUT")}
    found = {"SBD_DEVICE": ";".join(watched()), **found}
    return {name: value for name, value in found.items() if value}


def watched():
    """The disks by which SBD learns here that this host is fenced, as its settings say; a list."""
    named = cmha_sbd.listed(_setting("SBD_DEVICE", ""))
    return named + _DISK_OPTION.findall(_setting("SBD_OPTS", ""))


def environment():
    """
    Those of SBD's settings that ``fence_sbd`` reads from its environment, where Pacemaker's unit puts them;
    a mapping.

    Source: Pacemaker's ``pacemaker.service``; ``fence_sbd(8)``.
    """
    settings = {name: _setting(name, "") for name in ("SBD_DEVICE", "SBD_OPTS")}
    return {name: value for name, value in settings.items() if value}


def read_disks():
    """
    The disks that the SBD which runs here reads; a list. It keeps those of its start, whatever its settings
    say by now. One that is lost may be missing.

    Source: the titles of its processes, in SBD's sbd-md.c.
    """
    return sorted({watcher["disk"] for watcher in _watchers()})


def _watchers():
    titles = (_read([os.path.join(_PROC, pid, "cmdline")]) for pid in cluster_pids(_PROC))
    return filter(None, map(_WATCHER.match, titles))


def slot(wanted=None):
    """
    The name by which SBD takes its place on the disks when it starts here, and seeks its node.

    wanted
        See ``pending``: with these settings.

    Source: ``sbd(8)``, "-n".
    """
    options = wanted["settings"]["SBD_OPTS"].strip('"') if wanted else _setting("SBD_OPTS", "")
    return next(iter(_NAME_OPTION.findall(options)), os.uname().nodename)


def slot_taken():
    """
    The name of the place at which the SBD that runs here listens: it keeps the one that it took at its start.
    ``None`` where it reads no disk.

    Source: ``sbd(8)``, "list"; the title of its process, in SBD's sbd-md.c.
    """
    watcher = next(_watchers(), None)
    if not watcher:
        return None
    listed = cmha_bounded.run(["sbd", "-d", watcher["disk"], "list"])["stdout"]
    names = dict(re.findall(r"^(\d+)\t([^\t]+)\t", listed, re.MULTILINE))
    return names.get(watcher["number"])


def in_the_way(properties, has_device):
    """
    Why an SBD that pillar doesn't set up, and that starts with Corosync, does harm here. It may be left of
    an earlier pillar.

    properties
        The cluster's properties, by name, as pillar has them.
    has_device
        Whether pillar has a quorum device.

    Returns a list of findings.

    Source: ``sbd(8)``.
    """
    if not _read(_SETTINGS) or not cmha_services.at_boot(_SERVICE):
        return []
    disks = watched()
    if not disks and not has_device and not timeout(properties):
        return [
            cmha_sbd.unfit(
                "SBD is enabled on this host with neither a disk nor a quorum device, so SBD would reset "
                "this host as soon as the peer is lost",
                "add one of the two, or see docs/fencing.md, Stop using SBD",
            )
        ]
    if disks and not any(map(_head, disks)):
        return [
            cmha_sbd.unfit(
                f"SBD is enabled on this host, but {' and '.join(disks)} is missing or not prepared for "
                "SBD, so Corosync can't start",
                "fix the disk, or turn SBD off: systemctl disable sbd",
            )
        ]
    return []


def _watchdogs_time():
    """Milliseconds, or a text that nobody understands."""
    # to systemd a comment after the value is part of it; SBD reads the number at its start
    said = _setting("SBD_WATCHDOG_TIMEOUT", "5")
    return cib_values.duration(re.split(r"[#;]", said)[0].strip())


def _head(disk):
    try:
        return sbd_disk.head(disk) or {}
    except CommandExecutionError:
        return {}


def timeout(properties):
    """
    After how long a cluster with these properties takes it that a watchdog has ended a host.

    properties
        The cluster's properties, by name.

    Returns milliseconds, 0 where it doesn't count on any; the text where that is no number for all versions
    of Pacemaker.
    """
    return cib_values.duration(str(_said(properties)[1]))


def _said(properties):
    """The property, under the name that it has here, and its value."""
    name, value = cib_values.said_property(properties, _TIMEOUT)
    return name, "0" if value is None else value


def running():
    """Whether SBD runs on this host."""
    pid = _first_line(_PID)
    if pid not in cluster_pids(_PROC):
        return False
    return _first_line([os.path.join(_PROC, pid, "comm")]) == "sbd"


def goes_by_quorum():
    """
    Whether SBD runs here without a disk: then it ends this host as soon as that has no quorum, in maintenance
    mode, too. One whose settings have lost their disks counts as such: it is after its next start.
    """
    if not running():
        return False
    if not watched():
        return True
    # its settings may have got their disks since it was started
    return _is_outdated() and cib_fencing.has_watchdog(crm.query())


def _setting(name, default):
    """One of SBD's settings, as its unit gets it, or its init script."""
    text = _read(_SETTINGS)
    if os.path.exists(_INIT_SCRIPT) and not os.path.isdir(_BOOTED_BY_SYSTEMD):
        return shell_variables.parse(text).get(name) or default
    return environment_file.parse(text, _systemd_version).get(name) or default


def _systemd_version():
    said = re.search("[0-9]+", cmha_bounded.run(["systemctl", "--version"])["stdout"])
    return int(said[0]) if said else 0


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
