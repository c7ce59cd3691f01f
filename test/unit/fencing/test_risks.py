"""Fencing that looks right, and wouldn't save a pair: what preflight says of it."""

import copy

import pytest
import recipes
from pillars import IPMI, OF_CMS, SITE, with_
from wording import has_facts

from _cmha.util.findings import Finding

CMS = SITE["pairs"]["cms"]
OF_EACH = {"cms1": {"ip": "x"}, "cms2": {"ip": "y"}}
SHORT = {"agent": "fence_x", "nodes": OF_EACH}
DEVICE = {
    "quorum": {"device": {"model": "net", "net": {"host": "192.0.2.30", "algorithm": "ffsplit"}}}
}
PRIORITY = {"primitives": {"cloudera-scm-server": {"meta": {"priority": 1}}}}


ONE, TWO = {"pcmk_host_list": "cms1"}, {"pcmk_host_list": "cms2"}


@pytest.fixture
def doubts(site_model):
    def found(fencing=SHORT, pacemaker=None, stopped=None, **more):
        pair = {**CMS, "pacemaker": copy.deepcopy(pacemaker or {}), **more}
        if stopped:
            pair["pacemaker"]["primitives"][stopped]["meta"] = {"target-role": "Stopped"}
        if fencing:
            pair["fencing"] = fencing
        judged = site_model(with_("pairs:cms", pair))["pairs"][0]["fencing"]
        findings = [Finding(**each) for each in judged["findings"]["doubts"]]
        assert [each.line for each in findings] == judged["doubts"]
        return findings

    return found


def own(**devices):
    """Devices in Pacemaker's words, each with its parameters."""
    return {
        "primitives": {
            name: {"agent": "stonith:fence_x", "params": {"ip": name, **params}}
            for name, params in devices.items()
        }
    }


def bmcs(one, other):
    """Management processors in Pacemaker's words."""
    of_each = {"f1": {**one, "pcmk_delay_max": "10s"}, "f2": other}
    return {
        "primitives": {
            name: {"agent": "stonith:fence_ipmilan", "params": params}
            for name, params in of_each.items()
        }
    }


def of_glue(*names):
    """Devices of cluster-glue, which say by themselves whom they fence."""
    params = {"userid": "u", "passwd": "lrm://", "interface": "lanplus", "pcmk_delay_max": "10s"}
    return {
        "primitives": {
            name: {
                "agent": "stonith:external/ipmi",
                "params": {"hostname": f"cms{name[-1]}", "ipaddr": name, **params},
            }
            for name in names
        }
    }


def called(one, other):
    """Management processors of these names."""
    return bmcs({"ip": one, **ONE}, {"ip": other, **TWO})


# Their own; of nobody; of a host whose name begins alike; of both
RIGHT_NAMES = (
    ("idrac-CMS1", "idrac-cms2"),
    ("198.51.100.1", "198.51.100.2"),
    ("rack-7", "ilo-cms12"),
    ("cms1-of-cms2", "cms2"),
)
BOTH = {"target-pattern": "cms[12]", "index": 1}


def with_kdump(level):
    """Levels with a device that asks a host itself."""
    kdump = {"agent": "stonith:fence_kdump", "params": {"pcmk_host_list": "cms1 cms2"}}
    return {"primitives": {"kdump": kdump}, "fencing_levels": {"l": {"index": 1, **level}}}


def outlets(b1=()):
    """Of a host with two power supplies, each at a PDU of its own; and the device of the other host."""
    of_one = {"plug": 3, "pcmk_host_argument": "plug", "pcmk_host_list": "cms1"}
    other = {"agent": "stonith:fence_apc_snmp", "ip": "b", "pcmk_delay_base": "5s", **of_one}
    other = {name: value for name, value in {**other, **dict(b1)}.items() if value is not None}
    devices = {
        "a1": {"agent": "stonith:fence_apc_snmp", "ip": "a", "pcmk_delay_base": "5s", **of_one},
        "b1": other,
        "f2": {"agent": "stonith:fence_x", "ip": "f2", "pcmk_host_list": "cms2"},
    }
    return {
        "primitives": {
            name: {"agent": params.pop("agent"), "params": params}
            for name, params in devices.items()
        }
    }


