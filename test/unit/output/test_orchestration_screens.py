"""
The screens of the orchestration and of its plan, from played hosts.

``CMHA_GOLDEN=write`` rewrites the files in ``test/data/screens``.
"""

import copy
import os
import re
import sys

import pillars
import played_orchestration as played
import pytest
import salt.utils.yaml
from facts import faults
from golden import SCREENS
from screens import list_codes_of_warnings
from wording import has_facts

from _cmha.actions import orchestration_notes
from _cmha.cib import declaration
from _cmha.fencing import manual
from _cmha.master import lock, progress, terminal
from _cmha.pillar import site as cmha_site
from _cmha.pillar import site_list
from _cmha.screens import host_changes
from _cmha.screens import orchestration as orchestration_screen
from _cmha.util import code_digest, salt_internals

# The played hosts have no fencing
GUIDES = {"pacemaker": {"properties": {"stonith-enabled": False}}}
SITE = {**pillars.SITE, **GUIDES}
SERVER = "cloudera-scm-server"
TOKEN = {"totem.token": {"old": None, "new": "5000"}}
STICKINESS = {"rsc_defaults:resource-stickiness": {"old": "100", "new": "200"}}
PARAMETER = {
    f"primitives:{SERVER}": {
        "old": {"agent": "ocf:cm:server", "params": {}},
        "new": {"agent": "ocf:cm:server", "params": {"starting": "500"}},
    }
}
PREFERENCE = {"locations:home": {"old": None, "new": {"rsc": SERVER, "node": "cms2"}}}
NO_PACKAGE = [
    played.state(
        "cmha.packages",
        "cmha_daemons_|-cmha packages_|-cmha packages_|-installed",
        {"corosync": {"old": "", "new": "3.1.7-1"}},
        False,
        "Problem encountered installing package(s). Additional info follows:\n\nerrors:\n"
        "    - E: Unable to locate package crmsh",
    ),
    played.state(
        "cmha.heal",
        "file_|-cmha healer_|-/usr/lib/cmha/heal_|-managed",
        {},
        False,
        "One or more requisite failed: cmha.packages.cmha packages",
    ),
]


def site_like(name, prefix):
    return {**pillars.site_like(name, prefix), **GUIDES}


def effect(action, where):
    return [{"action": action, "what": SERVER, "where": where, "why": ""}]


def assert_golden(name, lines):
    path, text = SCREENS / f"{name}.txt", "".join(f"{line}\n" for line in lines)
    if os.environ.get("CMHA_GOLDEN") == "write":
        path.write_text(text)
    assert text == path.read_text(), "if that is meant, run this test with CMHA_GOLDEN=write"


