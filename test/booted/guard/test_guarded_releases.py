"""The guard with each release of Cloudera Manager and the stand-ins' switches. The tests tell one story,
in their order."""

import pytest
from day_two import acted, active_node, at_rest, peer, served
from guide import AGENT_FILE
from labs import CMS, HOSTS, booted, own_name
from mgmt_hosts import processes, wait_for_roles
from starts_by_hand import (
    is_allowed,
    is_refused,
    nothing_runs_on,
    service_of,
    wait_for_reason,
)

pytestmark = pytest.mark.lab

# Each as an upgrade of the one before.
RELEASES = (
    "5 status=redhat",
    "5 status=ubuntu",
    "6 pulls=Wants killmode=process restart=always agent_restart=always script=yes",
    "7 killmode=mixed restart=no agent_restart=on-failure status_server=yes",
)


@pytest.fixture(scope="module")
def lab(ready):
    with booted(own_name("guarded"), "converged", LAB_CM="5 status=pidfile") as lab:
        yield lab


def wait_for_service(lab, host):
    (served if host in CMS else wait_for_roles)(lab, host)


def check_pair(lab, pair):
    """The standby refuses a person, and allows Pacemaker."""
    active = active_node(lab, pair)
    standby, service = peer(active), service_of(active)
    wait_for_service(lab, active)
    with nothing_runs_on(lab, standby):
        assert is_refused(lab, standby, "restart")
        assert lab.code(standby, "service", service, "start") != 0
        if lab.code(standby, "test", "-x", f"/etc/init.d/{service}") == 0:
            assert lab.code(standby, f"/etc/init.d/{service}", "start") != 0
        wait_for_reason(lab, standby, f"refuses.*{active}")
        assert is_allowed(lab, active, "restart")
    assert processes(lab, standby) == []
    lab.on(active, "crm_resource", "--move", "--resource", service, "--node", standby)
    wait_for_service(lab, standby)
    at_rest(lab, standby)
    lab.on(active, "crm_resource", "--clear", "--resource", service)
    assert (active_node(lab, pair), is_refused(lab, active)) == (standby, True)


def set_role(lab, role):
    for host in ("cms1", "mgmt1"):
        lab.on(host, "crm", "resource", "meta", service_of(host), "set", "target-role", role)
        at_rest(lab, host, 180)


@pytest.mark.parametrize("pair", ["cms", "mgmt"])
def test_the_init_scripts_of_the_guide(lab, pair):
    check_pair(lab, pair)


def test_in_a_pause_the_holder_alone_starts_the_agent_and_its_roles(lab):
    holder = active_node(lab, "mgmt")
    assert acted(lab, "pause", "mgmt")[0] == 0
    lab.on(holder, "systemctl", "stop", service_of(holder))
    assert is_refused(lab, peer(holder))
    lab.on(holder, AGENT_FILE, "stop")
    assert (is_refused(lab, peer(holder)), is_allowed(lab, holder)) == (True, True)
    wait_for_roles(lab, holder)
    assert acted(lab, "resume", "mgmt")[0] == 0


@pytest.fixture(scope="module")
def with_ocf_agents(lab):
    site = lab.on("master", "cat", "/srv/pillar/cmha.sls")
    lab.write_pillar(site.replace("role: server", "role: server\n      resource: ocf:cm:server"))
    assert lab.orchestrate().failed == []
    return lab


@pytest.mark.parametrize("release", RELEASES)
def test_each_release_after_its_upgrade(with_ocf_agents, release):
    lab = with_ocf_agents
    set_role(lab, "Stopped")
    lab.run("install-cm", *release.split())
    lab.salt(HOSTS, "state.apply", "cmha")
    set_role(lab, "Started")
    for pair in ("cms", "mgmt"):
        check_pair(lab, pair)
    lab.run("activity.py")


def test_an_ordinary_supervisor_is_not_guarded_once_release_6_has_gone(lab):
    found = lab.on("mgmt1", "sh", "-c", "cd /etc/systemd/system && dirname */cmha-guard.conf")
    assert found.split() == ["cloudera-scm-agent.service.d", "cloudera-scm-supervisord.service.d"]
