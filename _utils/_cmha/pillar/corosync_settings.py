"""
What a pair's corosync.conf is to say, on hosts with one major version of Corosync.

Pure functions: a pair of the site model in, with what follows for its Corosync out; or a line that says what
this major version doesn't know or can't do, and where pillar says it.
"""

from _cmha.corosync import keys as corosync_keys
from _cmha.corosync import totem as corosync_totem
from _cmha.corosync import vote_times
from _cmha.pillar.paths import place_of
from _cmha.pillar.validators import SiteError
from _cmha.util import versions as version_order
from _cmha.util.errors import refuse_all
from _cmha.util.mappings import overlaid

# As many as the redundant ring protocol has
_RINGS = 2

# The guide's
_OF_1 = {"logging": {"logger_subsys": {"AMF": {"debug": "off"}}}}

# By major version, the command that tries a corosync.conf, its path to be added. The first of 2.x can't (-t
# came with 2.3.4 or .5), and 2.x is told the path by its environment (corosync(8)).
_TRIED_BY = {
    2: (
        'sh -c \'corosync -h 2>&1 | grep -q -e " -t " || exit 0; '
        'COROSYNC_MAIN_CONFIG_FILE="$0" exec corosync -t\''
    ),
    3: "corosync -t -c",
}

_MULTICAST_ONLY = ("mcastaddr", "broadcast", "ttl")


def for_version(pair, major, version=None, key_by_default=True):
    """
    Adapt a pair to a major version of Corosync.

    What pillar leaves open follows from what it says. Traffic is encrypted: by 3.x over knet, which alone
    can; by 1.x and 2.x with ``secauth``. Several links, or encryption, make 3.x's transport knet;
    two rings give 1.x and 2.x a ``rrp_mode``; a quorum device, or the tie breaker, takes the place of
    ``two_node``. Before 3.1, a quorum device makes the token longer.

    pair
        A pair, as ``cmha_site.site`` makes it.
    major
        1, 2 or 3.
    version
        Of the Corosync that is installed, as ``2.4.6``; without it, the newest of its major version is meant.
    key_by_default
        Whether a pillar that is silent on encryption gets it; if not, it gets the guide's settings.

    Returns the pair with ``corosync`` completed, and with ``major``; ``conf_check``, the command that tries
    the file, or ``None``; ``interfaces``, what it says of interfaces, a list of mappings with ``number`` and
    ``settings``; ``key_file``; and ``authenticated``, whether the hosts take no stranger's messages.

    Raises ``SiteError``, a ValueError, for what this major version doesn't know or can't do.
    """
    pair = dict(pair)
    said = _Said(pair.pop("places"), pair["pair"])
    refuse_all(_unknown(pair, major, version, said))
    corosync = overlaid(_OF_1 if major == 1 else {}, pair["corosync"])
    for section, settings in _follows(pair, major, said, key_by_default).items():
        for key, value in settings.items():
            if not said.says(section, key):
                corosync[section][key] = value
    device = corosync["quorum"].get("device")
    if device and device["net"].get("algorithm", "ffsplit") == "ffsplit":
        device.setdefault("votes", 1)  # without it, corosync-qdevice doesn't start this algorithm
    if device and (token := _token(corosync["totem"], device, major, version)):
        corosync["totem"]["token"] = token
    pair["corosync"] = corosync
    _check_links(pair, major, said)
    _check_families(pair, said)
    _check_family_of_device(corosync["quorum"], said)
    _check_interfaces(corosync, major, version, said)
    _check_broadcast(corosync, major, version, said)
    if major == 1:
        _check_multicast(pair, said)
    _check_crypto(corosync["totem"], major, said)
    _check_key(pair["key_size"], major, said)
    _check_quorum(corosync["quorum"], said)
    _check_times(corosync["totem"], major, said)
    _check_ports(pair, said)
    totem = corosync["totem"]
    return {
        **pair,
        "major": major,
        "conf_check": _TRIED_BY.get(major),
        "interfaces": _interfaces(pair, major),
        "key_file": corosync_totem.key_file(totem.get("keyfile")),
        "authenticated": corosync_totem.is_authenticated(totem, major),
    }


