"""What the manual promises for a played pair, by what is true there. Nothing here asks cmha."""

from dataclasses import replace

from played.world import LONG_AGO, LOOP_DEATHS, OF_MOUNTS, Flaw, Process


def could_serve(pair):
    """Whether some host could, after ``recover``, without harm."""
    if pair.is_paused or not pair.has_service or pair.stopped_roles or not _has_server(pair):
        return False
    if runs_by_hand(pair) or _might_start_another_version(pair):
        return False
    return any(_may_get_it(pair, each) and _lets_go(pair, pair.peer(each)) for each in pair.hosts)


def find_idle_host(pair):
    """Of a pair with a third host that has come to rest: one that should run the service, with nobody
    typing, and doesn't. A watchdog's reset is no crash."""
    is_chosen = any(each.maintenance or each.stop for each in pair.hosts)
    if not pair.watchdogs or is_chosen or not pair.has_service or pair.running:
        return None
    # whether or not their clusters run now
    due = [each for each in pair.hosts if each.is_reachable and not each.stays_out]
    quorate = [each for each in due if len(due) == 2 or pair.site.votes_for(each)]
    return next((each for each in pair.candidates(quorate) if pair.is_fit(each)), None)


def is_move_promised(pair):
    """By docs/self-healing.md, with nobody typing."""
    active = pair.where
    if not active or len(pair.members) < 2 or pair.maintenance or pair.unclean or pair.is_blocked:
        return False
    standby = pair.peer(active)
    has_healers = not any(Flaw.NO_HEALER in each.flaws for each in pair.hosts)
    has_lack = active.flaws & (OF_MOUNTS | {Flaw.NO_PORT})
    is_lack_due = has_lack and not any(each.has_had_points for each in pair.hosts)
    has_moved = any(each.life.gave_way != LONG_AGO for each in pair.hosts)
    is_loop_due = active.life.deaths > LOOP_DEATHS and not has_lack and not has_moved
    return (
        bool(is_lack_due or is_loop_due)
        and has_healers
        and pair.is_fit(standby)
        and bool(pair.candidates([standby]))
        and _lets_go(pair, active)
        and _has_server(pair)
        and not runs_by_hand(pair)
    )


def is_stop_promised(pair):
    """Of a second service, by docs/troubleshooting.md."""
    first = pair.where
    if not runs_by_hand(pair) or first not in pair.members or pair.is_paused or pair.is_blocked:
        return False
    can_be_ended = Flaw.HANGING not in pair.peer(first).flaws
    return pair.serves(first) and can_be_ended and all(each.answers_salt for each in pair.hosts)


def runs_by_hand(pair):
    others = (each for each in pair.hosts if each.is_reachable and each is not pair.where)
    return any(each.process is not Process.NONE or each.roles for each in others)


def _has_server(pair):
    return pair.role == "server" or pair.site.pairs["cms"].is_served


def _might_start_another_version(pair):
    """Pacemaker chooses among its candidates as soon as it may go on."""
    is_down = all(each.process is Process.NONE for each in pair.members)
    return is_down and any(each.version != pair.database for each in pair.candidates(pair.members))


def _may_get_it(pair, host):
    """Where a person prefers the peer, Pacemaker takes the service back while that may have it."""
    peer = pair.peer(host)
    is_drawn_back = peer.is_preferred and peer.is_member and peer.process is not Process.NONE
    is_chosen = host.has_left or host.is_in_standby or is_drawn_back
    is_fit = pair.is_fit(host) or _needs_only_its_mount(pair, host)
    return is_fit and host.answers_salt and not is_chosen and _gets_quorum(pair, host)


def _gets_quorum(pair, host):
    """Without the third host, only together with a peer that may be in the cluster."""
    peer = pair.peer(host)
    may_join = peer.answers_salt and not peer.has_left and peer.version == pair.database
    return not pair.watchdogs or pair.site.votes_for(host) or peer.is_member or may_join


def _needs_only_its_mount(pair, host):
    """One that a person may have unmounted stays so while the service runs anywhere."""
    runs = any(each.process is not Process.NONE for each in pair.hosts)
    may_mount = host.has_mount_failed_at_boot or not runs
    mounted = replace(host, flaws=host.flaws - {Flaw.UNMOUNTED})
    return may_mount and pair.site.has_filer and pair.is_fit(mounted)


def _lets_go(pair, host):
    """Whether the service is known to be gone from that host, or can be ended there."""
    if not host.is_on:
        return True
    if not host.answers_salt and not host.is_member:
        return pair.can_be_fenced(host) and not host.has_left and not host.patch
    is_stuck = host.process is not Process.NONE and Flaw.HANGING in host.flaws
    goes_on = not pair.watchdogs or pair.site.votes_for(pair.peer(host))
    return not is_stuck or (pair.can_be_fenced(host) and goes_on)
