"""A failover to a standby on which the server dies after minutes, before it has given its page."""

import time

import pytest
import slow_server
from cms_hosts import clean_up, codes, settings
from day_two import PAGE, acted, active_node, peer

pytestmark = pytest.mark.lab


@pytest.fixture(scope="module")
def lab(ready):
    with slow_server.pair("standby") as lab:
        yield lab


def test_the_start_fails_at_the_second_death_and_status_remembers(lab):
    here, began = active_node(lab), time.monotonic()
    with settings(lab, [peer(here)], "START_DELAY=300", "DIES_AFTER=210"):
        code, _, data = acted(lab, "failover", "cms")
    assert (code != 0, "2 times in a row" in data["error"]) == (True, True)
    assert lab.code(here, "sh", "-c", PAGE) == 0
    lives = slow_server.lives_on(lab, peer(here), began)
    assert len([each for each in lives if each > 100]) == 2
    assert len(slow_server.lives_on(lab, here, began)) == 1

    clean_up(lab)  # as failure-timeout does after 10 minutes
    print(lab.shown("cmha.status")[0])
    assert codes(lab) == ["crash-loop"]
