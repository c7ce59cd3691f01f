"""A pair keeps what protects it, and who is who in it."""

import base64

import by_hand
import pytest
from by_hand import GUIDE, KNET, cib
from facts import answer
from pillars import SITE, with_

from _cmha.checks import preflight, takeover
from _cmha.corosync import nodelist, render
from _cmha.util.mappings import overlaid

SERVER = "cloudera-scm-server"
KEY = base64.b64encode(bytes(range(256))).decode()
NODES = [
    {"id": f"{name}.example.com", "name": name, "addresses": [address]}
    for name, address in by_hand.ADDRESSES.items()
]


def totem(line, conf=GUIDE):
    return conf.replace("version: 2\n", f"version: 2\n{line}\n")


def quorum(line):
    return GUIDE.replace("two_node: 1\n", f"{line}\n")


@pytest.fixture
def on_cms1(load_file, pure, site_model):
    """The module, the map and the pillar, which has these settings for the pair."""

    def found(conf, xml=None, version="3.1.7", **settings):
        pillar = overlaid(SITE, {"pairs": {"cms": settings}})
        module = by_hand.module_on(load_file, "cms1", conf, xml or cib(), version, pillar)
        return module, by_hand.mapping(pure, site_model, pillar, version), pillar

    return found


@pytest.fixture
def changes(on_cms1):
    def found(*there, **settings):
        module, cmha, pillar = on_cms1(*there, **settings)
        return [line for lines in module.changes(cmha, pillar).values() for line in lines]

    return found


@pytest.mark.parametrize(
    "conf",
    [
        GUIDE,
        totem("interface {\nringnumber: 0\nbindnetaddr: 192.0.2.0\nmcastport: 5405\nttl: 1\n}"),
        quorum("two_node: 1\nexpected_votes: 2"),
        GUIDE + "logging {\nto_stderr: yes\n}\n",
        "# Written by Salt (cmha) on cms1\n" + totem("token: 9000"),  # there pillar decides
    ],
)
def test_what_changes_nothing_that_counts(changes, conf):
    assert changes(conf) == []


@pytest.mark.parametrize(
    ("conf", "change", "said"),
    [
        (totem("token: 30000"), "totem:token 30000 -> none", {"totem": {"token": 3000}}),
        (quorum("two_node: 1\nwait_for_all: 0"), "quorum:wait_for_all 0 -> none",
         {"quorum": {"wait_for_all": 0}}),
        (quorum(""), "quorum:two_node 0 -> 1", {"quorum": {"two_node": 1}}),
        (totem("interface {\nmcastport: 5500\n}"), "interface:0:mcastport 5500 -> none",
         {"interface": {0: {"mcastport": 5500}}}),
        (GUIDE + "system {\nmove_to_root_cgroup: no\n}\n", "system:move_to_root_cgroup no -> none",
         {"system": {"move_to_root_cgroup": False}}),
        (totem("key: hunter2"), "totem:key ******** -> none", {"authkey": KEY}),
    ],
)  # fmt: skip
def test_a_setting_waits_for_pillar(changes, conf, change, said):
    assert changes(conf) == [f"corosync:{change}"]
    assert changes(conf, corosync=said) == []


def test_the_transport_waits_for_pillar(changes):
    conf, off = GUIDE.replace("transport: udpu", ""), {"secauth": "off"}
    assert changes(conf, corosync={"totem": off}) == ["corosync:totem:transport knet -> udpu"]
    assert changes(conf, corosync={"totem": {**off, "transport": "udpu"}}) == []


@pytest.mark.parametrize(
    ("said", "refused"),
    [
        ({}, []),
        ({"totem": {"transport": "knet"}}, []),
        ({"totem": {"crypto_hash": "sha256"}}, ["crypto_cipher"]),
        ({"totem": {"transport": "knet", "secauth": "on"}}, []),
        ({"totem": {"transport": "knet", "secauth": "off"}}, []),
        ({"totem": {"transport": "udpu"}}, []),
        ({"authkey": KEY}, []),
    ],
)
def test_encryption_stays_until_pillar_says_which_is_meant(changes, said, refused):
    assert [line.split()[0].split(":")[2] for line in changes(KNET, corosync=said)] == refused


def test_corosync_2_encrypts_where_its_file_is_silent(changes):
    conf = GUIDE.replace("secauth: off\n", "")
    no_hash = {"totem": {"crypto_hash": "none"}}
    assert "corosync:totem:secauth on -> off" in changes(conf, None, "2.4.5", corosync=no_hash)
    assert changes(conf, None, "2.4.5") == []
    assert changes(conf) == []


