"""The end of a service that runs on this host while Pacemaker has its own on the peer."""

from __future__ import annotations

import os
import time

from salt.exceptions import CommandExecutionError

from _cmha.cib import configuration
from _cmha.cloudera import running
from _cmha.cloudera.host_files import HostFiles
from _cmha.host.actions import cmha_pause
from _cmha.host.dunders import __grains__
from _cmha.host.pacemaker import crm
from _cmha.pacemaker import crm_mon
from _cmha.util import processes
from _cmha.util.deadline import try_within

_HOST = HostFiles()
# The command line of a process whose storage hangs may hang too
_LOOK_SECONDS = 10


def age(role: str) -> float | None:
    """Of the oldest process, since roles outlive the restart of their agent."""
    return max(_find_ages(role).values(), default=None)


def stop(resource: str, service: str, role: str, peer: str) -> str | None:
    """The master's look is some seconds old, and the cluster may have sent the service here since."""
    if crm.running() and (objection := _why_not_stopped(resource, peer)):
        return objection
    advice = "kill the service's processes on that host, or power the host off"
    try:
        cmha_pause.stop(resource, service, role)
    except CommandExecutionError as error:
        raise CommandExecutionError(f"{error}; {advice}") from None
    # without an agent of cmha's, only the service manager has been asked
    if left := _find_ages(role):
        raise CommandExecutionError(
            f"{__grains__['id']}: {service} is still running after it was stopped (pid "
            f"{', '.join(left)}); {advice}"
        )
    return None


def _why_not_stopped(resource: str, peer: str) -> str | None:
    maintenance = configuration.maintenance(crm.query())
    if maintenance["on"] and not maintenance["ours"]:
        return "the pair is paused"
    cluster = crm.status()
    if peer not in cluster["nodes"] or crm_mon.condition(cluster["nodes"][peer]) != "online":
        return f"{peer} isn't online"
    found = cluster["resources"].get(resource)
    is_on_peer = found and found["nodes"] == found["started"] == [peer] and not found["failed"]
    if not is_on_peer or processes.is_being_started("/proc", resource):
        return f"Pacemaker is moving or recovering {resource}"
    return None


def _find_ages(role: str) -> dict[str, float]:
    """In seconds, by pid. proc(5): the 22nd field of stat has the start, in ticks since the boot."""
    found = try_within(
        _LOOK_SECONDS, "the service's processes", lambda: dict(running.find_processes(_HOST, role))
    )
    now, ticks = time.clock_gettime(time.CLOCK_BOOTTIME), os.sysconf("SC_CLK_TCK")
    return {
        os.path.basename(process): now - int(stat[19]) / ticks
        for process in found or ()
        if (stat := processes.read_stat(process)[1])
    }
