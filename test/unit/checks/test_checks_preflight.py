"""What stands against working on a pair: each fault is one line that names its host and what to do."""

import copy
import re

import pytest
from facts import NEEDS, answer, sent
from pillars import IPMI, OF_CMS, SITE, with_

from _cmha.util.findings import lines

DIGEST = "0f"
NOW = 1_000_000.0
FIT = answer("cmha_host.fitness", pillar=DIGEST, time=NOW, pacemaker="2.1.5")
RUNNING = {
    "cluster": {"is": "this pair", "runs": "this pair", "seen": ""},
    "conf": "cmha",
    "running": True,
    "members": ["192.0.2.11", "192.0.2.12"],
    "ports": {},
}


@pytest.fixture
def facts():
    """Two fit hosts without a cluster."""
    resolves = {"cms1": ["192.0.2.11"], "cms2": ["192.0.2.12"]}
    return {
        host: {
            **copy.deepcopy(FIT),
            "nodename": host,
            "addresses": ["127.0.0.1", *resolves[host]],
            "resolves": copy.deepcopy(resolves),
        }
        for host in resolves
    }


def lines_of(pure, *case):
    """The lines of the errors, and of the warnings."""
    return tuple(map(lines, pure("checks.preflight").judge(*case)))


@pytest.fixture
def judge_all(pure, site_model):
    return lambda facts, pillar=SITE: lines_of(
        pure, site_model(pillar)["pairs"][0], facts, DIGEST, NOW, NOW
    )


@pytest.fixture
def judge(pure, site_model):
    """Errors and warnings on the pair cms; the warnings without those that the smallest pillars get."""

    def judged(facts, pillar=SITE, asked=NOW, answered=NOW + 1):
        pair = site_model(pillar)["pairs"][0]
        errors, warnings = lines_of(pure, pair, facts, DIGEST, asked, answered)
        return errors, [each for each in warnings if not each.startswith(USUAL)]

    return judged


USUAL = ("cluster traffic isn't authenticated", "fencing is off", "nothing can fence a host")


def test_a_fit_pair(judge, facts):
    assert judge(facts) == ([], [])


def test_a_fit_pair_that_runs(judge, facts):
    for each in facts.values():
        each.update(RUNNING)
    assert judge(facts) == ([], [])


def test_a_fit_pair_of_which_one_host_runs(judge, facts):
    """No Corosync listens to packets of ours, and the other's are none of a cluster yet."""
    facts["cms1"].update(RUNNING, members=["192.0.2.11"])
    facts["cms2"]["ports"] = {"5404": "silent", "5405": "silent"}
    assert judge(facts) == ([], [])


