"""
A rule of the packet filter in the words of iptables, nftables, firewalld and ufw, and what these have.

Pure functions. A rule is one of ``cmha_firewall.rules``. Sources: ``iptables-save(8)``, ``nft(8)``,
``firewalld.richlanguage(5)``, ``ufw(8)``.
"""

import ipaddress
import itertools
import re
import shlex

_ASLEEP = (
    "firewalld",
    "ufw",
)  # cmha turns none of them on: they would close what else the host offers

_HOOKS = {"INPUT": "input", "OUTPUT": "output"}
_TABLES = {"ipv4": ("ip", "inet"), "ipv6": ("ip6", "inet")}
_ADDRESSES = {"ipv4": "ip", "ipv6": "ip6"}

# iptables-nft's chains, which nft lists too
_OF_IPTABLES = ("INPUT", "FORWARD", "OUTPUT")


def fault(rule):
    """
    What is wrong with a rule that somebody has written, or ``None``.

    rule
        As ``cmha_firewall.rules`` makes it.
    """
    match = rule.get("match") if isinstance(rule, dict) else None
    if not isinstance(match, dict):
        return "a rule must be a mapping with chain, family and match"
    if rule.get("chain") not in _HOOKS:
        return f"chain is {rule.get('chain')!r}, but must be INPUT or OUTPUT"
    if rule.get("family") not in _TABLES:
        return f"family is {rule.get('family')!r}, but must be ipv4 or ipv6"
    if not re.fullmatch(r"\d+(,\d+)*", str(match.get("dports"))) or "proto" not in match:
        return "match requires proto and dports, such as dports '5404,5405'"
    return None


def choose(wanted, active, otherwise, host):
    """
    The backend that a host's rules are for.

    wanted
        The pillar's ``firewall:backend``.
    active
        What is active there, see ``packet_filter.active``.
    otherwise
        The backend where nothing is.
    host
        The minion id, for the message.

    Raises ValueError when pillar has to choose between two, or names one that is off.
    """
    if wanted in _ASLEEP and wanted not in active:
        raise ValueError(
            f"pillar cmha:firewall:backend: {wanted} isn't active on {host}, and cmha doesn't enable a "
            "firewall, because that would close the other ports of the host; start the firewall yourself, "
            "or set the backend to auto"
        )
    if wanted != "auto":
        return wanted
    if len(active) > 1:
        raise ValueError(
            f"pillar cmha:firewall:backend: is auto, but {' and '.join(active)} are active at the same time "
            f"on {host}; set the backend to the firewall in which cmha should open the ports, or leave only "
            "one active"
        )
    return active[0] if active else otherwise


# --- iptables ------------------------------------------------------------------------------------


def iptables_rule(rule):
    """A rule as ``iptables-save`` prints it, without its chain."""
    words = []
    for side, option in (("source", "-s"), ("destination", "-d")):
        if side in rule["match"]:
            words += [option, str(ipaddress.ip_network(rule["match"][side]))]
    proto, ports = rule["match"]["proto"], rule["match"]["dports"]
    return " ".join([*words, f"-p {proto} -m multiport --dports {ports} -j ACCEPT"])


def iptables_command(rule: dict) -> str:
    """A line for ``sh`` that adds a rule unless it is there."""
    command = "ip6tables" if rule["family"] == "ipv6" else "iptables"
    words = f"{rule['chain']} {iptables_rule(rule)}"
    return f"{command} -w -C {words} 2>/dev/null || {command} -w -I {words}"


def iptables_saved(text, rule):
    """Whether a file that ``iptables-save`` wrote has a rule."""
    # before 1.4.16 a saved rule ends with a space
    lines = [line.rstrip() for line in text.splitlines()]
    return f"-A {rule['chain']} {iptables_rule(rule)}" in lines


def iptables_dropped(text, rule):
    """
    Whether a chain drops what a rule of it lets through, before it comes to that rule.

    text
        What ``iptables-save`` prints.
    rule
        The rule.
    """
    chains = {}
    for line in text.splitlines():
        option, _, appended = line.strip().partition(" ")
        if option == "-A":
            chain, _, rest = appended.partition(" ")
            chains.setdefault(chain, []).append(rest)

    def drop_of(line):
        said = _iptables_says(line)
        if said is None or said.get("verdict") in _DROPS:
            return said
        # where a chain of somebody's drops anything of it, the rule is better off before that
        inner = map(drop_of, chains.get(said.get("verdict"), ()))
        return said if any(_drops(drop, rule["match"]) for drop in inner if drop) else None

    return _is_dropped(chains.get(rule["chain"], []), iptables_rule(rule), drop_of, rule)


_DROPS = ("DROP", "REJECT")


def _iptables_says(line):
    """For what a rule is, in the words of ``cmha_firewall.rules``, and its verdict; ``None`` where it has
    other conditions, too."""
    words = shlex.split(line)
    found = {}
    for option, value in zip(words[::2], words[1::2]):
        if option not in _IPTABLES_SAYS or (option == "-m" and value not in _PLAIN_MATCHES):
            return None
        found[_IPTABLES_SAYS[option]] = value
    return found if len(words) % 2 == 0 else None


