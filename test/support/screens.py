"""A person at the master of a played site: the real runner and outputter, at a time of day that stands."""

import contextlib
import functools
import json
import time

import journals as alerts
from played import facts_of, stage

from _cmha.actions import clients, recording, status
from _cmha.master import journals, lookup, progress, site_cache
from _cmha.master.client import Master
from _cmha.pillar import site_list

NOW = 1_798_917_665  # 2027-01-02 19:21:05 UTC
SERVER = "cloudera-scm-server"


def list_findings(data):
    """All that a report or a return has below a key ``findings``, as a script gets it."""
    if isinstance(data, list):
        return [finding for each in data for finding in list_findings(each)]
    if not isinstance(data, dict):
        return []
    return [*data.get("findings", ()), *list_findings(list(data.values()))]


def list_codes_of_warnings(screen, data):
    """Fails for a warning on the screen that has no finding in the data."""
    findings, codes = list_findings(json.loads(json.dumps(data))), set()
    for line in screen:
        if "warning: " in line or "overridden by force" in line:
            own = {each["code"] for each in findings if each["text"] in line}
            assert own and all(own), f"this warning has no code in the JSON: {line}"
            codes |= own
    return codes


class Terminal:
    """``journals`` has each host's lines of Pacemaker's alerts, at times that a screen can show."""

    def __init__(self, played, runner, outputter, capsys):
        self.played, self.journals, self.report = played, {}, None
        self._runner, self._outputter, self._capsys = runner, outputter, capsys

    def type(self, command, *words, **named):
        """The lines of the screen: the progress without its seconds, then the report."""
        self._capsys.readouterr()
        self.report = getattr(self._runner, command)(*words, **named)
        steps = [line.partition(" s  ")[2] for line in self._capsys.readouterr().err.splitlines()]
        return [*steps, *self._outputter.output(self.report).splitlines()]

    def crash(self, ago=480, fault="the host crashes and boots"):
        """Of cms1, which has the service. Pacemaker fences it, and starts the service on cms2."""
        self.played.after(active=fault)
        self.journals = {
            "cms1": [alerts.operation(NOW - 400_000, "cms1", "start", SERVER)],
            "cms2": [
                alerts.lost(NOW - ago, "cms1"),
                alerts.fenced(NOW - ago + 6, "cms1"),
                alerts.operation(NOW - ago + 30, "cms2", "start", SERVER),
            ],
        }


@contextlib.contextmanager
def at_terminal(pair, load_file, monkeypatch, capsys):
    """With ``pair`` mgmt, the site has both pairs."""
    with stage.without_healers(pair) as played, monkeypatch.context() as patches:
        opts = played.opts
        opts.update({"__cli": "salt-run", "ret_port": None})
        site = {"site": stage.SITE, "pairs": played.outlines}
        known = {"sites": {stage.SITE: site}, "hidden": [], "seen_anyway": {}}
        runner = load_file("_runners/cmha.py", opts=opts)
        outputter = load_file("_output/cmha.py", opts={"color": False, "color_theme": None})
        terminal = Terminal(played, runner, outputter, capsys)

        def select(name):
            return [(stage.SITE, each) for each in played.outlines if name in (None, each["pair"])]

        def seek(_opts, _only, kind, name, **_):
            if kind == "pair":
                return known, select(name)
            pair, host = played.site.find(name)
            return known, [(*each, host.name) for each in select(pair.name)]

        def health(_opts, _only, name=None):
            reports = clients.seen(opts, select(name))[0]
            names = [each["pair"] for _, each in select(name)]
            return known, {stage.SITE: dict(zip(names, reports))}

        def from_mine(_opts, hosts):
            return {host: "\n".join(terminal.journals.get(host, ())) for host in hosts}

        patches.setattr("time.time", lambda: NOW)
        patches.setattr(recording, "time", time)
        patches.setattr("atexit.register", lambda _: None)
        patches.setattr("_cmha.master.caller.name", lambda _: "alice")
        patches.setattr(facts_of, "EPOCH", NOW)
        patches.setattr(status, "health", health)
        patches.setattr(lookup, "sought", seek)
        patches.setattr(site_cache, "recall", lambda _: {stage.SITE: {"site": site}})
        patches.setattr(site_list, "wrong_with", lambda *_: None)
        patches.setattr(journals, "from_mine", from_mine)
        patches.setattr(journals, "ask_if_behind", lambda *_: ({}, []))
        patches.setattr(progress, "_fire", lambda *_: None)
        for name in ("announced", "printed"):
            real = functools.partial(getattr(Master, name), played.master)
            patches.setattr(played.master, name, real)
        yield terminal
