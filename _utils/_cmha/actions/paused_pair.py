"""What both a pause and a resume ask of a pair in maintenance mode."""

from __future__ import annotations

from _cmha.actions.stepwise import Report, Stepwise
from _cmha.checks import package_change
from _cmha.reports import server_version


def find_change(action: Stepwise, report: Report, host: str) -> package_change.Change:
    """``host`` is in its cluster."""
    notes = action.master.need([host], "cmha_pause.read_notes")[host]
    # the start guard goes by Pacemaker where the mark names no holder
    nodes = [notes["holder"], *report["service"]["nodes"], *report["service"]["seen"]]
    node = next((each for each in nodes if each in action.host_of), action.name_of[host])
    last_served = server_version.load(*action.memory) if "cachedir" in action.master.opts else {}
    return package_change.find(
        action.pair, report, notes, node, package_change.name_version(last_served)
    )


def stop_service(action: Stepwise, hosts: list[str]) -> None:
    pair = action.pair
    action.master.need(hosts, "cmha_pause.stop", action.resource, pair["service"], pair["role"])
