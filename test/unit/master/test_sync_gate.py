"""A command that acts first gives each host the master's modules; what only reports syncs nothing."""

import facts
import pytest

from _cmha.master import client, gate
from _cmha.questions.table import DOOR, OTHER_CODE

OPTS = {"sock_dir": "/nonexistent"}
BOTH = ["h1", "h2"]
FITNESS = facts.answer("cmha_host.fitness")
NO_DOOR = "none, or those of 202701-3"


class Hosts:
    """Salt's client. ``code`` has the digest of each host that answers, ``jobs`` what was asked of whom."""

    def __init__(self):
        self.code = dict.fromkeys(BOTH, "ours")
        self.after_sync = "ours"
        self.jobs, self.done, self.synced_from, self.returners = [], [], [], {}

    def __enter__(self):
        return self

    def __exit__(self, *_):
        pass

    def cmd_cli(self, hosts, function, arguments, kwarg=None, **_):
        is_sync = isinstance(function, list)
        name = "sync" if is_sync else arguments[0] if function == DOOR else function
        self.jobs.append((name, *hosts))
        for host in (each for each in hosts if each in self.code):
            if is_sync:
                self.code[host] = self.after_sync
                self.synced_from.append(arguments[0])
            yield {host: self._answer(host, function, name, (kwarg or {}).get("code"))}

    def _answer(self, host, function, name, expected):
        if function == DOOR and self.code[host] == NO_DOOR:
            return {"ret": f"'{DOOR}' is not available.", "retcode": 254}
        if expected and expected != self.code[host]:
            return {"ret": f"ERROR: {OTHER_CODE}", "retcode": 1}
        self.done.append((name, host))
        answers = {"cmha_host.fitness": FITNESS, "cmha_host.code": self.code[host]}
        return {"ret": answers.get(name, True), "retcode": 0}


@pytest.fixture
def hosts(monkeypatch):
    found = Hosts()
    monkeypatch.setattr("salt.client.get_local_client", lambda mopts: found)
    monkeypatch.setattr("_cmha.master.fileserver.code", lambda opts: ("ours", True))
    return found


@pytest.fixture
def master(hosts):
    with gate.opened():
        yield client.Master(OPTS)


def test_hosts_that_have_the_modules_cost_no_job(master, hosts):
    master.need(BOTH, "cmha_host.fitness")
    master.need(["h2"], "cmha_pause.begin")
    assert hosts.jobs == [("cmha_host.fitness", *BOTH), ("cmha_pause.begin", "h2")]


@pytest.mark.parametrize("code", ["another", NO_DOOR])
def test_only_the_host_that_differs_is_synced_and_both_look_again_together(master, hosts, code):
    hosts.code["h2"] = code
    assert master.need(BOTH, "cmha_host.fitness") == dict.fromkeys(BOTH, FITNESS)
    look = ("cmha_host.fitness", *BOTH)
    assert hosts.jobs == [look, ("sync", "h2"), look]


@pytest.mark.parametrize("action", ["cmha_pause.begin", "state.apply"])
def test_what_changes_something_is_done_once_and_after_the_sync(master, hosts, action):
    hosts.code["h2"] = "another"
    master.need(BOTH, action)
    assert [each for each in hosts.done if each[0] in (action, "sync")] == [
        ("sync", "h2"),
        (action, "h1"),
        (action, "h2"),
    ]


def test_a_host_that_keeps_other_modules_is_synced_once_and_not_refused(master, hosts):
    hosts.code["h2"] = hosts.after_sync = "ours, and some that no sync removes"
    for _ in range(2):
        master.need(BOTH, "cmha_host.fitness")
    assert hosts.jobs.count(("sync", "h2")) == 1


def test_a_host_that_a_sync_does_not_cure_is_not_made_to_act(master, hosts):
    hosts.code["h2"] = hosts.after_sync = NO_DOOR
    with pytest.raises(client.HostError, match="^h2 doesn't have"):
        master.need(["h2"], "cmha_pause.begin")
    assert ("cmha_pause.begin", "h2") not in hosts.done


@pytest.mark.parametrize("question", ["cmha_host.fitness", "cmha_pause.begin"])
def test_a_silent_host_is_waited_for_once_and_compared_when_it_is_back(master, hosts, question):
    del hosts.code["h2"]
    assert client.is_silent(master.ask(BOTH, question)["h2"])
    assert sum("h2" in job for job in hosts.jobs) == 1
    hosts.code["h2"] = "another"
    master.need(["h2"], question)
    assert ("sync", "h2") in hosts.jobs


@pytest.mark.parametrize(("opts", "named"), [({"saltenv": "prod"}, ["prod"]), ({}, [])])
def test_modules_are_synced_from_the_environment(master, hosts, opts, named):
    hosts.code["h1"] = "another"
    client.Master({**OPTS, **opts}).need(["h1"], "cmha_host.fitness")
    assert hosts.synced_from == [named]


def test_without_a_gate_nothing_is_synced_and_a_host_without_the_door_is_told_to_sync(hosts):
    hosts.code = {"h1": "another", "h2": NO_DOOR}
    answers = client.Master(OPTS).ask(BOTH, "cmha_host.fitness")
    assert (answers["h1"], hosts.jobs) == (FITNESS, [("cmha_host.fitness", *BOTH)])
    (finding,) = answers["h2"].findings
    assert (finding.code, "sync" in finding.advice) == ("modules-missing", True)


def test_a_host_that_takes_modules_in_for_too_long_is_late(master, hosts, monkeypatch):
    """The others go on with theirs."""
    hosts.code = dict.fromkeys(BOTH, "another")
    monkeypatch.setattr(master, "_sync", lambda _: ["h2"])
    answers = master.ask(BOTH, "cmha_host.fitness")
    assert (answers["h1"], client.is_late(answers["h2"])) == (FITNESS, True)


def test_only_what_changes_nothing_has_a_time_limit(master, hosts, monkeypatch):
    """An installation takes as long as it takes."""
    limits = []
    monkeypatch.setattr(
        "_cmha.master.batching.alone",
        lambda hosts, job, longest: limits.append(longest) or dict(job(hosts)),
    )
    hosts.code["h1"] = "another"
    master.ask(["h1"], "state.apply")
    master.ask(["h1"], "state.apply", test=True)
    compared, synced, tested = 90, 300, 300
    assert limits == [compared, synced, compared, tested]


def test_the_search_for_a_site_syncs_no_host(master, hosts):
    hosts.code = {"h1": "another", "h2": NO_DOOR}
    master.ask(BOTH, "cmha_host.digest")
    assert hosts.synced_from == []


def test_a_master_that_is_not_synced_leaves_hosts_alone_that_answer_it(master, hosts, monkeypatch):
    """As after the file server has got another release."""
    monkeypatch.setattr("_cmha.master.fileserver.code", lambda opts: ("the next", False))
    hosts.code["h2"] = NO_DOOR
    master.need(BOTH, "cmha_host.fitness")
    assert [job for job in hosts.jobs if job[0] == "sync"] == [("sync", "h2")]
