"""What cmha-heal asks of its host, and tells Pacemaker, on a played pair."""

import subprocess
from dataclasses import replace
from types import SimpleNamespace

import pytest
from played import healers, stage
from played.protection import Protection
from played.world import Flaw, Process

from _cmha.checks.heal_memory import Cluster, Failure
from _cmha.cloudera import heal_note, lacks, life, packages, running
from _cmha.cloudera.host_files import HostFiles, unseen_directory
from _cmha.host.actions import heal_tools, healer

NAVIGATOR, STORE = "/var/lib/cloudera-scm-navigator", "/var/lib/cloudera-host-monitor"
REPORT = healer.Healer._report
BOTH = ["cms1", "cms2"]
LONG_ENOUGH = healers.SECONDS + 40


@pytest.fixture
def name():
    return "cms"


@pytest.fixture
def played(name, monkeypatch):
    """``tools`` lists by host what its healer has run; ``reports``, what both have reported."""
    with stage.staged(name) as played, monkeypatch.context() as patch:
        played.active, played.standby = played.pair.hosts
        played.tools, played.reports, played.words = {played.active: [], played.standby: []}, [], {}
        played.edit_cib, played.notes = lambda xml: xml, {}

        def run(*command, usual=heal_tools.run, **options):
            played.tools[played.healers._host].append(" ".join(command))
            printed = usual(*command, **options)
            return played.edit_cib(printed) if command[0] == "cibadmin" else printed

        def save(word, *rest, usual=heal_note.save):
            played.words[played.healers._host] = word
            played.notes[played.healers._host] = rest[-1]
            usual(word, *rest)

        patch.setattr(heal_tools, "run", run)
        patch.setattr(heal_note, "save", save)
        patch.setattr(healer.Healer, "_report", lambda _, *words: played.reports.append(words))
        played.patch = patch
        live(played, 10)
        yield played


def live(played, seconds):
    for tools in played.tools.values():
        tools.clear()
    played.site.wait(lambda: False, seconds)


def count(played, host, words):
    return sum(words in each for each in played.tools[host])


def process_on(played, host):
    return played.healers._running[host, host.booted]


def test_an_idle_healer_only_listens_and_reads_the_cluster_now_and_then(played):
    played.patch.setattr(packages, "read_dpkg", None)
    live(played, 60)
    tools = [each.split()[0] for each in played.tools[played.active]]
    assert (tools.count("attrd_updater"), tools.count("cibadmin"), len(tools)) == (12, 2, 16)
    assert (played.healers.surveys, played.words[played.active]) == (0, "whole")


@pytest.mark.parametrize(("host", "task"), [("active", "monitor"), ("standby", "start")])
def test_an_old_failure_leaves_the_healers_idle(played, host, task):
    played.pair.failures[getattr(played, host), played.pair.resource] = task
    live(played, 90)
    live(played, 60)
    assert (played.healers.are_idle, [len(each) for each in played.tools.values()]) == (
        True,
        [16, 16],
    )


def test_a_standbys_lasting_lack_leaves_the_healers_idle(played):
    played.standby.flaws.add(Flaw.UNMOUNTED)
    live(played, 30)
    assert (played.healers.are_idle, played.words[played.standby]) == (True, "lacking")


def test_a_move_is_reported_once_and_its_points_go_when_the_old_host_is_whole(played):
    played.active.flaws.add(Flaw.NO_PORT)
    live(played, LONG_ENOUGH)
    cause = f"cms1 didn't reach db.example.com:5432 for {healers.SECONDS} s"
    assert (played.reports, played.pair.where) == ([("move", "cms1", cause)], played.standby)
    assert (count(played, played.active, "cmha-survey-1 --update"), played.standby.has_points) == (
        1,
        True,
    )
    assert played.words == {played.active: "lacking", played.standby: "whole"}
    played.active.flaws.clear()
    live(played, 10)
    assert not played.standby.has_points
    live(played, 10)
    assert played.healers.are_idle


def test_points_that_the_cib_doesnt_show_yet_are_taken_back_too(played):
    played.edit_cib = lambda xml: xml.replace("cmha-peer-lacked-seconds", "another")
    played.active.flaws.add(Flaw.NO_PORT)
    live(played, LONG_ENOUGH)
    played.active.flaws.clear()
    live(played, 10)
    assert not played.standby.has_points