# check, what is the matter with cms2, what the line says: who, why, and what to do
FAULTS = [
    (
        "foreign",
        {"cluster": {"is": "another", "runs": "none", "seen": "nodes in the CIB: db1"}},
        "cms2 belongs to another cluster (nodes in the CIB: db1), which cmha won't overwrite.",
        "cmha:pairs:…:nodes:…:name",
    ),
    (
        "foreign",
        {"conf": "another"},
        "cms2 has a corosync.conf of another",
        "remove /etc/corosync/",
    ),
    (
        "foreign",
        {"conf": "another", "cluster": {"is": "another", "runs": "another", "seen": "x"}},
        "cms2 belongs to another cluster (x)",
        "remove it first",
    ),
    (
        "takeover",
        {"takeover": {"silent": ["corosync:totem:token 9000 -> none"]}},
        "cmha hasn't taken over cms2 yet, and would change settings that aren't in pillar",
        "salt-run cmha.adopt cms2",
    ),
    (
        "nodename",
        {"nodename": "beta"},
        "cms2 has the host name beta (uname -n), but its node name in pillar is cms2;",
        "set cmha:pairs:cms:nodes:cms2:name, or change the host name",
    ),
    (
        "address",
        {"addresses": ["127.0.0.1", "192.0.2.99"]},
        "cms2 doesn't have the address 192.0.2.12 (its addresses are 127.0.0.1, 192.0.2.99);",
        "set cmha:pairs:cms:nodes:cms2:address",
    ),
    (
        "resolve",
        {"resolves": {"cms1": [], "cms2": ["192.0.2.12"]}},
        "cms2 can't resolve the name of its peer, cms1;",
        "check DNS or /etc/hosts",
    ),
    (
        "resolve",
        {"resolves": {"cms1": ["127.0.1.1"], "cms2": ["192.0.2.12"]}},
        "cms2 resolves cms1, its peer's name, to a loopback address (127.0.1.1);",
        "correct /etc/hosts on that host",
    ),
    (
        "resolve",
        {"resolves": {"cms1": ["192.0.2.11", "::1"], "cms2": []}},
        "cms2 resolves cms1, its peer's name, to a loopback address",
        "correct /etc/hosts on that host",
    ),
    (
        "reach",
        {"ports": {"5404": "heard", "5405": "one way"}},
        "cms2 receives no packets from cms1 on UDP port 5405 (one way);",
        "check the network and the firewalls",
    ),
    (
        "reach",
        {"ports": {"5404": "silent", "5405": "heard"}},
        "cms2 receives no packets from cms1",
        "5404 (silent)",
    ),
    (
        "mtu",
        {"packets": [{"link": 0, "key": "netmtu", "size": 1500, "largest": 1404, "mtu": 1400}]},
        "Corosync's packets of 1500 bytes don't reach cms2: the MTU is 1500 on cms1 and 1400 on cms2;",
        "corosync:totem:netmtu: 1400",
    ),
    (
        "versions",
        {"corosync": "3.1.6"},
        "the hosts have different versions of corosync: 3.1.7 on cms1, 3.1.6 on cms2;",
        "cmha:versions",
    ),
    (
        "versions",
        {"pacemaker": "2.1.4"},
        "the hosts have different versions of pacemaker: 2.1.5 on cms1, 2.1.4 on cms2;",
        "upgrade",
    ),
    (
        "service",
        {"has_service": False, "has_agent": False},
        "the service cloudera-scm-server isn't installed on cms2;",
        "install it first",
    ),
    (
        "service",
        {"has_agent": False},
        "cms2 doesn't have the resource agent lsb:cloudera-scm-server;",
        ":agent to ocf:cm:server",
    ),
    (
        "service",
        {"agent": "systemd:cloudera-scm-server"},
        "the hosts would use different resource agents for cloudera-scm-server: lsb:cloudera-scm-server on "
        "cms1, systemd:cloudera-scm-server on cms2;",
        "cmha:pairs:cms:pacemaker:primitives:cloudera-scm-server:agent",
    ),
    (
        "service",
        {"has_agent": False, "agent": "ocf:x:y"},
        "cms2 doesn't have the resource agent ocf:x:y",
        "",
    ),
    (
        "clock",
        {"time": NOW - 60},
        "cms2's clock is 60 s behind this master's;",
        "check NTP on that host",
    ),
    (
        "clock",
        {"time": NOW + 61},
        "cms2's clock is 60 s ahead of this master's;",
        "clock_difference",
    ),
    (
        "pillar",
        {"pillar": "another"},
        "the pillar on cms2 differs from the pillar that this master compiles for it;",
        "run salt cms2 saltutil.refresh_pillar",
    ),
]


@pytest.mark.parametrize("case", FAULTS)
def test_a_fault_is_one_line(judge, facts, case):
    _, fault, says, remedy = case
    facts["cms2"].update(fault)
    (line,), warnings = judge(facts)
    assert line.startswith(says)
    assert remedy in line
    assert warnings == []


IGNORABLE = [fault for fault in FAULTS if fault[0] not in ("foreign", "pillar")]


@pytest.mark.parametrize("case", IGNORABLE)
def test_what_is_ignored_is_a_warning(judge, facts, case):
    check, fault, says, _ = case
    facts["cms2"].update(fault)
    errors, (warning,) = judge(facts, with_("preflight:ignore", [check]))
    assert errors == []
    assert warning.startswith(says)


@pytest.mark.parametrize("case", FAULTS)
def test_nothing_else_is_ignored(judge, facts, case):
    check, fault, says, _ = case
    others = {name for name, *_ in IGNORABLE} - {check}
    facts["cms2"].update(fault)
    (line,), _ = judge(facts, with_("preflight:ignore", sorted(others)))
    assert line.startswith(says)


@pytest.mark.parametrize(
    ("pillar", "counts"),
    [
        (with_("preflight:ignore", []), (1, 0)),
        (with_("preflight:ignore", ["standby"]), (0, 1)),
        (with_("preflight:skip", ["user"]), (0, 0)),
    ],
)
def test_a_host_where_the_service_would_not_work(judge, facts, pillar, counts):
    facts["cms1"]["needs"] = NEEDS
    facts["cms2"]["needs"] = {**NEEDS, "user": {"uid": None, "gid": None}}
    errors, warnings = judge(facts, pillar)
    assert (len(errors), len(warnings)) == counts
    assert all(line.startswith("cms2 has no user cloudera-scm") for line in errors + warnings)


def test_every_check_that_pillar_may_ignore_is_tried_here(pure):
    elsewhere = {"fence devices", "database", "other sites"}  # below, and in test_cmha_runner.py
    tried = {name for name, *_ in IGNORABLE} | elsewhere | {"standby"}
    assert tried == set(pure("checks.preflight").ignorable())


