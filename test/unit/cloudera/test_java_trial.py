"""What Java says to the server's options, up to the pair's report. The Java is the lab's stand-in;
test/booted/cloudera/test_real_jvm.py has a real one."""
# ruff: noqa: F811 (the fixture is imported)

import json
import math
import os
import shutil
import subprocess
import time
from pathlib import Path

import pytest
from cloudera_host import DEFAULTS, world  # noqa: F401 (a fixture)

from _cmha.checks import heal_check, next_start, status
from _cmha.cloudera import host_files, java_options

OLD, NEW = "/usr/java/jdk", "/usr/lib/jvm/java-17"
STAND_IN = f'exec {Path(__file__).parents[2]}/lab/cloudera/java "$@"'
PERM_SIZE = "-XX:MaxPermSize=256m"
NOTE = "/var/run/cmha-java.json"
# What Cloudera's script adds for Java 8
OWN_COLLECTOR = ("-XX:+UseConcMarkSweepGC", "-XX:+UseParNewGC")


def install(home, major, script=STAND_IN, on=(0, 1)):
    def change(*hosts):
        for host in (hosts[each] for each in on):
            program = f'#!/bin/sh\necho "$*" >>{host.root}/asked\n{script}\n'
            host.write(f"{home}/bin/java", program, 0o755)
            host.write(f"{home}/release", f'JAVA_VERSION="{major}.0.1"\n')

    return change


def options(text, on=(0, 1)):
    return lambda *hosts: [hosts[each].write(DEFAULTS, f'CMF_JAVA_OPTS="{text}"\n') for each in on]


def add_line(line):
    return lambda *hosts: [host.add(DEFAULTS, f"{line}\n") for host in hosts]


def start(*words):
    """The server starts on the first host, after all earlier changes and before all later ones."""

    def change(host, _):
        command = (f"{OLD}/bin/java", *words, "com.cloudera.server.cmf.Main", "")
        host.write("/proc/7/cmdline", "\0".join(command))
        (host.root / "proc/7/exe").unlink(missing_ok=True)
        (host.root / "proc/7/exe").symlink_to(f"{host.root}{OLD}/bin/java")
        ticks = math.ceil(time.clock_gettime(time.CLOCK_BOOTTIME) * os.sysconf("SC_CLK_TCK")) + 5
        host.write("/proc/7/stat", f"7 (java) S{' 0' * 18} {ticks}")
        later, clock = time.time() + 0.12, host.root / "proc/7/stat"
        while clock.stat().st_ctime < later:
            clock.touch()

    return change


ON_17 = [install(OLD, 17), start("-Xmx2G")]
ON_8 = [install(OLD, 8, "true"), options(PERM_SIZE), start(PERM_SIZE)]
# Cloudera's script has left the option out
WITHOUT_PERM_SIZE = [install(OLD, 17), options(f"{PERM_SIZE} -Xmx2G"), start("-Xmx2G")]
ONLY_WARNED = {host: [("java-refuses", "warning")] for host in "ab"}


def found(report):
    return {
        host: [(each["code"], each["severity"]) for each in its["findings"]]
        for host, its in report["fitness"].items()
    }


def questions(world):
    return [host.text("/asked").splitlines() for host in world.hosts.values()]


def remove_old_java(*hosts):
    for host in hosts:
        host.remove(f"{OLD}/bin/java")


@pytest.mark.parametrize(
    ("changes", "quoted"),
    [
        ([*ON_17, options("-Xmx8GB")], "Invalid maximum heap size: -Xmx8GB"),
        ([*ON_17, add_line("JAVA_TOOL_OPTIONS=-XX:+UseConcMarkSweepGC")], "UseConcMarkSweepGC"),
        ([*ON_8, install(OLD, 17)], "Unrecognized VM option 'MaxPermSize=256m'"),
        ([*ON_8, install(NEW, 17), add_line(f"JAVA_HOME={NEW}")], "MaxPermSize"),
        ([*ON_8, install(NEW, 17), remove_old_java], "MaxPermSize"),
    ],
    ids=["heap", "old collector", "Java updated in place", "new JAVA_HOME", "Java replaced"],
)
def test_a_refusal_by_java_on_both_hosts_is_certain_and_quoted(world, changes, quoted):
    report = world.status("server", changes)
    (finding,) = report["findings"]
    assert (finding["code"], quoted in finding["text"]) == ("java-refuses", True)
    assert [each["fit"] for each in report["fitness"].values()] == [False, False]


