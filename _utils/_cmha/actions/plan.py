"""
What the orchestration would change at a pair. Touches nothing.
"""

from _cmha.actions import agents, key_sharing, orchestrated_stop, preflight, reports
from _cmha.actions import pair as cmha_pair
from _cmha.actions import reconfigure as cmha_reconfigure
from _cmha.actions import steps as cmha_steps
from _cmha.checks import next_start
from _cmha.master.client import HostError
from _cmha.pacemaker import crm_simulate
from _cmha.pillar import site_list
from _cmha.screens import pair_before
from _cmha.util.findings import ERROR, WARNING, Finding, lines, read_warnings, to_warnings


def report(opts, only, pair, verbose=False):
    """What the runner's ``plan`` returns: preflight, and ``plans`` of the pairs that it has looked at."""
    opts = {**opts, "cmha_test": True}
    checked = preflight.preflighted(opts, only, pair)
    pairs = [
        (each["site"]["site"], _outline(model, each["site"], each["facts"]))
        for each in checked.sites
        for model in each["pairs"]
    ]
    sites = {each["site"]["site"]: {} for each in checked.sites}
    facts = {each["site"]["site"]: each["facts"] for each in checked.sites}
    findings, errors = checked.errors + checked.warnings, lines(checked.errors)
    of_pair, told = {}, list(findings)
    for finding in findings:
        of_pair.setdefault((finding.site, finding.pair), []).append(finding)
    for (site, outline), planned in zip(pairs, plans(opts, pairs)):
        name = outline["pair"]
        known = of_pair.get((site, name), [])
        own = [finding.at(site, name) for finding in planned.get("findings", ())]
        new = [finding for finding in own if finding not in known]  # a lost host is lost to both
        sites[site][name] = {
            **_without_told(planned, [each for each in told if each.site == site]),
            **to_warnings(each.at(site, name) for each in read_warnings(planned)),
            "before": pair_before.describe(outline, facts[site]),
            "findings": known + new,
        }
        findings += new
        if planned["error"]:
            errors.append(f"site {site}, pair {name}: {planned['error']}")
    errors = list(dict.fromkeys(errors))
    more = {"warnings": checked.warnings, **({"verbose": True} if verbose else {})}
    return reports.make("plan", bool(errors), findings, sites=sites, errors=errors, **more)


def _outline(pair: dict, site: dict, facts: dict) -> dict:
    """With the Management Service's pair, whose warnings may concern a move of the server; and with
    ``members``, the hosts on which preflight has seen Pacemaker run."""
    outlines = [site_list.outlined(each) for each in site["pairs"]]
    outline = agents.with_agents(site_list.outlined(pair), {"pairs": outlines})
    members = [host for host, each in facts.items() if each["pacemaker_runs"]]
    return {**key_sharing.with_keys(outline, facts), "members": members}


def _without_told(planned: dict, told: list[Finding]) -> dict:
    """Preflight has many of status's warnings too."""
    said = (planned.get("cluster") or {}).get("warnings")
    if not said:
        return planned
    warnings = [line for line in said if not any(each.text in line for each in told)]
    return {**planned, "cluster": {**planned["cluster"], "warnings": warnings}}


def plans(opts, pairs):
    """
    What the orchestration would change on pairs' hosts and in their clusters; all pairs side by side.

    opts, pairs
        See ``cmha_pair.health`` and ``_outline``.

    Returns a list of mappings: ``hosts``, by minion id a list of mappings with ``state``, ``sls``, ``name``,
    ``result``, ``changes`` and ``comment``; ``restart``, what a reload or a restart would apply to the
    running cluster, and how (see ``cmha_reconfigure``); ``cluster``, see ``crm.plan``, with ``disruptive``,
    whether something that runs would stop or move; ``error``, a line, or ``None``, and with it
    ``findings``; perhaps ``warnings``, those of ``cluster`` as findings.
    """
    return cmha_pair.side_by_side(opts, pairs, lambda site, pair: _Plan(opts, site, pair).run())


class _Plan(cmha_pair.Pair):
    def run(self):
        planned = {"hosts": {}, "restart": None, "cluster": None, "error": None}
        try:
            with self.master.printed(f"{self.site} {self.pair['pair']}: plan"):
                sls = ",".join(cmha_steps.planned_state_files(self.pair))
                answers = self.master.ask(self.hosts, "state.apply", sls, test=True, **self._key())
            lost = [
                finding
                for each in answers.values()
                if isinstance(each, HostError)
                for finding in each.findings
            ]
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
            if lost:
                raise HostError.of(*lost)
        except HostError as error:
            planned.update(error.to_report())
        return self.with_warnings(planned)

    def _key(self):
        """Without the facts of both hosts, the other one's plan is still shown."""
        if not self.pair.get("keys"):
            return {}
        return key_sharing.to_options(self.master, self.site, self.pair, is_test=True)

    def _changes(self, host, states):
        if not isinstance(states, dict):
            # each state file refuses a wrong pillar by the same state, and Salt names only that conflict
            if "'cmha pillar'" in str(states):
                self.master.need([host], "cmha_host.plan")
            raise HostError.of(Finding("state-failed", ERROR, " ".join(map(str, states))).on(host))
        ran = sorted(states.items(), key=lambda each: each[1].get("__run_num__", 0))
        # Salt's service states predict a start by their result alone
        return [
            {
                "state": each["__id__"],
                "sls": each.get("__sls__"),
                **{field: each.get(field) for field in ("name", "result", "changes", "comment")},
            }
            for key, each in ran
            if each["changes"]
            or each["result"] is False
            or (key.startswith("service_|-") and not each["result"])
        ]

    def _of_the_cluster(self, hosts):
        host = next((each for each in hosts if each in self.pair["members"]), hosts[0])
        plan = self.master.need([host], "cmha_host.plan")[host]
        if orchestrated_stop.is_foreseen(self, plan):
            self.warnings += orchestrated_stop.list_doubts(self, plan)
        self.warnings += [
            Finding("cib-doubtful", WARNING, line) for line in plan.get("warnings", ())
        ]
        if told := [next_start.describe(self.resource, each) for each in self.warnings]:
            plan = {**plan, "warnings": list(dict.fromkeys(told))}
        return {**plan, "disruptive": bool(crm_simulate.disruptive(plan["effects"]))}
