"""The probes, a start's mount and both agents' stops on real NFS, as the recipe has it. In QEMU."""

import json
import re
import shutil
import subprocess

import pytest
import recipes
from cmhalab.settings import FORMULA, LAB
from nfs_guest import DIRECTORIES
from played_host import agent_template

from _cmha.cloudera import lacks, roles

pytestmark = [
    pytest.mark.lab,
    pytest.mark.parametrize("version", ["3", "4.2"]),
    pytest.mark.timeout(3900),  # beside other labs, the guest takes most of an hour
]

# With icount, the guest's clock counts its instructions, so a busy machine uses up no time limit of an agent
QEMU = """timeout 3500 qemu-system-x86_64 -accel tcg -icount shift=0 -m 1024 -nographic -nic none -no-reboot
    -snapshot -kernel /vmlinuz -initrd /initrd.img -drive file=/disk.img,format=raw,if=virtio
    -drive file=/files.tar,format=raw,if=virtio -append""".split()
KERNEL = "root=/dev/vda rw console=ttyS0 loglevel=1 panic=-1 mitigations=off init=/start"


@pytest.fixture(scope="module")
def seen(ready, tmp_path_factory):
    files = tmp_path_factory.mktemp("guest")
    files.chmod(0o755)
    shutil.copytree(FORMULA / "_utils/_cmha", files / "_cmha")
    shutil.copy(LAB / "nfs_guest.py", files / "guest.py")
    (files / "options").write_text(re.search("'nfs', '(.*?)'", recipes.state("cloudera_hosts"))[1])
    for role in DIRECTORIES:
        settings = {"service": f"cloudera-scm-{role}", "port": 7180, "agent_processes": roles.MARK}
        (files / role).write_text(agent_template(FORMULA, role).render(settings))
        (files / role).chmod(0o755)
    bound = f"--bind-ro={shutil.make_archive(files, 'tar', files)}:/files.tar"
    image = subprocess.check_output([LAB / "nfs-image"], text=True).strip()
    command = [LAB / "inside-image", image, bound, "--", *QEMU, KERNEL]
    console = files / "console"
    with console.open("w") as output:
        subprocess.run(command, stdin=subprocess.DEVNULL, stdout=output, check=False)
    print(console.read_text())
    found = map(json.loads, re.findall(r"^seen (.*)", console.read_text(), re.M))
    return {(version, name): what for version, name, what in found}


@pytest.mark.parametrize(
    ("mount", "state"),
    [
        ("whole", lacks.THERE),
        ("healed", lacks.THERE),
        ("read-only", lacks.READ_ONLY),
        ("stale", lacks.BROKEN),
    ],
)
def test_what_the_probes_find(seen, version, mount, state):
    assert seen[version, mount] == [state]


def test_a_start_mounts_and_gives_a_filer_up_that_is_away(seen, version):
    assert seen[version, "unanswered"] == [[False, True], "0"]
    assert seen[version, "start"] == [True, False]


def test_probes_that_hang_do_not_pile_up(seen, version):
    assert (seen[version, "cut"], seen[version, "probes"] <= 2) == ([[lacks.HANGS]] * 3, True)


def test_a_stop_gives_up_while_the_path_is_cut_and_succeeds_afterwards(seen, version):
    assert seen[version, "stuck"] == {
        role: [1, [f"ocf-exit-reason:cloudera-scm-{role} doesn't stop while {path} hangs"]]
        for role, path in DIRECTORIES.items()
    }
    assert seen[version, "stops"] == [0, 0]


@pytest.mark.parametrize("filer", ["flushed", "slow", "written at last"])
def test_the_filer_has_every_page_when_a_stop_has_succeeded(seen, version, filer):
    assert seen[version, filer] == [0, True]


def test_a_stop_fails_while_an_ended_process_has_left_pages_unwritten(seen, version):
    assert seen[version, "unwritten"] == [1, True]


def test_a_mount_that_hangs_with_nothing_unwritten_fails_no_stop(seen, version):
    assert seen[version, "idle"] == [0, True]
