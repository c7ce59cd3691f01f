"""Healing and cmha.recover keep the rules: in a seeded part of the cases, and with CMHA_CASES=all in all."""

import os
import random
from collections import Counter

import pytest
from played import cases, drawing, faults, healers
from played.protection import Protection

IS_WHOLE = os.environ.get("CMHA_CASES") == "all"
PARTS, SEED = 8, 1
# Of each part, by who has to act. Where nobody has to, cmha can still do harm.
TWO_FAULTS = {"healing": 15, "recover": 60, "nobody": 10}
THREE_FAULTS = {"healing": 50, "recover": 300, "nobody": 150}
MISHAPS, CALLS = 4, 3

each_part = pytest.mark.parametrize("part", range(PARTS))


@pytest.fixture
def play(record_property):
    def play_all(kind, chosen):
        outcomes = {each: cases.play(each) for each in chosen}
        excuses = Counter(str(excuse) for each in outcomes.values() for excuse in each.excuses)
        record_property("played", {kind: {"cases": len(outcomes), **excuses}})
        broken = [f"{each}: {its.broken}" for each, its in outcomes.items() if its.broken]
        assert not broken, "\n".join(broken)
        return {each.serves_on for each in outcomes.values()}

    return play_all


def shuffled(listed):
    listed = list(listed)
    random.Random(SEED).shuffle(listed)
    return listed


@pytest.fixture(scope="module")
def every_two():
    return shuffled(drawing.every_two())


@pytest.fixture(scope="module")
def every_mishap():
    return shuffled(drawing.every_mishap())


@each_part
def test_every_two_faults_keep_the_rules(play, every_two, part):
    own = every_two[part::PARTS]
    chosen = own if IS_WHOLE else drawing.take(own, **TWO_FAULTS)
    assert play("two faults", chosen) == {"active", "standby", None}


@each_part
def test_a_sample_of_three_faults_keeps_the_rules(play, part):
    counts = THREE_FAULTS if IS_WHOLE else {"healing": 1, "recover": 6}
    chosen = drawing.take(drawing.draw_three(random.Random(SEED + part)), **counts)
    assert "standby" in play("three faults", chosen)


@each_part
def test_a_failed_or_interrupted_call_keeps_the_rules(play, every_mishap, part):
    own, chance = every_mishap[part::PARTS], random.Random(SEED + part)
    chosen = []
    for case in own if IS_WHOLE else own[:MISHAPS]:
        at_each_call = drawing.at_each_call(case)
        chosen += at_each_call if IS_WHOLE else chance.sample(at_each_call, CALLS)
    assert play("a fault and a mishap", chosen) - {None}


@pytest.mark.parametrize("protection", Protection)
def test_a_slow_server_that_dies_on_both_hosts_keeps_the_rules(protection):
    """The service goes to the peer and back. The seeded part lacks so long a case."""
    made = (("a start takes minutes", "both"), ("the server dies soon after each start", "both"))
    assert cases.play(cases.Case("cms", protection, "none", made)).broken == []


def test_any_two_faults_come_under_each_protection_and_after_each_choice(every_two):
    settings = {}
    for case in every_two:
        key = (case.pair, case.faults, case.is_in_turn)
        settings.setdefault(key, set()).update((case.protection, case.choice))
    for (_, made, _), own in settings.items():
        first, second = (faults.BY_NAME[name] for name, _ in made)
        assert own == {*first.protections} & {*second.protections} | {*faults.CHOICES}, made


def test_the_judge_notices_healers_that_do_nothing(every_two, monkeypatch):
    monkeypatch.setattr(healers.Healers, "look", lambda *_: None)
    for case in drawing.take(every_two, healing=3):
        assert "healing makes no move" in str(cases.play(case).broken), case
