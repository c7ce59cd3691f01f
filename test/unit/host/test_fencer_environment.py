"""The environment in which a fence device is tried."""

import os

import pytest

from _cmha.host.fencing import fencer_environment


@pytest.fixture
def proc(tmp_path, monkeypatch):
    monkeypatch.setenv("https_proxy", "the minion's")
    monkeypatch.setattr(fencer_environment, "_SETTINGS", (str(tmp_path / "pacemaker"),))
    return tmp_path


def add_process(proc, name, uid):
    (proc / "7").mkdir()
    (proc / "7/stat").write_text(f"7 ({name}) S 1")
    (proc / "7/status").write_text(f"Uid:\t{uid}\n")
    (proc / "7/environ").write_text("PATH=/bin\0no_proxy=a=b\0")


def read_without_path(proc, init):
    found = fencer_environment.read(init, str(proc))
    assert "/usr/bin" in found.pop("PATH")
    return found


@pytest.mark.parametrize("name", ["pacemaker-fence", "stonithd"])
def test_a_running_fencer_gives_its_own_environment(proc, name):
    add_process(proc, name, os.getuid())
    assert fencer_environment.read("systemd", str(proc)) == {"PATH": "/bin", "no_proxy": "a=b"}


def test_another_users_process_of_that_name_gives_none(proc):
    add_process(proc, "pacemaker-fence", os.getuid() + 1)
    assert read_without_path(proc, "sysvinit") == {}


def test_without_systemd_a_stopped_fencer_would_get_pacemakers_settings(proc):
    (proc / "pacemaker").write_text("# it's A=1\nexport B='2 3'\n")
    assert read_without_path(proc, "sysvinit") == {"B": "2 3"}


@pytest.mark.parametrize("setting", ["EnvironmentFiles", "EnvironmentFile"])
def test_a_units_file_outweighs_the_unit_and_that_systemds_defaults(proc, monkeypatch, setting):
    (proc / "pacemaker").write_text("C=file\n")
    printed = {
        "show-environment": "A=$'*.example.com'\nB=systemd\nC=systemd",
        "show": f'Environment="B=the unit" C=unit\n{setting}={proc}/pacemaker (ignore_errors=yes)',
    }
    monkeypatch.setattr(
        fencer_environment.cmha_bounded, "run", lambda command: {"stdout": printed[command[1]]}
    )
    assert read_without_path(proc, "systemd") == {
        "A": "*.example.com",
        "B": "the unit",
        "C": "file",
    }
