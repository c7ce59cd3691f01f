"""How a host comes back into its running cluster: what ``cmha.rejoin`` and ``cmha.recover`` both do."""

from __future__ import annotations

from typing import Any

from _cmha.actions import key_sharing, start
from _cmha.actions.pair import Pair, refusal
from _cmha.checks import joiners, service_state, status_fencing, status_service, takeover
from _cmha.master.client import HostError
from _cmha.pacemaker import feature_sets
from _cmha.reports import server_version
from _cmha.util import commands
from _cmha.util.findings import ERROR, Finding
from _cmha.util.host_facts import OwnKey

Report = dict[str, Any]


class Joining:
    """Checks and steps of an action. ``name`` is the node that joins; ``done`` gets lines on the steps."""

    def __init__(self, action: Pair) -> None:
        self._action = action
        self.has_tried_start = False
        # The peer, if the host that joins lacks its key for Corosync; see ``refuse_drift``
        self._key_sender: str | None = None

    def how_fenced(self, name: str, peer: str, event: Report) -> str:
        """With the reason, which the peer's log has: it was the one that decided. Where a person did, that
        would be the reason of an earlier fencing."""
        host, line = self._action.host_of[peer], status_fencing.line(name, event)
        if str(event["asked_by"]).startswith("stonith_admin"):
            return str(line)
        why = self._action.master.ask([host], "cmha_causes.why_fenced", name)[host]
        return f"{line}; reason: {why}" if isinstance(why, str) else str(line)

    def drawn_back(self, report: Report, name: str) -> list[str]:
        """What a move to that node has left behind, when the node died: it would be done after all."""
        return [
            each["id"]
            for each in self._action.move_constraints(report)
            if each["node"] == name and each["id"].startswith("cli-prefer")
        ]

    def moves_back(self, report: Report, name: str, peer: str, left: list[str]) -> str | None:
        """Whether Pacemaker takes the service away from the peer as soon as the node is there, and no failure
        counts any more."""
        # either member foresees that, and the peer's minion may be silent
        asked = [each for each in (peer, name) if report["nodes"][each] == "online"]
        is_there = report["nodes"][peer] in ("online", "silent")
        if service_state.of_report(report).active != peer or not is_there or not asked:
            return None
        host = self._action.host_of[asked[0]]
        then = self._action.master.need(
            [host], "crm_forecast.after_return", self._action.resource, name, cleared=left
        )[host]
        if then == [peer]:
            return None
        there = " and ".join(then) or "no host"
        return (
            f"Pacemaker then moves {self._action.resource} from {peer} to {there}, with an "
            "outage: a constraint prefers that node, with a higher score than resource-stickiness"
        )

    def clear(self, name: str, peer: str, left: list[str], done: list[str]) -> None:
        host = self._action.host_of[peer]
        with self._action.step(f"clear the constraint left by a move to {name}", [host]):
            self._action.master.need([host], "crm_resource.clear", self._action.resource, node=name)
        done.append(f"{' and '.join(left)} is cleared, so {self._action.resource} stays on {peer}")

    def refuse(self, report: Report, name: str, peer: str, service: str) -> None:
        host, peer_host = self._action.host_of[name], self._action.host_of[peer]
        # Pacemaker still lists what ran there when it left in order
        elsewhere = [node for node in service_state.of_report(report).listed if node != name]
        if report["nodes"][name] != "stopped":
            return
        self._refuse_if_being_fenced(report, name)
        if report["nodes"][peer] == "stopped":
            then = feature_sets.apart(report["pacemaker"])
            start = f"{commands.recover(self._action.site)} confirm=True starts the cluster on both hosts"
            raise HostError.of(
                Finding(
                    "cluster-stopped",
                    ERROR,
                    f"the cluster doesn't run on {peer} either, so there is no cluster to rejoin",
                    f"Once you know why both hosts went down: {then or start}",
                    separator=". ",
                )
            )
        if report["nodes"][peer] == "silent":
            raise HostError.of(
                Finding(
                    "peer-state-unknown",
                    ERROR,
                    f"cmha can't determine whether {self._action.resource} runs on {peer_host}: "
                    f"{report['silent'][peer_host]}",
                    f"Run {commands.recover(self._action.site)} to see how {host} can run the service alone",
                    peer_host,
                    separator=". ",
                )
            )
        if service not in ("running", "stopped") and elsewhere:
            raise HostError.of(
                Finding(
                    "service-state-unknown",
                    ERROR,
                    f"cmha can't determine whether {self._action.resource} is stopped on {host}: {service}",
                    "fix that first",
                    host,
                )
            )
        if service == "running" and elsewhere:
            raise HostError.of(
                Finding(
                    "service-runs-twice",
                    ERROR,
                    f"{self._action.resource} is {service} on {host} outside the cluster, and also runs on "
                    f"{' and '.join(elsewhere)}",
                    "stop the instance outside the cluster first: "
                    f"{status_service.how_to_stop(self._action.pair)}",
                    host,
                )
            )
        self._refuse_older(host, peer_host)
        self.refuse_wrong_servers(report, [name])

    def refuse_wrong_servers(self, report: Report, names: list[str]) -> None:
        """Before a step after which Pacemaker may start the service on these nodes."""
        action, opts = self._action, self._action.master.opts
        last_served = {}
        if "cachedir" in opts:
            last_served = server_version.load(opts, action.site, action.pair["pair"])
        hosts = [action.host_of[name] for name in names]
        wrong = joiners.find_in_report(action.pair, report, hosts, last_served)
        action.refuse_unless_forced(wrong, "refused: ")

    def refuse_drift(self, report: Report, name: str, peer: str) -> None:
        if report["nodes"][name] != "stopped":
            return
        peer_host = self._action.host_of[peer]
        planned = self._action.master.need([peer_host], "cmha_host.pending", planned=True)[
            peer_host
        ]
        # with cmha's corosync.conf the host would count as taken over
        accidents = list(takeover.to_findings(planned["takeover"], [peer_host]))
        if accidents:
            raise HostError.of(*accidents)
        risks = {
            "Corosync": f"{name} might not find {peer}",
            "SBD": f"fencing might not stop {name}",
        }
        for daemon, risk in risks.items():
            if keys := ", ".join(planned.get(daemon.lower()) or ()):
                text = f"{daemon} on {peer} differs from pillar in {keys}, so {risk}"
                advice = f"run the orchestration, which starts the cluster on {name} and updates both hosts"
                raise HostError.of(Finding("pillar-drift", ERROR, text, advice, peer_host))
        if planned["key"]:
            self._compare_keys(name, peer, planned["key"])

    def _compare_keys(self, name: str, peer: str, peers_key: OwnKey) -> None:
        host, peer_host = self._action.host_of[name], self._action.host_of[peer]
        key = self._action.master.need([host], "cmha_host.pending")[host]["key"]
        if not peers_key["is_awaited"]:
            is_same = key and key["fingerprint"] == peers_key["fingerprint"]
            self._key_sender = None if is_same else peer_host
        elif key and not key["is_awaited"]:
            text = f"Corosync on {peer} runs without a key, but {name} would use one, and not find {peer}"
            advice = f"run the orchestration, which gives both hosts a key and starts the cluster on {name}"
            raise HostError.of(Finding("pillar-drift", ERROR, text, advice, peer_host))

    def _seal_key(self) -> dict[str, Any]:
        action, sender = self._action, self._key_sender
        return key_sharing.seal(action.master, action.site, action.pair, sender) if sender else {}

    def _refuse_if_being_fenced(self, report: Report, name: str) -> None:
        """A fence agent that has timed out is run again, though the host has booted."""
        event, host = report["fencing"]["last"].get(name), self._action.host_of[name]
        if event and event["status"] == "pending":
            advice = f"rejoin after the fencing has finished and {host} has booted"
            raise refusal("fencing-pending", status_fencing.line(name, event), advice, host)

    def _refuse_older(self, host: str, peer_host: str) -> None:
        """Pacemaker lets nobody join who has become too old, and whose controller ends itself then."""
        sets = self._action.master.need([host, peer_host], "crm.feature_set")
        if feature_sets.may_join(sets[host], sets[peer_host]):
            return
        versions = self._action.master.need([host, peer_host], "crm.version")
        raise HostError.of(
            Finding(
                "pacemaker-too-old-to-join",
                ERROR,
                f"{host} has Pacemaker {versions[host]} (feature set {sets[host]}), which is too old to "
                f"join the cluster: {peer_host} is already running with {versions[peer_host]} (feature set "
                f"{sets[peer_host]})",
                f"Upgrade Pacemaker on {host} to at least {versions[peer_host]}, then rejoin",
                host,
                separator=". ",
            )
        )

    def bring_back(self, host: str, name: str, is_out: bool, done: list[str]) -> None:
        if is_out:
            start.note_preparation([host])
            with self._action.step(f"apply the states of cmha on {host}", [host]):
                self._action.apply([host], "cmha.host", "cmha.corosync", **self._seal_key())
            if self._key_sender:
                done.append(f"{host} has received Corosync's key from {self._key_sender}")
            if self._lacks_passwords(host):
                with self._action.step(f"store the fence device passwords on {host}", [host]):
                    self._action.apply([host], "cmha.fence_passwords")
            if self._action.pair.get("has_fence_devices"):
                self._refuse_if_being_fenced(self._action.health(), name)
            self.has_tried_start = True
            guard = start.guarded(self._action.master, self._action.pair, [host])
            with guard, self._action.step(f"start Corosync and Pacemaker on {host}", [host]):
                self._action.apply([host], "cmha.start")
            done.append(f"Corosync and Pacemaker run on {host}, both nodes are online")
        with self._action.step(f"clean up the failures on {name}", [host]):
            self.clean_up(host, node=name)
        done.append(f"failures on {name} are cleaned up")

    def clean_up(self, host: str, *resource: str, node: str) -> None:
        """Pacemaker forgets what runs there, too: until it has probed again, status would be wrong."""
        self._action.master.need([host], "crm_resource.cleanup", *resource, node=node)
        self._action.master.need(
            [host], "crm_resource.wait", self._action.pair["timeouts"]["started"]
        )

    def _lacks_passwords(self, host: str) -> bool:
        """As on a new disk. Others stay as they are: a new one is for both hosts to try."""
        if not self._action.pair.get("has_fence_devices"):
            return False
        return bool(self._action.master.need([host], "cmha_fencing.missing_passwords")[host])
