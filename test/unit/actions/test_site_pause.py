"""A pause and a resume of a whole site: their order, their end after an error, and their last lines."""

import copy

import golden
import pytest
from pillars import SITE
from sites_at_master import of
from wording import has_facts

from _cmha.util.findings import ERROR, Finding

RESUME = "salt-run cmha.resume site=east confirm=True"


@pytest.fixture
def site(master_of):
    """``outcomes`` has by action and pair what differs from a success."""

    def action(name):
        def act(opts, site, pair, **options):
            runner.done.append(f"{name} {pair['pair']}")
            runner.options[pair["pair"]] = options
            outcome = runner.outcomes.get(runner.done[-1], {})
            if isinstance(outcome, BaseException):
                raise outcome
            return {"steps": [name], "next": "done", "error": None, **outcome}

        return act

    utils = {
        f"actions.pause.{name}": action(name)
        for name in ("check", "check_resume", "pause", "resume")
    }
    runner = master_of(of(SITE), utils=utils)
    runner.done, runner.options, runner.outcomes = [], {}, {}
    return runner


def refusal(**more):
    return {
        "steps": [],
        "next": None,
        "error": "no",
        "findings": [Finding("no-dc", ERROR, "no")],
        **more,
    }


def test_the_management_service_stops_first_and_the_next_steps_come_last(site):
    report = site.pause(site="east", stop=True, confirm=True)
    assert site.done == ["check cms", "pause mgmt", "pause cms"]
    assert (report["retcode"], report["steps"]) == (0, ["mgmt: pause", "cms: pause"])
    assert report["next_steps"][-1].endswith(RESUME)


def test_a_refusal_of_the_server_leaves_the_management_service_running(site):
    site.outcomes["check cms"] = refusal()
    report = site.pause(site="east", stop=True, confirm=True)
    assert (site.done, report["retcode"], report["error"]) == (["check cms"], 1, "east cms: no")
    assert [(each["code"], each["pair"]) for each in report["findings"]] == [("no-dc", "cms")]


@pytest.mark.parametrize("stop", [False, True])
def test_the_server_is_checked_for_the_pause_that_is_meant(site, stop):
    """Some refusals hold only for a stop."""
    site.outcomes["check cms"] = refusal()
    site.pause(site="east", stop=stop, confirm=True)
    assert site.options == {"cms": {"stop": stop}}


@pytest.mark.parametrize("outcome", [refusal(), KeyboardInterrupt()])
def test_a_pause_that_ends_half_way_does_not_invite_to_the_work(site, outcome):
    site.outcomes["pause cms"] = outcome
    report = site.pause(site="east", stop=True, confirm=True)
    assert (report["retcode"], report["next_steps"]) == (1, [])
    assert "repeat" in report["next"]


def test_the_server_is_resumed_first(site):
    report = site.resume(site="east", confirm=True)
    assert (site.done, report["next"]) == (
        ["check_resume mgmt", "resume cms", "resume mgmt"],
        "the site east is resumed",
    )
    assert site.options["mgmt"]["is_server_due"] is False


def test_a_server_that_fails_leaves_the_management_service_paused(site):
    site.outcomes["resume cms"] = refusal(next="go back:", next_steps=["so"])
    report = site.resume(site="east", confirm=True)
    assert (site.done[1:], report["retcode"], report["not_begun"]) == (["resume cms"], 1, ["mgmt"])
    assert (report["next"], report["next_steps"]) == ("go back:", ["so"])


def test_a_resume_that_ends_half_way_names_the_pair_that_is_left(site):
    site.outcomes["resume cms"] = refusal(steps=["end the pause"])
    then = site.resume(site="east", confirm=True)["next"]
    assert "mgmt" in then and then.endswith(RESUME)


def test_a_repeated_resume_does_not_hide_a_service_that_is_down(site):
    site.outcomes = {"resume cms": {"steps": []}, "resume mgmt": {"steps": [], "is_bad": True}}
    then = site.resume(site="east", confirm=True)["next"]
    assert "mgmt is bad" in then and "cmha.status" in then


def test_a_dry_run_counts_on_the_server_that_it_would_resume(site):
    assert "confirm=True" in site.resume(site="east")["next"]
    assert site.options["mgmt"]["is_server_due"] is True


@pytest.mark.parametrize("confirm", [False, True])
def test_a_site_that_is_not_paused(site, confirm):
    site.outcomes = {f"resume {pair}": {"steps": []} for pair in ("cms", "mgmt")}
    assert site.resume(site="east", confirm=confirm)["next"].startswith("nothing to do")


def test_a_host_that_has_rebooted_is_named_last(site):
    site.outcomes["resume cms"] = {"outside": ["cms2"]}
    then = site.resume(site="east", confirm=True)["next"]
    assert "cms2" in then and then.endswith("salt-run cmha.recover site=east")


@pytest.mark.parametrize("command", ["pause", "resume"])
@pytest.mark.parametrize("named", [{}, {"site": "nowhere"}, {"site": ""}])
def test_without_a_pair_one_site_has_to_be_named(site, command, named):
    assert (getattr(site, command)(confirm=True, **named)["retcode"], site.done) == (1, [])


# --- a refusal of the Management Service ---------------------------------------------------------


