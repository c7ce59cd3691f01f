"""
What a host knows about why it, or its cluster, went down.
"""

import os
import re
import time

import salt.utils.files
import salt.utils.path

import _cmha

_cmha.refresh()

from _cmha.cib import configuration
from _cmha.util import log_noise

_UPTIME = "/proc/uptime"
_FIRST_PROCESS = "/proc/1/stat"
_SYSLOGS = ("/var/log/syslog", "/var/log/messages")
_WARNINGS = 2000  # lines in which one is looked for
# The kernel's line at a boot; Python and grep read it alike
_BOOT = "kernel: .*Linux version [0-9]"
_UP_TO_THE_SECOND = re.compile(r".*?\d\d:\d\d:\d\d")
_NOT_IN_THE_JOURNAL = (
    "unknown: the journal has lost that boot; mkdir /var/log/journal keeps it on disk"
)


def __virtual__():
    return True


def causes(lines=10, saltenv=None, pillarenv=None):
    """
    What this host knows about why it, or its cluster, went down.

    lines
        How many lines of each log, at most.
    saltenv, pillarenv
        See ``cmha_host.fitness``.

    Returns a mapping: ``booted`` (seconds of the epoch), ``logs`` (name to lines: the end of the boot before
    this one, what the cluster's daemons said last), ``service`` (``running``, ``stopped``, or why nobody can
    tell), ``cib_written`` (when Pacemaker last saved its CIB here, as it does at each start, or ``None``).

    Source: ``journalctl(1)``; on a host without it, or whose journal is in memory, syslog's files.

    CLI Example:

    .. code-block:: bash

        salt cms1 cmha_causes.causes
    """
    cib = configuration.file()
    return {
        "booted": booted(),
        "cib_written": int(os.path.getmtime(cib)) if os.path.exists(cib) else None,
        "logs": _logs(int(lines)),
        "service": __salt__["cmha_host.service"](saltenv, pillarenv),
    }


def why_fenced(node):
    """
    Why this host's Pacemaker wanted to have another node fenced the last time, in Pacemaker's words; ``None``
    where it says nothing of that. A fencing that a person wanted doesn't count.

    node
        Its name.

    Source: the scheduler's warnings, in Pacemaker's lib/pengine/unpack.c.

    CLI Example:

    .. code-block:: bash

        salt cms2 cmha_causes.why_fenced cms1
    """
    if salt.utils.path.which("journalctl"):
        show = ("journalctl", "--no-pager", "--quiet", "--output=cat", "--unit=pacemaker")
        said = _said(*show, "--priority=warning", f"--lines={_WARNINGS}")
    else:
        said = _said("tail", "--quiet", f"--lines={_WARNINGS}", *_SYSLOGS)
    reasons = re.findall(
        rf"(?m)\b[Nn]ode {re.escape(node)} will be fenced:? (.+)$", "\n".join(said)
    )
    return reasons[-1] if reasons else None


def booted():
    """
    When this host has booted, in seconds of the epoch, by its own clock.

    CLI Example:

    .. code-block:: bash

        salt cms1 cmha_causes.booted
    """
    return int(time.time() - up())


def up():
    """
    For how many seconds this host has been up: since its first process began, since in a container the rest
    is the machine's.

    Source: ``proc(5)``. Salt's ``status.uptime`` would count the users who are logged in, too.

    CLI Example:

    .. code-block:: bash

        salt cms1 cmha_causes.up
    """
    with salt.utils.files.fopen(_UPTIME) as file:
        of_machine = float(file.read().split()[0])
    with salt.utils.files.fopen(_FIRST_PROCESS) as file:
        # after the name, which may have spaces; in clock ticks since the machine has booted
        ticks = int(file.read().rpartition(")")[2].split()[19])
    return of_machine - ticks / os.sysconf("SC_CLK_TCK")


def _logs(lines):
    if not salt.utils.path.which("journalctl"):
        return _syslog(lines)
    show = ("journalctl", "--no-pager", "--quiet", "--output=short-iso")
    units = [f"--unit={daemon}" for daemon in ("corosync", "corosync-qdevice", "pacemaker")]
    logs = {
        "last lines of the boot before": _said(*show, "--boot=-1", f"--lines={20 * lines}"),
        "warnings of the boot before": _said(*show, "--boot=-1", "--priority=warning"),
        "warnings since this boot": _said(*show, "--boot=0", "--priority=warning"),
        "corosync and pacemaker": _said(*show, *units, f"--lines={50 * lines}"),
    }
    has_boot_before = bool(logs["last lines of the boot before"])
    logs = {name: _last(said, lines) for name, said in logs.items()}
    if has_boot_before:
        return logs
    before = _syslog_before_boot(100 * lines)
    daemons = _of_daemons(before) + logs["corosync and pacemaker"]
    return {
        **logs,
        "last lines of the boot before": _last(before, lines) or _end_of_syslog(lines),
        "warnings of the boot before": [_NOT_IN_THE_JOURNAL],
        "corosync and pacemaker": _last(daemons, lines),
    }


def _last(said, lines):
    return log_noise.without_noise(said)[-lines:]


def _syslog_before_boot(lines):
    """The end of the boot before this one; nothing where syslog doesn't show where this one began."""
    for path in _SYSLOGS:
        # a crash leaves zeros in the file
        found = _said("grep", "--text", f"--before-context={lines}", _BOOT, path)
        said = [line.replace("\0", "") for line in found[-lines - 1 :]]
        if len(said) < 2:
            continue
        *before, boot = said
        # some kernels say something else first
        second = _UP_TO_THE_SECOND.match(boot)
        while second and before and before[-1].startswith(second[0]):
            before.pop()
        starts = [number for number, line in enumerate(before) if re.search(_BOOT, line)]
        return before[max(starts, default=0) :]
    return []


def _end_of_syslog(lines):
    said = _syslog(lines)["syslog"]
    return said and ["syslog doesn't show where this boot began; its last lines:", *said]


def _syslog(lines):
    """It doesn't know boots: what came after the crash may be all that its end holds."""
    said = _said("tail", "--quiet", f"--lines={100 * lines}", *_SYSLOGS)
    return {"syslog": _last(said, lines), "corosync and pacemaker": _last(_of_daemons(said), lines)}


def _of_daemons(said):
    return [line for line in said if any(daemon in line for daemon in ("corosync", "pacemaker"))]


def _said(*command):
    answer = __salt__["cmha_bounded.run"](list(command))
    return answer["stdout"].splitlines() if answer["stdout"] else []
