"""A pause: maintenance mode that a person has entered, and that only a person ends."""

from __future__ import annotations

from typing import Any

import _cmha

_cmha.refresh()

from _cmha.host.actions import cmha_pause, first_start


def begin(mark: str) -> bool:
    """
    Enter maintenance mode and mark it as a pause, in one transaction. Waits until Pacemaker has cancelled its
    monitors. A mark that the orchestration has left goes: it would let the next one end the pause.

    mark
        See ``pause_mark.encode``. On a pair with the start guard, the node where Pacemaker has the service
        becomes its holder, see ``holder.put``. A pause that is in force only gets this mark's stop.

    Returns ``True``. Raises ``CommandExecutionError``.

    CLI Example: none; ``salt-run cmha.pause`` is what a person types.
    """
    return cmha_pause.begin(mark)


def is_saved() -> bool:
    """
    Whether Pacemaker has saved its configuration, and so a pause, on this host's disk. It is asked to try
    again if it hasn't.

    CLI Example: ``salt cms1 cmha_pause.is_saved``
    """
    return cmha_pause.is_saved()


def end(stop: str | None = None) -> bool:
    """
    Leave maintenance mode, whoever has entered it, and remove cmha's marks and a stop by hand.

    stop
        As ``read_notes`` has returned it. If another pause has stopped the service since, this one fails.

    Returns whether there was a mark of a pause. Raises ``CommandExecutionError``.

    CLI Example: none; ``salt-run cmha.resume`` is what a person types.
    """
    return cmha_pause.end(stop)


def stop(resource: str, service: str, role: str) -> bool:
    """
    Stop a pair's service on this host, past Pacemaker. A plain stop of Cloudera's agent would leave its roles
    running, so cmha's resource agent does it wherever that is installed.

    resource, service, role
        The pair's.

    Returns ``True``. Raises ``CommandExecutionError`` unless the service is stopped afterwards.

    CLI Example: none; ``salt-run cmha.pause stop=True`` is what a person types.
    """
    return cmha_pause.stop(resource, service, role)


def read_notes() -> dict[str, Any]:
    """
    What the mark of the pause tells a resume.

    Returns a mapping: ``holder``, a node or ``None``; ``versions``, by node Cloudera's version at the pause;
    ``has_changed``, see ``note_change``; ``stop`` and ``differed``, see ``pause_mark``. Without a mark, all
    of them are empty.

    CLI Example: ``salt cms1 cmha_pause.read_notes``
    """
    return dict(cmha_pause.read_notes())


def note_change(node: str | None = None) -> bool:
    """
    Note in the mark of the pause that Cloudera's version has changed. After a rollback, the versions alone
    wouldn't show that.

    node
        It becomes the holder. The default keeps the holder as it is.

    Returns whether there is such a mark. Raises ``CommandExecutionError``.

    CLI Example: none; ``salt-run cmha.resume`` is what a person types.
    """
    return cmha_pause.note_change(node)


def note_off(node: str) -> bool:
    """
    Note in the mark of the pause that the other node has no power. This node becomes the holder.

    node
        The other node's name.

    Returns whether there is such a mark. Raises ``CommandExecutionError``.

    CLI Example: none; ``salt-run cmha.recover is_off=HOST`` is what a person types.
    """
    return cmha_pause.note_off(node)


def start(resource: str, service: str, role: str, stop: str) -> bool:
    """
    Make this node the holder, and start the service here, past Pacemaker, after the resources that it needs.
    Doesn't wait until it answers.

    resource, service, role
        The pair's.
    stop
        See ``end``.

    Returns whether it had to be started. Raises ``CommandExecutionError``.

    CLI Example: none; ``salt-run cmha.resume`` is what a person types.
    """
    return first_start.start(resource, service, role, stop)


def stop_dependencies(resource: str) -> bool:
    """
    Stop, past Pacemaker, the resources on this host that the service needs on the other one.

    resource
        The pair's.

    Returns ``True``. Raises ``CommandExecutionError``.

    CLI Example: none; ``salt-run cmha.resume`` is what a person types.
    """
    return first_start.stop_dependencies(resource)


def look_at_server(resource: str, service: str, port: int | None) -> dict[str, Any]:
    """
    How far the server on this host has come with its start.

    resource, service, port
        The pair's.

    Returns a mapping: ``is_running``; ``answers``, whether it passes its HTTP check; ``pid``, of its main
    process, or ``None``; ``owner``, see ``scm_active.owner``.

    CLI Example: ``salt cms1 cmha_pause.look_at_server cloudera-scm-server cloudera-scm-server 7180``
    """
    return first_start.look(resource, service, port)


def probe(resource: str) -> bool:
    """
    Have Pacemaker forget what it knows of a resource, and ask its agent on each node. It does that in
    maintenance mode too.

    resource
        Id of a resource.

    Returns ``True``. Raises ``CommandExecutionError``.

    CLI Example: ``salt cms1 cmha_pause.probe cloudera-scm-server``
    """
    return cmha_pause.probe(resource)
