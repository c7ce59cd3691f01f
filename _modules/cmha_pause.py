"""A pause: maintenance mode that a person has entered, and that only a person ends."""

from __future__ import annotations

from typing import Any

import _cmha

_cmha.refresh()

from _cmha.host.actions import cmha_pause, first_start, preferred_start, service_holder


def begin(mark: str) -> bool:
    """
    Enter maintenance mode and mark it as a pause, in one transaction. Waits until Pacemaker has cancelled its
    monitors. A mark that the orchestration has left goes: it would let the next one end the pause.

    mark
        See ``pause_mark.encode``. On a pair with the start guard, the node where Pacemaker has the service
        becomes its holder, see ``holder.put``.

    Returns ``True``. Raises ``CommandExecutionError``.

    CLI Example: none; ``salt-run cmha.pause`` is what a person types.
    """
    return cmha_pause.begin(mark)


def end() -> bool:
    """
    Leave maintenance mode, whoever has entered it, and remove cmha's marks.

    Returns whether there was a mark of a pause. Raises ``CommandExecutionError``.

    CLI Example: none; ``salt-run cmha.resume`` is what a person types.
    """
    return cmha_pause.end()


def end_and_start(resource: str, node: str, timeout: int, probes: bool = False) -> bool:
    """
    As ``end``, for a stopped service. Until Pacemaker has started it, a constraint prefers a node by the
    service's stickiness. The constraint is removed also if nobody waits for this job any more.

    resource
        The pair's.
    node
        Where the service was.
    timeout
        The most seconds for which the constraint stays.
    probes
        Begin with what ``probe`` does.

    Returns whether there was a mark of a pause. Raises ``CommandExecutionError``.

    CLI Example: none; ``salt-run cmha.resume`` is what a person types.
    """
    return preferred_start.end_pause(resource, node, timeout, probes)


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
    ``has_changed``, see ``note_change``. Without a mark, all of them are empty.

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


def start_server(resource: str, service: str) -> bool:
    """
    Start the server on this host, past Pacemaker, unless it runs. Doesn't wait until it answers.

    resource, service
        The pair's.

    Returns whether it had to be started. Raises ``CommandExecutionError``.

    CLI Example: none; ``salt-run cmha.resume`` is what a person types.
    """
    return first_start.start(resource, service)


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


def release() -> bool:
    """
    Tell the start guard of a host that is out of its cluster that the host holds the service no more. Its
    saved CIB keeps the mark of a pause or an orchestration that its peer ends.

    Returns whether the host is out of its cluster.

    CLI Example: ``salt cms1 cmha_pause.release``
    """
    return service_holder.release()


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
