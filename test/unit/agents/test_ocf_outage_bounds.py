"""The real resource agents keep the bounds of docs/outages.md, with the times of real servers."""

import pytest
from clocked_pair import INTERVAL, ClockedPair, Habits

STARTS = [2, 41, 190, 317, 1200]
# Until a monitor has found a hang; and for how long a server may start
HANG_SECONDS, LONGEST_START = 150, 2700
STOP = 60


@pytest.fixture
def pair_of(formula, tmp_path):
    def make(first, second=None, role="server"):
        return ClockedPair(formula, tmp_path, first, second or Habits(first.start), role)

    return make


def moved(pair, seconds=3300):
    """When the standby's process began."""
    pair.live(seconds, until=lambda: pair.active is pair.second)
    (when,) = pair.moves
    return when


@pytest.mark.parametrize("start", [*STARTS, 2600])
def test_no_healthy_start_is_ended(pair_of, start):
    pair = pair_of(Habits(start))
    pair.live(start + 100)
    assert (pair.failures, pair.first.runs) == ([], [(0, pair.now)])


@pytest.mark.parametrize("restart", ["yes", "no"])
@pytest.mark.parametrize(
    ("start", "life"),
    [
        *((start, start + 30) for start in STARTS),
        *((start, start - 20) for start in STARTS[1:]),
        (190, 1060),
    ],
)
def test_the_second_death_moves_the_server(pair_of, start, life, restart):
    pair = pair_of(Habits(start, STOP, dies_after=life, restart=restart))
    # systemd's third process has to be stopped; without systemd, Pacemaker has to notice each death
    waits = INTERVAL + STOP if restart == "yes" else 2 * INTERVAL
    assert 2 * life <= moved(pair) <= 2 * life + waits
    assert len(pair.first.runs) == (1 if restart == "yes" else 2)
    assert "2 times in a row" in pair.failures[-1].said


@pytest.mark.parametrize("systemd", [219, 252])
@pytest.mark.parametrize(("role", "life"), [("server", 220), ("agent", 40), ("agent", 400)])
def test_both_agents_count_deaths_as_quickly_with_each_systemd(pair_of, role, life, systemd):
    pair = pair_of(Habits(dies_after=life, systemd=systemd), role=role)
    assert 2 * life <= moved(pair, 1000) <= 2 * life + INTERVAL
    assert {each.ended - each.began for each in pair.calls if each.action == "monitor"} == {0}


@pytest.mark.parametrize(("role", "life"), [("server", 190 + 910), ("agent", 940)])
def test_a_death_after_15_minutes_of_service_is_a_first_one(pair_of, role, life):
    pair = pair_of(Habits(dies_after=life), role=role)
    pair.live(2 * life + 100)
    assert (pair.failures, pair.moves) == ([], [])


@pytest.mark.parametrize(
    ("start", "how"), [*((each, "silent") for each in STARTS), (190, "closed"), (190, "503")]
)
def test_a_hang_after_the_first_page_counts_as_a_death(pair_of, start, how):
    life = start + 60
    pair = pair_of(Habits(start, STOP, hangs_after=life, hangs_as=how))
    assert 2 * life <= moved(pair) <= 2 * (life + HANG_SECONDS + STOP)
    assert len(pair.first.runs) == 2


@pytest.mark.parametrize(("how", "least"), [("silent", 890), ("closed", LONGEST_START - 10)])
def test_a_hang_before_the_first_page_has_a_bound(pair_of, how, least):
    pair = pair_of(Habits(hangs_after=100, hangs_as=how))
    pair.live(3000, until=lambda: pair.failures)
    assert least <= pair.failures[0].ended <= least + 10 + HANG_SECONDS


def test_a_failover_to_a_host_where_the_server_dies_before_its_page_comes_back_each_time(pair_of):
    pair = pair_of(Habits(190), Habits(300, dies_after=210))
    for _ in range(2):
        pair.live(200)
        assert pair.active is pair.first
        pair.fail_over()
        failed = pair.failures[-1]
        assert (pair.active, failed.action, failed.ended - failed.began) == (None, "start", 420)


@pytest.mark.parametrize(
    "habits",
    [Habits(190, dies_after=220), Habits(41, hangs_after=100)],
    ids=["dies-after-page", "hangs-after-page"],
)
def test_a_fault_of_both_hosts_moves_the_server_once_in_30_minutes(pair_of, habits):
    pair = pair_of(habits, habits)
    pair.live(5000, until=lambda: len(pair.moves) == 2)
    there, back = pair.moves
    assert back - there >= 1800
    assert sum(end - begin for begin, end in pair.second.runs) == back - there


@pytest.mark.parametrize(
    "habits", [Habits(317, dies_after=210), Habits(190, hangs_after=100)], ids=["dies", "hangs"]
)
def test_a_server_that_serves_on_neither_host_goes_there_and_back_and_then_stays(pair_of, habits):
    pair = pair_of(habits, habits)
    pair.live(5000)
    assert (len(pair.moves), pair.active) == (2, pair.first)
    assert sum(end - begin for host in pair.hosts for begin, end in host.runs) == pair.now


