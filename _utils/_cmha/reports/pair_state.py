"""What metrics and the page ask of a pair in status' report. It goes by fields and codes, never by words."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

Report = Mapping[str, Any]

# The worst first
HEALTHS = ("bad", "unknown", "poor", "good")

# An error with such a code says that its host serves nobody, though Pacemaker has the service there
_OUTAGES = frozenset(
    {
        "database-owned",
        "fencing-pending",
        "first-start-failed",
        "no-monitor",
        "service-blocked",
        "service-dead",
        "service-frozen",
        "service-in-transition",
        "service-not-answering",
        "service-stopped-by-hand",
        "service-unmanaged",
    }
)
# What the Management Service finds while its server is stopped, or starts for an upgrade
_FOR_LACK_OF_SERVER = frozenset({"server-down", "server-unreachable"})


def list_pairs(status: Report) -> list[tuple[str, str, Report]]:
    """The name of its site, its own name and the report of each pair."""
    return [
        (site, name, pair)
        for site, pairs in status["sites"].items()
        for name, pair in pairs.items()
    ]


def site_findings(status: Report) -> list[Report]:
    """The findings that belong to no pair's report: of pillar, of the formula, of a name."""
    of_pairs = {_identity(each) for _, _, pair in list_pairs(status) for each in pair["findings"]}
    return [each for each in status["findings"] if _identity(each) not in of_pairs]


def _identity(finding: Report) -> tuple[object, ...]:
    return tuple(finding[key] for key in ("site", "pair", "code", "text"))


def is_serving(pair: Report) -> bool:
    """Whether a host serves, and clients get through to it."""
    is_cut_off = any(each["code"] == "client-address-not-served" for each in pair["findings"])
    return bool(_serving_nodes(pair)) and not is_cut_off


def _serving_nodes(pair: Report) -> set[str]:
    """An HTTP check decides; without one, the host's and Pacemaker's word count."""
    service = pair["service"]
    down = {
        _node_of(pair, each["host"])
        for each in pair["findings"]
        if each["severity"] == "error" and _is_outage(service, each["code"])
    }
    started = {*service["nodes"], *service["seen"]} - {*service["lost"], *down, *service["answers"]}
    return started | {node for node, answers in service["answers"].items() if answers}


def _is_outage(service: Report, code: str) -> bool:
    """The Management Service serves as long as any of its roles runs."""
    if code == "roles-missing":
        return not any(service.get("roles", {}).values())
    return code in _OUTAGES


def running_nodes(pair: Report) -> set[str]:
    """Where the service runs, whether it serves or not, and whether Pacemaker knows it or not."""
    return _serving_nodes(pair) | set(pair["service"]["seen"])


def is_known(pair: Report) -> bool:
    """Whether anybody can tell if the pair serves."""
    return pair["health"] != "unknown" or bool(_serving_nodes(pair))


def would_survive(pair: Report) -> bool:
    """Whether the service would run after the loss of either host."""
    forecasts = pair["survival"].values()
    takes_over = bool(forecasts) and all(
        each["takes_over"] and not each["why"] for each in forecasts
    )
    return takes_over and pair["health"] in ("good", "poor") and not pair["depends"]


def awaits_paused_server(pair: Report, of_site: Iterable[Report]) -> bool:
    """Whether the pair's only fault is that the site's server is down in a pause."""
    codes = {each["code"] for each in pair["findings"]}
    is_stopped = any(each.get("paused") and not is_serving(each) for each in of_site)
    return is_stopped and bool(codes) and codes <= _FOR_LACK_OF_SERVER


def is_online(pair: Report, node: str) -> bool:
    """Whether a node is a working member of its cluster. It may be one while its minion is silent."""
    return pair["nodes"][node] in ("online", "in maintenance") or any(
        each["code"] in ("minion-silent", "minion-id-shared")
        and _node_of(pair, each["host"]) == node
        for each in pair["findings"]
    )


def _node_of(pair: Report, host: str | None) -> str | None:
    """The report names the node only of a host that answers. A silent host has the node that is left."""
    if host in pair["hosts"]:
        return str(pair["hosts"][host]["node"])
    silent = [node for node, state in pair["nodes"].items() if state == "silent"]
    return str(silent[0]) if host in pair["silent"] and len(silent) == 1 else None
