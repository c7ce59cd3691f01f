"""Both resource agents treat pillar's ``shared_directories`` as the usual ones, whatever their names hold."""

import re

import pytest
from agent_host import AgentHost
from played_host import agent_template
from server_host import ServerHost

SUCCESS, INSTALLED = 0, 5
PATHS = ["/srv/plain", "/srv/a b", "/e*", '/srv/it\'s "$(exit 9)" `x`;{{ 1 }}\\c é']
ASSIGNMENT = re.compile(r"^FURTHER_DIRECTORIES=.*?(?=^FSTAB=)", re.M | re.S)
# It mounts the next line of fstab
MOUNT = """#!/bin/sh
printf '%s\\n' "$1" >>{0}/asked
sed -n "$(wc -l <{0}/asked)p" {0}/fstab >>{0}/mounts
"""


@pytest.fixture(params=["server", "agent"])
def host(request, formula, tmp_path):
    host = {"server": ServerHost, "agent": AgentHost}[request.param](formula, tmp_path)
    if request.param == "agent":
        host.install("stop_supervisord")
    rendered = agent_template(formula, request.param).render(further_directories=PATHS)
    text = ASSIGNMENT.sub(lambda _: ASSIGNMENT.search(rendered)[0], host.script.read_text())
    host.script.write_text(text)
    host.assigns(
        FSTAB=f"{tmp_path}/fstab MOUNTS={tmp_path}/mounts",
        MOUNT_SECONDS=f"15 MOUNT_LOCK={tmp_path}/lock",
    )
    host.set("mounts", "/dev/sda / ext4 rw 0 0")
    host._write_program("bin/mount", MOUNT.format(tmp_path))
    host._write_program("bin/systemd-run", '#!/bin/sh\nshift 2\nexec "$@"')
    yield host
    host.clean()


def escaped(path):
    return path.replace("\\", r"\134").replace(" ", r"\040")


def test_a_start_mounts_each(host, tmp_path):
    host.set("fstab", "\n".join(f"nas:/a {escaped(each)} nfs rw 0 0" for each in PATHS))
    assert host.run("start").returncode == SUCCESS
    assert (tmp_path / "asked").read_text().splitlines() == PATHS


@pytest.mark.parametrize(
    ("fstab", "mounts", "why"),
    [
        ("/dev/sdb {} xfs rw", "", "cmha mounts no disk"),
        ("nas:/a {} nfs rw", "nas:/b {}/below nfs rw", "files below"),
    ],
)
def test_a_start_mounts_no_disk_and_hides_no_files(host, tmp_path, fstab, mounts, why):
    host.set("fstab", fstab.format(escaped(PATHS[-1])))
    host.set("mounts", mounts.format(escaped(PATHS[-1])))
    done = host.run("start")
    assert (done.returncode, (tmp_path / "asked").exists()) == (INSTALLED, False)
    assert f"{PATHS[-1]} isn't mounted: {why}" in done.stderr


def test_a_stop_fails_early_for_one_that_hangs(host):
    cases = f'*"stat -f /srv/a b/." | *"{host.script} stop") exit 137 ;;'
    host._write_program(
        "bin/timeout", f'#!/bin/sh\ncase "$*" in {cases} esac\n/usr/bin/timeout "$@"'
    )
    host._write_program("bin/cibadmin", "#!/bin/sh\necho '<crm_config/>'")
    done = host.run("stop", 60 if isinstance(host, ServerHost) else 60_000)
    assert "while /srv/a b hangs" in done.stderr
