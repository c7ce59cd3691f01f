"""
The formula on a host that salt-ssh reaches.

salt-ssh renders state files at the master, and gives no pillar to the modules that these ask on the host. So
it gets one state, which takes the formula along. That renders and applies it on the host.
"""

import importlib
import os
import sys

try:
    from salt.utils import secret  # Salt 3008 masks pillar
except ImportError:
    secret = None

# What Salt takes over of each state that another one has run
_OF_A_STATE = ("name", "result", "comment", "changes", "duration", "start_time")


def __virtual__():
    return True


def applied(name, files):
    """
    Render a state file on this host, and apply it, with the pillar that salt-ssh has brought.

    name
        The state file.
    files
        The directory with all that it needs, as ``salt://…``: salt-ssh brings what a state names so.

    Each of its states is in the output as if it were applied by itself.

    Source: ``sub_state_run`` in Salt's manual, "Writing Salt States".

    .. code-block:: yaml

        cmha by salt-ssh:
          salt_ssh.applied:
            - name: cmha
            - files: salt://cmha
    """
    # salt-ssh has brought those that the master once synced for itself; Salt 3006 no utility modules at all
    for kind in ("utils", "modules", "states"):
        __salt__[f"saltutil.sync_{kind}"](saltenv=__env__, refresh=False)
    how = {"saltenv": __env__, "pillar": _pillar(), "test": __opts__["test"]}
    # this run is the one that Salt would wait for
    states = __salt__["state.sls"](name, concurrent=True, **how)
    why = _why_failed(states)
    comment = why or f"{files} was rendered on the host"
    ret = {"name": name, "result": not why, "changes": {}, "comment": comment}
    if not isinstance(states, dict):
        return ret
    warnings = [line for each in states.values() for line in each.get("warnings", ())]
    return {
        **ret,
        "sub_state_run": _in_order(states),
        **({"warnings": warnings} if warnings else {}),
    }


def _why_failed(states):
    """salt-ssh doesn't bring the library: it is here only after the sync."""
    directory = os.path.join(__opts__["extension_modules"], "utils")
    if directory not in sys.path:
        sys.path.append(directory)
    importlib.invalidate_caches()
    return importlib.import_module("_cmha.util.state_returns").why_failed(states)


def _pillar():
    """Never an empty one: by that the formula knows that salt-ssh renders it."""
    brought = {key: secret.expose(each) if secret else each for key, each in __pillar__.items()}
    return {"cmha": None, **brought}


def _in_order(states):
    tags = sorted(states, key=lambda tag: states[tag]["__run_num__"])
    return [
        {"low": _low(tag), **{key: states[tag][key] for key in _OF_A_STATE if key in states[tag]}}
        for tag in tags
    ]


def _low(tag):
    return dict(zip(("state", "__id__", "name", "fun"), tag.split("_|-")))
