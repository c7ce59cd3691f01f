"""The library as a package: what uses it, and how a running process gets new code."""

import importlib
import inspect
import os
import re
import shutil
import subprocess
import sys
import textwrap

import pytest

from _cmha.questions.table import DOOR, QUESTIONS

DOORS = ("_beacons", "_modules", "_output", "_runners", "_states")


@pytest.fixture(scope="module")
def doors(formula):
    return [path for folder in DOORS for path in (formula / folder).glob("*.py")]


def test_the_hosts_side_calls_itself_by_imports(formula):
    """The check of layers can't see a call through Salt's loader."""
    own = "|".join(path.stem for path in formula.glob("_modules/*.py"))
    for pattern in ("_utils/_cmha/host/*/*.py", "_states/*.py", "_beacons/*.py", "_modules/*.py"):
        for path in formula.glob(pattern):
            assert not re.findall(rf"""salt_*\[\s*f?["']({own})\.""", path.read_text()), path


def function_of(question):
    module, _, function = question.function.rpartition(".")
    return getattr(importlib.import_module(f"_cmha.host.{module}"), function)


def test_each_question_has_its_function_and_its_environment():
    for name, question in QUESTIONS.items():
        answers = function_of(question)
        # else it would answer from the host's own environment
        assert ("pillarenv" in inspect.signature(answers).parameters) == question.has_environment, (
            name
        )


def test_no_question_demands_an_environment():
    """The master names none that is Salt's default."""
    for name, question in QUESTIONS.items():
        answers = function_of(question)
        for each in inspect.signature(answers).parameters.values():
            assert each.name not in ("saltenv", "pillarenv") or each.default is None, name


def test_the_table_has_the_questions_that_are_asked_and_no_others(formula):
    own = {path.stem for path in formula.glob("_utils/_cmha/host/*/*.py")}
    own |= {name.partition(".")[0] for name in QUESTIONS}
    patterns = ("_utils/_cmha/actions/*.py", "_utils/_cmha/master/*.py", "cmha/*.sls")
    paths = [formula / "_utils/_cmha/host/adapters.py"]
    paths += [path for each in patterns for path in formula.glob(each)]
    text = "".join(path.read_text() for path in paths)
    found = re.findall(r"""["'](\w+)\.(\w+)["']""", text)
    asked = {f"{module}.{function}" for module, function in found if module in own}
    assert asked - {DOOR} == set(QUESTIONS)


def test_a_minion_that_only_loads_the_modules_imports_nothing_of_the_hosts_side(formula):
    program = (
        "import glob, runpy, sys; [runpy.run_path(each) for each in glob.glob('../_modules/*.py')];"
        "print(*(name for name in sys.modules if name.startswith('_cmha.')))"
    )
    names = subprocess.check_output(
        [sys.executable, "-c", program], cwd=formula / "_utils", text=True
    )
    assert {name.split(".")[1] for name in names.split()} == {"util"}


def test_a_master_that_is_half_synced_says_so(load_file, monkeypatch):
    monkeypatch.setattr("_cmha.util.release.VERSION", "202701-4")
    with pytest.raises(ImportError, match="library of 202701-4; run salt-run saltutil.sync_all$"):
        load_file("_runners/cmha.py")


def test_each_door_refreshes_the_package_before_it_imports_from_it(doors):
    importing = [path for path in doors if re.search(r"^ *from _cmha", path.read_text(), re.M)]
    assert len(importing) > 20
    for path in importing:
        assert "_cmha.refresh()" in path.read_text().partition("from _cmha")[0], path


def test_the_files_without_annotations_are_there(formula):
    """Else one that has moved would get mypy's check, and a new one of its name would not."""
    names = (formula / "tools/untyped.txt").read_text().splitlines()[1:]
    assert [name for name in names if not (formula / name).exists()] == []


def test_pillar_may_ignore_the_checks_that_preflight_lets_it(pure):
    assert set(pure("pillar.schema").IGNORABLE_CHECKS) == set(pure("checks.preflight").ignorable())


@pytest.fixture
def in_one_process(formula, tmp_path):
    """What a process prints that has imported a copy of the package, and goes on with these lines."""
    (tmp_path / "_cmha/util").mkdir(parents=True)
    shutil.copy(formula / "_utils/_cmha/__init__.py", tmp_path / "_cmha")
    (tmp_path / "_cmha/util/__init__.py").touch()
    (tmp_path / "_cmha/util/part.py").write_text("EDITION = 'old'")
    start = """
        import os, pathlib
        def door():
            import _cmha
            _cmha.refresh()
            from _cmha.util import part
            return part
        first = door()
        def sync():
            pathlib.Path(first.__file__).write_text("EDITION = 'newer'")
    """

    def run(*lines):
        program = "\n".join([textwrap.dedent(start), *lines])
        environment = {**os.environ, "PYTHONPATH": str(tmp_path)}
        return subprocess.check_output([sys.executable, "-c", program], env=environment, text=True)

    return lambda *lines: run(*lines).split()


def test_an_unchanged_package_is_imported_once(in_one_process):
    assert in_one_process("print(door() is first)") == ["True"]


def test_a_changed_package_is_imported_anew_and_once(in_one_process):
    assert in_one_process("sync()", "print(door().EDITION, door() is door())") == ["newer", "True"]


def test_the_package_stays_while_a_site_is_locked(in_one_process):
    assert in_one_process(
        "import _cmha; _cmha.open_locks['east'] = 7; sync(); print(door().EDITION)",
        "_cmha.open_locks.clear(); print(door().EDITION)",
    ) == ["old", "newer"]


def test_a_file_that_a_sync_removes_at_that_moment(in_one_process):
    gone = "os.symlink('nowhere', pathlib.Path(first.__file__).with_name('gone.py'))"
    assert in_one_process(gone, "sync()", "print(door().EDITION)") == ["newer"]


def test_a_late_thread_does_not_drop_the_new_package(in_one_process):
    assert in_one_process(
        "import _cmha as old; sync(); second = door(); old.refresh(); print(door() is second)"
    ) == ["True"]
