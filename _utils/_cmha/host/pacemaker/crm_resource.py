"""
What is done to a resource of Pacemaker's: move it, forget its failures, ask its monitor, wait.

Named after the tool that does it, ``crm_resource(8)``.
"""

import contextlib
import time

from salt.exceptions import CommandExecutionError

from _cmha.host.dunders import __grains__
from _cmha.host.pacemaker import cmha_resource_agent, crm
from _cmha.host.system import cmha_bounded
from _cmha.pacemaker import cli as crm_commands
from _cmha.pacemaker import crm_mon
from _cmha.util.host_fault import HostFaultError

# Seconds for which a cluster rests that won't do anything more
_PATIENCE = 10

# Seconds that crm_resource has beside those that it was told itself
_USUAL = 30

# How ``crm_resource --wait`` ends while an action is pending: from Pacemaker 2.0 on, and before
_WAIT_TIMEOUT_CODES = (124, 62)

# Exit codes of a monitor, from the OCF resource agent API 1.1
_NOT_RUNNING = 7
_RUNNING_CODES = {0: True, _NOT_RUNNING: False, 8: True}
_UNIMPLEMENTED_CODE = 3
# After it Pacemaker starts the resource on no node
_NOT_CONFIGURED_CODE = 6


def move(resource, node, timeout=600, keep=False, watch=None, until=None):  # noqa: PLR0917
    """Move a resource to a node, and wait until it has started there and nowhere else.

    Source: ``crm_resource(8)``.
    """
    crm.without_cluster()
    crm.without_dc()
    before = crm.started(resource)
    if before == [node]:
        return [node]
    watch = watch or (lambda: None)
    failed_before = crm.status()["failures"]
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
        told = error.findings[0].followed_by(f"; {outcome}")
        if isinstance(error, StartFailed):
            raise StartFailed(told.text, error.reason, error.time, told.advice) from None
        raise HostFaultError(told.text, told.advice) from None
    return crm.started(resource)


def begin_move(resource, node):
    """Let a move begin, and wait for nothing.

    Source: ``crm_resource(8)``.
    """
    # the constraint takes the place of one that an earlier call has made
    _crm_resource(f"moving {resource} to {node}", "--move", "--resource", resource, "--node", node)
    return True


def clear(resource, node=None):
    """Remove the location constraints that moves of a resource have left behind.

    Source: ``crm_resource(8)``.
    """
    only = ["--node", node] if node else []
    _crm_resource(
        f"clearing the constraints of {resource}", "--clear", "--resource", resource, *only
    )
    return True


def cleanup(resource=None, node=None):
    """Forget the failures of resources, so that the cluster tries again where it had given up.

    Source: ``crm_resource(8)``.
    """
    crm.without_cluster()
    only = (["--resource", resource] if resource else []) + (["--node", node] if node else [])
    _crm_resource("cleaning up failures", "--cleanup", *only)
    return True


def wait(timeout=600):
    """Wait until the cluster has nothing left to do.

    Source: ``crm_resource(8)``.
    """
    crm.without_cluster()
    end = time.monotonic() + int(timeout)
    doing = f"waiting {timeout} s for the cluster to become idle"
    answer = _wait_until(end)
    while answer["retcode"] in _WAIT_TIMEOUT_CODES and time.monotonic() < end:
        if _rests_with_unmanaged_failure():
            return True
        answer = _wait_until(end)
    if crm_commands.is_unknown(answer):
        # before Pacemaker 1.1.13
        while not crm.settled():
            if time.monotonic() > end:
                raise CommandExecutionError(
                    f"{__grains__['id']}: {doing} failed: the cluster is still busy"
                )
            time.sleep(0.5)
    elif answer["retcode"] != 0:
        _raise_failed(doing, answer)
    return True


def _wait_until(end):
    """One turn of ``crm_resource --wait``, which has its own limit, and says what it waited for."""
    seconds = max(1, min(_PATIENCE, round(end - time.monotonic())))  # 0 would mean an hour
    return cmha_bounded.run(
        ["crm_resource", "--wait", f"--timeout={seconds}s"], seconds=seconds + _USUAL
    )


def _rests_with_unmanaged_failure():
    """After a failed start of an unmanaged resource, as in maintenance mode, ``crm_resource --wait`` waits
    for another start, which the cluster never makes."""
    try:
        resources = crm.status()["resources"].values()
    except CommandExecutionError:
        return False
    return any(each["failed"] and not each["managed"] for each in resources) and crm.settled()


