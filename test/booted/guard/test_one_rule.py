"""No server runs on data that nobody meant it for, on a whole site with fencing and self-healing. The tests
tell one story, in their order."""

import contextlib
import time

import healing
import planned_work
import pytest
import whole_site
from cms_hosts import JAVA, settings
from day_two import SERVER, acted, active_node, at_rest, faults, peer, served, status
from guide import wait_for
from labs import CMS
from mgmt_hosts import processes, wait_for_roles
from starts_by_hand import is_allowed, is_refused, wait_for_reason
from stops_by_hand import is_held, stop_and_listen

pytestmark = pytest.mark.lab

NEW = "7.13.1"
DONE = (0, [])


@pytest.fixture(scope="module")
def lab(ready):
    with whole_site.with_fencing("rule") as lab:
        yield lab


@pytest.fixture
def hosts(lab):
    """The active host, and the standby."""
    return healing.begin(lab, "cms")


@contextlib.contextmanager
def no_server_starts(lab):
    began = time.monotonic()
    yield
    assert planned_work.list_servers(lab, began) == []


def test_a_stop_after_failed_starts_outlasts_the_retries_and_a_reboot(lab, hosts):
    active, standby = hosts
    with settings(lab, CMS, "FAIL_START=yes"):
        lab.on(active, "/usr/lib/ocf/resource.d/cm/server", "stop")
        lab.on(active, "crm_resource", "--refresh", "--resource", SERVER)
        for host in CMS:
            healing.says(lab, host, "retries the start in", 400)
        assert "stays stopped" in stop_and_listen(lab, standby)[0]
        at_rest(lab, standby, 180)
    with no_server_starts(lab):  # the database is being restored
        lab.on(standby, "crm_resource", "--cleanup")
        at_rest(lab, standby)
        lab.run("reboot", standby)
        at_rest(lab, active)
        assert acted(lab, "rejoin", standby)[0] == 0
        assert status(lab)[1]["service"]["stopped_by_hand"]["stopped_on"] == standby
    assert is_allowed(lab, active)
    served(lab, active)
    assert not is_held(lab, active)


def test_a_pause_stops_a_server_that_pacemaker_is_starting(lab, hosts):
    active, _ = hosts
    with settings(lab, CMS, "START_DELAY=600"):
        lab.on(active, "/usr/lib/ocf/resource.d/cm/server", "stop")
        lab.on(active, "crm_resource", "--refresh", "--resource", SERVER)
        wait_for(lab, active, "crm_mon -1 | grep -q Starting")
        assert acted(lab, "pause", "cms", "stop=True", "reason=restore")[:2] == DONE
        with no_server_starts(lab):
            assert [is_refused(lab, host) for host in CMS] == [True, True]
            wait_for_reason(lab, active, "paused the pair (restore)")
            at_rest(lab, active)
    with settings(lab, CMS, "DIES_AFTER=1", "START_DELAY=20"):  # as on a restore that is half done
        assert acted(lab, "resume", "cms")[:2] == (1, ["first-start-failed"])
    with no_server_starts(lab):
        assert status(lab)[1]["paused"]
    assert acted(lab, "resume", "cms")[:2] == DONE


def test_the_management_service_starts_inside_the_pause_and_resume_ends_a_stop_by_hand(lab):
    host = active_node(lab, "mgmt")
    assert acted(lab, "pause", "mgmt", "stop=True")[0] == 0
    code, _, report = acted(lab, "resume", "mgmt")
    assert (code, any("still in the pause" in each for each in report["done"])) == (0, True)
    lab.on(host, "systemctl", "stop", "cloudera-scm-agent")
    assert is_held(lab, host)
    assert acted(lab, "resume", "mgmt")[0] == 0
    wait_for_roles(lab, host)
    assert (active_node(lab, "mgmt"), is_held(lab, host), faults(lab, "mgmt")) == (host, False, [])


def test_a_newer_standby_upgrades_only_when_asked_and_the_old_holder_starts_nothing(lab, hosts):
    holder, standby = hosts
    planned_work.install(lab, NEW, [standby])
    assert acted(lab, "pause", "cms", "stop=True")[0] == 0
    with no_server_starts(lab):
        lab.run("crash", holder)
        wait_for(lab, standby, "crm_mon -1 | grep -q UNCLEAN")
        acted(lab, "recover", "pair=cms", f"is_off={holder}")
        assert acted(lab, "resume", "cms")[:2] == (1, ["start-refused"])
    assert acted(lab, "resume", "cms", "force=True")[0] == 0
    lab.on(
        standby,
        "iptables",
        "-I",
        "INPUT",
        "-p",
        "tcp",
        "--dport",
        "7180",
        "!",
        "-i",
        "lo",
        "-j",
        "REJECT",
    )
    lab.run("boot", holder)
    wait_for(lab, holder, "systemctl is-system-running | grep -qE 'running|degraded'")
    planned_work.install(lab, NEW, [holder], restarts=True)
    assert (processes(lab, holder, JAVA), is_refused(lab, holder)) == ([], True)
    assert peer(holder) == active_node(lab)
