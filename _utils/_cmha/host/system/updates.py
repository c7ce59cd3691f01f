"""A host's updates by apt, dnf, yum or zypper: their installation, and the need to reboot.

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

from _cmha.host.system import cmha_bounded, uptime
from _cmha.util.host_fault import HostFaultError

Salt = Mapping[str, Callable[..., Any]]
Versions = dict[str, str]

_ROOT = Path("/")
# Without one of these, not even a new kernel makes Debian write /run/reboot-required
_NOTIFIERS = (
    "usr/share/update-notifier/notify-reboot-required",
    "etc/kernel/postinst.d/unattended-upgrades",
    "etc/kernel/postinst.d/reboot-notifier",
)
_DNF_LOG = "var/log/dnf.rpm.log"
_LOGS = {"Debian": "var/log/apt/term.log", "RedHat": _DNF_LOG, "Suse": "var/log/zypp/history"}
_PROGRESS = r"(?m)^.*(?:Setting up|Unpacking|Preparing|Running scriptlet|Upgraded?:|Installing:|rpm output).*"
_PIN = "Package: {}\nPin: version {}\nPin-Priority: {}\n\n"
_LOCK = "type: package\nmatch_type: exact\ncase_sensitive: on\nsolvable_name: {}\n\n"


def refresh(salt: Salt, family: str) -> None:
    strict = {"setopt": "*.skip_if_unavailable=0"} if family == "RedHat" else {}
    with keeping(family, {}):
        refreshed = salt["pkg.refresh_db"](**strict)
    # after that failure, Salt's module for dnf would list no updates, and raise nothing
    if refreshed is False:
        raise HostFaultError(
            "a repository can't be read", "run yum check-update on that host to see why"
        )


def yum() -> str:
    return "dnf" if shutil.which("dnf") else "yum"


def yum_options(kept: Versions) -> dict[str, str]:
    """An update that can't be installed doesn't keep the others out."""
    lenient = {"setopt": "best=False" if yum() == "dnf" else "skip_broken=1"}
    return {**lenient, "exclude": ",".join(kept)} if kept else lenient


def install(salt: Salt, family: str, kept: Versions) -> None:
    logged = _read(_DNF_LOG)
    with keeping(family, kept):
        salt["pkg.upgrade"](refresh=False, **yum_options(kept) if family == "RedHat" else {})
    # dnf ends well after that
    if "scriptlet failed" in (said := _read(_DNF_LOG).removeprefix(logged)):
        raise CommandExecutionError(re.sub(r"(?m)^\d{4}-\S+ [A-Z]+ ", "", said))


def describe_failure(error: CommandExecutionError, family: str) -> str:
    result = (error.info or {}).get("result")
    said = f"{result['stdout']}\n{result['stderr']}" if result else str(error)
    return f"{find_errors(said)} (see /{_LOGS[family]} there)"


def find_errors(said: str) -> str:
    """The last words of a script that has failed, and the first errors; else the last words of all."""
    before, *failed = re.split(r"(?m)^(dpkg: error|.*scriptlet failed.*)", said, maxsplit=1)
    words = re.split(_PROGRESS, before)[-1].strip().splitlines()[-3:] if failed else []
    errors = re.findall(
        r"(?m)^(?:E:|Error|Problem|dpkg: error|.*scriptlet failed).*(?:\n .*){0,3}", said
    )
    return "; ".join(
        " ".join(each.split()) for each in words + errors[:2] or said.strip().splitlines()[-3:]
    )


@contextlib.contextmanager
def keeping(family: str, kept: Versions) -> Iterator[None]:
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
            settings.write_text((_read(own) if own else _read_zypp_conf()) + more)
        os.environ[variable] = str(settings)
        try:
            yield
        finally:
            del os.environ[variable]
            os.environ.update({variable: own} if own else {})


def _read_zypp_conf() -> str:
    """All that libzypp reads without ``ZYPP_CONF``, as one file. Source: zypp.conf(5) of libzypp 17.38."""
    # of two files with one name, the one in the later folder counts
    folders = [_ROOT / each / "zypp" for each in ("usr/etc", "run", "etc")]
    main = [file for folder in folders for file in folder.glob("zypp.conf")][-1:]
    more = {file.name: file for folder in folders for file in folder.glob("zypp.conf.d/*.conf")}
    return "\n".join(_read(str(file)) for file in [*main, *(more[name] for name in sorted(more))])


def _read(path: str) -> str:
    return (_ROOT / path).read_text(errors="ignore") if (_ROOT / path).exists() else ""


def is_reboot_due(family: str) -> bool | None:
    """``None`` where the distribution's tool for that isn't installed, or fails."""
    if family == "Debian":
        # by its time, not its version: the boot loader may be set to an older one
        has_new_kernel = any(
            each.lstat().st_ctime > uptime.booted() for each in _ROOT.glob("boot/vmlinu?-*")
        )
        if has_new_kernel or (_ROOT / "run/reboot-required").exists():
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
