"""
The table of what README and the three rules of docs/start-guard.md promise. Each test is a row.

Each begins from README's site: its pillar as it stands, and Cloudera's default paths. It treats both pairs at
once, as the loss of a rack does. No command of cmha's brings a fault about, since those have checks of their
own. Processes and data decide.
"""

import time

import activity
import healing
import live_faults
import planned_work
import pytest
import whole_site
from cmhalab.settings import FORMULA
from cms_hosts import JAVA
from day_two import SERVER, acted, active_node, peer, status
from guide import wait_for
from labs import HOSTS, own, own_name
from mgmt_hosts import AGENT_PROCESS, ROLE, processes
from starts_by_hand import GUARD, is_refused, service_of, show, wait_for_reason
from stops_by_hand import wait_for_monitor

README, RULES = "README.md", "docs/start-guard.md"
PAIRS = healing.PAIRS
PAIR_OF = {host: pair for pair, hosts in PAIRS.items() for host in hosts}
# Of each pair, a directory that the service can't do without
DIRECTORIES = {"cms": live_faults.SERVERS_DIRECTORY, "mgmt": live_faults.STORE}
PROCESSES = {"cms": JAVA, "mgmt": AGENT_PROCESS}
PROPERTIES = f"/etc/{SERVER}/db.properties"
PATIENCE = 600  # seconds; the longest wait is self-healing's, for one pair after the other

QUOTES = []


def promise(page, words):
    QUOTES.append((page, words))
    return pytest.mark.lab


class Site:
    """``active`` and ``standbys`` have a host of each pair, as the row begins."""

    def __init__(self, lab):
        self.lab, self.began = lab, time.monotonic()
        self.active = [active_node(lab, pair) for pair in PAIRS]
        self.standbys = [peer(host) for host in self.active]

    def run(self, hosts, script):
        """``$service`` and ``$directory`` are those of the host's pair."""
        for host in hosts:
            names = f"service={service_of(host)} directory={DIRECTORIES[PAIR_OF[host]]}"
            self.lab.on(host, "sh", "-ec", f"{names}; {script}")

    def order(self, command, hosts):
        for host in hosts:
            self.lab.run(command, host)

    def boot(self, hosts):
        self.order("boot", hosts)
        for host in hosts:
            wait_for(self.lab, host, "systemctl is-system-running | grep -qE 'running|degraded'")

    def recover(self):
        assert acted(self.lab, "recover")[0] == 0

    def correct_standbys(self, script, hosts=None):
        """As the manual says. The crashed hosts are still off, so ``recover`` can't end well."""
        self.run(hosts or self.standbys, script)
        acted(self.lab, "recover")
        self.assert_served_by(self.standbys)

    def list_codes(self):
        return [{each["code"] for each in status(self.lab, pair)[1]["findings"]} for pair in PAIRS]

    def wait_for_starts(self, hosts):
        """Until Pacemaker's start has ended on these hosts, well or not."""
        for host in hosts:
            start = f"lrm_resource[@id='{service_of(host)}']/lrm_rsc_op[@operation='start']"
            ended = f"//node_state[@uname='{host}']//{start}[@call-id!='-1']"
            wait_for(
                self.lab, host, f'cibadmin --query --xpath "{ended}" >/dev/null 2>&1', PATIENCE
            )

    def assert_served_by(self, hosts):
        """Clients get the login page, and the data that the roles had at the beginning."""
        for host in hosts:
            wait_for(self.lab, host, f"pgrep -f '{PROCESSES[PAIR_OF[host]]}' >/dev/null", PATIENCE)
            whole_site.wait_until_served(self.lab, PAIR_OF[host], PATIENCE)
        assert [active_node(self.lab, PAIR_OF[host]) for host in hosts] == hosts

    def assert_nothing_has_started(self, hosts, since=None):
        """By the heartbeats; and by systemd, since a process may end before its first one."""
        since = since or self.began
        assert [each for each in self.lab.active(since) if each.host in hosts] == []
        starts = [int(show(self.lab, host, "ExecMainStartTimestampMonotonic")) for host in hosts]
        assert [host for host, it in zip(hosts, starts) if it / 1e6 > since] == []

    def assert_refusals_after_a_crash(self, hosts):
        """README also promises that status says so beforehand."""
        before = {host: status(self.lab, PAIR_OF[host])[1] for host in hosts}
        self.order("crash", self.active)
        self.wait_for_starts(self.standbys)
        self.assert_nothing_has_started(hosts)
        for host, report in before.items():
            assert report["health"] == "poor"
            assert f"the start guard refuses a start on {host}" in " ".join(report["problems"])

    def kill(self, hosts):
        """As the kernel does without memory, once the resource agent has seen the service serve."""
        for host in hosts:
            healing.wait_until_seen_serving(self.lab, host, service_of(host).rpartition("-")[2])
        killed = self.list_runs(hosts)
        for host in hosts:
            self.lab.on(host, "pkill", "-KILL", "-f", PROCESSES[PAIR_OF[host]])
        return killed

    def list_runs(self, hosts):
        return {host: show(self.lab, host, "InvocationID") for host in hosts}

    def wait_for_restarts(self, runs):
        for host, run in runs.items():
            now = f"$(systemctl show --value --property=InvocationID {service_of(host)})"
            is_active = f"systemctl is-active --quiet {service_of(host)}"
            wait_for(self.lab, host, f'{is_active} && [ "{now}" != {run} ]', PATIENCE)


