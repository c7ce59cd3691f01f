"""Which of Cloudera's packages a host has, also in the middle of an upgrade."""

import pytest

from _cmha.cloudera import packages
from _cmha.cloudera.host_files import HostFiles

SERVER = "cloudera-manager-server"


def entry(status, version, name=SERVER):
    return f"Package: {name}\nStatus: {status}\nPriority: optional\nVersion: {version}\n\n"


@pytest.fixture
def dpkg(tmp_path):
    (tmp_path / "var/lib/dpkg/updates").mkdir(parents=True)
    return tmp_path / "var/lib/dpkg"


@pytest.mark.parametrize(
    ("status", "is_there", "is_unfinished"),
    [
        ("install ok installed", True, False),
        ("hold ok triggers-pending", True, False),
        ("install ok unpacked", True, True),
        ("install ok half-configured", True, True),
        ("install reinstreq half-installed", True, True),
        ("deinstall ok config-files", False, False),
    ],
)
def test_each_state_of_dpkg(dpkg, tmp_path, status, is_there, is_unfinished):
    agent = entry("install ok unpacked", "7.4.4", "cloudera-manager-agent")
    (dpkg / "status").write_text(agent + entry(status, "7.13.1"))
    assert packages.read_dpkg(HostFiles(str(tmp_path)), "server") == (
        {SERVER: "7.13.1"} if is_there else {},
        [SERVER] if is_unfinished else [],
    )


def test_a_dpkg_that_was_killed_has_its_last_steps_in_its_journal(dpkg, tmp_path):
    (dpkg / "status").write_text(entry("install ok installed", "7.4.4"))
    (dpkg / "updates/0000").write_text(entry("install reinstreq half-installed", "7.4.4"))
    (dpkg / "updates/0001").write_text(entry("install ok unpacked", "7.13.1"))
    assert packages.read_dpkg(HostFiles(str(tmp_path)), "server") == ({SERVER: "7.13.1"}, [SERVER])


def test_rpm_has_two_versions_after_an_interrupted_upgrade():
    printed = (
        f"{SERVER} 7.4.4-1\n{SERVER} 7.13.1-2\npackage cloudera-manager-daemons is not installed\n"
    )
    assert packages.read_rpm(printed) == ({SERVER: "7.13.1-2"}, [SERVER])
