"""Patch day of a pair, with the real leave, rejoin and failover."""

import itertools
import time
from types import SimpleNamespace

import pytest
from facts import NEEDS
from masters import PAIR
from pair_at_master import FAILURE, LEFTOVER, fails
from played_api import FUNCTION, PlayedApi, counts
from wording import has_facts

from _cmha.actions import api_verdict
from _cmha.actions import patch as module
from _cmha.checks import host_state
from _cmha.cloudera.api import Fault
from _cmha.master.client import HostError
from _cmha.reports import patch_runs, store
from _cmha.reports.records import Action
from _cmha.util import polling
from _cmha.util.findings import ERROR, Finding

AGAIN = ". To continue: salt-run cmha.patch site=east pair=cms confirm=True"
NOT_GOOD = "refused, the pair isn't good"
CLOUDERA = "cloudera-manager-server"
WORDS = {
    "cmha_corosync.leave": "leave", "cmha_patch.start": "patch", "cmha": "apply",
    "cmha_patch.reboot": "reboot", "cmha.start": "rejoin", "cmha_move.move": "move-to",
}  # fmt: skip
STANDBY, ACTIVE = (f"leave {h}, patch {h}, apply {h}, reboot {h}, rejoin {h}" for h in ("h2", "h1"))
ALL = f"{STANDBY}, move-to h2, {ACTIVE}"
SILENT = HostError("no answer", host_state.SILENT)


class Host:
    def __init__(self):
        self.updates, self.boots, self.patches = {"libc": "2", "pacemaker": "3"}, 0, {}
        self.due = self.due_afterwards = self.error = None
        self.left, self.hadoop, self.java = {}, [], {"named": None, "running": None, "renamed": {}}

    def survey(self, order):
        waiting = {name: new for name, new in self.updates.items() if name not in order["keep"]}
        return {
            "waiting": waiting,
            "left": self.left,
            "unknown": [],
            "java": self.java,
            "roles": self.hadoop,
        }

    def roles(self):
        return self.hadoop

    def start(self, order):
        changed = {"packages": list(self.updates), "has_changed": bool(self.updates)}
        self.patches[order["run"]] = {
            **order,
            **changed,
            "boot_id": str(self.boots),
            "error": self.error,
        }
        self.updates, self.due = self.updates if self.error else {}, self.due_afterwards

    def outcome(self, run, seconds=0):
        boot = str(self.boots)
        is_patched = any(
            each["boot_id"] == boot and each["has_changed"] for each in self.patches.values()
        )
        due = (is_patched and self.due is None) or self.due
        return {
            "patch": self.patches.get(run),
            "boot_id": boot,
            "reboot_due": due,
            "is_patched_since_boot": is_patched,
        }

    def reboot(self, boot_id):
        self.boots, self.due = int(boot_id) + 1, self.due and False
        return True

    def boot(self):
        return {"id": str(self.boots), "is_complete": True}


@pytest.fixture
def hosts(pair):
    hosts = {"h1": Host(), "h2": Host()}
    for name in ("survey", "roles", "start", "outcome", "reboot", "boot"):
        pair.answers[f"cmha_patch.{name}"] = lambda host, *words, name=name: getattr(
            hosts[host], name
        )(*words)
    pair.answers["cmha.start"] = lambda host, **_: pair.running.add(host)
    pair.answers["state.apply"] = {"cmd_|-mine_|-true_|-run": {"result": None}}
    return hosts


@pytest.fixture
def opts(tmp_path):
    return {"cachedir": str(tmp_path)}


@pytest.fixture
def patch(master, hosts, opts, clock, monkeypatch):
    """The outcome, with ``did``, what the hosts were made to do, and ``codes``."""
    monkeypatch.setattr(module, "time", SimpleNamespace(time=time.time, monotonic=clock.monotonic))
    monkeypatch.setattr("os.fsync", lambda _: None)  # thousands, in the test of Ctrl-C

    def run(confirm=True, **options):
        master.actions.clear()
        done = module.patch(
            opts, "east", {**PAIR, "pinned": []}, module.Options(confirm=confirm, **options)
        )
        actions = (each.rsplit(" ", 1) for each in master.actions)
        did = ", ".join(f"{WORDS[what]} {host}" for what, host in actions if what in WORDS)
        return SimpleNamespace(
            **done, did=did, codes=[each.code for each in done.get("findings", ())]
        )

    return run


