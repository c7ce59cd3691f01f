"""What Pacemaker has done on this host, for ``salt-run cmha.history``."""

from __future__ import annotations

import _cmha

_cmha.refresh()

from _cmha.host.answers import cmha_journal


def read() -> list[str]:
    """
    Return this host's alert journal, including alerts that haven't been sent to the master yet.

    Returns a list of lines, each an alert in JSON, the oldest first.

    CLI Example: ``salt cms1 cmha_journal.read``
    """
    return cmha_journal.read()
