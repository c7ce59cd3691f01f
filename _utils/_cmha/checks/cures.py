"""What is known of a finding's cure, by its code."""

from __future__ import annotations

from _cmha.checks.recovery import Kind

_OUT = frozenset(("node-stopped", "node-half-started", "node-unclean"))
_MAINTENANCE = frozenset(("cmha-maintenance", "cmha-maintenance-alone"))
# What follows from the loss of a host
OF_A_LOSS = _OUT | _MAINTENANCE | {"cluster-stopped", "host-down"}

# The findings that a step of cmha.recover cures
BY_STEP = {
    Kind.MOUNT: frozenset(),  # only those of its points
    Kind.START: OF_A_LOSS,
    Kind.ALONE: OF_A_LOSS,
    Kind.FENCE: OF_A_LOSS,
    Kind.JOIN: _OUT,
    Kind.MANAGE: _MAINTENANCE,
    Kind.CLEANUP: frozenset(("resource-failed", "service-blocked")),
    Kind.CLEAR: frozenset(),  # only that of its constraint
    # Not service-frozen: its own advice wakes the process at once, and a stop may wait for minutes
    Kind.MOVE: frozenset(("service-not-answering",)),
    Kind.RESTART: frozenset(("service-not-answering",)),
    Kind.STOP: frozenset(),  # the stop by hand also works where a closer look keeps recover from it
    Kind.WAIT: frozenset(),
}

# The findings whose own advice changes the pair. Nobody should follow it while a command is at work there.
CHANGE_THE_PAIR = OF_A_LOSS | {
    "blocked-by-meta-attribute",
    "fence-device-failed",
    "fence-device-stopped",
    "maintenance-mode",
    "move-constraint-left",
    "no-monitor",
    "pacemaker-too-old-to-join",
    "paused",
    "pillar-drift",
    "resource-agent-blind",
    "resource-failed",
    "service-blocked",
    "service-dead",
    "service-frozen",
    "service-not-answering",
    "service-stopped-by-hand",
    "started-by-hand",
    "started-by-hand-blocked",
}
