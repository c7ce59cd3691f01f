"""The rows of ``fitness.ITEMS`` about settings, and the files, certificates and servers that they name."""

from __future__ import annotations

import os
import time
from collections.abc import Iterator
from typing import Any

from _cmha.cloudera import database
from _cmha.cloudera.faults_of_software import is_at_least
from _cmha.cloudera.inspected_host import REACH, Fault, Host
from _cmha.cloudera.needs_agent import CONFIG, STATE_DIRECTORY
from _cmha.cloudera.needs_server import DEFAULTS, PROPERTIES, WINDOWS_LINE_ENDS
from _cmha.util import secret_tags, tcp
from _cmha.util.ip_addresses import is_address

_EXPIRY_WARNING_SECONDS = 30 * 24 * 60 * 60


def unusable_file(host: Host, peer: Host) -> Iterator[Fault]:
    for fault in _unusable(host, peer):
        yield fault._replace(is_guess=may_be_unread(host, fault.subject))


def may_be_unread(host: Host, path: str) -> bool:
    """Whether the service may start though that file has a fault."""
    own = host.files[path]
    fault = own["fault"] or ""
    is_minor = fault == WINDOWS_LINE_ENDS or fault.startswith(("has the invalid", "is empty"))
    is_of_shell = own["use"] in ("option", "agent") or (path == DEFAULTS and is_minor)
    # before release 7 these are the agent's alone
    is_unread = _is_auto_tls(host, path) and not (own["use"] == "key" and is_at_least(host, 7))
    return is_of_shell or is_unread


def _is_auto_tls(host: Host, path: str) -> bool:
    return bool(host.needs["server"]) and path.startswith(f"{STATE_DIRECTORY}/")


def unusable_likely_path(host: Host, peer: Host) -> Iterator[Fault]:
    for path, fault in host.likely.items():
        if fault and path in peer.likely and not peer.likely[path]:
            text = f"{path} {fault} on {host.name}, but is fine on {peer.name}"
            yield Fault(path, text, f"restore it, with the same owner and mode as on {peer.name}")


def other_descriptors(host: Host, peer: Host) -> Iterator[Fault]:
    paths = sorted(dict(host.descriptors.items() ^ peer.descriptors.items()))
    if paths and None not in (each.needs.get("descriptors") for each in (host, peer)):
        text = (
            f"the custom service descriptors (CSDs) differ on {host.name} and {peer.name}: "
            f"{', '.join(paths)}"
        )
        yield Fault("descriptors", text, "install the same CSDs on both hosts")


def _unusable(host: Host, peer: Host) -> Iterator[Fault]:
    """Of a path that only this host's settings name, nothing says that the service does without it."""
    for path, own in host.files.items():
        other = peer.files.get(path)
        if not own["fault"]:
            continue
        if other and not other["fault"]:
            text = f"{path} {own['fault']} on {host.name}, but is fine on {peer.name}"
            yield Fault(path, text, f"restore it, with the same owner and mode as on {peer.name}")
        elif not other and _is_only_named_by(host, peer, path):
            text = f"{path} {own['fault']} on {host.name}, but that host's settings refer to it"
            yield Fault(path, text, f"provide the file, or copy the settings from {peer.name}")


def _is_only_named_by(host: Host, peer: Host, path: str) -> bool:
    has_settings = any(each["use"] == "settings" for each in peer.files.values())
    return has_settings and not _is_auto_tls(host, path) and path not in peer.needs["files"]


def expired(host: Host) -> Iterator[Fault]:
    return _ending(host, host.now, "expired")


def expiring(host: Host) -> Iterator[Fault]:
    return _ending(host, host.now + _EXPIRY_WARNING_SECONDS, "expires")


def _ending(host: Host, before: float, verb: str) -> Iterator[Fault]:
    for path, each in host.files.items():
        if each["ends"] is not None and each["ends"] < before:
            text = f"the certificate {path} on {host.name} {verb} on {day_of(each['ends'])}"
            yield Fault(path, text, "renew it")


