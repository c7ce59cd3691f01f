"""Which host of a pair carries the master, by this machine's real interfaces."""

import os

import pytest

from _cmha.master import own_host

NAME = os.uname().nodename
ELSEWHERE = {"id": "h1", "address": "203.0.113.11"}
PAIR = {"nodes": [ELSEWHERE, {"id": "h2", "address": "127.0.0.1"}]}


@pytest.fixture
def grains(monkeypatch):
    cached = {}
    monkeypatch.setattr(own_host.salt_internals, "cached_grains", lambda _, host: cached.get(host))
    return cached


@pytest.mark.parametrize(
    "cached", [None, {}, {"nodename": NAME}, {"nodename": f"{NAME.upper()}.example.com"}]
)
def test_the_host_with_an_address_of_this_machine_carries_the_master(grains, cached):
    grains["h2"] = cached
    assert own_host.find({}, PAIR) == "h2"
    (finding,) = own_host.find_for_preflight({}, PAIR)
    assert (finding.code, finding.severity, finding.host) == ("master-on-pair", "warning", "h2")


def test_a_host_that_only_shares_a_private_address_does_not_carry_the_master(grains):
    grains["h2"] = {"nodename": f"not-{NAME}"}
    assert own_host.find({}, PAIR) is None


def test_a_host_that_only_shares_the_name_does_not_carry_the_master(grains):
    grains["h1"] = {"nodename": NAME}
    assert own_host.find_for_preflight({}, {"nodes": [ELSEWHERE]}) == []