def test_a_refusal_by_the_standbys_java_leaves_the_active_host_fit(world):
    report = world.status("server", [*ON_8, install(OLD, 17, on=[1])])
    assert ("java-refuses", "error") in found(report)["b"]
    assert report["fitness"].get("a", {"fit": True})["fit"]


def test_a_corrected_option_ends_the_refusal(world):
    assert world.status("server", [*ON_17, options("-Xmx8GB")])["health"] == "poor"
    assert found(world.status_after("server", [options("-Xmx8G")])) == {}


def test_an_unchanged_site_asks_only_the_standbys_java_and_only_once(world):
    assert found(world.status("server", ON_17)) == found(world.status_after("server", [])) == {}
    assert list(map(len, questions(world))) == [0, 1]


def test_an_option_that_the_start_script_leaves_out_is_no_fault_and_hides_none(world):
    changes = [install(OLD, 17), options(f"{PERM_SIZE} -Xmx2G"), start("-Xmx2G")]
    assert found(world.status("server", changes)) == {}
    assert found(world.status_after("server", [options(f"{PERM_SIZE} -Xmx4G")])) == {}
    (line,) = world.status_after("server", [options(f"{PERM_SIZE} -Xmx4GB")])["problems"]
    assert ("-Xmx4GB" in line, "MaxPermSize" in line) == (True, False)


def test_a_refusal_is_only_a_warning_while_no_server_runs(world):
    report = world.status("server", [install(OLD, 17), options(PERM_SIZE)])
    assert found(report) == {host: [("java-refuses", "warning")] for host in "ab"}


@pytest.mark.parametrize(
    "script",
    [
        "echo Error: could not find libjava.so; exit 1",
        "[ $1 != -Xmx2G ] || { echo Could not reserve enough space for object heap; exit 1; }",
        "kill -KILL 0",
    ],
    ids=["fails without options too", "lacks memory", "is killed"],
)
def test_a_java_that_fails_for_another_cause_refuses_no_option(world, script):
    assert found(world.status("server", [*ON_17, install(OLD, 17, script)])) == {}
    assert all(questions(world))


@pytest.mark.parametrize(
    ("line", "health"),
    [
        (f"if is_8; then\n  CMF_JAVA_OPTS={PERM_SIZE}\nfi", "good"),
        (f"case $V in 8) CMF_JAVA_OPTS={PERM_SIZE} ;; esac", "good"),
        (f"is_8 && export CMF_JAVA_OPTS={PERM_SIZE}", "good"),
        (f"if true; then . /etc/more; fi\n# if in doubt\nCMF_JAVA_OPTS={PERM_SIZE}", "poor"),
    ],
)
def test_options_under_a_condition_cause_no_refusal(world, line, health):
    world.status("server", ON_17)
    assert world.status_after("server", [add_line(line)])["health"] == health


@pytest.mark.parametrize("line", [f"false && JAVA_HOME={NEW}", f"JAVA_HOME={NEW}\n. /etc/java.sh"])
def test_a_java_home_that_may_not_hold_causes_no_refusal(world, line):
    assert world.status("server", [install(NEW, 17), *ON_8, add_line(line)])["health"] == "good"


def test_a_switch_that_is_taken_back_is_not_tried():
    given = ["-XX:+UseG1GC", "-XX:-UseG1GC", "-XX:+UseParallelGC"]
    assert java_options.select_harmless(given) == ["-XX:+UseParallelGC"]


def test_pillar_switches_the_question_to_java_off(world):
    report = world.status("server", [*ON_17, options(PERM_SIZE)], skipped=["java"])
    assert (found(report), questions(world)) == ({}, [[], []])


