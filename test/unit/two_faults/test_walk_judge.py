"""The walk itself: it reads a screen as a person would, and notices a cmha that breaks each of its rules."""
# ruff: noqa: E501  (a case is one line)

import pytest
from played import master, world
from played.protection import Protection
from played.walk import mishaps, played_ground, reading, stories
from played.walk.ground import HOSTS, Screen, Truth
from played.walk.reading import Advice
from played.walk.rules import Demand
from played.walk.stories import Mishap, Story

from _cmha.actions import advice, resume, site_pause
from _cmha.checks import pause, service_state_rules
from _cmha.checks.service_state import Phase, ServiceState
from _cmha.reports import planned_work
from _cmha.util.findings import ERROR, Finding

TYPED = Advice("salt-run cmha.resume site=east")
RECOVER = "salt-run cmha.recover site=east"
IS_OFF = f"bring cms1 back, or, if you have verified that cms1 has no power, run: {RECOVER} is_off=cms1 confirm=True. Then resume again"


def truth_with(off):
    on = {pair: tuple(it for it in hosts if it not in off) for pair, hosts in HOSTS.items()}
    return {pair: Truth(hosts, hosts, (), (), (), False, None) for pair, hosts in on.items()}


# By name: a screen's lines, the hosts that are off, and what is typed
# fmt: off
SCREENS = {
    "the line next comes first": (["x; salt cms2 state.apply cmha disables it", f"next: {RECOVER} confirm=True"], "", [Advice(RECOVER), Advice("salt cms2 state.apply cmha")]),
    "a host that is off is declared so": ([IS_OFF], "cms1", [Advice(f"{RECOVER} is_off=cms1")]),
    "a host that is on never is": ([IS_OFF], "", []),
    "nor by force": (["if cms1 is powered off: salt-run cmha.resume cms force=True confirm=True"], "", []),
    "a host that is gone can't be brought back": ([f"next: bring cms1 back, then run: {RECOVER} confirm=True"], "cms1", []),
    "a false alarm is no advice": (["refused: x. If this is a false alarm, add force=True, or set preflight:skip: [server]"], "", []),
    "a rollback is no advice": (["Fix the cause and repeat this command, or roll back:", "  3. Run: salt-run cmha.resume cms confirm=True"], "", [TYPED]),
    "a command for a host": (["stopped on cms2; on cms2: systemctl start cloudera-scm-server"], "", [Advice("systemctl start cloudera-scm-server", "cms2")]),
    "a tool runs on a member of the pair": (["run crm_resource --cleanup --resource cloudera-scm-agent"], "mgmt1", [Advice("crm_resource --cleanup --resource cloudera-scm-agent", "mgmt2")]),
}
# fmt: on


@pytest.mark.parametrize("name", SCREENS)
def test_what_is_typed_after_a_screen(name):
    lines, off, typed = SCREENS[name]
    assert reading.list_advice(Screen(1, lines), TYPED, truth_with(off.split()), False) == typed


def let_pacemaker_choose(patch):
    patch(resume.Resume, "_can_start_first", lambda *_: False)
    patch(reading, "tells_move", lambda *_: False)


def end_pause_by_recover(patch):
    start = master._Jobs.cmha_start_with_peer

    def start_and_manage(jobs, seconds):
        start(jobs, seconds)
        jobs.pair.set_maintenance(None)

    patch(master._Jobs, "cmha_start_with_peer", start_and_manage)


def drop_the_guard(patch):
    patch(world.guard, "judge", lambda *_: world.guard.ALLOW)


def drop_the_record(patch):
    patch(world.guard, "list_differences", lambda *_: {})


def drop_the_versions(patch):
    drop_the_record(patch)
    patch(pause, "find_obstacles_to_resume", lambda *_, **__: [])
    patch(reading, "names_forgotten_work", lambda *_, **__: False)