def test_only_an_init_script_may_be_a_unit_instead(judge, facts):
    facts["cms2"].update(has_agent=False, agent="ocf:x:y")
    assert judge(facts)[0] == ["cms2 doesn't have the resource agent ocf:x:y"]


def test_all_faults_are_told_at_once(judge, facts):
    facts["cms1"].update(has_service=False)
    facts["cms2"].update(nodename="beta", addresses=[])
    assert [re.search(r"cms\d", line)[0] for line in judge(facts)[0]] == ["cms2", "cms2", "cms1"]


# --- names ---------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("called", "pillar", "same"),
    [
        ("cms2", "cms2", True),
        ("CMS2", "cms2", True),
        ("cms2.example.com", "cms2", True),
        ("cms2", "cms2.example.com", True),
        ("cms22", "cms2", False),
        ("cms2.example.org", "cms2.example.com", False),
    ],
)
def test_short_and_long_names(judge, facts, called, pillar, same):
    facts["cms2"]["nodename"] = called
    for each in facts.values():
        each["resolves"][pillar] = ["192.0.2.12"]
    errors, _ = judge(facts, with_("pairs:cms:nodes:cms2:name", pillar))
    assert (errors == []) is same


def test_a_cluster_made_with_other_names_goes_on_with_them(judge, facts):
    facts["cms2"].update(RUNNING, nodename="beta")
    facts["cms1"].update(RUNNING)
    assert judge(facts)[0] == []


# --- ports ---------------------------------------------------------------------------------------

SILENT = {"5404": "silent", "5405": "silent"}


def test_each_silent_port_is_told_on_each_host(judge, facts):
    for each in facts.values():
        each["ports"] = SILENT
    assert len(judge(facts)[0]) == 4


@pytest.mark.parametrize("firewall_open", [True, False])
def test_where_a_host_did_not_answer_the_other_had_nobody_to_hear(judge, facts, firewall_open):
    del facts["cms2"]
    facts["cms1"].update(ports=SILENT, firewall_open=firewall_open)
    assert judge(facts) == ([], [])


@pytest.mark.parametrize("closed", [["cms1"], ["cms1", "cms2"]])
def test_silence_means_nothing_before_cmha_opened_the_firewalls(judge, facts, closed):
    for host in closed:
        facts[host]["firewall_open"] = False
    facts["cms1"]["ports"] = {"5404": "heard", "5405": "silent"}
    errors, (warning,) = judge(facts)
    assert errors == []
    assert warning.startswith(
        "the hosts can't reach each other on UDP 5405 yet; cmha hasn't opened these ports in their"
    )


def test_a_closed_firewall_that_lets_all_through(judge, facts):
    facts["cms1"]["firewall_open"] = False
    assert judge(facts) == ([], [])


def test_two_that_run_and_are_no_cluster(judge, facts):
    for host, address in (("cms1", "192.0.2.11"), ("cms2", "192.0.2.12")):
        facts[host].update(RUNNING, members=[address])
    errors, _ = judge(facts)
    assert [line.partition(";")[0] for line in errors] == [
        "Corosync runs on cms1 and cms2, but they haven't formed one cluster: the membership on cms1 is "
        "192.0.2.11",
        "Corosync runs on cms2 and cms1, but they haven't formed one cluster: the membership on cms2 is "
        "192.0.2.12",
    ]


def test_the_packages_own_clusters_need_not_be_one(judge, facts):
    for fact in facts.values():
        cluster = {"is": "packaged", "runs": "packaged", "seen": "node1"}
        fact.update(RUNNING, members=["127.0.0.1"], conf="packaged", cluster=cluster)
    assert judge(facts)[0] == []


# --- versions ------------------------------------------------------------------------------------


def test_versions_that_will_be_made_alike(judge, facts):
    facts["cms2"]["corosync"] = "3.1.6"
    assert judge(facts, with_("versions", {"corosync": "3.1.7-1"}))[0] == []
    assert len(judge(facts, with_("versions", {"pacemaker": "2.1.5-1"}))[0]) == 1


@pytest.mark.parametrize(
    ("version", "lines"),
    [
        ("1.1.9-1512.el6", 2),
        ("1.1.8", 2),
        ("1.1.10-14.el6_5.3", 0),
        ("1.1.24", 0),
        ("3.0.2", 0),
        (None, 0),
    ],
)
def test_a_pacemaker_older_than_the_guides(judge, facts, version, lines):
    for each in facts.values():
        each["pacemaker"] = version
    errors, _ = judge(facts)
    assert len(errors) == lines
    assert all(
        f"has pacemaker {version}, but cmha needs 1.1.10 or later" in line for line in errors
    )


