"""What keeps a pair from running its service twice, by what its pillar says: from pillar to the declared
CIB, corosync.conf and SBD's settings."""

import copy
import functools

import pytest
from pillars import IPMI, SITE
from wording import has_facts

from _cmha.corosync import conf, render
from _cmha.fencing import manual
from _cmha.pillar import corosync_settings, site_list
from _cmha.util.errors import SiteError
from _cmha.util.mappings import overlaid

DISK = "/dev/disk/by-id/scsi-3600a0b80"
QNETD = {"qnetd": "third"}
WAIT, LIMIT = "stonith-watchdog-timeout", "stonith-timeout"


def merged(*layers):
    return copy.deepcopy(functools.reduce(overlaid, layers))


def properties(said):
    return {"pacemaker": {"properties": said}}


def device(**more):
    said = {"model": "net", "net": {"host": "192.0.2.30"}, **more}
    return {"corosync": {"quorum": {"device": said}}}


def sbd(**said):
    return {"fencing": {"sbd": said}}


GUIDE = properties({"stonith-enabled": False})


@pytest.fixture
def pairs(site_model):
    """cms and mgmt, where pillar has these settings for the site, the role server, and the pair cms."""

    def read(site=None, role=None, pair=None):
        pillar = merged(SITE, site or {}, {"pairs": {"cms": pair or {}}})
        return site_model({**pillar, **({"roles": {"server": role}} if role else {})})["pairs"]

    return read


@pytest.fixture
def cms(pairs):
    return lambda *settings: pairs(pair=merged(*settings))[0]


def quorum_of(pair):
    """The block quorum of its corosync.conf."""
    fitted = corosync_settings.for_version(pair, 3)
    keys = conf.keys(render.text({**fitted, "site": "east", "node": pair["nodes"][0]}))
    return {
        key.removeprefix("quorum."): value
        for key, value in keys.items()
        if key.startswith("quorum.") and key != "quorum.provider"
    }


def protection_of(pair):
    """All that takes part in it, as a host with an empty CIB declares it."""
    declared = manual.declare(
        pair["pacemaker"], pair["fencing"]["is_manual"], "<cib><configuration/></cib>"
    )
    names = ("stonith-enabled", "no-quorum-policy", WAIT, LIMIT)
    agents = [each["agent"] for each in declared["primitives"].values()]
    return {
        **{name: declared["properties"][name] for name in names if name in declared["properties"]},
        "devices": [agent for agent in agents if agent.startswith("stonith:")],
        "quorum": quorum_of(pair),
        "sbd": pair["fencing"]["sbd"] and pair["fencing"]["sbd"]["settings"],
    }


MANUAL = {
    "stonith-enabled": "true",
    "no-quorum-policy": "ignore",
    "devices": ["stonith:fence_cmha_manual"],
    "quorum": {"two_node": "1"},
    "sbd": None,
}
UNPROTECTED = {**MANUAL, "stonith-enabled": "false", "devices": []}
DECLARED_VOTER = {
    "device.model": "net",
    "device.votes": "1",
    "device.net.host": "third",
    "two_node": "0",
}
VOTER = {**DECLARED_VOTER, "device.net.tls": "required"}
WATCHDOGS = {
    "stonith-enabled": "true",
    "no-quorum-policy": "stop",
    WAIT: "45s",
    LIMIT: "60s",
    "devices": [],
    "quorum": {**VOTER, "device.timeout": "5000", "device.sync_timeout": "15000"},
    "sbd": {
        "SBD_DEVICE": None,
        "SBD_PACEMAKER": "yes",
        "SBD_WATCHDOG_DEV": "/run/cmha-softdog",
        "SBD_WATCHDOG_TIMEOUT": "20",
    },
}
BMCS = {**MANUAL, "no-quorum-policy": "stop", "devices": ["stonith:fence_ipmilan"] * 2}


def test_a_silent_pillar_gives_manual_fencing(pairs):
    for pair in pairs():
        assert protection_of(pair) == MANUAL
        assert (pair["fencing"]["doubts"], pair["fencing"]["needs"]) == ([], [])


@pytest.mark.parametrize(
    ("said", "expected"),
    [
        (QNETD, WATCHDOGS),
        (GUIDE, UNPROTECTED),
        (properties({"stonith-enabled": "off"}), {**UNPROTECTED, "stonith-enabled": "off"}),
        (properties({"fencing-enabled": False}), UNPROTECTED),
    ],
)
@pytest.mark.parametrize("level", ["site", "role", "pair"])
def test_a_line_counts_for_the_pairs_of_its_level(pairs, level, said, expected):
    cms, mgmt = pairs(**{level: said})
    assert protection_of(cms) == expected
    assert protection_of(mgmt) == (expected if level == "site" else MANUAL)
    assert (cms["fencing"]["doubts"], cms["fencing"]["needs"], cms["doubts"]) == ([], [], [])


