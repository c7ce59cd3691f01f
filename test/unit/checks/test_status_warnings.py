"""Each code of status reaches the screen, the page, the JSON, the metrics, and each plan that it concerns."""

import ast
import json
import re
import time
from dataclasses import replace

import pytest
import status_reports
from facts import NEEDS
from masters import PAIR
from wording import has_facts

from _cmha.actions import clean, failover, fence, leave, patch, pause, restart
from _cmha.actions import pair as pair_actions
from _cmha.checks import status_warnings
from _cmha.cloudera import fitness
from _cmha.cloudera.inspected_host import Fault
from _cmha.reports import metrics, page
from _cmha.util.findings import WARNING, Finding

COMMANDS = {
    "failover": (failover.failover, {}),
    "leave": (leave.leave, {"host": "h1"}),
    "fence": (fence.fence, {"host": "h1"}),
    "clean": (clean.clean, {"keep": "cms2"}),
    "pause": (pause.pause, {"by": "root", "reason": None, "stop": True}),
    "restart": (restart.restart, {}),
}
MOVES = {"failover", "leave", "fence", "clean", "pause", "patch"}
STOPS = {*MOVES, "restart"}
NOW = time.time()

MONITOR = "/var/lib/cloudera-host-monitor"
TIE = {"name": "cms1", "host": "h1", "is_its_own": False, "instead": "cm.example.com"}
LIFE = {
    **dict.fromkeys(("began", "deadline", "died", "start_seconds")),
    "time": NOW,
    "has_served": True,
    "deaths": 0,
    "has_hung": False,
    "has_given_way": False,
}
SERVER = {
    "database": {"host": "TNSNAME", "name": "scm", "type": "oracle"},
    **dict.fromkeys(("user", "password", "driver")),
    "variables": {},
    "reads_more": False,
}
FAILED = {
    **dict.fromkeys(("first", "last"), NOW - 60),
    "reason": "timed out",
    **dict.fromkeys(("served_before", "served_again")),
    "verdict": "counts",
}


def needs(**changes):
    return {"needs": {**NEEDS, **changes}}


def laid_out(directories=NEEDS["directories"], **changes):
    nothing = {"roles": {}, "local_data": {}, "agent_tie": None, "parcels": None}
    return needs(layout={**nothing, **changes}, directories=directories)


def role(tie=None, stores=()):
    return {"HOSTMONITOR": {"stores": list(stores), "tie": tie}}


def with_options(*given):
    words = {"given": list(given), "start": {"proven": [], "collectors": []}}
    trial = {"refusals": {}, "tolerated": None, "new_javas": [], "words": words}
    trial.update(passed_on=[], left_out=[])
    return needs(server={**SERVER, "database": None, "java_trial": trial})


def api(**changes):
    return {"api": {"fault": None, "roles": [], "silent_seconds": 3, **changes}}


OPTION = {"name": "-Xx", "place": "word 1", "mark": "1", "has_form": True, "is_accepted": False}
JUST_STARTED = {
    "since": {"cms1": NOW},
    "roles": {"running": ["HOSTMONITOR"], "last_seen": {"HOSTMONITOR": NOW}, "time": NOW},
}
STOPPED_ROLE = {
    "type": "HOSTMONITOR",
    "state": "STOPPED",
    "health": "DISABLED",
    "failed_checks": [],
    "in_maintenance": False,
}
HEALS = {"runs": True, "line": None}
MOVED = {
    "name": "db",
    "used": ["192.0.2.2:5432"],
    "named": ["192.0.2.3:5432"],
    "has_one_address": False,
}
CHANGED = needs(database_change={"used": "a", "named": "b"})
NO_ROLES = {"running": [], "last_seen": {}, "time": NOW}

