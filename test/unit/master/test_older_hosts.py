"""A host of the last release is asked by the names that it knows."""

import pytest

from _cmha.master import client

NEW, SHORT = "cmha_maintenance.status", "maintenance.status"


@pytest.fixture
def ask(monkeypatch):
    """Asks hosts, each of which knows one function. Returns their answers, and the jobs."""

    def ask(function, **knows):
        jobs = []

        def returned(_master, hosts, function, arguments, **_):
            jobs.append((function, list(hosts), arguments))
            lacks = {"ret": f"'{function}' is not available.", "retcode": 254}
            return {
                host: {"ret": {"ours": host}, "retcode": 0} if knows[host] == function else lacks
                for host in hosts
            }

        monkeypatch.setattr(client.Master, "_returned", returned)
        return client.Master({}).ask(list(knows), function, "word"), jobs

    return ask


def test_only_the_older_host_is_asked_again(ask):
    answers, jobs = ask(NEW, h1=NEW, h2=SHORT)
    assert answers == {"h1": {"ours": "h1"}, "h2": {"ours": "h2"}}
    assert jobs == [(NEW, ["h1", "h2"], ("word",)), (SHORT, ["h2"], ("word",))]


def test_a_host_that_knows_neither_name_has_no_modules(ask):
    answers, _ = ask(NEW, h1=None)
    assert client._lacks_modules(answers["h1"])


def test_a_module_that_always_had_its_name_is_asked_for_once(ask):
    _, jobs = ask("cmha_move.move", h1="move.move")
    assert len(jobs) == 1
