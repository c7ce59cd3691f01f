"""Cloudera Manager 7 behind HAProxy, with a login page that is slow, late once, or never comes."""

from concurrent.futures import ThreadPoolExecutor

import balancer
import pytest
from cms_hosts import fail_over, settings
from day_two import SERVER, acted, active_node, cms_alone, orchestrate, peer, pillar, status
from guide import wait_for
from labs import CMS
from recovering import server_pid, steps_of_recover

pytestmark = pytest.mark.lab(begins="converged cms", cloudera="7")

# The long monitor leaves a hung server to recover. Its patience with one request is the usual one.
SETTINGS = f"""client_address: {balancer.ADDRESS}
      timeouts: {{started: 60}}
      pacemaker:
        primitives:
          {SERVER}:
            operations: {{monitor: {{interval: 30s, timeout: 900s}}}}"""
NO_PAGE = "PAGE_DELAY=900"
SALT_WAITS_FOR_PAGE = "ss -Htnp state established dst 127.0.0.1:7180 | grep -qv curl"


@pytest.fixture(scope="module", autouse=True)
def _behind_haproxy(lab):
    balancer.install(lab)
    with pillar(lab, "cluster_name: cmf", cms_alone(SETTINGS)):
        assert orchestrate(lab).failed == []
        yield


def test_a_server_with_a_slow_page_fails_over(lab):
    here = active_node(lab)
    with settings(lab, CMS, "PAGE_DELAY=1.5"):
        move = fail_over(lab)
    assert (active_node(lab), move["clients"]["answers"]) == (peer(here), True)
    assert min(move["away"], move["clients"]["away"]) > 0


def test_a_page_of_15_seconds_is_called_slow_and_its_server_goes_on(lab):
    here = active_node(lab)
    pid = server_pid(lab, here)
    with settings(lab, [here], "PAGE_DELAY=15"):
        assert steps_of_recover(lab, "confirm=True") == (0, [])
        code, report = status(lab)
    assert (code, report["clients"]["answers"], server_pid(lab, here)) == (0, True, pid)
    assert report["service"]["slow"][here] >= 15


def test_recover_stops_no_server_for_one_late_answer(lab):
    here = active_node(lab)
    pid = server_pid(lab, here)
    lab.salt([here], "beacons.disable")  # they ask for the page too
    wait_for(lab, here, f"! {SALT_WAITS_FOR_PAGE}")
    with ThreadPoolExecutor() as pool, settings(lab, [here], NO_PAGE):
        run = pool.submit(acted, lab, "recover")
        wait_for(lab, here, SALT_WAITS_FOR_PAGE)
    lab.salt([here], "beacons.enable")
    code, _, data = run.result()
    done = data["sites"]["lab"]["cms"]
    assert (code, done["steps"], server_pid(lab, here)) == (0, [], pid)
    assert "second check" in done["notes"][0]


def test_recover_moves_a_server_whose_page_never_comes(lab):
    here = active_node(lab)
    with settings(lab, [here], NO_PAGE):
        done = steps_of_recover(lab, "confirm=True")
    assert done == (0, [f"move {SERVER} from {here} to {peer(here)}"])
