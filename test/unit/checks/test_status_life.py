"""From the record that the real resource agent keeps, to what status says of a server's starts and deaths."""

import time

import pytest
from clocked_pair import ClockedPair, Habits
from clocked_status import PAIR, SERVER, facts_of_a_good_pair, judge

from _cmha.checks import recovery, situation, status
from _cmha.cloudera import role_deaths
from _cmha.cloudera.host_files import HostFiles


@pytest.fixture
def judged_after(formula, tmp_path):
    """The host that has the service then is cms1."""

    def judged(seconds, habits, answers=True):
        pair = ClockedPair(formula, tmp_path, habits, Habits())
        pair.live(seconds)
        return judge(pair, answers)

    return judged


def steps(report):
    plan = recovery.plan(situation.read("east", PAIR, report, situation.Known()))
    return [each.kind for each in plan.steps]


def test_status_says_how_long_a_start_takes(judged_after):
    report = judged_after(200, Habits(190))
    assert (report["health"], report["hosts"]["cms1"]["start_seconds"]) == ("good", 190)
    assert f"if cms1 dies, {SERVER} starts on cms2 (a start takes about 3 min)" in report["outlook"]
    assert "timeouts:started" not in str(report["outlook"])


def test_status_warns_of_a_start_that_nears_its_timeout(judged_after):
    assert "raise cmha:timeouts:started in pillar to 1000" in str(
        judged_after(510, Habits(500))["outlook"]
    )


def test_recover_waits_for_a_server_that_starts_after_a_death(judged_after):
    report = judged_after(830, Habits(190, dies_after=700), answers=False)
    (finding,) = report["findings"]
    said = f"{SERVER} died 2 min ago, and is starting on cms1; its last start took 190 s"
    assert (finding.text, steps(report)) == (said, [recovery.Kind.WAIT])


def test_recover_gives_no_start_up_before_the_resource_agent_does(judged_after):
    report = judged_after(1100, Habits(1200), answers=False)
    assert steps(report) == [recovery.Kind.WAIT]


def test_a_young_server_that_has_served_and_is_silent_hangs(judged_after):
    report = judged_after(200, Habits(190), answers=False)
    assert "the same process answered earlier" in report["findings"][0].text
    assert steps(report) == [recovery.Kind.MOVE]


def test_one_death_leaves_the_pair_good_and_its_start_time_as_it_was(judged_after):
    report = judged_after(520, Habits(190, dies_after=275))
    assert (report["health"], report["hosts"]["cms1"]["start_seconds"]) == ("good", 190)
    assert f"{SERVER} died 4 min ago on cms1, and is running again" in str(report["outlook"])


def test_status_remembers_the_crash_loop_of_the_standby(judged_after):
    (finding,) = judged_after(500, Habits(190, dies_after=220))["findings"]
    assert (finding.code, finding.host, finding.severity) == ("crash-loop", "cms2", "warning")
    assert ("2 times" in finding.text, "drill=True" in finding.advice) == (True, True)


def test_status_remembers_a_standby_whose_one_start_has_hung(judged_after):
    (finding,) = judged_after(1000, Habits(190, hangs_after=100))["findings"]
    assert (finding.code, finding.host, "hung" in finding.text) == ("crash-loop", "cms2", True)


def test_recover_moves_the_server_to_the_host_that_has_served(formula, tmp_path):
    """The agents don't, since they get no word that the old host is fit."""
    pair = ClockedPair(formula, tmp_path, Habits(dies_after=220), Habits(dies_after=150))
    pair.second.heals("unfit")
    pair.live(900)
    assert (pair.active, steps(judge(pair, answers=False))) == (pair.second, [recovery.Kind.MOVE])


KILLED = "exited: 12-cloudera-mgmt-HOSTMONITOR (terminated by SIGKILL; not expected)"
STOPPED = "stopped: 12-cloudera-mgmt-HOSTMONITOR (exit status 143)"
COMMAND = "exited: 13-cloudera-mgmt-HOSTMONITOR-jstack (exit status 0; expected)"


@pytest.mark.parametrize(
    ("by_age", "count"),
    [
        ({90: KILLED, 50: KILLED, 10: KILLED}, 3),
        ({1500: KILLED, 700: KILLED}, 2),
        ({10: KILLED}, None),
        ({1000: KILLED, 10: KILLED}, None),
        ({1000: KILLED, 950: KILLED}, None),
        ({2100: KILLED, 1400: KILLED, 700: KILLED}, 2),
        ({90: KILLED, 50: KILLED, 10: STOPPED}, None),
        ({50: COMMAND, 10: COMMAND}, None),
    ],
)
def test_a_role_that_dies_again_and_again_makes_the_pair_poor(tmp_path, by_age, count):
    """The agent was started 2,000 s ago."""
    log, now = tmp_path / role_deaths.LOG.lstrip("/"), time.time()
    log.parent.mkdir(parents=True)
    log.write_text(
        "".join(
            f"{time.strftime('%F %T', time.localtime(now - age))},120 INFO {text}\n"
            for age, text in by_age.items()
        )
    )
    facts = facts_of_a_good_pair()
    facts["cms1"]["role_deaths"] = role_deaths.count(HostFiles(str(tmp_path)), now - 2000, now)
    report = status.judge(PAIR, facts, {})
    said = [f"the role HOSTMONITOR has died {count} times in a row on cms1"] if count else []
    assert [each.text for each in report["findings"]] == said
    assert (report["health"], steps(report)) == ("poor" if count else "good", [])
