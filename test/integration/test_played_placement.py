"""Where the played world puts the service, Pacemaker's scheduler puts it too."""

import itertools

import pytest
from played import world
from played.protection import Protection

from _cmha.cib import heal_constraint
from _cmha.pacemaker import crm_mon

# Of a host
MARKS = ("nothing", "points", "preferred", "failed start", "standby")


def played(marks, is_started):
    pair = world.Site(["cms"], protection=Protection.GUIDE).pairs["cms"]
    pair.where = pair.where if is_started else None
    for host, mark in zip(pair.hosts, marks):
        host.is_preferred, host.is_in_standby = mark == "preferred", mark == "standby"
        host.attributes = {heal_constraint.ATTRIBUTE: "90"} if mark == "points" else {}
        pair.failures.update({(host, pair.resource): "start"} if mark == "failed start" else {})
    return pair


def node_state(pair, number, host):
    values = dict(host.attributes, standby="on" if host.is_in_standby else "off")
    if (host, pair.resource) in pair.failures:
        values["fail-count-cm#start_0"] = "INFINITY"
    pairs = (
        f'<nvpair id="v{number}-{index}" name="{name}" value="{value}"/>'
        for index, (name, value) in enumerate(values.items())
    )
    return f"""<node_state id="{number}" uname="{host.name}" in_ccm="true" crmd="online" join="member"
        expected="member"><transient_attributes id="{number}"><instance_attributes id="a{number}">
        {"".join(pairs)}</instance_attributes></transient_attributes></node_state>"""


def cib_of(pair):
    (rule,) = heal_constraint.declare({"locations": {}}, "cm", 90)["locations"][heal_constraint.ID][
        "rules"
    ]
    preferences = (
        f'<rsc_location id="p-{each.name}" rsc="cm" node="{each.name}" score="{world.PREFERENCE}"/>'
        for each in pair.hosts
        if each.is_preferred
    )
    states = (node_state(pair, number, host) for number, host in enumerate(pair.hosts, 1))
    return f"""<cib validate-with="pacemaker-3.0" epoch="1" admin_epoch="0" num_updates="0" have-quorum="1"
      dc-uuid="1" crm_feature_set="3.16.1"><configuration><crm_config><cluster_property_set id="o">
      <nvpair id="f" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
      <nodes><node id="1" uname="cms1"/><node id="2" uname="cms2"/></nodes>
      <resources><primitive id="cm" class="lsb" type="cm"><meta_attributes id="m">
      <nvpair id="s" name="resource-stickiness" value="{world.STICKINESS}"/></meta_attributes></primitive>
      </resources><constraints>{"".join(preferences)}<rsc_location id="heal" rsc="cm">
      <rule id="r" score="{rule["score"]}"><expression id="e" attribute="{heal_constraint.ATTRIBUTE}"
      operation="gte" value="90" type="number"/></rule></rsc_location></constraints></configuration>
      <status>{"".join(states)}</status></cib>"""


@pytest.mark.parametrize("is_started", [True, False])
def test_the_scheduler_agrees(cib_file, is_started):
    injected = ["--op-inject", "cm_start_0@cms1=0"] if is_started else []
    for marks in itertools.product(MARKS, repeat=2):
        pair = played(marks, is_started)
        cib_file.path.write_text(cib_of(pair))
        words = ("--simulate", "--output-as=xml", "--xml-file", str(cib_file.path), *injected)
        after = crm_mon.after_simulation(cib_file.run("crm_simulate", *words))
        assert after["cm"]["started"] == ([pair.target.name] if pair.target else []), marks
