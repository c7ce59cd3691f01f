"""What in a pair's pillar can work, and may not be what was meant. Preflight warns of it."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from typing import Any

from _cmha.pacemaker import values
from _cmha.pillar import paths, resource_conflicts, validators
from _cmha.util.errors import in_pillar
from _cmha.util.findings import WARNING, Finding

Pair = dict[str, Any]
Place = Callable[..., str]
# The pillar path, what is doubtful, and what to do
Doubt = tuple[str, str, str]

# Sites far apart say 30 s
_LONGEST_COROSYNC_SECONDS = 300
_COROSYNC_DELAYS = {
    "totem:token": "Corosync would detect a failed host",
    "totem:consensus": "Corosync would form a new membership without a failed host",
    "quorum:device:timeout": "Corosync would detect a failed quorum device",
    "quorum:device:sync_timeout": "Corosync would time out on the quorum device in a membership change",
}
_LEAST_TIMEOUT_SECONDS = {"online": 5, "started": 20}
_MOST_CLOCK_SECONDS = 3600
_MONITOR_SECONDS = (1, 600)
_OPERATION_TIMEOUT_SECONDS = (5, 7200)
_NO_UNIT = "a number without a unit is seconds"


def of_pair(pair: Pair, checked: dict[str, Any]) -> list[Finding]:
    """The warnings on a pair whose layers of settings have become one. ``checked`` is the site's pillar."""

    def of_corosync(path: str) -> str:
        return str(paths.place_of(pair["places"], pair["pair"], path))

    def of_setting(key: str) -> str:
        return str(paths.of_setting(checked, pair, key))

    doubts = (
        *_of_settings(pair, of_setting),
        *_of_cluster_name(pair, checked),
        *_of_third_host(pair, checked, of_setting),
        *_of_corosync_times(pair["corosync"], of_corosync),
        *_of_votes(pair, of_corosync),
        *_of_threshold(pair, paths.of_pacemaker(checked, pair)),
        *_of_operations(pair, paths.of_pacemaker(checked, pair)),
    )
    return [
        in_pillar(path, Finding("pillar-doubtful", WARNING, text, advice))
        for path, text, advice in doubts
    ]


def _of_settings(pair: Pair, at: Place) -> Iterator[Doubt]:
    for key, least in _LEAST_TIMEOUT_SECONDS.items():
        seconds = pair["timeouts"][key]
        if seconds < least:
            text = (
                f"is {seconds} s, so cmha may time out and report a failure while a healthy cluster "
                "is still starting"
            )
            yield f"{at('timeouts')}:{key}", text, f"set at least {least}"
    seconds = pair["preflight"]["clock_difference"]
    if seconds > _MOST_CLOCK_SECONDS:
        text = f"is {seconds} s, so preflight accepts clocks that are over an hour apart"
        yield (
            f"{at('preflight')}:clock_difference",
            text,
            "synchronize the clocks, and remove this setting",
        )
    for name in pair["versions"]:
        if not validators.is_of_the_cluster(name):
            text = (
                "isn't a cluster package, but cmha would restart the cluster to change its version"
            )
            yield (
                f"{at('versions')}:{name}",
                text,
                "manage this package with a Salt state of your own",
            )


def _of_cluster_name(pair: Pair, checked: dict[str, Any]) -> Iterator[Doubt]:
    name = pair["cluster_name"]
    first = next(key for key, each in checked["pairs"].items() if each.get("cluster_name") == name)
    if first != pair["pair"]:
        text = (
            f"pair {first} also has the cluster name {name}, so logs and tools show the same name for both "
            "clusters"
        )
        yield f"cmha:pairs:{pair['pair']}:cluster_name", text, "give each pair its own cluster name"


def _of_third_host(pair: Pair, checked: dict[str, Any], at: Place) -> Iterator[Doubt]:
    """A rack or a hypervisor usually holds one host of each pair."""
    third = pair["qnetd"]
    for name, other in checked["pairs"].items():
        if third in other.get("nodes", ()):
            ids = " or ".join(node["id"] for node in pair["nodes"])
            text = (
                f"{third} is a host of the pair {name}. If {third} is lost together with {ids}, as in one "
                f"rack, the remaining host of {pair['pair']} has no quorum, and stops its service. With the "
                "quorum devices of both pairs in that rack, its loss stops both services"
            )
            yield at("qnetd"), text, "name a host outside both pairs, such as the database's"


