"""What a highstate does, and what it leaves to the orchestration."""

import by_hand
import cib_texts
import pytest
from asked_host import with_fencing
from pillars import SITE
from salt.exceptions import CommandExecutionError

from _cmha.cib import configuration
from _cmha.fencing import manual
from _cmha.host.sbd import cmha_sbd
from _cmha.util.mappings import overlaid

NOT_MANUAL = {"fencing": {"is_manual": False}}


@pytest.fixture
def highstate(host, there, load_file):
    """The module cmha_highstate on cms1."""
    return there.beside("cmha_highstate")


@pytest.mark.parametrize(
    ("runs_by", "found"),
    [("lsb:cloudera-scm-server", None), (None, None), ("ocf:cm:server", "ocf:cm:server")],
)
def test_an_agent_that_is_another_than_pillars(highstate, runs_by, found):
    highstate.__salt__["crm.agent"] = lambda resource: runs_by
    primitive = {"agent": "lsb:cloudera-scm-server"}
    cmha = {"resource": "cm", "pacemaker": {"primitives": {"cm": primitive}}}
    assert highstate.other_agent(cmha) == found


@pytest.mark.parametrize(
    ("unproven", "there_is", "declared", "waits"),
    [
        (["a", "b"], False, "true", "both hosts first have to test a and b"),
        ([], True, "true", None),
        ([], False, "false", None),
        ([], False, "true", None),
        ([], True, "false", "fencing is enabled, and pillar would disable it"),
        ([], True, "off", "fencing is enabled, and pillar would disable it"),
    ],
)
def test_what_of_fencing_is_for_the_orchestration(  # noqa: PLR0917
    highstate, there, unproven, there_is, declared, waits
):
    highstate.__salt__["cmha_fencing.unproven"] = lambda devices: unproven
    there.says["crm.query"] = with_fencing("anything")
    highstate.__salt__["cmha_fencing.on"] = lambda xml: there_is
    properties = {"stonith-enabled": declared}
    cmha = {**NOT_MANUAL, "fence_devices": {"a": {}}, "pacemaker": {"properties": properties}}
    assert highstate.fencing_waits(cmha) == waits
    if not unproven:
        highstate.__salt__["cmha_fencing.unproven"] = lambda devices: pytest.fail("there is none")
        turned_on = (there_is, declared) == (False, "true")
        assert highstate.fencing_waits({**cmha, "fence_devices": {}}) == (
            "both hosts first have to test the cluster's fence devices" if turned_on else waits
        )


@pytest.mark.parametrize(
    ("absent", "waits"),
    [
        (["fence-cms1"], "pillar removes the fence device fence-cms1"),
        (["fence-cms2", "ip"], "pillar removes the fence device fence-cms2"),
        (["ip", "gone-already"], None),
    ],
)
def test_a_fence_device_goes_by_the_orchestration(highstate, there, absent, waits):
    there.says["crm.query"] = with_fencing("true").replace(
        "<resources/>",
        '<resources><template id="bmc" class="stonith" type="x"/><primitive id="fence-cms2" template="bmc"/>'
        '<primitive id="fence-cms1" class="stonith" type="x"/>'
        '<primitive id="ip" class="ocf" provider="heartbeat" type="IPaddr2"/></resources>',
    )
    highstate.__salt__["cmha_fencing.on"] = lambda xml: True
    pacemaker = {"properties": {"stonith-enabled": "true"}, "absent": {"primitives": absent}}
    said = highstate.fencing_waits({**NOT_MANUAL, "fence_devices": {}, "pacemaker": pacemaker})
    assert said == waits


@pytest.mark.parametrize(
    ("there_is", "declared", "waits"),
    [("0", "10", True), ("5", "10", True), ("10", "10", False)],
)
def test_a_watchdog_is_for_the_orchestration(highstate, there, there_is, declared, waits):
    name = "stonith-watchdog-timeout"
    there.says["crm.query"] = with_fencing("1").replace(
        "/></cluster", f'/><nvpair id="y" name="{name}" value="{there_is}"/></cluster'
    )
    properties = {"stonith-enabled": "true", name: declared}
    said = highstate.fencing_waits(
        {**NOT_MANUAL, "fence_devices": {}, "pacemaker": {"properties": properties}}
    )
    assert (said is not None) is waits
    assert not waits or said.startswith("both hosts have to check their SBD")


