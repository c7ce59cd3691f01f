"""
Looks whether the pair's service runs where Pacemaker says, and answers there. What isn't so goes into the
spool of the alerts, from which the beacon ``cmha_alerts`` sends it: kind ``second``, when this host runs the
service though Pacemaker has it elsewhere; kind ``silent``, when it should answer here and hasn't for
a minute, or for ``started`` seconds while it starts. A service that serves here renews the host's note, see
``cmha_served``; a start that fails here is noted too, see ``cmha_failed_start``. Kind ``back``, when it
serves again, is only for the history. Kind ``death`` passes on what the resource agent has recorded, see
``cloudera/life.py``. The start guard is told of the roles' stores, and of what the pair's record lacks.

As ``cmha_alerts`` does, it looks in a process of its own: what hangs there doesn't hold the minion up. What
was seen is kept in a file, since that process ends.
"""

import contextlib
import json
import logging
import multiprocessing
import os
import signal
import time

import salt.utils.beacons
import salt.utils.process
from salt.exceptions import CommandExecutionError

import _cmha

_cmha.refresh()

# The minion's own process loads a beacon. So each job inherits these imports, which status needs.
from _cmha.checks import start_times
from _cmha.cloudera import database_in_use, life
from _cmha.cloudera.host_files import HostFiles
from _cmha.host.answers import cmha_host, cmha_journal  # noqa: F401
from _cmha.host.cloudera import (
    cmha_failed_start,
    cmha_life,
    cmha_page,
    cmha_roles,
    cmha_served,
    cmha_stores,
)
from _cmha.host.pacemaker import cmha_resource_agent, crm
from _cmha.host.system import cmha_bounded, start_guard
from _cmha.pacemaker import alert_spool

log = logging.getLogger(__name__)

# The name of the process that works on while the minion does
_CHILD = "cmha_watch"

_SETTINGS = ("resource", "service", "spool")

# Seconds for which something has to be so before it is told. Between two looks everything may be on its way.
_REPORTED_AFTER = {"second": 15, "silent": 60}
# For a configuration that doesn't say ``started``
_START_SECONDS = 600
_TEXTS = {
    "second": "{resource} runs on {node} too, outside Pacemaker's control",
    "silent": "{resource} doesn't answer on port {port} of {node}",
}
_OF_LIFE = {
    life.EXIT: "{resource} died on {node}",
    life.HANG: "{resource} hung on {node}",
    life.OVER: "over: {resource} serves again on {node}",
}

# What was seen the last time; in a directory of root's, and gone with a boot
_NOTES = "/run/cmha-watch"

# Seconds for each tool, and for all of a look
_FOR_EACH, _FOR_ALL = 5, 20


def __virtual__():
    return True


def validate(config):
    """
    Check the beacon's configuration.

    config
        A list of mappings, each with one setting: ``resource``, ``service``, ``port`` (or none), ``spool``,
        ``started``, the seconds that a start may take, and perhaps pillar's shared ``directories``.

    .. code-block:: yaml

        beacons:
          cmha_watch:
            - resource: cloudera-scm-server
            - service: cloudera-scm-server
            - port: 7180
            - started: 600
            - spool: /var/spool/cmha/alerts
            - interval: 20
    """
    if not isinstance(config, list) or not all(isinstance(each, dict) for each in config):
        return False, "cmha_watch: the configuration must be a list of mappings"
    settings = salt.utils.beacons.list_to_dict(config)
    for key in _SETTINGS:
        if not isinstance(settings.get(key), str) or not settings[key]:
            return False, f"cmha_watch: {key} is {settings.get(key)!r}, but must be text"
    if not os.path.isabs(settings["spool"]):
        return False, f"cmha_watch: spool is {settings['spool']!r}, but must be an absolute path"
    started = settings.get("started", _START_SECONDS)
    if not isinstance(started, (int, float)):
        return False, f"cmha_watch: started is {started!r}, but must be a number of seconds"
    return True, "cmha_watch: valid"


def close(config):
    """
    Nothing to close. Salt looks for this at each sync and refresh of pillar; without it the minion would load
    every beacon and module, and answer no job for seconds.

    config
        See ``validate``.
    """


