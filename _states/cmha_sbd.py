"""
SBD as pillar sets it up: its settings, and the disks by which hosts fence each other.
"""

from salt.exceptions import CommandExecutionError

import _cmha

_cmha.refresh()

from _cmha.host.fencing import watchdog_timeout
from _cmha.host.sbd import cmha_sbd, sbd_disk, watchdog
from _cmha.util import findings


def __virtual__():
    return True


def can_run(name, wanted):
    """
    Check that SBD's watchdog and disks are available on this host. Changes nothing, but loads softdog.

    name
        The cluster_name.
    wanted
        SBD's settings, disks and times, as in the example.

    .. code-block:: yaml

        cmf:
          cmha_sbd.can_run:
            - wanted: {settings: {SBD_WATCHDOG_DEV: /dev/watchdog}, disks: [], timeout: 5, sync_timeout: null}
    """
    wrong = cmha_sbd.unfit(wanted)
    if not wrong and not __opts__["test"]:
        wrong = list(filter(None, [watchdog.load(wanted["settings"]["SBD_WATCHDOG_DEV"])]))
    return {
        "name": name,
        "result": not wrong,
        "changes": {},
        "comment": findings.join(wrong) or "SBD's watchdog and disks are available on this host",
    }


def configured(name, settings, waits=False):
    """
    Write settings to SBD's configuration file, and keep its other lines. A running SBD keeps its old settings
    until the cluster restarts on this host. If the cluster relies on watchdogs and needs a longer
    ``stonith-watchdog-timeout``, that is raised first. If it can't be raised because the cluster is stopped,
    the file is left unchanged.

    name
        The file.
    settings
        Mapping of names to text, as the file has them. A setting whose value is ``None`` is removed.
    waits
        Only raise that property, and leave the file unchanged.

    .. code-block:: yaml

        /etc/default/sbd:
          cmha_sbd.configured:
            - settings: {SBD_DEVICE: '"/dev/disk/by-id/scsi-3600a0b80"', SBD_WATCHDOG_TIMEOUT: '5'}
    """
    try:
        if not watchdog_timeout.gives_time(settings, test=__opts__["test"]):
            said = (
                "SBD's settings stay as they are until the cluster runs: Pacemaker's "
                "stonith-watchdog-timeout has to be raised first"
            )
            return {"name": name, "result": True, "changes": {}, "comment": said}
    except CommandExecutionError as error:
        return {"name": name, "result": False, "changes": {}, "comment": str(error)}
    if waits:
        said = "SBD gets its settings when Corosync has got its own"
        return {"name": name, "result": True, "changes": {}, "comment": said}
    present = {key: value for key, value in settings.items() if value is not None}
    ret = _write(name, present)
    for key in settings:
        if key not in present and ret["result"] is not False:
            ret = _remove(name, key, ret)
    return ret


def _write(name, settings):
    how = {"key_values": settings, "separator": "=", "uncomment": "#", "append_if_not_found": True}
    if __opts__["test"]:
        # its package may be yet to come
        return __states__["file.keyvalue"](name, ignore_if_missing=True, **how)
    cmha_sbd.remember()
    if __salt__["file.file_exists"](name):
        # nothing but an end of its last line, which what is new would join
        __salt__["file.append"](name)
        for key, value in settings.items():
            # file.keyvalue doesn't see a line with blanks around its key, or a continued one; systemd does
            loose = rf"^(?!{key}=[^\\\n]*$)[ \t]*{key}[ \t]*=(?:\\\n|[^\n])*"
            __salt__["file.replace"](name, loose, f"{key}={value}", backup=False)
    return __states__["file.keyvalue"](name, **how)


def _remove(name, key, ret):
    """Returns ``ret`` with that change."""
    line = rf"^[ \t]*{key}[ \t]*=(?:\\\n|[^\n])*\n?"
    is_test = __opts__["test"]
    diff = __salt__["file.replace"](
        name, line, "", backup=False, dry_run=is_test, ignore_if_missing=True
    )
    if not diff:
        return ret
    return {
        **ret,
        "result": None if is_test else True,
        "changes": {**ret["changes"], "diff": ret["changes"].get("diff", "") + diff},
        "comment": f"{key} {'would be' if is_test else 'was'} removed from {name}",
    }


def disks_prepared(name, wanted, here=True):
    """
    Initialize empty disks for SBD. If a disk holds other data, it is left unchanged and the state fails.

    name
        The cluster_name.
    wanted
        See ``can_run``.
    here
        Whether this host initializes the disks; only one host of a pair does.

    .. code-block:: yaml

        cmf:
          cmha_sbd.disks_prepared:
            - wanted: {disks: [/dev/disk/by-id/scsi-3600a0b80], timeout: null, sync_timeout: null}
    """
    disks = wanted["disks"]
    ret = {
        "name": name,
        "result": True,
        "changes": {},
        "comment": f"{' and '.join(disks)}: prepared for SBD",
    }
    try:
        wrong = [why for disk in disks if (why := sbd_disk.unfit(disk, wanted))]
        if wrong:
            return {**ret, "result": False, "comment": findings.join(wrong)}
        new = [disk for disk in disks if sbd_disk.head(disk) is None]
        if not new:
            return ret
        if not here:
            return {**ret, "comment": f"the other host prepares {' and '.join(new)}"}
        if not __opts__["test"]:
            for disk in new:
                sbd_disk.create(disk, wanted)
    except CommandExecutionError as error:
        return {**ret, "result": False, "comment": str(error)}
    return {
        **ret,
        "result": None if __opts__["test"] else True,
        "changes": {disk: {"old": "empty", "new": "prepared for SBD"} for disk in new},
    }
