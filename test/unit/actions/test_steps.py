"""The orchestration's SLS at a master whose runner says this or that."""

import itertools
import json
from types import SimpleNamespace

import jinja2
import pytest
import salt.serializers.yaml as salt_yaml
import salt.utils.yaml

from _cmha.actions import steps as cmha_steps

# what the template calls without a runner
SYNCED_HERE = ("saltutil.sync_utils", "saltutil.sync_states", "saltutil.sync_output")


@pytest.fixture
def render(formula):
    """The states that the master gets when the runner answers so."""

    def render(found, pillar=None, test=False, python=(3, 10), role="master", **setting):
        if isinstance(found, dict):
            found = {"high": cmha_steps.high(found)}

        def runner(name, pub_data, kwarg, print_event):
            assert (pub_data, print_event) == ({"user": "ana"}, False)
            asked.append((name, kwarg))
            is_current = render.current or any(name == SYNCED_HERE[-1] for name, _ in asked)
            return found if name == "cmha.orchestration" and is_current else None

        def syncs(name):
            return lambda **options: asked.append((name, options))

        opts = {"pillarenv": "dev", "extension_modules": "/extmods", "test": test, "user": "ana"}
        opts.update(grains={"pythonversion": [*python, 1, "final", 0]}, __role=role)
        state = {}
        exec((formula / "_states/cmha_orchestration.py").read_text(), state)

        def single(function, name, *, saltenv, **options):
            assert function == "cmha_orchestration.planned"
            assert (options["concurrent"], options["queue"]) == (True, False)
            state["__env__"] = saltenv
            return {"its tag": state["planned"](name, **options)}

        functions = {
            **{name: syncs(name) for name in SYNCED_HERE},
            "file.file_exists": lambda path: render.has_state,
            "file.search": lambda *_, **__: render.has_runner,
            "pillar.get": lambda name, default: default,
            "slsutil.serialize": lambda _, value, **options: salt_yaml.serialize(value, **options),
            "state.single": single,
        }
        state.update(
            __salt__=functions, __opts__=opts, RunnerClient=lambda _: SimpleNamespace(cmd=runner)
        )
        environment = jinja2.Environment(
            loader=jinja2.FileSystemLoader(formula), extensions=["jinja2.ext.do"], **setting
        )
        text = environment.get_template("cmha/orchestrate/init.sls").render(
            salt=functions, saltenv="prod", opts=opts, pillar=pillar or {"x": 1}
        )
        return salt.utils.yaml.safe_load(text) or {}

    asked, render.current, render.has_runner = [], True, True
    render.asked, render.has_state = asked, True
    return render


def test_all_is_of_the_environment_of_the_orchestration(render):
    render.current = False
    render({"errors": [], "warnings": [], "summary": [], "states": []})
    assert all(kwarg["saltenv"] == "prod" for _, kwarg in render.asked)
    assert render.asked[-1][1]["pillarenv"] == "dev"
    assert render.asked[-1][1]["keys"] == ["x"]
    assert render.asked[-1][1]["of_site"] == []


@pytest.mark.parametrize(
    ("has_runner", "current", "asked"),
    [(True, True, 1), (True, False, 2), (False, False, 1)],
)
def test_modules_are_synced_where_the_master_has_others(render, has_runner, current, asked):
    render.has_runner, render.current = has_runner, current
    states = render({"errors": ["a line"], "warnings": [], "summary": [], "states": []})
    names = [name for name, _ in render.asked]
    synced = [] if current else ["saltutil.sync_runners", *SYNCED_HERE]
    assert [name for name in names if name != "cmha.orchestration"] == synced
    assert names.count("cmha.orchestration") == asked
    assert render.asked[-1][1].get("synced", False) is not current
    assert (names[-1], list(states)) == ("cmha.orchestration", ["a line"])


def test_a_new_master_first_gets_the_state_that_asks(render):
    render.has_state = False
    render({"errors": [], "warnings": [], "summary": [], "states": []})
    assert render.asked[0] == ("saltutil.sync_states", {"saltenv": "prod", "refresh": False})


def test_a_minion_asks_no_runner(render):
    (state,) = render("", role="minion").values()
    assert "on the master, run salt-run" in state["test.fail_without_changes"][0]["comment"]
    assert render.asked == []


