"""
The drill of a failover at several sites.
"""

import contextlib

from _cmha.actions import failover as cmha_failover
from _cmha.actions import fence as cmha_fence
from _cmha.actions import recording
from _cmha.actions.orchestrate import at_once
from _cmha.master import lock as cmha_lock
from _cmha.master import own_host
from _cmha.master.batching import each
from _cmha.master.client import HostError
from _cmha.util.findings import ERROR, Finding


def at_sites(opts, pairs, by_fencing=False, batch=1, fail_fast=1, force=False):  # noqa: PLR0917
    """
    Drill pairs, one after another, or some at once.

    opts
        The master's configuration.
    pairs
        By site, a pair as ``cmha.sites`` lists it.
    by_fencing
        See ``cmha_fence.drill``; else ``cmha_failover.failover`` moves the service there and back.
    batch
        See ``cmha_orchestration.at_once``.
    fail_fast
        After so many have gone wrong no other is begun; ``False`` for no such end.
    force
        See ``cmha_failover.failover``.

    Returns by site, of those that were begun, what either of these returns, or only ``error`` and
    ``findings``.
    """
    # a fencing of the master's own host would end the drills of all other sites
    last = [site for site, pair in pairs.items() if by_fencing and own_host.find(opts, pair)]
    return in_turns(
        opts,
        pairs,
        lambda site, pair: _drill(opts, site, pair, by_fencing, force),
        batch,
        fail_fast,
        last=last,
    )


def plan_at_sites(opts: dict, pairs: dict, by_fencing: bool, force: bool) -> dict:
    """What ``at_sites`` would do. It looks at all sites, and locks none."""

    def plan(site, pair):
        if by_fencing:
            return cmha_fence.drill(opts, site, pair, confirm=False)
        return cmha_failover.failover(opts, site, pair, drill=True, force=force, confirm=False)

    return in_turns(opts, pairs, plan, "100%", False)


def in_turns(opts, sites, work, batch, fail_fast, *, last=()):
    """As ``at_sites``. ``work`` gets each key and value of ``sites``; what it returns has an ``error``.
    The sites in ``last`` begin when all others have ended."""
    begun, done = [], {}

    def at(site, value):
        begun.append(site)
        try:
            done[site] = work(site, value)
        except (Exception, KeyboardInterrupt) as error:
            done[site] = _as_host_error(error).to_report()
        return {"failed": done[site]["error"]}

    def goes_on():
        wrong = [one for one in done.copy().values() if one["error"]]  # others add to it meanwhile
        return not fail_fast or len(wrong) < fail_fast

    # who interrupts it is told by the sites, each of which has ended
    with contextlib.suppress(KeyboardInterrupt, SystemExit):
        first = {site: value for site, value in sites.items() if site not in last}
        each(opts, "sites done", first, at, at_once(batch, len(sites)), goes_on)
        # a single site takes Ctrl-C by itself, and only its outcome tells
        if not any(map(_is_interrupted, done.values())):
            each(opts, "sites done", {site: sites[site] for site in last}, at, 1, goes_on)
    # who interrupts it twice doesn't wait for them
    still = Finding(
        "interrupted",
        ERROR,
        "interrupted, but the work on the hosts continues",
        "salt-run cmha.status shows the outcome",
    )
    return {**dict.fromkeys(begun, HostError.of(still).to_report()), **done}


def _is_interrupted(outcome: dict) -> bool:
    return any(finding.code == "interrupted" for finding in outcome.get("findings", ()))


def _as_host_error(error):
    if isinstance(error, HostError):
        return error
    return HostError.of(
        Finding(
            "internal-error" if isinstance(error, Exception) else "interrupted", ERROR, repr(error)
        )
    )


def _drill(opts, site, pair, by_fencing, force):
    with cmha_lock.held(opts, site, "failover") as busy:
        if busy:
            return HostError.of(busy).to_report()
        with recording.of_action(
            opts, (site, pair["pair"]), "drill", cause(by_fencing, force)
        ) as entry:
            if by_fencing:
                outcome = cmha_fence.drill(opts, site, pair)
            else:
                outcome = cmha_failover.failover(opts, site, pair, drill=True, force=force)
            entry.note_findings(outcome.get("findings", ()))
            entry.end(outcome["error"])
        return outcome


def cause(by_fencing, force=False):
    """What the history says of a drill."""
    return f"cmha.failover drill={'fence' if by_fencing else True}{' force=True' if force else ''}"
