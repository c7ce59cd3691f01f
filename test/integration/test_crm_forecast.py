"""What the scheduler foresees, and what it finds in the way: Pacemaker's real tools on a CIB in a file."""

import contextlib
import os
import re

import pytest
from salt.exceptions import CommandExecutionError

from _cmha.host.answers import crm_forecast
from _cmha.host.system import cmha_bounded
from _cmha.util.findings import WARNING, Finding, lines

OPERATION = (
    '<lrm_rsc_op id="cm_last_0" operation_key="cm_{0}_0" operation="{0}" crm_feature_set="3.16.1" '
    'transition-key="3:1:0:b" transition-magic="0:{1};3:1:{1}:b" call-id="5" rc-code="{1}" op-status="0" '
    'interval="0" last-rc-change="1700000000"/>'
)
HISTORY = (
    '<lrm id="{0}"><lrm_resources><lrm_resource id="cm" class="ocf" provider="pacemaker" type="Dummy">{1}'
    "</lrm_resource></lrm_resources></lrm>"
)
STATE = (
    '<node_state id="{0}" uname="cms{0}" in_ccm="true" crmd="online" join="member" expected="member">'
    '{1}<transient_attributes id="{0}"><instance_attributes id="status-{0}">{2}</instance_attributes>'
    "</transient_attributes></node_state>"
)
CIB = """
<cib admin_epoch="0" epoch="1" num_updates="0" crm_feature_set="3.16.1" validate-with="pacemaker-3.9"
     have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config><cluster_property_set id="cib-bootstrap-options">
      <nvpair id="p1" name="no-quorum-policy" value="ignore"/>
      <nvpair id="p2" name="stonith-enabled" value="false"/>
    </cluster_property_set></crm_config>
    <nodes><node id="1" uname="cms1"/><node id="2" uname="cms2"/></nodes>
    <resources><primitive id="cm" class="ocf" provider="pacemaker" type="Dummy"/></resources>
    <constraints/>
  </configuration>
  <status>STATES</status>
</cib>
"""


def cib(transient="", there=("monitor", 7), first=1):
    states = sorted(
        (("1", ("start", 0), ""), ("2", there, transient)), key=lambda state: state[0] != str(first)
    )
    return CIB.replace(
        "STATES",
        "".join(
            STATE.format(number, HISTORY.format(number, OPERATION.format(*said)), attributes)
            for number, said, attributes in states
        ),
    )


FENCED = cib().replace('"stonith-enabled" value="false"', '"stonith-enabled" value="true"')


@pytest.fixture
def survival(cib_file, library):
    cib_file.path.write_text(cib())
    return lambda: library("crm_forecast.survival", "cm")["cms1"]


def test_a_pair_that_survives(survival):
    assert survival() == {"takes_over": "cms2", "why": []}


def meta(**values):
    values = {name.replace("_", "-"): value for name, value in values.items()}
    return {"primitives": {"cm": {"agent": "ocf:pacemaker:Dummy", "meta": values}}}


def properties(**values):
    return {"properties": {name.replace("_", "-"): value for name, value in values.items()}}


def location(name, rsc="cm", node="cms2", score="-INFINITY", **rest):
    return {"locations": {name: {"rsc": rsc, "node": node, "score": score, **rest}}}


def attribute(**values):
    return {"node_attributes": {"cms2": values}}


OTHER = {"primitives": {"other": {"agent": "ocf:pacemaker:Dummy"}}}
STOPPED = {
    "primitives": {"other": {"agent": "ocf:pacemaker:Dummy", "meta": {"target-role": "Stopped"}}}
}
ZONE_B = {"attribute": "zone", "operation": "eq", "value": "b"}
ZONE = {
    "locations": {"zone": {"rsc": "cm", "rules": [{"score": "-INFINITY", "expressions": [ZONE_B]}]}}
}
WITH_OTHER = {"colocations": {"with": {"rsc": "cm", "with-rsc": "other", "score": "INFINITY"}}}


SHARED = {
    "primitives": {
        "other": {
            "agent": "ocf:pacemaker:Dummy",
            "meta_sets": {"s": {"score": 1, "values": {"is-managed": False}}},
        }
    }
}


def merged(*parts):
    found = {}
    for part in parts:
        for section, values in part.items():
            found.setdefault(section, {}).update(values)
    return found


@pytest.fixture
def declare(salt_modules):
    return lambda *parts: salt_modules["crm.apply"](merged(*parts))


HARMLESS = [
    meta(target_role="Started"),
    meta(resource_stickiness=5000),
    meta(migration_threshold=1),
    location("rather", node="cms1", score=50),
    STOPPED,
    properties(node_health_strategy="only-green"),
    attribute(zone="b"),
]


@pytest.mark.parametrize("declared", HARMLESS)
def test_what_is_in_nobodys_way(survival, declare, declared):
    declare(declared)
    assert survival() == {"takes_over": "cms2", "why": []}


PROPERTY = "the cluster property "
NO_QUORUM = "the surviving node would have no quorum"
NO_DEVICE = "no working fence device can fence the other node"
IN_THE_WAY = [
    ([meta(is_managed=False)], ["cm has the meta attribute is-managed=false; crm_resource --resource cm"]),
    ([meta(maintenance=True)], ["cm has the meta attribute maintenance=true; crm_resource --resource cm"]),
    ([{"rsc_defaults": {"is-managed": False}}], ["rsc_defaults has is-managed=false; crm_attribute"]),
    ([properties(maintenance_mode=True)], [f"{PROPERTY}maintenance-mode is true; crm_attribute --name"]),
    ([location("never")], ["the constraint never prevents the start: location "
"(cm cms2 -INFINITY); cibadmin"]),
    ([attribute(standby="on")], ["cms2 has the attribute standby=on; crm_attribute --node cms2"]),
    ([attribute(maintenance="true")], ["cms2 has the attribute maintenance=true; crm_attribute --node cms2"]),
    (
        [location("here", node="cms1", score=100), properties(symmetric_cluster=False)],
        [f"{PROPERTY}symmetric-cluster is false"],
    ),
    (
        [attribute(zone="b"), ZONE],
        ["cms2 has the attribute zone=b; crm_attribute --node cms2 --name 'zone' --lifetime forever"],
    ),
    ([properties(no_quorum_policy="stop")], [f"{NO_QUORUM}, and no-quorum-policy is stop"]),
    ([properties(no_quorum_policy="freeze")], [f"{NO_QUORUM}, and no-quorum-policy is freeze"]),
    ([OTHER, location("never", rsc="other"), WITH_OTHER], ["the constraint never prevents the start"]),
    (
        [{"tickets": {"tk": {"ticket": "site", "rsc": "cm", "loss-policy": "freeze"}}}],
        ["the constraint tk prevents the start: ticket (cm site); crm_ticket --ticket site --grant"],
    ),
    # two at once, each of which would do
    (
        [location("never"), meta(is_managed=False)],
        ["cm has the meta attribute is-managed=false", "the constraint never prevents the start"],
    ),
]  # fmt: skip


@pytest.mark.parametrize(("declared", "why"), IN_THE_WAY)
def test_what_is_in_the_way_is_found(survival, declare, declared, why):
    declare(*declared)
    found = survival()
    assert found["takes_over"] is None
    assert len(found["why"]) == len(why)
    for line, begin in zip(sorted(found["why"]), sorted(why)):
        assert line.startswith(begin)


