"""
What Corosync's totem makes of its settings: the transport's links and their ports, and whether it
authenticates what it hears.

Pure functions. Sources: ``corosync.conf(5)``, ``corosync-keygen(8)``, Corosync's ``totemconfig.c``.
"""

from _cmha.util import versions as version_order
from _cmha.util.errors import wrong_value

# Bytes: the least and the most that Corosync takes; and what 1.x and 2.x read, whatever the file has
KEY_SIZES = (128, 4096)
KEY_SIZE_UNTIL_2 = 128
# The pillar key by which the master hands a key, encrypted, to one run of states
HANDED_KEY = "cmha_sealed_key"

_PORT = 5405

QNETD_PORT = 5403  # corosync-qnetd(8)


def links(pair):
    """
    How the nodes of a pair talk.

    pair
        A pair, as ``cmha_site.site`` or ``corosync_settings.for_version`` makes it.

    Returns a list of mappings, one a link: ``number``; ``proto``, ``udp`` or ``sctp``; ``ports``, those that
    packets go to; ``multicast``, whether they go to a multicast or broadcast address too.
    """
    transport = pair["corosync"]["totem"]["transport"]
    interfaces = pair["corosync"].get("interface", {})
    return [
        _link(number, transport, interfaces) for number in range(len(pair["nodes"][0]["addresses"]))
    ]


def port(number, transport, interfaces):
    """
    The port ``mcastport`` of a link.

    number
        The link's.
    transport
        ``udpu``, ``udp`` or ``knet``.
    interfaces
        The settings of interfaces, by number.
    """
    if transport == "knet":
        default = _PORT + number
    else:
        # all rings broadcast where one does, and share an address then
        broadcast = any(each.get("broadcast") == "yes" for each in interfaces.values())
        default = _PORT + 2 * number if broadcast else _PORT
    return interfaces.get(number, {}).get("mcastport", default)


def key_file(keyfile=None):
    """
    The file in which Corosync's key is.

    keyfile
        What its section ``totem`` says of it, if anything.
    """
    return keyfile or "/etc/corosync/authkey"


def groups(pair):
    """
    To whom a pair's interfaces talk, where that isn't their peer alone and pillar says it: by number, a tuple
    of the multicast address, or ``broadcast``, and the port.

    pair
        A pair, as ``cmha_site.site`` makes it.
    """
    interfaces = pair["corosync"].get("interface", {})
    if pair["corosync"]["totem"].get("transport") != "udp":
        return {}
    found = {
        number: "broadcast" if each.get("broadcast") == "yes" else each.get("mcastaddr")
        for number, each in interfaces.items()
    }
    return {
        number: (group, port(number, "udp", interfaces)) for number, group in found.items() if group
    }


def meet(one, other):
    """Whether two of ``groups`` are heard by the same: each takes the port below its own, too."""
    return one[0] == other[0] and abs(one[1] - other[1]) < 2


def _link(number, transport, interfaces):
    to = port(number, transport, interfaces)
    knet = transport == "knet"
    proto = interfaces.get(number, {}).get("knet_transport", "udp") if knet else "udp"
    # the others send from the port below, and receive on it too
    ports = [to] if knet else [to - 1, to]
    return {"number": number, "proto": proto, "ports": ports, "multicast": transport == "udp"}


# Milliseconds, as Corosync's totemconfig.c has them
_LEAST = 30
_LEAST_HOLD = {1: 30, 2: 30, 3: 14}
_TOKEN = {1: 1000, 2: 1000, 3: 3000}
_RETRANSMITS, _JOIN = 4, 50
_WITH_A_LEAST_TIME = (
    "token", "token_retransmit", "join", "consensus", "merge", "downcheck", "max_network_delay",
    "rrp_problem_count_timeout", "rrp_token_expired_timeout",
)  # fmt: skip
_THRESHOLDS = ("rrp_problem_count_threshold", "rrp_problem_count_mcast_threshold")
_LEAST_THRESHOLD = 2
_LEAST_MTU = 576  # what every host has to take (RFC 791)
_MOST_MTU = {1: 10000}  # FRAME_SIZE_MAX of totem.h; later ones don't compare


