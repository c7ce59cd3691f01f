"""SBD without a disk on a played pair, and a copy of the rules of cmha/files/sbd/quorum."""

from __future__ import annotations

# From the loss of the votes: until Corosync has decided, and until the watchdog fires
DECISION_SECONDS, RESET_SECONDS = 20, 40
# From the loss of a host until its peer counts it as fenced
FENCING_SECONDS = 55
# From the boot until a cluster may start that wasn't stopped cleanly
RETURN_SECONDS = 60


class Watchdogs:
    """``resets`` has each host that was reset, in order."""

    def __init__(self, pair):
        self._pair, self._site, self.resets = pair, pair.site, []
        # SBD spares a host that has had no quorum since its cluster started
        self._armed = set(pair.hosts)
        # By host: since when it lacks quorum; and when its peer's wait for it ends
        self._lacking, self._waits = {}, {}
        # The marks on a host's disk: it has lost quorum; its cluster wasn't stopped cleanly
        self._lost, self._cut_short = set(), set()

    @property
    def are_at_rest(self):
        is_due = any(self._is_in_danger(each) or self._returns(each) for each in self._pair.hosts)
        return not is_due and not self._waits

    def has_quorum(self, host):
        """Two of the three votes."""
        return host.is_member and (self._pair.peer(host).is_member or self._site.votes_for(host))

    def is_awaited(self, host):
        return host in self._waits

    def may_start(self, host):
        return host not in self._cut_short or self._site.now >= host.booted + RETURN_SECONDS

    def fence(self, host):
        """The peer gets no proof. A host that hears it resets itself; any other is only waited for."""
        if host in self._waits:
            return
        self._waits[host] = self._site.now + FENCING_SECONDS
        self._pair.fencings.insert(0, (host, "pending"))
        if host.is_member:
            self.reset(host)

    def end_wait(self, host):
        if self._waits.pop(host, None):
            self._pair.fencings = [it for it in self._pair.fencings if it != (host, "pending")]

    def reset(self, host):
        self.resets.append(host)
        self._pair.cut_power(host)
        self._pair.boot(host)

    def reset_latecomer(self, host):
        """It is back while its peer's wait runs, which nothing can call off."""
        self._lost.add(host)
        self.reset(host)
        host.stays_out = False

    def note_crash(self, host):
        if host.has_cluster:
            self._cut_short.add(host)
            host.stays_out = host not in self._lost
        self._disarm(host)

    def note_clean_stop(self, host):
        host.stays_out = True
        self._lost.discard(host)
        self._cut_short.discard(host)
        self._disarm(host)

    def tick(self):
        for host in self._pair.hosts:
            if self._returns(host) and self.may_start(host):
                self._pair.start_cluster(host)
        for host in self._pair.hosts:
            self._follow_quorum(host)
        for host in [each for each, end in self._waits.items() if self._site.now >= end]:
            self._pair.confirm_off(host)

    def _follow_quorum(self, host):
        """SBD heeds no maintenance mode."""
        if self.has_quorum(host):
            self._armed.add(host)
            self._lost.discard(host)
            self._lacking.pop(host, None)
        elif host in self._armed:
            seconds = self._site.now - self._lacking.setdefault(host, self._site.now)
            if seconds >= DECISION_SECONDS:
                self._lost.add(host)
                self._pair.stop_without_quorum(host)
            if seconds >= RESET_SECONDS:
                self.reset(host)

    def _disarm(self, host):
        self.end_wait(self._pair.peer(host))
        self._armed.discard(host)
        self._lacking.pop(host, None)

    def _is_in_danger(self, host):
        return host in self._armed and not self.has_quorum(host)

    def _returns(self, host):
        """A host that is cut off starts its cluster too, but that shows only once it is heard."""
        return host in self._lost and host.is_reachable and not host.has_cluster
