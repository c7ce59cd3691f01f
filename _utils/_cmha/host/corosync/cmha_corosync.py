"""
Corosync on this host: its version, its membership, and whose cluster it is.

Works with Corosync 1.4 to 3.1.
"""

import ipaddress
import itertools
import json
import os
import re
import stat
import tempfile

import salt.utils.files
import salt.utils.path
from salt.exceptions import CommandExecutionError

from _cmha.cib import configuration as cib_configuration
from _cmha.cib import document as cib_document
from _cmha.corosync import build as corosync_build
from _cmha.corosync import conf as corosync_conf
from _cmha.corosync import meaning, nodelist
from _cmha.corosync import totem as corosync_totem
from _cmha.host.corosync import corosync_authkey
from _cmha.host.dunders import __grains__
from _cmha.host.pacemaker import crm
from _cmha.host.system import cmha_bounded, cmha_daemons
from _cmha.pillar import platform as cmha_platform
from _cmha.util import polling, private_file

# corosync-cmapctl(8) since 2.0; corosync-objctl(8) in 1.x.
_MAP_READERS = ("corosync-cmapctl", "corosync-objctl")

CONF = "/etc/corosync/corosync.conf"

# How long Corosync may take to hold a reloaded file, in seconds.
_RELOAD_TIME = 10

_SECRET = "(secret)"

# Where it is noted, in Corosync's own memory, what it didn't apply
_MAP_WRITER = "corosync-cmapctl"
_REFUSED = "runtime.cmha.refused"
_NOTED_REFUSED = re.compile(r"^runtime\.cmha\.refused \(str\) = (?P<values>.*)$", re.MULTILINE)

# cmap_keys(7): runtime.members since 3.0, runtime.totem.pg.mrp.srp.members before.
_MEMBER = re.compile(
    r"^runtime\.(?:totem\.pg\.mrp\.srp\.)?members\.(\d+)\.(ip|status)(?: \(str\))?\s*=\s*(.*)$"
)

_TWO_NODE = re.compile(r"^runtime\.votequorum\.two_node .*= 1$", re.MULTILINE)

# What a map holds where hosts have a second address for each other
_SEVERAL_LINKS = re.compile(r"\.ring1_addr |^totem\.interface\.ringnumber *= *1$", re.MULTILINE)
_LINK = re.compile(r"^(?:RING|LINK) ID (\d+).*$", re.MULTILINE)
_IS_BROKEN = re.compile("FAULTY|disconnected|connected:0|not enabled|knet error")


def version():
    """The version of the installed Corosync, as text, or None when it isn't installed."""
    if not salt.utils.path.which("corosync"):
        return None
    seen = cmha_bounded.run(["corosync", "-v"])["stdout"]
    found = re.search(r"version '?(\d[^'\s]*)", seen)
    if not found:
        raise CommandExecutionError(
            f"corosync -v on {__grains__['id']} printed no version: {seen!r}"
        )
    return found.group(1)


def missing_features(totem):
    """
    What the installed Corosync is built without, of what settings need: their transport, and ``unencrypted
    traffic``. A list; empty when it isn't installed.

    totem
        The settings of the section ``totem``.
    """
    if not salt.utils.path.which("corosync"):
        return []
    seen = cmha_bounded.run(["corosync", "-v"])["stdout"]
    return corosync_build.missing_features(seen, totem)


def major(default, known=None):
    """
    The major version of Corosync: 1, 2, or 3 for 3.x and later.

    default
        The answer when nobody knows its version.
    known
        Its version; the default is that of the installed one.
    """
    known = known or version()
    if known is None:
        return default
    return min(int(known.split(".")[0]), 3)


def running():
    """Whether Corosync runs here and answers."""
    return _map() is not None


def cmap():
    """
    What the running Corosync holds, as its tool prints it, a key a line; empty when none runs here.

    Raises ``CommandExecutionError`` when it is there, and doesn't answer in time.

    Source: corosync-cmapctl(8); corosync-objctl(8) in 1.x.
    """
    return _map() or ""


def members():
    """The members that Corosync sees, as a mapping from nodeid (int) to ``address`` and ``status``
    (``joined`` or ``left``); empty when Corosync doesn't run here.

    Source: cmap_keys(7), runtime.members; the guide's ``corosync-objctl | grep member``.
    """
    found = {}
    for line in (_map() or "").splitlines():
        match = _MEMBER.match(line)
        if match:
            nodeid, key, value = match.groups()
            member = found.setdefault(int(nodeid), {"address": "", "status": ""})
            if key == "ip":
                member["address"] = _address(value)
            else:
                member["status"] = value.strip()
    return found


def two_node():
    """
    Whether one of two nodes has quorum alone (``two_node``), as Corosync runs now.

    Source: votequorum(5); cmap_keys(7), runtime.votequorum.
    """
    return _TWO_NODE.search(cmap()) is not None