def at_first(pair, function, *answers):
    """These answers come before the usual ones, which ``...`` stands for. Returns those that are left."""
    usual, left = pair.answers.get(function, lambda *_, **__: None), list(answers)

    def answer(*words, **options):
        said = left.pop(0) if left else ...
        return usual(*words, **options) if said is ... else said

    pair.answers[function] = answer
    return left


def test_the_standby_first_one_move_one_entry_and_then_nothing(patch, opts):
    done = patch()
    assert (done.did, done.error) == (ALL, None)
    again = patch(reboot="always", back=True)
    assert (again.did, again.next) == ("", "nothing to do")
    (entry,) = store.RecordFile(store.path_of(opts, "east", "cms")).records
    assert (entry.cause, entry.away_seconds) == (
        "cmha.patch: cms2 (2 packages), cms1 (2 packages)",
        1.5,
    )


def test_unconfirmed(patch, tmp_path, monkeypatch):
    starts = {"cms1": "about 1 min", "cms2": "about 3 min"}
    monkeypatch.setattr(module.next_start.start_times, "expected", lambda _, node: starts[node])
    done = patch(confirm=False, back=True)
    assert (done.did, done.hosts["h2"]["waiting"], list(tmp_path.iterdir())) == (
        "",
        ["libc", "pacemaker"],
        [],
    )
    assert done.steps[5:] == [
        "move cm from cms1 to cms2: an outage of about 3 min for the start, plus the time to stop",
        "stop Pacemaker and Corosync on h1",
        "upgrade the packages on h1",
        "apply the state cmha on h1",
        "reboot h1, if needed",
        "rejoin h1",
        "move cm from cms2 to cms1: an outage of about 1 min for the start, plus the time to stop",
    ]


@pytest.mark.parametrize("own", ["h1", "h2"])
def test_a_patch_leaves_the_reboot_of_the_masters_host_to_a_person(patch, hosts, monkeypatch, own):
    monkeypatch.setattr("_cmha.master.own_host.find", lambda *_: own)
    (note,) = patch(confirm=False).notes
    assert f"salt-master runs on {own}" in note and note.endswith(AGAIN.partition(": ")[2])
    for _ in range(2):
        done = patch()
        assert (done.codes, hosts[own].boots) == (["master-on-pair"], 0)
        assert done.error.endswith(AGAIN)
    hosts[own].reboot("0")
    done = patch()
    assert (done.error, done.notes, [each.boots for each in hosts.values()]) == (None, [], [1, 1])


def test_the_masters_host_is_patched_as_any_other_without_a_reboot(patch, monkeypatch):
    monkeypatch.setattr("_cmha.master.own_host.find", lambda *_: "h1")
    done = patch(reboot="never")
    assert (done.error, done.notes) == (None, [])


def test_the_plan_of_a_patch_has_the_doubts_about_the_standby(patch, pair):
    javas = {"h1": NEEDS["java"], "h2": {**NEEDS["java"], "majors": ["17"]}}
    pair.answers["cmha_host.health"] = lambda host, known: {
        **pair.health(host, known),
        "needs": {**NEEDS, "java": javas[host]},
    }
    (note,) = patch(confirm=False).notes
    assert note.startswith("warning: cm may not work on h2: ")


def looping(monkeypatch, is_now, host="h2"):
    loop = Finding("crash-loop", "warning", "cm has failed twice", host=host, subject="cm")
    monkeypatch.setattr("_cmha.checks.status_life.find", lambda *_: [loop] if is_now() else [])


def test_a_crash_loop_on_the_active_host_refuses_no_patch(patch, monkeypatch):
    looping(monkeypatch, lambda: True, "h1")
    done = patch()
    assert (done.did, "good" in done.next) == (ALL, False)


