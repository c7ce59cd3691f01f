"""After a start that failed: this host leaves its cluster again."""

from __future__ import annotations

import _cmha

_cmha.refresh()

from _cmha.host.actions import cmha_start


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