_IPTABLES_SAYS = {
    "-s": "source", "-d": "destination", "-p": "proto", "--dport": "dports", "--dports": "dports",
    "-j": "verdict", "-m": "match", "--comment": "comment", "--reject-with": "answer",
}  # fmt: skip
_PLAIN_MATCHES = ("udp", "tcp", "multiport", "comment")


def _is_dropped(lines, own, drop_of, rule):
    """Whether one of the lines before a rule's own certainly drops some of what that lets through."""
    before = itertools.takewhile(lambda line: _plain(line) != _plain(own), lines)
    return any(_drops(drop, rule["match"]) for drop in map(drop_of, before) if drop)


def _drops(drop, match):
    if drop.get("proto") not in (None, "all", match["proto"]):
        return False
    for side in ("source", "destination"):
        if side in drop and not (side in match and _is_within(match[side], drop[side])):
            return False
    ports = re.findall(r"(\d+)(?:[-:](\d+))?", drop.get("dports") or "0-65535")
    return any(
        int(first) <= int(port) <= int(last or first)
        for first, last in ports
        for port in match["dports"].split(",")
    )


def _is_within(address, network):
    try:
        return ipaddress.ip_network(address).subnet_of(ipaddress.ip_network(network, strict=False))
    except (ValueError, TypeError):  # a set's name, or the other family
        return False


# --- nftables ------------------------------------------------------------------------------------


def nft_chains(listing, rule=None, has_iptables=True):
    """
    The chains of the host's own ruleset that a packet has to pass.

    listing
        What ``nft list chains`` prints.
    rule
        For whose packets; the default is what comes in, of any family.
    has_iptables
        Whether the host has iptables, whose chains nft lists, too.

    Returns a list of ``(family, table, chain)``. An accept in one of them doesn't count in the next: a rule
    has to stand in each. The chains of iptables-nft and of firewalld aren't the host's own.
    """
    hook = _HOOKS[rule["chain"]] if rule else "input"
    families = _TABLES[rule["family"]] if rule else ("ip", "ip6", "inet")
    found, table, chain = [], None, None
    for line in listing.splitlines():
        words = line.split()
        if words[:1] == ["table"]:
            # family and name
            table, chain = tuple(words[1:3]) if words[2:] else None, None
        elif words[:1] == ["chain"]:
            chain = "".join(words[1:2])
        elif words[:4] == ["type", "filter", "hook", hook] and chain and table:
            found += [(*table, chain)] if table[0] in families else []
    return [each for each in found if not _is_of_others(*each, has_iptables)]


def _is_of_others(family, table, chain, has_iptables):
    # a ruleset that was translated from iptables has such chains, too
    is_of_iptables = has_iptables and family != "inet" and chain in _OF_IPTABLES
    return table == "firewalld" or is_of_iptables


def nft_rule(family, rule):
    """A rule as nft prints it in a table of that family."""
    match, addresses = rule["match"], _ADDRESSES[rule["family"]]
    words = [
        f"{addresses} {field} {match[side]}"
        for side, field in (("source", "saddr"), ("destination", "daddr"))
        if side in match
    ]
    if family == "inet" and not words:
        words = [f"meta nfproto {rule['family']}"]
    ports = match["dports"].split(",")
    ports = f"{{ {', '.join(ports)} }}" if len(ports) > 1 else ports[0]
    return " ".join([*words, f"{match['proto']} dport {ports} accept"])


def nft_handles(listing, text):
    """
    Where a rule stands in a chain.

    listing
        What ``nft --handle list chain`` prints.
    text
        The rule, see ``nft_rule``.

    Returns the handles, a list of texts. A comment or a counter doesn't make it another rule.
    """
    handles = []
    for line in listing.splitlines():
        there, _, handle = line.partition(" # handle ")
        if _plain(there) == _plain(text):
            handles.append(handle)
    return handles


def nft_dropped(listing, family, rule):
    """
    As ``iptables_dropped``, of a chain of nftables.

    listing
        What ``nft --handle list chain`` prints.
    family
        The table's.
    rule
        The rule.
    """
    lines = [line.partition(" # handle ")[0] for line in listing.splitlines()]

    def drop_of(line):
        found = re.fullmatch(_NFT_DROP, _plain(line))
        drop = {name: said for name, said in found.groupdict().items() if said} if found else None
        return None if drop and drop.pop("family", rule["family"]) != rule["family"] else drop

    return _is_dropped(lines, nft_rule(family, rule), drop_of, rule)


# A text: few hosts have rules of nftables, and each highstate would compile it
_NFT_DROP = (
    r"(?:meta nfproto (?P<family>\S+) )?(?:ip6? saddr (?P<source>\S+) )?(?:ip6? daddr (?P<destination>\S+) )?"
    r"(?:(?P<proto>udp|tcp) dport ?(?P<dports>\{[^}]*\}|\S+) ?)?(?P<verdict>drop|reject)(?: .*)?"
)


