"""Several sites at a real salt-master, by real jobs. Their hosts are simulated: simulated_minions.py."""

import itertools
import json
import re
import signal
import threading
import time
from collections import Counter
from types import SimpleNamespace

import pytest
import salt.cache
import salt.utils.event
from many_sites import Master, Site

from _cmha.master import batching as cmha_together
from _cmha.master import client as cmha_master

NUMBER = 3
LOOK = "cmha_look.everything"


@pytest.fixture(scope="module")
def master(tmp_path_factory):
    sites = [Site(number) for number in range(NUMBER)]
    with Master(tmp_path_factory.mktemp("master"), sites, quick=True) as master:
        yield master


def done(master, *command):
    """What a command of salt-run returns, which goes well; and its jobs, each with how many hosts it had."""
    del master.jobs[:]
    ran = master.run(*command)
    assert ran.returncode == 0, ran.stdout + ran.stderr
    return json.loads(ran.stdout), [(function, hosts) for function, hosts, _ in master.jobs]


def steps(returned):
    """The orchestration's states, by name."""
    (states,) = returned["data"].values()
    return {state["name"]: state for state in states.values()}


@pytest.fixture(scope="module")
def begun(master):
    return done(master, "state.orch", "cmha.orchestrate")


def test_all_sites_are_worked_at_and_one_job_is_for_all_of_them(begun):
    of, jobs = steps(begun[0]), begun[1]
    assert of["3 sites"]["comment"] == "3 of 3 sites went well"
    steps_of = Counter(name.partition(" ")[0] for name in of if name.startswith("s0"))
    assert (len(steps_of), len(set(steps_of.values()))) == (NUMBER, 1)
    assert jobs[0] == (LOOK, NUMBER * 4)
    # a step of a pair is a job for two hosts of each site, a few of them while others still come.
    # One site alone needs 25.
    assert len(jobs) < 2 * 25


def test_nothing_to_do_is_one_look_at_each_host(master, begun):
    returned, jobs = done(master, "state.orch", "cmha.orchestrate")
    assert not any(each["changes"] for each in steps(returned).values())
    assert {function for function, _ in jobs} == {LOOK}
    assert sum(hosts for _, hosts in jobs) == NUMBER * 4


def test_the_events_of_each_site_reach_the_bus_in_their_order(master, begun):
    told = {site.model["site"]: [] for site in master.sites}
    wanted = [f"{pair}/orchestrate/{how}" for pair in ("cms", "mgmt") for how in ("begin", "done")]
    with (
        salt.utils.event.get_master_event(master.opts, master.opts["sock_dir"]) as bus,
        master.begun("state.orch", "cmha.orchestrate") as process,
    ):
        for _ in range(NUMBER * len(wanted)):
            _, site, rest = bus.get_event(wait=300, tag="cmha/", full=True)["tag"].split("/", 2)
            told[site].append(rest)
        process.communicate()
    assert told == dict.fromkeys(told, wanted)


ORCHESTRATE = ("state.orch", "cmha.orchestrate")
SALTS_SUMMARY = "Total states run:"


def test_a_person_gets_a_verdict_and_the_job_cache_has_all(master, begun):
    ran = master.shown(*ORCHESTRATE)
    lines = ran.stdout.splitlines()
    assert (ran.returncode, len(lines) < 25, lines[-1]) == (0, True, "next: salt-run cmha.status")
    assert len(re.findall(r"^s\d+ \w+ +unchanged ", ran.stdout, re.MULTILINE)) == NUMBER * 2
    (jid,) = re.findall(r"jobs\.lookup_jid (\d+)", ran.stdout)
    (stored,) = done(master, "jobs.lookup_jid", jid)[0].values()
    of_program = done(master, *ORCHESTRATE)[0]
    assert stored["return"].keys() == of_program.keys()
    assert stored["return"]["outputter"] == "highstate"
    for name, state in steps(of_program).items():
        assert name.startswith("warning: ") or steps(stored["return"])[name].keys() == state.keys()

    whole = master.shown("--out=highstate", *ORCHESTRATE).stdout
    assert SALTS_SUMMARY in whole and "next: " not in whole
    totals = re.compile(r"^Succeeded: .*\nFailed: .*$", re.MULTILINE)
    assert totals.findall(whole) == totals.findall(ran.stdout) != []


