"""A node that is fenced on a person's word."""

import pytest
from facts import faults
from masters import PAIR
from pair_at_master import fails

from _cmha.actions import fence as cmha_fence
from _cmha.checks import host_state as cmha_presence
from _cmha.master.client import HostError


def test_fence_unconfirmed_says_what_it_means(fence, actions):
    done = fence()
    assert (done["error"], done["done"], actions) == (None, [], [])
    assert done["next"] == (
        "salt-run cmha.fence node=h1 confirm=True power-cycles h1 without a clean shutdown, and cm starts "
        "on cms2"
    )


def test_a_host_that_stays_off_is_switched_on_by_somebody(fence, monkeypatch):
    """As with pcmk_reboot_action: 'off'."""
    monkeypatch.setitem(PAIR, "leaves_off", ["cms1"])
    assert "powers off h1 without a clean shutdown, and cm starts on cms2" in fence()["next"]
    assert "power-cycles h2 without a clean shutdown" in fence("h2")["next"]
    assert fence(confirm=True)["next"].startswith(
        "power h1 on manually (pillar is set to leave a fenced host off)"
    )


def test_the_active_host_is_fenced(fence, actions):
    done = fence(confirm=True)
    assert (done["error"], done["by"]) == (None, "cms2")
    assert actions[0] == "cmha_fencing.fence h2"
    assert done["done"] == [
        "cms1 was fenced in 4.2 s: was able to reboot cms1",
        "cm runs on cms2",
    ]
    assert "salt-run cmha.rejoin node=h1" in done["next"]


@pytest.mark.parametrize("host", ["h1", "h2"])
def test_a_device_that_switches_another_host_off_is_told(fence, pair, host):
    """It says that it has done what it was told, and Pacemaker believes it."""
    pair.boots_when_fenced = False
    done = fence(host, confirm=True)
    assert done["error"].startswith(
        f"{host} never lost power, although Pacemaker considers it fenced"
    )
    assert done["done"][0].startswith("cms")


@pytest.mark.parametrize("up", [None, "an error"])
def test_a_host_that_hangs_says_nothing_of_its_boot(fence, pair, up):
    pair.answers["cmha_causes.up"] = lambda host: up
    assert fence(confirm=True)["error"] is None


def test_who_fences_and_goes_off_itself_has_the_wrong_device(fence, pair):
    def goes_off(host, node):
        raise HostError(f"{host} doesn't answer this master", cmha_presence.SILENT)

    pair.answers["cmha_fencing.fence"] = goes_off
    done = fence(confirm=True)
    assert done["error"].startswith(
        "h2 doesn't answer this master. That host was fencing cms1. The fence"
    )
    pair.answers["cmha_fencing.fence"] = fails("no device")
    assert fence(confirm=True)["error"] == "no device"


def test_a_drill_fences_where_the_service_is(master, actions):
    done = cmha_fence.drill({}, "east", PAIR)
    assert (done["host"], done["error"], actions[0]) == ("h1", None, "cmha_fencing.fence h2")


def test_a_drill_needs_to_know_where_that_is(master, pair, actions):
    pair.where = []
    done = cmha_fence.drill({}, "east", PAIR)
    assert (done["host"], actions) == (None, [])
    assert done["error"].startswith("refused: cm runs on no host")


def test_the_standby_is_fenced(fence):
    done = fence("h2", confirm=True)
    assert (done["error"], done["by"]) == (None, "cms1")
    assert done["done"][1:] == ["cm runs on cms1"]
    assert "starts on" not in fence("h2")["next"]


def test_a_standby_without_which_the_service_stops_is_left_alone(fence, pair, actions):
    """As cmha.leave does: the quorum device doesn't vote."""
    pair.depends = ["if cms2 dies, cm stops on cms1, too: the cluster has no quorum then"]
    assert fence("h2", confirm=True)["error"] == f"refused, nothing was fenced: {pair.depends[0]}"
    assert actions == []


def test_a_service_that_does_not_follow_is_told(fence, pair):
    pair.follows = False
    assert fence(confirm=True)["error"].startswith("cms1 was fenced, but cm runs on cms1; see")


@pytest.mark.parametrize("confirm", [True, False])
@pytest.mark.parametrize(
    ("change", "why"),
    [
        ({"unfenced": ["no device"]}, "no device"),
        ({"unfit": {"cms2": {"standby": True}}}, "cms2 is standby, but must be online"),
        ({"running": {"h1"}}, "cms2 is stopped, but must be online"),
        ({"silent": {"h2": "h2 doesn't answer"}}, "h2 doesn't answer"),
    ],
)
def test_a_fencing_that_nobody_would_survive_is_refused(  # noqa: PLR0917
    fence, pair, actions, change, why, confirm
):
    for name, value in change.items():
        setattr(pair, name, value)
    error = fence(confirm=confirm)["error"]
    assert error.startswith(f"refused, nothing was fenced: {why}")
    assert actions == []


def test_a_service_that_nobody_would_take_over_keeps_its_host(fence, pair, actions):
    health = pair.health
    pair.answers["cmha_host.health"] = lambda host, known: {
        **health(host, known),
        "survival": {"cms1": {"takes_over": None, "why": faults("why", "for a reason")}},
    }
    error = fence(confirm=True)["error"]
    assert error == "refused, nothing was fenced: cm would not fail over: for a reason"
    assert actions == []


@pytest.fixture
def lost(pair):
    """The active host is gone, and so is its BMC."""
    pair.silent = {"h1": "h1 doesn't answer this master"}
    pair.unfit = {"cms1": {"online": False, "unclean": True}}
    return pair


