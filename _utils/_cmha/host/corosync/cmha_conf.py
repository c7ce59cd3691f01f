"""
corosync.conf and Corosync's key: as pillar declares them, and as they are here.
"""

import hashlib
import os
import tempfile

from _cmha.corosync import conf as corosync_conf
from _cmha.corosync import nodelist
from _cmha.corosync import render as corosync_text
from _cmha.corosync import totem as corosync_totem
from _cmha.host.corosync import cmha_corosync, corosync_authkey
from _cmha.host.dunders import __grains__
from _cmha.host.system import cmha_bounded, cmha_daemons
from _cmha.pillar import site as cmha_site
from _cmha.util import private_file
from _cmha.util.findings import WARNING, Finding

_IN_MEMORY = "/run"

# What both hosts have to start with, and an orchestration that was cut short has left in the file
_ALONE = "a host that boots alone wouldn't find its peer: run the orchestration before either host reboots"


def whose(nodes):
    """
    Whose corosync.conf this host has.

    nodes
        The nodes of its pair, as the map has them.

    Returns ``none``, ``cmha``, ``this pair``, ``packaged`` or ``another``.
    """
    return nodelist.whose(cmha_corosync.conf(), nodes, nodelist.resolve)


def text(cmha):
    """The corosync.conf that this host gets."""
    return corosync_text.text(cmha)


def in_use():
    """Whether a Corosync runs here, which goes on with the corosync.conf that it has read, whatever becomes
    of the file."""
    with cmha_bounded.rendering():
        return cmha_corosync.running()


def is_unauthenticated(nodes, major):
    """Whether this host has a corosync.conf of its pair that uses no key."""
    keys = corosync_conf.keys(cmha_corosync.conf())
    return not corosync_totem.authenticates(keys, major) and whose(nodes) in ("cmha", "this pair")


def declared(cmha, pillar, own_key=None):
    """
    What ``corosync.pending`` is to compare with.

    cmha
        What the map gives this host, see ``cmha.mapping``.
    pillar
        The value of the pillar key ``cmha``, which has the key.
    own_key
        The fingerprint of a key that this host is about to get, where pillar has none.

    Returns the text of corosync.conf, and the digest of the key, or ``None``.
    """
    key = cmha_site.authkey(pillar, __grains__["id"])
    return text(cmha), hashlib.sha256(key).hexdigest() if key else own_key


def refused(cmha, pillar):
    """
    What Corosync itself says against the corosync.conf and the key that pillar declares, before either is
    written.

    cmha, pillar
        See ``declared``.

    Returns a line, or ``None``; also for a Corosync that can't be asked, as 1.x.
    """
    if not cmha["conf_check"]:
        return None
    key = cmha_site.authkey(pillar, __grains__["id"])
    if not key and cmha["authenticated"] and not os.path.exists(cmha["key_file"]):
        key = os.urandom(corosync_totem.KEY_SIZE_UNTIL_2)  # in place of the one that is yet to come
    try:
        # in memory: there may be a key in it
        with tempfile.TemporaryDirectory(prefix="cmha-", dir=_IN_MEMORY) as directory:
            answer = _tried(cmha, key, directory)
    except OSError as error:
        return f"{__grains__['id']}: can't check whether Corosync accepts the new configuration: {error}"
    if answer["retcode"] == 0:
        return None
    said = " ".join(f"{answer['stdout']} {answer['stderr']}".split())
    return f"{__grains__['id']}: Corosync rejects the corosync.conf generated from pillar: {said}"


def _tried(cmha, key, directory):
    """What Corosync says of a file that has the key, and its log, beside it."""
    corosync = cmha["corosync"]
    totem, logging = dict(corosync["totem"]), dict(corosync["logging"])
    if key:
        totem["keyfile"] = os.path.join(directory, "authkey")
        private_file.put(totem["keyfile"], key, 0o400)
    if "logfile" in logging:
        logging["logfile"] = os.path.join(directory, "corosync.log")
    conf = os.path.join(directory, "corosync.conf")
    said = text({**cmha, "corosync": {**corosync, "totem": totem, "logging": logging}})
    private_file.put(conf, said.encode(), 0o600)
    # before its first start Corosync 3.1.10 has no /var/lib/corosync, and its check needs such a directory
    check = f"STATE_DIRECTORY={directory} {cmha['conf_check']} {conf}"
    return cmha_bounded.run(["sh", "-c", check])


def drift(cmha):
    """
    What of Corosync's files, memory and packages isn't as pillar says.

    cmha
        What the map gives this host, see ``cmha.mapping``.

    Returns a list of findings.
    """
    file, wanted = (corosync_conf.keys(said) for said in (cmha_corosync.conf(), text(cmha)))
    found = [
        Finding(
            "pillar-drift",
            WARNING,
            f"corosync.conf says {key} {change['old'] or 'is unset'}, but pillar says "
            f"{change['new'] or 'to remove it'}",
        )
        for key, change in corosync_conf.difference(file, wanted).items()
    ]
    key = corosync_authkey.compared(cmha["key_file"])
    if key["changes"]:
        found.append(
            Finding(
                "pillar-drift",
                WARNING,
                f"{cmha['key_file']} differs from pillar in: {', '.join(key['changes'])}",
            )
        )
    held = cmha_corosync.pending()
    then = _ALONE if held["way"] == "together" else None
    found += [
        Finding(
            "pillar-drift",
            WARNING,
            f"Corosync runs with {key} {change['old'] or 'unset'}, but corosync.conf says "
            f"{change['new'] or 'nothing about it'}",
            then,
        )
        for key, change in held["changes"].items()
    ]
    found += [
        Finding(
            "corosync-link-down",
            WARNING,
            f"Corosync's link {number} to the other host is down",
            "check that link's network, and the firewalls",
        )
        for number in cmha_corosync.broken_links()
    ]
    versions = cmha_daemons.other_versions(cmha["versions"])
    found += [
        Finding(
            "pillar-drift",
            WARNING,
            f"package {name} is {change['old']}, but pillar says {change['new']}",
        )
        for name, change in versions.items()
    ]
    return found