def test_a_pair_may_have_another_third_host_than_its_site(pairs):
    both = pairs(site=QNETD, pair={"qnetd": "db1"})
    assert [quorum_of(pair)["device.net.host"] for pair in both] == ["db1", "third"]


def test_a_fence_device_is_all_that_its_pair_needs(pairs):
    cms, mgmt = pairs(pair={"fencing": IPMI})
    assert (protection_of(cms), protection_of(mgmt)) == (BMCS, MANUAL)


def test_so_is_one_in_pacemakers_words(cms):
    own = {"agent": "stonith:fence_x", "params": {"pcmk_host_map": "cms1:1;cms2:2"}}
    pair = cms({"pacemaker": {"primitives": {"pdu": own}}})
    assert protection_of(pair) == {**BMCS, "devices": ["stonith:fence_x"]}


def test_packages_alone_say_nothing_of_fencing(cms):
    assert protection_of(cms({"fencing": {"packages": ["ipmitool"]}})) == MANUAL


def test_the_one_line_keeps_its_watchdogs_where_pillar_also_turns_fencing_on(cms):
    assert protection_of(cms(QNETD, properties({"stonith-enabled": True}))) == WATCHDOGS


def test_a_quorum_device_alone_gets_the_watchdogs(cms):
    pair = cms(device())
    expected = merged(WATCHDOGS, {"quorum": {"device.net.host": "192.0.2.30"}})
    del expected["quorum"]["device.net.tls"]
    assert protection_of(pair) == expected
    assert not pair["finds_device"]


@pytest.mark.parametrize(("said", "host"), [({}, "third"), (device(), "192.0.2.30")])
def test_only_an_address_that_pillar_lacks_is_sought(cms, said, host):
    pair = cms(QNETD, said)
    assert (quorum_of(pair)["device.net.host"], pair["finds_device"]) == (host, not said)


def test_a_setting_of_the_device_leaves_the_others_derived(cms):
    pair = cms(QNETD, {"corosync": {"quorum": {"device": {"net": {"tls": "on"}}}}})
    assert protection_of(pair) == overlaid(WATCHDOGS, {"quorum": {"device.net.tls": "on"}})
    assert pair["finds_device"]


@pytest.mark.parametrize(("said", "tls"), [({}, "required"), (device(), None)])
def test_tls_is_required_unless_pillar_describes_the_device_at_an_address(cms, said, tls):
    """Such a device may have no TLS, and its pair would lose the vote."""
    assert quorum_of(cms(QNETD, said)).get("device.net.tls") == tls


def test_a_third_host_beside_fence_devices_only_votes(pairs):
    cms, mgmt = pairs(site=QNETD, pair={"fencing": IPMI})
    assert (protection_of(cms), protection_of(mgmt)) == ({**BMCS, "quorum": VOTER}, WATCHDOGS)


def test_a_third_host_does_not_overrule_the_guides_settings(pairs):
    cms, _ = pairs(site=QNETD, pair=GUIDE)
    assert protection_of(cms) == {**UNPROTECTED, "no-quorum-policy": "stop", "quorum": VOTER}


def test_a_quorum_device_without_the_watchdogs_leaves_manual_fencing(cms):
    pair = cms(QNETD, device(net={"host": "third"}), properties({WAIT: 0}))
    expected = {**MANUAL, "no-quorum-policy": "stop", WAIT: "0", "quorum": DECLARED_VOTER}
    assert protection_of(pair) == expected


@pytest.mark.parametrize("name", ["stonith-enabled", "fencing-enabled"])
def test_turning_fencing_on_beside_the_one_line_keeps_the_watchdogs(pairs, name):
    cms, mgmt = pairs(site={**QNETD, **GUIDE}, pair=properties({name: True}))
    assert (protection_of(cms), mgmt["fencing"]["sbd"]) == (WATCHDOGS, None)


def test_a_watchdog_that_pillar_names_is_used(cms):
    pair = cms(QNETD, sbd(SBD_WATCHDOG_DEV="/dev/watchdog1"))
    assert protection_of(pair) == overlaid(
        WATCHDOGS, {"sbd": {"SBD_WATCHDOG_DEV": "/dev/watchdog1"}}
    )