class Terminal:
    """A person at ``salt-run``. ``pairs`` has what is true, by site and pair."""

    def __init__(self, fixtures, sites):
        self._master_of, self._load_file, self._monkeypatch, self._capsys, formula = fixtures
        defaults = salt.utils.yaml.safe_load((formula / "cmha/defaults.yaml").read_text())
        self.pairs, self._hosts, self._pillars = {}, {}, {}
        for site in sites:
            model = cmha_site.site(site, defaults, declaration.check_whole)
            for outline in site_list.outline(model)["pairs"]:
                pair = self.pairs[f"{site['site']} {outline['pair']}"] = played.Pair(outline)
                for number in (0, 1):
                    host = played.Host(pair, number, cmha_site.digest(site), code_digest.digest([]))
                    self._hosts[host.name], self._pillars[host.name] = host, copy.deepcopy(site)
        self.cms, self.mgmt = self.pairs["east cms"], self.pairs["east mgmt"]
        self.silent, self.events = set(), []
        self._monkeypatch.setattr(progress, "_fire", lambda _, events: self.events.extend(events))

    def build(self):
        for pair in self.pairs.values():
            pair.build()
        return self

    def plan(self, **arguments):
        runner = self._load_runner({"fun": "cmha.plan"})
        self.returned = runner.plan(**arguments)
        return self._print(runner.__opts__)

    def orchestrate(self, test=False, mods="cmha.orchestrate", **options):
        """The screen; ``None`` where Salt prints the return. The progress is kept, without its times."""
        runner = self._load_runner({"fun": "state.orch", "arg": [mods], **options})
        printing = dict(runner.__opts__)
        typed = salt_internals.TypedOrchestration(printing, mods, played.JID)
        self._monkeypatch.setattr(salt_internals, "find_typed_orchestration", lambda: typed)
        high = runner.orchestration(alone=not test, synced=True)["high"]
        states = self._load_file("_states/cmha.py", opts={**runner.__opts__, "test": test})
        self.returned = played.run_states(high, states)
        for site in self._pillars.values():  # as the end of salt-run does
            lock.give_back(runner.__opts__, site["site"])
        self.asked = runner.hosts.asked
        self.progress = re.findall(r" s  (.*)", self._capsys.readouterr().err)
        return self._print(printing) if printing.get("output") == "cmha" else None

    def _load_runner(self, options):
        configured = {"__cli": "salt-run", "extension_modules": self.modules, **options}
        answering = self._pillars.keys() - self.silent
        runner = self._master_of(self._pillars, answering, configured=configured)
        runner.hosts.functions = played.list_functions(self._hosts)
        return runner

    def _print(self, opts):
        outputter = self._load_file("_output/cmha.py", opts={**opts, "color": False})
        return outputter.output(copy.deepcopy(self.returned)).splitlines()


@pytest.fixture
def at(master_of, load_file, monkeypatch, capsys, formula, tmp_path):  # noqa: PLR0917
    monkeypatch.setattr(terminal, "prepare_exit", lambda opts: None)
    monkeypatch.setattr(salt_internals, "keep_failed_states_off_console", lambda: None)
    monkeypatch.setattr(orchestration_notes, "_runs", [])
    monkeypatch.setattr(progress, "_PATIENCE", 3600)  # no step takes long, however busy the machine
    monkeypatch.setattr(sys, "argv", ["salt-run"])
    outputter = tmp_path / "extmods/output/cmha.py"
    outputter.parent.mkdir(parents=True)
    outputter.touch()

    def make(*sites):
        made = Terminal((master_of, load_file, monkeypatch, capsys, formula), sites or [SITE])
        made.modules, made.outputter = str(tmp_path / "extmods"), outputter
        return made

    return make


def row(screen, place):
    (line,) = (each for each in screen[-25:] if re.match(f"{place}  ", each))
    return " ".join(line.split())


def assert_no_insides(screen):
    assert not re.search(
        r"cmha [a-z]|cmha_\w+|healer|None|[{}]|cmha-maintenance", "\n".join(screen)
    )


# --- the orchestration ---------------------------------------------------------------------------


def test_the_first_orchestration(at):
    site = at()
    site.cms.active = "cms1"
    screen = site.orchestrate()
    assert row(screen, "east cms").endswith("on cms1, taken over without a restart standby cms2")
    assert row(screen, "east mgmt").endswith("on mgmt1, started standby mgmt2")
    assert any(line.startswith("warning: ") and "fencing.md" in line for line in screen[-25:])
    assert screen[-1].endswith("salt-run cmha.failover cms drill=True")
    assert (len(screen) <= 150, len(site.progress) <= 40) == (True, True)
    assert_no_insides([*site.progress, *screen])
    assert_golden("orchestration-first", [*site.progress, *screen])


def test_a_second_one_changes_nothing_and_asks_no_more(at):
    site = at().build()
    screen = site.orchestrate()
    assert (
        row(screen, "east cms")
        == f"east cms unchanged {SERVER} on cms1, not restarted standby cms2"
    )
    assert set(site.asked) == {"cmha_look.everything"}
    assert_golden("orchestration-idle", [*site.progress, *screen])


