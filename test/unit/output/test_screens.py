"""
Whole screens, as a person gets them from played hosts. Each is a file in test/data/screens, so that a
change of wording shows in a diff. ``CMHA_GOLDEN=write`` rewrites the files.
"""

import os
import re

import journals as alerts
import pytest
from facts import faults
from pillars import SITE
from played import facts_of
from played.world import Flaw, Process
from played_api import FUNCTION, PlayedApi
from screens import NOW, SERVER, at_terminal
from sites_at_master import of
from wording import has_facts

from _cmha.master.client import Interrupted
from _cmha.reports import page

HOUR = 3600
FAILED_OVER = (
    "failed over … cms2 … 2027-01-02 19:13:05 UTC (8 min ago) … cms1 was lost … at least 30.0 s"
)
NOT_FOR_PEOPLE = re.compile(r"\d\dT\d\d:|:\d\dZ|\bNone\b")


@pytest.fixture
def golden(formula):
    def compare(name, lines):
        path, text = formula / f"test/data/screens/{name}.txt", "\n".join(lines) + "\n"
        if os.environ.get("CMHA_GOLDEN") == "write":
            path.parent.mkdir(exist_ok=True)
            path.write_text(text)
        assert not NOT_FOR_PEOPLE.search(text), text
        assert text == path.read_text(), "if that is meant, run this test with CMHA_GOLDEN=write"
        return lines

    return compare


@pytest.fixture
def cms(load_file, monkeypatch, capsys):
    with at_terminal("cms", load_file, monkeypatch, capsys) as terminal:
        yield terminal


@pytest.fixture
def site(load_file, monkeypatch, capsys):
    with at_terminal("mgmt", load_file, monkeypatch, capsys) as terminal:
        yield terminal


# --- before the first orchestration --------------------------------------------------------------


def unbuild(terminal, *names):
    """The server goes on running on cms1. Such hosts differ from pillar in everything."""
    played = terminal.played
    for pair in (played.site.pairs[name] for name in names):
        pair.has_service = False
        for host in pair.hosts:
            pair.leave(host)
            if host.name != "cms1":
                host.process, host.roles = Process.NONE, frozenset()

    def health(host, _known):
        pair, there = played.site.find(host)
        said = facts_of.health(pair, there)
        drift = faults("drift", "corosync.conf says logging.debug None, pillar says off")
        return said if pair.has_service else {**said, "drift": drift, "at_boot": [pair.resource]}

    played.master.answers["cmha_host.health"] = health


def test_status_of_a_new_site_says_what_runs_where_and_how_to_build_it(site, golden):
    unbuild(site, "cms", "mgmt")
    first, second, last = golden("status-not-built", site.type("status"))
    assert has_facts(first, "bad … cms … not built yet … runs on cms1")
    assert has_facts(second, "bad … mgmt … not built yet … is stopped")
    assert last.endswith("cmha.preflight, then salt-run state.orch cmha.orchestrate")


def test_programs_still_get_all_that_is_wrong_with_a_new_site(site):
    unbuild(site, "cms", "mgmt")
    site.type("status")
    codes = {each["code"] for each in site.report["findings"]}
    assert {"cluster-stopped", "pillar-drift", "enabled-at-boot"} <= codes
    assert (site.report["retcode"], site.report["sites"]["east"]["cms"]["is_built"]) == (2, False)


@pytest.mark.parametrize(
    ("new", "words", "scope"),
    [
        (["mgmt"], {}, "{sites: east, pair: mgmt}"),
        (["cms", "mgmt"], {"pair": "cms"}, "{sites: east, pair: cms}"),
        (["cms", "mgmt"], {"site": "east"}, "{sites: east}"),
    ],
)
def test_the_advised_orchestration_covers_only_new_pairs_that_were_shown(site, new, words, scope):
    unbuild(site, *new)
    lines = site.type("status", **words)
    assert lines[-1].endswith(f"pillar='{{cmha_only: {scope}}}'")


def test_a_new_pair_whose_service_runs_twice_is_told_so(cms):
    unbuild(cms, "cms")
    cms.played.pair.hosts[1].process = Process.RUNS
    assert has_facts(cms.type("status")[0], "not built yet … both cms1 and cms2 … stop")


def test_a_pair_that_has_lost_power_is_built(cms):
    cms.played.after(both="the host crashes and boots")
    lines = cms.type("status")
    assert "not built" not in str(lines) and "cmha.recover" in lines[-1]


