"""A master and a host understand each other's health while one has the modules of the last release."""

import json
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

KNOWN = {"resource": "cm", "service": "cm-service", "port": 7180}
CIB = (
    '<cib><configuration><crm_config/><nodes/><resources><primitive id="cm" class="lsb" type="cm">'
    '<operations><op id="o" name="monitor" interval="30s"/></operations></primitive></resources>'
    "<constraints/></configuration><status/></cib>"
)
# By its own code: whether it takes the answer of h1, and what it says of the pair
RELEASED_MASTER = """
import json, sys
from _cmha.checks import status
from _cmha.master import answers
pair, cases = json.load(sys.stdin)
json.dump([
    [answers.problem("cmha_host.health", facts["h1"]), status.judge(pair, facts, {})["problems"]]
    for facts in cases
], sys.stdout)
"""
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
        {"cmha_resource_agent.seen": {**TOLD, "running": False, "fault": "no agent"}},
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


@pytest.fixture
def released_master(tmp_path, cases):
    return printed_by(releases.LAST, tmp_path, RELEASED_MASTER, [PAIR, cases])


def test_a_host_gives_the_code_of_each_fault(cases):
    codes = [[each.code for each in status.judge(PAIR, case, {})["findings"]] for case in cases]
    assert codes == [expected for *_, expected in FAULTS]


def test_the_released_master_takes_todays_answers_and_says_the_same(cases, released_master):
    today = [[None, status.judge(PAIR, case, {})["problems"]] for case in cases]
    assert released_master == today


def test_todays_master_finds_the_same_faults_on_hosts_of_the_last_release(cases, tmp_path):
    codes = []
    for case in printed_by(releases.LAST, tmp_path, RELEASED_HOSTS, cases):
        assert answers.problem("cmha_host.health", case["h1"]) is None
        codes.append([each.code for each in status.judge(PAIR, case, {})["findings"]])
    assert codes == [expected for *_, expected in FAULTS]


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
    answer = facts.health(None, survival=survival, hangs=["in other words"], findings=[sent])
    peer = facts.health({"dc": "cms1"}, survival=survival)
    assert status.judge(PAIR, {"h1": peer, "h2": answer}, {})["survival"] == survival


@pytest.mark.parametrize("code", ["Bad Code", 'a"}', "", 7, "x" * 65])
def test_a_host_can_not_send_any_text_as_a_code(code):
    sent = {"code": code, "text": "", "advice": None, "subject": None}
    assert answers.problem("cmha_host.health", facts.answer("cmha_host.health", findings=[sent]))