def test_versions_that_an_installation_would_bring(judge, facts):
    """Two releases of a distribution: told before anything is installed, and not at the second run."""
    facts["cms1"].update(pacemaker=None, to_come={"pacemaker": "2.1.5"})
    facts["cms2"].update(pacemaker=None, to_come={"pacemaker": "3.0.0"})
    ((line,), _) = judge(facts)
    assert (
        "the hosts have different versions of pacemaker: 2.1.5 on cms1 (to be installed), 3.0.0 on cms2 (to "
        "be installed); upgrade the older one" in line
    )
    facts["cms1"].update(pacemaker="2.1.5")
    ((line,), _) = judge(facts)
    assert (
        "the hosts have different versions of pacemaker: 2.1.5 on cms1, 3.0.0 on cms2 (to be installed);"
        in line
    )
    facts["cms1"].update(pacemaker="2.1.5-9.el9_2")
    facts["cms2"]["to_come"] = {"pacemaker": "2.1.5"}
    assert judge(facts)[0] == []
    facts["cms2"]["to_come"] = {"pacemaker": None}  # no repository has any
    assert judge(facts)[0] == []


def test_a_pacemaker_that_would_be_older_than_the_guides(judge, facts):
    for each in facts.values():
        each.update(pacemaker=None, to_come={"pacemaker": "1.1.8"})
    errors, _ = judge(facts)
    assert [line[:27] for line in errors] == [f"{host} would get pacemaker 1." for host in facts]


def test_a_host_that_has_nothing_yet(judge, facts):
    facts["cms2"].update(corosync=None, pacemaker=None)
    assert judge(facts)[0] == []


# --- clocks --------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("clock", "bound", "off"),
    [
        # read at once
        ((-5, 0), 5, False),
        ((-6, 0), 5, True),
        ((5, 0), 5, False),
        ((6, 0), 5, True),
        # the answer took long: read at some time in between
        ((20, 20), 5, False),
        ((25, 20), 5, False),
        ((26, 20), 5, True),
        ((-6, 20), 5, True),
        # as pillar says
        ((-59, 0), 60, False),
        ((-2, 0), 1, True),
    ],
)
def test_only_a_clock_that_is_off_for_certain_counts(judge, facts, clock, bound, off):
    time, took = clock
    facts["cms1"]["time"] = NOW + time
    errors, _ = judge(facts, with_("preflight:clock_difference", bound), NOW, NOW + took)
    assert [line.partition("'")[0] for line in errors] == (["cms1"] if off else [])


# --- warnings on what is declared ----------------------------------------------------------------

OPEN = "cluster traffic isn't authenticated"
UNFENCED = "fencing is off (stonith-enabled)"


@pytest.mark.parametrize(
    ("pillar", "warnings"),
    [
        (with_("pacemaker:properties:stonith-enabled", False), [OPEN, UNFENCED]),
        (with_("pacemaker:properties:stonith-enabled", True), [OPEN]),
        (with_("pacemaker:properties:stonith-enabled", "yes"), [OPEN]),
        (with_("pacemaker:properties:stonith-enabled", "TRUE"), [OPEN]),
        (with_("pacemaker:properties:stonith-enabled", "off"), [OPEN, UNFENCED]),
    ],
)
def test_warnings(pure, site_model, facts, pillar, warnings):
    for each in facts.values():
        each["fence_devices"] = ["by-hand"]
    pair = site_model(pillar)["pairs"][0]
    errors, found = lines_of(pure, pair, facts, DIGEST, NOW, NOW)
    assert errors == []
    assert len(found) == len(warnings)
    assert all(line.startswith(begin) for line, begin in zip(found, warnings))


@pytest.mark.parametrize(
    ("authenticated", "warned"),
    [((False, False), True), ((True, False), True), ((False, True), True), ((True, True), False)],
)
def test_traffic_is_authenticated_on_both_hosts_or_open(judge_all, facts, authenticated, warned):
    for host, each in zip(facts, authenticated):
        facts[host]["authenticated"] = each
    _, warnings = judge_all(facts)
    assert any(line.startswith(OPEN) for line in warnings) == warned


@pytest.mark.parametrize(
    ("key", "advice"),
    [
        (None, "remove secauth"),
        ({"fingerprint": None, "is_in_use": False, "is_awaited": True}, "which creates a key"),
    ],
)
def test_open_traffic_is_pillars_choice_or_awaits_the_orchestration(judge_all, facts, key, advice):
    for each in facts.values():
        each.update(authenticated=False, key=key)
    (line,) = (each for each in judge_all(facts)[1] if each.startswith(OPEN))
    assert advice in line