def test_a_quorum_device_stays(changes):
    found = changes(quorum("device {\nmodel: net\nnet {\nhost: 192.0.2.9\n}\n}"))
    assert "corosync:quorum:device:net:host 192.0.2.9 -> none" in found


@pytest.mark.parametrize(
    ("old", "new", "change"),
    [
        ("cmf", "prod", "cluster_name prod -> cmf"),
        ("nodeid: 2", "nodeid: 7", "nodes:cms2:nodeid 7 -> 2"),
        ("nodeid: 2", "nodeid: 2\nname: b", "nodes:cms2:name b -> cms2"),
        ("nodeid: 2", "nodeid: 2\nquorum_votes: 2", "nodes:cms2:quorum_votes 2 -> 1"),
        ("nodeid: 2", "nodeid: 2\nring1_addr: 10.2.0.2", "nodes:cms2:address of link 1 10.2.0.2 -> none"),
        ("nodelist {", "nodelist {\nnode {\nring0_addr: cms3\n}", "nodes:cms3 in corosync.conf -> none"),
    ],
)  # fmt: skip
def test_who_is_who_stays(changes, old, new, change):
    assert changes(GUIDE.replace(old, new)) == [change]


def server(**more):
    return {"primitives": {SERVER: {"agent": f"lsb:{SERVER}", **more}}}


@pytest.mark.parametrize(
    ("there", "path", "old", "new"),
    [
        ({"properties": {}}, "properties:no-quorum-policy", "stop", "ignore"),
        ({"rsc_defaults": {"resource-stickiness": "INFINITY"}}, "rsc_defaults:resource-stickiness",
         "INFINITY", 100),
        (server(agent="ocf:acme:cm"), f"primitives:{SERVER}:agent", "ocf:acme:cm", f"lsb:{SERVER}"),
        (server(operations={"stop": {"timeout": "10min"}}), f"primitives:{SERVER}:operations:stop:timeout",
         "10min", "300s"),
        (server(operations={"monitor": {"interval": "5"}}),
         f"primitives:{SERVER}:operations:monitor:interval",
         "5", "30s"),
        ({"op_defaults": {"timeout": "120"}},
         f"primitives:{SERVER}:operations:monitor:timeout", "120", "60s"),
    ],
)  # fmt: skip
def test_no_default_weakens_the_cib(changes, there, path, old, new):
    assert changes(GUIDE, cib(**there)) == [f"pacemaker:{path} {old} -> {new}"]
    said = new
    for key in reversed(path.split(":")):
        said = {key: said}
    assert changes(GUIDE, cib(**there), pacemaker=said) == []


@pytest.mark.parametrize(
    ("name", "value", "change"),
    [
        ("default-resource-stickiness", "INFINITY", "rsc_defaults:resource-stickiness INFINITY -> 100"),
        ("default-action-timeout", "120", f"primitives:{SERVER}:operations:monitor:timeout 120 -> 60s"),
    ],
)  # fmt: skip
def test_pacemaker_1_has_defaults_among_its_properties(changes, name, value, change):
    there = cib(properties={"no-quorum-policy": "ignore", name: value}, rsc_defaults={})
    assert changes(GUIDE, there) == [f"pacemaker:{change}"]


@pytest.mark.parametrize(
    ("name", "agent", "is_refused"),
    [
        ("manager", f"systemd:{SERVER}", True),
        ("cm_server", "ocf:acme:java", True),
        ("cm", "ocf:heartbeat:anything", True),
        ("cm-vip", "ocf:heartbeat:IPaddr2", False),
        ("fence-cms1", "stonith:fence_xvm", False),
        ("proxy", "systemd:haproxy", False),
    ],
)
def test_no_second_resource_is_added_for_the_service(changes, name, agent, is_refused):
    there = cib(primitives={name: {"agent": agent}})
    assert changes(GUIDE, there) == [f"resource {name} -> {SERVER}"] * is_refused
    assert changes(GUIDE, there, resource=SERVER) == []


def test_a_cipher_that_is_none_stays_so(changes):
    assert [line.split()[0] for line in changes(KNET.replace("aes256", "none"))] == [
        "corosync:totem:crypto_cipher",
        "corosync:totem:secauth",
    ]


