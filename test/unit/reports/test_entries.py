"""One entry for one happening, whatever the two hosts and the master say of it."""

import pytest
from journals import back, fenced, line, lost, member, operation, second
from masters import PAIR

from _cmha.reports import entries, records
from _cmha.reports.records import Action

RUNS = operation(1, "cms1", "start")
FAILED = {"rc": 7, "text": "not running"}
UNKNOWN = "cause unknown: no failure was reported"
BOTH = "the service ran on both hosts"


def told(cms1=(), cms2=(), actions=(), begun=True, has_roles=False):
    """The entries after the service's first start on cms1."""
    journals = {"h1": [RUNS, *cms1] if begun else cms1, "h2": cms2}
    alerts = [
        records.from_journal(line, "east", PAIR, host)
        for host, lines in journals.items()
        for line in lines
    ]
    in_order = sorted([*filter(None, alerts), *actions], key=lambda each: each.time)
    return entries.of_pair("east", "cms", in_order, has_roles)[begun:]


def short(found, keys="kind from to away_seconds cause"):
    return [tuple(entry[key] for key in keys.split()) for entry in found]


def action(kind, time=100, **fields):
    return Action(
        f"{kind}{time}", kind, "ann", time, "typed", **{"ended": time + 20, "ok": True, **fields}
    )


@pytest.mark.parametrize("begun", [True, False])
def test_a_crash_with_fencing_is_one_failover(begun):
    survivor = [lost(100, "cms1"), fenced(103, "cms1"), operation(107.5, "cms2", "start")]
    assert told([fenced(103.1, "cms1")], survivor, begun=begun) == [
        {
            "time": "1970-01-01T00:01:40Z",
            "site": "east",
            "pair": "cms",
            "kind": "failover",
            "by": "pacemaker",
            "cause": "cms1 was lost and fenced",
            "node": "cms1",
            "from": "cms1",
            "to": "cms2",
            "away_seconds": 7.5,
            "ok": True,
            "is_fault": True,
        }
    ]


SCENES = {
    "nobody takes over": (
        [],
        [lost(100, "cms1"), fenced(110, "cms1", rc=1), fenced(170, "cms1", rc=1)],
        [("outage", "cms1", None, None, "cms1 was lost, and fencing cms1 failed")],
    ),
    "the fencing works hours later": (
        [],
        [
            lost(100, "cms1"),
            fenced(110, "cms1", rc=1),
            fenced(9000, "cms1"),
            operation(9100, "cms2", "start"),
        ],
        [("failover", "cms1", "cms2", 9000, "cms1 was lost and fenced")],
    ),
    "the standby crashes, and comes back by itself": (
        [lost(100, "cms2"), member(300, "cms2")],
        [member(299, "cms1")],
        [
            ("loss", None, None, None, "cms2 was lost"),
            ("rejoin", None, None, None, "cms2 joined its cluster"),
        ],
    ),
    "the network is cut, and the standby loses the race": (
        [lost(100, "cms2"), fenced(102, "cms2")],
        [lost(100.1, "cms1")],
        [
            (
                "fencing",
                None,
                None,
                None,
                "cms2 and cms1 lost contact with each other, and cms2 was fenced",
            )
        ],
    ),
    "the network is cut, and the active host loses the race": (
        [lost(100, "cms2")],
        [lost(101, "cms1"), fenced(102, "cms1"), operation(105, "cms2", "start")],
        [
            (
                "failover",
                "cms1",
                "cms2",
                4,
                "cms1 and cms2 lost contact with each other, and cms1 was fenced",
            )
        ],
    ),
    "the network is cut without fencing": (
        [lost(100, "cms2")],
        [lost(101, "cms1"), operation(105, "cms2", "start")],
        [
            ("failover", "cms1", "cms2", 4, "cms1 and cms2 lost contact with each other"),
            ("duplicate", None, None, None, f"{BOTH}: cms1 was lost but not fenced"),
        ],
    ),
    "the network is cut, and the active host keeps the quorum": (
        [lost(100, "cms2")],
        [lost(101, "cms1")],
        [("loss", None, None, None, "cms2 and cms1 lost contact with each other")],
    ),
    "the service dies, and starts again": (
        [
            operation(100, "cms1", "monitor", **FAILED),
            operation(101, "cms1", "stop"),
            operation(104, "cms1", "start"),
        ],
        [],
        [("restart", "cms1", "cms1", 4, "monitor of cm failed on cms1 (not running)")],
    ),
    "what the service needs fails": (
        [operation(99, "cms1", "monitor", "ip", **FAILED), operation(100, "cms1", "stop")],
        [operation(102, "cms2", "start", "ip"), operation(104, "cms2", "start")],
        [("failover", "cms1", "cms2", 4, "monitor of ip failed on cms1 (not running)")],
    ),
    "the active host shuts down": (
        [operation(100, "cms1", "stop")],
        [lost(102, "cms1"), operation(104, "cms2", "start")],
        [("failover", "cms1", "cms2", 4, "cms1 left its cluster")],
    ),
    "it is stopped for a day": (
        [operation(100, "cms1", "stop")],
        [operation(86500, "cms2", "start")],
        [
            ("stop", "cms1", None, None, UNKNOWN),
            ("start", None, "cms2", 86400, "Pacemaker started it"),
        ],
    ),
    "the new host crashes right after it has taken over": (
        [member(130, "cms2"), lost(150, "cms2"), operation(155, "cms1", "start")],
        [lost(100, "cms1"), operation(105, "cms2", "start"), member(130, "cms1")],
        [
            ("failover", "cms1", "cms2", 5, "cms1 was lost"),
            ("rejoin", None, None, None, "cms1 joined its cluster"),
            ("failover", "cms2", "cms1", 5, "cms2 was lost"),
        ],
    ),
    "a probe finds it running": ([operation(100, "cms1", "monitor", target_rc=7)], [], []),
    "a host speaks of what it can't know": (
        [operation(100, "cms2", "start"), lost(100, "mgmt1"), fenced(100, "mgmt1")],
        [],
        [],
    ),
}


