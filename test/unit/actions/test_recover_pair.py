"""Whom a run of cmha.recover asks, and what it learns from that."""

import pytest
from masters import PAIR
from situations import ACTIVE, LEFT_B, ONLINE, SILENT, STOPPED, down, pair

from _cmha.actions import life_signs
from _cmha.actions.recover_pair import Recovering


@pytest.fixture
def ask(monkeypatch):
    """Returns by asked node whether that was thorough, and what the run then knows."""

    def ask(seen, sign=None, is_served=True):
        asked = {}

        def find(_action, _report, node, is_thorough):
            asked[node] = is_thorough
            return sign

        monkeypatch.setattr(life_signs, "find", find)
        monkeypatch.setattr(life_signs, "are_clients_served", lambda _: is_served)
        monkeypatch.setattr(Recovering, "seen", seen)
        action = Recovering({}, "east", PAIR, {})
        action.known = seen.known
        action.ask_silent_hosts()
        return asked, action.known

    return ask


# fmt: off
ASKED = {
    "both hosts answer": (down(STOPPED, STOPPED), {}),
    "a start of the cluster would fence it": (down(STOPPED, SILENT), {"b": False}),
    "Pacemaker fences it by itself": (down(ONLINE, SILENT), {}),
    "Pacemaker lacks the quorum for that": (down(ONLINE, SILENT, lacks_quorum=True), {"b": False}),
    "there is no fencing": (down(ONLINE, SILENT, has_fencing=False), {"b": False}),
    "the service runs": (pair(ACTIVE, SILENT, has_fencing=False), {}),
    "it has left": (down(ONLINE, SILENT, known=LEFT_B), {"b": True}),
    "a patch has it out": (down(ONLINE, SILENT, known={"patching": "b"}), {"b": True}),
}
# fmt: on


@pytest.mark.parametrize("name", ASKED)
def test_a_silent_host_is_asked_where_a_step_might_take_it_for_dead(ask, name):
    seen, expected = ASKED[name]
    asked, known = ask(seen)
    assert (asked, known.signs_of_life, known.is_reached) == (expected, {}, False)


@pytest.mark.parametrize(
    ("peer", "is_served", "is_reached"),
    [(STOPPED, True, True), (STOPPED, False, False), (ACTIVE, True, False)],
)
def test_served_clients_show_that_the_silent_host_has_the_service(ask, peer, is_served, is_reached):
    _, known = ask(pair(peer, SILENT, known=LEFT_B), "a ping", is_served)
    assert (known.signs_of_life, known.is_reached) == ({"b": "a ping"}, is_reached)


@pytest.mark.parametrize(("host", "is_reached"), [(ONLINE, True), (SILENT, False)])
def test_in_a_pause_served_clients_count_for_a_member_whose_minion_is_silent(ask, host, is_reached):
    _, known = ask(down(ONLINE, host, service={"unchecked": ("b",)}))
    assert known.is_reached is is_reached


@pytest.mark.parametrize(("is_shut_in", "asked"), [(True, "clients too"), (False, "hosts")])
def test_clients_are_asked_again_only_while_they_are_shut_out(monkeypatch, is_shut_in, asked):
    monkeypatch.setattr(
        Recovering, "seen", pair(ACTIVE, ONLINE, service={"is_shut_in": is_shut_in})
    )
    action, looks = Recovering({}, "east", PAIR, {}), []
    action.look, action.health = lambda: looks.append("clients too"), lambda: looks.append("hosts")
    action.look_at_hosts()
    assert looks == [asked]
