"""What a host knows about why it, or its cluster, went down."""

import _cmha

_cmha.refresh()

from _cmha.host.answers import cmha_causes
from _cmha.host.system import uptime
from _cmha.released import doors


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

    CLI Example: ``salt cms1 cmha_causes.causes``
    """
    return cmha_causes.causes(lines, saltenv, pillarenv)


def why_fenced(node):
    """
    Why this host's Pacemaker wanted to have another node fenced the last time, in Pacemaker's words; ``None``
    where it says nothing of that. A fencing that a person wanted doesn't count.

    node
        Its name.

    CLI Example: ``salt cms2 cmha_causes.why_fenced cms1``
    """
    return cmha_causes.why_fenced(node)


def up():
    """
    For how many seconds this host has been up: since its first process began, since in a container the rest
    is the machine's.

    CLI Example: ``salt cms1 cmha_causes.up``
    """
    return uptime.up()


doors.add_old_names(globals())