@pytest.mark.parametrize("scene", SCENES)
def test_what_pacemaker_does(scene):
    cms1, cms2, expected = SCENES[scene]
    assert short(told(cms1, cms2)) == expected


def drill_told(skew=0):
    return (
        [operation(102 + skew, "cms1", "stop"), operation(114 + skew, "cms1", "start")],
        [operation(104 + skew, "cms2", "start"), operation(112 + skew, "cms2", "stop")],
    )


@pytest.mark.parametrize("skew", [0, 10, 90, -60])
def test_the_moves_of_a_drill_are_no_failovers(skew):
    drill = action("drill", source="cms1", target="cms2", away_seconds=4.5)
    assert short(told(*drill_told(skew), [drill])) == [("drill", "cms1", "cms2", 4.5, "typed")]


def test_nor_are_they_while_it_is_under_way():
    drill = action("drill", ended=None, ok=None)
    assert short(told(*drill_told(), [drill]), "kind ok") == [("drill", None)]


def test_a_move_by_hand_right_after_a_drill_is_a_failover():
    cms1, cms2 = drill_told()
    drill = action("drill", source="cms1", target="cms2", away_seconds=4.5)
    found = told(
        [*cms1, operation(121, "cms1", "stop")], [*cms2, operation(123, "cms2", "start")], [drill]
    )
    assert short(found, "kind by") == [("drill", "ann"), ("failover", "pacemaker")]


@pytest.mark.parametrize("kind", ["drill", "orchestration", "pause", "rejoin"])
def test_a_crash_during_an_action_keeps_its_entry(kind):
    found = told([], [lost(105, "cms1"), operation(110, "cms2", "start")], [action(kind)])
    assert short(found, "kind by") == [(kind, "ann"), ("failover", "pacemaker")]


def test_a_fencing_on_request_learns_where_the_service_went():
    survivor = [fenced(103, "cms1"), lost(104, "cms1"), operation(108, "cms2", "start")]
    found = told([], survivor, [action("fencing", node="cms1", fences=True)])
    assert short(found) == [("fencing", "cms1", "cms2", 5, "typed")]


