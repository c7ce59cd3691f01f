"""The one state of the service: from the hosts' answers to status's first line and its findings."""
# ruff: noqa: E501 (a case is one line)

import pytest
from status_reports import NOW, PAIR, PAUSE, RESOURCE, _silence, report, view
from wording import has_facts

from _cmha.checks import brief, recovery, situation, status
from _cmha.checks.recovery import Kind

CMS1, CMS2 = (node["id"] for node in PAIR["nodes"])
PLACE = {**PAIR, "site": "east", "is_site_paused": True}
MARK = {"holder": "cms1", "versions": {}, "has_changed": False, "off": None}
UNIT = {"began": NOW - 5, "ended": None, "restarts": 0, "has_failed": False, "is_restarting": False}
SERVED = {"last": NOW - 7200, "never": False, "since": 1, "changed": {}, "unchecked": []}
OUTSIDE = {"corosync": False, "cluster": None, "maintenance": None, "since": {}, "survival": {}}


def paused(runs=False, unit=None, mark=(), **changes):
    work = {"mark": {**MARK, **dict(mark)}, "unit": unit and {**UNIT, **unit}, "copies": {}}
    mode = {"maintenance": {"on": True, "ours": False}, "pause": PAUSE}
    return view(runs, **{**mode, "planned_work": work, "served": SERVED, **changes})


def life(age, has_served=False):
    nothing = dict.fromkeys(("deadline", "died", "start_seconds"))
    return {
        "time": NOW,
        "began": NOW - age,
        "has_served": has_served,
        "deaths": 0,
        "has_hung": False,
        "has_given_way": False,
        **nothing,
    }


def silent_server(age=5, restarts=0, **changes):
    unit = {"began": NOW - age, "restarts": restarts}
    return paused(True, unit, answers=False, life=life(age), **changes)


def alone(fencing=False, is_unclean=False, fenced=None, **changes):
    """cms2's answer after cms1 has died."""
    fact = paused(**{"on": "cms1" if is_unclean else None, "online": ["cms2"], **changes})
    fact["cluster"]["nodes"]["cms1"]["unclean"] = is_unclean
    event = {
        "node": "cms1",
        "status": "success",
        "when": fenced,
        **dict.fromkeys(("action", "by", "asked_by", "reason")),
    }
    fact["cluster"].update(fencing=fencing, fencings=[event] if fenced else [])
    return fact


def judge(first, second, place=PLACE):
    answers = {CMS1: first, CMS2: second}
    facts = {host: each for host, each in answers.items() if each}
    return status.judge(
        place, facts, {host: _silence(host) for host in answers if host not in facts}
    )


@pytest.fixture(autouse=True)
def _time_stands(monkeypatch):
    monkeypatch.setattr("time.time", lambda: NOW)


@pytest.fixture
def screen(load_file):
    outputter = load_file("_output/cmha.py", opts={"color": False, "color_theme": None})
    return lambda *facts: outputter.output(report({"east": {"cms": judge(*facts)}})).splitlines()


HELD = {"running": False, "text": "", "every": 30, "owner": None, "stopped_by_hand": NOW - 130}
SAVED = {"has_service": True, "fences": False, "is_paused": True}
UPGRADE = {"has_changed": True}

# By name: the two hosts' answers, the state, and what the first line says after the service's name
CASES = {
    "a good pair": (view(True), view(False), "serves", " on cms1  for "),
    "a pause without a stop": (paused(True), paused(), "serves", " on cms1  for "),
    "a silent minion of the active host": (None, view(False), "serves", " on cms1  for "),
    "a pause with a stop": (paused(unit={"ended": NOW - 130}), paused(), "stopped-in-pause", " stopped in a pause  for 2 min"),
    "a power failure in that pause": (*[paused(**OUTSIDE, saved=SAVED)] * 2, "stopped-in-pause", " stopped in a pause  for 2 h"),
    "a stop by hand": (view(False, service=HELD), view(False), "stopped-by-hand", " stopped by hand on cms1  for 2 min"),
    "a start": (view(True, answers=False, life=life(20)), view(False), "starting", " starting on cms1"),
    "a long first start": (silent_server(5000, mark=UPGRADE), paused(), "starting", " starting on cms1  for 1 h"),
    "a first start that was repeated once": (silent_server(restarts=1), paused(), "starting", " starting on cms1"),
    "as long a start without an upgrade": (silent_server(5000), paused(), "down", " down on cms1"),
    "a first start that is repeated": (silent_server(restarts=7, mark=UPGRADE), paused(), "first-start-failed", " failed to start on cms1"),
    "a first start that is given up": (paused(unit={"has_failed": True}), paused(), "first-start-failed", " failed to start on cms1"),
    "a first start that has worked at last": (paused(True, {"restarts": 7}), paused(), "serves", " on cms1"),
    "an old failure on the standby": (paused(), paused(unit={"has_failed": True, "began": 9}), "stopped-in-pause", " stopped in a pause"),
    "a hang": (view(True, answers=False, life=life(20, True)), view(False), "down", " down on cms1"),
    "a death": (view(False), view(False), "down", " down on cms1"),
    "no start": (view(False, None), view(False, None), "down", " on no host"),
    "two servers": (view(True), view(True), "on-both-hosts", " on cms1 and cms2"),
    "two silent hosts": (None, None, "unknown", ": state unknown"),
    "a silent minion of the holder": (None, paused(), "unknown", ": state unknown"),
    "a dead holder": (None, alone(True, is_unclean=True), "unknown", ": state unknown"),
    "a dead holder without fencing": (None, alone(), "unknown", ": state unknown"),
    "a holder that has left in order": (None, alone(True), "unknown", ": state unknown"),
    "a holder that was fenced before the pause": (None, alone(True, fenced="2026-12-26 18:00:00Z"), "unknown", ": state unknown"),
    "a holder that was fenced": (None, alone(True, fenced="2026-12-26 19:30:00.5 +01:00"), "stopped-in-pause", " stopped in a pause"),
    "a holder that was declared off": (None, alone(mark={"holder": "cms2", "off": "cms1"}), "stopped-in-pause", " stopped in a pause"),
}  # fmt: skip