class _Said:
    """What pillar says itself, and where."""

    def __init__(self, places, pair):
        self.places, self.pair = places, pair

    def says(self, *keys):
        return ":".join(map(str, keys)) in self.places

    def wrong(self, keys, problem, advice=None):
        path = ":".join(map(str, keys))
        return SiteError(place_of(self.places, self.pair, path), problem, advice=advice)

    def of_node(self, node, key):
        return f"cmha:pairs:{self.pair}:nodes:{node['id']}:{key}"


def _follows(pair, major, said, key_by_default):
    """What pillar leaves open, given what it says: by section."""
    totem = pair["corosync"]["totem"]
    several = len(pair["nodes"][0]["addresses"]) > 1
    six = ":" in pair["nodes"][0]["address"]
    quorum = pair["corosync"]["quorum"]
    follows = {"totem": {}, "quorum": {}}
    # a pillar that chooses its own encryption, or no hash, gets just that
    is_silent = not _wants_crypto(totem) and not said.says("totem", "crypto_hash")
    has_key = pair["key_size"] or (key_by_default and is_silent)
    if major == 3:
        secret = _wants_crypto(totem) or (has_key and _may_have_crypto(totem, said))
        if secret or several:
            follows["totem"]["transport"] = "knet"
        if secret and has_key:
            follows["totem"].update(secauth="on", crypto_cipher="aes256", crypto_hash="sha256")
        if six and totem["transport"] == "udp":
            follows["totem"]["ip_version"] = "ipv6"
    else:
        if has_key:
            follows["totem"]["secauth"] = "on"
        if several:
            follows["totem"]["rrp_mode"] = "passive"
        if six and major == 2:
            follows["totem"]["ip_version"] = "ipv6"
    if "device" in quorum or quorum.get("auto_tie_breaker"):
        follows["quorum"]["two_node"] = 0
    return follows


def _token(totem: dict, device: dict, major: int, version: "str | None") -> "int | None":
    """No node can ask for qnetd's version. The platforms with the slow one have a Corosync before 3.1."""
    is_old = major < 3 or version_order.is_before(version, "3.1.0")
    if not is_old or "token" in totem or "consensus" in totem:
        return None
    return vote_times.token_for_old_qnetd(device)


def _wants_crypto(totem):
    return totem["secauth"] == "on" or any(
        totem.get(key, "none") != "none" for key in ("crypto_cipher", "crypto_hash")
    )


def _may_have_crypto(totem, said):
    """Whether pillar hasn't said that traffic goes in the clear."""
    return not said.says("totem", "secauth") and (
        totem["transport"] == "knet" or not said.says("totem", "transport")
    )


def _interfaces(pair, major):
    corosync, numbers = pair["corosync"], range(len(pair["nodes"][0]["addresses"]))
    settings = corosync.get("interface", {})
    if major == 2:
        # 2.x keeps the node's address in its memory: it would never have what the file says
        settings = {
            number: {key: value for key, value in each.items() if key != "bindnetaddr"}
            for number, each in settings.items()
            if each.keys() != {"bindnetaddr"}
        }
    if major == 1:
        transport = corosync["totem"]["transport"]
        settings = {
            number: {
                "mcastport": corosync_totem.port(number, transport, settings),
                **settings.get(number, {}),
            }
            for number in numbers
        }
    return [{"number": number, "settings": settings[number]} for number in sorted(settings)]


# --- what is refused -----------------------------------------------------------------------------


def _unknown(pair, major, version, said):
    for section, number, settings in _sections(pair["corosync"]):
        for key, value in settings.items():
            keys = (*section.split(":"), *number, key)
            if isinstance(value, dict) or not said.says(*keys):
                continue
            problem = corosync_keys.unknown(major, section, key, value, version)
            if problem and major not in corosync_keys.PASSED_OVER.get((section, key), ()):
                yield said.wrong(keys, problem.text, problem.advice)
                if major == 1 and "device" in keys:  # 1.x knows none of a device's keys
                    return
    for node in pair["nodes"]:
        for key in corosync_keys.SECTIONS["node"]:
            if problem := key in node and corosync_keys.unknown(major, "node", key, node[key]):
                yield SiteError.of(said.of_node(node, key), problem)


