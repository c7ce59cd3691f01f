"""The agent of the Management Service names the roles' stores, for a start guard that no minion tells."""

import re

import pytest
from agent_host import AgentHost

LOCKS = (
    "host monitor/ts/stream/partitions/stream_2026-01-01T00:00:00.000Z/LOCK",
    "host monitor/ts/partition_metadata/LOCK",
    "events/v3/write.lock",
    "watched/ts/LOCK",
    "watched too/LOCK",
    "passing/LOCK",
    "logs/role.log",
)


@pytest.fixture
def host(formula, tmp_path):
    host = AgentHost(formula, tmp_path)
    host.install("stop_supervisord")
    (tmp_path / "link").symlink_to("watched")
    host.assigns(PASSING=tmp_path / "passing", FURTHER_DIRECTORIES=tmp_path / "link")
    yield host
    host.clean()


def run_role(host, folder, paths):
    """A process that the agent takes for a role, with these files open."""
    mark = re.search(r"SUPERVISOR_PROCESS_NAME=\[0-9\]\+(-[\w-]+)", host.script.read_text())
    files = []
    for path in paths:
        (folder / path).parent.mkdir(parents=True, exist_ok=True)
        files.append((folder / path).open("w"))
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("SUPERVISOR_PROCESS_NAME", f"1{mark[1]}HOSTMONITOR")
        host.spawn(folder / "role.py", sockets=files)
    for file in files:
        file.close()


def test_each_store_outside_of_the_shared_directories_is_named_once(host, tmp_path):
    run_role(host, tmp_path, LOCKS)
    done = host.run("stores")
    expected = {str(tmp_path / each) for each in ("events", "host monitor", "watched too")}
    assert (done.returncode, sorted(done.stdout.splitlines())) == (0, sorted(expected))


@pytest.mark.parametrize(("path", "code"), [("watched/ts/LOCK", 0), ("logs/role.log", 1)])
def test_only_a_role_with_a_lock_shows_that_there_is_no_other_store(host, tmp_path, path, code):
    run_role(host, tmp_path, [path])
    done = host.run("stores")
    assert (done.returncode, done.stdout) == (code, "")


@pytest.mark.parametrize(
    ("config", "further"),
    [("", []), ("lib_dir=/var/lib/cloudera-scm-agent", []), ("lib_dir=/srv/agent", ["/srv/agent"])],
)
def test_the_directories_are_named_whatever_the_agents_own_is(host, tmp_path, config, further):
    (tmp_path / "config.ini").write_text(f"[General]\n{config}\n")
    host.assigns(CONFIG=tmp_path / "config.ini")
    done = host.run("directories")
    named = done.stdout.splitlines()
    assert done.returncode == 0
    assert "/var/lib/cloudera-host-monitor" in named
    assert [each for each in named if each.startswith("/srv")] == further