@pytest.mark.parametrize("has_constraint", [True, False])
def test_points_that_an_earlier_process_has_left_are_taken_back(played, has_constraint):
    played.active.attributes["cmha-peer-lacked-seconds"] = "30"
    played.edit_cib = lambda xml: xml if has_constraint else xml.replace("cmha-self-heal", "other")
    live(played, 35)
    assert (played.active.has_points, count(played, played.standby, "--delete")) == (False, 0)
    assert played.words[played.active] == ("whole" if has_constraint else "off")


def test_without_a_cluster_nothing_is_probed_and_only_the_last_move_is_remembered(played):
    played.active.flaws.add(Flaw.NO_PORT)
    live(played, LONG_ENOUGH)
    played.pair.leave(played.standby)
    live(played, 10)
    memory = process_on(played, played.standby)._memory
    assert (played.words[played.standby], memory.looks.states) == ("off", {})
    assert (memory.moves.next_move > 0, process_on(played, played.standby).is_alert) == (
        True,
        False,
    )


def test_a_pair_without_the_constraint_isnt_probed(played):
    played.edit_cib = lambda xml: xml.replace("cmha-self-heal", "other")
    live(played, 35)
    live(played, 10)
    assert set(played.tools[played.active]) == {"cibadmin --query"}


MOVED = '<rsc_location id="cli-prefer-x" rsc="{}" node="cms1" score="INFINITY"/></constraints>'


def edit(old, new):
    return lambda played: setattr(played, "edit_cib", lambda xml: xml.replace(old, new))


def see(**changes):
    """What crm_mon says of the service, or with ``maintenance`` of the cluster."""

    def change(played):
        def status(usual=heal_tools.read_status):
            seen = usual()
            (seen if "maintenance" in changes else seen["resources"][played.pair.resource]).update(
                changes
            )
            return seen

        played.patch.setattr(heal_tools, "read_status", status)

    return change


@pytest.mark.parametrize(
    ("change", "differs"),
    [
        (edit("</constraints>", MOVED.format("cloudera-scm-server")), {"is_settled": False}),
        (edit("</constraints>", MOVED.format("another")), {}),
        (edit('class="ocf" provider="cm"', 'class="lsb"'), {"has_fencing": False}),
        (
            lambda played: setattr(played.pair, "protection", Protection.GUIDE),
            {"has_fencing": False},
        ),
        (lambda played: setattr(played.standby, "is_in_standby", True), {"is_settled": False}),
        (see(managed=False), {"is_managed": False, "is_settled": False}),
        (see(maintenance=True), {"is_managed": False, "is_settled": False}),
        (see(failed=True), {"is_started": False}),
        (see(started=[]), {"is_started": False}),
        (lambda played: played.pair.failures.update({(played.active, "fence-cms2"): "start"}), {}),
    ],
)
def test_what_the_healer_reads_of_its_cluster(played, change, differs):
    change(played)
    live(played, 30)
    expected = Cluster("cms1", "cms2", healers.SECONDS, ["cms1"], **differs)
    assert process_on(played, played.active)._cluster == expected


def test_a_failed_start_is_tried_again_by_its_own_host(played):
    for host in played.pair.hosts:
        host.flaws.add(Flaw.START_FAILS)
    played.active.process = Process.NONE
    live(played, 40)
    assert "retries the start in" in played.healers.lines["cms1"]
    for host in played.pair.hosts:
        host.flaws.clear()
    live(played, 60)
    assert (played.pair.is_served, played.pair.failures) == (True, {})
    assert ("retry", "cms1", "start failed on cms1: not running") in played.reports


def test_a_healer_that_tries_again_is_alert_before_any_message(played):
    played.pair.where, played.active.process = None, Process.NONE
    process_on(played, played.active)._read_at = -1000
    process_on(played, played.active)._memory.tries.last_failure = "start failed"
    played.healers.look(played.pair, played.active)
    assert process_on(played, played.active).is_alert


def test_a_standby_forgets_its_excused_failure_after_a_check(played):
    played.standby.flaws.add(Flaw.NO_PORT)
    played.pair.failures[played.standby, played.pair.resource] = "start"
    live(played, 10)
    played.standby.flaws.clear()
    live(played, 20)
    assert (played.pair.failures, played.healers.surveys > 0) == ({}, True)


def test_a_standby_that_was_unfit_at_its_check_is_checked_again(played):
    played.standby.flaws |= {Flaw.NO_PORT, Flaw.NO_FILE}
    played.pair.failures[played.standby, played.pair.resource] = "start"
    live(played, 10)
    played.standby.flaws.remove(Flaw.NO_PORT)
    live(played, 60)
    assert (len(played.pair.failures), played.healers.are_idle) == (1, True)
    played.standby.flaws.clear()
    live(played, 620)
    assert played.pair.failures == {}


