"""Commands as salt-api, a reactor, a schedule and a step of an orchestration call them."""

import pytest
import salt.utils.args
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
    assert "or omit it" in runner.patch(confirm=True)["error"]


@pytest.fixture
def typed(runner, monkeypatch):
    """Calls a command as salt-run does. Returns what its action was given, or the refusal."""

    def given(*arguments, **options):
        return {"retcode": 0, "arguments": arguments, **options}

    monkeypatch.setattr(runner.dispatch, "run_patches", given)
    monkeypatch.setattr(runner.dispatch, "run_recovery", given)

    def call(command, *words):
        runner.__opts__.update({"__cli": "salt-run", "fun": f"cmha.{command}", "arg": list(words)})
        positional, named = salt.utils.args.parse_input(list(words), condition=False)
        return getattr(runner, command)(*positional, **named)

    return call


@pytest.mark.parametrize(
    ("words", "kept"),
    [
        (["keep=java-*", "keep=kernel*"], ("java-*", "kernel*")),
        (["keep=a,b", "back=True", "keep=[c, d]", "keep=007"], ("a", "b", "c", "d", "007")),
        (["keep=[a*,b*]"], ("a*", "b*")),
        (["keep=[*a,*b]"], ("*a", "*b")),
        (["keep=[ab]*,python[23]"], ("[ab]*", "python[23]")),
    ],
)
def test_each_package_to_keep_counts(typed, words, kept):
    assert typed("patch", *words)["arguments"][3].keep == kept


@pytest.mark.parametrize("option", ["is_off", "use"])
def test_each_host_that_is_named_to_recover_counts(typed, option):
    assert typed("recover", f"{option}=cms2", f"{option}=mgmt2")[option] == ["cms2", "mgmt2"]


def test_each_package_to_keep_counts_in_a_schedule(runner, monkeypatch):
    given = []
    monkeypatch.setattr(runner.dispatch, "run_patches", lambda *each: given.extend(each) or {})
    runner.patch("keep=java-*", "keep=kernel*", __pub_schedule="nightly")
    assert given[3].keep == ("java-*", "kernel*")


@pytest.mark.parametrize(
    ("command", "words", "line"),
    [
        ("patch", ["site=east", "site=west"], "site is given twice"),
        ("patch", ["state=a", "state=b"], "state is given twice"),
        ("clean", ["cms", "keep=cms1", "keep=cms2"], "keep is given twice"),
        ("patch", ["keep=", "keep=a"], "keep is empty"),
        ("patch", ["keep=null", "keep=a", "confirm=True"], "keep is null"),
    ],
)
def test_no_name_is_dropped_without_a_word(typed, command, words, line):
    assert typed(command, *words)["error"].startswith(line)


def test_a_script_may_repeat_a_name_and_override_a_flag(typed):
    done = typed("patch", "site=east", "back=False", "site=east", "back=True")
    assert (done["arguments"][1], done["arguments"][3].back) == ("east", True)


def test_reboot_may_have_capitals(typed):
    assert typed("patch", "reboot=Never")["arguments"][3].reboot == "never"
