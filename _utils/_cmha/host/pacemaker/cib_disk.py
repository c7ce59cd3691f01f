"""
The CIB on this host's disk: the configuration with which the cluster starts when all its hosts were down.
"""

import email.utils
import os
import shutil
import tempfile
from xml.etree import ElementTree

import salt.utils.files
from salt.exceptions import CommandExecutionError

from _cmha.cib import configuration as cib_configuration
from _cmha.cib import first_start
from _cmha.host.dunders import __grains__
from _cmha.host.pacemaker import crm
from _cmha.host.system import cmha_bounded
from _cmha.util import limits, polling, private_file, regular_file
from _cmha.util.host_fault import HostFaultError

_WRITTEN = 3  # seconds within which a change is on the disk
# The CIB manager, by its name before Pacemaker 2 or since, writes again when it gets this signal
_WRITE_AGAIN = ("pkill", "-PIPE", "-U", "root,hacluster", "-x", "cib|pacemaker-based")
# Only a change of the configuration is written: a property that nobody knows comes, and goes
_PROPERTY = ("crm_attribute", "--type", "crm_config", "--name", "cmha-saved")


def outdated(xml):
    """
    Whether this host's disk has an older configuration than the cluster. Pacemaker stops writing it for good
    when one attempt fails, as on a full disk, and goes on with what it has in memory.

    xml
        The CIB as text, as ``crm.query`` gives it.

    Returns the versions on the disk and in the cluster, as ``['0.12', '0.15']``; an empty list where the disk
    has the cluster's configuration, or gets it within 3 seconds.

    Source: Pacemaker's daemons/based/based_io.c, "Disabling CIB disk writes after failure".
    """
    live = ElementTree.fromstring(xml)
    waited = polling.until(
        lambda: ElementTree.fromstring(_on_disk()),
        _WRITTEN,
        0.2,
        is_reached=lambda saved: _is_whole(saved, live),
    )
    return [] if waited else [".".join(map(str, _version(each))) for each in (waited.seen, live)]


def save():
    """Have Pacemaker save its configuration on this host's disk again, see ``outdated``."""
    for command in (_WRITE_AGAIN, (*_PROPERTY, "--update", "1"), (*_PROPERTY, "--delete")):
        answer = cmha_bounded.run(list(command))
        if answer["retcode"] != 0:
            said = answer["stderr"].strip() or f"exit {answer['retcode']}"
            raise CommandExecutionError(f"{__grains__['id']}: {command[0]} failed: {said}")
    if outdated(crm.query()):
        place = os.path.dirname(cib_configuration.file())
        raise HostFaultError(
            f"{__grains__['id']}: Pacemaker still can't save its configuration in {place}",
            "check the free space, and search Pacemaker's log for 'disk writes'",
        )


def is_new() -> bool:
    """Whether Pacemaker has never had a CIB on this host, not even an older copy to fall back on."""
    place = os.path.dirname(cib_configuration.file())
    return os.path.isdir(place) and not any(name.startswith("cib") for name in os.listdir(place))


def begin() -> bool:
    """Put the CIB of a first start on a new host's disk, see ``first_start``."""
    if not is_new():
        return False
    run, path = cmha_bounded.run, cib_configuration.file()
    value = first_start.choose_value(crm.version())
    setting = ["--name", first_start.NAME, "--update", value, "--id", first_start.ID]
    # not beside its place, which is hacluster's
    with tempfile.TemporaryDirectory() as own:
        draft = os.path.join(own, "draft.xml")
        with salt.utils.files.fopen(draft, "w") as file:
            file.write(run(["cibadmin", "--empty"])["stdout"])
        if run(["crm_attribute", *setting], env={"CIB_file": draft})["retcode"] != 0:
            return False
        with private_file.open_directory(os.path.dirname(path)) as place:
            owner, only_new = os.fstat(place), os.O_WRONLY | os.O_CREAT | os.O_EXCL
            descriptor = os.open(os.path.basename(path), only_new, 0o600, dir_fd=place)
        with os.fdopen(descriptor, "wb") as file, salt.utils.files.fopen(draft, "rb") as text:
            os.fchown(descriptor, owner.st_uid, owner.st_gid)
            shutil.copyfileobj(text, file)
    return True


def _is_whole(saved, live):
    """Whether each change is saved. Somebody may have raised the version alone, which isn't written."""
    if _version(saved) >= _version(live):
        return True
    return _changed(saved) >= _changed(live) and _configuration(saved) == _configuration(live)


def _version(cib):
    return tuple(int(cib.get(name, "0")) for name in ("admin_epoch", "epoch"))


def _changed(cib):
    """When its configuration was changed the last time, as in ``Mon Dec 21 00:18:29 2026``."""
    return email.utils.parsedate(cib.get("cib-last-written", "")) or ()


def _configuration(cib):
    found = cib.find("configuration")
    text = "<none/>" if found is None else ElementTree.tostring(found, encoding="unicode")
    return ElementTree.canonicalize(text, strip_text=True)


def _on_disk():
    try:
        cib = regular_file.read(cib_configuration.file(), limits.CIB.length)
        return cib_configuration.masked_xml(cib.decode())
    except (OSError, ValueError):  # not there, or no CIB
        return cib_configuration.empty()
