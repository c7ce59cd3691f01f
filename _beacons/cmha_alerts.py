"""
Puts Pacemaker's alerts on the master's event bus.

Pacemaker's alert agent (``cmha/files/alert.sh``) leaves each alert as a file in a spool directory. This
beacon sends them in their order, as events with the tag ``cmha/SITE/PAIR/alert/KIND``, where the kind is
``node``, ``fencing`` or ``resource``, or one of those that the beacon ``cmha_watch`` leaves there. A file
goes once the master has taken its event: while there is no master, alerts wait. If many do, healing's equal
tries make room; the journal has their count.

What a beacon returns gets tags that begin with ``salt/beacon/``, and is lost without a master. So this
one returns nothing and sends by itself, in a process of its own, as the minion runs its jobs: to wait for a
master that is away would otherwise hold up all else that the minion does. Not in a thread: the minion forks
for every job, and a lock that a thread holds at that moment is locked for good in the job.

An alert that can't be read is dropped, with a line in the minion's log. The others first enter the host's
journal, which goes to the master's mine for ``salt-run cmha.history``.
"""

import datetime
import logging
import multiprocessing
import os
import re
import signal
import sys

import salt.utils.beacons
import salt.utils.process

# Salt's loader of beacons doesn't put the library on Python's path. It lies beside this directory:
# utils on a minion, _utils in a checkout.
_HERE = os.path.dirname(os.path.abspath(__file__))
_LIBRARY = _HERE[: -len("beacons")] + "utils"
sys.path.append(_LIBRARY)
try:
    import _cmha

    _cmha.refresh()

    from _cmha.pacemaker import alert_journal, alert_spool
    from _cmha.util import printable, salt_internals
finally:
    sys.path.remove(_LIBRARY)

log = logging.getLogger(__name__)

# The name of the process that works on while the minion does
_CHILD = "cmha_alerts"

_SETTINGS = ("site", "pair", "spool")

_PLACE = re.compile(r"[A-Za-z0-9]([A-Za-z0-9._-]{0,253}[A-Za-z0-9])?")
_LONGEST_TEXT = 1000  # of Pacemaker's own description, in characters

# Seconds until the master is called silent, for now.
_PATIENCE = 15


def __virtual__():
    return True


def validate(config):
    """
    Check the beacon's configuration.

    config
        A list of mappings, each with one setting: ``site`` and ``pair``, which become part of the events'
        tags, and ``spool``, the directory that the alert agent writes to.

    .. code-block:: yaml

        beacons:
          cmha_alerts:
            - site: east
            - pair: cms
            - spool: /var/spool/cmha/alerts
            - interval: 2
    """
    if not isinstance(config, list) or not all(isinstance(each, dict) for each in config):
        return False, "cmha_alerts: the configuration must be a list of mappings"
    settings = salt.utils.beacons.list_to_dict(config)
    for key in _SETTINGS:
        if not isinstance(settings.get(key), str) or not settings[key]:
            return False, f"cmha_alerts: {key} is {settings.get(key)!r}, but must be text"
    for key in ("site", "pair"):
        if not _PLACE.fullmatch(settings[key]):
            return False, (
                f"cmha_alerts: {key} is {settings[key]!r}, but must be a name of letters, digits, dots, "
                "dashes and underscores"
            )
    if not os.path.isabs(settings["spool"]):
        return False, f"cmha_alerts: spool is {settings['spool']!r}, but must be an absolute path"
    return True, "cmha_alerts: valid"


def close(config):
    """
    Nothing to close. Salt looks for this at each sync and refresh of pillar; without it the minion would load
    every beacon and module, and answer no job for seconds.

    config
        See ``validate``.
    """


def beacon(config):
    """
    Send the queued alerts. Returns no events for the minion to send.

    config
        See ``validate``.
    """
    settings = salt.utils.beacons.list_to_dict(config)
    has_work = alert_spool.waiting(settings["spool"]) or alert_journal.is_due(settings["spool"])
    if has_work and not _sending():
        process = salt.utils.process.SignalHandlingProcess(
            target=_send_all, args=(settings, dict(__opts__)), name=_CHILD, daemon=True
        )
        # as the minion does: what reaches the child before it has its own handlers ends it
        with salt.utils.process.default_signals(signal.SIGINT, signal.SIGTERM):
            process.start()
    return []


