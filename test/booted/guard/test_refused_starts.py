"""What a site does to a standby, on a whole site with fencing and self-healing. The tests tell one story, in
their order."""

import healing
import pytest
import updates
import whole_site
from cmhalab import hosts as hosts_of
from cmhalab import waiting
from day_two import AGENT, SERVER, active_node, faults, peer, rejoined
from guide import wait_for
from labs import CMS, MGMT
from mgmt_hosts import ROLE, move_and_check, processes
from starts_by_hand import is_refused, nothing_runs_on, show, wait_for_reason

pytestmark = pytest.mark.lab


@pytest.fixture(scope="module")
def lab(ready):
    with whole_site.with_fencing("guard") as lab:
        yield lab


def test_a_playbook_restarts_the_agents_of_both_hosts(lab):
    active = active_node(lab, "mgmt")
    standby, roles = peer(active), processes(lab, active, ROLE)
    with nothing_runs_on(lab, standby):
        answers = lab.salt(MGMT, "service.restart", AGENT, check=False)
        assert [host for host in MGMT if answers[host] is True] == [active]
        wait_for_reason(lab, standby, f"refuses.*{active}")
        wait_for_reason(lab, standby, "salt-run cmha.failover mgmt")
        assert faults(lab, "mgmt") == []
    assert (processes(lab, active, ROLE), processes(lab, standby)) == (roles, [])
    assert healing.last_entry(lab, "mgmt", "refusal")["node"] == standby


def test_a_refusal_is_an_event_and_many_keep_no_start_of_pacemakers_away(lab):
    standby = peer(active_node(lab, "mgmt"))
    listen = "salt-run state.event cmha/lab/mgmt/alert/refusal count=1 >/root/event"
    lab.on("master", "systemd-run", "sh", "-c", listen)

    def is_heard():  # nothing says when the listener is ready
        assert is_refused(lab, standby)
        return standby in lab.on("master", "cat", "/root/event", check=False)

    waiting.wait_until(is_heard, 180, lambda: "no event has come")
    lab.on(standby, "sh", "-c", f"for _ in $(seq 8); do ! systemctl start {AGENT} || exit; done")
    move_and_check(lab)
    entries = lab.runner("cmha.history", "pair=mgmt")[1]["entries"]
    assert "death" not in {each["kind"] for each in entries}


def test_a_playbook_restarts_the_servers_of_both_hosts(lab):
    active = active_node(lab)
    with nothing_runs_on(lab, peer(active)):
        answers = lab.salt(CMS, "service.restart", SERVER, check=False)
        assert [host for host in CMS if answers[host] is True] == [active]
        whole_site.wait_until_served(lab, "cms")
        assert (faults(lab), show(lab, peer(active), "ActiveState")) == ([], "inactive")


def test_a_fenced_host_boots_with_its_unit_enabled(lab):
    fenced = active_node(lab, "mgmt")
    boots = hosts_of.boots(lab.touched(), fenced)
    lab.on(fenced, "systemctl", "enable", AGENT, "cloudera-scm-supervisord")
    lab.run("crash", fenced)
    with nothing_runs_on(lab, fenced):
        waiting.wait_until(
            lambda: hosts_of.boots(lab.touched(), fenced) > boots, 180, lambda: "nobody was fenced"
        )
        lab.run("boot", fenced)
        wait_for(lab, fenced, "systemctl is-active --quiet multi-user.target")
        assert processes(lab, fenced) == []
        wait_for_reason(lab, fenced, "salt-run cmha.recover")
        healing.is_started_on(lab, "mgmt", peer(fenced))


def test_somebody_restarts_the_agent_of_a_host_that_is_out_of_its_cluster(lab):
    crashed = peer(active_node(lab, "mgmt"))
    with nothing_runs_on(lab, crashed):
        assert is_refused(lab, crashed, "restart")
        lab.salt([crashed], "state.apply", "cmha")
        rejoined(lab, crashed)
        assert faults(lab, "mgmt") == []
    lab.run("activity.py")


def test_a_package_that_starts_the_agent_does_not_fail_a_patch(lab):
    standby = peer(active_node(lab, "mgmt"))
    updates.offer(lab, standby, "plugin", 1, installed=True)
    updates.offer(lab, standby, "plugin", 2, script=f"systemctl restart {AGENT}")
    code, done = updates.patch(lab, "pair=mgmt", "reboot=never", "confirm=True")
    assert (code, done["mgmt"]["error"]) == (0, None)
    assert (updates.version(lab, standby, "plugin"), faults(lab, "mgmt")) == ("2", [])
    lab.run("activity.py")