FENCED = {
    "properties": {"stonith-enabled": "true", "stonith-watchdog-timeout": "70s"},
    "templates": {"bmc": {"agent": "stonith:fence_x"}},
    "primitives": {
        "f1": {"agent": "@bmc"},
        "f2": {"agent": "stonith:fence_x"},
        "cm": {"agent": "lsb:cm"},
    },
    "groups": {"pdus": {"members": ["f2"]}},
    "tags": {"all": ["pdus"]},
    "locations": {
        "invited": {"rsc": "f1", "rules": [{"score": "0", "expressions": ["bmc eq up"]}]}
    },
    "fencing_levels": {
        "l": {"target-attribute": "rack", "target-value": "2", "index": 1, "devices": "f2"}
    },
}
NEVER = {"node": "cms2", "score": "-INFINITY"}


@pytest.mark.parametrize(
    ("change", "named"),
    [
        ({"properties": {"stonith-watchdog-timeout": "0"}}, "properties:stonith-watchdog-timeout"),
        ({"properties": {"symmetric-cluster": "false"}}, "properties:symmetric-cluster"),
        (
            {"absent": {"properties": ["stonith-watchdog-timeout"]}},
            "properties:stonith-watchdog-timeout",
        ),
        (
            {"fencing_levels": {"new": {"target-pattern": "cms.*", "index": 1, "devices": "f2"}}},
            "fencing_levels:new",
        ),
        ({"locations": {"new": {"rsc-pattern": "^f", **NEVER}}}, "locations:new"),
        ({"locations": {"new": {"rsc-pattern": "!cm", **NEVER}}}, "locations:new"),
        ({"locations": {"new": {"rsc": "all", **NEVER}}}, "locations:new"),
        ({"locations": {"new": {"rsc": "bmc", **NEVER}}}, "locations:new"),
        ({"purge": ["locations"]}, "locations:invited"),
        (
            {"groups": {"pdus": {"members": ["f2"], "meta": {"target-role": "Stopped"}}}},
            "groups:pdus",
        ),
        (
            {"primitives": {"f1": {"agent": "@bmc", "meta": {"target-role": "Stopped"}}}},
            "primitives:f1",
        ),
        ({"locations": {"new": {"rsc-pattern": "^(f+[0-9])+$", **NEVER}}}, "locations:new"),
        ({"rsc_defaults": {"target-role": "Stopped"}}, "rsc_defaults:target-role"),
        (
            {"rsc_defaults_sets": {"s": {"score": 1, "values": {"target-role": "Stopped"}}}},
            "rsc_defaults_sets:s",
        ),
        ({"node_attributes": {"cms1": {"rack": "2"}}}, "node_attributes:cms1"),
        ({"node_attributes": {"cms1": {"bmc": "down"}}}, "node_attributes:cms1"),
        ({"node_attributes": {"cms1": {"colour": "red"}}}, None),
        ({"rsc_defaults": {"resource-stickiness": "5"}}, None),
        ({"properties": {"dc-deadtime": "5s"}}, None),
        ({"locations": {"new": {"rsc-pattern": "^cm", **NEVER}}}, None),
        ({"locations": {"new": {"rsc": "cm", **NEVER}}}, None),
        ({}, None),
    ],
)
def test_whatever_fencing_depends_on_is_for_the_orchestration(highstate, there, cib, change, named):
    def differences(declared):
        sections = {key: each for key, each in declared.items() if key not in ("absent", "purge")}
        return cib.difference(xml, sections, declared.get("absent"), declared.get("purge"))[
            "changes"
        ]

    bare = cib_texts.xml(nodes='<node id="1" uname="cms1"/><node id="2" uname="cms2"/>')
    there.says["crm.query"] = xml = cib.difference(bare, FENCED)["xml"]
    highstate.__salt__["crm_change.differences"] = differences
    pacemaker = overlaid({"properties": {"stonith-enabled": "true"}}, change)
    said = highstate.fencing_waits({**NOT_MANUAL, "fence_devices": {}, "pacemaker": pacemaker})
    assert said == (named and f"pillar changes {named}, on which fencing depends")
    highstate.__opts__["file_client"] = "local"  # nobody else would make it
    assert (
        highstate.fencing_waits({**NOT_MANUAL, "fence_devices": {}, "pacemaker": pacemaker}) is None
    )


