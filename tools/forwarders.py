#!/usr/bin/env python3
"""Writes ``_utils/NAME.py`` for each utility module of a release, so that its name goes on working.

Each imports the names of ``forwarders.ini`` and no others, so a new function of the library isn't released.
A name comes from ``_utils/_cmha/released/NAME.py`` if that has it, or else from the module that ``SHARED``
has for the name, or else from the module of ``PLACES``.

Run it after a change of these tables or of ``_utils/_cmha/released/``.
"""

import configparser
import importlib
import sys
from pathlib import Path

UTILS = Path(__file__).resolve().parent.parent / "_utils"
sys.path.insert(0, str(UTILS))

from _cmha.released.lines import FUNCTIONS as GAVE_LINES  # noqa: E402

# The name in a release, and the place in the package
PLACES = {
    "agent_metadata": "pacemaker.agent_metadata",
    "certificates": "util.certificates",
    "cib": "cib.configuration",
    "cib_cases": "checks.scenarios",
    "cib_dates": "cib.dates",
    "cib_declared": "cib.declaration",
    "cib_document": "cib.document",
    "cib_edit": "cib.edit",
    "cib_export": "cib.export",
    "cib_fencing": "fencing.in_cib",
    "cib_fields": "cib.fields",
    "cib_fresh": "checks.cold_start",
    "cib_meta": "pacemaker.meta_attributes",
    "cib_nvpairs": "cib.nvpairs",
    "cib_objects": "cib.objects",
    "cib_obstacles": "checks.obstacles",
    "cib_operations": "cib.operations",
    "cib_patch": "pacemaker.patch",
    "cib_references": "cib.references",
    "cib_roles": "cib.roles",
    "cib_rules": "cib.rules",
    "cib_sections": "cib.sections",
    "cib_sets": "cib.nvsets",
    "cib_shared": "cib.id_refs",
    "cib_values": "pacemaker.values",
    "cmha_advice": "util.commands",
    "cmha_answers": "master.answers",
    "cmha_bus": "master.bus",
    "cmha_clean": "actions.clean",
    "cmha_code": "util.code_digest",
    "cmha_corosync": "pillar.corosync_settings",
    "cmha_drills": "actions.drills",
    "cmha_failover": "actions.failover",
    "cmha_fence": "actions.fence",
    "cmha_fence_checks": "checks.preflight_fencing",
    "cmha_fence_doubts": "fencing.risks",
    "cmha_fence_packages": "fencing.packages",
    "cmha_fence_passwords": "fencing.passwords",
    "cmha_fence_race": "fencing.race",
    "cmha_fence_refusals": "fencing.conflicts",
    "cmha_fence_short": "fencing.short_form",
    "cmha_fenced": "checks.status_fencing",
    "cmha_fencing": "fencing.devices",
    "cmha_firewall": "corosync.firewall_rules",
    "cmha_fit": "actions.preflight",
    "cmha_found": "master.discovery",
    "cmha_idle": "actions.unchanged",
    "cmha_key": "corosync.authkey",
    "cmha_known": "master.lookup",
    "cmha_leave": "actions.leave",
    "cmha_lock": "master.lock",
    "cmha_master": "master.client",
    "cmha_memory": "master.site_cache",
    "cmha_nodes": "pillar.nodes",
    "cmha_only": "pillar.selection",
    "cmha_orchestration": "actions.orchestrate",
    "cmha_outlook": "checks.outlook",
    "cmha_pair": "actions.pair",
    "cmha_pillar": "pillar.schema",
    "cmha_pillars": "master.pillar_cache",
    "cmha_places": "pillar.paths",
    "cmha_plan": "actions.plan",
    "cmha_platform": "pillar.platform",
    "cmha_postponed": "actions.postponed",
    "cmha_preflight": "checks.preflight",
    "cmha_presence": "checks.host_state",
    "cmha_progress": "master.progress",
    "cmha_qdevice": "actions.certify",
    "cmha_reconfigure": "actions.reconfigure",
    "cmha_refusals": "pillar.corosync_conflicts",
    "cmha_rejoin": "actions.rejoin",
    "cmha_resource_refusals": "pillar.resource_conflicts",
    "cmha_sbd": "fencing.sbd",
    "cmha_served": "master.fileserver",
    "cmha_service": "checks.status_service",
    "cmha_site": "pillar.site",
    "cmha_sites": "pillar.site_list",
    "cmha_status": "checks.status",
    "cmha_steps": "actions.steps",
    "cmha_together": "master.batching",
    "cmha_typed": "master.arguments",
    "corosync_conf": "corosync.conf",
    "corosync_keys": "corosync.keys",
    "corosync_text": "corosync.render",
    "corosync_totem": "corosync.totem",
    "corosync_votes": "corosync.votes",
    "crm_commands": "pacemaker.cli",
    "crm_mon": "pacemaker.crm_mon",
    "crm_simulate": "pacemaker.crm_simulate",
    "crm_summary": "pacemaker.change_summary",
    "fence_agents": "pacemaker.fence_agents",
    "fence_device": "pacemaker.fence_device",
    "ip_addresses": "util.ip_addresses",
    "mappings": "util.mappings",
    "pacemaker_table": "pacemaker.vocabulary",
    "pacemaker_versions": "pacemaker.feature_sets",
    "pacemaker_words": "pacemaker.unknown_words",
    "packet_rules": "corosync.firewall_syntax",
    "pillar_faults": "pillar.render_errors",
    "pillar_values": "pillar.validators",
    "posix_regex": "util.posix_regex",
    "printable": "util.printable",
    "private_file": "util.private_file",
    "quorum_device": "corosync.quorum_device",
    "replaced_file": "util.replaced_file",
    "scm_database": "cloudera.database",
    "state_returns": "util.state_returns",
    "version_order": "util.versions",
}

