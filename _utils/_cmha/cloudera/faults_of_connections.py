"""The rows of ``fitness.ITEMS`` about what the database and the server have answered to a host."""

from __future__ import annotations

from collections.abc import Iterator

from _cmha.cloudera import faults_of_settings
from _cmha.cloudera.inspected_host import Fault, Host
from _cmha.cloudera.needs_agent import CONFIG
from _cmha.cloudera.needs_server import PROPERTIES

_ADMISSION = "admission"


def database_refuses(host: Host) -> Iterator[Fault]:
    if host.admission and host.admission["refusal"]:
        to, refusal = host.admission["to"], host.admission["refusal"]
        text = f"the database at {to} refuses {host.name}: {refusal}"
        advice = f"check {PROPERTIES}, pg_hba.conf and the user's rights"
        yield Fault(_ADMISSION, text, advice)


def other_instance(host: Host, peer: Host) -> Iterator[Fault]:
    if None not in (host.instance, peer.instance) and host.instance != peer.instance:
        own, other = (
            f"{(each.admission or {})['to']} ({', '.join(each.needs['addresses'])})"
            for each in (host, peer)
        )
        text = f"the database that {host.name} finds at {own} isn't that of {peer.name} at {other}"
        yield Fault(PROPERTIES, text, f"check {PROPERTIES}, /etc/hosts and DNS")


def server_refuses(host: Host, peer: Host) -> Iterator[Fault]:
    """Where both handshakes fail, the agent's own library may yet succeed."""
    if peer.admission and not peer.admission["refusal"] and not _has_known_cause(host, peer):
        yield from _failed_handshake(host)


def expired_and_refused(host: Host) -> Iterator[Fault]:
    if host.admission and "expired" in (host.admission["refusal"] or ""):
        yield from faults_of_settings.expired(host)


def _has_known_cause(host: Host, peer: Host) -> bool:
    """One that another row tells better."""
    causes = (
        faults_of_settings.unusable_file(host, peer),
        faults_of_settings.no_common_authority(host, peer),
        faults_of_settings.other_ports(host, peer),
        faults_of_settings.expired(host),
    )
    return any(any(each) for each in causes)


def _failed_handshake(host: Host) -> Iterator[Fault]:
    if host.admission and host.admission["refusal"]:
        to, refusal = host.admission["to"], host.admission["refusal"]
        text = f"TLS from {host.name} to Cloudera Manager Server at {to} fails ({refusal})"
        advice = f"check the key and the certificates that {CONFIG} names"
        yield Fault(_ADMISSION, text, advice)