def test_an_outputter_of_the_masters_configuration_counts_unless_cmhas_is_named(master, begun):
    setting = master.directory / "master.d/output.conf"
    setting.parent.mkdir(exist_ok=True)
    setting.write_text("output: json")
    try:
        ran = master.shown(*ORCHESTRATE)
        short = master.shown("--out=cmha", *ORCHESTRATE)
        as_data, as_text = master.shown("cmha.help"), master.shown("--out=cmha", "cmha.help")
    finally:
        setting.unlink()
    assert "3 sites" in steps(json.loads(ran.stdout))
    assert short.stdout.splitlines()[-1] == "next: salt-run cmha.status"
    assert "commands" in json.loads(as_data.stdout)
    assert as_text.stdout == master.shown("cmha.help").stdout


@pytest.mark.parametrize(
    "own",
    [
        "include: [cmha.orchestrate]\nmine: test.succeed_with_changes",
        "mine: {salt.runner: [name: state.orch, mods: cmha.orchestrate]}",
    ],
)
def test_an_orchestration_of_ones_own_is_printed_by_salt(master, begun, own):
    (master.directory / "formula/own.sls").write_text(own)
    ran = master.shown("state.orch", "own")
    assert ran.returncode == 0, ran.stdout + ran.stderr
    assert all(
        words in ran.stdout for words in ("ID: mine", "3 of 3 sites went well", SALTS_SUMMARY)
    )


def test_status_is_a_job_for_each_role(master, begun):
    report, jobs = done(master, "cmha.status")
    assert {pair["health"] for site in report["sites"].values() for pair in site.values()} == {
        "good"
    }
    assert jobs == [("cmha_host.health", NUMBER * 2)] * 2


@pytest.mark.parametrize(
    ("function", "asked"),
    [
        ("preflight", ["cmha_host.fitness"]),
        ("export", ["cmha_host.digest", "crm.running", "crm.export"]),
        ("plan", ["cmha_host.fitness", "state.apply", "cmha_host.pending", "cmha_host.plan"]),
    ],
)
def test_others_ask_the_hosts_of_several_sites_by_one_job(master, begun, function, asked):
    """A busy machine may leave a pair behind, for a job of its own."""
    _, jobs = done(master, f"cmha.{function}")
    assert list(dict.fromkeys(each for each, _ in jobs)) == asked
    assert len(jobs) < NUMBER * len(asked)


def test_a_canary_goes_first_and_then_a_batch_at_a_time(tmp_path_factory):
    sites = [Site(number) for number in range(NUMBER)]
    only = "pillar={cmha_only: {pair: cms, canary: s0002, batch: 1}}"
    with (
        Master(tmp_path_factory.mktemp("canary"), sites, quick=True) as master,
        salt.utils.event.get_master_event(master.opts, master.opts["sock_dir"]) as bus,
        master.begun("state.orch", "cmha.orchestrate", only) as process,
    ):
        told = []
        while sum(each["step"].startswith("verify") for each in told) < 2 * NUMBER:
            told.append(bus.get_event(wait=300, tag="cmha/"))
        printed, _ = process.communicate()
    assert process.returncode == 0, printed
    assert [site for site, _ in itertools.groupby(each["site"] for each in told)] == [
        "s0002",
        "s0000",
        "s0001",
    ]


@pytest.mark.parametrize(
    ("only", "sites"), [([], NUMBER), (["s000[01]"], 2), (["[s0000, s0001, s0002]"], 3)]
)
def test_to_find_sites_each_host_is_asked_once(master, begun, only, sites):
    found, jobs = done(master, "cmha.sites", *only)
    assert (len(found["sites"]), jobs) == (sites, [("cmha_host.digest", NUMBER * 4)])


