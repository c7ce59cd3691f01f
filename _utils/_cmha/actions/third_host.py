"""What the master asks of the minion that is a pair's quorum device: its address, and who uses it.

Only Salt's own functions are called there, since that minion may not have cmha's modules yet.
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from typing import Any

from _cmha.actions import step_findings
from _cmha.master.client import HostError, Interrupted, Master
from _cmha.util.findings import ERROR, Finding
from _cmha.util.host_facts import Fitness
from _cmha.util.ip_addresses import is_address

Opts = dict[str, Any]
Pair = Mapping[str, Any]

# corosync-qnetd-tool(8) has the port behind it, and an IPv4 client of an IPv6 socket as ::ffff:192.0.2.11
_CLIENT = re.compile(r"^\s*Client address:\s*(?:::ffff:)?(\S+):\d+\s*$", re.MULTILINE)


def locate(opts: Opts, name: str, site: str, pair: Pair) -> dict[str, Any]:
    """The orchestration's step that gives the nodes the device's address, and a way through its firewall."""
    ret = {"name": name, "result": True, "changes": {}}
    try:
        chosen = _choose_address(Master(opts), pair, keep=not opts["test"])
        if pair["opens_firewall"] and not opts["test"]:
            clients = {"cmha_qnetd_clients": [node["address"] for node in pair["nodes"]]}
            Master(opts).apply([pair["qnetd"]], "cmha.qnetd_firewall", pillar=clients)
    except HostError as error:
        failed = {**ret, "result": False, "comment": str(error)}
        return dict(step_findings.add(failed, error.findings))
    changes = {
        host: {"device": each} for host, each in chosen.items() if each["old"] != each["new"]
    }
    addresses = " and ".join(sorted({each["new"] for each in chosen.values()}))
    return {
        **ret,
        "result": None if changes and opts["test"] else True,
        "changes": changes,
        "comment": f"the quorum device {pair['qnetd']} has the address {addresses}",
    }


def is_located(master: Master, pair: Pair, facts: Sequence[Fitness]) -> bool:
    """Whether that step has nothing to do. Raises ``HostError``."""
    if not pair["finds_device"]:
        return True
    return {each.get("device_host") for each in facts} <= set(_list_addresses(master, pair))


def find_namesake(opts: Opts, pair: Pair, facts: Mapping[str, Fitness]) -> list[Finding]:
    """Before a pair gets the device, which tells clusters apart by their names alone."""
    if (
        not pair["qnetd"]
        or len(facts) < 2
        or not all(each.get("device_is_new") for each in facts.values())
    ):
        return []
    third, name = pair["qnetd"], pair["cluster_name"]
    command = ["corosync-qnetd-tool", "-l", "-c", name]
    how = {"python_shell": False, "ignore_retcode": True}
    said = Master(opts).ask([third], "cmd.run_stdout", command, **how)[third]
    if isinstance(said, Interrupted):
        raise said
    own = {address for each in facts.values() for address in each["addresses"]}
    others = sorted(set(_CLIENT.findall(said) if isinstance(said, str) else ()) - own)
    if not others:
        return []
    path = f"cmha:pairs:{pair['pair']}:cluster_name"
    text = (
        f"another cluster named {name}, on {' and '.join(others)}, already uses the quorum device on "
        f"{third}, which requires a unique name for each cluster"
    )
    return [
        Finding(
            "cluster-name-taken", ERROR, text, f"change {path}, or name another qnetd", path=path
        )
    ]


def _choose_address(master: Master, pair: Pair, keep: bool) -> dict[str, dict[str, str]]:
    hosts = [node["id"] for node in pair["nodes"]]
    arguments = (pair["qnetd"], _list_addresses(master, pair), pair["nodes"][0]["address"])
    return dict(master.need(hosts, "cmha_qdevice.choose_address", *arguments, keep=keep))


def _list_addresses(master: Master, pair: Pair) -> list[str]:
    """Of the same version of IP as the pair's."""
    third, is_six = pair["qnetd"], ":" in pair["nodes"][0]["address"]
    said = master.need([third], "network.ip_addrs6" if is_six else "network.ip_addrs")[third]
    addresses = [each for each in said if is_address(each) and not each.startswith("fe80:")]
    if not addresses:
        text = f"{third}, the quorum device, has no IPv{6 if is_six else 4} address"
        advice = "set corosync:quorum:device:net:host to an address at which both nodes reach it"
        raise HostError.of(Finding("qdevice-unreachable", ERROR, text, advice, third))
    return addresses
