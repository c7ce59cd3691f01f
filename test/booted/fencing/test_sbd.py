"""Fencing by SBD with a disk that both hosts share, which cmha sets up while the pair runs; without a
watchdog, which test/booted/smoke/test_short.py has. The tests tell one story, in their order."""

import os
import re
import stat

import pytest
from cmhalab import orders
from cmhalab.fencing import without_guide
from cmhalab.shared_disk import IN_HOSTS as DISK
from cmhalab.shared_disk import SharedDisk
from day_two import (
    PAGE,
    SERVER,
    active_node,
    at_rest,
    back,
    configuration,
    faults,
    it_is_good,
    orchestrated,
    peer,
    served,
    status,
)
from guide import wait_for
from labs import CMS, booted_pair
from wording import has_facts

SITE = "/srv/pillar/cmha.sls"


@pytest.fixture(scope="module")
def lab(ready):
    with booted_pair("sbd", LAB_DISK="yes") as lab:
        yield lab


def declare(lab, fencing):
    site = without_guide(lab.on("master", "cat", SITE))
    lab.write_pillar(site.replace("site: lab", f"fencing: {{{fencing}}}\n  site: lab", 1), CMS)


def refused(lab, said, step=None):
    """The orchestration ends with a line that says this, and the pair runs on as it was."""
    done = lab.orchestrate()
    assert done.code != 0
    assert has_facts(done.printed, said)
    assert done.failed == [step] if step else not done.restarted
    assert "fence-cms1" not in lab.cib("cms1")


def plug_in(lab, host, name, loop_device=None):
    """Gives a host a file for the lab's disk, or for another loop device. No host may make one itself."""
    root = f"/proc/{orders.leader(lab.touched(), host)}/root"
    os.mknod(root + name, stat.S_IFBLK | 0o660, os.stat(loop_device or root + DISK).st_rdev)


def restart_on(lab, host):
    lab.on(host, "systemctl", "restart", "corosync")
    wait_for(lab, host, "crm_mon -1 | grep -q 'Online:.*cms1 cms2'")
    at_rest(lab, host)


def rename_slot(lab, old, new):
    lab.on("cms2", "sed", "-i", f"/^SBD_OPTS=/s/-n {old}/-n {new}/", "/etc/default/sbd")


def start_sbd_of_cms2_by_another_name(lab):
    if active_node(lab) == "cms2":
        lab.runner("cmha.failover", "cms")
    rename_slot(lab, "cms2", "cms2.example.com")
    restart_on(lab, "cms2")
    rename_slot(lab, "cms2.example.com", "cms2")


def test_a_disk_without_sbd_is_one_line(lab):
    """A device that somebody has declared, of an SBD that nobody has set up."""
    orchestrated(lab)
    site = lab.on("master", "cat", SITE)
    nodes = ", ".join(f"{host}: {{plug: {host}}}" for host in CMS)
    declare(lab, f"agent: fence_sbd, params: {{devices: {DISK}}}, nodes: {{{nodes}}}")
    said = "fence-cms1 (stonith:fence_sbd) doesn't work from cms2: "
    refused(lab, said, "lab cms: see that cms1 and cms2 can fence each other")
    lab.write_pillar(site, CMS)


def test_a_disk_that_holds_something_is_left_as_it_is(lab):
    lab.on("cms1", "sh", "-c", f"echo mine | dd of={DISK} bs=1k seek=70 conv=notrunc")
    declare(lab, f"sbd: {{SBD_DEVICE: {DISK}, SBD_WATCHDOG_DEV: /dev/null}}")
    refused(lab, f"cms1: {DISK} … data … sbd -d {DISK} create")
    assert "mine" in lab.on("cms2", "sh", "-c", f"dd if={DISK} bs=1k skip=70 count=1")
    lab.on(
        "cms1", "dd", "if=/dev/zero", f"of={DISK}", "bs=1k", "seek=70", "count=1", "conv=notrunc"
    )


def test_a_missing_watchdog_is_one_line(lab):
    site = lab.on("master", "cat", SITE)
    lab.write_pillar(site.replace("/dev/null", "/dev/watchdog"), CMS)
    refused(lab, "cms2: … /dev/watchdog … to use softdog")
    # nor does a highstate bring it: with SBD's package alone, Corosync wouldn't start after the next boot
    for states in lab.state(CMS).values():
        assert all(each["result"] for each in states.values()), states
        (said,) = [each["comment"] for each in states.values() if "SBD stays" in each["comment"]]
        assert "must first check that SBD can run on both hosts" in said
    assert not lab.on("cms1", "sh", "-c", "command -v sbd", check=False)
    lab.write_pillar(site, CMS)