@pytest.fixture(scope="module")
def lab(ready):
    with own(own_name("readme"), LAB_CM="7", LAB_THIRD="yes") as lab:
        yield lab


@pytest.fixture
def site(lab):
    """No row may run anything of a pair on both of its hosts at once."""
    lab.put_back("readme")
    whole_site.wait_until_whole(lab)
    yield Site(lab)
    by_pair = [each._replace(service=PAIR_OF[each.host]) for each in lab.active(0)]
    assert activity.overlaps(by_pair) == []


def test_the_manual_makes_each_of_these_promises():
    pages = {page: " ".join((FORMULA / page).read_text().split()) for page in (README, RULES)}
    assert [words for page, words in QUOTES if words not in pages[page]] == []


# --- after a crash ---------------------------------------------------------------------------------


@promise(README, "The clusters fail over without the Salt master")
def test_the_standbys_take_over_without_salt(site):
    site.lab.on("master", "systemctl", "stop", "salt-master")
    site.run(HOSTS, "systemctl stop salt-minion")
    site.order("crash", site.active)
    site.assert_served_by(site.standbys)


@promise(README, "It adds fencing, so that no service runs twice")
def test_the_standbys_take_over_from_hosts_that_are_cut_off(site):
    site.order("cut", site.active)
    site.wait_for_starts(site.standbys)
    site.order("heal", site.active)
    site.assert_served_by(site.standbys)


@promise(README, "they never start a stopped cluster and never restart a running one")
@promise(README, "If both hosts lose power, the service stays down until you run `cmha.recover`")
def test_a_highstate_restarts_nothing_and_after_a_power_failure_starts_nothing(site):
    def list_processes():
        cluster = [site.lab.on(host, "pidof", "corosync", "pacemakerd") for host in HOSTS]
        return cluster, site.list_runs(site.active)

    before = list_processes()
    site.lab.salt(HOSTS, "state.apply")
    assert list_processes() == before

    site.order("crash", HOSTS)
    crashed = time.monotonic()
    site.boot(HOSTS)
    site.lab.salt(HOSTS, "state.apply")
    assert [host for host in HOSTS if site.lab.code(host, "pidof", "corosync") == 0] == []
    site.assert_nothing_has_started(HOSTS, crashed)
    site.recover()
    whole_site.wait_until_whole(site.lab)


@promise(README, "pairs also restart a server that dies or hangs, move one that keeps failing")
def test_a_service_that_dies_is_restarted_and_moves_at_its_second_death(site):
    site.wait_for_restarts(site.kill(site.active))
    site.assert_served_by(site.active)
    site.assert_nothing_has_started(site.standbys)
    site.kill(site.active)
    site.assert_served_by(site.standbys)


