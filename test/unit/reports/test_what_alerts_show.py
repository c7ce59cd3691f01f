"""Where the evidence doesn't show it, the history doesn't say it."""

import pytest
from journals import back, fenced, line, lost, member, operation, second
from masters import PAIR

from _cmha.reports import entries, incidents, records, time_away
from _cmha.reports.records import Action

QUORUM = {**PAIR, "device": {"model": "net"}}
MANUAL = {**PAIR, "has_manual_fencing": True}
DEVICES = {**PAIR, "has_fence_devices": True}
FAILED = {"rc": 7, "text": "not running"}
# What the start guard says of a stop, and what the resource agents of 202701-2 said
LASTING, IN_RUN = "cm was stopped by hand on cms1, until it is started again", "cm was stopped"


def told(cms1=(), cms2=(), actions=(), pair=PAIR):
    """The entries after the service's first start on cms1."""
    journals = {"h1": [start(1, "cms1"), *cms1], "h2": cms2}
    alerts = [
        records.from_journal(each, "east", pair, host)
        for host, lines in journals.items()
        for each in lines
    ]
    in_order = sorted([*alerts, *actions], key=lambda each: each.time)
    return entries.of_pair("east", "cms", in_order)[1:]


def short(found, keys="kind from to away_seconds"):
    return [tuple(each[key] for key in keys.split()) for each in found if each["kind"] != "rejoin"]


def list_faults(found):
    return [each for each in found if each.get("is_fault") or not each["ok"]]


def start(time, node, **fields):
    return operation(time, node, "start", **fields)


def stop(time, node):
    return operation(time, node, "stop")


def probe(time, node):
    return operation(time, node, "monitor", target_rc=7)


def down(time, node):
    """Told after a boot, with the time at which the service last served there."""
    return line(time, "down", node)


def hold(time, task, text=LASTING, node="cms1"):
    return line(time, "hold", node, resource="cm", task=task, text=text)


def declared(time, node):
    text = f"Operation off of {node} by a human for stonith_admin.834@cms2: OK (ref=4f)"
    return line(time, "fencing", node, task="off", text=text)


def action(kind, time, cause="typed", **fields):
    fields = {"ended": time + 20, "ok": True, **fields}
    return Action(f"{kind}{time}", kind, "ann", time, cause, **fields)


# --- a cut, and what comes after it ------------------------------------------------------------------

CUT_ON_1, CUT_ON_2 = (
    [lost(100, "cms2"), member(140, "cms2")],
    [lost(100.1, "cms1"), member(140.1, "cms1")],
)


@pytest.mark.parametrize("crashed", [145, 160, 189, 200, 900])
@pytest.mark.parametrize("has_booted", [False, True])
@pytest.mark.parametrize("pair", [PAIR, QUORUM], ids=["no quorum device", "quorum device"])
def test_a_crash_after_a_cut_is_a_loss_of_contact_and_then_a_failover(crashed, has_booted, pair):
    cms1 = [*CUT_ON_1, *[down(crashed - 4, "cms1")] * has_booted]
    found = told(cms1, [*CUT_ON_2, lost(crashed, "cms1"), start(crashed + 11, "cms2")], pair=pair)
    assert short(found, "kind away_seconds cause") == [
        ("loss", None, "cms2 and cms1 lost contact with each other"),
        ("failover", 11, "cms1 was lost"),
    ]


def test_so_it_is_before_the_journal_of_the_crashed_host_has_come():
    found = told([], [*CUT_ON_2, lost(160, "cms1"), start(171, "cms2")], pair=QUORUM)
    assert short(found) == [("loss", None, None, None), ("failover", "cms1", "cms2", 11)]


@pytest.mark.parametrize(("later", "seconds"), [([], None), ([down(158, "cms1")], 13)])
def test_a_host_that_keeps_the_vote_serves_until_it_crashes_in_the_cut(later, seconds):
    cms2 = [lost(100, "cms1"), start(171, "cms2")]
    found = told([lost(100, "cms2"), *later], cms2, pair=QUORUM)
    assert short(found) == [("failover", "cms1", "cms2", seconds)]


