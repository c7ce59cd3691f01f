"""Both pairs go from Cloudera Manager 5 to 7, by the commands of docs/operations.md. The tests tell one
story, in their order."""

import time

import procedures
import pytest
from day_two import AGENT, INSTALL_VERSION, SERVER, active_node, orchestrated
from labs import CMS, HOSTS, MGMT
from mgmt_hosts import enabled_units, move_and_check, processes, wait_for_roles

pytestmark = pytest.mark.lab(begins="converged")

PAUSE, WORK, RESUME = procedures.lines("operations.md", procedures.PLANNED_WORK)
FROM_RELEASE_5 = procedures.lines("operations.md", procedures.PLANNED_WORK, 1)


def install_packages(lab, version):
    """Empty ones, for their version."""
    for host in HOSTS:
        script = INSTALL_VERSION if host in CMS else INSTALL_VERSION.replace("server", "agent")
        lab.on(host, "sh", "-ec", script, "sh", version)


def server_agent(lab):
    return lab.ask(["cms1"], "crm.agent", SERVER)["cms1"]


@pytest.fixture(scope="module")
def upgraded(lab):
    """Each life of the server and of the agent, from the installation until the site is resumed."""
    assert server_agent(lab) == f"lsb:{SERVER}"
    install_packages(lab, "5.16.2")
    started = None
    for line in (PAUSE, WORK, *FROM_RELEASE_5, RESUME):
        if line.startswith("# back up"):
            assert [processes(lab, host) for host in HOSTS] == [[]] * len(HOSTS)
            lab.run("install-cm", "7", *HOSTS)
            install_packages(lab, "7.4.4")
            started = time.monotonic()
        elif line.startswith("# set resource: ocf:cm:server"):
            pillar = lab.on("master", "cat", "/srv/pillar/cmha.sls")
            name = "cluster_name: cmf"
            lab.write_pillar(pillar.replace(name, f"{name}\n      resource: ocf:cm:server"))
        else:
            assert not line.startswith("#")
            print(line, lab.on("master", "sh", "-c", line.replace("=east", "=lab")), sep="\n")
    return [life for life in lab.active(started) if life.service in (SERVER, AGENT)]


def test_the_new_server_and_the_new_agent_start_once(upgraded):
    """The first start upgrades the database."""
    assert sorted(life.service for life in upgraded) == [AGENT, SERVER]
    assert [life.host for life in upgraded if life.service == SERVER] == ["cms1"]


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