TWICE = {"is-managed": False}


@pytest.mark.parametrize(
    ("declared", "identifier"),
    [
        (
            [meta(is_managed=False), {"groups": {"g": {"members": ["cm"], "meta": TWICE}}}],
            "g-meta_attributes",
        ),
        (
            [
                SHARED,
                {
                    "primitives": {
                        "cm": {"agent": "ocf:pacemaker:Dummy", "meta_sets": {"s": "id-ref"}}
                    }
                },
            ],
            "s",
        ),
    ],
)
def test_what_is_not_the_only_one_of_its_name_is_taken_away_by_its_id(
    survival, declare, cib_file, declared, identifier
):
    """By its name, Pacemaker's tools would take away another one, or none."""
    declare(*declared)
    (line,) = [each for each in survival()["why"] if f'id="{identifier}-is-managed"' in each]
    command = line.rpartition("; ")[2]
    assert command == f"cibadmin --delete --xml-text '<nvpair id=\"{identifier}-is-managed\"/>'"
    cib_file.run("sh", "-c", command)
    assert f'id="{identifier}-is-managed"' not in cib_file.text()


NVPAIR = '<nvpair id="status-2-{0}" name="{0}" value="{1}"/>'


@pytest.mark.parametrize(
    ("name", "value", "declared", "line"),
    [
        ("fail-count-cm#start_0", "INFINITY", {}, "cm has failed on cms2 (fail count "
"INFINITY); fix the cause"),
        (
            *("fail-count-cm#monitor_30000", "3", meta(migration_threshold=2)),
            "cm has failed on cms2 (fail count 3)",
        ),
        (
            *("#health-disk", "red", properties(node_health_strategy="only-green")),
            "cms2 has the attribute #health-disk=red",
        ),
        (
            *("standby", "on", {}),
            "cms2 has the attribute standby=on; crm_attribute --node cms2 --name 'standby' --lifetime reboot",
        ),
        # of the passing one, crm node ready knows nothing
        (
            *("maintenance", "true", {}),
            "cms2 has the attribute maintenance=true; crm_attribute --node cms2 --name 'maintenance' --life",
        ),
    ],
)  # fmt: skip
def test_what_is_gone_with_the_next_boot(began_with, name, value, declared, line):
    found = began_with(cib(NVPAIR.format(name, value)), declared)
    assert (found["takes_over"], len(found["why"])) == (None, 1)
    assert found["why"][0].startswith(line)


@pytest.fixture
def began_with(survival, cib_file, declare):
    def ask(text, *declared):
        cib_file.path.write_text(text)
        declare(*declared)
        return survival()

    return ask


def test_with_manual_fencing_the_standby_is_foreseen_and_the_wait_is_left_to_the_master(
    began_with, library
):
    device = '<primitive id="cmha-manual-fencing" class="stonith" type="fence_cmha_manual"/>'
    found = began_with(FENCED.replace("<resources>", f"<resources>{device}"))
    assert found == {"takes_over": "cms2", "why": []}
    (line,) = library("crm_forecast.unfenced", "cms2")
    assert line.startswith("nothing can fence a host")


def test_fencing_without_a_device(began_with):
    found = began_with(FENCED)
    assert found == {
        "takes_over": None,
        "why": [f"{NO_DEVICE}, and stonith-enabled is true"],
    }


@pytest.mark.parametrize(
    ("name", "line"),
    [
        (
            "no-quorum-policy",
            f"{NO_QUORUM}, and no-quorum-policy isn't set, so it defaults to stop",
        ),
        ("stonith-enabled", f"{NO_DEVICE}, and stonith-enabled isn't set, so it defaults to true"),
    ],
)
def test_a_property_that_nobody_has_set(began_with, name, line):
    found = began_with(re.sub(rf'<nvpair id="p." name="{name}".*?/>', "", cib()))
    assert (found["takes_over"], len(found["why"])) == (None, 1)
    assert found["why"] == [line]


RULE = '<rule id="r" score="0"><date_expression id="d" operation="lt" end="2020-01-01"/></rule>'


def test_what_a_rule_has_switched_off_is_not_set(began_with):
    """Pacemaker says whether fencing is on, not the text."""
    before = '<cluster_property_set id="cib-bootstrap-options">'
    found = began_with(cib().replace(before, before + RULE))
    assert found["takes_over"] is None
    assert [line.partition(" isn't set")[0] for line in found["why"]] == [
        f"{NO_QUORUM}, and no-quorum-policy",
        f"{NO_DEVICE}, and stonith-enabled",
    ]


def test_a_name_that_this_version_does_not_know_switches_nothing(began_with, salt_modules):
    found = began_with(
        cib().replace('"stonith-enabled" value="false"', '"fencing-enabled" value="false"')
    )
    if not salt_modules["crm.status"]()["fencing"]:
        assert found["takes_over"] == "cms2"  # a version that does
    else:
        assert found["why"][0].startswith(f"{NO_DEVICE}, and stonith-enabled isn't set")


REMOTE = (
    '<primitive id="r1" class="ocf" provider="pacemaker" type="remote"><instance_attributes id="ria">'
    '<nvpair id="rias" name="server" value="r1.example"/></instance_attributes></primitive>'
)
REMOTE_STATE = (
    '<node_state id="r1" uname="r1" remote_node="true" in_ccm="true" node_fenced="0"><lrm id="r1">'
    "<lrm_resources/></lrm></node_state></status>"
)


def test_a_remote_node_is_nobody_that_starts_something(began_with):
    """Nobody is left who could tell it to start something."""
    text = cib().replace(
        'uname="cms2" in_ccm="true" crmd="online"', 'uname="cms2" in_ccm="false" crmd="offline"'
    )
    text = text.replace("<resources>", f"<resources>{REMOTE}").replace("</status>", REMOTE_STATE)
    text = text.replace('<node id="2"', '<node id="r1" uname="r1" type="remote"/><node id="2"')
    text = text.replace("<lrm_resources>", f"<lrm_resources>{OF_REMOTE}", 1)
    assert began_with(text) == {"takes_over": None, "why": ["cms2 is offline"]}


OF_REMOTE = (
    '<lrm_resource id="r1" class="ocf" provider="pacemaker" type="remote">'
    + OPERATION.format("start", 0).replace("cm_", "r1_")
    + "</lrm_resource>"
)


def test_what_a_node_in_maintenance_runs_dies_with_it(began_with):
    """Where fencing is on: then it is the dying one that is in the way."""
    node, device = (
        '<node id="1" uname="cms1"/>',
        '<primitive id="fd" class="stonith" type="fence_x"/>',
    )
    kept = node.replace(
        "/>", '><instance_attributes id="i"><nvpair id="m" name="maintenance" value="true"/>'
    )
    text = cib().replace(node, f"{kept}</instance_attributes></node>")
    text = text.replace("<resources>", f"<resources>{device}")
    found = began_with(
        text.replace('"stonith-enabled" value="false"', '"stonith-enabled" value="true"')
    )
    assert found == {
        "takes_over": None,
        "why": [
            "cms1 has the attribute maintenance=true; crm_attribute --node cms1 --name 'maintenance' "
            "--lifetime forever --delete"
        ],
    }