def test_a_highstate_is_told_unless_pillar_ignores_it(on_cms1):
    module, cmha, _ = on_cms1(totem("token: 30000"))
    assert "would change settings that aren't in pillar: corosync:totem:" in module.refusal(cmha)
    module, cmha, _ = on_cms1(totem("token: 30000"), preflight={"ignore": ["takeover"]})
    assert module.refusal(cmha) is None


def test_a_highstate_writes_neither_corosync_conf_nor_the_cib(host, there):
    highstate = there.beside("cmha_highstate")
    highstate.__pillar__ = {"cmha": there.pillar}
    there.conf = totem("token: 30000")  # a reload would apply that
    there.says["cmha_corosync.cluster"] = {"is": "this pair", "runs": "this pair", "seen": ""}
    there.says.update({"cmha_corosync.pending": lambda *_, **__: {"changes": {}, "way": "reload"}})
    there.says["crm.query"] = cib()
    course = highstate.course(there.mapping())
    assert course["corosync"] == "cmha.waiting"
    assert course["waits"].startswith("the takeover is refused until pillar matches")


@pytest.fixture
def errors(site_model):
    def judged(pillar=SITE, **said):
        facts = dict.fromkeys(by_hand.ADDRESSES, answer("cmha_host.fitness", pillar="0f", **said))
        found, _ = preflight.judge(site_model(pillar)["pairs"][0], facts, "0f", 0, 1e11)
        return {each.code: each.line for each in found}

    return judged


def test_preflight_says_it_once_for_both_hosts(errors):
    said = {"takeover": {"silent": ["a 1 -> 2"], "identity": ["b 1 -> 2"]}}
    found = errors(**said)
    assert found["setting-not-in-pillar"].startswith("cmha hasn't taken over cms1 and cms2 yet")
    assert (
        "doesn't match the existing cluster: b 1 -> 2; correct pillar" in found["identity-mismatch"]
    )
    assert found.keys() - errors(with_("preflight:ignore", ["takeover"]), **said).keys() == {
        "setting-not-in-pillar",
        "identity-mismatch",
    }


def test_a_third_node_is_named_with_the_command_that_removes_it(errors, load_file):
    xml = cib().replace("<nodes>", '<nodes><node id="3" uname="old"/>')
    module = load_file("host/corosync/cmha_corosync.py", salt={"crm.query": lambda: xml})
    module._map = lambda: "runtime.members.1.ip (str) = r(0) ip(192.0.2.11)"
    nodes = [{"name": name, "address": each} for name, each in by_hand.ADDRESSES.items()]
    found = errors(cluster=module.cluster(nodes), takeover={"identity": ["nodes:old"]})
    assert found["extra-node"].endswith("then crm_node --force --remove old")
    assert not {"foreign-cluster", "identity-mismatch"} & found.keys()


def test_status_sees_a_third_node_but_no_remote_one():
    nodes = {"cms1": {}, "cms2": {}, "guest": {"remote": True}}
    assert takeover.find_extra_nodes({"nodes": NODES}, {"nodes": nodes}) == []
    (found,) = takeover.find_extra_nodes({"nodes": NODES}, {"nodes": {**nodes, "old": {}}})
    assert (found.code, found.severity, found.subject) == ("extra-node", "warning", "old")


@pytest.mark.parametrize(
    ("text", "whose"),
    [
        ("ring0_addr: cms1\nring0_addr: CMS2.example.com", "this pair"),
        ("ring0_addr: db1\nring0_addr: db2", "another"),
        ("ring0_addr: cms1\nring0_addr: db2", "another"),
        ("ring0_addr: cms1\nring0_addr: cms2\nring0_addr: old", "this pair"),
        ("ring0_addr: localhost", "packaged"),
        ("bindnetaddr: 10.1.0.0\nring0_addr: 192.0.2.11\nring0_addr: 192.0.2.12", "this pair"),
        ("ring0_addr: 192.0.2.11\nring1_addr: 10.2.0.1\nring0_addr: 192.0.2.12", "this pair"),
        ("bindnetaddr: 192.0.2.0", "this pair"),
        ("bindnetaddr: 198.51.100.0", "another"),
    ],
)
def test_the_nodes_decide_whose_file_it_is(text, whose):
    assert nodelist.whose(text, NODES, by_hand.resolve) == whose


def test_no_state_touches_a_host_with_another_clusters_file(load_file):
    salt = {
        "cmha_corosync.cluster": lambda nodes: {"is": "none"},
        "cmha_conf.whose": lambda nodes: "another",
    }
    states = load_file("_states/cmha_corosync.py", salt=salt, grains={"id": "cms1"})
    done = states.no_other_cluster("cmf", [{"name": "cms1", "address": "192.0.2.11"}])
    assert done["result"] is False
    assert done["comment"].startswith("cms1 has a corosync.conf of another cluster")


