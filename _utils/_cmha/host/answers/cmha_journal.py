"""What Pacemaker has done on this host, for ``salt-run cmha.history``."""

from __future__ import annotations

from salt.exceptions import CommandExecutionError

from _cmha.pacemaker import alert_journal

_SPOOL = (
    "/var/spool/cmha/alerts"  # as in cmha/defaults.yaml; reading that would take a master's time
)


def read() -> list[str]:
    """The host's journal, with the alerts that still wait for the master."""
    try:
        return alert_journal.read(_SPOOL, {})
    except OSError as error:
        raise CommandExecutionError(f"the journal can't be read: {error}") from None