@pytest.mark.parametrize(
    ("policy", "said"),
    [
        ("stop", "if a host is cut off and can't stop its service"),
        ("ignore", "in a network partition, both hosts would run the service"),
        ("freeze", "in a network partition, both hosts would run the service"),
    ],
)
def test_what_it_means_to_have_a_quorum_device_and_no_fencing(
    pure, site_model, facts, policy, said
):
    properties = {"no-quorum-policy": policy, "stonith-enabled": False}
    pair = site_model({**WITH_DEVICE, "pacemaker": {"properties": properties}})["pairs"][0]
    _, warnings = lines_of(pure, pair, facts, DIGEST, NOW, NOW)
    (line,) = (each for each in warnings if each.startswith(UNFENCED))
    assert line.partition(": ")[2].startswith(said)


@pytest.mark.parametrize("ignored", [False, True])
def test_what_is_doubtful_about_fencing_may_be_ignored(judge, facts, ignored):
    """Whoever ignores it may know better."""
    pillar = with_("pairs:cms:pacemaker:primitives", {"f": {"agent": "stonith:fence_x"}})
    pillar["preflight"] = {"ignore": ["fence devices"] if ignored else []}
    for each in facts.values():
        each["fence_devices"] = ["f"]
    errors, warnings = judge(facts, pillar)
    (line,) = warnings if ignored else errors
    assert line.startswith("pillar cmha:pairs:cms:pacemaker:primitives:f: ")
    assert "pcmk_delay_base: 'cms1:4s;cms2:0s'" in line
    assert (errors if ignored else warnings) == []


@pytest.mark.parametrize(
    ("agent", "params", "is_open"),
    [
        ("fence_x", {"password": "secret"}, True),
        ("fence_x", {"password_script": "/etc/x"}, False),
        ("fence_x", {"password": "lrm://"}, False),
        ("external/ipmi", {"passwd": "secret"}, True),
        ("external/ipmi", {"passwd": "/etc/x", "passwd_method": "file"}, False),
        ("external/riloe", {"ilo_password": "secret"}, True),
    ],
)
def test_a_password_in_a_set_is_told_if_an_ordinary_resource_shares_it(
    judge, facts, agent, params, is_open
):
    device = {
        "agent": f"stonith:{agent}",
        "params": {"pcmk_delay_max": "10s"},
        "params_sets": {"login": {"score": 1, "values": params}},
    }
    _, warnings = judge(facts, with_("pairs:cms:pacemaker:primitives:f", device))
    assert "is in the CIB" not in str(warnings)
    sharer = {"agent": "ocf:heartbeat:mysql", "params_sets": {"login": "id-ref"}}
    pillar = with_("pairs:cms:pacemaker:primitives", {"f": device, "db": sharer})
    _, warnings = judge(facts, pillar)
    told = [each for each in warnings if each.startswith("the password of f is in the CIB")]
    assert len(told) == int(is_open)
    assert "secret" not in str(warnings)


@pytest.mark.parametrize(("keys", "same"), [("aa", True), ("ab", False), (("a", None), True)])
def test_hosts_with_different_keys_would_not_hear_each_other(judge, facts, keys, same):
    for each, key in zip(facts.values(), keys):
        each["key"] = {"fingerprint": key, "is_in_use": False, "is_awaited": False}
    errors, warnings = judge(facts)
    assert errors == []
    assert [each.partition(",")[0] for each in warnings] == (
        [] if same else ["cms1 and cms2 have different Corosync keys"]
    )


@pytest.mark.parametrize(
    ("declares", "absent", "told"), [(True, [], 1), (True, ["old"], 0), (False, [], 0)]
)
def test_a_device_that_pillar_has_no_more_is_told(judge, facts, declares, absent, told):
    for each in facts.values():
        each.update(fence_devices=["fence-cms1", "fence-cms2", "old"], fenced=declares)
    pillar = with_(OF_CMS, IPMI) if declares else SITE
    pillar = {**pillar, "pacemaker": {"absent": {"primitives": absent}}}
    _, warnings = judge(facts, pillar)
    left = [
        each for each in warnings if each.startswith("the cluster also has the fence device old,")
    ]
    assert len(left) == told


RANDOM = {"pcmk_delay_max": "10s"}


@pytest.mark.parametrize(
    ("fencing", "told"),
    [
        (IPMI, None),
        ({**IPMI, "params": {**IPMI["params"], **RANDOM}}, "there is a 28% chance"),
        ({"sbd": {"SBD_DEVICE": "/dev/disk/by-id/a"}}, None),
        (
            {"sbd": {"SBD_DEVICE": "/dev/disk/by-id/a", "SBD_WATCHDOG_DEV": "/dev/null"}},
            "/dev/null isn't a watchdog",
        ),
    ],
)
def test_fencing_that_does_not_always_save_the_pair_is_told(judge, facts, fencing, told):
    usual = judge(facts, with_(OF_CMS, IPMI))[1]
    errors, warnings = judge(facts, with_(OF_CMS, fencing))
    assert errors == []
    assert [told in line for line in warnings if line not in usual] == ([True] if told else [])