def in_a_group(xml):
    service = '<primitive id="cloudera-scm-server" class="ocf" provider="cm" type="server"/>'
    members = "".join(
        f'<primitive id="{each}" class="ocf" provider="x" type="y"/>' for each in ("fs", "ip")
    )
    return xml.replace(service, f'<group id="all">{members}{service}</group>')


@pytest.mark.parametrize(
    ("failures", "is_tried"),
    [
        ({"fs": "start"}, True),
        ({"ip": "start", "fs": "stop"}, False),
        ({"another": "start"}, False),
    ],
)
def test_a_members_failed_start_is_tried_again_and_its_failed_stop_never(
    played, failures, is_tried
):
    played.edit_cib, played.pair.where, played.active.process = in_a_group, None, Process.NONE
    played.patch.setattr(played.pair, "tick", lambda: None)
    for host in played.pair.hosts:
        played.pair.failures.update({(host, name): task for name, task in failures.items()})
    live(played, 90)
    cleanups = {each for each in played.tools[played.active] if "--cleanup" in each}
    assert cleanups == ({"crm_resource --cleanup --resource fs --node cms1"} if is_tried else set())


PRIMARY, REPLICA = "primary:5432", "replica:5432"


@pytest.mark.parametrize(
    ("of_active", "of_standby", "has_page_failed", "moves"),
    [
        ([PRIMARY], [], True, True),
        ([PRIMARY], [], False, False),
        ([REPLICA], [], "for a moment", False),
        ([REPLICA], [REPLICA], True, False),
        ([], [REPLICA], True, False),
    ],
)
def test_a_database_with_two_servers(played, of_active, of_standby, has_page_failed, moves):
    """The lists have the servers that each host doesn't reach."""

    def probe(_, looks, usual=played.healers._probe):
        missed = of_active if played.healers._host is played.active else of_standby
        each = {"servers": {to: to not in missed for to in (PRIMARY, REPLICA)}}
        return {**usual(looks), **(each if "servers" in looks else {})}

    def has_failed():
        is_over = has_page_failed == "for a moment" and played.site.now > 35
        is_there = played.healers._host is played.active is played.pair.where
        return has_page_failed and is_there and not is_over

    played.patch.setattr(lacks.Prober, "_run_apart", probe)
    played.patch.setattr(lacks.hang_ups, "has_page_failed", has_failed)
    played.active.is_preferred = True
    live(played, 3 * LONG_ENOUGH)
    assert (played.pair.where is played.standby, played.words[played.active]) == (
        moves,
        "lacking" if moves else "whole",
    )


@pytest.mark.parametrize(
    ("unresolved_on", "page_fails_for", "moves"),
    [(["cms1"], 0, False), (["cms1"], 20, False), (["cms1"], 999, True), (BOTH, 999, False)],
)
def test_a_name_moves_the_server_only_if_its_page_fails_too(
    played, unresolved_on, page_fails_for, moves
):
    def probe(_, looks, usual=played.healers._probe):
        found = usual(looks)
        if played.healers._host.name in unresolved_on:
            found[lacks.REACH]["fault"] = lacks.tcp.UNRESOLVED
        return found

    def has_failed():
        is_there = played.healers._host is played.active is played.pair.where
        return is_there and 0 <= played.site.now - LONG_ENOUGH < page_fails_for

    played.patch.setattr(lacks.Prober, "_run_apart", probe)
    played.patch.setattr(lacks.hang_ups, "has_page_failed", has_failed)
    live(played, 3 * LONG_ENOUGH)
    assert (played.pair.where is played.standby) == moves


@pytest.mark.parametrize("name", ["mgmt"])
def test_a_standby_below_the_clusters_mount_probes_what_the_active_host_names(played):
    mount = (
        '<primitive id="fs" class="ocf" provider="heartbeat" type="Filesystem"><instance_attributes id="i">'
        '<nvpair id="d" name="directory" value="/etc/cloudera-scm-agent"/></instance_attributes></primitive>'
    )

    def probe(_, looks, usual=played.healers._probe):
        found, look = usual(looks), looks.get(lacks.REACH)
        if played.healers._host is played.active:
            return found
        package = {"to": "localhost:7182", "fault": "connection refused"}
        reach = look and (look() if look.func is lacks._try_address else package)
        return {**found, lacks.REACH: reach}

    played.patch.setattr(lacks.Prober, "_run_apart", probe)
    played.patch.setattr(lacks.tcp, "why_unreachable", lambda *_: None)
    played.edit_cib = lambda xml: xml.replace("</resources>", f"{mount}</resources>")
    live(played, 60)
    assert played.healers.are_idle
    played.active.flaws.add(Flaw.NO_PORT)
    live(played, LONG_ENOUGH)
    assert played.pair.where is played.standby