@pytest.mark.parametrize("found", ["KeyError: 1", {"errors": ["a line"], "states": []}])
def test_a_masters_settings_of_jinja_change_no_state(render, found):
    if isinstance(found, dict):
        found = {**found, "warnings": [], "summary": []}
    trimmed = render(found, test=True, trim_blocks=True, lstrip_blocks=True)
    assert trimmed == render(found, test=True)


def test_no_state_file_needs_another_renderer_than_jinja_and_yaml(formula):
    """A site's renderer_whitelist may allow no other."""
    first_lines = {path.read_text().partition("\n")[0] for path in formula.glob("cmha/**/*.sls")}
    assert {line for line in first_lines if line.startswith("#!")} == {"#!jinja|yaml"}


def test_what_was_typed_below_cmha_is_passed_on(render):
    """It may be what belongs under cmha_only; no value of it, which may be a secret."""
    render(
        {"errors": [], "warnings": [], "summary": [], "states": []},
        pillar={"cmha": {"sites": ["east"]}},
    )
    assert render.asked[-1][1]["of_site"] == ["sites"]


@pytest.mark.parametrize(
    "said",
    ["Exception occurred in runner cmha.orchestration: KeyError: 1\n  File x", "", "{{ x }}: y"],
)
def test_a_runner_that_fails_is_one_failing_state(render, said):
    states = render(said)
    assert list(states) == ["cmha.orchestration failed at this master"]
    ((function, (comment,)),) = states["cmha.orchestration failed at this master"].items()
    assert function == "test.fail_without_changes"
    assert comment == {"comment": f"nothing was done; salt-run cmha.preflight may say more: {said}"}


def test_a_master_whose_python_is_too_old_is_one_failing_state(render):
    ((line, state),) = render("", python=(3, 8)).items()
    assert line.startswith("this master runs Salt under Python 3.8, and cmha needs 3.9 or later; ")
    assert (list(state), render.asked) == (["test.fail_without_changes"], [])


def test_a_test_run_has_the_reason_in_the_states_name(render):
    """Salt replaces the comment there."""
    (state,) = render("KeyError: 1", test=True).values()
    reason = "nothing was done; salt-run cmha.preflight may say more: KeyError: 1"
    assert {"name": reason} in state["test.fail_without_changes"]


def pair(
    name,
    hosts,
    resource="cm",
    *,
    qnetd=None,
    wants_certificate=False,
    fenced=False,
    cluster_name="cmf",
):
    """A pair as the runner lists it, as far as the steps ask."""
    return {
        "pair": name,
        "cluster_name": cluster_name,
        "resource": resource,
        "nodes": [{"id": host} for host in hosts],
        "qnetd": qnetd,
        "finds_device": False,
        "wants_certificate": wants_certificate,
        "has_fence_devices": fenced,
    }


@pytest.fixture
def states_of(render, pure):
    """The states that the master gets for these sites."""

    def states(*sites, pace=None, refused=(), errors=()):
        room = pure("actions.steps")
        steps = [{**site, "steps": room.of_site(site)} for site in sites]
        summary, found = room.states(steps, pace or {}, refused)
        said = {"errors": errors, "warnings": [], "summary": summary, "states": found}
        return render(said)

    return states


def said(state):
    """A state's function, and its arguments."""
    ((function, arguments),) = state.items()
    return function, {key: value for each in arguments for key, value in each.items()}


@pytest.mark.parametrize("name", ["007", "yes", "1e3", "null", "2026-11-26", "0x1f", "x" * 255])
def test_a_name_is_a_name(states_of, name):
    hosts = [f"{name}.a"[-255:], f"{name}.b"[-255:]]
    of_it = pair(
        name, hosts, name, qnetd=name, wants_certificate=True, fenced=True, cluster_name=name
    )
    states = states_of({"site": name, "pairs": [of_it]})
    assert len(states) == len([*OF_CMS, *DEVICE, *CERTIFY, *FENCING])
    for step, state in states.items():
        assert step.startswith(f"{name} {name}: ")
        arguments = said(state)[1]
        assert (arguments["site"], arguments["pair"]) == (name, of_it)


# --- the order -----------------------------------------------------------------------------------