@pytest.mark.parametrize("skew", [0, 45])
def test_leave_and_rejoin_are_an_entry_each(skew):
    moved = {"source": "cms1", "target": "cms2", "away_seconds": 2}
    actions = [action("leave", node="cms1", **moved), action("rejoin", 500, node="cms1")]
    peer = [
        operation(104 + skew, "cms2", "start"),
        lost(110 + skew, "cms1"),
        member(505 + skew, "cms1"),
    ]
    found = told([operation(102 + skew, "cms1", "stop")], peer, actions)
    assert short(found, "kind by node") == [("leave", "ann", "cms1"), ("rejoin", "ann", "cms1")]


def test_an_orchestration_that_restarts_corosync_loses_no_host():
    cms2 = [lost(103, "cms1"), member(110, "cms1")]
    found = told([operation(112, "cms1", "monitor", target_rc=7)], cms2, [action("orchestration")])
    assert short(found) == [("orchestration", None, None, None, "typed")]


@pytest.mark.parametrize(("skew", "ended"), [(0, 4100), (-30, 4100), (30, 4100), (0, None)])
def test_a_patch_of_both_hosts_is_one_entry(skew, ended):
    cms1 = [lost(110, "cms2"), member(2000, "cms2"), operation(2050, "cms1", "stop")]
    cms2 = [operation(2055, "cms2", "start"), lost(2060, "cms1"), member(4090, "cms1")]
    moved = {"source": "cms1", "target": "cms2", "node": "cms2"} if ended else {"ok": None}
    patch = action("patch", 100 + skew, ended=ended and ended + skew, **moved)
    assert short(told(cms1, cms2, [patch]), "kind from to") == [("patch", "cms1", "cms2")]


def test_a_crash_of_the_active_host_during_a_patch_keeps_its_entry():
    cms2 = [lost(105, "cms1"), operation(110, "cms2", "start")]
    assert short(told([], cms2, [action("patch")]), "kind") == [("patch",), ("failover",)]


def stop(time, node):
    return operation(time, node, "stop")


def start(time, node, **fields):
    return operation(time, node, "start", **fields)


def probe(time, node, **fields):
    return operation(time, node, "monitor", target_rc=7, **fields)


@pytest.mark.parametrize("winner", ["cms1", "cms2"])
@pytest.mark.parametrize("notices", [True, False])
@pytest.mark.parametrize("woke", [112, 700])
def test_a_host_that_stood_still_has_kept_the_service(woke, notices, winner):
    journals = {
        "cms1": [
            *[lost(woke, "cms2"), member(woke + 0.01, "cms2")] * notices,
            stop(woke + 5, "cms1"),
        ],
        "cms2": [
            lost(100, "cms1"),
            start(102, "cms2"),
            member(woke + 0.02, "cms1"),
            stop(woke + 6, "cms2"),
        ],
    }
    journals[winner].append(start(woke + 8, winner))
    found = [each for each in told(**journals) if each["kind"] != "rejoin"]
    assert short(found[:1], "kind from to") == [("failover", "cms1", "cms2")]
    assert short(found[1:]) == [
        ("duplicate", None, None, None, f"{BOTH} for 5.0 s: cms1 was lost but not fenced"),
        ("restart", winner, winner, 2, BOTH),
    ]


@pytest.mark.parametrize("watched", [[], [second(60, "cms2"), second(120, "cms2", "over: ")]])
def test_a_second_service_that_a_probe_finds_is_the_cause_of_the_restart(watched):
    found = told(
        [stop(102, "cms1"), start(105, "cms1")], [*watched, probe(100, "cms2"), stop(103, "cms2")]
    )
    assert short(found, "kind node cause") == [
        ("duplicate", "cms2", f"{BOTH}: it was started on cms2 outside Pacemaker"),
        ("restart", None, BOTH),
    ]


def test_a_second_service_keeps_its_entry_during_an_action_and_causes_no_later_move():
    cms2 = [second(105, "cms2"), second(125, "cms2", "over: "), start(205, "cms2")]
    found = told([stop(200, "cms1")], cms2, [action("orchestration")])
    assert [each["kind"] for each in found] == ["orchestration", "duplicate", "failover"]
    assert found[-1]["cause"] == UNKNOWN


