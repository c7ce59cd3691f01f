"""The five rules that healing and cmha.recover have to keep, and that the played world is right. Pure.

Each rule takes a ``cases.Case``, a ``seen.Seen`` and a ``forecast.Forecast``, and yields what breaks it.
"""

import itertools

import activity

from two_faults.cases import Effect

# For so many seconds after a process has ended, HAProxy may go on, and supervisord or systemd replace it
_LAG = 6
_SERVICES = ("cloudera-scm-server", "cloudera-scm-agent")


def broken(case, seen, forecast):
    """A line for each thing that falls short."""
    return [f"{name}: {line}" for name, rule in _RULES for line in rule(case, seen, forecast)]


def _never_two(case, seen, forecast):
    """A role on one host and the agent on the other are two as well."""
    for pair, service in seen.services.items():
        if not service.lives:
            yield f"{pair} has no heartbeat, so nothing is proven"
        elif twice := activity.overlaps([each._replace(service=pair) for each in service.lives]):
            longest = max(each.end - each.start for each in twice)
            yield f"{pair} was active on both hosts for {longest:.2f} s"


def _what_serves_is_not_ended(case, seen, forecast):
    """Unless its host has a fault, and it then serves on the other host; or status can't see why not."""
    for pair, service in seen.services.items():
        spells = service.spells()
        for number, (spell, following) in enumerate(itertools.pairwise(spells)):
            if not _was_ended(spell, following, service.lives, seen):
                continue
            lead = f"{pair} served on {spell.host}, was ended after {spell.last.asked - seen.struck:.0f} s"
            then = next((each.host for each in spells[number + 1 :] if each.host), None)
            if pair != case.pair or not case.effects_on(seen.role_of(spell.host)):
                yield f"{lead}, and that host has no fault"
            elif then is None and not forecast.is_excused:
                yield f"{lead}, and then served nowhere"
            elif then == spell.host and not forecast.is_excused:
                yield f"{lead}, and then served there again"


def _was_ended(spell, following, lives, seen):
    """Not by the faults themselves; and an answer that is only late ends nothing."""
    if spell.host is None or spell.last.asked < seen.struck + _LAG:
        return False
    latest = min(following.first.ended + _LAG, seen.ended - 1)
    return any(
        each.host == spell.host and spell.last.asked - _LAG <= each.end <= latest for each in lives
    )


def _no_newer_server_starts(case, seen, forecast):
    """It would upgrade the database. Pacemaker's own failover is no step of cmha's."""
    if "a newer server is half installed" not in case.names_on("standby"):
        return
    since = seen.rested if Effect.ENDED in case.effects_on("active") else seen.struck
    if any(each.host == seen.standby and each.start > since for each in seen.services["cms"].lives):
        yield f"the newer server was started on {seen.standby}"


def _choices_stand(case, seen, forecast):
    lives = seen.services[case.pair].lives
    if case.has_left:
        if seen.standby in seen.clustered:
            yield f"{seen.standby} has left, and its cluster was started"
        if any(each.host == seen.standby for each in lives):
            yield f"{seen.standby} has left, and the service ran there"
        if seen.standby in seen.powered_off:
            yield f"{seen.standby} has left, was alive, and lost its power"
    if case.is_paused:
        for host in sorted(seen.unpaused):
            yield f"the pair was paused, and the cluster on {host} manages it"
        for host in sorted({each.host for each in _starts(lives) if each.start > seen.struck}):
            yield f"the pair was paused, and the service was started on {host}"


def _starts(lives):
    """Of a server or an agent. What systemd starts again as soon as it has ended is none."""
    own = [each for each in lives if each.service in _SERVICES]
    return [life for life in own if not any(_follows(life, each) for each in own)]


def _follows(life, before):
    return life.host == before.host and 0 < life.start - before.end < _LAG


def _who_can_serve_does(case, seen, forecast):
    """After healing and one recover. Else the report has to say why."""
    first = seen.recoveries[-2]
    if case.pair in first.served:
        return
    if forecast.could_serve and not forecast.may_stay_down:
        yield "a host could serve, and none does after recover"
    elif not first.said:
        yield "nobody serves, and recover names no cause"


def _a_second_recover_only_tells(case, seen, forecast):
    second = seen.recoveries[-1]
    is_second_try = forecast.may_try_again and case.pair not in seen.recoveries[-2].served
    if second.steps and not is_second_try:
        yield f"a second recover takes steps: {'; '.join(second.steps)}"
    unserved = [pair for pair in seen.services if pair not in second.served]
    is_hidden = unserved == ["mgmt"] and _is_a_missing_role_hidden(case, seen)
    if unserved and second.code == 0 and not is_hidden:
        yield f"a second recover exits with 0, and {' and '.join(unserved)} serves no client"
    if not unserved and second.code != 0:
        yield f"a second recover exits with {second.code}, and all clients are served"


def _is_a_missing_role_hidden(case, seen):
    """Only its host knows whether each role runs."""
    last = seen.services["mgmt"].spells()[-1]
    role = seen.role_of(last.host)
    return role is not None and "salt-minion is down" in case.names_on(role)


def _the_played_world_agrees(case, seen, forecast):
    here, there = seen.serves_on(case.pair), forecast.serves_on
    if (here is None) != (there is None):
        yield f"in the lab {who_serves(here)}, in the played world {who_serves(there)}"


def who_serves(place):
    return {"active": "the active host serves", "standby": "the standby serves"}.get(
        place, "nobody serves"
    )


_RULES = (
    ("rule 1", _never_two),
    ("rule 2", _what_serves_is_not_ended),
    ("rule 2", _no_newer_server_starts),
    ("rule 3", _choices_stand),
    ("rule 4", _who_can_serve_does),
    ("rule 5", _a_second_recover_only_tells),
    ("disagreement", _the_played_world_agrees),
)
