"""Commands as salt-api, a reactor, a schedule and a step of an orchestration call them."""

import pytest
from pillars import SITE
from sites_at_master import of

STEP = {"__pub_user": "root"}


@pytest.fixture
def runner(master_of, noted, cmha_site):
    digest = {"cmha_host.digest": lambda minion, saltenv: cmha_site.digest(SITE)}
    return master_of(of(SITE), utils=noted[1], environments=("formulas",), **digest)


@pytest.mark.parametrize(
    ("words", "named"),
    [
        ((), {"node": "cms1", "confirm": "true"}),
        (("cms1", "confirm=True"), {"__pub_schedule": "nightly"}),
        (("cms1",), {"arg": ["cms1"], "node": None, "site": None, "confirm": True}),
        (("cms1",), {"confirm": True, "saltenv": "base", "test": False, **STEP}),
    ],
    ids=["form", "schedule", "reactor", "step"],
)
def test_arguments_as_each_client_delivers_them(runner, noted, words, named):
    assert runner.leave(*words, **named)["retcode"] == 0
    assert noted[0] == [("leave", "east", "cms", "cms1", True, False)]


def test_a_step_fails_by_the_exit_code(runner):
    for node, code in (("nobody", 1), ("cms1", 0)):
        assert runner.leave(node, **STEP)["retcode"] == runner.__context__["retcode"] == code


@pytest.mark.parametrize("word", ["site=null", "null", "pair=None", "state=~"])
def test_a_typed_null_widens_no_patch(runner, monkeypatch, word):
    monkeypatch.setattr(runner.dispatch, "run_patches", lambda *_: {"retcode": 0})
    assert runner.patch(site=None, confirm=True)["retcode"] == 0
    runner.__opts__.update(
        {"__cli": "salt-run", "fun": "cmha.patch", "arg": [word, "confirm=True"]}
    )
    assert "leave it out" in runner.patch(confirm=True)["error"]
