"""Reads table.toml. What it names and isn't there is an error, so that a renamed file isn't passed over."""

from __future__ import annotations

from pathlib import Path

import tomllib

PATH = Path("test/mutants/table.toml")
LIBRARY = Path("_utils/_cmha")


class NoResult(Exception):
    """The run can't say how many dropped conditions are noticed."""


def read(checkout: Path, files: list[str]) -> dict[str, list[str]]:
    """By source file, its tests. Without ``files``, all rows."""
    try:
        table = tomllib.loads((checkout / PATH).read_text(encoding="utf-8"))
    except tomllib.TOMLDecodeError as error:
        raise NoResult(f"{PATH}: {error}") from error
    if not table:
        raise NoResult(f"{PATH} has no row")
    wanted = [file.removeprefix(f"{LIBRARY}/") for file in files] or list(table)
    for file in wanted:
        if file not in table:
            raise NoResult(f"{PATH} has no row for {file}; it has: {' '.join(table)}")
        _check_row(checkout, file, table[file])
    return {file: table[file] for file in wanted}


def _check_row(checkout: Path, file: str, row: object) -> None:
    if not (checkout / LIBRARY / file).is_file():
        raise NoResult(f"{PATH} names {file}, which isn't in {LIBRARY}")
    if not isinstance(row, list) or not row:
        raise NoResult(f"{PATH} needs a list of tests for {file}")
    for tests in row:
        if not str(tests).startswith(("test/unit/", "test/integration/")):
            raise NoResult(
                f"{PATH} names {tests}; only test/unit and test/integration boot nothing"
            )
        if not (checkout / tests.partition("::")[0]).exists():
            raise NoResult(f"{PATH} names {tests}, which isn't there")
