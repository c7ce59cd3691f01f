"""
After a start that failed: this host leaves its cluster again. A Corosync that is half in blocks Pacemaker on
the other host.
"""

from __future__ import annotations

import contextlib
import os
import signal
from typing import Any

import salt.utils.systemd
from salt.exceptions import CommandExecutionError

from _cmha.host.answers import cmha_host
from _cmha.host.pacemaker import crm
from _cmha.host.sbd import cmha_sbd
from _cmha.host.system import cmha_bounded
from _cmha.pacemaker import crm_mon
from _cmha.util import polling
from _cmha.util.daemon_logs import PROGRAMS
from _cmha.util.processes import cluster_pids, read_stat

_SERVICES = ("pacemaker", "corosync-qdevice", "corosync")  # in the order in which they stop
_PROC = "/proc"
_NAME_LENGTH = 15  # of a process, in the kernel
_STOP_SECONDS = 20  # a daemon that runs no resources needs about one
_END_SECONDS = 5
_LOOK_SECONDS = 5, 15  # for each tool, and for all


def take_out(
    resource: str,
    keep: str | None = None,
    spare: str | None = None,
    saltenv: str | None = None,
    pillarenv: str | None = None,
) -> dict[str, str | None]:
    """Stop Pacemaker and Corosync on this host, and kill what doesn't stop."""
    environment = saltenv, pillarenv
    was_running = any(map(_pids, _SERVICES))
    why = (keep or _why_keep(resource, environment)) if was_running else None
    if why:
        return _result("kept", why=why)
    killed = []
    # also where nothing runs: systemd may be about to start a failed daemon again
    for service in _SERVICES:
        if _stop(service):
            continue
        why = _why_spare(service, resource, spare, environment)
        if why:
            return _result("hangs", service, why)
        _kill(service)
        if not _stop(service):
            return _result("hangs", service, "it is still running after SIGKILL")
        killed.append(service)
    if killed:
        return _result("killed", " and ".join(killed))
    return _result("stopped" if was_running else "out")


def _result(
    outcome: str, daemons: str | None = None, why: str | None = None
) -> dict[str, str | None]:
    return {"outcome": outcome, "daemons": daemons, "why": why}


def _why_keep(resource: str, environment: tuple[str | None, ...]) -> str | None:
    cluster, resources = _ask_pacemaker()
    conditions = [crm_mon.condition(node) for node in cluster.get("nodes", {}).values()]
    if cluster.get("dc") and sum(map(crm_mon.is_in, conditions)) > 1:
        return "both nodes are online"
    return _why_serving(resource, resources, environment)


def _why_serving(
    resource: str, resources: list[str], environment: tuple[str | None, ...]
) -> str | None:
    try:
        state = cmha_host.service(*environment)
    except CommandExecutionError as error:
        state = str(error)
    if state == "running" or resource in resources:
        return f"{resource} runs there"
    return None if state == "stopped" else f"it is unknown whether {resource} runs there: {state}"


def _why_spare(
    service: str, resource: str, spare: str | None, environment: tuple[str | None, ...]
) -> str | None:
    """Asks anew: Pacemaker may have started something meanwhile."""
    if cmha_sbd.running():
        return "SBD would reboot the host"
    if service != "pacemaker":
        return None
    _, resources = _ask_pacemaker()
    why = _why_serving(resource, resources, environment)
    if not why and resources:
        why = f"{' and '.join(resources)} would keep running"
    return why or spare


def _ask_pacemaker() -> tuple[dict[str, Any], list[str]]:
    """The cluster's status, and the resources on this node; both empty where Pacemaker doesn't answer."""
    with contextlib.suppress(CommandExecutionError), cmha_bounded.hurry(*_LOOK_SECONDS):
        if crm.running():
            cluster = crm.status()
            here = _node_name()
            return cluster, [
                name for name, each in cluster["resources"].items() if here in each["nodes"]
            ]
    return {}, []


def _node_name() -> str:
    try:
        return str(crm.node())
    except CommandExecutionError:  # the controller tells it, and may be what hangs
        return os.uname().nodename


def _stop(service: str) -> bool:
    """Whether it has ended. systemd goes on with a stop that isn't waited for, and so restarts nothing."""
    if salt.utils.systemd.booted():
        command = ["systemctl", "stop", f"{service}.service"]
        if service == "corosync-qdevice":
            command.append("cmha-vote.service")  # which would start it again
    else:
        command = ["service", service, "stop"]
    cmha_bounded.run(command, _STOP_SECONDS)
    return polling.until(lambda: not _pids(service), _END_SECONDS, 0.2).is_reached


def _kill(service: str) -> None:
    for pid in _pids(service):
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, signal.SIGKILL)


def _pids(service: str) -> list[int]:
    """Its live processes, without those of containers. pacemakerd comes first: it would start the others
    again."""
    names = [name[:_NAME_LENGTH] for name in PROGRAMS[service]]
    namespace = os.readlink(f"{_PROC}/self/ns/pid")
    found = []
    for pid in cluster_pids(_PROC):
        with contextlib.suppress(OSError):
            name, fields = read_stat(f"{_PROC}/{pid}")
            is_alive = name in names and fields[0] != "Z"
            if is_alive and os.readlink(f"{_PROC}/{pid}/ns/pid") == namespace:
                found.append((names.index(name), int(pid)))
    return [pid for _, pid in sorted(found)]
