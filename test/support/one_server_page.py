"""docs/one-server.md, as its tests read it."""

import re
from pathlib import Path
from typing import NamedTuple

import recipes

PAGE = "docs/one-server.md"
_TEXT = (Path(__file__).parents[2] / PAGE).read_text()


class Omission(NamedTuple):
    """What the page says of a step that is left out."""

    named_by: str
    sign: str
    unchecked: str


HEADINGS = {int(found[2]): found[1] for found in re.finditer(r"^## ((\d+)\. .*)", _TEXT, re.M)}
OMISSIONS = {
    int(step): Omission(*(cell.strip(' `"') for cell in cells.split("|")))
    for step, cells in re.findall(r"^\| (\d+) \|(.*)\|$", _TEXT, re.M)
}
(PILLAR,) = recipes.blocks(PAGE, "Have ready", "yaml")
AGENTS_STATE = recipes.state("cloudera_agents")
CHECK = "Check all four hosts"
# What the master has each of them run
(CHECK_OF_NEW_HOSTS,) = re.findall(
    r"cmd.run '/usr/local/sbin/(cmha-one-server check-site .*)'", _TEXT
)
AT_THE_MASTER = re.findall(r"^```sh\n# on the master\n(.*?)^```$", _TEXT, re.M | re.S)


def text(step: int) -> str:
    return _TEXT.split(f"\n## {HEADINGS[step]}\n")[1].split("\n## ")[0]


def blocks(heading: str) -> list[str]:
    return list(recipes.blocks(PAGE, heading, "sh"))


def scripts(block: str) -> list[tuple[str, str]]:
    """In their order: the host, and what is typed there."""
    before, *parts = re.split(r"^# on (?:the )?(\w+)\n", block, flags=re.M)
    assert not before, f"on which host? {before}"
    return list(zip(parts[::2], parts[1::2]))