def test_a_host_that_crashed_in_a_cut_before_the_takeover_ran_no_second_service():
    found = told([lost(100, "cms2"), down(102, "cms1")], [lost(100, "cms1"), start(171, "cms2")])
    assert [each["kind"] for each in found] == ["failover"]


def test_in_a_cut_the_outage_begins_with_the_stop():
    cms2 = [lost(100, "cms1"), fenced(150, "cms1"), start(160, "cms2")]
    (entry,) = told([lost(100, "cms2"), stop(120, "cms1")], cms2)
    assert time_away.in_words(entry) == "outage at least 40.0 s"


def test_the_screen_gives_no_least_outage_where_the_lost_host_may_have_served():
    cms2 = [lost(100, "cms1"), fenced(150, "cms1"), start(160, "cms2")]
    (entry,) = told([lost(100, "cms2")], cms2)
    assert time_away.in_words(entry) == "outage unknown"


def test_a_failure_during_a_cut_is_not_as_old_as_the_cut():
    restart = [operation(125, "cms1", "monitor", **FAILED), stop(126, "cms1"), start(130, "cms1")]
    found = told([*CUT_ON_1, *restart], CUT_ON_2, pair=QUORUM)
    assert short(found) == [("loss", None, None, None), ("restart", "cms1", "cms1", 5)]


def test_a_second_service_long_after_a_crash_has_not_run_since_then():
    cms1 = [member(300, "cms2"), probe(90_000, "cms1"), stop(90_002, "cms1")]
    cms2 = [lost(100, "cms1"), start(104, "cms2"), stop(90_002, "cms2"), start(90_009, "cms2")]
    (duplicate,) = (each for each in told(cms1, cms2) if each["kind"] == "duplicate")
    assert "outside Pacemaker" in duplicate["cause"]


@pytest.mark.parametrize("later", [[], [start(700, "cms1")]], ids=["no start", "a slow start"])
def test_a_crash_that_the_peer_has_seen_is_not_that_of_both_hosts(later):
    found = told([down(95, "cms1"), *later], [lost(100, "cms1"), member(400, "cms1")])
    assert found[0]["cause"].startswith("cms1 was lost")


def test_nor_is_it_if_the_peer_then_starts_its_cluster_anew():
    found = told([], [lost(100, "cms1"), down(400, "cms1"), start(450, "cms2")])
    assert short(found) == [("failover", "cms1", "cms2", 350)]


def test_nor_is_a_crash_beside_a_host_that_was_out():
    (_, outage) = told([lost(50, "cms2"), down(500, "cms1")])
    assert outage["cause"] == "cms1 went down while cms2 was out of its cluster"


def test_a_host_that_goes_down_right_after_a_command_keeps_its_entry():
    found = told([down(95, "cms1"), lost(100, "cms2")], [], [action("leave", 90, node="cms2")])
    assert [each["kind"] for each in found] == ["leave", "outage"]


def test_a_service_that_is_started_beside_a_lost_host_is_not_known_to_run_twice():
    cms2 = [lost(100, "cms1"), second(130, "cms2"), fenced(150, "cms1"), start(155, "cms2")]
    assert short(told([], cms2), "away_seconds cause") == [
        (None, "cms1 was lost and fenced"),
        (None, "the service was started on cms2 outside Pacemaker"),
    ]


def test_nor_is_one_that_is_started_on_the_standby_in_a_pause():
    """No monitor runs, so the first one may have been stopped."""
    found = told([], [second(130, "cms2")], [action("pause", 100)])
    assert found[-1]["cause"] == "the service was started on cms2 outside Pacemaker"


def test_a_crash_keeps_its_entry_if_only_recover_has_the_host_fenced():
    """As in a maintenance mode that was left on."""
    cms2 = [lost(100, "cms1"), fenced(175, "cms1"), start(180, "cms2")]
    found = told([], cms2, [action("recover", 110, node="cms1", fences=True)])
    assert short(list_faults(found), "kind cause") == [("failover", "cms1 was lost and fenced")]


