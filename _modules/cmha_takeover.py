"""A pair that exists: what it is, and what pillar would change in it by accident."""

from __future__ import annotations

from typing import Any

import _cmha

_cmha.refresh()

from _cmha.host.answers import cmha_takeover
from _cmha.released import doors


def refusal(cmha: dict[str, Any]) -> str | None:
    """
    Why a highstate leaves corosync.conf and the CIB alone, see ``changes``: a line, or ``None``.

    cmha
        What the map gives this host, see ``cmha.mapping``.

    CLI Example: ``salt cms1 cmha_takeover.refusal "$(cat mapping.json)"``
    """
    return cmha_takeover.refusal(cmha)


def survey() -> dict[str, Any]:
    """
    What ``salt-run cmha.adopt`` has to know about this host. Needs no pillar, and touches nothing.

    Returns a mapping, secrets masked: ``conf`` (the keys of corosync.conf), ``resolves`` (the addresses of
    each host that it names), ``corosync`` (its version, or ``None``), ``members`` (the address by node id),
    ``cib``, ``nodename``, ``addresses`` (this host's), ``at_boot`` (which of corosync, pacemaker and sbd
    start at boot), and ``sbd`` (see ``cmha_sbd.settings``).

    CLI Example: ``salt cms1 cmha_takeover.survey``
    """
    return cmha_takeover.survey()


doors.add_old_names(globals())
