"""Where Pacemaker starts a stopped service at the end of a pause: its real tools on a CIB in a file."""

import os
import re

import pytest
from salt.exceptions import CommandExecutionError

from _cmha.cib import holder, pause_mark

STATE = '<node_state id="{0}" uname="cms{0}" in_ccm="true" crmd="online" join="member" expected="member"/>'
MARK = holder.put(pause_mark.encode("ann", "2026-11-24T12:00:00Z", None), "cms2")
CIB = f"""
<cib admin_epoch="0" epoch="1" num_updates="0" crm_feature_set="3.16.1" validate-with="pacemaker-3.9"
     have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config><cluster_property_set id="cib-bootstrap-options">
      <nvpair id="p" name="stonith-enabled" value="false"/>
      <nvpair id="m" name="maintenance-mode" value="true"/>
      <nvpair id="c" name="cmha-pause" value="{MARK.replace("&", "&amp;")}"/>
    </cluster_property_set></crm_config>
    <nodes><node id="1" uname="cms1"/><node id="2" uname="cms2"/></nodes>
    <resources><primitive id="cm" class="ocf" provider="pacemaker" type="Dummy"/></resources>
    <constraints>CONSTRAINT</constraints>
    <rsc_defaults><meta_attributes id="d">
      <nvpair id="s" name="resource-stickiness" value="STICKINESS"/>
    </meta_attributes></rsc_defaults>
  </configuration>
  <status>{STATE.format(1)}{STATE.format(2)}</status>
</cib>
"""
LOCATION = '<rsc_location id="{}" rsc="cm" node="{}" score="{}"/>'


@pytest.fixture(params=["pacemaker_tools", "pacemaker_3_tools"])
def paused(request, cib_file, monkeypatch):
    monkeypatch.setenv("PATH", f"{request.getfixturevalue(request.param)}:{os.environ['PATH']}")
    cib_file.path.write_text(CIB.replace("CONSTRAINT", "").replace("STICKINESS", "100"))
    return cib_file


def list_constraints(paused):
    return re.findall(r'<rsc_location[^>]* id="([^"]+)"', paused.text())


@pytest.mark.parametrize(
    ("constraint", "stickiness", "node"),
    [
        ("", "100", "cms2"),
        ("", "0", "cms2"),
        ("", "INFINITY", "cms2"),
        (LOCATION.format("home", "cms1", 50), "100", "cms2"),
        (LOCATION.format("home", "cms1", 200), "100", "cms1"),  # it would move there afterwards
        (LOCATION.format("cli-ban-cm-on-cms2", "cms2", "-INFINITY"), "100", "cms1"),
        (LOCATION.format("cli-prefer-cm", "cms1", "INFINITY"), "100", "cms1"),
    ],
)
def test_the_service_starts_where_it_would_have_stayed(  # noqa: PLR0917
    paused, salt_modules, replaced, constraint, stickiness, node
):
    paused.path.write_text(CIB.replace("CONSTRAINT", constraint).replace("STICKINESS", stickiness))
    before, planned = list_constraints(paused), []
    replaced(
        "crm_resource.wait",
        lambda _: planned.append(paused.run("crm_simulate", "--run", "--live-check")),
    )
    salt_modules["cmha_pause.end_and_start"]("cm", "cms2", 5)
    assert re.findall(r"Start +cm +\( *(\w+)", str(planned[0])) == [node]
    assert (list_constraints(paused), holder.find_mark(paused.text())) == (before, None)


@pytest.mark.parametrize("function", ["crm_resource.wait", "cmha_pause.end"])
def test_no_constraint_stays_after_an_error(paused, salt_modules, replaced, function):
    seen = []

    def fail(*_):
        seen.extend(list_constraints(paused))
        raise CommandExecutionError("no")

    replaced(function, fail)
    try:
        salt_modules["cmha_pause.end_and_start"]("cm", "cms2", 5)
    except CommandExecutionError:
        assert function == "cmha_pause.end"
    assert (seen, list_constraints(paused)) == (["cli-prefer-cm"], [])


def test_the_survivor_becomes_the_holder(paused, salt_modules, replaced):
    replaced("crm.node", lambda: "cms1")
    assert salt_modules["cmha_pause.note_off"]("cms2") is True
    mark = holder.find_mark(paused.text())
    assert (mark.holder, pause_mark.decode_off(mark.value)) == ("cms1", "cms2")
    assert pause_mark.decode(mark.value)["by"] == "ann"


def test_the_one_probe_comes_when_nobody_may_start_the_service_any_more(
    paused, salt_modules, replaced
):
    marks = []
    replaced("cmha_pause.probe", lambda _: marks.append(holder.find_mark(paused.text())))
    replaced("crm_resource.wait", lambda _: None)
    salt_modules["cmha_pause.end_and_start"]("cm", "cms2", 5, True)
    assert ([each.holder for each in marks], holder.find_mark(paused.text())) == ([None], None)


def test_a_probe_that_fails_leaves_the_pause_and_its_holder(paused, salt_modules, replaced):
    def fail(_):
        raise CommandExecutionError("no")

    replaced("cmha_pause.probe", fail)
    with pytest.raises(CommandExecutionError):
        salt_modules["cmha_pause.end_and_start"]("cm", "cms2", 5, True)
    assert (holder.find_mark(paused.text()).holder, list_constraints(paused)) == ("cms2", [])
