"""Whether a command was typed on the right host, and at the right time."""

from __future__ import annotations

import glob
import os

from _cmha.cloudera import needs_server
from _cmha.cloudera.host_files import HostFiles
from _cmha.host.one_server import progress, server_database, services
from _cmha.host.one_server.site import Site
from _cmha.host.one_server.terminal import Refusal

_CIB = "/var/lib/pacemaker/cib/cib.xml"
FOR_OLD_SERVER = "this command is for the host that has run Cloudera Manager Server until now"


def need_old_server() -> None:
    """As far as this host's own files tell. Before a first step, ``need_proof_of_old_server`` follows."""
    if progress.is_new_host() or not server_database.is_named():
        raise Refusal(f"{FOR_OLD_SERVER}. Run it there")


def why_not_old_server(site: Site | None) -> str | None:
    """The second server may have the site's ``db.properties`` too, so only a server or its data are proof."""
    if site and site.role != "server":
        return "pillar has this host in the pair of the Management Service"
    if progress.is_new_host() or not server_database.is_named():
        return f"{needs_server.PROPERTIES} doesn't name the site's database"
    if peer := services.find_serving_peer(site):
        return f"the server runs on {peer}"
    if not services.is_server_running() and not glob.glob(f"{needs_server.DIRECTORY}/*"):
        return f"the server doesn't run here, and {needs_server.DIRECTORY} has no data"
    return None


def need_proof_of_old_server(site: Site) -> None:
    """Step 4 of an earlier release asked for none."""
    if progress.FOUND.exists() or progress.get_stage() == "shared":
        return
    if why := why_not_old_server(site):
        advice = "Run it there" if progress.get_stage() == "none" else "Run cancel on this host"
        if services.is_server_running():
            advice = (
                "A second server runs on this host: stop and disable it on the new one of the two"
            )
        raise Refusal(f"{FOR_OLD_SERVER}, but {why}. {advice}")


def need_no_second_service(site: Site | None, unit: str) -> None:
    if peer := services.find_serving_peer(site):
        raise Refusal(
            f"{unit} runs on {peer}, so it must not start on this host too. Stop and disable it there, "
            "and run this command again"
        )


def need_no_way_back() -> None:
    if progress.get_stage() in ("fetching", "fetched"):
        raise Refusal(
            "a rollback (the way back) has begun. Run cmha-one-server fetch again to finish it"
        )


def need_step_4() -> None:
    need_old_server()
    need_no_way_back()
    if progress.get_stage() == "none":
        raise Refusal("Cloudera Manager is not stopped yet. Do step 4 first")


def need_step_6() -> None:
    need_old_server()
    need_no_way_back()
    if progress.get_stage() != "shared":
        raise Refusal("the server's directories are not shared yet. Do step 6 first")


def is_in_cluster() -> bool:
    return "cloudera-scm-" in HostFiles().text(_CIB)


def need_no_cluster() -> None:
    if is_in_cluster():
        raise Refusal(
            "this host is in a Pacemaker cluster. To roll back, remove the pair with salt-run cmha.clean "
            'first. If a host of the pair is dead, or was dead then, see "If a host is dead" in '
            "docs/one-server.md"
        )


def need_no_roles() -> None:
    if services.are_roles_running():
        raise Refusal(
            "roles of the Cloudera Management Service run on this host. Stop that service in the console "
            "first"
        )


def need_package(role: str) -> None:
    if not os.path.isdir(f"/etc/cloudera-scm-{role}"):
        raise Refusal(f"cloudera-scm-{role} is not installed. Install it first")