def of_both(agent, *names):
    """Devices that each have an outlet of both hosts."""
    outlets_ = {"pcmk_host_map": "cms1:3;cms2:4", "pcmk_delay_base": "cms1:5s;cms2:0s"}
    return {
        "primitives": {
            name: {"agent": f"stonith:{agent}", "params": {"ip": name, **outlets_}}
            for name in names
        }
    }


def with_ping(*levels):
    """A device that asks the network beside those of the short form, and levels with it."""
    ping = {"agent": "stonith:fence_heuristics_ping", "params": {"ping_targets": "192.0.2.1"}}
    named = [
        {"target": node, "index": index, "devices": [each.format(node) for each in devices]}
        for node in ("cms1", "cms2")
        for index, devices in enumerate(levels, 1)
    ]
    return {
        "primitives": {"ping": ping},
        "fencing_levels": {f"l{number}": each for number, each in enumerate(named)},
    }


BY_A, BY_B = {"target": "cms1", "devices": ["a1"]}, {"target": "cms1", "devices": ["b1"]}
IN_ONE_LEVEL = {"x": {"target": "cms1", "index": 1, "devices": ["a1", "b1"]}}

LATE = {"pcmk_delay_base": "5s"}


def waits(**of_each):
    return {
        **SHORT,
        "nodes": {name: {**OF_EACH[name], **of_each.get(name, {})} for name in OF_EACH},
    }


@pytest.mark.parametrize(
    "case",
    [
        {},
        {"fencing": None},
        {"fencing": None, "pacemaker": of_glue("f1", "f2")},
        {"fencing": {**SHORT, "agent": "external/rackpdu", "params": {"hostlist": "AUTO"}}},
        {"fencing": None, "pacemaker": own(f1={**ONE, **LATE}, f2=TWO)},
        {"fencing": None, "pacemaker": own(both={"pcmk_delay_max": "10s"})},
        {"fencing": None, "pacemaker": own(both={"pcmk_delay_max": "10s", "plug": "dynamic"})},
        {"fencing": None, "pacemaker": {**outlets(), "fencing_levels": IN_ONE_LEVEL}},
        # one outlet by two agents; a port that is the network's; PDUs that say themselves what they have
        {"fencing": None, "pacemaker": outlets(b1={"agent": "stonith:fence_apc", "ip": "a"})},
        {
            "fencing": None,
            "pacemaker": {
                "primitives": {
                    "both": {
                        "agent": "stonith:apcmastersnmp",
                        "params": {"ipaddr": "a", "port": 161, "pcmk_delay_max": "10s"},
                    }
                }
            },
        },
        {"fencing": None, "pacemaker": outlets(b1={"pcmk_host_list": None, "plug": None})},
        {"fencing": None, "pacemaker": of_both("fence_apc_snmp", "a")},
        {"pacemaker": with_ping(["ping", "fence-{}"])},
        {"fencing": waits(cms1={"pcmk_delay_base": "9s", "pcmk_delay_max": "20s"})},
        {"fencing": None, "pacemaker": own(both={"pcmk_delay_base": "cms1:5s;cms2:0s"})},
        {"fencing": None, "pacemaker": own(f1=ONE, f2=TWO), "corosync": DEVICE},
        {"fencing": waits(cms2={"delay": 5})},
        {"fencing": {**SHORT, "params": {"power_timeout": 90, "pcmk_reboot_timeout": "240s"}}},
        {"pacemaker": {**PRIORITY, "properties": {"priority-fencing-delay": "10s"}}},
        {
            "pacemaker": {**PRIORITY, "properties": {"priority-fencing-delay": "8s"}},
            "corosync": DEVICE,
        },
        *({"fencing": None, "pacemaker": called(*names)} for names in RIGHT_NAMES),
        # it is another pair's
        {"fencing": None, "pacemaker": {"properties": {"priority-fencing-delay": "10s"}}},
        {"fencing": waits(cms1={"delay": 45, "pcmk_reboot_timeout": "180s"})},
        {
            "fencing": None,
            "pacemaker": {"properties": {"stonith-watchdog-timeout": "75s"}},
            "corosync": DEVICE,
        },
        # the watchdog ends the other one
        {
            "fencing": None,
            "pacemaker": {**own(f1=ONE), "properties": {"stonith-watchdog-timeout": "75s"}},
            "corosync": DEVICE,
        },
        # nobody counts on it
        {
            "fencing": None,
            "pacemaker": {**own(f1=ONE), "properties": {"stonith-enabled": False}},
        },
    ],
)
def test_fencing_that_saves_a_pair(doubts, case):
    assert doubts(**case) == []


