"""Taking over an existing pair: its current settings, and what pillar would unintentionally change."""

from __future__ import annotations

from typing import Any

import _cmha

_cmha.refresh()

from _cmha.host.answers import cmha_takeover


def refusal(cmha: dict[str, Any]) -> str | None:
    """
    Return why a highstate leaves corosync.conf and the CIB unchanged, or ``None``. It does so if pillar would
    unintentionally change an existing cluster.

    cmha
        This host's settings, as ``cmha.mapping`` returns them.

    CLI Example: ``salt cms1 cmha_takeover.refusal "$(cat mapping.json)"``
    """
    return cmha_takeover.refusal(cmha)


def survey() -> dict[str, Any]:
    """
    Collect the facts that ``salt-run cmha.adopt`` needs about this host. Needs no pillar, and changes
    nothing.

    Returns a mapping, secrets masked: ``conf`` (the keys of corosync.conf), ``resolves`` (the addresses of
    each host that it names), ``corosync`` (its version, or ``None``), ``members`` (the address by node id),
    ``cib``, ``nodename``, ``addresses`` (this host's), ``at_boot`` (which of corosync, pacemaker and sbd
    start at boot), and ``sbd`` (SBD's disks, watchdog and timeout).

    CLI Example: ``salt cms1 cmha_takeover.survey``
    """
    return cmha_takeover.survey()