def test_a_mistake_about_fencing_is_a_line_of_highstate(highstate):
    """It would end the highstate of the whole host, when it came out of a template."""

    def fails(devices):
        raise CommandExecutionError(
            "cms1: primitives:fence:params:usernam: stonith:x doesn't know it"
        )

    highstate.__salt__["cmha_fencing.unproven"] = fails
    said = highstate.fencing_waits({"fence_devices": {"a": {}}})
    assert said.startswith(
        "cmha can't compare the cluster's fencing with pillar (cms1: primitives:fence"
    )


FOR_BOTH = {"changes": {"totem.transport": {"old": "udpu", "new": "knet"}}, "way": "together"}


@pytest.mark.parametrize(
    ("is_pair", "runs", "conf"),
    [
        (True, "this pair", ""),
        (False, "packaged", None),
        (False, "another", None),
        (True, "none", None),
        (True, "none", "ring0_addr: 192.0.2.11"),
        (False, "none", ""),
        (False, "none", "bindnetaddr: 127.0.0.1"),
        (False, "none", "ring0_addr: 203.0.113.1"),
    ],
)
def test_what_only_a_restart_applies(highstate, there, is_pair, runs, conf):
    highstate.__pillar__ = {"cmha": there.pillar}
    there.conf = conf
    there.says.update(
        {
            "cmha_corosync.cluster": {"is": runs, "runs": runs, "seen": ""},
            "cmha_corosync.pending": lambda *_, at_rest: FOR_BOTH,
        }
    )
    assert highstate.for_orchestration(there.mapping()) == (["totem.transport"] if is_pair else [])
    asked = [each[1:] for each in there.asked if each[0] == "cmha_corosync.pending"]
    assert asked == ([(there.declared(), None)] if is_pair else [])


@pytest.mark.parametrize(
    ("way", "waits", "without_master"),
    [
        ("together", True, True),
        # a host that boots with another cluster_name, or other votes, may have quorum beside its peer
        ("one by one", True, False),
        ("reload", False, False),
        (None, False, False),
    ],
)
def test_the_state_file_for_corosyncs_files(highstate, there, way, waits, without_master):
    highstate.__pillar__ = {"cmha": there.pillar}
    there.says["cmha_corosync.pending"] = lambda *_, at_rest: {**FOR_BOTH, "way": way}
    for where, left in (("remote", waits), ("local", without_master)):
        highstate.__opts__["file_client"] = where
        assert bool(highstate.for_orchestration(there.mapping())) is left
        file = "cmha.waiting" if left else "cmha.corosync"
        assert highstate.corosync_files(there.mapping()) == file


def test_a_quorum_device_comes_by_the_orchestration(highstate, there):
    """That certifies both hosts first, and only then writes the file."""
    highstate.__pillar__ = {"cmha": there.pillar}
    changes = {"quorum.device.model": {}, "quorum.two_node": {}}
    there.says["cmha_corosync.pending"] = lambda *_, at_rest: {
        "changes": changes,
        "way": "one by one",
    }
    there.says["crm.query"] = with_fencing("false")
    highstate.__salt__["crm.agent"] = lambda resource: "lsb:cloudera-scm-server"
    highstate.__salt__["cmha_fencing.unproven"] = lambda devices: []
    assert highstate.for_orchestration(there.mapping()) == sorted(changes)
    assert highstate.course(there.mapping())["corosync"] == "cmha.waiting"
    assert highstate.corosync_files(there.mapping()) == "cmha.waiting"
    # where no master is, a highstate is all that there is
    highstate.__opts__["file_client"] = "local"
    assert highstate.course(there.mapping())["corosync"] == "cmha.corosync"
    there.says["formula_map.by_ssh"] = True  # who types that may have one
    assert highstate.course(there.mapping())["corosync"] == "cmha.waiting"


SBD = {"fencing": {"sbd": {"disks": ["/dev/a"]}, "is_default": False}}


