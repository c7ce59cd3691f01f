"""
The quorum device of this node's cluster (corosync-qdevice), and the certificate by which it is known to
corosync-qnetd.

A node makes its key itself, and the key never leaves it: only the request and the certificate travel.

Source: corosync-qdevice(8), corosync-qdevice-net-certutil(8), corosync-qdevice-tool(8),
corosync-quorumtool(8).
"""

import base64
import os
import re
import shutil
import socket

import salt.utils.files
import salt.utils.path
from salt.exceptions import CommandExecutionError

from _cmha.cib import document
from _cmha.corosync import conf as corosync_conf
from _cmha.corosync import quorum_device
from _cmha.host.corosync import cmha_corosync, cmha_logs
from _cmha.host.dunders import __grains__, __salt__
from _cmha.host.pacemaker import crm
from _cmha.host.system import cmha_bounded, cmha_services
from _cmha.pillar import platform as cmha_platform
from _cmha.util import certificates
from _cmha.util.host_fault import HostFaultError

_DIRECTORY = "/etc/corosync/qdevice/net/nssdb"
_AUTHORITY, _OWN = "QNet CA", "Cluster Cert"
_REQUEST = f"{_DIRECTORY}/qdevice-net-node.crq"
_CERTUTIL = "corosync-qdevice-net-certutil"


def certified(cluster_name, authority=None):
    """Whether this node has a certificate for its cluster."""
    own = _certificate(_OWN)
    if own is None or not re.search(rf'Subject: "CN={re.escape(cluster_name)}"', own):
        return False
    return authority is None or trusted() == authority


def trusted():
    """The certificate of the authority that this node trusts, in base64; empty where it has none."""
    return _encoded(_AUTHORITY)


def request(cluster_name, authority):
    """Begin with a new database: trust an authority, make a key, and ask for a certificate."""
    if os.path.isdir(_DIRECTORY):
        # one without is what an earlier attempt has left
        aside = f"{_DIRECTORY}.{'replaced' if _certificate(_OWN) else 'unfinished'}"
        shutil.rmtree(aside, ignore_errors=True)
        os.rename(_DIRECTORY, aside)
    with certificates.in_file(authority) as path:
        _need(_CERTUTIL, "-i", "-c", path)
    _need(_CERTUTIL, "-r", "-n", cluster_name)
    # its exit code is 0 whatever becomes of it
    if not os.path.exists(_REQUEST) or not os.path.getsize(_REQUEST):
        raise HostFaultError(
            f"{__grains__['id']}: {_CERTUTIL} -r created no certificate request",
            "check that NSS's certutil works",
        )
    with salt.utils.files.fopen(_REQUEST, "rb") as file:
        return base64.b64encode(file.read()).decode()


def accept(certificate, cluster_name):
    """Take the certificate that corosync-qnetd's authority made of this node's request."""
    with certificates.in_file(certificate) as path:
        _need(_CERTUTIL, "-M", "-c", path)
    if not certified(cluster_name):
        raise HostFaultError(
            f"{__grains__['id']}: {_CERTUTIL} -M didn't import the certificate for {cluster_name}",
            "check that NSS's certutil works",
        )
    daemon = cmha_platform.service("corosync-qdevice", __grains__.get("init"))
    silent = cmha_services.seen(daemon)["active"] and not status()["votes"]
    if silent:
        cmha_logs.watch(daemon)
        if not __salt__["service.restart"](daemon):
            logged = "; ".join(cmha_logs.errors()) or "see its log"
            raise CommandExecutionError(
                f"{daemon} failed to restart on {__grains__['id']}; {logged}"
            )
    return True


def is_new(host, port):
    """
    Whether this host's cluster has never run with this quorum device. One that has it goes on without its
    answer, and a stopped one is better started without that than not at all.

    host, port
        Where corosync-qnetd is: address or name, and TCP port.
    """
    held = corosync_conf.memory(cmha_corosync.cmap())
    if not held and document.nodes(crm.query()):
        held = corosync_conf.keys(cmha_corosync.conf())
    return not quorum_device.is_held(held, host, port)


def status():
    """How the quorum device is, as this node sees it."""
    said = _tool("corosync-qdevice-tool", "-sv")
    if said["retcode"] != 0:
        lines = (said["stderr"] or said["stdout"]).split("\n")
        return {"state": lines[0].strip() or "unknown", "tls": False, "votes": False}
    return {
        "state": _value(said["stdout"], "State"),
        "tls": _value(said["stdout"], "TLS active").startswith("Yes"),
        "votes": _votes(_tool("corosync-quorumtool", "-s")["stdout"]),
    }


def reaches(host, port, timeout=2):
    """
    Whether corosync-qnetd answers this node: ``None``, or why it doesn't.

    host
        Its address or name.
    port
        Its TCP port.
    timeout
        Seconds to wait for it.
    """
    try:
        socket.create_connection((host, int(port)), timeout=float(timeout)).close()
    except OSError as error:
        return error.strerror or str(error)
    return None


def _value(text, name):
    found = re.search(rf"^{name}:\s*(.*?)\s*$", text, re.MULTILINE)
    return found.group(1) if found else "unknown"


def _votes(text):
    # The line of this node, "1 1 A,V,NMW cms1 (local)": the device is alive and votes
    found = re.search(r"^\s*\d+\s+\d+\s+(\S+)\s.*\(local\)\s*$", text, re.MULTILINE)
    return bool(found) and {"A", "V"} <= set(found.group(1).split(","))


def _certificate(nickname, *options):
    if not os.path.isdir(_DIRECTORY):
        return None
    said = _tool("certutil", "-L", "-d", _DIRECTORY, "-n", nickname, *options)
    return said["stdout"] if said["retcode"] == 0 else None


def _encoded(nickname):
    return certificates.encoded(_certificate(nickname, "-a") or "")


def _need(*command):
    said = _tool(*command)
    if said["retcode"] != 0:
        lines = " ".join((said["stderr"] or said["stdout"]).split())
        raise CommandExecutionError(
            f"{__grains__['id']}: {command[0]} {command[1]} failed: {lines}"
        )


def _tool(*command):
    if not salt.utils.path.which(command[0]):
        return {"retcode": 127, "stdout": "", "stderr": f"{command[0]} isn't installed"}
    return cmha_bounded.run(list(command))