def _of_corosync_times(corosync: dict[str, Any], at: Place) -> Iterator[Doubt]:
    for path, what in _COROSYNC_DELAYS.items():
        *sections, key = path.split(":")
        section = corosync
        for name in sections:
            section = section.get(name, {})
        if section.get(key, 0) > _LONGEST_COROSYNC_SECONDS * 1000:
            text = f"is in milliseconds, so {what} only after {section[key] // 1000} s"
            yield at(path), text, f"set at most {_LONGEST_COROSYNC_SECONDS * 1000}"
    # corosync.conf(5) asks for 1.2 times token, and calls less than that safe for two nodes
    consensus, token = corosync["totem"].get("consensus"), corosync["totem"].get("token") or 3000
    if consensus and consensus < token * 1.2:
        text = f"is {consensus} ms, less than 1.2 times token ({int(token * 1.2)} ms)"
        yield (
            at("totem:consensus"),
            text,
            "remove this setting, so that Corosync calculates the value",
        )


def _of_votes(pair: Pair, at: Place) -> Iterator[Doubt]:
    quorum = pair["corosync"]["quorum"]
    heuristics = quorum.get("device", {}).get("heuristics", {})
    commands = [key for key in heuristics if key.startswith("exec_")]
    mode = "quorum:device:heuristics:mode"
    if commands and "mode" not in heuristics:
        yield (
            at(mode),
            f"is missing and defaults to off, so {commands[0]} is never run",
            "set on or sync",
        )
    if not commands and heuristics.get("mode", "off") != "off":
        text = f"is {heuristics['mode']}, but no command is defined with exec_NAME"
        yield at(mode), text, "add a command, or remove this setting"
    for node in pair["nodes"]:
        if (
            node.get("quorum_votes", 1) > 1
            and quorum.get("two_node")
            and not quorum.get("auto_tie_breaker")
        ):
            path = f"cmha:pairs:{pair['pair']}:nodes:{node['id']}:quorum_votes"
            yield (
                path,
                "has no effect, because with two_node each node has quorum by itself",
                "remove this setting",
            )


def _of_threshold(pair: Pair, at: Place) -> Iterator[Doubt]:
    keys, seconds = resource_conflicts.gives_up_at_once(pair)
    if keys:
        text = f"is 1: after a crash the server may fail its first start, and stay stopped for {seconds} s"
        yield at(*keys), text, "set it to 3, or use the resource agent ocf:cm:server"


def _of_operations(pair: Pair, at: Place) -> Iterator[Doubt]:
    service = pair["service"]
    for name in ("start", "stop", "monitor"):
        for operation, place in resource_conflicts.operations(pair, name, at):
            seconds, (least, most) = _seconds(operation, "timeout"), _OPERATION_TIMEOUT_SECONDS
            if 0 < seconds < least:
                text = (
                    f"is only {seconds:g} s, and Pacemaker counts a {name} of {service} that takes longer "
                    "as failed"
                )
                yield place("timeout"), text, f"set at least {least}s"
            if seconds > most:
                text = f"is {seconds:.0f} s, so Pacemaker would wait that long if a {name} of {service} hangs"
                yield place("timeout"), text, f"{_NO_UNIT}; set it to 300s"
    monitors = resource_conflicts.operations(pair, "monitor", at)
    of_monitors = [list(_of_monitor(each, place, service)) for each, place in monitors]
    if of_monitors and all(of_monitors):  # one that watches well is enough
        yield from of_monitors[0]


def _of_monitor(monitor: dict[str, Any], at: Place, service: str) -> Iterator[Doubt]:
    least, most = _MONITOR_SECONDS
    if 0 < (seconds := _seconds(monitor, "interval")) < least:
        yield (
            at("interval"),
            f"is only {seconds:g} s, so {service} is checked almost continuously",
            "set 30s",
        )
    for key, advice in (
        ("interval", f"{_NO_UNIT}; set 30s"),
        ("start-delay", "remove this setting"),
    ):
        if (seconds := _seconds(monitor, key)) > most:
            text = f"is {seconds:.0f} s, so Pacemaker may take that long to notice that {service} has died"
            yield at(key), text, advice
    if (on_fail := str(monitor.get("on-fail")).lower()) in ("block", "stop"):
        yield (
            at("on-fail"),
            f"is {on_fail}, so {service} stays down after a failure",
            "remove this setting",
        )


def _seconds(operation: dict[str, Any], key: str) -> float:
    """0 where it is missing, or no duration: that is refused where its section is checked."""
    milliseconds = values.duration(str(operation.get(key, "0")))
    return milliseconds / 1000 if isinstance(milliseconds, int) else 0
