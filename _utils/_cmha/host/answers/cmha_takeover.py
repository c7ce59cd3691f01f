"""
A pair that exists: what it is, and what pillar would change in it by accident.
"""

from __future__ import annotations

import os
from typing import Any

import salt.utils.network

from _cmha.checks import takeover
from _cmha.corosync import conf, nodelist, render
from _cmha.host.corosync import cmha_corosync
from _cmha.host.dunders import __grains__, __pillar__
from _cmha.host.pacemaker import crm
from _cmha.host.sbd import cmha_sbd
from _cmha.host.system import cmha_bounded, cmha_services
from _cmha.pillar import platform
from _cmha.util import findings, masking


def changes(cmha: dict[str, Any], pillar: dict[str, Any]) -> dict[str, list[str]]:
    """
    What pillar would change by accident in this host's pair.

    cmha
        What the map gives this host, see ``cmha.mapping``.
    pillar
        The value of the pillar key ``cmha``.

    Returns lists of texts: ``silent``, the settings that pillar doesn't mention; ``identity``, where it
    describes the cluster or its nodes differently. Once cmha has written corosync.conf: ``encryption`` and
    ``quorum``, what pillar has lost of these; ``nodes``, their other ids and names.
    """
    text = cmha_corosync.conf()
    whose = nodelist.whose(text, cmha["nodes"], nodelist.resolve)
    if whose not in ("this pair", "cmha"):
        return {}
    confs = conf.keys(text), conf.keys(render.text(cmha))
    found = {}
    if whose == "this pair":
        found = takeover.find_changes(cmha, pillar, confs, crm.query(), nodelist.resolve)
    elif confs[0] != confs[1]:
        found = takeover.find_losses(cmha, pillar, confs, crm.query())
    return {kind: list(map(str, each)) for kind, each in found.items()}


def refusal(cmha: dict[str, Any]) -> str | None:
    """Why a highstate leaves corosync.conf and the CIB alone, see ``changes``: a line, or ``None``."""
    with cmha_bounded.rendering():
        found = takeover.unless_ignored(cmha, changes(cmha, __pillar__.get("cmha", {})))
    return findings.join(takeover.to_findings(found, [__grains__["id"]])) or None


def survey() -> dict[str, Any]:
    """What ``salt-run cmha.adopt`` has to know about this host."""
    text = cmha_corosync.conf()
    keys = conf.keys(text)
    interfaces = salt.utils.network.interfaces()
    members = cmha_corosync.members()
    return {
        "conf": {key: masking.MASK if key == "totem.key" else keys[key] for key in keys},
        "resolves": {host: nodelist.resolve(host) for host in nodelist.hosts(text)},
        "corosync": cmha_corosync.version(),
        "members": {str(nodeid): each["address"] for nodeid, each in members.items()},
        "cib": crm.query(),
        "sbd": cmha_sbd.settings(),
        "nodename": os.uname().nodename,
        "addresses": [
            *salt.utils.network.ip_addrs(interface_data=interfaces),
            *salt.utils.network.ip_addrs6(interface_data=interfaces),
        ],
        "at_boot": [
            daemon
            for daemon in ("corosync", "pacemaker", "sbd")
            if cmha_services.at_boot(platform.service(daemon, __grains__.get("init")))
        ],
    }