def test_the_first_message_after_a_failure_has_the_packages(played):
    played.pair.failures[played.standby, played.pair.resource] = "start"
    live(played, 30)
    sent = [each for each in played.tools[played.active] if "--update" in each]
    assert (len(sent), "7.4.4" in sent[0]) == (1, True)


@pytest.mark.parametrize("silent", ["active", "standby"])
def test_nothing_moves_without_the_survey_of_either_host(played, silent):
    def survey(question, seconds, usual=played.healers._survey):
        return None if played.healers._host is getattr(played, silent) else usual(question, seconds)

    process_on(played, played.active)._surveyor.take = survey
    played.active.flaws.add(Flaw.NO_PORT)
    live(played, 2 * LONG_ENOUGH)
    assert (played.pair.where, "once the checks" in played.healers.lines["cms2"]) == (
        played.active,
        True,
    )
    assert count(played, played.active, "cmha-survey-1 --update") == (silent == "standby")


@pytest.mark.parametrize("needs", [None, {"running": {"java": "/jdk", "own": [], "others": []}}])
def test_the_standby_looks_for_the_java_that_the_service_runs_with(played, needs):
    questions = []

    def survey(question, seconds, usual=played.healers._survey):
        questions.append(question["java"])
        found = usual(question, seconds)
        return {**found, "needs": needs and {**found["needs"], **needs}}

    process_on(played, played.active)._surveyor.take = survey
    played.active.flaws.add(Flaw.NO_PORT)
    live(played, LONG_ENOUGH)
    assert (played.pair.where, "/jdk" in questions) == (played.standby, bool(needs))


def test_a_mount_that_fstab_doesnt_name_is_lost_and_the_standbys_is_not_the_odd_one(played):
    def directory(host, path, usual=healers.facts_of.directory):
        return {**usual(host, path), "unmounted": None}

    played.patch.setattr(healers.facts_of, "directory", directory)
    played.active.flaws.add(Flaw.UNMOUNTED)
    live(played, LONG_ENOUGH)
    assert played.pair.where is played.standby


def test_a_survey_is_sent_with_the_mounts_that_are_there(played):
    played.active.flaws.add(Flaw.NO_PORT)
    played.standby.flaws.add(Flaw.NO_FILE)
    live(played, LONG_ENOUGH)
    sent = heal_tools.read_survey("cms1", process_on(played, played.standby)._memory.moves.asked_at)
    assert [each["unmounted"] for each in sent["needs"]["directories"].values()] == [None]


@pytest.mark.parametrize("name", ["mgmt"])
def test_an_agent_that_has_fallen_silent_is_reported_once(played):
    played.active.process = Process.HANGS
    live(played, LONG_ENOUGH)
    assert played.reports == [
        ("restart", "mgmt1", "the agent's port on mgmt1 has stopped answering")
    ]
    assert played.words == {played.active: "silent", played.standby: "whole"}


@pytest.mark.parametrize("name", ["mgmt"])
def test_an_agents_version_is_not_read(played):
    assert process_on(played, played.active)._read_packages() == ({}, [])


@pytest.mark.parametrize(
    ("printed", "version"), [("cloudera-manager-server 7.1.4-1\n", "7.1.4-1"), ("", "7.4.4")]
)
def test_rpm_is_asked_where_it_has_the_server(played, printed, version):
    played.patch.setattr(healer, "shutil", SimpleNamespace(which=lambda _: "/usr/bin/rpm"))
    played.patch.setattr(heal_tools, "run", lambda *_, **__: printed)
    versions = process_on(played, played.active)._read_packages().versions
    assert versions == {"cloudera-manager-server": version}


def test_without_rpm_it_isnt_asked(played):
    played.active.flaws.add(Flaw.NO_PORT)
    live(played, 5)
    assert count(played, played.active, "rpm") == 0


@pytest.mark.parametrize("has_spool", [True, False])
def test_a_report_reaches_the_log_and_the_spool(tmp_path, capsys, caplog, has_spool):
    spool = tmp_path if has_spool else tmp_path / "none"
    own = healer.Healer({"resource": "cm", "role": "server", "skipped": [], "spool": str(spool)})
    REPORT(own, "move", "a", "why")
    assert (capsys.readouterr().out, caplog.records) == ("move of cm: why\n", [])
    assert len(list(tmp_path.iterdir())) == has_spool


# --- the directories -----------------------------------------------------------------------------


