"""The agent dies at each start on the target of a failover, with the default timeouts."""

import time

import pytest
from day_two import AGENT, acted, active_node, peer
from live_faults import during, setting
from mgmt_hosts import wait_for_roles

pytestmark = pytest.mark.lab(begins="converged", cloudera="7")

# Half of timeouts:started. Pacemaker needs two monitors to see two deaths.
LONGEST_SECONDS = 300


def test_the_failover_ends_when_pacemaker_has_given_the_target_up(lab):
    here = active_node(lab, "mgmt")
    wait_for_roles(lab, here)
    began = time.monotonic()
    with during(lab, setting("agent", "FAIL_START=yes"), peer(here)):
        code, _, data = acted(lab, "failover", "mgmt")
    assert time.monotonic() - began < LONGEST_SECONDS
    assert (code, data["moves"]) == (1, [])
    assert data["error"].startswith(f"{peer(here)}: {AGENT} ")
    assert f"it runs on {here} again" in data["error"]
    assert active_node(lab, "mgmt") == here
    assert "cli-" not in lab.cib(here)
    wait_for_roles(lab, here)
