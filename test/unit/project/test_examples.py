"""The files of docs/examples are fit to copy, and the pages that show a part of one agree with it."""

import base64
import itertools

import pytest
import recipes
import salt.utils.yaml

from _cmha.util.mappings import overlaid

FILES = sorted(
    path for path in recipes.EXAMPLES.rglob("*") if path.is_file() and path.suffix != ".md"
)
# By example: its pairs, what fences them, and whether they have a quorum device
SETUPS = {
    "smallest": (["cms", "mgmt"], "watchdogs", True),
    "ipmi": (["cms", "mgmt"], "devices", False),
    "production": (["cms", "mgmt"], "devices", False),
    "vmware": (["cms", "mgmt"], "devices", False),
    "sbd": (["cms", "mgmt"], "devices", False),
    "quorum-device": (["cms", "mgmt"], "watchdogs", True),
    "floating-ip": (["cms", "mgmt"], "watchdogs", True),
    "management-service": (["mgmt"], "devices", False),
    "guide": (["cms", "mgmt"], "nothing", False),
}


def what_fences(pair):
    fencing = pair["fencing"]
    if pair["pacemaker"]["properties"]["stonith-enabled"] == "false":
        return "nothing"
    if fencing["is_manual"]:
        return "a person"
    return "devices" if fencing["devices"] else fencing["sbd"] and "watchdogs"


@pytest.mark.parametrize("path", FILES, ids=lambda path: path.name)
def test_an_example_begins_with_when_to_use_it_and_what_to_change(path):
    lines = path.read_text().removeprefix("#!yaml|gpg\n").splitlines()
    comment = list(itertools.takewhile(lambda line: line.startswith("# "), lines))
    assert len(comment) in (2, 3)
    assert "Change " in " ".join(comment)


@pytest.mark.parametrize("path", sorted(recipes.EXAMPLES.glob("pillar/*")), ids=lambda p: p.stem)
def test_cmha_takes_a_pillar_without_a_doubt(site_model, path):
    """With plain text for the PGP messages; test_production_pillar.py has real ones."""
    secret = base64.b64encode(bytes(range(128))).decode()
    text = path.read_text().replace(": |\n", ": |-\n")
    text = recipes.paste(text, itertools.repeat(f"{secret}\n"))
    pairs = site_model(salt.utils.yaml.safe_load(text)["cmha"])["pairs"]
    names, fences, has_device = SETUPS[path.stem]
    assert [pair["pair"] for pair in pairs] == names
    for pair in pairs:
        assert pair["doubts"] == pair["fencing"]["doubts"] == []
        assert what_fences(pair) == fences
        assert bool(pair["qnetd"]) is has_device


def test_only_the_smallest_pillar_is_printed_whole(formula):
    pages = [page.relative_to(formula) for page in formula.glob("docs/**/*.md")]
    whole = [
        (str(page), each)
        for page in ("README.md", *pages)
        for each in recipes.pillars_on(page)
        if "site" in each
    ]
    assert whole == [("README.md", recipes.pillar("smallest")["cmha"])]


@pytest.mark.parametrize(
    ("page", "name"),
    [
        *(("fencing", name) for name in ("smallest", "ipmi", "vmware", "sbd", "quorum-device")),
        ("guide", "guide"),
    ],
)
def test_a_page_shows_a_part_of_the_example(page, name):
    example = recipes.pillar(name)["cmha"]
    parts = recipes.pillars_on(f"docs/{page}.md")
    assert [part for part in parts if overlaid(example, part) == example]
