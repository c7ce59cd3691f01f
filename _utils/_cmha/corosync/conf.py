"""
What stands in corosync.conf, what a running Corosync holds in memory, and how a difference is applied.

Pure functions: text in, mappings out. Sources: ``corosync.conf(5)``, ``cmap_keys(7)``,
``corosync-cmapctl(8)``.
"""

import re

from _cmha.corosync import totem as corosync_totem
from _cmha.util import ip_addresses, masking

RELOAD, ONE_BY_ONE, TOGETHER = "reload", "one by one", "together"

# What pillar decides. Below resources, Corosync also keeps what it measures.
_COMPARED = re.compile(r"(?:totem|nodelist|quorum|logging|system)\..*|resources\.watchdog_device")

# Blocks of which there may be several, and the key that tells them apart in memory.
_NUMBERED = {"totem.interface": ("linknumber", "ringnumber")}
_NAMED = {"logging.logger_subsys": "subsys"}
_LISTED = ("nodelist.node",)

# What is in memory and in no file: what Corosync adds by itself, and what gives a host that is alone quorum
# (cmha.fence is_off=True).
_COROSYNCS_OWN = re.compile(
    r"nodelist\.local_node_pos|totem\.interface\.\d+\.bindnetaddr|quorum\.cancel_wait_for_all"
)

# What 2.x, and 3.x with multicast, add where the file says nothing (totem_config_read)
_ADDED = re.compile(r"totem\.interface\.([0-9]{1,9})\.(mcastaddr|mcastport)")

# Corosync 2 and later take an interface's number for its place in memory; 1.x has no places.
# 3.x keeps a ringnumber, as crmsh writes it, without a place.
_NUMBERS = re.compile(r"totem\.interface\.(?:\d+\.)?(?:link|ring)number")
_PLACES = re.compile(r"(?<=totem\.interface\.)\d+\.|(?<=logging\.logger_subsys\.)[^.]+\.")
_OF_1, _OF_3 = "totem.interface.ringnumber", "runtime.config.totem.token"

_IN_MEMORY = re.compile(r"^(?P<key>[\w.-]+)(?: \(\w+\))?\s*=\s*(?P<value>.*?)\s*$")

# What Corosync reads again while it runs (totem_volatile_config_read, logsys).
_RELOADED = re.compile(
    r"logging\..*|totem\.(?:token|token_retransmit|token_retransmits_before_loss_const|token_coefficient|"
    r"token_warning|hold|join|consensus|merge|downcheck|fail_recv_const|seqno_unchanged_const|"
    r"window_size|max_messages|miss_count_const|send_join|"
    r"cancel_token_hold_on_retransmit|knet_pmtud_interval)"
)

# What hosts may disagree about and still talk to each other. Corosync shows the heartbeat's values anew after
# a reload, and goes by those of its start (totemsrp_initialize).
_MAY_DIFFER = re.compile(
    r"(?:quorum|system|resources)\..*"
    r"|totem\.(?:cluster_name|threads|heartbeat_failures_allowed|max_network_delay)"
)

_DEVICE = ("quorum.device.net.host", "quorum.device.net.port")

_SECRETS = ("totem.key",)
# In a comment, too
_KEY = re.compile(r"(?<![\w-])key[ \t]*:[ \t]*\S")
_HEURISTIC = re.compile(r"\bexec_[^\s:]{0,256}[ \t]*:(.*)")
_ADDRESS = re.compile(r"(?:.*\.)?(?:ring\d+_addr|memberaddr|bindnetaddr)")
# A key in memory has at most 255 characters, with a dot for each block
_DEEPEST = 128


def keys(text):
    """
    What a corosync.conf says, by the keys that it gets in memory.

    text
        Content of a corosync.conf.

    Returns a mapping of key (``totem.token``, ``nodelist.node.0.ring0_addr``) to value, both text.
    """
    return _keys(_entries(text), "")


def memory(text):
    """
    What a running Corosync holds.

    text
        Output of ``corosync-cmapctl``, or of ``corosync-objctl`` in 1.x.

    Returns a mapping of key to value, both text.
    """
    found = (_IN_MEMORY.match(line) for line in text.splitlines())
    return {match["key"]: match["value"] for match in found if match}


def difference(held, wanted):
    """
    What a running Corosync, or a file, holds otherwise than it should.

    held
        What ``memory`` returned, or ``keys``.
    wanted
        What ``keys`` returned.

    Returns ``{key: {'old': held, 'new': wanted}}``; ``None`` stands for a key that isn't there.
    """
    is_of_1 = _OF_1 in held and _OF_3 not in held
    configured = {
        key: value
        for key, value in held.items()
        if _COMPARED.fullmatch(key)
        and not _COROSYNCS_OWN.fullmatch(key)
        and (is_of_1 or not _NUMBERS.fullmatch(key))
        and not _is_added(key, value, wanted)
    }
    wanted = {
        _PLACES.sub("", key) if is_of_1 else key: value
        for key, value in wanted.items()
        if _COMPARED.fullmatch(key) and (is_of_1 or not _NUMBERS.fullmatch(key))
    }
    differing = sorted(key for key in {*configured, *wanted} if _held(held, key) != wanted.get(key))
    return {key: _change(key, _held(held, key), wanted.get(key)) for key in differing}


