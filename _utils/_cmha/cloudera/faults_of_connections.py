"""The rows of ``fitness.ITEMS`` about ports, and what the database and the server have answered to a host."""

from __future__ import annotations

from collections.abc import Iterator

from _cmha.cloudera import faults_of_settings
from _cmha.cloudera.inspected_host import REACH, Fault, Host
from _cmha.cloudera.needs_agent import CONFIG
from _cmha.cloudera.needs_server import PROPERTIES

SERVERS_CERTIFICATE = "the server's certificate"
_ADMISSION = "admission"
_ANY_IPV4, _ANY = "0.0.0.0", "::"


def database_refuses(host: Host) -> Iterator[Fault]:
    if host.admission and host.admission["refusal"]:
        to, refusal = host.admission["to"], host.admission["refusal"]
        text = f"the database at {to} refuses {host.name}: {refusal}"
        advice = f"check {PROPERTIES}, the database's log, pg_hba.conf and the user's rights"
        yield Fault(_ADMISSION, text, advice)


def database_silent(host: Host) -> Iterator[Fault]:
    if to := host.late.get("login"):
        text = f"the database at {to} accepts connections from {host.name}, but doesn't answer the login"
        yield Fault(
            _ADMISSION, text, "check the database, and any proxy or firewall in front of it"
        )


def database_not_ready(host: Host) -> Iterator[Fault]:
    """That may pass at any moment, or with the server's own stop, so it is never certain."""
    if host.reach and (said := host.reach.get("not_ready")):
        text = f'the database at {host.reach["to"]} currently refuses logins from {host.name}: "{said}"'
        yield Fault(_ADMISSION, text, "check the database's log and its connection limits")


def late_lookup(host: Host) -> Iterator[Fault]:
    if to := host.late.get("lookup"):
        text = f"can't check whether {host.name} can connect to {to}: the DNS lookup timed out"
        yield Fault(REACH, text, "check /etc/resolv.conf there", is_guess=True)


def late_own_name(host: Host) -> Iterator[Fault]:
    if name := host.late.get("own name"):
        text = f"can't check whether the agent on {host.name} can listen on {name}: the DNS lookup timed out"
        yield Fault("listening address", text, "add that name to /etc/hosts there")


def balancer_hangs_up(host: Host, peer: Host) -> Iterator[Fault]:
    """A server that starts is no fault of this pair's. ``site_server.py`` tells of one that is down."""
    if not (to := host.late.get("server")):
        return
    if peer.admission and not peer.admission["refusal"]:
        text = (
            f"the load balancer at {to} closes connections from {host.name}, but {peer.name} can connect to "
            "the server"
        )
        yield Fault(
            _ADMISSION, text, f"check the load balancer's rules, and server_host in {CONFIG}"
        )
    else:
        text = (
            f"no Cloudera Manager Server answers behind {to} (it may be stopped, or still starting)"
        )
        yield Fault(_ADMISSION, text, host.where_server_is_told, is_guess=True)


def port_taken(host: Host, peer: Host) -> Iterator[Fault]:
    """The standby's service may be set to another address, and ``::`` may be for IPv6 alone."""
    own = host.listening and host.listening["address"]
    beside = peer.running["others"]
    for used in peer.running["own"]:
        wanted, port = used["address"], used["port"]
        for other in (each for each in host.running["others"] if each["port"] == port):
            taken, is_any = other["address"], wanted in (_ANY_IPV4, _ANY)
            is_sure = taken in (wanted, own) or (taken == _ANY_IPV4 and (is_any or "." in wanted))
            if other not in beside and (is_sure or is_any or taken == _ANY):
                text = f"another program listens on the service's port {port} of {host.name}, at {taken}"
                advice = (
                    f"stop that program, or give it another port; ss -ltnp sport = :{port} shows which "
                    "program it is"
                )
                yield Fault(f"port {port}", text, advice, not is_sure)


def ports_filtered(host: Host, peer: Host) -> Iterator[Fault]:
    """The firewall may let clients in all the same."""
    if ports := ", ".join(map(str, host.needs.get("filtered", ()))):
        text = f"the master can connect to port {ports} on {peer.name}, but not on {host.name}"
        yield Fault(
            "firewall",
            text,
            f"check that the firewall of {host.name} allows connections from clients",
        )


def other_instance(host: Host, peer: Host) -> Iterator[Fault]:
    if None not in (host.instance, peer.instance) and host.instance != peer.instance:
        own, other = (
            f"{each.admission and each.admission['to']} ({', '.join(each.needs['addresses'])})"
            for each in (host, peer)
        )
        text = f"the hosts connect to different databases: {host.name} at {own}, and {peer.name} at {other}"
        yield Fault(PROPERTIES, text, f"check {PROPERTIES}, /etc/hosts and DNS")


def server_refuses(host: Host, peer: Host) -> Iterator[Fault]:
    if peer.admission and not peer.admission["refusal"] and not _has_known_cause(host, peer):
        yield from _failed_handshake(host)


def expired_and_refused(host: Host) -> Iterator[Fault]:
    """The certificate may be the server's, this host's own, or an authority's."""
    if not host.admission or not host.admission["refusal"]:
        return
    to, own = host.admission["to"], list(faults_of_settings.expired(host))
    if not host.admission.get("has_expired"):
        # Java's alert doesn't say why it refuses a client's certificate
        refused = own if "has_expired" in host.admission else []
        yield from (each for each in refused if host.files[each.subject]["use"] == "certificate")
        return
    end = host.needs["presented"].get(to)
    is_servers = end is not None and end < host.now
    if is_servers or not own:
        which = "the certificate" if is_servers else "a certificate in the chain"
        when = f"expired on {faults_of_settings.day_of(end or 0)}" if is_servers else "has expired"
        text = f"{which} of Cloudera Manager Server at {to} {when}, and {host.name} refuses it"
        yield Fault(
            SERVERS_CERTIFICATE,
            text,
            "renew the certificate on both server hosts, then restart the server",
        )
    yield from own


def both_refused(host: Host, peer: Host) -> Iterator[Fault]:
    """The agent's own library may yet succeed. It may also read keys that Python doesn't."""
    were_tried = all(each.admission and "has_expired" in each.admission for each in (host, peer))
    if were_tried and not _has_known_cause(host, peer):
        yield from _failed_handshake(host)


def _has_known_cause(host: Host, peer: Host) -> bool:
    """One that another row tells better."""
    causes = (
        faults_of_settings.unusable_file(host, peer),
        faults_of_settings.no_common_authority(host, peer),
        faults_of_settings.other_server_port(host, peer),
        expired_and_refused(host),
    )
    return any(any(each) for each in causes)


def _failed_handshake(host: Host) -> Iterator[Fault]:
    if host.admission and host.admission["refusal"]:
        to, refusal = host.admission["to"], host.admission["refusal"]
        text = f"TLS from {host.name} to Cloudera Manager Server at {to} fails ({refusal})"
        advice = f"check the key and the certificates that {CONFIG} names"
        yield Fault(_ADMISSION, text, advice)
