"""The real commands that a person may have typed on a good pair, before its faults."""

from _cmha.actions import failover, leave, patch, pause, rejoin, restart


def _failover(place, _active):
    return failover.failover(*place, drill=True)


def _restart(place, _active):
    return restart.restart(*place, confirm=True)


def _leave_and_rejoin(place, active):
    left = leave.leave(*place, active, confirm=True)
    return left if left["error"] else rejoin.rejoin(*place, active, confirm=True)


def _pause_and_resume(place, _active):
    paused = pause.pause(*place, by="alice", reason=None, confirm=True)
    return paused if paused["error"] else pause.resume(*place, force=False, confirm=True)


def _patch(place, _active):
    return patch.patch(*place, patch.Options(reboot="never", confirm=True))


# Each gets the master's options, the site and the pair; and the active host
BEFORE = {
    "failover": _failover,
    "restart": _restart,
    "leave and rejoin": _leave_and_rejoin,
    "pause and resume": _pause_and_resume,
    "patch": _patch,
}