TAKEN_OVER = [lost(100, "cms1"), start(104, "cms2"), member(300, "cms1")]
ONLY_ONE = {
    "a move, by clocks that differ": ([stop(110, "cms1")], [start(104, "cms2"), stop(200, "cms2")]),
    "a shutdown, by clocks that differ": ([stop(110, "cms1")], TAKEN_OVER),
    "a pid file is left of the crash": ([probe(302, "cms1", rc=1), stop(303, "cms1")], TAKEN_OVER),
    "the way back fails": (
        [start(402, "cms1", rc=1), stop(403, "cms1")],
        [*TAKEN_OVER, stop(400, "cms2")],
    ),
    "without quorum it stops in time": ([lost(100, "cms2"), stop(102, "cms1")], TAKEN_OVER),
    "it was moved by hand in a pause": (
        [operation(101, "cms1", "monitor", **FAILED), stop(102, "cms1")],
        [probe(100, "cms2"), stop(102, "cms2")],
    ),
}


@pytest.mark.parametrize("scene", ONLY_ONE)
def test_what_is_no_duplicate(scene):
    assert BOTH not in str(told(*ONLY_ONE[scene]))


@pytest.mark.parametrize("crashed", [122, 160])
@pytest.mark.parametrize(
    ("kind", "journals"),
    [("restart", ([stop(112, "cms1"), start(115, "cms1")], [])), ("drill", drill_told(5))],
)
def test_a_crash_soon_after_an_action_is_one_failover(kind, journals, crashed):
    cms1, cms2 = journals
    found = told(cms1, [*cms2, lost(crashed, "cms1"), start(crashed + 3, "cms2")], [action(kind)])
    assert short(found, "kind cause") == [(kind, "typed"), ("failover", "cms1 was lost")]


def test_a_crash_of_the_new_standby_soon_after_a_move_is_a_loss():
    moved = action("failover", source="cms1", target="cms2")
    found = told([stop(102, "cms1")], [start(104, "cms2"), lost(150, "cms1")], [moved])
    assert short(found, "kind cause") == [("failover", "typed"), ("loss", "cms1 was lost")]


@pytest.mark.parametrize(
    ("attempt", "why"),
    [
        (
            [start(103, "cms2", rc=1, text="error"), stop(104, "cms2")],
            "; start of cm failed on cms2 (error)",
        ),
        ([fenced(110, "cms1", rc=1)], ", and fencing cms1 failed"),
        ([], ""),
    ],
)
def test_a_takeover_that_fails_until_the_old_host_is_back(attempt, why):
    found = told([start(410, "cms1")], [lost(100, "cms1"), *attempt, member(400, "cms1")])
    cause = f"cms1 was lost{why}; the service came back on cms1"
    assert short(found[:1]) == [("failover", "cms1", "cms2", 310, cause)]
    assert short(found, "kind ok") == [("failover", False), ("rejoin", True)]


def test_a_move_that_comes_back_has_failed():
    journals = (
        [stop(102, "cms1"), start(108, "cms1")],
        [start(104, "cms2", rc=1), stop(105, "cms2")],
    )
    assert short(told(*journals), "kind to ok") == [("failover", "cms2", False)]
    assert short(told(*journals, [action("leave", ok=False)]), "kind to") == [("leave", "cms1")]


@pytest.mark.parametrize(
    ("has_roles", "later", "seconds"),
    [
        (True, [back(218, "cms2", since=115)], 118),
        (True, [back(103, "cms2"), back(140, "cms2")], 3),
        (True, [], 1.8),
        (True, [back(9000, "cms2", since=8950)], 1.8),
        (True, [stop(120, "cms2"), start(122, "cms2"), back(125, "cms2", since=115)], 1.8),
        (False, [back(275, "cms2", since=115)], 175),
        (False, [back(9000, "cms2", since=8950)], 1.8),
    ],
)
def test_an_outage_lasts_until_the_service_serves(has_roles, later, seconds):
    found = told([], [lost(100, "cms1"), start(101.8, "cms2"), *later], has_roles=has_roles)
    assert found[0]["away_seconds"] == seconds


