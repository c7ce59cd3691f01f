"""What a pause and a resume say and do in the rarer cases: first the plan, then the confirmed run."""
# ruff: noqa: F811 (the fixtures are imported)

from types import SimpleNamespace

import golden
import pytest
from masters import PAIR, FakeMaster
from pair_at_master import fails
from paused_pair_at_master import ENDED, NAMES, NEW, OLD, pair, pause  # noqa: F401

from _cmha.actions import pause as pauses
from _cmha.actions import rejoin
from _cmha.actions.resume import list_ways_in
from _cmha.checks import host_state, package_change
from _cmha.master.client import HostError, Interrupted
from _cmha.reports import history, known_pause, server_version
from _cmha.util.findings import ERROR, WARNING, Concern, Finding

CASES = {}
BOTH_NEW = dict.fromkeys(NAMES, NEW)


def case(name, *changes, stop=True, **options):
    """``changes`` follow the pause: each a mapping of the pair's fields, or a function of the stage."""
    assert name not in CASES
    CASES[name] = SimpleNamespace(changes=changes, stop=stop, options=options)


def answering(function, answer):
    return lambda stage: stage.pair.answers.update({function: answer})


def foreseen(*effects):
    keys = ("action", "what", "where", "why")
    return answering("crm.plan", {"effects": [dict(zip(keys, each)) for each in effects]})


def kill(host):
    def change(stage):
        stage.pair.dead, stage.pair.running = {host}, set(NAMES) - {host}
        stage.pair.answers["test.ping"] = silent

    return change


def silent(host):
    raise HostError(f"{host} is silent", host_state.SILENT)


def declare_off(stage):
    stage.pair.answers["cmha_pause.note_off"]("h1", "cms2")


def take_out(node):
    return lambda stage: stage.patch(history, "find_left", lambda *_: {node: "ann took it out"})


def doubt_start(stage):
    doubt = Finding("jdbc-driver-missing", WARNING, "no driver", host="h2").concerning(
        Concern.START
    )
    fitness = {"h2": {"fit": True, "findings": [doubt]}}
    stage.patch("_cmha.checks.standby.judge_hosts", lambda *_: fitness)


def rejoining(error=None, code="node-stopped"):
    def change(stage):
        def take_in(*_, **__):
            if not error:
                stage.pair.running, stage.pair.answers["crm.plan"] = set(NAMES), {"effects": []}
            return {"error": error, "findings": [Finding(code, ERROR, error)] if error else []}

        stage.patch(rejoin, "rejoin", take_in)

    return change


def changed_since_start(has_changed):
    return lambda stage: stage.patch(
        package_change, "has_changed_since_start", lambda *_: has_changed
    )


def pause_mgmt(stage):
    stage.patch(known_pause, "list_paused", lambda *_: ["cms", "mgmt"])


def saved_pause(is_paused):
    saved = {"has_service": True, "fences": False, "is_paused": is_paused}
    return {"more": {"h1": {"saved": saved}}}


def end_then(change):
    def wrap(stage):
        real = stage.pair.answers["cmha_pause.end"]

        def end(*arguments):
            real(*arguments)
            change(stage.pair)

        stage.pair.answers["cmha_pause.end"] = end

    return wrap


def interrupt(*_, **__):
    raise Interrupted("interrupted")


def interrupt_states(stage):
    stage.patch(FakeMaster, "apply", interrupt)


def let_pacemaker_start(stage):
    service = {"running": False, "text": "", "every": 30, "owner": None, "is_starting": True}
    stage.pair.where, stage.pair.more = [], {"h2": {"service": service}}


def forget_who_paused(stage):
    stage.pair.mark = stage.pair.mark.replace("by=ann&", "")


def fail_now(_pair):
    raise HostError("h1: no")


def move_to_cms1(pair):
    pair.where, pair.services = ["cms1"], {"h1": "running", "h2": "stopped"}


def running(*hosts):
    return lambda stage: stage.pair.services.update(
        {host: "running" if host in hosts else "stopped" for host in NAMES}
    )


