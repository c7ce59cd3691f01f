"""Which pairs get a key for Corosync, whose it is, and what that costs."""

import pytest
from facts import AWAITED, answer, own_key

from _cmha.actions import key_sharing
from _cmha.master.client import HostError

PAIR = {"pair": "cms", "nodes": [{"id": "h1"}, {"id": "h2"}]}
SEALED = answer("cmha_host.seal_key")


class Master:
    def __init__(self):
        self.opts, self.jobs, self.pending = {}, [], {}

    def need(self, hosts, function, **options):
        self.jobs.append((hosts, function, options))
        return self.pending if function == "cmha_host.pending" else dict.fromkeys(hosts, SEALED)


@pytest.fixture
def master(monkeypatch):
    accepted = {"h1": "key of h1", "h2": "key of h2"}
    monkeypatch.setattr(
        key_sharing.salt_internals, "accepted_key", lambda _, host: accepted.get(host)
    )
    return Master()


def seen(first, second, **more):
    return key_sharing.with_keys(PAIR, {"h1": {"key": first, **more}, "h2": {"key": second}})


def hand_over(master, pair, is_test=False):
    return key_sharing.to_options(master, "east", pair, is_test)["pillar"]["cmha_sealed_key"]


@pytest.mark.parametrize("key", [None, own_key("a")])
def test_a_pair_that_has_its_key_or_wants_none_costs_no_job(master, key):
    assert key_sharing.to_options(master, "east", seen(key, key), False) == {}
    assert master.jobs == []


@pytest.mark.parametrize(
    ("first", "second", "sender", "foreseen"),
    [
        (own_key(None), own_key(None), "h1", "new"),
        (AWAITED, AWAITED, "h1", "new"),
        (own_key(None), own_key("b"), "h2", "b"),
        (own_key("a"), own_key("b", is_in_use=True), "h2", "b"),
        (own_key("a"), own_key("b"), "h1", "a"),
    ],
)
def test_the_key_in_use_stays_and_costs_one_job(master, first, second, sender, foreseen):
    assert hand_over(master, seen(first, second), is_test=True) == {"foreseen": foreseen}
    assert master.jobs == []
    handed = hand_over(master, seen(first, second))
    assert (handed["sealed"], handed["sender_key"]) == (SEALED, f"key of {sender}")
    options = {"label": handed["label"], "public_keys": {"h1": "key of h1", "h2": "key of h2"}}
    assert master.jobs == [([sender], "cmha_host.seal_key", options)]


def test_each_request_has_its_own_label(master):
    labels = {hand_over(master, seen(AWAITED, AWAITED))["label"] for _ in range(2)}
    assert [label.split()[:2] for label in labels] == [["east", "cms"]] * 2


def test_a_paused_pair_gets_no_first_key_but_its_replaced_host_does():
    assert "keys" not in seen(AWAITED, AWAITED, paused={"by": "root"})
    assert "keys" in seen(own_key("a"), own_key(None), paused={"by": "root"})


def test_hosts_that_were_too_slow_for_preflight_are_asked(master):
    master.pending = {"h1": {"key": own_key(None)}, "h2": {"key": own_key("b")}}
    assert hand_over(master, key_sharing.with_keys(PAIR, {}))["sender"] == "h2"


def test_without_an_accepted_key_pillar_has_to_have_the_key(master):
    pair = {**PAIR, "nodes": [{"id": "h1"}, {"id": "h3"}]}
    with pytest.raises(HostError, match="for h3: .*set corosync:authkey in pillar"):
        key_sharing.seal(master, "east", pair, "h1")
    assert master.jobs == []