def comes_up(resource, node, timeout=600):
    """Wait until a resource has started on a node, and nowhere else."""
    crm.without_cluster()
    limit = _StartLimit(resource, [node], int(timeout))
    return _comes_to_be(lambda seen: _has_come_up(resource, node, seen), limit)


def check(resource):
    """Run a resource's own monitor on this host, now, whatever the cluster believes.

    Source: ``crm_resource(8)``. From Pacemaker 2.1 on it runs no unit of systemd; systemd is asked then.
    """
    crm.without_pacemaker()
    answer = cmha_bounded.run(["crm_resource", "--resource", resource, "--force-check"])
    code, said = answer["retcode"], crm_commands.said(answer)
    if code == _UNIMPLEMENTED_CODE:
        code, said = _checked_otherwise(resource, code, said)
    return {"running": _RUNNING_CODES.get(code), "rc": code, "text": said}


def _checked_otherwise(resource, code, said):
    agent = crm.agent(resource) or ""
    if agent.startswith("lsb:"):
        # it is what the script's status says when it isn't running, and Pacemaker 2.0 passes it on as it is
        return _NOT_RUNNING, said
    if agent.startswith(("systemd:", "service:")):
        seen = cmha_resource_agent.monitor(agent)
        return (0 if seen == "running" else _NOT_RUNNING), f"systemd says {seen}"
    return code, said


def _crm_resource(doing, *options):
    crm.without_pacemaker()
    answer = cmha_bounded.run(["crm_resource", *options])
    if answer["retcode"] != 0:
        _raise_failed(doing, answer)


def _raise_failed(doing, answer):
    said = crm_commands.said(answer)
    raise CommandExecutionError(f"{__grains__['id']}: {doing} failed: {said}")


# --- how a move goes -----------------------------------------------------------------------------


class _MoveFailed(HostFaultError):
    """A move that was begun, and didn't end as it should."""


class StartFailed(_MoveFailed):
    """The move's target has had its turn, and has failed. A stop that fails elsewhere says nothing of it."""

    def __init__(
        self, text: str, reason: str = "", failed_at: float = 0, advice: "str | None" = None
    ) -> None:
        super().__init__(text, advice)
        self.reason, self.time = reason or str(self), failed_at or time.time()


@contextlib.contextmanager
def _cleared_afterwards(resource, nodes):
    """Whatever happens, a move's constraints go; and why it failed is never lost for one that stays."""
    try:
        yield
    except CommandExecutionError as error:
        try:
            _clear_each(resource, nodes)
        except CommandExecutionError as another:
            kind = type(error) if isinstance(error, _MoveFailed) else HostFaultError
            raise kind(
                f"{error}; the move's location constraint couldn't be removed either: {another}",
                advice=f"run crm_resource --clear --resource {resource}",
            ) from None
        raise
    except BaseException:
        _clear_each(resource, nodes)
        raise
    _clear_each(resource, nodes)


def _clear_each(resource, nodes):
    for node in nodes:
        clear(resource, node)


class _StartLimit:
    """How long a start on some nodes is waited for. The stop before it has the same time for itself."""

    def __init__(self, resource: str, nodes: list[str], seconds: float) -> None:
        self._resource, self._nodes, self._seconds = resource, set(nodes), seconds
        self._since, self._has_stopped = time.monotonic(), False

    def is_over(self, seen: dict) -> bool:
        found = seen["resources"][self._resource]
        if not self._has_stopped and self._nodes.issuperset(found["nodes"]):
            self._since, self._has_stopped = time.monotonic(), True
        # Pacemaker ends a start by its own timeout. To give up before that would only throw the start away.
        is_starting = "Starting" in (found["pending"], found["role"])
        return time.monotonic() - self._since > (
            2 * self._seconds if is_starting else self._seconds
        )