@pytest.mark.parametrize("name", CASES)
def test_the_first_line_says_what_is_so(screen, name):
    *facts, state, words = CASES[name]
    assert f"{RESOURCE}{words}" in screen(*facts)[0]
    assert judge(*facts)["service"]["state"]["name"] == state


def test_the_released_keys_still_tell_what_pacemaker_believes():
    service = judge(paused(), paused())["service"]
    assert (service["nodes"], service["seen"], bool(service["since"])) == (["cms1"], [], True)


def test_a_first_start_that_is_repeated_gets_its_count_and_both_ways_on(screen):
    shown = "\n".join(screen(*CASES["a first start that is repeated"][:2]))
    ways = "cmha.resume site=east confirm=True … cmha.pause site=east stop=True confirm=True"
    assert has_facts(shown, f"failed 7 times … keeps restarting … {ways}")
    assert "wait" not in shown


def test_a_first_start_that_has_failed_is_told_once():
    holder = silent_server(restarts=7, mark=UPGRADE)
    holder["life"].update(deaths=7, died=NOW - 6)
    judged = judge(holder, paused())
    assert {"paused", "crash-loop"} <= {each.code for each in judged["findings"]}
    assert [each.code for each in brief.select(PLACE, judged)] == ["first-start-failed"]


@pytest.mark.parametrize(
    ("name", "waits"), [("a long first start", True), ("as long a start without an upgrade", False)]
)
def test_only_an_upgrade_is_waited_for_without_a_limit(screen, name, waits):
    assert ("; wait" in "\n".join(screen(*CASES[name][:2]))) is waits


@pytest.mark.parametrize(
    ("is_whole", "command"), [(True, "resume site=east"), (False, "resume cms site=east")]
)
def test_the_advice_resumes_what_was_paused(is_whole, command):
    problems = judge(paused(), paused(), {**PLACE, "is_site_paused": is_whole})["problems"]
    advised = [line for line in problems if "cmha.resume" in line]
    assert advised and all(line.endswith(command) for line in advised)


def plan(first, second, **known):
    seen = situation.read("east", PAIR, judge(first, second), situation.Known(**known))
    return recovery.plan(seen)


@pytest.mark.parametrize(
    "survivor", [alone(), alone(True, is_unclean=True), alone(mark={"holder": "cms2"})]
)
def test_recover_asks_whether_a_host_is_off_that_has_died_in_a_pause(survivor):
    assert (plan(None, survivor).needs_off, plan(None, survivor).steps) == (CMS1, ())
    assert [(each.kind, each.node) for each in plan(None, survivor, off=["cms1"]).steps] == [
        (Kind.ALONE, "cms2")
    ]


@pytest.mark.parametrize(
    "survivor",
    [
        alone(mark={"holder": "cms2", "off": "cms1"}),
        alone(True, mark={"holder": "cms2"}),
        alone(runs=True, on="cms2", mark={"holder": "cms2"}),
    ],
    ids=["it was declared off", "a standby has left in order", "the survivor serves"],
)
def test_recover_asks_nothing_where_a_resume_needs_no_word(survivor):
    planned = plan(None, survivor, off=["cms1"])
    assert (planned.needs_off, planned.steps, plan(None, survivor).needs_off) == (None, (), None)
