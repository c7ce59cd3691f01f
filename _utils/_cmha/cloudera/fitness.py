"""
Whether Cloudera Manager would work on a host: the table of what is looked at. ``needs.py`` has the facts.

Certain is only what the kernel, systemd, the database or a peer has refused, and a needed file that is
plainly missing. What rests on names, on shell code or on a guess at a path only may fail.

What the running service needed at its start, and is gone or refused now, is certain on whichever host. So a
fault that both hosts have is found too.

A new item is a row here, and a row in docs/standby-checks.md.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable
from dataclasses import dataclass, replace
from typing import Literal

from _cmha.cloudera import faults_of_connections as connections
from _cmha.cloudera import faults_of_directories as directories
from _cmha.cloudera import faults_of_names as names
from _cmha.cloudera import faults_of_settings as settings
from _cmha.cloudera import faults_of_software as software
from _cmha.cloudera import faults_of_stores as stores
from _cmha.cloudera import faults_since_start, java_unproven
from _cmha.cloudera.inspected_host import REACH, Fault, Host
from _cmha.util.findings import ERROR, WARNING, Concern, Finding, Severity
from _cmha.util.host_facts import Difference

# Whether the service fails with the fault. "unless on both": a service that runs with a fault may start with
# it too, so the fault is certain only where the peer is known not to have it. "if new": the fault counts only
# where the note of the running service's start shows that it has come since.
Outcome = Literal["fails", "fails unless on both", "fails on a standby", "fails if new", "may fail"]


@dataclass(frozen=True)
class Item:
    """
    ``name`` is the word for ``preflight:skip``. An item has either ``each``, which finds the faults of one
    host, or ``equal``, which finds what a host lacks beside its peer. A fault that isn't certain is a warning
    before each start on its host; ``concerns`` has what else it means.
    """

    name: str
    roles: tuple[str, ...]
    outcome: Outcome
    code: str
    each: Callable[[Host], Iterable[Fault]] | None = None
    equal: Callable[[Host, Host], Iterable[Fault]] | None = None
    concerns: tuple[Concern, ...] = ()


_SERVER, _AGENT, _BOTH = ("server",), ("agent",), ("server", "agent")
_FAILS: Outcome = "fails"
_ALONE: Outcome = "fails unless on both"
_STANDBY: Outcome = "fails on a standby"
_NEW: Outcome = "fails if new"
_MAY: Outcome = "may fail"

# The start guard would refuse a start there. Its own words say why, and it heeds preflight:skip itself.
REFUSED = "start-refused"

# A cause comes before what follows from it: of one subject's faults, the first of the worst counts.
# fmt: off
ITEMS = (
    Item("packages", _SERVER, _STANDBY, code="cloudera-version-mismatch", equal=software.older_release),
    Item("packages", _SERVER, _STANDBY, code="cloudera-version-mismatch", equal=software.newer_server),
    Item("packages", _SERVER, _STANDBY, code="cloudera-version-mismatch", equal=software.half_installed),
    Item("packages", _BOTH, _MAY, code="cloudera-version-mismatch", equal=software.other_version),
    Item("java", _BOTH, _FAILS, code="java-missing", each=software.lacks_running_java),
    Item("java", _SERVER, _NEW, code="java-missing", each=software.names_no_java),
    Item("java", _BOTH, _MAY, code="java-missing", equal=software.no_java),
    Item("java", _SERVER, _MAY, code="java-missing", each=software.names_no_java),
    Item("java", _BOTH, _MAY, code="java-mismatch", equal=software.other_java),
    Item("java", _SERVER, _MAY, code="java-mismatch", each=software.may_take_newer_java),
    Item("java", _SERVER, _FAILS, code="java-refuses", each=software.java_refuses),
    Item("java", _SERVER, _MAY, code="java-option-malformed", each=java_unproven.malformed_word),
    Item("user", _BOTH, _FAILS, code="user-mismatch", equal=software.no_user),
    Item("user", _BOTH, _NEW, code="user-mismatch", each=faults_since_start.no_user),
    Item("user", _BOTH, _FAILS, code="user-mismatch", equal=software.other_owner),
    Item("user", _BOTH, _MAY, code="user-mismatch", equal=software.other_ids),
    Item("mounts", _BOTH, _FAILS, code="mount-hangs", each=directories.hanging),
    Item("mounts", _BOTH, _FAILS, code="directory-not-mounted", each=directories.unmounted),
    Item("mounts", _BOTH, _FAILS, code="directory-not-mounted", equal=directories.not_shared),
    Item("mounts", _BOTH, _FAILS, code="mount-source-mismatch", equal=directories.other_source),
    Item("mounts", _BOTH, _FAILS, code="mount-source-mismatch", equal=directories.local_on_peer),
    Item("mounts", _BOTH, _MAY, code="disk-in-fstab", each=directories.disk_of_its_own),
    Item("mounts", _BOTH, _STANDBY, code="disk-in-fstab", equal=directories.same_disk),
    Item("directories", _SERVER, _FAILS, code="directory-unusable", equal=directories.missing),
    Item("directories", _BOTH, _MAY, code="directory-unusable", equal=directories.missing_on_both),
    Item("directories", _BOTH, _FAILS, code="directory-unusable", each=directories.read_only),
    Item("directories", _BOTH, _FAILS, code="directory-unusable", each=directories.forbidden_on_mount),
    Item("directories", _BOTH, _ALONE, code="directory-unusable", each=directories.forbidden),
    Item("room", _BOTH, _FAILS, code="directory-full", each=directories.full),
    Item("room", _BOTH, _MAY, code="directory-full", each=directories.nearly_full),
    Item("files", _BOTH, _FAILS, code="file-unusable", equal=settings.unusable_file),
    Item("files", _BOTH, _NEW, code="file-unusable", each=faults_since_start.unusable_file),
    Item("files", _BOTH, _NEW, code="file-unusable", each=faults_since_start.no_program),
    Item("files", _BOTH, _MAY, code="file-unusable", equal=settings.unusable_likely_path),
    Item("unit", _BOTH, _FAILS, code="unit-cannot-start", each=software.unit_cannot_start),
    Item("ports", _BOTH, _FAILS, code="port-taken", equal=connections.port_taken),
    Item("ports", _BOTH, _MAY, code="port-filtered", equal=connections.ports_filtered),
    Item("certificates", _AGENT, _FAILS, code="certificate-expires", each=connections.expired_and_refused),
    Item("certificates", _BOTH, _MAY, code="certificate-expires", each=settings.expired),
    Item("certificates", _BOTH, _MAY, code="certificate-expires", each=settings.expiring),
    Item("certificates", _BOTH, _MAY, code="certificate-expires", each=settings.presents_ending),
    Item("certificates", _BOTH, _FAILS, code="certificate-mismatch", equal=settings.no_common_authority),
    Item("certificates", _BOTH, _MAY, code="certificate-mismatch", equal=settings.fewer_authorities),
    Item("certificates", _SERVER, _MAY, code="certificate-mismatch", equal=settings.lacks_client_name),
    Item("database", _SERVER, _FAILS, code="database-mismatch", equal=settings.other_database),
    Item("database", _SERVER, _NEW, code="database-mismatch", each=faults_since_start.no_database),
    Item("database", _SERVER, _FAILS, code="database-mismatch", equal=connections.other_instance),
    Item("database", _SERVER, _FAILS, code="database-unreachable", each=settings.database_unreachable),
    Item("database", _SERVER, _MAY, code="database-unreachable", each=connections.late_lookup),
    Item("database login", _SERVER, _FAILS, code="database-refuses", each=connections.database_refuses),
    Item("database login", _SERVER, _ALONE, code="database-refuses", each=connections.database_silent),
    Item("database login", _SERVER, _MAY, code="database-not-ready", each=connections.database_not_ready,
         concerns=(Concern.NO_DRILL,)),
    Item("database login", _SERVER, _MAY, code="database-login-mismatch", equal=settings.other_password),
    Item("database login", _SERVER, _MAY, code="database-login-mismatch", equal=settings.other_login),
    Item("driver", _SERVER, _FAILS, code="jdbc-driver-missing", equal=software.no_driver),
    Item("driver", _SERVER, _NEW, code="jdbc-driver-missing", each=faults_since_start.unusable_driver),
    Item("settings", _SERVER, _MAY, code="settings-mismatch", equal=settings.other_variables),
    Item("settings", _SERVER, _MAY, code="settings-mismatch", equal=settings.other_descriptors),
    Item("uuid", _AGENT, _FAILS, code="agent-identity-mismatch", equal=settings.other_identity),
    Item("uuid", _AGENT, _NEW, code="agent-identity-mismatch", each=faults_since_start.no_identity),
    Item("settings", _AGENT, _NEW, code="settings-mismatch", each=faults_since_start.no_server),
    Item("server", _AGENT, _FAILS, code="server-unreachable", each=settings.server_unreachable),
    Item("server", _AGENT, _MAY, code="server-unreachable", each=connections.late_lookup),
    Item("server", _AGENT, _FAILS, code="server-unreachable", equal=connections.balancer_hangs_up),
    Item("server", _AGENT, _FAILS, code="server-refuses", equal=connections.server_refuses),
    Item("server", _AGENT, _NEW, code="server-refuses", each=faults_since_start.unloadable_keys),
    Item("server", _AGENT, _MAY, code="server-refuses", equal=connections.both_refused),
    Item("own name", _AGENT, _FAILS, code="listening-address-foreign", each=names.cannot_listen),
    Item("own name", _AGENT, _FAILS, code="listening-address-foreign", equal=names.listens_on_loopback),
    Item("own name", _AGENT, _MAY, code="listening-address-foreign", each=names.reports_as_peer),
    Item("own name", _AGENT, _MAY, code="listening-address-foreign", equal=names.would_get_peers_settings),
    Item("own name", _AGENT, _MAY, code="listening-address-foreign", each=connections.late_own_name),
    Item("settings", _AGENT, _FAILS, code="settings-mismatch", equal=settings.other_tls),
    Item("settings", _AGENT, _FAILS, code="settings-mismatch", equal=settings.other_server_port),
    Item("settings", _AGENT, _MAY, code="settings-mismatch", equal=settings.other_agent_settings),
    Item("dependencies", _BOTH, _FAILS, code="dependency-cannot-start", each=software.invalid_dependency),
    Item("dependencies", _BOTH, _MAY, code="dependency-cannot-start", each=software.doubtful_dependency),
    Item("local data", _BOTH, _STANDBY, code="data-not-shared", equal=stores.left_behind),
    Item("stores", _AGENT, _STANDBY, code="store-not-watched", equal=stores.unwatched_and_local),
)
# fmt: on

NAMES = tuple(dict.fromkeys(item.name for item in ITEMS))


def judge(
    role: str,
    host: Host,
    peer: Host | None,
    skipped: Collection[str],
    compare: bool = True,
    *,
    is_active: bool = False,
) -> list[Finding]:
    """
    What stands against a host: an error where the service is certain to fail there, else a warning.

    ``peer`` is ``None`` where nothing is known of it. Without ``compare``, differences don't count.
    """
    findings: dict[str, Finding] = {}
    for item in ITEMS:
        if (
            role not in item.roles
            or item.name in skipped
            or (is_active and item.outcome == _STANDBY)
        ):
            continue
        found: Iterable[tuple[Fault, bool]] = ()
        if item.each:
            found = _of_one_host(item.each, item.outcome, host, peer)
        elif item.equal and peer and compare:
            found = [
                (fault, item.outcome in (_FAILS, _STANDBY)) for fault in item.equal(host, peer)
            ]
        for fault, can_be_certain in found:
            is_certain = can_be_certain and not fault.is_guess
            severity: Severity = ERROR if is_certain else WARNING
            finding = Finding(
                item.code, severity, fault.text, fault.advice, host.name, subject=fault.subject
            )
            if not is_certain:
                finding = finding.concerning(Concern.START, *item.concerns)
            before = findings.get(fault.subject)
            if before is None or (is_certain and before.severity != ERROR):
                findings[fault.subject] = finding
    for difference in () if is_active else host.needs.get("differences", ()):
        if difference["is_refused"] and difference["item"] not in skipped:
            _add_refusal(findings, host.name, difference)
    return list(findings.values())


def _add_refusal(findings: dict[str, Finding], host: str, difference: Difference) -> None:
    """A certain fault with the same subject keeps its code and its advice."""
    subject, refuses = difference["subject"], f"the start guard refuses a start on {host}"
    before = findings.get(subject)
    if before and before.severity == ERROR:
        findings[subject] = replace(before, text=f"{before.text}; {refuses}")
    else:
        text = f"{difference['text']}, so {refuses}"
        findings[subject] = Finding("start-refused", ERROR, text, None, host, subject=subject)


def _of_one_host(
    find: Callable[[Host], Iterable[Fault]], outcome: Outcome, host: Host, peer: Host | None
) -> Iterable[tuple[Fault, bool]]:
    for fault in find(host):
        if outcome == _NEW:
            if host.replaced.keys() & fault.proofs:
                yield fault, True
            continue
        if peer is None:
            yield fault, outcome == _FAILS
            continue
        is_shared = any(each.subject == fault.subject for each in find(peer))
        is_certain = outcome == _FAILS or (outcome == _ALONE and not is_shared)
        if fault.subject == REACH and peer.reach and not peer.reach["fault"]:
            yield (
                fault._replace(
                    text=f"{fault.text}, but {peer.name} can connect to {peer.reach['to']}"
                ),
                True,
            )
        else:
            yield fault, is_certain
