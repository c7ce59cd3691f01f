"""Functions of execution modules and states that a release offered, and that are elsewhere today."""

from __future__ import annotations

import functools
import importlib
import logging
from collections.abc import Callable
from typing import Any

import salt.utils.args

from _cmha.util.findings import to_plain

log = logging.getLogger(__name__)

Door = dict[str, Any]
Function = Callable[..., Any]

# The execution module, the module below _cmha.host, and the functions that only cmha itself needs
INTERNAL = (
    ("cib_disk", "pacemaker.cib_disk", "outdated"),
    ("cmha_bounded", "system.cmha_bounded",
        "run look rendering unchanged once_a_run once hurry patience stretched hurried"),
    ("cmha_causes", "system.uptime", "booted"),
    ("cmha_conf", "corosync.cmha_conf", "whose declared refused drift"),
    ("cmha_corosync", "corosync.cmha_corosync",
        "version missing_features major running cmap two_node refused note_refused conf broken_links "
        "cluster remove_packaged_cluster remains set_aside"),
    ("cmha_daemons", "system.cmha_daemons",
        "other_versions downgrades to_come doesnt_run missing lasts hanging stop hold_back release"),
    ("cmha_fencing", "fencing.cmha_fencing",
        "unproven there undeclared unconfigured unknown ask strangers keep_passwords unkept_passwords"),
    ("cmha_highstate", "answers.cmha_highstate", "sbd_waits other_agent fencing_waits"),
    ("cmha_logs", "corosync.cmha_logs", "watch forget errors"),
    ("cmha_needs", "cloudera.cmha_needs", "gather"),
    ("cmha_packet_filter", "corosync.cmha_packet_filter", "active lines allow withdraw nft_script saved"),
    ("cmha_page", "cloudera.cmha_page", "answers fault"),
    ("cmha_qdevice", "corosync.cmha_qdevice", "is_new reaches"),
    ("cmha_resource_agent", "pacemaker.cmha_resource_agent", "monitor installed runs seen fault"),
    ("cmha_roles", "cloudera.cmha_roles", "running seen"),
    ("cmha_sbd", "sbd.cmha_sbd",
        "problems unfit pending disks_found remember too_quick settings watched environment read_disks "
        "slot slot_taken in_the_way timeout running goes_by_quorum"),
    ("cmha_sbd", "fencing.watchdog_timeout", "gives_time"),
    ("cmha_seen", "answers.cmha_seen", "cluster service as_lines"),
    ("cmha_services", "system.cmha_services",
        "there seen at_boot has_unit has_script exec_start switch_unit hides_death unit"),
    ("cmha_takeover", "answers.cmha_takeover", "changes"),
    ("corosync_authkey", "corosync.corosync_authkey", "compared fingerprint place is_held"),
    ("corosync_mtu", "corosync.corosync_mtu", "probe"),
    ("corosync_ports", "corosync.corosync_ports", "reaches"),
    ("crm_agents", "pacemaker.crm_agents", "faults misunderstood parameters actions"),
    ("crm_forecast", "answers.crm_forecast", "survival dependent restarts hindered stays"),
    ("crm_options", "pacemaker.crm_options", "known"),
    ("crm_refusals", "pacemaker.crm", "without_pacemaker without_cluster without_dc"),
    ("crm_refusals", "configuration.crm_refusals", "of_plan of_apply"),
    ("crm_scheduler", "pacemaker.crm_scheduler",
        "effects disrupted waits_for_itself starts what_keeps workspace"),
    ("crm_transaction", "configuration.crm_transaction", "carried_out"),
    ("sbd_devices", "sbd.sbd_devices", "useless misses unwatched too_slow left_behind foreseen missing"),
    ("sbd_disk", "sbd.sbd_disk", "head is_empty unfit create"),
    ("scm_active", "cloudera.scm_active", "owner"),
    ("scm_settings", "cloudera.scm_settings", "own_failover protection database"),
    ("started_with", "system.started_with", "note digest"),
)  # fmt: skip

# By execution module, the old name and today's function
_RENAMED = {
    "cmha_corosync": {
        "authkey": "corosync_authkey.compared",
        "generation": "cmha_corosync.major",
        "place_authkey": "corosync_authkey.place",
        "reaches": "corosync_ports.reaches",
    },
    "crm": {
        name: f"crm_resource.{name}"
        for name in ("begin_move", "check", "cleanup", "clear", "move", "wait")
    },
    "cmha_host": {"causes": "cmha_causes.causes", "move": "cmha_move.move"},
    "cmha_maintenance": {"begin": "cmha_maintenance.enter", "end": "cmha_maintenance.leave"},
}


def of(kind: str, name: str, door: Door) -> dict[str, Function]:
    """The old functions of a module, by name. ``door`` is its ``globals()``."""
    if kind == "states":
        return {"ended": door["left"]} if name == "cmha_maintenance" else {}
    functions = {
        old: _forwarder(door, name, old, new) for old, new in _RENAMED.get(name, {}).items()
    }
    for module, place, names in INTERNAL:
        if module == name:
            functions.update({each: _internal(place, each) for each in names.split()})
    if name == "cmha_host":
        functions["for_both"] = _for_both(door)
    for function in functions.values():
        function.__module__ = door["__name__"]  # Salt's loader passes over what was imported
    return functions


def _internal(place: str, name: str) -> Function:
    module = importlib.import_module(f"_cmha.host.{place}")

    @functools.wraps(getattr(module, name))
    def forward(*arguments: Any, **named: Any) -> Any:
        return to_plain(getattr(module, name)(*arguments, **salt.utils.args.clean_kwargs(**named)))

    forward.__doc__ = f"Internal to cmha; see _utils/_cmha/host/{place.replace('.', '/')}.py."
    return forward


def _forwarder(door: Door, module: str, old: str, new: str) -> Function:
    def forward(*arguments: Any, **named: Any) -> Any:
        log.warning("%s.%s is %s now", module, old, new)
        # Salt gives whoever takes any name some of its own, as __pub_jid
        return door["__salt__"][new](*arguments, **salt.utils.args.clean_kwargs(**named))

    forward.__name__ = old
    forward.__doc__ = f"An old name of ``{new}``.\n\nCLI Example: see there."
    return forward


def _for_both(door: Door) -> Function:
    def for_both(cmha: dict[str, Any]) -> list[str]:
        """
        The keys of Corosync that pillar changes, and that both hosts have to get at the same time.

        cmha
            What ``cmha.mapped`` returns.

        CLI Example: see ``cmha_highstate.for_orchestration``, which also has those that need a restart.
        """
        modules = door["__salt__"]
        keys: list[str] = modules["cmha_highstate.for_orchestration"](cmha)
        if not keys:
            return []
        declared = modules["cmha_conf.declared"](cmha, door["__pillar__"]["cmha"])
        way = modules["cmha_corosync.pending"](*declared, at_rest=True)["way"]
        return keys if way == "together" else []

    return for_both
