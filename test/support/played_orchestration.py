"""
Hosts that are played in memory, for the real plan, the real steps of the orchestration, and their screens.

What their states change is in ``data/first_run.json``: the first orchestration of README's pillar on the
lab's Debian 12, applied and as a test run, without the states that changed nothing and with fewer packages.
``booted/smoke/test_main_job.py`` records it, and fails when it is out of date.
Salt's part, which runs the steps in their order and skips those after a failure, is played too.
"""

import json
import time
from pathlib import Path

import facts
import simulated_minions

from _cmha.pacemaker import change_summary, crm_simulate

FIRST_RUN = json.loads((Path(__file__).parents[1] / "data/first_run.json").read_text())
JID = "20270102191305123456"

_LATER = ("cmha.start", "cmha.managed", "cmha.cluster", "cmha.verify")
_CIB = (
    '<cib><configuration/><status><node_state uname="{node}"><lrm_resource id="{resource}">'
    '<lrm_rsc_op operation="{operation}" rc-code="0" last-rc-change="{time}"/>'
    "</lrm_resource></node_state></status></cib>"
)


def state(sls, key, changes, result=True, comment="as Salt says it"):
    _, identifier, name, _ = key.split("_|-")
    return key, {
        "__sls__": sls,
        "__id__": identifier,
        "name": name,
        "result": result,
        "changes": changes,
        "comment": comment,
    }


class Pair:
    """What is true of a pair. It begins bare, and its service is stopped."""

    def __init__(self, outline):
        self.outline, self.resource = outline, outline["resource"]
        self.nodes = [node["name"] for node in outline["nodes"]]
        self.is_built = False
        self.active = None  # the node that runs the service
        # Pacemaker's last operation that has found the service running, or has started it; and its time
        self.operation, self.since = "start", int(time.time()) - 3600
        self.corosync = {}  # what pillar changes in corosync.conf
        self.way = "reload"
        self.cib, self.effects = {}, []  # what it changes in the CIB, and what Pacemaker then does
        self.is_predicted = True  # whether crm_simulate answers
        self.in_maintenance = False
        self.pause = None  # the mark of a pause that has stopped the service
        self.failing = {}  # by host and state file: states that fail

    def build(self):
        self.is_built, self.active = True, self.active or self.nodes[0]
        return self

    def take_effect(self):
        """The CIB has changed."""
        now = int(time.time())
        if not self.is_built:
            self.operation, self.since = "monitor" if self.active else "start", now
        for effect in self.effects:
            self.operation, self.since = "start", now
            self.active = effect["where"].split()[-1]
        self.build()
        self.cib, self.effects = {}, []


