"""corosync-qnetd on this host, the third vote of other hosts' clusters: its authority, which certifies their
nodes."""

import _cmha

_cmha.refresh()

from _cmha.host.corosync import cmha_qnetd
from _cmha.released import doors


def authority():
    """
    The certificate of this host's authority, in base64, without the lines around it.

    Raises CommandExecutionError when there is none.

    CLI Example: ``salt qnetd.example.com cmha_qnetd.authority``
    """
    return cmha_qnetd.authority()


def sign(request, cluster_name):
    """
    Make a certificate of a node's request.

    request
        What ``qdevice.request`` returned on the node, in base64.
    cluster_name
        The name of the node's cluster.

    Returns the certificate, in base64. Raises CommandExecutionError when the request asks for anything but
    that name, or Corosync's tool makes none.

    CLI Example: ``salt qnetd.example.com cmha_qnetd.sign MIIC… cmf``
    """
    return cmha_qnetd.sign(request, cluster_name)


doors.add_old_names(globals())
