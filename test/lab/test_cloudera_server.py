"""Which resource agent a pair of servers gets, and what that one and status notice. Each class boots a pair,
and its tests tell one story, in their order."""

import json
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager

import activity
import pytest
from conftest import CMS, booted_pair
from day_two import (
    SERVER,
    active_node,
    at_rest,
    cms_alone,
    it_is_good,
    orchestrated,
    peer,
    pillar,
    served,
    status,
    unwatched,
)
from guide import wait_for

pytestmark = pytest.mark.lab  # which begins from no state of the tests' own lab

LSB, OCF = f"lsb:{SERVER}", "ocf:cm:server"
SETTINGS = f"/etc/default/{SERVER}"
JAVA = "[c]om.cloudera.server.cmf.Main"
# As Pacemaker calls it, with little time
MONITOR = (
    "env", "OCF_RESKEY_CRM_meta_timeout=12000", "OCF_RESKEY_CRM_meta_interval=30000",
    "/usr/lib/ocf/resource.d/cm/server", "monitor",
)  # fmt: skip


def agents(lab):
    return set(lab.salt(CMS, "crm.agent", SERVER).values())


def codes(lab):
    return [each["code"] for each in status(lab)[1]["findings"]]


@contextmanager
def settings(lab, hosts, *lines):
    for host in hosts:
        lab.on(host, "sh", "-c", f'printf "%s\\n" "$@" >>{SETTINGS}', "sh", *lines)
    try:
        yield
    finally:
        for host in hosts:
            lab.on(
                host,
                "sh",
                "-c",
                f'kept=$(head -n -{len(lines)} {SETTINGS}); echo "$kept" >{SETTINGS}',
            )


def kill(lab, host):
    lab.on(host, "pkill", "-KILL", "-f", JAVA)


def fail_over(lab):
    code, data = lab.runner("cmha.failover", "cms")
    assert (code, data["error"]) == (0, None)
    return data["moves"][0]


def clean_up(lab):
    lab.on("cms1", "crm_resource", "--cleanup")
    at_rest(lab, "cms1")


def changes(done):
    return [each for hosts in done.changed.values() for ids in hosts.values() for each in ids]


class TestUnit:
    """Cloudera Manager 7, whose unit systemd starts again."""

    @pytest.fixture(scope="class")
    @classmethod
    def lab(cls, ready):
        with booted_pair("server7", LAB_CM="7 restart=always killmode=process") as lab:
            orchestrated(lab)
            yield lab

    def test_a_new_pair_gets_the_ocf_agent_and_a_second_run_changes_nothing(self, lab):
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
    def test_a_server_that_is_broken_behind_its_first_page(self, lab, setting, fault):
        here = active_node(lab)
        with unwatched(lab, here), settings(lab, [here], setting):
            done = lab.run("on", here, *MONITOR, check=False)
            code, report = status(lab)
        assert (done.returncode, fault in done.stderr) == (1, True)
        assert (code, fault in report["problems"][0]) == (2, True)

    def test_a_failover_to_a_server_with_tls(self, lab):
        there = peer(active_node(lab))
        with settings(lab, [there], "TLS=yes", "TLS_NAME=balancer.invalid"):
            assert fail_over(lab)["to"] == there
            assert lab.code(there, *MONITOR) == 0
            it_is_good(lab)

    def test_a_server_whose_port_for_the_agents_is_closed(self, lab):
        here = active_node(lab)
        with unwatched(lab, here):
            with settings(lab, [here], "AGENTS_PORT=closed"):
                lab.on(here, "systemctl", "restart", SERVER)
                served(lab, here)
            assert lab.code(here, *MONITOR) == 1
            assert "port 7182, for the agents, is closed" in status(lab)[1]["problems"][0]
            lab.on(here, "systemctl", "restart", SERVER)
            served(lab, here)

    def test_a_server_that_dies_after_each_start_fails_over(self, lab):
        here, began = active_node(lab), time.monotonic()
        with settings(lab, [here], "START_DELAY=60", "DIES_AFTER=5"):
            kill(lab, here)
            served(lab, peer(here), 180)
        at_rest(lab, here)
        failures = status(lab)[1]["failures"]
        assert ("start", here) in [(each["task"], each["node"]) for each in failures]
        assert all(
            "in a row" in each["reason"] or "has died" in each["reason"] for each in failures
        )
        assert lab.code(here, "pgrep", "-f", JAVA) == 1
        assert activity.overlaps(lab.active(began)) == []
        clean_up(lab)

    def test_waiting_for_a_claim_is_no_failure(self, lab):
        """For longer than a crash loop is borne."""
        with settings(lab, CMS, "CLAIM_AGE=100"):
            here = active_node(lab)
            with unwatched(lab, here):
                lab.on(here, "systemctl", "restart", SERVER)
                served(lab, here)
            move = fail_over(lab)
        assert (move["away"] > 70, move["overcome"]) == (True, [])
        it_is_good(lab)

    def test_a_protection_that_is_off_is_a_warning(self, lab):
        option = "-Dcom.cloudera.server.cmf.components.scmActive.killOnError=false"
        lab.on(
            "cms1", "sh", "-c", 'echo "$(sed "s/^192.0.2.11/127.0.1.1/" /etc/hosts)" >/etc/hosts'
        )
        with settings(lab, ["cms2"], f'export CMF_JAVA_OPTS="-Xmx2G {option}"'):
            code, data = lab.runner("cmha.preflight")
            outlook = status(lab)[1]["outlook"]
        found = {each["code"]: each["host"] for each in data["findings"]}
        assert (code, found["own-name-is-loopback"], found["kill-on-error-off"]) == (
            0,
            "cms1",
            "cms2",
        )
        assert len([line for line in outlook if "own protection" in line]) == 2


