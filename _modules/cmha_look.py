"""What the orchestration has to see of a host before it begins: all of it at once, by one Salt job."""

import _cmha

_cmha.refresh()

from _cmha.host.answers import cmha_look


def everything(sls, saltenv=None, pillarenv=None):
    """
    Whether this host can be worked on; and, where Corosync runs, whether there is anything to do. Touches
    nothing.

    sls
        The state files that the orchestration would apply here, separated by commas.
    saltenv, pillarenv
        See ``cmha_host.fitness``.

    Returns a mapping: ``fitness`` (see ``cmha_host.fitness``), ``spent`` (seconds since its ``time``),
    and, where Corosync runs, else ``None``: ``to_do`` (a list of the states that would do something, or
    why nobody can tell), ``files`` (the state files that these are in, see
    ``state_returns.files_to_do``), ``pending`` (see ``cmha_host.pending``, from pillar) and ``health``
    (see ``cmha_host.health``).

    CLI Example: ``salt -L cms1,cms2 cmha_look.everything cmha.host,cmha.corosync``
    """
    return cmha_look.everything(sls, saltenv, pillarenv)