def _wait_for_start(resource, node, timeout, watch, failed_before):
    limit, rests = _StartLimit(resource, [node], timeout), 0
    while not _has_come_up(resource, node, seen := crm.status()):
        failures = _failed_since(failed_before, seen)
        for each in failures:
            if each["resource"] == resource:
                _raise_what_no_waiting_ends(resource, node, each, seen["resources"][resource])
        rests = rests + 1 if crm.settled() else 0
        if rests > _PATIENCE:
            others = [f"{each['resource']} ({_failure_line(each)})" for each in failures]
            why = f", because these resources failed: {', '.join(others)}" if others else ""
            line = (
                f"{__grains__['id']}: {resource} didn't start on {node}{why}; the cluster is idle, and "
                f"{_is_where(resource, seen)}"
            )
            for each in (each for each in failures if each["node"] == node):
                raise StartFailed(line, f"{each['resource']}: {crm_mon.failure(each)}")
            raise _MoveFailed(line)
        if limit.is_over(seen):
            line = (
                f"{__grains__['id']}: {resource} didn't start on {node} within {timeout} s; "
                f"{_is_where(resource, seen)}"
            )
            if seen["resources"][resource]["nodes"] == [node]:
                raise StartFailed(line, f"the start didn't finish within {timeout} s")
            raise _MoveFailed(line)
        _pause(watch)


def _wait_for_more(until):
    try:
        if until:
            until()
    except CommandExecutionError as error:
        raise StartFailed(str(error)) from None


def _has_come_up(resource, node, seen):
    # until it has been stopped, what failed to start is listed as started
    started = crm.started(resource, seen)
    return started == [node] and not seen["resources"][resource]["failed"]


def _is_where(resource, seen):
    started = crm.started(resource, seen)
    return f"the resource is started on {', '.join(started) or 'no node'}"


def _failure_line(failure):
    logs = crm_mon.logs(failure["resource"])
    return f"{failure['task']} on {failure['node']}: {failure['reason']}, see {logs}"


def _failed_since(before, seen):
    return [each for each in seen["failures"] if each not in before]


def _raise_what_no_waiting_ends(resource, node, failure, found):
    if failure["task"] == "stop" and not found["blocked"]:
        return  # the node is fenced
    if (failure["task"], failure["node"]) == ("stop", node):
        raise StartFailed(  # whatever started there, has to be ended there, and not where it was
            f"{__grains__['id']}: {resource} failed to start on {node}, and then failed to stop there: "
            f"{failure['reason']}",
            f"it failed to start, and then failed to stop ({failure['reason']})",
            advice=crm_mon.how_to_mend(failure),
        )
    if failure["task"] == "stop":
        raise CommandExecutionError(
            f"{__grains__['id']}: {resource} failed to stop on {failure['node']}: {failure['reason']}; "
            f"the resource is now blocked. Kill its processes on that node, see {crm_mon.logs(resource)} "
            f"for the cause, then run crm_resource --cleanup --resource {resource}"
        )
    if (failure["task"], failure["node"]) == ("start", node):
        raise StartFailed(
            f"{__grains__['id']}: {resource} failed to start on {node}: {failure['reason']}",
            f"its start failed ({failure['reason']})",
            advice=crm_mon.how_to_mend(failure),
        )


def _pause(watch):
    end = time.monotonic() + 1
    for _ in range(10):
        watch()
        time.sleep(0.1)
        if time.monotonic() > end:  # a slow page mustn't keep the next look at the cluster waiting
            return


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
            if len(before) == 1 and crm.status()["resources"][resource]["nodes"] != before:
                try:
                    begin_move(resource, before[0])
                    held.append(before[0])
                except CommandExecutionError as error:  # it may be on its way since
                    refused = f" ({error})"
            came = _is_back(resource, before, timeout, watch, brought)
    except CommandExecutionError as error:
        return f"the resource didn't move back to {there}: {error}"
    if came:
        return f"it runs on {there} again"
    return f"the resource didn't move back to {there}{refused}; salt-run cmha.status shows why"


def _is_back(resource, before, timeout, watch, brought):
    """Whether it comes to be. Its own failure stays where that does no harm: it keeps the next move away."""
    cleaned = []

    def is_there(seen):
        is_back = crm.started(resource, seen) == before
        for each in brought(seen):
            is_blocked = seen["resources"].get(each["resource"], {}).get("blocked")
            is_due = each["resource"] != resource or each["rc"] == _NOT_CONFIGURED_CODE
            if (is_blocked and not is_back) or (is_due and each not in cleaned):
                cleanup(each["resource"], each["node"])
                cleaned.append(each)
        return is_back

    return _comes_to_be(is_there, _StartLimit(resource, before, timeout), watch)


def _comes_to_be(is_so, limit, watch=lambda: None):
    """Whether something is seen in time, and before the cluster has nothing left to do."""
    rests = 0
    while not is_so(seen := crm.status()):
        rests = rests + 1 if crm.settled() else 0
        if rests > _PATIENCE or limit.is_over(seen):
            return False
        _pause(watch)
    return True
