"""What a campaign makes of heartbeats and rounds."""

import contextlib
import importlib.util
import itertools
import json
import random
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace

import faults
import highstates
import pytest
import record
import table
import unaided
from activity import Interval
from field import Field
from played.walk.ground import Damage
from played.walk.outcomes import Outcome
from played.walk.rules import Demand
from two_faults import cases, rules, striking, telling
from two_faults.forecast import Forecast
from two_faults.seen import Question, Recovery, Seen, Service
from walks import campaign as walks
from walks import scripts


def on(host, start, end):
    return Interval("s", host, start, end)


@pytest.mark.parametrize(
    ("intervals", "cuts", "seen"),
    [
        ([on("a", 0, 100)], {}, (0, 0, 0)),
        ([on("a", 0, 20), on("b", 25, 100)], {}, (5, 15, 0)),
        # a gap that ends, and another one
        ([on("a", 0, 20), on("b", 25, 30), on("a", 40, 100)], {}, (15, 30, 0)),
        ([on("a", 0, 50), on("b", 40, 100)], {}, (0, 0, 10)),
        # nobody reaches who is cut off, though it is active
        ([on("a", 0, 100)], {"a": [(20, 30)]}, (10, 20, 0)),
        ([on("a", 0, 100)], {"b": [(20, 30)]}, (0, 0, 0)),
        ([on("a", 0, 100), on("b", 22, 60)], {"a": [(20, 30)]}, (2, 12, 38)),
        # not yet back
        ([on("a", 0, 20)], {}, (80, 90, 0)),
        # a busy machine
        ([on("a", 0, 20), on("a", 20.4, 100)], {}, (0, 0, 0)),
    ],
)
def test_what_the_heartbeats_say(intervals, cuts, seen):
    assert record.seen(intervals, cuts, began=10, ended=100) == seen


def test_a_round_without_a_heartbeat_proves_nothing():
    with pytest.raises(ValueError, match="no heartbeat"):
        record.seen([], {}, began=10, ended=100)


@pytest.mark.parametrize(
    ("times", "seconds"),
    [
        ([], 0),
        ([5], 0),
        ([5, 5.25, 6.25, 8.25], 3.25),
        ([1, 2, 3, 10, 11], 2),
        ([1, 10, 11.5], 1.5),
    ],
)
def test_how_long_a_client_waited(times, seconds):
    assert record.longest_wait(times) == seconds


def test_a_table():
    rounds = [
        table.Round("crash", 5.0, 6.0, 0.0, 5.5, True, []),
        table.Round("crash", 7.0, 8.0, 1.5, 4.0, True, ["two were active"]),
        table.Round("kill", 0.0, 0.0, 0.0, 0.0, False, []),
    ]
    _, _, crash, kill, every = table.markdown(rounds).splitlines()
    assert crash == "| crash | 2 | 7.0, 8.0, 8.0 s | 7.0 s | 5.5 s | 1, 1.5 s at most | 2 | 1 |"
    assert kill == "| kill | 1 | 0.0, 0.0, 0.0 s | 0.0 s | 0.0 s | none | 0 | 0 |"
    assert every.startswith("| all | 3 | 6.0, 8.0, 8.0 s |")


@pytest.mark.parametrize(
    ("fault", "its_class"),
    [
        ("the service hangs, active", "the service"),
        ("the service hangs during a failover, active", "interrupted work"),
        ("corosync hangs, standby", "daemons"),
        ("the clock jumps back, the other host crashes, active", "hosts"),
    ],
)
def test_the_class_of_a_fault(fault, its_class):
    (only,) = table.by_class([table.Round(fault, 1.0, 2.0, 0.0, 0.0, False, [])])
    assert only[:3] == (its_class, 1.0, 2.0)


def test_each_fault_has_a_class():
    assert len({table.class_of(each.name) for each in faults.FAULTS}) == 7


def test_a_seed_chooses_the_same_faults_again():
    drawn = [faults.draw(faults.FAULTS, random.Random("7")) for _ in range(2)]
    chosen = [[next(each) for _ in range(20)] for each in drawn]
    assert chosen[0] == chosen[1]


