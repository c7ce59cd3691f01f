"""Pillar that ca57d25 took and that can work is taken, and preflight warns where there is doubt."""

import copy

import pytest
from facts import answer
from pillars import SITE, with_

from _cmha.checks import preflight
from _cmha.corosync import render
from _cmha.pillar import corosync_settings

SERVER = "pairs:cms:pacemaker:primitives:cloudera-scm-server"
MONITOR = f"{SERVER}:operations:monitor"
DEVICE = "pairs:cms:corosync:quorum:device"
NET = {"model": "net", "net": {"host": "192.0.2.9"}}
IGNORED, OWN, DOUBTFUL = "pillar-ignored", "pillar-own-name", "pillar-doubtful"


@pytest.fixture
def preflighted(site_model):
    """Of a pillar: the pair, and preflight's findings on its pillar."""

    def judged(pillar, corosync="3.1.7", number=0):
        before = copy.deepcopy(pillar)
        pair = site_model(pillar)["pairs"][number]
        assert pillar == before
        fit = answer("cmha_host.fitness", pillar="0f", time=0.0, corosync=corosync)
        _, warnings = preflight.judge(
            pair, {node["id"]: fit for node in pair["nodes"]}, "0f", 0.0, 0.0
        )
        return pair, [each for each in warnings if each.code in (IGNORED, OWN, DOUBTFUL)]

    return judged


def conf(pair, major=3, version=None):
    pair = corosync_settings.for_version(pair, major, version)
    return render.text({**pair, "site": "east", "node": pair["nodes"][0]})


# The path and its value; the code, the end of the finding's path, and words of its line
WARNED = [
    ("corosync:totem:crypto_compat", "2.2", IGNORED, "", "is ignored"),
    ("roles:server:corosync:logging:tags", "enter", IGNORED, "", "is ignored"),
    ("corosync:logging:logger_subsys:AMF", {"debug": "off", "tags": "enter"}, IGNORED, ":tags", "is ignored"),
    ("corosync:logging:logger_subsys:openais", {"debug": "on"}, IGNORED, "", "no logging subsystem"),
    ("pacemaker:properties:maintenance-mode", False, IGNORED, "", "would turn off maintenance"),
    ("pairs:cms:pacemaker:properties:maintenance-mode", "false", IGNORED, "", "would turn off"),
    ("pacemaker:absent:properties", ["maintenance-mode"], IGNORED, ":maintenance-mode", "would turn off"),
    ("pacemaker:properties:cluster-infrastructure", "corosync", IGNORED, "", "sets this property itself"),
    (f"{SERVER}:meta:description", "the server", OWN, "", "stores the value but doesn't use it"),
    ("pacemaker:properties:site-owner", "dba", OWN, "", "cmha:pacemaker:allow_unknown"),
    ("pacemaker:properties:cluster-owner", "dba", OWN, "", "stores the value but doesn't use it"),
    ("pacemaker:rsc_defaults:team", "dba", OWN, "", "stores the value but doesn't use it"),
    (f"{SERVER}:meta:runbook", "wiki-7", OWN, "", "stores the value but doesn't use it"),
    (f"{SERVER}:meta", {"migration-threshold": 1, "failure-timeout": "2min"}, DOUBTFUL,
     ":migration-threshold", "stay stopped for 120 s"),
    (f"{MONITOR}:interval", "15 minutes", DOUBTFUL, "", "is 900 s"),
    (f"{MONITOR}:interval", "15min", DOUBTFUL, "", "is 900 s"),
    (f"{MONITOR}:interval", 30000, DOUBTFUL, "", "a number without a unit is seconds"),
    (f"{MONITOR}:interval", "500ms", DOUBTFUL, "", "almost continuously"),
    (f"{MONITOR}:start-delay", "1h", DOUBTFUL, "", "is 3600 s"),
    (f"{MONITOR}:timeout", "3s", DOUBTFUL, "", "set at least 5s"),
    (f"{MONITOR}:timeout", 300000, DOUBTFUL, "", "is 300000 s"),
    (f"{SERVER}:operations:start:timeout", "3h", DOUBTFUL, "", "is 10800 s"),
    (f"{SERVER}:operations:stop:timeout", 300000, DOUBTFUL, "", "is 300000 s"),
    (f"{MONITOR}:on-fail", "stop", DOUBTFUL, "", "is stop, so cloudera-scm-server stays down"),
    ("pacemaker:op_defaults:on-fail", "block", DOUBTFUL, "", "is block, so"),
    ("versions:openssl", "3.0.1", DOUBTFUL, "", "isn't a cluster package"),
    ("timeouts:online", 2, DOUBTFUL, "", "set at least 5"),
    ("pairs:cms:timeouts:started", 10, DOUBTFUL, "", "set at least 20"),
    ("preflight:clock_difference", 7200, DOUBTFUL, "", "is 7200 s"),
    ("corosync:totem:token", 300_001, DOUBTFUL, "", "Corosync would detect a failed host only after 300 s"),
    ("corosync:totem:consensus", 3_600_000, DOUBTFUL, "",
     "would form a new membership without a failed host"),
    ("corosync:totem:consensus", 1000, DOUBTFUL, "", "less than 1.2 times token (3600 ms)"),
    (DEVICE, {**NET, "timeout": 300_001}, DOUBTFUL, ":timeout", "a failed quorum device"),
    (DEVICE, {**NET, "sync_timeout": 300_001}, DOUBTFUL, ":sync_timeout", "a membership change"),
    (DEVICE, {**NET, "heuristics": {"exec_up": "/bin/true"}}, DOUBTFUL, ":heuristics:mode", "is never run"),
    (DEVICE, {**NET, "heuristics": {"mode": "sync"}}, DOUBTFUL, ":heuristics:mode",
     "no command is defined with exec_NAME"),
    ("pairs:cms:nodes:cms1:quorum_votes", 2, DOUBTFUL, "", "has no effect"),
]  # fmt: skip