def test_a_new_host_beside_a_silent_one_is_no_new_pair(cms):
    unbuild(cms, "cms")
    cms.played.pair.hosts[1].flaws.add(Flaw.NO_MINION)
    shown = str(cms.type("status"))
    assert "cms2 doesn't answer" in shown and not re.search("not built|None|on no host", shown)


# --- after a crash -------------------------------------------------------------------------------


def test_status_after_a_crash_begins_with_the_failover(cms, golden):
    cms.crash()
    lines = golden("status-after-a-crash", cms.type("status"))
    assert has_facts(lines[1], FAILED_OVER)
    assert has_facts(lines[2], "stopped on cms1") and "offline" not in str(lines)


def test_the_plan_of_recover_begins_with_the_failover(cms, golden):
    cms.crash()
    assert has_facts(golden("recover-plan", cms.type("recover"))[0], FAILED_OVER)


def test_recover_tells_what_happened_what_it_has_done_and_how_the_pair_is(cms, golden):
    cms.crash()
    lines = golden("recover-done", cms.type("recover", confirm=True))
    first, *_, done, verdict = lines[
        [each.startswith("east cms: cloud") for each in lines].index(True) :
    ]
    assert has_facts(first, FAILED_OVER)
    assert done == "  done: cms1 rejoined its cluster"
    assert has_facts(verdict, "good … runs on cms2 … standby cms1")
    assert has_facts(golden("status-after-recover", cms.type("status"))[1], FAILED_OVER)


def test_a_step_that_has_failed_is_not_called_done(cms, golden):
    cms.crash()
    cms.played.master.answers["cmha.start"] = "Corosync doesn't start"
    shown = "\n".join(golden("recover-failed", cms.type("recover", confirm=True)))
    assert "done:" not in shown and has_facts(shown, "failed: … cms1 … rejoin")


def test_a_pair_that_stays_poor_is_not_said_to_need_nothing(cms, golden):
    cms.crash(fault="the host crashes and stays off")
    lines = golden("recover-host-down", cms.type("recover", confirm=True))
    assert "nothing to do" not in str(lines) and "east cms is poor" in lines[-1]


@pytest.mark.parametrize(("ago", "is_told"), [(23.9 * HOUR, True), (24.1 * HOUR, False)])
def test_status_keeps_a_failover_for_a_day(cms, ago, is_told):
    cms.crash(ago)
    assert ("failed over" in str(cms.type("status"))) == is_told


def test_a_failover_that_is_under_way_has_no_outage_yet(cms):
    cms.crash()
    cms.journals["cms2"].pop()
    line = cms.type("status")[1]
    assert has_facts(line, "went down … 19:13:05 UTC … cms1 was lost") and "outage" not in line


def test_a_past_failover_does_not_pass_for_the_cause_of_a_new_outage(cms):
    cms.crash()
    cms.played.after(both="the host crashes and boots")
    assert has_facts(cms.type("status")[1], "earlier: … failed over")


def test_the_outage_of_two_hosts_that_were_down_is_only_estimated(cms):
    """It counts from when the service was last seen, so "at least" wouldn't be true."""
    cms.journals = {
        "cms1": [
            alerts.operation(NOW - 9000, "cms1", "start", SERVER),
            alerts.line(NOW - 900, "down", "cms1"),
            alerts.operation(NOW - 170, "cms1", "start", SERVER),
        ]
    }
    line = cms.type("status")[1]
    assert has_facts(line, "went down … both hosts … about 12 min") and "at least" not in line


def test_the_page_tells_the_fault_and_a_new_pair_too(site):
    site.crash()
    unbuild(site, "mgmt")
    site.type("status")
    shown = page.render(site.report, [], [], NOW)
    assert has_facts(shown, FAILED_OVER) and "not built yet" in shown


def test_no_outage_is_claimed_where_the_lost_host_may_have_served_on(cms):
    cms.crash()
    cms.journals["cms1"].append(alerts.lost(NOW - 480, "cms2"))
    line = cms.type("status")[1]
    assert "failed over" in line and "outage" not in line


@pytest.mark.parametrize(
    "leaves", [[], [alerts.lost(NOW - 97, "cms1"), alerts.member(NOW - 9, "cms1")]]
)
def test_a_move_with_pacemakers_tools_or_for_a_shutdown_is_no_fault(cms, leaves):
    cms.journals = {
        "cms1": [
            alerts.operation(NOW - 100 + n, "cms1", task, SERVER)
            for n, task in enumerate(("start", "stop"))
        ],
        "cms2": [alerts.operation(NOW - 98, "cms2", "start", SERVER), *leaves],
    }
    assert "failover" in str(cms.type("history"))
    cms.type("status")
    assert "incident" not in cms.report["sites"]["east"]["cms"]


