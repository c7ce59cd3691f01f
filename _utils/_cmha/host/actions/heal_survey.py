"""
The healer's costly look at its host, by the code that answers status. It runs in a process of its own, which
may hang or fail: only that process loads Salt, and it needs neither a master nor a minion.
"""

from __future__ import annotations

import json
import os
import sys
from pathlib import Path
from typing import Any

from _cmha.checks.heal_check import Survey
from _cmha.cib import configuration
from _cmha.cloudera import faults_of_software, needs_layout, roles
from _cmha.cloudera.needs import with_replaced
from _cmha.host.answers import crm_forecast
from _cmha.host.cloudera import cmha_needs, cmha_served
from _cmha.host.pacemaker import cmha_resource_agent, crm
from _cmha.host.system import cmha_bounded
from _cmha.util import findings, private_file, salt_internals, tcp

_HANG_UP_SECONDS = 1


def main() -> None:
    """The arguments are the file for the survey, and as JSON the healer's settings and its question."""
    path, settings, question = Path(sys.argv[2]), json.loads(sys.argv[3]), json.loads(sys.argv[4])
    grains = {
        "id": settings["nodes"][0],
        "init": "systemd" if os.path.isdir("/run/systemd/system") else "sysvinit",
        # only the package manager counts
        "os_family": "Debian" if os.path.exists("/etc/debian_version") else "RedHat",
    }
    opts = {
        "cachedir": os.path.dirname(settings["roles_note"]),
        "pki_dir": settings["pki_dir"],
    }
    survey = salt_internals.call_as_module(lambda: take(settings, **question), grains, opts)
    private_file.put(str(path), json.dumps(survey).encode(), 0o600)
    os._exit(0)  # a thread may hang on a mount


def take(settings: dict[str, Any], java: str | None, asks_devices: bool) -> Survey:
    """``java`` is the home of the one that the service runs with on the peer. ``asks_devices``: those that
    would fence the peer."""
    resource, role, units = settings["resource"], settings["role"], settings["units"]
    skipped = [*settings["skipped"], *needs_layout.ONLY_WARN]
    site = needs_layout.Site(settings.get("directories", ()))
    with cmha_bounded.look():
        cib = crm.query()
        needs: Any = cmha_needs.gather(
            role, resource, cib, None, crm.status(), skipped=skipped, units=units, site=site
        )
        if needs and java and needs.get("javas") is not None:
            _seek_java(needs, java)
        needs = with_replaced(
            needs, cmha_served.seen(units[0], (needs or {}).get("cluster_mounts", ()))
        )
        primitive = configuration.primitive(cib, resource)
        agent = cmha_resource_agent.seen(primitive["agent"], primitive.get("params"), units[0])
        last_seen: Any = roles.read_note(settings["roles_note"])
        return {
            "needs": needs,
            "roles": {"running": [], "last_seen": last_seen, "time": 0},
            "fault": agent["fault"].line if agent["fault"] else _why_no_roles(needs),
            "unfenced": _why_not_fenced(settings["nodes"][1]) if asks_devices else [],
        }


def _why_not_fenced(peer: str) -> list[str]:
    """Without the quorum device's vote, the end of the peer would be the end of this host too."""
    if crm_forecast.ended_alone():
        return [f"this host would have no quorum without {peer}"]
    return findings.lines(crm_forecast.unfenced(peer))


def _why_no_roles(needs: Any) -> str | None:
    """Status asks the server's own hosts. From here, only the balancer shows that the server is down."""
    if not needs or not needs["agent"] or not needs["reach"]:
        return None
    name, _, port = needs["reach"]["to"].rpartition(":")
    if port.isdecimal() and tcp.hangs_up(name, int(port), _HANG_UP_SECONDS):
        return (
            f"Cloudera Manager Server at {name}:{port} closes connections, and no role can start without "
            "the server"
        )
    return None


def _seek_java(needs: Any, home: str) -> None:
    """As ``actions/second_look.py`` has a standby do."""
    if (
        not faults_of_software.has_java(needs, home)
        and (found := cmha_needs.java(home)) is not None
    ):
        needs.update(javas={**needs["javas"], **found}, sought_java=home)
