"""
What is done to a resource of Pacemaker's: move it, forget its failures, ask its monitor, wait.

Named after the tool that does it, ``crm_resource(8)``.
"""

import contextlib
import time

from salt.exceptions import CommandExecutionError

import _cmha

_cmha.refresh()

from _cmha.pacemaker import cli as crm_commands
from _cmha.pacemaker import crm_mon

# Seconds for which a cluster rests that won't do anything more
_PATIENCE = 10

# Seconds that crm_resource has beside those that it was told itself
_USUAL = 30

# Exit codes of a monitor, from the OCF resource agent API 1.1
_NOT_RUNNING = 7
_RUNNING_CODES = {0: True, _NOT_RUNNING: False, 8: True}
_UNIMPLEMENTED_CODE = 3
# After it Pacemaker starts the resource on no node
_NOT_CONFIGURED_CODE = 6


def __virtual__():
    return True


def move(resource, node, timeout=600, keep=False, watch=None, until=None):  # noqa: PLR0917
    """
    Move a resource to a node, and wait until it has started there and nowhere else.

    ``crm_resource --move`` makes a location constraint, which would pin the resource for good. It
    is cleared afterwards, whether or not the move went well. A move that failed is taken back: the resource
    is moved where it ran. What has failed of other resources on the node is cleaned up; the resource's own
    failure too, when that is what keeps it from there.

    resource
        Id of a resource.
    node
        Name of the node to move to.
    timeout
        Seconds to wait, 600 by default: Cloudera Manager takes minutes.
    keep
        Leave the constraint behind.
    watch
        For modules: called without arguments ten times a second while the resource moves.
    until
        For modules: called without arguments when the resource has started. The constraint holds it there
        until that returns; where it raises ``CommandExecutionError``, the move has failed.

    Returns the list of the nodes where the resource is started, that is ``[node]``. Raises
    ``CommandExecutionError`` when its stop or its start there fails, or the resource didn't arrive in time;
    it says where the resource is then.

    Source: ``crm_resource(8)``.

    CLI Example:

    .. code-block:: bash

        salt 'cms1*' crm_resource.move cloudera-scm-server cms2
    """
    __salt__["crm_refusals.without_cluster"]()
    __salt__["crm_refusals.without_dc"]()
    before = __salt__["crm.started"](resource)
    if before == [node]:
        return [node]
    watch = watch or (lambda: None)
    failed_before = __salt__["crm.status"]()["failures"]
    try:
        with _cleared_afterwards(resource, [] if keep else [node]):
            watch()
            begin_move(resource, node)
            _wait_for_start(resource, node, timeout, watch, failed_before)
            _wait_for_more(until)
    except _MoveFailed as error:
        if keep:
            raise

        def brought(seen):
            return [each for each in _failed_since(failed_before, seen) if each["node"] == node]

        outcome = _taken_back(resource, before, timeout, watch, brought)
        raise CommandExecutionError(f"{error}; {outcome}") from None
    return __salt__["crm.started"](resource)


def begin_move(resource, node):
    """
    Let a move begin, and wait for nothing. It leaves a location constraint, which ``clear`` removes.

    resource
        Id of a resource.
    node
        Name of the node to move to.

    Returns ``True``. Raises ``CommandExecutionError``.

    Source: ``crm_resource(8)``.

    CLI Example:

    .. code-block:: bash

        salt 'cms1*' crm_resource.begin_move cloudera-scm-server cms2
    """
    # the constraint takes the place of one that an earlier call has made
    _crm_resource(f"moving {resource} to {node}", "--move", "--resource", resource, "--node", node)
    return True


def clear(resource, node=None):
    """
    Remove the location constraints that moves of a resource have left behind.

    resource
        Id of a resource.
    node
        Only those about this node; all of them by default.

    Returns ``True``. Raises ``CommandExecutionError``.

    Source: ``crm_resource(8)``.

    CLI Example:

    .. code-block:: bash

        salt 'cms1*' crm_resource.clear cloudera-scm-server
    """
    only = ["--node", node] if node else []
    _crm_resource(
        f"clearing the constraints of {resource}", "--clear", "--resource", resource, *only
    )
    return True


def cleanup(resource=None, node=None):
    """
    Forget the failures of resources, so that the cluster tries again where it had given up.

    resource
        Id of a resource; all of them by default.
    node
        Only the failures on this node; on all of them by default.

    Returns ``True``. Raises ``CommandExecutionError``.

    Source: ``crm_resource(8)``.

    CLI Example:

    .. code-block:: bash

        salt 'cms1*' crm_resource.cleanup node=cms2
    """
    __salt__["crm_refusals.without_cluster"]()
    only = (["--resource", resource] if resource else []) + (["--node", node] if node else [])
    _crm_resource("cleaning failures up", "--cleanup", *only)
    return True


