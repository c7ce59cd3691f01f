"""The advice leads through planned work: in a seeded part of the stories, and with CMHA_CASES=all in all."""

import os
from collections import Counter

import pytest
from played.protection import Protection
from played.walk import excuses, mishaps, played_ground, procedures, stories

SEEDS = range(5000 if os.environ.get("CMHA_CASES") == "all" else 704)
PARTS = 8


@pytest.mark.parametrize("part", range(PARTS))
def test_the_screens_lead_through_each_story(record_property, part):
    size = len(SEEDS) // PARTS
    outcomes = [played_ground.play(stories.draw(seed)) for seed in SEEDS[part * size :][:size]]
    excused = Counter(str(excuse) for each in outcomes for excuse in each.excuses)
    record_property("played", {"planned work": {"cases": len(outcomes), **excused}})
    for each in outcomes:
        for demand in each.broken:
            pytest.fail(played_ground.shrink(each.story, demand).tell(), pytrace=False)
    assert {host for each in outcomes for host in each.serving} == {
        "cms1",
        "cms2",
        "mgmt1",
        "mgmt2",
    }


@pytest.mark.parametrize("protection", Protection)
def test_the_seeded_part_has_each_procedure_and_each_mishap(protection):
    own = [each for each in map(stories.draw, SEEDS) if each.protection is protection]
    kinds = {each.name for each in mishaps.list_kinds(protection)}
    assert len(own) == len(SEEDS) // len(Protection)
    assert {each.procedure for each in own} == set(procedures.PROCEDURES)
    assert {mishap.name for each in own for mishap in each.mishaps} == kinds


@pytest.mark.parametrize("excuse", excuses.EXCUSES, ids=lambda each: each.name)
def test_the_manual_states_the_limit_of_each_excuse(formula, excuse):
    assert excuse.stated in (formula / excuse.page).read_text()
