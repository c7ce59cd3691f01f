"""No move of the real resource agents is without a way back."""

import contextlib

import clocked_healers
import pytest
from clocked_pair import INTERVAL, ClockedPair, Habits

START, STOP = 190, 20
DIES_BEFORE_PAGE = 150


@pytest.fixture
def served(formula, tmp_path):
    """A pair whose first host has served for some minutes. The arguments are habits of the standby."""
    with contextlib.ExitStack() as healers:

        def make(role="server", heals=False, failure_timeout=600, **habits):
            standby = Habits(**{"start": START, "stop": STOP, **habits})
            pair = ClockedPair(formula, tmp_path, Habits(START, STOP), standby, role)
            pair.failure_timeout = failure_timeout
            if heals:
                healers.enter_context(clocked_healers.healing(pair))
            pair.live(START + 400)
            return pair

        yield make


def die_twice(pair):
    """The service serves in between."""
    pair.active.unit.kill()
    pair.live(START + 2 * INTERVAL)
    assert pair.is_served
    pair.active.unit.kill()


def seconds_until_first_host_serves(pair):
    began, times = pair.now, []
    pair.lookers.append(lambda: pair.first.unit.serves and times.append(pair.now))
    pair.live(3600, until=lambda: times)
    assert times, "the first host never serves again"
    return times[0] - began


@pytest.mark.parametrize(("heals", "failure_timeout"), [(True, 0), (False, 3600)])
@pytest.mark.parametrize(
    ("habits", "on_standby"),
    [
        pytest.param({"dies_after": DIES_BEFORE_PAGE}, 2 * DIES_BEFORE_PAGE, id="dies before page"),
        pytest.param({"dies_after": 5}, 90, id="ends at once"),
        pytest.param({"dies_after": 200}, 400 + INTERVAL, id="dies after page"),
        pytest.param({"hangs_after": 100}, 900, id="is silent"),
        pytest.param({"hangs_after": 100, "hangs_as": "closed"}, 900, id="never listens"),
    ],
)
def test_the_server_comes_back_from_a_standby_on_which_it_fails(
    served, heals, failure_timeout, habits, on_standby
):
    pair = served("server", heals, failure_timeout, **habits)
    die_twice(pair)
    assert seconds_until_first_host_serves(pair) <= INTERVAL + 2 * STOP + on_standby + START
    assert len(pair.moves) == 2


def test_an_agent_comes_back_from_a_standby_on_which_it_dies(served):
    pair = served("agent", heals=True, failure_timeout=0, dies_after=40)
    die_twice(pair)
    assert seconds_until_first_host_serves(pair) <= 2 * (INTERVAL + STOP + 40) + START
    assert len(pair.moves) == 2


@pytest.mark.parametrize("role", ["server", "agent"])
def test_a_standby_that_lacks_a_mount_hands_the_service_back_at_once(served, role):
    pair = served(role)
    pair.second.lose_mount()
    die_twice(pair)
    assert seconds_until_first_host_serves(pair) <= INTERVAL + STOP + START
    assert "isn't mounted" in pair.failures[-1].said


def test_starts_that_fail_on_both_hosts_lift_each_others_ban_only_once(served):
    pair = served()
    die_twice(pair)
    pair.live(60, until=lambda: pair.active is None)
    for host in pair.hosts:
        host.lose_mount()
    pair.live(300, until=lambda: len(pair.failures) > 6)
    assert [each.host.name for each in pair.failures if each.action == "start"] == ["a", "b", "a"]


@pytest.mark.parametrize("seconds_without_database", [300, 1200])
def test_the_server_comes_back_after_healing_has_moved_it_to_a_host_where_it_never_listens(
    served, seconds_without_database
):
    pair = served(heals=True, hangs_after=100, hangs_as="closed")
    pair.first.habits.has_database, back_at = False, pair.now + seconds_without_database
    pair.lookers.append(lambda: setattr(pair.first.habits, "has_database", pair.now >= back_at))
    waits = max(seconds_without_database, 90 + STOP + 900) + 2 * INTERVAL
    assert seconds_until_first_host_serves(pair) <= waits + STOP + START


def stop_and_start_by_hand(pair, seconds):
    """On the standby, while Pacemaker's start still waits for the first page."""
    for host in pair.hosts:
        host.install_guard()
    stop_at = pair.now + 300
    pair.lookers.append(lambda: pair.now == stop_at and pair.second.systemctl("stop"))
    pair.live(300 + seconds)
    assert (pair.active, pair.second.unit.state) == (pair.second, "inactive")
    pair.second.systemctl("start")


@pytest.mark.parametrize("stopped_for", [60, 1800])
def test_a_start_by_hand_on_a_standby_that_never_listens_gets_no_more_time_than_pacemakers(
    served, stopped_for
):
    pair = served(hangs_after=100, hangs_as="closed")
    die_twice(pair)
    stop_and_start_by_hand(pair, stopped_for)
    assert 900 < seconds_until_first_host_serves(pair) <= 900 + 2 * INTERVAL + STOP + START


@pytest.mark.parametrize(
    ("start", "stopped_for", "is_alone"),
    [
        pytest.param(800, 60, False, id="within 15 minutes"),
        pytest.param(1500, 3600, False, id="long after the move"),
        pytest.param(1500, 60, True, id="the old host is down"),
    ],
)
def test_a_slow_start_by_hand_on_the_standby_is_not_ended(served, start, stopped_for, is_alone):
    pair = served(start=start)
    die_twice(pair)
    stop_and_start_by_hand(pair, stopped_for)
    if is_alone:
        pair.crash(pair.first)
    failures = pair.failures
    pair.live(start + 2 * INTERVAL)
    assert (pair.second.unit.serves, pair.failures) == (True, failures)


