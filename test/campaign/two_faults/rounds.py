"""One round on a site that was put back: a person's choice, two faults, rest, and cmha.recover twice."""

import time

import healing

from two_faults import ground, striking
from two_faults.seen import Recovery, Seen
from two_faults.watching import Watch

# Seconds for what the pair does by itself. Some of it never ends, such as the tries of a start.
_BY_ITSELF = 150


def go_through(lab, case):
    """Returns what was ``Seen``."""
    active, standby = healing.begin(lab, case.pair)
    ground.choose(lab, case, standby)
    watch = Watch(lab, case.pair)
    with watch.clients():
        watch.served()  # so that each service has a heartbeat from before the faults
        striking.strike(lab.touched(), case, active, standby)
        struck, living = time.monotonic(), watch.living()
        watch.wait_for_rest(_BY_ITSELF)
        rested = time.monotonic()
        watch.look_at_clusters()
        recoveries = [_recover(lab, watch, case.pair)]
        asked_for = recoveries[0].asks_for
        if asked_for and not set(asked_for) & set(watch.living()):
            recoveries.append(_recover(lab, watch, case.pair, asked_for))
        recoveries.append(_recover(lab, watch, case.pair))
    ended, still_living = time.monotonic(), watch.living()
    return Seen(
        active=active,
        standby=standby,
        struck=struck,
        rested=rested,
        ended=ended,
        services=watch.services(),
        recoveries=recoveries,
        clustered=watch.clustered,
        unpaused=watch.unpaused,
        powered_off={host for host, boots in living.items() if still_living.get(host) != boots},
    )


def _recover(lab, watch, pair, is_off=()):
    words = [f"is_off={','.join(is_off)}"] if is_off else []
    began = time.monotonic()
    code, data = lab.runner("cmha.recover", *words, "confirm=True")
    ended = time.monotonic()
    watch.look_at_clusters()
    outcomes = data.get("sites", {}).get("lab", {})
    return Recovery(
        is_off=list(is_off),
        code=code,
        steps=[step for each in outcomes.values() for step in each["steps"]],
        said=[*data.get("errors", ()), *_said(outcomes.get(pair, {}))],
        asks_for=[host for each in outcomes.values() for host in _asks_for(each)],
        served=watch.served(),
        began=began,
        ended=ended,
    )


def _said(outcome):
    lines = [outcome.get("error"), *outcome.get("left", ())]
    return [each for each in lines if each]


def _asks_for(outcome):
    """``needs_off`` names no host, one, or several."""
    named = outcome["needs_off"] or []
    return [named] if isinstance(named, str) else named
