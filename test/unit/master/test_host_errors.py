"""What a host raises reaches the master with cause and advice apart, whatever its words are."""

import json

import pytest
from salt.exceptions import CommandExecutionError

from _cmha.checks import host_findings
from _cmha.master import client
from _cmha.util.findings import ERROR, Finding
from _cmha.util.host_fault import HostFaultError


def arrive(returned, retcode=0):
    answer = {"ret": json.loads(json.dumps(returned)), "retcode": retcode}
    return client._answer("h1", "crm.started", answer)


def told(error):
    return [(each.code, each.host, each.text, each.advice) for each in error.findings]


@pytest.mark.parametrize("retcode", [0, 1])
def test_the_advice_may_begin_with_any_word(retcode):
    fault = HostFaultError("h1: the tool says: no; see above", "wait")
    error = arrive(host_findings.to_failure(fault), retcode)
    assert told(error) == [("host-error", "h1", "h1: the tool says: no; see above", "wait")]
    assert str(error) == str(fault)


def test_each_mistake_in_pillar_is_a_finding():
    mistakes = [Finding("pillar-invalid", ERROR, f"pillar {key}: no", "fix it") for key in "ab"]
    error = arrive(host_findings.to_failure(HostFaultError.of(mistakes)))
    assert told(error) == [("host-error", "h1", f"h1: pillar {key}: no", "fix it") for key in "ab"]


def test_what_a_tool_says_is_no_advice():
    error = arrive("ERROR: h1: crm_mon failed: bad; run away", retcode=1)
    assert told(error) == [("host-error", "h1", "h1: crm_mon failed: bad; run away", None)]


def test_a_failure_holds_no_command_to_a_terminal():
    (finding,) = arrive(host_findings.to_failure(HostFaultError("\x1b[2J", "\x1b[1H"))).findings
    assert finding.line.isprintable()


@pytest.mark.parametrize("failed", [[], ["a line"], [{"code": "x"}], True])
def test_an_answer_that_only_looks_like_a_failure_is_checked_as_an_answer(failed):
    assert [each.code for each in arrive({"failed": failed}).findings] == ["modules-outdated"]


@pytest.mark.parametrize(
    ("error", "advice"),
    [
        (HostFaultError("h1: no answer", "wait"), "wait"),
        (CommandExecutionError("h1: no answer"), None),
    ],
)
def test_a_check_that_fails_keeps_its_advice(error, advice):
    found = []
    with host_findings.catch(found, "h1"):
        raise error
    assert [(each.code, each.text, each.advice) for each in found] == [
        ("check-failed", "no answer", advice)
    ]
