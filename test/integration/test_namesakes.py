"""A user's modules with the short names of cmha's, in another file root, after a real sync."""

import ast
import os
import re
import sys
from unittest import mock

import pytest
import salt.client
import salt.config
from pillars import SITE

pytestmark = pytest.mark.usefixtures("no_programs")

PATH = os.environ["PATH"]
THEIRS = "the user's"
# What a user may well call a module
SHORT_NAMES = {
    "modules": ("corosync", "maintenance", "pause", "roles"),
    "states": (
        "corosync", "daemons", "fencing", "maintenance", "minion_beacon", "packet_filter", "qdevice",
        "resource_agent", "sbd",
    ),
}  # fmt: skip
FENCED = {
    **SITE,
    "start_on_boot": "after_clean_shutdown",
    "fencing": {"sbd": {"SBD_DEVICE": ["/dev/disk/by-id/shared"]}},
    "pairs": {"cms": SITE["pairs"]["cms"]},
}


def functions(path):
    tree = ast.parse(path.read_text())
    names = (each.name for each in tree.body if isinstance(each, ast.FunctionDef))
    return [name for name in names if not name.startswith("_")]


def source(names, head=""):
    return head + "".join(f"def {name}(*a, **k):\n    return {THEIRS!r}\n" for name in names)


def synced(root, roots_first, roots_last, files):
    """A function that starts a masterless minion, which has synced the user's files and the formula."""
    for path, text in files.items():
        (root / "user" / path).parent.mkdir(parents=True, exist_ok=True)
        (root / "user" / path).write_text(text)
    roots = [str(each) for each in (*roots_first, root / "user", *roots_last)]
    (root / "minion").write_text(
        f"""
id: cms1
root_dir: {root}
file_client: local
file_roots: {{base: {roots}}}
pillar_roots: {{base: ['{root}/pillar']}}
grains: {{os: Debian, os_family: Debian, osmajorrelease: 12, init: systemd}}
"""
    )

    def start():
        # Salt executes a file in the module that an earlier file of that name has left
        for name in {*SHORT_NAMES["modules"], *SHORT_NAMES["states"]}:
            for kind in ("module", "states"):
                sys.modules.pop(f"salt.loaded.ext.{kind}.{name}", None)
        with mock.patch.dict(os.environ, PATH=PATH):  # for Salt's grains
            return salt.client.Caller(mopts=salt.config.minion_config(str(root / "minion")))

    start().cmd("saltutil.sync_all")
    return start


@pytest.fixture(scope="module", params=["user's root first", "formula's root first"])
def with_all_names(request, formula, file_root, tmp_path_factory):
    """The user has each name of a module, and each name of a function in it."""
    files = {
        f"_{kind}/{name}.py": source(functions(formula / f"_{kind}/cmha_{name}.py"))
        for kind, names in SHORT_NAMES.items()
        for name in names
    }
    roots = ([], [file_root]) if request.param.startswith("user") else ([file_root], [])
    return synced(tmp_path_factory.mktemp("minion"), *roots, files)


def test_cmha_uses_none_of_them_and_hides_none(with_all_names, formula):
    minion = with_all_names()
    files = [f"cmha.{path.stem}" for path in formula.glob("cmha/*.sls") if path.stem != "init"]
    used = set()
    for sls in ("cmha", *files):
        shown = minion.cmd("state.show_sls", sls, pillar={"cmha": FENCED})
        assert isinstance(shown, dict), shown
        assert "cmha pillar" not in shown, shown
        assert THEIRS not in str(shown)
        used.update(module for state in shown.values() for module in state)
        used.update(re.findall(r"\{'(\w+)': .cmha ", str(shown)))  # requisites
    assert not used & set(SHORT_NAMES["states"])
    assert {"cmha_daemons", "cmha_corosync", "cmha_sbd"} <= used

    for name in SHORT_NAMES["modules"]:
        for function in functions(formula / f"_modules/cmha_{name}.py"):
            assert minion.sminion.functions[f"cmha_{name}.{function}"]  # loaded first
            assert minion.cmd(f"{name}.{function}") == THEIRS


def test_cmhas_code_calls_none_by_its_short_name(formula):
    calls = "|".join(
        f"{name}\\.{function}"
        for name in SHORT_NAMES["modules"]
        for function in functions(formula / f"_modules/cmha_{name}.py")
    )
    # corosync.conf is a file, too
    call = re.compile(rf"""(?:\[|(?!.corosync\.conf))["'](?:{calls})["']""")
    state = re.compile(
        rf"^(?:  |      - )(?:{'|'.join(SHORT_NAMES['states'])})(?:\.\w|: cmha )", re.M
    )
    found = [
        f"{path.relative_to(formula)}: {each}"
        for path in (*formula.glob("_*/**/*.py"), *formula.glob("cmha/**/*.sls"))
        for pattern in ((call, state) if path.suffix == ".sls" else (call,))
        for each in pattern.findall(path.read_text())
    ]
    assert not found, "write cmha_NAME.function"


@pytest.fixture
def modules_beside(file_root, tmp_path):
    """The execution modules of a minion that also has this one file of the user's."""

    def load(name, text):
        return synced(tmp_path, [file_root], [], {f"_modules/{name}.py": text})().sminion.functions

    return load


def test_a_short_name_answers_where_nobody_else_has_it(modules_beside):
    modules = modules_beside("maintenance", source(["window"]))
    assert modules["corosync.leave"].__module__.endswith(".cmha_corosync")
    assert modules["maintenance.status"].__module__.endswith(".cmha_maintenance")
    assert modules["maintenance.window"]() == THEIRS


def test_a_module_that_takes_the_name_by_itself_is_not_hidden(modules_beside):
    head = '__virtualname__ = "maintenance"\n__virtual__ = lambda: "maintenance"\n'
    modules = modules_beside("windows", source(["status"], head))
    assert modules["cmha_maintenance.status"].__module__.endswith(".cmha_maintenance")
    assert modules["maintenance.status"]() == THEIRS


def test_one_that_cannot_be_loaded_keeps_its_name(modules_beside):
    modules = modules_beside("corosync", 'def __virtual__():\n    return False, "no ring here"\n')
    assert "cmha_corosync.leave" in modules
    assert "corosync.leave" not in modules
    assert "no ring here" in modules.missing_fun_string("corosync.leave")