def test_a_fenced_standby_hides_the_failover_only_until_it_is_back(cms):
    cms.crash(HOUR)
    again = [alerts.member(NOW - 900, "cms1"), alerts.lost(NOW - 60, "cms1")]
    cms.journals["cms2"] += [*again, alerts.fenced(NOW - 55, "cms1")]
    assert has_facts(cms.type("status")[1], "(1 min ago) … cms1 was lost … 1 more fault")
    cms.type("recover", confirm=True)
    assert has_facts(cms.type("status")[1], "failed over … (1 h ago) … 1 more fault")


def test_the_last_fault_costs_status_no_job(cms):
    cms.crash()
    assert "failed over" in str(cms.type("status"))
    assert {each[0] for each in cms.played.master.asked} == {"cmha_host.health"}


@pytest.mark.parametrize("stop", [False, True])
@pytest.mark.parametrize(
    "typed",
    [
        "status",
        "history",
        "pause cms",
        "failover cms",
        "restart cms",
        "leave cms1",
        "patch",
        "recover",
    ],
)
def test_a_time_in_the_reason_of_a_pause_stays_as_it_was_typed(cms, typed, stop):
    reason = "until 2027-01-03T08:00:00+01:00, down since 2027-01-02T08:00:00Z"
    cms.type("pause", "cms", reason=reason, stop=stop, confirm=True)
    shown = "\n".join(cms.type(*typed.split()))
    assert shown.count("until 2027") == shown.count(reason) > 0
    assert not NOT_FOR_PEOPLE.search(shown.replace(reason, ""))


# --- preflight -----------------------------------------------------------------------------------


@pytest.fixture
def preflight(master_of, fitness, load_file):
    def run(*words, lacking=(), **named):
        def answer(minion):
            return fitness(minion, has_service=minion not in lacking)

        runner = master_of(of(SITE), **{"cmha_host.fitness": answer})
        return [line for line, _ in load_file("_output/cmha.py").lines(runner.preflight(**named))]

    return run


def test_preflight_ends_with_ready_and_the_counts(preflight, golden):
    assert re.fullmatch(
        "ready .*: 0 errors, 2 warnings", golden("preflight-ready", preflight())[-1]
    )


def test_preflight_labels_errors_and_ends_with_not_ready(preflight, golden):
    *found, last = golden("preflight-not-ready", preflight(lacking=("cms2", "mgmt1")))
    assert [line.partition(":")[0] for line in found] == ["error"] * 2 + ["warning"] * 2
    assert re.fullmatch("not ready .*: 2 errors, 2 warnings", last)


def test_a_mistyped_preflight_judges_nothing(preflight):
    (line,) = preflight(sight="east")
    assert line.startswith("error: sight ")


# --- drills --------------------------------------------------------------------------------------


def test_a_drill_ends_with_its_verdict_and_where_the_service_is(cms, golden, monkeypatch):
    api = PlayedApi(monkeypatch, lambda: cms.played.pair.where.name)
    cms.played.master.answers.update({FUNCTION: api.answer, "test.ping": True})
    cms.played.outlines[0]["api_hosts"] = ["cms1", "cms2"]
    lines = golden("drill-passed", cms.type("failover", "cms", drill=True))
    assert has_facts(lines[-1], "drill passed … runs on cms1")
    assert [line for line in lines if "hosts report to" in line] == ["3 of 3 hosts report to cms1"]


def test_the_history_shows_that_a_drill_came_back_and_status_calls_it_no_fault(cms):
    cms.type("failover", "cms", drill=True)
    cms.journals = {
        "cms1": [
            alerts.operation(NOW + at, "cms1", task, SERVER)
            for at, task in ((-900, "start"), (1, "stop"), (4, "start"))
        ],
        "cms2": [
            alerts.operation(NOW + at, "cms2", task, SERVER)
            for at, task in ((2, "start"), (3, "stop"))
        ],
    }
    assert has_facts(
        cms.type("history")[-1], "2027-01-02 19:21:05 UTC … drill … cms1 -> cms2 -> cms1"
    )
    cms.type("status")
    assert "incident" not in cms.report["sites"]["east"]["cms"]


def test_a_drill_whose_start_fails_has_failed(cms, golden):
    cms.played.pair.hosts[1].flaws.add(Flaw.START_FAILS)
    lines = golden("drill-failed", cms.type("failover", "cms", drill=True))
    assert has_facts(lines[-1], "drill failed … runs on cms1")


