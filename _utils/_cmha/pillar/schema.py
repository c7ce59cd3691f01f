"""
What the pillar ``cmha`` may say: its keys, and what stands under each.

Pure functions. The keys and their spelling are those of corosync.conf(5), votequorum(5) and the guide;
``pillar.example`` explains each. How a single value may look is ``pillar_values``'.
"""

import copy
import re

from _cmha.cib import sections as cib_sections
from _cmha.cloudera import fitness, needs_layout, roles
from _cmha.corosync import keys as corosync_keys
from _cmha.fencing import sbd as cmha_sbd
from _cmha.pacemaker import unknown_words as pacemaker_words
from _cmha.pacemaker import values as cib_values
from _cmha.pillar import api_login, client_address, shared_directories
from _cmha.pillar import validators as pillar_values
from _cmha.pillar.forms import takes
from _cmha.pillar.validators import (
    SiteError,
    below,
    described,
    need_mapping,
    need_printable,
    need_values,
)
from _cmha.util import masking
from _cmha.util.errors import check_each, suggest

# Beside preflight's own checks, a site may have it only warn of this (cmha:preflight:ignore): it is found out
# when a change is ready, which is then refused.
FAILOVER = "failover"
# The checks of preflight that pillar may ignore
IGNORABLE_CHECKS = (
    "nodename",
    "address",
    "resolve",
    "reach",
    "mtu",
    "versions",
    "service",
    "database",
    "standby",
    "other sites",
    "clock",
    "fence devices",
    "takeover",
)


def checked(pillar):
    """
    Check what a site's pillar says, key by key; what the keys mean together is ``cmha_site.site``'s.

    pillar
        The value of the pillar key ``cmha``.

    Returns it with every value as it is used. Raises SiteError for all that is wrong.
    """
    if isinstance(pillar, dict):
        _checked(pillar, need_values, "cmha")  # alone: a key may be a part of a password
    return _checked(pillar, SITE, "cmha")


def settings(layer):
    """
    What of a layer of pillar may stand at a site, at a role and at a pair alike.

    layer
        A site, a role or a pair.
    """
    return {key: value for key, value in layer.items() if key in _SETTINGS}


# --- rules ---------------------------------------------------------------------------------------

_MOST_IN_A_LINE = 16
_HIDDEN = "(the value is hidden: it may be a password)"
# What people look for below fencing, and the section of Pacemaker's that has it
_LONG_FORM = {"devices": "primitives", "levels": "fencing_levels", "topology": "fencing_levels"}


def _checked(value, rule, path):
    try:
        return rule(value, path) if callable(rule) else _mapping(value, rule, path)
    except SiteError as error:
        if error.rest is None:
            error.spoils = path
        raise


def _mapping(value, rules, path):
    def check_key(key):
        if key not in rules:
            hint, meant = _belongs(key, value[key], rules, path)
            raise SiteError(below(path, key), "unknown key", meant, advice=hint)
        return _checked(value[key], rules[key], below(path, key))

    need_mapping(value, path)
    return check_each(value, check_key)


def _mapping_of(key_rule, value_rule):
    @takes(others=value_rule)
    def rule(value, path):
        need_mapping(value, path)
        if not value:
            raise SiteError(path, "is empty", advice="add at least one entry")
        found = {key_rule(key, below(path, key)): item for key, item in value.items()}
        if len(found) < len(value):
            raise SiteError(path, "has the same key twice, once as a number and once as text")
        return _mapping(found, dict.fromkeys(found, value_rule), path)

    return rule


def _list_of(item_rule):
    @takes(items=item_rule)
    def rule(value, path):
        if not isinstance(value, list):
            raise SiteError(path, f"is {described(value)}, but must be a list")
        return [item_rule(each, path) for each in value]

    return rule


def _belongs(key, value, rules, path):
    """A hint on where an unknown key belongs, or on the nearest known one; and the path that was meant."""
    first, *inner = str(key).split(":")
    if inner and first in rules:  # as paths are written in messages
        return f"write {first}: {'{' + ': {'.join(inner)}: …{'}' * len(inner)}", below(path, key)
    if key in _LONG_FORM and rules is _SETTINGS["fencing"]:
        return (
            f"write it as pacemaker:{_LONG_FORM[key]} (see docs/fencing.md, More devices)",
            path,
        )
    near, plain = masking.nearest(key, list(rules)), str(key).replace("-", "_")
    places = [place for place, keys in _places().items() if key in keys]
    if (section := pacemaker_words.place(key)) and not near:
        places.append(f"pacemaker:{section}")
    if key in _SETTINGS and not places:
        places = ["cmha", "pairs:PAIR"]
    if places and plain not in rules:
        setting = re.sub("^(cmha|pairs:PAIR):|:(NODE|NUMBER):.*", "", f"{places[0]}:{key}")
        return f"it belongs under {' or '.join(places)}", f"cmha:{setting}"
    # an unknown mapping may be a part of any neighbour, wrongly indented
    is_stray = isinstance(value, dict) and not masking.nearest(key, list(rules), 0.8)
    return suggest(key, rules) or _all_of(rules), path if is_stray else below(path, near or key)


