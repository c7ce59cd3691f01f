"""
How a single value in pillar may look, whatever its key: words, names, files, addresses, numbers.

Pure functions. A rule takes a value and its pillar path, and returns the value as it is used, or raises
``SiteError``; a function that takes no value makes a rule.
"""

import base64
import binascii
import ipaddress
import math
import re

from _cmha.corosync import totem as corosync_totem
from _cmha.fencing import passwords as cmha_fence_passwords
from _cmha.pacemaker import values as cib_values
from _cmha.pillar.forms import takes
from _cmha.util import masking, posix_regex
from _cmha.util.errors import SiteError, described, matching, suggest, with_advice, wrong_value

_NAME = re.compile(r"[A-Za-z0-9]([A-Za-z0-9._-]*[A-Za-z0-9])?")
_LONGEST_NAME = 255  # of a host in DNS; site, pair and cluster have no longer one
_LABEL = re.compile(r"[A-Za-z0-9_]([A-Za-z0-9_-]{0,61}[A-Za-z0-9])?")
_FENCE_AGENT = re.compile(r"(stonith:)?(fence_[\w.-]+|[A-Za-z][\w.-]*/[A-Za-z][\w.-]*)", re.ASCII)
_PACKAGE = re.compile(r"[A-Za-z0-9][A-Za-z0-9.+_-]*")
_PACKAGES = ("corosync", "pacemaker", "crmsh", "corosync-qdevice")
# By what Debian, Red Hat and SUSE call their packages of Corosync, Pacemaker and what is built with them
_OF_THE_CLUSTER = (
    r"corosync|pacemaker|crmsh|cluster-glue|(resource|fence)-agents|libqb|knet|^sbd$"
    r"|^lib(cib|cmap|cfg|cpg|crm|lrm|pe-|pe[0-9]|pengine|pils|plumb|quorum|sam|stonith|totem|transitioner|votequorum)"
)
_VERSION = re.compile(r"[A-Za-z0-9][A-Za-z0-9.:+~^_-]*")
_PLATFORM = re.compile(r"[A-Za-z]+ [0-9]{1,4}")
_AGENT = re.compile(
    r"(lsb|systemd|service|upstart):[A-Za-z0-9_.@-]+|ocf:[A-Za-z0-9_.-]+:[A-Za-z0-9_.-]+"
)
_WORD = re.compile(r"[A-Za-z0-9_./:@+,-]+")
# Of a line in corosync.conf (512 bytes with its end), what is left beside the key and the indentation.
# Corosync 2.x takes what is longer for another line.
_LONGEST_VALUE = 400


def authkey(value, path):
    """
    Corosync's key. What is wrong with it is said without it.

    value
        Base64.
    path
        Its pillar path.

    Returns bytes. Raises SiteError when it is no key.
    """
    if isinstance(value, str) and "-----BEGIN PGP MESSAGE-----" in value:
        raise SiteError(
            path,
            "is still encrypted",
            advice="make #!yaml|gpg the first line of its pillar file, and check that this master has the "
            "GPG key (see Salt's gpg renderer)",
        )
    if isinstance(value, bytes):
        raise SiteError(
            path, "is binary data, but must be base64 text", advice="remove the tag !!binary"
        )
    try:
        # as corosync-keygen's output is folded by base64(1)
        key = base64.b64decode("".join(value.split()), validate=True)
    except (AttributeError, ValueError, binascii.Error):
        raise SiteError(
            path, "isn't valid base64", advice="make a key with salt-run cmha.keygen"
        ) from None
    low, high = corosync_totem.KEY_SIZES
    if not low <= len(key) <= high:
        raise SiteError(
            path,
            f"is a key of {len(key)} bytes, but must have {low} to {high} bytes",
            advice="make a key with salt-run cmha.keygen",
        )
    return key


def below(path, key):
    """
    The pillar path of a key.

    path
        Where the key stands.
    key
        Of a mapping there, whatever somebody has written.
    """
    return f"{path}:{key if _WORD.fullmatch(str(key)) else repr(key)}"


def need_mapping(value, path):
    """Raises where a value is no mapping."""
    if isinstance(value, dict):
        return
    # of a text that is a key and its value, the value may be a secret
    word = _word_of(value) if isinstance(value, str) else None
    if word and (cib_values.is_secret(word) or _SEPARATED.match(value)):
        raise SiteError.of(below(path, word), _no_space(value))
    raise SiteError(path, f"is {described(value)}, but must be a mapping")


