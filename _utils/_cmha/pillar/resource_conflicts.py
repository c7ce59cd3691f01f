"""
What in pillar keeps a pair's service from running once, and on a host that is there: its resource, and what
Pacemaker is told of it.

Pure functions. Each raises a ``SiteError``.
Sources: "Pacemaker Explained", "Resource Options" and "Resource Operations".
"""

import ipaddress
import re

from _cmha.pacemaker import meta_attributes as cib_meta
from _cmha.pacemaker import values as cib_values
from _cmha.pillar.validators import SiteError
from _cmha.util.errors import check_each, wrong_value
from _cmha.util.mappings import mapping

_PAGE_AGENT = "ocf:cm:server"
_THRESHOLD = "migration-threshold"
# Milliseconds
_SHORTEST_TIMEOUT = 2_000
_OF_THE_OTHER_ROLE = {"server": "cloudera-scm-agent", "agent": "cloudera-scm-server"}
# By agent, the parameter that names an address, which only one cluster may have
_ADDRESSES = {"IPaddr": "ip", "IPaddr2": "ip", "IPv6addr": "ipv6addr"}
_OF_CMHAS_AGENTS = {"ocf:cm:server": "cloudera-scm-server", "ocf:cm:agent": "cloudera-scm-agent"}
_OF_SERVICES = r"(?:lsb|systemd|service|upstart):(.+?)(?:\.service)?"


def refuse(pair, at, of_setting):
    """
    Refuse what doesn't fit the pair's service.

    pair
        The pair, with its settings.
    at
        Called with keys below ``pacemaker``; gives the pillar path.
    of_setting
        Called with the name of another setting; gives its pillar path.
    """
    _page_agent(pair, of_setting)
    _own_service(pair, of_setting)
    rules = (_threshold, _requires, _watched, _in_time, _second_server)
    check_each(rules, lambda rule: rule(pair, at))


def second_manager(pairs, place_of):
    """
    Refuse a second Cloudera Manager Server: another pair of that role, or a resource for it in another pair's
    cluster.

    pairs
        A site's pairs.
    place_of
        Called with a pair; gives what is called with keys below ``pacemaker``.
    """
    server = _OF_THE_OTHER_ROLE["agent"]
    owner, *others = [pair["pair"] for pair in pairs if pair["service"] == server] or [None]
    if others:
        raise SiteError(
            f"cmha:pairs:{others[0]}:role",
            f"is server, but pair {owner} already has that role, and a site can have only one Cloudera "
            "Manager Server",
            advice="set the role to agent, or move one of the pairs to a separate site",
        )
    for pair in pairs:
        for name, each in pair["pacemaker"]["primitives"].items():
            if owner and pair["service"] != server and _run_by(each) == server:
                raise SiteError(
                    place_of(pair)("primitives", name),
                    f"is the service of pair {owner}, but would also run in the cluster of pair "
                    f"{pair['pair']}",
                    advice=f"move this resource under cmha:pairs:{owner}",
                )


def held_twice(pairs, place_of):
    """
    Refuse an address that two clusters would have at the same time, or that is a host's own: to stop the
    resource would take it from the host, and Corosync's link with it.

    pairs, place_of
        See ``second_manager``.
    """
    held, without = {}, {}
    hosts = {
        _address(address): node["id"]
        for pair in pairs
        for node in pair["nodes"]
        for address in node["addresses"]
    }
    for pair in pairs:
        templates = mapping(pair["pacemaker"].get("templates"))
        for name, each in pair["pacemaker"]["primitives"].items():
            own = each if isinstance(each, dict) else {"agent": each}
            template = mapping(templates.get(str(own.get("agent")).removeprefix("@")))
            agent = str(template.get("agent", own.get("agent"))).rpartition(":")[2]
            params = {**mapping(template.get("params")), **mapping(own.get("params"))}
            if agent not in _ADDRESSES:
                continue
            if params.get(_ADDRESSES[agent]) is None:
                by_rules = "params_sets" in own or "params_sets" in template
                if not by_rules and without.setdefault(name, pair["pair"]) != pair["pair"]:
                    raise SiteError(
                        place_of(pair)("primitives", name),
                        f"has no params:{_ADDRESSES[agent]}",
                        advice="set the address, and declare the resource under the one pair that needs "
                        f"it, such as cmha:pairs:{without[name]}:pacemaker",
                    )
                continue
            address = _address(params.get(_ADDRESSES[agent]))
            if address in hosts:
                raise SiteError(
                    place_of(pair)("primitives", name),
                    f"uses {address}, the address of the host {hosts[address]}, which would lose that "
                    "address when the resource stops",
                    advice="use an address that no host has",
                )
            other = held.setdefault(address, pair["pair"])
            if other != pair["pair"]:
                raise SiteError(
                    place_of(pair)("primitives", name),
                    f"would bring up the address {address} in both pair {pair['pair']} and pair {other}",
                    advice=f"declare the resource under only one pair, such as cmha:pairs:{other}:pacemaker",
                )