# By code: the pair's role; what the active host and the standby say; the plans that print it.
# fmt: off
WARNINGS = {
    "no-fencing": ("server", {"twice": ["cms1", "cms2"]}, {"twice": ["cms1", "cms2"]}, set()),
    "resource-agent-blind": ("server", {"blind_spot": {"agent": "lsb:cm", "misses": "crash loop"}},
                             {}, set()),
    "own-name-is-loopback": ("server", {"protection": {"loopback": "127.0.1.1", "disabled_in": None}},
                             {}, set()),
    "kill-on-error-off": ("server", {"protection": {"loopback": None, "disabled_in": "/etc/x"}}, {}, set()),
    "pause-mark-left": ("server", *[{"pause": dict.fromkeys(("by", "since", "reason"))}] * 2, set()),
    "service-slow": ("server", {"slow_page": 7.5}, {}, set()),
    "check-failed": ("server", {"unasked_page": "no file is free"}, {}, set()),
    "service-died": ("server", {"life": {**LIFE, "deaths": 1, "died": NOW}}, {}, set()),
    "self-heal-blind": ("server", {"self_heal": HEALS, **needs(server=SERVER, reach=None)}, {}, set()),
    "start-guard-switched-off": ("server", {}, {"start_guard": {"is_off": True, "trouble": None}}, set()),
    "start-guard-broken": ("server", {}, {"start_guard": {"is_off": False, "trouble": "no unit"}}, set()),
    "fence-stop-timeout-missing": ("server", *[{"hasty_devices": ["fence-cms1"]}] * 2, {"fence"}),
    "start-timeout-short": ("server", {"life": {**LIFE, "start_seconds": 6}}, {}, STOPS),
    "database-name-moved": ("server", needs(moved_name=MOVED), {}, STOPS),
    "java-option-unproven": ("server", with_options(), with_options(OPTION), MOVES),
    "agent-tied-to-host": ("server", laid_out(agent_tie=TIE), {}, MOVES),
    "role-on-server-host": ("server", laid_out(roles=role()), {}, MOVES),
    "role-tied-to-host": ("agent", laid_out(roles=role(TIE)), {}, STOPS),
    "store-not-watched": ("agent", laid_out(roles=role(stores=[{"path": "/d", "real": "/d", "mount": "/"}])),
                          {}, MOVES),
    "api-failed": ("agent", api(fault="refuses the login"), {}, set()),
    "host-not-heard": ("agent", {**JUST_STARTED, **api(silent_seconds=99)}, {}, set()),
    "role-unhealthy": ("agent", {**JUST_STARTED, **api(roles=[STOPPED_ROLE])}, {}, set()),
    "roles-missing": ("agent", {"since": {"cms1": NOW}, "roles": NO_ROLES}, {}, set()),
}
# These make a pair poor, so patch refuses
PROBLEMS = {
    "start-failed": ("server", {}, {"failed_start": FAILED}, MOVES - {"patch"}),
    "crash-loop": ("server", {}, {"life": {**LIFE, "deaths": 2, "died": NOW}}, MOVES - {"patch"}),
    "role-crash-loop": ("agent", {}, {"role_deaths": {"HOSTMONITOR": 2}}, MOVES - {"patch"}),
    "database-changed": ("server", CHANGED, {}, {"pause"}),
}
# fmt: on


@pytest.fixture
def site(pair, master, tmp_path, load_file, monkeypatch):
    """A pair of a role, whose hosts say this besides."""
    # Some texts have an age, which must be the same in status and in each plan
    monkeypatch.setattr("time.time", lambda: NOW)
    pair.answers["cmha_restart.effects"] = [{"action": "Restart", "what": "cm", "where": "cms1"}]
    pair.answers["cmha_patch.outcome"] = {"patch": None, "boot_id": "1", "reboot_due": None}
    pair.answers["cmha_patch.survey"] = lambda *_: {**patch._NO_SURVEY, "waiting": {"libc": "2"}}
    outputter = load_file("_output/cmha.py", opts={"color": False, "color_theme": None})
    opts = {"cachedir": str(tmp_path)}

    class Site:
        def __init__(self, role, active, standby):
            self.opts, self.outline = opts, {**PAIR, "role": role, "pinned": []}
            more = {"h1": active, "h2": standby}
            pair.answers["cmha_host.health"] = lambda host, known: {
                **pair.health(host, known),
                **more[host],
            }
            (self.report,) = pair_actions.health({}, [("east", self.outline)])

        def show(self):
            """The screen, the page, the pair's JSON and the metrics."""
            status = status_reports.report({"east": {"cms": self.report}})
            return (
                outputter.output(status),
                page.render(status, [], [], NOW),
                json.loads(json.dumps(status))["sites"]["east"]["cms"],
                metrics.render(status, None, NOW),
            )

        def plan(self, name):
            if name == "patch":
                done = patch.patch(opts, "east", self.outline, patch.Options())
                done = {"sites": {"east": {"cms": done}}}
            else:
                action, options = COMMANDS[name]
                done = action(opts, "east", self.outline, confirm=False, **options)
            return outputter.output({"report": name, **done})

    return Site