def test_an_agent_that_wasnt_there_at_the_probe(survival, cib_file):
    cib_file.path.write_text(cib(there=("monitor", 5)))
    assert survival()["why"][0].startswith(
        "cm has failed on cms2; fix the cause, then run crm_resource --cleanup --resource cm"
    )


def test_a_node_that_is_not_there(survival, cib_file):
    cib_file.path.write_text(
        cib().replace(
            'uname="cms2" in_ccm="true" crmd="online"', 'uname="cms2" in_ccm="false" crmd="offline"'
        )
    )
    assert survival() == {"takes_over": None, "why": ["cms2 is offline"]}


def test_a_service_that_runs_nowhere_has_nothing_to_survive(cib_file, library):
    assert library("crm_forecast.survival", "cm") == {}
    cib_file.path.write_text(cib().replace('operation="start"', 'operation="stop"'))
    assert library("crm_forecast.survival", "cm") == {}


GROUP = {"primitives": {"ip": {"agent": "ocf:pacemaker:Dummy"}}, "groups": {"all": ["ip", "cm"]}}
CLONE = {"primitives": {"on": {"agent": "ocf:pacemaker:Dummy"}}, "clones": {"on-all": "on"}}
# each waits for the other, which Pacemaker calls an invalid transition; the rest goes on
CIRCLE = cib().replace("</resources>", "".join(
    f'<primitive id="{each}" class="ocf" provider="pacemaker" type="Dummy"/>' for each in "ab"
) + "</resources>").replace("<constraints/>", (
    '<constraints><rsc_order id="o1" first="a" then="b"/><rsc_order id="o2" first="b" then="a"/>'
    "</constraints>"
))  # fmt: skip


@pytest.fixture
def foreseen(library, salt_modules):
    return lambda: [
        library("crm_forecast.survival", "cm"),
        salt_modules["cmha_host.ask"]("crm_forecast.after_move", "cm", "cms2"),
    ]


@pytest.mark.parametrize(
    "case",
    [
        *((cib(), *parts) for parts, _ in IN_THE_WAY),
        *((cib(), part) for part in ({}, GROUP, CLONE, STOPPED)),
        (CIRCLE,),
        (FENCED,),
    ],
)
def test_the_scheduler_says_what_crm_mon_says_of_its_outcome(
    began_with, foreseen, salt_modules, replaced, case
):
    """Before Pacemaker 2.1 it doesn't say it as data, and the outcome is asked for."""
    began_with(*case)
    found, refused = foreseen(), []
    run = cmha_bounded.run

    def older(command, *arguments, **named):
        if command[0] == "crm_simulate" and "--output-as=xml" in command:
            refused.append(command)
            return {"retcode": 64, "stdout": "", "stderr": "Unknown option --output-as=xml"}
        return run(command, *arguments, **named)

    replaced("cmha_bounded.run", older)
    assert foreseen() == found
    assert refused


def test_nothing_was_touched(survival, cib_file):
    before = cib_file.text()
    survival()
    assert cib_file.text() == before


@pytest.mark.parametrize(
    ("declared", "where"),
    [
        ({}, ["cms2"]),
        (location("rather", node="cms1", score=50), ["cms1"]),
        (
            merged(location("rather", node="cms1", score=50), meta(resource_stickiness=100)),
            ["cms2"],
        ),
        (location("cli-prefer-cm", node="cms1", score="INFINITY"), ["cms2"]),
        (location("never"), ["cms1"]),
    ],
)
def test_where_it_is_after_a_move(began_with, salt_modules, cib_file, declared, where):
    began_with(cib(), declared)
    before = cib_file.text()
    assert salt_modules["cmha_host.ask"]("crm_forecast.after_move", "cm", "cms2") == where
    assert cib_file.text() == before


LEVEL = '<fencing-level id="l{0}" index="{0}" devices="{1}" {2}="{3}"/>'


def topology(*levels):
    found = "".join(LEVEL.format(*each) for each in levels)
    return cib().replace(
        "<constraints/>", f"<constraints/><fencing-topology>{found}</fencing-topology>"
    )


@pytest.mark.parametrize(
    ("levels", "why"),
    [
        ({}, []),
        ({"1": ["fd"]}, []),
        ({"1": ["fd", "nope"], "2": ["fd"]}, []),
        ({"1": ["fd", "nope"]}, ["level 1 is missing nope"]),
        ({"1": ["a", "b"], "2": ["c"]}, ["level 1 is missing a and b, level 2 is missing c"]),
        # ping only says whether fd may
        ({"1": ["ping", "fd"]}, []),
        ({"1": ["ping"], "2": ["ping", "a"]}, ["level 1 is missing ping, level 2 is missing a"]),
    ],
)
def test_what_a_topology_lacks(load_file, levels, why):
    lacking = load_file("host/answers/crm_forecast.py")._lacking
    said = lines(lacking("cms1", levels, {"fd"}, {"ping"}))
    assert [line.partition(": ")[2].partition(";")[0] for line in said] == why


WORKS, FAILS = None, Finding("cannot-fence", WARNING, "wrong password")
DEVICES = "".join(
    f'<primitive id="{name}" class="stonith" type="fence_x"/>' for name in ("fd", "fe")
)


@pytest.fixture
def unfenced(load_file):
    """Why cms1 wouldn't be fenced by cms2, whose devices answer so."""

    def found(answers, xml=None, slow=None, agent="fence_x", is_late=False):
        answers = dict(zip(("fd", "fe"), answers))
        listed = "".join(f" {name}\n" for name in answers)
        asked = iter(answers.values())

        def find_fault(name, device, target, xml, seconds, *, is_online):
            assert (device["agent"], target, is_online) == ("stonith:fence_x", "cms1", True)
            return next(asked)

        module = load_file(
            "host/answers/crm_forecast.py",
            salt={
                "crm.node": lambda: "cms2",
                "device_check.find_fault": find_fault,
                "device_check.are_all_down": lambda: all(answers.values()),
                "cmha_sbd.goes_by_quorum": lambda: False,
                "cmha_bounded.patience": contextlib.nullcontext,
                "sbd_devices.useless": lambda agent, params, time: slow if time == 60_000 else None,
                "cmha_bounded.run": lambda command, seconds=None: {
                    "late": is_late,
                    "retcode": 0,
                    "stdout": f"{listed}{len(answers)} fence devices found\n",
                    "stderr": "",
                },
            },
            grains={"id": "cms2"},
        )
        devices = DEVICES.replace("fence_x", agent)
        text = (xml or cib()).replace("<resources>", f"<resources>{devices}")
        return lines(module._unfenced("cms1", text, ["cms2"]))

    return found


@pytest.mark.parametrize(
    ("answers", "why"),
    [
        ([WORKS], []),
        ([FAILS, WORKS], []),
        ([FAILS], ["no responding fence device can fence cms1: fd: wrong password"]),
        (
            [FAILS, FAILS],
            ["no responding fence device can fence cms1: fd: wrong password; fe: wrong password"],
        ),
    ],
)
def test_a_device_has_to_answer(unfenced, answers, why):
    assert unfenced(answers) == why


