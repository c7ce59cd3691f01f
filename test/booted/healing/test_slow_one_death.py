"""A server that takes minutes to start dies once, long after Pacemaker has started it."""

import time

import pytest
import slow_server
from cms_hosts import fail_over, kill
from day_two import SERVER, acted, active_node, it_is_good, status
from guide import wait_for
from slow_server import START

pytestmark = pytest.mark.lab


@pytest.fixture(scope="module")
def lab(ready):
    with slow_server.pair("death") as lab:
        yield lab


def wait_for_age(lab, host, seconds):
    pid = f"$(systemctl show --value --property=MainPID {SERVER})"
    wait_for(lab, host, f"[ $(ps -o etimes= -p {pid}) -ge {seconds} ]", seconds + 60)


def test_recover_waits_for_the_start_after_a_death(lab):
    here = fail_over(lab)["to"]
    wait_for_age(lab, here, 610)
    began = time.monotonic()
    kill(lab, here)
    wait_for(lab, here, f"systemctl show --property=NRestarts {SERVER} | grep -qx NRestarts=1")
    wait_for_age(lab, here, 60)
    report, screen = status(lab)[1], lab.shown("cmha.status")[0]
    print(screen)
    assert ("ago, and is starting" in screen, "cmha.recover" in screen) == (True, False)
    seconds = report["hosts"][here]["start_seconds"]
    assert seconds >= START
    assert f"its last start took {seconds} s" in report["problems"][0]

    assert acted(lab, "recover")[0] == 0
    assert (active_node(lab), len(slow_server.lives_on(lab, here, began))) == (here, 1)
    it_is_good(lab)
    (death,) = (each for each in slow_server.history(lab, {here: 2}) if each["kind"] == "death")
    print(lab.shown("cmha.status")[0], lab.shown("cmha.history")[0])
    assert (death["node"], death["away_seconds"] >= START - 1) == (here, True)
