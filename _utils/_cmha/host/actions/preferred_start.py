"""The end of a pause in which the service was stopped. A stopped service has no stickiness, so Pacemaker
would start it on either node."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator
from xml.etree import ElementTree

from salt.exceptions import CommandExecutionError

from _cmha.cib import configuration
from _cmha.host.actions import cmha_pause, service_holder
from _cmha.host.dunders import __grains__
from _cmha.host.pacemaker import crm, crm_resource
from _cmha.host.system import cmha_bounded
from _cmha.pacemaker import cli


def end_pause(resource: str, node: str, seconds: int, probes: bool = False) -> bool:
    """See ``cmha_pause.end_and_start``."""
    if probes:
        # in this order one probe is enough, and clients wait for each
        with service_holder.taken_back():
            cmha_pause.probe(resource)
    with _preferring(resource, node):
        had_mark = cmha_pause.end()
        # the master tells of a start that doesn't end
        with contextlib.suppress(CommandExecutionError):
            crm_resource.wait(seconds)
    return had_mark


@contextlib.contextmanager
def _preferring(resource: str, node: str) -> Iterator[None]:
    """The constraint has the id of a move's, so the resource agents hand a start that fails to the other
    node, and whatever clears a move's constraint clears one that a crash of this host has left."""
    name = f"cli-prefer-{resource}"
    if any(each["id"] == name for each in configuration.move_constraints(crm.query())):
        yield
        return
    attributes = {"id": name, "rsc": resource, "node": node, "score": _find_score(resource)}
    constraint = ElementTree.tostring(ElementTree.Element("rsc_location", attributes), "unicode")
    _cibadmin("--delete", f'<rsc_location id="{name}"/>')  # one that has expired
    _cibadmin("--create", constraint)
    try:
        yield
    finally:
        _cibadmin("--delete", constraint)


def _find_score(resource: str) -> str:
    """The service's stickiness. With more, a preference for the other node would move it afterwards."""
    question = ["--resource", resource, "--meta", "--get-parameter", "resource-stickiness"]
    said = str(cmha_bounded.run(["crm_resource", *question])["stdout"]).strip().lstrip("+")
    is_positive = said == "INFINITY" or (said.isdecimal() and int(said) > 0)
    return said if is_positive else "1"


def _cibadmin(operation: str, xml: str) -> None:
    """On the constraints."""
    answer = cmha_bounded.run(["cibadmin", operation, "--scope", "constraints", "--xml-text", xml])
    if answer["retcode"] != 0:
        raise CommandExecutionError(f"{__grains__['id']}: cibadmin failed: {cli.said(answer)}")
