"""An upgrade of Cloudera Manager, its rollback, a restore and a move of the database, by the commands of
docs/operations.md. The tests tell one story, in their order.

The stand-in refuses a newer schema, but makes none: the test changes the database at the new server's start.
"""

import time

import pytest
import whole_site
from day_two import acted, active_node, status
from labs import HOSTS
from live_faults import during, setting
from planned_work import (
    PAUSE,
    RESUME,
    assert_the_site_serves,
    install,
    list_paused,
    list_servers,
    pause,
    typed,
)
from recovering import lose_power
from starts_by_hand import show

pytestmark = pytest.mark.lab

OLD, NEW, NEWER, NEWEST = "7.4.4", "7.13.1", "7.14.0", "7.15.0"
BACKUP = "/var/lib/postgresql/scm.dump"
BOOT_ID = "/proc/sys/kernel/random/boot_id"
STARTED_SECONDS = 45


@pytest.fixture(scope="module")
def lab(ready):
    with whole_site.with_fencing("rollback") as lab:
        yield lab


def postgres(lab, program, *words, cluster="main"):
    command = (program, "--cluster", f"15/{cluster}", "--dbname=scm", *words)
    return lab.on("master", "runuser", "-u", "postgres", "--", *command)


def back_up(lab):
    postgres(lab, "pg_dump", "--format=custom", f"--file={BACKUP}")


def restore(lab, cluster="main"):
    postgres(lab, "pg_restore", "--clean", BACKUP, cluster=cluster)


def set_schema(lab, version):
    postgres(lab, "psql", "-c", f"UPDATE cm_version SET version = '{version}'")


def test_a_restore_with_each_command_typed_twice(lab):
    began = time.monotonic()
    back_up(lab)
    postgres(lab, "psql", "-c", "INSERT INTO hosts VALUES ('a mistake')")
    pause(lab)
    pause(lab)
    restore(lab)
    typed(lab, RESUME.removesuffix(" confirm=True"))
    assert list_paused(lab) == ["cms", "mgmt"]
    assert "state cmha" not in typed(lab, RESUME)
    typed(lab, RESUME)
    assert postgres(lab, "psql", "-Atc", "SELECT count(*) FROM hosts") == "1"
    assert_the_site_serves(lab, began)


def interrupt_first_start(lab):
    """A resume with Ctrl-C, as soon as the screen shows the wait."""
    interrupted = f"""rm -f /root/screen; set -m; env --default-signal=INT {RESUME} >/root/screen 2>&1 &
        until grep -q 'wait for the first start' /root/screen || ! kill -0 $!; do sleep 0.2; done
        kill -INT -$!; wait $!; code=$?; cat /root/screen; exit $code"""
    lab.write("master", "/root/interrupted", interrupted)
    assert RESUME in typed(lab, "bash /root/interrupted", code=1)


def test_an_upgrade_on_the_second_host_with_a_long_first_start_and_a_reboot_of_the_standby(lab):
    """Left to itself, Pacemaker would start the server on cms1."""
    assert acted(lab, "failover", "cms", "to=cms2")[0] == 0
    site = lab.on("master", "cat", "/srv/pillar/cmha.sls")
    lab.write_pillar(site.replace("timeouts: {", f"timeouts: {{started: {STARTED_SECONDS}, "))
    pause(lab)
    began = time.monotonic()
    back_up(lab)
    install(lab, NEW)
    lab.run("reboot", "cms1")
    lab.wait_for_minions("cms1")
    boot = lab.on("cms1", "cat", BOOT_ID)
    with during(lab, setting("server", f"START_DELAY={4 * STARTED_SECONDS}"), "cms2"):
        interrupt_first_start(lab)
        first = show(lab, "cms2", "MainPID")
        assert (first != "0", list_paused(lab)) == (True, ["cms", "mgmt"])
        assert "systemctl stop cloudera-scm-server on cms2" in typed(lab, PAUSE, code=1)
        set_schema(lab, NEW)
        shown = typed(lab, RESUME)
    assert "wait for the first start" in shown
    assert lab.on("cms1", "cat", BOOT_ID) == boot, "the standby was fenced"
    assert (show(lab, "cms2", "MainPID"), list_servers(lab, began)) == (first, ["cms2"])
    lab.write_pillar(site)
    assert_the_site_serves(lab, began)


def test_the_rollback_of_a_finished_upgrade_with_a_power_failure_half_way(lab):
    began = time.monotonic()
    pause(lab)
    restore(lab)
    install(lab, OLD)
    lose_power(lab, *HOSTS)
    lab.wait_for_minions()
    assert "cmha.recover" in typed(lab, RESUME, code=1)
    typed(lab, "salt-run cmha.recover site=lab confirm=True", code=1)
    assert list_paused(lab) == ["cms", "mgmt"]
    typed(lab, RESUME)
    assert postgres(lab, "psql", "-Atc", "SELECT version FROM cm_version") == OLD
    assert_the_site_serves(lab, began)


