"""A monitor that meets a restart while the start guard is being asked."""

import pytest
from clocked_pair import ClockedPair, Habits


@pytest.fixture(params=["server", "agent"])
def stopped_by_hand(request, formula, tmp_path):
    host = ClockedPair(formula, tmp_path, Habits(1), Habits(1), request.param).first
    host.install_guard()
    assert (host.call("start"), host.call("monitor")) == (0, 0)
    host.by_hand("inactive")
    return host


def test_a_monitor_waits_for_the_guards_answer(stopped_by_hand):
    stopped_by_hand.unit.starts_at = stopped_by_hand.unit.now + 3
    assert stopped_by_hand.call("monitor") == 0


def test_a_service_without_a_waiting_start_is_found_stopped_at_once(stopped_by_hand):
    before = stopped_by_hand.unit.now
    assert (stopped_by_hand.call("monitor"), stopped_by_hand.unit.now) == (7, before)


def test_a_probe_waits_for_no_start_that_the_guard_may_refuse(stopped_by_hand):
    stopped_by_hand.unit.starts_at = stopped_by_hand.unit.now + 3
    assert stopped_by_hand.call("monitor", OCF_RESKEY_CRM_meta_interval=0) == 7
