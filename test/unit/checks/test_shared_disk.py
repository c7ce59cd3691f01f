"""A shared directory on a disk's own file system, which a second mount destroys: what cmha says of it."""
# ruff: noqa: F811 (the fixture is imported)

import os
from functools import partial

import pytest
from cloudera_host import AGENT_STATE, SERVER_STATE, world  # noqa: F401 (a fixture)

from _cmha.checks import standby

FSTAB, MOUNTS = "/etc/fstab", "/proc/self/mountinfo"
LUN = f"/dev/mapper/lun {SERVER_STATE} ext4 defaults 0 2\n"
BOUND = f"UUID=1 /lun xfs rw\n/lun/cm {SERVER_STATE} none bind\n"


def with_fstab(of_active, of_standby=None, path=SERVER_STATE):
    """The active host has the directory on a disk. The standby hasn't mounted it."""

    def change(active, other):
        for host, text in ((active, of_active), (other, of_standby)):
            host.unmount(path)
            host.write(FSTAB, of_active if text is None else text)
        active.add(MOUNTS, f"2 1 8:2 / {path} rw - ext4 /dev/mapper/lun rw\n")
        other.show("3")

    return change


def link_to(target):
    def change(*hosts):
        for host in hosts:
            host.remove(SERVER_STATE)
            (host.root / SERVER_STATE[1:]).symlink_to(f"../..{target}")

    return change


def warned_hosts(world, *changes, severity="warning"):
    world.status("server", changes)
    facts = world.fitness_of_new_pair()
    found = standby.find_for_preflight({**world.pair, "preflight": {}}, facts)
    of_disks = [each for each in found if each.code == "disk-in-fstab"]
    assert all(each.severity == severity for each in of_disks)
    return [each.host for each in of_disks]


@pytest.mark.parametrize(
    "line",
    [LUN, LUN.replace("ext4", "auto"), LUN.replace("defaults", "noauto,x-systemd.automount")],
)
def test_preflight_refuses_a_disk_that_both_hosts_mount_by_themselves(world, line):
    assert warned_hosts(world, with_fstab(line), severity="error") == ["a"]


def test_preflight_refuses_a_disk_behind_a_bind_mount(world):
    assert warned_hosts(world, with_fstab(BOUND), severity="error")


def test_preflight_refuses_a_disk_behind_a_link(world):
    assert warned_hosts(
        world, with_fstab("UUID=1 /lun xfs rw\n"), link_to("/lun/cm"), severity="error"
    )


WWID, OTHER_WWID = "naa.600a098038303053453f463045727a6f", "naa.600a098038303053453f463045727a70"


def plug(host, name, *links, below=(), **files):
    """A block device, as sysfs and udev show it. In the name of a file, _ stands for a slash."""
    directory = host.root / "sys/devices" / name
    directory.mkdir(parents=True)
    for file, text in files.items():
        host.write(f"/sys/devices/{name}/{file.replace('_', '/')}", f"{text}\n")
    host.write(f"/dev/{directory.name}", "")
    targets = {
        f"sys/class/block/{directory.name}": directory,
        **{f"dev/{each}": host.root / "dev" / directory.name for each in links},
        **{f"sys/devices/{name}/slaves/{it}": host.root / "sys/class/block" / it for it in below},
    }
    for path, target in targets.items():
        (host.root / path).parent.mkdir(parents=True, exist_ok=True)
        (host.root / path).symlink_to(target)


def whole(host, link, wwid=WWID, vendor="NETAPP  "):
    plug(host, "sdb", link, device_wwid=wwid, device_vendor=vendor)


def multipath(host, link):
    for path in ("sdc", "sdd"):
        plug(host, path, device_wwid=WWID, device_vendor="NETAPP  ")
    plug(host, "dm-0", link, below=["sdc", "sdd"], dm_uuid=f"mpath-3{WWID[4:]}")


def partition(host, link, number=1):
    whole(host, "whole")
    plug(host, f"sdb/sdb{number}", link, partition=number)


def partition_of_multipath(host, link):
    multipath(host, "whole")
    plug(host, "dm-1", link, below=["dm-0"], dm_uuid=f"part1-mpath-3{WWID[4:]}")


def volume(host, link, uuid="LVM-a", **disk):
    whole(host, "whole", **disk)
    plug(host, "dm-2", link, below=["sdb"], dm_uuid=uuid)


def under_two_names(on_active, on_standby):
    """Each host has mounted its disk, and both show the same files."""

    def change(active, other):
        with_fstab(LUN, LUN.replace("/dev/mapper/lun", 'UUID="1"'))(active, other)
        other.add(MOUNTS, f"2 1 8:2 / {SERVER_STATE} rw - ext4 /dev/sdb rw\n")
        other.show()
        on_active(active, "mapper/lun")
        on_standby(other, "disk/by-uuid/1")

    return change


