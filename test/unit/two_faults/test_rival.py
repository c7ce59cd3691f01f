"""cmha never does worse than systemd's restart in place. CMHA_CASES=all plays more stories."""

import os
import shutil
from dataclasses import replace

import pytest
import rival
from clocked_unit import Habits

# The short part has a standby that never serves, and one without its mount in a pair that lifts no ban
SEEDS = range(200) if os.environ.get("CMHA_CASES") == "all" else range(40, 60)
EXCUSE = "a restart for a hang that would have passed"


@pytest.mark.parametrize("seed", SEEDS)
def test_no_hour_is_worse_than_the_rivals_by_more_than_one_failed_move(
    formula, tmp_path, record_property, seed
):
    story = rival.draw(seed)
    outcome = rival.play(story, formula, tmp_path)
    record_property("played", {"the rival": {"cases": 1, EXCUSE: outcome.excused}})
    assert not outcome.ends_stopped, story
    assert outcome.excess <= rival.price(story), story
    assert not outcome.undone, story


def test_the_judge_notices_a_stop_by_hand_that_is_undone(formula, tmp_path):
    rules = shutil.copytree(formula / "cmha", tmp_path / "cmha") / "files/ocf-hold.sh"
    rules.write_text(rules.read_text() + "is_held() { false; }\nmay_start() { :; }\n")
    story = rival.Story("agent", False, 0, Habits(20), Habits(20), stopped=rival.Span(100, 600))
    assert rival.play(story, tmp_path, tmp_path).undone > 400


def test_the_judge_notices_agents_that_give_way_without_a_way_back(formula, tmp_path):
    rules = shutil.copytree(formula / "cmha", tmp_path / "cmha") / "files/ocf-give-way.sh"
    reckless = "choose_way() { echo away; }\nlift_peers_ban() { :; }\n"
    rules.write_text(rules.read_text() + reckless)
    story = rival.Story("agent", False, 0, Habits(20), Habits(20))
    story = replace(story, standby_lacks_mount=True, kills=(100, 200))
    outcome = rival.play(story, tmp_path, tmp_path)
    assert (outcome.ends_stopped, outcome.excess) == (True, rival.HOUR)