def test_no_patch_moves_a_working_service_to_a_host_with_a_crash_loop(patch, monkeypatch):
    looping(monkeypatch, lambda: True)
    done = patch()
    assert (done.codes, done.did) == (["crash-loop"], "")


def test_a_crash_loop_that_a_patch_brings_fails_the_patch(patch, pair, monkeypatch):
    looping(monkeypatch, lambda: pair.where == ["cms2"])
    assert patch().codes == ["crash-loop"]


def test_a_continued_patch_waits_for_a_move_of_minutes(patch, pair, opts, clock):
    patch_runs.save(patch_runs.path_of(opts, "east", "cms"), patch_runs.Run(saved=1))
    pair.leftovers = [{**LEFTOVER, "is_own": True, "is_in_use": True}]

    def health(host, known):
        if clock.monotonic() > 100:
            pair.leftovers = []
        return pair.health(host, known)

    pair.answers["cmha_host.health"] = health
    assert (patch().did, clock.monotonic() > 100) == (ALL, True)


def test_a_host_without_updates_is_left_alone_unless_a_reboot_is_due(patch, hosts):
    hosts["h1"].updates = {}
    assert patch(back=True).did == STANDBY
    hosts["h2"].due = True
    assert patch(reboot="never").did == ""
    assert patch().did == "leave h2, apply h2, reboot h2, rejoin h2"


@pytest.mark.parametrize(
    ("reboot", "due", "boots"),
    [
        ("auto", True, 1),
        ("auto", False, 0),
        ("auto", None, 1),
        ("always", False, 1),
        ("never", True, 0),
    ],
)
def test_who_reboots(patch, hosts, reboot, due, boots):
    hosts["h2"].due_afterwards = due
    assert (patch(reboot=reboot).error, hosts["h2"].boots) == (None, boots)


@pytest.mark.parametrize("fault", [{"running": {"h1"}}, {"failures": [FAILURE]}])
def test_a_pair_that_is_not_good(patch, pair, fault):
    vars(pair).update(fault)
    done = patch()
    assert (done.did, done.error.partition(": ")[0]) == ("", NOT_GOOD)


def test_the_command_that_continues_quotes_its_states(patch, hosts):
    hosts["h2"].error = "no space"
    assert patch(state="a, b").error.endswith(" pair=cms state='a, b' confirm=True")


def test_a_patch_that_fails_is_continued(patch, hosts):
    hosts["h2"].error = "no space"
    done = patch()
    assert done.did == "leave h2, patch h2, apply h2"
    assert (
        done.error
        == f"h2 stays out of its cluster, and cm stays on cms1: the patch failed: no space{AGAIN}"
    )
    assert patch(confirm=False).error is None
    hosts["h2"].error = None
    assert patch().did == ALL


def test_a_host_that_was_rejoined_by_hand_and_is_out_again_is_not_ours(patch, hosts, opts):
    hosts["h2"].error = "no space"
    patch()
    store.add(
        store.path_of(opts, "east", "cms"), Action("x", "rejoin", "ann", time.time(), "", ok=True)
    )
    done = patch()
    assert (done.did, done.error.partition(": ")[0]) == ("", NOT_GOOD)


@pytest.mark.parametrize("answer", [SILENT, {"id": "0", "is_complete": True}])
def test_only_another_boot_id_counts(patch, pair, hosts, answer):
    left = at_first(pair, "cmha_patch.boot", *[answer] * 6000)
    done = patch()
    assert (done.did, done.codes) == (STANDBY.removesuffix(", rejoin h2"), ["patch-timed-out"])
    assert "after 1800 s (timeouts:reboot)" in done.error
    assert (patch().error, left, hosts["h2"].boots) == (None, [], 1)


def test_a_host_rejoins_when_its_boot_is_complete(patch, pair, hosts):
    hosts["h1"].updates = {}
    left = at_first(pair, "cmha_patch.boot", *[{"id": "1", "is_complete": False}] * 3)
    assert (patch().error, left) == (None, [])


