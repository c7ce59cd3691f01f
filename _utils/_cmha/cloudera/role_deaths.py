"""How often each role of the Management Service has died, by the log of the supervisor that restarts it."""

from __future__ import annotations

import contextlib
import re
import time

from _cmha.cloudera import life
from _cmha.cloudera.host_files import HostFiles
from _cmha.util import regular_file

LOG = "/var/log/cloudera-scm-agent/supervisord.log"
_LAST_BYTES = 64 * 1024
# A stop that somebody has asked for is logged as "stopped".
# A command's process has more words behind the type.
_END = re.compile(
    r"^(?P<time>[-\d]{10} [:\d]{8}),\d+ \w+ (?P<how>exited|stopped): \d+-cloudera-mgmt-(?P<role>[A-Z_]+) ",
    re.M,
)


def count(host: HostFiles, since: float, now: float) -> dict[str, int]:
    """By role, its deaths in a row. A role is forgiven as the server is: when it has lived for 15 minutes,
    or somebody has restarted it. The times are seconds of the epoch."""
    deaths: dict[str, list[float]] = {}
    with contextlib.suppress(OSError, ValueError, OverflowError):
        log = regular_file.read_end(host.root + LOG, _LAST_BYTES).decode(errors="replace")
        for end in _END.finditer(log):
            when = time.mktime(time.strptime(end["time"], "%Y-%m-%d %H:%M:%S"))
            earlier = deaths.pop(end["role"], [])
            if end["how"] == "exited" and when >= since:
                deaths[end["role"]] = [*earlier, when] if _is_recent(earlier, when) else [when]
    return {role: len(each) for role, each in deaths.items() if _is_recent(each, now)}


def _is_recent(deaths: list[float], now: float) -> bool:
    return bool(deaths) and now - deaths[-1] < life.STEADY_SECONDS