def test_pacemakers_experience_decides_when_the_fencers_list_is_late(unfenced):
    """The fencer asks a device that has no pcmk_host_list for its nodes."""
    assert unfenced([WORKS], is_late=True) == []
    (line,) = unfenced([FAILS], is_late=True)
    assert line.startswith("no responding fence device can fence cms1")


def test_an_agent_that_only_helps_another_one_fences_nobody(unfenced):
    (line,) = unfenced([WORKS], agent="fence_kdump")
    assert line.endswith("fd: stonith:fence_kdump can't power off a host by itself")


def test_a_device_that_pacemaker_would_give_up_fences_nobody(unfenced):
    (line,) = unfenced([WORKS], slow=Finding("sbd-unfit", WARNING, "SBD waits 90 s"))
    assert line == "no responding fence device can fence cms1: fd: SBD waits 90 s"


@pytest.mark.parametrize("two_node", [True, False])
def test_sbd_without_a_disk_ends_the_host_that_is_left(load_file, two_node):
    module = load_file(
        "host/answers/crm_forecast.py",
        salt={
            "crm.node": lambda: "cms2",
            "crm.version": lambda: "2.1.5",
            "cmha_corosync.two_node": lambda: two_node,
            "cmha_sbd.goes_by_quorum": lambda: True,
        },
        utils={
            "fencing.in_cib.has_watchdog": lambda xml: not two_node,  # also where devices fence
            "fencing.in_cib.gives_watchdog_up": lambda xml: False,
            "util.versions.is_before": lambda one, other: True,
        },
    )
    why = lines(module._unfenced("cms1", "", ["cms2"]))
    assert [line.partition(":")[0] for line in why] == ["SBD runs without a disk"] * two_node


@pytest.mark.parametrize(
    ("alone", "two_node", "nodes", "ends"),
    [
        (False, False, 2, False),  # another fencing, or SBD with a disk
        (True, False, 2, True),  # the device doesn't vote
        (True, True, 2, True),
        (True, True, 1, False),
    ],
)
def test_who_ends_itself_when_the_other_one_is_stopped(  # noqa: PLR0917
    load_file, pure, alone, two_node, nodes, ends
):
    seen = {
        f"cms{number}": {"id": str(number), "online": True, "remote": False} for number in (1, 2)
    }
    seen["cms1"]["online"] = nodes == 2
    module = load_file(
        "host/answers/crm_forecast.py",
        salt={
            "cmha_sbd.goes_by_quorum": lambda: alone,
            "crm.node": lambda: "cms2",
            "crm.status": lambda: {"nodes": seen},
            "cmha_corosync.cmap": lambda: "",
            "cmha_corosync.two_node": lambda: two_node,
            "cmha_bounded.run": lambda command: {"stdout": "Quorum: 2\nFlags: Quorate Qdevice\n"},
        },
        utils={"corosync.votes.quorate_without": pure("corosync.votes").quorate_without},
    )
    assert module.ended_alone() is ends


@pytest.mark.parametrize(("version", "late"), [("2.1.7", True), ("2.1.8", False)])
def test_an_older_pacemaker_does_not_wait_for_a_slow_watchdog(load_file, pure, version, late):
    module = load_file(
        "host/answers/crm_forecast.py",
        salt={
            "crm.node": lambda: "cms2",
            "crm.version": lambda: version,
            "cmha_corosync.two_node": lambda: False,
            "cmha_sbd.goes_by_quorum": lambda: True,
        },
        utils={
            "fencing.in_cib.has_watchdog": pure("fencing.in_cib").has_watchdog,
            "fencing.in_cib.gives_watchdog_up": pure("fencing.in_cib").gives_watchdog_up,
            "util.versions.is_before": pure("util.versions").is_before,
        },
    )
    watchdog = (
        '<nvpair id="w" name="have-watchdog" value="true"/><nvpair id="t" name="{}" value="{}s"/>'
    )
    for seconds, told in ((72, late), (71, False)):
        said = watchdog.format("stonith-watchdog-timeout", seconds)
        xml = CIB.replace("</cluster_property_set>", f"{said}</cluster_property_set>")
        why = lines(module._unfenced("cms1", xml, ["cms2"]))
        assert [line.partition(" before")[0] for line in why] == ["fencing times out"] * told


def test_a_cluster_without_fencing_fences_nobody(cib_file, salt_modules):
    cib_file.path.write_text(cib())
    (fault,) = salt_modules["cmha_host.ask"]("crm_forecast.unfenced", "cms1")
    assert (fault["code"], fault["text"]) == ("cannot-fence", "fencing is off (stonith-enabled)")


def test_a_level_needs_all_of_its_devices_to_answer(unfenced):
    one = topology(("1", "fd,fe", "target", "cms1"))
    (line,) = unfenced([WORKS, FAILS], one)
    assert line.startswith(
        "no level of the fencing topology can fence cms1: level 1 is missing fe; see"
    )
    assert unfenced([WORKS, WORKS], one) == []
    two = topology(("1", "fe", "target", "cms1"), ("2", "fd", "target", "cms1"))
    assert unfenced([WORKS, FAILS], two) == []


def of_cms2(inner):
    return f'<rsc_location id="a" rsc="cm">{inner}</rsc_location>'


RULE_A = (
    '<rule id="r1" score="-INFINITY">'
    '<expression id="e1" attribute="#uname" operation="eq" value="cms2"/></rule>'
)
PAIR_M = (
    '<meta_attributes id="m"><nvpair id="m1" name="is-managed" value="false"/></meta_attributes>'
)


@pytest.mark.parametrize(
    ("before", "after", "why"),
    [
        # a rule that another constraint refers to: each keeps it from there
        (
            "<constraints/>",
            f'<constraints>{of_cms2(RULE_A)}<rsc_location id="b" rsc="cm"><rule id-ref="r1"/></rsc_location>'
            "</constraints>",
            ["the constraint a prevents the start", "the constraint b prevents the start"],
        ),
        # a set of resources that another constraint has too, and a tag that names the rule's own id
        (
            "<constraints/>",
            f'<constraints>{of_cms2(RULE_A)}<rsc_colocation id="c1" score="INFINITY"><resource_set id="s1">'
            '<resource_ref id="cm"/></resource_set></rsc_colocation><rsc_colocation id="c2" score="INFINITY">'
            '<resource_set id-ref="s1"/></rsc_colocation></constraints><tags><tag id="t"><obj_ref id="r1"/>'
            "</tag></tags>",
            ["the constraint a prevents the start"],
        ),
        # a constraint that a permission names
        (
            "<constraints/>",
            f'<constraints>{of_cms2(RULE_A)}</constraints><acls><acl_role id="o"><acl_permission id="o1" '
            'kind="read" reference="a"/></acl_role></acls>',
            ["the constraint a prevents the start"],
        ),
        # values that stand elsewhere
        (
            'type="Dummy"/></resources>',
            'type="Dummy"><meta_attributes id-ref="m"/></primitive><primitive id="x" class="ocf" '
            f'provider="pacemaker" type="Dummy">{PAIR_M}</primitive></resources>',
            ["cm has the meta attribute is-managed=false"],
        ),
        (
            'type="Dummy"/></resources>',
            'type="Dummy"><meta_attributes id="n"><nvpair id-ref="m1"/></meta_attributes></primitive>'
            f'<primitive id="x" class="ocf" provider="pacemaker" type="Dummy">{PAIR_M}</primitive>'
            "</resources>",
            ["cm has the meta attribute is-managed=false"],
        ),
    ],
)  # fmt: skip
def test_what_refers_to_something_else_by_its_id(began_with, before, after, why):
    text = cib()
    assert text.count(before) == 1
    found = began_with(text.replace(before, after))
    assert found["takes_over"] is None
    assert [line.partition(":")[0].partition(";")[0] for line in found["why"]] == why


