"""Screens that are kept whole in ``test/data/screens``. ``CMHA_GOLDEN=write`` rewrites the files."""

import os
from pathlib import Path

SCREENS = Path(__file__).parents[1] / "data/screens"


def assert_case(name, case, lines):
    """A file has several cases, each below its heading."""
    path = SCREENS / f"{name}.txt"
    parts = f"\n{path.read_text() if path.exists() else ''}".split("\n### ")[1:]
    cases = {
        heading: text.rstrip("\n") for heading, _, text in (it.partition("\n") for it in parts)
    }
    shown = "\n".join(line.rstrip() for line in lines).rstrip("\n")
    if os.environ.get("CMHA_GOLDEN") == "write":
        cases[case] = shown
        path.write_text("\n".join(f"### {heading}\n{text}\n" for heading, text in cases.items()))
    assert shown == cases.get(case), "if that is meant, run this test with CMHA_GOLDEN=write"
