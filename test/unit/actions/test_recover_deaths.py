"""cmha.recover and a server that has died, and that systemd starts again."""

import pytest
from played import cases, faults, master, stage, world
from played.protection import Protection

KILL, LOOP = "the service is killed", "the server dies soon after each start"


@pytest.fixture
def played():
    with stage.without_healers("cms") as played:
        played.make(faults.BY_NAME["a start takes minutes"], "both")
        yield played


def verbs(done):
    return [each.split()[0] for each in done.steps]


def loop_until_second_death(played):
    played.make(faults.BY_NAME[LOOP], "active")
    assert played.site.wait(lambda: played.pair.hosts[0].life.deaths == 2, 600)
    played.site.tick()


@pytest.mark.parametrize("seconds", [190, 1200])
def test_a_start_after_a_death_is_awaited_and_not_thrown_away(played, monkeypatch, seconds):
    monkeypatch.setattr(world, "SLOW_START_SECONDS", seconds)
    played.make(faults.BY_NAME[KILL], "active")
    played.site.wait(lambda: False, 120)
    assert played.advice() is None
    done = played.recover()
    assert (verbs(done), done.code, played.site.now) == (["wait"], 0, seconds)


def test_the_wait_for_a_start_has_an_end(played):
    played.make(faults.BY_NAME[KILL], "active")
    played.master.answers["cmha.verify"] = "no page"
    done = played.recover()
    assert (verbs(done), done.pairs["cms"]["error"]) == (["wait"], "cms1: no page")


def test_a_start_that_never_ends_is_given_up_when_its_host_does(played):
    played.make(faults.BY_NAME[KILL], "active")
    played.pair.hosts[0].serves_from = 10**6
    done = played.recover()
    assert (verbs(done), done.code) == (["wait", "move"], 0)
    assert played.site.now < 3 * master.STARTED_SECONDS


def test_a_crash_loop_moves_to_the_standby_that_was_out(played):
    loop_until_second_death(played.after(standby=faults.CRASH))
    done = played.recover()
    assert (verbs(done), done.code, played.pair.where.name) == (["let", "move"], 0, "cms2")
    assert "2 times in a row on cms1" in done.told
    assert played.recover()[:2] == (0, [])


def test_a_crash_loop_without_a_standby_is_awaited_once(played):
    loop_until_second_death(played.after(standby="the host crashes and stays off"))
    played.master.answers["cmha.verify"] = "no page"
    assert verbs(played.recover()) == ["wait"]
    assert played.master.asked.count(("cmha.verify",)) == 1


@pytest.mark.parametrize(
    ("other", "serves_on"),
    [
        (("a start takes minutes", "both"), "cms2"),
        (("cmha-heal is stopped", "both"), "cms1"),
        (("a newer server is installed", "standby"), "cms1"),
    ],
)
def test_a_crash_loop_moves_by_itself_only_to_a_standby_that_passes_the_gate(other, serves_on):
    with stage.staged("cms") as played:
        played.make(faults.BY_NAME[other[0]], other[1])
        assert played.after(active=LOOP).pair.where.name == serves_on


def test_systemd_starts_a_killed_server_again_in_a_pause():
    made = (("salt-minion is down", "both"), (KILL, "active"))
    outcome = cases.play(cases.Case("cms", Protection.FENCING, "pause", made))
    assert (outcome.serves_on, outcome.broken) == ("active", [])