@pytest.fixture
def manual_site(at, monkeypatch):
    """Its pillar says nothing of fencing, and its clusters have manual fencing."""
    unfenced = played.Host._cmha_host_health

    def health(*given):
        said = unfenced(*given)
        if said["cluster"]:
            said["cluster"].update(fencing=True, is_manual=True)
        return said

    monkeypatch.setattr(played.Host, "_cmha_host_health", health)
    return at(pillars.SITE)


def test_a_pair_with_manual_fencing_is_built_and_then_left_alone(manual_site):
    first = manual_site.orchestrate()
    assert first[-1].endswith("salt-run cmha.failover cms drill=True")
    second = manual_site.orchestrate()
    assert (manual_site.returned["retcode"], set(manual_site.asked)) == (
        0,
        {"cmha_look.everything"},
    )
    assert row(second, "east cms").startswith("east cms unchanged")
    warned = [line for line in second if has_facts(line, "standby waits … qnetd: MINION")]
    assert [line.split(":")[1] for line in warned] == [
        " site east, pair cms",
        " site east, pair mgmt",
    ]
    assert_golden("orchestration-idle-manual", second)


def test_a_reload_tells_only_what_happens(at):
    site = at().build()
    site.cms.corosync = TOKEN
    screen = site.orchestrate()
    assert not [
        line for line in site.progress if re.search(": (start|configure)|prepare mgmt", line)
    ]
    assert row(screen, "east cms").startswith(f"east cms changed {SERVER} on cms1, not restarted")
    assert row(screen, "east mgmt").startswith("east mgmt unchanged")
    assert "\n".join(screen).count("token") == 1
    assert_golden("orchestration-reload", [*site.progress, *screen])


@pytest.mark.parametrize("way", ["one by one", "together"])
def test_a_restart_of_the_cluster_is_none_of_the_service(at, way):
    site = at().build()
    site.cms.corosync, site.cms.way = {"totem.transport": {"old": "udpu", "new": "knet"}}, way
    screen = site.orchestrate()
    assert "on cms1, not restarted" in row(screen, "east cms")
    assert ("east cms: start the cluster cmf on cms1 and cms2" in site.progress) == (
        way == "together"
    )
    assert_no_insides(screen)
    assert_golden(f"orchestration-restart-{way.replace(' ', '-')}", [*site.progress, *screen])


@pytest.mark.parametrize(
    ("changes", "effects", "said"),
    [
        (STICKINESS, [], "on cms1, not restarted standby cms2"),
        (PARAMETER, effect("Restart", "cms1"), "on cms1, restarted standby cms2"),
        (PREFERENCE, effect("Move", "cms1 -> cms2"), "on cms2, moved from cms1 standby cms1"),
    ],
)
def test_whether_the_service_was_restarted_is_what_pacemaker_has_done(at, changes, effects, said):
    site = at().build()
    site.cms.cib, site.cms.effects = changes, effects
    assert row(site.orchestrate(), "east cms").endswith(said)
    assert site.progress[0] == "east cms: configure the cluster cmf"


@pytest.mark.parametrize("can_restart", [False, True])
def test_only_a_failure_before_any_restart_is_said_to_have_restarted_nothing(
    at, monkeypatch, can_restart
):
    site = at().build()
    site.cms.corosync, site.cms.way = TOKEN, "together"
    if can_restart:
        monkeypatch.setattr(played.Host, "_cmha_corosync_stop", lambda *_: "ERROR: it hangs")
    else:
        site.cms.failing = {("cms1", "cmha.prepare"): NO_PACKAGE}
    told = row(site.orchestrate(), "east cms")
    assert ("reload or restart" if can_restart else "prepare") in told
    assert ("was not restarted" in told, "cmha.status" in told) == (not can_restart, can_restart)