def _address(said):
    """One way to write it: without its network, and without zeros in front."""
    plain = re.sub(r"(?<![\d:a-fA-F])0+(?=\d)", "", str(said).partition("/")[0])
    try:
        return str(ipaddress.ip_address(plain))
    except ValueError:
        return str(said)


def _page_agent(pair, of_setting):
    """Refuse the agent that asks Cloudera Manager for its page where there is none."""
    if not _asks_for_page(pair):
        return
    if pair["role"] != "server":
        raise SiteError(
            of_setting("resource"),
            f"{_PAGE_AGENT} can only be used in a pair with the role server, because {pair['service']} has "
            "no web page to check",
        )
    if pair["port"] is None:
        raise SiteError(
            of_setting("port"),
            f"must be set, because {_PAGE_AGENT} checks the login page on this port",
        )


def _asks_for_page(pair):
    return _agent(pair["pacemaker"]["primitives"].get(pair["resource"])) == _PAGE_AGENT


def _agent(primitive):
    return str(primitive.get("agent") if isinstance(primitive, dict) else primitive)


def _threshold(pair, at):
    """
    Refuse to give the server up after one failure. A server that starts while the database is still claimed
    by the host that has crashed ends itself, and Pacemaker counts that: it would stay stopped for good. The
    start of an agent that asks for the page waits for the claim to run out.
    """
    keys, seconds = gives_up_at_once(pair)
    if keys and not seconds:
        raise SiteError(
            at(*keys),
            "is 1, so Cloudera Manager would stay stopped after a host crash: the server exits while the "
            "crashed host still locks the database, and Pacemaker counts that as a failure",
            advice="remove this setting, or set it to 3",
        )


def gives_up_at_once(pair: dict) -> tuple[tuple[str, ...], int]:
    """The keys at which pillar does what ``_threshold`` describes, if any; and the seconds after which that
    failure expires, 0 for never."""
    said, keys = cib_meta.nearest(pair["pacemaker"], pair["resource"], _THRESHOLD)
    is_one = re.fullmatch(r"[+]?0*1", str(said).strip())
    if pair["role"] != "server" or _asks_for_page(pair) or not is_one:
        return (), 0
    expiry, _ = cib_meta.nearest(pair["pacemaker"], pair["resource"], "failure-timeout")
    return keys, cib_values.milliseconds(expiry) // 1000


def _requires(pair, at):
    """Refuse that the service is started before its other host is fenced, or without quorum."""
    said, keys = cib_meta.nearest(pair["pacemaker"], pair["resource"], "requires")
    fences = cib_values.is_true(
        str(mapping(pair["pacemaker"]["properties"]).get("stonith-enabled"))
    )
    if said == "nothing" or (said == "quorum" and fences):
        raise SiteError(
            at(*keys),
            f"is {said}, so Pacemaker starts {pair['service']} without waiting until a lost host is "
            "fenced, and the service could run on both hosts",
            advice="remove this setting",
        )


def _watched(pair, at):
    """Refuse operations by which nobody sees that the service has died, or that it didn't stop."""
    resource = pair["resource"]
    said = mapping(pair["pacemaker"]["primitives"].get(resource)).get("operations")
    for name, each in mapping(said).items():
        if each in (None, "", {}, []):
            raise SiteError(
                at("primitives", resource, "operations", name),
                "is empty",
                advice="remove this operation, or set a timeout",
            )
    monitors = operations(pair, "monitor", at)
    if not monitors:
        raise SiteError(
            at("primitives", resource, "operations"),
            f"has no monitor operation, so Pacemaker wouldn't detect a failure of {pair['service']}",
            advice="add monitor: {interval: 30s}",
        )
    unseen = [_why_unseen(each, pair["service"]) for each, _ in monitors]
    if all(unseen):
        (key, why), (_, place_of) = unseen[0], monitors[0]
        raise SiteError.of(place_of(key), why)
    for each, place_of in operations(pair, "stop", at):
        if str(each.get("on-fail")).lower() == "ignore":
            raise SiteError(
                place_of("on-fail"),
                f"is ignore, so after a failed stop Pacemaker would start {pair['service']} on the peer "
                "while the service is still running",
                advice="remove this setting",
            )


def _in_time(pair, at):
    """Refuse timeouts in which no operation of the service ends: each would count as a failure."""
    for name in ("start", "stop", "monitor"):
        for each, place_of in operations(pair, name, at):
            said = cib_values.duration(str(each.get("timeout", "60s")))
            if isinstance(said, int) and said < _SHORTEST_TIMEOUT:
                raise SiteError(
                    place_of("timeout"),
                    f"is {said / 1000:g} s, too short for a {name} of {pair['service']}",
                    advice="set at least 5s, or remove this setting",
                )


