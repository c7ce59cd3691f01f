"""
How both hosts of a pair get the same key for Corosync, where pillar has none.

One job has one host seal its key, or a new one, and writes nothing. The sealed key then goes along with the
states that the hosts apply next, see ``cmha/shared_key.sls``. The master never sees the key itself.
"""

from __future__ import annotations

import secrets
from collections.abc import Mapping
from typing import Any

from _cmha.corosync import totem
from _cmha.master.client import HostError, Master
from _cmha.util import salt_internals
from _cmha.util.findings import ERROR, Finding
from _cmha.util.host_facts import OwnKey

Pair = Mapping[str, Any]
Keys = Mapping[str, OwnKey]  # by minion id

# In place of the fingerprint of a key that has yet to be made
_NEW = "new"


def find_unshared(answers: Mapping[str, Mapping[str, Any]]) -> Keys:
    """The keys of a pair's hosts, if one is missing or they differ; by ``Fitness`` or ``Pending``."""
    keys = {host: each["key"] for host, each in answers.items() if each["key"]}
    fingerprints = {each["fingerprint"] for each in keys.values()}
    is_shared = len(fingerprints) == 1 and None not in fingerprints
    return {} if len(keys) < len(answers) or is_shared else keys


def with_keys(pair: Pair, facts: Mapping[str, Mapping[str, Any]]) -> dict[str, Any]:
    """
    A pair for the orchestration or its plan: with ``keys``, if its hosts are to get one.

    ``facts`` has what preflight has seen. Where a host was too slow for that, ``keys`` is empty, and the
    hosts are asked when it is their turn.
    """
    hosts = _list_hosts(pair)
    if not facts.keys() >= set(hosts):
        return {**pair, "keys": {}}
    keys = find_unshared({host: facts[host] for host in hosts})
    # the first key needs a restart of the cluster, which a pause forbids
    is_paused = any(facts[host].get("paused") for host in hosts)
    if not keys or (is_paused and all(each["is_awaited"] for each in keys.values())):
        return dict(pair)
    return {**pair, "keys": keys}


def foresee(master: Master, pair: Pair) -> str | None:
    """The fingerprint of the key that the orchestration would give the hosts of a pair of ``with_keys``."""
    keys = _get_keys(master, pair)
    if not keys:
        return None
    return keys[_choose_sender(keys)]["fingerprint"] or _NEW


def to_options(master: Master, site: str, pair: Pair, is_test: bool) -> dict[str, Any]:
    """The options of ``state.apply`` that give the hosts of a pair of ``with_keys`` their key."""
    if is_test:
        fingerprint = foresee(master, pair)
        return {"pillar": {totem.HANDED_KEY: {"foreseen": fingerprint}}} if fingerprint else {}
    keys = _get_keys(master, pair)
    return {"pillar": seal_for_both(master, site, pair, keys)} if keys else {}


def seal_for_both(master: Master, site: str, pair: Pair, keys: Keys) -> dict[str, Any]:
    """As ``seal``, by the host whose key is the pair's."""
    return seal(master, site, pair, _choose_sender(keys))


def seal(master: Master, site: str, pair: Pair, sender: str) -> dict[str, Any]:
    """The pillar with which the pair's hosts take the sender's key. Raises ``HostError``."""
    # from the master's own store, since another minion could answer in a host's name
    public_keys = {host: _read_public_key(master, host) for host in _list_hosts(pair)}
    label = f"{site} {pair['pair']} {secrets.token_hex(16)}"
    answers = master.need([sender], "cmha_host.seal_key", label=label, public_keys=public_keys)
    sealed = answers[sender]
    handed = {"sealed": sealed, "label": label, "sender": sender, "sender_key": public_keys[sender]}
    return {totem.HANDED_KEY: handed}


def _get_keys(master: Master, pair: Pair) -> Keys:
    if "keys" not in pair:
        return {}
    return pair["keys"] or find_unshared(master.need(_list_hosts(pair), "cmha_host.pending"))


def _choose_sender(keys: Keys) -> str:
    """The key with which a Corosync runs stays; otherwise any key that is there."""
    return min(
        keys, key=lambda host: (not keys[host]["is_in_use"], not keys[host]["fingerprint"], host)
    )


def _read_public_key(master: Master, host: str) -> str:
    key = salt_internals.accepted_key(master.opts, host)
    if key is None:
        text = f"Corosync's key can't be encrypted for {host}: this master has no accepted key of that minion"
        advice = "set corosync:authkey in pillar (salt-run cmha.keygen creates a key)"
        error: HostError = HostError.of(Finding("host-error", ERROR, text, advice, host))
        raise error
    return key


def _list_hosts(pair: Pair) -> list[str]:
    return [node["id"] for node in pair["nodes"]]