def test_the_peer_tells_a_rejoin(host, there):
    there.conf, there.says["crm.query"] = totem("token: 30000"), cib()
    assert host.pending(planned=True)["takeover"]["silent"] == [
        "corosync:totem:token 30000 -> none"
    ]
    there.pillar["preflight"] = {"ignore": ["takeover"]}
    assert host.pending(planned=True)["takeover"] == {}


# --- after the takeover ---

KEYED = {"corosync": {"authkey": KEY}}
DEVICE = {"corosync": {"quorum": {"device": {"model": "net", "net": {"host": "192.0.2.9"}}}}}
TIE_BREAKER = {"corosync": {"quorum": {"auto_tie_breaker": 1}}}


def section(name, **settings):
    return {"corosync": {name: settings}}


def nodes(**values):
    return {
        "nodes": {f"cms{n + 1}": {key: each[n] for key, each in values.items()} for n in (0, 1)}
    }


@pytest.fixture
def refusal(on_cms1):
    """Of a pair whose corosync.conf cmha has written from one pillar, and that gets another."""

    def found(before, after, xml=None, version="3.1.7"):
        written = render.text(on_cms1("", None, version, **before)[1])
        module, cmha, _ = on_cms1(
            written, xml, version, preflight={"ignore": ["takeover"]}, **after
        )
        return module.refusal(cmha)

    return found


@pytest.mark.parametrize(
    ("before", "after", "words"),
    [
        ({}, section("totem", transport="udpu"), "secauth: 'off'"),
        (KEYED, section("totem", transport="udp"), "crypto_hash sha256 -> none"),
        (KEYED, section("totem", crypto_hash="sha256"), "crypto_cipher aes256 -> none;"),
        (DEVICE, {}, "two_node: 1"),
        (DEVICE, section("quorum", two_node=0), "host 192.0.2.9 -> none"),
        (TIE_BREAKER, {}, "auto_tie_breaker 1 -> none"),
        ({}, nodes(nodeid=(2, 1)), "nodes:cms1:nodeid 1 -> 2, nodes:cms2:nodeid 2 -> 1"),
        ({}, nodes(nodeid=(1, 7)), "nodes:cms2:nodeid 2 -> 7"),
        ({}, nodes(nodeid=(2, 1), name=("cms2", "cms1")), "nodes:cms1:name cms1 -> cms2"),
    ],
)
def test_a_managed_pair_loses_nothing_by_accident(refusal, before, after, words):
    assert words in refusal(before, after)
    never_ran = cib().replace('uname="cms', 'uname="node')
    assert refusal(before, after, never_ran) is None


@pytest.mark.parametrize("version", ["1.4.7", "2.4.5", "3.1.7"])
def test_a_pair_that_loses_its_settings_for_encryption_keeps_encrypting(refusal, version):
    assert refusal(section("totem", secauth="on"), {}, None, version) is None


@pytest.mark.parametrize(
    ("before", "after"),
    [
        ({}, overlaid(KEYED, DEVICE)),
        (KEYED, {}),
        (KEYED, section("totem", secauth="off")),
        (KEYED, section("totem", secauth="on")),
        (KEYED, overlaid(KEYED, section("totem", transport="udpu"))),
        (DEVICE, section("quorum", two_node=1)),
        (DEVICE, TIE_BREAKER),
        (TIE_BREAKER, section("quorum", auto_tie_breaker=0)),
        (section("totem", token=9000, transport="knet"), {}),
        ({}, {"cluster_name": "other"}),
        ({}, nodes(address=("192.0.2.12", "192.0.2.13"))),
        (nodes(nodeid=(2, 1)), {}),
    ],
)
def test_a_managed_pair_gets_what_pillar_means(refusal, before, after):
    assert refusal(before, after) is None


def test_neither_preflight_nor_rejoin_ignores_a_loss(errors, host, there):
    there.conf, there.says["crm.query"] = f"{nodelist.CMHAS_HEAD}\n{KNET}", cib()
    there.pillar.update(preflight={"ignore": ["takeover"]}, **section("totem", transport="udpu"))
    lost = host.pending(planned=True)["takeover"]
    assert "encryption-not-in-pillar" in errors(there.pillar, takeover=lost)
