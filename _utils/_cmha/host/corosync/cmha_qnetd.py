"""
corosync-qnetd on this host, the third vote of other hosts' clusters: its authority, which certifies their
nodes.

Source: corosync-qnetd(8), corosync-qnetd-certutil(8).
"""

import base64
import contextlib
import fcntl
import os
import re

from salt.exceptions import CommandExecutionError

from _cmha.host.dunders import __grains__
from _cmha.host.system import cmha_bounded
from _cmha.util import certificates, regular_file, x509
from _cmha.util.host_fault import HostFaultError

_DIRECTORY = "/etc/corosync/qnetd/nssdb"
_NAME = re.compile(r"[A-Za-z0-9._-]+")


def authority():
    """The certificate of this host's authority, in base64, without the lines around it."""
    return certificates.encoded(_read(f"{_DIRECTORY}/qnetd-cacert.crt").decode())


def sign(request, cluster_name):
    """Make a certificate of a node's request."""
    if not _NAME.fullmatch(cluster_name):
        raise CommandExecutionError(
            f"{__grains__['id']}: {cluster_name!r} isn't a valid cluster_name"
        )
    # the tool signs whatever is asked for, and the name in a certificate says for which cluster it speaks
    if x509.requested_name(request) != cluster_name:
        raise HostFaultError(
            f"{__grains__['id']}: the certificate request wasn't signed, because its subject isn't "
            f"exactly CN={cluster_name}",
            "check the host that sent the request",
        )
    signed = f"{_DIRECTORY}/cluster-{cluster_name}.crt"
    with contextlib.suppress(FileNotFoundError):
        # an earlier node's: the tool's exit code is 0 whatever becomes of it, so the outcome has to tell
        os.unlink(signed)
    with _alone(), certificates.in_file(request) as path:
        said = cmha_bounded.run(["corosync-qnetd-certutil", "-s", "-c", path, "-n", cluster_name])
    if said["retcode"] != 0 or not os.path.exists(signed) or not os.path.getsize(signed):
        lines = " ".join((said["stderr"] or said["stdout"]).split())
        raise CommandExecutionError(
            f"{__grains__['id']}: corosync-qnetd-certutil failed to sign the request: {lines}"
        )
    return base64.b64encode(_read(signed)).decode()


@contextlib.contextmanager
def _alone():
    """Corosync's tool counts serial numbers without a lock: two pairs at once would get the same one, which
    NSS refuses."""
    if not os.path.isdir(_DIRECTORY):  # the tool says what is wrong
        yield
        return
    directory = os.open(_DIRECTORY, os.O_RDONLY | os.O_DIRECTORY)
    try:
        fcntl.flock(directory, fcntl.LOCK_EX)
        yield
    finally:
        os.close(directory)


def _read(path):
    try:
        return regular_file.read(path)
    except OSError as error:
        raise HostFaultError(
            f"{__grains__['id']}: corosync-qnetd has no certificate authority on this host ({path}: "
            f"{error.strerror})",
            "run corosync-qnetd-certutil -i",
        ) from None