@pytest.fixture
def of_agent(tmp_path):
    note = str(tmp_path / "roles")
    return healer.Healer({"resource": "cm", "role": "agent", "skipped": [], "roles_note": note})


@pytest.mark.parametrize(
    ("active", "counts"), [(["b"], True), (["a"], False), ([], False), (None, False)]
)
def test_only_an_active_peer_adds_a_directory(of_agent, active, counts):
    """Else the hosts would keep each other looking at the directory of a role that was removed."""
    of_agent._cluster = None if active is None else Cluster("a", "b", 90, active)
    of_agent._memory.hearing.heard = {"states": {NAVIGATOR: lacks.UNMOUNTED}}
    assert (NAVIGATOR in of_agent._directories()) == counts


@pytest.mark.parametrize("role", ["server", "agent"])
def test_pillars_directories_are_probed_as_the_usual_ones(tmp_path, role):
    settings = {"resource": "cm", "role": role, "skipped": [], "roles_note": str(tmp_path / "x")}
    process = healer.Healer({**settings, "directories": ["/a b", NAVIGATOR, "/lun/x"]})
    process._cluster_mounts = ["/lun"]
    assert process._directories() - healer.Healer(settings)._directories() == {"/a b", NAVIGATOR}
    denied = {**unseen_directory("/a b", None), "source": {"kind": "nfs"}, "writable": False}
    assert process._prober._judge("/a b", denied) == lacks.READ_ONLY
    assert process._prober._judge("/a b", {**denied, "owner": 0}) == lacks.THERE


def test_a_directory_that_pacemaker_mounts_isnt_probed(of_agent):
    assert STORE in of_agent._directories()
    of_agent._cluster_mounts = [STORE]
    assert STORE not in of_agent._directories()


# --- the process, and its tools ------------------------------------------------------------------


@pytest.mark.parametrize("file", ["program", "library"])
@pytest.mark.parametrize("is_replaced", [True, False], ids=["replaced", "removed"])
def test_an_alert_process_ends_when_its_python_has_changed(
    monkeypatch, tmp_path, file, is_replaced
):
    steps = []

    def step():
        steps.append(file)
        assert len(steps) <= 2
        if len(steps) == 2 and is_replaced:
            (tmp_path / "new").rename(tmp_path / file)
        elif len(steps) == 2:
            (tmp_path / file).unlink()

    for each in ("program", "library", "new"):
        (tmp_path / each).touch()
    monkeypatch.setattr("sys.executable", str(tmp_path / "program"))
    monkeypatch.setattr("os.__file__", str(tmp_path / "library"))
    monkeypatch.setattr(healer, "Healer", lambda _: SimpleNamespace(is_alert=True, step=step))
    monkeypatch.setattr(healer, "time", SimpleNamespace(sleep=lambda _: None))
    healer.main({})
    assert len(steps) == 2


def test_the_process_renews_itself_when_it_is_old_and_idle(monkeypatch):
    clock = SimpleNamespace(now=0, pauses=[])

    class Played:
        is_alert = False

        def __init__(self, _settings):
            pass

        def step(self):
            self.is_alert = 100 < clock.now < 700
            assert clock.now < 800

    def sleep(seconds):
        clock.now += seconds
        clock.pauses.append(seconds)

    monkeypatch.setattr(healer, "Healer", Played)
    monkeypatch.setattr(healer, "time", SimpleNamespace(sleep=sleep))
    monkeypatch.setattr(heal_note, "now", lambda: clock.now)
    healer.main({})
    assert (clock.now > 700, clock.pauses[0], clock.pauses[-2]) == (True, 8, 5)


@pytest.mark.parametrize(
    "value",
    [r'{"states": {"/a\"b": "there"}}', r"{\"states\": {\"/a\\" + r'"b\": \"there\"}}'],
    ids=["pacemaker-2.1.5", "pacemaker-3.0.0"],
)
def test_a_message_is_read_as_each_pacemaker_prints_it(monkeypatch, value):
    printed = f'name="n" host="a" value="{{}}"\nname="n" host="b" value="{value}"\n'
    monkeypatch.setattr(heal_tools, "run", lambda *_, **__: printed)
    assert heal_tools.read_messages() == {"b": {"states": {'/a"b': "there"}}}


@pytest.mark.parametrize("value", ["6:eJyrrgUAAXUA+Q==", "7:no base 64", "7:AAAA"])
def test_the_answer_to_another_request_or_a_damaged_one_is_none(monkeypatch, value):
    monkeypatch.setattr(heal_tools, "run", lambda *_, **__: f'host="a" value="{value}"')
    assert heal_tools.read_survey("a", 7) is None


