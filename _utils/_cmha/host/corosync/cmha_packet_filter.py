"""
The host's packet filter: which one is active, and the rules of the pair in it.

iptables and firewalld are asked and changed by Salt's own modules; for ufw Salt has none, and its nftables
module doesn't find its own rules again, nor does it write those of a table of the family inet.
"""

from __future__ import annotations

import functools
import pathlib
import re
from collections import namedtuple

import salt.utils.path
from salt.exceptions import CommandExecutionError

from _cmha.corosync import firewall_syntax as packet_rules
from _cmha.host.dunders import __grains__, __salt__
from _cmha.host.system import cmha_bounded, cmha_services
from _cmha.util.findings import WARNING, Finding
from _cmha.util.host_fault import HostFaultError

_UFW_CONF = "/etc/ufw/ufw.conf"

# What iptables-save says in place of rules where some are nft's own, though a new one could be added
_INCOMPATIBLE = re.compile("^# Table .* is incompatible", re.MULTILINE)

# What iptables-save says where the other kind of iptables has rules, too; the exit code for unknown options
_LEGACY, _USAGE = "iptables-legacy tables present", 2

# RHEL's services load one family each. The one that no rule needs would close the ports of its family.
_FAMILY_OF_LOADER = {"iptables": "ipv4", "ip6tables": "ipv6"}

# How often a rule may stand in a chain of iptables, since persons may add it too
_COPIES = 10

# Where a rule has to stand: a line for people, whether it is there and counts, and how to change that; and
# whether it is there at all, though what comes before it drops the same
_Place = namedtuple("_Place", "line there add remove is_late", defaults=[False])


def active():
    """
    The packet filters that are in use here, iptables aside.

    Returns a list of ``firewalld`` (it runs), ``ufw`` (it is enabled) and ``nftables`` (``nftables.service``
    is on, and there is a chain for what comes in that is neither firewalld's nor iptables-nft's).
    """
    ways = {
        "firewalld": ("firewall-cmd", lambda: _runs("firewalld")),
        "ufw": ("ufw", lambda: packet_rules.ufw_enabled(_read(_UFW_CONF))),
        "nftables": ("nft", lambda: _is_on("nftables") and _nft_chains()),
    }
    return [
        backend
        for backend, (program, is_active) in ways.items()
        if salt.utils.path.which(program) and is_active()
    ]


def lines(backend, rule):
    """
    Where a rule has to stand, and whether it does.

    backend
        ``iptables``, ``nftables``, ``firewalld`` or ``ufw``.
    rule
        Mapping with ``chain`` (``INPUT`` or ``OUTPUT``), ``family`` (``ipv4`` or ``ipv6``) and ``match``
        (``proto``, ``dports`` and at most one of ``source`` and ``destination``), see
        ``cmha_firewall.rules``.

    Returns ``{line: bool}``; nothing where this backend doesn't filter that direction. Raises
    ``CommandExecutionError``.
    """
    with cmha_bounded.look():
        return {place.line: place.there for place in _places(backend, rule)}


def allow(backend, rule):
    """
    Add a rule, before all others, wherever it isn't yet; in iptables and nftables also where a rule before it
    drops what it lets through.

    backend, rule
        See ``lines``.
    """
    for place in list(_places(backend, rule)):
        if place.is_late:
            place.remove()
        if not place.there:
            place.add()


def withdraw(backend, rule):
    """
    Take a rule away, wherever it is.

    backend, rule
        See ``lines``.
    """
    for place in list(_places(backend, rule)):
        if place.there or place.is_late:
            place.remove()


def nft_script(rules, before=""):
    """
    A script for ``sh`` that adds rules to the chains that there are now.

    rules
        A list of rules, see ``lines``.
    before
        The script as it is: what it has for chains that are gone now stays.
    """
    return packet_rules.nft_script(_said("nft", "list", "chains"), rules, _has_iptables(), before)


def saved(path, rules):
    """
    The rules that a file of ``iptables-save`` has.

    path
        The file. One that isn't there has none.
    rules
        A list of rules, see ``lines``.

    Returns a list of rules.
    """
    text = _read(path)
    return [rule for rule in rules if packet_rules.iptables_saved(text, rule)]


def find_missing_loader(saved_in: dict, rules: list) -> Finding | None:
    """
    That nothing loads the saved rules at boot.

    saved_in
        The platform's ``iptables_saved``.
    rules
        A list of rules, see ``lines``.
    """
    at_boot = {name: cmha_services.at_boot(name) for name in saved_in.get("loaded_by", ())}
    has_plugin = "plugin" not in saved_in or pathlib.Path(saved_in["plugin"]).exists()
    lacking = []
    for family in sorted({rule["family"] for rule in rules}):
        loaders = [name for name in at_boot if _FAMILY_OF_LOADER.get(name, family) == family]
        is_loaded = has_plugin and any(at_boot[name] for name in loaders)
        if loaders and not is_loaded and loaders[0] not in lacking:
            lacking.append(loaders[0])
    if not lacking:
        return None
    cures = []
    if not has_plugin or any(at_boot[name] is None for name in lacking):
        package = saved_in.get("package")
        cures.append(f"install the package {package}" if package else "install that service")
    cures += [f"enable the service {name}" for name in lacking if not at_boot[name]]
    text = (
        f"{' and '.join(lacking)} won't load the saved iptables rules at boot, so they are lost at a "
        "reboot"
    )
    return Finding("firewall-not-loaded", WARNING, text, ", and ".join(cures))


# --- where a rule has to stand, by backend -------------------------------------------------------