def test_after_a_duplicate_the_outage_begins_with_the_second_stop():
    """As recorded on a booted pair. The host that stood still never misses its peer."""
    cms1 = [stop(52.27, "cms1"), start(53.21, "cms1"), back(54.83, "cms1")]
    cms2 = [lost(40.32, "cms1"), start(42.25, "cms2"), member(44.43, "cms1"), stop(47.97, "cms2")]
    assert short(told(cms1, cms2, has_roles=True), "kind away_seconds") == [
        ("failover", 1.9),
        ("duplicate", None),
        ("rejoin", None),
        ("restart", 2.6),
    ]


def test_a_cancelled_monitor_that_an_older_release_stored_is_no_failure():
    failed = operation(100, "cms1", "monitor", **FAILED)
    cancelled = operation(101, "cms1", "monitor", rc=7, text="Cancelled")
    recovery = [stop(102, "cms1"), start(105, "cms1")]
    (entry,) = told([failed, cancelled, *recovery])
    assert [entry] == told([failed, *recovery])


@pytest.mark.parametrize("kind", ["rejoin", "recover"])
def test_a_host_that_is_taken_in_during_a_slow_start_has_not_caused_the_move(kind):
    survivor = [
        lost(100, "cms1"),
        fenced(103, "cms1"),
        member(140, "cms1"),
        operation(260, "cms2", "start"),
    ]
    found = told([], survivor, [action(kind, 130, node="cms1", ended=265)])
    assert short(found, "kind by away_seconds") == [
        ("failover", "pacemaker", 160),
        (kind, "ann", None),
    ]


def test_an_outage_of_both_hosts_has_its_end_and_the_host():
    found = told([line(100, "down", "cms1")], [operation(700, "cms2", "start")])
    assert short(found) == [("outage", "cms1", "cms2", 600, "both hosts were down")]


def death(time, node, task="exit"):
    return line(time, "death", node, resource="cm", task=task, text=f"cm died on {node}")


def test_a_death_that_systemd_has_mended_is_an_entry_with_its_outage():
    found = told([death(900, "cms1"), death(1090, "cms1", "over")])
    assert short(found, "kind node away_seconds ok") == [("death", "cms1", 190, False)]


def test_the_death_that_moves_the_service_begins_the_outage_of_that_failover():
    first = [death(900, "cms1"), death(1090, "cms1", "over")]
    second_one = [death(1120, "cms1"), operation(1140, "cms1", "monitor", **FAILED)]
    found = told([*first, *second_one], [operation(1335, "cms2", "start")])
    assert short(found, "kind away_seconds") == [("death", 190), ("failover", 215)]
    assert found[1]["cause"].startswith("cm died on cms1; monitor of cm failed")


def test_deaths_during_a_command_keep_their_entries():
    old = [operation(101, "cms1", "stop"), operation(712, "cms1", "start")]
    new = [death(311, "cms2"), death(521, "cms2"), operation(522, "cms2", "start", rc=1)]
    found = told(old, new, [action("failover", ended=715, ok=False)])
    assert short(found, "kind away_seconds") == [("failover", 611), ("death", 210), ("death", 191)]


def test_a_start_that_succeeds_without_a_page_ends_no_outage():
    alerts = [death(900, "cms1"), operation(903, "cms1", "start"), death(1090, "cms1", "over")]
    assert short(told(alerts), "kind away_seconds")[0] == ("death", 190)


def test_a_refused_start_keeps_its_entry_during_an_action():
    refusal = line(105, "refusal", "cms2", resource="cm", text="why")
    found = told(cms2=[refusal], actions=[action("pause")])
    assert short(found, "kind node by ok") == [
        ("pause", None, "ann", True),
        ("refusal", "cms2", "start guard", True),
    ]


# --- hosts that go down in a pause ---------------------------------------------------------------

STOPPING_PAUSE, RESUME = action("pause", source="cms1"), action("resume", 690)


def list_faults(found):
    return [each["kind"] for each in found if each.get("is_fault")]


def test_a_service_that_a_pause_had_stopped_does_not_go_down_with_both_hosts():
    down = [line(102, "down", "cms1"), operation(700, "cms1", "start")]
    found = told(down, actions=[STOPPING_PAUSE, RESUME])
    assert (list_faults(found), found[-1]["to"]) == ([], "cms1")
    assert any("had been stopped" in each["cause"] for each in found)