def _all_of(rules):
    known = sorted(map(str, rules))
    if len(known) > _MOST_IN_A_LINE:
        return "pillar.example lists the keys"
    return f"the valid keys are {', '.join(known)}"


def _heuristics(value, path):
    need_mapping(value, path)
    commands = {
        key: _COMMANDS["exec_"]
        for key in value
        # Corosync's names of keys end at 255 characters, those before it included
        if isinstance(key, str) and re.fullmatch(r"exec_[A-Za-z0-9_-]{1,225}", key)
    }
    known = {"exec_NAME" if key == "exec_" else key: rule for key, rule in _COMMANDS.items()}
    return _mapping(value, {**known, **commands}, path)


def _pairs(value, path):
    for name, pair in value.items() if isinstance(value, dict) else ():
        is_pair = isinstance(pair, dict) and {"role", "nodes"} & pair.keys()
        if name in _SETTINGS and not is_pair:
            raise SiteError(
                below(path, name),
                "is a setting, but is indented like a pair",
                advice=f"indent it less, so that it becomes cmha:{name}",
            )
    return _mapping_of(pillar_values.name, _PAIR)(value, path)


# Below ``pacemaker``
_CIB_KEYS = (
    *(each.key for each in cib_sections.SECTIONS),
    "absent",
    "purge",
    "allow_unknown",
    "left_out",
)


@takes(keys=dict.fromkeys(_CIB_KEYS))
def _section(value, path):
    # What stands in a section of the CIB is checked by the CIB model, which knows its rules.
    need_mapping(value, path)
    section = {key: copy.deepcopy(each) for key, each in value.items() if each is not None}
    if "fencing" in section:
        beside = f"{path.rpartition(':')[0]}:fencing"
        raise SiteError(
            below(path, "fencing"),
            "doesn't belong under pacemaker",
            advice=f"indent it less, so that it becomes {beside}",
        )
    # what the roles' own are laid over
    primitives = below(path, "primitives")
    need_mapping(section.get("primitives", {}), primitives)
    for name, each in section.get("primitives", {}).items():
        if each is None:
            raise SiteError(
                below(primitives, name), "is empty", advice="remove it, or set its agent"
            )
        if not isinstance(each, str):  # an agent, in short
            need_mapping(each, below(primitives, name))
    # Before the layers become one: by whichever name pillar calls a property, it overrides the default
    properties = section.get("properties")
    for old, new in cib_values.RENAMED_PROPERTIES.items():
        if isinstance(properties, dict) and new in properties and old not in properties:
            properties[old] = properties.pop(new)
    return section


@takes(others=pillar_values.version)
def _versions(value, path):
    need_mapping(value, path)
    return {
        pillar_values.package(name, path): pillar_values.version(value[name], below(path, name))
        for name in value
    }


@takes(is_free=True)
def _repository(value, path):
    # Salt's own pkgrepo.managed takes it, whose arguments differ by package manager.
    need_mapping(value, path)
    for key in value:
        if (
            not isinstance(key, str)
            or not re.fullmatch(r"[A-Za-z][A-Za-z_]*", key)
            or key in _REQUISITES
        ):
            raise SiteError(below(path, key), "isn't an option of the Salt state pkgrepo.managed")
    if value and not (isinstance(value.get("name"), str) and value["name"].strip()):
        said = (
            f"is {described(value['name'])}, but must be text" if "name" in value else "is missing"
        )
        raise SiteError(f"{path}:name", f"{said}", advice="see Salt's pkgrepo.managed")
    for key, each in value.items():
        # they become lines of a file of the host
        for text in each if isinstance(each, list) else [each]:
            need_printable(str(text), below(path, key))
    if "file" in value and not _REPOSITORY_FILE.fullmatch(str(value["file"])):
        raise SiteError(
            below(path, "file"),
            f"is {described(value['file'])}, but must be a repository file, such as "
            "/etc/apt/sources.list.d/x.list",
        )
    return copy.deepcopy(value)


_REPOSITORY_FILE = re.compile(
    r"/etc/(apt/sources\.list(\.d/[\w-][\w.-]*)?|(yum\.repos|zypp/repos)\.d/[\w-][\w.-]*)", re.ASCII
)