@pytest.mark.parametrize(
    ("fencing", "causes"),
    [(110, ["cms2 was lost and fenced"]), (300, ["cms2 left its cluster", "cms2 was fenced"])],
)
def test_a_fencing_after_a_boot_is_no_part_of_a_leave_just_before_the_crash(fencing, causes):
    cms1 = [down(95, "cms1"), lost(100, "cms2"), fenced(fencing, "cms2"), start(305, "cms1")]
    found = told(cms1, pair=DEVICES)
    assert [each["cause"] for each in found if each["node"] == "cms2"] == causes


@pytest.mark.parametrize(
    ("stopped", "fencing", "causes"),
    [
        (98, 300, ["cms1 left its cluster", "cms1 was fenced"]),
        (98, 145, ["cms1 was lost and fenced"]),
        (120, 300, ["cms1 was lost and fenced"]),
    ],
)
def test_nor_is_a_late_fencing_part_of_a_shutdown(stopped, fencing, causes):
    """A peer that has lost its quorum meanwhile starts anew, and fences whom it doesn't see."""
    cms2 = [lost(100, "cms1"), fenced(fencing, "cms1"), start(305, "cms2")]
    assert [each["cause"] for each in told([stop(stopped, "cms1")], cms2, pair=QUORUM)] == causes


def test_a_stop_in_a_cut_is_no_shutdown_though_the_peers_clock_is_ahead():
    cms2 = [lost(110, "cms1"), fenced(180, "cms1"), start(185, "cms2")]
    found = told([lost(100, "cms2"), stop(105, "cms1")], cms2, pair=QUORUM)
    assert [each["kind"] for each in found] == ["failover"]


def test_a_crash_right_after_a_restart_is_no_shutdown():
    cms2 = [lost(100, "cms1"), fenced(170, "cms1"), start(175, "cms2")]
    found = told([stop(80, "cms1"), start(90, "cms1")], cms2, pair=QUORUM)
    assert found[-1]["cause"] == "cms1 was lost and fenced"


@pytest.mark.parametrize("failed", [99, 130])
def test_a_host_has_left_in_order_though_the_start_fails_on_its_peer(failed):
    (entry,) = told([stop(98, "cms1")], [lost(100, "cms1"), start(failed, "cms2", rc=1)])
    assert (entry["cause"].split("; ")[1:], entry["is_fault"]) == (["cms1 left its cluster"], True)


def test_a_host_whose_service_has_failed_has_not_left_in_order():
    cms1 = [operation(97, "cms1", "monitor", **FAILED), stop(98, "cms1")]
    (entry,) = told(cms1, [lost(100, "cms1"), start(110, "cms2")])
    assert entry["cause"].endswith("; cms1 was lost")


def test_a_fencing_that_failed_long_ago_is_no_part_of_a_crash():
    blocked = [operation(100, "cms1", "stop", rc=1), stop(300, "cms1"), start(305, "cms1")]
    cms2 = [fenced(110, "cms1", rc=1), lost(9000, "cms1"), fenced(9002, "cms1")]
    crash = told(blocked, [*cms2, start(9010, "cms2")])[-1]
    assert (crash["cause"], crash["away_seconds"]) == ("cms1 was lost and fenced", 10)


# --- planned work ------------------------------------------------------------------------------------

REBOOT = [lost(400, "cms1"), member(500, "cms1")]
RESUME = action("resume", 690)
PAUSES = {"a pause": action("pause", 300), "a stopping pause": action("pause", 300, source="cms1")}
HOLDS = {
    "no stop by hand": [],
    "a stop by hand": [hold(100, "stop"), hold(695, "end")],
    "a stop by hand of 202701-2": [hold(100, "stop", IN_RUN)],
    "one that the pause has ended": [hold(100, "stop", IN_RUN), hold(310, "end", "paused")],
}
ENDS = {
    "a start on the standby": ([], [start(700, "cms2")]),
    "a start on the same host": ([start(700, "cms1")], []),
    "a first start on the standby": ([], [probe(700, "cms2")]),
    "a first start on the same host": ([probe(700, "cms1")], []),
}


