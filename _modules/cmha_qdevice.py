"""The quorum device of this node's cluster (corosync-qdevice), and the certificate by which it is known to
corosync-qnetd."""

import _cmha

_cmha.refresh()

from _cmha.host.corosync import cmha_qdevice
from _cmha.released import doors


def certified(cluster_name, authority=None):
    """
    Whether this node has a certificate for its cluster.

    cluster_name
        The cluster's name, which the certificate has to bear.
    authority
        The certificate of corosync-qnetd's authority, in base64; with it, whether this one issued it.

    CLI Example: ``salt cms1 cmha_qdevice.certified cmf``
    """
    return cmha_qdevice.certified(cluster_name, authority)


def trusted():
    """
    The certificate of the authority that this node trusts, in base64; empty where it has none.

    CLI Example: ``salt cms1 cmha_qdevice.trusted``
    """
    return cmha_qdevice.trusted()


def request(cluster_name, authority):
    """
    Begin with a new database: trust an authority, make a key, and ask for a certificate. A database that was
    there is set aside, beside the new one, if it has a certificate.

    cluster_name
        The cluster's name.
    authority
        The certificate of corosync-qnetd's authority, in base64.

    Returns the request, in base64. Raises CommandExecutionError when Corosync's tool makes none.

    CLI Example: ``salt cms1 cmha_qdevice.request cmf MIID…``
    """
    return cmha_qdevice.request(cluster_name, authority)


def accept(certificate, cluster_name):
    """
    Take the certificate that corosync-qnetd's authority made of this node's request.

    A corosync-qdevice that runs and doesn't vote is restarted, since it reads certificates only when it
    starts. One that votes has its line already: it is left alone, for without its vote a node whose peer is
    down would have no quorum.

    certificate
        In base64.
    cluster_name
        The cluster's name, which the certificate has to bear.

    Returns ``True``. Raises CommandExecutionError when Corosync's tool takes it not, or the daemon doesn't
    start again.

    CLI Example: ``salt cms1 cmha_qdevice.accept MIID… cmf``
    """
    return cmha_qdevice.accept(certificate, cluster_name)


def status():
    """
    How the quorum device is, as this node sees it.

    Returns a mapping: ``state`` (``Connected``, another word of corosync-qdevice-tool(8), or why there is
    none), ``tls`` (whether the connection is encrypted) and ``votes`` (whether Corosync counts its vote for
    this node).

    CLI Example: ``salt cms1 cmha_qdevice.status``
    """
    return cmha_qdevice.status()


doors.add_old_names(globals())