def test_a_device_that_pacemaker_would_give_up_is_one_line(lab):
    """Until then the service runs on, though SBD starts with Corosync."""
    site = lab.on("master", "cat", SITE)
    lab.write_pillar(
        site.replace("fencing: {", "fencing: {params: {pcmk_reboot_timeout: 8s}, "), CMS
    )
    with lab.client() as seen:
        refused(
            lab,
            f"fence-cms1: … 10 s … msgwait of {DISK} … pcmk_reboot_timeout: 20s",
            "lab cms: see that cms1 and cms2 can fence each other",
        )
    assert (seen["asked"] > 20, seen["missed"]) == (True, [])
    assert [lab.library(host, "cmha_sbd.running") for host in CMS] == [True, True]
    lab.write_pillar(site, CMS)


def test_fencing_by_the_disk_is_turned_on(lab):
    orchestrated(lab)
    assert orchestrated(lab).changed == {}
    it_is_good(lab)
    assert status(lab)[1]["twice"] == []


def test_a_person_has_the_active_host_fenced(lab):
    victim = active_node(lab)
    code, data = lab.runner("cmha.fence", victim, "confirm=True")
    assert (code, data["error"]) == (0, None)
    assert data["done"][-1] == f"{SERVER} runs on {peer(victim)}"
    lab.run("activity.py")
    back(lab, victim)


def test_a_crashed_host_is_taken_for_dead_when_it_had_its_time(lab):
    victim = active_node(lab)
    lab.run("crash", victim)
    served(lab, peer(victim))
    assert "successful" in lab.on(peer(victim), "stonith_admin", "--history", victim)
    lab.run("activity.py")
    back(lab, victim)


def test_a_cut_network_leaves_one_server(lab):
    cut = active_node(lab)
    lab.run("cut", cut)
    fenced = f"stonith_admin --history cms2 | grep -q successful && {PAGE}"
    wait_for(lab, "cms1", fenced)
    lab.run("activity.py")
    lab.run("heal", cut)
    lab.wait_for_minions("cms1")
    back(lab, "cms2")


def test_a_setting_of_ones_own_keeps_no_host_from_its_rejoin(lab):
    lab.state(CMS)
    for host in CMS:
        lab.on(host, "sh", "-c", "echo SBD_DELAY_START=no >>/etc/default/sbd")
    victim = peer(active_node(lab))
    assert lab.runner("cmha.fence", victim, "confirm=True")[0] == 0
    back(lab, victim)


def test_no_cluster_counts_on_a_disk_that_sbd_watches_no_more(lab):
    """SBD gets another disk, and its devices fail the proof. The lab's one disk gets a second file."""
    other = "/dev/other-disk"
    for host in CMS:
        plug_in(lab, host, other)
    site = lab.on("master", "cat", SITE).replace(DISK, other)
    lab.write_pillar(
        site.replace("fencing: {", "fencing: {params: {pcmk_reboot_timeout: 8s}, "), CMS
    )
    with lab.client() as seen:
        done = lab.orchestrate()
        assert done.failed == ["lab cms: see that cms1 and cms2 can fence each other"]
        assert has_facts(done.printed, f"writes to {DISK} … watches {other}")
        assert "The cluster stays in maintenance mode" in done.printed
        assert lab.salt(["cms1"], "cmha_maintenance.status")["cms1"]["on"]
        lab.write_pillar(site, CMS)
        orchestrated(lab)
    assert seen["missed"] == []
    assert orchestrated(lab).changed == {}
    it_is_good(lab)


def test_status_says_when_a_host_has_another_name_than_its_slot(lab):
    rename_slot(lab, "cms2", "cms2.example.com")
    said = "fence-cms2: … slot cms2 … slot cms2.example.com"
    assert any(has_facts(line, said) for line in faults(lab))
    rename_slot(lab, "cms2.example.com", "cms2")
    it_is_good(lab)


def test_so_it_does_when_the_host_had_that_name_at_the_start_of_sbd(lab):
    """And what it says to do helps."""
    start_sbd_of_cms2_by_another_name(lab)
    said = "slot cms2.example.com … cmha.leave"
    assert any(has_facts(line, said) for line in faults(lab))
    assert lab.runner("cmha.leave", "cms2", "confirm=True")[0] == 0
    back(lab, "cms2")


def test_and_when_the_running_sbd_reads_another_disk_than_its_settings_name(lab):
    """They were changed by hand, and so was the device."""
    (disk,) = lab.library("cms2", "cmha_sbd.read_disks")

    def name(old, new):
        lab.on("cms2", "sed", "-i", f"s,{old},{new},", "/etc/default/sbd")
        lab.on("cms1", "crm_resource", "-r", "fence-cms2", "-p", "devices", "-v", new)
        at_rest(lab, "cms1")

    name(disk, DISK)
    said = f"fence-cms2: … writes to {DISK} … reads {disk}"
    assert any(has_facts(line, said) for line in faults(lab))
    name(DISK, disk)
    it_is_good(lab)