@pytest.mark.parametrize("limit", ["", '<nvpair id="p4" name="shutdown-lock-limit" value="5min"/>'])
def test_a_lock_on_what_a_node_ran(began_with, limit):
    lock = f'<nvpair id="p3" name="shutdown-lock" value="true"/>{limit}</cluster_property_set>'
    found = began_with(cib().replace("</cluster_property_set>", lock))
    line = f"{PROPERTY}shutdown-lock is true; crm_attribute --name shutdown-lock --update false"
    assert found == {"takes_over": None, "why": [line]}


@pytest.mark.parametrize(("is_dc", "takes_over"), [("true", None), ("false", "cms2")])
def test_who_is_left_is_the_dc_then(began_with, is_dc, takes_over):
    rule = RULE_A.replace("#uname", "#is_dc").replace("cms2", is_dc)
    found = began_with(
        cib().replace("<constraints/>", f"<constraints>{of_cms2(rule)}</constraints>")
    )
    assert found["takes_over"] == takes_over


@pytest.mark.parametrize(
    ("before", "after", "why"),
    [
        (
            'uname="cms2" in_ccm="true" crmd="online"',
            'uname="cms2" in_ccm="true" crmd="offline"',
            "unclean",
        ),
        ("", NVPAIR.format("shutdown", "1700000000"), "shutting down"),
    ],
)
def test_one_that_is_about_to_go(began_with, before, after, why):
    text = cib().replace(before, after) if before else cib(after)
    text = text.replace('"stonith-enabled" value="false"', '"stonith-enabled" value="true"')
    assert began_with(text) == {"takes_over": None, "why": [f"cms2 is {why}"]}


# Each half of two nodes has quorum, as the guide has it, or none
TWO_NODE = r"Quorum: 1\nFlags: 2Node Quorate\nMembership information\n 1 1 cms1\n 2 1 cms2\n"
MAJORITY = TWO_NODE.replace("Quorum: 1", "Quorum: 2")


@pytest.mark.parametrize(
    ("gone", "joined", "quorate"),
    [
        ("1", ["joined", "joined"], True),
        ("1", ["joined", "left"], False),
        ("2", ["joined", "left"], True),
    ],
)
def test_of_two_nodes_the_one_that_is_left_has_quorum(load_file, gone, joined, quorate):
    """Corosync's tool for votes needs 18 ms to say the same."""
    module = load_file(
        "host/answers/crm_forecast.py",
        salt={
            "cmha_corosync.two_node": lambda: True,
            "cmha_corosync.members": lambda: {
                number: {"status": status} for number, status in enumerate(joined, 1)
            },
        },
    )
    assert module._quorate_without(gone) is quorate


@pytest.fixture
def goes_on(library, monkeypatch, tmp_path):
    """Whether cms1 goes on alone, when corosync-quorumtool says this of votes."""

    def asked(votes):
        tool = tmp_path / "corosync-quorumtool"
        tool.write_text(f"#!/bin/sh\nprintf '{votes}'\n")
        tool.chmod(0o755)
        monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
        return library("crm_forecast.stays", "cms1", "cm")

    return asked


@pytest.mark.parametrize(
    ("policy", "votes", "stays"),
    [
        ("ignore", MAJORITY, True),
        ("freeze", MAJORITY, True),
        ("stop", MAJORITY, False),
        ("stop", TWO_NODE, True),
    ],
)
def test_who_goes_on_alone(began_with, goes_on, policy, votes, stays):
    began_with(cib(), properties(no_quorum_policy=policy))
    assert goes_on(votes) is stays


@pytest.mark.parametrize(
    ("declared", "stays"),
    [
        ({"node_attributes": {"cms1": {"maintenance": True}}}, True),
        ({"node_attributes": {"cms2": {"maintenance": True}}}, False),
        (meta(requires="nothing"), True),
        (meta(requires="quorum"), False),
    ],
)
def test_what_is_not_pacemakers_to_stop_runs_on_without_quorum(
    began_with, goes_on, declared, stays
):
    """A cut network then gives two of them, as soon as the other node has started its own."""
    began_with(cib(), properties(no_quorum_policy="stop"), declared)
    assert goes_on(MAJORITY) is stays


def test_who_is_fenced_does_not_go_on(cib_file, goes_on):
    cib_file.path.write_text(FENCED)
    assert goes_on(TWO_NODE) is False


@pytest.mark.parametrize(("agent", "stays"), [("fence_scsi", True), ("fence_ipmilan", False)])
def test_who_is_fenced_by_what_ends_nobody_goes_on(cib_file, goes_on, agent, stays):
    device = f'<resources><primitive id="f" class="stonith" type="{agent}"/>'
    cib_file.path.write_text(FENCED.replace("<resources>", device, 1))
    assert goes_on(TWO_NODE) is stays


@pytest.mark.parametrize("requires", ["quorum", "nothing"])
def test_what_does_not_wait_for_fencing_runs_twice_until_then(
    library, cib_file, salt_modules, goes_on, requires
):
    """And it is started elsewhere, whatever the devices answer."""
    device = '<resources><primitive id="f" class="stonith" type="fence_ipmilan"/>'
    cib_file.path.write_text(FENCED.replace("<resources>", device, 1))
    salt_modules["crm.apply"](meta(requires=requires))
    assert goes_on(TWO_NODE) is True
    assert library("crm_forecast.survival", "cm")["cms1"]["takes_over"] == "cms2"


def test_a_node_that_only_the_configuration_knows_has_to_be_fenced_first(load_file, monkeypatch):
    module = load_file("host/answers/crm_forecast.py")
    monkeypatch.setattr(module, "_is_up", lambda node: not node["unclean"])
    unfenced = Finding("cannot-fence", WARNING, "nobody fences old")
    monkeypatch.setattr(module, "_unfenced", lambda name, *_, **__: [unfenced] * (name == "old"))
    nodes = {
        name: {"id": str(number), "unclean": name == "old", "remote": False}
        for number, name in enumerate(("cms1", "cms2", "old"), 1)
    }
    assert lines(module._not_fenced("cms1", nodes, "", ["cms2", "old"])) == [
        "nobody fences old; if old is no longer a node, run crm_node --force --remove 3"
    ]
    nodes["old"]["unclean"] = False
    assert module._not_fenced("cms1", nodes, "", ["cms2", "old"]) == []


