"""The target of a move or of a resume dies or reboots, or Salt restarts meanwhile. On a played site."""

import pytest
from played import commands, faults, master, stage
from played.protection import Protection
from played.world import Flaw
from wording import has_facts

from _cmha.actions import failover, pause, restart
from _cmha.master.client import HostError
from _cmha.util import polling

CRASH, OFF, DARK = faults.LOSSES
SERVER, RESUME = "cloudera-scm-server", "salt-run cmha.resume cms site=east confirm=True"


@pytest.fixture
def played():
    with stage.without_healers("cms") as played:
        yield played


def place(played):
    return played.opts, stage.SITE, played.outlines[0]


def during(played, function, mishap):
    """The first such job begins its work, and then the mishap ends it."""

    def job(host, *arguments, **options):
        del played.master.answers[function]
        there = played.pair.host(host)
        if function == "cmha_move.move":
            played.pair.moves_to = there
            played.site.wait(lambda: played.pair.where is there, 300)
        else:
            played.master.run_job(host, function, arguments, options)
        raise mishap(played, there)

    played.master.answers[function] = job


def striking(name):
    def mishap(played, host):
        faults.BY_NAME[name].make(played.pair, host)
        return master._silence(host.name)

    return mishap


def reboot(played, host):
    played.pair.reboot(host)
    return HostError(f"{host.name}: no cluster runs here")


def restart_minion(played, host, seconds=40):
    host.flaws.add(Flaw.NO_MINION)
    played.site._let_happen(seconds, lambda: host.flaws.discard(Flaw.NO_MINION))
    return master._silence(host.name)


def restart_master(played, host):
    restart_minion(played, played.pair.peer(host))
    return restart_minion(played, host)


@pytest.mark.parametrize(
    ("mishap", "facts"),
    [
        (striking(OFF), "runs on cms1 … cms2 doesn't answer … cmha.recover"),
        (reboot, "runs on cms1 … cms2 has left its cluster … cmha.recover"),
        (restart_minion, "runs on cms2 … cms2 didn't answer for a while"),
        (restart_master, "runs on cms2 … cms2 didn't answer for a while"),
    ],
    ids=["dies", "reboots", "its minion restarts", "the master restarts"],
)
def test_a_move_whose_job_is_lost_says_where_the_service_runs(played, mishap, facts):
    during(played, "cmha_move.move", mishap)
    error = failover.failover(*place(played))["error"]
    assert has_facts(error, f"move of {SERVER} from cms1 to cms2 … {facts}"), error
    assert (played.is_served, played.pair.moves_to) == (True, None)


@pytest.mark.parametrize(
    ("protection", "loss"), [(Protection.MANUAL, OFF), (Protection.FENCING, DARK)]
)
def test_no_command_keeps_the_lock_while_pacemaker_waits_for_a_person(protection, loss):
    with stage.without_healers("cms", protection) as played:
        during(played, "cmha_move.move", striking(loss))
        began = played.site.now
        error = failover.failover(*place(played))["error"]
        assert played.site.now - began < master.ONLINE_SECONDS
    assert ("runs on cms" in error, "cmha.recover" in error) == (False, True), error


def test_a_minion_that_stays_away_is_named_and_awaited_only_once(played):
    during(played, "cmha_restart.restart", striking("salt-minion is down"))
    heard, began = [], played.site.now
    with polling.heard_by(heard.append):
        error = restart.restart(*place(played), confirm=True)["error"]
    assert ("cms1 doesn't answer" in heard[0], "restart its salt-minion" in error) == (True, True)
    assert played.site.now - began < 2 * master.ONLINE_SECONDS


@pytest.fixture
def stopped(played):
    done = pause.pause(*place(played), by="ann", reason=None, stop=True, confirm=True)
    assert done["error"] is None
    return played


@pytest.mark.parametrize("mishap", [striking(OFF), reboot, restart_minion])
def test_a_resume_whose_first_start_is_lost_keeps_the_pause_and_says_so(stopped, mishap):
    during(stopped, "cmha_pause.start", mishap)
    done = stopped.resume()
    assert has_facts(done["error"], f"stays paused … {SERVER} … cms1"), done["error"]
    assert (stopped.pair.is_paused, RESUME in done["next"]) == (True, True), done["next"]


@pytest.mark.parametrize("function", ["cmha_pause.end", "crm_resource.wait"])
@pytest.mark.parametrize("mishap", [striking(OFF), reboot])
def test_a_resume_that_has_ended_the_pause_says_so(stopped, function, mishap):
    during(stopped, function, mishap)
    done = stopped.resume()
    assert has_facts(done["error"], "the pause has ended … runs on cms2 … cms1"), done["error"]
    assert done["done"][-1].startswith("ended the pause")
    assert sum(each.startswith("ended the pause") for each in done["done"]) == 1


@pytest.mark.parametrize("dying", [["cms1"], ["cms1", "cms2"]], ids=" and ".join)
def test_a_resume_whose_last_job_never_ran_does_not_say_that_the_pause_has_ended(stopped, dying):
    def die(host, *_):
        for name in dying:
            stopped.pair.cut_power(stopped.pair.host(name))
        raise master._silence(host)

    stopped.master.answers["cmha_pause.end"] = die
    done = stopped.resume()
    assert "the pause has ended" not in done["error"]
    assert (stopped.pair.is_paused, RESUME in done["next"]) == (True, True), done["next"]


@pytest.mark.parametrize("function", ["cmha_pause.end", "crm_resource.wait", "cmha.verify"])
@pytest.mark.parametrize("mishap", [restart_minion, restart_master])
def test_a_resume_outlasts_a_restart_of_salt(played, function, mishap, monkeypatch):
    monkeypatch.setattr(type(played.master), "apply", apply)
    assert (
        played.type(lambda *_: pause.pause(*place(played), by="a", reason=None, confirm=True))
        is None
    )
    during(played, function, mishap)
    assert played.resume()["error"] is None


def apply(self, hosts, *sls, **options):
    """As the real one, it passes a host's silence on."""
    assert not any(self.need(hosts, sls[0], **options).values())


def test_a_failover_on_a_sound_pair_waits_for_no_lost_job(played, monkeypatch):
    monkeypatch.setattr("_cmha.actions.lost_job.Lookout._wait", pytest.fail)
    assert played.type(commands.BEFORE["failover"]) is None
    played.after(standby="each start fails")
    assert "doesn't work there" in failover.failover(*place(played))["error"]
