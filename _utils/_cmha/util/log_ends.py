"""How a host's boot, or its cluster, has ended, by the last lines of its log. Pure."""

from __future__ import annotations

import re
from collections.abc import Sequence

# Sources: pacemaker-controld's controld_fencing.c, sbd's do_exit; systemd and sysvinit at a shutdown;
# pacemakerd and Corosync at a clean stop
_FENCING = re.compile(
    r"We were allegedly just fenced|sbd\S*: .*(Rebooting system|Received command (reset|off))"
)
_SHUTDOWN = re.compile(
    r"systemd-shutdown|Journal stopped|systemd\[1\]: Reached target .*(Shutdown|Reboot|Power.?Off|Halt)"
    r"|System is (rebooting|powering down)|shutting down for system|Switching to runlevel: [06]"
)
_STOP = re.compile(r"pacemakerd.*Shutdown complete|Corosync Cluster Engine exiting normally")
_START = re.compile(r"Starting Pacemaker|Corosync Cluster Engine .* starting up")


def of_boot(lines: Sequence[str]) -> str | None:
    """``fencing``, ``shutdown`` or ``abrupt``; ``None`` without a log."""
    if any(map(_FENCING.search, lines)):
        return "fencing"
    if any(map(_SHUTDOWN.search, lines)):
        return "shutdown"
    return "abrupt" if lines else None


def of_cluster(lines: Sequence[str]) -> str | None:
    """The same of the daemons' last run, where the host has stayed up."""
    starts = [number for number, line in enumerate(lines) if _START.search(line)]
    last_run = lines[max(starts, default=0) :]
    if any(map(_FENCING.search, last_run)):
        return "fencing"
    if any(map(_STOP.search, last_run)):
        return "shutdown"
    return "abrupt" if last_run else None