def test_the_second_level_need_not_wait(doubts):
    """As the documentation's own recipe has it."""
    levels = recipes.in_pacemakers_words("fencing_levels")["pacemaker"]
    assert doubts(pacemaker=levels) == []


AT = "pillar cmha:pairs:cms:pacemaker:"
PARAMS = "pillar cmha:pairs:cms:fencing:params:"


@pytest.mark.parametrize(
    ("case", "code", "facts"),
    [
        (
            {"fencing": None, "pacemaker": own(f1=ONE, f2=TWO)},
            "fence-race",
            "primitives:f1: … network … pcmk_delay_base",
        ),
        (
            {"fencing": None, "pacemaker": own(f1={**ONE, "pcmk_delay_max": "1s"}, f2=TWO)},
            "fence-race",
            "primitives:f1: … network … pcmk_delay_base",
        ),
        (
            {"fencing": waits(cms1={"pcmk_delay_base": "5s"}, cms2={"pcmk_delay_base": "6s"})},
            "fence-race",
            "primitives:fence-cms1: … network … pcmk_delay_base",
        ),
        (  # that which has no delay is named, since it would be the quicker one
            {"fencing": SHORT, "pacemaker": own(f1=ONE, f2=TWO)},
            "fence-race",
            "primitives:f1: … network … pcmk_delay_base",
        ),
        (
            {"fencing": None, "pacemaker": own(f1=ONE)},
            "no-fence-device",
            "primitives:f1: … cms2 … cloudera-scm-server",
        ),
        (
            {"fencing": {**SHORT, "params": {"delay": 45}}},
            "fence-timeout-too-short",
            f"{PARAMS}delay: … 45 s … 60 s … pcmk_delay_base",
        ),
        *(
            (
                {"fencing": waits(cms1=one, cms2=other)},
                "fence-race",
                "primitives:fence-cms1: … network … pcmk_delay_base",
            )
            for one, other in (
                ({"pcmk_delay_base": "5s"}, {"pcmk_delay_base": 5}),
                ({"pcmk_delay_base": "60s"}, {"pcmk_delay_base": "1min"}),
                ({"pcmk_delay_base": 0}, {}),
                ({"pcmk_delay_max": "0s"}, {}),
            )
        ),
        (
            {"fencing": {**SHORT, "params": {"power_wait": 30}}},
            "fence-timeout-too-short",
            f"{PARAMS}power_wait: … 30 s … 60 s … pcmk_reboot_timeout",
        ),
        (
            {"fencing": {**SHORT, "agent": "external/ipmi", "params": {"priv": "USER"}}},
            "fence-privilege-too-low",
            f"{PARAMS}priv: … user … operator",
        ),
        (
            {"fencing": {**SHORT, "params": {"hostlist": "vm-17"}, "agent": "external/libvirt"}},
            "fence-node-not-listed",
            f"{PARAMS}hostlist: … vm-17 … stonith:external/libvirt … cms1",
        ),
        *(
            (
                {"fencing": None, "pacemaker": bmcs({"ip": "x", **whom}, {"ip": "y", **whom})},
                "fence-wrong-target",
                "primitives:f1:params: … cms1 and cms2 … stonith:fence_ipmilan … pcmk_host_list",
            )
            for whom in ({}, {"pcmk_host_list": "cms1 cms2"})
        ),
        (
            {"fencing": {**SHORT, "params": {"method": "cycle"}}},
            "fence-method-cycle",
            f"{PARAMS}method: … cycle … stonith:fence_x",
        ),
        *(
            (
                {"fencing": None, "pacemaker": called(*names)},
                "fence-wrong-target",
                f"primitives:f1:params: f1 … cms1 … {names[0]} … cms2",
            )
            for names in (("idrac-cms2", "idrac-cms1"), ("cms2r.example.com", "198.51.100.9"))
        ),
        (
            {
                "fencing": None,
                "pacemaker": own(
                    both={"pcmk_host_map": "cms1:vm-cms2;cms2:vm-cms1", "pcmk_delay_max": "10s"}
                ),
            },
            "fence-wrong-target",
            "primitives:both:params: both … cms1 … vm-cms2 … cms2",
        ),
        *(
            (
                {"fencing": None, "pacemaker": own(both={**said, "pcmk_delay_max": "10s"})},
                "fence-wrong-target",
                "primitives:both:params: … cms1 and cms2 … vm1 … pcmk_host_map",
            )
            for said in (
                {"plug": "vm1"},
                {"port": "vm1", "pcmk_host_list": "cms1 cms2"},
                {"plug": "vm1", "pcmk_host_map": "cms1:vm1;cms2:vm2"},
            )
        ),
        *(
            (
                {"fencing": None, "pacemaker": {**outlets(), "fencing_levels": levels}},
                "fence-outlets-apart",
                "fencing_levels: a1 and b1 … cms1",
            )
            for levels in ({}, {"x": {**BY_A, "index": 1}, "y": {**BY_B, "index": 2}})
        ),
        *(
            (
                {"fencing": None, "pacemaker": of_both(agent, "a", "b")},
                "fence-outlets-apart",
                "fencing_levels: a and b … cms1",
            )
            for agent in ("fence_apc_snmp", "fence_ipdu")
        ),
        *(
            (
                {"pacemaker": with_ping(*levels)},
                "fence-agent-no-power",
                "primitives:ping: … network … cms1",
            )
            for levels in ((), (["ping"], ["fence-{}"]))
        ),
        *(
            (
                {"fencing": waits(cms1=one, cms2=other)},
                "fence-race",
                "primitives:fence-cms1: … network … pcmk_delay_base",
            )
            for one, other in (
                ({"pcmk_delay_base": "10s", "pcmk_delay_max": "10s"},) * 2,
                ({"pcmk_delay_base": "10s", "pcmk_delay_max": "1s"}, {}),
            )
        ),
        (
            {
                "fencing": waits(cms1={"pcmk_delay_max": "30s"}),
                "pacemaker": {**PRIORITY, "properties": {"priority-fencing-delay": "5s"}},
            },
            "fence-race",
            "properties:priority-fencing-delay: … 5 s … 30 s … 60s",
        ),
        (
            {"fencing": {**SHORT, "agent": "fence_kdump"}},
            "no-fence-device",
            "primitives:fence-cms1: … cms1 … cloudera-scm-server",
        ),
        (
            {"pacemaker": {"fencing_levels": {"l": {**BOTH, "devices": ["fence-cms1"]}}}},
            "fence-level-unusable",
            "fencing_levels: … cms2: level 1: fence-cms1 … cms2",
        ),
        (
            {"pacemaker": with_kdump({"devices": ["kdump", "fence-cms1"], "target": "cms1"})},
            "fence-level-unusable",
            "fencing_levels: … cms1: level 1: kdump … without power",
        ),
        (
            {
                "fencing": None,
                "pacemaker": {
                    **own(f1={**ONE, **LATE}, f2=TWO, f3=ONE),
                    "fencing_levels": {"l": {"target": "cms1", "index": 1, "devices": ["f3"]}},
                },
                "stopped": "f3",
            },
            "fence-level-unusable",
            "fencing_levels: … cms1: level 1: f3 … target-role",
        ),
        (
            {"fencing": {**SHORT, "agent": "fence_azure_arm"}},
            "fence-timeout-too-short",
            "primitives:fence-cms1:params: … fence_azure_arm … 150 s … 60 s … pcmk_reboot_timeout: 360s",
        ),
        (
            {"fencing": {**SHORT, "params": {"stonith-timeout": "300s"}}},
            "fence-timeout-misread",
            f"{PARAMS}stonith-timeout: … pcmk_reboot_timeout",
        ),
        (
            {"fencing": {**SHORT, "agent": "fence_aws", "params": {"power_timeout": 90}}},
            "fence-timeout-too-short",
            "primitives:fence-cms1:params: … 90 s … 60 s",
        ),
        (  # in a level with others a device is only told to switch off
            {
                "fencing": {
                    **SHORT,
                    "agent": "fence_azure_arm",
                    "params": {"pcmk_reboot_timeout": 540},
                },
                "pacemaker": with_ping(["ping", "fence-{}"]),
            },
            "fence-timeout-too-short",
            "primitives:fence-cms1:params: … fence_azure_arm … 150 s … 60 s … pcmk_off_timeout: 360s",
        ),
        (
            {"fencing": {**SHORT, "params": {"privlvl": "USER"}}},
            "fence-privilege-too-low",
            f"{PARAMS}privlvl: … user … operator",
        ),
        (
            {"pacemaker": {**PRIORITY, "properties": {"priority-fencing-delay": "5s"}}},
            "fence-race",
            "properties:priority-fencing-delay: … 5 s … 4 s … 8s",
        ),
        (
            {"pacemaker": {"properties": {"priority-fencing-delay": "10s"}}},
            "fence-priority-no-effect",
            "properties:priority-fencing-delay: … meta:priority",
        ),
        (  # which then has no say
            {
                "fencing": waits(cms1={"pcmk_delay_base": "3s"}, cms2={"pcmk_delay_base": "3s"}),
                "pacemaker": {"properties": {"no-quorum-policy": "ignore"}},
                "corosync": DEVICE,
            },
            "fence-race",
            "primitives:fence-cms1: … network … pcmk_delay_base",
        ),
        *(
            (
                {"pacemaker": {"properties": {name: "10s"}}},
                "sbd-needs-qdevice",
                "properties:stonith-watchdog-timeout: … quorum device",
            )
            for name in ("stonith-watchdog-timeout", "fencing-watchdog-timeout")
        ),
        (
            {
                "fencing": None,
                "pacemaker": {"properties": {"stonith-watchdog-timeout": "10s"}},
                "corosync": DEVICE,
            },
            "watchdog-timeout-too-short",
            "properties:stonith-watchdog-timeout: … 75s … SBD_WATCHDOG_TIMEOUT=35",
        ),
        (
            {
                "fencing": {"sbd": {"SBD_WATCHDOG_TIMEOUT": 19}},
                "pacemaker": {"properties": {"stonith-watchdog-timeout": "70s"}},
                "corosync": DEVICE,
            },
            "watchdog-timeout-too-short",
            "properties:stonith-watchdog-timeout: … SBD_WATCHDOG_TIMEOUT: 19 … 20",
        ),
        (
            {
                "pacemaker": {
                    **own(pdu={"pcmk_host_list": "cms1", "pcmk_delay_max": "10s"}),
                    "locations": {
                        "elsewhere": {"rsc": "pdu", "node": "cms2", "score": "-INFINITY"}
                    },
                }
            },
            "fence-device-unusable",
            "locations:elsewhere: … pdu … cms2 … cms1",
        ),
        *(
            (
                {"fencing": {**SHORT, "agent": agent}},
                "fence-agent-no-power",
                f"primitives:fence-cms1:agent: stonith:{agent} … power",
            )
            for agent in ("fence_dummy", "fence_scsi", "fence_brocade", "external/ssh")
        ),
    ],
)
def test_fencing_that_would_not(doubts, case, code, facts):
    first = doubts(**case)[0]
    assert first.code == code
    assert has_facts(first.line, facts if facts.startswith(PARAMS) else AT + facts)