def test_a_tool_that_is_late_is_killed_with_what_it_has_started(monkeypatch):
    monkeypatch.setattr(heal_tools, "_TOOL_SECONDS", 0.2)
    killed = []
    monkeypatch.setattr(
        heal_tools.programs.os,
        "killpg",
        lambda *words, usual=heal_tools.programs.os.killpg: killed.append(usual(*words)),
    )
    with pytest.raises(subprocess.TimeoutExpired):
        heal_tools.run("sh", "-c", "sleep 600 & wait")
    assert killed == [None]


def end_attrd_updater_with(code, tmp_path, monkeypatch):
    tool = tmp_path / "attrd_updater"
    tool.write_text(f"#!/bin/sh\nexit {code}\n")
    tool.chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path))


@pytest.mark.parametrize("code", [102, 107])
def test_a_healer_that_only_listens_notices_a_stopped_cluster(code, tmp_path, monkeypatch):
    end_attrd_updater_with(code, tmp_path, monkeypatch)
    with pytest.raises(subprocess.CalledProcessError):
        heal_tools.read_messages()


@pytest.mark.parametrize("code", [6, 105, 78], ids=["1.1", "2.0", "2.1.5"])
def test_an_attribute_that_no_node_has_set_is_no_failure(code, tmp_path, monkeypatch):
    end_attrd_updater_with(code, tmp_path, monkeypatch)
    assert heal_tools.read_messages() == {}


@pytest.mark.parametrize("reason", [None, "the peer's proxy hangs up", "a start has failed"])
def test_when_the_healer_suspects_a_proxy_without_a_failed_page(played, reason):
    own, suspected = process_on(played, played.standby), []
    played.patch.setattr(
        lacks.Prober, "look", lambda _, __, hints: suspected.append(hints.is_suspected) or {}
    )
    if reason == "a start has failed":
        own._memory.tries.last_failure = "start failed"
        own._cluster = replace(own._cluster, is_started=False)
    elif reason:
        own._memory.hearing.heard = {"states": {"db:5432": lacks.HUNG_UP}}
    played.healers.look(played.pair, played.standby)
    assert suspected == [bool(reason)]


@pytest.mark.parametrize(
    ("active", "is_started", "heard", "hints"),
    [
        (None, True, {}, {"has_settings": False}),
        (["a"], True, {}, {"is_started_here": True}),
        (["a"], False, {}, {"is_suspected": True}),
        (["b"], True, {"states": {"cms:7182": lacks.THERE}}, {"has_settings": False}),
        (
            ["b"],
            True,
            {"states": {STORE: lacks.HANGS, "cms:7182": lacks.THERE}},
            {"has_settings": False, "peers_server": "cms:7182"},
        ),
    ],
)
def test_what_the_probes_are_told(of_agent, active, is_started, heard, hints):
    of_agent._cluster = active and Cluster("a", "b", 90, active, is_started)
    of_agent._cluster_mounts, of_agent._memory.hearing.heard = ["/etc"], heard
    of_agent._memory.tries.last_failure = "start failed"
    assert of_agent._hints() == lacks.Hints(peer_reaches=[], **hints)


def test_a_host_with_its_own_settings_probes_by_them_and_suspects_no_proxy_without_a_failure(
    of_agent,
):
    of_agent._cluster = Cluster("a", "b", 90, [], is_started=False)
    assert of_agent._hints() == lacks.Hints(peer_reaches=[])


def test_a_mount_that_has_failed_at_boot_is_made_when_the_filer_is_back(played):
    played.standby.flaws.add(Flaw.UNMOUNTED)
    played.standby.has_mount_failed_at_boot, played.site.has_filer = True, False
    live(played, 45)
    assert Flaw.UNMOUNTED in played.standby.flaws
    played.site.has_filer = True
    live(played, 60)
    assert Flaw.UNMOUNTED not in played.standby.flaws


def test_a_pause_that_has_just_begun_is_seen_before_a_mount(played):
    played.standby.flaws.add(Flaw.UNMOUNTED)
    played.standby.has_mount_failed_at_boot, played.site.has_filer = True, False
    live(played, 45)
    played.pair.set_maintenance("pause")
    played.site.has_filer = True
    live(played, 60)
    assert Flaw.UNMOUNTED in played.standby.flaws


def test_a_new_lack_is_told_at_once_with_the_packages_and_the_peer_reads_its_cluster(played):
    played.standby.flaws.add(Flaw.NO_PORT)
    live(played, 10)
    assert [count(played, each, "cibadmin") for each in played.pair.hosts] == [1, 1]
    assert count(played, played.standby, "7.4.4") == 1
    played.standby.version = "7.4.5"
    live(played, 10)
    assert count(played, played.standby, "7.4.5") == 0
    live(played, 30)
    assert count(played, played.standby, "7.4.5") == 1


