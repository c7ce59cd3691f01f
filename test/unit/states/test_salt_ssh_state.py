"""The one state that salt-ssh gets: it applies the formula on the host, and hands each state on."""

import pytest

from _cmha.util import code_digest as cmha_code

LATER = {
    "result": None,
    "changes": {"diff": "x"},
    "comment": "would",
    "__run_num__": 1,
    "warnings": ["w"],
}
FIRST = {"result": True, "changes": {}, "comment": "is", "__run_num__": 0, "__id__": "first"}


@pytest.fixture
def applied(load_file):
    """Its return, where the formula returns this; and how that was asked for."""

    def run(states, pillar):
        asked = {}
        module = load_file(
            "_states/salt_ssh.py",
            salt={
                "state.sls": lambda name, **how: asked.update(how, name=name) or states,
                **{f"saltutil.sync_{kind}": lambda **_: [] for kind in cmha_code.KINDS},
            },
            opts={"test": True, "extension_modules": "/nonexistent"},
            pillar=pillar,
            env="prod",
        )
        return module.applied("cmha", "salt://cmha"), asked

    return run


def test_each_state_is_handed_on_in_its_order(applied):
    states = {"file_|-b_|-/b_|-managed": LATER, "pkg_|-first_|-a_|-installed": FIRST}
    ret, asked = applied(states, {"cmha": {"site": "east"}})
    assert (ret["result"], ret["warnings"]) == (True, ["w"])
    assert [(each["low"], each["result"], each["changes"]) for each in ret["sub_state_run"]] == [
        ({"state": "pkg", "__id__": "first", "name": "a", "fun": "installed"}, True, {}),
        ({"state": "file", "__id__": "b", "name": "/b", "fun": "managed"}, None, {"diff": "x"}),
    ]
    assert (asked["saltenv"], asked["test"]) == ("prod", True)
    assert asked["pillar"] == {"cmha": {"site": "east"}}


@pytest.mark.parametrize(
    ("states", "why"),
    [({"a_|-b_|-c_|-d": {**FIRST, "result": False}}, "first: is"), (["no SLS"], "no SLS")],
)
def test_what_fails_there_is_its_own_failure(applied, states, why):
    ret, _ = applied(states, {})
    assert (ret["result"], ret["comment"]) == (False, why)


def test_a_host_without_pillar_does_not_apply_it_again_and_again(applied):
    assert applied({}, {})[1]["pillar"]