def need_values(value, path):
    """
    Refuse keys without a value that are a key and its value, or the end of a value: of ``{password:x}`` YAML
    makes one key, and of ``{password: x,y}`` two. What may be secret isn't shown.

    value
        A mapping of pillar, with all below it.
    path
        Its pillar path.
    """
    secrets = [key for key in value if cib_values.has_secrets(below(path, _word_of(str(key))))]
    for number, (key, each) in enumerate(value.items(), 1):
        word = _word_of(str(key))
        is_secret = word in ("authkey", *cmha_fence_passwords.said())
        if each is None and word != str(key) and (is_secret or not secrets):
            raise SiteError.of(below(path, word), _no_space(str(key)))
        if each is None and secrets and not (is_secret and word == str(key)):
            raise SiteError(
                path,
                f"key number {number} has no value (its name is hidden, because it may be part of a "
                "password that YAML split at a comma)",
                advice="write the password in quotes, or give that key a value",
            )
        for item in each if isinstance(each, list) else [each]:
            if isinstance(item, dict):
                need_values(item, below(path, key))


def _word_of(text):
    """The key of what was to be a key and its value, or all of a text."""
    return re.split(r"[:= ]", text)[0]


def _no_space(text):
    what = "a no-break space" if text.partition(":")[2].startswith("\xa0") else "no space"
    return wrong_value(f"has {what} after its colon", "write NAME: VALUE")


# Neither a URL nor an address of IPv6
_SEPARATED = re.compile(r"[A-Za-z_][\w-]*:(?!/|[0-9a-fA-F]*:)[\S\xa0]")


def name(value, path):
    """Of a site, a pair, a node, a cluster or a service."""
    if isinstance(value, (int, float)) and _NAME.fullmatch(str(value)):
        raise SiteError(
            path,
            f"YAML reads this name as {value!r}, not as text",
            advice="write the name in quotes",
        )
    if not isinstance(value, str) or not _NAME.fullmatch(value):
        raise SiteError(
            path,
            f"is {described(value)}, but must be a name of letters, digits, dots, dashes and underscores, "
            "such as cms1.example.com",
        )
    if len(value) > _LONGEST_NAME:
        raise SiteError(
            path, f"has {len(value)} characters, but at most {_LONGEST_NAME} are allowed"
        )
    return value


# The platform that a host is like, as cmha/platforms.yaml names it
platform = matching(
    _PLATFORM, "a platform, such as RedHat 9 or Debian 12", advice="see docs/platforms.md"
)


def service(value, path):
    """The name of the service that a pair keeps running, and that starts at boot no more."""
    value = name(value, path).removesuffix(".service")
    if value in _NOT_TO_SWITCH_OFF:
        raise SiteError(
            path,
            f"{value} can't be the service of a pair, because the host needs it and cmha would disable it "
            "at boot",
        )
    return value


_NOT_TO_SWITCH_OFF = (
    "corosync", "corosync-qdevice", "corosync-qnetd", "pacemaker", "pcsd", "sbd", "salt-minion",
    "salt-master", "ssh", "sshd", "dbus", "systemd-journald",
)  # fmt: skip


def resource(value, path):
    """A resource's name, or its agent: then it is called like the agent's service."""
    if isinstance(value, str) and _AGENT.fullmatch(value):
        return value
    return name(value, path)


def word(value, path):
    """Goes into corosync.conf as it is."""
    if not isinstance(value, str) or not _WORD.fullmatch(value):
        raise SiteError(path, f"is {described(value)}, but must be one word")
    if len(value) > _LONGEST_VALUE:
        raise SiteError(
            path, f"has {len(value)} characters, but at most {_LONGEST_VALUE} are allowed"
        )
    return value


def file(value, path):
    """The path of a file that Corosync has for itself."""
    if not isinstance(value, str) or not value.startswith("/"):
        # the key itself, perhaps, where its file belongs
        said = (
            "some other text (hidden, because it may be a secret)"
            if len(str(value)) > _LONGEST_NAME // 10
            else described(value)
        )
        raise SiteError(
            path,
            f"is {said}, but must be an absolute path, such as /etc/corosync/authkey or "
            "/var/log/corosync.log",
        )
    parts = word(value, path).split("/")
    if not all(parts[1:]) or {".", ".."} & set(parts):
        raise SiteError(
            path,
            f"is {described(value)}, but must be the path of a file, with no empty, . or .. components",
        )
    own = parts[1:3] in (["etc", "corosync"], ["var", "log"]) and len(parts) > 3
    own = own or (parts[1] in ("etc", "run", "var") and _NAMED_FOR_IT.search(value))
    if (parts[1] in _OF_THE_SYSTEM and not own) or any(each.startswith(".") for each in parts):
        raise SiteError(
            path,
            f"{value} is in a system or hidden location, where cmha doesn't write",
            advice="use /etc/corosync for a key, or /var/log for a log",
        )
    if parts[1:3] == ["etc", "corosync"] and parts[3] in _NOT_A_KEY:
        raise SiteError(
            path,
            f"Corosync already uses {value} for another purpose",
            advice="use a different path",
        )
    return value