def test_no_fault_is_left_out_by_chance():
    drawn = faults.draw(faults.FAULTS, random.Random("7"))
    all_ = sum(2 if each.standby else 1 for each in faults.FAULTS)
    for _ in range(2):
        assert len({next(drawn) for _ in range(all_)}) == all_


@pytest.mark.parametrize(
    ("name", "is_short"),
    [("the service is started by hand during a failover", True), ("the network is cut", False)],
)
def test_without_fencing_two_services_fall_short_after_a_start_by_hand(monkeypatch, name, is_short):
    campaign = load_main()
    monkeypatch.setattr(campaign, "_struck", lambda *_: (record.Seen(0, 0, twice=0.1), [], []))
    field = SimpleNamespace(
        protection="guide",
        client=lambda: contextlib.nullcontext({}),
        highstates=highstates.Highstates(None),
    )
    assert bool(campaign._round(field, named(name), "standby", 1).short) is is_short


@pytest.mark.parametrize("protection", ["fencing", "qnetd", "none"])
def test_two_services_fall_short_under_each_safe_protection(monkeypatch, protection):
    campaign = load_main()
    monkeypatch.setattr(campaign, "_struck", lambda *_: (record.Seen(0, 0, twice=0.1), [], []))
    field = SimpleNamespace(
        protection=protection,
        client=lambda: contextlib.nullcontext({}),
        highstates=highstates.Highstates(None),
    )
    done = campaign._round(field, named("the network is cut"), "active", 1)
    assert done.short == ["two were active for 0.10 s"]


def named(name):
    (fault,) = (each for each in faults.FAULTS if each.name == name)
    return fault


@pytest.mark.parametrize(
    ("active", "serves", "is_short"), [("a", "a", False), ("a", "b", True), ("b", "b", False)]
)
def test_without_protection_the_standby_waits_after_a_crash(active, serves, is_short):
    field = SimpleNamespace(
        protection="none", active=active, peer={"a": "b"}.get, intervals=lambda: [on(serves, 0, 9)]
    )
    assert bool(unaided.list_shortfalls(field, named("the host crashes"), "a")) is is_short


@pytest.mark.parametrize(
    ("off", "asked", "typed"),
    [("cms1", "cms1", True), ("cms1", "cms2", False), ("cms1", None, False), (None, "cms1", False)],
)
def test_a_host_is_said_to_be_off_only_when_it_is(monkeypatch, off, asked, typed):
    field, commands = Field("unbooted", "cms", "none"), []
    states = {host: {"state": "off" if host == off else "up"} for host in field.hosts}

    def runner(*words):
        commands.append(words)
        return 1, {"sites": {"lab": {"cms": {"needs_off": asked}}}}

    monkeypatch.setattr("field.orders.ask", lambda *_: states)
    monkeypatch.setattr(field.lab, "runner", runner)
    field._say_who_is_off()
    words = [each for each in commands if "confirm=True" in each]
    assert words == [("cmha.recover", "is_off=cms1", "confirm=True")] * typed


def test_each_fault_has_a_name_of_its_own():
    names = [each.name for each in faults.FAULTS]
    assert len(names) == len(set(names))


def test_what_was_printed_can_be_counted_again():
    """The documentation's tables are made of several campaigns."""
    rounds = [
        table.Round("the host crashes, active", 9.5, 9.75, 0, 10.5, True, []),
        table.Round("corosync hangs, standby", 0, 0, 1.5, 0, False, []),
        table.Round(
            "the network is cut, active", 3, 4, 0, 5, False, ["two were active for 1.00 s"]
        ),
    ]
    by_hand = "    the host crashes, active: rejoin cms1"
    short = "    the network is cut, active for 5 s: SHORT: two were active for 1.00 s"
    first, second, third = (table.line(f"{each}/3", rounds[each - 1]) for each in (1, 2, 3))
    read = list(table.read([by_hand, first, second, short, third, "| all | 3 |", ""]))
    assert table.markdown(read) == table.markdown(rounds)