def test_no_drill_is_advised_for_a_new_pair_that_is_not_good(at, monkeypatch):
    health, drift = (
        played.Host._cmha_host_health,
        {"drift": faults("drift", "corosync.conf differs from pillar")},
    )
    monkeypatch.setattr(played.Host, "_cmha_host_health", lambda *given: health(*given) | drift)
    site = at()
    screen = site.orchestrate()
    assert row(screen, "east cms").startswith("east cms built")
    assert screen[-1] == "next: salt-run cmha.status"
    assert "pillar-drift" in list_codes_of_warnings(screen, site.returned)


def test_a_host_that_cannot_tell_is_not_taken_for_no_restart(at, monkeypatch):
    site = at()
    site.cms.active = "cms1"
    monkeypatch.setattr(played.Host, "_crm_query", lambda *_: "ERROR: no cluster runs here")
    assert "not known whether restarted" in row(site.orchestrate(), "east cms")
    assert site.returned["retcode"] == 0


def test_a_state_that_has_failed_is_shown_whole_and_once(at):
    site = at()
    site.cms.failing = {(host, "cmha.prepare"): NO_PACKAGE for host in ("cms1", "cms2")}
    screen = site.orchestrate()
    assert "\n".join(screen).count("Unable to locate package crmsh") == 1
    assert "requisite" not in "\n".join(screen)
    assert row(screen, "east cms").startswith("east cms failed")
    assert row(screen, "east mgmt").startswith("east mgmt not begun")
    assert_golden("orchestration-failed", [*site.progress, *screen])


def test_a_failure_in_maintenance_mode_ends_with_the_way_back(at):
    site = at().build()
    site.cms.corosync, site.cms.way = TOKEN, "together"
    key = "crm_|-cmha cluster_|-cmf_|-configured"
    site.cms.failing = {
        ("cms1", "cmha.cluster"): [played.state("cmha.cluster", key, {}, False, "a\nb")]
    }
    screen = site.orchestrate()
    assert screen[-2].startswith("error: east cms: ")
    assert "stays in maintenance mode" in screen[-2]
    assert "was not restarted" not in row(screen, "east cms")


def test_three_sites_of_which_one_fails_and_one_is_refused(at):
    sites = at(SITE, site_like("north", "n-"), site_like("west", "w-"))
    sites.pairs["north cms"].failing = {("n-cms2", "cmha.prepare"): NO_PACKAGE}
    sites.silent = {"w-mgmt2"}
    screen = sites.orchestrate()
    results = [row(screen, place).split()[-2] for place in ("east cms", "east mgmt")]
    assert results == ["standby", "standby"]
    assert row(screen, "west").startswith("west refused")
    assert_golden("orchestration-three-sites", screen)


def test_several_sites_know_of_restarts_too(at):
    sites = at(SITE, site_like("west", "w-"))
    sites.pairs["west cms"].active = "w-cms2"
    screen = sites.orchestrate()
    assert "on w-cms2, taken over without a restart" in row(screen, "west cms")
    assert screen[-1].endswith("cmha.failover cms site=east drill=True")


def test_of_many_pairs_the_unchanged_are_counted(at):
    others = [site_like(f"s{number}", f"s{number}-") for number in range(7)]
    sites = at(SITE, *others).build()
    sites.cms.cib = STICKINESS
    screen = sites.orchestrate()
    assert "15 pairs unchanged" in screen[-25:]
    assert row(screen, "east cms").startswith("east cms changed")


def test_a_refusal_is_its_line_and_the_next_step(at):
    site = at()
    site.silent = {"cms2"}
    refused, error, then = site.orchestrate()[-3:]
    assert (refused.split()[:2], then.split()[0]) == (["east", "refused"], "next:")
    assert error.startswith("error: site east: ") and "cms2" in error


def test_a_refused_orchestration_has_the_totals_that_scripts_look_for(at):
    site = at()
    site.silent = {"cms2"}
    assert re.search(r"^Succeeded: \d+\nFailed: +1$", "\n".join(site.orchestrate()), re.MULTILINE)


