"""A host's updates by apt, dnf, yum or zypper: which are waiting, their installation, and the need to reboot.

Packages are kept back by settings that only this process has. A hold would outlive an interruption.
"""

from __future__ import annotations

import contextlib
import os
import re
import shutil
import tempfile
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path
from typing import Any

from salt.exceptions import CommandExecutionError

from _cmha.host.system import cmha_bounded

Salt = Mapping[str, Callable[..., Any]]
Versions = dict[str, str]

_ROOT = Path("/")
# Without one of these, not even a new kernel makes Debian write /run/reboot-required
_NOTIFIERS = (
    "usr/share/update-notifier/notify-reboot-required",
    "etc/kernel/postinst.d/unattended-upgrades",
    "etc/kernel/postinst.d/reboot-notifier",
)
_PIN = "Package: {}\nPin: version {}\nPin-Priority: {}\n\n"
_LOCK = "type: package\nmatch_type: exact\ncase_sensitive: on\nsolvable_name: {}\n\n"


def refresh(salt: Salt, family: str) -> None:
    with _keeping(family, {}):
        refreshed = salt["pkg.refresh_db"]()
    # after that failure, Salt's module for dnf would list no updates, and raise nothing
    if refreshed is False:
        raise CommandExecutionError("a repository can't be read; yum check-update there says why")


def list_waiting(salt: Salt, family: str, kept: Versions) -> Versions:
    with _keeping(family, kept):
        found = salt["pkg.list_upgrades"](refresh=False, dist_upgrade=False)
    return {name: version for name, version in found.items() if name not in kept}


def install(salt: Salt, family: str, kept: Versions) -> None:
    options = {}
    if family == "RedHat" and kept:
        # the libraries of a kept package can't be upgraded either, which is no failure
        lenient = "best=False" if shutil.which("dnf") else "skip_broken=1"
        options = {"exclude": ",".join(kept), "setopt": lenient}
    with _keeping(family, kept):
        salt["pkg.upgrade"](refresh=False, **options)


def describe_failure(error: CommandExecutionError) -> str:
    """The package manager's first errors, with their indented lines; else its last words."""
    result = (error.info or {}).get("result")
    said = f"{result['stdout']}\n{result['stderr']}" if result else str(error)
    errors = re.findall(r"^(?:E:|Error|Problem|dpkg: error).*(?:\n .*){0,3}", said, re.MULTILINE)
    return "; ".join(
        " ".join(each.split()) for each in errors[:2] or said.strip().splitlines()[-3:]
    )


@contextlib.contextmanager
def _keeping(family: str, kept: Versions) -> Iterator[None]:
    """Copies of the host's own settings, with more. Source: apt_preferences(5); zypp.conf; locks(5)."""
    if family == "RedHat":
        yield
        return
    variable = "APT_CONFIG" if family == "Debian" else "ZYPP_CONF"
    own = os.environ.get(variable)
    with tempfile.TemporaryDirectory(prefix="cmha-patch-") as folder:
        settings, rules = Path(folder, "settings"), Path(folder, "rules")
        if family == "Debian":
            pins = (
                _PIN.format(*each, 1001) + _PIN.format(each[0], "*", -1) for each in kept.items()
            )
            rules.write_text("".join(pins) + _read("etc/apt/preferences"))
            # a new kernel is a new package; dist-upgrade would also remove packages
            more = f'Dir::Etc::Preferences "{rules}";\nAPT::Get::Upgrade-Allow-New "true";\n'
            more += 'APT::Update::Error-Mode "any";\n'  # else a dead mirror is only a warning
            settings.write_text(more + _read(own or os.devnull))
        else:
            rules.write_text("".join(map(_LOCK.format, kept)) + _read("etc/zypp/locks"))
            more = f"\n[main]\nlocksfile.path = {rules}\n"
            settings.write_text(_read(own or "etc/zypp/zypp.conf") + more)
        os.environ[variable] = str(settings)
        try:
            yield
        finally:
            del os.environ[variable]
            os.environ.update({variable: own} if own else {})


def _read(path: str) -> str:
    return (_ROOT / path).read_text(errors="ignore") if (_ROOT / path).exists() else ""


def is_reboot_due(family: str) -> bool | None:
    """``None`` where the distribution's tool for that isn't installed, or fails."""
    if family == "Debian":
        if (_ROOT / "run/reboot-required").exists():
            return True
        return False if any((_ROOT / each).exists() for each in _NOTIFIERS) else None
    if family == "Suse":
        answer = cmha_bounded.run(["zypper", "needs-rebooting"], 120)
        return {0: False, 102: True}.get(answer["retcode"])
    plugin_of = [] if shutil.which("needs-restarting") else ["dnf"]
    answer = cmha_bounded.run([*plugin_of, "needs-restarting", "-r"], 120)
    # 1 is also how dnf fails
    has_failed = answer["retcode"] and answer["stderr"] and "Reboot is" not in answer["stdout"]
    return None if has_failed else {0: False, 1: True}.get(answer["retcode"])