def presents_ending(host: Host) -> Iterator[Fault]:
    """A renewed certificate counts from the next start. The server's pair tells of the server's."""
    for port, end in host.needs["presented"].items():
        is_own = not host.reach or port != host.reach["to"]
        if is_own and end < host.now + _EXPIRY_WARNING_SECONDS:
            verb = "expired" if end < host.now else "expires"
            text = f"the certificate that {host.name} presents on {port} {verb} on {day_of(end)}"
            yield Fault(port, text, "renew it, then restart the service")


def day_of(moment: float) -> str:
    return time.strftime("%Y-%m-%d", time.gmtime(moment))


def lacks_client_name(host: Host, peer: Host) -> Iterator[Fault]:
    """Where pillar has an address that neither certificate names, clients use some name for it."""
    name = (host.client_name or "").lower().rstrip(".")
    fitting = {name, f"*.{name.partition('.')[2]}"}
    for path, own in host.files.items():
        other = peer.files.get(path)
        is_used = not is_address(name) or (other and name in other["names"])
        lacks_it = own["names"] and fitting.isdisjoint(own["names"])
        if name and is_used and lacks_it and _is_auto_tls(host, path):
            text = f"the certificate {path} on {host.name} isn't valid for the name {name}, which clients use"
            yield Fault(name, text, "have the certificate reissued with that name included")


def _is_refused(host: Host) -> bool:
    return bool(host.agent and host.admission and host.admission["refusal"])


def _is_admitted(host: Host) -> bool:
    return bool(host.admission and not host.admission["refusal"])


def no_common_authority(host: Host, peer: Host) -> Iterator[Fault]:
    for path, own, other in _authorities(host, peer):
        if not own & other:
            text = f"{path} on {host.name} has no certificate in common with the same file on {peer.name}"
            yield Fault(path, text, f"copy it from {peer.name}", not _is_refused(host))


def fewer_authorities(host: Host, peer: Host) -> Iterator[Fault]:
    for path, own, other in _authorities(host, peer):
        if other - own:
            missing = f"{len(other - own)} of the certificates that are on {peer.name}"
            text = f"{path} on {host.name} is missing {missing}"
            yield Fault(path, text, f"copy it from {peer.name}")


def _authorities(host: Host, peer: Host) -> Iterator[tuple[str, set[str], set[str]]]:
    for path, own in host.files.items():
        other = peer.files.get(path)
        if own["use"] == "trust" and other and other["keys"]:
            yield path, set(own["keys"]), set(other["keys"])


def other_database(host: Host, peer: Host) -> Iterator[Fault]:
    own, other = _database(host), _database(peer)
    if None not in (host.instance, peer.instance):  # the databases themselves have said it
        return
    # where only this host reaches its database, it is the peer's file that is wrong
    if not other or not host.needs["server"] or (_reaches(host) and _reaches(peer) is False):
        return
    if not own and not other.get("unprepared"):
        theirs = f"{other['name']} at {other['host']}"
        text = f"{PROPERTIES} names no database on {host.name}, but names {theirs} on {peer.name}"
        yield Fault(PROPERTIES, text, f"copy it from {peer.name}")
    if own and not own.get("unprepared") and "type" in other and "type" not in own:
        text = f"{PROPERTIES} names no database type on {host.name}, but names {other['type']} on {peer.name}"
        yield Fault(PROPERTIES, text, f"copy it from {peer.name}")
    for found in database.different({host.name: own, peer.name: other}):
        if found.host != peer.name:
            is_guess = not (own or {}).get("unprepared")  # one database may have two names
            yield Fault(PROPERTIES, found.text, _advise_on_properties(host, peer), is_guess)


def _advise_on_properties(host: Host, peer: Host) -> str:
    runner = next((each for each in (peer, host) if each.running["java"]), None)
    if runner:
        return f"copy {PROPERTIES} from {runner.name}, where the server runs"
    return f"copy {PROPERTIES} from the host on which you have changed it, or undo that change"


def _database(host: Host) -> dict[str, Any] | None:
    named = host.needs["server"] and host.needs["server"]["database"]
    return {**named, "addresses": host.needs["addresses"]} if named else None


def _reaches(host: Host) -> bool | None:
    return host.reach["fault"] is None if host.reach else None


