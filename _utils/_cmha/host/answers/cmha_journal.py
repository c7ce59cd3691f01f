"""What Pacemaker has done on this host, for ``salt-run cmha.history``."""

from __future__ import annotations

import os

from salt.exceptions import CommandExecutionError

from _cmha.host.system import uptime
from _cmha.pacemaker import alert_journal, alert_spool

_SPOOL = (
    "/var/spool/cmha/alerts"  # as in cmha/defaults.yaml; reading that would take a master's time
)


def read() -> list[str]:
    """The host's journal, with the alerts that still wait for the master."""
    try:
        return alert_journal.read(_SPOOL, {})
    except OSError as error:
        raise CommandExecutionError(f"cmha's alert journal can't be read: {error}") from None


def note_boot(last_served: float | None) -> None:
    """If both hosts go down at once, no Pacemaker tells of it. The journal takes the same alert once."""
    if last_served and last_served < uptime.booted():
        note_down(alert_journal.THIS_NODE, last_served + 1)


def note_down(node: str, since: float) -> None:
    if os.path.isdir(_SPOOL):
        alert_spool.leave(
            _SPOOL, kind="down", node=node, desc="a host was down", since=since, until=since
        )
