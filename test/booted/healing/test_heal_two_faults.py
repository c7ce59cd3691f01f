"""One fault has lain in wait, and another strikes, on a whole site with fencing. Nobody types."""

from contextlib import ExitStack, contextmanager

import healing
import live_faults as faults
import pytest
from cmhalab import waiting
from day_two import SERVER, at_rest, moved, peer, status
from guide import wait_for
from healing import begin, holding_still, is_started_on, stays
from labs import CMS
from live_faults import Fault, during
from mgmt_hosts import ROLE, ROLES, processes
from recovering import dead_bmcs, device_has_failed
from whole_site import is_served

pytestmark = pytest.mark.lab

DRIVER = "/usr/share/java/postgresql-connector-java.jar"
HELD = "/run/held"


@pytest.fixture(scope="module")
def lab(ready):
    with healing.site("heal") as lab:
        yield lab
        lab.run("activity.py")


@contextmanager
def long_dead_bmc(lab, host):
    """Pacemaker has given the host's fence device up. The next `begin` has it tried again."""
    with dead_bmcs(lab, host):
        wait_for(lab, peer(host), device_has_failed(host, "start"), 240)
        at_rest(lab, peer(host), 120)
        yield


def held_at(unit, step):
    """The unit makes the file HELD at this step, and goes on when that is gone."""
    folder = f"/run/systemd/system/{unit}.service.d"
    waits = f'{step}=+/bin/sh -c "touch {HELD}; while [ -e {HELD} ]; do sleep 0.2; done"'
    write = f"printf '%s\\n' '[Service]' TimeoutSec=240 '{waits}' >{folder}/held.conf"
    return Fault(
        f"mkdir -p {folder}; {write}; systemctl daemon-reload",
        f"rm {folder}/held.conf; systemctl daemon-reload; rm -f {HELD}",
    )


def starts_of_the_server(lab):
    """By host, how many Pacemaker has begun. One that fails may leave no heartbeat."""
    begun = f"Requesting local execution of start operation for {SERVER} "
    return {host: lab.on(host, "journalctl", "-u", "pacemaker").count(begun) for host in CMS}


def test_the_roles_stay_on_a_host_whose_mount_hangs_and_whose_bmc_is_dead(lab):
    here, _ = begin(lab, "mgmt")
    roles = processes(lab, here, ROLE)
    assert len(roles) == ROLES
    with holding_still(lab, "mgmt"), long_dead_bmc(lab, here):
        survival = status(lab, "mgmt")[1]["survival"][here]
        assert (survival["takes_over"], "fence" in str(survival["why"])) == (None, True)
        with during(lab, faults.hanging(faults.STORE), here):
            stays(lab, "mgmt", here, "can't be fenced")
    assert processes(lab, here, ROLE) == roles


def test_the_roles_leave_a_host_whose_mount_hangs_though_the_standbys_bmc_is_dead(lab):
    here, there = begin(lab, "mgmt")
    with long_dead_bmc(lab, there), during(lab, faults.hanging(faults.STORE), here):
        is_started_on(lab, "mgmt", there, 180)
    assert (len(processes(lab, there, ROLE)), processes(lab, here, ROLE)) == (ROLES, [])


def test_a_server_that_serves_moves_only_when_the_standby_has_its_jdbc_driver_again(lab):
    here, there = begin(lab, "cms")
    with ExitStack() as until_the_end:
        with moved(lab, there, DRIVER), holding_still(lab, "cms"):
            assert "jdbc-driver-missing" in [each["code"] for each in status(lab)[1]["findings"]]
            until_the_end.enter_context(
                during(lab, faults.unmounted(faults.SERVERS_DIRECTORY), here)
            )
            stays(lab, "cms", here, "JDBC driver")
            assert is_served(lab, "cms")
        is_started_on(lab, "cms", there, 180)


def test_a_move_ends_on_the_standby_though_cmha_heal_restarts_there_meanwhile(lab):
    """The worst moment: the server stops after the old cmha-heal has ended, and before the new one starts."""
    here, there = begin(lab, "cms")
    before = starts_of_the_server(lab)
    with during(lab, held_at(SERVER, "ExecStop"), here), during(lab, faults.NO_DATABASE, here):
        wait_for(lab, here, f"[ -e {HELD} ]")
        with during(lab, held_at("cmha-heal", "ExecStartPre"), there):
            lab.on(there, "systemctl", "restart", "--no-block", "cmha-heal")
            wait_for(lab, there, f"[ -e {HELD} ]")
            lab.on(here, "rm", HELD)
            waiting.wait_until(
                lambda: starts_of_the_server(lab) != before,
                120,
                lambda: "Pacemaker has started the server nowhere",
            )
            assert starts_of_the_server(lab)[here] == before[here]
        is_started_on(lab, "cms", there)
        healing.looks_for(lab, there)
        assert starts_of_the_server(lab) == {here: before[here], there: before[there] + 1}