# Of every state, and cmha's own to set
_REQUISITES = (
    "require", "require_in", "require_any", "watch", "watch_in", "watch_any", "onchanges", "onchanges_in",
    "onchanges_any", "onfail", "onfail_in", "onfail_any", "prereq", "prereq_in", "use", "use_in", "listen",
    "listen_in", "order", "onlyif", "unless", "failhard", "reload_modules", "reload_grains", "reload_pillar",
    "fun", "state", "names", "check_cmd", "retry", "parallel", "runas", "runas_password", "umask",
    "fire_event", "creates", "state_aggregate", "saltenv", "test",
)  # fmt: skip


@takes(is_free=True)
def _params(value, path):
    # What an agent takes is checked as of any primitive, when the device has become one.
    if not isinstance(value, dict):
        raise SiteError(
            path, f"must be a mapping of parameters, such as {{ip: 198.51.100.11}} {_HIDDEN}"
        )
    return copy.deepcopy(value)


@takes(others=_params)
def _each_params(value, path):
    if not isinstance(value, dict):
        raise SiteError(path, f"must be a mapping with one entry for each node {_HIDDEN}")
    return _mapping_of(pillar_values.name, _params)(value, path)


_PORT = pillar_values.number(1, 65535)
_COUNT = pillar_values.number(0, 2**31 - 1)
_SECONDS = pillar_values.number(1, 24 * 60 * 60, in_seconds=True)
_ON_OFF = pillar_values.switch("on", "off")
_YES_NO = pillar_values.switch("yes", "no")
_ONE_ZERO = pillar_values.switch(1, 0)


@takes(words=(False,), numbers=(1, 65535))
def _agent_port(value, path):
    return value if value is False else _PORT(value, path)


@takes(words=("yes", "no", "auto"), is_flag=True)
def _yes_no_or_auto(value, path):
    word = {True: "yes", False: "no"}[value] if isinstance(value, bool) else value
    return pillar_values.one_of("yes", "no", "auto")(word, path)


def _link(value, path):
    # JSON has no other keys than text
    plain = int(value) if isinstance(value, str) and re.fullmatch(r"[0-9]", value) else value
    return pillar_values.number(0, pillar_values.LINKS - 1)(plain, path)


_KINDS = {
    corosync_keys.COUNT: _COUNT,
    corosync_keys.PORT: _PORT,
    corosync_keys.BYTE: pillar_values.number(0, 255),
    corosync_keys.FILE: pillar_values.file,
    corosync_keys.LOG: pillar_values.log,
    corosync_keys.ON_OFF: _ON_OFF,
    corosync_keys.YES_NO: _YES_NO,
    corosync_keys.ONE_ZERO: _ONE_ZERO,
    corosync_keys.ADDRESS: pillar_values.network,
    corosync_keys.MULTICAST: pillar_values.multicast,
    corosync_keys.WORD: pillar_values.word,
    corosync_keys.PRIORITY: pillar_values.spelt(("max", "min", *map(str, range(-20, 20)))),
    corosync_keys.HOST: pillar_values.host,
    corosync_keys.COMMAND: pillar_values.command,
    corosync_keys.TIE_BREAKER: pillar_values.tie_breaker,
    corosync_keys.TIE_BREAKER_OF_DEVICE: pillar_values.tie_breaker_of_device,
}


def _section_of_corosync(name):
    """The rules of a section of corosync.conf, for all major versions together."""
    return {
        key: _rule_of_corosync(key, rule, corosync_keys.RANGES.get((name, key)))
        for key, (_, rule) in corosync_keys.SECTIONS[name].items()
    }


def _rule_of_corosync(key, rule, limits):
    if key in corosync_keys.IN_MILLISECONDS:
        limits = limits or _COUNT.form.numbers
        return takes(numbers=limits, in_milliseconds=True)(pillar_values.number(*limits))
    if limits:
        return pillar_values.number(*limits)
    return pillar_values.spelt(tuple(rule)) if isinstance(rule, dict) else _KINDS[rule]


_COMMANDS = _section_of_corosync("quorum:device:heuristics")

_COROSYNC = {
    "totem": _section_of_corosync("totem"),
    "interface": _mapping_of(_link, _section_of_corosync("interface")),
    "quorum": {
        **_section_of_corosync("quorum"),
        "device": {
            **_section_of_corosync("quorum:device"),
            "net": _section_of_corosync("quorum:device:net"),
            "heuristics": takes(
                keys={key: rule for key, rule in _COMMANDS.items() if key != "exec_"},
                others=_COMMANDS["exec_"],
            )(_heuristics),
        },
    },
    "logging": {
        **_section_of_corosync("logging"),
        "logger_subsys": _mapping_of(
            pillar_values.one_of(*corosync_keys.SUBSYSTEMS),
            _section_of_corosync("logging:logger_subsys"),
        ),
    },
    "system": {
        **_section_of_corosync("system"),
        "move_to_root_cgroup": _yes_no_or_auto,
    },
    "resources": _section_of_corosync("resources"),
    "authkey": pillar_values.authkey,
}


