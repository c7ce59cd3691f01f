"""The one door of a host: whom it answers, and how a fault goes through it."""

import pytest
from salt.exceptions import CommandExecutionError

from _cmha.host import door
from _cmha.master import client
from _cmha.util.host_fault import HostFaultError


@pytest.fixture
def module(load_file, monkeypatch):
    monkeypatch.setattr(door, "digest_code", lambda: "ours")
    return load_file("_modules/cmha_host.py", salt={"door.answer": door.answer})


def received(question, ask):
    try:
        returned = {"ret": ask(), "retcode": 0}
    except CommandExecutionError as error:
        returned = {"ret": f"ERROR: {error}", "retcode": 1}
    return client._answer("h1", question, returned)


def test_a_question_gets_its_own_arguments_and_none_of_the_jobs(module, monkeypatch):
    monkeypatch.setattr("_cmha.host.pacemaker.crm.started", lambda resource, seen: [resource, seen])
    assert module.ask("crm.started", "cm", seen="x", code="ours", __pub_jid="7") == ["cm", "x"]


@pytest.mark.parametrize(("question", "code"), [("crm.running", "another"), ("os.system", None)])
def test_other_modules_or_an_unknown_question_ask_for_a_sync(module, question, code):
    assert client.is_outdated(received(question, lambda: module.ask(question, code=code)))


def test_the_master_gets_the_advice_of_a_fault_and_a_template_gets_the_error(module, monkeypatch):
    def fail():
        raise HostFaultError("h1: no cluster runs; or it hangs", "start it")

    monkeypatch.setattr("_cmha.host.pacemaker.crm.running", fail)
    (finding,) = received("crm.running", lambda: module.ask("crm.running", __pub_jid="7")).findings
    assert (finding.text.count("or it hangs"), finding.advice) == (1, "start it")
    assert module.__context__ == {"retcode": 1}
    with pytest.raises(HostFaultError):
        module.ask("crm.running")
