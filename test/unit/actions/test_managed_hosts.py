"""With api, a command names the running commands before it stops the server, and then waits for the hosts."""

import pytest
from masters import PAIR
from played_api import BOTH, FUNCTION, PlayedApi, counts, list_uncounted

from _cmha.actions import (
    clean,
    failover,
    fence,
    leave,
    orchestrate,
    pause,
    plan,
    recording,
    rejoin,
    restart,
    steps,
)
from _cmha.checks.managed_hosts import Count
from _cmha.cloudera import api, api_inventory
from _cmha.master.client import HostError
from _cmha.util.findings import to_plain

WITH_API = {**PAIR, "api_hosts": ["m1", "m2", "h1", "h2"]}
# By name: the function, its options, the kind of its report
COMMANDS = {
    "failover": (failover.failover, {}, "failover"),
    "drill": (failover.failover, {"drill": True}, "failover"),
    "drill by fencing": (fence.drill, {}, "fence"),
    "fence": (fence.fence, {"host": "h1"}, "fence"),
    "leave": (leave.leave, {"host": "h1"}, "leave"),
    "clean": (clean.clean, {"keep": "cms2"}, "clean"),
    "restart": (restart.restart, {}, "restart"),
    "pause": (pause.pause, {"by": "root", "reason": None, "stop": True}, "pause"),
    "resume": (pause.resume, {"force": False}, "resume"),
    "rejoin": (rejoin.rejoin, {"host": "h2"}, "rejoin"),
}
STARTING = list(COMMANDS)[:7]
STOPPING = [*STARTING, "pause"]
RESTART = {"action": "Restart", "what": "cm", "where": "cms1"}
REFUSED, DOWN = api.Fault("refuses the login"), api.PassingFault("answers with the status 500")


@pytest.fixture
def cm(pair, monkeypatch):
    played = PlayedApi(monkeypatch, lambda: pair.where[0])
    pair.answers.update({FUNCTION: played.answer, "cmha_restart.effects": [RESTART]})
    return played


@pytest.fixture
def screen(load_file):
    output = load_file("_output/cmha.py")
    return lambda report: [line for line, _ in output.lines(to_plain(report))]


@pytest.fixture
def run(cm, actions, tmp_path, monkeypatch, screen):
    """The outcome, with its ``screen`` and a drill's ``verdict``. What is printed at once joins the master's
    ``actions``."""
    monkeypatch.setattr("_cmha.master.progress.log.warning", lambda _, line: actions.append(line))

    def command(name, outline=WITH_API, confirm=True, **more):
        action, options, kind = COMMANDS[name]
        done = action(
            {"cachedir": str(tmp_path)}, "east", outline, confirm=confirm, **{**options, **more}
        )
        shown = screen({**done, "report": kind})
        verdict = shown.pop() if "drill" in done else None
        return {**done, "screen": shown, "verdict": verdict}

    return command


def lines_with(word, done):
    return [line for line in done["screen"] if word in line]


def just_before(pair, function, happen):
    usual = pair.answers.get(function, lambda *_, **__: None)
    pair.answers[function] = lambda *words, **more: (happen(), usual(*words, **more))[1]


# --- running commands ----------------------------------------------------------------------------


@pytest.mark.parametrize("name", STOPPING)
def test_a_running_command_is_named_in_the_plan_and_before_the_first_step(run, cm, actions, name):
    cm.commands = ["RollingRestart"]
    assert (len(lines_with("RollingRestart", run(name, confirm=False))), actions) == (1, [])
    assert run(name)["error"] is None
    assert "RollingRestart" in actions[0]


@pytest.mark.parametrize(
    ("name", "options"),
    [
        ("leave", {"host": "h2"}),
        ("fence", {"host": "h2"}),
        ("pause", {"stop": False}),
        ("failover", {"to": "cms1"}),
    ],
)
def test_who_leaves_the_server_running_does_not_ask(run, cm, name, options):
    done = run(name, **options)
    assert (done["error"], counts(done), cm.askers) == (None, [], [])


# --- the hosts report again ----------------------------------------------------------------------


@pytest.mark.parametrize("name", STARTING)
def test_a_healthy_site_ends_with_one_line_after_one_heartbeat(run, cm, pair, name):
    done = run(name)
    assert (done["error"], lines_with("warning", done)) == (None, [])
    assert done["screen"][-1] == f"3 of 3 hosts report to {pair.where[0]}"
    assert cm.now == cm.interval * len(counts(done))


@pytest.mark.parametrize(("name", "node"), [("drill", "cms1"), ("drill by fencing", "cms2")])
@pytest.mark.parametrize(
    ("reached", "result"), [(["cms1", "cms2"], "passed"), (["cms1"], "failed")]
)
def test_the_verdict_of_a_drill_follows_the_hosts(run, cm, name, node, reached, result):  # noqa: PLR0917
    cm.reaches["worker2"] = reached
    assert run(name)["verdict"] == f"drill {result}: cm now runs on {node}"


