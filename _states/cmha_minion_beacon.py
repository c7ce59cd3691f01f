"""
A beacon of this minion: it runs now, and again after each start of the minion.

Salt's own state ``beacon.present`` reports no change when it adds one, and predicts none; and its ``save``
writes every beacon that happens to run into one file. This one keeps a file of its own, and tells the
minion at once.
"""

import functools
import os

import salt.utils.files
import salt.utils.yaml

import _cmha

_cmha.refresh()

from _cmha.host.configuration import formula_map
from _cmha.host.system import cmha_bounded

# In __context__: the running minion's beacons, and the file client of the run of states in which it was asked
_RUNNING = "cmha.beacons"


def __virtual__():
    return True


def present(name, settings):
    """
    Configure a beacon, in a file and in the running minion.

    name
        The beacon's module.
    settings
        Its settings, a mapping.

    .. code-block:: yaml

        cmha_alerts:
          cmha_minion_beacon.present:
            - settings: {site: east, pair: cms, spool: /var/spool/cmha/alerts, interval: 2}
    """
    if formula_map.by_ssh():
        return _without_minion(name)
    wanted = [{key: value} for key, value in settings.items()]
    beacons = {**_of_main_file(), name: wanted}
    text = salt.utils.yaml.safe_dump({"beacons": beacons}, default_flow_style=False)
    ret = __states__["file.managed"](_file(name), contents=text, mode="0644", makedirs=True)
    return _applied_to_minion(
        _without_old_file(ret, name), name, wanted, lambda: _add(name, wanted)
    )


def absent(name):
    """
    Remove a beacon from its file and from the running minion.

    name
        The beacon's module.

    .. code-block:: yaml

        cmha_alerts:
          minion_beacon.absent
    """
    if formula_map.by_ssh():
        return _without_minion(name)
    ret = _without_old_file(__states__["file.absent"](_file(name)), name)
    return _applied_to_minion(ret, name, None, lambda: __salt__["beacons.delete"](name))


def _without_minion(name):
    comment = "skipped: beacons need a running minion, and salt-ssh has none"
    return {"name": name, "result": True, "changes": {}, "comment": comment}


def _without_old_file(ret, name):
    old = _file(name, prefix="")
    if ret["result"] is False or not os.path.lexists(old):
        return ret
    removed = __states__["file.absent"](old)
    return {**removed, "changes": {**ret["changes"], **removed["changes"]}}


def _file(name, prefix="_"):
    """Formulas that empty minion.d spare what begins with an underscore, as Salt's own _schedule.conf."""
    directory = os.path.dirname(os.path.join(__opts__["config_dir"], __opts__["default_include"]))
    return os.path.join(directory, f"{prefix}{name}.conf")


def _of_main_file():
    """The beacons of the minion's main file: Salt forgets them all when one of the others names any."""
    try:
        with salt.utils.files.fopen(__opts__["conf_file"]) as file:
            said = salt.utils.yaml.safe_load(file)
    except (KeyError, OSError, salt.utils.yaml.YAMLError):  # of that Salt itself complains
        return {}
    beacons = said.get("beacons") if isinstance(said, dict) else None
    return beacons if isinstance(beacons, dict) else {}


def _applied_to_minion(ret, name, wanted, tell):
    """What became of the file, and then of the running minion."""
    ret = {**ret, "name": name}
    running = _running()
    # No list: no minion runs here (salt-call), and the next one reads the file.
    if ret["result"] is False or running is None:
        return ret
    to_do, changes = [], {}
    if running.get(name) != wanted:
        to_do.append(tell)
        changes["running minion"] = {"old": running.get(name), "new": wanted}
    # as after beacons.disable, which is for all of them
    if wanted and running.get("enabled") is False:
        to_do.append(__salt__["beacons.enable"])
        changes["beacons of the running minion"] = {"old": "disabled", "new": "enabled"}
    if not to_do:
        return ret
    changes = {**ret["changes"], **changes}
    if __opts__["test"]:
        comment = f"the running minion would load the beacon {name}"
        return {**ret, "result": None, "changes": changes, "comment": comment}
    __context__.pop(_RUNNING, None)
    for each in to_do:
        answer = each()
        if not answer["result"]:
            return {**ret, "result": False, "comment": answer["comment"]}
    return {**ret, "changes": changes, "comment": f"the running minion's beacon {name} was updated"}


def _running():
    """The running minion's beacons. It takes its time to answer."""
    ask = functools.partial(__salt__["beacons.list"], return_yaml=False)
    return cmha_bounded.once_a_run(_RUNNING, lambda: cmha_bounded.once(("beacons",), ask))


def _add(name, wanted):
    # A highstate syncs modules without a word to the running minion.
    __salt__["saltutil.refresh_beacons"]()
    is_there = name in __salt__["beacons.list"](return_yaml=False)
    return __salt__["beacons.modify" if is_there else "beacons.add"](name, wanted)