@pytest.mark.parametrize("end", ENDS)
@pytest.mark.parametrize("by_hand", HOLDS)
@pytest.mark.parametrize("pause", PAUSES)
@pytest.mark.parametrize("is_crashed_later", [False, True])
def test_a_reboot_in_a_pause_is_planned_work(pause, by_hand, end, is_crashed_later):
    journals = {
        "cms1": [*HOLDS[by_hand], down(90, "cms1"), *ENDS[end][0]],
        "cms2": [*REBOOT, *ENDS[end][1]],
    }
    active, standby = ("cms1", "cms2") if ENDS[end][0] else ("cms2", "cms1")
    if is_crashed_later:
        journals[standby] += [lost(800, active), start(811, standby)]
    found = told(**journals, actions=[PAUSES[pause], RESUME])
    assert short(list_faults(found)) == [("failover", active, standby, 11)] * is_crashed_later
    assert "cms1 left its cluster during a pause" in [each["cause"] for each in found]
    assert [each["kind"] for each in found].count("failover") == is_crashed_later


def test_the_service_outlives_a_cluster_that_is_stopped_in_a_pause():
    found = told([], [lost(400, "cms1")], [PAUSES["a pause"]])
    assert short(found, "kind ok") == [("pause", True), ("loss", True)]


def test_a_crash_right_after_a_first_start_is_one_failover():
    cms1 = [back(695, "cms1"), down(696, "cms1"), probe(700, "cms1")]
    cms2 = [lost(712, "cms1"), start(720, "cms2")]
    found = told(cms1, cms2, [PAUSES["a stopping pause"], RESUME])
    assert short(list_faults(found)) == [("failover", "cms1", "cms2", 8)]


def test_a_power_failure_right_after_a_first_start_is_an_outage():
    cms1 = [down(696, "cms1"), probe(700, "cms1")]
    found = told(cms1, [start(1000, "cms2")], [PAUSES["a stopping pause"], RESUME])
    assert short(list_faults(found)) == [("outage", "cms1", "cms2", 304)]


@pytest.mark.parametrize(
    ("crashed", "faults"), [(695, []), (720, [("failover", "cms1", "cms2", 8)])]
)
def test_a_pause_is_over_while_its_resume_verifies_the_service(crashed, faults):
    """The probe is the last step of a resume before the pause ends."""
    actions = [PAUSES["a stopping pause"], action("resume", 690, ended=760, ok=False)]
    cms1 = [probe(700, "cms1")] if crashed > 700 else []
    found = told(cms1, [lost(crashed, "cms1"), start(728, "cms2")], actions)
    assert short(each for each in found if each.get("is_fault")) == faults


def test_so_it_is_if_the_service_has_run_on_and_needs_no_probe():
    actions = [PAUSES["a pause"], action("resume", 690, ended=760, ok=False)]
    found = told([], [lost(720, "cms1"), start(728, "cms2")], actions)
    assert short(each for each in found if each.get("is_fault")) == [
        ("failover", "cms1", "cms2", 8)
    ]


@pytest.mark.parametrize("served", [705, 90_000])
def test_a_peer_that_has_left_in_a_pause_hides_no_crash_after_that_pause(served):
    cms2 = [lost(400, "cms1"), probe(700, "cms2"), down(served, "cms2")]
    found = told([down(302, "cms1")], cms2, [PAUSES["a stopping pause"], RESUME])
    assert short(list_faults(found), "kind cause") == [
        ("outage", "cms2 went down while cms1 was out of its cluster")
    ]


def test_a_power_failure_keeps_its_entry_if_the_starts_fail_and_a_pause_follows():
    cms1 = [down(255, "cms1"), member(280, "cms2"), start(290, "cms1", rc=1)]
    found = told(cms1, [], [PAUSES["a stopping pause"]])
    assert short(found, "kind cause") == [("outage", "both hosts were down"), ("pause", "typed")]