@pytest.mark.parametrize(
    ("at_boot", "pending", "waits"),
    [
        (None, {}, "the orchestration must first check that SBD can run on both hosts"),
        (False, {}, "the orchestration must first check that SBD can run on both hosts"),
        (
            True,
            {"SBD_DEVICE": {}},
            "pillar changes SBD_DEVICE, which must first be checked on both hosts",
        ),
        (
            True,
            {"SBD_WATCHDOG_TIMEOUT": {}},
            "pillar changes SBD_WATCHDOG_TIMEOUT, which must first be compared with Pacemaker's timeouts",
        ),
        (
            True,
            {"SBD_OPTS": {}},  # the cluster's device would go on writing to the old slot
            "pillar changes SBD_OPTS, which must first be checked on both hosts",
        ),
        (True, {"SBD_PACEMAKER": {}, "SBD": {}}, None),
        (True, {}, None),
    ],
)
def test_sbd_comes_by_the_orchestration(highstate, at_boot, pending, waits):
    highstate.__salt__["cmha_services.at_boot"] = lambda name: at_boot
    highstate.__salt__["cmha_sbd.pending"] = lambda wanted: pending
    assert highstate.sbd_waits(SBD) == waits
    assert highstate.sbd_waits({"fencing": {"sbd": None}}) is None
    highstate.__opts__["file_client"] = "local"
    assert highstate.sbd_waits(SBD) is None


@pytest.mark.parametrize("kind", [CommandExecutionError, ValueError])
def test_a_cluster_that_hangs_is_a_line_and_no_traceback(highstate, there, kind):
    def hangs(*_):
        raise kind("cms1: Corosync hangs: corosync-cmapctl doesn't answer")

    there.says["cmha_corosync.cluster"] = hangs
    said = highstate.course(there.mapping())
    assert said == {"hangs": "cms1: Corosync hangs: corosync-cmapctl doesn't answer"}
    # its state says so
    assert highstate.corosync_files(there.mapping()) == "cmha.identity"


@pytest.mark.parametrize(
    ("runs", "agent", "waits"),
    [
        ("none", "ocf:cm:server", None),
        ("this pair", "lsb:cloudera-scm-server", None),
        (
            "this pair",
            "ocf:cm:server",
            "cloudera-scm-server has the resource agent ocf:cm:server, but pillar names a different agent",
        ),
    ],
)
def test_the_course_of_a_highstate(highstate, there, runs, agent, waits):
    highstate.__pillar__ = {"cmha": there.pillar}
    cluster = {"is": "this pair", "runs": runs, "seen": ""}
    there.says.update({"cmha_corosync.cluster": cluster, "crm.query": with_fencing("false")})
    highstate.__salt__["crm.agent"] = lambda resource: agent
    highstate.__salt__["cmha_fencing.unproven"] = lambda devices: []
    course = highstate.course(there.mapping())
    assert (course["runs"], course["corosync"]) == (runs == "this pair", "cmha.corosync")
    assert (course["waits"] or "").startswith(waits or "") and bool(course["waits"]) == bool(waits)


@pytest.mark.parametrize(("dc", "waits"), [(None, True), ("cms2", False)])
def test_a_new_hosts_choice_of_an_agent_waits_until_it_has_joined(highstate, there, dc, waits):
    highstate.__pillar__ = {"cmha": there.pillar}
    cluster = {"is": "this pair", "runs": "this pair", "seen": ""}
    there.says.update({"cmha_corosync.cluster": cluster, "crm.query": with_fencing("false")})
    there.says["cmha_services.has_unit"] = True
    highstate.__salt__["crm.dc"] = lambda: dc
    highstate.__salt__["crm.agent"] = lambda resource: None
    highstate.__salt__["cmha_fencing.unproven"] = lambda devices: []
    said = highstate.course(there.mapping())["waits"] or ""
    assert said.startswith("no designated controller (DC) is elected yet") is waits


def fails(*_):
    raise CommandExecutionError("cms1: crm_simulate gave no result: it hangs")


