"""What cmha.recover tells beside its steps, on a played site."""

import pytest
from played import facts_of, faults, stage

from _cmha.checks import next_start
from _cmha.master.client import HostError
from _cmha.util.findings import WARNING, Finding

CRASH, OFF, DARK = faults.LOSSES
NO_FILER, MASKED = "the host crashes, and boots before the filer", "the unit is masked"
HANG, FAILING = "the service hangs", "each start fails"


@pytest.fixture
def played():
    with stage.without_healers("cms") as played:
        yield played


def told(played, part, confirm=False):
    return " | ".join(played.recover(confirm=confirm).pairs["cms"][part])


def causes(cib_written, boot, cluster):
    return {"booted": 100, "cib_written": cib_written, "ends": {"boot": boot, "cluster": cluster}}


@pytest.mark.parametrize(
    ("answer", "facts"),
    [
        (causes(50, "abrupt", "shutdown"), ("last boot", "loss of power")),
        (causes(None, "fencing", "shutdown"), ("last boot", "a fencing")),
        (causes(150, "shutdown", "abrupt"), ("stayed up", "crash of Corosync")),
        (causes(150, "abrupt", "shutdown"), ("stayed up", "clean shutdown")),
    ],
)
def test_one_line_has_what_the_logs_of_both_hosts_show(played, answer, facts):
    played.master.answers["cmha_causes.causes"] = answer
    hosts, line = told(played.after(both=CRASH), "happened").split(" | ")[-1].split(": ")
    assert (hosts, [each for each in facts if each not in line]) == ("cms1 and cms2", [])


@pytest.mark.parametrize(
    "answer", [{}, causes(50, None, "abrupt"), causes(150, "abrupt", None), HostError("no answer")]
)
def test_logs_that_show_nothing_get_no_line(played, answer):
    played.master.answers["cmha_causes.causes"] = answer
    assert "cms1 and cms2: " not in told(played.after(both=CRASH), "happened")


def test_no_log_is_read_of_a_host_that_runs_or_was_fenced(played):
    assert "fenced" in told(played.after(standby=CRASH), "happened")
    assert "cmha_causes.causes" not in [each[0] for each in played.master.asked]


@pytest.mark.parametrize(
    ("asker", "is_named"),
    [("pacemaker-controld.812", False), ("crmd.812", False), ("stonith_admin.77", True)],
)
def test_who_has_asked_for_a_fencing_is_named_unless_it_is_pacemaker(played, asker, is_named):
    def health(name, *_, **__):
        facts = facts_of.health(played.pair, played.pair.host(name))
        for fencing in (facts["cluster"] or {}).get("fencings", ()):
            fencing["asked_by"] = asker
        return facts

    played.after(standby=CRASH).master.answers["cmha_host.health"] = health
    causes = told(played, "causes")
    assert ("fenced" in causes, asker in causes) == (True, is_named)


def test_a_host_that_was_taken_out_needs_no_explanation(played):
    played.choose("left")
    played.master.answers["cmha_causes.causes"] = causes(50, "abrupt", None)
    assert told(played.after(active=CRASH), "happened").split(" | ")[-1].startswith("cms1: ")


@pytest.mark.parametrize(
    ("second", "ending"),
    [("denied", "on cms2; denied"), ("no route", "on cms1: denied; on cms2: no route")],
)
def test_a_mount_that_has_failed_is_told_with_its_reasons(played, second, ending):
    played.after(both=NO_FILER).site.has_filer = False
    played.master.answers["cmha_start.mount"] = lambda host, _: {"cms1": "denied"}.get(host, second)
    assert told(played, "left", confirm=True).split(" | ")[0].endswith(ending)


def test_another_fault_of_that_host_keeps_its_own_advice(played):
    played.master.answers["cmha_start.mount"] = "denied"
    played.site.has_filer = False
    played.after(standby=CRASH).after(standby="a needed file is missing")
    left = told(played, "left", confirm=True)
    assert (left.count("denied"), "is missing" in left) == (1, True)


def test_a_mount_that_was_not_tried_is_left_to_the_person_who_took_the_host_out(played):
    played.choose("left")
    assert "on cms2: mount /var" in told(played.after(standby="a needed mount is away"), "left")


@pytest.mark.parametrize(("fault", "is_advised"), [(OFF, True), (DARK, False)])
def test_the_question_for_is_off_takes_the_place_of_an_advice(played, fault, is_advised):
    (line,) = (
        it for it in told(played.after(standby=fault), "left").split(" | ") if "master" in it
    )
    assert ("; " in line) == is_advised


def test_a_note_takes_the_place_of_an_advice(played):
    played.choose("left")
    assert told(played, "left").count("cmha.rejoin") == 1


def test_an_error_is_not_repeated_by_what_follows_from_it(played):
    played.master.answers["cmha.start"] = "no start"
    assert told(played.after(standby=CRASH), "left", confirm=True) == ""


@pytest.mark.parametrize(
    ("fault", "goes_on"), [("a needed port is out of reach", True), (MASKED, False)]
)
def test_a_pair_that_only_waits_is_said_to_go_on_by_itself(played, fault, goes_on):
    assert ("by itself" in told(played.after(both=fault), "left")) == goes_on


@pytest.mark.parametrize(
    ("made", "warnings"),
    [({"active": OFF, "standby": CRASH}, ["warning: hasty"]), ({"both": CRASH}, [])],
)
def test_only_a_plan_that_fences_has_the_warnings_about_fencing(
    played, monkeypatch, made, warnings
):
    monkeypatch.setattr(next_start, "warn_of_fencing", lambda _: [Finding("x", WARNING, "hasty")])
    done = played.after(**made).recover(confirm=False)
    assert (bool(done.steps), done.pairs["cms"]["notes"]) == (True, warnings)


def first_result(played):
    result = played.recover().pairs["cms"]["results"][0]
    return result["ok"], result["line"].split()[0]


@pytest.mark.parametrize(
    ("made", "result"),
    [
        ({"both": CRASH}, (True, "started")),
        ({"active": HANG}, (True, "moved")),
        ({"active": HANG, "standby": OFF}, (True, "restarted")),
    ],
)
def test_a_step_that_has_worked_is_told_as_done(played, made, result):
    assert first_result(played.after(**made)) == result


def test_a_move_that_was_taken_back_is_told_as_failed(played):
    assert first_result(played.after(active=HANG, standby=FAILING)) == (False, "move")


def test_a_restart_that_has_started_nothing_is_told_as_failed(played):
    played.after(active=FAILING, standby="a constraint prefers the host")
    assert first_result(played.after(active=HANG)) == (False, "restart")
