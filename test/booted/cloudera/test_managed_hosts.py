"""The Hadoop hosts follow a failover, or are named. The tests tell one story, in their order."""

import managed_hosts
import pytest
from day_two import acted, active_node, at_rest, nobody_can_read, peer, pillar, served
from labs import CMS
from played_api import counts

pytestmark = pytest.mark.lab(begins="converged cms", cloudera="7")

# It has both hosts' addresses, so that a firewall there sees who asks
NAME = "cms.example.com"
PASSWORD = "may only look"
API = f"api: {{url: 'http://{NAME}:7180', username: reader, password: {PASSWORD}}}"


@pytest.fixture(scope="module", autouse=True)
def workers(lab):
    for host in ("master", *CMS):
        lines = f"printf '%s {NAME}\\n' 192.0.2.11 192.0.2.12 >>/etc/hosts"
        lab.on(host, "sh", "-ec", f"{lines}; echo multi on >/etc/host.conf")
    with pillar(lab, "site: lab", f"site: lab\n  {API}"):
        yield managed_hosts.add(lab, ["worker1", "worker2", "worker3"], NAME)


def test_a_restart_names_the_running_command_first_and_the_hosts_last(lab):
    managed_hosts.write_table(lab, "commands", {"/clusters/Cluster 1": ["RollingRestart"]})
    assert "RollingRestart of Cluster 1" in lab.typed("cmha.failover", "cms", "test=True")[1]
    code, printed = lab.typed("cmha.restart", "cms", "confirm=True")
    assert (code, "RollingRestart" in printed.splitlines()[0]) == (0, True), printed
    assert printed.splitlines()[-1] == f"3 of 3 hosts report to {active_node(lab)}"


def test_an_orchestration_that_moves_the_server_does_the_same(lab):
    there = peer(active_node(lab))
    location = f"{{there: {{rsc: cloudera-scm-server, node: {there}, score: 100000}}}}"
    with pillar(lab, "role: server", f"role: server\n      pacemaker: {{locations: {location}}}"):
        assert "RollingRestart" in lab.typed("cmha.plan")[1]
        done = lab.orchestrate()
    lab.on(there, "cibadmin", "--delete", "--xpath", "//rsc_location[@id='there']")
    assert (done.code, "RollingRestart" in str(done.steps)) == (0, True), done.printed
    assert f"3 of 3 hosts report to {there}" in str(done.steps)


def test_a_drill_fails_for_a_host_that_names_one_server_and_one_behind_a_firewall(lab, workers):
    here = active_node(lab)
    workers[1].point_at(here)
    workers[2].keep_from(peer(here))
    code, codes, report = acted(lab, "failover", "cms", "drill=True")
    assert (code, codes) == (1, ["hosts-not-reporting"])
    assert counts(report) == [(peer(here), 3, ["worker2", "worker3"]), (here, 3, [])]
    entry = next(it for it in lab.runner("cmha.history")[1]["entries"] if it["kind"] == "drill")
    assert entry["away_seconds"] == round(sum(move["away"] for move in report["moves"]), 1)


def test_after_a_crash_recover_names_the_silent_host(lab, workers):
    here = active_node(lab)
    workers[2].admit_to(peer(here))
    managed_hosts.write_table(lab, "switches", {"forgets_heartbeats": True})
    lab.run("crash", here)
    served(lab, peer(here))
    lab.run("boot", here)
    at_rest(lab, peer(here))
    code, printed = lab.typed("cmha.recover", "confirm=True")
    assert code == 0, printed
    # the server also knows MGMT's host, which this lab lacks
    assert f"2 of 4 hosts report to {peer(here)}; missing: mgmt.example.com, worker2. " in printed
    nobody_can_read(lab, PASSWORD, CMS, "/etc")
