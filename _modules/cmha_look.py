"""All facts that the orchestration needs from a host before it begins, collected in one Salt job."""

import _cmha

_cmha.refresh()

from _cmha.host.answers import cmha_look


def everything(sls, saltenv=None, pillarenv=None):
    """
    Run this host's preflight checks and, if Corosync is running, find out whether anything needs to change.
    Changes nothing.

    sls
        The state files that the orchestration would apply here, separated by commas.
    saltenv, pillarenv
        See ``cmha_host.fitness``.

    Returns a mapping: ``fitness`` (see ``cmha_host.fitness``), ``spent`` (seconds since its ``time``),
    and four keys that are ``None`` unless Corosync is running: ``to_do`` (the states that would change
    something, or why that is unknown), ``files`` (the state files that contain them), ``pending`` (see
    ``cmha_host.pending``, from pillar) and ``health`` (see ``cmha_host.health``).

    CLI Example: ``salt -L cms1,cms2 cmha_look.everything cmha.host,cmha.corosync``
    """
    return cmha_look.everything(sls, saltenv, pillarenv)