def _sections(corosync):
    """What pillar may set, by section of ``corosync_keys``; with the number or name of a block of many."""
    quorum = corosync.get("quorum", {})
    device = quorum.get("device", {})
    yield "totem", (), corosync.get("totem", {})
    for number, settings in corosync.get("interface", {}).items():
        yield "interface", (number,), settings
    yield "quorum", (), quorum
    yield "quorum:device", (), device
    yield "quorum:device:net", (), device.get("net", {})
    yield "quorum:device:heuristics", (), device.get("heuristics", {})
    logging = corosync.get("logging", {})
    yield "logging", (), logging
    for name, settings in logging.get("logger_subsys", {}).items():
        yield "logging:logger_subsys", (name,), settings
    for section in corosync_keys.READ_AT_START:
        yield section, (), corosync.get(section, {})


def _check_links(pair, major, said):
    node, totem = pair["nodes"][0], pair["corosync"]["totem"]
    count, transport = len(node["addresses"]), totem["transport"]
    at = said.of_node(node, "addresses")
    if major == 3 and count > 1 and transport != "knet":
        raise SiteError(
            at,
            f"has {count} addresses, but transport {transport} supports only one link",
            advice="use transport knet",
        )
    if major < 3 and count > _RINGS:
        raise SiteError(
            at, f"has {count} addresses, but Corosync {major}.x supports at most {_RINGS} rings"
        )
    if major < 3 and count > 1 and totem["rrp_mode"] == "none":
        raise said.wrong(
            ("totem", "rrp_mode"), "must be active or passive when there are two rings"
        )
    families = {":" in address for address in node["addresses"]}
    if major < 3 and len(families) > 1:
        raise SiteError(
            at,
            f"mixes IPv4 and IPv6, but Corosync {major}.x requires the same address family on all rings",
        )
    for number in pair["corosync"].get("interface", {}):
        if number >= count:
            raise said.wrong(
                ("interface", number),
                f"this link doesn't exist: links are numbered from 0, and the number of links is {count}",
            )


def _check_families(pair, said):
    """Corosync reads an address only as one of the IP version that it is told, and else doesn't start."""
    corosync = pair["corosync"]
    version = corosync["totem"].get("ip_version")
    for node in pair["nodes"]:
        for address in node["addresses"]:
            if version == ("ipv4" if ":" in address else "ipv6"):
                raise said.wrong(
                    ("totem", "ip_version"),
                    f"is {version}, but {node['id']} has the address {address}",
                    "remove this setting",
                )
    for number, settings in corosync.get("interface", {}).items():
        address, group = pair["nodes"][0]["addresses"][number], settings.get("mcastaddr", "")
        if group and (":" in group) != (":" in address):
            raise said.wrong(
                ("interface", number, "mcastaddr"),
                f"is {group}, but must have the same IP version as the node address {address}",
            )


def _check_family_of_device(quorum, said):
    """A host that is a name may have both."""
    net = quorum.get("device", {}).get("net", {})
    forced, host = str(net.get("force_ip_version", 0)), str(net.get("host", ""))
    is_six, is_four = ":" in host, host.replace(".", "").isdigit()
    if (forced == "4" and is_six) or (forced == "6" and is_four):
        raise said.wrong(
            ("quorum", "device", "net", "force_ip_version"),
            f"is {forced}, which doesn't match the address {host} of the quorum device",
            "remove this setting",
        )