def _sending():
    # By its name, for a refresh of the beacons loads this module anew while a process of the old one runs.
    return any(child.name == _CHILD for child in multiprocessing.active_children())


def _send_all(settings, opts):
    paths = alert_spool.waiting(settings["spool"])  # first: none goes that isn't in the journal
    _send_journal(settings, opts)
    for path in paths:
        if not _can_go(path):
            continue
        event = _event(path, settings, opts["id"])
        if event is not None and not _sent(event, opts):
            _make_room(settings["spool"])
            return
        os.unlink(path)


def _make_room(spool):
    try:
        alert_journal.thin_spool(spool)
    except OSError as error:
        log.error("can't make room for more alerts in %s: %s", spool, error)


def _send_journal(settings, opts):
    spool, place = settings["spool"], {key: settings[key] for key in ("site", "pair")}
    lines = []
    try:
        lines = alert_journal.read(spool, place)
        is_new = alert_journal.write(spool, lines)
    except OSError as error:
        log.error("alerts may be missing in cmha.history: %s", error)
        is_new = True  # on a full disk the master gets them all the same
    if not lines or not (is_new or alert_journal.is_due(spool)):
        return
    try:
        text = "\n".join(lines)
        if not salt_internals.send_to_mine(opts, alert_journal.MINE_FUNCTION, text, _PATIENCE):
            log.warning("the master refused the alert journal; see the master's log")
        alert_journal.mark_sent(spool)
    except Exception as error:  # whatever it is, the journal stays due
        log.info("sending the alert journal failed, and will be retried: %r", error)


def _can_go(path):
    """On a file system that lets nobody take the alert away, it would be sent for ever."""
    try:
        os.utime(path, follow_symlinks=False)
    except OSError as error:
        log.error(
            "the alert %s isn't sent, because its file couldn't be removed afterwards: %s",
            path,
            error,
        )
        return False
    return True


def _event(path, settings, host):
    """The event's tag and data; None when nobody would care, or nobody could tell what it is."""
    try:
        alert = alert_spool.read(path)
        kind = alert["kind"]
        if not alert_spool.is_news(alert):
            return None
        data = _data(alert)
    except (KeyError, ValueError, OverflowError, OSError) as error:
        log.error("the alert %s is dropped, because it can't be read: %r", path, error)
        return None
    place = {"host": host, "site": settings["site"], "pair": settings["pair"]}
    return f"cmha/{settings['site']}/{settings['pair']}/alert/{kind}", {**place, **data}


def _data(alert):
    text = {"kind": "kind", "node": "node", "resource": "rsc", "task": "task", "text": "desc"}
    numbers = ("rc", "status")
    if "desc" in alert:
        alert = {**alert, "desc": printable.line(alert["desc"], _LONGEST_TEXT)}
    return {
        **{name: alert[key] for name, key in text.items() if key in alert},
        **{name: int(alert[name]) for name in numbers if name in alert},
        "time": _time(alert),
    }


def _time(alert):
    if alert["kind"] == "death":
        alert = {"timestamp_epoch": float(alert["since"])}
    moment = datetime.datetime.fromtimestamp(int(alert["timestamp_epoch"]), datetime.timezone.utc)
    return moment.replace(microsecond=int(alert.get("timestamp_usec", 0))).isoformat()


def _sent(event, opts):
    """
    Whether the master has taken an event.

    ``event.fire_master`` wouldn't tell: it hands the event to the minion, which drops it when the master
    is away.
    """
    tag, data = event
    try:
        is_taken = salt_internals.send_event(opts, tag, data, _PATIENCE)
    except Exception as error:  # whatever it is, the alert stays and is tried again
        log.info("alerts stay queued: can't send %s to the master: %r", tag, error)
        return False
    if not is_taken:
        log.warning("alerts stay queued: the master refused %s; see the master's log", tag)
    return is_taken
