"""
Whether a service is there, runs, and starts at boot.

Salt's module ``service`` asks systemd up to five times for one of these answers, which takes longer than all
else that is done about a service that is as it shall be. Here systemd is asked once, with a limit in time.
What it doesn't say clearly is asked of Salt's module, and all where there is no systemd.
"""

import contextlib
import glob
import os
import re

import salt.utils.files
from salt.exceptions import CommandExecutionError

from _cmha.host.dunders import __grains__, __salt__
from _cmha.host.system import cmha_bounded

_PROPERTIES = ("LoadState", "ActiveState", "MainPID", "NeedDaemonReload")
_BROKEN = ("error", "bad-setting")
# As systemctl is-active counts
_ACTIVE = ("active", "reloading", "refreshing")

_AT_BOOT = {"enabled": True, "disabled": False, "masked": False, "masked-runtime": False}
# It said so only on standard error before version 253
_MISSING = re.compile("not-found|Failed to get unit file state .*: No such file")

# Where packages and administrators put units (systemd.unit(5)); those that systemd makes of init scripts are
# elsewhere.
_UNITS = (
    "/etc/systemd/system",
    "/run/systemd/system",
    "/usr/local/lib/systemd/system",
    "/usr/lib/systemd/system",
    "/lib/systemd/system",
)
_INIT_SCRIPTS = "/etc/init.d"
# The links by which an init script is started at boot, by distribution
_START_LINKS = ("/etc/rc[S2-5].d", "/etc/rc.d/rc[S2-5].d", "/etc/init.d/rc[S2-5].d")

_LSB_HEADER = re.compile(r"^### BEGIN INIT INFO.*?^### END INIT INFO", re.MULTILINE | re.DOTALL)
_PID_FILE_HEADER = re.compile(r"^\s*#\s*pidfile:\s*/", re.MULTILINE | re.IGNORECASE)
# The distributions' libraries pass on to systemd, and any file but one of settings may read one of them
_MAY_ASK_SYSTEMD = re.compile(
    r"""^#!.*init-d-script|^[^#\n]*\bsystemctl\b"""
    r"""|^([^#\n]*([;&|{]|\bthen|\belse))?[ \t]*(\.|source)[ \t]+(?![ \t]|["']?/etc/(default|sysconfig)/)""",
    re.MULTILINE,
)
_ENDS_WITH_ITS_PROCESS = re.compile(r"^\s*RemainAfterExit\s*=\s*(no|false|off|0)\s*$", re.MULTILINE)


def there(name):
    """
    Whether this host has a service.

    name
        The service.
    """
    if _is_systemds():
        return has_unit(name) or has_script(name)
    return __salt__["service.available"](name)


def seen(name):
    """
    Whether a service is there, and runs.

    name
        The service.

    Returns a mapping, see ``unit``; where there is no systemd, ``there`` and ``active`` alone.
    """
    unit_ = _unit_if_known(name)
    if unit_:
        return unit_
    is_there = __salt__["service.available"](name)
    return {"there": is_there, "active": bool(is_there and __salt__["service.status"](name))}


def at_boot(name):
    """
    Whether a service starts at boot.

    name
        The service.

    Returns a boolean; ``None`` where this host has no such service.

    Source: systemctl(1), ``is-enabled``, which looks at the disk; systemd-sysv-generator(8).
    """
    if _is_systemds():
        if not has_unit(name):  # systemd would start other programs to tell
            return _script_at_boot(name) if has_script(name) else None
        if not _starts_with_another(name):
            return False
        answer = cmha_bounded.run(["systemctl", "is-enabled", _unit(name)])
        said = answer["stdout"].strip()
        if said in _AT_BOOT:
            return _AT_BOOT[said]
        if _MISSING.search(said or answer["stderr"]):
            return None
    return bool(__salt__["service.enabled"](name)) if seen(name)["there"] else None


def has_unit(name):
    """
    Whether a service has a unit file of its own.

    name
        The service.
    """
    of_template = re.sub("@[^@]*$", "@", name) if "@" in name else name
    names = {_unit(name), _unit(of_template)}
    return any(os.path.lexists(os.path.join(units, each)) for units in _UNITS for each in names)


def has_script(name):
    """
    Whether a service has an init script that can be started: Debian leaves the scripts of removed packages
    there, and takes that right from them.

    name
        The service.
    """
    return os.access(os.path.join(_INIT_SCRIPTS, name), os.X_OK)