def wrong_time(totem, major):
    """
    Which of totem's settings Corosync refuses, or works badly with, given the others.

    totem
        The settings of its section ``totem``, by key; milliseconds. 0 stands for the default, as for
        Corosync.
    major
        Corosync's, 1, 2 or 3; ``None`` while it isn't known: what is wrong by each of them.

    Returns ``(key, finding)``, or ``None``.
    """
    said = {key: value for key, value in totem.items() if value != 0}
    majors = [major] if major else list(_TOKEN)
    wrong = [next(_wrong_times(said, each), None) for each in majors]
    return wrong[-1] if all(wrong) else None


def _wrong_times(said, major):
    for key in (*_WITH_A_LEAST_TIME, "hold"):
        least = _LEAST_HOLD[major] if key == "hold" else _LEAST
        if said.get(key, least) < least:
            yield key, wrong_value(f"is {said[key]} ms, but must be at least {least} ms")
    for key in _THRESHOLDS:
        if said.get(key, _LEAST_THRESHOLD) < _LEAST_THRESHOLD:
            yield key, wrong_value(f"is {said[key]}, but must be at least {_LEAST_THRESHOLD}")
    token = said.get("token", _TOKEN[major])
    times = said.get("token_retransmits_before_loss_const", _RETRANSMITS)
    retransmit = said.get("token_retransmit", int(token / (times + 0.2)))
    hold = said.get("hold", int(retransmit * 0.8 - 10))
    if retransmit < _LEAST or hold < _LEAST_HOLD[major]:
        key = "token" if "token" in said else "token_retransmits_before_loss_const"
        text = (
            f"leaves only {retransmit} ms for each of {times} token retransmits, which is too short for "
            "Corosync"
        )
        yield key, wrong_value(text, "set a longer token timeout")
    consensus = said.get("consensus", token * 1.2)
    if consensus < said.get("join", _JOIN):
        yield (
            "join",
            wrong_value(
                f"is {said['join']} ms, but must not exceed consensus ({int(consensus)} ms)"
            ),
        )
    if said.get("netmtu", _LEAST_MTU) < _LEAST_MTU:
        yield "netmtu", wrong_value(f"is {said['netmtu']}, but must be at least {_LEAST_MTU} bytes")
    most = _MOST_MTU.get(major)
    if most and said.get("netmtu", most) > most:
        yield "netmtu", wrong_value(f"is {said['netmtu']}, but must be at most {most} bytes")
    if said.get("token_warning", 0) > 100:
        yield (
            "token_warning",
            wrong_value(f"is {said['token_warning']}, but must be a percentage from 0 to 100"),
        )


def wrong_ping(link, totem, version):
    """
    Which of a knet link's times lets the link go down, though the network is well: knet has to hear a ping
    before it gives the other host up.

    link
        The link's settings, by key; milliseconds. 0 stands for the default, as for Corosync.
    totem
        Those of the section ``totem``.
    version
        Corosync's, or ``None``.

    Returns ``(key, finding)``, or ``None``.
    """
    # 3.1.0 has made a token of 3 s of one second
    token = totem.get("token") or (1000 if version_order.is_before(version, "3.1.0") else 3000)
    pongs = link.get("knet_pong_count") or 2
    timeout = link.get("knet_ping_timeout") or token // pongs
    interval = link.get("knet_ping_interval") or token // (2 * pongs)
    if interval < timeout:
        return None
    said = "knet_ping_interval" if link.get("knet_ping_interval") else "knet_ping_timeout"
    return said, wrong_value(
        f"knet would ping every {interval} ms but time out after {timeout} ms, so a healthy link would go "
        "down",
        "remove both settings, or set knet_ping_timeout to twice knet_ping_interval (in milliseconds)",
    )


def is_authenticated(totem, major):
    """
    Whether Corosync takes messages only from who has the key. One that encrypts them does.

    totem
        The settings of its section ``totem``, by key.
    major
        Corosync's, 1, 2 or 3.
    """
    on = totem.get("secauth", "off" if major == 3 else "on") == "on"
    if major == 1:
        return on
    if major == 3 and totem.get("transport", "knet") != "knet":
        return False
    return totem.get("crypto_hash", "sha256" if on else "none") != "none"


def authenticates(keys, major):
    """As ``is_authenticated``, by the keys of a corosync.conf or of Corosync's memory."""
    totem = {key.removeprefix("totem."): keys[key] for key in keys if key.startswith("totem.")}
    return is_authenticated(totem, major)
