"""
What a pair's settings say of its quorum device.

Pure functions.
"""

from _cmha.corosync import totem as corosync_totem
from _cmha.pacemaker import values as cib_values
from _cmha.util.mappings import mapping

_SYNC = 30_000


def declared(settings):
    """
    The quorum device that settings declare (``corosync:quorum:device``), or ``None``.

    settings
        A pair of what ``cmha_site.site`` returned, or a layer of one.
    """
    return settings.get("corosync", {}).get("quorum", {}).get("device")


def decides(settings):
    """
    Whether a quorum device decides which half of a cut pair goes on, and the other fences nobody.

    settings
        See ``declared``.
    """
    properties = mapping(mapping(settings.get("pacemaker")).get("properties"))
    _, policy = cib_values.said_property(properties, "no-quorum-policy")
    return bool(declared(settings)) and str(policy).lower() != "ignore"


def port(pair):
    """
    The TCP port of a pair's quorum device, or ``None``.

    pair
        A pair of what ``cmha_site.site`` returned.
    """
    device = declared(pair)
    return device and device["net"].get("port", corosync_totem.QNETD_PORT)


def is_held(memory, host, at_port):
    """
    Whether a running Corosync has the quorum device that is on a host.

    memory
        See ``corosync_conf.memory``.
    host, at_port
        Where corosync-qnetd is: address or name, and TCP port.
    """
    held_port = memory.get("quorum.device.net.port", corosync_totem.QNETD_PORT)
    return (memory.get("quorum.device.net.host"), str(held_port)) == (str(host), str(at_port))


def sync_timeout(device):
    """
    Milliseconds for which Corosync waits for the vote of a quorum device when a host is lost.

    device
        What ``declared`` returns.

    Source: ``corosync-qdevice(8)``.
    """
    return int(device.get("sync_timeout", _SYNC))


def wants_certificate(pair):
    """
    Whether a pair's nodes need a certificate for their quorum device (``tls``; Corosync's default is on).

    pair
        A pair of what ``cmha_site.site`` returned.
    """
    return bool(declared(pair)) and declared(pair)["net"].get("tls", "on") != "off"


def taken_for_another(site, pair, site_models):
    """
    Why a pair's quorum device would take it for another pair: it tells clusters apart by cluster_name alone.

    site, pair
        The name of a site, and a pair of what ``cmha_site.site`` returned.
    site_models
        A list of those whose pairs may have the same device.

    Returns what is wrong with the pair's cluster_name, or ``None``. Source: ``corosync-qnetd-tool(8)``.
    """
    if not declared(pair):
        return None
    host, name = declared(pair)["net"]["host"], pair["cluster_name"]
    for other in site_models:
        for each in other["pairs"]:
            itself = (other["site"], each["pair"]) == (site, pair["pair"])
            # one device may have an address in the network of each site
            its_host = (declared(each) or {}).get("net", {}).get("host")
            is_its = its_host == host or (
                its_host and each["qnetd"] and each["qnetd"] == pair["qnetd"]
            )
            if not itself and is_its and each["cluster_name"] == name:
                return (
                    f"site {other['site']}, pair {each['pair']} also has the cluster_name {name}, but the "
                    f"quorum device {host} requires a unique name for each pair"
                )
    return None
