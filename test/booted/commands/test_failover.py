"""The service moves when somebody says so, and stays where it is when it may not."""

import json
import time
from concurrent.futures import ThreadPoolExecutor

import activity
import pytest
from day_two import AGENT, SERVER, active_node, at_rest, faults, orchestrate, peer, served, status
from guide import wait_for

pytestmark = pytest.mark.lab(begins="converged")


def settled(lab, host):
    """Until Pacemaker has nothing left to do, and the server answers on a host."""
    at_rest(lab, host, 120)
    served(lab, host)


def test_a_failover_is_verified_and_timed(lab):
    here = active_node(lab)
    code, data = lab.runner("cmha.failover", "cms", f"to={peer(here)}")
    assert (code, data["error"], data["cleared"]) == (0, None, [])
    (move,) = data["moves"]
    assert (move["from"], move["to"], move["seen_by"]) == (
        here,
        peer(here),
        "the page on port 7180",
    )
    # the stand-in takes 0.5 s to stop and 2 s to start
    assert 2 <= move["away"] <= 30
    assert active_node(lab) == peer(here)
    assert lab.code(peer(here), "service", SERVER, "status") == 0
    assert lab.code(here, "service", SERVER, "status") == 3
    assert "cli-" not in lab.cib("cms1")


def test_a_drill_comes_back(lab):
    began, here = time.monotonic(), active_node(lab, "mgmt")
    code, data = lab.runner("cmha.failover", "mgmt", "drill=True")
    assert (code, data["error"]) == (0, None)
    there = peer(here)
    assert [(move["from"], move["to"]) for move in data["moves"]] == [(here, there), (there, here)]
    assert active_node(lab, "mgmt") == here
    assert {spell.host for spell in lab.active(began) if spell.service == AGENT} == {here, there}
    assert activity.overlaps(lab.active(began)) == []


def test_a_failover_to_where_it_is_moves_nothing(lab):
    code, data = lab.runner("cmha.failover", "cms", f"to={active_node(lab)}")
    assert (code, data["moves"], data["error"]) == (0, [], None)


def test_a_target_that_is_not_fit_is_refused(lab):
    here = active_node(lab)
    lab.on("cms1", "crm", "node", "standby", peer(here))
    code, data = lab.runner("cmha.failover", "cms")
    lab.on("cms1", "crm", "node", "online", peer(here))
    wait_for(lab, "cms1", "crm_mon -1 | grep -q 'Online: . cms1 cms2 .'")
    refused = f"refused, {SERVER} stays on {here}: {peer(here)} is standby"
    assert (code, data["moves"], data["error"]) == (1, [], refused)


def test_a_service_that_does_not_start_on_the_target_is_told_and_a_second_try_refused(lab):
    here = active_node(lab)
    there = peer(here)
    lab.on(there, "sh", "-c", "echo FAIL_START=yes >> /etc/default/cloudera-scm-server")
    code, data = lab.runner("cmha.failover", "cms")
    assert (code, data["moves"]) == (1, [])
    assert data["error"].startswith(f"{there}: {SERVER} failed to start on {there}: ")
    wait_for(lab, here, f"crm_mon -1 | grep -q 'Started {here}'")
    assert "cli-" not in lab.cib(here)

    code, data = lab.runner("cmha.failover", "cms")
    assert (code, data["moves"]) == (1, [])
    assert data["error"].startswith(f"refused, {SERVER} stays on {here}: start failed on {there}")

    lab.on(there, "sed", "-i", "/^FAIL_START=yes/d", "/etc/default/cloudera-scm-server")
    lab.on("cms1", "crm_resource", "--cleanup", "--resource", SERVER)
    settled(lab, here)


def test_where_a_start_may_be_tried_for_ever_it_is_moved_home(lab):
    here = active_node(lab)
    there = peer(here)
    lab.on("cms1", "crm_attribute", "-n", "start-failure-is-fatal", "-v", "false")
    lab.on(there, "sh", "-c", "echo FAIL_START=yes >> /etc/default/cloudera-scm-server")
    code, data = lab.runner("cmha.failover", "cms")
    assert (code, data["moves"]) == (1, [])
    assert data["error"].endswith(f"; it runs on {here} again"), data["error"]
    assert active_node(lab) == here
    assert "cli-" not in lab.cib(here)
    lab.on(there, "sed", "-i", "/^FAIL_START=yes/d", "/etc/default/cloudera-scm-server")
    lab.on("cms1", "crm_attribute", "-n", "start-failure-is-fatal", "-D")
    lab.on("cms1", "crm_resource", "--cleanup")
    settled(lab, here)


