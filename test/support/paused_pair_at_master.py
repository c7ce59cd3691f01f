"""A pair at the master whose hosts keep the mark of a pause, and have versions. Tests import its fixtures."""

import copy
from types import SimpleNamespace

import facts
import pytest
from masters import PAIR
from pair_at_master import FAILURE

from _cmha.actions import first_start
from _cmha.actions import pause as pauses
from _cmha.checks import host_state
from _cmha.cib import holder, pause_mark
from _cmha.master.client import HostError
from _cmha.util import polling

OLD, NEW = "7.4.4", "7.13.1"
NAMES = {"h1": "cms1", "h2": "cms2"}
PACKAGE = "cloudera-manager-server"
STARTING = {"is_running": True, "answers": False, "pid": 7, "owner": None}
SERVING = {**STARTING, "answers": True}
ENDED = {**STARTING, "is_running": False, "pid": None}


@pytest.fixture
def pair(pair, monkeypatch):
    """The server runs on cms2. ``looks``: how its start goes; the last one stays."""
    pair.where, pair.services = ["cms2"], {"h1": "stopped", "h2": "running"}
    pair.mark, pair.versions, pair.more = None, dict.fromkeys(NAMES, OLD), {}
    pair.dead, pair.units = set(), {}
    pair.failing = []  # the nodes on which Pacemaker's start fails
    pair.looks, pair.is_starting, pair.now = [STARTING, SERVING], False, 0

    def health(host, known):
        if host in pair.dead:
            raise HostError(f"{host} is silent", host_state.SILENT)
        answer = pair.health(host, known)
        answer["planned_work"] = describe_work(host)
        answer["needs"] = {**copy.deepcopy(facts.NEEDS), "packages": {PACKAGE: pair.versions[host]}}
        answer["answers"] = answer["answers"] and not pair.is_starting
        answer["pause"] = pair.mark and pause_mark.decode(pair.mark)
        more = pair.more.get(host, {})
        return {**answer, **more, "service": {**answer["service"], **more.get("service", {})}}

    def describe_work(host):
        if not pair.mark:
            return None
        mark = {**pause_mark.decode_notes(pair.mark), "off": pause_mark.decode_off(pair.mark)}
        return {"mark": mark, "unit": pair.units.get(host), "copies": {}}

    def note_off(host, node):
        pair.mark = holder.put(pause_mark.with_off(pair.mark, node), NAMES[host])

    def begin(host, mark):
        stop = pause_mark.decode_notes(mark)["stop"]
        pair.mark = pause_mark.with_stop(pair.mark, stop) if pair.mark and stop else mark
        pair.maintenance = {"on": True, "ours": False}

    def end(host, stop=None):
        """Left to itself, Pacemaker takes the first host that it has."""
        pair.mark, pair.maintenance = None, {"on": False, "ours": False}
        if not pair.where:
            there = next(each for each in sorted(pair.running) if NAMES[each] not in pair.failing)
            pair.where, pair.services[there] = [NAMES[there]], "running"
            pair.failures = [{**FAILURE, "node": each} for each in pair.failing]

    def note_change(host, node=None):
        pair.mark = pause_mark.with_change(pair.mark)

    def start(host, resource, service, role, stop):
        pair.services[host], pair.is_starting = "running", role == "server"
        pair.mark = pair.mark and holder.put(pair.mark, NAMES[host])

    def look(host, resource, service, port):
        seen = pair.looks.pop(0) if len(pair.looks) > 1 else pair.looks[0]
        if isinstance(seen, BaseException):
            raise seen
        pair.services[host] = "running" if seen["is_running"] else "stopped"
        pair.is_starting = seen["is_running"] and not seen["answers"]
        return seen

    def stop(host, *_):
        pair.services[host], pair.is_starting = "stopped", False

    def probe(host, resource):
        pair.where = [NAMES[each] for each in NAMES if pair.services[each] == "running"]

    def sleep(seconds):
        pair.now += seconds

    for module in (first_start, polling):
        monkeypatch.setattr(
            module, "time", SimpleNamespace(monotonic=lambda: pair.now, sleep=sleep)
        )
    pair.answers.update(
        {
            "cmha_host.health": health,
            "cmha_pause.begin": begin,
            "cmha_pause.end": end,
            "cmha_pause.is_saved": True,
            "cmha_pause.read_notes": lambda host: pause_mark.decode_notes(pair.mark or ""),
            "cmha_pause.note_change": note_change,
            "cmha_pause.note_off": note_off,
            "cmha_pause.start": start,
            "cmha_pause.look_at_server": look,
            "cmha_pause.stop": stop,
            "cmha_pause.probe": probe,
            "crm.plan": {"effects": []},
        }
    )
    return pair


def pause(stop=True, opts=None):
    return pauses.pause(opts or {}, "east", PAIR, by="ann", reason=None, confirm=True, stop=stop)


def resume(confirm=True, force=False, opts=None, outline=PAIR):
    return pauses.resume(opts or {}, "east", outline, force=force, confirm=confirm)


def codes(done):
    return [each.code for each in done.get("findings", ())]


@pytest.fixture
def stopped(pair, actions):
    assert pause()["error"] is None
    actions.clear()
    return pair


@pytest.fixture
def upgraded(stopped):
    stopped.versions = dict.fromkeys(NAMES, NEW)
    return stopped
