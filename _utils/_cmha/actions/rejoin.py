"""
A host that was down comes back into its cluster, when a person has seen why.
"""

import functools
from dataclasses import replace

from _cmha.actions import proof
from _cmha.actions import start as cmha_start
from _cmha.actions.pair import Pair, refusal
from _cmha.checks import outlook as cmha_outlook
from _cmha.checks import standby, takeover
from _cmha.checks import status_fencing as cmha_fenced
from _cmha.checks import status_service as cmha_service
from _cmha.master.client import HostError
from _cmha.pacemaker import crm_mon
from _cmha.pacemaker import feature_sets as pacemaker_versions
from _cmha.util import commands as cmha_advice
from _cmha.util.findings import ERROR, Finding, join


def rejoin(opts, site, pair, host, confirm=False):
    """
    Show why a host is out of its cluster, and, confirmed, bring it back.

    opts, site, pair
        See ``cmha_reconfigure.reconfigure``.
    host
        Minion id of the host.
    confirm
        Start its cluster. Without it nothing is touched.

    Returns a mapping: ``host``; ``service`` (see ``cmha_status.judge``); ``failures``; ``fenced``, a line on
    the fencing that has put it out, or ``None``; ``causes`` (see ``cmha_causes.causes``); ``done``,
    lines on what was done; ``next``, a line on what to do now, or ``None``; ``error``, a line, or ``None``,
    and with it ``findings``.
    """
    return Rejoin(opts, site, pair).run(host, confirm)


# Of a node that is neither in its cluster nor out of it: what it does, and the advice
_ON_ITS_WAY = {
    "pending": (
        "is joining its cluster",
        "try again in a minute. If it is still joining then, run there: journalctl --unit=pacemaker",
    ),
    "shutting down": ("is leaving its cluster", "try again when that has ended"),
}


