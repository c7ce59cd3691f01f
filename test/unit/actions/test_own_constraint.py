"""The constraint of a move of cmha's, after the job that would have removed it has died."""

import pytest
from pair_at_master import fails
from played import commands, facts_of, stage

from _cmha.actions import leave, patch, pause, rejoin, restart

LEFT = "move-constraint-left"


@pytest.fixture
def played():
    """The move to cms2 is done, and its job is gone."""
    with stage.without_healers("cms") as played:
        played.pair.moves_to = played.pair.hosts[1]
        played.after()
        yield played


def list_codes(played):
    return [each.code for each in played.reports()[0]["findings"]]


def test_status_advises_recover_which_removes_it(played):
    assert (list_codes(played), "cmha.recover" in played.advice()) == ([LEFT], True)
    assert len(played.recover(confirm=False).steps) == 1
    assert played.pair.moves_to
    assert played.recover().code == 0
    assert (list_codes(played), played.pair.where.name) == ([], "cms2")


COMMANDS = {
    "resume": lambda place, confirm: pause.resume(*place, force=False, confirm=confirm),
    "pause": lambda place, confirm: pause.pause(*place, by="ann", reason=None, confirm=confirm),
    "restart": lambda place, confirm: restart.restart(*place, confirm=confirm),
    "patch": lambda place, confirm: patch.patch(*place, patch.Options(confirm=confirm)),
}


@pytest.mark.parametrize("name", COMMANDS)
def test_each_command_that_acts_removes_it_and_its_plan_says_so(played, name):
    place = (played.opts, stage.SITE, played.outlines[0])
    for confirm in (False, True):
        done = COMMANDS[name](place, confirm)
        assert (done["error"], "cli-prefer-" in done["steps"][0]) == (None, True)
        assert (played.pair.moves_to is None) is confirm


def test_a_constraint_that_cannot_be_removed_keeps_nobody_from_a_resume(played):
    played.master.answers["crm_resource.clear"] = fails("cms1: no luck")
    assert COMMANDS["pause"]((played.opts, stage.SITE, played.outlines[0]), True)["error"] is None
    done = played.resume()
    assert (done["error"], played.pair.is_paused, "no luck" in str(done["warnings"])) == (
        None,
        False,
        True,
    )


def test_a_standby_that_leaves_removes_it(played):
    done = leave.leave(played.opts, stage.SITE, played.outlines[0], "cms1", confirm=True)
    assert (done["error"], played.pair.moves_to) == (None, None)


def test_a_rejoin_removes_it(played):
    played.after(active="the host crashes and boots")
    done = rejoin.rejoin(played.opts, stage.SITE, played.outlines[0], "cms1", confirm=True)
    assert (done["error"], played.pair.moves_to) == (None, None)


def test_a_constraint_of_a_person_stays(played, monkeypatch):
    mine = {"id": "cli-prefer-x", "resource": played.pair.resource, "node": "cms2"}
    monkeypatch.setattr(facts_of, "_leftovers", lambda *_: [mine])
    assert (played.recover().steps, played.resume()["steps"]) == ([], [])
    assert (list_codes(played), played.advice()) == ([LEFT], None)


def test_status_does_not_call_it_left_behind_while_its_move_is_under_way():
    with stage.without_healers("cms") as played:
        seen = []
        played.site.lookers.append(lambda: played.pair.moves_to and seen.append(list_codes(played)))
        assert played.type(commands.BEFORE["failover"]) is None
    assert (bool(seen), any(LEFT in each for each in seen)) == (True, False)


def test_nobody_calls_it_left_behind_while_only_the_minion_of_its_target_is_silent(played):
    played.after(standby="salt-minion is down")
    assert LEFT not in list_codes(played)
