"""The settings by which this host reboots after an automatic upgrade, whatever its peer does then.

Source: unattended-upgrades' README and ``apt.systemd.daily``; ``dnf-automatic(8)``.
"""

from __future__ import annotations

import re
from pathlib import Path

from _cmha.host.system import cmha_bounded

_APT_REBOOT = "Unattended-Upgrade::Automatic-Reboot"
_APT_SWITCHES = ("APT::Periodic::Enable", "APT::Periodic::Unattended-Upgrade")
_DNF_AUTOMATIC = Path("/etc/dnf/automatic.conf")


def find_settings(family: str | None) -> list[str]:
    """A line on each. ``family``: the grain ``os_family``."""
    if family == "Debian":
        return _of_unattended_upgrades()
    return _of_dnf_automatic() if family == "RedHat" else []


def _of_unattended_upgrades() -> list[str]:
    """apt-config knows which file counts, and which words mean true."""
    asked = ["reboots", f"{_APT_REBOOT}/b"]
    for switch in _APT_SWITCHES:
        asked += ["switch", switch]
    said = cmha_bounded.run(["apt-config", "shell", *asked])["stdout"].splitlines()
    if "reboots='true'" not in said or "switch='0'" in said:
        return []
    return [f"apt's setting {_APT_REBOOT} reboots the host after an upgrade"]


def _of_dnf_automatic() -> list[str]:
    try:
        text = _DNF_AUTOMATIC.read_text(errors="ignore")
    except OSError:
        return []
    return [
        f"reboot = {when} in {_DNF_AUTOMATIC} reboots the host after an upgrade"
        for when in re.findall(r"(?m)^reboot\s*=\s*(when-\w+)", text)
    ]
