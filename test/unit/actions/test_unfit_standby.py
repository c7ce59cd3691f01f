"""No action brings the service to a host where it is certain to fail."""

import pytest
from facts import NEEDS
from masters import PAIR

from _cmha.actions.restart import restart

NO_USER = {"user": {"uid": None, "gid": None}}
WHY = (
    "h2 has no user cloudera-scm, which is uid 497, gid 497 on h1; "
    "create the user with the same uid and gid"
)
SKIP = "set preflight:skip: [user] in pillar to skip the check"
FORCE = f"If this is a false alarm, add force=True to continue anyway, or {SKIP}"


@pytest.fixture
def lacks(pair):
    """By host, what differs in its needs."""
    differences, health = {"h1": {}, "h2": NO_USER}, pair.answers["cmha_host.health"]
    pair.answers["cmha_host.health"] = lambda host, known: {
        **health(host, known),
        "needs": {**NEEDS, **differences[host]},
    }
    return differences


@pytest.mark.parametrize("drill", [False, True])
def test_a_failover_is_refused(lacks, failover, actions, drill):
    done = failover(drill=drill)
    assert (
        done["error"]
        == f"refused, cm stays on cms1: the service would not work on cms2: {WHY}. {FORCE}"
    )
    assert actions == []


def test_a_drill_has_to_come_back_and_a_failover_has_not(lacks, failover, actions):
    lacks.update(h1=NO_USER, h2={})
    assert "the service would not work on cms1" in failover(drill=True)["error"]
    assert actions == []
    assert failover()["error"] is None


def test_what_only_may_fail_is_moved(lacks, failover):
    lacks["h2"] = {"java": {**NEEDS["java"], "majors": ["17"]}}
    done = failover()
    assert (done["error"], len(done["moves"])) == (None, 1)


def test_the_active_host_neither_leaves_nor_is_fenced(lacks, leave, fence, actions):
    assert leave("h1", confirm=True)["error"].endswith(f"{WHY}. {FORCE}")
    assert fence("h1", confirm=True)["error"].endswith(f"{WHY}. If this is a false alarm, {SKIP}")
    assert actions == []


def test_the_standby_leaves_and_rejoins_with_a_word(lacks, leave, rejoin):
    assert leave("h2", confirm=True)["error"] is None
    assert rejoin()["next"].endswith(f"cm would not work on cms2: {WHY}")


def test_no_rejoin_that_would_draw_the_service_there(lacks, pair, rejoin, actions):
    pair.running, pair.then = {"h1"}, ["cms2"]
    assert rejoin(confirm=True)["error"].endswith(
        f"work on cms2: {WHY}. If this is a false alarm, {SKIP}"
    )
    assert actions == []


def test_force_moves_and_says_what_it_overrides(lacks, failover, leave, pair):
    said = f"overridden by force=True: {WHY.partition(';')[0]}"
    assert leave("h1", force=True)["steps"][0] == said
    done = failover(force=True)
    assert (done["error"], done["overridden"], pair.where) == (None, [said], ["cms2"])


def test_force_restarts(lacks, pair, master, actions):
    lacks.update(h1=NO_USER, h2={})
    pair.answers["cmha_restart.effects"] = [{"action": "Restart", "what": "cm", "where": "cms1"}]
    assert restart({}, "east", PAIR, confirm=True)["error"].endswith(FORCE)
    assert actions == []
    assert restart({}, "east", PAIR, confirm=True, force=True)["error"] is None
    assert actions[0] == "cmha_restart.restart h1"


@pytest.mark.parametrize(
    "state",
    [
        {"unfit": {"cms2": {"online": False}}},
        {"silent": {"h2": "h2 is mute"}},
        {"maintenance": {"on": True, "ours": False}},
        {"where": ["cms1", "cms2"]},
        {"foreseen": []},
    ],
)
def test_force_overrides_nothing_that_the_cluster_says(  # noqa: PLR0917
    lacks, failover, leave, pair, actions, state
):
    vars(pair).update(state)
    for done in (failover(force=True), leave("h1", confirm=True, force=True)):
        assert done["error"].startswith("refused")
        assert "force=True" not in done["error"]
    assert actions == []


def test_force_leaves_no_second_server_behind(leave, pair, actions):
    pair.services["h2"] = "running"
    assert [each.code for each in leave("h2", confirm=True, force=True)["findings"]] == [
        "service-runs-twice"
    ]
    assert actions == []


@pytest.mark.parametrize(
    ("version", "joins"), [("7.13.1", False), ("7.11.3", True), ("7.11.1", True)]
)
def test_no_host_joins_whose_server_would_upgrade_the_database(lacks, pair, rejoin, version, joins):
    pair.running = {"h1"}
    for host, each in (("h1", "7.11.3"), ("h2", version)):
        lacks[host] = {"packages": {"cloudera-manager-server": each}}
    codes = [each.code for each in rejoin().get("findings", ())]
    assert codes == ([] if joins else ["cloudera-version-mismatch"])
