"""What status makes of a fence device's answer, and when it doesn't ask the device."""

import contextlib
from types import SimpleNamespace

import pytest

from _cmha.fencing import passwords
from _cmha.host.fencing import cmha_fencing, device_check
from _cmha.host.pacemaker import crm
from _cmha.host.system import cmha_bounded
from _cmha.util import refused_logins
from _cmha.util.findings import WARNING, Finding, to_plain

NAME, AGENT = "fence-cms1", "stonith:fence_x"
# The seconds that it takes, and the answer
WORKS = 1, {"works": True, "why": None, "late": False}
REFUSES = (
    1,
    {
        "works": False,
        "why": Finding("cannot-fence", WARNING, "Unable to connect/login"),
        "late": False,
    },
)
GIVES_UP = (
    29,
    {
        "works": False,
        "why": Finding("cannot-fence", WARNING, "Connection timed out"),
        "late": False,
    },
)
LATE = (
    25,
    {
        "works": False,
        "why": Finding("cannot-fence", WARNING, "no answer within 25 s"),
        "late": True,
    },
)
CIB = f"""
<cib><configuration/><status><node_state uname="cms2"><lrm_resource id="{NAME}">
  <lrm_rsc_op operation="start" rc-code="0" last-rc-change="STARTED"/>
</lrm_resource></node_state></status></cib>
"""


@pytest.fixture
def host(monkeypatch, tmp_path, clock):
    """cms2, whose Pacemaker runs the device of cms1."""
    resource = {"agent": AGENT, "started": ["cms2"], "failed": False, "managed": True}
    its = SimpleNamespace(answer=WORKS, logins=0, started=1, is_in_health=True, resource=resource)
    its.cluster = {"resources": {NAME: resource}, "failures": [], "with_quorum": True}
    its.in_cib, its.in_pillar = {"password_script": str(tmp_path / NAME)}, {"password": "old"}
    pair = {"nodes": {"cms1": {}, "cms2": {}}}
    pillar = {"fencing": {"agent": "fence_x", "params": its.in_pillar}, "pairs": {"cms": pair}}

    def ask(*_, **__):
        its.logins += 1
        clock.sleep(its.answer[0])
        return its.answer[1]

    def fault(is_status=True):
        cib = CIB.replace("STARTED", str(int(its.started)))
        with refused_logins.backing_off(is_status):
            device = {"agent": AGENT, "params": its.in_cib}
            return to_plain(device_check.find_fault(NAME, device, "cms1", cib, 25, is_online=True))

    for owner, name, played in (
        (cmha_fencing, "ask", ask),
        (cmha_fencing, "__pillar__", {"cmha": pillar}),
        (cmha_fencing, "__grains__", {"id": "cms2"}),
        (passwords, "place", lambda: str(tmp_path)),
        (crm, "status", lambda: its.cluster),
        (crm, "node", lambda: "cms2"),
        (cmha_bounded, "patience", contextlib.nullcontext),
        (cmha_bounded, "hurried", lambda: its.is_in_health),
        (device_check, "time", clock),
        (refused_logins, "time", clock),
        (refused_logins, "_NOTES", tmp_path / "notes"),
    ):
        monkeypatch.setattr(owner, name, played)
    clock.sleep(1000)
    cmha_fencing.keep_passwords()
    its.fault = fault
    return its


def test_a_silent_device_stays_dead_while_pacemaker_tries_it_again(host):
    host.answer, host.resource["started"] = LATE, []
    assert host.fault() == "no answer within 25 s"


def test_a_slow_device_works_while_pacemaker_runs_it(host):
    host.answer = LATE
    host.cluster["failures"] = [{"resource": "another"}]
    assert host.fault() is None
    host.cluster["failures"] = [{"resource": NAME}]
    assert host.fault() == "no answer within 25 s"


@pytest.mark.parametrize(("where", "flag"), [("resource", "managed"), ("cluster", "with_quorum")])
def test_a_slow_device_works_while_pacemaker_may_not_start_it(host, where, flag):
    host.answer, host.resource["started"] = LATE, []
    getattr(host, where)[flag] = False
    assert host.fault() is None


def test_a_device_that_cmha_cannot_ask_counts_as_working(host):
    host.answer = (
        0,
        {
            "works": None,
            "why": Finding("cannot-fence", WARNING, "its secrets are Pacemaker's"),
            "late": False,
        },
    )
    assert host.fault() is None


def test_all_devices_are_down_only_if_pacemaker_runs_none(host):
    host.cluster["resources"]["second"] = {**host.resource, "started": []}
    assert not device_check.are_all_down()
    host.resource["failed"] = True
    assert device_check.are_all_down()


def test_a_password_that_pillar_has_replaced_is_not_sent(host):
    host.in_pillar["password"] = "new"
    assert (host.fault(), host.fault(is_status=False)) == (None, None)
    host.resource["started"] = []
    assert "pillar" in host.fault()
    assert host.logins == 0
    cmha_fencing.keep_passwords()
    assert (host.fault(), host.logins) == (None, 1)


@pytest.mark.parametrize("name", ["password", "secret_key"])
@pytest.mark.parametrize(("in_pillar", "logins"), [("new", 0), ("old", 1), ("********", 1)])
def test_a_replaced_secret_in_the_cib_is_not_sent(host, name, in_pillar, logins):
    host.in_cib, host.in_pillar[name] = {name: "old"}, in_pillar
    assert (host.fault(), host.logins) == (None, logins)


def test_the_check_before_a_fencing_tries_the_password_that_pacemaker_will_send(host):
    host.in_pillar["password"], host.is_in_health, host.answer = "new", False, REFUSES
    assert host.fault(is_status=False) == "Unable to connect/login"


@pytest.fixture
def refused(host, clock):
    """Status waits after refused logins, and the device would take the next one."""
    host.answer = REFUSES
    assert all(host.fault().startswith("Unable to connect/login") for _ in range(10))
    assert host.logins == 2
    host.answer = WORKS
    clock.sleep(10)
    assert host.fault()
    return host


def test_a_corrected_password_is_tried_at_once(refused):
    refused.in_pillar["password"] = "new"
    cmha_fencing.keep_passwords()
    assert refused.fault() is None


def test_a_command_tries_at_once_and_ends_the_wait(refused):
    assert (refused.fault(is_status=False), refused.fault()) == (None, None)


def test_a_start_of_the_device_by_pacemaker_ends_the_wait(refused, clock):
    refused.started = clock.time()
    assert refused.fault() is None


def test_a_device_that_does_not_answer_is_asked_each_time(host):
    host.answer = GIVES_UP
    assert [host.fault() for _ in range(5)] == ["Connection timed out"] * 5
    assert host.logins == 5


def test_a_missing_agent_is_no_refused_login(host):
    missing = Finding("fence-agent-missing", WARNING, "fence_x isn't installed", "install it")
    host.answer = 0, {"works": False, "why": missing, "late": False}
    assert [host.fault() for _ in range(3)] == [missing.line] * 3
    host.answer = WORKS
    assert host.fault() is None