@promise(README, "restart a server that dies or hangs")
def test_a_service_that_hangs_is_restarted(site):
    for host in site.active:  # a start that hangs gets more time
        healing.wait_until_seen_serving(site.lab, host, service_of(host).rpartition("-")[2])
        healing.finds(site.lab, host, "whole")
    runs = site.list_runs(site.active)
    site.run(site.active, "systemctl kill --signal=STOP $service")
    site.wait_for_restarts(runs)
    site.assert_served_by(site.active)
    site.assert_nothing_has_started(site.standbys)


@promise(README, "fail over when only the active host has lost the database or a mount")
def test_a_service_leaves_a_host_that_has_lost_its_database_or_its_store(site):
    for host, fault in zip(site.active, (live_faults.NO_DATABASE, live_faults.READ_ONLY_STORE)):
        site.run([host], fault.make)
    site.assert_served_by(site.standbys)


# --- 1. A person's stop stands until a person ends it ----------------------------------------------


@promise(README, "on both hosts until you start it, also after a crash")
@promise(RULES, "until a person ends it")
def test_a_stop_by_hand_outlasts_a_crash_of_its_host(site):
    site.run(site.active, "systemctl stop $service")
    site.order("crash", site.active)
    crashed = time.monotonic()
    site.wait_for_starts(site.standbys)
    site.boot(site.active)
    for host in site.active:
        assert acted(site.lab, "rejoin", host)[0] == 0
    for host in site.standbys:
        wait_for_monitor(site.lab, host)
    site.assert_nothing_has_started(HOSTS, crashed)
    assert all("service-stopped-by-hand" in codes for codes in site.list_codes())

    for host in site.active:  # Pacemaker chooses the host
        site.lab.on(host, "systemctl", "start", service_of(host), check=False)
    whole_site.wait_until_whole(site.lab)
    assert site.lab.faults() == []


@promise(RULES, "After `pause stop=True`, only `resume` starts the service")
def test_the_stop_of_a_pause_outlasts_a_crash_of_the_holder(site):
    planned_work.pause(site.lab)
    site.order("crash", site.active)
    crashed = time.monotonic()
    for host in site.standbys:
        wait_for(site.lab, host, "! corosync-quorumtool -s | grep -q '^Nodes: *2'")
    site.boot(site.active)
    assert [host for host in HOSTS if not is_refused(site.lab, host)] == []
    site.assert_nothing_has_started(HOSTS, crashed)


# --- 2. Nothing starts by itself on other software or other data -----------------------------------

UNMOUNT = 'sed -i "\\, $directory ,d" /etc/fstab; umount $directory'


@promise(README, "none starts by itself with another version")
def test_a_standby_with_another_version_does_not_take_over(site):
    planned_work.install(site.lab, "7.13.1", site.standbys)
    site.run(site.standbys, "systemctl disable $service")
    site.assert_refusals_after_a_crash(site.standbys)
    for host in site.standbys:
        wait_for_reason(site.lab, host, f"is 7.13.1 on {host}")
    site.correct_standbys("dpkg --install /root/7.4.4.deb")


@promise(README, "none starts by itself with another version, another database")
@pytest.mark.parametrize("line", ["name=scm.copy", "host=192.0.2.3"])
def test_a_standby_with_another_database_does_not_take_over(site, line):
    """The Management Service's agent has no database, so its standby takes over."""
    server, _ = site.standbys
    site.run([server], f"cp -a {PROPERTIES} /root; echo com.cloudera.cmf.db.{line} >>{PROPERTIES}")
    site.assert_refusals_after_a_crash([server])
    site.correct_standbys(f"cp -a /root/db.properties {PROPERTIES}", [server])


@promise(README, "another database or a missing mount")
def test_a_standby_with_a_missing_mount_does_not_take_over(site):
    site.run(site.standbys, f"cp /etc/fstab /root; {UNMOUNT}")
    site.assert_refusals_after_a_crash(site.standbys)
    site.run(site.standbys, 'test -z "$(ls -A $directory)"')
    site.correct_standbys("cp /root/fstab /etc")