def test_one_host_is_not_counted_in_the_plural():
    lines = [Count("cms2", 1, missing).to_json()["line"] for missing in ([], ["worker1"])]
    assert lines[0] == "the only host reports to cms2"
    assert lines[1].startswith("no host reports to cms2; missing: worker1. ")


@pytest.mark.parametrize("name", ["failover", "fence", "leave", "clean"])
def test_missing_hosts_are_named_and_nothing_moves_back(run, cm, pair, name):
    cm.reaches["worker2"] = ["cms1"]
    done = run(name)
    assert (done["error"], pair.where) == (None, ["cms2"])
    assert done["screen"][-1].startswith("2 of 3 hosts report to cms2; missing: worker2. ")
    assert all(word in done["screen"][-1] for word in ("server_host", "names cms1", "firewall"))


@pytest.mark.parametrize(("name", "back"), [("drill", [("cms1", 3, [])]), ("drill by fencing", [])])
def test_a_drill_with_missing_hosts_fails_where_it_would_end_anyway(run, cm, pair, name, back):
    cm.reaches["worker2"] = ["cms1"]
    done = run(name)
    assert [each.code for each in done["findings"]] == ["hosts-not-reporting"]
    assert counts(done) == [("cms2", 3, ["worker2"]), *back]
    assert (pair.where, len(lines_with("worker2", done))) == (["cms1" if back else "cms2"], 1)


@pytest.mark.parametrize("interval", [3, 15, 60])
def test_the_wait_ends_after_ten_heartbeats_and_is_no_outage(run, cm, tmp_path, interval):
    cm.interval, cm.reaches["worker2"] = interval, ["cms1"]
    with recording.of_action(
        {"cachedir": str(tmp_path)}, ("east", "cms"), "failover", "x"
    ) as entry:
        run("failover")
    assert (cm.now, entry.away_seconds) == (10 * interval, 1.5)


@pytest.mark.parametrize("ahead", [-3600, 0, 3600])
@pytest.mark.parametrize("survives", [True, False])
def test_no_heartbeat_of_the_old_server_counts_whatever_the_clocks_say(
    run, cm, pair, ahead, survives
):
    cm.ahead["cms2"], cm.reaches["worker2"] = ahead, ["cms1"]
    just_before(pair, "cmha_move.move", (lambda: cm.sleep(15)) if survives else cm.heard.clear)
    assert counts(run("failover")) == [("cms2", 3, ["worker2"])]


def test_only_hosts_count_that_reported_before_and_are_still_there(run, cm, pair):
    cm.reaches.update(dict.fromkeys(("decommissioned", "removed"), ("cms1",)), never=[], worker3=[])
    cm.more["decommissioned"] = {"commissionState": "DECOMMISSIONED"}
    cm.sleep(45)
    just_before(pair, "cmha_move.move", lambda: cm.reaches.pop("removed", None))
    done = run("drill")
    assert (done["error"], counts(done)) == (None, [("cms2", 2, []), ("cms1", 2, [])])


@pytest.mark.parametrize("name", STARTING)
def test_hosts_that_were_silent_before_a_planned_stop_are_named_apart(run, cm, pair, name):
    cm.fall_silent("old", 45 * 86400)
    cm.fall_silent("repaired", 600)
    cm.more["repaired"] = {"maintenanceOwners": ["CLUSTER"]}
    done = run(name)
    assert (done["error"], cm.now) == (None, cm.interval * len(counts(done)))
    assert list_uncounted(done) == (["old"], ["repaired"])
    assert done["screen"][-1] == (
        f"3 of 3 hosts report to {pair.where[0]}. "
        "Not counted: old (silent for 45 d), repaired (in maintenance mode)"
    )


def test_a_host_in_maintenance_that_reported_before_the_move_has_to_follow(run, cm):
    cm.reaches["worker2"], cm.more["worker2"] = ["cms1"], {"maintenanceOwners": ["CLUSTER"]}
    cm.fall_silent("old", 45 * 86400)
    done = run("drill")
    assert (counts(done)[0], bool(done["error"])) == (("cms2", 3, ["worker2"]), True)
    assert len(lines_with("worker2", done)) == 1


def test_a_missing_host_costs_the_new_server_few_lists(run, cm):
    cm.reaches["worker2"] = ["cms1"]
    run("failover")
    assert (cm.now, len(cm.askers) <= 10) == (10 * cm.interval, True)