# Where a file of Corosync's, written or grown there, would take the place of another program's
_OF_THE_SYSTEM = (
    "bin", "boot", "dev", "etc", "home", "lib", "lib32", "lib64", "libx32", "proc", "root", "run", "sbin",
    "sys", "usr", "var",
)  # fmt: skip
# A directory that is called like Corosync, or a key or a log that is
_NAMED_FOR_IT = re.compile(r"/corosync/|/corosync[^/]*\.(key|log)$")
_NOT_A_KEY = ("corosync.conf", "uidgid.d", "service.d", "qdevice", "qnetd")


def log(value, path):
    """The path of a file that grows."""
    parts = file(value, path).split("/")
    if parts[1] == "etc":
        raise SiteError(
            path,
            f"{value} is under /etc, which is for configuration",
            advice="use /var/log for a log",
        )
    return value


def pattern(value, path):
    """A regular expression of POSIX, extended, for grep."""
    # The OCF agent, a shell script, holds it in single quotes, and gives it to grep.
    if not isinstance(value, str) or not value or "'" in value:
        raise SiteError(
            path,
            f"is {described(value)}, but must be a regular expression without single quotes, such as ^NAME=x",
        )
    need_printable(value, path)
    if value.startswith("-"):
        raise SiteError(
            path,
            f"{value!r} begins with a dash, which grep would read as an option",
            advice="write the dash as [-]",
        )
    if len(value) > _LONGEST_PATTERN:
        raise SiteError(
            path, f"has {len(value)} characters, but at most {_LONGEST_PATTERN} are allowed"
        )
    costly = posix_regex.costly(value)
    if costly:
        raise SiteError(path, f"{value!r} would take too long to match, because it {costly}")
    try:
        matches = re.compile(posix_regex.as_python(value)).search
    except (re.error, RecursionError, OverflowError) as error:
        raise SiteError(path, f"{value!r} is not a valid regular expression: {error}") from None
    times = [int(each) for each in re.findall(r"\{(?:[0-9]*,)?([0-9]+)", value)]
    if math.prod(times) > _MOST_TIMES:
        raise SiteError(path, f"{value!r} has repetition counts that are too high for grep")
    if "(?" in value:
        raise SiteError(path, f"{value!r} contains (?, which grep doesn't support")
    unknown = re.search(r"(?<!\\)(?:\\\\)*(\\[AC-RT-VX-Zac-rt-vx-z0])", value)
    if unknown:
        raise SiteError(
            path,
            f"{value!r} contains {unknown[1]}, which grep -E doesn't support",
            advice="use a bracket expression, such as [0-9]",
        )
    if any(map(matches, _VARIABLES)):
        raise SiteError(
            path,
            f"{value!r} matches the environment of every process, but must match only that of the "
            "Management Service roles",
        )
    return value


_LONGEST_PATTERN, _MOST_TIMES = 500, 1000
# Of processes that are no roles
_VARIABLES = (
    "PATH=/usr/sbin:/usr/bin", "HOME=/", "LANG=C", "PWD=/root", "_=/bin/true", "USER=root", "LOGNAME=root",
    "SHELL=/bin/bash", "SHLVL=1", "TERM=linux", "MAIL=/var/mail/root", "OLDPWD=/", "LC_ALL=C.UTF-8",
    "INVOCATION_ID=5d0c8e1f7b3a49266d0c8e1f7b3a4926", "JOURNAL_STREAM=8:12345", "SYSTEMD_EXEC_PID=1",
)  # fmt: skip


def need_printable(value, path):
    """Raises where a text has what a terminal, a file or a unit would take for more than text."""
    odd = [character for character in value if not character.isprintable()]
    if odd:
        raise SiteError(path, f"contains the unprintable character {odd[0]!r}")


def address(value, path):
    """Of a node: an address that its peer can reach."""
    is_name = isinstance(value, str) and re.fullmatch(r"[0-9_.-]*[A-Za-z][\w.-]*", value)
    hint = (
        "host names are not accepted, because a host may resolve its own name to a loopback address"
        if is_name
        else ""
    )
    address = _ip_address(value, path, hint)
    for is_such, what in _NO_NODES.items():
        if is_such(address):
            raise SiteError.of(
                path, what.preceded_by(f"{value} can't be reached from the peer: it is ")
            )
    return str(address)