def wait(timeout=600):
    """
    Wait until the cluster has nothing left to do.

    timeout
        Seconds to wait.

    Returns ``True``. Raises ``CommandExecutionError`` when the cluster is still busy.

    Source: ``crm_resource(8)``.

    CLI Example:

    .. code-block:: bash

        salt 'cms1*' crm_resource.wait timeout=120
    """
    __salt__["crm_refusals.without_cluster"]()
    end = time.monotonic() + int(timeout)
    doing = f"waiting {timeout} s until the cluster has nothing left to do"
    # it has its own limit, and says what it waited for
    answer = __salt__["cmha_bounded.run"](
        ["crm_resource", "--wait", f"--timeout={int(timeout)}s"], seconds=int(timeout) + _USUAL
    )
    if crm_commands.is_unknown(answer):
        # before Pacemaker 1.1.13
        while not __salt__["crm.settled"]():
            if time.monotonic() > end:
                raise CommandExecutionError(f"{__grains__['id']}: {doing} failed: it is still busy")
            time.sleep(0.5)
    elif answer["retcode"] != 0:
        _raise_failed(doing, answer)
    return True


def comes_up(resource, node, timeout=600):
    """
    Wait until a resource has started on a node, and nowhere else. What the cluster does beside that keeps
    nobody waiting: it may try for minutes to reach a fence device that died with its host.

    resource
        Id of a primitive.
    node
        The node's name.
    timeout
        Seconds to wait.

    Returns whether it has. It hasn't either when the cluster has nothing left to do.

    CLI Example:

    .. code-block:: bash

        salt 'cms2*' crm_resource.comes_up cloudera-scm-server cms2
    """
    __salt__["crm_refusals.without_cluster"]()
    return _comes_to_be(lambda seen: _has_come_up(resource, node, seen), int(timeout))


def check(resource):
    """
    Run a resource's own monitor on this host, now, whatever the cluster believes.

    resource
        Id of a primitive.

    Returns ``{'running': bool or None, 'rc': int, 'text': str}``. ``rc`` is the agent's in OCF's
    terms, into which what an LSB script says is translated: 0 running, 8 running promoted,
    7 not running; with any other ``running`` is ``None``, for nobody can tell.

    Source: ``crm_resource(8)``. From Pacemaker 2.1 on it runs no unit of systemd; systemd is asked then.

    CLI Example:

    .. code-block:: bash

        salt 'cms1*' crm_resource.check cloudera-scm-server
    """
    __salt__["crm_refusals.without_pacemaker"]()
    answer = __salt__["cmha_bounded.run"](["crm_resource", "--resource", resource, "--force-check"])
    code, said = answer["retcode"], crm_commands.said(answer)
    if code == _UNIMPLEMENTED_CODE:
        code, said = _checked_otherwise(resource, code, said)
    return {"running": _RUNNING_CODES.get(code), "rc": code, "text": said}


def _checked_otherwise(resource, code, said):
    agent = __salt__["crm.agent"](resource) or ""
    if agent.startswith("lsb:"):
        # it is what the script's status says when it isn't running, and Pacemaker 2.0 passes it on as it is
        return _NOT_RUNNING, said
    if agent.startswith(("systemd:", "service:")):
        seen = __salt__["cmha_resource_agent.monitor"](agent)
        return (0 if seen == "running" else _NOT_RUNNING), f"systemd says {seen}"
    return code, said


def _crm_resource(doing, *options):
    __salt__["crm_refusals.without_pacemaker"]()
    answer = __salt__["cmha_bounded.run"](["crm_resource", *options])
    if answer["retcode"] != 0:
        _raise_failed(doing, answer)


def _raise_failed(doing, answer):
    said = crm_commands.said(answer)
    raise CommandExecutionError(f"{__grains__['id']}: {doing} failed: {said}")


# --- how a move goes -----------------------------------------------------------------------------


class _MoveFailed(CommandExecutionError):
    """A move that was begun, and didn't end as it should."""


@contextlib.contextmanager
def _cleared_afterwards(resource, nodes):
    """Whatever happens, a move's constraints go; and why it failed is never lost for one that stays."""
    try:
        yield
    except CommandExecutionError as error:
        try:
            _clear_each(resource, nodes)
        except CommandExecutionError as another:
            raise type(error)(
                f"{error}; and the move's constraint is left: {another}; "
                f"crm_resource --clear --resource {resource}"
            ) from None
        raise
    except BaseException:
        _clear_each(resource, nodes)
        raise
    _clear_each(resource, nodes)


def _clear_each(resource, nodes):
    for node in nodes:
        clear(resource, node)