def test_a_pause_outlasts_a_resume_that_has_failed():
    actions = [PAUSES["a stopping pause"], action("resume", 350, ok=False), RESUME]
    found = told([down(302, "cms1")], [*REBOOT, start(700, "cms2")], actions)
    assert [each["kind"] for each in list_faults(found)] == ["resume"]


@pytest.mark.parametrize(
    "cms2", [[start(411, "cms2")], [fenced(402, "cms1", rc=1)]], ids=["a start", "a fencing"]
)
def test_a_pause_that_was_ended_elsewhere_hides_no_crash(cms2):
    (fault,) = list_faults(told([], [lost(400, "cms1"), *cms2], [PAUSES["a pause"]]))
    assert fault["cause"].startswith("cms1 was lost")


def test_a_host_that_is_fenced_in_a_pause_takes_the_service_down_and_nothing_fails_over():
    cms2 = [lost(400, "cms1"), fenced(695, "cms1"), start(700, "cms2")]
    found = told([], cms2, [PAUSES["a pause"], RESUME])
    assert [each["kind"] for each in found] == ["pause", "outage", "resume"]


@pytest.mark.parametrize(
    ("cms1", "cms2", "cause"),
    [
        ([stop(398, "cms1")], [], "cms1 left its cluster"),
        ([], [fenced(401, "cms1")], "cms1 was lost and fenced"),
    ],
    ids=["a reboot", "a crash"],
)
def test_a_service_that_was_stopped_by_hand_does_not_fail_over(cms1, cms2, cause):
    idle = [lost(400, "cms1"), start(402, "cms2"), hold(700, "start", node="cms2")]
    found = told([down(90, "cms1"), hold(100, "stop"), *cms1], [*idle, *cms2])
    assert [each["cause"] for each in found if each["by"] != "systemctl"] == [cause]
    assert not [each for each in found if each["kind"] in ("failover", "outage")]


def test_after_that_stop_the_service_is_where_it_was_started():
    cms1 = [hold(100, "stop"), stop(398, "cms1"), lost(900, "cms2"), start(911, "cms1")]
    cms2 = [*REBOOT, start(402, "cms2"), hold(700, "start", node="cms2")]
    assert short(told(cms1, cms2)[-1:]) == [("failover", "cms2", "cms1", 11)]


def test_what_fails_while_a_stop_holds_is_no_fault():
    """With the service's own agent, Pacemaker's monitor and its starts fail."""
    failures = [operation(110, "cms1", "monitor", **FAILED), start(112, "cms1", rc=1)]
    cms1 = [hold(100, "stop"), *failures, hold(700, "start")]
    found = told(cms1, [start(114, "cms2", rc=1), start(705, "cms2")])
    assert [each["kind"] for each in found] == ["stop", "start", "start"]


def test_a_stop_whose_end_is_not_in_the_journals_hides_no_crash():
    cms1 = [hold(100, "stop"), back(700, "cms1", since=110)]
    found = told(cms1, [lost(900, "cms1"), start(911, "cms2")])
    assert short(list_faults(found)) == [("failover", "cms1", "cms2", 11)]


def test_a_stop_that_an_upgrade_has_put_into_the_cib_is_one_stop():
    found = told([hold(100, "stop", IN_RUN), hold(300, "stop"), hold(700, "start")])
    assert short(found, "kind away_seconds") == [("stop", None), ("start", 600)]


def test_a_crash_did_end_a_stop_of_202701_2():
    found = told([hold(100, "stop", IN_RUN)], [lost(700, "cms1"), start(711, "cms2")])
    assert short(list_faults(found)) == [("failover", "cms1", "cms2", 11)]


@pytest.mark.parametrize("pair", [MANUAL, DEVICES], ids=["manual fencing", "devices"])
def test_a_standby_that_nobody_had_to_fence_has_left(pair):
    (entry,) = told([lost(100, "cms2")], pair=pair)
    assert entry["cause"] == "cms2 left its cluster"