def nft_script(listing, rules, has_iptables=True, before=""):
    """
    A script for ``sh`` that puts rules at the head of chains, as far as these are there: a program that is
    still to start may have made one of them.

    listing
        What ``nft list chains`` prints.
    rules
        The rules.
    has_iptables
        See ``nft_chains``.
    before
        The script as it is. What it has for these rules in chains that aren't there now stays: somebody may
        have stopped nftables for a moment.
    """
    lines = [
        "# Written by Salt (cmha). Runs after the host's own ruleset is read: systemctl cat nftables"
    ]
    for rule in rules:
        for chain in nft_chains(listing, rule, has_iptables):
            command = f"insert rule {' '.join(chain)} {nft_commented(chain, rule)}"
            lines.append(f"nft {shlex.quote(command)} || :")
    there = {" ".join(chain) for chain in nft_chains(listing, None, has_iptables)}
    there |= {
        " ".join(chain) for rule in rules for chain in nft_chains(listing, rule, has_iptables)
    }
    for line in before.splitlines():
        inserted = re.match(_INSERTED, line)
        if inserted and inserted["chain"] not in there and _is_one_of(inserted["rule"], rules):
            lines.append(line)
    return "\n".join([*lines, ""])


_INSERTED = r"nft 'insert rule (?P<chain>\S+ \S+ \S+) (?P<rule>.+) comment \"cmha\"' \|\| :"


def _is_one_of(text, rules):
    return any(
        text == nft_rule(family, rule) for rule in rules for family in _TABLES[rule["family"]]
    )


def nft_commented(chain, rule):
    """A rule with a comment that says whose it is, for one of ``nft_chains``."""
    return f'{nft_rule(chain[0], rule)} comment "cmha"'


def _plain(line):
    line = re.sub(r'counter packets \d+ bytes \d+ | comment ".*?"', "", line.strip())
    return re.sub(r"\s*([{},])\s*", r"\1", line)  # versions differ


# --- firewalld -----------------------------------------------------------------------------------


def rich_rules(rule):
    """
    A rule as firewalld lists it in a zone: one for each range of ports. Zones filter what comes in; for the
    rest there are none.
    """
    if rule["chain"] != "INPUT":
        return []
    match = rule["match"]
    who = f'rule family="{rule["family"]}"'
    if "source" in match:
        who += f' source address="{match["source"]}"'
    return [
        f'{who} port port="{ports}" protocol="{match["proto"]}" accept'
        for ports in _ranges(match["dports"])
    ]


def _ranges(dports):
    first, *others = map(int, dports.split(","))
    ranges = [[first, first]]
    for port in others:
        if port == ranges[-1][1] + 1:
            ranges[-1][1] = port
        else:
            ranges.append([port, port])
    return [str(low) if low == high else f"{low}-{high}" for low, high in ranges]


def zones(listed):
    """
    firewalld's zones.

    listed
        What ``firewalld.list_zones`` returns, whose names may have a remark: ``public (active)``.

    Returns ``{name: {'active': bool, 'open': bool, 'rich': [rule, …]}}``; an open zone lets everything in.
    """
    found = {}
    for title, settings in listed.items():
        name, _, remark = title.partition(" ")
        found[name] = {
            "active": "active" in remark,
            "open": "ACCEPT" in settings.get("target", []),
            "rich": [each for each in settings.get("rich rules", []) if each],
        }
    return found


# --- ufw -----------------------------------------------------------------------------------------


def ufw_rule(rule):
    """A rule as ``ufw show added`` prints it, without the word ufw."""
    match = rule["match"]
    words = ["allow"] if rule["chain"] == "INPUT" else ["allow", "out"]
    if "source" in match:
        words += ["from", match["source"], "to any"]
    elif "destination" in match:
        words += ["to", match["destination"]]
    else:
        return " ".join([*words, f"{match['dports']}/{match['proto']}"])
    return " ".join([*words, "port", match["dports"], "proto", match["proto"]])


def ufw_added(listing):
    """The rules in what ``ufw show added`` prints, without the word ufw and without comments."""
    return [
        line.partition(" comment ")[0].partition(" ")[2]
        for line in listing.splitlines()
        if line.startswith("ufw ")
    ]


def ufw_prepends(version):
    """Whether a ufw of this version (what ``ufw version`` prints) can put a rule before all others."""
    numbers = re.search(r"(\d+)\.(\d+)", version)
    return bool(numbers) and tuple(map(int, numbers.groups())) >= (0, 36)


def ufw_enabled(text):
    """Whether ``/etc/ufw/ufw.conf`` turns ufw on."""
    return bool(re.search(r'^\s*ENABLED\s*=\s*["\']?yes\b', text, re.MULTILINE | re.IGNORECASE))
