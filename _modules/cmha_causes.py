"""Evidence of why a host or its cluster went down."""

import _cmha

_cmha.refresh()

from _cmha.host.answers import cmha_causes
from _cmha.host.system import uptime


def causes(lines=10, saltenv=None, pillarenv=None):
    """
    Collect logs and other evidence of why this host or its cluster went down.

    lines
        How many lines of each log, at most.
    saltenv, pillarenv
        See ``cmha_host.fitness``.

    Returns a mapping: ``booted`` (seconds of the epoch), ``logs`` (lines by log name: the end of the previous
    boot, and the last messages of the cluster's daemons), ``service`` (``running``, ``stopped``, or why the
    state is unknown), ``cib_written`` (when Pacemaker last saved its CIB here, as it does at each start, or
    ``None``).

    CLI Example: ``salt cms1 cmha_causes.causes``
    """
    return cmha_causes.causes(lines, saltenv, pillarenv)


def why_fenced(node):
    """
    Return the reason that Pacemaker on this host logged when it last scheduled the fencing of a node, or
    ``None`` if it logged none. Manual fencing is ignored.

    node
        The node's name.

    CLI Example: ``salt cms2 cmha_causes.why_fenced cms1``
    """
    return cmha_causes.why_fenced(node)


def up():
    """
    Return this host's uptime in seconds. It counts from the start of process 1, so that it is also correct in
    a container.

    CLI Example: ``salt cms1 cmha_causes.up``
    """
    return uptime.up()
