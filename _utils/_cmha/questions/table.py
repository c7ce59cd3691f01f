"""Each question that the master or a state file asks a host by ``cmha_host.ask``."""

from __future__ import annotations

from typing import Any, NamedTuple

from _cmha.cloudera import api_inventory
from _cmha.questions.shapes import OPTIONAL_TEXT, TIME, EachOf, Lately, Text, shape_of
from _cmha.util import host_facts

DOOR = "cmha_host.ask"
# What a host says in place of an answer when its modules aren't those that the master expects
OTHER_CODE = "this host's modules aren't the master's"


class Question(NamedTuple):
    """
    ``function`` answers it, by its path below ``_cmha.host``. ``answer`` is the shape that the master
    demands, if any. A question with ``longest`` only looks: it may be asked again, and the master waits so
    many seconds for it. One that ``has_environment`` gets the master's ``saltenv`` and ``pillarenv``. An
    answer that ``is_configuration`` goes into pillar, and is kept to the last character. One that
    ``is_search`` also goes to hosts that the command doesn't concern, and so syncs none.
    """

    function: str
    answer: Any = None
    longest: int | None = None
    has_environment: bool = False
    is_configuration: bool = False
    is_search: bool = False


_FLAG = (bool, None)
_NAMES = _LINES = [str]
_PATCH = {
    **dict.fromkeys(("sls", "error"), OPTIONAL_TEXT),
    "boot_id": str,
    "packages": _NAMES,
    "has_changed": bool,
}
_SURVEY = {
    **dict.fromkeys(("conf", "members"), EachOf(str)),
    **dict.fromkeys(("cib", "nodename"), str),
    **dict.fromkeys(("addresses", "at_boot"), _NAMES),
    "sbd": EachOf(str),
    "resolves": EachOf(_NAMES),
    "corosync": (Text(r"[0-9]{1,5}\.\S{1,100}"), None),
}
_PAUSE_NOTES = {
    "holder": OPTIONAL_TEXT,
    "versions": EachOf(str),
    "has_changed": bool,
    "stop": str,
    "differed": [str],
}
_SERVER = {
    **dict.fromkeys(("is_running", "answers"), bool),
    "pid": (int, None),
    "owner": OPTIONAL_TEXT,
}
_TAKEN_OUT = {
    "outcome": Text("out|stopped|killed|kept|hangs"),
    **dict.fromkeys(("daemons", "why"), OPTIONAL_TEXT),
}
_CAUSES = {
    "booted": TIME,
    "cib_written": (int, None),
    "logs": EachOf(_LINES),
    "ends": dict.fromkeys(("boot", "cluster"), OPTIONAL_TEXT),
    "service": str,
}
_MOVE = {
    "away": TIME,
    "seen_by": str,
    "started": _NAMES,
    "overcome": _LINES,
    "refusal": Lately(str),
}
_PLAN = {
    "changes": dict,
    "summary": _LINES,
    "warnings": _LINES,
    "effects": [{"action": str, "what": str, "where": str}],
    "is_predicted": bool,
}
_STATUS = {
    "nodes": EachOf({"unclean": bool}),
    "resources": EachOf(
        {"nodes": _NAMES, "failed": bool, "role": OPTIONAL_TEXT, "pending": OPTIONAL_TEXT}
    ),
}
_EVERYTHING = {
    "fitness": shape_of(host_facts.Fitness),
    "to_do": (_LINES, None),
    "files": (_NAMES, None),
    "pending": (shape_of(host_facts.Pending), None),
    "health": (shape_of(host_facts.Health), None),
    "spent": TIME,
}

