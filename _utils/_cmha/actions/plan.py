"""
What the orchestration would change at a pair. Touches nothing.
"""

from _cmha.actions import pair as cmha_pair
from _cmha.actions import reconfigure as cmha_reconfigure
from _cmha.actions import steps as cmha_steps
from _cmha.master.client import HostError


def __virtual__():
    return True


def plans(opts, pairs):
    """
    What the orchestration would change on pairs' hosts and in their clusters; all pairs side by side.

    opts, pairs
        See ``cmha_pair.health``.

    Returns a list of mappings: ``hosts``, by minion id a list of mappings with ``state``, ``changes`` and
    ``comment``; ``restart``, what a reload or a restart would apply to the running cluster, and how (see
    ``cmha_reconfigure``); ``cluster``, see ``crm.plan``; ``error``, a line, or ``None``.
    """
    return cmha_pair.side_by_side(opts, pairs, lambda site, pair: _Plan(opts, site, pair).run())


class _Plan(cmha_pair.Pair):
    def run(self):
        planned = {"hosts": {}, "restart": None, "cluster": None, "error": None}
        try:
            with self.master.printed(f"{self.site} {self.pair['pair']}: plan"):
                sls = ",".join(cmha_steps.planned_state_files(self.pair))
                answers = self.master.ask(self.hosts, "state.apply", sls, test=True)
            lost = [str(each) for each in answers.values() if isinstance(each, HostError)]
            there = {
                host: each for host, each in answers.items() if not isinstance(each, HostError)
            }
            planned["hosts"] = {host: self._changes(host, each) for host, each in there.items()}
            if not lost:
                planned["restart"] = cmha_reconfigure.reconfigure(
                    self.master.opts, self.site, self.pair, test=True
                )
            if there:
                planned["cluster"] = self._of_the_cluster(list(there))
            planned["error"] = "; ".join(lost) or None
        except HostError as error:
            planned["error"] = str(error)
        return planned

    def _changes(self, host, states):
        if not isinstance(states, dict):
            raise HostError(f"{host}: {' '.join(map(str, states))}")
        ran = sorted(states.items(), key=lambda each: each[1].get("__run_num__", 0))
        return [
            {"state": each["__id__"], "changes": each["changes"], "comment": each["comment"]}
            for _, each in ran
            if each["changes"] or each["result"] is False
        ]

    def _of_the_cluster(self, hosts):
        running = self.master.need(hosts, "crm.running")
        host = next((each for each in hosts if running[each]), hosts[0])
        return self.master.need([host], "cmha_host.plan")[host]