def _own_service(pair, of_setting):
    """
    Refuse a resource that runs another of Cloudera's services than the pair's.

    pair, of_setting
        See ``refuse``.
    """
    primitive = pair["pacemaker"]["primitives"].get(pair["resource"])
    runs, service = primitive and _service_of(primitive), pair["service"]
    if service == _OF_THE_OTHER_ROLE[pair["role"]]:
        raise SiteError(
            of_setting("service"),
            f"is {service}, which doesn't match the role {pair['role']} of pair {pair['pair']}",
            advice="set it only under the pair that runs this service",
        )
    if runs == _OF_THE_OTHER_ROLE[pair["role"]]:
        raise SiteError(
            of_setting("resource"),
            f"runs {runs}, but the service of this pair is {service}",
            advice=f"check cmha:pairs:{pair['pair']}:role and the pair's service setting",
        )
    if runs != service and {runs, service} <= {*_OF_THE_OTHER_ROLE.values()}:
        raise SiteError(
            of_setting("service"), f"is {service}, but the resource {pair['resource']} runs {runs}"
        )


def operations(pair, name, at):
    """The resource's operations of that name, its own and its template's, with what all operations have by
    default; and for each what is called with a key, and gives its pillar path."""
    declared = pair["pacemaker"]
    said = declared["primitives"].get(pair["resource"])
    primitive = mapping(said)
    template = str(primitive.get("agent", said)).removeprefix("@")
    by_default = {
        key: value
        for key, value in mapping(declared.get("op_defaults")).items()
        if key in ("on-fail", "enabled", "start-delay")
    }
    found = {}
    for owner, where in (
        (primitive, ("primitives", pair["resource"])),
        (mapping(mapping(declared.get("templates")).get(template)), ("templates", template)),
    ):
        for each in map(mapping, cib_meta.listed(mapping(owner.get("operations")).get(name, ()))):

            def place_of(key, own=each, where=where):
                if key in by_default and key not in own:
                    return at("op_defaults", key)
                return at(*where, "operations", name, *([key] if key else []))

            found.setdefault(str(each.get("interval")), ({**by_default, **each}, place_of))
    return list(found.values())


def _why_unseen(monitor, service):
    """Why a monitor does nothing about a dead service: the key that says so, and a finding; or ``None``."""
    if not _recurs(monitor):
        return "", wrong_value(
            f"isn't a recurring operation, so Pacemaker wouldn't detect a failure of {service}",
            "set an interval, such as 30s",
        )
    said = str(monitor.get("on-fail")).lower()
    if said == "ignore":
        return "on-fail", wrong_value(
            f"is {said}, so Pacemaker wouldn't restart {service} after a failure",
            "remove this setting",
        )
    return None


def _recurs(monitor):
    """Whether it runs again and again where the service is started."""
    every = cib_values.duration(str(monitor.get("interval", "0")))
    return (
        every != 0  # what is no duration is refused where its section is checked
        and cib_values.is_true(str(monitor.get("enabled", "true")))
        and cib_values.role(str(monitor.get("role", "Started"))) == "Started"
    )


def _second_server(pair, at):
    """Refuse what would run the pair's service twice: a clone of its resource, or a second resource."""
    declared, resource, service = pair["pacemaker"], pair["resource"], pair["service"]
    holders = {resource} | {
        name
        for name, each in mapping(declared.get("groups")).items()
        if resource in cib_meta.listed(each.get("members") if isinstance(each, dict) else each)
    }
    for section, key in (("clones", "resource"), ("bundles", "primitive")):
        for name, each in mapping(declared.get(section)).items():
            held = each.get(key) if isinstance(each, dict) else each
            if isinstance(held, str) and held in holders:
                raise SiteError(
                    at(section, name),
                    f"would run {resource} on both hosts, but the service of a pair must run on "
                    "only one host",
                )
    for name, each in mapping(declared.get("primitives")).items():
        is_for_it = _run_by(each) == service or _agent(each) == f"ocf:cm:{pair['role']}"
        if is_for_it and name != resource and resource in declared["primitives"]:
            raise SiteError(
                at("primitives", name),
                f"runs {service}, which the resource {resource} already runs",
                advice="remove one of the two resources",
            )


def others_for(primitives, resource):
    """
    The resources by which a cluster runs the same service as by another one.

    primitives
        By id, the cluster's primitives, as the ``cib`` utility has them.
    resource
        The id of one of them.

    Returns a list of ids.
    """
    service = _service_of(primitives[resource])
    return [
        name
        for name, each in primitives.items()
        if service and name != resource and _service_of(each) == service
    ]


def _service_of(primitive):
    return _run_by(primitive) or _OF_CMHAS_AGENTS.get(_agent(primitive))


def _run_by(primitive):
    """The service that a primitive's agent runs by its name, if it does."""
    found = re.fullmatch(_OF_SERVICES, _agent(primitive))
    return found[1] if found else None
