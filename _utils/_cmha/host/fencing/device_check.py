"""Whether a fence device of the cluster would work: by its own answer, or else by Pacemaker's experience."""

from __future__ import annotations

import contextlib
import os
import time
from collections.abc import Mapping
from typing import Any

from _cmha.cib import configuration
from _cmha.fencing import passwords
from _cmha.host.fencing import cmha_fencing
from _cmha.host.pacemaker import crm
from _cmha.host.system import cmha_bounded
from _cmha.pacemaker import fence_agents, values
from _cmha.util import refused_logins
from _cmha.util.findings import WARNING, Finding

# Agents report a refused login as they report any fault. One that fails later has waited for a silent device.
_REFUSAL_SECONDS = 15
_REPLACED = Finding(
    "cannot-fence",
    WARNING,
    "the device doesn't work in Pacemaker, and the new password from pillar isn't on this host yet",
)


def find_fault(
    name: str, device: Mapping[str, Any], target: str, cib: str, seconds: float, *, is_online: bool
) -> Finding | None:
    """Why the device wouldn't fence the ``target`` from this host."""
    agent, params = device["agent"], device.get("params", {})
    # Only ``cmha_host.health`` hurries, and has a fresh pillar. Other callers are about to fence.
    if cmha_bounded.hurried() and cmha_fencing.has_replaced_password(name, params):
        return _REPLACED if _is_down(crm.status(), name) else None

    login = (agent, sorted(params.items()), _stamps_of_password_files(params), is_online)
    account = refused_logins.Account(f"device-{name}", login, refused_logins.is_backing_off())
    refusal = account.recall_refusal()
    if refusal and _last_start(cib, name, target) < int(refusal.at):
        return Finding("cannot-fence", WARNING, refusal.text)

    began = time.monotonic()
    with cmha_bounded.patience():
        answer = cmha_fencing.ask(agent, params, target, online=is_online, seconds=seconds)
    if answer["works"] is not False:
        account.note_success()
        return None
    why: Finding = answer["why"]
    if answer["late"]:  # a cloud may take its time, and work all the same
        return why if _has_failed(crm.status(), name) else None
    # cmha has advice only for what it finds before a login, such as a missing agent
    if not why.advice and time.monotonic() - began < _REFUSAL_SECONDS:
        account.note_refusal(why.text)
    return why


def are_all_down() -> bool:
    """Whether the cluster has fence devices, and Pacemaker can run none of them."""
    cluster = crm.status()
    resources = cluster["resources"].items()
    names = [name for name, each in resources if fence_agents.is_one(each["agent"])]
    return bool(names) and all(_is_down(cluster, name) for name in names)


def _has_failed(cluster: Mapping[str, Any], name: str) -> bool:
    return _is_down(cluster, name) or any(each["resource"] == name for each in cluster["failures"])


def _is_down(cluster: Mapping[str, Any], name: str) -> bool:
    """Pacemaker forgets a failure before it tries the device again, so only a start that has ended counts."""
    resource = cluster["resources"].get(name)
    if resource is None:
        return False
    would_start = resource["managed"] and cluster["with_quorum"]
    return bool(resource["failed"] or (would_start and not resource["started"]))


def _last_start(cib: str, name: str, target: str) -> int:
    """Each start of a device is a login that has worked."""
    return max(configuration.since(cib, name, node) or 0 for node in (crm.node(), target))


def _stamps_of_password_files(params: Mapping[str, Any]) -> list[tuple[int, int]]:
    stamps = []
    of_wrapper = [name for name, value in params.items() if values.is_secret_file(value)]
    for name in (*passwords.reading(), passwords.KEY, *of_wrapper):
        with contextlib.suppress(OSError):
            about = os.stat(str(params.get(name, "")))
            stamps.append((about.st_ino, about.st_mtime_ns))
    return stamps