class Host(simulated_minions.Host):
    def __init__(self, pair, number, digest, code):
        outline = {**pair.outline, "agent": f"ocf:cm:{pair.outline['role']}"}
        super().__init__(outline["nodes"][number]["id"], outline, number, digest, code)
        self.truth, self.node_name = pair, pair.nodes[number]
        self.was_started, self.is_stopped, self.has_taken_in = False, False, False

    @property
    def runs(self):
        return (self.truth.is_built or self.was_started) and not self.is_stopped

    @runs.setter
    def runs(self, _):
        pass

    def respond(self, function, *arguments, **options):
        if function == "state.apply":
            (sls,) = arguments
            files = sls.split(",") if isinstance(sls, str) else sls
            return self._apply(files, options.get("test"))
        return self.answer(function, arguments)[1]

    def _apply(self, files, is_test):
        def is_meant(sls):
            return sls in files or ("cmha.prepare" in files and sls not in _LATER)

        found = [each for each in self._list_changes(is_test) if is_meant(each[1]["__sls__"])]
        failing = [each for sls in files for each in self.truth.failing.get((self.name, sls), ())]
        if self.truth.pause and "cmha.verify" in files:
            key = "crm_|-cmha runs once_|-cm_|-started"
            failing = [state("cmha.verify", key, {}, False, "nothing answers")]
        nothing = state(files[0], "test_|-nothing_|-nothing_|-nop", {})
        if not is_test and not failing:
            self._take_in(files)
        return {
            key: {**each, "__run_num__": number}
            for number, (key, each) in enumerate(failing or [*found, nothing])
        }

    def _take_in(self, files):
        if "cmha.start" in files:
            self.was_started, self.has_taken_in = True, self.has_taken_in or self.is_stopped
            self.is_stopped = False
        if "cmha.managed" in files:
            self.truth.in_maintenance = False
        if "cmha.cluster" in files:
            self.truth.take_effect()

    def _list_changes(self, is_test):
        truth, result = self.truth, None if is_test else True
        if not truth.is_built:
            recorded = FIRST_RUN[self.pair["pair"]]["tested" if is_test else "applied"]
            return [state(*each, result) for each in recorded]
        found = []
        if truth.corosync and not self.has_taken_in:
            key = "file_|-cmha corosync.conf_|-/etc/corosync/corosync.conf_|-managed"
            diff = "".join(f"+    {name}: {each['new']}\n" for name, each in truth.corosync.items())
            found.append(state("cmha.corosync", key, {"diff": diff}, result))
        if truth.in_maintenance:
            key = f"cmha_maintenance_|-cmha cluster manages {truth.resource}_|-{truth.resource}_|-left"
            marks = {"properties:cmha-maintenance": {"old": "unset", "new": None}}
            found.append(state("cmha.managed", key, marks, result))
        if truth.cib:
            key = "crm_|-cmha cluster_|-cmf_|-configured"
            summary = self._cmha_host_plan(())["summary"]
            found.append(state("cmha.cluster", key, truth.cib, result, "\n".join(summary)))
            if is_test and crm_simulate.disruptive(truth.effects):
                found[-1][1]["findings"] = [{"code": "change-would-interrupt", "text": summary[0]}]
        return found

    def _cmha_host_fitness(self, _):
        active = self.truth.active
        return {
            **super()._cmha_host_fitness(_),
            "started": [active] if self.runs and active else [],
            "outside": not self.runs and active == self.node_name,
            "pacemaker_runs": self.runs,
            "authenticated": True,
            "fence_devices": [],
            "paused": self.truth.pause,
        }

    def _cmha_look_everything(self, _):
        seen = super()._cmha_look_everything(_)
        if self.runs:
            changes = dict(self._list_changes(is_test=True))
            seen.update(to_do=list(changes), files=[each["__sls__"] for each in changes.values()])
        return seen

    def _cmha_host_pending(self, _):
        waits = self.truth.corosync and not self.has_taken_in
        more = {"corosync": self.truth.corosync, "way": self.truth.way} if waits else {}
        return {**super()._cmha_host_pending(_), **more}

    def _cmha_host_health(self, _):
        truth = self.truth
        if not self.runs:
            stopped = {**facts.answer("cmha_host.health")["service"], "running": False}
            return facts.health(None, service=stopped, survival={}, since={}, answers=None)
        health = super()._cmha_host_health(_)
        active, is_here = truth.active, truth.active == self.node_name
        (standby,) = set(truth.nodes) - {active}
        health["cluster"]["resources"][truth.resource].update(started=[active], nodes=[active])
        if truth.pause:
            health.update(pause=truth.pause, maintenance=self._cmha_maintenance_status(()))
            is_here = False
        return {
            **health,
            "since": {active: truth.since},
            "service": {**health["service"], "running": is_here},
            "answers": is_here if self.pair["port"] else None,
            "survival": {active: {"takes_over": standby, "why": []}},
        }

    def _cmha_host_plan(self, _):

        truth, changes = self.truth, self.truth.cib
        if not truth.is_built:
            tested = FIRST_RUN[self.pair["pair"]]["tested"]
            (changes,) = (each for sls, _, each in tested if sls == "cmha.cluster")
            changes = {**changes, **truth.cib}
        summary = change_summary.lines(changes, truth.effects)
        return {
            "changes": changes,
            "effects": truth.effects,
            "is_predicted": truth.is_predicted,
            "summary": summary,
            "warnings": [],
        }

    def _crm_query(self, _):
        truth = self.truth
        return _CIB.format(
            node=truth.active, resource=truth.resource, operation=truth.operation, time=truth.since
        )

    def _cmha_corosync_reload(self, _):
        self.truth.corosync = {}
        return True

    def _cmha_corosync_pending(self, _):
        return {"changes": {}, "way": None}

    def _cmha_corosync_stop(self, _):
        self.is_stopped = True
        # a Pacemaker that starts knows only that it has found the service running
        self.truth.operation, self.truth.since = "monitor", int(time.time())
        return True

    def _cmha_maintenance_enter(self, _):
        self.truth.in_maintenance = True
        return True

    def _cmha_maintenance_status(self, _):
        is_ours = self.truth.in_maintenance
        return {"on": is_ours or bool(self.truth.pause), "ours": is_ours}

    def _crm_agent(self, _):
        return self.pair["agent"]

    def _crm_started(self, _):
        return [self.truth.active]

    def _crm_forecast_after_return(self, _):
        return [self.truth.active]

    def _crm_forecast_ended_alone(self, _):
        return False

    def _crm_resource_wait(self, _, **__):
        return True

    def _cmha_daemons_not_in_repositories(self, _):
        return []

    def _cmha_fencing_on(self, _):
        return False

    def _cmha_start_take_out(self, _):
        return {"outcome": "stopped", "daemons": None, "why": None}


def list_functions(hosts):
    """For ``master_of``: each function that these hosts answer."""

    class Functions(dict):
        def __missing__(self, function):
            return lambda minion, *words, **options: hosts[minion].respond(
                function, *words, **options
            )

    return Functions()


def run_states(high, module):
    """As ``state.orch`` returns it. ``module`` is the state module ``cmha``."""
    returns = {}
    for number, (name, declared) in enumerate(high.items()):
        ((function, listed),) = declared.items()
        arguments = {key: value for each in listed for key, value in each.items()}
        arguments.pop("failhard", None)
        required = [each["cmha"] for each in arguments.pop("require", ())]
        kind, _, function = function.partition(".")
        ret = {
            "name": name,
            "changes": {},
            "result": function == "show_notification",
            "comment": name,
        }
        if any(each["__id__"] in required and each["result"] is False for each in returns.values()):
            ret["comment"] = f"One or more requisite failed: cmha.orchestrate.{required[0]}"
        elif kind == "cmha":
            ret = getattr(module, function)(name, **arguments)
        key = f"{kind}_|-{name}_|-{name}_|-{function}"
        returns[key] = {**ret, "__id__": name, "__run_num__": number}
    has_failed = any(each["result"] is False for each in returns.values())
    return {
        "data": {"master_master": returns},
        "outputter": "highstate",
        "retcode": int(has_failed),
    }