def test_a_slow_standby_keeps_the_server(served):
    pair = served(start=800)
    die_twice(pair)
    pair.live(1000)
    assert (pair.active, pair.is_served, len(pair.moves)) == (pair.second, True, 1)


@pytest.mark.parametrize("why", ["it is offline", "it is unfit", "its ban can't be lifted"])
def test_the_server_stays_where_the_old_host_cannot_take_it_back(served, why):
    pair = served(failure_timeout=3600, dies_after=DIES_BEFORE_PAGE)
    die_twice(pair)
    pair.live(60, until=lambda: pair.active is None)
    if why == "it is offline":
        pair.crash(pair.first)
    elif why == "it is unfit":
        pair.second.heals("unfit")
    else:
        pair.clean_up = lambda _host: 1
    pair.live(4 * DIES_BEFORE_PAGE)
    assert (pair.active, len(pair.second.runs)) == (pair.second, 1)


@pytest.fixture
def returned(served):
    """The server has come back from its standby, which somebody has mended since."""
    pair = served(dies_after=DIES_BEFORE_PAGE)
    die_twice(pair)
    seconds_until_first_host_serves(pair)
    pair.second.habits.dies_after = 0
    pair.live(1900)
    return pair


def test_deaths_send_the_server_to_that_standby_again_only_after_a_drill(returned):
    die_twice(returned)
    assert seconds_until_first_host_serves(returned) == START
    for _ in range(2):
        returned.fail_over()
    die_twice(returned)
    returned.live(300)
    assert (returned.active, returned.is_served) == (returned.second, True)


def test_a_crash_sends_the_server_to_that_standby_again(returned):
    returned.crash(returned.first)
    returned.live(START)
    assert (returned.active, returned.is_served) == (returned.second, True)


@pytest.mark.parametrize("life", [100, START + 40])
def test_a_standby_that_has_served_gets_the_server_again_if_it_is_the_better_host(served, life):
    pair = served(dies_after=START + 200)
    die_twice(pair)
    seconds_until_first_host_serves(pair)
    pair.first.habits.dies_after, pair.second.habits.dies_after = life, 0
    pair.live(1800)
    assert (pair.active, pair.is_served) == (pair.second, True)


def test_a_standby_that_has_served_is_passed_over_for_an_hour_only(served):
    pair = served(dies_after=START + 40)
    die_twice(pair)
    seconds_until_first_host_serves(pair)
    pair.second.habits.dies_after = 0
    for expected in (pair.first, pair.second):
        pair.live(1800)
        die_twice(pair)
        pair.live(300)
        assert (pair.active, pair.is_served) == (expected, True)


@pytest.mark.parametrize(("role", "life"), [("server", DIES_BEFORE_PAGE), ("agent", 40)])
def test_the_service_comes_back_where_pacemaker_itself_has_taken_the_standby(served, role, life):
    """A stopped service has no stickiness, so Pacemaker may, if it plans anew between stop and start."""
    pair = served(role, failure_timeout=0, dies_after=life)
    pair.first.habits.restart = "no"
    pair.first.unit.kill()
    assert [pair.first.call(each) for each in ("monitor", "stop")] == [7, 0]
    pair.start(pair.second)
    assert seconds_until_first_host_serves(pair) <= 2 * life + INTERVAL + STOP + START


@pytest.mark.parametrize("role", ["server", "agent"])
@pytest.mark.parametrize("failure_timeout", [0, 86400])
def test_a_host_whose_ban_nothing_would_lift_restarts_in_place(served, role, failure_timeout):
    pair = served(role, failure_timeout=failure_timeout)
    pair.second.lose_mount()
    die_twice(pair)
    assert (seconds_until_first_host_serves(pair), pair.failures) == (START, [])


def test_a_persons_move_comes_back_without_healing_and_failure_timeout(served):
    pair = served(failure_timeout=0, dies_after=DIES_BEFORE_PAGE)
    pair.fail_over()
    assert seconds_until_first_host_serves(pair) == START


def set_database(pair, is_there, needed_at=5):
    for host in pair.hosts:
        host.habits.has_database, host.habits.needs_database_at = is_there, needed_at


@pytest.mark.parametrize("needed_at", [5, 100])
def test_neither_host_keeps_a_ban_when_the_database_is_back(served, needed_at):
    pair = served(failure_timeout=3600)
    set_database(pair, False, needed_at)
    pair.first.unit.kill()
    pair.live(800)
    set_database(pair, True)
    assert seconds_until_first_host_serves(pair) <= START
    pair.live(2 * INTERVAL)
    assert (len(pair.moves), len(pair.usable)) == (2, 2)


@pytest.mark.parametrize("failure_timeout", [0, 600])
def test_a_planned_start_without_the_database_never_bans_both_hosts(served, failure_timeout):
    pair = served(failure_timeout=failure_timeout)
    set_database(pair, False)
    assert pair.first.call("stop") == 0
    pair.start(pair.first)
    pair.live(200)
    set_database(pair, True)
    pair.live(START)
    assert pair.is_served


@pytest.mark.parametrize("systemd", [219, 252])
def test_a_persons_stops_during_a_start_are_no_deaths(formula, tmp_path, systemd):
    pair = ClockedPair(formula, tmp_path, Habits(START, systemd=systemd), Habits(START))
    pair.lookers.append(lambda: pair.now in (60, 120) and pair.first.by_hand("inactive"))
    pair.start(pair.first)
    assert (pair.failures, pair.first.unit.serves, len(pair.first.runs)) == ([], True, 3)
