"""
What the orchestration has to see of a host before it begins: all of it at once, by one Salt job.
"""

import time

from salt.exceptions import CommandExecutionError, SaltClientError, SaltReqTimeoutError

import _cmha

_cmha.refresh()

from _cmha.util import commands as cmha_advice
from _cmha.util import state_returns


def __virtual__():
    return True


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

    CLI Example:

    .. code-block:: bash

        salt -L cms1,cms2 cmha_look.everything cmha.host,cmha.corosync
    """
    said = {"saltenv": saltenv, "pillarenv": pillarenv}
    environment = {key: value for key, value in said.items() if value}
    with __salt__["cmha_bounded.look"]():
        return _seen(sls, environment)


def _seen(sls, environment):
    began = time.time()
    # first, since all else can go by the pillar that they get
    states = _tested(sls, environment) if __salt__["cmha_corosync.running"]() else None
    fitness = {**__salt__["cmha_host.fitness"](**environment), "time": began}
    seen = dict.fromkeys(("to_do", "files", "pending", "health"))
    if fitness["running"]:
        seen = {
            "to_do": state_returns.to_do(states),
            "files": state_returns.files_to_do(states),
            "pending": __salt__["cmha_host.pending"](planned=True, **environment),
            "health": __salt__["cmha_host.health"](**environment),
        }
    return {"fitness": fitness, **seen, "spent": time.time() - began}


def _tested(sls, environment):
    try:
        return __salt__["state.apply"](sls, test=True, **environment)
    except (SaltClientError, SaltReqTimeoutError) as error:
        raise CommandExecutionError(cmha_advice.no_pillar(error)) from None
