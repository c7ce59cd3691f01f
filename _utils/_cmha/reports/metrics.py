"""Status in Prometheus' text format. Users' rules and dashboards go by these names, so none changes."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from datetime import datetime

from _cmha.reports import pair_state
from _cmha.reports.pair_state import Report
from _cmha.util import printable

# A metric's name, its labels, its value
Sample = tuple[str, dict[str, str], int]

# All are gauges
HELP = {
    "cmha_status_timestamp_seconds": "Time at which the hosts of the selected sites were queried.",
    "cmha_site_findings": "Number of problems with sites and their pillar, by code.",
    "cmha_pair_health": "1 for the pair's current health state, 0 for the other states.",
    "cmha_pair_serving": "1 if a host serves users. Not exported if the state is unknown.",
    "cmha_pair_servers": "Number of hosts running the service. Not exported if the number is unknown.",
    "cmha_pair_would_survive": "1 if the service would run after the loss of either host.",
    "cmha_pair_findings": "Number of problems with the pair, by code.",
    "cmha_pair_warnings": "Number of warnings that don't affect the pair's health, by code.",
    "cmha_pair_paused": "1 if the pair is paused (from cmha.pause until cmha.resume).",
    "cmha_pair_paused_timestamp_seconds": "Time at which the pair was paused.",
    "cmha_pair_awaits_paused_server": "1 if the only fault is that the site's server is down during a pause.",
    "cmha_pair_api_refuses": "1 if Cloudera Manager's API has a fault that won't clear by itself.",
    "cmha_pair_last_failover_timestamp_seconds": "Time of the last failover.",
    "cmha_pair_last_unplanned_failover_timestamp_seconds": "Time of the last failover caused by a fault.",
    "cmha_pair_last_drill_timestamp_seconds": "Time of the last successful drill.",
    "cmha_pair_drill_lost_hosts": (
        "1 if the last drill failed because Hadoop hosts stopped reporting. Not exported otherwise."
    ),
    "cmha_node_active": "1 if the service runs on the node.",
    "cmha_node_online": "1 if the node is a working member of its cluster.",
    "cmha_node_left_timestamp_seconds": (
        "Time at which cmha.leave took the node out. Exported only while the node is out."
    ),
    "cmha_node_last_served_timestamp_seconds": "Time at which the service last worked on the node.",
    "cmha_node_last_start_seconds": "Duration of the service's last start on the node.",
    "cmha_node_last_death_timestamp_seconds": "Time of the service's last crash or hang on the node.",
    "cmha_node_unproven_timestamp_seconds": (
        "Time at which the service last worked on the standby. If it never has, when recording began."
    ),
    "cmha_node_changes": (
        "Number of changes on the node since the service last started successfully, by kind."
    ),
    "cmha_node_patch_deadline_timestamp_seconds": "Time at which the current cmha.patch step times out.",
    "cmha_node_certificate_expiry_timestamp_seconds": "Expiry time of a certificate, by file or port.",
}

_ESCAPES = str.maketrans({"\\": r"\\", '"': r"\""})


def render(status: Report, only: Sequence[str] | None, now: float) -> str:
    """
    The metrics of status' report.

    only
        The sites that were asked for. They label what belongs to no pair, so that node_exporter can serve
        the files of several selections side by side.
    now
        When the hosts were asked, in seconds since 1970.
    """
    series: dict[str, dict[str, int]] = {name: {} for name in HELP}
    for name, labels, value in _samples(status, ",".join(only or ["*"]), now):
        series[name][_format_labels(labels)] = value
    lines = []
    for name, values in series.items():
        if values:
            lines += [f"# HELP {name} {HELP[name]}", f"# TYPE {name} gauge"]
            lines += [f"{name}{{{labels}}} {value:d}" for labels, value in values.items()]
    return "\n".join(lines) + "\n"


def _samples(status: Report, selection: str, now: float) -> Iterator[Sample]:
    yield "cmha_status_timestamp_seconds", {"selection": selection}, int(now)
    counts = Counter(
        (each["site"] or "", each["code"], each["severity"])
        for each in pair_state.site_findings(status)
    )
    for (site, code, severity), count in counts.items():
        labels = {"selection": selection, "site": site, "code": code, "level": severity}
        yield "cmha_site_findings", labels, count
    for site, name, pair in pair_state.list_pairs(status):
        for metric, labels, value in (
            *_samples_of_pair(pair),
            *_samples_of_planned_work(pair, status["sites"][site].values()),
        ):
            yield metric, {"site": site, "pair": name, **labels}, value


def _samples_of_pair(pair: Report) -> Iterator[Sample]:
    running = pair_state.running_nodes(pair)
    for health in pair_state.HEALTHS:
        yield "cmha_pair_health", {"health": health}, pair["health"] == health
    if pair_state.is_known(pair):
        yield "cmha_pair_serving", {}, pair_state.is_serving(pair)
        yield "cmha_pair_servers", {}, len(running)
    yield "cmha_pair_would_survive", {}, pair_state.would_survive(pair)
    # "level", since alerts have a label "severity" of their own
    counts = Counter((each["code"], each["severity"]) for each in pair["findings"])
    for (code, severity), count in counts.items():
        yield "cmha_pair_findings", {"code": code, "level": severity}, count
    warnings = Counter(each["code"] for each in pair.get("warnings", {}).get("findings", ()))
    for code, count in warnings.items():
        yield "cmha_pair_warnings", {"code": code}, count
    if pair.get("drill_lost_hosts"):
        yield "cmha_pair_drill_lost_hosts", {}, 1
    yield "cmha_pair_paused", {}, bool(pair.get("paused"))
    if api := pair["service"].get("api"):
        yield "cmha_pair_api_refuses", {}, bool(api["fault"]) and api.get("may_pass") is False
    unplanned = pair.get("last_unplanned_failover", pair.get("last_failover"))
    times = {
        "cmha_pair_paused_timestamp_seconds": (pair.get("paused") or {}).get("since"),
        "cmha_pair_last_failover_timestamp_seconds": pair.get("last_failover"),
        "cmha_pair_last_unplanned_failover_timestamp_seconds": unplanned,
        "cmha_pair_last_drill_timestamp_seconds": pair.get("last_drill"),
    }
    for metric, moment in times.items():
        seconds = _to_seconds(moment)
        if seconds is not None:
            yield metric, {}, seconds
    for node in pair["nodes"]:
        yield "cmha_node_active", {"node": node}, node in running
        yield "cmha_node_online", {"node": node}, pair_state.is_online(pair, node)
    for host in pair.get("hosts", {}).values():
        yield from _samples_of_host({"node": host["node"]}, host)
    for node, served in pair["served"].items():
        yield from _samples_of_note({"node": node}, served, node not in running)


def _samples_of_planned_work(pair: Report, of_site: Iterable[Report]) -> Iterator[Sample]:
    yield "cmha_pair_awaits_paused_server", {}, pair_state.awaits_paused_server(pair, of_site)
    if patching := pair.get("patching"):
        deadline = _to_seconds(patching["deadline"]) or 0
        yield "cmha_node_patch_deadline_timestamp_seconds", {"node": patching["node"]}, deadline
    for node, moment in pair.get("left", {}).items():
        if node in pair["nodes"] and not pair_state.is_online(pair, node):
            yield "cmha_node_left_timestamp_seconds", {"node": node}, _to_seconds(moment) or 0


def _samples_of_host(labels: dict[str, str], host: Report) -> Iterator[Sample]:
    for name, end in host.get("certificates", {}).items():
        yield "cmha_node_certificate_expiry_timestamp_seconds", {**labels, "certificate": name}, end
    if "start_seconds" in host:
        yield "cmha_node_last_start_seconds", labels, host["start_seconds"]
    if (died := _to_seconds(host.get("died"))) is not None:
        yield "cmha_node_last_death_timestamp_seconds", labels, died


def _samples_of_note(labels: dict[str, str], served: Report, is_standby: bool) -> Iterator[Sample]:
    if (last := _to_seconds(served["last"])) is not None:
        yield "cmha_node_last_served_timestamp_seconds", labels, last
    unproven = _to_seconds(served["last"] or served["watched_since"])
    if is_standby and unproven is not None:
        yield "cmha_node_unproven_timestamp_seconds", labels, unproven
    for kind, names in (served["changed"] or {}).items():
        yield "cmha_node_changes", {**labels, "kind": kind}, len(names)


def _to_seconds(moment: object) -> int | None:
    """A pause's time comes from the CIB, where anybody may have written anything."""
    try:
        return int(datetime.fromisoformat(str(moment).replace("Z", "+00:00")).timestamp())
    except (ValueError, OverflowError):
        return None


def _format_labels(labels: dict[str, str]) -> str:
    return ",".join(f'{name}="{_escape(value)}"' for name, value in labels.items())


def _escape(value: str) -> str:
    """What a terminal would act on is written out first, so the outputter has nothing left to change."""
    visible = value if value.isprintable() else printable.line(value)
    return str(visible).translate(_ESCAPES)
