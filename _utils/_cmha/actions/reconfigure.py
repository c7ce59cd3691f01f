"""
Applies a change to a running pair while its service runs on: what Corosync reads only at a reload or at its
start, and SBD, which starts with it, and packages of another version.
"""

import contextlib

from _cmha.actions import key_sharing, orchestration_notes, start, step_findings
from _cmha.actions.pair import Pair, in_our_maintenance
from _cmha.checks import pause
from _cmha.corosync.conf import ONE_BY_ONE, RELOAD, TOGETHER
from _cmha.fencing import sbd as cmha_sbd
from _cmha.master.client import HostError, Master
from _cmha.pacemaker import cli as crm_commands
from _cmha.pacemaker import feature_sets as pacemaker_versions
from _cmha.util import commands
from _cmha.util.findings import ERROR, Finding


def reconfigure(opts, site, pair, test=False):
    """
    Apply a pair's changes to its running cluster.

    Values that Corosync reloads are reloaded. For others the cluster goes into maintenance mode, in which
    services run on without it; then one host after the other is restarted, or, where hosts with the old and
    the new values can't talk to each other, both are stopped, and only then get the new values in their
    files: a host that boots in between finds its peer. What is stopped here is started by the orchestration's
    next step, and with the one after it the cluster leaves maintenance mode.

    opts
        The master's configuration.
    site
        The site's name.
    pair
        The pair, as ``cmha.sites`` lists it.
    test
        Only say what would be done, from pillar.

    Returns a mapping: ``changes`` (by host: ``corosync``, ``packages``, ``sbd`` and ``how``) and
    ``comment``. Raises ``HostError`` with what went wrong, the state the pair is left in, and the way back.
    """
    change = _Reconfiguration(opts, site, pair)
    try:
        return change.run(test)
    except HostError as error:
        back = "" if test else change.way_back() or way_back(opts, pair)
        raise error.retold(". ".join(filter(None, (str(error), back)))) from None


def attempt(opts, site, pair, test=False):
    """``reconfigure``, as the return of a state: ``result``, ``changes`` and ``comment``."""
    try:
        done = reconfigure(opts, site, pair, test)
    except HostError as error:
        return step_findings.add(
            {"result": False, "changes": {}, "comment": str(error)}, error.findings
        )
    return {"result": None if test and done["changes"] else True, **done}


def nothing_waits(pending):
    """
    Whether ``reconfigure`` has nothing to do, and nothing to refuse: the cluster runs on each host, and
    nothing waits for a reload or a restart.

    pending
        By host, what ``cmha_host.pending`` says from pillar.
    """
    return not _other_disks(pending) and all(
        each["running"] and each["pacemaker"] and not _something(each) for each in pending.values()
    )


def way_back(opts, pair):
    """
    What to say when a step of the orchestration has failed while the pair is in the maintenance mode that
    cmha has entered, in this run or an earlier one; empty when it isn't, or no host can tell.

    opts
        The master's configuration.
    pair
        The pair, as ``cmha.sites`` lists it.
    """
    hosts = [node["id"] for node in pair["nodes"]]
    with contextlib.suppress(HostError):
        if in_our_maintenance(Master(opts), hosts):
            return _way_back(pair, f"{pair['resource']} is left as it is")
    return ""