def pending(text=None, key=None, at_rest=False):
    """What the running Corosync holds otherwise than corosync.conf and the key file say, so that it counts
    only after a reload or a restart."""
    running = _map()
    wanted = corosync_conf.keys(conf() if text is None else text)
    if running is not None:
        held = corosync_conf.memory(running)
    elif at_rest:
        held = corosync_conf.keys(conf())
    else:
        return {"changes": {}, "way": None}
    changes = corosync_conf.difference(held, wanted)
    if running is not None:
        changes = _in_effect(changes, held, wanted)
    here = major(3)
    if all(corosync_totem.authenticates(each, here) for each in (held, wanted)):
        path = corosync_totem.key_file(wanted.get("totem.keyfile"))
        if not corosync_authkey.is_held(path, key):
            changes["totem.authkey"] = {"old": _SECRET, "new": _SECRET}
    return {"changes": changes, "way": corosync_conf.way(changes, wanted)}


def _in_effect(changes, held, wanted):
    """Other words for the same settings, as pcs and crmsh have them, are no reason for a restart."""
    here = major(3) if changes else None
    return {
        key: change
        for key, change in changes.items()
        if not meaning.is_respelt(held, wanted, key, here)
        and not nodelist.is_respelt(key, change["old"], change["new"], nodelist.resolve)
    }


def refused():
    """
    What the running Corosync didn't apply though it was started with it: another restart wouldn't help.

    Returns a mapping of key, as in cmap_keys(7), to value; empty where nothing is known of that.
    """
    return _refused(_map())


def _refused(running):
    noted = _NOTED_REFUSED.search(running or "")
    try:
        found = json.loads(noted["values"]) if noted else {}
    except ValueError:
        return {}
    return found if isinstance(found, dict) else {}


def note_refused():
    """
    After a start: note in the memory of the running Corosync, and so for as long as it runs, what it holds
    otherwise than corosync.conf says.

    Returns the changes that are pending, as ``pending`` does.

    Source: ``corosync-cmapctl(8)``. Corosync 1.x notes nothing.
    """
    corosync_authkey.note_start(corosync_conf.keys(conf()).get("totem.keyfile"))
    changes = pending()["changes"]
    values = {key: change["new"] for key, change in changes.items() if change["new"] != _SECRET}
    if values != refused() and salt.utils.path.which(_MAP_WRITER):
        cmha_bounded.run([_MAP_WRITER, "-s", _REFUSED, "str", json.dumps(values)])
    return changes


def conf():
    """Content of this host's corosync.conf; empty when there is none."""
    if not os.path.exists(CONF):
        return ""
    if not os.path.isfile(CONF):
        raise CommandExecutionError(f"{CONF} isn't a regular file; move or rename it")
    # a person's comments may be in any encoding
    with salt.utils.files.fopen(CONF, errors="replace") as file:
        return file.read()


def broken_links():
    """
    The links between this host and others that don't work, while another one does.

    Returns a list of numbers, as text. Where there is one link alone, nothing is asked.

    Source: corosync-cfgtool(8), ``-s``, which says it in other words in 1.x and 2.x, in 3.0, and since.
    """
    if not _SEVERAL_LINKS.search(cmap()):
        return []
    said = cmha_bounded.run(["corosync-cfgtool", "-s"])["stdout"]
    parts = _LINK.split(said)[1:]
    links = dict(zip(parts[::2], parts[1::2]))
    broken = [number for number, status in links.items() if _IS_BROKEN.search(status)]
    return broken if len(broken) < len(links) else []


def shows_key():
    """Whether this host's corosync.conf has Corosync's key in it, see ``corosync_conf.shows_key``."""
    return corosync_conf.shows_key(conf())


def reload():
    """Let the Corosync of every host of the cluster read its corosync.conf again, and wait until this host's
    holds all that can be changed at run-time.

    Source: corosync-cfgtool(8).
    """
    answer = cmha_bounded.run(["corosync-cfgtool", "-R"])
    # 1.x doesn't know the option, says so, and exits with 0
    if answer["retcode"] != 0 or "invalid option" in answer["stderr"]:
        said = " ".join((answer["stderr"] or answer["stdout"]).split())
        raise CommandExecutionError(
            f"{__grains__['id']}: Corosync failed to reload corosync.conf: {said}"
        )
    return polling.until(
        pending, _RELOAD_TIME, 0.2, is_reached=lambda left: not left["changes"]
    ).seen


def stop():
    """Stop Pacemaker and Corosync on this host, while the services that they manage run on."""
    if crm.running() and not crm.status()["maintenance"]:
        raise CommandExecutionError(
            f"{__grains__['id']}: the cluster isn't in maintenance mode, so stopping Pacemaker would also "
            "stop its resources"
        )
    _stop_in_order()
    return True


def leave():
    """Stop Pacemaker and Corosync on this host, and what they manage here: Pacemaker may start it on the
    peer."""
    if crm.running() and crm.status()["maintenance"]:
        raise CommandExecutionError(
            f"{__grains__['id']}: the cluster is in maintenance mode, so its resources would keep running "
            "after Pacemaker stops"
        )
    _stop_in_order()
    return True