def test_a_pair_that_was_stopped_counts_on_no_old_disk_either(lab):
    third = "/dev/third-disk"
    for host in CMS:
        plug_in(lab, host, third)
        lab.on(host, "systemctl", "stop", "pacemaker", "corosync")
    site = re.sub(r"SBD_DEVICE: [^,]+", f"SBD_DEVICE: {third}", lab.on("master", "cat", SITE))
    lab.write_pillar(
        site.replace("fencing: {", "fencing: {params: {pcmk_reboot_timeout: 8s}, "), CMS
    )
    done = lab.orchestrate()
    assert done.failed == ["lab cms: see that cms1 and cms2 can fence each other"]
    assert "The cluster stays in maintenance mode" in done.printed
    assert lab.salt(["cms1"], "cmha_maintenance.status")["cms1"]["on"]
    lab.write_pillar(site, CMS)
    orchestrated(lab)
    it_is_good(lab)


def test_two_disks_of_one_name_are_seen(lab, tmp_path):
    """The second host has got a copy of the disk, with another id. Each host alone sees nothing wrong."""
    disk = re.search(r"SBD_DEVICE: ([^,]+)", lab.on("master", "cat", SITE))[1]
    other = SharedDisk(tmp_path / "disk")
    lab.on("cms2", "mv", disk, "/dev/the-shared-one")
    plug_in(lab, "cms2", disk, other.device)
    lab.on("cms2", "dd", "if=/dev/the-shared-one", f"of={disk}", "bs=1M", "count=1", "conv=fsync")
    lab.on("cms2", "sh", "-c", f"printf another | dd of={disk} bs=1 seek=40 conv=notrunc,fsync")
    assert any(has_facts(line, f"{disk} … same disk … SBD_DEVICE") for line in faults(lab))
    done = lab.orchestrate()
    assert done.code != 0
    assert f"{disk} isn't one disk that cms1 and cms2 share" in done.printed
    lab.on("cms2", "mv", "/dev/the-shared-one", disk)
    it_is_good(lab)


def test_a_host_with_another_name_in_the_kernel_keeps_its_slot(lab):
    if active_node(lab) == "cms2":
        lab.runner("cmha.failover", "cms")
    lab.on("cms2", "hostname", "cms2.example.com")
    restart_on(lab, "cms2")
    slot = lab.library("cms2", "cmha_sbd.slot_taken")
    lab.on("cms2", "hostname", "cms2")
    assert slot == "cms2"
    it_is_good(lab)


def test_the_second_hosts_sbd_keeps_the_pair_in_maintenance_mode_too(lab):
    """It has had another name at its start. And what the line says to do helps."""
    start_sbd_of_cms2_by_another_name(lab)
    done = lab.orchestrate()
    assert done.failed == ["lab cms: see that cms1 and cms2 can fence each other"]
    assert "in maintenance mode, run systemctl restart corosync on cms2" in done.printed
    assert lab.salt(["cms1"], "cmha_maintenance.status")["cms1"]["on"]
    restart_on(lab, "cms2")
    orchestrated(lab)
    it_is_good(lab)


def test_a_device_that_pillar_does_not_name_counts_until_it_is_stopped(lab):
    disk = re.search(r"SBD_DEVICE: ([^,]+)", lab.on("master", "cat", SITE))[1]
    device = f"by-hand stonith:fence_sbd params devices={disk} plug=nobody pcmk_host_list=cms2"
    lab.on("cms1", "crm", "configure", "primitive", *device.split())
    at_rest(lab, "cms1")
    done = lab.orchestrate()
    assert any(has_facts(line, "by-hand: … writes to the slot") for line in done.failed)
    lab.on("cms1", "crm_resource", "-r", "by-hand", "--meta", "-p", "target-role", "-v", "Stopped")
    orchestrated(lab)
    lab.on("cms1", "crm", "--force", "configure", "delete", "by-hand")


def test_a_watchdog_is_not_counted_on_beside_a_disk(lab):
    """Pillar leaves SBD alone from now on, and takes its devices away."""
    site = re.sub(r"fencing: .*\n  ", "", lab.on("master", "cat", SITE))
    watchdog = "dc-deadtime: 2s, stonith-enabled: true, stonith-watchdog-timeout: 70s}"
    absent = "absent: {primitives: [fence-cms1, fence-cms2]}"
    lab.write_pillar(site.replace("dc-deadtime: 2s}", f"{watchdog}\n    {absent}"), CMS)
    before = configuration(lab.cib("cms1"))
    done = lab.orchestrate()
    assert any(has_facts(line, "disk … stonith-watchdog-timeout: 0") for line in done.failed), (
        done.printed
    )
    assert configuration(lab.cib("cms1")) == before
