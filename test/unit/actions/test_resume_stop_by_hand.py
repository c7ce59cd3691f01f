"""A resume of a pair that isn't paused ends a stop by hand. On a played site."""

import pytest
from played import stage

from _cmha.actions import pause
from _cmha.master.client import HostError, Interrupted


@pytest.fixture
def held():
    with stage.without_healers("cms") as played:
        played.pair.stop_unit(played.pair.where)
        yield played


def resume(played, confirm=True):
    return pause.resume(played.opts, stage.SITE, played.outlines[0], force=False, confirm=confirm)


def test_the_service_serves_again_and_the_stop_is_gone(held):
    done = resume(held)
    assert (done["error"], held.is_served, held.pair.stop) == (None, True, None)
    assert done["state"]["name"] == "serves"


def test_the_plan_has_steps_and_takes_none(held):
    done = resume(held, confirm=False)
    assert (done["error"], bool(done["steps"]), "confirm=True" in done["next"]) == (
        None,
        True,
        True,
    )
    assert (held.is_served, bool(held.pair.stop)) == (False, True)


@pytest.mark.parametrize("kind", [HostError, Interrupted])
def test_a_start_that_does_not_succeed_is_an_error(held, kind):
    def fail(*_):
        raise kind("cms1: the start has not ended")

    held.master.answers["cmha_restart.restart"] = fail
    done = resume(held)
    is_interrupted = Interrupted.code in [each.code for each in done["findings"]]
    assert ("has not ended" in done["error"], is_interrupted) == (True, kind is Interrupted)