@takes(words=(True, False), numbers=(10, 86400), in_seconds=True)
def _self_heal(value, path):
    if isinstance(value, bool) or (isinstance(value, int) and 10 <= value <= 86400):
        return value
    said = pillar_values.described(value)
    raise SiteError(path, f"is {said}, but must be true, false, or a time from 10 s to a day")


_SETTINGS = {
    "service": pillar_values.service,
    "resource": pillar_values.resource,
    "port": _PORT,
    "corosync": _COROSYNC,
    "firewall": {
        "enabled": pillar_values.flag,
        "backend": pillar_values.one_of("auto", "iptables", "nftables", "firewalld", "ufw"),
        "sources": pillar_values.one_of("pair", "any"),
        "save": pillar_values.flag,
    },
    "pacemaker": _section,
    "fencing": {
        "packages": _list_of(pillar_values.any_package),
        "agent": pillar_values.fence_agent,
        "params": _params,
        "nodes": _each_params,
        "sbd": {
            "SBD_DEVICE": takes(items=cmha_sbd.device)(cmha_sbd.disks),
            "SBD_WATCHDOG_DEV": cmha_sbd.device,
            # a disk may pause for a second or two; and nothing fails over for twice as long
            "SBD_WATCHDOG_TIMEOUT": pillar_values.number(5, 600, in_seconds=True),
        },
    },
    "alerts": pillar_values.flag,
    "self_heal": _self_heal,
    "start_guard": pillar_values.flag,
    "stop_by_hand": pillar_values.one_of("hold", "restart"),
    "platform": pillar_values.platform,
    "start_on_boot": pillar_values.one_of("never", "after_clean_shutdown", "always"),
    "timeouts": dict.fromkeys(("online", "started", "clients", "patch", "reboot"), _SECONDS),
    "versions": _versions,
    "patch": {"keep": _list_of(pillar_values.package_glob)},
    "qnetd": pillar_values.name,
    "crmsh": {"install": pillar_values.flag, "repository": _repository},
    "agent_stop": pillar_values.one_of("hard_stop_confirmed", "next_stop_hard", "stop_supervisord"),
    "agent_processes": pillar_values.pattern,
    "preflight": {
        "clock_difference": _SECONDS,
        "ignore": _list_of(pillar_values.one_of(*IGNORABLE_CHECKS, FAILOVER)),
        "skip": _list_of(pillar_values.one_of(*fitness.NAMES, *needs_layout.ITEMS, roles.ITEM)),
    },
}


def _places():
    """By section, the keys that people look for elsewhere."""
    return {
        "cmha": SITE.keys() - _SETTINGS.keys(),
        "api": api_login.RULES,
        "fencing:params": ("username", "password"),
        **{key: _SETTINGS[key] for key in ("preflight", "timeouts", "firewall", "crmsh")},
        "fencing:sbd": _SETTINGS["fencing"]["sbd"],
        "corosync:totem": _COROSYNC["totem"],
        "corosync:quorum": {key for key in _COROSYNC["quorum"] if key != "device"},
        "corosync:quorum:device:net": _COROSYNC["quorum"]["device"]["net"],
        "corosync:system": _COROSYNC["system"].keys() - {"priority"},  # logs have one too
        "corosync:logging": _COROSYNC["logging"],
        "corosync:interface:NUMBER": _section_of_corosync("interface"),
        "corosync": _COROSYNC,
        "fencing": _SETTINGS["fencing"].keys() - _SETTINGS.keys(),
        "pairs:PAIR": _PAIR.keys() - _SETTINGS.keys(),
        "pairs:PAIR:nodes:NODE": _NODE,
        "pacemaker": {section.key for section in cib_sections.SECTIONS} - _SETTINGS.keys(),
    }


_NODE = {
    "nodeid": pillar_values.number(1, 2**32 - 1),
    "address": pillar_values.address,
    "addresses": pillar_values.addresses,
    "name": pillar_values.name,
    **_section_of_corosync("node"),
}

_PAIR = {
    **_SETTINGS,
    "role": pillar_values.one_of("server", "agent"),
    "cluster_name": pillar_values.name,
    "client_address": client_address.check,
    "shared_directories": shared_directories.check,
    "nodes": _mapping_of(pillar_values.name, _NODE),
}

# The rules of the whole pillar, see ``forms``
SITE = {
    **_SETTINGS,
    "site": pillar_values.name,
    "agent_port": _agent_port,
    "api": api_login.RULES,
    "pairs": takes(others=_PAIR)(_pairs),
    "roles": {"server": _SETTINGS, "agent": _SETTINGS},
}