class Rejoin(Pair):
    action = "rejoin"
    _has_tried_start = False

    def run(self, host, confirm):
        name, peer = self.name_of[host], self.peer_of(self.name_of[host])
        done = {"host": host, "done": [], "next": None, "error": None, "causes": None}
        report = self.health()
        failures = [each for each in report["failures"] if each["node"] == name]
        state = report["nodes"][name]
        fenced = None if crm_mon.is_in(state) else report["fencing"]["last"].get(name)
        done["fenced"] = self._how_fenced(name, peer, fenced) if fenced else None
        done.update(service=report["service"], failures=failures)
        try:
            if host in report["silent"]:
                raise HostError.of(report["silent"][host])
            if host in report["hangs"]:
                raise _hanging(host, report["hangs"][host])
            if state in ("offline", "unclean"):
                raise HostError.of(
                    Finding(
                        "split-brain",
                        ERROR,
                        f"{host}: its cluster runs, and is {state} for {peer}: they don't hear each other",
                        "check the network and the firewalls between them",
                        host,
                    )
                )
            if state in _ON_ITS_WAY:
                does, advice = _ON_ITS_WAY[state]
                raise HostError.of(
                    Finding("node-not-online", ERROR, f"{host} {does}", advice, host)
                )
            out = state == "stopped"
            if not out and not failures:
                done["next"] = self._nothing(report, name)
                return done
            done["causes"] = self.master.need([host], "cmha_causes.causes")[host]
            if fenced and cmha_fenced.is_history(fenced, done["causes"].get("cib_written")):
                done["fenced"] = None
            self._refuse(report, name, peer, done["causes"]["service"])
            self._refuse_drift(report, name, peer)
            left = self._drawn_back(report, name) if out else []
            moves = self._moves_back(report, name, peer, left)
            if moves:
                lead = f"refused, Pacemaker would move {self.resource} away from {peer}, and "
                self.refuse_if_unfit(report, name, lead)
            if not confirm:
                self._refuse_small_mtu(report, name)
                done["next"] = self._what_it_does(host, peer, out, left, moves)
                done["next"] = ". ".join([done["next"], *self._why_unfit(report, name)])
            else:
                if left:
                    self._clear(name, peer, left, done["done"])
                done["done"] += [moves] if moves else []
                self._take_in(report, host, out, done["done"])
        except HostError as error:
            done.update(error.to_report())
            if self._has_tried_start:  # the error has the newer log lines
                done["causes"] = {**done["causes"], "logs": {}}
        return done

    def _nothing(self, report, name):
        state = report["nodes"][name]
        why = _why_it_takes_nothing_over(report) if state != "online" else []
        if state == "online" and not report["service"]["nodes"]:
            why = [f"but {self.resource} runs on no host, see salt-run cmha.status"]
        why = why or self._why_unfit(report, name)
        return join([f"nothing to do: {name} is in the cluster ({state})", *why])

    def _why_unfit(self, report, name):
        is_active = name in report["service"]["seen"]
        why = [] if is_active else standby.why_unfit(report, self.host_of[name])
        return [f"{self.resource} would not work on {name}: {join(why)}"] if why else []

    def _what_it_does(self, host, peer, out, left, moves):
        command = f"salt-run cmha.rejoin node={host} confirm=True"
        line = f"{host} can rejoin; once you know why it went down, run: {command}"
        if not out:
            line = f"{host} is in its cluster, with failures; to clean them up, run: {command}"
        if left:
            line += (
                f", which first clears {' and '.join(left)}: an earlier move left that constraint, and it "
                f"would take {self.resource} away from {peer}"
            )
        return f"{line}. {moves}" if moves else line

    def _how_fenced(self, name, peer, event):
        """With the reason, which the peer's log has: it was the one that decided. Where a person did, that
        would be the reason of an earlier fencing."""
        host, line = self.host_of[peer], cmha_fenced.line(name, event)
        if str(event["asked_by"]).startswith("stonith_admin"):
            return line
        why = self.master.ask([host], "cmha_causes.why_fenced", name)[host]
        return f"{line}; why: {why}" if isinstance(why, str) else line

    def _drawn_back(self, report, name):
        """What a move to that node has left behind, when the node died: it would be done after all."""
        return [
            each["id"]
            for each in self.move_constraints(report)
            if each["node"] == name and each["id"].startswith("cli-prefer")
        ]

    def _moves_back(self, report, name, peer, left):
        """Whether Pacemaker takes the service away from the peer as soon as the node is there, and no failure
        counts any more."""
        if report["service"]["nodes"] != [peer] or report["nodes"][peer] != "online":
            return None
        host = self.host_of[peer]
        then = self.master.need(
            [host], "crm_forecast.after_return", self.resource, name, cleared=left
        )[host]
        if then == [peer]:
            return None
        return (
            f"Pacemaker then moves {self.resource} from {peer} to {' and '.join(then) or 'no host'}, with an "
            "outage: a constraint prefers that node, with a higher score than resource-stickiness"
        )

    def _clear(self, name, peer, left, done):
        host = self.host_of[peer]
        with self.step(f"clear what a move to {name} has left", [host]):
            self.master.need([host], "crm_resource.clear", self.resource, node=name)
        done.append(f"{' and '.join(left)} is cleared, so {self.resource} stays on {peer}")

    def _refuse(self, report, name, peer, service):
        host, peer_host = self.host_of[name], self.host_of[peer]
        # Pacemaker still lists what ran there when it left in order
        elsewhere = [node for node in report["service"]["nodes"] if node != name]
        if report["nodes"][name] != "stopped":
            return
        self._refuse_if_being_fenced(report, name)
        if report["nodes"][peer] == "stopped":
            then = pacemaker_versions.apart(report["pacemaker"])
            start = f"{cmha_advice.recover(self.site)} confirm=True starts both"
            raise HostError.of(
                Finding(
                    "cluster-stopped",
                    ERROR,
                    f"the cluster doesn't run on {peer} either, so nothing has failed over",
                    f"Once you know why both went down: {then or start}",
                    separator=". ",
                )
            )
        if report["nodes"][peer] == "silent":
            raise HostError.of(
                Finding(
                    "peer-state-unknown",
                    ERROR,
                    f"nobody knows whether {self.resource} runs on {peer_host}: "
                    f"{report['silent'][peer_host]}",
                    f"{cmha_advice.recover(self.site)} says how {host} can serve alone",
                    peer_host,
                    separator=". ",
                )
            )
        if service not in ("running", "stopped") and elsewhere:
            raise HostError.of(
                Finding(
                    "service-state-unknown",
                    ERROR,
                    f"nobody can tell whether {self.resource} is stopped on {host}: {service}",
                    "mend that first",
                    host,
                )
            )
        if service == "running" and elsewhere:
            raise HostError.of(
                Finding(
                    "service-runs-twice",
                    ERROR,
                    f"{self.resource} on {host} is {service}, outside the cluster, while it runs on "
                    f"{' and '.join(elsewhere)}",
                    f"stop it there first: {cmha_service.how_to_stop(self.pair)}",
                    host,
                )
            )
        self._refuse_older(host, peer_host)
        if elsewhere and not report["paused"]:  # a crash would start a newer server unasked
            unfit = standby.why_unfit(report, host)
            other = [each for each in unfit if each.code == "cloudera-version-mismatch"]
            self.refuse_unless_forced(other, "refused: ")

    def _refuse_drift(self, report, name, peer):
        if report["nodes"][name] != "stopped":
            return
        peer_host = self.host_of[peer]
        planned = self.master.need([peer_host], "cmha_host.pending", planned=True)[peer_host]
        # with cmha's corosync.conf the host would count as taken over
        accidents = list(takeover.to_findings(planned.get("takeover", {}), [peer_host]))
        if accidents:
            raise HostError.of(*accidents)
        risks = {
            "Corosync": f"{name} might not find {peer}",
            "SBD": f"fencing might not stop {name}",
        }
        for daemon, risk in risks.items():
            if keys := ", ".join(planned.get(daemon.lower()) or ()):
                text = f"{daemon} on {peer} differs from pillar in {keys}, so {risk}"
                advice = f"run the orchestration, which starts {name} and changes both hosts"
                raise HostError.of(Finding("pillar-drift", ERROR, text, advice, peer_host))

    def _refuse_if_being_fenced(self, report, name):
        """A fence agent that has timed out is run again, though the host has booted."""
        event, host = report["fencing"]["last"].get(name), self.host_of[name]
        if event and event["status"] == "pending":
            advice = f"rejoin when that has ended, and {host} has booted"
            raise refusal("fencing-pending", cmha_fenced.line(name, event), advice, host)

    def _refuse_small_mtu(self, report, name):
        """A confirmed rejoin tries that later, when the host has its firewall rules."""
        if report["nodes"][name] == "stopped":
            cmha_start.refuse_small_mtu(self.master, self.pair)

    def _refuse_older(self, host, peer_host):
        """Pacemaker lets nobody join who has become too old, and whose controller ends itself then."""
        sets = self.master.need([host, peer_host], "crm.feature_set")
        if pacemaker_versions.may_join(sets[host], sets[peer_host]):
            return
        versions = self.master.need([host, peer_host], "crm.version")
        raise HostError.of(
            Finding(
                "pacemaker-too-old-to-join",
                ERROR,
                f"{host} has Pacemaker {versions[host]} (feature set {sets[host]}), too old for its cluster: "
                f"{peer_host} has gone on alone, with {versions[peer_host]} (feature set {sets[peer_host]})",
                f"Upgrade Pacemaker on {host} to at least {versions[peer_host]}, then rejoin",
                host,
                separator=". ",
            )
        )

    def _take_in(self, report, host, start, done):
        name = self.name_of[host]
        if report["paused"]:  # the service may be stopped on purpose
            self._bring_back(host, name, start, done)
            done += cmha_outlook.outlook(self.health())
            return
        with proof.watching(self, report) as proven:
            self._bring_back(host, name, start, done)
            way_back = functools.partial(self._leave_again, proven, done)
            try:
                with self.step(proof.describe(self, report), self.hosts):
                    node = proven.wait(self.hosts)
                forgiven = []
                self._forgive(report, self.peer_of(name), forgiven)
                proven.demand(
                    node, way_back=way_back if start and proven.clients.were_served else None
                )
            except HostError as error:
                raise error.retold(f"{host} has joined its cluster, but {error}") from None
        done += [*proven.lines, *forgiven, *proven.outlook()]

    def _leave_again(self, proven, done, name):
        """A constraint has drawn the service to the host, and would do so after a move too."""
        host, peer_host = self.host_of[name], self.host_of[self.peer_of(name)]
        with self.step(f"stop Pacemaker and Corosync on {host}", [host]):
            self.master.need([host], "cmha_corosync.leave")
        done.append(f"{host} is out of its cluster again")
        self.master.need([peer_host], "crm_resource.wait", self.pair["timeouts"]["started"])
        proven.wait([peer_host])

    def _bring_back(self, host, name, start, done):
        if start:
            cmha_start.note_preparation([host])
            with self.step(f"put {host} in order", [host]):
                self.master.sync([host])  # the formula may have been updated while it was away
                self.apply([host], "cmha.host", "cmha.corosync")
            if self._lacks_passwords(host):
                with self.step(f"keep the passwords of fence devices on {host}", [host]):
                    self.apply([host], "cmha.fence_passwords")
            if self.pair.get("has_fence_devices"):
                self._refuse_if_being_fenced(self.health(), name)
            self._has_tried_start = True
            guard = cmha_start.guarded(self.master, self.pair, [host])
            with guard, self.step(f"start Corosync and Pacemaker on {host}", [host]):
                self.apply([host], "cmha.start")
            done.append(f"Corosync and Pacemaker run on {host}, both nodes are online")
        with self.step(f"clean up the failures on {name}", [host]):
            self._clean_up(host, node=name)
        done.append(f"failures on {name} are cleaned up")

    def _clean_up(self, host, *resource, node):
        """Pacemaker forgets what runs there, too: until it has probed again, status would be wrong."""
        self.master.need([host], "crm_resource.cleanup", *resource, node=node)
        self.master.need([host], "crm_resource.wait", self.pair["timeouts"]["started"])

    def _lacks_passwords(self, host):
        """As on a new disk. Others stay as they are: a new one is for both hosts to try."""
        if not self.pair.get("has_fence_devices"):
            return False
        return bool(self.master.need([host], "cmha_fencing.missing_passwords")[host])

    def _forgive(self, report, peer, done):
        """The service failed over to the peer: what went wrong there is over, and counts against it."""
        failures = [
            each
            for each in report["failures"]
            if (each["node"], each["resource"]) == (peer, self.resource)
        ]
        if not failures or report["service"]["nodes"] != [peer]:
            return
        host = self.host_of[peer]
        with self.step(f"clean up the failures of {self.resource} on {peer}", [host]):
            self._clean_up(host, self.resource, node=peer)
        done += [
            f"{self.resource}: {crm_mon.failure(each)}; that is over, and cleaned up"
            for each in failures
        ]


def _why_it_takes_nothing_over(report):
    """As in standby; with the command that ends it."""
    return [cause for each in report["survival"].values() for cause in each["why"]]


def _hanging(host, hangs):
    """A daemon that was stopped goes on when it is told to. Other findings say themselves what ends it."""
    findings = [
        replace(each, advice=f"on {host}: pkill -CONT -x {each.subject}")
        if each.code == "daemon-stopped"
        else each
        for each in hangs
    ]
    line = f"{host}: {join(findings)}. If that doesn't help, boot {host}. Then try again"
    return HostError(line, findings=[each.on(host) for each in findings])