def assert_shown(site, finding, is_warning):
    screen, html, data, series = site.show()
    assert finding.text in screen
    assert max(re.split("""['"<>&]""", finding.text), key=len) in html
    listed = data["warnings"]["findings"] if is_warning else data["findings"]
    assert finding.code in [each["code"] for each in listed]
    metric = "cmha_pair_warnings" if is_warning else "cmha_pair_findings"
    assert f'{metric}{{site="east",pair="cms",code="{finding.code}"' in series


def list_plans_with(site, finding):
    plans = {name: site.plan(name).splitlines() for name in sorted(STOPS)}
    counts = {
        name: sum(line.count(finding.text) for line in lines if "warning: " in line)
        for name, lines in plans.items()
    }
    assert max(counts.values()) <= 1, plans
    return {name for name, count in counts.items() if count}


@pytest.mark.parametrize("code", [*WARNINGS, *PROBLEMS])
def test_a_code_reaches_each_reader_and_the_plans_that_it_concerns(site, code):
    *said, plans = {**WARNINGS, **PROBLEMS}[code]
    seen = site(*said)
    found = seen.report["warnings"]["findings"] if code in WARNINGS else seen.report["findings"]
    (finding,) = (each for each in found if each.code == code)
    assert seen.report["health"] == ("good" if code in WARNINGS else "poor")
    assert_shown(seen, finding, is_warning=code in WARNINGS)
    assert list_plans_with(seen, finding) == plans


@pytest.mark.parametrize("code", sorted({item.code for item in fitness.ITEMS}))
def test_each_doubt_about_the_standby_is_a_warning(site, monkeypatch, code):
    item = next(each for each in fitness.ITEMS if each.code == code)

    def find(host):
        return [Fault("it", f"{code} is a guess", "check it", True)] if host.name == "h2" else []

    guess = replace(item, outcome="may fail", each=find, equal=None)
    monkeypatch.setattr(fitness, "ITEMS", (guess,))
    seen = site(item.roles[0], {}, {})
    (finding,) = seen.report["warnings"]["findings"]
    assert_shown(seen, finding, is_warning=True)
    assert list_plans_with(seen, finding) == MOVES


def test_a_failed_drill_is_a_warning(site):
    seen = site("server", {}, {})
    finding = status_warnings.warn_of_drill("2026-11-24T12:00:00Z", "salt-run again")
    status_warnings.add(seen.report, finding)
    assert_shown(seen, finding, is_warning=True)


def test_each_documented_code_reaches_each_reader_as_a_problem(site, formula):
    codes = re.findall(r"^\| `([a-z0-9-]+)` \|", (formula / "docs/codes.md").read_text(), re.M)
    assert len(codes) > 150
    seen = site("server", {}, {})
    for code in codes:
        finding = Finding(code, WARNING, f"the text of {code}")
        seen.report.update(health="poor", findings=[finding], problems=[finding.line])
        assert_shown(seen, finding, is_warning=False)