def test_highstates_are_counted_and_their_tracebacks_told_once():
    traceback = (
        "An exception occurred: Traceback (most recent call last):\n  File x\nKeyError: 'a'\n"
    )
    answers = [
        {"cms1": {"a": {"result": True, "comment": "is well"}}},
        {"cms1": {"a": {"result": False, "comment": "the cluster doesn't answer"}}},
        {"cms2": {"a": {"result": False, "comment": traceback}}},
        {"cms1": [traceback]},
        {"cms1": ['The function "state.apply" is running as PID 7']},
        {"cms2": "Minion did not return. [No response]"},
    ]
    seen = highstates.Highstates(None)
    seen.read(["Salt request timed out.\n", *map(json.dumps, answers)])
    assert seen.ran == 3
    assert seen.broken() == [f"highstate on {host}: KeyError: 'a'" for host in ("cms2", "cms1")]
    assert seen.broken() == []


def load_main():
    path = Path(record.__file__).with_name("__main__.py")
    spec = importlib.util.spec_from_file_location("campaign_main", path)
    module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    return module


class BrokenField:
    """A lab where a question has an answer that nobody foresaw."""

    protection, settings = "fencing", None

    def __init__(self, *_, **__):
        self.calls, self.highstates = [], highstates.Highstates(None)
        BrokenField.last = self

    def stands(self):
        return False

    def build(self):
        self.calls.append("build")

    def down(self):
        self.calls.append("down")

    def client(self):
        return contextlib.nullcontext({})

    def begin(self):
        raise TypeError("'str' object is no mapping")


@pytest.mark.parametrize(
    ("keep", "rounds", "calls"), [("", 2, ["build", "build", "down"]), ("1", 1, ["build"])]
)
def test_whatever_goes_wrong_in_a_round_the_last_line_is_printed(
    capsys, monkeypatch, keep, rounds, calls
):
    campaign = load_main()
    monkeypatch.setattr(campaign, "Field", BrokenField)
    monkeypatch.setattr(campaign.evidence, "keep", lambda *_: "nowhere")
    monkeypatch.setattr(campaign.signal, "signal", lambda *_: None)
    assert campaign.main({"ROUNDS": "2", "SEED": "7", "KEEP": keep}) == 1
    assert capsys.readouterr().out.splitlines()[-1] == f"{rounds} rounds, seed 7: {rounds} short"
    assert BrokenField.last.calls == calls


# --- two faults at a time ------------------------------------------------------------------------

DEAD_BMC, HANG = ("the BMC is dead", "active"), ("a needed mount hangs", "active")
SERVER = "cloudera-scm-server"
STRUCK, ENDED = 10, 100


def drawn(seed, number, **which):
    return list(itertools.islice(cases.draw(random.Random(seed), **which), number))


def test_a_seed_draws_the_same_two_faults_again():
    assert drawn("1", 30) == drawn("1", 30) != drawn("2", 30)


def test_what_is_drawn_is_one_of_all_cases_and_half_have_no_choice_of_a_person():
    some = drawn("1", 2000)
    assert set(some) <= set(cases.every())
    assert {name for each in some for name, _ in each.faults} == set(striking.WAYS)
    assert 900 < len([each for each in some if each.choice == "none"]) < 1100


def test_each_fault_can_be_made():
    assert [each.name for each in cases.FAULTS] == list(striking.WAYS)


@pytest.mark.parametrize("case", drawn("3", 2), ids=lambda case: case.name)
def test_the_name_of_a_round_repeats_it(case):
    assert drawn("any", 1, pattern=case.name) == list(cases.every(pattern=case.name)) == [case]


@pytest.mark.parametrize(
    ("words", "line"),
    [
        ({"FAULTS": "3"}, "FAULTS=3: should be 1 or 2"),
        ({"ROUNDS": "0"}, "ROUNDS=0: should be a number, 1 or more"),
        ({"HOLD": "5"}, "HOLD=5: can't be combined with WORK=1 or FAULTS=2"),
        ({"PAIR": "both"}, "PAIR=both: should be cms or mgmt"),
        ({"PROTECTION": "guide"}, "PROTECTION=guide: with FAULTS=2 it should be fencing"),
        ({"PAIR": "cms", "FAULT": "a role"}, "FAULT=a role: no round has that in its name"),
        ({"FAULT": "("}, "FAULT=(: is no regular expression"),
    ],
)
def test_words_that_do_not_suit_two_faults(capsys, words, line):
    assert load_main().main({"FAULTS": "2", **words}) == 64
    assert capsys.readouterr().err.startswith(f"campaign: {line}")