def test_a_minion_that_restarts_during_the_patch(patch, pair):
    at_first(pair, "cmha_patch.outcome", ..., ..., None, SILENT, HostError("half upgraded"), None)
    assert patch().did == ALL


def test_a_minion_that_restarts_after_the_patch(patch, master):
    def once(*_, test=False, **__):
        if not test:
            del master.apply
            raise SILENT

    master.apply = once
    assert patch().did == ALL


@pytest.mark.parametrize(
    ("answer", "words"),
    [(SILENT, "h2 doesn't answer"), (HostError("h2: no disk"), "h2 answers with an error")],
)
def test_a_host_that_dies_in_its_patch_ends_the_run_after_the_time_for_a_reboot(  # noqa: PLR0917
    patch, pair, opts, clock, answer, words
):
    at_first(pair, "cmha_patch.outcome", ..., ..., *[None] * 20, *[answer] * 8000)
    heard = []
    with polling.heard_by(heard.append):
        done = patch()
    assert (done.did, done.codes) == ("leave h2, patch h2", ["patch-timed-out"])
    assert clock.monotonic() == 10 + 1800
    assert has_facts(done.error, f"stays on cms1 … 1800 s (timeouts:reboot) … {AGAIN}")
    assert words in heard[-2]
    assert patch_runs.for_status(opts, "east", "cms") == {}


def test_silences_that_end_do_not_add_up(patch, pair):
    at_first(pair, "cmha_patch.outcome", ..., ..., *[*[SILENT] * 3000, None] * 2)
    assert patch().did == ALL


def test_a_host_that_dies_while_its_roles_are_awaited_is_not_told_to_start_them(patch, pair, hosts):
    hosts["h2"].hadoop = ["NAMENODE"]
    at_first(pair, "cmha_patch.roles", *[SILENT] * 100)
    done = patch()
    assert (done.did, "start them" in done.error, "no answer" in done.error) == (
        STANDBY,
        False,
        True,
    )


def test_the_wait_for_roles_ends_with_the_active_host(patch, pair, hosts, clock):
    hosts["h2"].hadoop = ["NAMENODE"]
    pair.answers["cmha_patch.roles"] = lambda _: pair.answers.update({"crm.running": False}) or []
    assert (patch().codes, clock.monotonic() < 6) == (["active-node-lost"], True)


def test_a_patch_that_does_not_end(patch, pair):
    at_first(pair, "cmha_patch.outcome", ..., ..., *[None] * 8000)
    done = patch()
    assert (done.did, done.codes) == ("leave h2, patch h2", ["patch-timed-out"])
    assert patch(confirm=False).codes == ["host-busy"]


def test_a_service_that_does_not_work_on_the_patched_host(patch, pair):
    pair.answers["cmha_move.move"] = fails("h2: nobody answers")
    done = patch()
    assert (done.did, done.error.endswith(AGAIN)) == (f"{STANDBY}, move-to h2", True)
    pair.fence("h2", "cms1")  # and that crash isn't the patch's doing
    assert patch().error.startswith(NOT_GOOD)


def test_a_patched_host_that_leaves_the_pair_poor(patch, pair):
    pair.answers["cmha"] = lambda host, **_: pair.unable.update(h2=["its unit is masked"])
    done = patch()
    assert (done.did, done.error.partition(": ")[0]) == (
        STANDBY,
        "h2 is back, but the pair isn't good",
    )


def test_a_state_that_has_changed_cloudera_manager(patch, hosts):
    hosts["h2"].updates[CLOUDERA] = "8"
    for did in ("leave h2, patch h2, apply h2", "leave h2, apply h2"):
        done = patch(state="mine")
        assert (done.did, done.codes) == (did, ["patch-changes-cloudera"])
        assert done.error.endswith("pair=cms state=mine confirm=True")