def test_a_members_failure_is_told_with_its_name(of_agent):
    failure = {"resource": "fs", "task": "start", "node": "a", "reason": "error"}
    assert of_agent._describe(failure) == "fs: start failed on a: error"


@pytest.mark.parametrize(
    ("target", "is_probed"), [("../../disk/store", False), ("../../own", True)]
)
def test_a_link_to_what_pacemaker_mounts_isnt_probed(
    of_agent, tmp_path, monkeypatch, target, is_probed
):
    (tmp_path / "var/lib").mkdir(parents=True)
    (tmp_path / STORE.lstrip("/")).symlink_to(target)
    monkeypatch.setattr(healer, "HostFiles", lambda: HostFiles(str(tmp_path)))
    of_agent._cluster_mounts = ["/disk"]
    assert (STORE in of_agent._directories()) == is_probed


def test_no_start_is_tried_while_the_service_runs_on_the_other_host(played):
    played.pair.where, played.active.process = None, Process.NONE
    played.patch.setattr(played.pair, "tick", lambda: None)
    for host in played.pair.hosts:
        played.pair.failures[host, played.pair.resource] = "start"
    played.patch.setattr(played.pair, "clean_up", lambda *_: None)
    by_host = {played.active: [], played.standby: [("/proc/7", "java")]}
    played.patch.setattr(running, "find_processes", lambda *_: by_host[played.healers._host])
    live(played, 120)
    assert [count(played, each, "--cleanup") > 0 for each in by_host] == [False, True]
    by_host[played.standby].clear()
    live(played, 20)
    assert count(played, played.active, "--cleanup") == 1


@pytest.mark.parametrize(
    ("active", "is_started", "has_failed", "is_unknown"),
    [
        ([], False, True, True),
        ([], False, False, False),
        (["a"], False, True, False),
        (["b"], True, True, False),
    ],
)
def test_a_process_is_unknown_only_where_a_start_may_be_tried_again(
    of_agent, active, is_started, has_failed, is_unknown
):
    failures = {"a": Failure("start", "failed")} if has_failed else {}
    cluster = Cluster("a", "b", 90, active, is_started, failures=failures)
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(running, "find_processes", lambda *_: [("/proc/7", "cm")])
        assert of_agent._runs_unknown(cluster) == is_unknown


def test_a_host_of_the_management_service_reads_no_packages(of_agent, monkeypatch):
    monkeypatch.setattr(packages, "read_dpkg", None)
    assert of_agent._read_packages().versions == {}


# --- a tool that fails ---------------------------------------------------------------------------


def fail(played, host, words, error, times=1):
    left = [error] * times

    def run(*command, usual=heal_tools.run, **options):
        if left and played.healers._host is host and words in " ".join(command):
            failure = left.pop()
            if options.get("check") is False and isinstance(failure, subprocess.CalledProcessError):
                return ""
            raise failure
        return usual(*command, **options)

    played.patch.setattr(heal_tools, "run", run)


@pytest.mark.parametrize(
    "error",
    [
        subprocess.CalledProcessError(102, "tool"),
        subprocess.TimeoutExpired(["tool"], 20),
        KeyError("x"),
    ],
    ids=["no-cluster", "late", "unreadable"],
)
@pytest.mark.parametrize(
    "call", ["cibadmin", "--query --all --name cmha-lacks", "seconds --update"]
)
def test_one_failed_call_is_logged_and_delays_a_move_by_one_look(played, capsys, call, error):
    played.active.flaws.add(Flaw.NO_PORT)
    live(played, healers.SECONDS - 5)
    fail(played, played.standby, call, error)
    live(played, 25)
    assert (played.standby.has_points, len(played.reports)) == (True, 1)
    assert capsys.readouterr().out.count("a health check failed") == 1


@pytest.mark.parametrize("name", ["mgmt"])
def test_a_hung_agent_is_restarted_in_spite_of_a_failed_call(played):
    played.active.process = Process.HANGS
    fail(played, played.active, "attrd_updater", OSError("Cannot allocate memory"))
    live(played, LONG_ENOUGH)
    assert [each[0] for each in played.reports] == ["restart"]


