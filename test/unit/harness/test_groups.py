"""Each test is in a group that can be run by its name, and the same tests run every day."""

import subprocess
import sys
from collections import Counter
from types import SimpleNamespace

import groups
import pytest


def test_every_file_of_tests_is_in_a_group(formula):
    files = [path.relative_to(formula) for path in formula.glob("test/**/test_*.py")]
    assert len(files) > 150
    assert [file for file in files if not groups.group_of(f"{file}::test_a[trixie]")] == []


def test_no_two_files_outside_packages_have_one_name(formula):
    """Each folder's tests would pass by themselves, and pytest would refuse to collect both."""
    files = formula.glob("test/**/test_*.py")
    names = Counter(path.name for path in files if not path.with_name("__init__.py").exists())
    assert len(names) > 150
    assert [name for name, number in names.items() if number > 1] == []


def test_every_platform_of_the_lab_is_a_group(formula):
    look_alikes = {path.stem for path in formula.glob("test/lab/look-alikes/*.toml")}
    for name in look_alikes | {"bullseye", "trixie", "sysvinit"}:
        assert (
            groups.group_of(f"test/booted/platforms/test_platforms.py::test_a[{name}-cms]") == name
        )


def test_only_the_named_groups_run_and_a_test_without_a_group():
    ids = [
        "test/unit/test_a.py::a",
        "test/booted/fencing/test_sbd.py::a",
        "test/booted/new/test_new.py::a",
    ]
    items = [type("Item", (), {"nodeid": each}) for each in ids]
    left_out = []
    hook = SimpleNamespace(pytest_deselected=lambda **told: left_out.extend(told["items"]))
    config = SimpleNamespace(getoption={"group": ["sbd"]}.get, hook=hook)
    groups.pytest_collection_modifyitems(config, items)
    assert [item.nodeid for item in items] == ids[1:]
    assert [item.nodeid for item in left_out] == ids[:1]


def test_what_the_quick_run_leaves_out_is_there(formula):
    assert [pattern for pattern in groups.NOT_QUICK if not list(formula.glob(pattern))] == []


@pytest.mark.parametrize(
    ("is_quick", "file", "is_ignored"),
    [
        (True, "test/unit/agents/test_ocf_server.py", True),
        (True, "test/unit/new/test_new.py", None),
        (False, "test/unit/agents/test_ocf_server.py", None),
    ],
)
def test_only_the_quick_run_leaves_out_files_that_wait(formula, is_quick, file, is_ignored):
    config = SimpleNamespace(getoption={"quick": is_quick}.get, rootpath=formula)
    assert groups.pytest_ignore_collect(formula / file, config) is is_ignored


def asked(*names):
    command = [sys.executable, groups.__file__, *names]
    return subprocess.run(command, capture_output=True, text=True, check=False)


@pytest.mark.parametrize("row", ["test", "test-lab"])
def test_all_tests_are_those_of_the_other_rows_too(row):
    assert set() < set(asked(row).stdout.split()) < set(asked("test-all").stdout.split())


@pytest.mark.parametrize("group", ["two-faults", "mutants", "slow-starts", "jvm"])
def test_a_long_group_is_part_of_a_release_and_not_of_ci(group):
    assert group in groups.ROWS["test-all"]
    assert group not in groups.ROWS["test"] + groups.ROWS["test-lab"]


def test_a_mistyped_group_is_one_line():
    done = asked("fencng")
    assert (done.returncode, done.stdout) == (1, "")
    assert done.stderr.startswith("there is no group fencng; there are: salt-daemons ")


def test_a_folder_stands_for_all_its_tests(formula):
    for folder in {path.parent for path in formula.glob("test/booted/*/test_*.py")} or [None]:
        ids = (f"{path.relative_to(formula)}::a[trixie]" for path in folder.glob("test_*.py"))
        assert set(map(groups.group_of, ids)) <= set(groups.ROWS[folder.name])
