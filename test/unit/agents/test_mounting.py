"""What a resource agent mounts before a start, and what the library mounts. ``mount`` is played."""

import fcntl
import os
import time
from pathlib import Path

import pytest
from server_host import ServerHost

from _cmha.cloudera import mounting
from _cmha.cloudera.disks import Disks
from _cmha.cloudera.host_files import HostFiles
from _cmha.host.actions import heal_mounter

# Notes its point, and adds it to the kernel's tables as each reader has them
MOUNT = """#!/bin/sh
echo "$1" >>{0}/asked
[ ! -e {0}/refuses ] || {{ echo 'mount.nfs: No route to host' >&2; exit 32; }}
[ ! -e {0}/hangs ] || {{ echo $$ >{0}/hangs; exec sleep 600; }}
[ ! -e {0}/forks ] || exit 0
echo "nas:/a $1 nfs rw 0 0" >>{0}/mounts
echo "2 1 0:9 / $1 rw - nfs nas:/a rw" >>{0}/mountinfo
"""

# cmha mounts only what is SHARED. It warns of a DISK, and sets off no automount of one.
SHARED, DISK, UNKNOWN = "shared", "disk", "unknown"
KINDS = {
    "nas:/a {0} nfs": SHARED,
    "nas:/a {0} auto": SHARED,
    "fs-0a1b {0} efs": SHARED,
    "fs-0a1b:/ {0} efs": SHARED,
    "//nas/a {0} cifs": SHARED,
    "nas:volume {0} glusterfs": SHARED,
    "none {0} fuse.ceph": SHARED,
    "beegfs_nodev {0} beegfs": SHARED,
    "/dev/mapper/lun {0} gfs2": SHARED,
    "UUID=0a1b {0} ocfs2": SHARED,
    "/dev/mapper/lun {0} ext4": DISK,
    "UUID=0a1b {0} xfs": DISK,
    "LABEL=a:/b {0} auto": DISK,
    "/dev/disk/by-path/ip-192.0.2.1:3260-lun-0 {0} auto": DISK,
    "pool/server {0} zfs": DISK,
    "/dev/sdb {0} fuse.ext4": DISK,
    "bucket {0} fuse.s3fs": UNKNOWN,
    "backend/a {0} wekafs": UNKNOWN,
}


class Host:
    def __init__(self, by, formula, folder, monkeypatch):
        self.by, self.folder = by, folder
        self.agent, self.directory = ServerHost(formula, folder), f"{folder}/shared/server"
        Path(self.directory).mkdir(parents=True)
        for name in ("run", "nas/a/data", "local/data", "empty", "srv/data"):
            (folder / name).mkdir(parents=True, exist_ok=True)
        (folder / "link").symlink_to(folder / "nas")
        (folder / "mounts").write_text("/dev/sda / ext4 rw 0 0\n")
        (folder / "mountinfo").write_text("1 1 0:1 / / rw - ext4 /dev/sda rw\n")
        self.agent._write_program("bin/mount", MOUNT.format(folder))
        settings = (
            f"FSTAB={folder}/fstab MOUNTS={folder}/mounts DIRECTORIES={self.directory}"
            f" MOUNT_SECONDS=1 MOUNT_LOCK={folder}/run/mount\nhas_systemd() {{ false; }}\n"
        )
        text, last = self.agent.script.read_text(), "case $__OCF_ACTION in"
        self.agent.script.write_text(text.replace(last, settings + last))
        tables = {"/etc/fstab": "fstab", "/proc/self/mountinfo": "mountinfo"}
        monkeypatch.setattr(HostFiles, "text", lambda _, path: (folder / tables[path]).read_text())
        monkeypatch.setattr(mounting, "SECONDS", 1)
        monkeypatch.setattr(mounting, "_LOCK", f"{folder}/run/mount")
        monkeypatch.setattr(mounting, "_SYSTEMD", f"{folder}/none")
        monkeypatch.setenv("PATH", f"{folder}/bin:{os.environ['PATH']}")

    def mount(self, fstab):
        """Returns why that has failed."""
        (self.folder / "fstab").write_text(fstab.format(self.directory, self.folder))
        if self.by == "library":
            return mounting.mount_all(HostFiles(), [self.directory])
        done = self.agent.run("start")
        return done.stderr if done.returncode else None

    @property
    def asked(self):
        asked = self.folder / "asked"
        said = asked.read_text() if asked.exists() else ""
        return said.replace(str(self.folder), "").split()


