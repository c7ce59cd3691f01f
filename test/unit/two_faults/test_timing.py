"""Two real healers whose looks, restarts and messages come at any time."""

from hypothesis import given, settings
from hypothesis import strategies as st
from played import healers, stage
from played.world import TICK, Flaw

HOSTS = st.integers(0, 1)
# Each lasts for some ticks: who lacks the mount, who misses its looks, and whose healer restarts first
SPELLS = st.lists(
    st.tuples(st.integers(1, 14), st.sets(HOSTS), st.sets(HOSTS, max_size=1), st.sets(HOSTS)),
    max_size=10,
)
TIMING = {
    "spells": SPELLS,
    "lateness": st.sampled_from((0, 5, 10)),
    "uptimes": st.tuples(st.integers(100, 10**7), st.integers(100, 10**7)),
    "is_standby_first": st.booleans(),
}
QUICKLY = settings(max_examples=120, deadline=None, derandomize=True, database=None)


class Watch:
    """What is true at each tick. A mount that is away ends no service, so each stop is the healers'."""

    def __init__(self, played, lateness, uptimes, is_standby_first):
        self.played, self.pair = played, played.pair
        played.site.lookers.clear()
        played.healers.lateness = lateness
        for host, seconds in zip(self.pair.hosts, uptimes):
            host.booted = -seconds
        self.order = self.pair.hosts[::-1] if is_standby_first else self.pair.hosts
        self.decisions, self.lacked = [], []

    def live(self, ticks, lacking, idle=(), restarted=()):
        hosts, pair = self.pair.hosts, self.pair
        for number, host in enumerate(hosts):
            host.flaws.discard(Flaw.UNMOUNTED)
            host.flaws |= {Flaw.UNMOUNTED} if number in lacking else set()
        for number in restarted:
            self.played.healers.stop(pair, hosts[number])
        for _ in range(ticks):
            self.played.site.tick()
            self.lacked.append({hosts[number] for number in lacking})
            for host in (each for each in self.order if hosts.index(each) not in idle):
                had_points = host.has_points
                self.played.healers.look(pair, host)
                if host.has_points and not had_points:
                    self.decisions.append((len(self.lacked), host))

    @property
    def starts(self):
        return [host for kind, host, *_ in self.pair.events if kind == "start"]


@QUICKLY
@given(**TIMING)
def test_a_move_needs_a_fault_of_the_active_host_alone_and_comes_once(spells, **timing):
    with stage.staged("cms") as played:
        watch = Watch(played, **timing)
        for spell in spells:
            watch.live(*spell)
    active, standby = played.pair.hosts
    assert len(watch.decisions) <= 1
    for tick, host in watch.decisions:
        # a healer knows only what it has seen at its looks, and a message may be so old
        lately = watch.lacked[max(tick - 2 * healers.SECONDS // TICK, 0) : tick]
        assert (host, standby in lately[-1], {active} in lately) == (standby, False, True)
        assert tick * TICK >= healers.SECONDS


@QUICKLY
@given(**TIMING)
def test_a_fault_that_lasts_moves_the_service_to_the_standby_and_nowhere_else(spells, **timing):
    with stage.staged("cms") as played:
        watch = Watch(played, **timing)
        for ticks, _, idle, restarted in spells:
            watch.live(ticks, {0}, idle, restarted)
        watch.live((healers.SECONDS + 90) // TICK, {0})
    standby = played.pair.hosts[1]
    assert (watch.starts, played.pair.serves(standby)) == ([standby], True)


@QUICKLY
@given(**TIMING)
def test_a_fault_that_flaps_moves_nothing(spells, **timing):
    with stage.staged("cms") as played:
        watch = Watch(played, **timing)
        for ticks, _, _, restarted in spells:
            watch.live(min(ticks, healers.SECONDS // TICK), {0}, restarted=restarted)
            watch.live(1, ())
    assert watch.decisions == []