@pytest.mark.parametrize(
    ("tested", "codes"),
    [
        ({"pkg_|-a_|-a_|-latest": {"changes": {CLOUDERA: {}}}}, ["patch-changes-cloudera"]),
        ({"pkg_|-a_|-a_|-uptodate": {"changes": {CLOUDERA: {}}}}, []),
        (["No matching sls found"], ["state-failed"]),
    ],
)
def test_what_a_test_run_of_the_state_says(patch, pair, tested, codes):
    pair.answers["state.apply"] = tested
    done = patch(state="mine")
    assert (done.codes, done.did) == (codes, "" if codes else ALL)


@pytest.mark.parametrize("is_offered", [True, False])
def test_the_older_pacemaker_leaves_only_for_its_upgrade(patch, pair, hosts, is_offered):
    def health(host, known):
        pair.feature_sets[host] = newest = "3.17.0" if hosts[host].patches else "3.16.1"
        return {**pair.health(host, known), "pacemaker": {"version": newest, "feature_set": newest}}

    pair.answers["cmha_host.health"] = health
    if is_offered:
        assert patch().did == ALL
    else:
        del hosts["h1"].updates["pacemaker"]
        assert [patch().did, patch().did, patch().codes] == [
            STANDBY,
            "",
            ["pacemaker-too-old-to-join"],
        ]


@pytest.mark.parametrize("state", [None, "mine"])
def test_after_ctrl_c_at_any_job_the_same_command_continues(patch, pair, hosts, master, state):
    usual = master._note
    for last in itertools.count():
        jobs = itertools.count()

        def note(*words, jobs=jobs, last=last):
            if next(jobs) == last:
                raise SystemExit
            usual(*words)

        master._note = note
        hosts.update(h1=Host(), h2=Host())
        first = patch(state=state, back=True)
        if not first.error:
            break
        second = patch(state=state, back=True)
        assert (first.codes, second.error, pair.where) == (["interrupted"], None, ["cms1"])
        assert [(first.did + second.did).count(each) for each in ("patch", "move-to")] == [2, 2]
        assert ([host.boots for host in hosts.values()], pair.running) == ([1, 1], {"h1", "h2"})
    assert (last > 40, first.did) == (True, f"{ALL}, move-to h1")


def test_status_knows_of_the_patch_until_it_fails(patch, pair, opts):
    told = []
    pair.answers["cmha"] = lambda host, **_: (
        told.append(patch_runs.for_status(opts, "east", "cms")) or "no"
    )
    patch()
    assert (told[0]["patching"]["node"], patch_runs.for_status(opts, "east", "cms")) == ("cms2", {})


def test_nothing_begins_that_could_not_be_continued(patch, tmp_path):
    (tmp_path / "cmha-history").touch()
    done = patch()
    assert (done.did, done.codes) == ("", ["file-not-written"])


def test_nothing_begins_if_the_active_host_could_not_leave(patch, pair):
    pair.answers["crm_forecast.after_move"] = ["cms1"]
    done = patch()
    assert (done.did, done.codes) == ("", ["move-would-not-last"])


def test_nothing_begins_if_a_host_would_not_start_again(patch, pair):
    pair.answers["test run"] = "cmha.start is disabled"
    done = patch()
    assert (done.did, done.error) == ("", "h2: cmha.start is disabled")


def test_a_mended_state_is_applied_again(patch, pair):
    usual, pair.answers["cmha_move.move"] = pair.answers["cmha_move.move"], fails("h2: no answer")
    patch(state="mine")
    pair.answers["cmha_move.move"] = usual
    assert patch(state="mine", reboot="always").did == ALL


def test_a_state_is_tested_against_a_fresh_index(patch, pair):
    left = at_first(pair, "cmha_patch.survey", ..., HostError("a repository that the state mends"))
    assert (patch(state="mine").did, left) == (ALL, [])


@pytest.mark.parametrize("is_well", [True, False])
def test_the_last_host_is_patched_only_if_the_api_finds_the_roles_well(patch, monkeypatch, is_well):
    def with_api(action, usual=module._Patch._status):
        report = usual(action)
        return {**report, "service": {**report["service"], "api": {"fault": None}}}

    worse = [] if is_well else [Finding("role-unhealthy", ERROR, "HOSTMONITOR is bad")]
    monkeypatch.setattr(module._Patch, "_status", with_api)
    monkeypatch.setattr(api_verdict, "wait", lambda *_: worse)
    done = patch()
    assert done.did == (ALL if is_well else f"{STANDBY}, move-to h2, move-to h1")
    assert done.codes == [each.code for each in worse]