@pytest.mark.parametrize(
    ("said", "seconds"),
    [("4min", 240), ("2m", 120), ("1h", 3600), ("90000ms", 90), ("240s", None), (240, None)],
)
def test_a_time_whose_unit_an_old_pacemaker_does_not_read(site_model, said, seconds):
    fencing = {**SHORT, "params": {"pcmk_reboot_timeout": said}}
    (pair, _) = site_model(with_("pairs:cms", {**CMS, "fencing": fencing}))["pairs"]
    facts = f"{PARAMS}pcmk_reboot_timeout: … {said} … 2.1.8 … set {seconds}s"
    found = [Finding(**each) for each in pair["fencing"]["findings"]["misread"]]
    assert [each.code for each in found] == (["fence-timeout-misread"] if seconds else [])
    assert all(has_facts(each.line, facts) for each in found)


def test_a_bmc_is_not_its_host(doubts):
    of_cms = {"cms1": {"ip": "198.51.100.1"}, "cms2": {"ip": "192.0.2.12"}}
    (said,) = doubts(fencing={"agent": "fence_ipmilan", "nodes": of_cms})
    assert said.code == "fence-wrong-target"
    assert has_facts(said.line, "192.0.2.12 … cms2 … BMC")


def test_the_devices_of_a_level_wait_one_after_the_other(doubts):
    """The first one's delay is the host's."""
    pdu = {
        f"pdu-{node}": {
            "agent": "stonith:fence_apc_snmp",
            "params": {"ip": "pdu", "plug": str(number), "pcmk_host_list": node},
        }
        for number, node in enumerate(("cms1", "cms2"), 1)
    }
    levels = {
        node: {"target": node, "index": 1, "devices": [f"fence-{node}", f"pdu-{node}"]}
        for node in ("cms1", "cms2")
    }
    assert doubts(pacemaker={"primitives": pdu, "fencing_levels": levels}) == []


