"""The mark of a pause, and the cause of a restart: Pacemaker's real tools on a CIB in a file."""

import os

import pytest

from _cmha.cib import last_operation, pause_mark

STATE = '<node_state id="{0}" uname="cms{0}" in_ccm="true" crmd="online" join="member" expected="member"/>'
CIB = f"""
<cib admin_epoch="0" epoch="1" num_updates="0" crm_feature_set="3.16.1" validate-with="pacemaker-3.9"
     have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config><cluster_property_set id="cib-bootstrap-options">
      <nvpair id="p" name="stonith-enabled" value="false"/>
    </cluster_property_set></crm_config>
    <nodes><node id="1" uname="cms1"/><node id="2" uname="cms2"/></nodes>
    <resources><primitive id="cm" class="ocf" provider="pacemaker" type="Dummy">
      <instance_attributes id="i"><nvpair id="s" name="passwd" value="secret"/></instance_attributes>
      <meta_attributes id="m"><nvpair id="r" name="resource-stickiness" value="100"/></meta_attributes>
    </primitive></resources>
    <constraints/>
  </configuration>
  <status>{STATE.format(1)}{STATE.format(2)}</status>
</cib>
"""


@pytest.fixture(params=["pacemaker_tools", "pacemaker_3_tools"])
def started(request, cib_file, monkeypatch, replaced):
    """The resource runs on cms2. After a stop, Pacemaker would start it on cms1."""
    monkeypatch.setenv("PATH", f"{request.getfixturevalue(request.param)}:{os.environ['PATH']}")
    there = '<constraints><rsc_location id="l" rsc="cm" node="cms2" score="1"/></constraints>'
    cib_file.path.write_text(CIB.replace("<constraints/>", there))
    after = cib_file.path.with_name("after.xml")
    cib_file.run("crm_simulate", "--simulate", "--live-check", "--save-output", str(after))
    cib_file.path.write_text(after.read_text().replace('score="1"', 'score="0"'))
    replaced("crm.node", lambda: "cms2")
    replaced("crm.settled", lambda: True)
    return cib_file


def actions(effects):
    return [(each["action"], each["what"], each["where"]) for each in effects]


def test_a_restart_is_foreseen_in_its_place(library, started, salt_modules):
    before = started.text()
    assert library("crm_scheduler.effects", before) == []
    assert actions(salt_modules["cmha_host.ask"]("cmha_restart.effects", "cm")) == [
        ("Restart", "cm", "cms2")
    ]
    assert started.text() == before


def test_what_a_restart_writes_makes_pacemaker_restart(library, started, salt_modules, replaced):
    def pacemaker_acts():
        foreseen.extend(library("crm_scheduler.effects", started.text()))
        started.path.write_text(started.text().replace(last_operation.OUTDATED, "1" * 32))

    foreseen = []
    replaced("crm.settled", pacemaker_acts)
    assert salt_modules["cmha_host.ask"]("cmha_restart.restart", "cm") is True
    assert actions(foreseen) == [("Restart", "cm", "cms2")]


def test_a_pause_comes_and_goes(started, salt_modules, replaced):
    replaced("crm_resource.wait", lambda seconds: True)
    pause = {"by": "ann", "since": "2026-11-24T12:00:00Z", "reason": "'\"\n<&> $(id) " + "ä" * 9000}
    started.run("crm_attribute", "--name", "cmha-maintenance", "--update", "was-unset")
    salt_modules["cmha_host.ask"]("cmha_pause.begin", pause_mark.encode(**pause))
    assert pause_mark.in_force(salt_modules["cmha_host.ask"]("crm.query")) == pause
    assert salt_modules["cmha_host.ask"]("cmha_pause.end") is True
    assert "maintenance" not in started.text() and "cmha-pause" not in started.text()
    assert salt_modules["cmha_host.ask"]("cmha_pause.end") is False