def test_a_person_may_say_that_a_host_has_no_power(fence, lost, actions):
    asked = fence(is_off=True)
    assert (asked["error"], asked["done"], actions) == (None, [], [])
    assert asked["next"].startswith("first make sure that h1 is powered off")
    assert "salt-run cmha.fence node=h1 is_off=True confirm=True" in asked["next"]
    done = fence(is_off=True, confirm=True)
    assert (done["error"], done["by"], actions[0]) == (None, "cms2", "cmha_fencing.confirm_off h2")
    assert done["done"] == ["Pacemaker was told that cms1 is off", "cm runs on cms2"]
    assert done["next"] == "when h1 works again: salt-run cmha.rejoin node=h1 confirm=True"


def test_a_host_that_its_peer_hears_is_not_off(fence, lost, actions):
    """A stop has failed there, and only its minion is dead."""
    lost.unfit = {"cms1": {"online": True, "unclean": True}}
    error = fence(is_off=True, confirm=True)["error"]
    assert error.startswith(
        "refused: cms2 still sees cms1 as a cluster member, so cms1 is powered on; "
    )
    assert actions == []


def test_a_service_that_does_not_start_then_is_told(fence, lost):
    lost.follows = False
    error = fence(is_off=True, confirm=True)["error"]
    assert error.startswith("Pacemaker was told that cms1 is off, but cm runs on cms1; see")


@pytest.mark.parametrize("confirm", [True, False])
@pytest.mark.parametrize(
    ("change", "why"),
    [
        ({"silent": {}}, "refused: h1 answers this master, so it is powered on"),
        # its disk is full, and all that it says is an error
        ({"only_faulty": {"h1"}}, "refused: h1 answers this master, so it is powered on"),
        (
            {"unfit": {}},
            "refused: Pacemaker isn't waiting for cms1 to be fenced; see salt-run cmha.status",
        ),
        (
            {"silent": {"h1": "x", "h2": "h2 is mute"}},
            "refused, nothing was fenced: h2 is mute",
        ),
        (
            {"unfit": {"cms1": {"unclean": True}, "cms2": {"standby": True}}},
            "refused, nothing was fenced: cms2 is standby, but must be online",
        ),
    ],
)
def test_what_is_not_known_to_be_off_is_not_said_to_be(  # noqa: PLR0917
    fence, lost, actions, change, why, confirm
):
    for name, value in change.items():
        setattr(lost, name, value)
    assert fence(is_off=True, confirm=confirm)["error"] == why
    assert actions == []


def test_where_the_service_ran_nowhere_that_is_told(fence, pair):
    """It may hang while it is stopped, or be stopped on purpose."""
    pair.where, pair.services = [], {"h1": "stopped", "h2": "stopped"}
    assert "and may not start afterwards" in fence()["next"]
    done = fence(confirm=True)
    assert (done["error"], done["done"][-1]) == (None, "cm runs on no host, as before")
    pair.boots_when_fenced, pair.up = False, {"h1": 99}
    assert "never lost power" in fence(confirm=True)["error"]


@pytest.mark.parametrize("state", [cmha_presence.NO_MASTER, cmha_presence.NO_KEY])
def test_who_could_not_be_asked_is_not_taken_for_silent(pair, fence, actions, state):
    pair.unfit = {"cms1": {"online": False, "unclean": True}}

    def ping(host):
        raise HostError(cmha_presence.line(state, host, said="it timed out"), state)

    pair.answers["test.ping"] = ping
    error = fence(is_off=True, confirm=True)["error"]
    assert error.startswith("refused, because cmha can't determine whether h1 is powered on: h1 ")
    assert actions == []


def test_a_host_alone_without_quorum(fence, pair, actions):
    """Both had no power, and one has it again: Corosync waits for the other, and Pacemaker starts nothing."""
    health = pair.answers["cmha_host.health"]

    def alone(host, known):
        said = health(host, known)
        said["cluster"]["with_quorum"] = False
        return said

    pair.answers["cmha_host.health"] = alone
    pair.running, pair.silent = {"h2"}, {"h1": "h1 doesn't answer"}
    assert fence(is_off=True, confirm=True)["error"] is None
    assert actions[0] == "cmha_fencing.confirm_off h2"
    PAIR["device"] = {"model": "net"}
    try:
        assert "the quorum device isn't voting" in fence(is_off=True)["error"]
    finally:
        PAIR["device"] = None


def test_a_host_that_was_never_off_is_told_before_anybody_waits_for_the_service(fence, pair):
    """A server that runs on keeps the database from the other one."""
    pair.boots_when_fenced, pair.follows = False, False
    assert fence(confirm=True)["error"].startswith("h1 never lost power")


def with_roles(pair, roles):
    def health(host, known):
        running = roles if pair.services[host] == "running" else []
        seen = {"running": running, "last_seen": dict.fromkeys(roles, 1), "time": 1}
        return {**pair.health(host, known), "roles": seen}

    pair.answers["cmha_host.health"] = health


def test_fencing_has_ended_when_the_roles_run_on_the_peer(fence, pair):
    with_roles(pair, ["A", "B"])
    pair.answers["cmha_roles.wait"] = lambda host, roles, timeout, resource: roles
    assert fence(confirm=True)["done"][-1] == "roles on cms2: A, B"


def test_roles_that_do_not_come_after_fencing_are_an_error(fence, pair):
    with_roles(pair, ["A"])
    pair.answers["cmha_roles.wait"] = fails("h2: A didn't start")
    assert fence(confirm=True)["error"] == (
        "cms1 was fenced, but on h2: A didn't start; if that is intended, run: "
        "salt -L h1,h2 cmha_roles.forget"
    )


def test_a_drill_without_roles_fences_nobody(master, pair, actions):
    with_roles(pair, [])
    assert cmha_fence.drill({}, "east", PAIR)["error"].startswith("refused: no role of the ")
    assert actions == []
