"""What the screen shows of a pair, and what it leaves to verbose=True."""

import copy

import facts
import pytest
from status_reports import PAIR, SITUATIONS, pair

from _cmha.checks import brief, status, status_heal
from _cmha.cloudera import jdbc
from _cmha.util.findings import WARNING, Finding

HOSTS = [node["id"] for node in PAIR["nodes"]]


@pytest.mark.parametrize("situation", SITUATIONS)
def test_a_pair_with_findings_never_has_an_empty_screen(situation):
    report = pair(situation)
    assert bool(brief.select(PAIR, report)) == bool(report["findings"])


def unmounted(host, path):
    return Finding(
        "directory-not-mounted", WARNING, f"{path} is away on {host}", None, host, subject=path
    )


@pytest.mark.parametrize(
    ("found", "lines"),
    [
        ("a/x a/y b/x b/y", ["/x is away on host-a; the same for /y, and on host-b"]),
        ("a/x a/y b/x", ["/x is away on host-a; the same for /y", "/x is away on host-b"]),
        ("a/x", ["/x is away on host-a"]),
    ],
)
def test_what_is_alike_is_one_line(found, lines):
    findings = [unmounted(f"host-{each[0]}", each[1:]) for each in found.split()]
    assert [each.text for each in brief.select(PAIR, pair("good", findings=findings))] == lines


@pytest.mark.parametrize("is_starting", [True, False])
def test_a_start_that_the_cib_has_lost_is_still_pacemakers(is_starting):
    answers = dict(zip(HOSTS, copy.deepcopy(SITUATIONS["runs nowhere"])))
    answers[HOSTS[0]]["service"].update(running=True, is_starting=is_starting)
    codes = {each.code for each in status.judge(PAIR, answers, {})["findings"]}
    assert ("service-in-transition" in codes) == is_starting
    assert any(each.startswith("started-by-hand") for each in codes) != is_starting


@pytest.mark.parametrize(
    ("more", "heals", "is_told"),
    [({"reach": None}, True, True), ({}, True, False), ({"reach": None}, False, False),
     ({"reach": None, "late": {"lookup": "db"}}, True, False)],
)  # fmt: skip
def test_status_says_where_healing_is_blind(more, heals, is_told):
    needs = {**facts.NEEDS, "server": {"database": {"host": "", "name": "ALIAS"}}, **more}
    fact = {"needs": needs, "self_heal": {"runs": True, "line": None} if heals else None}
    assert len(status_heal.warn_of_blind_spot(PAIR, {"a": fact, "b": fact})) == is_told


@pytest.mark.parametrize(
    "url", ["jdbc:oracle:thin:@tcps:db:2484/scm", "jdbc:aws-wrapper:postgresql://db:2484/scm"]
)
def test_more_urls_have_an_address(url):
    assert jdbc.parse(url)[1:] == (["db:2484"], "scm")


def with_fault_of_both(situation, code):
    report = pair(situation)
    faults = {host: Finding(code, "error", f"{host} has a fault", None, host) for host in HOSTS}
    fitness = {host: {"fit": False, "findings": [each]} for host, each in faults.items()}
    return {**report, "fitness": fitness, "findings": [*report["findings"], *faults.values()]}


@pytest.mark.parametrize(
    ("situation", "fault", "first"),
    [
        ("started twice", "database-unreachable", "service-runs-twice"),
        ("no answer", "java-missing", "service-not-answering"),
        ("no answer", "database-unreachable", "database-unreachable"),
        ("runs nowhere", "java-missing", "java-missing"),
    ],
)
def test_what_comes_first(situation, fault, first):
    assert brief.select(PAIR, with_fault_of_both(situation, fault))[0].code == first