def _check_interfaces(corosync, major, version, said):
    transport = corosync["totem"]["transport"]
    for number, settings in corosync.get("interface", {}).items():
        for key in settings:
            keys = ("interface", number, key)
            # crmsh writes ttl: 1 whatever the transport, and Corosync takes that one value
            if key in _MULTICAST_ONLY and transport != "udp" and (key, settings[key]) != ("ttl", 1):
                raise said.wrong(keys, f"requires transport udp, but the transport is {transport}")
            if key == "bindnetaddr" and major > 2:
                raise said.wrong(
                    keys,
                    f"isn't needed, because Corosync {major}.x binds to the address of the node",
                    "remove this setting",
                )
            if key.startswith("knet_") and transport != "knet":
                raise said.wrong(keys, f"requires transport knet, but the transport is {transport}")
        wrong = corosync_totem.wrong_ping(settings, corosync["totem"], version)
        if transport == "knet" and wrong:
            raise said.wrong(("interface", number, wrong[0]), wrong[1].text, wrong[1].advice)


def _check_broadcast(corosync, major, version, said):
    """Where one ring broadcasts, older ones take no address of another: all rings broadcast."""
    interfaces = corosync.get("interface", {})
    loud = [number for number, each in interfaces.items() if each.get("broadcast") == "yes"]
    takes = major > 2 or (major == 2 and not version_order.is_before(version, "2.3.5"))
    for number, settings in interfaces.items():
        if loud and "mcastaddr" in settings and not takes:
            raise said.wrong(
                ("interface", number, "mcastaddr"),
                f"can't be combined with broadcast on ring {loud[0]}, because Corosync "
                f"{version or f'{major}.x'} then broadcasts on all rings",
                "remove this setting",
            )


def _check_multicast(pair, said):
    """1.x has no address of its own for a ring; later ones make it of the cluster's name."""
    corosync = pair["corosync"]
    if corosync["totem"]["transport"] != "udp":
        return
    for number in range(len(pair["nodes"][0]["addresses"])):
        settings = corosync.get("interface", {}).get(number, {})
        if "mcastaddr" not in settings and settings.get("broadcast") != "yes":
            raise said.wrong(
                ("interface", number, "mcastaddr"),
                "is missing",
                "transport udp needs a multicast address, for example 239.255.1.1",
            )


def _check_crypto(totem, major, said):
    if major == 3 and totem["transport"] != "knet" and _wants_crypto(totem):
        asked = next(
            key
            for key in ("secauth", "crypto_cipher", "crypto_hash")
            if totem.get(key) not in (None, "off", "none")
        )
        raise said.wrong(
            ("totem", asked),
            f"requires transport knet: Corosync 3.x can't encrypt {totem['transport']}",
        )
    if (
        major > 1
        and totem.get("crypto_cipher", "none") != "none"
        and totem.get("crypto_hash", "sha256" if totem["secauth"] == "on" else "none") == "none"
    ):
        raise said.wrong(("totem", "crypto_cipher"), "needs a crypto_hash too")


def _check_key(size, major, said):
    wanted = corosync_totem.KEY_SIZE_UNTIL_2
    if size and major < 3 and size != wanted:
        raise said.wrong(
            ("authkey",),
            f"is a key of {size} bytes, but Corosync {major}.x requires {wanted} bytes",
            f"make a new key with salt-run cmha.keygen major={major}",
        )


def _check_times(totem, major, said):
    wrong = corosync_totem.wrong_time(totem, major)
    if wrong:
        raise said.wrong(("totem", wrong[0]), wrong[1].text, wrong[1].advice)


def _check_ports(pair, said):
    for link in corosync_totem.links(pair):
        if 0 in link["ports"]:
            raise said.wrong(
                ("interface", link["number"], "mcastport"),
                "must be at least 2, because Corosync also uses the next lower port",
            )


def _check_quorum(quorum, said):
    if quorum.get("auto_tie_breaker") and quorum.get("two_node"):
        raise said.wrong(
            ("quorum", "two_node"),
            "can't be combined with auto_tie_breaker",
            "set only one of the two",
        )
    if "device" not in quorum:
        return
    for key in ("two_node", "auto_tie_breaker", "last_man_standing"):
        if quorum.get(key):
            raise said.wrong(
                ("quorum", key), "can't be combined with a quorum device", "remove this setting"
            )
