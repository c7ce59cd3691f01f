"""Both resource agents end a stop with a flush of the shared directories. The group nfs has a real filer."""

import pytest
from agent_host import AgentHost
from server_host import ServerHost

SUCCESS, FAILURE = 0, 1
LOCAL = "/dev/sda / ext4 rw 0 0"
WITH_NFS = f"{LOCAL}\nnas:/a /srv/a nfs4 rw 0 0"
STAT = """#!/bin/sh
[ "$1 $2 $3" != '-f -c %T' ] || exec cat {0}/kind
exec /usr/bin/stat "$@"
"""
SYNC = """#!/bin/sh
echo "${{1:-all}}" >>{0}/flushed
if [ $# = 0 ]; then . {0}/flush-of-all; else . {0}/flush-of-one; fi
"""
HANGS = "exec sleep 60"


@pytest.fixture(params=["server", "agent"])
def host(request, formula, tmp_path):
    host = {"server": ServerHost, "agent": AgentHost}[request.param](formula, tmp_path)
    if request.param == "agent":
        host.install("stop_supervisord")
    host.assigns(FSTAB=f"{tmp_path}/fstab MOUNTS={tmp_path}/mounts")
    host._write_program("bin/stat", STAT.format(tmp_path))
    host._write_program("bin/sync", SYNC.format(tmp_path))
    for name in ("flushed", "flush-of-all", "flush-of-one"):
        host.set(name)
    host.set("mounts", WITH_NFS)
    host.set("kind", "nfs")
    yield host
    host.clean()


def stop(host, tmp_path):
    return host.run("stop").returncode, set((tmp_path / "flushed").read_text().split())


def stop_within(host, seconds):
    return host.run("stop", seconds if isinstance(host, ServerHost) else seconds * 1000)


def test_a_healthy_filer_gets_only_the_shared_directories(host, tmp_path):
    assert stop(host, tmp_path) == (SUCCESS, {"-f"})


@pytest.mark.parametrize(("mounts", "kind"), [(LOCAL, "nfs"), (WITH_NFS, "xfs"), (WITH_NFS, "")])
def test_a_directory_that_is_local_or_missing_is_not_flushed(host, tmp_path, mounts, kind):
    host.set("mounts", mounts)
    host.set("kind", kind)
    assert stop(host, tmp_path) == (SUCCESS, set())


@pytest.mark.parametrize("flush", [HANGS, "exit 1"], ids=["a silent filer", "an old sync"])
def test_a_host_with_nothing_unwritten_stops(host, tmp_path, flush):
    host.set("flush-of-one", flush)
    assert stop(host, tmp_path) == (SUCCESS, {"-f", "all"})


def test_a_stop_that_has_used_its_time_up_still_gets_some_for_the_flush(host):
    host.set("flush-of-one", "exit 1")
    host.set("flush-of-all", "sleep 2")
    assert stop_within(host, 6).returncode == SUCCESS


def test_a_flush_that_does_not_end_fails_the_stop(host):
    host.set("flush-of-one", HANGS)
    host.set("flush-of-all", HANGS)
    done = stop_within(host, 10)
    assert done.returncode == FAILURE
    assert "ocf-exit-reason:" in done.stderr and "NFS" in done.stderr