@pytest.mark.parametrize(
    ("ends", "waits"),
    [
        (["Restart cm (cms1)"], "pillar's changes would interrupt a resource: Restart cm (cms1)"),
        ([], None),
        (
            fails,
            "cmha can't tell what pillar's changes would do to cloudera-scm-server: cms1: crm_simulate gave",
        ),
    ],
)
def test_a_highstate_neither_restarts_nor_moves_the_service(highstate, there, ends, waits):
    highstate.__pillar__ = {"cmha": there.pillar}
    cluster = {"is": "this pair", "runs": "this pair", "seen": ""}
    there.says.update({"cmha_corosync.cluster": cluster, "crm.query": with_fencing("false")})
    highstate.__salt__["crm.agent"] = lambda resource: "lsb:cloudera-scm-server"
    highstate.__salt__["cmha_fencing.unproven"] = lambda devices: []
    highstate.__salt__["crm_change.disrupted"] = ends if callable(ends) else lambda *_: ends
    said = highstate.course(there.mapping())["waits"]
    assert said == waits or said.startswith(waits)
    highstate.__opts__["file_client"] = "local"
    assert highstate.course(there.mapping())["waits"] is None


SERVICE = by_hand.GUIDES_CIB["primitives"]
ON = {"stonith-enabled": "true"}
# By protection, the settings that ask for it, and the CIB of a pair that has it
PROTECTIONS = {
    "none": ({"pacemaker": {"properties": {"stonith-enabled": False}}}, by_hand.cib()),
    "manual": ({}, by_hand.cib(properties=ON, primitives={**SERVICE, **manual.describe()})),
    "watchdogs": (
        {"qnetd": "third"},
        by_hand.cib(properties={**ON, "stonith-watchdog-timeout": "45s"}),
    ),
}


@pytest.fixture
def course(highstate, there):
    def ask(settings, xml, has_master=True, dc="cms1"):
        there.pillar = {**SITE, **settings}
        highstate.__pillar__ = {"cmha": there.pillar}
        highstate.__opts__["file_client"] = "remote" if has_master else "local"
        cluster = {"is": "this pair", "runs": "this pair", "seen": ""}
        there.says.update(
            {
                "cmha_corosync.cluster": cluster,
                "cmha_corosync.pending": lambda *_, at_rest: {"changes": {}, "way": None},
                "cmha_sbd.timeout": cmha_sbd.timeout,
                "crm.query": xml,
            }
        )
        highstate.__salt__["crm.agent"] = lambda resource: configuration.agent(xml, resource)
        highstate.__salt__["crm.dc"] = lambda: dc
        return highstate.course(there.mapping())

    return ask


@pytest.fixture
def why_cluster_waits(course):
    return lambda *given, **named: course(*given, **named)["waits"]


@pytest.mark.parametrize("has_master", [True, False])
@pytest.mark.parametrize("wanted", PROTECTIONS)
@pytest.mark.parametrize("had", PROTECTIONS)
def test_a_highstate_never_changes_a_pairs_protection(why_cluster_waits, had, wanted, has_master):
    why = why_cluster_waits(PROTECTIONS[wanted][0], PROTECTIONS[had][1], has_master)
    assert bool(why) is (had != wanted), why


@pytest.mark.parametrize(("has_master", "dc"), [(False, "cms1"), (False, None), (True, "cms1")])
def test_a_new_pair_gets_manual_fencing_by_a_highstate(why_cluster_waits, has_master, dc):
    assert why_cluster_waits({}, configuration.empty(), has_master, dc) is None


def test_a_new_host_that_has_not_joined_does_not_take_its_pair_for_new(why_cluster_waits):
    assert "manual fencing" in why_cluster_waits({}, configuration.empty(), dc=None)


def test_nor_is_a_pair_new_whose_service_gets_another_name(why_cluster_waits):
    earlier = by_hand.cib(primitives={"cm": SERVICE["cloudera-scm-server"]})
    assert "manual fencing" in why_cluster_waits({}, earlier)


@pytest.mark.parametrize(
    ("has_master", "command"), [(True, "salt-run state.orch"), (False, "salt-call --local")]
)
def test_the_command_that_gives_a_pair_manual_fencing_is_named(course, has_master, command):
    assert course({}, by_hand.cib(), has_master)["command"].startswith(command)


@pytest.mark.parametrize("has_master", [True, False])
def test_no_highstate_brings_sbd_to_a_pair_for_its_quorum_device(course, has_master):
    assert course({"qnetd": "third"}, by_hand.cib(), has_master)["sbd_waits"]


def test_without_a_master_a_new_pair_gets_it(course):
    assert course({"qnetd": "third"}, configuration.empty(), False)["sbd_waits"] is None
