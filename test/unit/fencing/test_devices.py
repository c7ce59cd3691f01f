"""Fence devices that pillar declares in short: what they mean, and what a host asks of them."""

import copy

import pytest
import recipes
from pillars import ALL, IPMI, OF_CMS, PASSWORD, SITE, with_

DEVICE = {"model": "net", "votes": 1, "net": {"host": "192.0.2.2", "algorithm": "ffsplit"}}
EVERYONE = {host: {"ip": host} for pair in SITE["pairs"].values() for host in pair["nodes"]}
OFF = {"properties": {"stonith-enabled": False}}


@pytest.fixture
def fencing(pure):
    return pure("fencing.devices")


@pytest.fixture
def cms(site_model):
    return lambda pillar: site_model(pillar)["pairs"][0]


@pytest.fixture
def declared(cms):
    return lambda value, place=OF_CMS: cms(with_(place, value))["pacemaker"]


@pytest.fixture
def files(pure):
    return pure("fencing.passwords")


# --- what pillar says in short -------------------------------------------------------------------


def test_each_node_has_a_device_that_runs_elsewhere(declared):
    pacemaker = declared(IPMI)
    assert pacemaker["properties"]["stonith-enabled"] == "true"
    assert pacemaker["properties"]["no-quorum-policy"] == "stop"
    device = pacemaker["primitives"]["fence-cms2"]
    assert device["agent"] == "stonith:fence_ipmilan"
    assert device["params"] == {
        "pcmk_host_list": "cms2",
        "disable_timeout": "false",
        "lanplus": "true",
        "ip": "198.51.100.112",
        "ipmitool_path": "/etc/cmha/fencing/fence-cms2",
    }
    (away,) = (each for each in pacemaker["locations"].values() if each["rsc"] == "fence-cms2")
    assert (away["node"], away["score"]) == ("cms2", "-INFINITY")


@pytest.mark.parametrize(
    ("common", "second", "delays"),
    [
        ({}, {}, ["4s", None]),
        ({}, {"pcmk_delay_base": "9s"}, [None, "9s"]),
        ({"pcmk_delay_max": "9s"}, {}, [None, None]),
        ({"pcmk_delay_base": "5s"}, {"pcmk_delay_base": "9s"}, ["5s", "9s"]),
        ({"pcmk_delay_base": "5s", "pcmk_delay_max": "9s"}, {}, ["5s", "5s"]),
    ],
)
def test_a_cut_network_ends_with_one_node(declared, common, second, delays):
    nodes = {**IPMI["nodes"], "cms2": {**IPMI["nodes"]["cms2"], **second}}
    primitives = declared({**IPMI, "params": common, "nodes": nodes})["primitives"]
    found = [
        primitives[f"fence-{host}"]["params"].get("pcmk_delay_base") for host in ("cms1", "cms2")
    ]
    assert found == delays


@pytest.mark.parametrize(
    ("agent", "own", "told"),
    [
        ("fence_ipmilan", {}, {"disable_timeout": "false"}),
        ("stonith:fence_ilo5", {}, {"disable_timeout": "false"}),
        ("fence_redfish", {}, {"disable_timeout": "false"}),
        ("fence_ipmilan", {"disable_timeout": "true"}, {"disable_timeout": "true"}),
        ("fence_ipmilan", {"disable-timeout": "true"}, {"disable-timeout": "true"}),
        ("fence_vmware_rest", {}, {}),
    ],
)
def test_a_bmcs_agent_stops_waiting_for_a_host_that_stays_off(declared, agent, own, told):
    primitives = declared({**IPMI, "agent": agent, "params": own})["primitives"]
    params = primitives["fence-cms2"]["params"]
    assert {name: value for name, value in params.items() if "disable" in name} == told


def test_the_delays_hold_nothing_secret(fencing, cms):
    found = fencing.delays(fencing.devices(cms(with_(OF_CMS, IPMI)), "cms1"))
    assert found == {"primitives": {"fence-cms1": {"pcmk_delay_base": "4s"}}}


