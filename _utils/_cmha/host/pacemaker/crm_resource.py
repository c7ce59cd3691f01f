"""
What is done to a resource of Pacemaker's: move it, forget its failures, ask its monitor, wait.

Named after the tool that does it, ``crm_resource(8)``.
"""

from __future__ import annotations

import contextlib
import math
import time

from salt.exceptions import CommandExecutionError

from _cmha.checks import status_fencing
from _cmha.cib import own_move
from _cmha.host.dunders import __grains__
from _cmha.host.pacemaker import cmha_resource_agent, crm, crm_scheduler
from _cmha.host.system import cmha_bounded
from _cmha.pacemaker import cli as crm_commands
from _cmha.pacemaker import crm_mon, fence_agents
from _cmha.util import polling
from _cmha.util.host_fault import HostFaultError

# Seconds for which a cluster rests that won't do anything more
_PATIENCE = 10

# Seconds for one ``crm_resource --wait``, where a fence device may be all that it waits for
_SHORT_TURN = 4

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
    except MoveFailed as error:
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
    """Let a move begin, and wait for nothing. Its constraint takes the place of an earlier move's.

    Source: ``cibadmin(8)``.
    """
    doing = f"moving {resource} to {node}"
    _cibadmin(doing, "--delete", own_move.to_pattern(resource, only_own=False))
    _cibadmin(doing, "--create", own_move.to_xml(resource, node))
    return True


def clear(resource, node=None, only_own=False):
    """Remove the location constraints that moves of a resource have left behind, or only cmha's.

    Source: ``crm_resource(8)``.
    """
    doing = f"clearing the constraints of {resource}"
    if only_own:
        _cibadmin(doing, "--delete", own_move.to_pattern(resource, only_own=True))
    else:
        _crm_resource(doing, "--clear", "--resource", resource, *(["--node", node] if node else []))
    return True


def cleanup(resource=None, node=None):
    """Forget the failures of resources, so that the cluster tries again where it had given up.

    Source: ``crm_resource(8)``.
    """
    crm.without_cluster()
    only = (["--resource", resource] if resource else []) + (["--node", node] if node else [])
    _crm_resource("cleaning up failures", "--cleanup", *only)
    return True


def wait(timeout=600, with_devices=True):
    """Wait until the cluster has nothing left to do; unless ``with_devices``, but for its fence devices.

    Source: ``crm_resource(8)``.
    """
    crm.without_cluster()
    end = time.monotonic() + int(timeout)
    doing = f"waiting {timeout} s for the cluster to become idle"
    turn = _PATIENCE if with_devices else _SHORT_TURN

    def is_over(answer):
        if answer["retcode"] not in _WAIT_TIMEOUT_CODES:
            return True
        return _rests_with_unmanaged_failure() or not (with_devices or _has_work_beside_devices())

    waited = polling.until(
        lambda: _wait_for_a_turn(min(turn, end - time.monotonic())),
        int(timeout),
        0,
        is_reached=is_over,
        find_obstacle=lambda _: not with_devices and _list_fenced_in_vain(),
    )
    answer = waited.seen
    if waited.obstacle:
        raise HostFaultError(
            f"{__grains__['id']}: Pacemaker can't continue, because the fencing of "
            f"{' and '.join(waited.obstacle)} has failed",
            "see salt-run cmha.status",
        )
    if crm_commands.is_unknown(answer):
        # before Pacemaker 1.1.13
        if not polling.until(crm.settled, end - time.monotonic()):
            raise CommandExecutionError(
                f"{__grains__['id']}: {doing} failed: the cluster is still busy"
            )
    elif not waited or answer["retcode"] not in (0, *_WAIT_TIMEOUT_CODES):
        _raise_failed(doing, answer)
    return True


def _wait_for_a_turn(seconds):
    """Of ``crm_resource --wait``, which has its own limit, and says what it waited for."""
    seconds = max(1, round(seconds))  # 0 would mean an hour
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


def _has_work_beside_devices():
    """Or may have. A device whose BMC is dead keeps Pacemaker busy for minutes, and holds nothing else up."""
    try:
        seen = crm.status()
        others = {
            name: each
            for name, each in seen["resources"].items()
            if not fence_agents.can_fence(each["agent"])
        }
        if not seen["dc"] or any(each["pending"] for each in others.values()):
            return True
        effects = crm_scheduler.predict(crm.query_unmasked()[0])
    except CommandExecutionError:
        return True
    return effects is None or any(each["what"].partition(":")[0] in others for each in effects)


def _list_fenced_in_vain():
    try:
        return status_fencing.seen(crm.status(), {}).get("in_vain")
    except CommandExecutionError:
        return None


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


def _cibadmin(doing, verb, xml):
    """Changes the constraints."""
    crm.without_pacemaker()
    answer = cmha_bounded.run(["cibadmin", verb, "--scope", "constraints", "--xml-text", xml])
    if answer["retcode"] != 0:
        _raise_failed(doing, answer)


def _raise_failed(doing, answer):
    said = crm_commands.said(answer)
    raise CommandExecutionError(f"{__grains__['id']}: {doing} failed: {said}")


# --- how a move goes -----------------------------------------------------------------------------


class MoveFailed(HostFaultError):
    """A move that was begun, and didn't end as it should."""