def test_java_gets_no_secret_path_or_command_and_touches_no_heap(world):
    text = (
        "-Xms8g -Dpassword=hunter2 -agentlib:jdwp=address=8000 -Xloggc:/tmp/gc -XX:+AlwaysPreTouch @more "
        "-XX:OnError=reboot -XX:ArchiveClassesAtExit=1 -XX:+LogVMOutput -XX:+UseG1GC -XX:NewRatio=2"
    )
    world.status("server", [*ON_17, options(text)])
    asked = "-Xms8g -XX:-LogVMOutput -XX:+UseG1GC -XX:NewRatio=2"
    assert questions(world)[0] == [
        f"{asked} -XX:-UsePerfData -XX:+SuppressFatalErrorMessage -version"
    ]
    assert "hunter2" not in json.dumps(world.needs)


@pytest.mark.parametrize(
    ("value", "selected"),
    [("-Xmx$(heap)m", []), ("-Xmx${HEAP:-4g}", ["-Xmx4g"]), ("$CMF_JAVA_OPTS -Xmx 4g", ["-Xmx"])],
)
def test_a_size_that_a_command_computes_is_not_tried(value, selected):
    settings = f'CMF_JAVA_OPTS="{value}"'
    assert java_options.select_harmless(java_options.split(settings), settings) == selected


@pytest.mark.parametrize(
    ("changes", "hosts"),
    [
        ([install(NEW, 17, on=[1]), *ON_8], "b"),
        ([*ON_8, install(NEW, 17)], "ab"),
        ([install(NEW, 17), *ON_8], ""),
        ([*ON_8, install(NEW, 17), add_line(f"JAVA_HOME={OLD}")], ""),
        ([*ON_8, install("/opt/jdk-17", 17)], ""),
        ([*ON_8, install("/usr/java/jdk1.7", 7)], ""),
    ],
    ids=["standby", "since the start", "passed over", "JAVA_HOME", "not searched", "older"],
)
def test_a_newer_java_that_the_next_start_may_take_gets_a_warning(world, changes, hosts):
    report = world.status("server", changes)
    assert found(report) == {host: [("java-mismatch", "warning")] for host in hosts}


# --- a certain refusal needs proof ---------------------------------------------------------------


@pytest.mark.parametrize(
    "change", [install(OLD, 17), options(f"{PERM_SIZE} -Xmx4G")], ids=["Java", "settings"]
)
def test_after_a_change_before_the_first_look_a_refusal_is_a_warning(world, change):
    report = world.status("server", [*WITHOUT_PERM_SIZE, change])
    assert (report["health"], found(report)) == ("good", ONLY_WARNED)
    assert found(world.status_after("server", [])) == ONLY_WARNED


def test_a_left_out_option_that_only_the_new_java_refuses_is_a_warning(world):
    world.status("server", [install(OLD, 11, "true"), *WITHOUT_PERM_SIZE[1:]])
    assert found(world.status_after("server", [install(OLD, 17)])) == ONLY_WARNED


def test_a_look_at_an_earlier_server_proves_nothing_of_the_running_one(world):
    world.status("server", ON_17)
    changes = [*WITHOUT_PERM_SIZE, add_line("# reviewed")]
    assert found(world.status_after("server", changes)) == ONLY_WARNED


def test_a_certain_refusal_is_not_hidden_by_an_unproven_one(world):
    report = world.status("server", [*WITHOUT_PERM_SIZE, options(f"{PERM_SIZE} -Xmx4GB")])
    (line,) = report["problems"]
    assert ("-Xmx4GB" in line, "MaxPermSize" in line) == (True, False)


@pytest.mark.parametrize(
    ("tolerated", "expected"),
    [([], ONLY_WARNED), (["Unrecognized VM option 'MaxPermSize=256m'"], {})],
)
def test_a_note_of_version_1_proves_only_what_it_lists(world, tolerated, expected):
    def store(host, _):
        host.write(NOTE, json.dumps({"version": 1, "answers": {"q": []}, "tolerated": tolerated}))

    changes = [*WITHOUT_PERM_SIZE, add_line("# reviewed"), store]
    assert found(world.status("server", changes)) == expected
    assert found(world.status_after("server", [])) == expected


