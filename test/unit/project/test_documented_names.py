"""The names that the manual has shown to users. They keep working: add to these lists, and take nothing away.

The pillar keys, codes, metrics and events are held against their pages by ``test_promises.py``.
"""

import ast

import pytest

ENVIRONMENTS = "saltenv pillarenv"
# By folder and function: the arguments that may go without a name, in their order; and the others
NAMES = {
    "_runners": {
        "cmha.adopt": ("node", f"site pair peer resource {ENVIRONMENTS}"),
        "cmha.clean": ("pair", f"keep site confirm {ENVIRONMENTS}"),
        "cmha.export": ("site", f"pair secrets {ENVIRONMENTS}"),
        "cmha.failover": ("pair", f"to site drill batch fail_fast force {ENVIRONMENTS}"),
        "cmha.fence": ("node", f"site is_off confirm {ENVIRONMENTS}"),
        "cmha.forget": ("site", ENVIRONMENTS),
        "cmha.help": ("command", ""),
        "cmha.history": ("site", "pair since"),
        "cmha.keygen": ("", "major gpg gnupghome"),
        "cmha.leave": ("node", f"site force confirm {ENVIRONMENTS}"),
        "cmha.metrics": ("", f"site path {ENVIRONMENTS}"),
        "cmha.patch": (
            "site",
            f"pair state keep reboot back batch fail_fast verbose confirm {ENVIRONMENTS}",
        ),
        "cmha.pause": ("pair", f"reason stop site confirm {ENVIRONMENTS}"),
        "cmha.plan": ("site", f"pair verbose {ENVIRONMENTS}"),
        "cmha.preflight": ("site", f"pair {ENVIRONMENTS}"),
        "cmha.recover": ("site", f"pair is_off use confirm {ENVIRONMENTS}"),
        "cmha.rejoin": ("node", f"site verbose confirm {ENVIRONMENTS}"),
        "cmha.report": ("", f"site path {ENVIRONMENTS}"),
        "cmha.restart": ("pair", f"site force confirm {ENVIRONMENTS}"),
        "cmha.resume": ("pair", f"site force confirm {ENVIRONMENTS}"),
        "cmha.sites": ("site", ENVIRONMENTS),
        "cmha.status": ("site", f"pair verbose {ENVIRONMENTS}"),
    },
    "_modules": {
        "cib_disk.save": ("", ""),
        "cmha.mapped": ("saltenv", ""),
        "cmha.refused": ("error", ""),
        "cmha_corosync.leave": ("", ""),
        "cmha_corosync.stop": ("", ""),
        "cmha_maintenance.status": ("", ""),
        "cmha_pause.probe": ("resource", ""),
        "cmha_roles.forget": ("", ""),
        "crm.apply": ("declared", "serves"),
        "crm.export": ("", ""),
        "crm.plan": ("declared", "serves"),
        "crm.status": ("", ""),
    },
    "_states": {
        "cmha_daemons.installed": ("name", "pkgs daemons"),
        "crm.configured": ("name", "serves"),
        "crm.op_default_absent": ("name", ""),
        "crm.op_default_present": ("name", "value"),
        "crm.primitive_absent": ("name", ""),
        "crm.primitive_present": ("name", "agent params meta operations"),
        "crm.property_absent": ("name", ""),
        "crm.property_present": ("name", "value"),
        "crm.rsc_default_absent": ("name", ""),
        "crm.rsc_default_present": ("name", "value"),
    },
}
STATE_FILES = (
    "init orchestrate/init agent alerts autostart boot clean cluster corosync fence_passwords fencing "
    "firewall guard heal hold host identity joined managed manual_fencing no_guard no_heal no_hold packages "
    "qdevice qnetd resource sbd sbd_guard server start upgrades verify"
)
SERVED_FILES = "map.jinja files/check-export.sh files/one-server.sh files/prometheus-rules.yaml"


@pytest.mark.parametrize(
    ("folder", "name"), [(folder, name) for folder, names in NAMES.items() for name in names]
)
def test_a_documented_function_takes_its_documented_arguments(formula, folder, name):
    module, function = name.split(".")
    body = ast.parse((formula / folder / f"{module}.py").read_text()).body
    (found,) = (it for it in body if isinstance(it, ast.FunctionDef) and it.name == function)
    arguments = [each.arg for each in found.args.args]
    unnamed, named = (each.split() for each in NAMES[folder][name])
    assert arguments[: len(unnamed)] == unnamed
    assert set(named) <= set(arguments)
    required = arguments[: len(arguments) - len(found.args.defaults)]
    assert set(required) <= {*unnamed, *named}


def test_the_documented_files_are_served(formula):
    files = [*(f"{name}.sls" for name in STATE_FILES.split()), *SERVED_FILES.split()]
    assert [name for name in files if not (formula / "cmha" / name).is_file()] == []