def test_an_update_that_cannot_be_installed_moves_nothing_and_is_not_hidden(patch, hosts):
    for host in hosts.values():
        host.updates, host.left = {}, {"openssl": "can't be installed: nothing provides x"}
    done = patch()
    assert (done.did, done.hosts["h1"]["left"]) == ("", hosts["h1"].left)
    assert done.next == "cmha.patch has nothing to install; some updates can't be installed"


def test_a_reboot_that_was_put_off_is_made_up_for(patch, hosts):
    hosts["h1"].due_afterwards = False
    assert patch(reboot="never").next.endswith("; a reboot is still due")
    patch(reboot="always")
    assert ([host.boots for host in hosts.values()], patch(reboot="always").did) == ([1, 1], "")


def test_an_unfinished_run_with_other_arguments_is_named(patch, hosts):
    hosts["h2"].error = "no space"
    patch(state="sec", reboot="never")
    hosts["h2"].error = None
    assert patch(confirm=False, state="sec", reboot="never").notes == []
    for done in (patch(confirm=False), patch()):
        assert (
            "state=sec reboot=never confirm=True. That run didn't finish on h1 and h2"
            in done.notes[0]
        )


@pytest.mark.parametrize(
    ("earlier", "comment", "is_refused"),
    [
        (
            None,
            "State 'pkg.instaled' was not found in SLS 'a'\nReason: 'pkg.instaled' is not available.",
            True,
        ),
        (True, "/etc/new.conf: file not found", True),
        (None, "/etc/new.conf: file not found", False),
    ],
)
def test_a_state_that_fails_its_test_run(patch, pair, earlier, comment, is_refused):
    pair.answers["state.apply"] = {
        "file_|-b_|-b_|-replace": {"result": False, "comment": comment, "__run_num__": 1},
        "pkg_|-a_|-a_|-installed": {"result": earlier, "__run_num__": 0},
    }
    done = patch(state="mine")
    assert done.did == ("" if is_refused else ALL)
    assert "h2: b fails in a test run" in (done.error or done.notes[0])


def test_a_state_that_would_take_salt_past_the_master(patch, pair, hosts):
    pair.answers["state.apply"] = {"pkg_|-a_|-a_|-uptodate": {"changes": {"salt-minion": {}}}}
    hosts["h1"].left = {"salt-minion": "newer than the master's Salt 3006.9"}
    assert patch(state="mine").codes == ["patch-passes-master"]


def test_an_update_that_removes_the_java_in_use(patch, hosts):
    hosts["h1"].java["running"] = home = "/usr/lib/jvm/java-11.0.20"
    hosts["h2"].java["renamed"], hosts["h2"].updates["java"] = {home: "java"}, "11.0.21"
    assert f"removes {home} on h2" in patch(confirm=False).notes[0]
    hosts["h2"].java["named"] = "/usr/lib/jvm/java-11"
    assert patch(confirm=False).notes == []
    hosts["h2"].java["named"] = home
    assert (patch().codes, patch(keep=("java",)).did) == (["patch-removes-java"], ALL)


def test_the_second_host_waits_for_hadoops_roles_on_the_first(patch, pair, hosts):
    hosts["h2"].hadoop = ["hive-HIVEMETASTORE"]
    assert "reboot h2, if needed: this interrupts hive-HIVEMETASTORE" in patch(confirm=False).steps
    pair.answers["cmha"] = lambda host, **_: setattr(hosts["h2"], "hadoop", [])
    assert [patch().did, patch().did] == [STANDBY, ""]
    hosts["h2"].hadoop = ["hive-HIVEMETASTORE"]
    assert patch().did == f"move-to h2, {ACTIVE}"