class TestScript:
    """Cloudera Manager 5 under systemd, whose init script names no pid file."""

    @pytest.fixture(scope="class")
    @classmethod
    def lab(cls, ready):
        with booted_pair("server5", LAB_CM="5 status=ubuntu") as lab:
            orchestrated(lab)
            yield lab

    def test_a_new_pair_starts_a_dead_server_again(self, lab):
        assert agents(lab) == {OCF}
        here = active_node(lab)
        kill(lab, here)
        wait_for(lab, here, f"crm_failcount --query --resource {SERVER} | grep -q value=1")
        served(lab, here)
        clean_up(lab)
        it_is_good(lab)

    def test_a_script_that_calls_a_live_server_stopped(self, lab):
        lab.run("install-cm", "5", "status=redhat", *CMS)
        here = fail_over(lab)["to"]
        assert lab.code(here, f"/etc/init.d/{SERVER}", "status") == 3
        assert lab.code(peer(here), "pgrep", "-f", JAVA) == 1
        it_is_good(lab)
        lab.run("install-cm", "5", "status=ubuntu", *CMS)

    def test_a_pair_keeps_its_agent_and_status_says_what_that_misses(self, lab):
        with pillar(lab, "cluster_name: cmf", cms_alone(f"resource: {LSB}")):
            orchestrated(lab)
        began = time.monotonic()
        assert changes(orchestrated(lab)) == []
        assert (agents(lab), len(lab.active(began))) == ({LSB}, 1)
        assert codes(lab) == ["resource-agent-blind"]

    def test_a_new_host_takes_the_agent_of_a_stopped_pair(self, lab):
        for host in CMS:
            lab.on(host, "systemctl", "stop", "pacemaker", "corosync")
        lab.run("reset", "cms2")
        orchestrated(lab)
        assert agents(lab) == {LSB}
        assert changes(orchestrated(lab)) == []

    def test_status_sees_the_dead_server_that_the_script_hides(self, lab):
        here = active_node(lab)
        kill(lab, here)
        assert lab.code(here, f"/etc/init.d/{SERVER}", "status") == 0
        assert codes(lab)[0] == "service-dead"

    def test_a_start_of_two_minutes_is_no_alert(self, lab):
        there, notes = peer(active_node(lab)), []
        with settings(lab, [there], "START_DELAY=120"), ThreadPoolExecutor() as pool:
            move = pool.submit(fail_over, lab)
            while not move.done():
                silent = json.loads(lab.on(there, "cat", "/run/cmha-watch")).get("silent")
                notes += [(time.monotonic() - silent["since"], silent["told"])] if silent else []
                time.sleep(2)
        assert move.result()["to"] == there
        # the beacon looks every 20 s, and would tell of a server that hangs after 60 s
        assert max(notes)[0] > 85
        assert not any(told for _, told in notes)
