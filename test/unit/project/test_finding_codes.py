"""Each code that a finding can have is in docs/codes.md, and no other."""

import ast
import re

import pytest

SOURCES = ("_utils/_cmha/**/*.py", "_modules/*.py", "_runners/*.py", "_states/*.py")
CODE = re.compile(r"[a-z][a-z0-9]*(-[a-z0-9]+)*")


def literals(node):
    if isinstance(node, ast.IfExp):
        return literals(node.body) + literals(node.orelse)
    return [node.value] if isinstance(node, ast.Constant) and isinstance(node.value, str) else []


def name_of(node):
    return getattr(node, "id", None) or getattr(node, "attr", None)


def codes_given(node):
    """``Finding("x", …)``, ``partial(Finding, "x")``, ``code="x"``, ``code = "x"``."""
    if isinstance(node, ast.Call):
        function, *arguments = (
            node.args if name_of(node.func) == "partial" else [node.func, *node.args]
        )
        if name_of(function) in ("Finding", "refusal") and arguments:
            return literals(arguments[0])
    if isinstance(node, ast.keyword) and node.arg == "code":
        return literals(node.value)
    if isinstance(node, ast.Assign) and name_of(node.targets[0]) == "code":
        return literals(node.value)
    return []


@pytest.fixture(scope="module")
def nodes(formula):
    paths = [path for pattern in SOURCES for path in formula.glob(pattern)]
    return [node for path in paths for node in ast.walk(ast.parse(path.read_text()))]


@pytest.fixture(scope="module")
def given(nodes):
    return {code for node in nodes for code in codes_given(node)}


@pytest.fixture(scope="module")
def rows(formula):
    page = (formula / "docs/codes.md").read_text()
    section = page.partition("\n## Preflight checks\n")[0]
    lines = [line for line in section.splitlines() if line.startswith("| `")]
    return [[cell.strip(" `") for cell in re.split(r"(?<!\\)\|", line)[1:-1]] for line in lines]


def test_each_code_is_documented(given, rows):
    missing = given - {row[0] for row in rows}
    assert not missing, "give each a row in docs/codes.md"


def test_no_documented_code_is_stale(given, rows):
    assert not {row[0] for row in rows} - given


def test_each_code_has_one_row_with_cause_and_fix(rows):
    codes = [row[0] for row in rows]
    assert len(codes) == len(set(codes))
    assert [row for row in rows if len(row) != 3 or not all(row)] == []


def test_a_host_can_send_each_code(given):
    assert [code for code in given if not CODE.fullmatch(code) or len(code) > 64] == []


def test_each_code_that_is_asked_for_is_given(given, nodes):
    asked = {
        code
        for node in nodes
        if isinstance(node, ast.Compare) and getattr(node.left, "attr", None) == "code"
        for code in literals(node.comparators[0])
    }
    assert asked and asked <= given


def test_each_check_of_preflight_names_its_codes(formula, pure, rows):
    table = (formula / "docs/codes.md").read_text().partition("\n## Preflight checks\n")[2]
    cells = dict(re.findall(r"^\| `([a-z ]+)` \| ([\[`].*)", table, re.MULTILINE))
    for check in pure("checks.preflight")._CHECKS:
        codes = re.findall(r"`([\w-]+)`", cells[check.name].partition(". ")[0])
        assert codes or cells[check.name].startswith("[several]")
        assert set(codes) <= {row[0] for row in rows}
