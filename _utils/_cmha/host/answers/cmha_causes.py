"""
What a host knows about why it, or its cluster, went down.
"""

import os
import re

import salt.utils.files
import salt.utils.path

from _cmha.cib import configuration
from _cmha.host.answers import cmha_host
from _cmha.host.system import cmha_bounded, uptime
from _cmha.util import log_ends, log_noise

_SYSLOGS = ("/var/log/syslog", "/var/log/messages")
_WARNINGS = 2000  # lines in which one is looked for
# The kernel's line at a boot; Python and grep read it alike
_BOOT = "kernel: .*Linux version [0-9]"
_UP_TO_THE_SECOND = re.compile(r".*?\d\d:\d\d:\d\d")
_NOT_IN_THE_JOURNAL = (
    "unknown: the journal has no entries from the previous boot; to keep the journal on disk, run mkdir "
    "/var/log/journal"
)


def causes(lines=10, saltenv=None, pillarenv=None):
    """What this host knows about why it, or its cluster, went down.

    Source: ``journalctl(1)``; on a host without it, or whose journal is in memory, syslog's files.
    """
    cib = configuration.file()
    logs, ends = _logs(int(lines))
    return {
        "booted": uptime.booted(),
        "cib_written": int(os.path.getmtime(cib)) if os.path.exists(cib) else None,
        "logs": logs,
        "ends": ends,
        "service": cmha_host.service(saltenv, pillarenv),
    }


def why_fenced(node):
    """Why this host's Pacemaker wanted to have another node fenced the last time, in Pacemaker's words;
    ``None`` where it says nothing of that.

    Source: the scheduler's warnings, in Pacemaker's lib/pengine/unpack.c.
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


def _logs(lines):
    """Their last lines by name; and how the ``boot`` before and the ``cluster`` have ended."""
    if not salt.utils.path.which("journalctl"):
        logs = _syslog(lines)
        return logs, _ends(_syslog_before_boot(100 * lines), logs["corosync and pacemaker"])
    show = ("journalctl", "--no-pager", "--quiet", "--output=short-iso")
    units = [f"--unit={daemon}" for daemon in ("corosync", "corosync-qdevice", "pacemaker")]
    logs = {
        "last lines of the boot before": _said(*show, "--boot=-1", f"--lines={20 * lines}"),
        "warnings of the boot before": _said(*show, "--boot=-1", "--priority=warning"),
        "warnings since this boot": _said(*show, "--boot=0", "--priority=warning"),
        "corosync and pacemaker": _said(*show, *units, f"--lines={50 * lines}"),
    }
    before, of_cluster = logs["last lines of the boot before"], logs["corosync and pacemaker"]
    logs = {name: _last(said, lines) for name, said in logs.items()}
    if before:
        return logs, _ends(before, of_cluster)
    before = _syslog_before_boot(100 * lines)
    daemons = _of_daemons(before) + logs["corosync and pacemaker"]
    return {
        **logs,
        "last lines of the boot before": _last(before, lines) or _end_of_syslog(lines),
        "warnings of the boot before": [_NOT_IN_THE_JOURNAL],
        "corosync and pacemaker": _last(daemons, lines),
    }, _ends(before, of_cluster)


def _ends(of_boot_before, of_cluster):
    return {"boot": log_ends.of_boot(of_boot_before), "cluster": log_ends.of_cluster(of_cluster)}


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
    answer = cmha_bounded.run(list(command))
    return answer["stdout"].splitlines() if answer["stdout"] else []