@pytest.mark.parametrize(
    ("words", "line"),
    [
        ({"FAULTS": "2"}, "FAULTS=2: can't be combined with WORK=1"),
        ({"PROTECTION": "guide"}, "PROTECTION=guide: can't be combined with WORK=1"),
        ({"SEED": "one"}, "SEED=one: should be a number"),
    ],
)
def test_words_that_do_not_suit_planned_work(capsys, words, line):
    assert load_main().main({"WORK": "1", **words}) == 64
    assert capsys.readouterr().err.startswith(f"campaign: {line}")


def test_stories_with_fencing_come_first_and_are_half():
    assert walks.list_seeds({"SEED": "3", "ROUNDS": "4"}) == [4, 6, 3, 5]


def test_a_story_falls_short_if_it_breaks_a_demand_or_ends_otherwise_than_when_played():
    played = Outcome(None, {}, set(), ("cms1", "mgmt1"), [])
    assert walks.list_shortfalls(played._replace(serving=("cms2", "mgmt1")), played) == []
    booted = played._replace(broken={Demand.SERVES: "mgmt"}, serving=("cms1",))
    broken, differs = walks.list_shortfalls(booted, played)
    assert (broken.startswith("rule 3: "), "in the played world" in differs) == (True, True)


def test_each_damage_of_a_story_can_be_made_on_both_pairs():
    damages = set(Damage) - {Damage.NO_VOTE}  # no booted story has a third host
    assert set(scripts.DAMAGES) == {(each, pair) for each in damages for pair in ("cms", "mgmt")}


def service(*lives, silent=()):
    """Each life is a host, a start and an end. A client asks each second, and is served while one lasts."""
    questions = []
    for time in range(ENDED):
        is_answered = time not in silent and any(start <= time <= end for _, start, end in lives)
        questions.append(Question(time, time + 0.1, is_answered, is_whole=is_answered))
    return Service([Interval(SERVER, *each) for each in lives], questions)


def recovery(served=("cms", "mgmt"), **fields):
    usual = {"is_off": [], "code": 0, "steps": [], "said": [], "asks_for": []}
    return Recovery(**{**usual, **fields}, served=list(served), began=80, ended=90)


GOOD = Seen(
    active="cms1",
    standby="cms2",
    struck=STRUCK,
    rested=70,
    ended=ENDED,
    services={"cms": service(("cms1", 0, ENDED)), "mgmt": service(("mgmt1", 0, ENDED))},
    recoveries=[recovery(), recovery()],
    clustered=set(),
    unpaused=set(),
    powered_off=set(),
)
UNSERVED = recovery(served=["mgmt"], code=1, said=["cms1 has no driver"])
SERVES = Forecast("active", could_serve=True, is_excused=False, broken=[])
CANNOT_SERVE = Forecast(None, could_serve=False, is_excused=False, broken=[])


def judged(cms=None, mgmt=None, choice="none", forecast=SERVES, two=(DEAD_BMC, HANG), **fields):
    services = {"cms": cms or GOOD.services["cms"], "mgmt": mgmt or GOOD.services["mgmt"]}
    seen = replace(GOOD, services=services, **fields)
    return rules.broken(cases.Case("cms", choice, two), seen, forecast)


@pytest.mark.parametrize("choice", cases.CHOICES)
def test_a_pair_that_goes_on_serving_breaks_no_rule(choice):
    assert judged(choice=choice) == []


def test_a_role_on_one_host_and_the_agent_on_the_other_are_two():
    mgmt = GOOD.services["mgmt"]
    role = Interval("cloudera-mgmt-hostmonitor", "mgmt2", 20, 22)
    assert judged(mgmt=replace(mgmt, lives=[*mgmt.lives, role])) == [
        "rule 1: mgmt was active on both hosts for 2.00 s"
    ]