def test_the_way_back_of_a_drill_has_a_look_of_its_own(run, cm, pair):
    cm.reaches["worker4"] = ["cms2"]
    just_before(pair, "cmha_move.move", lambda: cm.commands.append("RollingRestart"))
    done = run("drill")
    assert counts(done) == [("cms2", 3, []), ("cms1", 4, ["worker4"])]
    assert "worker4" in done["error"] and lines_with("RollingRestart", done)


def test_a_host_that_reports_to_neither_server_has_a_fault_of_its_own(run, cm):
    cm.reaches["worker2"] = []
    done = run("drill")
    assert (
        len(lines_with("agents have probably stopped", done)),
        lines_with("server_host", done),
    ) == (
        1,
        [],
    )


def test_a_server_that_tells_no_heartbeats_fails_no_drill(run, cm):
    cm.heard.clear()
    done = run("drill")
    assert (done["error"], counts(done)[0], cm.now) == (None, ("cms2", None, []), 0)


@pytest.mark.parametrize(
    ("name", "address", "is_missed"),
    [
        ("CMS1.example.com", "", False),
        ("other", "192.0.2.11", False),
        ("cms10", "", True),
        ("cms2", "", True),
    ],
)
def test_only_the_fenced_host_is_not_missed(run, cm, name, address, is_missed):
    cm.reaches[name], cm.more[name] = ["cms1"], {"ipAddress": address}
    cm.beat()
    assert counts(run("drill by fencing")) == [("cms2", 3 + is_missed, [name] * is_missed)]


def test_the_screen_names_ten_and_json_all(run, cm):
    cm.reaches = {f"lost{number}": ["cms1"] for number in range(25)}
    cm.commands = ["Restart"] * 25
    cm.beat()
    done = run("drill")
    shown = str(done["screen"])
    assert (shown.count("lost"), shown.count("Restart"), shown.count("and 15 more")) == (10, 10, 2)
    assert len(counts(done)[0][2]) == 25


def test_a_host_does_not_leave_if_the_new_server_dies_during_the_wait(run, cm, pair):
    just_before(pair, FUNCTION, lambda: cm.now and pair.services.update(h2="stopped"))
    assert run("leave")["error"]
    assert pair.running == {"h1", "h2"}


def test_ctrl_c_in_the_wait_keeps_the_move_in_the_report(run, cm):
    def interrupt():
        raise KeyboardInterrupt

    cm.beat = interrupt
    done = run("failover")
    assert ([each.code for each in done["findings"]], len(done["moves"])) == (["interrupted"], 1)


@pytest.mark.parametrize("server", ["stopped", "running"])
def test_resume_counts_the_hosts_that_reported_before_the_pause(run, cm, pair, server):
    def end(*_):
        pair.maintenance, pair.services["h1"] = {"on": False, "ours": False}, "running"

    cm.reaches.update(never=[], mgmt=[])
    cm.heard["mgmt"] = cm.heard["worker1"]  # its pair was paused a moment ago
    run("pause")
    pair.maintenance, pair.services["h1"] = {"on": True, "ours": False}, server
    pair.answers.update({"cmha_pause.end": end, "crm.plan": {"effects": []}})
    cm.reaches["worker2"] = []
    done = run("resume")
    assert (done["error"], counts(done)) == (None, [("cms1", 3, ["worker2"])])


@pytest.mark.parametrize("moves", [True, False])
def test_a_rejoin_asks_only_if_it_draws_the_server(run, cm, pair, moves):
    def start(host, **_):
        pair.running.add(host)
        if moves:
            pair.where, pair.services = ["cms2"], {"h1": "stopped", "h2": "running"}

    pair.running, pair.then, pair.answers["cmha.start"] = {"h1"}, moves and ["cms2"], start
    done = run("rejoin")
    assert (done["error"], counts(done), bool(cm.askers)) == (
        None,
        [("cms2", 3, [])] * moves,
        moves,
    )


# --- an API that doesn't tell --------------------------------------------------------------------


@pytest.mark.parametrize("name", STOPPING)
@pytest.mark.parametrize("fault", [REFUSED, DOWN])
def test_a_fault_of_the_api_costs_one_line_and_a_refusal_one_login(run, cm, name, fault):
    cm.faults = dict.fromkeys(BOTH, fault)
    done = run(name)
    assert (done["error"], len(lines_with(str(fault), done))) == (None, 1)
    assert (len(cm.askers) == 1) == (fault is REFUSED)


@pytest.mark.parametrize(("faults", "fails"), [(1, True), (2, False)])
def test_a_passing_fault_before_the_stop_does_not_end_the_proof(run, cm, pair, faults, fails):
    cm.faults["cms1"], cm.reaches["worker2"] = DOWN, ["cms1"]
    just_before(pair, FUNCTION, lambda: len(cm.askers) >= faults and cm.faults.clear())
    done = run("drill")
    assert (counts(done)[0], bool(done["error"])) == (("cms2", 3, ["worker2"]), fails)