CMS, MGMT = (
    pair("cms", ["cms1", "cms2"]),
    pair("mgmt", ["mgmt1", "mgmt2"], "agent", cluster_name="mgmt"),
)
BOTH, ONE = ["cms1", "cms2"], ["cms1"]
OF_CMS = [
    ("prepare cms1 and cms2", "step", BOTH, ["cmha.prepare"]),
    ("reload or restart what changed on cms1 and cms2", "reconfigured", None, None),
    ("start the cluster cmf on cms1 and cms2", "step", BOTH, ["cmha.start"]),
    ("configure the cluster cmf on cms1", "step", ONE, ["cmha.managed", "cmha.cluster"]),
    ("verify that cm runs once", "verified", BOTH, ["cmha.joined", "cmha.verify"]),
]
DEVICE = [
    ("prepare the quorum device qnetd", "step", ["qnetd"], ["cmha.qnetd"]),
    ("reach qnetd from cms1 and cms2", "step", BOTH, ["cmha.qdevice"]),
]
FENCING = [
    ("leave maintenance mode on cms1", "step", ONE, ["cmha.managed"]),
    (
        "see that cms1 and cms2 can fence each other",
        "step",
        BOTH,
        ["cmha.sbd_guard", "cmha.fencing"],
    ),
    (
        "keep the passwords of fence devices on cms1 and cms2",
        "step",
        BOTH,
        ["cmha.fence_passwords"],
    ),
]
WITH_PASSWORDS = (
    *OF_CMS[4][:3],
    ["cmha.fence_passwords", "cmha.joined", "cmha.verify", "cmha.sbd_guard"],
)
LOCATE = [("find the address of the quorum device qnetd", "located", None, None)]
CERTIFY = [("certify cms1 and cms2 at qnetd", "certified", None, None)]


@pytest.mark.parametrize(
    ("device", "steps"),
    [
        ({}, OF_CMS),
        ({"qnetd": "qnetd"}, [*OF_CMS[:1], *DEVICE, *OF_CMS[1:]]),
        (
            {"qnetd": "qnetd", "wants_certificate": True},
            [*OF_CMS[:1], *DEVICE, *CERTIFY, *OF_CMS[1:]],
        ),
        ({"qnetd": "qnetd", "finds_device": True}, [*LOCATE, *OF_CMS[:1], *DEVICE, *OF_CMS[1:]]),
        ({"finds_device": True}, OF_CMS),  # its minion doesn't answer
        ({"has_fence_devices": True}, [*OF_CMS[:3], *FENCING, OF_CMS[3], WITH_PASSWORDS]),
        # what somebody else's device wants isn't the orchestration's
        ({"wants_certificate": True}, OF_CMS),
    ],
)
def test_the_steps_of_a_pair_in_their_order(states_of, device, steps):
    states = states_of({"site": "east", "pairs": [{**CMS, **device}]})
    found = [(name, *said(state)) for name, state in states.items()]
    assert [
        (name.removeprefix("east cms: "), function, of.get("hosts"), of.get("sls"))
        for name, function, of in found
    ] == [(what, f"cmha.{function}", hosts, sls) for what, function, hosts, sls in steps]


def test_each_step_requires_the_one_before_it(states_of):
    """CMS before MGMT; but no site waits for another, whose hosts may be down."""
    states = states_of({"site": "east", "pairs": [CMS, MGMT]}, {"site": "west", "pairs": [CMS]})
    found = {
        site: [
            (name, said(state)[1].get("require"))
            for name, state in states.items()
            if name.startswith(f"{site} ")
        ]
        for site in ("east", "west")
    }
    assert [len(steps) for steps in found.values()] == [2 * len(OF_CMS), len(OF_CMS)]
    for steps in found.values():
        assert steps[0][1] is None
        for (before, _), (_, required) in itertools.pairwise(steps):
            assert required == [{"cmha": before}]


@pytest.mark.parametrize(
    "line",
    [
        "x" * 3000,
        "a\nb: c",
        "\x1b[2J",
        "\x80\x85\u2028",
        "{{ x }}",
        "{% x %}",
        "# x",
        "- x",
        "é😀",
        "'\"",
        " ",
    ],
)
def test_a_line_of_any_kind_is_a_state(render, line):
    states = render({"errors": [line, line], "warnings": [line, line], "summary": [], "states": []})
    assert list(states) == [line, f"warning: {line}"]
    assert states[f"warning: {line}"] == {"test.show_notification": [{"text": line}]}


