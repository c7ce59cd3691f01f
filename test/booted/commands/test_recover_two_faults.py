"""cmha.recover after two faults, or a fault and a person's choice, on the whole site with fencing."""

import re
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from functools import partial

import live_faults as faults
import pytest
import whole_site
from cmhalab import hosts as hosts_of
from cmhalab import waiting
from day_two import AGENT, acted, active_node, orchestrate, peer, pillar, rejoined, status
from guide import wait_for
from healing import holding_still
from labs import MGMT
from live_faults import Fault, during
from mgmt_hosts import ROLE, processes
from recovering import (
    advice,
    dead_bmcs,
    device_has_failed,
    lose_power,
    recover,
    recover_takes_no_step,
    steps_of_recover,
)
from whole_site import is_served

pytestmark = pytest.mark.lab

START_SECONDS = 25
NO_MINION = Fault("systemctl stop salt-minion", "systemctl start salt-minion")

_SUPERVISORS_FILE = "/usr/lib/cloudera-stand-in/supervisord.conf"
_READ_AGAIN = "pkill -HUP -F /run/cloudera-scm-agent/supervisor/supervisord.pid"
# The agent has the supervisor start the roles of this list, and no others
HOST_MONITOR_NOT_WANTED = Fault(
    f"sed -i.before '/^programs/s/, [^,]*HOSTMONITOR//' {_SUPERVISORS_FILE}",
    f"mv {_SUPERVISORS_FILE}.before {_SUPERVISORS_FILE}",
)


@pytest.fixture(scope="module")
def lab(ready):
    with whole_site.with_fencing("recover") as lab:
        yield lab
        lab.run("activity.py")


@contextmanager
def stopped_host_monitor(lab):
    """As after a stop in Cloudera Manager: it has ended well, and neither host's agent starts it."""
    with during(lab, HOST_MONITOR_NOT_WANTED, *MGMT):
        here = active_node(lab, "mgmt")
        before = set(processes(lab, here, ROLE))
        lab.on(here, "sh", "-c", _READ_AGAIN)
        waiting.wait_until(
            lambda: set(processes(lab, here, ROLE)) - before,
            60,
            lambda: "the supervisor hasn't started the other role again",
        )
        yield
    lab.on(active_node(lab, "mgmt"), "sh", "-c", _READ_AGAIN)
    whole_site.wait_until_served(lab, "mgmt")


def shorten_the_agents_stop(lab):
    """A stop that can't end a role fails only at its timeout, which is five minutes."""
    stop = f"pacemaker: {{primitives: {{{AGENT}: {{operations: {{stop: {{timeout: 40s}}}}}}}}}}"
    site = lab.on("master", "cat", "/srv/pillar/cmha.sls")
    lab.write_pillar(site.replace("role: agent", f"role: agent\n      {stop}"))
    done = orchestrate(lab, "mgmt")
    assert (done.code, done.failed) == (0, []), done.printed


def codes(lab, pair):
    return [each["code"] for each in status(lab, pair)[1]["findings"]]


def hosts_to_declare_off(lab):
    """For each advice of status, the hosts of its is_off=."""
    return [sorted(",".join(re.findall(r"is_off=(\S+)", line)).split(",")) for line in advice(lab)]


def test_a_role_that_somebody_has_stopped_moves_nothing(lab):
    here = active_node(lab, "mgmt")
    assert status(lab, "mgmt")[1]["service"]["roles"][here] == ["EVENTSERVER", "HOSTMONITOR"]
    impatient = f"role: agent\n      timeouts: {{started: {START_SECONDS}}}"
    with pillar(lab, "role: agent", impatient), stopped_host_monitor(lab):
        waiting.wait_until(
            lambda: "roles-missing" in codes(lab, "mgmt"),
            4 * START_SECONDS,
            lambda: "status doesn't miss the role",
        )
        (event_server,) = processes(lab, here, ROLE)
        assert "cmha.failover" in recover_takes_no_step(lab)
        assert processes(lab, here, ROLE) == [event_server]


def test_a_host_that_has_left_and_is_on_keeps_its_power_while_its_minion_is_down(lab):
    assert acted(lab, "leave", "cms2")[0] == 0
    boots = hosts_of.boots(lab.touched(), "cms2")
    with during(lab, NO_MINION, "cms2"):
        lose_power(lab, "cms1")
        shown = recover_takes_no_step(lab)
        assert hosts_of.boots(lab.touched(), "cms2") == boots
        assert [
            word for word in ("cms2", "is powered on", "salt-minion") if word not in shown
        ] == []
    lab.wait_for_minions("cms2")
    recover(lab, "confirm=True")
    assert (active_node(lab), is_served(lab, "cms")) == ("cms1", True)
    assert status(lab)[1]["nodes"] == {"cms1": "online", "cms2": "stopped"}
    assert hosts_of.boots(lab.touched(), "cms2") == boots
    rejoined(lab, "cms2")
    whole_site.wait_until_whole(lab)


def test_the_roles_come_back_after_their_stop_and_the_fencing_have_failed(lab):
    shorten_the_agents_stop(lab)
    here = active_node(lab, "mgmt")
    there, boots = peer(here), hosts_of.boots(lab.touched(), here)
    with dead_bmcs(lab, here):
        with during(lab, faults.STUCK_ROLE, here):
            lab.on(there, "crm_resource", "--move", "--resource", AGENT, "--node", there)
            wait_for(lab, there, f"crm_mon -1 | grep -q '{here}: UNCLEAN (online)'")
            wait_for(lab, there, f"crm_mon -1 | grep -q 'reboot of {here} .*failed'", 360)
            lab.on(there, "crm_resource", "--clear", "--resource", AGENT)
        assert not is_served(lab, "mgmt")
        recover(lab, "confirm=True")
        assert is_served(lab, "mgmt")
        with holding_still(lab, "cms", "mgmt"):
            assert steps_of_recover(lab, "confirm=True") == (0, [])
        # a try that is still under way would succeed with the BMC's return
        wait_for(lab, there, f"! crm_mon -1 | grep -q 'reboot of {here} .*pending'", 360)
    lab.on(there, "crm_resource", "--cleanup")
    lab.on(there, "stonith_admin", "--cleanup", "--history", here)
    whole_site.wait_until_whole(lab)
    assert hosts_of.boots(lab.touched(), here) == boots


def test_the_active_hosts_of_both_pairs_lose_power_with_their_bmcs(lab):
    """The last of this file: it leaves two hosts off."""
    dark = [active_node(lab, "cms"), active_node(lab, "mgmt")]
    with dead_bmcs(lab, *dark):
        with ThreadPoolExecutor() as pool:
            list(pool.map(partial(lab.run, "crash"), dark))
        for host in dark:
            wait_for(lab, peer(host), f"crm_mon -1 | grep -q '{host}: UNCLEAN'")
        at_once = hosts_to_declare_off(lab)
        for host in dark:  # so that there is a failure which could be cleaned up
            wait_for(lab, peer(host), device_has_failed(host, "monitor"), 300)
        later = hosts_to_declare_off(lab)
        code, steps = steps_of_recover(lab, f"is_off={','.join(dark)}", "confirm=True")
        assert (is_served(lab, "cms"), is_served(lab, "mgmt")) == (True, True)
        cleaned_up = [
            host
            for host in dark
            if lab.code(peer(host), "sh", "-c", device_has_failed(host, "monitor"))
        ]
    assert (at_once, later, code, cleaned_up) == ([dark], [dark], 0, []), steps
