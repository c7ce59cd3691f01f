"""The constraint of a move of cmha's, beside a person's: Pacemaker's real tools on a CIB in a file."""

import os
import subprocess

import pytest

from _cmha.cib import configuration
from _cmha.host.pacemaker import crm, crm_resource, crm_scheduler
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
    <constraints><rsc_location id="l" rsc="cm" node="cms1" score="999999"/></constraints>
  </configuration>
  <status>{STATE.format(1)}{STATE.format(2)}</status>
</cib>
"""
PERSONS = {"id": "cli-prefer-cm", "resource": "cm", "node": "cms2"}


def run(command, *_, stdin=None, **__):
    done = subprocess.run(command, input=stdin, capture_output=True, text=True, check=False)
    return {"retcode": done.returncode, "stdout": done.stdout, "stderr": done.stderr}


@pytest.fixture(params=["pacemaker_tools", "pacemaker_3_tools"], autouse=True)
def _cluster(request, tmp_path, monkeypatch):
    monkeypatch.setenv("PATH", f"{request.getfixturevalue(request.param)}:{os.environ['PATH']}")
    (tmp_path / "cib.xml").write_text(CIB)
    monkeypatch.setenv("CIB_file", str(tmp_path / "cib.xml"))
    monkeypatch.setattr(cmha_bounded, "run", run)


def by_hand(verb):
    assert run(["crm_resource", verb, "--resource", "cm", "--node", "cms2"])["retcode"] == 0


def list_constraints():
    return configuration.move_constraints(crm.query())


def test_it_draws_the_service_and_is_known_as_cmhas():
    crm_resource.begin_move("cm", "cms1")
    crm_resource.begin_move("cm", "cms2")
    assert [each["where"] for each in crm_scheduler.effects(crm.query())] == ["cms2"]
    assert list_constraints() == [{**PERSONS, "is_own": True}]


def test_the_usual_command_clears_it():
    crm_resource.begin_move("cm", "cms2")
    by_hand("--clear")
    assert list_constraints() == []


def test_a_persons_move_replaces_it_and_is_not_cleared_as_cmhas():
    crm_resource.begin_move("cm", "cms2")
    by_hand("--move")
    crm_resource.clear("cm", only_own=True)
    assert list_constraints() == [PERSONS]


def test_a_persons_ban_stays_when_it_is_cleared():
    crm_resource.begin_move("cm", "cms2")
    by_hand("--ban")
    crm_resource.clear("cm", only_own=True)
    assert [each["id"] for each in list_constraints()] == ["cli-ban-cm-on-cms2"]
