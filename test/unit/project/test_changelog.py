"""Each release has a section in the changelog, with its version and its commit."""

import re
import subprocess

import pytest
import yaml


@pytest.fixture(scope="module")
def headings(formula):
    return re.findall(r"^## (.*)$", (formula / "CHANGELOG.md").read_text(), re.MULTILINE)


@pytest.fixture(scope="module")
def versions(headings):
    """By commit. The newest section has none, since a commit can't name itself."""
    found = {each: re.fullmatch(r"(\d+-\d+) \(commit ([0-9a-f]+)\)", each) for each in headings[1:]}
    assert all(found.values()), "write a heading as: 202612-2 (commit 22c35d7b)"
    return {each[2]: each[1] for each in found.values()}


def test_the_newest_section_has_the_formulas_version_and_no_other_has(
    formula_yaml, headings, versions
):
    assert headings[0] == "{version}-{release}".format(**formula_yaml("FORMULA"))
    assert headings[0] not in versions.values(), "raise the release in FORMULA"


def test_the_sections_are_those_of_the_releases_that_are_tested(formula, versions):
    assert set(versions) == {path.stem for path in formula.glob("test/data/released/*.json")}


def test_a_section_has_the_version_of_its_commit(formula, versions):
    for commit, version in versions.items():
        command = ["git", "show", f"{commit}:FORMULA"]
        shown = subprocess.run(command, cwd=formula, capture_output=True, check=False)
        if shown.returncode:
            pytest.skip(f"this clone doesn't reach back to {commit}")
        assert version == "{version}-{release}".format(**yaml.safe_load(shown.stdout))
