"""
The guide's test of the failover: the service moves to the other node, watched and verified.
"""

from _cmha.actions import api_verdict, proof
from _cmha.actions.drill_verdict import Drilling
from _cmha.actions.pair import refusal
from _cmha.checks import next_start
from _cmha.checks import outlook as cmha_outlook
from _cmha.master.client import HostError
from _cmha.util.findings import WARNING, Finding


def failover(opts, site, pair, to=None, drill=False, force=False, confirm=True):  # noqa: PLR0917
    """
    Move a pair's service to its other node, and verify that.

    opts, site, pair
        See ``cmha_reconfigure.reconfigure``.
    to
        Name or minion id of the node; the default is the one where the service isn't.
    drill
        Move it back afterwards.
    force
        Move it whatever cmha foresees of the target; also a service that was stopped by hand.
    confirm
        With ``False`` nothing is touched, and the mapping has ``steps``, lines on what would be done.

    Returns a mapping: ``resource``; ``moves``, a list of mappings with ``from``, ``to``, ``away`` (seconds
    for which a client had no answer), ``seen_by`` and ``overcome`` (see ``cmha_move.move``), and perhaps
    ``clients`` (see ``clients.Watch``); ``cleared``, the constraints that an earlier move had left behind;
    ``outlook``, what happens when the active node dies now (see ``cmha_outlook.outlook``); perhaps
    ``overridden``, lines on what ``force`` has, and ``warnings``; ``error``, a line, or ``None``, and with it
    ``findings``; after a drill, ``drill`` (see ``drill_verdict``).
    """
    action = _Failover(opts, site, pair, force)
    done = action.with_warnings(action.run(to, drill, confirm))
    if not drill or not confirm:
        return done
    return action.with_verdict(done, done["moves"][-1]["to"] if done["moves"] else None)


class _Failover(Drilling):
    action = "failover"

    def run(self, to, drill, confirm):
        done = {"resource": self.resource, "moves": [], "cleared": [], "outlook": [], "error": None}
        try:
            report = self.health()
            active = self._find_origin(report, to, drill)
            target = self.node(to) if to else self.peer_of(active)
            self._refuse(report, active, target, drill)
            done.update({"overridden": self.overridden} if self.overridden else {})
            moves = [(active, target)] if active != target else []
            moves += [(target, active)] if drill else []
            if confirm:
                self._make_moves(report, moves, drill, done)
            else:
                done["steps"] = self._list_steps(report, moves)
        except HostError as error:
            done.update(error.to_report())
        return {**done, **self.managed.summary()}

    def _find_origin(self, report: dict, to: "str | None", drill: bool) -> str:
        """A service that was stopped by hand moves only by ``force``, and so is started. A drill would also
        start it where it was stopped."""
        stop = report["service"].get("stopped_by_hand")
        if not stop or not self.force or drill or (to and self.node(to) == stop["node"]):
            return self.active_node(report)
        typed = stop.get("stopped_on", stop["node"])
        text = (
            f"{self.resource} was stopped by hand on {typed}, and the move starts it on "
            f"{self.peer_of(stop['node'])}"
        )
        host = self.host_of[stop["node"]]
        self.note_overridden([Finding("service-stopped-by-hand", WARNING, text, host=host)])
        return stop["node"]

    def _refuse(self, report: dict, active: str, target: str, drill: bool) -> None:
        if active == target and drill:
            raise refusal(
                "bad-argument",
                f"{self.resource} already runs on {target}, and a drill must move it to the other node",
                "leave out to=, or name the other node",
            )
        if active != target:
            # a drill comes back, and has to be able to
            self.refuse_unless_it_moves(report, active, target, *([active] if drill else []))
            if drill:
                self.refuse_drill_without_roles(active)
                self.refuse_unless_forced(next_start.why_no_drill(report), self._stays_on(active))
        elif self.move_constraints(report):
            self.refuse_unless_it_stays(active, active)

    def _list_steps(self, report: dict, moves: list[tuple[str, str]]) -> list[str]:
        left = self.move_constraints(report)
        steps = [
            f"clear {each['id']}, a constraint that an earlier move left behind" for each in left
        ]
        for source, target in moves:
            steps += [self.describe_move(report, source, target), proof.describe(self, report)]
        return steps

    def _make_moves(
        self, report: dict, moves: list[tuple[str, str]], drill: bool, done: dict
    ) -> None:
        if moves:
            self.refuse_if_database_refuses(*moves[0])
            done.update({"overridden": self.overridden} if self.overridden else {})
        done["cleared"] = self.clear_moves(report)
        now = self.health() if done["cleared"] and not moves else report
        unwell: dict[str, list] = {}
        for _, target in moves:
            if done["moves"] and self.warn_of(
                *self.managed.look_before_stop(now, is_way_back=True)
            ):
                done["overridden"] = self.overridden
            if self.force:
                self.force_next_start(now, target)
            now = proof.move(self, now, target, done["moves"])
            if drill:
                unwell[target] = api_verdict.wait(self, report, target, done["outlook"])
        done["outlook"] += cmha_outlook.outlook(now)
        faults = [each for of_node in unwell.values() for each in of_node]
        if faults and faults == unwell[moves[0][1]]:  # the roles were unwell only on the standby
            self.note_failure(moves[0][1], faults)
        faults += self.managed.end_drill(moves[0][1]) if drill else []
        if faults:
            raise HostError.of(*faults)