def test_each_warning_in_the_source_has_its_case(formula):
    """Of the functions that say by their name that they warn, or what their finding concerns."""
    functions = [
        node
        for path in formula.glob("_utils/_cmha/checks/*.py")
        for node in ast.walk(ast.parse(path.read_text()))
        if isinstance(node, ast.FunctionDef)
    ]
    sources = [ast.unparse(each) for each in functions]
    warning = [each for each in sources if re.search(r"^def _?warn|\.concerning\(|warnings=", each)]
    codes = {code for each in warning for code in re.findall(r"Finding\('([\w-]+)'", each)}
    assert len(codes) > 15
    of_commands = {"commands-running", "mount-hangs"}  # status doesn't have them as warnings
    assert codes <= {*WARNINGS, *PROBLEMS, "drill-failed", *of_commands}


def test_a_healthy_pair_has_no_warning_and_only_its_forecast(site):
    seen = site("server", {}, {})
    assert "warnings" not in seen.report
    assert seen.report["outlook"] == ["if cms1 dies, cm starts on cms2"]
    assert "cmha_pair_warnings" not in seen.show()[3]
    assert [name for name in STOPS if "warning" in seen.plan(name)] == []


def test_a_host_that_leaves_without_a_stop_gets_no_warning(site):
    seen = site(*WARNINGS["role-on-server-host"][:3])
    assert "warning" not in str(leave.leave({}, "east", seen.outline, "h2"))


@pytest.mark.parametrize("action", [failover.failover, fence.drill])
def test_a_drill_is_refused_while_the_server_uses_another_database(site, actions, action):
    seen = site(*PROBLEMS["database-changed"][:3])
    options = {"drill": True} if action is failover.failover else {}
    done = action({}, "east", seen.outline, **options)
    assert ([each.code for each in done["findings"]], actions) == (["database-changed"], [])


LOSSES = {
    "database-changed": CHANGED,
    "database-name-moved": needs(moved_name={**MOVED, "has_one_address": True}),
}


@pytest.mark.parametrize("code", LOSSES)
@pytest.mark.parametrize("name", sorted(STOPS - {"pause"}))
def test_no_command_starts_a_working_server_on_another_database(site, actions, name, code):
    seen = site("server", LOSSES[code], {})
    if name == "patch":
        done = patch.patch(seen.opts, "east", seen.outline, patch.Options(confirm=True))
    else:
        action, options = COMMANDS[name]
        done = action(seen.opts, "east", seen.outline, confirm=True, **options)
    looks = ("cmha_patch.outcome", "cmha_patch.survey")
    changes = [each for each in actions if not each.startswith(looks)]
    assert ([each.code for each in done.get("findings", ())], changes) == ([code], [])
    ways = "cmha.pause … stop=True … cmha.resume … cmha.restart … force=True"
    assert has_facts(done["error"], ways)
    assert ("add force=True" in done["error"]) == (name in ("failover", "leave", "restart"))


@pytest.mark.parametrize("code", LOSSES)
@pytest.mark.parametrize("name", ["failover", "leave", "restart"])
def test_force_gets_past_another_database_and_says_so_once(site, name, code):
    seen, (action, options) = site("server", LOSSES[code], {}), COMMANDS[name]
    done = action(seen.opts, "east", seen.outline, confirm=False, force=True, **options)
    (line,) = (each for each in done.get("overridden", done["steps"]) if "database" in each)
    assert (done["error"], line.startswith("overridden by force=True")) == (None, True)


@pytest.mark.parametrize("code", LOSSES)
def test_a_pause_still_stops_the_server_and_the_standby_still_leaves(site, code):
    seen = site("server", LOSSES[code], {})
    assert leave.leave({}, "east", seen.outline, "h2")["error"] is None
    assert fence.fence({}, "east", seen.outline, "h2", confirm=False)["error"] is None
    assert has_facts(seen.plan("pause"), "warning: … loses every change")
    assert "refused" not in seen.plan("pause")


@pytest.mark.parametrize(
    "said",
    [
        needs(moved_name={**MOVED, "has_one_address": False}),
        {**LOSSES["database-name-moved"], "answers": False},
    ],
    ids=["a pool of addresses", "a server that has lost its database"],
)
def test_a_moved_name_that_a_healthy_database_may_have_refuses_no_restart(site, said):
    done = restart.restart({}, "east", site("server", said, {}).outline, confirm=False)
    assert done["error"] is None
    assert [each.code for each in done["warnings"]["findings"]] == ["database-name-moved"]


