"""Both pairs go from Cloudera Manager 5 to 7, by the commands of docs/operations.md. The tests tell one
story, in their order."""

import time

import pytest
from cmhalab.settings import FORMULA
from day_two import AGENT, SERVER, active_node, orchestrated, served
from labs import CMS, HOSTS, MGMT
from mgmt_hosts import enabled_units, move_and_check, processes, wait_for_roles

pytestmark = pytest.mark.lab(begins="converged")

TITLE = "Upgrade Cloudera Manager"


def recipe():
    section = (FORMULA / "docs/operations.md").read_text().split(f"# {TITLE}\n")[1]
    return section.split("```\n")[1].splitlines()


def server_agent(lab):
    return lab.salt(["cms1"], "crm.agent", SERVER)["cms1"]


@pytest.fixture(scope="module")
def upgraded(lab):
    """Each life of the server and of the agent, from the server's first start until the standbys are back."""
    assert server_agent(lab) == f"lsb:{SERVER}"
    started = lives = None
    for line in recipe():
        if line.startswith("# back up"):
            assert [processes(lab, host) for host in HOSTS] == [[]] * len(HOSTS)
            lab.run("install-cm", "7", *HOSTS)
            started = time.monotonic()
        elif line.startswith("# from release 5: set resource: ocf:cm:server"):
            pillar = lab.on("master", "cat", "/srv/pillar/cmha.sls")
            name = "cluster_name: cmf"
            lab.write_pillar(pillar.replace(name, f"{name}\n      resource: ocf:cm:server"))
        elif line.startswith("# wait"):
            served(lab, "cms1")
        else:
            assert not line.startswith("#")
            if "cmha.failover" in line and lives is None:
                lives = [life for life in lab.active(started) if life.service in (SERVER, AGENT)]
            lab.on("master", "sh", "-c", line)
    return lives


def test_the_new_server_and_the_new_agent_start_once(upgraded):
    """The first start upgrades the database."""
    assert [(life.service, life.host) for life in upgraded] == [(AGENT, "mgmt1"), (SERVER, "cms1")]


def test_both_pairs_are_good_and_need_nothing(lab, upgraded):
    assert server_agent(lab) == "ocf:cm:server"
    assert lab.faults() == []
    assert orchestrated(lab).changed == {}
    assert [enabled_units(lab, host) for host in HOSTS] == [[]] * len(HOSTS)


def test_the_roles_move_and_never_ran_twice(lab, upgraded):
    wait_for_roles(lab, active_node(lab, "mgmt"))
    move_and_check(lab)
    lab.run("activity.py")


def test_hand_written_scripts_keep_no_unit_on_at_boot(lab, upgraded):
    lab.run("install-cm", "7", "script=yes", *HOSTS)
    for hosts, service in ((CMS, SERVER), (MGMT, AGENT)):
        for host in hosts:
            lab.on(host, "env", "SYSTEMCTL_SKIP_SYSV=1", "systemctl", "enable", service)
            assert lab.code(host, "systemctl", "disable", service) != 0
    orchestrated(lab)
    assert [enabled_units(lab, host) for host in HOSTS] == [[]] * len(HOSTS)
    assert lab.faults() == []


def test_the_same_list_without_its_lines_for_release_5(lab, upgraded):
    for pair, hosts in (("cms", CMS), ("mgmt", MGMT)):
        assert lab.runner("cmha.failover", pair, f"to={hosts[0]}")[0] == 0
    for line in recipe():
        if line.startswith("# back up"):
            assert [processes(lab, host) for host in HOSTS] == [[]] * len(HOSTS)
            lab.run("install-cm", "7", *HOSTS)
        elif line.startswith("# wait"):
            served(lab, "cms1")
        elif "# from release 5" not in line:
            lab.on("master", "sh", "-c", line)
    assert lab.faults() == []