def test_a_fencer_that_takes_its_time_is_waited_for(load_file):
    """It asks the devices whom they can fence, where nobody has said it."""
    asked = []

    def run(command, seconds=None):
        asked.append(seconds)
        late = {"late": True} if seconds is None else {}
        return {"retcode": 1, "stdout": "", "stderr": "0 fence devices found\n", **late}

    module = load_file(
        "host/answers/crm_forecast.py",
        salt={
            "crm.node": lambda: "cms2",
            "cmha_bounded.run": run,
            "cmha_bounded.patience": contextlib.nullcontext,
            "cmha_sbd.goes_by_quorum": lambda: False,
        },
        grains={"id": "cms2"},
    )
    (line,) = lines(module._unfenced("cms1", cib(), ["cms2"]))
    assert line.startswith("no running fence device can fence cms1")
    assert asked == [None, module._FOR_A_DEVICE]


@pytest.fixture
def of_cms1(library, tmp_path, monkeypatch):
    """The library where crm_node has a name for this host."""
    tool = tmp_path / "crm_node"
    tool.write_text("#!/bin/sh\necho cms1\n")
    tool.chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    return library


VIP = {
    "primitives": {"vip": "ocf:pacemaker:Dummy"},
    "colocations": {"with-cm": {"rsc": "vip", "with-rsc": "cm", "score": "INFINITY"}},
}
VIP_RUNS = (
    '<lrm_resource id="vip" class="ocf" provider="pacemaker" type="Dummy">'
    + OPERATION.format("start", 0).replace("cm_", "vip_")
    + "</lrm_resource></lrm_resources>"
)


def test_what_belongs_to_it_and_does_not_come_along(began_with):
    """Clients reach the service by its address."""
    text = cib().replace("</lrm_resources>", VIP_RUNS, 1)
    assert began_with(text, VIP) == {"takes_over": "cms2", "why": []}
    assert began_with(text, VIP, location("never", rsc="vip")) == {
        "takes_over": "cms2",
        "why": ["vip can't start on any node"],
    }


def test_an_address_that_is_stopped_is_away_afterwards_too(began_with):
    stopped = {
        "primitives": {"vip": {"agent": "ocf:pacemaker:Dummy", "meta": {"target-role": "Stopped"}}}
    }
    assert began_with(cib(), VIP, stopped) == {
        "takes_over": "cms2",
        "why": ["vip can't start on any node"],
    }


def test_what_has_nothing_to_do_with_it_is_no_loss(began_with):
    """A resource may be for one host alone."""
    text = cib().replace("</lrm_resources>", VIP_RUNS, 1)
    alone = {"primitives": VIP["primitives"]}
    assert began_with(text, alone, location("never", rsc="vip"))["why"] == []


@pytest.mark.parametrize(
    ("declared", "why"),
    [
        (
            meta(target_role="Stopped"),
            ["cm has the meta attribute target-role=Stopped; crm_resource"],
        ),
        (
            properties(stop_all_resources=True),
            ["the cluster property stop-all-resources is true;"],
        ),
        ({}, []),
    ],
)
def test_why_it_runs_nowhere(cib_file, declare, of_cms1, declared, why):
    nowhere = cib().replace(OPERATION.format("start", 0), OPERATION.format("monitor", 7))
    cib_file.path.write_text(nowhere)
    if declared:
        declare(declared)
    found = of_cms1("crm_forecast.hindrances", "cm")
    assert len(found) == len(why)
    assert all(line.startswith(said) for line, said in zip(found, why))


def runs(resource, here=("start", 0), there=("monitor", 7)):
    """What the two hosts have done with another resource, for ``with_histories``."""
    return tuple(
        f'<lrm_resource id="{resource}" class="ocf" provider="pacemaker" type="Dummy">'
        + OPERATION.format(*said).replace("cm_", f"{resource}_")
        + "</lrm_resource>"
        for said in (here, there)
    )


def with_histories(text, *histories):
    """A CIB, and more in the histories of cms1 and of cms2."""
    first, second, third = text.split("</lrm_resources>")
    here, there = ("".join(each) for each in zip(*histories))
    return f"{first}{here}</lrm_resources>{second}{there}</lrm_resources>{third}"


BAN = location("never", rsc="vip")
FILES = {
    "primitives": {"fs": "ocf:pacemaker:Dummy", "vip": "ocf:pacemaker:Dummy"},
    "colocations": {
        f"with-{name}": {"rsc": name, "with-rsc": "fs", "score": "INFINITY"}
        for name in ("cm", "vip")
    },
}
ADDRESS = {
    "primitives": VIP["primitives"],
    "tags": {"address": ["vip"]},
    "colocations": {"with": {"rsc": "address", "with-rsc": "cm", "score": "INFINITY"}},
}


@pytest.mark.parametrize("declared", [FILES, ADDRESS])
def test_what_belongs_to_it_by_something_else_is_lost_too(began_with, declared):
    text = with_histories(cib(), runs("fs"), runs("vip"))
    assert began_with(text, declared, BAN) == {
        "takes_over": "cms2",
        "why": ["vip can't start on any node"],
    }


def test_another_resource_that_is_in_its_own_way_is_not_in_this_ones(began_with):
    """The scheduler says that its plan can't be carried out, and has carried out the rest."""
    group = (
        '<group id="g"><meta_attributes id="gm"><nvpair id="gm1" name="is-managed" value="false"/>'
        '</meta_attributes><primitive id="vip" class="ocf" provider="pacemaker" type="Dummy">'
        '<meta_attributes id="vm"><nvpair id="vm1" name="is-managed" value="true"/></meta_attributes>'
        "</primitive></group></resources>"
    )
    text = with_histories(cib(), runs("vip")).replace("</resources>", group)
    assert began_with(text)["takes_over"] == "cms2"


def test_what_had_died_is_a_failure(began_with):
    """Not running is what a monitor of a started resource doesn't expect."""
    died = (
        '<lrm_rsc_op id="vip_last_failure_0" operation_key="vip_monitor_10000" operation="monitor" '
        'crm_feature_set="3.16.1" transition-key="4:1:0:b" transition-magic="0:7;4:1:0:b" call-id="9" '
        'rc-code="7" op-status="0" interval="10000" last-rc-change="1700000000"/></lrm_resource>'
    )
    here, there = runs("vip", there=("stop", 0))
    text = with_histories(cib(), (here, there.replace("</lrm_resource>", died)))
    watched = {"monitor": {"interval": "10s", "on-fail": "standby"}}
    declared = {"primitives": {"vip": {"agent": "ocf:pacemaker:Dummy", "operations": watched}}}
    (line,) = began_with(text, declared)["why"]
    assert line.startswith("vip has failed on cms2; fix the cause")


def test_what_a_copy_refers_to_is_found(began_with):
    sets = (
        'type="Dummy"><meta_attributes id-ref="n"/></primitive>'
        '<primitive id="x" class="ocf" provider="pacemaker" type="Dummy"><meta_attributes id="n">'
        '<nvpair id-ref="m1"/></meta_attributes></primitive>'
        f'<primitive id="y" class="ocf" provider="pacemaker" type="Dummy">{PAIR_M}</primitive></resources>'
    )
    found = began_with(cib().replace('type="Dummy"/></resources>', sets))
    assert [line.partition(";")[0] for line in found["why"]] == [
        "cm has the meta attribute is-managed=false"
    ]


def test_a_ticket_that_is_in_standby_is_activated(began_with):
    state = '<status><tickets><ticket_state id="site" granted="true" standby="true"/></tickets>'
    tickets = {"tickets": {"tk": {"ticket": "site", "rsc": "cm", "loss-policy": "freeze"}}}
    (line,) = began_with(cib().replace("<status>", state), tickets)["why"]
    assert "; crm_ticket --ticket site --activate, if" in line


