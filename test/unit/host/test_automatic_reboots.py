"""The settings by which a host reboots itself after an automatic upgrade."""

import os
import shutil
import subprocess

import pytest

from _cmha.host.system import automatic_reboots, cmha_bounded

REBOOTS = 'Unattended-Upgrade::Automatic-Reboot "true";\n'


@pytest.mark.skipif(not shutil.which("apt-config"), reason="not applicable: no apt here")
@pytest.mark.parametrize(
    ("text", "is_named"),
    [
        (REBOOTS, True),
        ('Unattended-Upgrade { Automatic-Reboot "yes"; };', True),
        (REBOOTS + 'APT::Periodic::Unattended-Upgrade "1";', True),
        (REBOOTS + 'APT::Periodic::Unattended-Upgrade "0";', False),
        (REBOOTS + 'APT::Periodic::Enable "0";', False),
        (REBOOTS + REBOOTS.replace("true", "false"), False),
        ("//" + REBOOTS, False),
        ('Unattended-Upgrade::Automatic-Reboot-WithUsers "true";', False),
    ],
)
def test_unattended_upgrades(tmp_path, monkeypatch, text, is_named):
    (tmp_path / "apt.conf").write_text(text)
    (tmp_path / "apt.conf.d").mkdir()
    (tmp_path / "first").write_text(f'Dir::Etc "{tmp_path}";')

    def run(command):
        env = {**os.environ, "APT_CONFIG": str(tmp_path / "first")}
        done = subprocess.run(command, env=env, capture_output=True, text=True, check=True)
        return {"stdout": done.stdout}

    monkeypatch.setattr(cmha_bounded, "run", run)
    found = automatic_reboots.find_settings("Debian")
    assert ["Unattended-Upgrade::Automatic-Reboot" in line for line in found] == [True] * is_named


@pytest.mark.parametrize(
    ("text", "is_named"),
    [
        ("[commands]\nreboot = when-needed\n", True),
        ("[commands]\nreboot=when-changed\n", True),
        ("[commands]\nreboot = never\nreboot_command = shutdown -r +5\n", False),
        ("[commands]\n# reboot = when-needed\n", False),
        (None, False),
    ],
)
def test_dnf_automatic(tmp_path, monkeypatch, text, is_named):
    monkeypatch.setattr(automatic_reboots, "_DNF_AUTOMATIC", tmp_path / "automatic.conf")
    if text:
        (tmp_path / "automatic.conf").write_text(text)
    found = automatic_reboots.find_settings("RedHat")
    assert ["automatic.conf" in line for line in found] == [True] * is_named