def test_a_scheduled_run_in_a_pause_has_nothing_to_fix(at):
    site = at().build()
    site.cms.pause = site.mgmt.pause = {"by": "ann", "since": None, "reason": "upgrade"}
    screen = site.orchestrate()
    assert site.returned["retcode"] == 0
    assert f"paused; {SERVER} is stopped" in row(screen, "east cms")
    assert "nothing to fix" in screen[-1]


def test_a_restart_of_the_cluster_waits_for_the_end_of_a_pause(at, monkeypatch):
    site = at().build()
    site.cms.corosync, site.cms.way = TOKEN, "together"
    site.cms.pause = {"by": "ann", "since": None, "reason": "upgrade"}
    pending = played.Host._cmha_host_pending
    monkeypatch.setattr(
        played.Host, "_cmha_host_pending", lambda *its: {**pending(*its), "paused": site.cms.pause}
    )
    assert "when the pause has ended" in site.orchestrate()[-1]
    assert site.returned["retcode"] == 1


def test_the_verdict_writes_a_time_for_people(at):
    site = at()
    key, said = "crm_|-cmha cluster_|-cmf_|-configured", "it failed at 2027-01-02T19:13:05Z"
    site.cms.failing = {
        ("cms1", "cmha.cluster"): [played.state("cmha.cluster", key, {}, False, said)]
    }
    assert site.orchestrate()[-2].endswith("it failed at 2027-01-02 19:13:05 UTC")


def test_a_dry_run_claims_no_change_and_keeps_the_forecast(at):
    site = at().build()
    site.cms.cib, site.cms.effects = PARAMETER, effect("Restart", "cms1")
    screen = site.orchestrate(test=True)
    assert row(screen, "east cms").startswith("east cms would be changed")
    assert any(line.startswith("warning: ") and f"Restart {SERVER}" in line for line in screen)
    assert all(line.endswith("(dry run)") for line in site.progress)
    assert_golden("orchestration-dry-run", [*site.progress, *screen])


# --- programs ------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    "options",
    [
        {"output": "json"},
        {"output": "highstate"},
        {"output": "nested"},
        {"output_file": "/root/log"},
        {"async": True},
        {"__cli": "salt-master"},
        {"__cli": None},
        {"mods": "own"},
        {"mods": "cmha.orchestrate,own"},
    ],
)
def test_whoever_asks_for_something_else_gets_salts_output(at, options):
    site = at()
    site.cms.active = "cms1"
    assert site.orchestrate(**options) is None
    assert "crm.query" not in site.asked


@pytest.mark.parametrize("option", ["--state-output=terse", "--state_verbose=False"])
def test_an_option_of_salts_outputter_asks_for_that_outputter(at, monkeypatch, option):
    monkeypatch.setattr(sys, "argv", ["salt-run", option])
    assert at().orchestrate() is None


def test_a_master_without_the_outputter_keeps_salts(at):
    site = at()
    site.outputter.unlink()
    assert site.orchestrate() is None


def test_the_return_and_the_events_are_the_same_for_people_and_programs(at):
    def run(**options):
        site = at().build()
        site.cms.corosync = TOKEN
        site.orchestrate(**options)
        (states,) = site.returned["data"].values()
        steps = {key: each for key, each in states.items() if key.startswith("cmha_|-")}
        told = [(tag, data["step"], data["hosts"]) for data, tag in site.events]
        return [{**each, "__run_num__": None} for each in steps.values()], told

    steps, told = run()
    assert (steps, told) == run(output="json")
    begun = (
        "cmha/east/cms/orchestrate/begin",
        "start the cluster cmf on cms1 and cms2",
        ["cms1", "cms2"],
    )
    assert begun in told


def list_codes(site, severity):
    (states,) = site.returned["data"].values()
    found = [each for state in states.values() for each in state.get("findings", ())]
    return {(each["code"], each["pair"]) for each in found if each["severity"] == severity}


