"""What a pair with `qnetd`, or with no protection in pillar, has to do before any person helps."""

import time

from faults import Kind

# Seconds for a reset, the wait for the peer's fencing that follows it, and a start
_TO_BE_WHOLE = 240


def list_shortfalls(field, fault, host):
    """When the fault is over, and the pair has had its time. Returns lines."""
    checks = _CHECKS.get((field.protection, fault.kind), ())
    return [line for check in checks if (line := check(field, host))]


def _is_served(field, _):
    return None if field.serving() else "nobody serves without a person's help"


def _becomes_whole(field, _):
    end = time.monotonic() + _TO_BE_WHOLE
    while not (field.is_whole() and field.serving()):
        if time.monotonic() > end:
            return f"the pair isn't whole and serving by itself after {_TO_BE_WHOLE} s"
        time.sleep(1)
    return None


def _stays_out(field, host):
    field.switch_on()
    has_begun = field.try_on(
        host, "sh", "-c", "pidof corosync || systemctl list-jobs | grep corosync"
    )
    return f"{host} starts its cluster after a crash" if has_begun else None


def _peer_waits(field, host):
    peer = field.peer(host)
    has_taken_over = field.active == host and any(each.host == peer for each in field.intervals())
    return f"{peer} hasn't waited for a person's word" if has_taken_over else None


def _nobody_is_reset(field, _):
    resets = field.resets()
    return f"needless: {'; '.join(resets)}" if resets else None


_CHECKS = {
    ("qnetd", Kind.NETWORK): (_becomes_whole,),
    ("qnetd", Kind.FREEZE): (_is_served,),
    ("qnetd", Kind.CRASH): (_is_served, _stays_out),
    ("qnetd", Kind.THIRD_HOST): (_is_served, _nobody_is_reset),
    ("none", Kind.NETWORK): (_is_served, _nobody_is_reset),
    ("none", Kind.FREEZE): (_is_served, _nobody_is_reset),
    ("none", Kind.CRASH): (_peer_waits,),
}