def test_a_refused_drill_has_neither_passed_nor_failed(cms):
    cms.played.after(standby="the node is in standby")
    assert cms.type("failover", "cms", drill=True)[-1].startswith("drill not started")


def test_an_interrupted_drill_asks_no_host_any_more(cms):
    cms.played.master.answers["cmha_move.move"] = Interrupted("interrupted")
    assert has_facts(cms.type("failover", "cms", drill=True)[-1], "interrupted … cmha.status")
    assert cms.played.master.asked[-1][0] == "cmha_move.move"


@pytest.mark.parametrize("words", [{}, {"drill": True, "test": True}])
def test_a_move_and_a_dry_run_have_no_verdict(cms, words):
    lines = cms.type("failover", "cms", **words)
    assert (cms.report["retcode"], [each for each in lines if each.startswith("drill")]) == (0, [])


# --- patch ---------------------------------------------------------------------------------------


def with_reboots(terminal, *due):
    """These hosts need a reboot after their patch."""
    played, boots = terminal.played, {}

    def outcome(host, _run, _seconds=0):
        there = played.site.find(host)[1]
        there.patch = there.patch and "done"
        last = {"error": None, "packages": ["curl"], "sls": None, "boot_id": "1"}
        is_due = bool(there.patch) and host in due
        return {"patch": last if there.patch else None, "reboot_due": is_due, "boot_id": "1"}

    played.master.answers.update(
        {
            "cmha_patch.outcome": outcome,
            "cmha_patch.reboot": lambda host, _: boots.setdefault(host, "2"),
            "cmha_patch.boot": lambda host: {"id": boots[host], "is_complete": True},
        }
    )


def numbers(lines):
    found = re.findall(r": steps? (\d+)(?: and (\d+))? of (\d+): ", "\n".join(lines))
    return [(int(each), int(total)) for *both, total in found for each in both if each]


def test_patch_counts_its_steps_and_reports_what_was_done(cms, golden):
    with_reboots(cms, "cms1", "cms2")
    golden("patch-plan", cms.type("patch"))
    lines = golden("patch-done", cms.type("patch", confirm=True))
    assert numbers(lines) == [(number, 11) for number in range(1, 12)]
    assert len(lines) <= 16 and not re.search("status|waiting for", str(lines))
    assert has_facts(lines[-1], "done: cms1 … patched … rebooted … rejoined")


@pytest.mark.parametrize("words", [{}, {"reboot": "never"}, {"back": True}])
def test_the_steps_have_the_numbers_of_the_plan(cms, words):
    with_reboots(cms, "cms2")
    cms.type("patch", **words)
    total = len(cms.report["sites"]["east"]["cms"]["steps"])
    lines = cms.type("patch", confirm=True, **words)
    assert numbers(lines) == [(number, total) for number in range(1, total + 1)]
    assert not has_facts("\n".join(lines), "done: cms1 … rebooted")


def test_a_patch_that_fails_reports_only_what_was_done(cms, golden):
    cms.played.master.answers["cmha_patch.start"] = lambda host, _: setattr(
        cms.played.site.find(host)[1], "patch", "failed"
    )
    lines = golden("patch-failed", cms.type("patch", confirm=True))
    assert [line for line in lines if "done:" in line] == ["  done: cms2 left its cluster"]


# --- help ----------------------------------------------------------------------------------------


def test_help_begins_with_the_daily_commands(cms, golden):
    *lines, version = cms.type("help")
    golden("help", lines[:-1])
    assert re.findall(r"cmha\.(\w+)", str(lines))[:2] == ["status", "recover"]
    assert "cmha.help NAME" in version and "keep=NODE" in str(lines)
    assert "cmha.clean PAIR keep=KEEP" in cms.report["commands"]


def test_the_server_waits_for_only_one_look_at_its_hosts(load_file, monkeypatch, capsys):
    with at_terminal("mgmt", load_file, monkeypatch, capsys) as site:
        site.type("pause", site="east", stop=True, confirm=True)
        site.played.master.asked.clear()
        site.type("resume", site="east", confirm=True)
        asked = [(function, *rest[:1]) for function, *rest in site.played.master.asked]
    before_start = asked[: [each[0] for each in asked].index("cmha_pause.start")]
    looks = [each[1]["resource"] for each in before_start if each[0] == "cmha_host.health"]
    assert sorted(looks) == ["cloudera-scm-agent", "cloudera-scm-server"]