def test_several_sites_are_worked_at_by_one_state_first(states_of, pure):
    """Their steps then say what was done; that this one failed keeps none of them from saying so."""
    sites = [{"site": name, "pairs": [CMS, MGMT]} for name in ("east", "west")]
    pace = {"batch": "10%", "fail_fast": 2, "canary": "east"}
    states = states_of(*sites, pace=pace)
    assert next(iter(states)) == "2 sites"
    function, arguments = said(states.pop("2 sites"))
    steps = pure("actions.steps").of_site
    whole = [{**site, "steps": steps(site)} for site in sites]
    assert json.loads(arguments.pop("sites")) == whole
    assert (function, arguments) == ("cmha.at_sites", {**pace, "failhard": False})
    names = [step["name"] for site in whole for step in site["steps"]]
    assert [(name, said(state)[0]) for name, state in states.items()] == [
        (name, "cmha.reported") for name in names
    ]
    required = [each for state in states.values() for each in said(state)[1].get("require", [])]
    assert len(required) == len(states) - len(sites)
    assert {"cmha": "2 sites"} not in required
    assert "1 sites" not in states_of(sites[0], pace=pace)


def test_the_summary_comes_first_and_names_sites_that_preflight_refused(states_of):
    """Also of one site that can be worked at; and the errors come right after it."""
    error = "site west, pair cms: cms3 has no address"
    states = states_of({"site": "east", "pairs": [CMS]}, refused=["west"], errors=[error])
    assert list(states)[:2] == ["2 sites", error]
    assert said(states["2 sites"])[1]["refused"] == ["west"]


def test_a_failure_ends_no_other_site_where_the_master_has_failhard(states_of):
    sites = [{"site": name, "pairs": [CMS]} for name in ("east", "west")]
    states = states_of(*sites, errors=["site north: wrong"])
    assert all(said(state)[1]["failhard"] is False for state in states.values())


def test_a_pair_that_has_nothing_to_do_says_so(render, pure):
    seen = {"cms": {"comment": "nothing to do. if cms1 dies", "warnings": ["w"]}}
    site = {"site": "east", "pairs": [CMS, MGMT]}
    room = pure("actions.steps")
    summary, found = room.states([{**site, "steps": room.of_site(site, seen)}], {})
    states = render({"errors": [], "warnings": [], "summary": summary, "states": found})
    functions = {name: said(state) for name, state in states.items()}
    of_cms = [each for name, each in functions.items() if name.startswith("east cms: ")]
    assert [function for function, _ in of_cms] == ["cmha.idle"] * len(OF_CMS)
    (verifies,) = (of for _, of in of_cms if "verified" in of)
    others = [of["comment"] for _, of in of_cms if of is not verifies]
    assert (others, verifies["comment"]) == (
        ["nothing to do"] * (len(OF_CMS) - 1),
        seen["cms"]["comment"],
    )
    assert verifies["warnings"] == ["w"]
    assert verifies["verified"] == {
        "site": "east",
        "pair": "cms",
        "hosts": ["cms1", "cms2"],
        "what": "verify that cm runs once",
    }
    assert functions["east mgmt: prepare mgmt1 and mgmt2"][0] == "cmha.step"


def test_the_steps_before_the_first_that_has_something_to_do_say_so(pure):
    """From then on each may have something to do by what was done."""
    steps = pure("actions.steps").of_site(
        {"site": "east", "pairs": [CMS, MGMT]}, {"cms": {"begins": "cmha.cluster"}}
    )
    functions = [each["function"] for each in steps]
    assert functions[: len(OF_CMS)] == ["idle", "idle", "idle", "step", "verified"]
    assert "idle" not in functions[len(OF_CMS) :]


def test_nothing_to_do(render):
    assert render({"errors": [], "warnings": [], "summary": [], "states": []}) == {}


@pytest.mark.parametrize(("locked", "functions"), [(True, []), (False, ["at_sites"])])
def test_one_site_that_is_not_locked_by_now_is_locked_while_it_is_worked_at(
    pure, locked, functions
):
    """As by a reactor."""
    steps, site = pure("actions.steps"), {"site": "east", "pairs": [CMS]}
    summary, _ = steps.states([{**site, "steps": steps.of_site(site)}], {}, (), locked)
    assert [each["function"] for each in summary] == functions