class _Reconfiguration(Pair):
    action = "orchestrate"
    _left = None

    def way_back(self):
        """Empty where no maintenance mode was entered."""
        return _way_back(self.pair, f"{self.resource} {self._left}") if self._left else ""

    def run(self, test):
        # in a real run the first step has placed the key
        key = key_sharing.foresee(self.master, self.pair) if test else None
        pending = self._pending(self.hosts, planned=True, **({"key": key} if key else {}))
        running = [host for host in self.hosts if pending[host]["running"]]
        concerned = [host for host in running if _something(pending[host])]
        unwritten = [host for host in self.hosts if pending[host].get("unwritten")]
        self._refuse_return(pending)
        if not test:
            _refuse_other_disks(pending)
        if not concerned:
            if not test:
                self._write(unwritten)
            return {"changes": {}, "comment": "no reload or restart is needed"}
        _refuse_again({host: pending[host] for host in concerned})
        _refuse_invalid(pending)
        _refuse_downgrade(pending)
        how = _how([pending[host] for host in concerned])
        if how != RELOAD:
            how = self._restarted(how, concerned, pending)
        changes = {host: _change(pending[host], how) for host in concerned}
        if test:
            return {"changes": changes, "comment": f"would be applied by {_said(how, concerned)}"}
        if how == RELOAD and not self._reload(concerned):
            how = self._restarted(ONE_BY_ONE, concerned, pending)
            changes = {host: _change(pending[host], how) for host in concerned}
        if how == RELOAD:
            self._write(unwritten)
        else:
            in_cluster = [host for host in running if pending[host]["pacemaker"]]
            # one that is left alone, or was left half-way, can't wait for the other
            at_once = how == TOGETHER or len(in_cluster) < len(self.hosts)
            ends_sbd = any(map(_ends_sbd, pending.values()))
            self._restart(
                running if at_once else concerned, in_cluster, at_once, unwritten, ends_sbd
            )
        return {"changes": changes, "comment": f"applied by {_said(how, concerned)}"}

    def _refuse_return(self, pending):
        """A host that is started next takes the service away from the one that serves, where a constraint, or
        what a move has left, draws it there."""
        there = [host for host in self.hosts if pending[host]["pacemaker"]]
        if len(there) != 1:
            return
        active = self.name_of[there[0]]
        back = self.peer_of(active)
        where = self.master.ask(there, "crm.started", self.resource)[there[0]]
        if where != [active]:
            return
        then = self.master.need(there, "crm_forecast.after_return", self.resource, back)[there[0]]
        if then != [active]:
            raise HostError.of(
                Finding(
                    "restart-would-move-service",
                    ERROR,
                    f"{self.resource} would move from {active} to {' and '.join(then) or 'no host'} as soon "
                    f"as {back} is started: a constraint prefers that node; nothing was started",
                    "Remove that constraint first. If an earlier move left it behind, run crm_resource "
                    f"--clear --resource {self.resource}",
                    separator=". ",
                )
            )

    def _pending(self, hosts, **options):
        return self.master.need(hosts, "cmha_host.pending", **options)

    def _reload(self, hosts):
        """Whether all hosts then run with their corosync.conf. One host's reload reaches all."""
        with self.step("reload corosync.conf", hosts):
            self.master.need(hosts[:1], "cmha_corosync.reload")
            left = self.master.need(hosts, "cmha_corosync.pending")
        return not any(each["changes"] for each in left.values())

    def _restarted(self, how, concerned, pending):
        """How, where it can be: both at once where SBD would end a host while the other one is stopped."""
        self._refuse_during_pause(pending)
        self._refuse_older(concerned, pending)
        hosts = [host for host in self.hosts if pending[host]["pacemaker"]]
        if how == TOGETHER or any(self.master.need(hosts, "crm_forecast.ended_alone").values()):
            return TOGETHER
        return ONE_BY_ONE

    def _refuse_during_pause(self, pending):
        """Somebody works on the service, and a restart goes by where Pacemaker believes that it runs."""
        paused = next(filter(None, (each.get("paused") for each in pending.values())), None)
        if paused:
            orchestration_notes.note_pause(self.pair)
            raise HostError.of(
                pause.to_finding({**self.pair, "site": self.site}, paused),
                lead="the change needs a restart of the cluster, but nothing was restarted: ",
            )

    def _restart(self, hosts, in_cluster, at_once, unwritten, ends_sbd):
        self._need_packages(hosts)
        self._need_way_back()
        self._need_mtu()
        if not in_cluster:  # Corosync alone has no services to leave running
            self._stop(hosts, unwritten)
            return
        active = self._active_node(in_cluster)
        at_once = at_once or active is None
        if active and len(in_cluster) == len(self.hosts):
            self._refuse_unless_it_stays_on(active)
        self.master.need_rest(self.hosts)
        self._enter_maintenance(in_cluster[0])
        self._left = f"is left running on {active}" if active else "is left as it is"
        if ends_sbd:
            self.master.need(in_cluster[:1], "cmha_fencing.give_up_watchdogs")
        if at_once:
            self._stop(hosts, unwritten)
            return
        # the host without the service first: what fails there harms least
        for host in sorted(hosts, key=lambda each: self.name_of[each] == active):
            self._stop([host], [host] if host in unwritten else [])
            self._start(host, active)

    def _refuse_unless_it_stays_on(self, active):
        """A restart makes Pacemaker forget what has failed on a node, and that may be all that keeps the
        service away from it."""
        host, peer = self.host_of[active], self.peer_of(active)
        then = self.master.need([host], "crm_forecast.after_return", self.resource, peer)[host]
        if then != [active]:
            raise HostError.of(
                Finding(
                    "restart-would-move-service",
                    ERROR,
                    f"{self.resource} has failed on {peer}, and a constraint prefers that node: after a "
                    f"restart Pacemaker would move it from {active} to {' and '.join(then) or 'no host'}; "
                    "nothing was restarted",
                    f"Fix the failure on {peer} and move the service there with salt-run cmha.failover, or "
                    "remove the constraint",
                    separator=". ",
                )
            )

    def _refuse_older(self, hosts, pending):
        """In the middle of an upgrade the older host could not come back from a restart."""
        sets = self.master.need(self.hosts, "crm.feature_set")
        for host in hosts:
            newer = [
                other
                for other in self.hosts
                if not pacemaker_versions.may_join(sets[host], sets[other])
            ]
            if newer and "pacemaker" not in pending[host]["packages"]:
                raise HostError.of(
                    Finding(
                        "pacemaker-too-old-to-join",
                        ERROR,
                        f"{host} has an older Pacemaker (feature set {sets[host]}) than {newer[0]} "
                        f"({sets[newer[0]]}), and could not rejoin the cluster after a restart; nothing was "
                        "restarted",
                        f"Upgrade {host} first, or remove the change from pillar",
                        host,
                        separator=". ",
                    )
                )

    def _active_node(self, running):
        """``None`` where the cluster has no such service yet, or it crashed in the middle of an earlier
        change: in that maintenance mode nobody starts it elsewhere, and when the cluster leaves it, the
        cluster does."""
        if not self.master.need(running[:1], "crm.agent", self.resource)[running[0]]:
            return None
        where = self.master.need(running[:1], "crm.started", self.resource)[running[0]]
        if (
            not where
            and self.master.need(running[:1], "cmha_maintenance.status")[running[0]]["ours"]
        ):
            return None
        if len(where) != 1:
            raise HostError.of(
                Finding(
                    "service-misplaced",
                    ERROR,
                    f"{self.resource} runs on {' and '.join(where) or 'no host'}, but must run on exactly "
                    "one; nothing was restarted",
                    "Fix the service, then run the orchestration again. Or stop the cluster on both hosts, "
                    "so that the orchestration starts it with the new settings",
                    separator=". ",
                )
            )
        return where[0]

    def _need_packages(self, hosts):
        """Before anything is stopped."""
        for host, pending in self._pending(hosts).items():
            wanted = {name: change["new"] for name, change in pending["packages"].items()}
            missing = self.master.need([host], "cmha_daemons.not_in_repositories", wanted)[host]
            if missing:
                named = " and ".join(f"{name} {wanted[name]}" for name in missing)
                raise HostError.of(
                    Finding(
                        "version-unavailable",
                        ERROR,
                        f"no repository of {host} has {named} (cmha:versions); nothing was restarted",
                        host=host,
                        path="cmha:versions",
                    )
                )

    def _need_way_back(self):
        """A key may be missing, a state file disabled, or a unit masked."""
        try:
            self.rehearse(
                self.hosts, "cmha.packages", "cmha.corosync", "cmha.start", "cmha.managed"
            )
        except HostError as error:
            raise error.retold(f"{error}; nothing was restarted") from None

    def _need_mtu(self):
        try:
            start.refuse_small_mtu(self.master, self.pair)
        except HostError as error:
            raise error.retold(f"{error}; nothing was restarted") from None

    def _enter_maintenance(self, host):
        try:
            self.enter_maintenance(host)
        except HostError as error:
            raise error.retold(f"{error}; nothing was restarted") from None

    def _stop(self, hosts, unwritten):
        with self.step(f"stop Pacemaker and Corosync on {' and '.join(hosts)}", hosts):
            self.master.need(hosts, "cmha_corosync.stop", force=True)
            # no more than what is stopped may get another version
            self.master.apply(hosts, "cmha.packages")
        self._write(unwritten)

    def _write(self, hosts):
        """What only a start applies, where no Corosync runs with the old values."""
        if hosts:
            with self.step(f"write Corosync's files on {' and '.join(hosts)}", hosts):
                self.master.apply(hosts, "cmha.corosync")

    def _start(self, host, active):
        with self.step(f"start Corosync and Pacemaker on {host}", [host]):
            with start.guarded(self.master, self.pair, [host]):
                self.master.apply([host], "cmha.start")
            self._need_applied(host)
            self._need_it_active_on(host, active)

    def _need_applied(self, host):
        left = self._pending([host])[host]
        if _something(left):
            keys = ", ".join(name for kind in _KINDS for name in left.get(kind, ()))
            raise HostError.of(
                Finding(
                    "corosync-ignores-setting",
                    ERROR,
                    f"the cluster was restarted on {host}, but hasn't applied the new {keys}",
                    host=host,
                )
            )

    def _need_it_active_on(self, host, active):
        self.master.need([host], "crm_resource.wait", 60, with_devices=False)
        where = self.master.need([host], "crm.started", self.resource)[host]
        if where != [active]:
            seen = f"on {' and '.join(where)}" if where else "nowhere"
            raise HostError.of(
                Finding(
                    "service-misplaced",
                    ERROR,
                    f"{host}: after the restart, Pacemaker finds {self.pair['resource']} {seen}, but it ran "
                    f"on {active} before",
                    host=host,
                )
            )