def beacon(config):
    """
    Check the service. Returns no events for the minion to send.

    config
        See ``validate``.
    """
    # by its name, as cmha_alerts does
    if not any(child.name == _CHILD for child in multiprocessing.active_children()):
        process = salt.utils.process.SignalHandlingProcess(
            target=_look, args=(salt.utils.beacons.list_to_dict(config),), name=_CHILD, daemon=True
        )
        with salt.utils.process.default_signals(signal.SIGINT, signal.SIGTERM):
            process.start()
    return []


def _look(settings):
    before, now = _notes(), time.time()
    if not os.path.exists(_NOTES) and _note({}):
        cmha_journal.note_boot(cmha_served.last())
    try:
        with cmha_bounded.hurry(_FOR_EACH, _FOR_ALL):
            if not crm.running():
                return  # nobody says where it should run: what was so stays as it was
            seen = _seen(settings)
    except CommandExecutionError as error:
        log.info("can't determine where %s runs: %s", settings["resource"], error)
        return
    reports, notes = news(
        seen, before, time.monotonic(), seen.get("start_seconds", _started(settings))
    )
    outage, looks = _ended_outage(seen, {key: each["since"] for key, each in before.items()}, now)
    events = cmha_life.list_events(_role(settings))
    untold = _after(events, before)
    if events:
        looks[events[-1].kind] = events[-1].time
    notes.update({key: {"since": when, "told": False} for key, when in looks.items()})
    if not _note(notes):
        return  # else it would be told at each look
    for kind, when in untold:
        text = _OF_LIFE[kind].format(node=seen["node"], **settings)
        _leave("death", seen["node"], text, settings, task=kind, since=cmha_life.to_epoch(when))
    if outage:
        _leave("back", seen["node"], "the service is back", settings, **outage)
    for kind, is_over in reports:
        text = _TEXTS[kind].format(node=seen["node"], **settings)
        if kind == "silent" and seen.get("detail"):
            text = f"{text}: {seen['detail']}"
        _leave(kind, seen["node"], f"over: {text}" if is_over else text, settings)


def _started(settings):
    return settings.get("started", _START_SECONDS)


def _role(settings):
    return (
        "server"
        if settings.get("port") and settings["service"] != "cloudera-scm-agent"
        else "agent"
    )


def _after(events, notes):
    """The events after the last one that was told. Two may have the same second."""
    for number, (kind, when) in reversed(list(enumerate(events))):
        if kind in notes and notes[kind]["since"] == when:
            return events[number + 1 :]
    return events


def _seen(settings):
    """What is so on this host. Each host asks that three times a minute: so no more than what counts here."""
    cluster = crm.status()
    known = cluster["resources"].get(settings["resource"], {})
    cmha_failed_start.note_failures(settings["resource"], cluster.get("failures", ()))
    where, node = known.get("started", []), crm.node()
    agent = known.get("agent") or f"service:{settings['service']}"
    running, answers, fault, roles = None, None, None, None
    if node not in where:
        running = _runs_unknown(agent)
    elif settings.get("port"):
        database_in_use.note(HostFiles())
        with contextlib.suppress(CommandExecutionError):  # a check that breaks knows nothing
            fault = cmha_page.fault(settings["port"])
            answers = fault is None
    else:  # so that status misses a role that it has never seen
        roles = cmha_roles.seen()
        cmha_stores.renew(settings.get("directories", ()))
    if answers or roles:
        cmha_served.renew(settings["service"], roles)
        _complete_record(settings)
        cmha_failed_start.seen()  # which ends a failure's note
    seen = {"node": node, "where": where, "running": running, "answers": answers}
    if roles:
        starts = seen["starts"] = cmha_roles.started()
        seen["serves"] = bool(starts) and set(starts) >= set(roles["last_seen"])
        if seen["serves"]:
            cmha_life.note_start_of_roles(starts)
    return {**seen, **_why_silent(agent, settings, fault)} if fault else seen


def _complete_record(settings):
    """A new role brings its directory, and a store gets its first data."""
    if start_guard.is_installed():
        directories = settings.get("directories", ())
        if start_guard.may_lack_items(_role(settings), crm.query(), directories):
            start_guard.complete_record()


