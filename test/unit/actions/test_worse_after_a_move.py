"""A move after which clients or agents fare worse than before goes back."""

import facts
import pytest
from facts import NEEDS
from masters import PAIR

from _cmha.actions import clients
from _cmha.actions.failover import failover
from _cmha.cloudera import client_check
from _cmha.master.client import HostError

BEHIND = {**PAIR, "clients": {"host": "cm.example.com", "port": 7180, "role": "server"}}
NODES = [{"id": each, "name": each} for each in ("m1", "m2")]
MGMT = {**PAIR, "pair": "mgmt", "role": "agent", "nodes": NODES}
REFUSED = {"admission": {**NEEDS["admission"], "refusal": "unknown ca"}}
HUNG_UP = {"admission": None, "late": {"server": "cm.example.com:7182"}}
CUT_OFF = {"reach": {**NEEDS["reach"], "fault": "no answer"}}
STAYS, GOES_BACK = (["cms2"], []), (["cms1"], ["client-address-not-served"])


@pytest.fixture
def statuses(pair, master, clock, monkeypatch):
    """By node, the status of its login page."""
    by_node = {"cms1": 200, "cms2": 200}
    monkeypatch.setattr(client_check, "_get", lambda *_, **__: (by_node[pair.where[0]], ""))
    monkeypatch.setattr(clients, "time", clock)
    return by_node


def outcome(pair, outline, **options):
    done = failover({}, "east", outline, **options)
    return pair.where, [each.code for each in done.get("findings", ())]


@pytest.mark.parametrize("asker", ["master", "hosts"])
@pytest.mark.parametrize(
    ("before", "after", "expected"),
    [
        (200, 403, GOES_BACK),
        (200, 401, GOES_BACK),
        (302, 400, GOES_BACK),
        (403, 403, STAYS),
        (403, 200, STAYS),
        (200, 302, STAYS),
        (200, 429, STAYS),
    ],
)
def test_only_a_new_refusal_of_clients_takes_a_move_back(  # noqa: PLR0917
    statuses, pair, monkeypatch, asker, before, after, expected
):
    statuses.update(cms1=before, cms2=after)
    if asker == "hosts":
        fault = client_check.fault
        monkeypatch.setattr(client_check, "fault", lambda *_, **__: "no connection")
        pair.answers["cmha_clients.ask"] = lambda _, times, **address: {
            "fault": fault(client_check.Address(**address))
        }
    assert outcome(pair, BEHIND) == expected


@pytest.mark.parametrize(
    ("outline", "force", "expected"),
    [(PAIR, False, GOES_BACK), (PAIR, True, STAYS), (BEHIND, False, STAYS)],
)
def test_the_targets_own_client_decides_only_without_a_client_address(  # noqa: PLR0917
    statuses, pair, actions, outline, force, expected
):
    pair.answers["cmha_move.move"] = lambda host, *words, **named: {
        **pair.move(host, *words, **named),
        **({"refusal": "HTTP status 403"} if host == "h2" else {}),
    }
    assert outcome(pair, outline, force=force) == expected
    # status can't see from afar what clients would meet there
    assert ("cmha_served.note_failure h2" in actions) == (expected == GOES_BACK)


@pytest.mark.parametrize(
    ("before", "after", "expected"),
    [
        (({}, {}), (REFUSED, REFUSED), GOES_BACK),
        (({}, {}), (HUNG_UP, HUNG_UP), GOES_BACK),
        ((HUNG_UP, HUNG_UP), (REFUSED, REFUSED), STAYS),
        (({}, None), (CUT_OFF, None), GOES_BACK),
        (({}, {}), ({}, {}), STAYS),
        ((REFUSED, REFUSED), (REFUSED, REFUSED), STAYS),
        (({}, {}), (CUT_OFF, {}), STAYS),
        (({}, {}), (None, None), STAYS),
    ],
)
def test_only_a_server_that_newly_shuts_out_all_agents_takes_a_move_back(
    statuses, pair, before, after, expected
):
    """What the two hosts of the Management Service meet; ``None`` for one that is down."""

    def health(host, known):
        met = dict(zip(("m1", "m2"), before if pair.where == ["cms1"] else after))
        if host not in met:
            return pair.health(host, known)
        if met[host] is None:
            return HostError("no answer")
        return facts.health(None, needs={**NEEDS, **met[host]})

    pair.answers["cmha_host.health"] = health
    assert outcome(pair, {**BEHIND, "agents": [MGMT]}) == expected


@pytest.mark.parametrize(("is_silent_at_first", "before"), [(False, 1), (True, 2)])
def test_one_look_at_the_agents_before_a_move_is_enough_if_both_answer(
    statuses, pair, is_silent_at_first, before
):
    asked_while = []

    def health(host, known):
        if host not in ("m1", "m2"):
            return pair.health(host, known)
        asked_while.extend(pair.where if host == "m1" else ())
        if is_silent_at_first and len(asked_while) == 1:
            return HostError("no answer")
        return facts.health(None, needs=NEEDS)

    pair.answers["cmha_host.health"] = health
    assert outcome(pair, {**BEHIND, "agents": [MGMT]}) == STAYS
    assert asked_while == ["cms1"] * before + ["cms2"]
