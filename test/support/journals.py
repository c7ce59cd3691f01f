"""Alerts as Pacemaker gives them, and the journals that hosts make of them, for tests of the history."""

import json
import sys
from pathlib import Path

import salt.cache
import salt.utils.mine

sys.path.append(str(Path(__file__).resolve().parents[2] / "_utils"))  # for the benchmark

from _cmha.pacemaker import alert_journal
from _cmha.util import salt_internals


def line(time, kind, node, **fields):
    empty = {"resource": "", "task": "", "rc": 0, "target_rc": 0, "text": "ok"}
    return json.dumps({"version": 1, "time": time, "kind": kind, "node": node, **empty, **fields})


def operation(time, node, task, resource="cm", **fields):
    return line(time, "resource", node, resource=resource, task=task, **fields)


def lost(time, node):
    return line(time, "node", node, text="lost")


def member(time, node):
    return line(time, "node", node, text="member")


def fenced(time, node, rc=0):
    return line(time, "fencing", node, task="reboot", rc=rc)


def back(time, node, since=None):
    return line(time, "back", node, resource="cm", since=since or time)


def second(time, node, prefix=""):
    text = f"{prefix}cm runs on {node} too, which Pacemaker doesn't know"
    return line(time, "second", node, resource="cm", text=text)


def put_into_mine(opts, host, lines):
    """As salt-master keeps what the host's beacon sends."""
    entry = salt.utils.mine.wrap_acl_structure("\n".join(lines), [host], "list")
    mine = {alert_journal.MINE_FUNCTION: entry}
    salt.cache.factory(opts).store(*salt_internals.mine_place(host), mine)
