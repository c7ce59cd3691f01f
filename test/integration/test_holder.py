"""The holder in the marks of a pause and of an orchestration: Pacemaker's real tools on a CIB in a file."""

import os
import re
from functools import partial

import pytest
from salt.exceptions import CommandExecutionError

from _cmha.cib import holder, pause_mark
from _cmha.host.system import cmha_bounded

STATE = '<node_state id="{0}" uname="cms{0}" in_ccm="true" crmd="online" join="member" expected="member"/>'
CIB = f"""
<cib admin_epoch="0" epoch="1" num_updates="0" crm_feature_set="3.16.1" validate-with="pacemaker-3.9"
     have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config><cluster_property_set id="cib-bootstrap-options">
      <nvpair id="p" name="stonith-enabled" value="false"/>
    </cluster_property_set></crm_config>
    <nodes><node id="1" uname="cms1"/><node id="2" uname="cms2"/></nodes>
    <resources><primitive id="cm" class="ocf" provider="pacemaker" type="Dummy"/></resources>
    <constraints><rsc_location id="l" rsc="cm" node="cms2" score="1"/></constraints>
    <tags><tag id="cmha-start-guard"><obj_ref id="cm"/></tag></tags>
  </configuration>
  <status>{STATE.format(1)}{STATE.format(2)}</status>
</cib>
"""
PAUSE = {"by": "ann", "since": "2026-11-24T12:00:00Z", "reason": "a&holder=cms1"}
MARK = pause_mark.encode(**PAUSE)
# How each mode begins and ends, and its mark with the holder cms2
MODES = {
    "pause": ("cmha_pause.begin", [MARK], "cmha_pause.end", f"{MARK}&holder=cms2"),
    "orchestration": (
        "cmha_maintenance.enter",
        [],
        "cmha_maintenance.leave",
        "was-unset&holder=cms2",
    ),
}


@pytest.fixture(params=["pacemaker_tools", "pacemaker_3_tools"])
def started(request, cib_file, monkeypatch, replaced):
    """The resource runs on cms2."""
    monkeypatch.setenv("PATH", f"{request.getfixturevalue(request.param)}:{os.environ['PATH']}")
    cib_file.path.write_text(CIB)
    after = cib_file.path.with_name("after.xml")
    cib_file.run("crm_simulate", "--simulate", "--live-check", "--save-output", str(after))
    cib_file.path.write_text(after.read_text())
    replaced("crm_resource.wait", lambda seconds: True)  # a file has no transitions
    return cib_file


@pytest.fixture
def probes(started, monkeypatch):
    """For each probe: its node, and the mark at that time."""
    seen, run = [], cmha_bounded.run

    def note_probe(command, *arguments, **options):
        if "--refresh" not in command:
            return run(command, *arguments, **options)
        return seen.append((command[-1], holder.find_mark(started.text())))

    monkeypatch.setattr(cmha_bounded, "run", note_probe)
    return seen


def forget_service(cib_file):
    cib_file.path.write_text(re.sub(r"<lrm_rsc_op [^>]*/>", "", cib_file.text()))


@pytest.mark.parametrize("mode", MODES)
def test_the_holder_comes_and_goes_with_its_mark(started, salt_modules, probes, mode):
    begin, arguments, end, stored = MODES[mode]
    salt_modules["cmha_host.ask"](begin, *arguments)
    mark = holder.find_mark(started.text())
    assert (mark.value, mark.holder) == (stored, "cms2")
    assert pause_mark.in_force(started.text()) == (PAUSE if mode == "pause" else None)
    salt_modules["cmha_host.ask"](end)
    assert (re.findall("holder|maintenance", started.text()), probes) == ([], [])


@pytest.mark.parametrize("mode", MODES)
def test_a_stopped_service_is_probed_when_nobody_may_start_it_any_more(
    started, salt_modules, probes, mode
):
    begin, arguments, end, _ = MODES[mode]
    salt_modules["cmha_host.ask"](begin, *arguments)
    forget_service(started)
    salt_modules["cmha_host.ask"](end)
    assert [(node, mark.holder) for node, mark in probes] == [("cms2", None)]
    assert "maintenance" not in started.text()


@pytest.mark.parametrize(("is_running", "expected"), [(True, "cms2"), (False, "cms1")])
def test_the_masters_holder_stays_only_where_pacemaker_has_none(
    started, salt_modules, is_running, expected
):
    if not is_running:
        forget_service(started)
    salt_modules["cmha_host.ask"]("cmha_pause.begin", holder.put(MARK, "cms1"))
    assert holder.find_mark(started.text()).value == f"{MARK}&holder={expected}"


def test_an_orchestration_adds_the_holder_to_the_mark_of_an_earlier_release(started, salt_modules):
    for name, value in {"maintenance-mode": "true", "cmha-maintenance": "was-no"}.items():
        started.run("crm_attribute", "--name", name, "--update", value)
    assert holder.find_mark(started.text()).holder is None
    salt_modules["cmha_host.ask"]("cmha_maintenance.enter")
    assert holder.find_mark(started.text()).holder == "cms2"
    salt_modules["cmha_host.ask"]("cmha_maintenance.leave")
    assert started.run("crm_attribute", "--name", "maintenance-mode", "--quiet").strip() == "no"


def test_a_resume_does_not_end_a_pause_that_has_stopped_the_service_again(
    started, salt_modules, probes
):
    begin, end = (
        partial(salt_modules["cmha_host.ask"], f"cmha_pause.{each}") for each in ("begin", "end")
    )
    begin(pause_mark.with_stop(MARK, "1"))
    begin(pause_mark.with_stop(pause_mark.encode("bob", "", None), "2"))
    with pytest.raises(CommandExecutionError, match="meanwhile"):
        end("1")
    assert pause_mark.in_force(started.path.read_text()) == PAUSE
    assert end("2")