def exec_start(name):
    """
    The commands that start a unit, as systemd shows them; empty where it has none, or doesn't answer.

    name
        The service.
    """
    answer = cmha_bounded.run(["systemctl", "show", "--property=ExecStart", _unit(name)])
    return answer["stdout"].partition("=")[2]


def switch_unit(name, on):
    """
    Switch a unit on or off at boot, and leave an init script of the same name alone. systemctl would first
    switch the script, and gives up where that has no LSB header.

    name
        The service.
    on
        Whether it shall start at boot.

    Returns the last line that systemctl printed.

    Source: systemd's "Known Environment Variables", ``$SYSTEMCTL_SKIP_SYSV``.
    """
    command = ["systemctl", "enable" if on else "disable", _unit(name)]
    answer = cmha_bounded.run(command, env={"SYSTEMCTL_SKIP_SYSV": "1"})
    return (answer["stderr"].strip().splitlines() or [f"exit code {answer['retcode']}"])[-1]


def hides_death(name):
    """
    Whether the ``status`` of an init script can't tell a dead service from one that runs: it asks systemd,
    whose unit is ``active (exited)`` for both, since the script names no pid file.

    name
        The service.

    Source: systemd's sysv-generator.c, which reads ``# pidfile:`` outside the LSB header.
    """
    if not _is_systemds() or has_unit(name):
        return False
    script = _text(os.path.join(_INIT_SCRIPTS, name))
    if _PID_FILE_HEADER.search(_LSB_HEADER.sub("", script)) or not _MAY_ASK_SYSTEMD.search(script):
        return False
    drop_ins = (os.path.join(units, f"{glob.escape(_unit(name))}.d", "*.conf") for units in _UNITS)
    paths = (path for pattern in drop_ins for path in glob.glob(pattern))
    return not any(_ENDS_WITH_ITS_PROCESS.search(_text(path)) for path in paths)


def _text(path):
    with contextlib.suppress(OSError), salt.utils.files.fopen(path, errors="replace") as file:
        return file.read()
    return ""


def _starts_with_another(name):
    """Whether a unit has the link by which another one starts it, as in multi-user.target.wants."""
    return any(glob.glob(os.path.join(units, "*.*", _unit(name))) for units in _UNITS)


def _script_at_boot(name):
    """Of an init script without a link nobody has to be asked; which of them count, Salt's module knows."""
    links = (os.path.join(level, f"S[0-9][0-9]{glob.escape(name)}") for level in _START_LINKS)
    return any(map(glob.glob, links)) and bool(__salt__["service.enabled"](name))


def _unit_if_known(name):
    """What systemd knows of a service; ``None`` where it isn't clear, and Salt's module may be asked, which
    has no limit in time."""
    if not _is_systemds():
        return None
    try:
        return unit(name)
    except CommandExecutionError:
        if cmha_bounded.hurried():
            raise
        return None


def unit(name):
    """
    What systemd knows of a service. Raises ``CommandExecutionError`` when it doesn't tell.

    name
        The service.

    Returns a mapping: ``there``, ``active``, ``masked``; ``stale``, whether its files have changed since
    systemd read them; ``pid``, of its main process, as text, or "0".

    Source: systemctl(1), ``show``.
    """
    asked = (f"--property={each}" for each in _PROPERTIES)
    answer = cmha_bounded.run(["systemctl", "show", *asked, _unit(name)])
    properties = dict(line.split("=", 1) for line in answer["stdout"].splitlines() if "=" in line)
    if not {"LoadState", "ActiveState"} <= set(properties):
        said = (answer["stderr"] or answer["stdout"]).strip().splitlines() or ["nothing"]
        raise CommandExecutionError(f"can't get the state of {name} from systemd: {said[-1]}")
    active = properties["ActiveState"] in _ACTIVE
    return {
        "there": active or properties["LoadState"] != "not-found",
        "broken": properties["LoadState"] in _BROKEN,
        "active": active,
        "masked": properties["LoadState"] == "masked",
        "stale": properties.get("NeedDaemonReload") == "yes",
        "pid": properties.get("MainPID", "0"),
    }


def _is_systemds():
    return __grains__.get("init") == "systemd"


def _unit(name):
    return name if "." in name else f"{name}.service"
