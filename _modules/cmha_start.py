"""Start the cluster on this host for ``cmha.recover``, and stop it again after a failed start."""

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
    Start Corosync with its current configuration, then Pacemaker once the peer has joined. Each wait lasts at
    most ``timeout`` seconds.

    CLI Example: none; use ``salt-run cmha.recover``, which checks the pair first.
    """
    cold_start.with_peer(__grains__["init"], timeout)


def alone(peer: str, is_down: bool, timeout: int) -> None:
    """
    Start the cluster without the node ``peer``. With ``is_down``, Pacemaker is told that the peer is powered
    off; otherwise Pacemaker fences the peer.

    CLI Example: none; without the master's checks this can start a second server.
    """
    cold_start.alone(str(peer), is_down, __grains__["init"], timeout)


def mount(points: list[str]) -> str | None:
    """
    Mount each of ``points`` that is in /etc/fstab and isn't mounted. Returns an error message, or ``None``.

    CLI Example: none; ``salt-run cmha.recover`` knows whether the pair is paused.
    """
    return mounting.mount_all(HostFiles(), points)


def sign_of_life(addresses: list[str], port: int, peer: str) -> str | None:
    """
    Check whether the other host is up: by a ping and by TCP (SSH and ``port``) at its ``addresses``, and by
    the fence device of the node ``peer``. Returns the evidence, or ``None``.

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
    Stop Pacemaker and Corosync on this host, and kill the daemons that don't stop.

    Nothing is stopped if the service runs or may run here, or if both nodes are online. Nothing is killed if
    SBD is running. Pacemaker isn't killed if it runs resources here, or if the cluster uses fencing.

    resource
        The service's name in Pacemaker.
    keep, spare
        A reason not to stop the cluster, and a reason not to kill Pacemaker, from the master's check of the
        peer.
    saltenv, pillarenv
        See ``cmha_host.fitness``.

    Returns a mapping: ``outcome``, which is ``out`` (nothing ran), ``stopped``, ``killed``, ``kept`` or
    ``hangs``; ``daemons``, the daemons that were killed, or the one that hangs; ``why``, the reason for not
    stopping or not killing them.

    CLI Example: none; only the master can check that this is safe for the other host.
    """
    return cmha_start.take_out(resource, keep, spare, saltenv, pillarenv)