def _way_back(pair, left):
    by_hand = crm_commands.by_hand_out_of_maintenance(commands.on_pair("resume", pair))
    return (
        f"The cluster stays in maintenance mode: {left}, and nothing fails over. Fix the fault, then "
        "run the orchestration again: it continues from this step, and ends maintenance mode. To undo the "
        "change, restore the old values in pillar first; Pacemaker can't be downgraded. "
        f"{by_hand}"
    )


def _refuse_again(pending):
    """No restart for what a restart didn't bring."""
    for host, each in pending.items():
        if each["refused"] and not each["packages"]:  # a newer Corosync may apply it
            said = ", ".join(f"{key} {each['corosync'][key]['new']}" for key in each["refused"])
            raise HostError.of(
                Finding(
                    "corosync-ignores-setting",
                    ERROR,
                    f"{host}: Corosync was started with {said} and doesn't apply it; nothing was restarted",
                    "Remove that setting from pillar",
                    host,
                    separator=". ",
                )
            )


def _other_disks(pending):
    return cmha_sbd.not_shared({host: each["disks"] for host, each in pending.items()})


def _refuse_other_disks(pending):
    """SBD doesn't start by a disk that isn't prepared, nor Corosync without SBD."""
    for disk in _other_disks(pending):
        raise HostError.of(
            Finding(
                "sbd-disk-not-shared",
                ERROR,
                f"{disk} isn't one disk that {' and '.join(pending)} share; nothing was restarted",
                "Attach the same disk to both hosts, and set fencing:sbd:SBD_DEVICE to a path that is the "
                "same on both. Until then Corosync may fail to start after a boot, because SBD already has "
                "these settings",
                subject=disk,
                separator=". ",
            )
        )