ONE_DISK = {
    "a whole LUN": (whole, whole),
    "multipath on one host": (multipath, whole),
    "a partition": (partition_of_multipath, partition),
    "a logical volume": (volume, volume),
}
MAYBE_TWO_DISKS = {
    "a copy of a LUN": (whole, partial(whole, wwid=OTHER_WWID)),
    "two partitions": (partition, partial(partition, number=2)),
    "two logical volumes": (volume, partial(volume, uuid="LVM-b")),
    "a copy of a logical volume": (volume, partial(volume, wwid=OTHER_WWID)),
    "clones on VMware": [partial(whole, wwid=f"naa.6000c29{'1' * 25}", vendor="VMware  ")] * 2,
    "clones on Hyper-V": [partial(whole, wwid=f"naa.60022480{'1' * 24}", vendor="Msft    ")] * 2,
    "clones with LVM": [partial(volume, vendor="QEMU    ")] * 2,
    "an identifier that is only a name": [partial(whole, wwid="t10.Google PersistentDisk cm")] * 2,
    "no identifier": [lambda host, link: plug(host, "vdb", link)] * 2,
    "no such device": [lambda *_: None] * 2,
}


@pytest.mark.parametrize("case", ONE_DISK)
def test_one_lun_under_two_names_is_refused_and_makes_a_pair_poor(world, case):
    assert "a" in warned_hosts(world, under_two_names(*ONE_DISK[case]), severity="error")
    report = world.status_after("server", [])
    (found,) = report["fitness"]["b"]["findings"]
    assert (report["health"], found["code"]) == ("poor", "disk-in-fstab")
    assert ("/dev/mapper/lun" in found["text"], "UUID=" in found["text"]) == (True, True)


@pytest.mark.parametrize("case", MAYBE_TWO_DISKS)
def test_disks_that_may_be_two_only_warn(world, case):
    assert warned_hosts(world, under_two_names(*MAYBE_TWO_DISKS[case])) == ["a", "b"]


def test_preflight_warns_of_an_old_line_for_a_disk_that_pacemaker_mounts(world):
    def declare(active, _):
        active.declare("Filesystem", {"directory": SERVER_STATE})

    assert warned_hosts(world, with_fstab("", LUN), declare) == ["b"]


@pytest.mark.parametrize(
    "fstabs",
    [
        ["UUID=1 /var xfs rw\nUUID=2 /var/lib xfs rw\n"],
        [LUN.replace("defaults", "noauto")],
        [LUN.replace("ext4", "gfs2")],
        [f"tmpfs {SERVER_STATE} tmpfs rw\n"],
        [f"{BOUND}nas:/cm /lun/cm nfs rw\n"],
        [BOUND, BOUND.replace("UUID=1", "UUID=2")],
    ],
    ids=["/var of clones", "noauto", "GFS2", "tmpfs", "NFS on a local disk", "two local disks"],
)
def test_preflight_leaves_other_lines_of_fstab_alone(world, fstabs):
    assert warned_hosts(world, with_fstab(*fstabs)) == []


@pytest.mark.parametrize(
    ("fstabs", "mounted", "code"),
    [
        ([LUN], None, "directory-not-mounted"),
        ([BOUND], None, "directory-not-mounted"),
        ([LUN, ""], None, "directory-not-mounted"),
        (["", ""], None, "directory-not-mounted"),
        (["", ""], "/dev/sdb", "mount-source-mismatch"),
        ([LUN], "/dev/mapper/lun", "directory-unusable"),
    ],
)
def test_status_never_advises_to_mount_the_active_hosts_disk(world, fstabs, mounted, code):
    def mount(_, other):
        other.add(MOUNTS, f"2 1 8:2 / {SERVER_STATE} rw - ext4 {mounted} rw\n")
        if code == "directory-unusable":
            other.show()
            other.volume(SERVER_STATE, f_flag=os.ST_RDONLY)

    report = world.status("server", [with_fstab(*fstabs), *([mount] if mounted else [])])
    found = report["fitness"]["b"]["findings"]
    assert (report["health"], code in [each["code"] for each in found]) == ("poor", True)
    assert all(
        "Filesystem resource" in each["advice"] for each in found if each["severity"] == "error"
    )


@pytest.mark.parametrize(("role", "path"), [("server", SERVER_STATE), ("agent", AGENT_STATE)])
def test_status_sets_off_no_automount_of_a_disk(world, role, path):
    touches = []

    def wait_for_access(_, other):
        other.add(MOUNTS, f"3 1 0:7 / {path} rw - autofs systemd-1 rw\n")
        other.volume(path, wait=lambda: touches.append(path))

    line = f"/dev/mapper/lun {path} ext4 x-systemd.automount\n"
    report = world.status(role, [with_fstab(line, path=path), wait_for_access])
    assert (touches, world.needs["b"]["identity"]) == ([], None)
    assert [each["code"] for each in report["findings"]] == ["directory-not-mounted"]