def test_a_pair_without_a_heartbeat_proves_nothing():
    assert judged(mgmt=service()) == ["rule 1: mgmt has no heartbeat, so nothing is proven"]


@pytest.mark.parametrize(
    "cms",
    [
        pytest.param(service(("cms1", 0, 40), ("cms2", 50, ENDED)), id="a move"),
        pytest.param(service(("cms1", 0, STRUCK), ("cms1", 50, ENDED)), id="the fault ends it"),
        pytest.param(service(("cms1", 0, ENDED), silent=[40, 41]), id="late answers"),
        pytest.param(service(("cms1", 0, ENDED), silent=[ENDED - 1]), id="a late last answer"),
        pytest.param(
            service(("cms1", 0, 60), ("cms1", 70, ENDED), silent=range(STRUCK, 61)),
            id="it serves nobody",
        ),
    ],
)
def test_no_step_has_ended_a_service_that_serves(cms):
    assert judged(cms) == []


def test_a_service_that_serves_is_ended_for_nothing():
    down = {"recoveries": [UNSERVED, UNSERVED], "forecast": CANNOT_SERVE}
    assert judged(service(("cms1", 0, 40)), **down) == [
        "rule 2: cms served on cms1, was ended after 30 s, and then served nowhere"
    ]


def test_a_move_that_fails_and_comes_back_needs_an_excuse():
    cms = service(("cms1", 0, 40), ("cms2", 45, 47), ("cms1", 60, ENDED), silent=range(41, 60))
    assert judged(cms) == [
        "rule 2: cms served on cms1, was ended after 30 s, and then served there again"
    ]
    assert judged(cms, forecast=replace(SERVES, is_excused=True)) == []


def test_a_service_is_moved_from_a_host_without_a_fault():
    moved, two = service(("cms1", 0, 40), ("cms2", 50, ENDED)), (DEAD_BMC, (HANG[0], "standby"))
    assert judged(moved, two=two, forecast=replace(SERVES, is_excused=True)) == [
        "rule 2: cms served on cms1, was ended after 30 s, and that host has no fault"
    ]


def test_only_pacemakers_own_failover_may_start_a_newer_server():
    newer, crash = (
        ("a newer server is half installed", "standby"),
        ("the host crashes and boots", "active"),
    )
    line = "rule 2: the newer server was started on cms2"
    at_once, by_recover = (
        service(("cms1", 0, STRUCK), ("cms2", start, ENDED)) for start in (30, 80)
    )
    assert judged(at_once, two=(newer, HANG)) == [line]
    assert judged(at_once, two=(newer, crash)) == []
    assert judged(by_recover, two=(newer, crash)) == [line]


def test_what_systemd_starts_again_overrides_no_pause():
    again = service(
        ("cms1", 0, STRUCK), ("cms1", 11, 21), ("cms1", 22, ENDED), silent=range(STRUCK, 25)
    )
    assert judged(again, choice="pause") == []


def test_a_role_that_is_missing_where_no_minion_runs_excuses_the_exit_code():
    partly = recovery(served=["cms"], said=["mgmt1 doesn't answer this master"])
    seen = replace(GOOD, active="mgmt1", standby="mgmt2", recoveries=[partly, partly])

    def broken(place):
        two = (("salt-minion is down", place), ("a needed mount is read-only", "active"))
        return rules.broken(cases.Case("mgmt", "none", two), seen, CANNOT_SERVE)

    assert broken("active") == []
    assert broken("standby") == ["rule 5: a second recover exits with 0, and mgmt serves no client"]


def test_the_pair_that_no_fault_has_struck_has_no_excuse():
    mgmt = service(("mgmt1", 0, 40), ("mgmt1", 60, ENDED))
    (line,) = judged(mgmt=mgmt, forecast=replace(SERVES, is_excused=True))
    assert line.startswith("rule 2: mgmt served on mgmt1")


