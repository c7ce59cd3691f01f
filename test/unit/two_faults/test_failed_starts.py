"""A start takes minutes: cmha.recover spends none on a host that has failed while a fit one is untried."""

import pytest
from played import faults, stage
from played.protection import Protection
from played.world import Flaw, Process

CRASH = faults.BY_NAME["the host crashes and boots"]


def fail_over_in_vain(played, choice="none"):
    played.choose(choice)
    played.make(faults.BY_NAME["each start fails"], "standby")
    played.make(CRASH, "active")
    played.rest()
    played.pair.events.clear()


def starts(played):
    return [host.name for kind, host, *_ in played.pair.events if kind == "start"]


@pytest.mark.parametrize("protection", [it for it in Protection if it is not Protection.MANUAL])
@pytest.mark.parametrize("pair", ["cms", "mgmt"])
def test_the_booted_host_gets_the_only_start_after_the_standby_has_failed(pair, protection):
    with stage.staged(pair, protection) as played:
        fail_over_in_vain(played)
        planned = played.recover(confirm=False)
        done = played.recover()
    assert (done.code, starts(played)) == (0, [f"{pair}1"]), done.told
    assert planned.steps[0] == done.steps[0] == f"let {pair}1 rejoin its cluster"


def test_a_mended_standby_gets_the_start_if_the_booted_host_is_unfit():
    with stage.staged("cms") as played:
        played.make(faults.BY_NAME["the unit is masked"], "active")
        fail_over_in_vain(played)
        played.pair.hosts[1].flaws.remove(Flaw.START_FAILS)
        done = played.recover()
    assert (done.code, starts(played)) == (0, ["cms2"]), done.told


def test_a_host_that_a_patch_has_out_serves_when_its_peer_fails_again():
    with stage.staged("cms") as played:
        played.choose("patch")
        played.make(faults.BY_NAME["each start fails"], "active")
        played.make(faults.BY_NAME["the service is killed"], "active")
        played.rest()
        done = played.recover()
    assert (done.code, played.pair.serves(played.pair.hosts[1])) == (0, True), done.told


def test_a_start_that_fails_beside_a_start_by_hand_is_tried_again_with_pauses():
    with stage.staged("mgmt") as played:
        played.choose("none")
        played.make(faults.BY_NAME["the service is started by hand"], "standby")
        played.after(both="the unit is masked", active="the host is cut off")
        played.site.wait(lambda: False, 360)
    assert played.pair.hosts[1].process is Process.NONE
    assert starts(played) == ["mgmt2"] * 4  # with pauses of 30, 60 and 120 s between them


def test_a_start_by_hand_after_a_failed_start_is_taken_as_it_is():
    with stage.staged("cms") as played:
        fail_over_in_vain(played)
        played.after(standby="the service is started by hand")
    assert (played.pair.where.name, starts(played)) == ("cms2", [])
