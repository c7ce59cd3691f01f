"""
A node is fenced on a person's word: the proof that fencing works, and the end of a host that hangs.
"""

import time
from dataclasses import replace

from _cmha.actions import paused_pair, proof, recording
from _cmha.actions.drill_verdict import Drilling
from _cmha.actions.joining import Joining
from _cmha.actions.pair import not_online, refusal
from _cmha.checks import host_findings, next_start, service_state, standby, start_times
from _cmha.checks import outlook as cmha_outlook
from _cmha.checks import pause as pause_checks
from _cmha.checks.host_state import SILENT
from _cmha.master import own_host
from _cmha.master.client import HostError, is_silent
from _cmha.reports import known_pause
from _cmha.util import commands
from _cmha.util.findings import ERROR, WARNING, Finding

_ONLINE = "online"
_NOT_FENCED = "refused, nothing was fenced: "


def fence(opts, site, pair, host, confirm=False, is_off=False):  # noqa: PLR0917
    """
    Show what it would mean to fence a node, and, confirmed, have Pacemaker do it.

    opts, site, pair
        See ``cmha_reconfigure.reconfigure``.
    host
        Minion id of the host.
    confirm
        Fence it. Without it nothing is touched.
    is_off
        It has no power, as a person has seen: Pacemaker, which waits for its end, is told so instead.

    Returns a mapping: ``host``; ``by``, the node that has it fenced, or is told; ``service`` (see
    ``cmha_status.judge``); ``done``, lines on what was done; ``next``, a line on what to do now, or
    ``None``; ``error``, a line, or ``None``, and with it ``findings``; perhaps ``warnings``, and
    their lines in ``notes``.
    """
    action = _Fence(opts, site, pair)
    return action.with_warnings(action.run(host, confirm, is_off))


def drill(opts, site, pair, confirm=True):
    """
    Have the node fenced where the service is, and see that it starts on the other one.

    opts, site, pair
        See ``cmha_reconfigure.reconfigure``.
    confirm
        With ``False`` nothing is touched.

    Returns what ``fence`` does; ``host`` is ``None`` when nobody knows where the service is.
    """
    action = _Fence(opts, site, pair)
    done = action.with_warnings(action.drill(confirm))
    return action.with_verdict(done, done["by"]) if confirm else done


def _is_down(report: dict, host: str) -> bool:
    return host in report["silent"] and report["silent"][host].code == "host-down"


def _describe_end_in_pause(host: str, peer: str, is_off: bool) -> str:
    then = f"The pair stays paused, and a resume can then start the service on {peer}"
    if not is_off:
        return f"salt-run cmha.fence node={host} confirm=True cuts the power of {host}. {then}"
    return (
        f"first make sure that {host} is powered off and can't be powered on again (unplug it). {then}. "
        f"Run: salt-run cmha.fence node={host} is_off=True confirm=True"
    )


