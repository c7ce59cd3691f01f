"""How a fence agent is asked, and what it says."""

import pytest
from pillars import PASSWORD


@pytest.fixture
def agents(pure):
    return pure("pacemaker.fence_agents")


@pytest.mark.parametrize(
    ("params", "known", "more"),
    [
        ({"ip": "x"}, [], []),
        ({"ip": "x", "action": "off", "pcmk_delay_base": "5s"}, ["ip"], []),
        ({"ip": "x"}, ["plug", "port"], ["port=cms1"]),
        ({"ip": "x"}, ["plug"], ["plug=cms1"]),
        ({"ip": "x", "port": "3"}, ["plug", "port"], ["port=3"]),
        ({"ip": "x", "plug": "3"}, ["plug", "port"], ["plug=3"]),
        ({"ip": "x", "plug": "dynamic", "pcmk_host_argument": "plug"}, ["plug"], ["plug=cms1"]),
        ({"ip": "x", "pcmk_host_map": "cms1:1,2"}, ["port"], ["port=1,2"]),
        ({"ip": "x"}, ["port"], ["port=cms1"]),
        ({"ip": "x", "pcmk_host_map": "cms1:outlet1;cms2:2"}, ["port"], ["port=outlet1"]),
        ({"ip": "x", "pcmk_host_map": "cms2=2"}, ["port"], ["port=cms1"]),
        ({"ip": "x", "pcmk_host_map": "cms2:2;CMS1:a"}, ["port"], ["port=a"]),
        ({"ip": "x", "pcmk_host_map": r"cms2:2;cms1:my\ vm\;1"}, ["port"], ["port=my vm;1"]),
        ({"ip": "x", "pcmk_host_argument": "vm"}, ["port"], ["vm=cms1"]),
        ({"ip": "x", "pcmk_host_argument": "none"}, ["port"], []),
    ],
)
def test_an_agent_is_asked_as_pacemaker_asks(agents, params, known, more):
    said = agents.question(params, "cms1", known)
    assert sorted(said.splitlines()) == sorted(["action=status", "ip=x", *more])


@pytest.mark.parametrize(
    ("params", "takes", "sent"),
    [
        ({"plug": "vm1"}, "port", "port"),
        ({"plug": "vm1"}, "plug", None),
        ({"port": "3"}, "plug", "plug"),
        ({"port": "3"}, "port", None),
        ({"plug": "vm1", "pcmk_host_argument": "plug"}, "port", None),
        ({"plug": "dynamic"}, "port", None),
        ({}, "port", None),
    ],
)
def test_a_plug_beside_which_pacemaker_sends_another(agents, params, takes, sent):
    """Both set the same option of the agent, and nobody knows which of both comes last."""
    assert agents.plugs_twice(params, ["plug", "port"], takes) == sent
    assert agents.plugs_twice(params, ["plug"], takes) is None


@pytest.mark.parametrize(
    ("params", "properties", "seconds"),
    [
        ({}, {}, 60),
        ({}, {"stonith-timeout": "90s"}, 90),
        ({"pcmk_reboot_timeout": "120s"}, {"stonith-timeout": "90s"}, 120),
        ({"pcmk_reboot_timeout": "120s", "pcmk_off_timeout": "80s"}, {}, 80),
        ({"pcmk_reboot_timeout": "120s"}, {"stonith-action": "off"}, 60),
        ({"pcmk_reboot_timeout": "9s", "pcmk_off_timeout": 80}, {"stonith-action": "off"}, 80),
    ],
)
def test_how_long_a_device_may_take(agents, params, properties, seconds):
    assert agents.time_for(params, properties) == seconds * 1000


def test_a_device_beside_others_switches_off_and_on(agents):
    """Pacemaker then has no use for the time that a reboot may take."""
    assert agents.time_for({"pcmk_reboot_timeout": "540s"}, {}, True) == 60_000


@pytest.mark.parametrize(
    ("said", "misread"),
    [
        ("cms1:3;cms2:4,5", None),
        ("cms1=3 cms2=4;", None),
        (r"cms1:a\:1;cms2:b\ c", None),
        (None, None),
        ("cms1:1:3;cms2:1:4", "cms1:1:3"),
        ("cms1: vm1; cms2: vm2", "cms1:"),
        ("cms1", "cms1"),
    ],
)
def test_a_map_as_pacemaker_reads_it(agents, said, misread):
    assert agents.misread_in_map({"pcmk_host_map": said} if said else {}) == misread


@pytest.mark.parametrize(
    ("params", "whom"),
    [
        ({"hostname": "cms1"}, ["cms1"]),
        ({"hostlist": "cms2:vm-7, CMS1"}, ["cms1", "cms2"]),
        ({"hostlist": "AUTO"}, ["cms1", "cms2"]),
        ({"hostname": "x", "pcmk_host_list": "cms2"}, ["cms2"]),
        ({"hostname": "cms1.example.com"}, []),
    ],
)
def test_whom_a_device_of_cluster_glue_is_for(agents, params, whom):
    assert [node for node in ("cms1", "cms2") if agents.is_for(params, node)] == whom


@pytest.mark.parametrize(
    ("agent", "delay"),
    [
        ("fence_ipmilan", "4s"),
        ("stonith:external/ipmi", "4s"),
        ("stonith:fence_vmware_rest", "15s"),
        ("fence_aws", "15s"),
        ("stonith:external/ec2", "15s"),
    ],
)
def test_what_is_virtual_ends_later(agents, agent, delay):
    assert agents.delay(agent) == delay


def test_the_watchdog_is_pacemakers_own(agents):
    """Its agent says that it may be started by the cluster alone."""
    assert agents.program("stonith:fence_watchdog") is None
    assert agents.program("stonith:fence_watchdog_x") == "fence_watchdog_x"


def test_a_plug_that_pillar_has(agents):
    said = agents.question({"plug": "7", "pcmk_host_list": "cms1"}, "cms1", ["plug"])
    assert sorted(said.splitlines()) == ["action=status", "plug=7"]


@pytest.mark.parametrize(
    ("said", "line"),
    [
        (
            "a warning\n2026-11-28 10:52:42,866 ERROR: Failed: no such plug\n\n",
            "Failed: no such plug",
        ),
        (f"ERROR: {PASSWORD} isn't it, nor word2", "**** isn't it, nor ****"),
        ("", "the command printed no message"),
    ],
)
def test_what_an_agent_says(agents, said, line):
    params = {"passwd": "word2", "ip": "198.51.100.9"}
    assert agents.answer(said, params, [PASSWORD]) == line


@pytest.mark.parametrize(
    ("agent", "program"),
    [
        ("stonith:fence_ipmilan", "fence_ipmilan"),
        ("stonith:external/ipmi", None),
        ("stonith:meatware", None),
        ("stonith:reboot", None),
        ("stonith:fence_x/../../bin/sh", None),
    ],
)
def test_only_fence_agents_are_started(agents, agent, program):
    assert agents.program(agent) == program