@pytest.mark.parametrize(
    ("params", "line"),
    [
        (
            {
                "pcmk_host_map": "cms1:3;cms2:4",
                "pcmk_delay_base": "csm1:5s;cms2:0s",
                "pcmk_delay_max": "9s",
            },
            "params:pcmk_delay_base: … delay for cms1 … cms1 … csm1?",
        ),
        (
            {"pcmk_host_map": "cms1:3;csm2:4"},
            "primitives:pdu: … cloudera-scm-server … cms2 … csm2?",
        ),
        (
            {"pcmk_host_map": "cms1:3;csm2:4", "pcmk_host_list": "cms1 cms2"},
            "params:pcmk_host_map: … plug for cms2 … cms2 … csm2?",
        ),
        (
            {"pcmk_host_map": "cms1:3", "pcmk_host_list": "cms1 cms2"},
            "params:pcmk_host_map: has no plug for cms2",
        ),
    ],
)
def test_a_node_that_a_device_calls_otherwise(doubts, params, line):
    pdu = {
        "agent": "stonith:fence_apc_snmp",
        "params": {"ip": "a", "pcmk_delay_max": "10s", **params},
    }
    (said,) = doubts(pacemaker={"primitives": {"pdu": pdu}}, fencing=None)
    assert said.code == ("fence-node-not-listed" if "params:" in line else "no-fence-device")
    assert has_facts(said.line, line)
    assert said.line.endswith("?") == line.endswith("?")