def _ip_address(value, path, hint=""):
    try:
        if not isinstance(value, str) or "%" in value:  # a scope may be any text
            raise ValueError
        return ipaddress.ip_address(value)
    except ValueError:
        raise SiteError(
            path,
            f"is {described(value)}, but must be an IP address, such as 192.0.2.11",
            advice=_surplus(value) or hint,
        ) from None


def _surplus(value):
    """What stands beside an address, or in it, and doesn't belong there."""
    found = (why for form, why in _SURPLUS.items() if re.fullmatch(form, str(value)))
    return next(found, "")


_SURPLUS = {
    r"[0-9A-Fa-f:.]+/[0-9.]+": "remove the / and the prefix length",
    r"([0-9.]+|\[[0-9A-Fa-f:.]+\]):[0-9]+": "remove the port",
    r"\[[0-9A-Fa-f:.]+\]": "remove the brackets",
    r"[0-9A-Fa-f:.]+%\w+": "remove the % and the interface",
    r"(?=(.*\.)?0[0-9])[0-9]+(\.[0-9]+){3}": "remove the leading zeros, which may be read as octal",
}


# What no other host can reach, or Corosync can't send to.
_NO_NODES = {
    lambda address: address.is_loopback: wrong_value("a loopback address"),
    lambda address: address.is_unspecified: wrong_value("the unspecified address"),
    lambda address: address.is_multicast: wrong_value("a multicast address"),
    lambda address: address == ipaddress.ip_address("255.255.255.255"): wrong_value(
        "the broadcast address"
    ),
    lambda address: address in ipaddress.ip_network("0.0.0.0/8"): wrong_value(
        "in the reserved range 0.0.0.0/8"
    ),
    # of IPv4 it may be a cable between the two hosts
    lambda address: address.version == 6 and address.is_link_local: wrong_value(
        "a link-local address"
    ),
    lambda address: getattr(address, "ipv4_mapped", None) is not None: wrong_value(
        "an IPv4-mapped address", "write the IPv4 address"
    ),
    lambda address: address.is_reserved: wrong_value("in a reserved range"),
}


@takes(items=address)
def addresses(value, path):
    """A node's, one for each link."""
    if not isinstance(value, list) or not 1 <= len(value) <= LINKS:
        raise SiteError(
            path,
            f"{f'has {len(value)} entries' if isinstance(value, list) else f'is {described(value)}'}, "
            f"but must be a list of 1 to {LINKS} addresses, one for each link, such as "
            "[192.0.2.11, 198.51.100.11]",
        )
    addresses = [address(each, path) for each in value]
    if len(set(addresses)) < len(addresses):
        raise SiteError(path, "lists an address twice", advice="give each link its own address")
    return addresses


def network(value, path):
    """Any IP address, as Corosync's ``bindnetaddr``."""
    return str(_ip_address(value, path))


def multicast(value, path):
    """An address that many hosts listen to."""
    address = network(value, path)
    if not ipaddress.ip_address(address).is_multicast:
        raise SiteError(
            path, f"is {described(value)}, but must be a multicast address, such as 239.255.1.1"
        )
    return address


_takes_node = takes(words=("lowest", "highest"), numbers=(0, 2**32 - 1), is_text=True)


@_takes_node
def tie_breaker(value, path):
    """Which nodes win where both halves have as many votes."""
    text = str(value)
    if isinstance(value, bool) or not re.fullmatch(r"lowest|highest|[0-9]+( [0-9]+)*", text):
        raise SiteError(
            path, f"is {described(value)}, but must be lowest, highest or the nodeid of a node"
        )
    return value


@_takes_node
def tie_breaker_of_device(value, path):
    """As a quorum device has it: one node."""
    if " " in str(value):
        raise SiteError(
            path, f"is {described(value)}, but must be lowest, highest or a single nodeid"
        )
    return tie_breaker(value, path)


def command(value, path):
    """What corosync-qdevice calls."""
    if not isinstance(value, str) or not value.strip() or "\n" in value:
        raise SiteError(
            path,
            f"is {described(value)}, but must be a one-line command, such as /bin/ping -c 1 192.0.2.1",
        )
    need_printable(value, path)
    if "{" in value:
        raise SiteError(
            path, f"{value!r} contains a {{, which would begin a new section in corosync.conf"
        )
    if len(value.encode()) > _LONGEST_VALUE:
        raise SiteError(
            path,
            f"has {len(value.encode())} bytes, but at most {_LONGEST_VALUE} are allowed",
            advice="put the command into a script",
        )
    if not value.lstrip().startswith("/"):
        raise SiteError(
            path,
            f"is {value!r}, but must begin with the absolute path of a program, because the command runs "
            "without a shell",
        )
    return value


