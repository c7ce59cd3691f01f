"""The question and the answer about the standby after a death. test_healer.py has both healers."""

from types import SimpleNamespace

import pytest

from _cmha.checks import heal_standby
from _cmha.checks.heal_memory import Check, Cluster, Failure, Message
from _cmha.cloudera import life


def view(message, active="b", check=None):
    memory = SimpleNamespace(hearing=SimpleNamespace(message=message))
    cluster = Cluster("a", "b", 90, [active])
    return SimpleNamespace(cluster=cluster, memory=memory, is_peer_heard=True, check=check)


@pytest.mark.parametrize(("task", "deaths"), [("monitor", 2), ("start", 0)])
def test_a_host_that_has_given_way_asks_no_more(task, deaths):
    cluster = Cluster("a", "b", 90, [], failures={"a": Failure(task, "failed")})
    assert heal_standby.count_deaths(life.Record(deaths=2, looked=100), cluster, 100) == deaths


def test_a_host_that_has_the_service_gives_no_answer():
    assert heal_standby.answer(view(Message(deaths=2), active="a")) == heal_standby.Answer()


@pytest.mark.parametrize(("check", "word"), [(None, "unknown"), (Check(), "fit")])
def test_only_a_finished_check_makes_the_standby_fit(monkeypatch, check, word):
    monkeypatch.setattr(heal_standby, "replace", lambda seen, **_: seen)
    monkeypatch.setattr(heal_standby.self_heal, "why_not_taken_over", lambda _: None)
    assert heal_standby.answer(view(Message(deaths=1), check=check)).word == word


@pytest.mark.parametrize(("told", "word"), [("fit", "fit"), ("", "unknown"), ("new", "unknown")])
def test_the_resource_agent_gets_only_words_that_it_knows(told, word):
    assert heal_standby.hear(view(Message(standby=told))) == word
