"""Keeps the steps of docs/one-server.md and the booted tests that follow them together."""

import re
from pathlib import Path

import one_server_page as page
import pytest
import yaml
from pillars import SITE

from _cmha.util.mappings import overlaid

ROOT = Path(__file__).parents[3]
STORY = (ROOT / "test/booted/setup/test_one_server.py").read_text()


def steps_in(pattern, text=STORY):
    return [int(each) for each in re.findall(pattern, text)]


def test_the_story_takes_each_step_in_the_pages_order():
    names = " ".join(re.findall(r"def test_(step_\w+)", STORY))
    assert steps_in(r"step_(\d+)", names) == list(page.HEADINGS) == list(page.OMISSIONS)


def test_the_story_types_the_commands_of_each_step():
    with_commands = [step for step, heading in page.HEADINGS.items() if page.blocks(heading)]
    assert steps_in(r"follow\(lab, (\d+)\)") == with_commands


@pytest.mark.parametrize("step", page.HEADINGS)
def test_a_test_leaves_the_step_out_or_the_page_says_what_cmha_cannot_check(step):
    omission = page.OMISSIONS[step]
    is_named = omission.named_by != "nobody"
    assert (step in steps_in(r"def test_without_step_(\d+)")) == is_named
    assert omission.sign if is_named else omission.unchecked


def test_pillar_takes_the_pages_keys_without_a_warning(site_model):
    pairs = site_model(overlaid(SITE, yaml.safe_load(page.PILLAR)["cmha"]))["pairs"]
    assert [pair["doubts"] for pair in pairs] == [[], []]