def _why_silent(agent, settings, fault):
    """A server that starts runs, has never served, and takes no connections yet."""
    may_be = fault.get("may_be_starting", False)
    runs = may_be and cmha_resource_agent.runs(agent)["running"] is not False
    its_life = cmha_life.seen(_role(settings), runs, False)
    return {
        "starting": runs and not its_life["has_served"],
        "start_seconds": start_times.allowed_seconds(its_life, _started(settings)),
        "detail": fault.get("detail"),
    }


def _runs_unknown(agent):
    """Whether the service, or something of it, runs where Pacemaker doesn't have it; ``None`` when that may
    be on its way."""
    said = cmha_resource_agent.runs(agent)
    running = said["left"] or said["running"]
    # while the cluster moves it, it may end here and begin there
    return None if running and not crm.settled() else running


def news(seen, notes, now, start_seconds=_START_SECONDS):
    """
    What is to be told of what was seen.

    seen
        A mapping: ``node`` (this host's), ``where`` the resource is started; whether it is ``running`` here
        though it is started elsewhere (``None`` where nobody can tell: what was so stays as it was), and
        whether it ``answers`` here (or ``None``); perhaps whether it is ``starting``.
    notes
        What this returned the last time.
    now
        Seconds by a clock that nobody sets.
    start_seconds
        For how long a server may be silent that was seen starting.

    Returns a list of pairs, a kind and whether it is over; and the notes for the next time.
    """
    elsewhere = bool(seen["where"]) and seen["node"] not in seen["where"]
    is_mute = None if seen["answers"] is None else not seen["answers"]
    is_so = {
        "second": elsewhere and seen["running"],
        "silent": seen["node"] in seen["where"] and is_mute,
    }
    reports, kept = [], {}
    for kind, so in is_so.items():
        before = notes.get(kind)
        if so is None:
            kept.update({kind: before} if before else {})
            continue
        if not so:
            if before and before["told"]:
                reports.append((kind, True))
            continue
        since = before["since"] if before else now
        was = before or {}
        starts = kind == "silent" and (seen.get("starting") or was.get("starting"))
        after = max(start_seconds if starts else 0, _REPORTED_AFTER[kind])
        is_due = was.get("told") or now - since >= after
        if is_due and not was.get("told"):
            reports.append((kind, False))
        kept[kind] = {"since": since, "told": is_due, "starting": bool(starts)}
    return reports, kept


def _ended_outage(seen, looks, now):
    """The outage that has ended since the last look, if any; and the times of looks, for the next one."""
    if (serves := seen.get("serves", seen["answers"])) is None:
        return None, {}
    served, missed = looks.get("served", 0), looks.get("first_missed", now)
    if not serves:
        return None, {"served": served, "first_missed": missed, "last_missed": now}
    starts = seen.get("starts", {}).values()
    until = max(starts, default=looks.get("last_missed", 0))
    # one slow answer, or one role that dies again and again, must not fill the journal
    is_news = min(starts) > served if starts else until > missed
    return {"since": min(missed, until), "until": until} if is_news else None, {"served": now}


def _notes():
    try:
        with open(_NOTES) as file:
            notes = json.load(file)
        return {
            kind: {
                "since": float(each["since"]),
                "told": bool(each["told"]),
                "starting": bool(each.get("starting")),
            }
            for kind, each in notes.items()
        }
    except (OSError, ValueError, TypeError, KeyError, AttributeError):
        return {}


def _note(notes):
    """Whether it could be noted."""
    try:
        with open(f"{_NOTES}.new", "w") as file:
            json.dump({kind: {**each, "version": 1} for kind, each in notes.items()}, file)
        os.replace(f"{_NOTES}.new", _NOTES)
    except OSError as error:
        log.error("cmha_watch can't write its state file, so it sends no alerts: %s", error)
        return False
    return True


def _leave(kind, node, text, settings, **more):
    alert_spool.leave(
        settings["spool"], kind=kind, node=node, rsc=settings["resource"], desc=text, **more
    )
