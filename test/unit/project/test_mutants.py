"""The table of `make mutants` names what is there, and nothing in it is passed over."""

import runpy
from types import SimpleNamespace

import pytest

ROW = '"rule.py" = ["test/unit/test_rule.py::test_one"]'


@pytest.fixture(scope="module")
def table(formula):
    pytest.importorskip("tomllib", reason="not applicable: make mutants needs Python 3.11")
    return SimpleNamespace(**runpy.run_path(str(formula / "test/mutants/mutants_table.py")))


@pytest.fixture
def read(table, tmp_path):
    """Reads a text as the table of a checkout with two source files and one file of tests."""
    names = (table.LIBRARY / "rule.py", table.LIBRARY / "other.py", "test/unit/test_rule.py")
    for name in (*names, table.PATH):
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).touch()

    def read_text(text, *files):
        (tmp_path / table.PATH).write_text(text)
        return table.read(tmp_path, list(files))

    return read_text


def test_the_table_names_files_that_are_there(table, formula):
    assert table.read(formula, [])


@pytest.mark.parametrize("file", ["rule.py", "_utils/_cmha/rule.py"])
def test_a_run_keeps_to_the_named_files(read, file):
    text = f'{ROW}\n"other.py" = ["test/unit/test_rule.py"]'
    assert list(read(text)) == ["rule.py", "other.py"]
    assert read(text, file) == {"rule.py": ["test/unit/test_rule.py::test_one"]}


def test_a_named_file_without_a_row_is_an_error(table, read):
    with pytest.raises(table.NoResult, match="has no row for other.py; it has: rule.py"):
        read(ROW, "other.py")


@pytest.mark.parametrize(
    ("text", "error"),
    [
        ("", "has no row"),
        (f"{ROW}\n{ROW}", "at line 2|at end of document"),
        ('"gone.py" = ["test/unit/test_rule.py"]', "gone.py, which isn't in _utils/_cmha"),
        ('"rule.py" = []', "needs a list of tests for rule.py"),
        ('"rule.py" = "test/unit/test_rule.py"', "needs a list of tests for rule.py"),
        ('"rule.py" = ["test/unit/test_gone.py"]', "test_gone.py, which isn't there"),
        ('"rule.py" = ["test/booted/healing"]', "boot nothing"),
    ],
)
def test_a_row_that_would_prove_nothing_is_an_error(table, read, text, error):
    with pytest.raises(table.NoResult, match=error):
        read(text)
