"""What objects of the CIB share by id-ref, with Pacemaker's real tools: who changes one leaves the others."""

import pytest
from salt.exceptions import CommandExecutionError

DUMMY = 'class="ocf" provider="pacemaker" type="Dummy"'
AGENT = "ocf:pacemaker:Dummy"
CIB = f"""
<cib admin_epoch="0" epoch="1" num_updates="0" crm_feature_set="3.16.1" validate-with="pacemaker-3.9">
  <configuration>
    <crm_config><cluster_property_set id="options">
      <nvpair id="fences" name="stonith-enabled" value="false"/>
    </cluster_property_set></crm_config>
    <nodes><node id="1" uname="cms1"/><node id="2" uname="cms2"/></nodes>
    <resources>
      <template id="t" {DUMMY}/>
      <primitive id="owner" {DUMMY}>
        <meta_attributes id="owner-meta"><nvpair id="rank" name="priority" value="3"/></meta_attributes>
        <instance_attributes id="p"><nvpair id="p-state" name="state" value="/x"/></instance_attributes>
        <operations id="ops"><op id="ops-monitor" name="monitor" interval="10s"/></operations>
      </primitive>
      <primitive id="borrower" {DUMMY}>
        <meta_attributes id-ref="owner-meta"/>
        <instance_attributes id="q"><nvpair id-ref="p-state" name="state"/></instance_attributes>
        <operations id-ref="ops"/>
      </primitive>
      <primitive id="made" template="t"/>
    </resources>
    <constraints>
      <rsc_location id="one" rsc="owner"><rule id="r" score="5">
        <expression id="e" attribute="#uname" operation="eq" value="cms1"/>
      </rule></rsc_location>
      <rsc_location id="other" rsc="borrower"><rule id-ref="r"/></rsc_location>
    </constraints>
  </configuration>
  <status/>
</cib>
"""


def primitive(name, **parts):
    return {"primitives": {name: {"agent": AGENT, **parts}}}


@pytest.fixture
def crm(cib_file, salt_modules):
    cib_file.path.write_text(CIB)
    return lambda function, *arguments: salt_modules[f"crm.{function}"](*arguments)


@pytest.mark.parametrize("changed", ["owner", "borrower"])
@pytest.mark.parametrize("parts", [{"meta": {"priority": "7"}}, {"params": {"state": "/y"}}])
def test_who_changes_a_shared_value_changes_no_other_object(crm, changed, parts):
    other = {"owner": "borrower", "borrower": "owner"}[changed]
    before = crm("export")["primitives"][other]
    crm("apply", primitive(changed, **parts))
    primitives = crm("export")["primitives"]
    (key,) = parts
    assert primitives[changed][key] == parts[key]
    # which set it has it from may have changed
    assert primitives[other].get("params") == before.get("params")
    assert crm("plan", primitive(changed, **parts))["summary"] == ["nothing differs"]
    assert crm("plan", primitive(other, meta={"priority": "3"}))["summary"] == ["nothing differs"]


@pytest.mark.parametrize(
    ("section", "gone", "left"),
    [("primitives", "owner", "borrower"), ("locations", "one", "other")],
)
def test_what_is_taken_out_leaves_the_others_what_they_had_from_it(
    crm, cib_file, section, gone, left
):
    crm("apply", {}, {section: [gone]})
    found = crm("export")
    assert gone not in found[section]
    assert found["locations"]["other"]["rules"][0]["score"] == "5"
    if section == "primitives":
        assert found[section][left]["params"] == {"state": "/x"}
        assert found[section][left]["operations"] == {"monitor": {"interval": "10s"}}
    assert 'id-ref="r"' not in cib_file.text()


@pytest.mark.parametrize("function", ["plan", "apply"])
def test_a_template_stays_while_something_is_made_from_it(crm, function):
    line = (
        "templates:t: is listed under absent, but this template is still used by made; remove each"
    )
    with pytest.raises(CommandExecutionError, match=line):
        crm(function, {}, {"templates": ["t"]})
    crm(function, {}, {"templates": ["t"], "primitives": ["made"]})
    crm(function, {"primitives": {"made": {"agent": AGENT}}}, {"templates": ["t"]})


def test_a_purge_takes_no_template_from_others(crm):
    crm("apply", {}, {}, ["templates"])
    assert list(crm("export")["templates"]) == ["t"]