def test_no_host_is_rebooted_while_its_peer_does_not_serve(patch, pair):
    pair.answers["cmha"] = lambda host, **_: pair.fence("h2", "cms1") and None
    done = patch()
    assert (done.did, done.codes) == ("leave h2, patch h2, apply h2", ["active-node-lost"])


def test_a_state_that_foresees_only_what_is_held_moves_nothing(patch, pair, hosts):
    pair.answers["state.apply"] = {"pkg_|-a_|-a_|-uptodate": {"changes": {"java": {}}}}
    for host in hosts.values():
        host.updates, host.left = {}, {"java": "held on the host"}
    done = patch(state="mine")
    assert (done.did, done.hosts["h1"]["left"]) == ("", {"java": "held on the host"})


def test_a_run_that_3f0e83a_has_left_is_continued(patch, pair, opts):
    path, pair.running = patch_runs.path_of(opts, "east", "cms"), {"h1"}
    path.parent.mkdir(parents=True)
    fields = (
        '"id": "r", "saved": 1, "origin": "cms1", "node": "cms2", "boot_id": null, "deadline": 0'
    )
    path.write_text(f'{{"version": 1, {fields}}}')
    assert patch().did == ALL


@pytest.mark.parametrize(("silences", "patient_questions"), [(8, 0), (10**6, 1)])
def test_only_a_long_silence_after_a_reboot_gets_salts_own_timeout(
    patch, pair, hosts, master, monkeypatch, *, silences, patient_questions
):
    def ask(asked, function, *words):
        if function == "cmha_patch.boot":
            if next(unanswered, None) is not None:
                return {"h2": HostError("h2 doesn't answer", host_state.SILENT)}
            return {"h2": hosts["h2"].boot()}
        return master.ask(asked, function, *words)

    unanswered, patient, hosts["h1"].updates = iter(range(silences)), [], {}
    pair.answers["cmha_patch.boot"] = lambda host: patient.append(host) or hosts[host].boot()
    monkeypatch.setattr(master, "hurried", lambda: SimpleNamespace(ask=ask))
    monkeypatch.setattr("time.sleep", lambda _: None)
    assert (patch(reboot="always").error, len(patient)) == (None, patient_questions)


@pytest.fixture
def cm(pair, monkeypatch):
    played = PlayedApi(monkeypatch, lambda: pair.where[0])
    pair.answers[FUNCTION] = played.answer
    monkeypatch.setitem(PAIR, "api_hosts", ["m1"])
    return played


def test_missing_hosts_stop_a_patch_before_the_second_host(patch, cm, pair):
    cm.reaches["worker2"] = ["cms1"]
    done = patch()
    assert (done.did, done.codes) == (f"{STANDBY}, move-to h2", ["hosts-not-reporting"])
    assert done.error.endswith(AGAIN)
    again = patch()
    assert (again.did, counts(vars(again))) == (ACTIVE, [("cms2", 3, ["worker2"])])


def told(done):
    """All but ``warnings``, which has them once more for scripts."""
    return str({**vars(done), "warnings": None})


def test_a_patch_names_running_commands_once_and_counts_after_each_move(patch, cm):
    cm.commands = ["RollingRestart"]
    for done in (patch(confirm=False, back=True), patch(back=True)):
        assert (done.error, told(done).count("RollingRestart")) == (None, 1)
    assert done.did == f"{ALL}, move-to h1"
    assert counts(vars(done)) == [("cms2", 3, []), ("cms1", 3, [])]


def test_a_host_that_falls_silent_while_the_standby_is_patched_does_not_count(patch, cm, hosts):
    def reboot(boot_id):
        cm.reaches["worker2"] = []
        cm.sleep(300)
        return Host.reboot(hosts["h2"], boot_id)

    hosts["h2"].reboot = reboot
    done = patch()
    assert (done.did, counts(vars(done))) == (ALL, [("cms2", 2, [])])


def test_a_refused_login_costs_a_patch_one_line(patch, cm):
    cm.faults["cms1"] = Fault("refuses the login")
    done = patch()
    assert (done.did, told(done).count("refuses the login"), len(cm.askers)) == (ALL, 1, 1)
