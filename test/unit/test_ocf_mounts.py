"""Neither resource agent starts on a directory that fstab names and that isn't mounted."""

import re

import pytest
from agent_host import AgentHost
from server_host import ServerHost

from _cmha.cloudera import needs_agent, needs_server

SUCCESS, INSTALLED = 0, 5
ROOT = "/dev/sda / ext4 rw 0 0\n"


@pytest.fixture(params=["server", "agent"])
def host(request, formula, tmp_path):
    host = {"server": ServerHost, "agent": AgentHost}[request.param](formula, tmp_path)
    if request.param == "agent":
        host.install("stop_supervisord")
    text, tables = host.script.read_text(), "FSTAB=/etc/fstab MOUNTS=/proc/mounts"
    assert tables in text
    host.script.write_text(text.replace(tables, f"FSTAB={tmp_path}/fstab MOUNTS={tmp_path}/mounts"))
    host.shared = (
        needs_server.DIRECTORY if request.param == "server" else needs_agent.DIRECTORIES[-1]
    )
    yield host
    host.clean()


@pytest.mark.parametrize(
    ("fstab", "mounts", "code"),
    [
        ("nas:/a {} nfs rw 0 0", "", INSTALLED),
        ("nas:/a\t{}/ nfs", "/dev/sdb /var/lib xfs rw 0 0", INSTALLED),
        ("nas:/a /var/lib nfs rw 0 0", "", INSTALLED),
        ("nas:/a {} nfs noauto,x-systemd.automount 0 0", "", INSTALLED),
        ("nas:/a {} nfs rw 0 0", "nas:/a {} nfs4 rw 0 0", SUCCESS),
        ("nas:/a {} nfs rw,noauto 0 0", "", SUCCESS),
        ("#nas:/a {} nfs rw 0 0\nnas:/b /var/lib/cloudera nfs rw 0 0", "", SUCCESS),
    ],
)
def test_a_start(host, fstab, mounts, code):
    host.set("fstab", ROOT + fstab.format(host.shared))
    host.set("mounts", ROOT + mounts.format(host.shared))
    assert host.run("validate-all").returncode == SUCCESS
    done = host.run("start")
    assert done.returncode == code
    assert ("isn't mounted, though /etc/fstab names it" in done.stderr) == (code == INSTALLED)
    assert (host.run("monitor").returncode == SUCCESS) == (code == SUCCESS)


def test_the_agents_know_the_directories_that_status_does(formula):
    for role, known in (("server", [needs_server.DIRECTORY]), ("agent", needs_agent.DIRECTORIES)):
        text = (formula / f"cmha/files/{role}.jinja").read_text()
        assert re.search(r"^DIRECTORIES=('[^']*'|\S*)", text, re.M)[1].strip("'").split() == list(
            known
        )
