"""How long a host waits for the quorum device's vote when its peer has crashed, and how long it has to. Pure.

Times are in milliseconds. Sources: ``corosync.conf(5)``; ``votequorum_sync_init`` of Corosync;
qnetd-dpd-timer.c and qdevice-net-instance.c of corosync-qdevice 3.0.0.
"""

from __future__ import annotations

import math
from collections.abc import Mapping
from typing import Any

from _cmha.corosync import quorum_device

Section = Mapping[str, Any]  # of corosync.conf

_SECOND = 1000
_DEVICE_TIMEOUT = 10_000  # Corosync's own
_OLD_TOKEN = 1000  # Corosync's own before 3.1
_OLD_QNETD_TICK = 10_000
_MARGIN = 1000


def token_for_old_qnetd(device: Section) -> int | None:
    """The token with which a host outwaits a qnetd before 3.0.1, or ``None`` if the default does."""
    lacking = _old_qnetd_delay(device) + _MARGIN - quorum_device.sync_timeout(device)
    token = math.ceil(lacking / _membership_time({"token": _SECOND})) * _SECOND
    return token if token > _OLD_TOKEN else None


def longest_wait(totem: Section, device: Section) -> int:
    """From a crash until the other host has the vote, or gives up on it. ``totem`` must have a token."""
    return _membership_time(totem) + int(quorum_device.sync_timeout(device))


def _membership_time(totem: Section) -> int:
    token = int(totem["token"])
    return token + int(totem.get("consensus") or token * 6 // 5)


def _old_qnetd_delay(device: Section) -> int:
    """It looks at a client at the first tick after two heartbeats, and drops one that was silent since the
    look before."""
    heartbeat = int(device.get("timeout", _DEVICE_TIMEOUT)) * 4 // 5
    between_looks = (2 * heartbeat // _OLD_QNETD_TICK + 1) * _OLD_QNETD_TICK
    return 2 * between_looks