NOT_PAUSED = {"mark": None, "maintenance": {"on": False, "ours": False}}
BY_HAND = {"mark": None, "maintenance": {"on": True, "ours": False}}
OF_CMHA = {"mark": None, "maintenance": {"on": True, "ours": True}}
NO_CLUSTER = {"running": set()}
CMS1_OUT, CMS2_OUT = {"running": {"h2"}}, {"running": {"h1"}}
UPGRADED = {"versions": BOTH_NEW}
STARTING = {"is_starting": True}
FENCING = foreseen(("Fence", "cms1", "", ""), ("Stop", "fence-cms2", "cms1", ""))
UNSURE = {"more": {host: {"unsure": "crm_simulate failed"} for host in NAMES}}
MASKED = {"unable": {"h2": ["its unit is masked"]}}
ENABLED = {"more": {"h1": {"at_boot": ["cm-service"]}}}
SITE = {"with_site": True}

case("a backup")
case("a backup, forced", force=True)
case("a backup while mgmt is paused too", pause_mgmt)
case("a backup of the site while mgmt is paused too", pause_mgmt, **SITE)
case("the service has kept running", stop=False)
case("somebody has started it on the other host", running("h1"))
case("somebody has started it outside the cluster", CMS1_OUT, running("h1"))
case("no cluster runs", NO_CLUSTER)
case("no cluster runs, at a resume of the site", NO_CLUSTER, **SITE)
case("no cluster runs, and a host is silent", kill("h2"), NO_CLUSTER, saved_pause(True))
case(
    "no cluster runs or has a pause, and a host is silent",
    kill("h2"),
    NO_CLUSTER,
    saved_pause(False),
)
case("no cluster runs, and a host is silent, forced", kill("h2"), NO_CLUSTER, force=True)
case("the standby's cluster is stopped with the pause", CMS1_OUT, saved_pause(True))
case("the standby was taken out", CMS1_OUT, take_out("cms1"))
case("the standby is dead", kill("h1"), take_out("cms2"))
case("the standby's minion is silent", {"dead": {"h1"}}, answering("test.ping", silent))
case("the standby would be fenced", CMS1_OUT, FENCING, rejoining())
case("the standby would be fenced, and can't rejoin", CMS1_OUT, FENCING, rejoining("no route"))
case(
    "Ctrl-C while the standby rejoins",
    CMS1_OUT,
    FENCING,
    rejoining("interrupted", Interrupted.code),
)
case(
    "a host would be fenced in a mode that was set by hand", CMS1_OUT, FENCING, BY_HAND, rejoining()
)
case("a member would be fenced", FENCING, rejoining())
case("the holder is dead", kill("h2"))
case("the holder is dead, forced", kill("h2"), force=True)
case("the holder is dead in a mode that was set by hand", kill("h2"), BY_HAND)
case("the holder was declared off", kill("h2"), declare_off)
case("the holder is unfit", MASKED)
case("the holder is unfit, and the end fails", MASKED, end_then(fail_now))
case("both hosts are unfit, forced", {"unable": dict.fromkeys(NAMES, ("masked",))}, force=True)
case(
    "both hosts are in standby mode", {"unfit": {key: {"standby": True} for key in NAMES.values()}}
)
case("the end fails after the pause has ended", end_then(fail_now))
case("the end fails in the pause", answering("cmha_pause.end", fails("h1: no")))
case(
    "the end fails, and its host is silent then",
    answering("cmha_pause.end", fails("h1: no")),
    answering("cmha_maintenance.status", silent),
)
case("the end fails, forced", answering("cmha_pause.end", fails("h1: no")), force=True)
case("the service moves at the end", end_then(move_to_cms1), stop=False)
case(
    "the service would restart", foreseen(("Restart", "cm", "cms2", "due to a change")), stop=False
)
case("the service would stop", foreseen(("Stop", "cm", "cms2", "")), stop=False)
case("the service would stop, forced", foreseen(("Stop", "cm", "cms2", "")), stop=False, force=True)
EFFECTS = foreseen(
    ("Start", "ip", "cms1", ""), ("Stop", "nfs", "cms1", ""), ("Stop", "cm", "cms2", "")
)
case("other resources are affected", EFFECTS)
case(
    "another resource starts beside the running service",
    foreseen(("Start", "ip", "cms1", "")),
    stop=False,
)
case("the scheduler fails", UNSURE)
case("the scheduler fails while the service runs", UNSURE, stop=False)
case("an orchestration's maintenance mode", OF_CMHA, UPGRADED, stop=False, force=True)
case("not paused", NOT_PAUSED, stop=False)
case("not paused, at a resume of the site", NOT_PAUSED, stop=False, **SITE)
case("not paused, and down", NOT_PAUSED)
case("not paused, and down, at a resume of the site", NOT_PAUSED, **SITE)
case("a rollback of one host", {"versions": {"h1": OLD, "h2": NEW}})
case("an upgrade", UPGRADED, doubt_start)
case("an upgrade whose server somebody has started", UPGRADED, running("h2"), doubt_start, STARTING)
case("an upgrade whose server serves", UPGRADED, running("h2"), changed_since_start(False))
case("an upgrade without a restart", UPGRADED, changed_since_start(True), stop=False)
case(
    "an upgrade without a restart, whose server is starting",
    UPGRADED,
    changed_since_start(True),
    STARTING,
    stop=False,
)
case("an upgrade whose server runs on the other host", UPGRADED, running("h1"), force=True)
case("an upgrade whose server runs twice", UPGRADED, running("h1", "h2"), force=True)
case(
    "an upgrade whose server runs outside the cluster",
    UPGRADED,
    CMS2_OUT,
    {"where": []},
    running("h2"),
    force=True,
)
case("an upgrade whose holder has rebooted", UPGRADED, CMS2_OUT, rejoining())
case(
    "an upgrade whose holder can't rejoin, forced",
    UPGRADED,
    CMS2_OUT,
    rejoining("no route"),
    force=True,
)
case("an upgrade whose standby has rebooted", UPGRADED, CMS1_OUT, rejoining())
case("an upgrade whose holder was declared off", UPGRADED, kill("h2"), declare_off)
case(
    "an upgrade of one host, whose holder can't rejoin, forced",
    {"versions": {"h1": OLD, "h2": NEW}},
    CMS2_OUT,
    rejoining("no route"),
    force=True,
)
case("an upgrade whose state fails", UPGRADED, answering("cmha", "no space"))
case("an upgrade whose first start fails", UPGRADED, {"looks": [ENDED]})
case(
    "an upgrade whose first start is interrupted", UPGRADED, {"looks": [Interrupted("interrupted")]}
)
case(
    "a resume of the site whose first start is interrupted",
    UPGRADED,
    {"looks": [Interrupted("interrupted")]},
    **SITE,
)
case("an upgrade whose state is interrupted", UPGRADED, interrupt_states)
case("a state fails without an upgrade", ENABLED, answering("cmha", "no space"))
case("Pacemaker is starting it", NOT_PAUSED, let_pacemaker_start)
case("Pacemaker is starting it, at a resume of the site", NOT_PAUSED, let_pacemaker_start, **SITE)
case("Ctrl-C at the end", answering("cmha_pause.end", interrupt))
case("Ctrl-C at the forecast, forced", answering("crm.plan", interrupt), force=True)
case("nobody knows who has paused", forget_who_paused)
case("a host is silent beside one that has no configuration", kill("h2"), NO_CLUSTER)

