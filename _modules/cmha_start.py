"""The start of this host's cluster for ``cmha.recover``, and the way out after a start that failed."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

import _cmha

_cmha.refresh()

from _cmha.cloudera import mounting
from _cmha.cloudera.host_files import HostFiles
from _cmha.host.actions import cmha_start, cold_start

if TYPE_CHECKING:
    __grains__: dict[str, Any]


def with_peer(timeout: int) -> None:
    """
    Start Corosync as its file is, and Pacemaker once the peer has joined. Each wait may last ``timeout``.

    CLI Example: none; ``salt-run cmha.recover`` looks first.
    """
    cold_start.with_peer(__grains__["init"], timeout)


def alone(peer: str, is_down: bool, timeout: int) -> None:
    """
    As ``with_peer``, but without the node ``peer``. Pacemaker is told that it ``is_down``, or fences it.

    CLI Example: none; without the master's checks this can start a second server.
    """
    cold_start.alone(str(peer), is_down, __grains__["init"], timeout)


def mount(points: list[str]) -> str | None:
    """
    Mount those of these ``points`` that fstab names, and that aren't mounted. Returns why that has failed.

    CLI Example: none; ``salt-run cmha.recover`` knows whether the pair is paused.
    """
    return mounting.mount_all(HostFiles(), points)


def sign_of_life(addresses: list[str], port: int, peer: str) -> str | None:
    """
    How the other host answers, if at all: at its ``addresses``, on the service's ``port``, or by the fence
    device of the node ``peer``.

    CLI Example: ``salt cms1 cmha_start.sign_of_life '[10.1.0.12]' 7180 cms2``
    """
    return cold_start.find_sign_of_life(str(peer), addresses, port)


def take_out(
    resource: str,
    keep: str | None = None,
    spare: str | None = None,
    saltenv: str | None = None,
    pillarenv: str | None = None,
) -> dict[str, str | None]:
    """
    Stop Pacemaker and Corosync on this host, and kill what doesn't stop.

    Nothing is stopped where the service runs or may run, or where both nodes are online. Nothing is killed
    where SBD runs or Pacemaker has resources, nor is Pacemaker in a cluster that fences.

    resource
        The service's name in Pacemaker.
    keep, spare
        What the other host has against a stop, and against killing Pacemaker.
    saltenv, pillarenv
        See ``cmha_host.fitness``.

    Returns a mapping: ``outcome``, which is ``out`` (nothing ran), ``stopped``, ``killed``, ``kept`` or
    ``hangs``; ``daemons``, those that were killed, or the one that hangs; ``why`` it was kept, or not killed.

    CLI Example: none; only the master knows what the other host has against it.
    """
    return cmha_start.take_out(resource, keep, spare, saltenv, pillarenv)
