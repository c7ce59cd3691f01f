"""
What Pacemaker's scheduler makes of a configuration: what the cluster would do about it, and start.
"""

from __future__ import annotations

import contextlib
import logging
import tempfile

from salt.exceptions import CommandExecutionError

from _cmha.checks import cold_start as cib_fresh
from _cmha.checks import obstacles as cib_obstacles
from _cmha.host.dunders import __grains__
from _cmha.host.system import cmha_bounded
from _cmha.pacemaker import cli as crm_commands
from _cmha.pacemaker import crm_simulate

log = logging.getLogger(__name__)

# crm_simulate(8): what it has come to; and where actions wait for each other
_SUMMARY = "Transition Summary:"
_LOOP = "Transition failed: terminated"


def effects(xml):
    """
    What the cluster would do about a configuration. Whatever the scheduler can't tell is no reason to fail.

    xml
        The CIB as text.

    Returns a list, see the ``crm_simulate`` utility's ``effects``.

    Source: ``crm_simulate(8)``.
    """
    return predict(xml) or []


def predict(xml: str) -> list[dict[str, str]] | None:
    """As ``effects``, but ``None`` where the scheduler doesn't say."""
    said = _simulate(xml)["stdout"]
    return crm_simulate.effects(said) if _SUMMARY in said else None


def disrupted(before, after, resources):
    """
    What a change of the configuration ends of resources that run, when no node is in maintenance or standby
    any more: while one is, a change shows no effect.

    before, after
        CIBs as text.
    resources
        Their ids.

    Returns a list of lines. Raises ``CommandExecutionError`` where the scheduler doesn't say.

    Source: ``crm_simulate(8)``.
    """
    already, then = (_ended(cib_fresh.in_use(xml), resources) for xml in (before, after))
    return [line for line in then if line not in already]


def _ended(xml, resources):
    answer = _simulate(xml)
    if _SUMMARY not in answer["stdout"]:
        said = crm_commands.said(answer)[:300]
        raise CommandExecutionError(f"{__grains__['id']}: crm_simulate gave no result: {said}")
    effects_ = crm_simulate.effects(answer["stdout"])
    return [
        crm_simulate.described(each)
        for each in crm_simulate.disruptive(effects_)
        if each["what"] in resources
    ]


def waits_for_itself(xml):
    """
    Whether resources wait for each other by the orders of a configuration.

    xml
        The CIB as text.

    Source: ``crm_simulate(8)``.
    """
    answer = _simulate(cib_fresh.only_ordered(xml))
    return _LOOP in answer["stdout"] + answer["stderr"]


def starts(xml, primitives):
    """
    Whether the cluster would start resources.

    xml
        The CIB as text.
    primitives
        List of ids.

    Returns ``None`` where the scheduler doesn't say.

    Source: ``crm_simulate(8)``.
    """
    answer = _simulate(xml)
    if answer["retcode"] != 0:
        log.warning(
            "can't predict the effect of the change on %s: %s",
            primitives,
            crm_commands.said(answer),
        )
        return None
    started = {
        effect["what"].partition(":")[0]
        for effect in crm_simulate.effects(answer["stdout"])
        if effect["action"] == "Start" and "blocked" not in effect["where"] + effect["why"]
    }
    return started.issuperset(primitives)


def what_keeps(xml, primitives, node, gone):
    """
    What keeps resources from a node, when another one is gone.

    xml
        The CIB as text.
    primitives
        List of ids.
    node
        Name of the node.
    gone
        Name of the other one, or ``None``.

    Returns a list of lines, empty where nothing is found.

    Source: ``crm_simulate(8)``.
    """
    search = cib_obstacles.search(cib_obstacles.obstacles(xml, node, gone or ""))
    while search.part is not None:
        search.tell(starts(cib_obstacles.without(xml, search.part), primitives))
    return [obstacle.what for obstacle in search.found or ()]


@contextlib.contextmanager
def workspace():
    """
    For modules: a directory for what the scheduler reads and writes. Raises ``CommandExecutionError`` where
    there is no room for it.
    """
    try:
        with tempfile.TemporaryDirectory(prefix="cmha-") as directory:
            yield directory
    except OSError as error:
        raise CommandExecutionError(
            f"{__grains__['id']}: can't write temporary files for crm_simulate: {error}"
        ) from None


def _simulate(xml):
    with workspace() as directory:
        # there it keeps a copy while it works, and not beside the cluster's own
        return cmha_bounded.run(
            ["crm_simulate", "--simulate", "--xml-pipe"],
            stdin=xml,
            env={"CIB_shadow_dir": directory},
            rstrip=False,
        )
