"""The real softdog, loaded by cmha's script, beside what the lab's stand-in is held to. In QEMU."""

import json
import re
import shutil
import subprocess

import pytest
import softdog_trial
from cmhalab.settings import FORMULA, LAB
from softdog_guest import SECONDS

pytestmark = pytest.mark.lab

QEMU = """timeout 1000 qemu-system-x86_64 -accel tcg -m 512 -nographic -nic none -no-reboot -snapshot
    -kernel /vmlinuz -initrd /initrd.img -drive file=/disk.img,format=raw,if=virtio
    -drive file=/files.tar,format=raw,if=virtio -append""".split()
KERNEL = "root=/dev/vda rw console=ttyS0 loglevel=3 panic=-1 mitigations=off init=/start"
FILES = {
    "guest.py": LAB / "softdog_guest.py",
    "softdog_trial.py": LAB / "softdog_trial.py",
    "lab-init": LAB / "disk/minion/usr/local/sbin/lab-init",
    "softdog": FORMULA / "cmha/files/sbd/softdog",
}


@pytest.fixture(scope="module")
def console(ready, tmp_path_factory):
    files = tmp_path_factory.mktemp("guest")
    files.chmod(0o755)
    for name, source in FILES.items():
        shutil.copy(source, files / name)
        (files / name).chmod(0o755)
    bound = f"--bind-ro={shutil.make_archive(files, 'tar', files)}:/files.tar"
    image = subprocess.check_output([LAB / "nfs-image"], text=True).strip()
    command = [LAB / "inside-image", image, bound, "--", *QEMU, KERNEL]
    with (files / "console").open("w") as output:
        subprocess.run(command, stdin=subprocess.DEVNULL, stdout=output, check=False)
    printed = (files / "console").read_text()
    print(printed)
    return printed


@pytest.fixture(scope="module")
def seen(console):
    """The last of each name."""
    return dict(map(json.loads, re.findall(r"^seen (.*\])$", console, re.M)))


def test_cmhas_script_loads_it_and_links_to_it(seen):
    assert seen["link"] == "/dev/watchdog0"


def test_it_answers_as_the_stand_in_does(seen):
    assert seen["trial"] == softdog_trial.EXPECTED


def test_it_resets_the_guest_when_its_feeder_is_frozen(console, seen):
    assert "softdog: Initiating system reboot" in console
    assert SECONDS / 2 < seen["alive after the freeze"] < SECONDS + 1


def test_a_host_of_the_lab_would_see_neither_it_nor_sysrq(seen):
    assert seen["the machine"] == ["watchdog0", "other classes", "reachable", "reachable"]
    assert seen["a host before"] == seen["a host"] == ["other classes", "covered", "covered"]
