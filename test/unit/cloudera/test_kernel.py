"""What test/support/cloudera_host.py plays, with the real kernel."""

import os
import pwd
import socket
import struct
import subprocess

import pytest

from _cmha.cloudera import host_files, running
from _cmha.cloudera.host_files import HostFiles


@pytest.mark.skipif(os.geteuid() != 0, reason="needs another user")
@pytest.mark.parametrize(
    ("mode", "granted", "writable"), [(0, 7, True), (7, 5, False), (7, 6, False)]
)
def test_the_kernel_says_who_may_write(tmp_path, monkeypatch, mode, granted, writable):
    """An ACL stands for a file server's own rules."""
    user = pwd.getpwnam("nobody")
    monkeypatch.setattr(host_files, "find_user", lambda: user)
    tmp_path.chmod(0o755)
    (tmp_path / "state").mkdir()
    acl = ((1, 7, 0), (2, granted, user.pw_uid), (4, 0, 0), (16, 7, 0), (32, mode, 0))
    packed = struct.pack("<I", 2) + b"".join(struct.pack("<HHI", *each) for each in acl)
    os.setxattr(tmp_path / "state", "system.posix_acl_access", packed)
    assert HostFiles(str(tmp_path)).directory("/state")["writable"] is writable


def test_a_directory_is_told_from_its_copy(tmp_path):
    for name in ("one", "copy"):
        (tmp_path / name / "private").mkdir(parents=True)
    (tmp_path / "same").symlink_to("one")
    host = HostFiles(str(tmp_path.resolve()))
    one, same, copy = (host.directory(each)["entries"] for each in ("/one", "/same", "/copy"))
    assert one == same != copy
    assert (len(one), "private" in one) == (2, False)


def test_the_java_and_the_listeners_of_a_process(tmp_path):
    """The service's own port on loopback is left out, and another program's isn't."""
    command = ["/srv/jdk/bin/java", "-c", "echo; read line", "com.cloudera.server.cmf.Main"]
    (tmp_path / "proc/sys/net/ipv4").mkdir(parents=True)
    (tmp_path / "proc/sys/net/ipv4/ip_local_port_range").write_text("1\t2\n")
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE}
    with (
        socket.create_server(("127.0.0.1", 0)) as own,
        socket.create_server(("127.0.0.2", 0)) as other,
        subprocess.Popen(command, executable="sh", pass_fds=[own.fileno()], **pipes) as server,
    ):
        server.stdout.readline()
        for name in ("net", server.pid):
            (tmp_path / f"proc/{name}").symlink_to(f"/proc/{name}")
        found = running.inspect(HostFiles(str(tmp_path)), "server")
        others = [(each["address"], each["port"]) for each in found["others"]]
        assert [each.getsockname() in others for each in (own, other)] == [False, True]
    assert found["java"] == "/srv/jdk"