@promise(RULES, "a directory that isn't mounted, or that is another file system's")
def test_a_standby_with_an_old_export_does_not_take_over(site):
    to_old_export = 'sed -i "\\, $directory ,s,/exports/,/old-exports/," /etc/fstab'
    site.run(site.standbys, f"umount $directory; {to_old_export}; mount $directory")
    site.assert_refusals_after_a_crash(site.standbys)
    site.run(site.standbys, 'test -z "$(ls -A $directory)"')


@promise(RULES, "which of those directories have data on a local disk | a start on the other host")
def test_a_service_with_local_data_waits_for_its_host(site):
    planned_work.pause(site.lab)
    site.run(HOSTS, UNMOUNT)
    site.run(site.active, "cp -a /mnt/cm-shared/exports/${directory##*/}/. $directory")
    assert acted(site.lab, "resume", "site=lab", "force=True")[0] == 0
    site.assert_served_by(site.active)
    for host in site.active:
        wait_for_monitor(site.lab, host)
    site.assert_refusals_after_a_crash(site.standbys)
    site.boot(site.active)
    site.recover()
    site.assert_served_by(site.active)


@promise(RULES, "Highstate adds what the record of a running service lacks")
def test_a_highstate_completes_a_record_that_status_finds_incomplete(site):
    """As after a sync from 202701-4, whose guard completes no record, and renews none with what it lacks."""
    runs = site.list_runs(site.active)
    record = "crm_attribute --type crm_config --set-name cmha-record --name cmha-served"
    site.run(
        site.active, f"sed -i -E '/^ +(complete-record|renew-record|note-served)[)]/d' {GUARD}"
    )
    site.run(site.active, f"{record} --update 'version=1 cloudera=7.4.4'")
    assert site.list_codes() == [{"record-incomplete"}] * 2
    site.lab.state(site.active, "cmha")
    assert (site.lab.faults(), site.list_runs(site.active)) == ([], runs)
    site.run(site.standbys, UNMOUNT)
    site.assert_refusals_after_a_crash(site.standbys)


# --- 3. Only the host that holds the service starts it ---------------------------------------------


@promise(README, "a person, a playbook or a package asks for it: no second service starts")
def test_a_playbook_restarts_the_service_on_both_hosts(site):
    runs, roles = site.list_runs(site.active), processes(site.lab, site.active[1], ROLE)
    for host in site.active:
        hosts = PAIRS[PAIR_OF[host]]
        answers = site.lab.salt(hosts, "service.restart", service_of(host), check=False)
        assert [each for each in hosts if answers[each] is True] == [host]
        wait_for_reason(site.lab, peer(host), f"refuses.*{host}")
        wait_for_reason(site.lab, peer(host), f"salt-run cmha.failover {PAIR_OF[host]}")
    site.wait_for_restarts(runs)
    site.assert_served_by(site.active)
    site.assert_nothing_has_started(site.standbys)
    assert (processes(site.lab, site.active[1], ROLE), site.lab.faults()) == (roles, [])
    assert [status(site.lab, pair)[1].get("warnings") for pair in PAIRS] == [None, None]
    refused = [healing.last_entry(site.lab, pair, "refusal")["node"] for pair in PAIRS]
    assert refused == site.standbys


@promise(RULES, "a host that can't tell doesn't")
def test_a_crashed_host_starts_nothing_at_boot_for_a_person_or_for_a_package(site):
    site.run(site.active, "systemctl enable $service")
    site.order("crash", site.active)
    crashed = time.monotonic()
    site.boot(site.active)
    assert [host for host in site.active if not is_refused(site.lab, host, "restart")] == []
    site.assert_served_by(site.standbys)
    planned_work.install(site.lab, "7.4.4", site.active, restarts=True)
    for host in site.active:
        wait_for_reason(site.lab, host, "skips")
    site.lab.state(site.active, "cmha")
    site.recover()
    site.assert_nothing_has_started(site.active, crashed)
    assert site.lab.faults() == []