@pytest.fixture(params=["agent", "library"])
def host(request, formula, tmp_path, monkeypatch):
    host = Host(request.param, formula, tmp_path, monkeypatch)
    yield host
    host.agent.clean()


@pytest.mark.parametrize(
    ("fstab", "asked"),
    [
        ("nas:/a {0} nfs nofail 0 0\nnas:/b {1}/other nfs rw", ["/shared/server"]),
        ("nas:/a {0} nfs rw\nnas:/b {1}/shared nfs rw", ["/shared", "/shared/server"]),
        ("{1}/nas/a {0} none bind\nnas:/b {1}/nas nfs rw", ["/nas", "/shared/server"]),
        ("{1}/link/a {0} none bind\nnas:/b {1}/nas nfs rw", ["/nas", "/shared/server"]),
        (
            "{1}/srv {0} none bind\n{1}/nas/a {1}/srv none bind\nnas:/b {1}/nas nfs rw",
            ["/nas", "/srv", "/shared/server"],
        ),
        ("{1}/local {0} none rw,bind", ["/shared/server"]),
        ("nas:/a {0} nfs rw\n/dev/sdb {0} ext4 noauto", ["/shared/server"]),
        ("{1}/local {0} ext4 bind", ["/shared/server"]),
        ("nas:/a {0} nfs noauto", []),
        ("", []),
    ],
)
def test_what_fstab_names_is_mounted_in_its_order(host, fstab, asked):
    assert (host.mount(fstab), host.asked) == (None, asked)


@pytest.mark.parametrize(
    "fstab",
    [
        "/dev/sdb {0} ext4 noauto\nnas:/a {0} nfs rw",  # mount takes the first line for a point
        "{1}/nas/disk.img {0} ext4 loop",
        "/dev/sdb {1}/shared ext4 rw\nnas:/a {0} nfs rw",
        "{1}/nas/a {0} none bind\n/dev/sdb {1}/nas ext4 rw",
    ],
)
def test_a_disks_own_file_system_is_never_mounted(host, fstab):
    why = host.mount(fstab)
    assert host.asked == []
    assert "the other host may have" in why


@pytest.mark.parametrize(("line", "kind"), KINDS.items())
def test_only_a_kind_that_two_hosts_may_share_is_mounted(host, line, kind):
    why = host.mount(f"{line} _netdev,nofail 0 0")
    if kind == SHARED:
        assert (why, host.asked) == (None, ["/shared/server"])
    else:
        assert ("the other host may have" in why, host.asked) == (True, [])


@pytest.mark.parametrize("host", ["agent"], indirect=True)
@pytest.mark.parametrize(("line", "kind"), KINDS.items())
def test_the_agent_and_status_take_the_same_kinds_for_a_disk(host, line, kind):
    notes = f'[ "$1" != -f ] || touch {host.folder}/entered'
    host.agent._write_program("bin/stat", f'#!/bin/sh\n{notes}\nexec /usr/bin/stat "$@"')
    host.mount(f"{line} noauto,x-systemd.automount")
    disk = Disks("", (host.folder / "fstab").read_text(), "").find(host.directory)
    is_avoided = not (host.folder / "entered").exists()
    assert (is_avoided, disk is not None) == (kind == DISK, kind == DISK)


@pytest.mark.parametrize("host", ["agent"], indirect=True)
@pytest.mark.parametrize("is_link", [False, True])
@pytest.mark.parametrize(("source", "is_entered"), [("/dev/sdb", False), ("nas:/a", True)])
def test_no_start_or_stop_sets_off_the_automount_of_a_disk(host, source, is_entered, is_link):
    point = "{1}/nas" if is_link else "{0}"
    if is_link:
        Path(host.directory).rmdir()
        Path(host.directory).symlink_to("../nas/a")
    notes = f'[ "$1" != -f ] || touch {host.folder}/entered'
    host.agent._write_program("bin/stat", f'#!/bin/sh\n{notes}\nexec /usr/bin/stat "$@"')
    why = host.mount(f"{source} {point} auto noauto,x-systemd.automount")
    assert host.agent.run("stop").returncode == 0
    assert ((host.folder / "entered").exists(), why is None) == (is_entered, is_entered)