def way(changes, wanted):
    """
    How a running pair takes a difference in.

    changes
        What ``difference`` returned.
    wanted
        What ``keys`` returned for the new file.

    Returns ``None`` for no difference, ``reload``; ``one by one``, when one host after the other can be
    restarted; or ``together``, when hosts with the old and the new values can't talk to each other, or
    nobody knows whether they can.
    """
    if not changes:
        return None
    # 1.x, which alone has this key, can't reload
    if all(_RELOADED.fullmatch(key) for key in changes) and "compatibility" not in wanted:
        return RELOAD
    # with multicast and no address of its own, the cluster's name makes the address
    by_name = wanted.get("totem.transport", "udp") == "udp"
    # two quorum devices at once could give each host a vote
    if any(changes.get(key, {}).get("old") and key in wanted for key in _DEVICE):
        return TOGETHER
    harmless = all(_RELOADED.fullmatch(key) or _MAY_DIFFER.fullmatch(key) for key in changes)
    return (
        ONE_BY_ONE if harmless and not (by_name and "totem.cluster_name" in changes) else TOGETHER
    )


def shows_key(text):
    """
    Whether a corosync.conf has a secret in it: the key itself (``totem.key``), or a login in a command of
    the quorum device's heuristics; also where that is commented out.

    text
        Content of a corosync.conf.
    """
    return bool(_KEY.search(text)) or any(map(masking.holds_secret, _HEURISTIC.findall(text)))


def addresses(text):
    """
    The addresses that a corosync.conf names: its nodes', its members' and the one that it binds to.

    text
        Content of a corosync.conf.

    Returns a set of texts, without what is no IP address.
    """
    named = (value.split() for key, value in _values(_entries(text)) if _ADDRESS.fullmatch(key))
    return {words[0] for words in named if words and ip_addresses.is_address(words[0])}


def _is_added(key, value, wanted):
    added = _ADDED.fullmatch(key)
    if not added:
        return False
    number, what = int(added[1]), added[2]
    # the address is made of the cluster's name, which is compared itself
    return what == "mcastaddr" or value == str(
        corosync_totem.port(number, wanted.get("totem.transport", "udp"), _interfaces(wanted))
    )


def _interfaces(keys):
    found = {}
    for key, value in keys.items():
        match = re.fullmatch(r"totem\.interface\.([0-9]{1,9})\.(\w+)", key)
        if match:
            found.setdefault(int(match[1]), {})[match[2]] = value
    return found


def _held(held, key):
    # A number counts when it counts: what the running totem has. For 0, Corosync takes its default.
    in_effect = held.get(f"runtime.config.{key}")
    value = held.get(key)
    is_number = value is not None and value.isdigit() and value.strip("0") != ""
    return in_effect if is_number and in_effect else value


def _change(key, old, new):
    if key in _SECRETS:
        return {"old": "(secret)", "new": "(secret)"}
    return {"old": old and masking.mask_within(old), "new": new and masking.mask_within(new)}


def _entries(text):
    """
    The entries of a file, in their order: pairs of a key and a value, which is a text or a block of entries.
    As in Corosync's coroparse.c, a line is what the first of "{", ":" and "}" that it has makes it.
    """
    blocks = [[]]
    for line in map(str.strip, text.split("\n")):
        if line.startswith("#"):
            continue
        if "{" in line and len(blocks) < _DEEPEST:
            block = []
            blocks[-1].append((line.partition("{")[0].rstrip(": \t\xa0"), block))
            blocks.append(block)
        elif ":" in line:
            key, _, value = line.partition(":")
            blocks[-1].append((key.strip(), value.strip()))
        elif "}" in line and len(blocks) > 1:
            blocks.pop()
    return blocks[0]


def _values(entries):
    for key, value in entries:
        yield from [(key, value)] if isinstance(value, str) else _values(value)


def _keys(entries, path):
    found, counted = {}, {}
    for key, value in entries:
        here = f"{path}.{key}" if path else key
        if isinstance(value, str):
            found[here] = value
            continue
        position = counted.setdefault(here, 0)
        counted[here] += 1
        found.update(_keys(value, _place(here, dict(value), position)))
    return found


def _place(path, values, position):
    if path in _NUMBERED:
        numbers = (values[key] for key in _NUMBERED[path] if key in values)
        return f"{path}.{next(numbers, position)}"
    if path in _NAMED:
        return f"{path}.{values.get(_NAMED[path], position)}"
    return f"{path}.{position}" if path in _LISTED else path
