"""The certificate authority (CA) of corosync-qnetd, which issues certificates to cluster nodes."""

import _cmha

_cmha.refresh()

from _cmha.host.corosync import cmha_qnetd


def authority():
    """
    Return this host's CA certificate, in base64, without the BEGIN and END lines.

    Raises CommandExecutionError when there is none.

    CLI Example: ``salt qnetd.example.com cmha_qnetd.authority``
    """
    return cmha_qnetd.authority()


def sign(request, cluster_name):
    """
    Sign a node's certificate request.

    request
        What ``cmha_qdevice.request`` returned on the node, in base64.
    cluster_name
        The name of the node's cluster.

    Returns the certificate, in base64. Raises CommandExecutionError if the request's subject isn't exactly
    that name, or if signing fails.

    CLI Example: ``salt qnetd.example.com cmha_qnetd.sign MIIC… cmf``
    """
    return cmha_qnetd.sign(request, cluster_name)
