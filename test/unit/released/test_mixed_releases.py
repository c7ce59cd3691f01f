"""Status reads the health of a host that has today's modules, or those of the last release."""

import json
import os
import subprocess
import sys

import facts
import pytest
import releases
from asked_host import TOLD
from masters import PAIR
from salt.exceptions import CommandExecutionError

from _cmha.checks import status
from _cmha.master import answers, client
from _cmha.questions.table import DOOR
from _cmha.util.findings import WARNING, Finding

KNOWN = {"resource": "cm", "service": "cm-service", "port": 7180}
CIB = (
    '<cib><configuration><crm_config/><nodes/><resources><primitive id="cm" class="lsb" type="cm">'
    '<operations><op id="o" name="monitor" interval="30s"/></operations></primitive></resources>'
    "<constraints/></configuration><status/></cib>"
)
NO_AGENT = Finding("service-cannot-start", WARNING, "no agent")
# By question, an answer with each field that the library in the current directory knows
EXAMPLES = """
import json, sys
import shapes
json.dump({question: shapes.example(each) for question, each in shapes.SHAPES.items()}, sys.stdout)
"""


def fails(*_):
    raise CommandExecutionError("cms1: crm_mon fails; see its log")


# The active node, what the modules of cms1 say, and the codes of status
FAULTS = [
    ("cms2", {}, []),
    ("cms2", {"cmha_daemons.hanging": ["pacemaker-based"]}, ["daemon-stopped"]),
    ("cms2", {"cmha_daemons.hanging": ["pacemaker-execd"]}, ["daemon-restarting"]),
    ("cms2", {"cmha_daemons.missing": ["pacemaker-attrd"]}, ["daemon-missing"]),
    ("cms2", {"cmha_corosync.running": False, "cmha_daemons.lasts": True}, ["daemon-unreachable"]),
    ("cms2", {"crm.status": fails}, ["check-failed"]),
    (
        "cms2",
        {"cmha_resource_agent.seen": {**TOLD, "running": False, "fault": NO_AGENT}},
        ["standby-cannot-start"],
    ),
    ("cms1", {"cmha_daemons.hanging": ["pacemakerd"]}, ["daemon-stopped"]),
    ("cms2", {"cmha_daemons.hanging": ["pacemakerd"]}, ["daemon-stopped"]),
    (
        "cms1",
        {
            "cmha_resource_agent.seen": {
                **TOLD,
                "frozen": "its process 41 is stopped",
                "frozen_pid": 41,
            }
        },
        ["service-frozen"],
    ),
    (
        "cms2",
        {
            "cmha_daemons.other_versions": {"corosync": {"old": "3.1.6", "new": "3.1.7"}},
            "cmha_corosync.broken_links": [1],
            "cib_disk.outdated": ["0.1.0", "0.2.0"],
        },
        ["cib-not-saved", "corosync-link-down", "pillar-drift"],
    ),
]


@pytest.fixture
def cases(host, there):
    """For each fault, what both hosts answer: h1 by today's modules."""
    well, found = dict(there.says), []
    for active, says, _ in FAULTS:
        (standby,) = {"cms1", "cms2"} - {active}
        cluster = facts.answer("cmha_host.health")["cluster"]
        service = {**cluster["resources"]["cloudera-scm-server"], "roles": {active: "Started"}}
        resources = {"cm": {**service, "started": [active], "nodes": [active]}}
        cluster.update(resources=resources, failures=[], fencings=[])
        survival = {active: {"takes_over": standby, "why": []}}
        is_here = active == "cms1"
        there.says = {
            **well,
            "crm.query": CIB,
            "crm.status": cluster,
            "crm_forecast.survival": survival,
            "cmha_corosync.running": True,
            "cmha_page.answers": is_here,
            "cmha_resource_agent.seen": {**TOLD, "running": is_here},
            **says,
        }
        here = json.loads(json.dumps(host.health(KNOWN)))
        peer = facts.health(
            cluster, survival=survival, answers=not is_here, database=here["database"]
        )
        peer["service"]["running"] = not is_here
        found.append({"h1": here, "h2": peer})
    return found


def test_a_host_gives_the_code_of_each_fault(cases):
    codes = [[each.code for each in status.judge(PAIR, case, {})["findings"]] for case in cases]
    assert codes == [expected for *_, expected in FAULTS]


def test_a_host_sends_each_fault_once(cases):
    assert json.dumps(cases[1]["h1"]).count("pacemaker-based hangs") == 1


def test_the_master_demands_no_field_that_the_last_release_does_not_know(formula, tmp_path):
    printed = subprocess.check_output(
        [sys.executable, "-c", EXAMPLES],
        cwd=releases.unpack_utils(releases.LAST, tmp_path),
        env={**os.environ, "PYTHONPATH": str(formula / "test/support")},
    )
    examples = json.loads(printed)
    assert "cmha_host.health" in examples
    problems = {name: text for name, it in examples.items() if (text := answers.problem(name, it))}
    assert problems == {}, "declare a new field as Lately"


def test_a_pair_whose_hosts_are_further_behind_is_unknown_and_told_to_sync():
    returned = {"ret": f"'{DOOR}' is not available.", "retcode": 254}
    errors = {host: client._answer(host, "cmha_host.health", returned) for host in ("h1", "h2")}
    report = status.judge(PAIR, {}, errors)
    found = [(each.host, each.code, "sync" in each.advice) for each in report["findings"]]
    assert found == [("h1", "modules-missing", True), ("h2", "modules-missing", True)]
    assert report["health"] == "unknown"


def test_the_code_decides_and_not_the_wording():
    """While pacemakerd alone hangs, the standby takes over all the same."""
    survival = {"cms1": {"takes_over": "cms2", "why": []}}
    sent = {
        "code": "daemon-stopped",
        "text": "in other words",
        "advice": None,
        "subject": "pacemakerd",
    }
    answer = facts.health(None, survival=survival, hangs=[sent])
    peer = facts.health({"dc": "cms1"}, survival=survival)
    assert status.judge(PAIR, {"h1": peer, "h2": answer}, {})["survival"] == survival


@pytest.mark.parametrize("code", ["Bad Code", 'a"}', "", 7, "x" * 65])
def test_a_host_can_not_send_any_text_as_a_code(code):
    sent = {"code": code, "text": "", "advice": None, "subject": None}
    assert answers.problem("cmha_host.health", facts.answer("cmha_host.health", hangs=[sent]))
