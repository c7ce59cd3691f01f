"""The quorum device of this node's cluster (corosync-qdevice), and the node's certificate for
corosync-qnetd."""

import _cmha

_cmha.refresh()

from _cmha.host.corosync import cmha_qdevice, device_address


def certified(cluster_name, authority=None):
    """
    Whether this node has a certificate for its cluster.

    cluster_name
        The cluster's name, which must be the certificate's common name.
    authority
        corosync-qnetd's CA certificate, in base64. If given, the node must also trust this CA.

    CLI Example: ``salt cms1 cmha_qdevice.certified cmf``
    """
    return cmha_qdevice.certified(cluster_name, authority)


def choose_address(minion, addresses, own, keep=False):
    """
    Choose the address at which this node reaches the quorum device, and return it as ``old`` and ``new``.

    minion, addresses
        The quorum device's minion id, and a list of its addresses.
    own
        An address of the pair.
    keep
        Use the address in corosync.conf from now on.

    CLI Example: none; the orchestration calls it.
    """
    old, new = device_address.read(minion), device_address.choose(minion, addresses, own)
    if keep and new != old:
        device_address.keep(minion, new)
    return {"old": old, "new": new}


def trusted():
    """
    Return the CA certificate that this node trusts, in base64, or an empty string if there is none.

    CLI Example: ``salt cms1 cmha_qdevice.trusted``
    """
    return cmha_qdevice.trusted()


def request(cluster_name, authority):
    """
    Create a new NSS database that trusts a CA, generate a key, and create a certificate request. An existing
    database is kept next to the new one if it holds a certificate.

    cluster_name
        The cluster's name.
    authority
        corosync-qnetd's CA certificate, in base64.

    Returns the request, in base64. Raises CommandExecutionError if no request was created.

    CLI Example: ``salt cms1 cmha_qdevice.request cmf MIID…``
    """
    return cmha_qdevice.request(cluster_name, authority)


def accept(certificate, cluster_name):
    """
    Import the certificate that corosync-qnetd's CA issued for this node's request.

    If corosync-qdevice is running but doesn't vote, it is restarted, because it reads certificates only at
    its start. If it votes, it is left running, because a node whose peer is down would lose quorum without
    that vote.

    certificate
        In base64.
    cluster_name
        The cluster's name, which must be the certificate's common name.

    Returns ``True``. Raises CommandExecutionError if the import or the restart fails.

    CLI Example: ``salt cms1 cmha_qdevice.accept MIID… cmf``
    """
    return cmha_qdevice.accept(certificate, cluster_name)
