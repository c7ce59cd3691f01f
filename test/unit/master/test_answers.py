"""The door for what hosts answer: what has another shape is one line, and nobody behind it meets it."""

import copy

import facts
import pytest
import shapes
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st
from pillars import SITE
from shapes import SHAPES

JUNK = st.one_of(
    st.none(), st.booleans(), st.integers(), st.floats(), st.text(max_size=5),
    st.lists(st.text(max_size=3), max_size=2), st.dictionaries(st.text(max_size=3), st.none(), max_size=2),
)  # fmt: skip


@pytest.fixture(scope="module")
def answers(pure):
    return pure("master.answers")


GOOD_ANSWERS = {
    "cmha_needs.names": {"reach": facts.NEEDS["reach"], "listening": None},
    "crm.status": {
        "nodes": {"cms1": facts.FLAGS},
        "resources": {
            "cm": {"nodes": ["cms1"], "failed": False, "role": "Started", "pending": None}
        },
    },
    **{function: facts.answer(function) for function in facts.functions()},
}


@pytest.mark.parametrize("function", GOOD_ANSWERS)
def test_what_a_good_host_says_comes_in(answers, function):
    assert answers.problem(function, GOOD_ANSWERS[function]) is None


def test_every_shape_has_a_good_answer(answers):
    assert sorted(GOOD_ANSWERS) == sorted(answers.SHAPES)


@pytest.mark.parametrize("function", ["cmha_host.fitness", "cmha_host.health", "cmha_host.pending"])
def test_an_answer_with_every_declared_field_comes_in(answers, function):
    assert answers.problem(function, shapes.example(SHAPES[function])) is None


def test_a_newer_host_may_say_more(answers):
    assert answers.problem("cmha_host.health", facts.answer("cmha_host.health", more=1)) is None


def test_of_other_functions_nothing_is_known(answers):
    assert answers.problem("test.ping", "whatever") is None


@pytest.mark.parametrize(
    ("wrong", "says"),
    [
        (7, "pacemaker is a number"),
        ({"version": "2.1.5"}, "pacemaker has no field feature_set"),
        ({"version": "2.1.5", "feature_set": "3"}, "feature_set has an unexpected format"),
        ({"version": "2.1.5", "feature_set": None}, "feature_set is null"),
        (None, None),
    ],
)
def test_a_part_of_an_answer_is_checked_where_it_is(answers, wrong, says):
    good = facts.answer("cmha_host.health")
    assert answers.problem("cmha_host.health", {**good, "pacemaker": wrong}) == says


@pytest.mark.parametrize(
    ("sent", "says"),
    [({}, None), ({"stopped_on": "cms1"}, None), ({"stopped_on": 1}, "stopped_on is a number")],
)
def test_a_field_that_may_be_missing_is_checked_where_it_is(answers, sent, says):
    answer = facts.answer("cmha_host.fitness", **sent)
    assert answers.problem("cmha_host.fitness", answer) == says


@pytest.mark.parametrize("function", facts.functions())
def test_each_field_that_is_missing_is_named(answers, function):
    good = facts.answer(function)
    for field in good if isinstance(answers.SHAPES[function], dict) else ():
        if field in answers.SHAPES[function]:
            less = {key: value for key, value in good.items() if key != field}
            may_be = isinstance(answers.SHAPES[function][field], answers.Lately)
            says = None if may_be else f"the answer has no field {field}"
            assert answers.problem(function, less) == says


@pytest.mark.parametrize(
    ("function", "changes", "says"),
    [
        ("cmha_host.fitness", {"has_agent": 1}, "has_agent is a number"),
        ("cmha_host.fitness", {"members": ["a", None]}, "members[1] is null"),
        (
            "cmha_host.fitness",
            {"resolves": {"cms1": "192.0.2.1"}},
            "an entry of resolves is a string",
        ),
        ("cmha_host.fitness", {"time": float("nan")}, "time isn't a valid time"),
        ("cmha_host.fitness", {"time": True}, "time is a boolean"),
        ("cmha_host.health", {"cluster": {"dc": None}}, "cluster has no field with_quorum"),
        ("cmha_host.health", {"cluster": "none"}, "cluster is a string"),
        ("cmha_host.health", {"since": {"cms1": 1e300}}, "an entry of since isn't a valid time"),
        ("cmha_host.health", {"device": []}, "device is a list"),
        ("cmha_host.health", {"leftovers": [{"id": "x"}]}, "leftovers[0] has no field resource"),
    ],
)
def test_another_shape(answers, function, changes, says):
    assert answers.problem(function, facts.answer(function, **changes)) == says


@pytest.mark.parametrize("answer", [None, [], "x", 7, {7: 7}, True])
def test_another_kind_of_answer(answers, answer):
    assert answers.problem("cmha_host.health", answer)


# --- what is behind the door never meets anything else ---------------------------------------------


def places(value, path=()):
    """The paths of all that an answer holds."""
    yield path
    items = value.items() if isinstance(value, dict) else ()
    items = enumerate(value) if isinstance(value, list) else items
    for key, each in items:
        yield from places(each, (*path, key))


def complete(function):
    """With the fields that ``facts`` has no value for."""
    good = facts.answer(function)
    new = {field: each for field, each in SHAPES[function].items() if field not in good}
    return {**good, **shapes.example(new)}


def spoilt(function, place, junk, drop):
    answer = {"it": complete(function)}
    *parents, last = ("it", *place)
    target = answer
    for key in parents:
        target = target[key]
    if drop and len(place):
        del target[last]
    else:
        target[last] = copy.deepcopy(junk)
    return answer["it"]


def an_answer(function):
    where = st.sampled_from(list(places(complete(function))))
    return st.builds(spoilt, st.just(function), where, JUNK, st.booleans())


FEW = settings(max_examples=400, deadline=None, suppress_health_check=list(HealthCheck))


@FEW
@given(spoilt_answer=an_answer("cmha_host.fitness"))
def test_preflight_gets_no_other_shape(answers, pure, site_model, spoilt_answer):
    if answers.problem("cmha_host.fitness", spoilt_answer) is None:
        pair = site_model(SITE)["pairs"][0]
        here = {"cms1": spoilt_answer, "cms2": facts.answer("cmha_host.fitness")}
        errors, warnings = pure("checks.preflight").judge(pair, here, "0f", 1e6, 1e6)
        assert all(isinstance(each.line, str) for each in errors + warnings)


@FEW
@given(spoilt_answer=an_answer("cmha_host.health"))
def test_status_gets_no_other_shape(answers, pure, load_file, site_model, spoilt_answer):
    if answers.problem("cmha_host.health", spoilt_answer) is None:
        pair = {**site_model(SITE)["pairs"][0], "device": None}
        here = {"cms1": spoilt_answer, "cms2": facts.answer("cmha_host.health")}
        report = pure("checks.status").judge(pair, here, {})
        assert report["health"] in ("good", "poor", "bad")
        output = load_file("_output/cmha.py", opts={"color": False, "color_theme": None})
        data = {"report": "status", "sites": {"east": {"cms": report}}, "errors": []}
        assert all(line.isprintable() for line in output.output(data).split("\n"))
