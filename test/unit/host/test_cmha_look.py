"""All that the orchestration has to see of a host at once."""

from types import SimpleNamespace

import facts
import pytest
from salt.exceptions import CommandExecutionError, SaltClientError, SaltReqTimeoutError

CLEAN = {"a": {"result": True, "changes": {}}, "b": {"result": True, "changes": {}}}


@pytest.fixture
def look(load_file):
    """The module on a host; ``look.asked`` has what was asked, with its arguments."""

    def on(running, states=CLEAN):
        asked = []

        def function(name, answer):
            return lambda *words, **more: asked.append((name, words, more)) or answer

        answers = {
            "cmha_host.fitness": facts.answer("cmha_host.fitness", running=running),
            "state.apply": states,
            "cmha_host.pending": "pending",
            "cmha_host.health": "health",
        }
        module = load_file(
            "host/answers/cmha_look.py",
            salt={
                "cmha_corosync.running": lambda: running,
                **{name: function(name, answer) for name, answer in answers.items()},
            },
        )
        module.asked = asked
        module.time = SimpleNamespace(time=lambda: 1000 + len(asked))  # a second for each question
        return module

    return on


def test_a_host_whose_cluster_runs(look):
    module = look(True)
    seen = module.everything("cmha.host,cmha.start", saltenv="prod")
    assert (seen["to_do"], seen["pending"], seen["health"]) == ([], "pending", "health")
    assert seen["fitness"]["running"] is True
    assert (seen["fitness"]["time"], seen["spent"]) == (1000, 4)
    prod = {"saltenv": "prod"}
    assert module.asked == [
        ("state.apply", ("cmha.host,cmha.start",), {"test": True, **prod}),
        ("cmha_host.fitness", (), {**prod, "is_idle": True}),
        ("cmha_host.pending", (), {"planned": True, **prod}),
        ("cmha_host.health", (), prod),
    ]


def test_a_host_without_a_cluster_is_not_looked_at_further(look):
    module = look(False)
    seen = module.everything("cmha.host")
    assert (seen["to_do"], seen["pending"], seen["health"]) == (None, None, None)
    assert [each[0] for each in module.asked] == ["cmha_host.fitness"]


@pytest.mark.parametrize("error", [SaltClientError, SaltReqTimeoutError])
def test_a_master_that_gives_no_pillar_is_waited_for_once(look, error):
    def apply(*_, **__):
        raise error("no answer")

    module = look(True)
    module.__salt__["state.apply"] = apply
    with pytest.raises(
        CommandExecutionError, match=r"returned no pillar for this host \(no answer\)"
    ):
        module.everything("cmha.host")
    assert module.asked == []


@pytest.mark.parametrize(
    ("states", "to_do"),
    [
        ({**CLEAN, "b": {"result": None, "changes": {}}}, ["b"]),
        ({**CLEAN, "b": {"result": False, "changes": {}}}, ["b"]),
        ({**CLEAN, "a": {"result": True, "changes": {"x": 1}}}, ["a"]),
        ({**CLEAN, "b": {"changes": {}}}, ["b"]),
        ({"a": "text"}, ["a"]),
        (["Rendering SLS failed", 7], ["Rendering SLS failed", "7"]),
        ("text", ["text"]),
        (None, ["None"]),
    ],
)
def test_whatever_is_not_clean_is_something_to_do(look, states, to_do):
    assert look(True, states).everything("cmha.host")["to_do"] == to_do


@pytest.mark.parametrize(
    ("states", "files"),
    [
        (CLEAN, []),
        (
            {**CLEAN, "b": {"result": None, "changes": {}, "__sls__": "cmha.cluster"}},
            ["cmha.cluster"],
        ),
        ({"a": {"__sls__": "x"}, "b": {"__sls__": "x"}, "c": {}}, ["None", "x"]),
        ({"a": "text"}, None),
        (["Rendering SLS failed"], None),
    ],
)
def test_in_which_state_files_there_is_something_to_do(look, states, files):
    assert look(True, states).everything("cmha.host")["files"] == files