@pytest.mark.parametrize("sites", [[SITE], [SITE, site_like("west", "w")]])
def test_the_return_has_the_code_of_each_warning(at, sites):
    site = at(*sites)
    assert "no-fencing" in list_codes_of_warnings(site.orchestrate(), site.returned)
    assert {("no-fencing", "cms"), ("no-fencing", "mgmt")} <= list_codes(site, "warning")


def test_the_return_of_a_dry_run_has_the_code_of_an_interruption(at):
    site = at().build()
    site.cms.cib, site.cms.effects = PARAMETER, effect("Restart", "cms1")
    screen = site.orchestrate(test=True)
    assert "change-would-interrupt" in list_codes_of_warnings(screen, site.returned)


def test_the_return_has_the_code_of_a_failed_step(at):
    site = at()
    site.cms.failing = {("cms2", "cmha.prepare"): NO_PACKAGE}
    site.orchestrate()
    assert list_codes(site, "error") == {("state-failed", "cms")}


def test_the_return_has_the_code_of_a_refusal(at):
    site = at()
    site.silent = {"cms2"}
    site.orchestrate()
    assert {code for code, _ in list_codes(site, "error")} == {"host-silent"}


@pytest.mark.parametrize("verbose", [False, True])
def test_the_plan_has_the_code_of_each_warning(at, monkeypatch, verbose):
    planned = played.Host._cmha_host_plan
    doubt = {"warnings": ["a doubt of Pacemaker's"]}
    monkeypatch.setattr(played.Host, "_cmha_host_plan", lambda *given: planned(*given) | doubt)
    site = at()
    codes = list_codes_of_warnings(site.plan(verbose=verbose), site.returned)
    assert {"no-fencing", "cib-doubtful"} <= codes


def test_a_defect_of_the_screen_costs_no_result(at, monkeypatch, caplog):
    monkeypatch.setattr(orchestration_screen, "to_lines", lambda *_: 1 / 0)
    monkeypatch.setattr(salt_internals, "format_as_usual", lambda data, _: data["outputter"])
    assert at().orchestrate() == ["highstate"]
    assert "ZeroDivisionError" in caplog.text


# --- the plan ------------------------------------------------------------------------------------


def test_the_plan_of_two_bare_pairs(at):
    site = at()
    site.cms.active = "cms1"
    screen = site.plan()
    assert screen[0] == f"east cms: {SERVER} keeps running on cms1"
    assert screen[-1] == "Plan: 2 pairs to build, no service interrupted."
    assert len(screen) <= 40
    assert_no_insides(screen)
    assert_golden("plan-bare", screen)


def test_each_state_file_that_changes_a_host_has_its_words(formula):
    """Without any, a screen names the path or the command of each of its states."""
    included = set(re.findall(r"- (cmha\.\w+)", (formula / "cmha/host.sls").read_text()))
    state_by_state = {"cmha.packages", "cmha.autostart", "cmha.sbd"}
    only_checking = {"cmha.identity", "cmha.resource"}
    known = {*host_changes._PROGRAMS, *host_changes._OF_FILES, *state_by_state, *only_checking}
    assert len(included) > 10
    assert included - known == set()


def test_verbose_has_each_state_on_each_host(at):
    screen = at().plan(verbose=True)
    for host in ("cms1", "cms2"):
        states = [line.split(": ")[1] for line in screen if line.startswith(f"  {host}: ")]
        assert {"cmha packages", "cmha corosync.conf", "cmha start guard"} <= set(states)
    assert any(line.startswith(f"  would add primitives:{SERVER}: {{") for line in screen)


def test_the_plan_says_that_a_pair_gets_manual_fencing(at):
    site = at(pillars.SITE).build()
    site.cms.cib = {f"primitives:{manual.ID}": {"old": None, "new": manual.describe()[manual.ID]}}
    screen = site.plan()
    assert any(has_facts(line, "manual fencing … standby waits for a person") for line in screen)
    assert screen[-1].endswith("no service interrupted.")