def database_unreachable(host: Host) -> Iterator[Fault]:
    advice = f"check that the database is running, then check {PROPERTIES}, DNS and the firewalls"
    if host.reach and host.reach["fault"] == tcp.HANGS_UP:
        advice = "check the database behind that proxy"
    return _unreachable(host, "its database", advice)


def server_unreachable(host: Host) -> Iterator[Fault]:
    advice = (
        f"{host.where_server_is_told}, then check server_host in {CONFIG}, DNS and the firewalls"
    )
    return _unreachable(host, "Cloudera Manager Server", advice)


def _unreachable(host: Host, what: str, advice: str) -> Iterator[Fault]:
    if host.reach and host.reach["fault"]:
        text = f"{host.name} can't connect to {what} at {host.reach['to']} ({host.reach['fault']})"
        if host.reach["fault"] == tcp.UNRESOLVED:
            advice = "check the host name, /etc/resolv.conf and the name servers"
        yield Fault(REACH, text, advice)


def other_password(host: Host, peer: Host) -> Iterator[Fault]:
    own, other = host.needs["server"], peer.needs["server"]
    if not own or not other or own["user"] != other["user"]:
        return
    if secret_tags.differ(own["password"], other["password"]):
        text = f"the database user {own['user']} has a different password on {host.name} than on {peer.name}"
        yield Fault(PROPERTIES, text, _advise_on_properties(host, peer))


def other_login(host: Host, peer: Host) -> Iterator[Fault]:
    servers = (each.needs["server"] if _database(each) else None for each in (host, peer))
    own, other = (each["user"] if each else "" for each in servers)
    if "" not in (own, other) and own != other:
        text = f"the database user is {own or 'unset'} on {host.name}, and {other or 'unset'} on {peer.name}"
        yield Fault(PROPERTIES, text, _advise_on_properties(host, peer))


def other_variables(host: Host, peer: Host) -> Iterator[Fault]:
    if not host.needs["server"] or not peer.needs["server"]:
        return
    own, other = host.needs["server"]["variables"], peer.needs["server"]["variables"]
    changed = {name for name in own if secret_tags.differ(own[name], other.get(name))}
    if names := sorted(changed | (own.keys() ^ other.keys())):
        text = f"{DEFAULTS} sets {' and '.join(names)} differently on {host.name} and {peer.name}"
        yield Fault(DEFAULTS, text, "compare the two files")


def other_identity(host: Host, peer: Host) -> Iterator[Fault]:
    """An agent makes a missing uuid anew, and is then another host. The server gives it a cm_guid."""
    by_name = {os.path.basename(path): each for path, each in peer.identity.items()}
    for path, own in host.identity.items():
        directory, name = os.path.split(path)
        other = by_name.get(name)
        if other and own != other and (own or name == "uuid"):
            text = f"{path} is {own or 'missing'} on {host.name}, and {other} on {peer.name}"
            yield Fault(path, text, f"share {directory}, or copy that file from {peer.name}")


def other_server_port(host: Host, peer: Host) -> Iterator[Fault]:
    if _is_refused(host) and _is_admitted(peer):
        yield from _differences(host, peer, "server_port")


def other_tls(host: Host, peer: Host) -> Iterator[Fault]:
    """One port speaks either TLS or none, and a handshake has shown which."""
    is_one_port = not any(_differences(host, peer, "server_host", "server_port"))
    if _is_refused(host) or (is_one_port and _is_admitted(peer)):
        yield from _differences(host, peer, "use_tls")


def other_agent_settings(host: Host, peer: Host) -> Iterator[Fault]:
    own = ("listening_hostname", "listening_port", "reported_hostname")
    return _differences(host, peer, "server_host", "server_port", "use_tls", *own)


def _differences(host: Host, peer: Host, *names: str) -> Iterator[Fault]:
    for name in names:
        own, other = (each.agent and each.agent.get(name) for each in (host, peer))
        if own != other and None not in (own, other):
            text = (
                f"{name} is {own or 'unset'} on {host.name}, and {other or 'unset'} on {peer.name}"
            )
            yield Fault(name, text, f"make {CONFIG} the same on both")
