"""
A host leaves its cluster in order, for patches, a repair or a boot; ``cmha_rejoin`` takes it back.
"""

from _cmha.actions import clients, proof
from _cmha.actions.pair import Pair, in_maintenance, not_online, refusal
from _cmha.checks import next_start, service_state
from _cmha.master.client import HostError
from _cmha.pacemaker import feature_sets as pacemaker_versions
from _cmha.util.findings import ERROR, Finding, join


def leave(opts, site, pair, host, confirm=False, force=False):  # noqa: PLR0917
    """
    Take a host out of its cluster while its peer serves; the service moves there first where it has to.

    opts, site, pair
        See ``cmha_reconfigure.reconfigure``.
    host
        Minion id of the host.
    confirm
        Do it. Without it only the steps are listed.
    force
        Leave whatever cmha foresees of the peer.

    Returns a mapping: ``host``; ``steps``, lines on what is, or would be, done; ``next``, a line on what to
    do now; ``error``, a line, or ``None``, and with it ``findings``.
    """
    return _Leave(opts, site, pair, force).run(host, confirm)


class _Leave(Pair):
    action = "leave"

    def run(self, host, confirm):
        done = {"host": host, "steps": [], "next": None, "error": None}
        name = self.name_of[host]
        peer = self.peer_of(name)
        way_back = f"salt-run cmha.rejoin node={host} confirm=True"
        try:
            report = self.health()
            if report["nodes"][name] == "stopped" and host not in report["silent"]:
                self._see_that_it_is_out(report, host, confirm)
                done["next"] = (
                    f"nothing to do: {name} is out of its cluster already. To rejoin: {way_back}"
                )
                return done
            active = self.active_node(report)
            self._refuse(report, host, active)
            staying = [each for each in self.hosts if each != host or not confirm]
            if confirm and active != peer:
                self.refuse_if_database_refuses(active, peer)
            done["steps"] += self.overridden
            now = report
            if active != peer:
                now = self._move(report, host, peer) if confirm else now
                done["steps"].append(f"move {self.resource} from {active} to {peer}")
            if confirm:
                self._stop(now, host, peer)
            done["steps"].append(f"stop Pacemaker and Corosync on {host}")
            then = "nothing was touched; to take these steps, add confirm=True"
            if confirm:
                then = self._what_now(host, peer, way_back)
            elif active != peer:
                outage = next_start.describe_outage(self.pair, report, peer)
                then = f"the move would cause {outage}; {then}"
            mixed = list(pacemaker_versions.mixed(report["pacemaker"], staying))
            self.warnings += mixed
            done["next"] = join([*mixed, then])
        except HostError as error:
            done.update(error.to_report())
        return self.with_warnings({**done, **self.managed.summary()})

    def _what_now(self, host, peer, way_back):
        by_itself = (
            ". The host also rejoins automatically when it boots (start_on_boot: always)"
            if self.pair["start_on_boot"] == "always"
            else ""
        )
        alone = (
            f"Keep the quorum device up meanwhile, or the watchdog resets {peer}. "
            if self.pair.get("resets_without_quorum")
            else ""
        )
        return (
            f"{host} can now be patched, repaired or rebooted. {alone}{peer} has no standby until "
            f"{host} rejoins: {way_back}{by_itself}"
        )

    def _see_that_it_is_out(self, report, host, confirm):
        """Something may be left, as Corosync after a leave that was interrupted."""
        if self.name_of[host] in service_state.of_report(report).seen:
            raise refusal(
                "service-outside-cluster",
                f"{self.resource} runs on {host}, outside the cluster",
                "run the orchestration to put the service under Pacemaker's control",
                host,
            )
        if confirm:
            self.master.need([host], "cmha_corosync.leave")

    def _refuse(self, report, host, active):
        name = self.name_of[host]
        peer = self.peer_of(name)
        faults = [report["silent"][host]] if host in report["silent"] else []
        faults += [finding.on(host) for finding in report["hangs"].get(host, [])]
        if report["maintenance"] != "off":
            text = f"the cluster is in maintenance mode: {self.resource} would keep running, unmonitored"
            faults.append(in_maintenance(text, report))
        if active == peer:
            faults += self._why_not_served(report, peer)
            faults += [each for each in report["findings"] if each.code == "service-runs-twice"]
        if self.host_of[peer] not in report["silent"]:
            faults += self._why_ended(peer)
        if faults:
            raise HostError.of(*faults, lead="refused: ")
        if active == name:
            self.refuse_unless_it_moves(report, active, peer)
        else:
            doubts = [*self._doubts(report, peer), *clients.find_unserved(self, report)]
            self.refuse_unless_forced(doubts, "refused: ")

    def _why_not_served(self, report, peer):
        """Why the service that its peer has wouldn't go on without the host that leaves."""
        host = self.host_of[peer]
        if host in report["silent"]:
            yield report["silent"][host]
        elif report["nodes"][peer] != "online":
            state = report["nodes"][peer]
            yield not_online(f"the active node {peer} is {state}", state, host)
        elif peer not in service_state.of_report(report).seen:
            yield Finding(
                "service-dead",
                ERROR,
                f"{self.resource} doesn't run on {peer}, though Pacemaker lists it as started",
                host=host,
            )
        yield from (finding.on(host) for finding in report["hangs"].get(host, []))
        yield from report["depends"]

    def _doubts(self, report, peer):
        """Why the service may need the host that leaves."""
        host = self.host_of[peer]
        if peer in service_state.of_report(report).mute:
            yield Finding(
                "service-not-answering",
                ERROR,
                f"{self.resource} fails its HTTP check on {peer}, and may soon need to fail over to "
                f"{self.peer_of(peer)}",
                host=host,
            )
        if host in report["unsure"]:
            yield Finding(
                "forecast-failed",
                ERROR,
                f"cmha can't determine whether {self.resource} would keep running with only one node: "
                f"{report['unsure'][host]}",
                host=host,
            )

    def _why_ended(self, peer):
        """SBD without a disk counts the hosts itself."""
        host = self.host_of[peer]
        if self.master.need([host], "crm_forecast.ended_alone")[host]:
            yield Finding(
                "sbd-needs-qdevice",
                ERROR,
                f"the watchdog would reset {host} as soon as its peer leaves (diskless SBD)",
                "set up or repair the quorum device first",
                host,
            )

    def _move(self, report, host, peer):
        self.clear_moves(report)
        try:
            if self.force:
                self.force_next_start(report, peer)
            return proof.move(self, report, peer)
        except HostError as error:
            raise error.retold(f"{host} stays in its cluster: {error}") from None

    def _stop(self, report, host, peer):
        # after a move it is another question than before
        faults = [
            *self._why_not_served(report, peer),
            *([] if self.force else self._doubts(report, peer)),
        ]
        if faults:
            raise HostError.of(*faults, lead=f"{host} stays in its cluster: ")
        self.clear_own_move(report)
        with proof.watching(self, report) as proven:
            with self.step(f"stop Pacemaker and Corosync on {host}", [host]):
                self.master.need([host], "cmha_corosync.leave")
            try:
                proven.demand(peer, gone=host)
            except HostError as error:
                raise error.retold(f"{host} has left its cluster, but {error}") from None