def test_answers_are_heard_on_a_busy_bus(master, monkeypatch):
    """Salt's own client rests after each event of others, and gives hosts up meanwhile."""
    host, others, rests = master.sites[0].minions[0], 600, []

    def rest(seconds):
        if not rests:  # the answer comes after those of others
            with salt.utils.event.get_master_event(master.opts, master.opts["sock_dir"]) as bus:
                for number in range(others):
                    bus.fire_event({}, f"of/others/{number}")
                assert bus.get_event(wait=300, tag=f"of/others/{number}", full=True)
                let_go()
                assert bus.get_event(wait=300, tag=f"salt/job/*/ret/{host}", match_type="fnmatch")
        rests.append(seconds)
        time.sleep(seconds)

    monkeypatch.setattr("_cmha.master.bus._LISTEN", 0.5)  # a busy machine reads little in less
    monkeypatch.setattr("salt.client.time", SimpleNamespace(time=time.time, sleep=rest))
    with master.minions_held() as let_go:
        assert cmha_master.ask({**master.opts, "timeout": 900}, [host], "test.ping") == {host: True}
    assert len(rests) < others / 3


@pytest.mark.parametrize("fault", ["off", "booted"])
def test_a_host_that_hangs_keeps_no_other_site_from_seeing_that_one_is_lost(master, fault):
    """Salt waits for all hosts of a job as long as one of them says that it works at it."""
    hosts = {site.model["site"]: site.minions for site in master.sites[:2]}
    lost, hanging = (first for first, *_ in hosts.values())
    asks = cmha_master.Master({**master.opts, "timeout": 1, "gather_job_timeout": 1})
    too_long = threading.Timer(200, master.befall)

    def ask(_, of_site):
        answers = asks.ask(of_site, "test.ping")
        if lost in answers:
            assert too_long.is_alive()
            master.befall()
        return answers

    master.befall(**{fault: lost}, hanging=hanging)
    too_long.start()
    try:
        answers = cmha_together.each(master.opts, None, hosts, ask)["s0000"]
    finally:
        too_long.cancel()
        master.befall()
    assert cmha_master.is_silent(answers[lost])
    assert not cmha_master.is_late(answers[lost])


def test_a_mistyped_argument_is_no_success(master):
    """Salt would print the function's documentation, and exit with 0: good, to a script."""
    ran = master.run("cmha.status", "sites=s0*")
    assert (ran.returncode, "did you mean site?" in ran.stdout) == (2, True)


def test_what_the_master_has_kept_is_old(master, begun):
    """Its minions have asked for their pillar before somebody changed it."""
    cache, site = salt.cache.factory(master.opts), master.sites[1]
    old = json.loads(json.dumps(site.pillar).replace('"cmf"', '"before"'))
    for minion in site.minions:
        master.keep(cache, minion, old)
    report, jobs = done(master, "cmha.status")
    assert [site["cms"]["cluster_name"] for site in report["sites"].values()] == ["cmf"] * NUMBER
    assert jobs == [("cmha_host.health", NUMBER * 2)] * 2 + [("cmha_host.health", 2)] * 2
    returned, _ = done(master, "state.orch", "cmha.orchestrate")
    assert "start the cluster cmf" in " ".join(steps(returned))
    assert "before" not in " ".join(steps(returned))


def test_who_interrupts_preflight_has_nothing_done(tmp_path_factory):
    """Of one site, too: there Salt's client ends the question by an error of its own."""
    with Master(tmp_path_factory.mktemp("slow"), [Site(0)], quick=False) as master:
        master.run("saltutil.sync_all").check_returncode()
        with master.begun("state.orch", "cmha.orchestrate") as process:
            while LOOK not in [function for function, *_ in master.jobs]:
                assert process.poll() is None, process.communicate()
                time.sleep(0.05)
            process.send_signal(signal.SIGINT)
            printed, _ = process.communicate()
        assert process.returncode != 0
        assert "interrupted while preflight checked the hosts; nothing was done" in printed
        assert {function for function, *_ in master.jobs} == {LOOK}


def test_standard_output_has_the_data_or_nothing(master, begun):
    for command, word in (
        ("adopt", "nobody"),
        ("export", "nowhere"),
        ("keygen", "77"),
        ("metrics", "paht=1"),
    ):
        ran = master.shown(f"cmha.{command}", word)
        assert (ran.returncode, ran.stdout) == (1, "")
        assert word.removesuffix("=1") in ran.stderr
    assert json.loads(master.run("cmha.adopt", "nobody").stdout)["errors"]
    assert master.shown("cmha.keygen").stdout.startswith("cmha:\n")