@pytest.mark.parametrize("waits", [{"pcmk_delay_max": "10s"}, {"delay": "5"}])
def test_the_delay_of_a_template_stays_its_own(fencing, waits):
    device = {
        "primitive": {"agent": "@t"},
        "template": {"t": {"params": {**waits, "password": "x"}}},
    }
    assert fencing.delays({"a": device}) == {"templates": {"t": waits}}


@pytest.mark.parametrize(("policy", "delay"), [(None, "0s"), ("stop", "0s"), ("ignore", "4s")])
def test_where_a_quorum_device_decides_who_fences_nobody_waits(cms, policy, delay):
    pillar = with_(OF_CMS, IPMI)
    pillar["pairs"]["cms"]["corosync"] = {"quorum": {"device": DEVICE}}
    if policy:
        pillar["pairs"]["cms"]["pacemaker"] = {"properties": {"no-quorum-policy": policy}}
    devices = cms(pillar)["pacemaker"]["primitives"]
    delays = [
        devices[f"fence-{host}"]["params"].get("pcmk_delay_base") for host in ("cms1", "cms2")
    ]
    assert delays == [delay, None]


def test_pillar_overrides_what_it_means(cms):
    pillar = with_(OF_CMS, IPMI)
    pillar["pairs"]["cms"]["pacemaker"] = {
        "properties": {"no-quorum-policy": "ignore"},
        "primitives": {"fence-cms1": {"operations": {"monitor": {"interval": "30s"}}}},
    }
    pacemaker = cms(pillar)["pacemaker"]
    assert pacemaker["properties"]["no-quorum-policy"] == "ignore"
    (monitor,) = pacemaker["primitives"]["fence-cms1"]["operations"]["monitor"]
    assert monitor == {"interval": "30s", "timeout": "60s"}


@pytest.mark.parametrize("place", ["pairs:cms:", "roles:server:", ""])
@pytest.mark.parametrize("no", [False, "no", "off", "0"])
def test_devices_that_nobody_would_use_are_refused(cms, place, no):
    pillar = with_(f"{place}pacemaker:properties", {"stonith-enabled": no})
    pillar["pairs"]["cms"]["fencing"] = IPMI
    with pytest.raises(
        ValueError, match="^pillar cmha:pairs:cms:fencing:nodes: declares fence devices"
    ):
        cms(pillar)


def test_a_site_lists_the_nodes_of_all_its_pairs(site_model):
    pairs = site_model(with_("fencing", {**IPMI, "nodes": EVERYONE}))["pairs"]
    found = [
        [name for name in pair["pacemaker"]["primitives"] if "fence" in name] for pair in pairs
    ]
    assert found == [["fence-cms1", "fence-cms2"], ["fence-mgmt1", "fence-mgmt2"]]


@pytest.mark.parametrize("place", ["fencing", "roles:server:fencing"])
def test_a_host_that_looks_at_its_own_pair_alone_finds_the_same(pure, cms, place):
    pillar = with_(place, {**IPMI, "nodes": EVERYONE})
    reduced = pure("pillar.site").of_host(pillar, "cms1")
    assert list(reduced["pairs"]) == ["cms"]
    assert cms(reduced)["pacemaker"] == cms(pillar)["pacemaker"]
    wrong = with_(place, {**IPMI, "nodes": {**EVERYONE, "cms22": {}}})
    with pytest.raises(ValueError, match="cms22: isn't a node of this site; did you mean cms2"):
        cms(pure("pillar.site").of_host(wrong, "cms1"))


def test_the_model_keeps_no_secret(cms, fencing):
    pair = cms(with_(OF_CMS, {**IPMI, "packages": ["fence-agents"]}))
    assert pair["fencing"] == {
        "packages": ["fence-agents"],
        "devices": ["fence-cms1", "fence-cms2"],
        "said": [],
        "sbd": None,
        "is_default": False,
        "is_manual": False,
        "doubts": [],
        "misread": [],
        "needs": [],
        "findings": {"doubts": [], "misread": [], "needs": []},
    }
    assert PASSWORD not in str(pair)


