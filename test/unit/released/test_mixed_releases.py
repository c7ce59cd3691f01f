"""Status reads the health of a host that has today's modules, or those of the last release."""

import json
import subprocess
import sys
from pathlib import Path

import facts
import pytest
import releases
from asked_host import TOLD
from masters import PAIR
from salt.exceptions import CommandExecutionError

from _cmha.checks import status
from _cmha.master import answers, client
from _cmha.util.findings import WARNING, Finding, to_plain

KNOWN = {"resource": "cm", "service": "cm-service", "port": 7180}
CIB = (
    '<cib><configuration><crm_config/><nodes/><resources><primitive id="cm" class="lsb" type="cm">'
    '<operations><op id="o" name="monitor" interval="30s"/></operations></primitive></resources>'
    "<constraints/></configuration><status/></cib>"
)
# What the modules of the last release have answered, and what its own master has made of that
RECORDED = json.loads(
    (Path(__file__).parents[2] / f"data/released/health-{releases.LAST}.json").read_text()
)
NO_AGENT = Finding("service-cannot-start", WARNING, "no agent")
# The answers, with only the fields that the release's hosts have
RELEASED_HOSTS = """
import json, sys
from _cmha.util.host_facts import Health
json.dump([
    {host: {key: said[key] for key in said.keys() & Health.__annotations__} for host, said in case.items()}
    for case in json.load(sys.stdin)
], sys.stdout)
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


def printed_by(release, folder, program, given):
    library = releases.unpack_utils(release, folder)
    command = [sys.executable, "-c", program]
    return json.loads(
        subprocess.check_output(command, input=json.dumps(given), text=True, cwd=library)
    )


def test_a_host_gives_the_code_of_each_fault(cases):
    codes = [[each.code for each in status.judge(PAIR, case, {})["findings"]] for case in cases]
    assert codes == [expected for *_, expected in FAULTS]


def test_a_host_sends_each_fault_once(cases):
    assert json.dumps(cases[1]["h1"]).count("pacemaker-based hangs") == 1


def arrive(answer):
    return client._answer("h1", "cmha_host.health", {"ret": answer, "retcode": 0})


@pytest.mark.parametrize("case", RECORDED)
def test_of_a_host_of_the_last_release_status_says_what_that_release_said(case):
    answer, said = RECORDED[case]["answer"], RECORDED[case]["report"]
    report = to_plain(status.judge(PAIR, {"h1": arrive(answer)}, {"h2": "mute"}))
    report["codes"] = [each["code"] for each in report["findings"]]
    assert {key: report[key] for key in said} == said


@pytest.mark.parametrize(
    "spoiled",
    [{"findings": []}, {"findings": 7}, {"hangs": None}, {"survival": []}, {"unable": "x" * 9}],
)
def test_a_released_answer_whose_lines_lack_their_findings_is_refused(spoiled):
    error = arrive({**RECORDED["many"]["answer"], **spoiled})
    assert [each.code for each in error.findings] == ["modules-outdated"]


def test_a_host_of_an_older_release_is_told_to_sync(cases, tmp_path):
    (case,) = printed_by("f5937e2a", tmp_path, RELEASED_HOSTS, cases[:1])
    error = client._answer("h1", "cmha_host.health", {"ret": case["h1"], "retcode": 0})
    assert [each.code for each in error.findings] == ["modules-outdated"]
    assert "salt h1 saltutil.sync_all" in str(error)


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