@pytest.mark.parametrize(
    ("pacemaker", "refused"),
    [
        ({}, True),
        ({"properties": {"no-quorum-policy": "stop"}}, True),
        ({"properties": {"stonith-enabled": False}}, False),
        ({"properties": {"fencing-enabled": False}}, False),
        ({"primitives": {"f": {"agent": "stonith:fence_x", "params": RANDOM}}}, False),
        ({"absent": {"primitives": ["f"]}}, False),
        ({"purge": ["primitives"]}, False),
    ],
)
def test_fencing_that_was_set_up_by_hand_is_not_turned_off(judge, facts, pacemaker, refused):
    """Manual fencing would take its place, and nobody has asked for it."""
    facts["cms2"].update(fenced=True, fence_devices=["f"])
    errors, _ = judge(facts, with_("pairs:cms:pacemaker", pacemaker))
    assert [each.partition(",")[0] for each in errors] == (
        ["the cluster of cms2 has the fence device f"] if refused else []
    )


def test_a_watchdog_that_was_set_up_by_hand_fences(judge, facts):
    facts["cms2"]["fenced"] = True
    pillar = with_("pairs:cms:pacemaker", {"properties": {"stonith-enabled": True}})
    assert judge(facts, pillar)[0] == []


@pytest.mark.parametrize(
    ("started", "refused"),
    [
        (["cms1"], True),
        ([], False),
        # it has left in order, and its peer still says what ran there
        (["cms2"], False),
    ],
)
def test_a_second_server_is_stopped_by_a_person(judge, facts, started, refused):
    """Where it runs nowhere in the cluster, the orchestration takes it in."""
    facts["cms1"].update(RUNNING, started=started)
    facts["cms2"]["outside"] = True
    errors, _ = judge(facts)
    line = (
        "cloudera-scm-server runs on cms2 outside the cluster, and also runs on cms1; stop it on cms2 "
        "first: service cloudera-scm-server stop"
    )
    assert errors == ([line] if refused else [])


@pytest.mark.parametrize(
    ("there", "refused"),
    [([], ["enables fencing", "there is no fence device pdu"]), (["pdu"], [])],
)
def test_a_device_that_is_nowhere_is_refused_before_anything_is_touched(
    judge, facts, there, refused
):
    """Somebody may have put it into the cluster by hand."""
    for each in facts.values():
        each.update(fence_devices=there, fenced=bool(there))
    level = {"l": {"target": "cms1", "index": 1, "devices": ["pdu"]}}
    pacemaker = {"properties": {"stonith-enabled": True}, "fencing_levels": level}
    errors, _ = judge(facts, with_("pairs:cms:pacemaker", pacemaker))
    assert len(errors) == len(refused)
    assert all(any(words in line for line in errors) for words in refused)


def test_a_parameter_that_no_agent_knows_is_told_once(judge, facts):
    for each in facts.values():
        each["misunderstood"] = [
            "primitives:fence-cms1:params:lanpls: fence_ipmilan doesn't know it"
        ]
    (line,), _ = judge(facts)
    assert line.startswith(
        "primitives:fence-cms1:params:lanpls: fence_ipmilan doesn't know it (on cms1 and"
    )
    assert line.endswith("to use the parameter anyway, set allow_unknown: [NAME] in pillar)")


def test_a_host_that_crashed_does_not_know_that_fencing_was_turned_off_since(judge, facts):
    facts["cms1"].update(fenced=False, running=True)
    facts["cms2"].update(fenced=True)
    errors, _ = judge(facts)
    assert errors == []


def test_pacemakers_own_default_is_fencing(pure, site_model, facts):
    pair = site_model(with_("pacemaker:properties:stonith-enabled", False))["pairs"][0]
    del pair["pacemaker"]["properties"]["stonith-enabled"]
    _, (warning,) = lines_of(pure, pair, facts, DIGEST, NOW, NOW)
    assert warning.startswith(OPEN)


def test_a_host_whose_other_pillar_has_other_names(judge, facts):
    facts["cms2"].update(pillar="another", resolves={"alpha": [], "cms2": ["192.0.2.12"]})
    (line,), _ = judge(facts)
    assert line.startswith(
        "the pillar on cms2 differs from the pillar that this master compiles for it"
    )


