"""
The end of a pair: its service goes on without a cluster.
"""

from _cmha.actions import proof
from _cmha.actions.pair import Pair, in_our_maintenance, refusal
from _cmha.checks import service_state
from _cmha.checks import status_service as cmha_service
from _cmha.master.client import HostError
from _cmha.util.findings import ERROR, Finding


def clean(opts, site, pair, keep, confirm=False):
    """
    Take a pair apart: its service goes on, without a cluster, on one host, where it starts at boot again.

    opts, site, pair
        See ``cmha_reconfigure.reconfigure``.
    keep
        Name or minion id of the node where the service goes on.
    confirm
        Do it. Without it only the steps are listed.

    Returns a mapping: ``steps``, lines on what is, or would be, done; ``next``, a line on what to do now;
    ``error``, a line, or ``None``, and with it ``findings``.
    """
    return _Clean(opts, site, pair).run(keep, confirm)


_IN_MAINTENANCE = ("online", "in maintenance")


class _Clean(Pair):
    action = "clean"

    def run(self, keep, confirm):
        done = {"steps": [], "next": None, "error": None}
        try:
            name, report = self.node(keep), self.health()
            self.refuse_if_paused(report)
            states = set(report["nodes"].values())
            # one that was interrupted when one host was stopped goes on
            is_begun = report["maintenance"] == "cmha" and states <= {"stopped", *_IN_MAINTENANCE}
            if states not in ({"online"}, {"stopped"}) and not is_begun:
                seen = ", ".join(f"{node} is {state}" for node, state in report["nodes"].items())
                raise refusal(
                    "node-not-online",
                    seen,
                    "the cluster must be either online on both hosts or stopped on both. If a host is dead "
                    'for good, see "If a host is dead" in docs/one-server.md',
                )
            active = self.active_node(report) if states == {"online"} else None
            seen = service_state.of_report(report).seen
            if active and seen != (active,):
                raise refusal(
                    "service-misplaced",
                    f"Pacemaker lists {self.resource} as started on {active}, but it runs on "
                    f"{' and '.join(seen) or 'no host'}",
                    "see salt-run cmha.status",
                )
            if active is None:
                self._refuse_second(name, seen)
            elif active != name:
                self.refuse_unless_it_moves(report, active, name)
                if confirm:
                    self.refuse_if_database_refuses(active, name)
            steps = self._steps(report, name, active, name in seen or active is not None)
            done["steps"] += self.overridden
            if not confirm:
                done["steps"] += [line for lines, _ in steps for line in lines]
                done["next"] = "nothing was touched; to take these steps, add confirm=True"
            else:
                for lines, take in steps:
                    take()
                    done["steps"] += lines
                done["next"] = (
                    f"now remove the pair {self.pair['pair']} from the site's pillar, and remove cmha from "
                    "the pillar and state top files for these hosts; otherwise a highstate disables the "
                    "service at boot again. The cluster packages are still installed. On the way back to one "
                    "server, keep pillar for now, and go on with docs/one-server.md"
                )
        except HostError as error:
            done.update(error.retold(f"{error}{self._way_back() if confirm else ''}").to_report())
        return self.with_warnings({**done, **self.managed.summary()})

    def _refuse_second(self, keep, seen):
        """Without a cluster nobody sees two of them."""
        others = [node for node in seen if node != keep]
        if others:
            raise HostError.of(
                Finding(
                    "service-outside-cluster",
                    ERROR,
                    f"{self.pair['service']} runs on {' and '.join(others)}, outside the cluster",
                    f"Either keep the service on that host with keep={others[0]}, or stop it there first: "
                    f"{cmha_service.how_to_stop(self.pair)}",
                    self.host_of[others[0]],
                    separator=". ",
                ),
                lead="refused: ",
            )

    def _way_back(self):
        if not in_our_maintenance(self.master, self.hosts):
            return ""
        return (
            f". The cluster stays in maintenance mode: {self.resource} is unmanaged, and nothing fails "
            "over. Fix the fault and run cmha.clean again, or run the orchestration to keep the pair and "
            "end maintenance mode"
        )

    def _steps(self, report, keep, active, runs):
        """In their order: the lines that say it, and what does it."""
        both = " and ".join(self.hosts)
        steps = []
        if active not in (None, keep):
            steps.append(
                (
                    [f"move {self.resource} from {active} to {keep}"],
                    lambda: self._move(report, keep),
                )
            )
        if active:
            steps.append(
                (
                    [f"enter maintenance mode, so that {self.resource} keeps running"],
                    lambda: self._enter_maintenance(keep),
                )
            )
        steps.append(([f"stop Pacemaker and Corosync on {both}"], self._stop_cluster))
        gone = [
            "remove cmha's files, its firewall rules and the cluster's configuration (kept as *.removed)",
            f"{self.pair['service']} starts at boot on {self.host_of[keep]}, and on no other host",
        ]
        if not runs:
            gone.append(
                f"{self.pair['service']} stays stopped; to start it, run on {self.host_of[keep]}: service "
                f"{self.pair['service']} start"
            )
        if report["others"]:
            gone.append(
                f"without the cluster, {' and '.join(report['others'])} will no longer be monitored or "
                "started at boot"
            )
        steps.append((gone, lambda: self._take_apart(keep, runs)))
        return steps

    def _move(self, report, keep):
        self.clear_moves(report)
        proof.move(self, report, keep)

    def _enter_maintenance(self, keep):
        host = self.host_of[keep]
        self.enter_maintenance(host)
        where = self.master.need([host], "crm.started", self.resource)[host]
        if where != [keep]:
            raise HostError.of(
                Finding(
                    "service-misplaced",
                    ERROR,
                    f"{self.resource} runs on {' and '.join(where) or 'no host'}, and not on {keep}; the "
                    "cluster wasn't removed",
                )
            )

    def _stop_cluster(self):
        self.master.need_rest(self.hosts)
        with self.step(f"stop Pacemaker and Corosync on {' and '.join(self.hosts)}", self.hosts):
            self.master.need(self.hosts, "cmha_corosync.stop")

    def _take_apart(self, keep, runs):
        with self.step(f"remove the cluster, and keep {self.resource} on {keep}", self.hosts):
            self.apply(self.hosts, "cmha.clean", cmha_clean={"keep": self.host_of[keep]})
            if runs:
                self._verify_alone(keep)

    def _verify_alone(self, keep):
        answers = self.master.need(self.hosts, "service.status", self.pair["service"])
        for host, runs in answers.items():
            if runs is not (self.name_of[host] == keep):
                raise HostError.of(
                    Finding(
                        "service-misplaced",
                        ERROR,
                        f"{self.pair['service']} {'runs' if runs else 'is stopped'} on {host}, where it "
                        f"should {'be stopped' if runs else 'run'}",
                        host=host,
                    )
                )