def test_without_devices_nothing_is_different(cms, fencing):
    alone = cms(with_(OF_CMS, {"packages": ["ipmitool"]}))
    assert alone["pacemaker"] == cms(SITE)["pacemaker"]
    assert not fencing.has_devices(alone)


# --- passwords -----------------------------------------------------------------------------------


def test_agents_of_old_spell_it_otherwise(declared, files):
    old = {**IPMI, "agent": "fence_ilo2", "params": {"passwd": PASSWORD}}
    params = declared(old)["primitives"]["fence-cms1"]["params"]
    assert params["passwd_script"] == "/etc/cmha/fencing/fence-cms1"
    assert PASSWORD not in str(params)
    assert files.passwords(with_(OF_CMS, old), "cms1")[0]["password"] == PASSWORD


@pytest.mark.parametrize("agent", ["external/ipmi", "stonith:external/ipmi"])
def test_an_agent_of_cluster_glue_reads_the_password_itself(declared, files, agent):
    of_glue = {**IPMI, "agent": agent, "params": {"passwd": PASSWORD, "userid": "x"}}
    params = declared(of_glue)["primitives"]["fence-cms1"]["params"]
    assert params["passwd"] == "/etc/cmha/fencing/fence-cms1.password"
    assert params["passwd_method"] == "file"
    assert PASSWORD not in str(params)
    kept = files.passwords(with_(OF_CMS, of_glue), "cms1")[0]
    assert (kept["file"], kept["content"]) == ("fence-cms1.password", f"{PASSWORD}\n")
    assert kept["mode"] == 0o600


@pytest.mark.parametrize(
    "params", [{"passwd": "/root/x", "passwd_method": "file"}, {"passwd_method": "env"}]
)
def test_who_says_how_the_password_is_passed_is_taken_at_his_word(declared, files, params):
    of_glue = {**IPMI, "agent": "external/ipmi", "params": params}
    said_of_it = declared(of_glue)["primitives"]["fence-cms1"]["params"]
    assert params.items() <= said_of_it.items()
    assert files.passwords(with_(OF_CMS, of_glue), "cms1") == []


def test_an_agent_that_reads_no_program_keeps_its_parameter(declared):
    params = declared({**IPMI, "agent": "external/vcenter"})["primitives"]["fence-cms1"]["params"]
    assert params["password"] == "/etc/cmha/fencing/fence-cms1@password"
    assert "password_script" not in params


def test_a_pair_adds_to_what_its_site_says_of_a_device(cms):
    site = with_("fencing", {**IPMI, "nodes": {host: {"ip": host} for host in ALL}})
    site["pairs"]["cms"]["fencing"] = {"nodes": {"cms1": {"privlvl": "operator"}}}
    devices = cms(site)["pacemaker"]["primitives"]
    assert devices["fence-cms1"]["params"]["privlvl"] == "operator"
    assert devices["fence-cms2"]["params"]["ip"] == "cms2"
    site["fencing"]["params"] = {"username": False}
    site["pairs"]["cms"]["fencing"]["params"] = {"lanplus": True}
    with pytest.raises(ValueError, match="^pillar cmha:fencing:params:username: YAML reads"):
        cms(site)


def test_who_sets_a_delay_in_pacemakers_words_gets_no_other(declared, cms):
    site = with_(OF_CMS, IPMI)
    own = {"fence-cms2": {"params": {"pcmk_delay_base": "9s"}}}
    site["pairs"]["cms"]["pacemaker"] = {"primitives": own}
    pair = cms(site)
    params = {
        name: each["params"]
        for name, each in pair["pacemaker"]["primitives"].items()
        if "fence" in name
    }
    assert "pcmk_delay_base" not in params["fence-cms1"]
    assert params["fence-cms2"]["pcmk_delay_base"] == "9s"
    assert pair["fencing"]["doubts"] == []