REFUSED_START = {"item": "database", "subject": "db", "text": "it differs", "is_refused": True}


def test_the_refusal_of_an_unfit_standby_also_names_the_loss_that_force_would_cause(site):
    seen = site("server", CHANGED, needs(differences=[REFUSED_START]))
    done = failover.failover({}, "east", seen.outline)
    assert [each.code for each in done["findings"]] == ["start-refused", "database-changed"]


def test_a_forced_leave_gets_past_the_start_guard_too(site, actions):
    seen = site("server", CHANGED, needs(differences=[REFUSED_START]))
    done = leave.leave({}, "east", seen.outline, "h1", confirm=True, force=True)
    assert (done["error"], actions[0]) == (None, "cmha_restart.force_next_start h2")


def test_a_changed_file_is_not_also_told_as_a_moved_name(site):
    said = needs(database_change={"used": "a", "named": "b"}, moved_name=MOVED)
    assert "warnings" not in site("server", said, {}).report


@pytest.mark.parametrize(("due", "codes"), [(["fence-cms1"], []), ([], ["fence-device-failed"])])
def test_a_fence_device_that_is_about_to_start_is_no_fault(site, pair, due, codes):
    cluster = pair.health("h1", {key: PAIR[key] for key in ("resource", "service", "port")})[
        "cluster"
    ]
    device = {
        **cluster["resources"]["cm"],
        "agent": "stonith:fence_apc",
        "started": [],
        "nodes": [],
    }
    resources = {**cluster["resources"], "fence-cms1": device}
    said = {"cluster": {**cluster, "fencing": True, "resources": resources}, "due_devices": due}
    assert [each.code for each in site("server", said, said).report["findings"]] == codes


# --- a role that names one host of the server's pair ---------------------------------------------

MGMT = {
    **PAIR,
    "pair": "mgmt",
    "role": "agent",
    "resource": "agent",
    "nodes": [{"id": f"m{n}", "name": f"cms{n}", "address": f"192.0.2.2{n}"} for n in (1, 2)],
}


@pytest.fixture
def tied(site, pair):
    """The server's pair, beside a Management Service whose role names cms1."""
    seen = site("server", {}, {})
    seen.outline["agents"] = [MGMT]

    def health(host, known):
        if host.startswith("h"):
            return pair.health(host, known)
        said = pair.health(host.replace("m", "h"), {**known, "resource": "cm"})
        return {**said, **(laid_out(roles=role(TIE)) if host == "m1" else {})}

    pair.answers["cmha_host.health"] = health
    return seen


def test_each_move_of_the_server_warns_of_a_role_that_names_its_host(tied):
    finding = Finding(
        "role-tied-to-host", WARNING, "scm.server.url of HOSTMONITOR on m1 points to cms1"
    )
    assert list_plans_with(tied, finding) == MOVES


@pytest.mark.parametrize(("node", "has_left"), [("cms1", False), ("cms2", True)])
def test_once_the_server_has_left_that_host_both_pairs_say_so(tied, pair, node, has_left):
    pair.where = [node]
    pair.services = {"h1": "stopped", "h2": "stopped", f"h{node[-1]}": "running"}
    (report,) = pair_actions.health({}, [("east", {**MGMT, "servers": [PAIR]})])
    (warning,) = report["warnings"]["findings"]
    assert ("the server runs on h2" in warning.text) == has_left
    assert ("move the server back to h1" in warning.advice) == has_left
    assert warning.line in tied.plan("failover")


def test_silent_hosts_of_the_management_service_keep_no_server_from_moving(tied, pair):
    pair.silent = {"h3": "silent", "h4": "silent"}
    tied.outline["agents"] = [
        {**PAIR, "nodes": [{"id": each, "name": each} for each in pair.silent]}
    ]
    assert failover.failover({}, "east", tied.outline)["error"] is None