PAUSES = {
    "a pause": ({}, False),
    "a pause with a stop": ({}, True),
    "a mode that was set by hand": (BY_HAND, False),
    "a service that is down": ({"services": dict.fromkeys(NAMES, "stopped")}, True),
    "a silent active host": ({"dead": {"h2"}}, False),
}


def tell(outcome, master, opts):
    lines = []
    for key in ("error", "steps", "done", "next", "next_steps"):
        value = outcome.get(key)
        each = value if isinstance(value, list) else [value] if value else []
        lines += [f"  {key}: {line}" for line in each]
    keys = ("needs_off", "outside", "left", "silent", "is_bad", "paused")
    lines += [f"  {key}: {outcome[key]}" for key in keys if key in outcome]
    jobs = [function.removeprefix("cmha_") for function, *_ in master.asked]
    lines.append(f"  jobs: {', '.join(jobs)}")
    if "saved" in opts:
        lines.append(f"  saved as the database's version: {opts.pop('saved')}")
    master.asked.clear()
    return lines


@pytest.fixture
def stage(pair, master, monkeypatch, tmp_path):
    opts = {"cachedir": str(tmp_path)}
    master.opts.update(opts)
    monkeypatch.setattr("time.strftime", lambda *_: "2027-01-02T19:21:05Z")
    monkeypatch.setattr(history, "find_left", lambda *_: {})
    return SimpleNamespace(pair=pair, opts=master.opts, patch=monkeypatch.setattr)