@pytest.mark.parametrize("confirm", [False, True])
def test_a_refusal_of_the_management_service_comes_before_the_servers_start(site, confirm):
    site.outcomes["check_resume mgmt"] = refusal()
    report = site.resume(site="east", confirm=confirm)
    assert (report["retcode"], report["error"], report["steps"]) == (1, "east mgmt: no", [])
    assert site.options["cms"]["confirm"] is False
    assert report["next"].endswith("salt-run cmha.resume cms site=east confirm=True")


@pytest.mark.parametrize("server", [refusal(), {"steps": []}], ids=["is refused too", "is back"])
def test_the_server_alone_is_offered_only_where_that_would_work(site, server):
    site.outcomes = {"check_resume mgmt": refusal(), "resume cms": server}
    assert "cmha.resume cms" not in site.resume(site="east", confirm=True)["next"]


def test_dead_hosts_of_both_pairs_get_one_command(site):
    site.outcomes = {
        "check_resume mgmt": refusal(needs_off=["mgmt1"]),
        "resume cms": refusal(needs_off=["cms1"]),
    }
    report = site.resume(site="east", confirm=True)
    assert [each["pair"] for each in report["findings"]] == ["cms", "mgmt"]
    assert "cmha.recover site=east is_off=cms1,mgmt1 confirm=True" in report["next"]


def test_a_host_that_has_left_is_told_to_rejoin(site):
    site.outcomes["resume cms"] = {"outside": ["cms2"], "left": ["cms2"]}
    then = site.resume(site="east", confirm=True)["next"]
    assert ("cmha.rejoin node=cms2 confirm=True" in then, "recover" in then) == (True, False)


# --- the lines of the whole site -----------------------------------------------------------------

IDLE = {"steps": [], "next": "nothing to do"}
COUNTED = {"done": ["it"], "notes": ["a doubt"], "managed_hosts": [{"line": "3 hosts"}]}
# The command, its arguments, and the pairs' outcomes
SITES = {
    "a pause": ("pause", {}, {}),
    "a pause with a stop": ("pause", {"stop": True}, {"pause cms": COUNTED}),
    "a pause that is refused at once": ("pause", {}, {"pause mgmt": refusal()}),
    "a pause that ends half way": ("pause", {}, {"pause cms": refusal()}),
    "a pause of a paused site": ("pause", {}, {"pause mgmt": IDLE, "pause cms": IDLE}),
    "a resume": ("resume", {}, {}),
    "a resume whose server is back": ("resume", {}, {"resume cms": IDLE}),
    "a resume whose server fails": ("resume", {}, {"resume cms": refusal()}),
    "a resume whose last pair fails": ("resume", {}, {"resume mgmt": refusal()}),
    "a resume with two bad pairs": (
        "resume",
        {},
        {key: {**IDLE, "is_bad": True} for key in ("resume cms", "resume mgmt")},
    ),
    "a resume of which both pairs are refused": (
        "resume",
        {},
        {"check_resume mgmt": refusal(), "resume cms": refusal(steps=["a step"])},
    ),
}


@pytest.mark.parametrize("case", SITES)
def test_the_lines_of_a_site(site, case):
    command, arguments, site.outcomes = SITES[case]
    keys, lines = ("error", "steps", "done", "notes", "managed_hosts", "next", "next_steps"), []
    for confirm in (False, True):
        site.done.clear()
        report = getattr(site, command)(site="east", confirm=confirm, **arguments)
        lines += [f"confirm={confirm}: {', '.join(site.done)}"]
        lines += [f"  {key}: {report[key]}" for key in keys if key in report]
    golden.assert_case("site-cases", case, lines)


def test_a_dry_run_counts_on_no_server_that_is_back_already(site):
    site.outcomes["resume cms"] = IDLE
    site.resume(site="east")
    assert site.options["mgmt"]["is_server_due"] is False


def test_only_the_server_gets_the_answers_of_the_check(site):
    site.resume(site="east", confirm=True)
    assert (site.options["cms"]["answers"], site.options["mgmt"]["answers"]) == ({}, None)


def test_each_host_that_is_out_gets_the_one_advice_that_works(site):
    site.outcomes = {
        "resume cms": {"outside": ["cms1", "cms2"], "left": ["cms2"], "silent": ["cms2"]},
        "resume mgmt": {"outside": ["mgmt1"]},
    }
    then = site.resume(site="east", confirm=True)["next"]
    assert "cms1 and mgmt1 are out" in then and "cms2 doesn't answer" in then
    assert "taken out" not in then


@pytest.mark.parametrize(
    ("with_third", "hosts"),
    [((), None), (("mgmt",), "mgmt1,mgmt2"), (("cms", "mgmt"), "cms1,cms2,mgmt1,mgmt2")],
)
def test_a_pause_says_first_how_to_work_on_the_network_without_a_reset(
    site, master_of, with_third, hosts
):
    usual = site.pause(site="east", confirm=True)["next_steps"]
    pillar = copy.deepcopy(SITE)
    for name in with_third:
        pillar["pairs"][name]["qnetd"] = "third"
    runner = master_of(of(pillar))
    steps = runner.pause(site="east", confirm=True)["next_steps"]
    advice = f"watchdog … salt -L {hosts} cmha_corosync.stop … salt-run cmha.recover … confirm=True"
    assert [has_facts(step, advice) for step in steps[: -len(usual)]] == [True] * bool(hosts)
    assert steps[-len(usual) :] == usual
    assert not any("watchdog" in step for step in usual)
