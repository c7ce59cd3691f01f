"""What the resource agent and status notice of a server of Cloudera Manager 7, whose unit systemd starts
again. The tests tell one story, in their order."""

import time

import activity
import pytest
from cms_hosts import JAVA, OCF, agents, changes, clean_up, codes, fail_over, kill, settings
from day_two import (
    SERVER,
    active_node,
    at_rest,
    it_is_good,
    orchestrated,
    peer,
    served,
    status,
    unwatched,
)
from guide import wait_for
from labs import CMS, booted_pair

pytestmark = pytest.mark.lab  # which begins from no state of the tests' own lab

# As Pacemaker calls it, with little time
MONITOR = (
    "env", "OCF_RESKEY_CRM_meta_timeout=12000", "OCF_RESKEY_CRM_meta_interval=30000",
    "/usr/lib/ocf/resource.d/cm/server", "monitor",
)  # fmt: skip


@pytest.fixture(scope="module")
def lab(ready):
    with booted_pair("server7", LAB_CM="7 restart=always killmode=process") as lab:
        orchestrated(lab)
        yield lab


def forget_hang(lab, host):
    """A MONITOR that fails records one, and two are a crash loop."""
    lab.on(host, "rm", "/run/cmha-server/life")


def wait_until_start_is_overdue(lab, host):
    """A new process that takes connections has twice the time of the last start."""
    seconds = int(lab.on(host, "cat", "/var/lib/cmha-server-start").split()[1])
    pid = f"$(systemctl show --value --property=MainPID {SERVER})"
    wait_for(lab, host, f"[ $(ps -o etimes= -p {pid}) -gt {2 * seconds + 1} ]")


def test_a_new_pair_gets_the_ocf_agent_and_a_second_run_changes_nothing(lab):
    assert agents(lab) == {OCF}
    assert changes(orchestrated(lab)) == []
    it_is_good(lab)


@pytest.mark.parametrize(
    ("setting", "fault"),
    [
        ("TLS=closed", "it redirects to port 7183, which is closed"),
        ("PAGES=broken", "its login page has the status 500"),
    ],
)
def test_a_server_that_is_broken_behind_its_first_page(lab, setting, fault):
    here = active_node(lab)
    with unwatched(lab, here), settings(lab, [here], setting):
        done = lab.run("on", here, *MONITOR, check=False)
        code, report = status(lab)
        forget_hang(lab, here)
    assert (done.returncode, fault in done.stderr) == (1, True)
    assert (code, fault in report["problems"][0]) == (2, True)


def test_a_failover_to_a_server_with_tls(lab):
    there = peer(active_node(lab))
    with settings(lab, [there], "TLS=yes", "TLS_NAME=balancer.invalid"):
        assert fail_over(lab)["to"] == there
        assert lab.code(there, *MONITOR) == 0
        it_is_good(lab)


def test_a_server_whose_port_for_the_agents_is_closed(lab):
    here = active_node(lab)
    with unwatched(lab, here):
        with settings(lab, [here], "AGENTS_PORT=closed"):
            lab.on(here, "systemctl", "restart", SERVER)
            served(lab, here)
        wait_until_start_is_overdue(lab, here)
        assert lab.code(here, *MONITOR) == 1
        assert "port 7182, for the agents, is closed" in status(lab)[1]["problems"][0]
        forget_hang(lab, here)
        lab.on(here, "systemctl", "restart", SERVER)
        served(lab, here)


def test_a_server_that_dies_after_each_start_fails_over(lab):
    here, began = active_node(lab), time.monotonic()
    # The monitor that has just been set up again would meet the first death, and Pacemaker may move for that
    at_rest(lab, here)
    with settings(lab, [here], "START_DELAY=60", "DIES_AFTER=5"):
        kill(lab, here)
        served(lab, peer(here), 180)
    at_rest(lab, here)
    failures = status(lab)[1]["failures"]
    # Pacemaker may take the standby right after the stop, and so ask for no start that could be refused
    assert {each["node"] for each in failures} == {here}
    assert "crash-loop" in codes(lab)
    assert all("in a row" in each["reason"] or "has died" in each["reason"] for each in failures)
    assert lab.code(here, "pgrep", "-f", JAVA) == 1
    assert activity.overlaps(lab.active(began)) == []
    clean_up(lab)


def test_waiting_for_a_claim_is_no_failure(lab):
    """For longer than a crash loop is borne."""
    with settings(lab, CMS, "CLAIM_AGE=100"):
        here = active_node(lab)
        with unwatched(lab, here):
            lab.on(here, "systemctl", "restart", SERVER)
            served(lab, here)
        move = fail_over(lab)
    assert (move["away"] > 70, move["overcome"]) == (True, [])
    it_is_good(lab)


def test_a_protection_that_is_off_is_a_warning(lab):
    option = "-Dcom.cloudera.server.cmf.components.scmActive.killOnError=false"
    lab.on("cms1", "sh", "-c", 'echo "$(sed "s/^192.0.2.11/127.0.1.1/" /etc/hosts)" >/etc/hosts')
    with settings(lab, ["cms2"], f'export CMF_JAVA_OPTS="-Xmx2G {option}"'):
        code, data = lab.runner("cmha.preflight")
        outlook = status(lab)[1]["outlook"]
    found = {each["code"]: each["host"] for each in data["findings"]}
    assert (code, found["own-name-is-loopback"], found["kill-on-error-off"]) == (
        0,
        "cms1",
        "cms2",
    )
    assert len([line for line in outlook if "built-in protection" in line]) == 2