def test_no_orchestration_starts_a_pacemaker_that_would_draw_it_away(lab):
    """Corosync runs on there, so that nothing but the start is left to do."""
    here = active_node(lab)
    there = peer(here)
    lab.on(there, "systemctl", "stop", "pacemaker")
    lab.on(here, "crm", "configure", "location", "rather", SERVER, "1000:", there)
    refused = orchestrate(lab)
    runs = lab.code(there, "pidof", "pacemakerd") == 0
    lab.on(here, "crm", "configure", "delete", "rather")
    assert (refused.code, runs) == (1, False)
    assert f"{SERVER} would move from {here} to {there} as soon as" in refused.printed
    done = orchestrate(lab)
    assert (done.code, done.failed, active_node(lab)) == (0, [], here)


def test_what_has_to_be_where_it_is_does_not_start_there(lab):
    """Another member of its group, before it."""
    here = active_node(lab)
    there = peer(here)
    beside = {"agent": "ocf:pacemaker:Dummy", "params": {"fail_start_on": there}}
    declared = {"primitives": {"beside": beside}, "groups": {"all": ["beside", SERVER]}}
    lab.salt(["cms1"], "crm.apply", json.dumps(declared))
    # the service is restarted behind the new member
    settled(lab, here)
    code, data = lab.runner("cmha.failover", "cms")
    assert (code, data["moves"]) == (1, [])
    assert "because these resources failed: beside (start on" in data["error"], data["error"]
    assert data["error"].endswith(f"; it runs on {here} again")
    assert active_node(lab) == here
    assert "cli-" not in lab.cib(here)
    lab.salt(["cms1"], "crm.apply", "{}", "absent={groups: [all], primitives: [beside]}")
    lab.on("cms1", "crm_resource", "--cleanup")
    settled(lab, here)


def test_where_it_would_not_stay_is_refused(lab):
    here = active_node(lab)
    draws = {
        "locations": {"rather": {"rsc": SERVER, "node": here, "score": 500}},
        "rsc_defaults": {"resource-stickiness": 0},
    }
    before = {"rsc_defaults": {"resource-stickiness": 100}}
    lab.salt(["cms1"], "crm.apply", json.dumps(draws))
    code, data = lab.runner("cmha.failover", "cms")
    lab.salt(["cms1"], "crm.apply", json.dumps(before), "absent={locations: [rather]}")
    assert (code, data["moves"]) == (1, [])
    assert (
        f"the service wouldn't stay on {peer(here)} after the move: Pacemaker would then start it on {here}"
        in data["error"]
    )


def test_what_pacemaker_would_not_do_is_refused_before_it_is_tried(lab):
    here = active_node(lab)
    never = {"locations": {"never": {"rsc": SERVER, "node": peer(here), "score": "-INFINITY"}}}
    lab.salt(["cms1"], "crm.apply", json.dumps(never))
    code, data = lab.runner("cmha.failover", "cms")
    lab.salt(["cms1"], "crm.apply", "{}", "absent={locations: [never]}")
    assert (code, data["moves"]) == (1, [])
    assert f"Pacemaker would not move the service to {peer(here)}" in data["error"]


SLOW = "sed -i 's/^START_DELAY=.*/START_DELAY={}/' /etc/default/cloudera-scm-server"


@pytest.mark.parametrize(
    "interrupt",
    [
        "kill -INT $(pgrep -f 'salt-run cmha.failover' | head -1)",
        "systemctl restart salt-master",
    ],
)
def test_an_interrupted_failover_leaves_no_constraint(lab, interrupt):
    here = active_node(lab)
    there = peer(here)
    lab.on(there, "sh", "-c", SLOW.format(6))
    # what is started in the background ignores SIGINT
    failover = ("env", "--default-signal=INT", "salt-run", "cmha.failover", "cms")
    with ThreadPoolExecutor() as pool:
        asked = pool.submit(lab.run, "on", "master", *failover, check=False)
        wait_for(lab, there, "cibadmin --query | grep -q cli-prefer")
        lab.on("master", "sh", "-c", interrupt)
        wait_for(lab, there, f"crm_mon -1 | grep -q 'Started {there}'")
        wait_for(lab, there, "! cibadmin --query | grep -q cli-prefer")
        said = asked.result()
    lab.on(there, "sh", "-c", SLOW.format(2))
    assert "Traceback" not in said.stdout + said.stderr
    lab.wait_for_minions()
    served(lab, there)
    assert active_node(lab) == there
    assert faults(lab) == []


def test_a_constraint_that_was_left_behind_is_shown_and_cleaned_up(lab):
    here = active_node(lab)
    lab.on("cms1", "crm_resource", "--ban", "--resource", SERVER, "--node", peer(here))
    code, report = status(lab)
    assert (code, [each["resource"] for each in report["leftovers"]]) == (1, [SERVER])
    code, data = lab.runner("cmha.failover", "cms")
    assert (code, data["error"], data["cleared"]) == (
        0,
        None,
        [f"cli-ban-{SERVER}-on-{peer(here)}"],
    )
    assert active_node(lab) == peer(here)
    assert faults(lab) == []