@pytest.mark.parametrize(
    ("cms1", "actions"),
    [([], [action("leave", 90, node="cms2")]), ([down(200, "cms1")], [])],
    ids=["leave", "a shutdown"],
)
def test_a_fencing_at_a_cold_start_makes_no_crash_of_an_earlier_leave(cms1, actions):
    found = told([lost(100, "cms2"), *cms1, fenced(400, "cms2")], [], actions, DEVICES)
    assert ("lost" in str(found), found[-1]["cause"]) == (False, "cms2 was fenced")


def test_status_tells_no_fault_after_planned_work(monkeypatch):
    monkeypatch.setattr(incidents.time, "time", lambda: 1000)
    assert incidents.list_recent(told([], [lost(400, "cms1")], [PAUSES["a pause"]])) == []


# --- a person's word ---------------------------------------------------------------------------------

WAITS = [lost(100, "cms1"), fenced(101, "cms1", rc=1), fenced(103, "cms1", rc=1)]
IS_OFF = action("recover", 890, "cmha.recover is_off=cms1: go on without cms1")


@pytest.mark.parametrize(
    ("actions", "who"),
    [
        ([IS_OFF], "ann (cmha.recover)"),
        ([action("recover", 930)], "ann (cmha.recover)"),
        ([action("fencing", 890, node="cms1", fences=True)], "ann (cmha.fence)"),
        ([action("recover", 300)], "a person"),
    ],
    ids=["recover", "by clocks that differ", "fence", "stonith_admin"],
)
def test_a_host_that_was_declared_off_is_told_so_and_by_whom(actions, who):
    found = told([], [*WAITS, declared(900, "cms1"), start(905, "cms2")], actions, MANUAL)
    assert short(list_faults(found), "kind away_seconds cause") == [
        ("failover", 805, f"cms1 was lost and declared off by {who}")
    ]


def test_a_quick_word_does_not_make_a_crash_planned():
    word = action("fencing", 130, node="cms1", fences=True)
    found = told([], [*WAITS, declared(135, "cms1"), start(140, "cms2")], [word])
    assert [each["kind"] for each in list_faults(found)] == ["failover"]


def test_a_standby_that_was_declared_off_was_not_fenced():
    (entry,) = told([lost(100, "cms2"), fenced(101, "cms2", rc=1), declared(900, "cms2")])
    assert (entry["kind"], entry["cause"]) == ("loss", "cms2 was lost and declared off by a person")


def test_a_word_at_a_cold_start_belongs_to_its_command():
    found = told([declared(900, "cms2")], [], [IS_OFF])
    assert [each["kind"] for each in found] == ["recover"]


def test_a_host_in_a_cut_may_have_served_until_it_was_declared_off():
    cms2 = [*WAITS, declared(900, "cms1"), start(905, "cms2")]
    (failover, _) = told([lost(100, "cms2"), fenced(101, "cms2", rc=1)], cms2, [IS_OFF], MANUAL)
    assert failover["away_seconds"] == 5


MANUAL_SCENES = {
    "the active host crashes": ([], WAITS, [("outage", False)]),
    "it boots again": (
        [start(410, "cms1")],
        [*WAITS, member(400, "cms1")],
        [("restart", True)],
    ),
    "the standby crashes": ([lost(100, "cms2"), fenced(101, "cms2", rc=1)], [], [("loss", False)]),
    "the network is cut": (
        [*CUT_ON_1, fenced(101, "cms2", rc=1)],
        [*CUT_ON_2, fenced(101, "cms1", rc=1)],
        [("loss", False)],
    ),
}


@pytest.mark.parametrize("scene", MANUAL_SCENES)
def test_manual_fencing_waits_and_does_not_fail(scene):
    cms1, cms2, expected = MANUAL_SCENES[scene]
    found = told(cms1, cms2, pair=MANUAL)
    assert (short(found, "kind ok"), "failed" in str(found)) == (expected, False)


def test_a_record_keeps_the_protection_that_its_pair_had():
    alert = records.from_journal(fenced(101, "cms1", rc=1), "east", MANUAL, "h2")
    assert records.from_line(records.to_line(alert)).protection == records.MANUAL
