"""Each release has a section in the changelog, with its version, its date and its commit."""

import re
import subprocess

import pytest
import yaml

RELEASE = re.compile(
    r"(?P<version>\d+-\d+) \((?P<date>\d{4}-\d\d-\d\d), commit (?P<commit>[0-9a-f]+)\)"
)
NEWEST = re.compile(r"(?P<version>\d+-\d+) \((?P<date>\d{4}-\d\d-\d\d)\)")
KINDS = ["What to do", "Added", "Changed", "Fixed", "Removed"]


@pytest.fixture(scope="module")
def headings(formula):
    return re.findall(r"^## (.*)$", (formula / "CHANGELOG.md").read_text(), re.MULTILINE)


@pytest.fixture(scope="module")
def versions(headings):
    """By commit. The newest section has none, since a commit can't name itself."""
    found = {each: RELEASE.fullmatch(each) for each in headings[1:]}
    assert all(found.values()), "write a heading as: 202612-2 (2026-12-30, commit 22c35d7b)"
    return {each["commit"]: each["version"] for each in found.values()}


@pytest.fixture(scope="module")
def newest(headings):
    found = NEWEST.fullmatch(headings[0])
    assert found, "write the newest heading as: 202612-2 (2026-12-30)"
    return found


def test_the_newest_section_has_the_formulas_version_and_no_other_has(
    formula_yaml, newest, versions
):
    assert newest["version"] == "{version}-{release}".format(**formula_yaml("FORMULA"))
    assert newest["version"] not in versions.values(), "raise the release in FORMULA"


def test_the_newest_section_is_not_dated_before_the_last_release(headings, newest):
    assert newest["date"] >= RELEASE.fullmatch(headings[1])["date"]


def test_a_section_has_the_version_of_its_commit(formula, versions):
    for commit, version in versions.items():
        command = ["git", "show", f"{commit}:FORMULA"]
        shown = subprocess.run(command, cwd=formula, capture_output=True, check=False)
        if shown.returncode:
            pytest.skip(f"this clone doesn't reach back to {commit}")
        assert version == "{version}-{release}".format(**yaml.safe_load(shown.stdout))


def test_a_date_is_that_of_its_commit(formula, headings):
    for release in map(RELEASE.fullmatch, headings[1:]):
        command = ["git", "log", "-1", "--format=%cs", release["commit"], "--"]
        shown = subprocess.run(command, cwd=formula, capture_output=True, text=True, check=False)
        if shown.returncode:
            pytest.skip(f"this clone doesn't reach back to {release['commit']}")
        assert release["date"] == shown.stdout.strip()


def test_the_sections_use_the_same_few_headings_in_the_same_order(formula):
    for section in (formula / "CHANGELOG.md").read_text().split("\n## "):
        kinds = re.findall(r"^### (.*)$", section, re.MULTILINE)
        assert kinds == [each for each in KINDS if each in kinds]