@pytest.mark.parametrize("name", ["stonith-enabled", "fencing-enabled"])
def test_the_export_of_a_manual_pair_is_that_pair(cms, name):
    exported = {"properties": {name: "true"}, "primitives": manual.describe()}
    pair = cms({"pacemaker": exported})
    assert (protection_of(pair), pair["fencing"]["needs"]) == (MANUAL, [])
    assert protection_of(cms({"pacemaker": exported}, QNETD)) == WATCHDOGS
    off = cms({"pacemaker": exported}, properties({name: False}))
    assert protection_of(off) == UNPROTECTED


@pytest.mark.parametrize("name", ["stonith-enabled", "fencing-enabled"])
def test_fencing_that_pillar_turns_on_counts_on_the_clusters_own_devices(cms, name):
    pair = cms(properties({name: True}))
    assert protection_of(pair) == {**MANUAL, "devices": []}
    ((_, line),) = pair["fencing"]["needs"]
    assert has_facts(line, "no fence device … remove this property")


@pytest.mark.parametrize(
    ("said", "proves", "resets"),
    [
        ({}, False, False),
        (GUIDE, False, False),
        (QNETD, False, True),
        ({**QNETD, "fencing": IPMI}, True, False),
        ({**QNETD, **sbd(SBD_DEVICE=DISK)}, True, False),
    ],
)
def test_what_the_master_knows_of_it(cms, said, proves, resets):
    outline = site_list.outlined(cms(said))
    assert (outline["has_fence_devices"], outline["resets_without_quorum"]) == (proves, resets)


def test_a_host_that_boots_alone_can_fence_nobody_manually(cms):
    alone = {"corosync": {"quorum": {"wait_for_all": 0}}}
    assert quorum_of(cms(alone)) == {"two_node": "1", "wait_for_all": "0"}


# --- the times -----------------------------------------------------------------------------------


def seconds(said):
    return int(said.removesuffix("s"))


