"""Plan a change of Pacemaker's configuration, and make it in one transaction."""

import functools
import os
from pathlib import Path

from salt.exceptions import CommandExecutionError

from _cmha.checks import scenarios as cib_cases
from _cmha.cib import configuration as cib_configuration
from _cmha.cib import declaration as cib_declared
from _cmha.cib import document as cib_document
from _cmha.cib import first_start
from _cmha.fencing import in_cib, passwords, secret_files
from _cmha.host.configuration import crm_refusals, crm_transaction, formula_map
from _cmha.host.dunders import __grains__, __pillar__
from _cmha.host.pacemaker import crm, crm_scheduler
from _cmha.pacemaker import change_summary as crm_summary
from _cmha.pillar import resource_conflicts as cmha_resource_refusals
from _cmha.pillar import spelling, tolerated
from _cmha.util.host_fault import HostFaultError
from _cmha.util.mappings import mapping


def plan(declared=None, absent=None, purge=None, serves=None, nodes=None):
    """What ``apply`` would change, and what the cluster would then do about it."""
    xml, live = crm.query_unmasked()
    if live:
        _require_nodes(xml, nodes)
    declared, own_names = tolerated.allow_own_names(declared)
    declared, absent, purge = _wanted(declared, absent, purge)
    wanted = _difference(xml, declared, absent, purge)
    if wanted["xml"]:
        wanted = {**wanted, "xml": in_cib.foresee_watchdog(wanted["xml"])}
    warnings = crm_refusals.of_plan(xml, wanted, declared, serves) if live else []
    predicted = crm_scheduler.predict(wanted["xml"]) if live and wanted["xml"] else []
    effects = predicted or []
    return {
        "summary": crm_summary.lines(wanted["changes"], effects),
        "warnings": own_names + warnings,
        "changes": wanted["changes"],
        "effects": effects,
        "is_predicted": predicted is not None,
    }


def disrupted(resource, declared=None, absent=None, purge=None):
    """What a change would end of a resource that runs, of what belongs to it, as its address, or of another
    one for the same service: now, or as soon as nobody works on the cluster any more."""
    xml, live = crm.query_unmasked()
    try:
        wanted = _difference(xml, *_wanted(declared, absent, purge)) if live else {"xml": None}
    except CommandExecutionError:
        return []
    if wanted["xml"] is None:
        return []
    primitives = {
        **cib_configuration.model(wanted["xml"], ["primitives"])["primitives"],
        **cib_configuration.model(xml, ["primitives"])["primitives"],
    }
    same = [resource]
    if resource in primitives:
        same += cmha_resource_refusals.others_for(primitives, resource)
    names = {name for each in same for name in (each, *cib_cases.belongs(xml, each))}
    return crm_scheduler.disrupted(xml, wanted["xml"], names)


def apply(declared=None, absent=None, purge=None, nodes=None, serves=None):
    """Make the live cluster's configuration what is declared, in one transaction.

    Source: ``cibadmin(8)``, ``crm_diff(8)``, ``crm_verify(8)``.
    """
    declared, absent, purge = _wanted(declared, absent, purge)
    wanted = _with_stored_secrets(_with_stored_passwords(declared)), absent, purge
    look = functools.partial(_live_difference, wanted, nodes)
    return {"changes": crm_transaction.carried_out(look, wanted[0], serves)}


def remove_if(absent, check):
    """As ``apply``, of what shall go. ``check`` gets each CIB that the change is made for, and may raise."""
    wanted = _wanted({}, absent, None)

    def look():
        xml, difference = _live_difference(wanted, None)
        if difference["xml"] is not None:
            check(xml)
        return xml, difference

    return {"changes": crm_transaction.carried_out(look, wanted[0], None)}


def _with_stored_passwords(declared):
    """Only the orchestration writes the passwords' files. Until it has, a device uses its file as it is."""
    primitives = mapping(mapping(declared).get("primitives"))
    usable = {
        name: passwords.as_script(each, _read, functools.partial(_params_in_pillar, name))
        for name, each in primitives.items()
    }
    return {**declared, "primitives": usable} if usable else declared


def _with_stored_secrets(declared):
    if not secret_files.has_files(mapping(declared)):
        return declared
    present = cib_configuration.model(crm.query_live(), secret_files.SECTIONS)
    return secret_files.as_stored(declared, present, os.path.isfile)


def _params_in_pillar(device):
    pillar = spelling.normalize(__pillar__.get("cmha") or {})
    return passwords.declared_params(pillar, __grains__["id"], device)


def _read(path):
    return Path(path).read_text(errors="replace") if Path(path).is_file() else None


def differences(declared=None, absent=None, purge=None, nodes=None):
    """What ``apply`` would change in the live cluster's configuration.

    Source: ``cibadmin(8)``.
    """
    return _live_difference(_wanted(declared, absent, purge), nodes)[1]["changes"]


def _require_nodes(xml, wanted):
    if wanted is None:
        return
    found, wanted = set(cib_document.nodes(xml)), set(wanted)
    faults = [f"{node} is missing" for node in sorted(wanted - found)]
    faults += [f"{node} is unexpected" for node in sorted(found - wanted)]
    if faults:
        raise HostFaultError(
            f"{__grains__['id']}: the cluster's nodes should be {', '.join(sorted(wanted))}, but "
            f"{'; '.join(faults)}",
            "if a node is missing, start corosync on it. If a node is unexpected, "
            "wait until it has left Corosync, then run crm_node --force --remove ID",
        )


def _live_difference(wanted, nodes):
    """The CIB as text, and how it differs from what is wanted."""
    xml = crm.query_live()
    _require_nodes(xml, nodes)
    return xml, _difference(xml, *wanted)


def _wanted(declared, absent, purge):
    """What the caller says, or else what pillar does."""
    if declared is None:
        declared = formula_map.declared(secrets=True)
    if isinstance(declared, dict):  # what shall go may stand beside the sections, as in pillar
        declared = dict(declared)
        said = declared.pop("absent", None), declared.pop("purge", None)
        absent, purge = absent or said[0], purge or said[1]
    declared, _ = tolerated.allow_own_names(declared)
    try:
        cib_declared.check_words(declared)
    except ValueError as error:
        raise CommandExecutionError(f"{__grains__['id']}: {error}") from None
    return declared, absent, purge


def _difference(xml, declared, absent, purge):
    absent = first_start.add_to_absent(xml, declared, absent)
    try:
        return cib_configuration.difference(xml, declared, absent, purge)
    except ValueError as error:
        raise CommandExecutionError(f"{__grains__['id']}: {error}") from None