def _places(backend, rule):
    fault = packet_rules.fault(rule)
    if backend not in _BACKENDS:
        fault = f"backend is {backend!r}, but must be one of {', '.join(_BACKENDS)}"
    if fault:
        raise CommandExecutionError(f"{__grains__['id']}: {fault}")
    match = {**rule["match"], "dports": str(rule["match"]["dports"])}
    return _BACKENDS[backend]({**rule, "match": match})


def _iptables(rule):
    command = "ip6tables" if rule["family"] == "ipv6" else "iptables"
    yield _of_iptables(command, rule)
    if _LEGACY in _iptables_save(command)["stderr"]:  # of both rulesets each has to let it through
        yield _of_iptables(f"{command}-legacy", rule)


def _of_iptables(command, rule):
    chain, text = rule["chain"], packet_rules.iptables_rule(rule)

    def now():
        return _iptables_save(command)["stdout"]

    def there():
        return packet_rules.iptables_saved(now(), rule)

    def add():
        said = _iptables_does(command, "-I", chain, "1", *text.split())
        if not there():
            raise CommandExecutionError(f"{command} on {__grains__['id']}: {said}")

    def remove():
        for _ in range(_COPIES):
            said = _iptables_does(command, "-D", chain, *text.split())
            if not there():
                return
        raise CommandExecutionError(f"{command} on {__grains__['id']}: {said}")

    rules = now()
    stands = packet_rules.iptables_saved(rules, rule)
    is_late = stands and packet_rules.iptables_dropped(rules, rule)
    return _Place(f"{command} {chain} {text}", stands and not is_late, add, remove, is_late)


def _iptables_does(command, *words):
    """Salt's own module would wait without an end for somebody who has the lock."""
    answer = cmha_bounded.run([command, "-w", *words])
    if answer["retcode"] == _USAGE:  # before 1.4.20 nobody waits
        answer = cmha_bounded.run([command, *words])
    return (answer["stderr"] or answer["stdout"]).strip()


def _iptables_save(command):
    """All rules of the filter that are there now: Salt's ``iptables.check`` starts two processes for each."""
    if not salt.utils.path.which(f"{command}-save"):  # it isn't installed yet
        return {"stdout": "", "stderr": ""}
    answer = _answered(f"{command}-save", "-t", "filter")
    if _INCOMPATIBLE.search(answer["stdout"]):
        raise HostFaultError(
            f"{command} on {__grains__['id']} can't read the host's rules, because some were created with "
            "nft",
            "set firewall: {backend: nftables} in pillar",
        )
    return answer


def _nftables(rule):
    for chain in _nft_chains(rule):
        text = packet_rules.nft_rule(chain[0], rule)
        commented = packet_rules.nft_commented(chain, rule)
        listing = _said("nft", "--handle", "list", "chain", *chain)
        handles = packet_rules.nft_handles(listing, text)
        is_late = bool(handles) and packet_rules.nft_dropped(listing, chain[0], rule)
        yield _Place(
            f"nft {' '.join(chain)} {text}",
            bool(handles) and not is_late,
            functools.partial(_said, "nft", "insert", "rule", *chain, commented),
            functools.partial(_nft_delete, chain, handles),
            is_late,
        )


def _firewalld(rule):
    rich = packet_rules.rich_rules(rule)
    if not rich:
        return
    listed = {
        permanent: packet_rules.zones(__salt__["firewalld.list_zones"](permanent))
        for permanent in (False, True)
    }
    # an interface that no zone names is in the default one
    default = __salt__["firewalld.default_zone"]()
    used = [name for name, zone in listed[False].items() if zone["active"] or name == default]
    for permanent, zones in listed.items():
        for name, zone in zones.items():
            for text in rich:
                there = text in zone["rich"]
                if there or (name in used and not zone["open"]):
                    yield _Place(
                        f"firewalld zone {name}{' permanently' if permanent else ''}: {text}",
                        there,
                        functools.partial(
                            __salt__["firewalld.add_rich_rule"], name, text, permanent
                        ),
                        functools.partial(
                            __salt__["firewalld.remove_rich_rule"], name, text, permanent
                        ),
                    )


def _ufw(rule):
    text = packet_rules.ufw_rule(rule)
    there = text in packet_rules.ufw_added(_said("ufw", "show", "added"))

    def add():
        prepends = packet_rules.ufw_prepends(_said("ufw", "version"))
        _said("ufw", *(["prepend"] if prepends else []), *text.split())

    yield _Place(f"ufw {text}", there, add, lambda: _said("ufw", "delete", *text.split()))


_BACKENDS = {"iptables": _iptables, "nftables": _nftables, "firewalld": _firewalld, "ufw": _ufw}


# --- helpers -------------------------------------------------------------------------------------


def _runs(service):
    return cmha_services.seen(service)["active"]


def _is_on(service):
    return _runs(service) or bool(cmha_services.at_boot(service))


def _nft_chains(rule=None):
    if not salt.utils.path.which("nft"):
        return []
    return packet_rules.nft_chains(_said("nft", "list", "chains"), rule, _has_iptables())


def _has_iptables():
    """Whether chains that are named as iptables' own are that; a translated ruleset has such, too."""
    if not salt.utils.path.which("iptables"):
        return False
    return not _INCOMPATIBLE.search(_said("iptables-save", "-t", "filter"))


def _nft_delete(chain, handles):
    for handle in handles:
        _said("nft", "delete", "rule", *chain, "handle", handle)


def _read(path):
    try:
        return pathlib.Path(path).read_text()
    except FileNotFoundError:
        return ""


def _said(*command):
    return _answered(*command)["stdout"]


def _answered(*command):
    answer = cmha_bounded.run(list(command))
    if answer["retcode"]:
        said = (answer["stderr"] or answer["stdout"]).strip().splitlines() or ["failed"]
        raise CommandExecutionError(f"{' '.join(command)} on {__grains__['id']}: {said[0]}")
    return answer
