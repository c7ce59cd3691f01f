"""Name servers that are too late for a look: what the commands and the healers of a pair do then."""

import pytest
from facts import NEEDS
from played import healers, stage

from _cmha.cloudera import lacks
from _cmha.util import tcp

DATABASE = "db.example.com:5432"
RESOLVER_SECONDS = 40


@pytest.mark.parametrize(("fault", "moves"), [(tcp.UNRESOLVED, 0), (None, 2)])
def test_a_drill_goes_by_the_resolvers_own_verdict(pair, failover, fault, moves):
    health, late = pair.answers["cmha_host.health"], {"reach": None, "late": {"lookup": DATABASE}}
    pair.answers["cmha_host.health"] = lambda *asked: {**health(*asked), "needs": {**NEEDS, **late}}
    pair.answers["cmha_needs.names"] = {
        "reach": {"to": DATABASE, "fault": fault},
        "listening": None,
    }
    done = failover(drill=True)
    assert (len(done["moves"]), DATABASE in (done["error"] or "")) == (moves, bool(fault))


@pytest.mark.parametrize(
    ("hosts", "fault", "moves"),
    [(1, tcp.UNRESOLVED, True), (2, tcp.UNRESOLVED, False), (1, None, False)],
    ids=["fails on the active host", "fails on both", "is only slow"],
)
def test_healing_counts_a_failing_name_from_its_first_late_lookup(monkeypatch, hosts, fault, moves):
    def await_resolver(_, reach, __):
        if played.healers._host not in played.pair.hosts[:hosts]:
            return reach
        has_verdict = played.site.now >= began + RESOLVER_SECONDS
        return {**reach, "fault": fault if has_verdict else tcp.LATE_LOOKUP}

    with stage.staged("cms") as played, monkeypatch.context() as patch:
        played.site.wait(lambda: False, 10)
        began, standby = played.site.now, played.pair.hosts[1]
        patch.setattr(lacks.Prober, "_await_resolver", await_resolver)
        patch.setattr(lacks.hang_ups, "has_page_failed", lambda: True)
        played.site.wait(lambda: standby.has_points, max(healers.SECONDS, RESOLVER_SECONDS) + 20)
        assert standby.has_points == moves