def _wait_for_start(resource, node, timeout, watch, failed_before):
    end, rests = time.monotonic() + timeout, 0
    while not _has_come_up(resource, node, seen := __salt__["crm.status"]()):
        failures = _failed_since(failed_before, seen)
        for each in failures:
            if each["resource"] == resource:
                _raise_what_no_waiting_ends(resource, node, each, seen["resources"][resource])
        rests = rests + 1 if __salt__["crm.settled"]() else 0
        if rests > _PATIENCE:
            others = [f"{each['resource']} ({_failure_line(each)})" for each in failures]
            why = f", since this failed: {', '.join(others)}" if others else ""
            raise _MoveFailed(
                f"{__grains__['id']}: {resource} didn't start on {node}{why}; the cluster has nothing "
                f"left to do, and {_is_where(resource, seen)}"
            )
        if time.monotonic() > end:
            raise _MoveFailed(
                f"{__grains__['id']}: {resource} didn't start on {node} within {timeout} s; "
                f"{_is_where(resource, seen)}"
            )
        _pause(watch)


def _wait_for_more(until):
    try:
        if until:
            until()
    except CommandExecutionError as error:
        raise _MoveFailed(str(error)) from None


def _has_come_up(resource, node, seen):
    # until it has been stopped, what failed to start is listed as started
    started = __salt__["crm.started"](resource, seen)
    return started == [node] and not seen["resources"][resource]["failed"]


def _is_where(resource, seen):
    started = __salt__["crm.started"](resource, seen)
    return f"it is started on: {', '.join(started) or 'nowhere'}"


def _failure_line(failure):
    logs = crm_mon.logs(failure["resource"])
    return f"{failure['task']} on {failure['node']}: {failure['reason']}, see {logs}"


def _failed_since(before, seen):
    return [each for each in seen["failures"] if each not in before]


def _raise_what_no_waiting_ends(resource, node, failure, found):
    if failure["task"] == "stop" and not found["blocked"]:
        return  # the node is fenced
    if (failure["task"], failure["node"]) == ("stop", node):
        raise _MoveFailed(  # whatever started there, has to be ended there, and not where it was
            f"{__grains__['id']}: {resource} neither starts on {node} nor stops there: {failure['reason']}; "
            f"{crm_mon.how_to_mend(failure)}"
        )
    if failure["task"] == "stop":
        raise CommandExecutionError(
            f"{__grains__['id']}: {resource} doesn't stop on {failure['node']}: {failure['reason']}; "
            f"Pacemaker leaves it as it is. End it there, with all processes that it has started, "
            f"see {crm_mon.logs(resource)}, then crm_resource --cleanup --resource {resource}"
        )
    if (failure["task"], failure["node"]) == ("start", node):
        raise _MoveFailed(
            f"{__grains__['id']}: {resource} doesn't start on {node}: {failure['reason']}; "
            f"{crm_mon.how_to_mend(failure)}"
        )


def _pause(watch):
    for _ in range(10):
        watch()
        time.sleep(0.1)


def _taken_back(resource, before, timeout, watch, brought):
    """
    Where a resource is after a move that failed, when it could be brought back. It is moved there, since
    nothing else need keep it from a node where its start may fail again and again. ``brought`` finds the
    failures that the move has led to, also of what has to be where the resource is: each may hold all of it
    for good.
    """
    there = " and ".join(before) or "no host"
    refused, held = "", []
    try:
        with _cleared_afterwards(resource, held):
            # Pacemaker refuses to move it to where it is, or is about to be
            if (
                len(before) == 1
                and __salt__["crm.status"]()["resources"][resource]["nodes"] != before
            ):
                try:
                    begin_move(resource, before[0])
                    held.append(before[0])
                except CommandExecutionError as error:  # it may be on its way since
                    refused = f" ({error})"
            came = _is_back(resource, before, timeout, watch, brought)
    except CommandExecutionError as error:
        return f"it didn't come back to {there}: {error}"
    if came:
        return f"it runs on {there} again"
    return f"it didn't come back to {there}{refused}; salt-run cmha.status says what is in the way"


def _is_back(resource, before, timeout, watch, brought):
    """Whether it comes to be. Its own failure stays where that does no harm: it keeps the next move away."""
    cleaned = []

    def is_there(seen):
        is_back = __salt__["crm.started"](resource, seen) == before
        for each in brought(seen):
            is_blocked = seen["resources"].get(each["resource"], {}).get("blocked")
            is_due = each["resource"] != resource or each["rc"] == _NOT_CONFIGURED_CODE
            if (is_blocked and not is_back) or (is_due and each not in cleaned):
                cleanup(each["resource"], each["node"])
                cleaned.append(each)
        return is_back

    return _comes_to_be(is_there, timeout, watch)


def _comes_to_be(is_so, timeout, watch=lambda: None):
    """Whether something is seen in time, and before the cluster has nothing left to do."""
    end, rests = time.monotonic() + timeout, 0
    while not is_so(__salt__["crm.status"]()):
        rests = rests + 1 if __salt__["crm.settled"]() else 0
        if rests > _PATIENCE or time.monotonic() > end:
            return False
        _pause(watch)
    return True