@pytest.mark.parametrize(
    ("start_on_boot", "firewall", "warns"),
    [
        ("never", {}, False),
        ("after_clean_shutdown", {}, True),
        ("always", {}, True),
        ("always", {"save": True}, False),
        ("always", {"enabled": False}, False),
    ],
)
def test_a_firewall_that_is_gone_when_the_cluster_starts_at_boot(
    judge, facts, start_on_boot, firewall, warns
):
    pillar = {**with_("firewall", firewall), "start_on_boot": start_on_boot}
    errors, warnings = judge(facts, pillar)
    assert (errors, bool(warnings)) == ([], warns)
    assert all("set firewall:save" in line for line in warnings)


def test_saved_rules_that_nothing_loads_are_a_warning_with_its_cure(judge, facts):
    sent = {"code": "firewall-not-loaded", "text": "lost", "advice": "install it", "subject": None}
    facts["cms2"]["rules_not_loaded"] = [sent]
    assert judge(facts, with_("firewall", {"save": True})) == ([], ["cms2: lost; install it"])


def test_a_release_that_cmha_does_not_know_yet(judge, facts):
    for fact in facts.values():
        fact.update(platform="Ubuntu 28", treated_as="Ubuntu 26")
    errors, (warning,) = judge(facts)
    assert (errors, warning) == (
        [],
        "cms1 and cms2: cmha has no data for the platform Ubuntu 28 yet, and treats it as Ubuntu 26; if "
        "another platform is a closer match, set cmha:platform in pillar",
    )


def test_one_warning_where_nothing_has_crmsh(judge, facts):
    assert judge(facts) == ([], [])
    for fact in facts.values():
        fact.update(lacks_crmsh=True)
    errors, (warning,) = judge(facts)
    assert errors == []
    assert warning.startswith("cms1 and cms2: crm isn't installed, and cmha doesn't need it; ")


# --- a quorum device -----------------------------------------------------------------------------

WITH_DEVICE = with_(
    "corosync:quorum:device", {"model": "net", "net": {"host": "192.0.2.2", "algorithm": "ffsplit"}}
)


def silent(facts):
    facts["cms2"]["device_silent"] = "Connection refused"
    return facts


def test_a_device_that_is_not_reached(judge, facts):
    (line,), warnings = judge(silent(facts), pillar=WITH_DEVICE)
    assert line.startswith(
        "cms2 can't connect to the quorum device 192.0.2.2 (Connection refused);"
    )
    assert "corosync-qnetd" in line
    assert warnings == []


def test_a_device_that_the_pair_has_already_keeps_nothing_from_being_done(judge, facts):
    for fact in facts.values():
        fact["device_is_new"] = False
    errors, (warning,) = judge(silent(facts), pillar=WITH_DEVICE)
    assert errors == []
    assert warning.startswith(
        "cms2 can't connect to the quorum device 192.0.2.2 (Connection refused);"
    )


def test_a_device_that_cmha_sets_up_need_not_answer_yet(judge, facts):
    assert judge(silent(facts), pillar={**WITH_DEVICE, "qnetd": "third"}) == ([], [])


@pytest.mark.parametrize("ignored", [[], ["reach"]])
def test_a_device_of_others_that_has_not_certified_a_node(judge, facts, ignored):
    facts["cms2"]["certified"] = False
    (line,), warnings = judge(facts, pillar={**WITH_DEVICE, "preflight": {"ignore": ignored}})
    assert line.startswith(
        "cms2 has no quorum device certificate for the cluster cmf; create one with corosync-"
    )
    assert warnings == []


def test_a_device_that_cmha_sets_up_has_certified_nobody_yet(judge, facts):
    facts["cms2"]["certified"] = False
    assert judge(facts, pillar={**WITH_DEVICE, "qnetd": "third"}) == ([], [])


@pytest.mark.parametrize(("policy", "lines"), [(None, 0), ("stop", 0), ("ignore", 1)])
def test_a_vote_that_decides_nothing_is_a_warning(judge, facts, policy, lines):
    properties = {"stonith-enabled": False, **({"no-quorum-policy": policy} if policy else {})}
    pillar = {**WITH_DEVICE, "pacemaker": {"properties": properties}}
    errors, warnings = judge(facts, pillar=pillar)
    assert (errors, len(warnings)) == ([], lines)
    assert all("the vote of the quorum device has no effect" in each for each in warnings)


def test_a_fence_agent_that_nobody_knows(judge, facts):
    facts["cms2"]["no_agent"] = [
        sent(
            "fence-agent-missing",
            "fence-cms1: there is no fence_ipmlan",
            advice="did you mean fence_ipmilan?",
        )
    ]
    assert judge(facts, SITE)[0] == [
        "cms2: fence-cms1: there is no fence_ipmlan; did you mean fence_ipmilan?"
    ]


