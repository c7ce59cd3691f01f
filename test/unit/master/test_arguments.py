"""What a person types at a runner."""

import contextlib

import pytest

from _cmha.master import arguments as cmha_typed

NODES = [
    {"id": "cms1.example.com", "name": "cms1.example.com"},
    {"id": "cms2.example.com", "name": "alpha"},
    {"id": "db1.example.com", "name": "db1"},
    {"id": "db1.example.net", "name": "db3"},
]


@pytest.mark.parametrize(
    ("said", "meant"),
    [
        ("cms1.example.com", [0]),
        ("cms1", [0]),
        ("alpha", [1]),
        ("cms2", [1]),
        # its own name goes before what only begins like it
        ("db1", [2]),
        ("cms", []),
        ("", []),
    ],
)
def test_which_node_is_meant(said, meant):
    assert cmha_typed.nodes(said, NODES) == [NODES[each] for each in meant]


def test_the_beginning_of_two():
    assert len(cmha_typed.nodes("cms1", [*NODES, {"id": "cms1.example.net", "name": "x"}])) == 2


AT_SALT_RUN = {"fun": "state.orch"}
ALONE = "pillar={cmha: {site: east}}"


@pytest.mark.parametrize(
    ("opts", "pillar"),
    [
        ({**AT_SALT_RUN, "arg": ["cmha.orchestrate", ALONE]}, {"cmha": {"site": "east"}}),
        ({**AT_SALT_RUN, "arg": ["mods=cmha.orchestrate", ALONE]}, {"cmha": {"site": "east"}}),
        ({**AT_SALT_RUN, "arg": ["cmha.orchestrate", "test=True"]}, {}),
        # an orchestration of one's own may read all of it
        ({**AT_SALT_RUN, "arg": ["mine", ALONE]}, None),
        ({**AT_SALT_RUN, "arg": ["cmha.orchestrate", "base", ALONE]}, None),
        ({**AT_SALT_RUN, "fun": "cmha.status", "arg": []}, None),
        ({}, None),
    ],
)
def test_the_pillar_that_was_typed_for_an_orchestration(pure, opts, pillar):
    assert pure("master.arguments").pillar_of(opts, "cmha.orchestrate") == pillar


@pytest.mark.parametrize(
    ("typed", "line"),
    [
        ({}, None),
        ({"cmha_only": {"sites": ["east"]}}, None),
        (
            {"cmha-only": {}},
            "pillar cmha-only: unknown key; did you mean cmha_only. nothing was done",
        ),
        (
            {"cmha": {"site": "east"}},
            "pillar cmha: isn't valid here: options of the orchestration belong under cmha_only, as",
        ),
        (
            {"sites_only": "east"},
            "pillar sites_only: isn't valid here: options of the orchestration belong under cmha_only",
        ),
        (
            {"fail-fast": 1},
            "pillar fail-fast: isn't valid here: options of the orchestration belong under cmha_only",
        ),
    ],
)
def test_what_an_orchestration_does_not_read(pure, typed, line):
    with pytest.raises(ValueError, match=line) if line else contextlib.nullcontext():
        pure("pillar.selection").need_read(typed)
