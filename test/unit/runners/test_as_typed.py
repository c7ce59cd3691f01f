"""Arguments as people type them: taken, or refused with what to type."""

import time

import pytest
from pillars import SITE
from sites_at_master import of
from status_reports import pair

from _cmha.actions import history

NOON = 20_000 * 86400 + 12 * 3600


@pytest.fixture
def runner(master_of, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    seen = {"actions.pair.seen": lambda opts, pairs: ([pair("split brain") for _ in pairs], {})}
    answers = {"crm.running": lambda minion: True, "crm.export": lambda minion, secrets: {}}
    runner = master_of(of(SITE), utils=seen, **answers)
    runner.status()
    return runner


@pytest.mark.parametrize(
    ("since", "hours"),
    [
        ("30min", 0.5),
        ("7 days", 168),
        ("2 Hours ago", 2),
        ("1 month", 744),
        ("today", 12),
        ("yesterday", 36),
    ],
)
def test_since(monkeypatch, since, hours):
    monkeypatch.setattr(time, "time", lambda: NOON)
    assert history.parse_since(since) == NOON - hours * 3600


@pytest.mark.parametrize(
    ("command", "words", "meant"),
    [
        ("metrics", ["/var/lib/cmha"], "path=/var/lib/cmha"),
        ("metrics", ["cmha.prom"], "path=cmha.prom"),
        ("pause", ["cms", "east"], "site=east"),
        ("metrics", ["cmha.txt"], "path=cmha.txt"),
        ("pause", ["cms", "stop"], "stop=True"),
        ("pause", ["cms", "Stop"], "stop=True"),
        ("report", ["east"], "site=east"),
    ],
)
def test_a_word_in_the_place_of_another_argument(runner, command, words, meant):
    done = getattr(runner, command)(*words)
    (finding,) = done["findings"]
    assert (done["retcode"], finding["code"]) == (1, "bad-argument")
    assert meant in finding["text"]


def test_words_in_their_own_places(runner, tmp_path):
    assert "cmha_pair" in runner.metrics("east")["text"]
    assert runner.report("west")["path"] == str(tmp_path / "west")
    assert runner.report(path="east")["path"] == str(tmp_path / "east")


@pytest.mark.parametrize("command", ["metrics", "report"])
def test_a_path_in_the_home_directory(runner, tmp_path, monkeypatch, command):
    monkeypatch.setenv("HOME", str(tmp_path))
    assert getattr(runner, command)(path="~/x")["retcode"] == 0
    assert "east" in (tmp_path / "x").read_text()


def test_sites_takes_site(runner):
    assert [each["site"] for each in runner.sites(site="east")["sites"]] == ["east"]
    assert runner.sites(site="west")["sites"] == []


def test_export_takes_pair(runner):
    assert runner.export(pair="cms") == {"east": {"cms": {"pacemaker": {}}}}
    assert runner.export(pair="cmx")["errors"] == [
        "no site has a pair named cmx; known names: cms, mgmt"
    ]


def test_rejoin_takes_verbose(runner, monkeypatch):
    monkeypatch.setattr(runner.dispatch, "run_on_node", lambda *_, **__: {"retcode": 0})
    assert runner.rejoin("cms1", verbose=True)["verbose"] is True
    assert "verbose" not in runner.rejoin("cms1")