@pytest.mark.parametrize(
    ("pending", "told"),
    [
        ({"sbd": {"SBD": {"old": "runs", "new": None}}}, ("stop", "sbd")),
        ({"sbd": {"SBD": {"old": None, "new": "runs"}}}, ("start", "sbd")),
        ({"device": {"old": None, "new": "192.0.2.30"}}, ("use", "the address 192.0.2.30")),
    ],
)
def test_what_a_third_host_changes_has_its_words(pending, told):
    assert [change[:2] for change in host_changes.of_states([], pending)] == [told]


def test_one_change_stands_once(at):
    site = at().build()
    site.cms.corosync, site.cms.cib = TOKEN, STICKINESS
    screen = site.plan()
    assert ["\n".join(screen).count(word) for word in ("token", "stickiness")] == [1, 1]
    assert_golden("plan-change", screen)


@pytest.mark.parametrize(
    ("changes", "effects", "said"),
    [
        (PARAMETER, effect("Restart", "cms1"), f"east cms: {SERVER} would restart on cms1"),
        (
            PREFERENCE,
            effect("Move", "cms1 -> cms2"),
            f"east cms: {SERVER} would move from cms1 to cms2",
        ),
    ],
)
def test_an_interruption_is_the_first_line_and_in_the_sum(at, changes, effects, said):
    site = at().build()
    site.cms.cib, site.cms.effects = changes, effects
    screen = site.plan()
    assert (screen[0], screen[-1].endswith(", 1 service interrupted.")) == (said, True)


def test_a_fencing_counts_as_an_interruption(at):
    site = at().build()
    site.cms.cib = STICKINESS
    site.cms.effects = [{**effect("Fence", "reboot")[0], "what": "cms1"}]
    assert "1 service interrupted" in site.plan()[-1]


def test_a_restart_of_another_resource_is_none_of_the_service(at):
    site = at().build()
    site.cms.cib = {"primitives:vip:params:ip": {"old": "192.0.2.8", "new": "192.0.2.9"}}
    site.cms.effects = [{**effect("Restart", "cms1")[0], "what": "vip"}]
    screen = site.plan()
    assert screen[:2] == [
        f"east cms: {SERVER} keeps running on cms1",
        "  vip would restart on cms1",
    ]
    assert screen[-1].endswith("unchanged, 1 other resource interrupted.")


def test_without_a_cluster_to_ask_a_constraint_is_a_doubt(at):
    site = at()
    site.cms.active, site.cms.cib = "cms1", PREFERENCE
    screen = site.plan()
    assert "unless a constraint" in screen[0]
    assert screen[-1] == "Plan: 2 pairs to build, 1 service may be interrupted."


def test_a_change_that_pacemaker_has_not_predicted_is_a_doubt(at):
    site = at().build()
    site.cms.cib, site.cms.is_predicted = PREFERENCE, False
    screen = site.plan()
    assert "crm_simulate" in screen[0]
    assert "keeps running" not in screen[0]
    assert screen[-1].endswith(", 1 service may be interrupted.")


def test_a_plan_with_a_silent_host_promises_nothing(at):
    site = at().build()
    site.silent = {"cms2"}
    screen = site.plan()
    assert screen[0].startswith("east cms: the plan is incomplete")
    assert any(line.startswith("error: ") and "cms2" in line for line in screen)
    assert "no service interrupted" not in screen[-1]


def test_a_state_that_would_fail_is_in_the_plan_and_its_sum(at):
    site = at()
    site.cms.failing = {("cms2", "cmha.prepare"): NO_PACKAGE}
    screen = site.plan()
    (line,) = (each for each in screen if "would fail" in each)
    assert "cms2" in line and "Unable to locate package crmsh" in line
    assert screen[-1].endswith("fix 1 error before you orchestrate.")