class StartFailed(MoveFailed):
    """The move's target has had its turn, and has failed. A stop that fails elsewhere says nothing of it."""

    def __init__(
        self, text: str, reason: str = "", failed_at: float = 0, advice: str | None = None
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
            kind = type(error) if isinstance(error, MoveFailed) else HostFaultError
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
    limit, rests = _StartLimit(resource, [node], timeout), polling.Streak()

    def find_obstacle(seen):
        failures = _failed_since(failed_before, seen)
        if final := _find_final_failure(resource, node, failures, seen):
            return final
        if rests.count_looks(crm.settled()) > _PATIENCE:
            others = [f"{each['resource']} ({_failure_line(each)})" for each in failures]
            why = f", because these resources failed: {', '.join(others)}" if others else ""
            line = (
                f"{__grains__['id']}: {resource} didn't start on {node}{why}; the cluster is idle, and "
                f"{_is_where(resource, seen)}"
            )
            for each in (each for each in failures if each["node"] == node):
                return StartFailed(line, f"{each['resource']}: {crm_mon.failure(each)}")
            return MoveFailed(line)
        if limit.is_over(seen):
            line = (
                f"{__grains__['id']}: {resource} didn't start on {node} within {timeout} s; "
                f"{_is_where(resource, seen)}"
            )
            if seen["resources"][resource]["nodes"] == [node]:
                return StartFailed(line, f"the start didn't finish within {timeout} s")
            return MoveFailed(line)
        return None

    waited = _follow(lambda seen: _has_come_up(resource, node, seen), find_obstacle, watch)
    if not waited:
        raise waited.obstacle


def _wait_for_more(until):
    try:
        if until:
            until()
    except MoveFailed:
        raise
    except CommandExecutionError as error:
        crm.without_cluster()  # a host that leaves its cluster says nothing about a start there
        raise StartFailed(str(error)) from None


class Stay:
    """Of a resource that has started on a node, for who waits there for more than that start."""

    def __init__(self, resource: str, node: str) -> None:
        self._resource, self._node = resource, node
        self._failed_before: list[dict] | None = None
        self._rests, self._next_look = polling.Streak(), 0.0

    def find_end(self) -> CommandExecutionError | None:
        """Why Pacemaker has given the node up, if it has. A restart in place is no end."""
        if time.monotonic() < self._next_look:
            return None
        try:
            seen = crm.status()
        except CommandExecutionError as error:
            return None if crm.running() else error
        finally:
            self._next_look = time.monotonic() + 1
        resource, node = self._resource, self._node
        if self._failed_before is None:
            self._failed_before = seen["failures"]
        failures = _failed_since(self._failed_before, seen)
        if final := _find_final_failure(resource, node, failures, seen):
            return final
        nodes = seen["resources"][resource]["nodes"]
        is_left_stopped = self._rests.count_looks(not nodes and crm.settled()) > _PATIENCE
        if node in nodes or not (nodes or is_left_stopped):
            return None
        line = (
            f"{__grains__['id']}: {resource} started on {node}, but Pacemaker has stopped it there"
        )
        for each in (each for each in failures if each["node"] == node):
            return StartFailed(
                f"{line}, because {each['resource']} failed ({_failure_line(each)})",
                f"{each['resource']}: {crm_mon.failure(each)}",
            )
        return MoveFailed(line)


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


def _find_final_failure(resource, node, failures, seen):
    """The error of the first failure that no waiting ends."""
    found = seen["resources"][resource]
    errors = (
        _judge(resource, node, each, found) for each in failures if each["resource"] == resource
    )
    return next(filter(None, errors), None)


def _judge(resource, node, failure, found):
    if failure["task"] == "stop" and not found["blocked"]:
        return None  # the node is fenced
    if (failure["task"], failure["node"]) == ("stop", node):
        return StartFailed(  # whatever started there, has to be ended there, and not where it was
            f"{__grains__['id']}: {resource} failed to start on {node}, and then failed to stop there: "
            f"{failure['reason']}",
            f"it failed to start, and then failed to stop ({failure['reason']})",
            advice=crm_mon.how_to_mend(failure),
        )
    if failure["task"] == "stop":
        return CommandExecutionError(
            f"{__grains__['id']}: {resource} failed to stop on {failure['node']}: {failure['reason']}; "
            f"the resource is now blocked. Kill its processes on that node, see {crm_mon.logs(resource)} "
            f"for the cause, then run crm_resource --cleanup --resource {resource}"
        )
    if (failure["task"], failure["node"]) == ("start", node):
        return StartFailed(
            f"{__grains__['id']}: {resource} failed to start on {node}: {failure['reason']}",
            f"its start failed ({failure['reason']})",
            advice=crm_mon.how_to_mend(failure),
        )
    return None


def _follow(is_reached, find_obstacle, watch):
    """Looks at the cluster each second, and calls ``watch`` ten times in between. A slow page mustn't keep
    the next look waiting. The time limit is among the obstacles, since it depends on what is seen."""

    def pause():
        polling.until(watch, 0.85, 0.1, is_reached=lambda _: False)
        return 0.1

    return polling.until(
        crm.status, math.inf, pause, is_reached=is_reached, find_obstacle=find_obstacle
    )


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
            if len(before) == 1 and crm.status()["resources"][resource]["nodes"] != before:
                try:
                    begin_move(resource, before[0])
                    held.append(before[0])
                except CommandExecutionError as error:  # it may come back by itself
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
    rests = polling.Streak()

    def is_in_vain(seen):
        return rests.count_looks(crm.settled()) > _PATIENCE or limit.is_over(seen)

    return _follow(is_so, is_in_vain, watch).is_reached