@pytest.mark.parametrize(
    ("why", "life"),
    [("offline", 220), ("offline", 150), ("unfit", 220), ("unfit", 150), ("unknown", 220)],
)
def test_without_a_fit_standby_the_server_is_restarted_until_there_is_one(pair_of, why, life):
    pair = pair_of(Habits(dies_after=life))
    if why == "offline":
        pair.online.remove(pair.second)
    else:
        pair.first.heals(why)
    pair.live(3 * life + 100)
    assert (pair.failures, pair.first.runs) == ([], [(0, pair.now)])
    pair.online = [pair.first, pair.second]
    pair.first.heals("fit")
    assert 4 * life <= moved(pair) <= 4 * life + INTERVAL


def test_a_server_that_ends_at_once_doesnt_go_to_an_unfit_standby(pair_of):
    pair = pair_of(Habits(dies_after=5, restart="no"))
    pair.first.heals("unfit")
    pair.live(300)
    assert (pair.moves, pair.active) == ([], pair.first)


def test_a_healer_that_has_stopped_opens_no_gate(pair_of):
    pair = pair_of(Habits(41, dies_after=100))
    (pair.first.folder / "var/run/cmha-heal/verdict").write_text("1 0 whole 0\n")
    pair.live(260)
    assert pair.failures == []


def test_a_silent_standby_doesnt_delay_the_restart_of_a_hung_server(pair_of):
    pair = pair_of(Habits(41, hangs_after=100))
    pair.first.heals("unknown")
    pair.live(900, until=lambda: len(pair.failures) == 2)
    assert pair.first.runs[2][0] == pair.failures[1].ended


def test_a_monitor_on_the_standby_keeps_no_old_deaths_alive(pair_of):
    pair = pair_of(Habits(41, dies_after=100))
    moved(pair)
    pair.advance(86400)
    assert pair.first.call("monitor") == 7
    pair.fail_over()
    assert pair.active is pair.first


def test_a_persons_stop_moves_no_server_for_its_old_deaths(pair_of):
    pair = pair_of(Habits(41, dies_after=100))
    pair.first.heals("unfit")
    pair.live(260)
    pair.first.heals("fit")
    pair.first.by_hand("inactive")
    pair.live(60)
    assert (pair.active, pair.moves) == (pair.first, [])


def test_a_standby_that_dies_during_the_stop_gets_no_service(pair_of):
    pair = pair_of(Habits(dies_after=220))
    pair.live(440)
    assert [pair.first.call(each) for each in ("monitor", "stop")] == [1, 0]
    pair.online.remove(pair.second)
    assert pair.first.call("start") == 0


def test_ends_without_the_database_are_no_deaths(pair_of):
    pair = pair_of(Habits(41, dies_after=100))
    pair.live(60)
    pair.first.heals("fit", is_lacking=True)
    pair.live(400)
    assert pair.failures == []


@pytest.mark.parametrize("role", ["server", "agent"])
@pytest.mark.parametrize(
    ("state", "systemd"), [("active", 219), ("active", 252), ("inactive", 219)]
)
def test_a_persons_restarts_and_stops_are_no_deaths(pair_of, role, state, systemd):
    pair = pair_of(Habits(41, systemd=systemd), role=role)
    pair.live(60)
    for _ in range(3):
        pair.first.by_hand(state)
        pair.live(70)
    assert (pair.moves, len(pair.failures)) == ([], 0 if state == "active" else 3)


def test_the_slow_stop_of_a_persons_restart_is_no_hang(pair_of):
    pair = pair_of(Habits(41))
    pair.live(60)
    pair.first.unit.state = "deactivating"
    assert pair.first.call("monitor") == 0


def test_a_start_that_has_waited_for_the_database_isnt_timed(pair_of):
    pair = pair_of(Habits(190))
    pair.first.heals("unknown", is_lacking=True)
    pair.live(260)
    pair.fail_over()
    assert [(each.folder / "var/lib/cmha-server-start").exists() for each in pair.online] == [
        False,
        True,
    ]


def test_ends_during_pauses_are_no_deaths(pair_of):
    pair = pair_of(Habits(41, dies_after=400))
    for _ in range(3):
        pair.live(90)
        pair.advance(320)
    assert pair.failures == []


def test_a_planned_restart_begins_the_count_anew(pair_of):
    pair = pair_of(Habits(41, dies_after=100))
    for _ in range(3):
        pair.start(pair.first)
        pair.live(100)
        assert pair.first.call("stop") == 0
    assert pair.failures == []


@pytest.mark.parametrize("role", ["server", "agent"])
def test_trace_ra_writes_each_command_to_a_file_and_changes_no_answer(pair_of, role):
    host = pair_of(Habits(2), role=role).first
    assert host.call("start", OCF_RESKEY_trace_ra="1") == 0
    assert host.call("monitor", OCF_RESKEY_trace_ra="0") == 0
    (trace,) = (host.folder / "var/lib/heartbeat/trace_ra" / role).iterdir()
    assert trace.name.startswith("service.start.")
    units = {
        "server": "cloudera-scm-server",
        "agent": "cloudera-scm-supervisord cloudera-scm-agent",
    }
    assert f"systemctl start {units[role]}" in trace.read_text()
    own = host.folder / "trace"
    assert host.call("stop", OCF_RESKEY_trace_ra="true", OCF_RESKEY_trace_file=own) == 0
    assert ("systemctl stop" in own.read_text(), own.stat().st_mode & 0o777) == (True, 0o600)
