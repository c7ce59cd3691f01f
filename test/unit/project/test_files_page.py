"""docs/files.md names each path that a state manages on any platform."""

import re

# The page names these by the beginning of their names
START_GUARD = "/cmha-guard"


def test_each_path_of_the_golden_files_is_on_the_page(formula):
    page = (formula / "docs/files.md").read_text()
    named = set(re.findall(r"`(/[^`]+)`", page))
    parents = {path.rpartition("/")[0] for path in named}
    managed = {
        path
        for golden in formula.glob("test/data/golden/*.yaml")
        for path in re.findall(r"\bname: (/[^\s,}]+)", golden.read_text())
        if START_GUARD not in path
    }
    assert "/etc/dnf/automatic.conf" in managed
    assert not managed - named - parents, "write it into docs/files.md"
