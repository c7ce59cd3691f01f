"""A server whose processes have ended at once on both hosts, and which then serves, acquits both."""

import pytest
from clocked_pair import INTERVAL, ClockedPair, Habits

from _cmha.cloudera import life
from _cmha.cloudera.host_files import HostFiles

START = 40


@pytest.fixture
def pair(formula, tmp_path):
    pair = ClockedPair(formula, tmp_path, Habits(START), Habits(START))
    pair.live(START + 2 * INTERVAL)
    return pair


def is_acquitted(pair):
    """By the host that serves. Status takes its word for both."""
    pair.live(2000, until=lambda: pair.is_served)
    pair.live(2 * INTERVAL)
    assert pair.is_served
    return life.load(HostFiles(str(pair.active.folder)), "server").acquitted > 0


def end_at_once(hosts, until):
    def look():
        for host in hosts:
            host.habits.dies_after = 0 if until() else 5

    look()
    hosts[0].pair.lookers.append(look)


def start_anew(pair):
    assert pair.first.call("stop") == 0
    pair.start(pair.first)


def die(pair):
    pair.first.unit.kill()


@pytest.mark.parametrize("restart", ["yes", "no"])
@pytest.mark.parametrize("seconds", [15, 100])
@pytest.mark.parametrize("beginning", [start_anew, die])
def test_a_database_that_is_repaired_after_both_hosts_have_tried_it_acquits_them(
    pair, beginning, seconds, restart
):
    def is_repaired():
        return bool(pair.second.runs) and pair.now >= pair.second.runs[0][0] + seconds

    for host in pair.hosts:
        host.habits.restart = restart
    end_at_once(pair.hosts, until=is_repaired)
    beginning(pair)
    pair.live(2000, until=is_repaired)
    assert is_acquitted(pair)


def test_a_host_on_which_alone_the_server_ends_is_not_acquitted(pair):
    end_at_once([pair.first], until=lambda: False)
    start_anew(pair)
    assert not is_acquitted(pair)


def test_an_end_in_a_later_outage_acquits_no_earlier_failure_of_the_other_host(pair):
    end_at_once([pair.first], until=lambda: False)
    start_anew(pair)
    assert not is_acquitted(pair)
    repaired_at = pair.now + 8
    end_at_once([pair.second], until=lambda: pair.now >= repaired_at)
    assert pair.second.call("stop") == 0
    pair.start(pair.second)
    assert not is_acquitted(pair)


def test_ends_on_a_host_that_lacks_its_database_acquit_nobody(pair):
    end_at_once([pair.first], until=lambda: False)
    pair.second.heals("fit", is_lacking=True)
    end_at_once([pair.second], until=lambda: len(pair.failures) >= 2)
    start_anew(pair)
    pair.start(pair.second)
    pair.second.heals("fit")
    pair.start(pair.second)
    assert not is_acquitted(pair)
