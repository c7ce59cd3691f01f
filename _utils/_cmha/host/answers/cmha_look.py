"""
What the orchestration has to see of a host before it begins: all of it at once, by one Salt job.
"""

import time

from salt.exceptions import SaltClientError, SaltReqTimeoutError

from _cmha.host.answers import cmha_host
from _cmha.host.corosync import cmha_corosync
from _cmha.host.dunders import __salt__
from _cmha.host.system import cmha_bounded
from _cmha.util import commands as cmha_advice
from _cmha.util import state_returns


def everything(sls, saltenv=None, pillarenv=None):
    """Whether this host can be worked on; and, where Corosync runs, whether there is anything to do."""
    said = {"saltenv": saltenv, "pillarenv": pillarenv}
    environment = {key: value for key, value in said.items() if value}
    with cmha_bounded.look():
        return _seen(sls, environment)


def _seen(sls, environment):
    began = time.time()
    # first, since all else can go by the pillar that they get
    states = _tested(sls, environment) if cmha_corosync.running() else None
    is_idle = not state_returns.to_do(states)
    fitness = {**cmha_host.fitness(**environment, is_idle=is_idle), "time": began}
    seen = dict.fromkeys(("to_do", "files", "pending", "health"))
    if fitness["running"]:
        seen = {
            "to_do": state_returns.to_do(states),
            "files": state_returns.files_to_do(states),
            "pending": cmha_host.pending(planned=True, **environment),
            "health": cmha_host.health(**environment),
        }
    return {"fitness": fitness, **seen, "spent": time.time() - began}


def _tested(sls, environment):
    try:
        return __salt__["state.apply"](sls, test=True, **environment)
    except (SaltClientError, SaltReqTimeoutError) as error:
        raise cmha_advice.no_pillar(error) from None
