"""SBD's disks: files, which od reads; what only SBD itself can do is played."""

import stat
import struct
import subprocess
from types import SimpleNamespace

import pytest
from salt.exceptions import CommandExecutionError
from wording import has_facts

ID = "6f1c" * 8
SIZE = 2 * 1024 * 1024
# By this bit of its mode a file is a disk here
DISK = stat.S_ISVTX


def head(watchdog=5, msgwait=10):
    """As SBD writes it, see its sbd.h."""
    numbers = struct.pack(">IIIII", 512, watchdog, 2, 1, msgwait)
    return b"SBD_SBD_\x02\xff\x00\x00" + numbers + b"\x01" + bytes.fromhex(ID)


@pytest.fixture
def sbd_disk(load_file, monkeypatch):
    """The module; ``creates`` is what SBD writes on a disk."""

    def run(command):
        module.ran.append(command)
        if command[0] == "sbd":
            if module.creates:
                write(command[2], module.creates)
                return {"retcode": 0, "stdout": "", "stderr": ""}
            return {
                "retcode": 1,
                "stdout": "",
                "stderr": "Invalid device\nsbd failed; please check the logs.",
            }
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        return {"retcode": done.returncode, "stdout": done.stdout, "stderr": done.stderr}

    module = load_file("host/sbd/sbd_disk.py", salt={"cmha_bounded.run": run})
    module.creates, module.ran = head(), []
    monkeypatch.setattr(module, "stat", SimpleNamespace(S_ISBLK=lambda mode: mode & DISK))
    return module


def wanted(timeout=None, sync_timeout=None):
    return {"timeout": timeout, "sync_timeout": sync_timeout}


def write(disk, content, at=0):
    with open(disk, "r+b") as file:
        file.seek(at)
        file.write(content)


@pytest.fixture
def disk(tmp_path):
    path = tmp_path / "disk"
    path.write_bytes(bytes(SIZE))
    path.chmod(0o600 | DISK)
    return str(path)


def test_a_new_disk(sbd_disk, disk):
    assert (sbd_disk.head(disk), sbd_disk.is_empty(disk), sbd_disk.unfit(disk, wanted(15))) == (
        None,
        True,
        None,
    )


def test_what_a_prepared_disk_says(sbd_disk, disk):
    write(disk, head(15, 30))
    assert sbd_disk.head(disk) == {"watchdog": 15, "msgwait": 30, "id": ID}
    assert [sbd_disk.unfit(disk, wanted(each)) for each in (None, 15)] == [None, None]
    assert has_facts(sbd_disk.unfit(disk, wanted(5)), "15 s … SBD_WATCHDOG_TIMEOUT is 5; … create")


@pytest.mark.parametrize("at", [0, 1080, 64 * 1024, 1024 * 1024 - 1])
def test_a_disk_that_holds_something_is_left_alone(sbd_disk, disk, at):
    write(disk, b"x", at)
    assert has_facts(sbd_disk.unfit(disk, wanted()), f"{disk} … data … sbd -d {disk} create")
    with pytest.raises(CommandExecutionError, match="has data"):
        sbd_disk.create(disk, wanted())
    assert [command for command in sbd_disk.ran if command[0] == "sbd"] == []


@pytest.mark.parametrize(
    ("times", "words"),
    [
        (wanted(), []),
        (wanted(15), ["-1", "15", "-4", "30"]),
        (wanted(sync_timeout=30_000), ["-1", "35", "-4", "75"]),
        (wanted(20, 15_000), ["-1", "20", "-4", "45"]),
        (wanted(60, 30_000), ["-1", "60", "-4", "120"]),
    ],
)
def test_a_disk_is_prepared(sbd_disk, disk, times, words):
    sbd_disk.create(disk, times)
    assert ["sbd", "-d", disk, *words, "create"] in sbd_disk.ran


@pytest.mark.parametrize(
    ("watchdog", "msgwait", "told"),
    [
        (5, 10, "is 5 s … 30 s … reset both hosts"),
        (30, 120, "is 30 s … 30 s … reset both hosts"),
        (35, 74, "msgwait … 74 s"),
        (35, 75, None),
        (60, 120, None),
    ],
)
def test_beside_a_quorum_device_a_disks_times_have_to_outlast_its_vote(
    sbd_disk, disk, watchdog, msgwait, told
):
    write(disk, head(watchdog, msgwait))
    line = sbd_disk.unfit(disk, wanted(sync_timeout=30_000))
    assert has_facts(line, f"{told} … sbd -d {disk} -1 35 -4 75 create") if told else line is None
    assert sbd_disk.unfit(disk, wanted()) is None


def test_a_new_disk_suits_any_quorum_device(sbd_disk, disk):
    assert sbd_disk.unfit(disk, wanted(sync_timeout=30_000)) is None


def test_a_disk_that_sbd_cannot_prepare_is_one_line(sbd_disk, disk):
    sbd_disk.creates = None
    with pytest.raises(
        CommandExecutionError, match="can't be prepared for SBD: sbd failed; please check"
    ):
        sbd_disk.create(disk, wanted())


def test_what_is_no_disk(sbd_disk, tmp_path):
    (tmp_path / "file").write_text("x")
    assert (
        sbd_disk.unfit(f"{tmp_path}/file", wanted()).line == f"{tmp_path}/file isn't a block device"
    )
    assert (
        sbd_disk.unfit(f"{tmp_path}/none", wanted()).line
        == f"{tmp_path}/none: No such file or directory"
    )


def test_a_disk_that_is_lost_does_not_answer(sbd_disk, disk):
    late = {"retcode": 124, "stdout": "", "stderr": "od took longer than 60 s"}
    sbd_disk.__salt__["cmha_bounded.run"] = lambda command: late
    assert sbd_disk.unfit(disk, wanted()).line == f"{disk} can't be read: od took longer than 60 s"