@pytest.mark.parametrize("case", WARNED, ids=lambda case: f"{case[0]}={case[1]}")
def test_it_is_taken_with_one_warning(preflighted, case):
    path, value, code, below, words = case
    pair, (finding,) = preflighted(with_(path, value))
    assert (finding.code, finding.path) == (code, f"cmha:{path}{below}")
    assert finding.line.startswith(f"pillar cmha:{path}{below}: ")
    assert words in finding.line
    assert conf(pair)


@pytest.mark.parametrize(
    ("path", "value"),
    [
        ("site", "east"),
        (DEVICE, NET),
        ("pairs:cms:nodes:cms2:nodeid", 3232238091),
        *((f"{MONITOR}:timeout", each) for each in ("60 s", "2 min", "5minutes")),
        ("corosync:totem", {"transport": "knet", "knet_compression_model": "none"}),
        ("corosync:totem:keyfile", "/etc/pki/corosync/authkey"),
        ("corosync:logging:logfile", "/var/adm/corosync.log"),
        ("pacemaker", {"properties": {"site-owner": "dba"}, "allow_unknown": ["site-owner"]}),
        (MONITOR, [{"interval": "30s"}, {"interval": "1h"}]),
        ("pairs:mgmt:timeouts:online", 2),  # another pair's
        ("pairs:mgmt:corosync:logging:tags", "enter"),
    ],
)
def test_it_is_taken_without_a_warning(preflighted, path, value):
    pair, findings = preflighted(with_(path, value))
    assert findings == []
    assert conf(pair)


def test_what_is_ignored_reaches_neither_corosync_nor_pacemaker(preflighted):
    pillar = with_("corosync", {"totem": {"crypto_compat": 2.2}, "logging": {"tags": "enter"}})
    pillar["pacemaker"] = {"properties": {"maintenance-mode": False}}
    (pair, findings), (plain, _) = preflighted(pillar), preflighted(SITE)
    assert len(findings) == 3
    assert (conf(pair), pair["pacemaker"]) == (conf(plain), plain["pacemaker"])


@pytest.mark.parametrize(
    ("net", "votes"), [({}, 1), ({"algorithm": "ffsplit"}, 1), ({"algorithm": "lms"}, 0)]
)
def test_ffsplit_gets_the_vote_that_it_needs(preflighted, net, votes):
    pair, _ = preflighted(with_(DEVICE, {**NET, "net": {**NET["net"], **net}}))
    assert conf(pair).count(" votes: 1\n") == votes