def cluster(nodes):
    """
    Whose cluster this host has: what runs here, or what its CIB on disk remembers.

    nodes
        The nodes of the pair, a list of mappings with ``name`` and ``address``.

    Returns a mapping:

    ``is``
        ``none`` (no cluster was ever here), ``this pair``, ``packaged`` (the one-node cluster that Debian's
        packages start: on a loopback address, without resources), or ``another``.
    ``runs``
        The same when Corosync runs, else ``none``.
    ``seen``
        What led to the answer, as text.
    ``extra``
        Where it is ``another`` only because the CIB has more nodes than the pair's two: their names.
    """
    with cmha_bounded.look():
        up = running()
        addresses = {member["address"] for member in members().values()}
        cib = crm.query()
    known = set(cib_document.nodes(cib))
    answer = _whose(
        nodes,
        up,
        addresses,
        known,
        has_resources=bool(cib_configuration.model(cib, ["primitives"])["primitives"]),
    )
    seen = f"nodes in the CIB: {_listed(known)}; members: {_listed(addresses)}"
    names = {node["name"] for node in nodes}
    is_ours = names < known and addresses <= {node["address"] for node in nodes}
    extra = {"extra": sorted(known - names)} if is_ours else {}
    return {"is": answer, "runs": answer if up else "none", "seen": seen, **extra}


def _whose(nodes, up, addresses, known, has_resources):
    names_fit = known <= {node["name"] for node in nodes}
    addresses_fit = addresses <= {node["address"] for node in nodes}
    if not up and not known:
        return "none"
    if names_fit and addresses_fit:
        return "this pair"
    alone = len(known) <= 1 and all(_is_loopback(address) for address in addresses)
    return "packaged" if alone and not has_resources else "another"


def remove_packaged_cluster():
    """
    Stop the cluster that runs here and set its CIB aside, so that the next start begins with none.

    Meant for the one-node cluster that Debian's packages start; ask ``cluster`` first.

    Returns the directory that holds the old CIB now, or None when there was none. Raises
    CommandExecutionError when a daemon doesn't stop.
    """
    _stop_daemons()
    return _set_cib_aside("cib-packaged-") if os.path.isdir(_cib()) else None


def remains(key_file=None):
    """
    What makes this host a member of a cluster: a list of the paths that are there, of corosync.conf, its key
    and Pacemaker's configuration.

    key_file
        Where Corosync's key is; the default is ``/etc/corosync/authkey``.
    """
    files, cib = (CONF, corosync_totem.key_file(key_file)), _cib()
    found = [path for path in files if os.path.exists(path)]
    return found + ([cib] if os.path.isdir(cib) and os.listdir(cib) else [])


def set_aside(key_file=None):
    """
    Set aside what ``remains`` lists, beside where it was.

    key_file
        See ``remains``.

    Returns ``{path: {'old': 'there', 'new': where it is now}}``.
    """
    moved = {}
    for path in remains(key_file):
        if path == _cib():
            aside = _set_cib_aside("cib-removed-")
        else:
            names = (f"{path}.removed{number or ''}" for number in itertools.count())
            aside = next(each for each in names if not os.path.lexists(each))
            os.rename(path, aside)
        moved[path] = {"old": "there", "new": aside}
    return moved


def _cib():
    """The directory in which Pacemaker keeps its configuration."""
    return os.path.dirname(cib_configuration.file())


def _set_cib_aside(prefix):
    cib = _cib()
    owner = os.stat(cib)
    aside = tempfile.mkdtemp(prefix=prefix, dir=os.path.dirname(cib))
    os.rename(cib, aside)
    os.mkdir(cib)
    # the directory above is hacluster's, who could put a link in its place
    with private_file.open_directory(cib) as new:
        os.chown(".", owner.st_uid, owner.st_gid, dir_fd=new)
        os.chmod(".", stat.S_IMODE(owner.st_mode), dir_fd=new)
    return aside


def _stop_in_order():
    gone = cmha_daemons.missing()
    if gone:
        raise CommandExecutionError(
            f"{__grains__['id']}: Pacemaker can't be stopped while {' and '.join(gone)} isn't running: see "
            "salt-run cmha.status; nothing was stopped"
        )
    _stop_daemons()


def _stop_daemons():
    device = cmha_platform.service("corosync-qdevice", __grains__.get("init"))
    # cmha-vote would start the device's daemon again
    for daemon in ("pacemaker", "cmha-vote", device, "corosync"):
        cmha_daemons.stop(daemon)


def _is_loopback(address):
    return ipaddress.ip_address(address).is_loopback


def _listed(names):
    return ", ".join(sorted(names)) or "none"


def _address(value):
    # r(0) ip(192.0.2.11) r(1) ip(198.51.100.11): the first ring's.
    found = re.search(r"ip\(([^)]*)\)", value)
    return found.group(1) if found else value.strip()


def _map():
    for reader in _MAP_READERS:
        if salt.utils.path.which(reader):
            answer = cmha_bounded.run([reader])
            if answer.get("late"):
                raise CommandExecutionError(
                    f"{__grains__['id']}: Corosync hangs: {answer['stderr']}"
                )
            return answer["stdout"] if answer["retcode"] == 0 else None
    return None