@pytest.mark.parametrize("host", ["library"], indirect=True)
def test_healing_logs_each_mount_and_a_lasting_refusal_once(host, capsys, monkeypatch):
    disk = f"{host.folder}/local"
    (host.folder / "fstab").write_text(f"nas:/a {host.directory} nfs rw\n/dev/sdb {disk} ext4 rw")
    monkeypatch.setattr(heal_mounter, "_PAUSE_SECONDS", 0)
    monkeypatch.setattr(mounting.Try, "is_running", False)  # the next look waits for the mount
    mounter = heal_mounter.Mounter(HostFiles())
    for _ in range(3):
        mounter.keep_trying([disk, host.directory], only_failed_at_boot=False)
    refusal, mount = capsys.readouterr().out.splitlines()
    assert refusal.startswith(f"{disk} isn't mounted: ")
    assert (mount, host.asked) == (f"mounted {host.directory}", ["/shared/server"])


def test_a_link_in_fstab_counts_for_its_target(host):
    Path(host.directory).rename(host.folder / "real")
    Path(host.directory).symlink_to(host.folder / "real")
    host.directory, link = (
        (f"{host.folder}/real", host.directory) if host.by == "library" else (host.directory,) * 2
    )
    assert (host.mount(f"nas:/a {link} nfs rw"), host.asked) == (None, ["/real"])


def test_no_bind_mount_is_made_of_a_source_that_is_left_to_a_person(host):
    why = host.mount("{1}/nas/a {0} none bind\nnas:/b {1}/nas nfs noauto")
    assert ("has noauto" in why, host.asked) == (True, [])


def test_no_bind_mount_is_made_of_an_empty_directory(host):
    assert ("is empty" in host.mount("{1}/empty {0} none bind"), host.asked) == (True, [])


def test_nothing_is_mounted_over_an_open_file(host):
    with open(f"{host.directory}/store", "w"):
        assert ("are in use" in host.mount("nas:/a {0} nfs rw"), host.asked) == (True, [])


def test_a_shell_that_stands_in_the_directory_is_no_obstacle(host, monkeypatch):
    monkeypatch.chdir(host.directory)
    assert host.mount("nas:/a {0} nfs rw") is None


@pytest.mark.parametrize(
    ("how", "said"),
    [("refuses", "No route to host"), ("hangs", "no answer within 1 s"), ("forks", "mounted")],
)
def test_a_filer_that_is_away_is_asked_once_and_leaves_no_process(host, how, said):
    (host.folder / how).touch()
    assert (said in host.mount("nas:/a {0} nfs rw"), host.asked) == (True, ["/shared/server"])
    status, end = (
        Path(f"/proc/{(host.folder / how).read_text().strip() or 0}/cmdline"),
        time.time() + 10,
    )
    while status.exists() and status.read_text():
        assert time.time() < end


def test_a_mount_that_no_signal_ends_gets_no_second_one(host):
    with open(f"{host.folder}/run/mount{host.directory.replace('/', '-')}.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        assert ("hasn't ended" in host.mount("nas:/a {0} nfs rw"), host.asked) == (True, [])


@pytest.mark.parametrize(
    ("shown", "has_failed"),
    [
        ("loaded failed 0", True),
        ("loaded inactive 0", True),  # what it depends on has failed
        ("loaded activating 0", False),
        ("loaded inactive 8310", False),
        ("not-found inactive 0", False),
    ],
)
def test_systemd_tells_a_failure_at_boot_from_a_persons_umount(
    tmp_path, monkeypatch, shown, has_failed
):
    names = ("LoadState", "ActiveState", "ActiveEnterTimestampMonotonic")
    said = "\n".join(map("=".join, zip(names, shown.split())))
    done = mounting.subprocess.CompletedProcess([], 0, said)
    monkeypatch.setattr(mounting.programs, "run", lambda *_: done)
    assert not mounting.has_failed_at_boot(HostFiles(str(tmp_path)), "/a")
    (tmp_path / "run/systemd/system").mkdir(parents=True)
    assert mounting.has_failed_at_boot(HostFiles(str(tmp_path)), "/a") == has_failed