def test_a_late_fault_tells_who_was_missing_until_then(run, cm, pair):
    cm.reaches["worker2"] = ["cms1"]
    just_before(pair, FUNCTION, lambda: cm.now > 100 and cm.faults.update(cms2=DOWN))
    done = run("drill")
    assert (done["error"], len(lines_with("worker2", done))) == (None, 1)


@pytest.mark.parametrize(("fault", "waited"), [(REFUSED, 0), (DOWN, 32)])
def test_a_fault_of_the_new_servers_api_fails_no_drill(run, cm, fault, waited):
    cm.faults["cms2"] = fault
    done = run("drill")
    assert (done["error"], len(lines_with(str(fault), done)), cm.now) == (None, 1, waited)


def test_an_api_that_comes_late_is_awaited(run, cm, pair):
    cm.faults["cms2"] = DOWN
    just_before(pair, FUNCTION, lambda: cm.now > 20 and cm.faults.clear())
    assert counts(run("failover")) == [("cms2", 3, [])]


def test_the_api_of_a_server_without_a_page_does_not_hold_up_its_restart(run, cm, pair, master):
    pair.answers["cmha_host.health"] = lambda host, known: {
        **pair.health(host, known),
        **({} if master.actions else {"answers": False}),
    }
    cm.reaches.update(worker2=[], worker3=[])
    cm.more["worker3"] = {"maintenanceMode": True}
    done = run("restart")
    asked = [each[0] for each in master.asked]
    assert asked.index("cmha_restart.restart") < asked.index(FUNCTION)
    assert counts(done) == [("cms1", 2, ["worker2"])]
    assert lines_with("may have stopped reporting earlier", done)


@pytest.mark.parametrize(
    "answer",
    [HostError("m1 is down"), {**api_inventory.unknown("no ca_file"), "is_unreached": True}],
)
def test_another_host_asks_for_one_that_cannot(run, cm, pair, answer):
    answers = [answer]  # a second question to m1 would raise
    pair.answers[FUNCTION] = lambda host, *words: (
        answers.pop() if host == "m1" else cm.answer(host, *words)
    )
    assert counts(run("failover")) == [("cms2", 3, [])]


def test_a_site_of_one_pair_asks_from_the_host_that_is_not_fenced(run, cm):
    assert counts(run("fence", {**PAIR, "api_hosts": ["h1", "h2"]})) == [("cms2", 3, [])]
    assert {host for host, _ in cm.askers[1:]} == {"h2"}


@pytest.mark.parametrize("name", STOPPING)
def test_without_api_only_a_drill_says_that_it_has_not_checked(run, cm, name):
    done = run(name, PAIR)
    assert (done["error"], cm.askers) == (None, [])
    assert len(lines_with("hasn't checked the Hadoop hosts", done)) == name.startswith("drill")


# --- the orchestration ---------------------------------------------------------------------------


@pytest.fixture(params=[True, False])
def stops(request, cm, pair, master):
    """Whether pillar's changes restart the server, or only another resource."""
    effects = [RESTART if request.param else {**RESTART, "what": "other"}]
    changes = {"a": {"old": None, "new": "1"}}
    planned = {"changes": changes, "summary": ["x"], "warnings": [], "effects": effects}
    pair.answers.update({"cmha_host.plan": planned, "state.apply": {}})
    cm.commands = ["RollingRestart"]
    return request.param


def test_the_plan_names_running_commands_if_the_server_would_stop(stops, screen, monkeypatch):
    monkeypatch.setattr(plan.cmha_reconfigure, "reconfigure", lambda *_, test: None)
    (planned,) = plan.plans({}, [("east", {**WITH_API, "members": ["h1", "h2"]})])
    shown = screen({"report": "plan", "sites": {"east": {"cms": planned}}})
    assert str(shown).count("RollingRestart") == stops


@pytest.mark.parametrize("test", [True, False])
def test_an_orchestration_that_stops_the_server_warns_and_counts(stops, cm, monkeypatch, test):
    def apply(_, name, **__):
        return {"name": name, "result": True, "changes": {}, "comment": "done"}

    monkeypatch.setattr(orchestrate, "_FUNCTIONS", dict.fromkeys(orchestrate._FUNCTIONS, apply))
    cm.reaches["worker2"] = []
    *first, last = (
        orchestrate.do({"test": test}, step)
        for step in steps.of_site({"site": "east", "pairs": [WITH_API]})
    )
    lines = [line for each in first for line in each.get("warnings", ())]
    codes = [found["code"] for each in first for found in each.get("findings", ())]
    assert (str(lines).count("RollingRestart"), last["result"]) == (stops, True)
    assert codes == ["commands-running"] * stops
    assert ("missing: worker2" in str(last.get("warnings"))) == (stops and not test)
