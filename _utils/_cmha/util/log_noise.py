"""
The lines of a log that may tell why a host or its cluster went down, without those that are there every time.
"""

from __future__ import annotations

import re
from collections.abc import Sequence

_ROUTINE = re.compile(
    r"salt-minion\["
    r"|\[(SERV|QB|WD) *\] (Service engine|Unloading|server name|withdrawing|Watchdog not|no resources"
    r"|resource \w+ missing)"
    r"|\[KNET *\] (host: .{0,200}best link|pmtud:|link: Resetting MTU|common:)"
    r"|\[QUORUM\] (Sync|Members|Using)|Completed service synchronization|built-in features"
    r"|\[TOTEM *\] (Initializing|Configuring link|adding new)|Waiting for all cluster members"
    r"|systemd\[1\]: (Starting |Stopping |\S+ Deactivated successfully)|Blind faith"
)
# Of Pacemaker's notices, those on a signal, a lost node or fencing count
_NOTICE = re.compile(r"\]: +(notice|info):")
_NOTABLE = re.compile(
    r"pacemakerd\[.{0,200}(Caught|Shutdown complete)|\blost\b|\bFence |terminated"
)
# What differs between the repetitions of a message: the time, the process, the packets that Corosync misses
_VARYING = re.compile(r"^.*?\d\d:\d\d:\d\d\S*|\[\d+\]|(?<=Retransmit List:).*")


def without_noise(lines: Sequence[str]) -> list[str]:
    """Without routine lines, and of a repeated message only the last."""
    last = {_VARYING.sub("", line): number for number, line in enumerate(lines)}
    return [lines[number] for number in sorted(last.values()) if not _is_routine(lines[number])]


def _is_routine(line: str) -> bool:
    return bool(_ROUTINE.search(line) or (_NOTICE.search(line) and not _NOTABLE.search(line)))