OF_ADDRESSES = (
    '<rsc_defaults><meta_attributes id="d"><rule id="r" score="0"><rsc_expression id="e" class="ocf" '
    'provider="{}" type="{}"/></rule><nvpair id="d1" name="requires" value="nothing"/></meta_attributes>'
    "</rsc_defaults></configuration>"
)


@pytest.mark.parametrize(
    ("agent", "waits"), [(("heartbeat", "IPaddr2"), True), (("pacemaker", "Dummy"), False)]
)
def test_what_a_rule_says_of_other_resources_does_not_count(cib_file, goes_on, agent, waits):
    """Whoever is fenced before the service starts elsewhere doesn't go on with it."""
    device = '<resources><primitive id="f" class="stonith" type="fence_ipmilan"/>'
    text = FENCED.replace("<resources>", device, 1)
    cib_file.path.write_text(text.replace("</configuration>", OF_ADDRESSES.format(*agent)))
    assert goes_on(TWO_NODE) is not waits


def test_a_node_that_is_only_in_the_configuration_takes_no_part(began_with, goes_on):
    old = '<node id="3" uname="old"/></nodes>'
    began_with(cib().replace("</nodes>", old), properties(no_quorum_policy="stop"))
    assert goes_on(TWO_NODE) is True


@pytest.mark.parametrize(
    ("declared", "votes", "why"),
    [
        ({}, "TWO_NODE", []),
        (properties(no_quorum_policy="stop"), "TWO_NODE", []),
        (properties(no_quorum_policy="stop"), "MAJORITY", ["the cluster would lose quorum"]),
        (properties(no_quorum_policy="Ignore"), "MAJORITY", []),
        (
            merged(
                {"primitives": {"db": "ocf:pacemaker:Dummy"}},
                {"orders": {"first": {"first": "db", "then": "cm"}}},
                location("never", rsc="db", node="cms1"),
            ),
            "TWO_NODE",
            ["it depends on a resource that runs there"],
        ),
    ],
)
def test_the_death_of_the_standby(began_with, of_cms1, goes_on, declared, votes, why):  # noqa: PLR0917
    text = with_histories(cib(), runs("db", ("monitor", 7), ("start", 0)))
    began_with(text, declared)
    goes_on({"TWO_NODE": TWO_NODE, "MAJORITY": MAJORITY}[votes])
    assert of_cms1("crm_forecast.dependent", "cm") == [
        f"if cms2 dies, cm stops on cms1, too: {each}" for each in why
    ]


MONITOR = {"interval": "30s"}
BESIDE = {"groups": {"g": {"members": ["vip", "cm"]}}}
IGNORED = {
    "op_defaults_sets": {
        "m": {
            "rule": {"expressions": [{"op_expression": {"name": "monitor"}}]},
            "values": {"on-fail": "ignore"},
        }
    }
}


def watched(monitor=MONITOR, **values):
    known = {"agent": "ocf:pacemaker:Dummy", "operations": {"monitor": monitor}}
    return {"primitives": {"cm": {**known, "meta": values}}}


@pytest.mark.parametrize(
    ("declared", "restarts"),
    [
        ([watched()], True),
        ([watched(**{"migration-threshold": 1})], True),
        ([watched({**MONITOR, "meta": {"on-fail": "block"}})], False),
        ([watched(), IGNORED], False),
        ([watched(**{"is-managed": False})], False),
    ],
)
def test_a_service_that_dies(cib_file, of_cms1, declare, declared, restarts):
    cib_file.path.write_text(cib())
    declare(*declared)
    assert of_cms1("crm_forecast.restarts", "cm", 30) is restarts


def test_the_standby_may_take_the_services_place_when_it_dies(cib_file, of_cms1):
    """What runs there comes here, and is more important; there is room for one."""
    text = cib().replace("</cluster_property_set>", PLACED + "</cluster_property_set>")
    text = text.replace(
        '<node id="1" uname="cms1"/><node id="2" uname="cms2"/>',
        "".join(NODE_WITH_ROOM.format(*each) for each in ((1, 8), (2, 16))),
    )
    text = text.replace(
        '<primitive id="cm" class="ocf" provider="pacemaker" type="Dummy"/>',
        "".join(NEEDS_ROOM.format(*each) for each in (("cm", 0), ("db", 10))),
    )
    cib_file.path.write_text(
        text.replace(
            "</lrm_resource></lrm_resources>", f"</lrm_resource>{DB_RUNS}</lrm_resources>", 2
        ).replace(DB_RUNS, DB_STOPPED, 1)
    )
    assert of_cms1("crm_forecast.dependent", "cm") == [
        "if cms2 dies, cm stops on cms1, too: a resource from that node would displace it"
    ]


PLACED = '<nvpair id="p9" name="placement-strategy" value="utilization"/>'
NODE_WITH_ROOM = (
    '<node id="{0}" uname="cms{0}"><utilization id="u{0}"><nvpair id="m{0}" name="memory" value="{1}"/>'
    "</utilization></node>"
)
NEEDS_ROOM = (
    '<primitive id="{0}" class="ocf" provider="pacemaker" type="Dummy"><meta_attributes id="{0}-m">'
    '<nvpair id="{0}-p" name="priority" value="{1}"/></meta_attributes><utilization id="{0}-u">'
    '<nvpair id="{0}-v" name="memory" value="6"/></utilization></primitive>'
)
DB = '<lrm_resource id="db" class="ocf" provider="pacemaker" type="Dummy">{}</lrm_resource>'
DB_RUNS, DB_STOPPED = (
    DB.format(OPERATION.format(*each).replace("cm_", "db_"))
    for each in (("start", 0), ("monitor", 7))
)


THERE, CRASHED = (
    f'uname="cms2" in_ccm="{member}" crmd="{line}" join="{join}" expected="member"'
    for member, line, join in (("true", "online", "member"), ("false", "offline", "down"))
)
AWAY = cib().replace(THERE, CRASHED)
# its last words of the resource are that it runs there: nobody has fenced it
DIED_WITH_IT = cib(there=("start", 0), first=2).replace(THERE, CRASHED)
DRAWN = location("cli-prefer-cm", node="cms2", score="INFINITY")
FAILED_ONCE = NVPAIR.format("fail-count-cm#start_0", "INFINITY")


@pytest.mark.parametrize(
    ("text", "declared", "cleared", "where"),
    [
        (AWAY, [], [], ["cms1"]),
        (DIED_WITH_IT, [meta(resource_stickiness=100)], [], ["cms1"]),
        (AWAY, [location("rather", node="cms2", score=200)], [], ["cms2"]),
        (
            AWAY,
            [location("rather", node="cms2", score=200), meta(resource_stickiness=500)],
            [],
            ["cms1"],
        ),
        (AWAY, [DRAWN], [], ["cms2"]),
        (AWAY, [DRAWN], ["cli-prefer-cm"], ["cms1"]),
        # it is there, and is to be cleaned up
        (cib(FAILED_ONCE), [location("rather", node="cms2", score=200)], [], ["cms2"]),
        (cib(FAILED_ONCE), [], [], ["cms1"]),
    ],
)
def test_where_it_is_when_a_node_is_there_again(  # noqa: PLR0917
    began_with, salt_modules, cib_file, text, declared, cleared, where
):
    began_with(text, *declared)
    before = cib_file.text()
    assert (
        salt_modules["cmha_host.ask"]("crm_forecast.after_return", "cm", "cms2", cleared=cleared)
        == where
    )
    assert cib_file.text() == before