@pytest.mark.parametrize("agent", [None, "fence_sbd", "stonith:fence_sbd"])
def test_a_pair_takes_sbd_where_its_site_has_another_agent(cms, agent):
    site = with_("fencing", {**IPMI, "nodes": {host: {"ip": host} for host in ALL}})
    own = {"sbd": {"SBD_DEVICE": "/dev/disk/by-id/x"}, **({"agent": agent} if agent else {})}
    site["pairs"]["cms"]["fencing"] = own
    of_sbd = {**with_(OF_CMS, own)}
    devices = [each["pacemaker"]["primitives"]["fence-cms1"] for each in map(cms, (of_sbd, site))]
    assert devices[0]["agent"] == "stonith:fence_sbd"
    if agent:
        assert devices[1] == devices[0]


def test_a_program_of_ones_own_stays(declared, files):
    own = {**IPMI, "params": {"password_script": "/root/say"}}
    params = declared(own)["primitives"]["fence-cms1"]["params"]
    assert params["password_script"] == "/root/say"
    assert files.passwords(with_(OF_CMS, own), "cms1") == []


# --- what a host asks of them --------------------------------------------------------------------


def test_a_host_that_was_fenced_may_stay_off(cms, fencing):
    of_each = {**IPMI["nodes"], "cms1": {**IPMI["nodes"]["cms1"], "pcmk_reboot_action": "off"}}
    assert fencing.leaves_off(cms(with_(OF_CMS, IPMI))) == []
    assert fencing.leaves_off(cms(with_(OF_CMS, {**IPMI, "nodes": of_each}))) == ["cms1"]


def test_a_host_asks_the_devices_that_may_run_there(cms, fencing):
    def here(pair, node):
        return [name for name, each in fencing.devices(pair, node).items() if each["here"]]

    pair = cms(with_(OF_CMS, IPMI))
    assert list(fencing.devices(pair, "cms1")) == ["fence-cms1", "fence-cms2"]
    assert (here(pair, "cms1"), here(pair, "cms2")) == (["fence-cms2"], ["fence-cms1"])
    assert fencing.devices(pair, "cms1")["fence-cms2"]["target"] == "cms2"


@pytest.mark.parametrize(
    "sections",
    [
        {"primitives": {"fence": {"agent": "stonith:fence_x", "params": {"ip": "x"}}}},
        {
            "templates": {"bmc": {"agent": "stonith:fence_x", "params": {"ip": "y"}}},
            "primitives": {"fence": {"agent": "@bmc", "params": {"ip": "x"}}},
        },
    ],
)
def test_devices_in_pacemakers_words(cms, fencing, sections):
    pair = cms(with_("pairs:cms:pacemaker", {**sections, **OFF, "allow_unknown": ["zip"]}))
    assert fencing.has_devices(pair)
    for node, other in (("cms1", "cms2"), ("cms2", "cms1")):
        assert fencing.devices(pair, node) == {
            "fence": {
                "agent": "stonith:fence_x",
                "params": {"ip": "x"},
                "primitive": sections["primitives"]["fence"],
                "template": sections.get("templates", {}),
                "here": True,
                "target": other,
                "time": 60_000,
                "short": False,
                "on": False,
                "allow_unknown": ["zip"],
            }
        }


@pytest.mark.parametrize(
    "sections",
    [
        {"primitives": {"fence": {"agent": "stonith:fence_x", "params": {"ip": "x"}}}},
        {
            "templates": {"bmc": {"agent": "stonith:fence_x", "params": {"ip": "y"}}},
            "primitives": {"fence": "@bmc"},
        },
    ],
)
def test_any_device_turns_fencing_on(declared, sections):
    properties = declared(sections, "pairs:cms:pacemaker")["properties"]
    assert properties["stonith-enabled"] == "true"
    assert properties["no-quorum-policy"] == "stop"
    # else a host that couldn't be fenced for half a minute would wait 15 minutes for the next attempt
    assert properties["cluster-recheck-interval"] == "1min"