def test_a_tool_that_keeps_failing_is_logged_once_and_named_for_status(played, capsys):
    fail(played, played.active, "crm_mon", subprocess.CalledProcessError(127, "crm_mon"), 30)
    live(played, 35)
    assert (played.notes[played.active]["trouble"], played.words[played.active]) == (None, "whole")
    live(played, 40)
    assert played.notes[played.active]["trouble"] == "crm_mon exited with code 127"
    assert played.words[played.active] == "off"
    live(played, 60)
    assert (played.notes[played.active]["trouble"], played.words[played.active]) == (None, "whole")
    assert len(capsys.readouterr().out.splitlines()) == 2


def test_a_failed_call_is_logged_without_its_arguments(played, capsys):
    error = subprocess.CalledProcessError(1, ["cibadmin", "--query"])
    fail(played, played.active, "cibadmin", error)
    live(played, 35)
    assert ": cibadmin exited with code 1\n" in capsys.readouterr().out


def test_a_stopped_cluster_is_no_trouble(played, capsys):
    played.pair.leave(played.standby)
    live(played, 90)
    assert capsys.readouterr().out.count("the cluster doesn't answer") == 1
    assert played.notes[played.standby]["trouble"] is None


def test_a_failed_query_for_packages_lets_no_newer_standby_pass(played):
    played.standby.version = "7.11.3"
    played.active.flaws.add(Flaw.NO_PORT)
    live(played, LONG_ENOUGH)
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(packages, "read_dpkg", lambda *_: packages.Installed({}, []))
        live(played, 5)
    assert "doesn't match the database's version" in played.healers.lines["cms2"]


# --- the standby's check after a death -----------------------------------------------------------


def has_died(played, host, seconds_unwatched=0):
    def load(*_):
        deaths = 1 if played.healers._host is host else 0
        return life.Record(deaths=deaths, looked=heal_note.now() - seconds_unwatched)

    played.patch.setattr(life, "load", load)


@pytest.mark.parametrize(
    ("flaw", "word", "is_surveyed"),
    [
        (None, "fit", True),
        (Flaw.NO_FILE, "unfit", True),
        (Flaw.NO_PORT, "unfit", False),
        ("newer", "unfit", False),
        (Flaw.NO_HEALER, "unknown", False),
    ],
)
def test_after_a_death_the_agent_learns_whether_the_standby_passes_the_gate(
    played, flaw, word, is_surveyed
):
    if flaw == "newer":
        played.standby.version = "7.11.3"
    elif flaw:
        played.standby.flaws.add(flaw)
    has_died(played, played.active)
    words = set()
    for _ in range(12):
        live(played, 5)
        words.add(played.notes[played.active]["standby"])
    assert (words, played.healers.surveys > 0) == ({"unknown", word}, is_surveyed)
    assert ("it won't fail over, because" in str(played.healers.lines["cms2"])) == (word == "unfit")
    assert (played.pair.where, played.reports) == (played.active, [])


@pytest.mark.parametrize("dead", ["active", "standby"])
def test_the_question_and_the_answer_of_a_dead_healer_run_out(played, dead):
    has_died(played, played.active)
    live(played, 40)
    assert played.notes[played.active]["standby"] == "fit"
    getattr(played, dead).flaws.add(Flaw.NO_HEALER)
    live(played, 50)
    if dead == "standby":
        assert played.notes[played.active]["standby"] == "unknown"
    else:
        assert not process_on(played, played.standby).is_alert


@pytest.mark.parametrize(("host", "seconds_unwatched"), [("standby", 0), ("active", 500)])
def test_old_deaths_leave_the_healers_idle(played, host, seconds_unwatched):
    has_died(played, getattr(played, host), seconds_unwatched)
    live(played, 40)
    assert (played.healers.are_idle, played.healers.surveys) == (True, 0)


@pytest.mark.parametrize(("flaw", "is_checked"), [(Flaw.HANGING, True), (Flaw.NO_PORT, False)])
def test_the_slow_checks_of_a_host_whose_mount_hangs_begin_earlier(played, flaw, is_checked):
    played.patch.setattr(healer.heal_constraint, "read_seconds", lambda _: 90)
    played.active.flaws.add(flaw)
    live(played, 50)
    assert (played.healers.surveys > 0) == is_checked


def test_the_resource_agent_learns_when_its_host_has_last_lacked_something(played):
    played.active.flaws.add(Flaw.NO_PORT)
    live(played, 10)
    played.active.flaws.clear()
    live(played, 10)
    assert [played.notes[each]["lacked"] > 0 for each in played.pair.hosts] == [True, False]


def test_a_death_makes_the_active_hosts_healer_look_more_often(played):
    has_died(played, played.active)
    live(played, 5)
    assert process_on(played, played.active).is_alert