@pytest.mark.parametrize(
    "for_now",
    [[], [properties(maintenance_mode=True)], [meta(is_managed=False)], [attribute(standby="on")]],
)
@pytest.mark.parametrize(
    ("change", "ends"),
    [
        (location("away", node="cms1"), ["Move cm (cms1 -> cms2)"]),
        (location("rather", node="cms1", score=5), []),
        ({"rsc_defaults": {"priority": 5}}, []),
    ],
)
def test_what_a_change_ends_when_nobody_works_there_any_more(
    began_with, library, for_now, change, ends
):
    began_with(cib(), *for_now)
    assert library("crm_change.disrupted", "cm", change) == ends


def test_what_a_change_ends_of_its_address_counts_too(began_with, library):
    began_with(cib().replace("</lrm_resources>", VIP_RUNS, 1), VIP)
    change = {
        "primitives": {"vip": {"agent": "ocf:pacemaker:Dummy", "meta": {"target-role": "Stopped"}}}
    }
    (line,) = library("crm_change.disrupted", "cm", change)
    assert line.startswith("Stop vip (cms1)")


def test_another_resource_for_its_service_is_the_service_too(cib_file, library):
    """Pillar gives it another name."""
    server = 'class="lsb" type="cloudera-scm-server"'
    text = cib().replace('class="ocf" provider="pacemaker" type="Dummy"', server)
    cib_file.path.write_text(text)
    change = {"primitives": {"new": "lsb:cloudera-scm-server"}}
    ends = library("crm_change.disrupted", "new", change, {"primitives": ["cm"]})
    assert [line.split()[:2] for line in ends] == [["Stop", "cm"]]


def test_what_is_to_come_anyway_is_no_changes_doing(began_with, library):
    """A constraint draws it there, and maintenance mode keeps it here."""
    began_with(cib(), location("away", node="cms1"), properties(maintenance_mode=True))
    assert library("crm_change.disrupted", "cm", {"rsc_defaults": {"priority": 5}}) == []


def test_a_scheduler_that_says_nothing(began_with, salt_modules, library, replaced):
    began_with(cib())
    run = cmha_bounded.run

    def hangs(command, *arguments, **named):
        if command[0] == "crm_simulate":
            return {"retcode": 124, "stdout": "", "stderr": "it hangs", "late": True}
        return run(command, *arguments, **named)

    replaced("cmha_bounded.run", hangs)
    with pytest.raises(CommandExecutionError, match="crm_simulate gave no result: it hangs"):
        library("crm_change.disrupted", "cm", {"rsc_defaults": {"priority": 5}})
    plan = salt_modules["crm.plan"]({"rsc_defaults": {"priority": 5}})
    assert (plan["effects"], plan["is_predicted"]) == ([], False)


def test_a_change_without_effects_is_predicted(began_with, salt_modules):
    began_with(cib(), properties(maintenance_mode=True))
    plan = salt_modules["crm.plan"]({"rsc_defaults": {"priority": 5}})
    assert (list(plan["changes"]), plan["effects"], plan["is_predicted"]) == (
        ["rsc_defaults:priority"],
        [],
        True,
    )


# What keeps cm from starting, as it is in the CIB
STOPPED_BY_ROLE = '<nvpair id="m1" name="target-role" value="Stopped"/>'
NO_PARAMETERS = "f2317cad3d54cec5d7d7aa7d0bf35cf8"
ALL_STOPPED = '<nvpair id="p3" name="stop-all-resources" value="true"/>'


@pytest.mark.parametrize(("of_cm", "of_all"), [(STOPPED_BY_ROLE, ""), ("", ALL_STOPPED)])
def test_what_a_person_has_started_runs_on_while_pacemaker_is_told(cib_file, of_cm, of_all):
    """In the order in which status advises it. In another one it is stopped, or started a second time."""

    def does(of_cm, of_all, there):
        """What Pacemaker does when cm runs on cms2, and this was found there."""
        text = CIB.replace("</cluster_property_set>", f"{of_all}</cluster_property_set>").replace(
            'type="Dummy"/>',
            f'type="Dummy"><meta_attributes id="m">{of_cm}</meta_attributes></primitive>',
        )
        states = (("1", 7), ("2", there))
        said = (HISTORY.format(node, OPERATION.format("monitor", code)) for node, code in states)
        text = text.replace("STATES", "".join(map(STATE.format, "12", said, ("", ""))))
        # without it Pacemaker takes the parameters for changed
        text = text.replace("<lrm_rsc_op ", f'<lrm_rsc_op op-digest="{NO_PARAMETERS}" ')
        cib_file.path.write_text(text)
        done = cib_file.run("crm_simulate", "--simulate", "--xml-file", str(cib_file.path))
        summary = done.partition("Transition Summary:")[2].partition("\n\n")[0]
        return [line.split()[1] for line in summary.splitlines() if "*" in line]

    unmanaged = '<nvpair id="m2" name="is-managed" value="false"/>'
    assert does(of_cm + unmanaged, of_all, 7) == []
    assert does(of_cm + unmanaged, of_all, 0) == []  # after the refresh
    assert does(unmanaged, "", 0) == []  # what kept it from starting is mended
    assert does("", "", 0) == []
    assert does(of_cm, of_all, 0) == ["Stop"]
    assert does("", "", 7) == ["Start"]


DEVICE = '<primitive id="fence-cms1" class="stonith" type="fence_ipmilan"/></resources>'
NOWHERE = (
    '<constraints><rsc_location id="l" rsc="fence-cms1"><rule id="r" score="-INFINITY">'
    '<expression id="e" attribute="#uname" operation="defined"/></rule></rsc_location></constraints>'
)
BEING_STARTED = (
    '<lrm_resource id="fence-cms1" class="stonith" type="fence_ipmilan"><lrm_rsc_op id="fence-cms1_last_0" '
    'operation_key="fence-cms1_start_0" operation="start" crm_feature_set="3.16.1" transition-key="4:1:0:b" '
    'transition-magic="-1:193;4:1:0:b" call-id="-1" rc-code="193" op-status="-1" interval="0" '
    'last-rc-change="1700000000"/></lrm_resource></lrm_resources>'
)


@pytest.mark.parametrize(
    ("old", "new", "due"),
    [
        ("", "", ["fence-cms1"]),
        ("</lrm_resources>", BEING_STARTED, ["fence-cms1"]),
        ("<constraints/>", NOWHERE, []),
    ],
    ids=["just added", "being started", "banned"],
)
def test_a_fence_device_is_due_if_the_scheduler_starts_it(cib_file, salt_modules, old, new, due):
    cib_file.path.write_text(FENCED.replace("</resources>", DEVICE).replace(old, new, 1))
    resources = salt_modules["crm.status"]()["resources"]
    assert resources["fence-cms1"]["started"] == []
    assert salt_modules.run(crm_forecast.list_due_devices, resources) == due