# --- words that nothing has proven ---------------------------------------------------------------


def plan(world, host):
    """What a command says before it starts the server there."""
    doubts = next_start.list_doubts(status.judge(world.pair, world.facts, {}), host)
    return "\n".join(next_start.to_lines(world.pair["resource"], doubts))


def add_key(*hosts):
    for host in hosts:
        host.write("/etc/corosync/authkey", "k" * 256)


MALFORMED = {
    "-xmx8G": "-xmx",
    "-xx:+UseG1GC": "-xx:+UseG1GC",
    "--Xmx8G": "--Xmx",
    "Xmx8G": "word 2",
    "-Xmx8G-XX:+UseG1GC": "-Xmx",
    "-XX:+UseG1GC-Xmx8G": "-XX:+UseG1GC",
    "-XX:NewRatio=2-Xmx8G": "-XX:NewRatio",
    "\N{EN DASH}Xmx8G": "\N{EN DASH}Xmx",
    "-Xmx8G\N{NO-BREAK SPACE}-Xms1G": "-Xmx",
    "-Xmx8G\r": "-Xmx",
    "-XX:OnError='kill -9'": "word 3",
}
WELL_FORMED = (
    "-server -ea -Dsome.flag -Dplace=K\u00f6ln -Xlog:gc*:stdout -XX:HeapDumpPath=/tmp/a-b -Xss1m "
    "-verbose:gc --add-opens java.base/java.lang=ALL-UNNAMED --add-modules=java.sql -cp /opt "
    "-XX:MaxRAMPercentage=75.0 -XX:MaxHeapFreeRatio=70 -Xbootclasspath/a:/opt -Xrs "
    "-XX:FlightRecorderOptions:stackdepth=64"
)


@pytest.mark.parametrize(("word", "name"), MALFORMED.items())
def test_status_and_the_plan_name_a_word_without_the_form_of_an_option(world, word, name):
    report = world.status("server", [*ON_17, options(f"-Xmx2G {word}")])
    assert found(report) == {host: [("java-option-malformed", "warning")] for host in "ab"}
    for said in (" ".join(report["outlook"]), plan(world, "a"), plan(world, "b")):
        assert (name in said, "CMF_JAVA_OPTS" in said, "8G" in said) == (True, True, False)


@pytest.mark.skipif(not shutil.which("java"), reason="not applicable without a Java")
@pytest.mark.parametrize("text", [*MALFORMED, WELL_FORMED])
def test_a_real_java_agrees_on_the_forms(text, tmp_path):
    command = ["sh", "-c", "java $0 -version", text]
    done = subprocess.run(command, cwd=tmp_path, capture_output=True, check=False)
    assert (done.returncode == 0) == (text == WELL_FORMED)


def test_well_formed_words_that_java_was_not_asked_about_are_only_in_the_plan(world):
    assert found(world.status("server", [*ON_17, options(WELL_FORMED)])) == {}
    for said in (plan(world, "a"), plan(world, "b")):
        assert all(name in said for name in ("-Dplace", "-Xlog", "-XX:HeapDumpPath", "--add-opens"))
        assert not any(each in said for each in ("-Xss", "/tmp", "stdout", "ALL-UNNAMED"))


@pytest.mark.parametrize("keys", [[], [add_key]], ids=["no key", "key"])
def test_what_the_server_has_started_with_is_in_no_plan(world, keys):
    words = f"{WELL_FORMED} -Dpassword=hunter2 -Xloggc:/tmp/gc -novel7"
    changes = [*keys, install(OLD, 17), options(f"{PERM_SIZE} {words}"), start(*words.split())]
    world.status("server", changes)
    assert plan(world, "a") == plan(world, "b") == ""
    world.status_after("server", [options(f"-Xmx4G {PERM_SIZE} {words}")])
    assert plan(world, "a") == plan(world, "b") == ""


