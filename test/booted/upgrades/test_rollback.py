"""The way back from a failed upgrade of Cloudera Manager, by the commands of docs/operations.md. The tests
tell one story, in their order.

The stand-in refuses a newer schema, but makes none: the test changes the database at the new server's start.
"""

import procedures
import pytest
import whole_site
from day_two import INSTALL_VERSION, SERVER, acted, served, status
from guide import wait_for
from labs import CMS, HOSTS
from live_faults import during, setting
from mgmt_hosts import processes
from recovering import lose_power

pytestmark = pytest.mark.lab

OLD, NEW = "7.4.4", "7.13.1"
UPGRADE = [
    line
    for line in procedures.lines("operations.md", "Upgrade Cloudera Manager")
    if "# from release 5" not in line
]
WAY_BACK = procedures.lines("operations.md", "Go back after a failed upgrade")
BACKUP = "/var/lib/postgresql/scm.dump"


@pytest.fixture(scope="module")
def lab(ready):
    with whole_site.with_fencing("rollback") as lab:
        yield lab


@pytest.fixture(autouse=True)
def services_on_the_first_hosts(lab):
    for pair in ("cms", "mgmt"):
        assert acted(lab, "failover", pair, f"to={pair}1")[0] == 0


def follow(lab, lines, **by_hand):
    """Types commands at the master. A comment asks for a person: a function, by the comment's first word."""
    for line in lines:
        if line.startswith("# "):
            by_hand.pop(line.split()[1])(lab)
        else:
            print(line, lab.on("master", "sh", "-c", line), sep="\n")
    assert by_hand == {}


def postgres(lab, program, *words):
    command = (program, "--cluster", "15/main", "--dbname=scm", *words)
    return lab.on("master", "runuser", "-u", "postgres", "--", *command)


def install(lab, version, hosts=HOSTS):
    for host in hosts:
        script = INSTALL_VERSION if host in CMS else INSTALL_VERSION.replace("server", "agent")
        lab.on(host, "sh", "-ec", script, "sh", version)


def back_up_and_upgrade(lab):
    postgres(lab, "pg_dump", "--format=custom", f"--file={BACKUP}")
    install(lab, NEW)


def upgrade_schema(lab):
    postgres(lab, "psql", "-c", f"UPDATE cm_version SET version = '{NEW}'")


def assert_nothing_runs(lab):
    assert [lab.on(host, "pgrep", "-f", "cmf.Main", check=False) for host in CMS] == ["", ""]
    assert [processes(lab, host) for host in HOSTS] == [[]] * len(HOSTS)


def restore(lab):
    assert_nothing_runs(lab)
    postgres(lab, "pg_restore", "--clean", BACKUP)


def assert_the_old_release_serves(lab):
    assert postgres(lab, "psql", "-Atc", "SELECT version FROM cm_version") == OLD
    assert [whole_site.is_served(lab, pair) for pair in ("cms", "mgmt")] == [True, True]
    assert lab.faults() == []
    lab.run("activity.py")


def test_the_way_back_from_a_first_start_that_never_ends(lab):
    def install_with_one_host_late(lab):
        install(lab, OLD, [host for host in HOSTS if host != "cms2"])
        code, _, report = acted(lab, "resume", "cms")
        assert (code, OLD in report["error"], NEW in report["error"]) == (1, True, True)
        install(lab, OLD, ["cms2"])

    first_start = UPGRADE.index(f"salt cms1 service.start {SERVER}")
    with during(lab, setting("server", "START_DELAY=9999"), "cms1"):
        follow(lab, UPGRADE[: first_start + 1], back=back_up_and_upgrade)
        wait_for(lab, "cms1", "pgrep -f '[c]mf.Main'")
        upgrade_schema(lab)
    follow(lab, WAY_BACK, install=install_with_one_host_late, restore=restore)
    assert_the_old_release_serves(lab)


def test_the_way_back_from_a_finished_upgrade_with_a_power_failure_half_way(lab):
    def wait_for_the_page(lab):
        upgrade_schema(lab)
        served(lab, "cms1")

    def install_and_lose_power(lab):
        install(lab, OLD)
        lose_power(lab, *HOSTS)
        print(*lab.typed("cmha.recover", "confirm=True"))
        for pair in ("cms", "mgmt"):
            report = status(lab, pair)[1]
            assert "back to" in report["paused"]["reason"]
            assert lab.code(f"{pair}1", "crm_mon", "-1") == 0

    without_drills = [line for line in UPGRADE if "drill=True" not in line]
    follow(lab, without_drills, back=back_up_and_upgrade, wait=wait_for_the_page)
    assert lab.faults() == []
    follow(lab, WAY_BACK, install=install_and_lose_power, restore=restore)
    assert_the_old_release_serves(lab)
