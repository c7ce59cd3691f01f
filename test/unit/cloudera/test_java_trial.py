"""What Java says to the server's options, up to the pair's report. The Java is the lab's stand-in;
test/booted/cloudera/test_real_jvm.py has a real one."""
# ruff: noqa: F811 (the fixture is imported)

import json
import math
import os
import time
from pathlib import Path

import pytest
from cloudera_host import DEFAULTS, world  # noqa: F401 (a fixture)

from _cmha.cloudera import java_options

OLD, NEW = "/usr/java/jdk", "/usr/lib/jvm/java-17"
STAND_IN = f'exec {Path(__file__).parents[2]}/lab/cloudera/java "$@"'
PERM_SIZE = "-XX:MaxPermSize=256m"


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
        (host.root / "proc/7/exe").symlink_to(f"{host.root}{OLD}/bin/java")
        ticks = math.ceil(time.clock_gettime(time.CLOCK_BOOTTIME) * os.sysconf("SC_CLK_TCK")) + 5
        host.write("/proc/7/stat", f"7 (java) S{' 0' * 18} {ticks}")
        later, clock = time.time() + 0.12, host.root / "proc/7/stat"
        while clock.stat().st_ctime < later:
            clock.touch()

    return change


ON_17 = [install(OLD, 17), start("-Xmx2G")]
ON_8 = [install(OLD, 8, "true"), options(PERM_SIZE), start(PERM_SIZE)]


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
    assert world.status("server", [*ON_17, add_line(line)])["health"] == health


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