@pytest.mark.parametrize(
    ("params", "target"),
    [
        ({"pcmk_host_list": "cms1"}, None),
        ({"pcmk_host_list": "cms1 cms2"}, "cms2"),
        ({"pcmk_host_list": "cms1,cms2"}, "cms2"),
        ({"pcmk_host_map": "cms1:1;cms2:2"}, "cms2"),
        ({"pcmk_host_map": "cms1:1,2"}, None),
        ({"pcmk_host_map": "cms1:1", "pcmk_host_list": "cms2"}, "cms2"),
        ({}, "cms2"),
    ],
)
def test_whom_a_device_is_for(cms, fencing, params, target):
    own = {"primitives": {"fence": {"agent": "stonith:fence_x", "params": params}}, **OFF}
    assert (
        fencing.devices(cms(with_("pairs:cms:pacemaker", own)), "cms1")["fence"]["target"] == target
    )


@pytest.mark.parametrize("name", ["plug", "port"])
def test_the_short_form_says_by_what_an_agent_is_told_whom_to_fence(declared, name):
    own = {"nodes": {"cms1": {name: "vm1"}, "cms2": {name: "vm2"}}}
    params = declared({**IPMI, **own})["primitives"]["fence-cms2"]["params"]
    assert (params[name], params["pcmk_host_argument"]) == ("vm2", name)


# --- recipes -------------------------------------------------------------------------------------


@pytest.mark.parametrize("agent", recipes.fencing())
def test_a_recipe_of_the_documentation_is_a_good_pillar(site_model, agent):
    fencing = copy.deepcopy(recipes.fencing()[agent])
    fencing["nodes"] = {
        name.removesuffix(".example.com"): own for name, own in fencing["nodes"].items()
    }
    whole_site = len(fencing["nodes"]) > 2
    pairs = site_model(with_("fencing" if whole_site else OF_CMS, fencing))["pairs"]
    for pair in pairs if whole_site else pairs[:1]:
        primitives = pair["pacemaker"]["primitives"]
        devices = [primitives[f"fence-{node['name']}"] for node in pair["nodes"]]
        assert {each["agent"] for each in devices} == {f"stonith:{agent}"}
        assert all("password" not in each["params"] for each in devices)
        assert pair["fencing"]["doubts"] == []


def test_the_first_site_has_the_same_recipe():
    assert recipes.first() == recipes.fencing()["fence_ipmilan"]


def test_the_recipe_of_levels_is_a_good_pillar(cms):
    pillar = with_(OF_CMS, IPMI)
    pillar["pairs"]["cms"]["pacemaker"] = recipes.in_pacemakers_words("fencing_levels")["pacemaker"]
    pacemaker = cms(pillar)["pacemaker"]
    for level in pacemaker["fencing_levels"].values():
        assert (
            pacemaker["primitives"][level["devices"]]["params"]["pcmk_host_list"] == level["target"]
        )
    banned = {each["rsc"]: each["node"] for each in pacemaker["locations"].values()}
    assert banned == {
        f"{kind}-{node}": node for kind in ("fence", "pdu") for node in ("cms1", "cms2")
    }


def test_the_recipe_of_one_device_for_both_hosts_is_a_good_pillar(site_model, fencing):
    said = recipes.in_pacemakers_words("pcmk_host_map")
    pair = site_model(with_("pairs:cms", {**SITE["pairs"]["cms"], **said}))["pairs"][0]
    assert pair["fencing"]["doubts"] == []
    for node, other in (("cms1", "cms2"), ("cms2", "cms1")):
        device = fencing.devices(pair, node)["pdu"]
        assert (device["here"], device["target"], device["on"]) == (True, other, True)


def test_the_recipe_of_the_active_node_that_survives_is_a_good_pillar(cms):
    pillar = with_(OF_CMS, IPMI)
    said = recipes.in_pacemakers_words("priority-fencing-delay")["pacemaker"]
    pillar["pairs"]["cms"]["pacemaker"] = said
    assert cms(pillar)["pacemaker"]["properties"].items() >= said["properties"].items()