def test_a_name_of_ones_own_reaches_the_cluster(preflighted):
    pair, _ = preflighted(with_("pacemaker:properties:site-owner", "dba"))
    assert pair["pacemaker"]["properties"]["site-owner"] == "dba"
    assert pair["pacemaker"]["allow_unknown"] == ["site-owner"]


def test_pairs_that_share_a_section_by_an_anchor_are_both_warned(preflighted):
    pillar = copy.deepcopy(SITE)
    shared = {"logging": {"tags": "enter"}}
    for pair in pillar["pairs"].values():
        pair["corosync"] = shared
    assert [len(preflighted(pillar, number=number)[1]) for number in (0, 1)] == [1, 1]


def test_the_name_of_a_unit_is_that_of_its_service(preflighted):
    assert preflighted(with_("pairs:cms:service", "cloudera-scm-server.service")) == preflighted(
        SITE
    )


def test_two_clusters_may_have_one_name_where_nothing_goes_by_it(preflighted):
    pillar = with_("pairs:mgmt:cluster_name", "cmf")
    _, (finding,) = preflighted(pillar, number=1)
    assert "pair cms also has the cluster name cmf" in finding.line
    for corosync in ({"quorum": {"device": NET}}, {"totem": {"transport": "udp"}}):
        for name, words in (
            ("cmf", "cmf is also used by pair cms"),
            ("CMF", "differs only in case"),
        ):
            with pytest.raises(ValueError, match=words):
                preflighted({**with_("pairs:mgmt:cluster_name", name), "corosync": corosync})


@pytest.mark.parametrize(
    "case",
    [
        ("2.4.3", "logging:blackbox", "off", "2.4.4"),
        ("2.4.4", "totem:block_unlisted_ips", "no", "2.4.5"),
        ("2.4.5", "totem:cancel_token_hold_on_retransmit", "no", "2.4.6"),
        ("3.1.5", "totem:cancel_token_hold_on_retransmit", "no", "3.1.6"),
        ("2.3.3", "totem:token_coefficient", 0, "2.3.4"),
        ("1.4.1", "totem:rrp_problem_count_mcast_threshold", 9, "1.4.2"),
        ("2.4.6", "totem:vsftype", "none", "1.4.7"),
    ],
)
def test_a_key_that_this_corosync_passes_over(preflighted, case):
    version, key, value, knows = case
    pillar = with_(f"corosync:{key}", value)
    pair, (finding,) = preflighted(pillar, version)
    assert finding.line.startswith(
        f"pillar cmha:corosync:{key}: is ignored: Corosync {version[:2]}"
    )
    assert conf(pair, int(version[0]), version)
    assert preflighted(pillar, knows)[1] == []


def test_an_address_to_bind_to_is_left_out_for_corosync_2(preflighted):
    pillar = with_("corosync:interface", {0: {"bindnetaddr": "192.0.2.0"}})
    pair, (finding,) = preflighted(pillar, "2.4.6")
    assert (finding.code, finding.path) == (IGNORED, "cmha:corosync:interface:0:bindnetaddr")
    assert conf(pair, 2) == conf(preflighted(SITE)[0], 2)
    assert "bindnetaddr: 192.0.2.0" in conf(pair, 1)


@pytest.mark.parametrize(
    ("path", "value", "words"),
    [
        ("pacemaker:properties:stonith-enabeld", True, "did you mean stonith-enabled"),
        ("pacemaker:properties:stonith_enabled", True, "did you mean stonith-enabled"),
        ("pacemaker:properties:stonith", True, "unknown property"),
        ("pacemaker:properties:resource-stickiness", 1, "it belongs under rsc_defaults"),
        ("pacemaker:rsc_defaults:stickiness", 1, "did you mean resource-stickiness"),
        ("pairs:cms:service", "corosync.service", "corosync can't be the service of a pair"),
        ("corosync:totem:keyfile", "/etc/default/corosync", "in a system or hidden location"),
        ("timeouts:online", 0, "must be a number from 1"),
    ],
)
def test_what_cannot_work_is_refused(preflighted, path, value, words):
    with pytest.raises(ValueError, match=words):
        preflighted(with_(path, value))