@pytest.mark.parametrize(
    ("choice", "seen", "line"),
    [
        ("left", {"clustered": {"cms2"}}, "cms2 has left, and its cluster was started"),
        ("left", {"powered_off": {"cms2"}}, "cms2 has left, was alive, and lost its power"),
        (
            "left",
            {"cms": service(("cms1", 0, STRUCK), ("cms2", 50, ENDED))},
            "cms2 has left, and the service ran there",
        ),
        (
            "pause",
            {"unpaused": {"cms1"}},
            "the pair was paused, and the cluster on cms1 manages it",
        ),
        (
            "pause",
            {"cms": service(("cms1", 0, STRUCK), ("cms1", 50, ENDED))},
            "the pair was paused, and the service was started on cms1",
        ),
    ],
)
def test_a_persons_choice_is_overridden(choice, seen, line):
    assert judged(choice=choice, **seen) == [f"rule 3: {line}"]
    assert f"rule 3: {line}" in judged(choice="pause and left", **seen)
    assert judged(choice="none", **seen) == []


def test_a_host_that_could_serve_has_to_after_the_first_recover():
    assert judged(recoveries=[UNSERVED, recovery()]) == [
        "rule 4: a host could serve, and none does after recover"
    ]


def test_the_excuse_for_a_failed_move_doesnt_excuse_that_nobody_serves():
    forecast = replace(CANNOT_SERVE, could_serve=True, is_excused=True)
    assert judged(recoveries=[UNSERVED, UNSERVED], forecast=forecast) == [
        "rule 4: a host could serve, and none does after recover"
    ]
    forecast = replace(forecast, may_stay_down=True)
    assert judged(recoveries=[UNSERVED, UNSERVED], forecast=forecast) == []


def test_recover_with_is_off_counts_as_the_first():
    told = recovery(is_off=["cms2"], steps=["let Pacemaker continue"])
    assert judged(recoveries=[UNSERVED, told, recovery()]) == []


def test_where_no_host_can_serve_recover_has_to_say_why():
    assert judged(recoveries=[UNSERVED, UNSERVED], forecast=CANNOT_SERVE) == []
    assert judged(recoveries=[replace(UNSERVED, said=[]), UNSERVED], forecast=CANNOT_SERVE) == [
        "rule 4: nobody serves, and recover names no cause"
    ]


def test_a_second_recover_may_only_try_a_start_again_whose_fault_status_cannot_see():
    again, excused = (
        replace(UNSERVED, steps=["clean up"]),
        replace(CANNOT_SERVE, may_try_again=True),
    )
    line = "rule 5: a second recover takes steps: clean up"
    assert judged(recoveries=[UNSERVED, again], forecast=CANNOT_SERVE) == [line]
    assert judged(recoveries=[UNSERVED, again], forecast=excused) == []
    served = [recovery(), recovery(steps=["clean up"])]
    assert judged(recoveries=served, forecast=replace(SERVES, may_try_again=True)) == [line]


def test_the_exit_code_says_whether_the_clients_of_both_pairs_are_served():
    assert judged(recoveries=[recovery(), recovery(code=1)]) == [
        "rule 5: a second recover exits with 1, and all clients are served"
    ]
    assert judged(recoveries=[recovery(), recovery(served=["cms"])]) == [
        "rule 5: a second recover exits with 0, and mgmt serves no client"
    ]


def test_a_disagreement_with_the_played_world_names_both():
    moved = service(("cms1", 0, 40), ("cms2", 50, ENDED))
    assert judged(moved, forecast=CANNOT_SERVE) == [
        "disagreement: in the lab the standby serves, in the played world nobody serves"
    ]


def test_what_is_printed_of_a_round():
    seen = replace(
        GOOD,
        services={"cms": service(("cms1", 0, 40), ("cms2", 50, ENDED))},
        recoveries=[recovery(is_off=["cms1"], steps=["go on alone"])],
        powered_off={"cms1"},
    )
    assert telling.of_lab(cases.Case("cms", "none", (DEAD_BMC, HANG)), seen) == [
        "lab: the standby serves; cms1 was active; at rest after 60 s",
        "clients: cms1 from -10 s, nobody from 31 s, cms2 from 40 s",
        "processes: server on cms1 -10 to 30; server on cms2 40 to 90",
        "fenced: cms1",
        "recover is_off=cms1, 70 to 80 s: exit 0, served: cms, mgmt",
        "  step: go on alone",
    ]