@pytest.mark.parametrize(
    ("said", "sync", "watchdog", "wait"),
    [
        ([QNETD], 15, 20, 45),
        ([QNETD, sbd()], 15, 20, 45),
        ([QNETD, sbd(SBD_WATCHDOG_TIMEOUT=22)], 15, 22, 47),
        ([QNETD, sbd(SBD_WATCHDOG_TIMEOUT=60)], 15, 60, 120),
        ([QNETD, {"fencing": {**IPMI, "sbd": {}}}], 15, 20, 45),
        ([device(timeout=4000)], 30, 35, 75),
        ([device(timeout=3000, sync_timeout=6500)], 7, 12, 29),
        ([device(sync_timeout=60_000)], 60, 65, 135),
    ],
)
def test_the_standby_waits_for_the_vote_the_watchdog_and_ten_seconds(
    cms, said, sync, watchdog, wait
):
    pair = cms(*said)
    found = protection_of(pair)
    assert -(-int(found["quorum"].get("device.sync_timeout", 30_000)) // 1000) == sync
    assert (int(found["sbd"]["SBD_WATCHDOG_TIMEOUT"]), seconds(found[WAIT])) == (watchdog, wait)
    assert sync < watchdog and sync + watchdog + 10 <= wait < seconds(found[LIMIT])
    assert pair["fencing"]["doubts"] == []


@pytest.mark.parametrize(
    ("said", "least"),
    [
        ([device()], 75),  # SBD is the administrator's, and so are Corosync's times
        ([device(timeout=5000, sync_timeout=15_000)], 45),
        ([QNETD, sbd()], 45),
        ([QNETD, sbd(SBD_WATCHDOG_TIMEOUT=24)], 49),
    ],
)
@pytest.mark.parametrize("name", [WAIT, "fencing-watchdog-timeout"])
def test_a_shorter_wait_in_pillar_is_an_error_whose_advice_works(cms, said, least, name):
    def findings(wait):
        pair = cms(*said, properties({name: f"{wait}s", LIMIT: f"{least + 10}s"}))
        return pair["fencing"]["findings"]["doubts"]

    (short,) = findings(least - 1)
    assert (short["code"], short["severity"]) == ("watchdog-timeout-too-short", "error")
    assert has_facts(short["advice"], f"set {least}s … {LIMIT}: {least + 10}s")
    assert findings(least) == []


@pytest.mark.parametrize("wait", ["45s", "50s"])
def test_the_one_line_keeps_its_sbd_beside_a_wait_as_an_export_has_it(cms, wait):
    pair = cms(QNETD, properties({"stonith-enabled": True, WAIT: wait}))
    assert (protection_of(pair), pair["fencing"]["doubts"]) == ({**WATCHDOGS, WAIT: wait}, [])


@pytest.mark.parametrize("wait", [0, -1])
def test_a_wait_that_is_none_or_left_to_pacemaker_is_an_error(cms, wait):
    (found,) = cms(QNETD, properties({WAIT: wait}))["fencing"]["findings"]["doubts"]
    assert (found["code"], found["severity"]) == ("watchdog-timeout-too-short", "error")


@pytest.mark.parametrize("own", [[], [device(), properties({WAIT: "75s", LIMIT: "85s"})]])
def test_watchdogs_dont_go_with_an_ignored_quorum(cms, own):
    """A pillar that cmha.adopt has printed has that property."""
    with pytest.raises(SiteError, match="no-quorum-policy.* second time"):
        cms(QNETD, *own, properties({"no-quorum-policy": "ignore"}))


def test_a_wait_beside_a_declared_device_leaves_sbd_to_the_administrator(cms):
    pair = cms(QNETD, device(net={"host": "third"}), properties({WAIT: "75s", LIMIT: "85s"}))
    assert protection_of(pair) == {
        **WATCHDOGS,
        WAIT: "75s",
        LIMIT: "85s",
        "quorum": DECLARED_VOTER,
        "sbd": None,
    }


@pytest.mark.parametrize(("disk", "least"), [({}, 20), ({"SBD_DEVICE": DISK}, 35)])
def test_a_watchdog_has_to_outlast_the_wait_for_the_vote(cms, disk, least):
    def doubts(**said):
        return cms(QNETD, sbd(**disk, **said))["fencing"]["doubts"]

    (line,) = doubts(SBD_WATCHDOG_TIMEOUT=least - 1)
    assert has_facts(line, f"SBD_WATCHDOG_TIMEOUT: {least - 1} … SBD_WATCHDOG_TIMEOUT to {least}")
    assert doubts(SBD_WATCHDOG_TIMEOUT=least) == doubts() == []


def test_a_disk_and_a_quorum_device(cms):
    pair = cms(QNETD, sbd(SBD_DEVICE=DISK))
    found = protection_of(pair)
    assert (found["quorum"], pair["fencing"]["sbd"]["sync_timeout"]) == (VOTER, 30_000)
    assert (found["sbd"]["SBD_WATCHDOG_TIMEOUT"], found[WAIT], found[LIMIT]) == ("35", "0", "85s")


@pytest.mark.parametrize(
    ("said", "msgwait"),
    [
        ([], 10),
        ([sbd(SBD_WATCHDOG_TIMEOUT=10)], 20),
        ([sbd(SBD_WATCHDOG_TIMEOUT=60)], 120),
        ([QNETD], 75),
    ],
)
def test_the_agent_of_a_disk_outlasts_its_msgwait(cms, said, msgwait):
    primitives = cms(sbd(SBD_DEVICE=DISK), *said)["pacemaker"]["primitives"]
    for node in ("cms1", "cms2"):
        assert int(primitives[f"fence-{node}"]["params"]["power_timeout"]) >= msgwait + 10


def test_pillars_own_power_timeout_stays(cms):
    pair = cms(sbd(SBD_DEVICE=DISK), {"fencing": {"params": {"power_timeout": 200}}})
    assert pair["pacemaker"]["primitives"]["fence-cms1"]["params"]["power_timeout"] == "200"


# --- after a reset -------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("settings", "starts"),
    [
        ({}, True),
        ({"site": {"start_on_boot": "never"}}, False),
        ({"role": {"start_on_boot": "never"}}, False),
        ({"pair": {"start_on_boot": "never"}}, False),
        ({"site": {"start_on_boot": "never"}, "pair": {"start_on_boot": "always"}}, True),
        ({"pair": sbd(SBD_DEVICE=DISK)}, False),
    ],
)
def test_a_host_that_was_reset_starts_again_unless_pillar_itself_says_never(
    pairs, settings, starts
):
    cms, _ = pairs(**overlaid({"site": QNETD}, settings))
    assert cms["fencing"]["sbd"]["starts_after_reset"] is starts


# --- which host is the third ---------------------------------------------------------------------


def test_a_host_of_the_other_pair_is_warned_of(pairs):
    cms, mgmt = pairs(pair={"qnetd": "mgmt1"})
    (doubt,) = cms["doubts"]
    assert (doubt["severity"], doubt["path"]) == ("warning", "cmha:pairs:cms:qnetd")
    assert has_facts(doubt["text"], "mgmt1 … pair mgmt … cms1 or cms2 … both services")
    assert mgmt["doubts"] == []


def test_a_host_of_the_pair_itself_is_refused(pairs):
    with pytest.raises(SiteError, match="mgmt1 is a node of this pair"):
        pairs(site={"qnetd": "mgmt1"})
