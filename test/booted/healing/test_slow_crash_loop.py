"""A server that takes minutes to start, and runs out of memory soon after each start."""

import time

import pytest
import slow_server
from cms_hosts import settings
from day_two import SERVER, active_node, at_rest, peer, served, status
from slow_server import START

pytestmark = pytest.mark.lab


@pytest.fixture(scope="module")
def lab(ready):
    with slow_server.pair("loop") as lab:
        yield lab


def test_the_standby_gets_the_server_at_its_second_death(lab):
    here, began, life = active_node(lab), time.monotonic(), START + 30
    with settings(lab, [here], f"DIES_AFTER={life}"):
        lab.on(here, "systemctl", "restart", SERVER)
        served(lab, peer(here), 3 * life + START)
    at_rest(lab, here)
    whole_starts = [each for each in slow_server.lives_on(lab, here, began) if each > START]
    assert (len(whole_starts), len(slow_server.lives_on(lab, peer(here), began))) == (2, 1)

    report = status(lab)[1]
    cause = report["findings"][0]
    assert (report["health"], cause["code"], cause["host"]) == ("poor", "crash-loop", here)
    print(lab.shown("cmha.status")[0])
    entries = slow_server.history(lab, {here: 2})[-2:]
    print(lab.shown("cmha.history")[0])
    assert [each["kind"] for each in entries] == ["death", "failover"]
    assert all(f"died on {here}" in each["cause"] and each["away_seconds"] for each in entries)
