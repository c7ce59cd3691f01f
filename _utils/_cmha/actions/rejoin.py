"""
A host that was down comes back into its cluster, when a person has seen why.
"""

import functools
from dataclasses import replace

from _cmha.actions import proof
from _cmha.actions import start as cmha_start
from _cmha.actions.joining import Joining
from _cmha.actions.pair import Pair
from _cmha.checks import outlook as cmha_outlook
from _cmha.checks import service_state, standby
from _cmha.checks import status_fencing as cmha_fenced
from _cmha.master.client import HostError
from _cmha.pacemaker import crm_mon
from _cmha.reports import patch_runs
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
    the fencing that has put it out, or ``None``; ``patch``, only if an unfinished patch has it out;
    ``causes`` (see ``cmha_causes.causes``); ``done``,
    lines on what was done; ``next``, a line on what to do now, or ``None``; ``error``, a line, or ``None``,
    and with it ``findings``.
    """
    return Rejoin(opts, site, pair).run(host, confirm)


# After this exit code of a resource agent, Pacemaker starts the resource on no node
_NOT_CONFIGURED = 6

# Of a node that is neither in its cluster nor out of it: what it does, and the advice
_ON_ITS_WAY = {
    "pending": (
        "is joining its cluster",
        "try again in a minute. If the host is still joining then, run on that host: journalctl "
        "--unit=pacemaker",
    ),
    "shutting down": ("is leaving its cluster", "try again after the host has left"),
}


class Rejoin(Pair):
    action = "rejoin"

    def __init__(self, opts, site, pair):
        super().__init__(opts, site, pair)
        self.opts = opts
        self.joining = Joining(self)

    def run(self, host, confirm):
        name, peer = self.name_of[host], self.peer_of(self.name_of[host])
        done = {"host": host, "done": [], "next": None, "error": None, "causes": None}
        report = self.health()
        failures = [each for each in report["failures"] if each["node"] == name]
        state = report["nodes"][name]
        fenced = None if crm_mon.is_in(state) else report["fencing"]["last"].get(name)
        done["fenced"] = self.joining.how_fenced(name, peer, fenced) if fenced else None
        done.update(service=report["service"], failures=failures, **self._of_patch(name))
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
                        f"the cluster is running on {host}, but {peer} sees {host} as {state}: the hosts "
                        "can't reach each other",
                        "check the network and the firewalls between the hosts",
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
            self.joining.refuse(report, name, peer, done["causes"]["service"])
            self.joining.refuse_wrong_servers(report, _freed_by_cleanup(report, name, peer))
            self.joining.refuse_drift(report, name, peer)
            left = self.joining.drawn_back(report, name) if out else []
            moves = self.joining.moves_back(report, name, peer, left)
            if moves:
                self._check_move(report, name, peer, done)
            if not confirm:
                self._refuse_small_mtu(report, name)
                done["next"] = self._what_it_does(host, peer, out, left, moves)
                done["next"] = ". ".join([done["next"], *self._why_unfit(report, name)])
            else:
                self._clear_constraints(report, name, left, done["done"])
                done["done"] += [moves] if moves else []
                self._take_in(report, host, out, done["done"])
        except HostError as error:
            done.update(error.to_report())
            if self.joining.has_tried_start:  # the error has the newer log lines
                done["causes"] = {**done["causes"], "logs": {}}
        return self.with_warnings({**done, **self.managed.summary()})

    def _clear_constraints(self, report, name, left, done):
        if left:
            self.joining.clear(name, self.peer_of(name), left, done)
        else:
            self.clear_own_move_and_tell(report, done)

    def _check_move(self, report, name, peer, done):
        lead = f"refused, Pacemaker would move {self.resource} away from {peer}, and "
        self.refuse_if_unfit(report, name, lead)
        self.refuse_if_start_loses_data(report, lead)
        if doubts := self.warn_of_next_start(report, name):
            done["notes"] = doubts

    def _of_patch(self, name):
        place = (self.opts, self.site, self.pair["pair"])
        if "cachedir" not in self.opts or patch_runs.load(*place).node != name:
            return {}
        return {
            "patch": f"{patch_runs.describe(*place)[0]}. Packages on that host may be only partly installed"
        }

    def _nothing(self, report, name):
        state = report["nodes"][name]
        why = _why_it_takes_nothing_over(report) if state != "online" else []
        if state == "online" and not service_state.of_report(report).listed:
            why = [f"but {self.resource} runs on no host, see salt-run cmha.status"]
        why = why or self._why_unfit(report, name)
        return join([f"nothing to do: {name} is in the cluster ({state})", *why])

    def _why_unfit(self, report, name):
        is_active = name in service_state.of_report(report).seen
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
                f"would move {self.resource} away from {peer}"
            )
        return f"{line}. {moves}" if moves else line

    def _refuse_small_mtu(self, report, name):
        """A confirmed rejoin tries that later, when the host has its firewall rules."""
        if report["nodes"][name] == "stopped":
            cmha_start.refuse_small_mtu(self.master, self.pair)

    def _take_in(self, report, host, start, done):
        name = self.name_of[host]
        if report["paused"] or "stopped_by_hand" in report["service"]:  # no service to wait for
            self.joining.bring_back(host, name, start, done)
            done += cmha_outlook.outlook(self.health())
            return
        with proof.watching(self, report) as proven:
            self.joining.bring_back(host, name, start, done)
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
        self.master.need(
            [peer_host], "crm_resource.wait", self.pair["timeouts"]["started"], with_devices=False
        )
        proven.wait([peer_host])

    def _forgive(self, report, peer, done):
        """The service failed over to the peer: what went wrong there is over, and counts against it."""
        failures = [
            each
            for each in report["failures"]
            if (each["node"], each["resource"]) == (peer, self.resource)
        ]
        if not failures or service_state.of_report(report).active != peer:
            return
        host = self.host_of[peer]
        with self.step(f"clean up the failures of {self.resource} on {peer}", [host]):
            self.joining.clean_up(host, self.resource, node=peer)
        done += [
            f"{self.resource}: {crm_mon.failure(each)}; that failure is resolved and was cleaned up"
            for each in failures
        ]


def _freed_by_cleanup(report, name, peer):
    """The nodes from which the failures on ``name`` may be keeping the service."""
    failures = [
        each
        for each in report["failures"]
        if each["node"] == name and each["resource"] not in report["fencing"]["devices"]
    ]
    bars_all = any(each["task"] == "stop" or each["rc"] == _NOT_CONFIGURED for each in failures)
    if bars_all and report["nodes"][peer] == "online":
        return [name, peer]
    return [name] if failures else []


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
    line = f"{host}: {join(findings)}. If the hang persists, reboot {host}. Then try again"
    return HostError(line, findings=[each.on(host) for each in findings])