class _Fence(Drilling):
    action = "fence"

    def run(self, host, confirm, is_off):
        report = self.health()
        if report["paused"] and _is_down(report, host):
            return self._end_host_in_pause(report, host, confirm, is_off)
        done = (self._confirmed_off if is_off else self._run)(report, host, confirm)
        return {**done, **self.managed.summary()}

    def drill(self, confirm):
        report = self.health()
        try:
            active = self.active_node(report)
            self.refuse_drill_without_roles(active)
            self.refuse_unless_forced(next_start.why_no_drill(report), _NOT_FENCED)
        except HostError as error:
            nothing = {"host": None, "by": None, "done": [], "next": None}
            return {**nothing, "service": report["service"], **error.to_report()}
        done = self._run(report, self.host_of[active], confirm)
        if done["error"]:
            return done
        if not confirm:
            return {**done, "next": None, "steps": self._list_steps(report, active)}
        if losses := self.managed.end_drill(done["by"]):
            done.update(HostError.of(*losses).to_report())
        return {**done, **self.managed.summary()}

    def _list_steps(self, report: dict, active: str) -> list[str]:
        host, peer = self.host_of[active], self.peer_of(active)
        start = start_times.expected(report, peer)
        outage = (
            f"{start} for the start, plus the time to fence"
            if start
            else "the time that the fencing and the start take"
        )
        return [
            f"fence {active}: {host} is powered off without a clean shutdown",
            f"wait for {self.resource} on {peer}: an outage of {outage}",
            proof.describe(self, report),
            f"afterwards, {self._way_back(host, active)}",
        ]

    def _begun(self, report, host):
        name = self.name_of[host]
        peer = self.peer_of(name)
        recording.note_fencing(name)
        done = {"host": host, "by": peer, "done": [], "next": None, "error": None}
        done["service"] = report["service"]
        return name, peer, done

    def _confirmed_off(self, report, host, confirm):
        name, peer, done = self._begun(report, host)
        try:
            self._refuse_without(report, peer)
            self._refuse_unless_silent(host)
            if name in report["fencing"]["to_be_ended"]:
                raise refusal(
                    "host-is-on",
                    f"{peer} still sees {name} as a cluster member, so {name} is powered on",
                    "power it off first",
                    host,
                )
            if report["quorum"] is False and self.pair["device"]:
                raise refusal(
                    "qdevice-no-vote",
                    f"{peer} has no quorum, because the quorum device isn't voting",
                    "fix the quorum device first",
                )
            # without quorum it may wait for the node, and not say so
            if name not in report["fencing"]["unclean"] and report["quorum"] is not False:
                raise refusal(
                    "nothing-to-confirm",
                    f"Pacemaker isn't waiting for {name} to be fenced",
                    "see salt-run cmha.status",
                    host,
                )
            Joining(self).refuse_wrong_servers(report, [peer])
            if not confirm:
                done["next"] = (
                    f"first make sure that {host} is powered off and can't be powered on again (unplug it). "
                    f"Then salt-run cmha.fence node={host} is_off=True confirm=True tells Pacemaker that "
                    f"{host} is off, and {self.resource} starts on {peer}. If {host} is in fact still up, "
                    f"{self.resource} then runs on both hosts"
                )
                return done
            peer_host = self.host_of[peer]
            with proof.watching(self, report) as proven:
                with self.step(f"tell Pacemaker on {peer} that {name} is off", [peer_host]):
                    self.master.need([peer_host], "cmha_fencing.confirm_off", name)
                line = f"Pacemaker was told that {name} is off"
                done["done"].append(line)
                done["next"] = (
                    f"when {host} works again: salt-run cmha.rejoin node={host} confirm=True"
                )
                self._follow(proven, line, peer, done)
            self._tell(proven, done)
        except HostError as error:
            done.update(error.to_report())
        return done

    def _end_host_in_pause(self, report: dict, host: str, confirm: bool, is_off: bool) -> dict:
        """Nothing is started. A host that was only reset stays the holder until the resume: it boots with
        that right in its saved CIB, and nobody can tell it otherwise meanwhile."""
        name, peer, done = self._begun(report, host)
        try:
            self._refuse_unless_online(report, peer)
            if is_off:
                self._refuse_unless_silent(host)
            else:
                self._refuse_if_unguarded(host, f"{host} may have stopped its cluster in the pause")
                self._refuse_unless_fenceable(name, peer)
            if not confirm:
                done["next"] = _describe_end_in_pause(host, peer, is_off)
                return done
            if is_off:
                self._note_off_in_pause(report, name, done["done"])
            else:
                self._fence(name, peer, done["done"])
            done["done"].append("the pair stays paused")
            resume = pause_checks.name_resume(
                known_pause.locate(self.master.opts, self.site, self.pair)
            )
            done["next"] = f"when the work is done: {resume} confirm=True"
        except HostError as error:
            done.update(error.to_report())
        return done

    def _note_off_in_pause(self, report: dict, name: str, done: list) -> None:
        peer = self.peer_of(name)
        peer_host = self.host_of[peer]
        with self.step(f"tell Pacemaker on {peer} that {name} is off", [peer_host]):
            if report["fencing"]["on"]:
                self.master.need([peer_host], "cmha_fencing.confirm_off", name)
            paused_pair.note_off(self, name)
        done.append(f"Pacemaker was told that {name} is off, so {peer} may start {self.resource}")

    def _refuse_unless_silent(self, host):
        """What it says of its cluster may be an error: that it says anything counts. And nobody may take one
        for silent that couldn't be asked."""
        if host == own_host.find(self.master.opts, self.pair):
            raise refusal(
                "host-is-on", f"this command runs on {host}, so {host} is powered on", host=host
            )
        answer = self.master.ask([host], "test.ping")[host]
        if not is_silent(answer):
            raise refusal(
                "host-is-on", f"{host} answers this master, so it is powered on", host=host
            )
        if answer.state != SILENT:
            raise HostError.of(
                *answer.findings,
                lead=f"refused, because cmha can't determine whether {host} is powered on: ",
            )

    def _run(self, report, host, confirm):
        name, peer, done = self._begun(report, host)
        where = service_state.of_report(report).listed
        runs_here = name in where
        try:
            self._refuse(report, name, peer, runs_here)
            done.update(self._warn_beforehand(report, name))
            if not confirm:
                then = f", and {self.resource} starts on {peer}" if runs_here else ""
                if not where:
                    then = f". {self.resource} runs on no host now, and may not start afterwards"
                does = "powers off" if name in self.pair["leaves_off"] else "power-cycles"
                command = f"salt-run cmha.fence node={host} confirm=True"
                done["next"] = f"{command} {does} {host} without a clean shutdown{then}"
                return done
            if runs_here:
                self.refuse_if_database_refuses(name, peer)
            self.clear_own_move_and_tell(report, done["done"])
            with proof.watching(self, report) as proven:
                began = time.monotonic()
                self._fence(name, peer, done["done"])
                self._need_end_of(host, began)
                done["next"] = self._way_back(host, name)
                if not where and not self._has_started(peer):
                    done["done"].append(f"{self.resource} runs on no host, as before")
                    return done
                self._follow(proven, f"{name} was fenced", peer, done)
            self._tell(proven, done)
        except HostError as error:
            done.update(error.to_report())
        return done

    def _warn_beforehand(self, report: dict, name: str) -> dict:
        host = self.host_of[name]
        if name in service_state.of_report(report).listed:
            self.warn_of_next_start(report, self.peer_of(name))
        self.warn_of(*next_start.warn_of_fencing(report))
        if host == own_host.find(self.master.opts, self.pair):
            is_left_off = name in self.pair["leaves_off"]
            when = (
                f"Power {host} on manually, and then"
                if is_left_off
                else f"When {host} is up again,"
            )
            text = (
                f"salt-master runs on {host}, so this command powers off its own host, and ends "
                "without a report"
            )
            advice = f"{when} run: {commands.recover(self.site)} confirm=True"
            self.warn_of(Finding("master-on-pair", WARNING, text, advice, host, separator=". "))
        return {"notes": self.overridden} if self.overridden else {}

    def _way_back(self, host, name):
        first = (
            f"power {host} on manually (pillar is set to leave a fenced host off). "
            if name in self.pair["leaves_off"]
            else ""
        )
        if self.pair["start_on_boot"] == "always":
            return f"{first}{host} boots, and rejoins its cluster automatically (start_on_boot: always)"
        return (
            f"{first}when {host} has booted and you have checked it, run: salt-run cmha.rejoin node={host} "
            "confirm=True"
        )

    def _need_end_of(self, host, began):
        """A device that switches another host off, or nothing, says all the same that it has done it. By how
        long the host has been up, and not by its clock, which may be wrong after a boot."""
        up = self.master.ask([host], "cmha_causes.up")[host]
        if isinstance(up, (int, float)) and up > time.monotonic() - began:
            raise HostError.of(
                Finding(
                    "fence-wrong-target",
                    ERROR,
                    f"{host} never lost power, although Pacemaker considers it fenced: its fence device "
                    f"controls another host, or none. {self.resource} may run on both hosts now, see "
                    "salt-run cmha.status",
                    "correct the device in pillar, and run the orchestration",
                    host,
                )
            )

    def _refuse_without(self, report, peer):
        self.refuse_if_paused(report)
        self.refuse_if_stopped_by_hand(report)
        self._refuse_unless_online(report, peer)

    def _refuse_unless_online(self, report, peer):
        peer_host = self.host_of[peer]
        if peer_host in report["silent"]:
            raise HostError.of(report["silent"][peer_host], lead=_NOT_FENCED)
        if report["nodes"][peer] != _ONLINE:
            state = report["nodes"][peer]
            raise HostError.of(
                not_online(f"{peer} is {state}, but must be online", state, peer_host),
                lead=_NOT_FENCED,
            )

    def _refuse(self, report, name, peer, runs_here):
        self._refuse_without(report, peer)
        if report["nodes"][name] == "stopped":
            self._refuse_if_unguarded(self.host_of[name], f"the cluster is stopped on {name}")
        if runs_here:
            self.refuse_if_start_loses_data(report, _NOT_FENCED)
            survival = report["survival"].get(name, {})
            if survival.get("takes_over") != peer:
                why = map(cmha_outlook.as_standby, survival.get("why") or report["findings"])
                error = HostError.of(
                    *why, lead=f"{_NOT_FENCED}{self.resource} would not fail over: "
                )
                raise error.retold(f"{error}{standby.ways_around(error.findings, False)}")
        Joining(self).refuse_wrong_servers(report, [peer])
        if not runs_here and report["depends"]:
            raise HostError.of(*report["depends"], lead=_NOT_FENCED)
        self._refuse_unless_fenceable(name, peer)

    def _refuse_if_unguarded(self, host: str, why: str) -> None:
        """Pacemaker would only wait, and then count a host as fenced that may still run the service."""
        if self.pair.get("resets_without_quorum") and not self.pair["has_fence_devices"]:
            text = f"{why}, and a watchdog resets only a host whose cluster runs"
            advice = f"power {host} off, and then run: salt-run cmha.fence node={host} is_off=True"
            raise HostError.of(Finding("cannot-fence", ERROR, text, advice, host), lead=_NOT_FENCED)

    def _refuse_unless_fenceable(self, name, peer):
        peer_host = self.host_of[peer]
        sent = self.master.need([peer_host], "crm_forecast.unfenced", name)[peer_host]
        if why := [replace(each, host=peer_host) for each in host_findings.from_json(sent)]:
            raise HostError.of(*why, lead=_NOT_FENCED)

    def _fence(self, name, peer, done):
        peer_host = self.host_of[peer]
        with self.step(f"fence {name} from {peer}", [peer_host]):
            try:
                seen = self.master.need([peer_host], "cmha_fencing.fence", name)[peer_host]
            except HostError as error:
                if not is_silent(error):
                    raise
                raise error.retold(
                    f"{error}. That host was fencing {name}. The fence device for {name} may have powered "
                    f"off {peer} instead: first check that each device's address in pillar belongs to the "
                    "right host. If the addresses are wrong, both hosts may be off and stay off: power them "
                    "on manually, correct pillar, and run the orchestration"
                ) from None
        done.append(f"{name} was fenced in {seen['seconds']:.1f} s: {seen['said']}")

    def _has_started(self, peer):
        peer_host = self.host_of[peer]
        self.master.need(
            [peer_host], "crm_resource.wait", self.pair["timeouts"]["started"], with_devices=False
        )
        return bool(self.master.need([peer_host], "crm.started", self.resource)[peer_host])

    def _follow(self, proven, action, peer, done):
        peer_host, longest = self.host_of[peer], self.pair["timeouts"]["started"]
        try:
            with self.step(f"wait for {self.resource} on {peer}", [peer_host]):
                with self.showing_what_is_awaited(peer_host):
                    self.master.need(
                        [peer_host], "crm_resource.comes_up", self.resource, peer, longest
                    )
                where = self.master.need([peer_host], "crm.started", self.resource)[peer_host]
                if where != [peer]:
                    text = f"{self.resource} runs on {' and '.join(where) or 'no node'}"
                    raise HostError.of(
                        Finding(
                            "takeover-failed", ERROR, text, "see salt-run cmha.status", peer_host
                        )
                    )
                proven.demand(proven.wait([peer_host]), gone=done["host"])
        except HostError as error:
            done.update(proven.clients.summary())
            raise error.retold(f"{action}, but {error}") from None

    def _tell(self, proven, done):
        done["done"] += proven.lines
        done.update(proven.clients.summary())
        if seen := done.get("clients"):
            after = f"; outage {seen['away']} s" if seen["away"] else ""
            done["done"].append(f"{self.resource} answers at {seen['address']}{after}")
