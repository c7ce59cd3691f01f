"""Commands as a new user types them, and what they print while a server takes minutes."""

from contextlib import contextmanager

import pytest
from day_two import (
    SERVER,
    active_node,
    at_rest,
    configuration,
    is_poor_until_a_drill,
    orchestrated,
    peer,
)
from labs import booted_pair

pytestmark = pytest.mark.lab

SETTINGS = f"/etc/default/{SERVER}"


@pytest.fixture(scope="module")
def lab(ready):
    with booted_pair("terminal", LAB_CM="7") as lab:
        orchestrated(lab)
        yield lab


def typed(lab, command):
    """The exit code, and what a log gets of both streams."""
    done = lab.run("on", "master", "sh", "-c", f"salt-run {command} 2>&1", check=False)
    print(f"$ salt-run {command}\n{done.stdout}")
    return done.returncode, done.stdout


@contextmanager
def behaving(lab, host, *settings):
    before = lab.on(host, "cat", SETTINGS)
    lab.write(host, SETTINGS, "\n".join([before, *settings, ""]))
    try:
        yield
    finally:
        lab.write(host, SETTINGS, f"{before}\n")


@pytest.mark.parametrize("command", ["status cms", "recover cms", "recover cms site=lab"])
def test_a_first_word_that_is_a_pair_means_that_pair(lab, command):
    code, printed = typed(lab, f"cmha.{command}")
    assert (code, "lab cms" in printed) == (0, True)


@pytest.mark.parametrize("command", ["cmha.help failover", "-d cmha.failover"])
def test_both_ways_to_help_say_that_a_failover_acts_at_once(lab, command):
    code, printed = typed(lab, command)
    assert (code, "acts at once" in printed) == (0, True)


@pytest.mark.parametrize(
    "command",
    [
        "failover cms test=True",
        "failover cms site='*' drill=True confirm=False",
        "restart cms confirm=True test=True",
    ],
)
def test_a_dry_run_says_the_outage_and_touches_nothing(lab, command):
    here = active_node(lab)

    def state():
        process = lab.on(here, "systemctl", "show", "-p", "MainPID", SERVER)
        return process, configuration(lab.cib(here))

    before = state()
    code, printed = typed(lab, f"cmha.{command}")
    assert (code, "an outage of" in printed, state()) == (0, True, before)


def test_without_a_client_address_a_move_to_a_403_goes_back(lab):
    here = active_node(lab)
    with behaving(lab, peer(here), "PAGES=forbidden"):
        code, printed = typed(lab, "cmha.failover cms")
    assert (code, "403" in printed, active_node(lab)) == (1, True, here)
    is_poor_until_a_drill(lab, peer(here))


def test_a_failover_of_six_minutes_says_what_it_waits_for_in_few_lines(lab):
    here = active_node(lab)
    there = peer(here)
    with behaving(lab, here, "STOP_DELAY=60"), behaving(lab, there, "START_DELAY=300"):
        assert typed(lab, "cmha.restart cms confirm=True")[0] == 0
        code, printed = typed(lab, "cmha.failover cms")
    assert (code, active_node(lab)) == (0, there)
    assert len(printed.splitlines()) <= 15
    assert printed.index(f"stopping on {here}") < printed.index(f"starting on {there}")
    assert "about 5 min" in typed(lab, "cmha.restart cms")[1]


def test_a_failover_waits_out_two_slow_deaths_and_the_slow_way_back(lab):
    here = active_node(lab)
    there = peer(here)
    at_rest(lab, here)
    with (
        behaving(lab, here, "START_DELAY=190"),
        behaving(lab, there, "START_DELAY=300", "DIES_AFTER=210"),
    ):
        code, printed = typed(lab, "cmha.failover cms confirm=True")
    assert (code, active_node(lab)) == (1, here)
    assert f"failed to start on {there}" in printed and f"it runs on {here} again" in printed
    assert len(printed.splitlines()) <= 15
    assert lab.code(here, "curl", "-sf", "http://127.0.0.1:7180/cmf/login") == 0
    assert "cli-" not in lab.cib(here)