def test_a_stop_timeout_in_pillar_adds_only_that_to_the_devices(cms):
    pillar = {**recipes.readme()["cmha"], "fencing": recipes.first()}
    before = cms(pillar)["pacemaker"]["primitives"]
    devices = ("fence-cms1.example.com", "fence-cms2.example.com")
    primitives = {each: {"operations": {"stop": {"timeout": "300s"}}} for each in devices}
    pillar["pairs"]["cms"]["pacemaker"] = {"primitives": primitives}
    after = cms(pillar)["pacemaker"]["primitives"]
    for device in devices:
        (stop,) = after[device]["operations"].pop("stop")
        assert stop["timeout"] == "300s"
    assert after == before


def test_the_recipe_of_sbd_without_a_disk(site_model):
    """It was never tried on hosts: there is no watchdog here. So this is all that cmha would do."""
    said = recipes.in_pacemakers_words("stonith-watchdog-timeout")
    pillar = with_("pairs:cms", {**SITE["pairs"]["cms"], **said})
    (pair, _) = site_model(pillar)["pairs"]
    assert pair["pacemaker"]["properties"] == {
        "cluster-name": "cmf",
        "cluster-recheck-interval": "1min",
        "no-quorum-policy": "stop",
        "stonith-enabled": "true",
        "stonith-watchdog-timeout": "75s",
        "stonith-timeout": "85s",
    }
    assert list(pair["pacemaker"]["primitives"]) == ["cloudera-scm-server"]
    assert pair["fencing"]["doubts"] == []


def test_a_pillar_that_was_copied_has_the_management_processors_of_another_site(
    site_model, fencing
):
    east = site_model(with_(OF_CMS, IPMI))
    west = {**copy.deepcopy(east), "site": "west"}
    owners = fencing.processors([east, west])
    assert fencing.of_other_sites("west", west["pairs"][0], owners) == [
        ("fence-cms1", "198.51.100.111", "east", "cms1"),
        ("fence-cms2", "198.51.100.112", "east", "cms2"),
    ]
    of_west = fencing.processors([west])
    assert fencing.of_other_sites("west", west["pairs"][0], of_west) == []


@pytest.mark.parametrize(
    ("agent", "params", "plugs", "seen"),
    [
        ("fence_vmware_rest", {"ip": "vc"}, ("vm1", "vm2"), True),
        ("fence_apc", {"ip": "pdu"}, ("1", "2"), True),
        ("fence_aws", {"region": "eu"}, ("i-1", "i-2"), True),
        # each site may have its own hypervisors with such machines
        ("fence_xvm", {}, ("vm1", "vm2"), False),
    ],
)
def test_a_copied_pillar_has_the_machines_of_another_site(  # noqa: PLR0917
    site_model, fencing, agent, params, plugs, seen
):
    own = {"nodes": {host: {"plug": plug} for host, plug in zip(("cms1", "cms2"), plugs)}}
    east = site_model(with_(OF_CMS, {"agent": agent, "params": params, **own}))
    west = {**copy.deepcopy(east), "site": "west"}
    owners = fencing.processors([east, west])
    found = fencing.of_other_sites("west", west["pairs"][0], owners)
    both = [
        ("fence-cms1", f"plug {plugs[0]}", "east", "cms1"),
        ("fence-cms2", f"plug {plugs[1]}", "east", "cms2"),
    ]
    assert found == (both if seen else [])


@pytest.mark.parametrize(
    ("agent", "params", "by_map"),
    [
        ("fence_drac5", {"ip": "cmc"}, {}),
        ("fence_redfish", {"ip": "chassis"}, {"pcmk_host_argument": "systems_uri"}),
    ],
)
def test_a_chassis_has_a_plug_for_each_machine(cms, agent, params, by_map):
    plugs = {"pcmk_host_map": "cms1:server-1;cms2:server-2", "pcmk_delay_max": "10s", **by_map}
    own = {"agent": f"stonith:{agent}", "params": {**params, **plugs}}
    pair = cms(with_("pairs:cms:pacemaker", {"primitives": {"fence": own}}))
    assert pair["fencing"]["doubts"] == []


