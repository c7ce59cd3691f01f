"""Which commands take a service that was stopped by hand from its host, and what the others advise."""

import pytest
from masters import PAIR

from _cmha.actions import restart

HELD = "service-stopped-by-hand"
MOVE = "salt-run cmha.failover cms site=east force=True"
RESTART = "salt-run cmha.restart"
MASKED = ["cm-service is masked"]


@pytest.fixture(autouse=True)
def held(pair):
    """On cms1, until Pacemaker has the service elsewhere."""
    pair.services["h1"] = "stopped"

    def health(host, known):
        said = pair.health(host, known)
        if host == "h1" and pair.where == ["cms1"]:
            said["service"] = {**said["service"], "stopped_by_hand": 1_800_000_000}
        return said

    pair.answers["cmha_host.health"] = health


def codes(outcome):
    return [each.code for each in outcome["findings"]]


@pytest.mark.parametrize("faults", [[], MASKED], ids=["a sound host", "an unfit host"])
def test_only_a_forced_failover_moves_it_and_the_refusal_says_so(pair, failover, actions, faults):
    pair.unable["h1"] = faults
    refused = failover()
    assert (codes(refused), actions) == ([HELD], [])
    assert refused["error"].endswith(MOVE)
    assert (RESTART in refused["error"]) is not bool(faults)
    done = failover(force=True)
    assert (done["error"], pair.where) == (None, ["cms2"])
    assert "was stopped by hand on cms1" in done["overridden"][0]


@pytest.mark.parametrize("options", [{"drill": True}, {"to": "cms1"}], ids=str)
def test_force_allows_no_drill_and_no_move_to_the_same_host(failover, actions, options):
    assert (codes(failover(force=True, **options)), actions) == ([HELD], [])


def test_force_does_not_move_it_to_a_host_that_is_out(pair, failover, actions):
    pair.running = {"h1"}
    assert failover(force=True)["error"]
    assert actions == []


@pytest.mark.parametrize("other_host", ["is unfit too", "is out"])
def test_no_move_is_advised_that_would_fail(pair, failover, other_host):
    pair.unable["h1"] = MASKED
    if other_host == "is out":
        pair.running = {"h1"}
    else:
        pair.unable["h2"] = MASKED
    refused = failover()
    assert codes(refused) == [HELD]
    assert "force=True" not in refused["error"]
    assert "cms2" in refused["error"]


def test_a_restart_that_is_refused_on_an_unfit_host_names_the_move(pair, master):
    pair.unable["h1"] = MASKED
    refused = restart.restart({}, "east", PAIR, confirm=True)
    assert MASKED[0] in refused["error"]
    assert refused["error"].endswith(MOVE)
    assert master.actions == []