def _refuse_invalid(pending):
    """Before anything is stopped: the files are written afterwards."""
    said = [each["invalid"] for each in pending.values() if each.get("invalid")]
    if said:
        raise HostError.of(
            Finding("restart-would-fail", ERROR, f"{'; '.join(said)}; nothing was restarted")
        )


def _refuse_downgrade(pending):
    """An earlier Pacemaker can't join a later one, nor change what that has written: the cluster's
    configuration would stay as it is, in maintenance mode."""
    for host, each in pending.items():
        for name in each["downgrades"]:
            if name.startswith("pacemaker"):
                change = each["packages"][name]
                raise HostError.of(
                    Finding(
                        "pacemaker-downgrade",
                        ERROR,
                        f"{host} has {name} {change['old']}, and pillar has the earlier {change['new']} "
                        "(cmha:versions): Pacemaker can't be downgraded; nothing was restarted",
                        "Set cmha:versions to the installed version or a later one",
                        host,
                        "cmha:versions",
                        separator=". ",
                    )
                )


# What waits on a host, by name of its kind in ``cmha_host.pending``
_KINDS = ("corosync", "packages", "sbd")


def _something(pending):
    return any(pending.get(kind) for kind in _KINDS)


def _ends_sbd(pending):
    return pending["sbd"].get("SBD", {}).get("new", True) is None


def _how(pendings):
    if any(each["way"] == TOGETHER for each in pendings):
        return TOGETHER
    if any(each["way"] == ONE_BY_ONE or each["packages"] or each.get("sbd") for each in pendings):
        return ONE_BY_ONE
    return RELOAD


def _change(pending, how):
    return {
        **{kind: pending[kind] for kind in _KINDS if pending.get(kind)},
        "how": how,
    }


def _said(how, hosts):
    both = " and ".join(hosts)
    return {
        RELOAD: f"a reload on {both}",
        ONE_BY_ONE: f"a restart in maintenance mode, one host after the other: {both}",
        TOGETHER: f"a restart in maintenance mode, on both hosts simultaneously: {both}",
    }[how]
