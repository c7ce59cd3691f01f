"""
A pause: maintenance mode that a person has entered, and that only a person ends. ``salt-run cmha.pause`` and
``salt-run cmha.resume`` look first; these functions don't.
"""

from __future__ import annotations

import contextlib
import os
from typing import Any

from salt.exceptions import CommandExecutionError

from _cmha.cib import configuration, holder, pause_mark, probes, record
from _cmha.cib.objects import MAINTENANCE
from _cmha.host.actions import service_holder
from _cmha.host.configuration import crm_change
from _cmha.host.dunders import __grains__
from _cmha.host.pacemaker import cib_disk, cmha_resource_agent, crm, crm_resource
from _cmha.host.system import cmha_bounded, start_guard
from _cmha.pacemaker import cli
from _cmha.pacemaker.vocabulary import MAINTENANCE_MARK, PAUSE_MARK
from _cmha.util import polling
from _cmha.util.host_fault import HostFaultError

_SETTLE_SECONDS = 120
# What a probe usually takes at most
_PROBE_SECONDS = 8
# As the resource agents advise it to Pacemaker
_START_SECONDS, _STOP_SECONDS = 900, 300
_AGENTS = "/usr/lib/ocf/resource.d/cm"


def begin(mark: str) -> bool:
    """Enter maintenance mode and mark it as a pause, in one transaction. A pause that is in force keeps its
    mark, and gets this one's stop."""
    earlier, stop = holder.find_mark(crm.query()), pause_mark.decode_notes(mark)["stop"]
    if stop and earlier and earlier.name == PAUSE_MARK:
        mark = pause_mark.with_stop(earlier.value, stop)
    crm_change.apply(
        {"properties": {MAINTENANCE: "true", PAUSE_MARK: mark}}, {"properties": [MAINTENANCE_MARK]}
    )
    _wait_until_settled()
    _require_mode(True)
    service_holder.note()
    return True


def is_saved() -> bool:
    """Whether this host's disk has the pause. Pacemaker gives up saving for good once a disk was full."""
    if not cib_disk.outdated(crm.query()):
        return True
    with contextlib.suppress(CommandExecutionError):
        cib_disk.save()
        return True
    return False


def end(stop: str | None = None) -> bool:
    """Leave maintenance mode, whoever has entered it, and remove cmha's marks and a stop by hand. ``stop``:
    only while the mark has this one."""

    def check(xml: str) -> None:
        mark = holder.find_mark(xml)
        if stop is not None and mark and pause_mark.decode_notes(mark.value)["stop"] != stop:
            raise CommandExecutionError(
                f"{__grains__['id']}: somebody has run cmha.pause with stop=True meanwhile, so the pair "
                "stays paused"
            )

    xml = crm.query()
    check(xml)
    service_holder.take_back()
    if configuration.maintenance(xml)["on"] and record.read_stop(xml):
        start_guard.end_stop()
    changes = crm_change.remove_if({"properties": list(pause_mark.PROPERTIES)}, check)["changes"]
    _require_mode(False)
    return f"properties:{PAUSE_MARK}" in changes


def read_notes() -> pause_mark.Notes:
    mark = holder.find_mark(crm.query())
    return pause_mark.decode_notes(mark.value if mark else "")


def note_change(node: str | None = None) -> bool:
    """In the mark of the pause, if there is one. ``node`` becomes the holder."""
    mark = holder.find_mark(crm.query())
    if not mark or mark.name != PAUSE_MARK:
        return False
    value = holder.put(pause_mark.with_change(mark.value), node or mark.holder)
    crm_change.apply({"properties": {PAUSE_MARK: value}})
    return True


def note_off(node: str) -> bool:
    """In the mark of the pause, if there is one. This node becomes the holder."""
    mark = holder.find_mark(crm.query())
    if not mark or mark.name != PAUSE_MARK:
        return False
    value = holder.put(pause_mark.with_off(mark.value, node), crm.node())
    crm_change.apply({"properties": {PAUSE_MARK: value}})
    return True


def find_agent(resource: str, service: str, role: str) -> tuple[str, dict[str, Any]]:
    """The agent that knows best whether the service runs on this host, and its parameters."""
    if not os.access(f"{_AGENTS}/{role}", os.X_OK):
        return f"service:{service}", {}
    agent, known = f"ocf:cm:{role}", configuration.primitive(crm.query(), resource)
    return agent, known.get("params", {}) if known and known["agent"] == agent else {}


def call_agent(role: str, action: str, params: dict[str, Any]) -> dict[str, Any]:
    """cmha's resource agent, past Pacemaker."""
    given = {**params, "CRM_meta_timeout": _STOP_SECONDS * 1000}
    environment = {f"OCF_RESKEY_{key}": str(value) for key, value in given.items()}
    command = [f"{_AGENTS}/{role}", action]
    return dict(cmha_bounded.run(command, seconds=_STOP_SECONDS, env=environment))


def stop(resource: str, service: str, role: str) -> bool:
    """Stop a pair's service on this host, past Pacemaker."""
    agent, params = find_agent(resource, service, role)
    if agent.startswith("ocf:"):
        answer = call_agent(role, "stop", params)
    else:
        has_unit = __grains__.get("init") == "systemd"
        command = ["systemctl", "stop", service] if has_unit else ["service", service, "stop"]
        answer = cmha_bounded.run(command, seconds=_STOP_SECONDS, env=None)
    if cmha_resource_agent.runs(agent, params)["running"] is not False:
        raise CommandExecutionError(
            f"{__grains__['id']}: {service} failed to stop: {cli.said(answer)}"
        )
    if not agent.startswith("ocf:") and __grains__.get("init") == "systemd":
        # else status would go on telling of a first start that has failed
        cmha_bounded.run(["systemctl", "reset-failed", service])
    return True


def probe(resource: str) -> bool:
    """Have Pacemaker forget what it knows of a resource, and ask its agent on each node."""
    before = probes.list_results(crm.query(), resource)
    answer = cmha_bounded.run(["crm_resource", "--refresh", "--resource", resource])
    if answer["retcode"] != 0:
        raise CommandExecutionError(
            f"{__grains__['id']}: the probe of {resource} failed: {cli.said(answer)}"
        )

    def is_probed() -> bool:
        return probes.are_renewed(before, probes.list_results(crm.query(), resource))

    # ``crm_resource --wait`` sleeps for 2 s before each look, and clients wait meanwhile
    if not polling.until(is_probed, _PROBE_SECONDS, pause=0.2):
        _wait_until_settled()
    return True


def _wait_until_settled() -> None:
    """A start or a stop that is under way goes on in maintenance mode, and may take minutes."""
    try:
        crm_resource.wait(_SETTLE_SECONDS)
    except CommandExecutionError:
        if not _has_pending():
            raise
    # that tool may return while an operation of an unmanaged resource is still at work
    if not polling.until(lambda: not _has_pending(), _START_SECONDS):
        raise CommandExecutionError(
            f"{__grains__['id']}: Pacemaker is still starting or stopping a resource after {_START_SECONDS} s"
        )


def _has_pending() -> bool:
    return any(each["pending"] for each in crm.status()["resources"].values())


def _require_mode(wanted: bool) -> None:
    if crm.status()["maintenance"] is not wanted:
        raise HostFaultError(
            f"{__grains__['id']}: maintenance mode is still {'off' if wanted else 'on'}",
            "check whether another set of cluster properties sets maintenance-mode: crm configure show",
        )
