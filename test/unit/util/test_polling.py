"""The one way to wait."""

import pytest

from _cmha.util import polling


def test_a_wait_ends_with_the_look_that_shows_its_goal(clock):
    waited = polling.until(clock.monotonic, 60, 2, is_reached=lambda now: now > 5)
    assert (bool(waited), waited.seen, waited.obstacle) == (True, 6, None)


@pytest.mark.parametrize("seconds", [0, 60])
def test_a_wait_that_runs_out_of_time_looks_once_more_at_its_end(clock, seconds):
    waited = polling.until(clock.monotonic, seconds, is_reached=lambda _: False)
    assert (bool(waited), waited.seen, waited.obstacle) == (False, seconds, None)


def test_an_obstacle_ends_a_wait_at_once(clock):
    waited = polling.until(
        clock.monotonic,
        60,
        is_reached=lambda _: False,
        find_obstacle=lambda now: now > 3 and "gone",
    )
    assert (bool(waited), waited.seen, waited.obstacle) == (False, 3.5, "gone")


def test_a_goal_that_is_reached_counts_more_than_an_obstacle():
    assert polling.until(lambda: True, 0, find_obstacle=lambda _: "gone")


def test_a_listener_hears_what_is_awaited_but_nothing_of_an_inner_wait_without_words(clock):
    def look():
        polling.until(lambda: False, 1)
        return clock.monotonic()

    heard = []
    with polling.heard_by(heard.append):
        polling.until(look, 60, 1, is_reached=lambda now: now > 4, describe="at {:g}".format)
    assert heard == ["at 1", "at 3", None]


def test_a_streak_begins_anew_after_a_look_that_does_not_show_it(clock):
    streak, lasted = polling.Streak(), []
    for is_so in (True, True, False, True, True, True):
        lasted.append(streak.has_lasted(is_so, 2))
        clock.sleep(1)
    assert lasted == [False] * 5 + [True]