def test_a_watchdog_that_is_not_there(judge, facts):
    facts["cms2"]["watchdog"] = [
        sent("sbd-unfit", "stonith-watchdog-timeout is 10s, and SBD doesn't run here: …")
    ]
    assert judge(facts, SITE)[0] == [
        "cms2: stonith-watchdog-timeout is 10s, and SBD doesn't run here: …"
    ]


def test_cloudera_managers_own_failover_is_on(judge, facts):
    facts["cms2"]["own_failover"] = True
    pillar = with_("preflight:ignore", ["service"])
    for each in (SITE, pillar):
        (line,), _ = judge(facts, each)
        assert line.startswith(
            "cms2 has Cloudera Manager's built-in high availability enabled (-Dcom.cloudera"
        )


def test_a_database_that_is_not_that_of_the_other_host(judge, facts):
    facts["cms2"]["database"] = {"host": "localhost", "name": "test"}
    errors, _ = judge(facts, SITE)
    assert [line.partition(" (")[0] for line in errors] == [
        "Cloudera Manager's database is scm at db1.example.com on cms1, and test at localhost on cms2, so "
        "the server would use different data after a failover; see /etc/cloudera-scm-server/db.properties",
        "Cloudera Manager's database is on cms2 itself",
    ]
    ignored = judge(facts, with_("preflight:ignore", ["database"]))
    assert (ignored[0], set(errors) <= set(ignored[1])) == ([], True)


@pytest.mark.parametrize(
    ("interface", "heard"),
    [
        ({"mcastaddr": "239.1.1.1"}, "239.1.1.1 and port 5405"),
        ({"broadcast": True, "mcastport": 5500}, "broadcast and port 5500"),
        ({"ttl": 4}, None),
    ],
)
def test_two_pairs_that_hear_each_other(pure, site_model, facts, interface, heard):
    """On one network they would be one cluster; whether they are on one, nobody can tell from pillar."""
    pillar = with_("corosync", {"totem": {"transport": "udp"}, "interface": {0: interface}})
    cms, mgmt = site_model(pillar)["pairs"]
    assert cms["heard_by"] == []
    cms["heard_by"] = mgmt["heard_by"]
    _, warnings = lines_of(pure, cms, facts, DIGEST, NOW, NOW)
    said = [line for line in warnings if line.startswith("Corosync of pair cms also uses")]
    assert [f"also uses the address {heard}" in line for line in said] == [True] * bool(heard)
    mgmt = site_model({**pillar, "pairs": {**pillar["pairs"], "mgmt": {**pillar["pairs"]["mgmt"],
        "corosync": {"interface": {0: {"mcastport": 5600}}}}}})["pairs"][1]  # fmt: skip
    assert mgmt["heard_by"] == []


def test_a_refusal_tells_that_the_pair_was_left_in_maintenance_mode(judge, facts):
    assert judge(facts)[1] == []
    facts["cms2"]["in_our_maintenance"] = True
    (warning,) = judge(facts)[1]
    assert warning.startswith("an unfinished orchestration left the cluster in maintenance mode: ")
    assert "salt-run cmha.resume cms force=True" in warning


def test_a_pause_is_told(judge, facts):
    facts["cms2"]["paused"] = {"by": "ann", "since": None, "reason": "upgrade"}
    errors, (warning,) = judge(facts)
    assert (errors, warning.partition(":")[0]) == ([], "the pair has been paused by ann (upgrade)")


@pytest.mark.parametrize(
    ("lacks", "without", "advice"),
    [
        (["udpu"], "udpu", "set corosync:totem:transport: knet"),
        (["udpu", "unencrypted traffic"], "udpu and unencrypted traffic", "remove secauth"),
    ],
)
def test_a_corosync_that_is_built_without_what_pillar_needs(judge, facts, lacks, without, advice):
    for each in facts.values():
        each["corosync_lacks"] = lacks
    (line,), warnings = judge(facts)
    assert line.startswith(
        f"Corosync on cms1 and cms2 is built without {without} (corosync -v), so it wouldn't start with "
        f"this pillar; {advice}"
    )
    assert warnings == []


def test_a_link_by_sctp_is_a_warning(judge, facts):
    corosync = {"totem": {"transport": "knet"}, "interface": {0: {"knet_transport": "sctp"}}}
    line = (
        "Corosync's link 0 uses SCTP, which Corosync 3.1.10 deprecates; remove "
        "corosync:interface:0:knet_transport before you upgrade Corosync"
    )
    assert judge(facts, with_("corosync", corosync)) == ([], [line])
