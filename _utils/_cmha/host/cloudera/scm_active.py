"""
What Cloudera Manager Server's log says of its claim on the database. Since 5.7 a server that finds another
one's fresh claim ends itself, after its init script has said that all is well.
"""

import re
import time

from _cmha.util import regular_file

_LOG = "/var/log/{0}/{0}.log"
_END = 65536  # bytes of the log's end that are read
# What was written earlier says nothing of now
_RECENT = 600
_LATE_SECONDS = 5  # by which Pacemaker may date the start of a unit too late
_FIRST_LINE = "Starting SCM Server"  # of each run

_OWNED = re.compile(
    r"^(?P<time>\d{4}-\d\d-\d\d \d\d:\d\d:\d\d)\b.*The database is owned by (?P<owner>\S+)",
    re.MULTILINE,
)


def owner(service, since=None):
    """
    Who owned the database when this host's server ended its last run for that, in the last ten minutes.

    service
        Name of the service.
    since
        When that run was started, in seconds of the epoch.

    Returns a host's name, as the log has it, or ``None``.

    Source: Cloudera's documentation, "Cloudera Manager Failover Protection".
    """
    try:
        end = regular_file.read_end(_LOG.format(service), _END)
    except OSError:
        return None
    said = list(_OWNED.finditer(end.decode(errors="replace").rpartition(_FIRST_LINE)[2]))
    if not said:
        return None
    try:
        written = time.mktime(time.strptime(said[-1]["time"], "%Y-%m-%d %H:%M:%S"))
    except ValueError:
        return None
    is_news = abs(time.time() - written) < _RECENT and written >= (since or 0) - _LATE_SECONDS
    return said[-1]["owner"] if is_news else None