QUESTIONS = {
    "cib_disk.begin": Question("adapters.begin_cib"),
    "cib_disk.is_new": Question("pacemaker.cib_disk.is_new"),
    "cmha_api.inventory": Question(
        "answers.cmha_api.inventory",
        shape_of(api_inventory.Inventory),
        longest=90,
        has_environment=True,
    ),
    "cmha_causes.causes": Question("answers.cmha_causes.causes", _CAUSES, has_environment=True),
    "cmha_causes.up": Question("system.uptime.up"),
    "cmha_causes.why_fenced": Question("answers.cmha_causes.why_fenced", OPTIONAL_TEXT),
    "cmha_clients.ask": Question(
        "cloudera.cmha_clients.ask", ({"fault": OPTIONAL_TEXT}, None), longest=300
    ),
    "cmha_conf.in_use": Question("corosync.cmha_conf.in_use"),
    "cmha_conf.shows_key": Question("adapters.shows_key"),
    "cmha_conf.text": Question("corosync.cmha_conf.text"),
    "cmha_corosync.leave": Question("corosync.cmha_corosync.leave"),
    "cmha_corosync.pending": Question("corosync.cmha_corosync.pending"),
    "cmha_corosync.reload": Question("corosync.cmha_corosync.reload"),
    "cmha_corosync.shows_key": Question("corosync.cmha_corosync.shows_key"),
    "cmha_corosync.stop": Question("actions.cluster_stop.stop"),
    "cmha_daemons.not_in_repositories": Question("system.cmha_daemons.not_in_repositories"),
    "cmha_fencing.confirm_off": Question("fencing.cmha_fencing.confirm_off"),
    "cmha_fencing.fence": Question("fencing.cmha_fencing.fence", {"seconds": TIME, "said": str}),
    "cmha_fencing.give_up_watchdogs": Question("fencing.watchdog_timeout.give_up"),
    "cmha_fencing.missing_passwords": Question("fencing.cmha_fencing.missing_passwords", _NAMES),
    "cmha_fencing.on": Question("fencing.cmha_fencing.on"),
    "cmha_highstate.corosync_files": Question("answers.cmha_highstate.corosync_files"),
    "cmha_highstate.course": Question("answers.cmha_highstate.course"),
    "cmha_highstate.for_orchestration": Question("answers.cmha_highstate.for_orchestration"),
    "cmha_host.code": Question("door.digest_code", str, longest=90),
    "cmha_host.digest": Question(
        "answers.cmha_host.digest", longest=300, has_environment=True, is_search=True
    ),
    "cmha_host.fitness": Question(
        "answers.cmha_host.fitness", shape_of(host_facts.Fitness), longest=300, has_environment=True
    ),
    # its HTTP check alone may take half of that time
    "cmha_host.health": Question(
        "answers.cmha_host.health", shape_of(host_facts.Health), longest=120, has_environment=True
    ),
    "cmha_host.packets": Question(
        "answers.cmha_host.packets",
        {"packets": [shape_of(host_facts.Probe)]},
        longest=90,
        has_environment=True,
    ),
    "cmha_host.pending": Question(
        "answers.cmha_host.pending", shape_of(host_facts.Pending), has_environment=True
    ),
    "cmha_host.plan": Question("answers.cmha_host.plan", _PLAN, has_environment=True),
    "cmha_host.ports": Question(
        "answers.cmha_host.ports", {"ports": EachOf(str)}, longest=90, has_environment=True
    ),
    "cmha_host.seal_key": Question(
        "answers.cmha_host.seal_key",
        shape_of(host_facts.SealedKey),
        longest=300,
        has_environment=True,
    ),
    "cmha_journal.read": Question("answers.cmha_journal.read", longest=90),
    "cmha_logs.try_start": Question("corosync.cmha_logs.try_start", _LINES),
    "cmha_look.everything": Question(
        "answers.cmha_look.everything", _EVERYTHING, longest=300, has_environment=True
    ),
    "cmha_maintenance.ends": Question("actions.cmha_maintenance.ends"),
    "cmha_maintenance.enter": Question("actions.cmha_maintenance.enter"),
    "cmha_maintenance.leave": Question("actions.cmha_maintenance.leave"),
    "cmha_maintenance.status": Question("actions.cmha_maintenance.status"),
    "cmha_move.move": Question("actions.cmha_move.move", _MOVE),
    "cmha_needs.database": Question(
        "cloudera.cmha_needs.database", (shape_of(host_facts.Reach), None), longest=90
    ),
    "cmha_needs.greeting": Question(
        "cloudera.cmha_needs.greeting", ({"to": str, "refusal": str}, None)
    ),
    "cmha_needs.java": Question(
        "cloudera.cmha_needs.java", (EachOf(OPTIONAL_TEXT), None), longest=90
    ),
    "cmha_needs.mounts": Question("adapters.list_mount_conditions"),
    "cmha_needs.names": Question(
        "cloudera.cmha_needs.names", shape_of(host_facts.Lookups), longest=300
    ),
    "cmha_page.agent_port": Question("cloudera.cmha_page.agent_port"),
    "cmha_patch.boot": Question("actions.patch_job.boot", {"id": str, "is_complete": bool}),
    "cmha_patch.outcome": Question(
        "adapters.read_patch",
        ({"patch": (_PATCH, None), "boot_id": str, "reboot_due": _FLAG}, None),
    ),
    "cmha_patch.reboot": Question("adapters.reboot"),
    "cmha_patch.roles": Question("adapters.list_roles", [str]),
    "cmha_patch.start": Question("adapters.start_patch"),
    "cmha_patch.survey": Question(
        "adapters.survey_patch", {"waiting": EachOf(str), "left": EachOf(str), "roles": [str]}
    ),
    "cmha_patch.work": Question("adapters.run_patch"),
    "cmha_pause.begin": Question("actions.cmha_pause.begin"),
    "cmha_pause.end": Question("actions.cmha_pause.end"),
    "cmha_pause.is_saved": Question("actions.cmha_pause.is_saved", bool),
    "cmha_pause.look_at_server": Question("actions.first_start.look", _SERVER),
    "cmha_pause.note_change": Question("actions.cmha_pause.note_change"),
    "cmha_pause.note_off": Question("actions.cmha_pause.note_off"),
    "cmha_pause.probe": Question("actions.cmha_pause.probe"),
    "cmha_pause.read_notes": Question("actions.cmha_pause.read_notes", _PAUSE_NOTES),
    "cmha_pause.start": Question("actions.first_start.start"),
    "cmha_pause.stop": Question("actions.cmha_pause.stop"),
    "cmha_pause.stop_dependencies": Question("actions.first_start.stop_dependencies"),
    "cmha_qdevice.accept": Question("corosync.cmha_qdevice.accept"),
    "cmha_qdevice.certified": Question("corosync.cmha_qdevice.certified"),
    "cmha_qdevice.choose_address": Question(
        "adapters.choose_address", {"old": OPTIONAL_TEXT, "new": str}
    ),
    "cmha_qdevice.request": Question("corosync.cmha_qdevice.request"),
    "cmha_qdevice.trusted": Question("corosync.cmha_qdevice.trusted", longest=90),
    "cmha_qnetd.authority": Question("corosync.cmha_qnetd.authority", longest=90),
    "cmha_qnetd.sign": Question("corosync.cmha_qnetd.sign"),
    "cmha_restart.effects": Question(
        "actions.cmha_restart.effects", [{"action": str, "what": str, "where": str}]
    ),
    "cmha_restart.end_stop": Question("actions.cmha_restart.end_stop"),
    "cmha_restart.force_next_start": Question("adapters.force_next_start"),
    "cmha_restart.restart": Question("actions.cmha_restart.restart"),
    "cmha_roles.expect": Question("cloudera.cmha_roles.expect", longest=90),
    "cmha_roles.wait": Question("cloudera.cmha_roles.wait"),
    "cmha_second.age": Question("actions.cmha_second.age", (TIME, None)),
    "cmha_second.stop": Question("actions.cmha_second.stop", OPTIONAL_TEXT),
    "cmha_served.note_failure": Question("cloudera.cmha_failed_start.note"),
    "cmha_served.settle_failure": Question("cloudera.cmha_failed_start.settle"),
    "cmha_start.alone": Question("adapters.start_alone"),
    "cmha_start.mount": Question("adapters.mount", OPTIONAL_TEXT),
    "cmha_start.sign_of_life": Question("adapters.find_sign_of_life", OPTIONAL_TEXT),
    "cmha_start.take_out": Question(
        "actions.cmha_start.take_out", _TAKEN_OUT, has_environment=True
    ),
    "cmha_start.with_peer": Question("adapters.start_with_peer"),
    "cmha_takeover.refusal": Question("answers.cmha_takeover.refusal"),
    "cmha_takeover.survey": Question(
        "answers.cmha_takeover.survey", _SURVEY, longest=300, is_configuration=True
    ),
    "crm.agent": Question("pacemaker.crm.agent"),
    "crm.export": Question("pacemaker.crm.export", is_configuration=True),
    "crm.feature_set": Question(
        "pacemaker.crm.feature_set", (shape_of(host_facts.FeatureSet), None)
    ),
    "crm.plan": Question("configuration.crm_change.plan", _PLAN),
    "crm.query": Question("pacemaker.crm.query"),
    "crm.running": Question("pacemaker.crm.running", bool, longest=300),
    "crm.started": Question("pacemaker.crm.started", _NAMES),
    "crm.status": Question("pacemaker.crm.status", _STATUS),
    "crm.version": Question("pacemaker.crm.version"),
    "crm_forecast.after_move": Question("answers.crm_forecast.after_move", _NAMES),
    "crm_forecast.after_return": Question("answers.crm_forecast.after_return", _NAMES),
    "crm_forecast.ended_alone": Question("answers.crm_forecast.ended_alone"),
    "crm_forecast.unfenced": Question("adapters.list_unfenced", [shape_of(host_facts.SentFinding)]),
    "crm_resource.cleanup": Question("pacemaker.crm_resource.cleanup"),
    "crm_resource.clear": Question("pacemaker.crm_resource.clear"),
    "crm_resource.comes_up": Question("pacemaker.crm_resource.comes_up"),
    "crm_resource.wait": Question("pacemaker.crm_resource.wait"),
}