def run_twice(command, stage, master):
    lines = []
    for confirm in (False, True):
        master.asked.clear()
        outcome = command(confirm)
        lines += ["confirmed" if confirm else "the plan", *tell(outcome, master, stage.opts)]
    return lines


@pytest.mark.parametrize("name", CASES)
def test_a_resume(stage, master, name):
    its = CASES[name]
    assert pause(stop=its.stop, opts=stage.opts)["error"] is None
    for change in its.changes:
        if callable(change):
            change(stage)
        else:
            vars(stage.pair).update(change)
    stage.patch(server_version, "note", lambda *_: None)
    stage.patch(server_version, "save", lambda *given: stage.opts.update(saved=given[-1]))

    def resume(confirm):
        options = {"force": False, "confirm": confirm, **its.options}
        return pauses.resume(stage.opts, "east", PAIR, **options)

    golden.assert_case("resume-cases", name, run_twice(resume, stage, master))


def pause_twice(stage, master, stop, outline=PAIR):
    def once(confirm):
        return pauses.pause(
            stage.opts, "east", outline, by="bob", reason=None, confirm=confirm, stop=stop
        )

    return run_twice(once, stage, master)


@pytest.mark.parametrize("name", PAUSES)
def test_a_pause(stage, master, name):
    changes, stop = PAUSES[name]
    vars(stage.pair).update(changes)
    doubt_start(stage)
    golden.assert_case("pause-cases", name, pause_twice(stage, master, stop))


@pytest.mark.parametrize("stop", [False, True])
def test_a_second_pause_after_an_upgrade(stage, master, stop):
    assert pause(stop=False, opts=stage.opts)["error"] is None
    stage.pair.versions = BOTH_NEW
    name = f"a second pause after an upgrade, with stop={stop}"
    golden.assert_case("pause-cases", name, pause_twice(stage, master, stop))


def test_a_pause_of_the_management_service_names_its_roles(stage, master):
    lines = pause_twice(stage, master, True, {**PAIR, "role": "agent"})
    assert "  done: stopped cm, with its roles" in lines


@pytest.mark.parametrize(("changes", "is_refused"), [({}, True), (NOT_PAUSED, False)])
def test_the_check_of_a_later_pair_concerns_only_a_pause(stage, changes, is_refused):
    assert pause(opts=stage.opts)["error"] is None
    vars(stage.pair).update(changes, versions={"h1": OLD, "h2": NEW})
    checked = pauses.check_resume(stage.opts, "east", PAIR, force=False, answers={})
    assert bool(checked["error"]) is is_refused


def test_a_resume_begins_with_the_answers_of_that_check(stage, master):
    assert pause(opts=stage.opts)["error"] is None
    answers = {}
    pauses.check_resume(stage.opts, "east", PAIR, force=False, answers=answers)
    master.asked.clear()
    pauses.resume(stage.opts, "east", PAIR, force=False, confirm=False, answers=answers)
    assert [function for function, *_ in master.asked] == ["cmha_pause.read_notes", "crm.plan"]


def test_a_host_that_was_taken_out_and_is_silent_is_named_once():
    outcome = {"outside": ["h1"], "left": ["h1"], "silent": ["h1"]}
    assert list_ways_in("east", [outcome]) == [
        "h1 doesn't answer. When it is back: salt-run cmha.rejoin node=h1 confirm=True"
    ]


def test_the_standbys_of_both_pairs_come_back_by_one_recover():
    assert list_ways_in("east", [{"outside": ["h1"]}, {"outside": ["h3"]}]) == [
        "h1 and h3 are out of the cluster. Next: salt-run cmha.recover site=east"
    ]