def test_a_pair_may_have_another_agent_than_its_site(site_model, files):
    """What the site says for its own agent isn't for that one: neither parameters nor passwords."""
    virsh = {"agent": "fence_virsh", "nodes": {"mgmt1": {"plug": "a"}, "mgmt2": {"plug": "b"}}}
    pillar = with_("fencing", {**IPMI, "nodes": EVERYONE})
    pillar["pairs"]["mgmt"]["fencing"] = virsh
    cms, mgmt = (pair["pacemaker"]["primitives"] for pair in site_model(pillar)["pairs"])
    assert cms["fence-cms1"]["params"]["lanplus"] == "true"
    assert mgmt["fence-mgmt2"]["params"] == {
        "pcmk_host_list": "mgmt2",
        "pcmk_host_argument": "plug",
        "plug": "b",
    }
    assert files.passwords(pillar, "mgmt1") == []
    del pillar["pairs"]["mgmt"]["fencing"]["nodes"]
    with pytest.raises(
        ValueError, match="^pillar cmha:pairs:mgmt:fencing:nodes: is missing; list each"
    ):
        site_model(pillar)


@pytest.mark.parametrize("agent", ["fence_xvm", "fence_virsh", "external/sbd", "fence_sbd"])
def test_machines_that_are_called_as_the_nodes_need_no_parameter(declared, agent):
    of_both = {"agent": agent, "nodes": {"cms1": {}, "cms2": {}}}
    primitives = declared(of_both)["primitives"]
    assert primitives["fence-cms2"]["params"] == {"pcmk_host_list": "cms2"}
    with pytest.raises(ValueError, match="cms1 and cms2 .* same machine"):
        declared({**of_both, "params": {"plug": "vm"}})


@pytest.mark.parametrize(
    ("pacemaker", "needs"),
    [
        (
            {"properties": {"stonith-enabled": True}},
            {None: "properties:stonith-enabled: enables fencing"},
        ),
        ({"properties": {"stonith-enabled": True, "stonith-watchdog-timeout": "70s"}}, {}),
        (
            {
                "properties": {"stonith-enabled": True},
                "fencing_levels": {"l": {"target": "cms1", "index": 1, "devices": ["pdu"]}},
            },
            {
                "pdu": "fencing_levels:l: there is no fence device pdu",
                None: "properties:stonith",
            },
        ),
        (
            {
                "properties": {"stonith-enabled": False},
                "fencing_levels": {"l": {"target": "cms1", "index": 1, "devices": ["pdu"]}},
            },
            {},
        ),
    ],
)
def test_devices_that_a_pair_counts_on(cms, pacemaker, needs):
    found = dict(cms(with_("pairs:cms:pacemaker", pacemaker))["fencing"]["needs"])
    assert list(found) == list(needs)
    for device, line in needs.items():
        assert found[device].startswith(f"pillar cmha:pairs:cms:pacemaker:{line}")


def test_a_slow_device_has_time(declared):
    operations = declared(IPMI)["primitives"]["fence-cms1"]["operations"]
    times = {name: [each["timeout"] for each in all_] for name, all_ in operations.items()}
    assert times == {"start": ["60s"], "monitor": ["60s"]}


def test_a_pattern_keeps_a_device_off_a_host_too(fencing, cms):
    pair = cms(with_(OF_CMS, IPMI))
    ban = {"rsc-pattern": "^fence-.*1$", "node": "cms1", "score": "-INFINITY"}
    pair["pacemaker"]["locations"] = {"away": ban}
    here = {name: each["here"] for name, each in fencing.devices(pair, "cms1").items()}
    assert here == {"fence-cms1": False, "fence-cms2": True}


def test_watchdogs_alone_need_the_fencing_at_the_start_too(cms):
    pillar = with_(OF_CMS, {"sbd": {}})
    pillar["pairs"]["cms"]["corosync"] = {"quorum": {"device": DEVICE}}
    pillar["pairs"]["cms"]["pacemaker"] = {"properties": {"startup-fencing": False}}
    with pytest.raises(Exception, match="startup-fencing: .*false.* both hosts"):
        cms(pillar)
