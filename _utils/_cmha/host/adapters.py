"""The questions that no function of the library answers as it is. Most need Salt's dunders passed on."""

from __future__ import annotations

import os
import shutil
import sys
from typing import Any

from _cmha.checks import host_findings
from _cmha.cib import dependencies
from _cmha.cloudera import mounting, roles
from _cmha.cloudera.host_files import HostFiles
from _cmha.corosync import conf
from _cmha.host.actions import cold_start, patch_job, patch_survey
from _cmha.host.answers import crm_forecast
from _cmha.host.cloudera import cmha_needs, cmha_served
from _cmha.host.corosync import device_address
from _cmha.host.dunders import __grains__, __opts__, __salt__
from _cmha.host.pacemaker import cib_disk
from _cmha.host.system import start_guard
from _cmha.questions.table import DOOR

shows_key = conf.shows_key


def begin_cib() -> Any:
    cmha_served.begin()
    return cib_disk.begin()


def start_with_peer(timeout: int) -> None:
    cold_start.with_peer(__grains__["init"], timeout)


def start_alone(peer: str, is_down: bool, timeout: int) -> None:
    cold_start.alone(peer, is_down, __grains__["init"], timeout)


def find_sign_of_life(addresses: list[str], port: int, peer: str) -> str | None:
    return cold_start.find_sign_of_life(peer, addresses, port)


def force_next_start() -> None:
    start_guard.prepare_start(force=True)


def mount(points: list[str]) -> str | None:
    return mounting.mount_all(HostFiles(), points)


def list_mount_conditions(cmha: dict[str, Any]) -> list[str]:
    """The lines of a systemd unit that keep the service from starting without its mounts."""
    if not start_guard.is_possible():
        return []
    of_fstab = cmha_needs.list_mount_points(cmha["role"], cmha.get("shared_directories") or ())
    of_cluster = dependencies.list_mounts(list(cmha["pacemaker"]["primitives"].values()))
    # systemd mustn't mount a disk that the other host may have
    return [
        *(f'RequiresMountsFor="{point}"'.replace("%", "%%") for point in of_fstab),
        *(f"AssertPathIsMountPoint={point}".replace("%", "%%") for point in of_cluster),
    ]


def list_unfenced(node: str) -> list[dict[str, Any]]:
    return host_findings.to_json(crm_forecast.unfenced(node))


def choose_address(
    minion: str, addresses: list[str], own: str, keep: bool = False
) -> dict[str, str | None]:
    """The quorum device's address as this host has kept it, and as it would choose it now."""
    old, new = device_address.read(minion), device_address.choose(minion, addresses, own)
    if keep and new != old:
        device_address.keep(minion, new)
    return {"old": old, "new": new}


def list_roles() -> list[str]:
    return roles.find_all("/proc")


def survey_patch(order: dict[str, Any]) -> Any:
    return patch_survey.survey(__salt__, __grains__["os_family"], order)


def start_patch(order: dict[str, Any]) -> None:
    program = shutil.which("salt-call", path=os.path.dirname(sys.argv[0])) or "salt-call"
    settings = ["--config-dir", os.path.dirname(__opts__["conf_file"])]
    patch_job.start(__salt__, order, [program, *settings, DOOR, "cmha_patch.work"])


def run_patch() -> None:
    patch_job.work(__salt__, __grains__["os_family"])


def read_patch(run: str, seconds: float = 0) -> Any:
    return patch_job.outcome(__salt__, __grains__["os_family"], run, seconds)


def reboot(boot_id: str) -> bool:
    patch_job.reboot(__salt__, boot_id)
    return True
