"""Neither resource agent starts on a directory that fstab names, that is in use, and that isn't mounted."""

import re

import pytest
from agent_host import AgentHost
from server_host import ServerHost

from _cmha.cloudera import needs_agent, needs_server, roles
from _cmha.cloudera.host_files import HostFiles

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
    host._write_program("bin/mount", "#!/bin/sh\necho 'mount: no route to host' >&2; exit 32")
    host.shared = (
        needs_server.DIRECTORY if request.param == "server" else "/var/lib/cloudera-host-monitor"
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
        ("nas:/a {} nfs nofail 0 0", "", INSTALLED),
        ("nas:/a /{}/.// nfs rw 0 0", "", INSTALLED),
        ("nas:/a /var/l\\151b nfs rw 0 0", "", INSTALLED),
        ("nas:/a {} nfs x-systemd.automount 0 0", "systemd-1 {} autofs rw 0 0", INSTALLED),
        ("nas:/a {} nfs x-systemd.automount", "s {0} autofs rw\nnas:/a {0} nfs rw", SUCCESS),
        ("nas:/a {}\\040old nfs rw 0 0", "", SUCCESS),
        ("nas:/a {}", "", SUCCESS),
        ("nas:/a {} nfs rw,noauto 0 0", "", SUCCESS),
        ("#nas:/a {} nfs rw 0 0\nnas:/b /var/lib/cloudera nfs rw 0 0", "", SUCCESS),
    ],
)
def test_a_start_and_status_read_fstab_alike(host, monkeypatch, fstab, mounts, code):
    host.set("fstab", ROOT + fstab.format(host.shared))
    host.set("mounts", ROOT + mounts.format(host.shared))
    rows = map(str.split, (ROOT + mounts.format(host.shared)).splitlines())
    tables = {
        "/etc/fstab": ROOT + fstab.format(host.shared),
        "/proc/self/mountinfo": "".join(
            f"2 1 0:9 / {row[1]} rw - {row[2]} {row[0]} rw\n" for row in rows
        ),
    }
    monkeypatch.setattr(HostFiles, "text", lambda _, path: tables[path])
    assert bool(HostFiles().directory(host.shared)["unmounted"]) == (code == INSTALLED)
    assert host.run("validate-all").returncode == SUCCESS
    done = host.run("start")
    assert done.returncode == code
    assert ("isn't mounted: " in done.stderr) == (code == INSTALLED)
    assert (host.run("monitor").returncode == SUCCESS) == (code == SUCCESS)


@pytest.mark.parametrize("host", ["agent"], indirect=True)
@pytest.mark.parametrize(
    ("in_use", "needed"),
    [
        ("", "host-monitor service-monitor eventserver"),
        ("HOSTMONITOR NAVIGATORMETASERVER", "host-monitor navigator"),
        ("REPORTSMANAGER ALERTPUBLISHER", "headlamp"),
    ],
)
def test_only_the_directories_of_roles_in_use_count(host, tmp_path, in_use, needed):
    if in_use:
        roles.write_note(str(tmp_path / "cmha-roles.json"), dict.fromkeys(in_use.split(), 1))
    host.set("mounts", ROOT)
    needs = {"directories": dict.fromkeys(needs_agent.DIRECTORIES)}
    judged = needs_agent.without_unused_directories(needs, set(in_use.split()))["directories"]
    for path in needs_agent.DIRECTORIES:
        is_needed = path.endswith(("agent", *needed.split()))
        host.set("fstab", f"nas:/a {path} nfs rw 0 0")
        assert host.run("start").returncode == (INSTALLED if is_needed else SUCCESS), path
        assert (path in judged) == is_needed


@pytest.mark.parametrize("host", ["agent"], indirect=True)
def test_the_agents_lib_dir_counts_too(host, tmp_path):
    text = host.script.read_text()
    host.script.write_text(re.sub("(?m)^CONFIG=.*", f"CONFIG={tmp_path}/config.ini", text))
    host.set("config.ini", "[General]\nlib_dir = /srv/agent\n")
    host.set("mounts", ROOT)
    host.set("fstab", "nas:/a /srv/agent nfs rw 0 0")
    assert "/srv/agent isn't mounted" in host.run("start").stderr


@pytest.mark.parametrize(
    ("stat", "cibadmin", "is_shortened"),
    [
        (137, "echo '<crm_config/>'", True),
        (137, """echo '<nvpair name="stonith-enabled" value="false"/>'""", False),
        (137, "exit 102", False),
        (125, "echo '<crm_config/>'", False),  # timeout couldn't start a process
    ],
)
def test_a_stop_is_shortened_only_for_a_hang_and_known_fencing(
    host, tmp_path, stat, cibadmin, is_shortened
):
    cases = f'*"stat -f"*) exit {stat} ;; *"{host.script} stop") touch {tmp_path}/short ;;'
    host._write_program(
        "bin/timeout", f'#!/bin/sh\ncase "$*" in {cases} esac\n/usr/bin/timeout "$@"'
    )
    host._write_program("bin/cibadmin", f"#!/bin/sh\n{cibadmin}")
    limit = 60 if isinstance(host, ServerHost) else 60_000
    assert host.run("stop", limit).returncode == SUCCESS
    assert (tmp_path / "short").exists() == is_shortened