def test_the_rollback_after_a_first_start_that_fails(lab):
    assert acted(lab, "failover", "cms", "to=cms1")[0] == 0
    began = time.monotonic()
    pause(lab)
    back_up(lab)
    install(lab, NEW)
    set_schema(lab, NEW)
    with during(lab, setting("server", "DIES_AFTER=4\\;START_DELAY=9999"), "cms1"):
        shown = typed(lab, RESUME, code=1)
        way_back = "\n".join(shown.splitlines()[-3:])
        assert [each in way_back for each in (PAUSE, OLD, RESUME)] == [True] * 3
        assert list_paused(lab) == ["cms", "mgmt"]
        pause(lab)
    install(lab, OLD, [host for host in HOSTS if host != "cms2"])
    shown = typed(lab, RESUME, code=1)
    assert (OLD in shown, NEW in shown) == (True, True)
    install(lab, OLD, ["cms2"])
    # the restore was forgotten
    assert "Restore the databases" in typed(lab, RESUME, code=1)
    assert list_paused(lab) == ["cms", "mgmt"]
    pause(lab)
    restore(lab)
    typed(lab, RESUME)
    assert_the_site_serves(lab, began)


def test_the_rollback_of_a_first_start_that_hangs(lab):
    holder, began = active_node(lab), time.monotonic()
    pause(lab)
    back_up(lab)
    install(lab, NEW)
    with during(lab, setting("server", "START_DELAY=9999"), holder):
        interrupt_first_start(lab)
        assert f"systemctl stop cloudera-scm-server on {holder}" in typed(lab, PAUSE, code=1)
        lab.on(holder, "systemctl", "stop", "cloudera-scm-server")
        pause(lab)
    restore(lab)
    install(lab, OLD)
    typed(lab, RESUME)
    assert_the_site_serves(lab, began)


def test_an_upgrade_on_the_first_host_with_packages_that_restart_their_units(lab):
    """The holders' packages try to start the new services while the standbys still have the old ones."""
    holders = [active_node(lab), active_node(lab, "mgmt")]
    assert holders[0] == "cms1"
    pause(lab)
    began = time.monotonic()
    back_up(lab)
    install(lab, NEW, holders, restarts=True)
    shown = typed(lab, RESUME, code=1)
    assert (OLD in shown, NEW in shown) == (True, True)
    install(lab, NEW, [host for host in HOSTS if host not in holders], restarts=True)
    assert list_servers(lab, began) == []
    set_schema(lab, NEW)
    typed(lab, RESUME)
    assert list_servers(lab, began) == ["cms1"]
    assert_the_site_serves(lab, began)


def test_a_move_of_the_database(lab):
    began = time.monotonic()
    pause(lab)
    back_up(lab)
    restore(lab, "old")
    lab.on("master", "systemctl", "stop", "postgresql@15-main")
    for host, expected in (("cms1", 1), ("cms2", 0)):
        properties = "/etc/cloudera-scm-server/db.properties"
        lab.on(host, "sed", "-i", "s/db.example.com/192.0.2.3/", properties)
        typed(lab, RESUME, code=expected)
    assert_the_site_serves(lab, began)


def test_an_upgrade_in_a_pause_that_an_earlier_release_has_begun(lab):
    """Its marks name neither a holder nor versions."""
    holder, mark = active_node(lab), "version=1&by=ann&since=2027-01-01T00:00:00Z&reason="
    pause(lab)
    began = time.monotonic()
    for host in ("cms1", "mgmt1"):
        lab.on(host, "crm_attribute", "--name", "cmha-pause", "--update", mark)
    assert status(lab)[1]["paused"]["by"] == "ann"
    install(lab, NEWER)
    assert "wait for the first start" in typed(lab, RESUME)
    assert list_servers(lab, began) == [holder]
    assert_the_site_serves(lab, began)


def test_an_upgrade_with_a_reboot_of_the_holder_on_a_pair_without_fencing(lab):
    holder = active_node(lab)
    fencing = ("crm_attribute", "--name", "stonith-enabled", "--update")
    lab.on(holder, *fencing, "false")
    pause(lab)
    began = time.monotonic()
    install(lab, NEWEST)
    lab.run("reboot", holder)
    lab.wait_for_minions(holder)
    assert "wait for the first start" in typed(lab, RESUME)
    assert list_servers(lab, began) == [holder]
    lab.on(holder, *fencing, "true")
    assert_the_site_serves(lab, began)