@pytest.mark.parametrize(
    ("times", "told"),
    [({}, 0), ({"SBD_WATCHDOG_TIMEOUT": 60}, 0), ({"stonith-watchdog-timeout": "120s"}, 1)],
)
def test_a_watchdog_that_an_older_pacemaker_gives_up(site_model, times, told):
    """What pillar sets up gets its time."""
    own = {name: value for name, value in times.items() if name.startswith("SBD")}
    how = {"pacemaker": {"properties": times}} if told else {"fencing": {"sbd": own}}
    pillar = with_("pairs:cms", {**CMS, **how, "qnetd": "third", "corosync": DEVICE})
    (pair, _) = site_model(pillar)["pairs"]
    assert [
        line.partition(": this")[0].partition("timeout: ")[2] for line in pair["fencing"]["misread"]
    ] == ["requires a longer stonith-timeout"] * told


def test_a_pattern_of_which_nobody_knows_what_it_finds_bans_no_device(doubts):
    others = {
        "rsc-pattern": "!^(fence|cloudera)(-[a-z0-9]+)+$",
        "node": "cms2",
        "score": "-INFINITY",
    }
    assert doubts(pacemaker={"locations": {"others": others}}) == []


def test_sbd_without_a_disk_beside_bmcs(site_model):
    pillar = with_(OF_CMS, {**IPMI, "sbd": {}})
    pillar["pairs"]["cms"]["pacemaker"] = {"properties": {"stonith-watchdog-timeout": 0}}
    (found,) = site_model(pillar)["pairs"][0]["fencing"]["findings"]["doubts"]
    assert found["code"] == "sbd-needs-qdevice"
    assert has_facts(found["text"], "is 0 … without a disk … quorum device")
