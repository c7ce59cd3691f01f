"""A failure ends a booted file's story, and nothing else."""

import os
import re
import subprocess
import sys
from pathlib import Path

import pytest
import stories

STORY = '"""The tests tell one\nstory."""\n'
TESTS = """
import pytest
@pytest.fixture(scope="module", params={cases})
def case(request): return request.param
@pytest.fixture
def prepared(case): assert case != "fixture"
def test_first(case): pass
def test_second(case, prepared):
    if case == "skip": pytest.skip()
    assert case != "call"
def test_third(case): pass
"""
FILES = {
    "booted/test_call.py": STORY + TESTS.format(cases=["call"]),
    "booted/test_fixture.py": STORY + TESTS.format(cases=["fixture"]),
    "booted/test_skip.py": STORY + TESTS.format(cases=["skip"]),
    "booted/test_apart.py": '"""One history each."""' + TESTS.format(cases=["call"]),
    "booted/salt/test_elsewhere.py": STORY + TESTS.format(cases=["call", "well"]),
    "unit/test_unit.py": STORY + TESTS.format(cases=["call"]),
}


@pytest.fixture(scope="module")
def printed(tmp_path_factory):
    top = tmp_path_factory.mktemp("stories")
    for name, text in FILES.items():
        (top / "test" / name).parent.mkdir(parents=True, exist_ok=True)
        (top / "test" / name).write_text(text)
    alone = {
        "PYTHONPATH": str(Path(stories.__file__).parent),
        "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1",
    }
    command = [sys.executable, "-m", "pytest", "-v", "-rs", "-p", "stories"]
    return subprocess.run(
        command, cwd=top, env={**os.environ, **alone}, capture_output=True, text=True, check=False
    ).stdout


def outcomes(printed, file):
    return " ".join(re.findall(rf"{file}.py::\S+ ([A-Z]+)", printed)).lower()


def test_a_failure_of_a_test_or_its_fixture_skips_the_rest_and_is_named(printed):
    assert outcomes(printed, "test_call") == "passed failed skipped"
    assert outcomes(printed, "test_fixture") == "passed error skipped"
    assert "test_second[fixture] has failed" in printed


def test_a_skip_ends_no_story(printed):
    assert outcomes(printed, "test_skip") == "passed skipped passed"


def test_the_lab_of_another_parameter_has_its_own_story(printed):
    assert outcomes(printed, "test_elsewhere") == "passed failed skipped passed passed passed"


@pytest.mark.parametrize("file", ["test_apart", "test_unit"])
def test_other_files_go_on_after_a_failure(printed, file):
    assert outcomes(printed, file) == "passed failed passed"