@pytest.mark.parametrize("keys", [[], [add_key]], ids=["no key", "key"])
@pytest.mark.parametrize(
    ("name", "on"), [("-Dmode", [0]), ("-Dmode", [1]), ("-Ddb.password", [0, 1])]
)
def test_a_new_value_is_in_the_plan_of_the_host_that_has_it(world, keys, name, on):
    changes = [*keys, install(OLD, 17), options(f"{name}=old"), start(f"{name}=old")]
    world.status("server", [*changes, options(f"{name}=new", on)])
    assert [number for number, host in enumerate("ab") if name in plan(world, host)] == on


def test_an_option_in_the_servers_environment_is_in_no_plan(world):
    def inherit(host, _):
        host.write("/proc/7/environ", "JAVA_TOOL_OPTIONS=-Da.b='c d'\0")

    line = add_line("export JAVA_TOOL_OPTIONS=\"-Da.b='c d'\"")
    assert found(world.status("server", [*ON_17, line])) == {}
    assert "-Da.b" in plan(world, "a")
    world.status_after("server", [inherit])
    assert plan(world, "a") == plan(world, "b") == ""


def test_a_heap_that_java_could_not_reserve_is_in_the_plan(world):
    script = "echo Could not reserve enough space for object heap; exit 1"
    world.status("server", [*ON_17, install(OLD, 17, script), options("-Xms800G")])
    assert "-Xms" in plan(world, "a")


@pytest.mark.parametrize(
    ("before", "own", "after", "is_named"),
    [
        ("", OWN_COLLECTOR, "-XX:+UseG1GC", True),
        ("", OWN_COLLECTOR, "-XX:-UseConcMarkSweepGC -XX:-UseParNewGC -XX:+UseG1GC", False),
        ("-XX:+UseParallelGC", (), "-XX:+UseG1GC", False),
    ],
    ids=["beside the script's", "the script's is switched off", "in place of the site's"],
)
def test_a_second_collector_is_in_the_plan(world, before, own, after, is_named):
    world.status("server", [install(OLD, 8, "true"), options(before), start(*own, *before.split())])
    assert world.status_after("server", [options(after)])["health"] == "good"
    for said in (plan(world, "a"), plan(world, "b")):
        assert ("UseG1GC" in said, "UseConcMarkSweepGC" in said) == (is_named, is_named)


@pytest.mark.parametrize(
    "text",
    [
        "-Dpassword=my sesame",
        "-Dpassword= sesame",
        "-Dpassword=my own -sesame",
        "-Dpassword=my -Dsesame=1",
        "-Dpassword=my -Xmxsesame",
        "-Dpassword:sesame",
        "-Dpasswordsesame",
        "-Dpasswordsesame==",
        "-Dssl.storepasssesame==",
        "-Ddb.pwsesame==",
        "-dpasswordsesame",
        "-Dlogin='my -sesame'",
        "-Dlogin=my -sesame",
        "\N{EN DASH}Dpassword=sesame",
        "-Xmx2G-Dpassword=sesame",
        "-Djavax.net.ssl.trustStore=/a.jks-Djavax.net.ssl.trustStorePassword=sesame",
    ],
)
def test_no_part_of_a_password_leaves_the_settings(world, text):
    world.status("server", [*ON_17, options(text)])
    assert "word 1" in plan(world, "a")
    assert "sesame" not in f"{world.needs} {questions(world)} {world.hosts['a'].text(NOTE)}"


def test_the_survey_that_pacemaker_logs_has_no_tag_of_a_word(world):
    world.status("server", [add_key, *ON_17])
    (word,) = world.needs["a"]["server"]["java_trial"]["words"]["given"]
    assert word["mark"] not in json.dumps(heal_check.for_peer({"needs": world.needs["a"]}, []))


@pytest.mark.parametrize("stream", [1, 2])
def test_a_programs_output_is_read_up_to_a_limit(monkeypatch, stream):
    monkeypatch.setattr(host_files, "_become_user", list)
    with pytest.raises(OSError, match="bytes"):
        host_files.HostFiles().run_as_user(["sh", "-c", f"head -c 9M /dev/zero >&{stream}"], 60)