def test_a_service_that_a_pause_had_stopped_does_not_fail_over_with_its_holder():
    survivor = [lost(400, "cms1"), operation(700, "cms2", "start")]
    found = told([], survivor, actions=[STOPPING_PAUSE, RESUME])
    assert [each["kind"] for each in found] == ["pause", "loss", "resume"]


@pytest.mark.parametrize(
    ("actions", "down"),
    [
        ([action("pause")], 300),
        ([STOPPING_PAUSE, action("resume", 200)], 300),
        ([action("pause", 500, source="cms1")], 300),
    ],
    ids=["a pause without a stop", "after the resume", "before the pause"],
)
def test_a_service_that_ran_does_go_down_with_both_hosts(actions, down):
    assert list_faults(told([line(down, "down", "cms1")], actions=actions)) == ["outage"]


# --- a stop by hand ----------------------------------------------------------------------------------


def hold(time, task):
    return line(time, "hold", "cms1", resource="cm", task=task)


def outages(found):
    return [each for each in short(found, "kind by away_seconds") if each[1] == "systemctl"]


@pytest.mark.parametrize(
    ("later", "seconds"),
    [
        ([back(340, "cms1", since=110)], 240),
        ([back(340, "cms1", since=150)], 240),
        ([back(130, "cms1", since=110)], 42),
        ([], 42),
        ([back(9000, "cms1", since=8000)], 42),
    ],
    ids=[
        "a slow start",
        "first missed after the start",
        "a quick start",
        "not told",
        "another outage",
    ],
)
def test_the_outage_of_a_stop_by_hand_ends_when_the_page_is_back(later, seconds):
    found = told([hold(100, "stop"), hold(142, "start"), *later])
    assert outages(found) == [("stop", "systemctl", None), ("start", "systemctl", seconds)]
    assert [each.get("at_least") for each in found] == [None, True]


def test_the_return_after_a_stop_by_hand_is_not_that_of_the_restart_before_it():
    restart = [operation(60, "cms1", "stop"), operation(70, "cms1", "start")]
    found = told([*restart, hold(100, "stop"), hold(142, "start"), back(340, "cms1", since=110)])
    assert short(found, "kind away_seconds") == [("restart", 10), ("stop", None), ("start", 240)]


def test_a_second_stop_before_the_page_is_back_takes_the_outage_over():
    holds = [hold(100, "stop"), hold(142, "start"), hold(200, "stop"), hold(210, "start")]
    found = told([*holds, back(400, "cms1", since=110)])
    assert [each["away_seconds"] for each in found] == [None, 100, None, 200]


@pytest.mark.parametrize(
    ("cms1", "cms2", "seconds"),
    [
        (
            [hold(700, "end"), operation(701, "cms1", "stop"), operation(900, "cms1", "start")],
            [],
            800,
        ),
        (
            [],
            [lost(700, "cms1"), operation(710, "cms2", "start"), back(900, "cms2", since=720)],
            800,
        ),
        ([operation(110, "cms1", "start")], [], None),
        ([hold(700, "end"), back(5000, "cms1", since=110)], [], 4900),
        (
            [hold(700, "end"), operation(90_000, "cms1", "stop")],
            [operation(90_009, "cms2", "start")],
            600,
        ),
    ],
    ids=[
        "a restart",
        "a crash",
        "a start that was under way",
        "a start in a pause",
        "a move on another day",
    ],
)
def test_a_stop_has_the_outage_if_no_start_by_hand_ends_its_hold(cms1, cms2, seconds):
    assert outages(told([hold(100, "stop"), *cms1], cms2)) == [("stop", "systemctl", seconds)]


# --- one figure --------------------------------------------------------------------------------------


@pytest.mark.parametrize(("measured", "seconds", "at_least"), [(8.2, 8.2, None), (None, 2.6, True)])
def test_a_fencing_has_the_outage_that_its_command_has_measured(measured, seconds, at_least):
    drill = action("drill", node="cms1", fences=True, away_seconds=measured)
    survivor = [lost(105, "cms1"), fenced(106, "cms1"), operation(107.6, "cms2", "start")]
    (entry,) = told([], survivor, [drill])
    assert short([entry], "from to away_seconds") == [("cms1", "cms2", seconds)]
    assert entry.get("at_least") == at_least