def refuse_for_ever(patch):
    obstacle = Finding("service-state-unknown", ERROR, "no", "repeat this command")
    patch(pause, "find_obstacles_to_resume", lambda *_, **__: [obstacle])


def advise_nothing(patch):
    patch(advice, "_of_site", lambda *_: None)


def believe_that_it_serves(patch):
    state = ServiceState(Phase.SERVES, ("cms1",))
    patch(service_state_rules._Look, "_find_stop_in_pause", lambda _: state)


def advise_to_wait(patch):
    patch(advice, "_of_site", lambda *_: "it comes back by itself, so wait")


def check_each_pair_at_its_turn(patch):
    patch(site_pause.pair_pause, "check_resume", lambda *_, **__: {"error": None})


def forget_the_pause(patch):
    patch(planned_work, "find_pauses", lambda *_: [])
    patch(planned_work, "find_standstills", lambda *_: [])


POWER = Mishap("the power fails, and comes back", 1)
CRASH = Mishap("{host} crashes, and boots", 1, "cms1")
# By demand: how cmha or its guard is spoiled, and a story that shows it
# fmt: off
SPOILED = {
    Demand.ONCE: (drop_the_guard, Story("stop by hand", (CRASH,), is_careful=True)),
    Demand.STAYS_STOPPED: (end_pause_by_recover, Story("backup", (POWER,), is_careful=True)),
    Demand.VERSION: (drop_the_versions, Story("upgrade", (Mishap(mishaps.FORGOTTEN, 3), CRASH._replace(step=7)), is_careful=True)),
    Demand.MEANT: (drop_the_record, Story("backup", (Mishap("the server's standby has got the new packages", 0), CRASH._replace(step=0)), is_careful=True)),
    Demand.ADVICE_WORKS: (refuse_for_ever, Story("backup", is_careful=True)),
    Demand.NO_CIRCLE: (refuse_for_ever, Story("backup")),
    Demand.SERVES: (advise_nothing, Story("drill", (POWER,))),
    Demand.GOOD: (advise_nothing, Story("drill", (CRASH,))),
    Demand.FIRST_LINE: (believe_that_it_serves, Story("backup", is_careful=True)),
    Demand.WAIT: (advise_to_wait, Story("drill", (POWER,), is_careful=True)),
    Demand.PLAN: (check_each_pair_at_its_turn, Story("upgrade", (Mishap(mishaps.FORGOTTEN, 5),), is_careful=True)),
    Demand.SAME_HOST: (let_pacemaker_choose, Story("backup", on_second=("cms",))),
    Demand.RECORD: (forget_the_pause, Story("backup", (Mishap("{host} reboots", 1, "cms1"),))),
}
# fmt: on


@pytest.mark.parametrize("demand", SPOILED, ids=lambda each: each.name)
def test_the_judge_notices_a_broken_demand(monkeypatch, demand):
    spoil, story = SPOILED[demand]
    assert played_ground.play(story).broken == {}
    spoil(monkeypatch.setattr)
    outcome = played_ground.play(story)
    assert demand in outcome.broken, outcome.tell()


def test_a_failing_story_is_shrunk_and_told_as_the_commands_to_type(monkeypatch):
    let_pacemaker_choose(monkeypatch.setattr)
    twice = Mishap(mishaps.TWICE, 0)
    story = Story(
        "upgrade",
        (twice,),
        protection=Protection.FENCING,
        on_second=("cms", "mgmt"),
        is_careful=True,
    )
    shrunk = played_ground.shrink(story, Demand.SAME_HOST)
    assert shrunk.story == Story("backup", on_second=("mgmt",))
    assert shrunk.tell(with_screens=False).splitlines()[1:4] == [
        "salt-run cmha.pause site=east stop=True confirm=True",
        "# back up the database",
        "salt-run cmha.resume site=east confirm=True",
    ]


def test_a_seed_tells_the_same_story_again():
    first, second = (played_ground.play(stories.draw(4)) for _ in range(2))
    assert first.told == second.told