# Names that several modules of a release had imported. Each is the same object in all forwarders, whatever
# today's modules import.
SHARED = {
    "CollectionKind": "released.cib_objects",
    "ERROR": "util.findings",
    "Finding": "util.findings",
    "InvalidCib": "pacemaker.values",
    "Kind": "released.cib_objects",
    "MAINTENANCE_MARK": "pacemaker.vocabulary",
    "Master": "released.cmha_master",
    "Nested": "released.cib_fields",
    "Nvpairs": "cib.nvpairs",
    "Operations": "cib.operations",
    "PACEMAKERS_OWN": "cib.objects",
    "Pair": "released.cmha_pair",
    "PrimitiveKind": "released.cib_objects",
    "SiteError": "util.errors",
    "Trouble": "released.cmha_master",
    "UserKind": "released.cib_objects",
    "ValueSection": "released.cib_objects",
    "Values": "cib.nvsets",
    "WARNING": "util.findings",
    "from_line": "checks.lines_without_code",
}


def names_by_source(name: str) -> dict[str, list[str]]:
    """What a forwarder imports from each module of the package."""
    table = configparser.ConfigParser()
    table.read(Path(__file__).with_suffix(".ini"))
    kept = set()
    if (UTILS / "_cmha" / "released" / f"{name}.py").exists():
        kept = _offered_by(f"released.{name}")
    found: dict[str, list[str]] = {PLACES[name]: []}
    for each in sorted(table["names"][name].split()):
        source = f"released.{name}" if each in kept else SHARED.get(each, PLACES[name])
        if each not in _offered_by(source):
            sys.exit(
                f"{source} no longer has {each}, which {name} has released; "
                f"import or define that in _utils/_cmha/released/{name}.py"
            )
        found.setdefault(source, []).append(each)
    return found


def _offered_by(source: str) -> set[str]:
    module = importlib.import_module(f"_cmha.{source}")
    return set(getattr(module, "__all__", vars(module)))


def forwarder(name: str) -> str:
    """The text of ``_utils/NAME.py``."""
    lines = [
        "# Generated by tools/forwarders.py: a name that a release offered.",
        "import _cmha",
        "",
        "_cmha.refresh()",
        "",
    ]
    for source, names in names_by_source(name).items():
        if names:
            lines += [f"from _cmha.{source} import (", *(f"    {each}," for each in names), ")"]
    if name in GAVE_LINES:
        lines += [
            "from _cmha.released import lines as _lines",
            "",
            f'_lines.wrap("{name}", globals())',
        ]
    return "\n".join(lines) + "\n"


def main() -> None:
    for name in PLACES:
        (UTILS / f"{name}.py").write_text(forwarder(name))


if __name__ == "__main__":
    main()
