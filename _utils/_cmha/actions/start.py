"""
What surrounds each start of Corosync and Pacemaker: packets of full size are tried before it, a host that has
booted since its states were applied isn't started, and a host on which it fails is taken out again.
"""

from __future__ import annotations

import contextlib
import time
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from _cmha.checks import mtu
from _cmha.master.client import HostError, Interrupted, Master, is_silent
from _cmha.util.findings import ERROR, Finding

_OUTCOMES = {
    "out": "Corosync and Pacemaker don't run on {host}",
    "stopped": "{host} is out of the cluster again: Corosync and Pacemaker are stopped there",
    "killed": "{host} is out of the cluster again: {daemons} didn't stop, and had to be killed",
    "kept": "The cluster is left running on {host}, since {why}",
    "hangs": (
        "{daemons} doesn't stop on {host}, and cmha doesn't kill it, since {why}. Pacemaker on {peer} may "
        "be blocked as a result; fix the cause, or power {host} off"
    ),
}

# By host, when this process began to apply its states
_prepared: dict[str, float] = {}


class _NotStartedError(HostError):
    """There is nothing to take out."""


def note_preparation(hosts: Sequence[str]) -> None:
    _prepared.update(dict.fromkeys(hosts, time.monotonic()))


def probe_packets(master: Master, hosts: Sequence[str]) -> dict[str, Any]:
    """By host that answers, what ``cmha_host.packets`` says. Both are asked in one job."""
    answers = master.ask(list(hosts), "cmha_host.packets")
    return {host: answer for host, answer in answers.items() if isinstance(answer, dict)}


def refuse_small_mtu(master: Master, pair: Mapping[str, Any]) -> None:
    """Raises ``HostError`` where a link loses Corosync's largest packets, unless pillar ignores that."""
    if mtu.CHECK in pair.get("ignored", ()):
        return
    findings = list(mtu.find_lost_packets(probe_packets(master, _hosts(pair))))
    if findings:
        raise HostError.of(*findings)


@contextlib.contextmanager
def guarded(master: Master, pair: Mapping[str, Any], hosts: Sequence[str]) -> Iterator[None]:
    """Around a start on hosts where Pacemaker doesn't run. A ``HostError`` then also says what became of
    them."""
    try:
        if hosts:
            refuse_small_mtu(master, pair)
        if set(hosts) == set(_hosts(pair)):
            _shorten_first_election(master, list(hosts))
        _refuse_booted(master, hosts)
        yield
    except (Interrupted, _NotStartedError):  # the start goes on, or hasn't begun
        raise
    except HostError as error:
        outcomes = [_take_out(master, pair, host) for host in hosts]
        raise error.retold(". ".join([str(error), *outcomes])) from None


def without_pacemaker(master: Master, hosts: Sequence[str]) -> list[str]:
    """The hosts that say so. One that doesn't answer may be in its cluster."""
    return [host for host, runs in master.ask(list(hosts), "crm.running").items() if runs is False]


def _refuse_booted(master: Master, hosts: Sequence[str]) -> None:
    """A boot takes firewall rules away. By the time that a host has been up, since its clock may be wrong."""
    since = {host: _prepared.pop(host) for host in hosts if host in _prepared}
    asked = time.monotonic()
    for host, up in (master.ask(list(since), "cmha_causes.up") if since else {}).items():
        if isinstance(up, Interrupted):
            raise up
        if is_silent(up):
            raise _NotStartedError.of(*up.findings, lead="refused, nothing was started: ")
        if isinstance(up, (int, float)) and up < asked - since[host]:
            text = f"{host} has booted since its states were applied, and its firewall rules may be missing"
            advice = "find out why it rebooted, then run this command again"
            finding = Finding("host-rebooted", ERROR, text, advice, host)
            raise _NotStartedError.of(finding, lead="refused, nothing was started: ")


def _shorten_first_election(master: Master, hosts: list[str]) -> None:
    """Only of a new cluster. Of two versions, the newer one mustn't be DC before the other has joined. If
    this fails, the start only takes longer."""
    if all(each is True for each in master.ask(hosts, "cib_disk.is_new").values()):
        first, second = master.ask(hosts, "crm.feature_set").values()
        if isinstance(first, str) and first == second:
            master.ask(hosts, "cib_disk.begin")


def _hosts(pair: Mapping[str, Any]) -> list[str]:
    return [node["id"] for node in pair["nodes"]]


def _take_out(master: Master, pair: Mapping[str, Any], host: str) -> str:
    (peer,) = (each for each in _hosts(pair) if each != host)
    objections = _objections(master, host, peer)
    try:
        with master.printed(f"stop Pacemaker and Corosync on {host} after the failed start"):
            answer = master.need([host], "cmha_start.take_out", pair["resource"], **objections)[
                host
            ]
    except HostError as error:
        return f"Corosync may still run on {host}, and block Pacemaker on {peer}: {error}"
    return _OUTCOMES[answer["outcome"]].format_map({**answer, "host": host, "peer": peer})


def _objections(master: Master, host: str, peer: str) -> dict[str, str]:
    """What the peer has against a stop of the host, or against force. In doubt it has something."""
    ended_alone = master.ask([peer], "crm_forecast.ended_alone")[peer]
    if isinstance(ended_alone, HostError):
        return {"keep": f"cmha can't tell whether {peer} would keep running alone ({ended_alone})"}
    if ended_alone:
        return {"keep": f"SBD would reboot {peer} as soon as it is alone"}
    fences = master.ask([peer], "cmha_fencing.on")[peer]
    if isinstance(fences, HostError):
        return {"spare": f"{peer} might fence {host} ({fences})"}
    return {"spare": f"{peer} would fence {host}"} if fences else {}
