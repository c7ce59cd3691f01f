"""Reports of status and entries of history for metrics and the page. The real checks judge each pair."""

import copy

from facts import FLAGS, health

from _cmha.actions import reports
from _cmha.checks import host_state, status
from _cmha.fencing import manual
from _cmha.master.client import HostError
from _cmha.pacemaker import fence_agents
from _cmha.util.findings import WARNING, Finding

RESOURCE = "cloudera-scm-server"
NOW = 1_798_312_018  # 2026-12-26T19:06:58Z
PAUSE = {"by": "alice", "since": "2026-12-26T18:06:58Z", "reason": "upgrade to 7.13"}
BROKEN_PILLAR = Finding("pillar-invalid", WARNING, "cmha:alerts: should be true or false", "fix it")
HOSTILE = "\"'></code></style></title><script>document.title=1</script><img src=x>&amp;\\n\n\x1b[2J\u202e\xa0"

PAIR = {
    "start_on_boot": "never",
    "device": None,
    "pair": "cms",
    "role": "server",
    "cluster_name": "cmf",
    "resource": RESOURCE,
    "service": RESOURCE,
    "port": 7180,
    "timeouts": {"started": 600},
    "nodes": [
        {"id": "cms1.example.com", "name": "cms1", "address": "192.0.2.11"},
        {"id": "cms2.example.com", "name": "cms2", "address": "192.0.2.12"},
    ],
}
_HOSTS = [node["id"] for node in PAIR["nodes"]]


def view(runs, on="cms1", online=("cms1", "cms2"), **changes):
    """What a host says that runs the service or doesn't, where Pacemaker has it ``on`` a node or none."""
    nodes = [on] if on else []
    resource = {
        "started": nodes,
        "nodes": nodes,
        "failed": False,
        "blocked": False,
        "managed": True,
    }
    cluster = {
        "dc": online[0],
        "with_quorum": True,
        "nodes": {name: {"online": name in online, **FLAGS} for name in ("cms1", "cms2")},
        "resources": {RESOURCE: resource},
        "failures": [],
    }
    peer = "cms2" if on == "cms1" else "cms1"
    forecast = {"takes_over": peer, "why": []}
    if peer not in online:
        forecast = {"takes_over": None, "why": [f"{peer} is offline"]}
    service = {"running": runs, "text": "", "every": 30, "owner": None, "left": False}
    said = {
        "cluster": cluster,
        "service": {**service, "unfit": False},
        "answers": runs,
        "since": dict.fromkeys(nodes, NOW - 3600),
        "survival": dict.fromkeys(nodes, forecast),
    }
    return health(**{**said, **changes})


_STOPPED = view(False, corosync=False, cluster=None, maintenance=None, since={}, survival={})
_ALONE = view(True, "cms2", ["cms2"])
_MAINTENANCE = {"on": True, "ours": False, "before": None}
_UNFENCED = {"takes_over": None, "why": ["no fence device that answers can fence cms1: no answer"]}

# What cms1 and cms2 say; None is silence
SITUATIONS = {
    "good": (view(True), view(False)),
    "good without an HTTP check": (view(True, answers=None), view(False, answers=None)),
    "crashed": (None, _ALONE),
    "booted again": (_STOPPED, _ALONE),
    "active minion silent": (None, view(False)),
    "a copy answers": (_STOPPED, view(False)),
    "standby minion silent": (view(True), None),
    "maintenance": (view(True, maintenance=_MAINTENANCE), view(False, maintenance=_MAINTENANCE)),
    "stopped in maintenance": (view(False, maintenance=_MAINTENANCE),) * 2,
    "no fence device answers": (view(True), view(False, survival={"cms1": _UNFENCED})),
    "depends on the standby": (view(True, depends=["no quorum without cms2"]), view(False)),
    "process dead": (view(False, answers=None), view(False, answers=None)),
    "frozen": (view(True, answers=None, frozen="stopped by a signal"), view(False)),
    "no answer": (view(True, answers=False), view(False)),
    "runs nowhere": (view(False, None), view(False, None)),
    "cluster stopped": (_STOPPED, _STOPPED),
    "split brain": (view(True, "cms1", ["cms1"]), _ALONE),
    "started twice": (view(True), view(True)),
    "both silent": (None, None),
}


def pair(situation, lacks=(), **more):
    """A pair's report in one of the ``SITUATIONS``, with what its site ``lacks``, and ``more`` fields."""
    answers = dict(zip(_HOSTS, copy.deepcopy(SITUATIONS[situation])))
    facts = {host: each for host, each in answers.items() if each}
    silent = {host: _silence(host) for host in answers if host not in facts}
    return {**status.judge(PAIR, facts, silent, lacks), **more}


def manual_pair(cluster=None, **of_standby):
    """The report of a pair with manual fencing, which is good but for what its hosts say beside."""
    answers = dict(zip(_HOSTS, (view(True), view(False, **of_standby))))
    for each in answers.values():
        each["cluster"].update({"fencing": True, "is_manual": True, **(cluster or {})})
        device = {**each["cluster"]["resources"][RESOURCE], "agent": fence_agents.MANUAL}
        each["cluster"]["resources"][manual.ID] = device
    return status.judge(PAIR, answers, {})


def _silence(host):
    error = HostError.of(Finding("host-silent", "error", f"{host} doesn't answer", host=host))
    error.state = host_state.SILENT
    return error


def report(sites, errors=()):
    """What status returns, of the pairs' reports by site and name."""
    placed = {
        site: {
            name: {**each, "findings": [finding.at(site, name) for finding in each["findings"]]}
            for name, each in pairs.items()
        }
        for site, pairs in sites.items()
    }
    of_pairs = [each["findings"] for pairs in placed.values() for each in pairs.values()]
    findings = [*errors, *(finding for each in of_pairs for finding in each)]
    return reports.make("status", 0, findings, sites=placed, errors=list(errors))


def east(situation, **more):
    return report({"east": {"cms": pair(situation, **more)}})


def entry(time="2026-12-26T18:06:58Z", **changes):
    return {
        "time": time,
        "site": "east",
        "pair": "cms",
        "kind": "failover",
        "by": "pacemaker",
        "cause": "cms1 was lost",
        "node": None,
        "from": "cms1",
        "to": "cms2",
        "away_seconds": 12.5,
        "ok": True,
        **changes,
    }


def hostile():
    """Status, entries and warnings with ``HOSTILE`` in each text that comes from a host or from pillar."""
    text = f"{HOSTILE}{'W' * 200}"
    finding = Finding(text, WARNING, text, text)
    pause = dict.fromkeys(PAUSE, text)
    troubled = pair("booted again", paused=pause, last_drill=text, last_failover=text)
    troubled.update(nodes={text: text, "cms2": "online"}, outlook=[text], findings=[finding])
    troubled["service"].update(resource=text, seen=[text], since=text)
    good = pair("good", nodes={text: text, "cms1": "online"})
    sites = {text: {text: troubled}, **{f"{number}{text}": {text: good} for number in range(9)}}
    fields = ("time", "site", "pair", "kind", "by", "cause", "node")
    texts = dict.fromkeys(fields, text)
    entries = [
        entry(**texts, **{"from": text, "to": text}),
        entry(**texts, **{"from": None, "to": None}),
    ]
    return report(sites, [finding.at(text)]), entries, [text]