def host(value, path):
    """Of a quorum device: an address that a node can reach, or the name of a host in DNS."""
    said = word(value, path)
    try:
        ipaddress.ip_address(said)
    except ValueError:
        labels = said.rstrip(".").split(".")
        if not all(map(_LABEL.fullmatch, labels)) or len(said) > _LONGEST_NAME:
            raise SiteError(
                path,
                f"is {said!r}, but must be an IP address or a host name, such as qnetd.example.com",
            ) from None
        if labels[-1].isdecimal():
            raise SiteError(
                path, f"is {said!r}, but must be an IP address, such as 192.0.2.20"
            ) from None
        if re.fullmatch("0[xX][0-9a-fA-F]*", labels[-1]):  # inet_aton(3) reads it as a number
            raise SiteError(
                path, f"is {said!r}, but must be an IP address, such as 192.0.2.20"
            ) from None
        if (
            re.fullmatch("(ip6-)?(localhost[0-9]*|loopback)", labels[0].lower())
            or labels[-1].lower() == "localhost"
        ):
            raise SiteError(
                path, f"{said} is a loopback name, so each node would connect to itself"
            ) from None
        return said
    return address(said, path)


def number(low, high, in_seconds=False):
    """A rule for whole numbers, the least and the most of them."""

    @takes(numbers=(low, high), in_seconds=in_seconds)
    def rule(value, path):
        if isinstance(value, bool) or not isinstance(value, int) or not low <= value <= high:
            raise SiteError(
                path, f"is {described(value)}, but must be a number from {low} to {high}"
            )
        return value

    return rule


@takes(is_flag=True)
def flag(value, path):
    """A boolean, and no word for one."""
    if not isinstance(value, bool):
        raise SiteError(path, f"is {described(value)}, but must be true or false")
    return value


def one_of(*words):
    """A rule for some words."""

    @takes(words=words)
    def rule(value, path):
        if value not in words or isinstance(value, bool):
            raise SiteError(
                path,
                f"is {described(value)}, but must be {cib_values.alternatives(words)}",
                advice=suggest(value, words),
            )
        return value

    return rule


def spelt(words):
    """As ``one_of``, where YAML reads some of the words as booleans or numbers."""

    @takes(words=words, is_flag="on" in words or "off" in words)
    def rule(value, path):
        text = {True: "on", False: "off"}[value] if isinstance(value, bool) else value
        if isinstance(text, (int, float)):
            text = str(text)
        return one_of(*words)(text if text in words else value, path)

    return rule


def switch(on, off):
    """A rule for a key that spells its booleans with these words."""

    # YAML reads an unquoted off, no, on or yes as a boolean. What was meant is plain: print it as
    # this key spells it.
    @takes(words=(on, off), is_flag=True)
    def rule(value, path):
        if isinstance(value, bool):
            return on if value else off
        if value not in (on, off):
            raise SiteError(path, f"is {described(value)}, but must be {on} or {off}")
        return value

    return rule


any_package = matching(_PACKAGE, "a package name, such as corosync")
package_glob = matching(re.compile(r"[A-Za-z0-9.+_*?-]+"), "a package name, such as java-*")
# With or without its class
fence_agent = matching(_FENCE_AGENT, "a fence agent, such as fence_ipmilan or external/ipmi")


def is_of_the_cluster(package):
    """Whether a package is Corosync's or Pacemaker's, or built with them."""
    return bool(re.search(_OF_THE_CLUSTER, package))


def package(value, path):
    """The name of a package, and not that of one of the cluster's misspelt."""
    any_package(value, path)
    if not is_of_the_cluster(value) and masking.nearest(value, _PACKAGES, 0.7):
        known = (
            f"cmha only manages the version of {cib_values.alternatives(_PACKAGES)}, or of a related "
            "package"
        )
        advice = with_advice(suggest(value, _PACKAGES), known)
        raise SiteError(below(path, value), "isn't a cluster package", advice=advice)
    return value


def version(value, path):
    """As a package manager spells it."""
    if not isinstance(value, str) or not _VERSION.fullmatch(value) or value.isalpha():
        raise SiteError(
            path,
            f"is {described(value)}, but must be a package version in quotes, such as '3.1.7-1'",
        )
    return value


LINKS = 8  # as many as Corosync has
