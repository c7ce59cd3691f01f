"""What a host says of itself: put together from its modules, from pillar as it is now, without secrets."""

import base64
import copy
import hashlib
import re
from pathlib import Path

import pytest
import salt.utils.systemd
import shapes
from asked_host import (
    DATABASE,
    FENCE,
    GOOD,
    NO_PAGE,
    PASSWORD,
    PILLAR,
    SURVIVAL,
    TOLD,
    VOTES,
    with_fencing,
)
from facts import NEEDS, sent
from salt.exceptions import CommandExecutionError, SaltClientError

from _cmha.checks import host_findings
from _cmha.util.findings import WARNING, Finding, lines

# --- several answers at once ---------------------------------------------------------------------


def lines_of(findings):
    return lines(host_findings.from_json(findings))


def test_pillar_is_compiled_for_each_answer_or_once_for_several(host, there):
    host.fitness()
    host.health()
    assert len(there.pillar_of) == 2
    read = sum(name == "cp.cache_files" for name, *_ in there.asked)
    with host.__salt__["cmha_bounded.look"]():
        host.fitness()
        host.pending(planned=True)
        host.health()
        assert len(there.pillar_of) == 3
        host.fitness(pillarenv="prod")
        assert there.pillar_of[-1] == {"pillarenv": "prod"}
        assert len(there.pillar_of) == 4
    assert sum(name == "cp.cache_files" for name, *_ in there.asked) == read + 1
    there.pillar = {**there.pillar, "site": "west"}
    with host.__salt__["cmha_bounded.look"]():
        assert host.fitness()["pillar"] == host.health()["pillar"]
    host.fitness()
    assert len(there.pillar_of) == 6


@pytest.mark.parametrize("question", ["fitness", "pending"])
def test_an_answer_that_only_looks_asks_each_tool_once(host, there, question):
    found = []

    def cluster(*_):
        for _ in range(2):
            host.cmha_bounded.once(("a tool",), lambda: found.append("asked"))
        return {"is": "none", "runs": "none", "seen": ""}

    there.says["cmha_corosync.cluster"] = cluster
    getattr(host, question)()
    assert found == ["asked"]


def test_a_look_goes_by_the_pillar_of_the_states_that_it_has_tested(
    host, there, cmha_site, load_file
):
    of_states = {**there.pillar, "site": "west"}
    cmha = load_file("_modules/cmha.py", salt=host.__salt__, pillar={}, opts={})
    cmha.__pillar__["cmha"] = of_states
    with host.__salt__["cmha_bounded.look"]():
        cmha.mapped()
        assert host.fitness()["pillar"] == host.health()["pillar"] == cmha_site.digest(of_states)
    assert there.pillar_of == []
    assert sum(name == "cp.cache_files" for name, *_ in there.asked) == 1
    cmha.mapped()  # in no look
    assert host.fitness()["pillar"] == cmha_site.digest(there.pillar)


# --- fitness -------------------------------------------------------------------------------------


def test_every_link_is_tried(host, there):
    for number, node in enumerate(there.pillar["pairs"]["cms"]["nodes"].values(), 1):
        node["addresses"] = [node.pop("address"), f"198.51.100.1{number}"]
    there.says["corosync_ports.reaches"] = lambda own, peer, ports, **_: {
        str(port): peer for port in ports
    }
    found = host.fitness()
    assert found["ports"] == {"5405": "192.0.2.12", "5406 (link 1)": "198.51.100.12"}
    assert host.ports() == {"ports": found["ports"]}
    assert found["authenticated"] is True


def test_a_link_of_sctp_can_not_be_tried(host, there):
    there.pillar["corosync"] = {
        "totem": {"transport": "knet"},
        "interface": {0: {"knet_transport": "sctp"}},
    }
    assert host.fitness()["ports"] == {}


def test_a_key_makes_it_authenticated(host, there):
    there.pillar["corosync"] = {"authkey": base64.b64encode(bytes(256)).decode()}
    found = host.fitness()
    assert (found["authenticated"], found["key"]) == (True, None)


def test_where_pillar_has_no_key_that_of_the_host_is_compared(host, there):
    there.pillar["corosync"] = {"totem": {"transport": "knet", "crypto_hash": "sha256"}}
    assert host.fitness()["key"]["fingerprint"] == "of /etc/corosync/authkey"


def test_a_conf_that_names_the_second_link_is_the_pairs(host, there):
    for number, node in enumerate(there.pillar["pairs"]["cms"]["nodes"].values(), 1):
        node["addresses"] = [node.pop("address"), f"198.51.100.1{number}"]
    there.conf = "ring0_addr: 192.0.2.11\nring1_addr: 198.51.100.11"
    assert host.fitness()["conf"] == "this pair"
    there.conf += "\nring2_addr: 203.0.113.1"
    assert host.fitness()["conf"] == "another"


def test_what_an_installation_would_bring_is_asked_where_nothing_is_there(host, there):
    there.says["crm.version"] = None
    found = host.fitness()
    assert (found["pacemaker"], found["to_come"]) == (None, {"pacemaker": "2.1.8"})


def test_no_package_manager_is_asked_before_the_peer_is_heard(host, there):
    """Both hosts try at the same time, and a package manager may take longer than they listen."""
    there.says["crm.version"] = None
    host.fitness()
    asked = [name for name, *_ in there.asked]
    assert asked.index("corosync_ports.reaches") < asked.index("cmha_daemons.to_come")


def test_fitness_is_what_preflight_judges(host, there, pure, site_model):
    there.says["crm.running"] = False
    found = host.fitness()
    assert found == {
        "stopped_by_hand": None,
        "cannot_hold": False,
        "rules_not_loaded": [],
        "start_guard": {"is_on": None, "is_possible": True},
        "pillar": pure("pillar.site").digest(PILLAR),
        "time": 1000.0,
        "nodename": "cms1",
        "platform": "Debian 12",
        "treated_as": None,
        "lacks_crmsh": False,
        "addresses": ["192.0.2.11", "2001:db8::1"],
        "resolves": {"cms1": ["address of cms1"], "cms2": ["address of cms2"]},
        "corosync": "3.1.7",
        "pacemaker": "2.1.5",
        "to_come": {},
        "pacemaker_package": None,
        "agent": "lsb:cloudera-scm-server",
        "has_agent": True,
        "service": "cloudera-scm-server",
        "has_service": True,
        "cluster": {"is": "none", "runs": "none", "seen": ""},
        "conf": "cmha",
        "takeover": {},
        "running": False,
        "members": ["192.0.2.11"],
        "ports": {"5404": "heard", "5405": "heard"},
        "packets": [],
        "firewall_open": True,
        "firewall": "nftables",
        "device_silent": None,
        "device_is_new": False,
        "device_host": None,
        "own_failover": False,
        "adopts": ["systemd:cloudera-scm-server", "service:cloudera-scm-server"],
        "protection": {"loopback": None, "disabled_in": None},
        "needs": NEEDS,
        "database": {**DATABASE, "addresses": ["address of db1"]},
        "watchdog": [],
        "certified": True,
        "fenced": False,
        "fence_devices": [],
        "started": [],
        "outside": True,
        "no_agent": [],
        "misunderstood": [],
        "in_our_maintenance": False,
        "paused": None,
        "test_mode": None,
        "rivals": [],
        "upgraders": [],
        "authenticated": True,
        "key": {"fingerprint": "of /etc/corosync/authkey", "is_in_use": False, "is_awaited": False},
        "corosync_lacks": [],
        "pacemaker_runs": False,
    }
    assert ("corosync_ports.reaches", "192.0.2.11", "192.0.2.12", [5405]) in there.asked
    other = {**copy.deepcopy(found), "nodename": "cms2", "addresses": ["192.0.2.12"]}
    judged = pure("checks.preflight").judge(
        site_model(PILLAR)["pairs"][0], {"cms1": found, "cms2": other}, found["pillar"], 1000, 1001
    )
    assert judged[0] == []


def test_the_ports_of_a_running_corosync_are_left_alone(host, there):
    there.says["cmha_corosync.running"] = True
    assert host.fitness()["ports"] == {}
    assert not any(each[0] == "corosync_ports.reaches" for each in there.asked)


def test_a_firewall_that_is_not_open_everywhere(host, there):
    there.says["cmha_packet_filter.lines"] = lambda backend, rule: {
        "one": True,
        "other": rule["id"] != "OUTPUT cms2",
    }
    assert host.fitness()["firewall_open"] is False


def test_a_firewall_is_asked_in_its_own_words(host, there):
    host.fitness()
    asked = [each[1:] for each in there.asked if each[0] == "cmha_packet_filter.lines"]
    assert [rule["id"] for _, rule in asked] == [
        "INPUT cms1", "INPUT cms2", "OUTPUT cms1", "OUTPUT cms2",
    ]  # fmt: skip
    assert {backend for backend, _ in asked} == {"nftables"}


@pytest.mark.parametrize(
    ("firewall", "codes"),
    [
        ({"backend": "iptables", "save": True}, ["firewall-not-loaded"]),
        ({"backend": "iptables"}, []),
        ({"backend": "iptables", "save": True, "enabled": False}, []),
        ({"save": True}, []),
    ],
)
def test_only_saved_rules_of_iptables_need_a_loader(host, there, firewall, codes):
    there.pillar["firewall"] = firewall
    missing = Finding("firewall-not-loaded", WARNING, "lost")
    there.says["cmha_packet_filter.find_missing_loader"] = missing
    assert [each["code"] for each in host.fitness()["rules_not_loaded"]] == codes


def test_a_firewall_that_filters_nothing(host, there):
    there.says["cmha_packet_filter.lines"] = lambda backend, rule: {}
    assert host.fitness()["firewall_open"] is True


def test_a_firewall_that_is_not_cmhas(host, there):
    there.pillar["firewall"] = {"enabled": False}
    for looks in ("cmha_packet_filter.lines", "cmha_packet_filter.active"):
        there.says[looks] = lambda *_: pytest.fail("no rules are declared")
    assert host.fitness()["firewall_open"] is True


def test_the_agent_that_cmha_brings_itself(host, there):
    there.says["cmha_resource_agent.installed"] = False
    assert host.fitness()["has_agent"] is False
    there.pillar["pairs"]["cms"]["role"] = "agent"
    there.pillar["pairs"]["mgmt"]["role"] = "server"
    assert host.fitness()["has_agent"] is True


@pytest.mark.parametrize(
    ("text", "whose"),
    [
        ("", "none"),
        ("\n \n", "none"),
        ("# Written by Salt (cmha) on cms1; …\nring0_addr: 192.0.2.99", "cmha"),
        ("  ring0_addr: 192.0.2.11\n  ring0_addr: 192.0.2.12", "this pair"),
        ("  ring0_addr: 192.0.2.11", "this pair"),
        ("  ring0_addr: 192.0.2.11\n  ring0_addr: 192.0.2.99", "another"),
        ("  bindnetaddr: 127.0.0.1", "packaged"),
        ("  ring0_addr: ::1", "packaged"),
        ("totem {\n version: 2\n}", "packaged"),
    ],
)
def test_whose_corosync_conf(host, there, text, whose):
    there.conf = text
    assert host.fitness()["conf"] == whose


# It comes with a stop by hand
SENT_AT_TIMES = {"stopped_on"}


@pytest.mark.parametrize("function", ["fitness", "health", "pending"])
def test_an_answer_has_the_declared_fields_and_no_others(host, there, function):
    there.says.update({"crm.query": CIB, "cmha_corosync.running": True})
    said, declared = getattr(host, function)(), shapes.SHAPES[f"cmha_host.{function}"]
    unsent = declared.keys() - said.keys() - SENT_AT_TIMES
    assert unsent == set(), f"fill it in cmha_host.{function}"
    # these are passed on whole from functions that serve others too
    whole = ("cluster:", "maintenance:") if function == "health" else ()
    extra = [path for path in shapes.undeclared(said, declared) if not path.startswith(whole)]
    assert extra == [], "declare it in util/host_facts.py"


# --- health --------------------------------------------------------------------------------------

CIB = (
    '<cib><configuration><crm_config/><nodes/><resources><primitive id="cloudera-scm-server" class="lsb" '
    'type="cloudera-scm-server"><operations><op id="o" name="monitor" interval="30s"/></operations>'
    "</primitive></resources><constraints>"
    '<rsc_location id="cli-ban-x" '
    'rsc="x" node="cms2"/></constraints></configuration><status><node_state uname="cms1"><lrm_resource '
    'id="cloudera-scm-server"><lrm_rsc_op operation="start" rc-code="0" last-rc-change="77"/></lrm_resource>'
    "</node_state></status></cib>"
)


@pytest.mark.parametrize("looks", [(False, False), (True, False), (False, True)])
def test_a_host_says_whether_its_job_uses_the_constraint_of_a_move(host, there, looks):
    own = 'id="cli-prefer-x" score="+INFINITY"'
    host.__salt__["crm.query"] = lambda: CIB.replace('id="cli-ban-x"', own)
    host.__salt__["move_lock.is_held"] = iter(looks).__next__
    (found,) = host.health()["leftovers"]
    assert (found["is_own"], found["is_in_use"]) == (True, any(looks))


def test_preflight_and_status_look_by_pillars_directories_and_servers(host, there):
    asked = []
    host.__salt__["cmha_needs.gather"] = lambda *_, site, **__: asked.append(site)
    there.pillar = copy.deepcopy(there.pillar)
    there.pillar["pairs"]["cms"]["shared_directories"] = ["/a b"]
    host.fitness()
    host.health()
    found = [(each.directories, list(each.servers["hosts"]), each.here) for each in asked]
    assert found == [(["/a b"], ["cms1", "cms2"], "cms1")] * 2


def test_a_start_that_ends_during_the_slow_checks_isnt_taken_for_a_hang(host, there):
    record, needs = {"has_served": False}, there.says["cmha_needs.gather"]
    there.says.update({"crm.query": CIB, "cmha_corosync.running": True, "cmha_page.answers": False})
    there.says["cmha_life.seen"] = lambda *_: dict(record)
    there.says["cmha_needs.gather"] = lambda *_, **__: record.update(has_served=True) or needs
    assert (host.health()["life"], record) == ({"has_served": False}, {"has_served": True})


def test_health(host, there, pure):
    there.says["cmha_sbd.disks_found"] = {"/dev/sbd": "6f1c"}
    there.says.update({"crm.query": CIB, "cmha_corosync.running": True})
    found = host.health()
    maintenance = found.pop("maintenance")
    assert (maintenance["on"], maintenance["ours"]) == (False, False)
    assert found == {
        "failed_start": None,
        "planned_work": None,
        "hasty_devices": [],
        "due_devices": [],
        "saved": None,
        "start_guard": None,
        "record_gaps": {},
        "self_heal": None,
        "hangs": [],
        "recovers": [],
        "corosync": True,
        "cluster": {**GOOD, "goes_on": False, "is_manual": False},
        "pause": None,
        "leftovers": [{"id": "cli-ban-x", "resource": "x", "node": "cms2"}],
        "since": {"cms1": 77},
        "service": {
            "running": True,
            "text": "runs",
            "left": False,
            "unfit": False,
            "every": 30.0,
            "owner": None,
        },
        "answers": True,
        "slow_page": None,
        "unasked_page": None,
        "broken": None,
        "blind_spot": None,
        "protection": {"loopback": None, "disabled_in": None},
        "needs": NEEDS,
        "database": DATABASE,
        "roles": None,
        "served": None,
        "life": None,
        "role_deaths": {},
        "ring": {"hears": None, "missing_rules": []},
        "api": None,
        "frozen": None,
        "frozen_pid": None,
        "unable": [],
        "survival": SURVIVAL,
        "twice": [],
        "depends": [],
        "duel": [],
        "unfenced": [],
        "unsure": None,
        "pillar": pure("pillar.site").digest(there.pillar),
        "wrong": [],
        "pacemaker": {"version": "2.1.5", "feature_set": "3.16.1"},
        "host": {"booted": 1_700_000_000, "corosync": "3.1.7"},
        "drift": [],
        "at_boot": [],
        "disks": {"/dev/sbd": "6f1c"},
        "device": None,
    }


DEVICE_FOR = (
    '<primitive id="f{0}" class="stonith" type="x"><instance_attributes id="i{0}"><nvpair id="n{0}" '
    'name="pcmk_host_list" value="cms{0}"/></instance_attributes></primitive>'
)
DUELISTS = CIB.replace("</resources>", f"{''.join(map(DEVICE_FOR.format, (1, 2)))}</resources>")


@pytest.mark.parametrize(
    ("fences", "two_node", "told"),
    [
        (True, True, 1),
        (True, False, 0),
        (False, True, 0),
    ],  # without two_node a quorum device decides
)
def test_hosts_that_would_fence_each_other(host, there, fences, two_node, told):
    status = {**FENCING, "fencing": fences}
    there.says.update({"crm.query": DUELISTS, "crm.status": status, "cmha_corosync.running": True})
    there.says["cmha_corosync.two_node"] = two_node
    assert len(host.health(KNOWN)["duel"]) == told
    # a half without quorum fences nobody, though it keeps what it runs
    policy = '<nvpair id="q" name="no-quorum-policy" value="{}"/>'
    for word, more in (("freeze", 0), ("ignore", int(fences))):
        said = f'<cluster_property_set id="c">{policy.format(word)}</cluster_property_set>'
        there.says["crm.query"] = DUELISTS.replace(
            "<crm_config/>", f"<crm_config>{said}</crm_config>"
        )
        assert len(host.health(KNOWN)["duel"]) == max(told, more)


DEVICE = {"model": "net", "net": {"host": "192.0.2.2", "algorithm": "ffsplit"}}


@pytest.mark.parametrize(("port", "asked"), [({}, 5403), ({"port": 5400}, 5400)])
def test_a_device_that_is_silent(host, there, port, asked):
    there.says["cmha_qdevice.reaches"] = "Connection refused"
    assert host.fitness()["device_silent"] is None
    there.pillar["corosync"] = {"quorum": {"device": {**DEVICE, "net": {**DEVICE["net"], **port}}}}
    assert host.fitness()["device_silent"] == "Connection refused"
    assert ("cmha_qdevice.reaches", "192.0.2.2", asked) in there.asked


@pytest.mark.parametrize(("tls", "wants"), [("on", True), ("off", False)])
def test_a_node_without_the_certificate_that_it_needs(host, there, tls, wants):
    there.pillar["corosync"] = {
        "quorum": {"device": {**DEVICE, "net": {**DEVICE["net"], "tls": tls}}}
    }
    assert host.fitness()["certified"] is not wants
    assert (("cmha_qdevice.certified", "cmf") in there.asked) is wants


@pytest.mark.parametrize("packages", [None, ["fence-mine"]])
def test_an_agent_whose_package_is_named_is_installed(host, there, packages):
    there.says["cmha_fencing.strangers"] = [
        Finding("fence-agent-missing", WARNING, "there is no fence_mine")
    ]
    if packages:
        there.pillar["fencing"] = {"packages": packages}
    assert lines_of(host.fitness()["no_agent"]) == ([] if packages else ["there is no fence_mine"])


@pytest.mark.parametrize(("runs", "device"), [(True, VOTES), (False, None)])
def test_health_of_a_host_with_a_quorum_device(host, there, runs, device):
    there.says.update({"crm.query": CIB, "cmha_corosync.running": runs})
    there.pillar["corosync"] = {"quorum": {"device": DEVICE}}
    assert host.health()["device"] == device


def test_a_device_that_starts_at_boot(host, there):
    there.says.update(
        {"crm.query": CIB, "cmha_services.at_boot": lambda name: name == "corosync-qdevice.service"}
    )
    assert host.health()["at_boot"] == []
    there.pillar["corosync"] = {"quorum": {"device": DEVICE}}
    assert host.health()["at_boot"] == ["corosync-qdevice"]


@pytest.mark.parametrize(
    ("runs", "answers", "is_noted"),
    [(True, True, True), (True, False, False), (False, True, False)],
)
def test_only_a_service_that_runs_and_answers_has_served(host, there, runs, answers, is_noted):
    there.says["cmha_resource_agent.seen"] = {**TOLD, "running": runs}
    there.says.update({"cmha_page.answers": answers, "cmha_served.seen": {"last": 7}})
    assert host.health()["served"] == {"last": 7}
    assert (("cmha_served.renew", "cloudera-scm-server", None) in there.asked) is is_noted


@pytest.mark.parametrize(
    ("role", "alerts", "is_noted"),
    [("agent", False, True), ("agent", True, False), ("server", False, False)],
)
def test_without_the_beacon_status_notes_the_stores_of_roles(host, there, role, alerts, is_noted):
    there.pillar["alerts"] = alerts
    facts = {"service": TOLD, "answers": None, "frozen": None, "roles": None, "needs": None}
    host._served("cm", {**there.mapping(), "role": role, "shared_directories": ["/d"]}, facts)
    assert (("cmha_stores.renew", ["/d"]) in there.asked) is is_noted


def test_a_service_that_starts_at_boot_is_told_by_its_whole_name(host, there):
    there.pillar["roles"] = {"server": {"service": "cm.server"}}
    there.says.update({"crm.query": CIB, "cmha_services.at_boot": lambda name: name == "cm.server"})
    assert host.health()["at_boot"] == ["cm.server"]


def test_a_supervisor_that_starts_at_boot(host, there):
    unit = "cloudera-scm-supervisord"
    there.says["cmha_services.at_boot"] = lambda name: name == unit
    assert host._at_boot({**there.mapping(), "supervisors": [unit]}) == [unit]


def test_health_of_a_stopped_host(host, there):
    there.says["crm.running"] = False
    for name in ("crm.status", "crm_change.plan"):
        there.says[name] = lambda *_: pytest.fail("no cluster runs here")
    found = host.health()
    assert (found["cluster"], found["maintenance"]) == (None, None)
    assert (found["leftovers"], found["since"], found["drift"]) == ([], {}, [])


def test_drift_of_the_file_of_memory_of_packages_and_of_the_cib(host, there):
    there.conf = there.declared().replace("two_node: 1", "two_node: 0")
    change = {"old": "1", "new": "2"}
    there.says.update(
        {
            "crm.query": CIB,
            "cmha_corosync.pending": {"changes": {"totem.token": change}, "way": "reload"},
            "cmha_daemons.other_versions": {"corosync": change},
            "crm_change.plan": lambda *_: {"changes": {"properties:x": change}},
        }
    )
    assert lines_of(host.health()["drift"]) == [
        "corosync.conf says quorum.two_node 0, but pillar says 1",
        "Corosync runs with totem.token 1, but corosync.conf says 2",
        "package corosync is 1, but pillar says 2",
        "Pacemaker's configuration differs from pillar at properties:x",
    ]


@pytest.mark.parametrize(
    ("pending", "told"),
    [
        ({"SBD": {"old": "runs", "new": None}}, "SBD runs, but pillar has no use for it"),
        ({"SBD_DEVICE": {"old": "/dev/a", "new": ""}}, "SBD: SBD_DEVICE is /dev/a, but pillar"),
    ],
)
def test_an_sbd_that_is_to_go_or_to_lose_its_disk_is_drift(host, there, pending, told):
    there.says.update({"cmha_corosync.running": True, "cmha_sbd.pending": pending})
    assert [line.startswith(told) for line in lines_of(host.health()["drift"])] == [True]


def test_a_cib_that_can_not_be_compared_is_drift_too(host, there):
    def refuses(*_):
        raise CommandExecutionError("cms1: the id is taken")

    there.says.update({"crm.query": CIB, "crm_change.plan": refuses})
    assert lines_of(host.health()["drift"]) == ["the id is taken"]


def test_what_starts_at_boot(host, there):
    there.says.update(
        {
            "crm.query": CIB,
            "cmha_services.at_boot": lambda name: None if name == "pacemaker" else True,
        }
    )
    assert host.health()["at_boot"] == ["corosync", "cmha-boot", "cloudera-scm-server"]


def test_a_key_that_is_not_pillars_is_drift(host, there):
    secret = {"old": "(secret)", "new": "(secret)"}
    there.says["crm.running"] = False
    there.says["corosync_authkey.compared"] = {
        "in_pillar": True,
        "there": True,
        "changes": {"key": secret},
    }
    assert lines_of(host.health()["drift"]) == ["/etc/corosync/authkey differs from pillar in: key"]


# --- pending, plan, causes, service --------------------------------------------------------------


@pytest.mark.parametrize("planned", [False, True])
@pytest.mark.parametrize("runs", ["this pair", "packaged", "another", "none"])
def test_pending(host, there, planned, runs):
    change = {"old": "1", "new": "2"}
    there.says.update(
        {
            "cmha_corosync.running": runs != "none",
            "cmha_corosync.cluster": {"is": runs, "runs": runs, "seen": ""},
            "cmha_corosync.pending": {"changes": {"totem.token": change}, "way": "reload"},
            "cmha_daemons.other_versions": {"corosync": change},
        }
    )
    ours = runs == "this pair"
    assert host.pending(planned) == {
        "running": ours,
        "pacemaker": True,
        "corosync": {"totem.token": change} if ours else {},
        "way": "reload" if ours else None,
        "refused": [],
        "packages": {"corosync": change} if ours else {},
        "downgrades": [],
        "sbd": {},
        "disks": {},
        "unwritten": [],
        "invalid": None,
        "paused": None,
        "takeover": {},
        "key": {"fingerprint": "of /etc/corosync/authkey", "is_in_use": False, "is_awaited": False},
    }
    asked = [each[1:] for each in there.asked if each[0] == "cmha_corosync.pending"]
    assert asked == ([(there.declared(), None) if planned else ()] if ours else [])


@pytest.mark.parametrize(("retcode", "said"), [(0, None), (8, "no such cipher aes1")])
def test_what_both_hosts_must_get_is_tried_by_corosync_before(host, there, tmp_path, retcode, said):
    """In a file that root alone can read, and with the key that pillar has."""
    there.beside("cmha_conf")._IN_MEMORY = str(tmp_path)
    seen = []

    def corosync(command):
        conf = Path(command[-1].rpartition(" ")[2])
        keyfile = Path(re.search("keyfile: (.+)", conf.read_text())[1])
        seen.append((conf.stat().st_mode & 0o777, keyfile.read_bytes()))
        # the directory that pillar names may not be there yet
        assert f"logfile: {conf.parent}/" in conf.read_text()
        # nor is /var/lib/corosync, before the first start of 3.1.10
        assert command[-1].startswith(f"STATE_DIRECTORY={conf.parent} ")
        return {"retcode": retcode, "stdout": "", "stderr": "no such\n cipher aes1"}

    key = bytes(range(256))
    there.pillar["corosync"] = {"authkey": base64.b64encode(key).decode()}
    there.says["cmha_highstate.for_orchestration"] = ["totem.transport"]
    host.__salt__["cmha_bounded.run"] = corosync
    found = host.pending(planned=True)
    assert found["unwritten"] == ["totem.transport"]
    line = "cms1: Corosync rejects the corosync.conf generated from pillar: "
    assert found["invalid"] == (line + said if said else None)
    assert seen == [(0o600, key)]
    assert host.pending()["unwritten"] == []


def test_a_watchdog_is_compared_with_the_quorum_device(host, there):
    device = {
        "model": "net",
        "net": {"host": "192.0.2.30", "algorithm": "ffsplit"},
        "sync_timeout": 40000,
    }
    there.pillar["corosync"] = {"quorum": {"device": device}}
    there.says.update({"crm.query": CIB, "crm.status": FENCING, "cmha_corosync.running": True})
    there.says["cmha_sbd.too_quick"] = lambda properties, sync_timeout: Finding(
        "sbd-unfit", WARNING, f"it waits {sync_timeout}"
    )
    assert sent("watchdog-timeout-too-short", "it waits 40000") in host.health(KNOWN)["drift"]


def test_a_controller_that_hangs_hides_nothing_of_fencing(host, there):
    def late(*_):
        raise CommandExecutionError("cms1: crm_node doesn't answer within 4 s")

    there.says.update({"crm.query": CIB, "crm.status": FENCING, "crm.node": late})
    found = host.health(KNOWN)
    assert (lines_of(found["unfenced"]), found["answers"]) == (
        ["crm_node doesn't answer within 4 s"],
        True,
    )


@pytest.mark.parametrize("said", [True, False])
def test_before_pacemaker_says_whether_it_fences_the_cib_does(host, there, said):
    there.says["crm.query"] = with_fencing("1" if said else "0")
    there.says["crm.status"] = {**GOOD, "fencing": None}
    assert host.health(KNOWN)["cluster"]["fencing"] is said


def test_a_configuration_that_is_saved_no_more_is_drift(host, there):
    there.says.update({"crm.query": CIB, "cib_disk.outdated": ["0.9", "0.12"]})
    (line,) = [each for each in lines_of(host.health(KNOWN)["drift"]) if "0.9 is saved" in each]
    assert line.endswith(
        "free up space in /var/lib/pacemaker/cib, then run salt cms1 cib_disk.save"
    )
    there.pillar["pairs"]["cms"]["role"] = "sever"
    assert lines_of(host.health(KNOWN)["drift"]) == [line]


def test_a_secret_is_compared_with_pillar_as_it_is_now(host, there):
    """The minion may have got its pillar before somebody exchanged the key."""
    seen, old = [], {"pairs": {}}
    host.__pillar__["cmha"] = old

    def compared(path):
        seen.append(host.__pillar__["cmha"])
        return {"in_pillar": False, "there": False, "changes": {}}

    there.says["corosync_authkey.compared"] = compared
    host.health()
    assert (seen, host.__pillar__["cmha"]) == ([there.pillar], old)


def test_a_password_that_differs_is_drift(host, there):
    there.pillar["pairs"]["cms"]["pacemaker"]["primitives"]["fence"] = FENCE
    there.says.update({"crm.query": CIB, "cmha_fencing.unkept_passwords": ["fence-cms2"]})
    assert any(
        line.startswith("the password file of fence-cms2 differs from pillar")
        for line in lines_of(host.health(KNOWN)["drift"])
    )


@pytest.mark.parametrize("on", [True, False])
def test_a_device_that_only_the_fencer_has_is_drift(host, there, on):
    there.says["crm.query"] = with_fencing(str(int(on)))
    there.says["crm.status"] = {**GOOD, "fencing": on}
    there.says["cmha_fencing.unconfigured"] = ["fence-old"]
    line = (
        "the fence device fence-old is no longer in the CIB, but Pacemaker on this host would still use "
        "it; on this host: stonith_admin --deregister fence-old (if this warning persists: pkill -KILL -x "
        "pacemaker-fence; Pacemaker "
    )
    assert any(each.startswith(line) for each in lines_of(host.health(KNOWN)["drift"])) is on


def test_what_a_start_did_not_bring(host, there):
    old = {"old": "1", "new": "2"}
    changes = {
        "totem.token": old,
        "totem.join": {"old": "1", "new": None},
        "totem.hold": old,
        "totem.x": old,
    }
    there.says["cmha_corosync.pending"] = {"changes": changes, "way": "together"}
    there.says["cmha_corosync.cluster"] = {"is": "this pair", "runs": "this pair", "seen": ""}
    there.says["cmha_corosync.refused"] = {
        "totem.token": "2",
        "totem.join": None,
        "totem.hold": "3",
        "y": "2",
    }
    assert host.pending()["refused"] == ["totem.token", "totem.join"]


def test_a_plan_is_made_with_the_key_to_come_and_does_not_show_it(host, there):
    key = base64.b64encode(b"k" * 256).decode()
    there.pillar["corosync"] = {"authkey": key}
    there.says["crm.running"] = False
    there.says["cmha_corosync.cluster"] = {"is": "this pair", "runs": "this pair", "seen": ""}
    found = host.pending(planned=True)
    ((text, digest),) = (each[1:] for each in there.asked if each[0] == "cmha_corosync.pending")
    assert "crypto_cipher: aes256" in text
    assert digest == hashlib.sha256(b"k" * 256).hexdigest()
    assert key[:60] not in str((found, there.asked, host.fitness(), host.health()))


def test_a_plan_is_made_from_what_is_declared(host, there):
    there.pillar["pacemaker"] = {"absent": {"primitives": ["old"]}, "purge": ["tags"]}
    host.plan()
    ((_, declared, *_, serves),) = (each for each in there.asked if each[0] == "crm_change.plan")
    assert serves == "cloudera-scm-server"
    assert (declared["absent"], declared["purge"]) == ({"primitives": ["old"]}, ["tags"])
    assert declared["primitives"]["fence"]["params"]["secret_key"].endswith("/fence@secret_key")


def test_whoever_ignores_the_failover_may_keep_the_service_from_starting(host, there):
    there.pillar["preflight"] = {"ignore": ["failover"]}
    host.plan()
    ((*_, serves),) = (each for each in there.asked if each[0] == "crm_change.plan")
    assert serves is None


def fails(*_):
    raise CommandExecutionError("cms1: exit code 4")


@pytest.mark.parametrize(
    ("says", "answer"),
    [("running", "running"), ("stopped", "stopped"), (fails, "cms1: exit code 4")],
)
def test_service(host, there, says, answer):
    there.says["cmha_resource_agent.monitor"] = says
    assert host.service() == answer


def test_before_cmhas_agent_is_there_the_service_manager_tells(host, there):
    """On a new host the service may run already, and would be a second one."""
    asked = []
    there.pillar["pairs"]["cms"]["resource"] = "ocf:cm:server"
    there.says["cmha_resource_agent.monitor"] = lambda agent, params: (
        asked.append(agent) or "running"
    )
    for installed in (True, False):
        there.says["cmha_resource_agent.installed"] = lambda agent, found=installed: found
        assert host.service() == "running"
    assert asked == ["ocf:cm:server", "service:cloudera-scm-server"]


# --- pillar --------------------------------------------------------------------------------------


def test_a_wrong_pillar_is_one_line(host, there):
    there.pillar["pairs"]["cms"]["role"] = "sever"
    for function in (host.fitness, host.pending, host.plan, host.service):
        with pytest.raises(
            CommandExecutionError, match="cmha:pairs:cms:role: is 'sever', but must be server"
        ):
            function()


def test_a_master_that_gives_no_pillar_is_one_line_and_hides_nothing(host, there):
    """One of its workers failed when it started, and answers with nothing."""
    there.says.update({"crm.query": CIB, "cmha_corosync.running": True})
    good = host.health(KNOWN)

    def fails(**_):
        raise SaltClientError("Exception getting pillar.")

    there.says["pillar.items"] = fails
    line = (
        "the master returned no pillar for this host (Exception getting pillar); if the error persists, run "
        "service salt-master restart on the master"
    )
    found = host.health(KNOWN)
    assert (lines_of(found["wrong"]), found["pillar"]) == ([line], None)
    seen = ("cluster", "service", "answers", "since", "survival", "unable", "hangs")
    assert {key: found[key] for key in seen} == {key: good[key] for key in seen}
    for function in (host.fitness, host.pending, host.plan, host.service):
        with pytest.raises(CommandExecutionError) as refused:
            function()
        assert str(refused.value) == line


def test_no_answer_holds_a_secret(host, there):
    """The plan's own paths are masked by ``crm.plan``."""
    there.says["crm.query"] = CIB
    ordinary = {"agent": "ocf:heartbeat:mysql", "params": {"test_passwd": PASSWORD}}
    there.pillar["pacemaker"] = {"primitives": {"db": ordinary}}
    answers = [
        host.fitness(),
        host.health(),
        host.pending(),
        host.pending(planned=True),
        host.service(),
    ]
    assert PASSWORD not in repr(answers)
    assert PASSWORD in repr(there.mapping())


def test_a_name_that_resolves_and_one_that_does_not(load_file, monkeypatch):
    module = load_file("host/answers/cmha_host.py")
    assert module._resolved("127.0.0.1") == ["127.0.0.1"]

    def unknown(*_, **__):
        raise module.socket.gaierror

    monkeypatch.setattr(module.socket, "getaddrinfo", unknown)
    assert module._resolved("cms2") == []


# --- what is seen doesn't depend on what is wanted, nor on who hangs -----------------------------

KNOWN = {"resource": "cloudera-scm-server", "service": "cloudera-scm-server", "port": 7180}


def test_a_wrong_pillar_hides_nothing(host, there):
    there.says.update({"crm.query": CIB, "cmha_corosync.running": True})
    good = host.health(KNOWN)
    there.pillar["pairs"]["cms"]["role"] = "sever"
    found = host.health(KNOWN)
    assert "cmha:pairs:cms:role: is 'sever', but must be server" in found["wrong"][0]["text"]
    seen = ("cluster", "service", "answers", "since", "survival", "unable", "hangs")
    assert {key: found[key] for key in seen} == {key: good[key] for key in seen}
    assert (found["at_boot"], found["drift"]) == (None, [])


def test_a_pillar_that_is_wrong_about_another_pair_only_is_told_and_compared_with(host, there):
    there.says.update({"crm.query": CIB, "cmha_corosync.running": True})
    there.conf = there.declared()
    good = host.health(KNOWN)
    for other in ({}, None, {"nodes": 7}, {**there.pillar["pairs"]["mgmt"], "role": "sever"}):
        there.pillar["pairs"]["mgmt"] = other
        found = host.health(KNOWN)
        wrong = found.pop("wrong")
        assert "cmha:pairs:mgmt" in wrong[0]["text"]
        assert {each["code"] for each in wrong} == {"pillar-invalid"}
        assert found.pop("pillar") != good["pillar"]
        assert found == {key: good[key] for key in found}
        assert host.pending(planned=True)["corosync"] == {}
        assert host.service() == "running"


def test_a_daemon_that_is_stopped_is_not_waited_for(host, there):
    there.says["cmha_daemons.hanging"] = ["pacemaker-based"]
    for name in ("crm.running", "crm.query", "crm.status", "crm_forecast.survival"):
        there.says[name] = lambda *_: pytest.fail("it would wait")
    found = host.health(KNOWN)
    assert (lines_of(found["hangs"]), lines_of(found["recovers"])) == (
        ["pacemaker-based hangs: it is stopped"],
        [],
    )
    assert (found["cluster"], found["survival"], found["wrong"]) == (None, {}, [])
    assert found["pillar"] is None
    assert found["service"] == {
        "running": True,
        "text": "runs",
        "left": False,
        "unfit": False,
        "every": None,
        "owner": None,
    }


@pytest.mark.parametrize("systemd", [True, False])
def test_a_daemon_that_pacemaker_has_given_up_is_told(host, there, monkeypatch, systemd):
    monkeypatch.setattr(salt.utils.systemd, "booted", lambda: systemd)
    there.says.update({"crm.query": CIB, "cmha_daemons.missing": ["pacemaker-attrd"]})
    found = host.health(KNOWN)
    (line,) = lines_of(found["recovers"])
    assert line.startswith("pacemaker-attrd isn't running, and Pacemaker doesn't restart it")
    assert ("then service pacemaker start" in line) is not systemd
    assert (lines_of(found["hangs"]), found["cluster"]) == (
        [],
        {**GOOD, "goes_on": False, "is_manual": False},
    )


@pytest.mark.parametrize("name", ["crm.running", "crm.status", "cmha_corosync.running"])
def test_a_tool_that_does_not_come_back_is_told(host, there, name):
    def late(*_):
        raise CommandExecutionError("cms1: x hangs: crm_mon doesn't answer within 4 s")

    there.says.update({"crm.query": CIB, "cmha_corosync.running": True, name: late})
    found = host.health(KNOWN)
    assert lines_of(found["hangs"]) == ["x hangs: crm_mon doesn't answer within 4 s"]
    assert found["answers"] is True


def test_who_would_run_it_twice_when_the_network_is_cut(host, there):
    there.says.update({"crm.query": CIB, "crm_forecast.stays": lambda node, _: node == "cms1"})
    assert host.health(KNOWN)["twice"] == ["cms1", "cms2"]
    there.says["crm_forecast.survival"] = {
        "cms1": {"takes_over": None, "why": [Finding("failover-blocked", WARNING, "x")]}
    }
    assert host.health(KNOWN)["twice"] == []


FENCING = {
    **GOOD,
    "fencing": True,
    "nodes": {name: {"online": True, "remote": False} for name in ("cms1", "cms2")},
}


@pytest.mark.parametrize(
    ("cluster", "own", "asked"),
    [
        (FENCING, "cms1", ["cms2"]),
        (FENCING, "cms2", []),  # survival has that
        ({**FENCING, "fencing": False}, "cms1", []),
        ({**FENCING, "nodes": {"cms2": {"online": False, "remote": False}}}, "cms1", []),
    ],
)
def test_whether_the_active_host_could_fence_the_other(host, there, cluster, own, asked):
    there.says.update(
        {
            "crm.query": CIB,
            "crm.status": cluster,
            "crm.node": own,
            "crm_forecast.unfenced": lambda node: [
                Finding("cannot-fence", WARNING, f"no device for {node}")
            ],
        }
    )
    assert lines_of(host.health(KNOWN)["unfenced"]) == [f"no device for {node}" for node in asked]


def test_nobody_can_simulate(host, there):
    def fails(*_):
        raise CommandExecutionError("cms1: crm_simulate fails")

    there.says.update({"crm.query": CIB, "crm_forecast.survival": fails})
    found = host.health(KNOWN)
    assert (found["survival"], found["unsure"]) == ({}, "cms1: crm_simulate fails")


def test_why_it_could_not_start_here(host, there):
    told = {**TOLD, "fault": Finding("service-cannot-start", WARNING, "lsb:x isn't there")}
    there.says.update({"crm.query": CIB, "cmha_resource_agent.seen": told})
    assert lines_of(host.health(KNOWN)["unable"]) == ["lsb:x isn't there"]
    service = "cloudera-scm-server"
    assert ("cmha_resource_agent.seen", f"lsb:{service}", {}, service) in there.asked


def test_without_a_cluster_the_service_manager_is_asked(host, there):
    there.says["crm.running"] = False
    host.health(KNOWN)
    service = "cloudera-scm-server"
    assert ("cmha_resource_agent.seen", f"service:{service}", None, service) in there.asked


@pytest.mark.parametrize(
    ("version", "name", "recovers"),
    [
        ("2.1.5", "pacemaker-execd", True),
        ("2.1.3", "pacemaker-sched", True),
        ("2.1.5", "pacemaker-contr", False),
        ("2.1.2", "pacemaker-execd", False),
        ("1.1.24-3.el7", "crmd", False),
        ("3.0.0", "pacemakerd", False),
        ("3.0.0", "corosync", False),
    ],
)
def test_what_pacemakerd_replaces(host, there, version, name, recovers):
    there.says.update({"cmha_daemons.hanging": [name], "crm.version": version, "crm.query": CIB})
    found = host.health(KNOWN)
    assert (len(lines_of(found["hangs"])), len(lines_of(found["recovers"]))) == (
        (0, 1) if recovers else (1, 0)
    )


def test_the_agents_pair_has_no_settings_of_the_server(host, there):
    there.pillar["pairs"]["cms"]["role"] = "agent"
    there.says["scm_settings.own_failover"] = there.says["scm_settings.database"] = pytest.fail
    found = host.fitness()
    assert (found["own_failover"], found["database"], found["protection"]) == (False, None, None)


def test_a_host_whose_cib_has_an_agent_adopts_no_other(host, there):
    there.says["cmha_services.has_script"] = True
    assert "lsb:cloudera-scm-server" in host.fitness()["adopts"]
    there.says["crm.query"] = CIB
    assert host.fitness()["adopts"] == []


@pytest.mark.parametrize(
    ("says", "misses"),
    [(("has_script", "hides_death"), "death"), (("has_script", "has_unit"), "crash loop")],
)
def test_what_the_clusters_agent_misses(host, there, says, misses):
    there.says.update({"crm.query": CIB, **{f"cmha_services.{each}": True for each in says}})
    assert host.health()["blind_spot"] == {"agent": "lsb:cloudera-scm-server", "misses": misses}


def test_what_is_broken_behind_the_port(host, there):
    there.says.update({"crm.query": CIB, "cmha_page.answers": False})
    there.says["cmha_page.fault"] = {"detail": "port 7182 is closed", "may_be_starting": False}
    assert host.health()["broken"] == "port 7182 is closed"


@pytest.mark.parametrize(("takes", "slow"), [(0.2, None), (1.5, 1.5), (15, 15)])
def test_a_slow_page_is_an_answer(host, there, clock, monkeypatch, *, takes, slow):
    def fault(_port, seconds):
        clock.sleep(min(takes, seconds))
        return NO_PAGE if takes > seconds else None

    monkeypatch.setattr("time.monotonic", clock.monotonic)
    there.says["cmha_page.fault"] = fault
    found = host.health()
    assert (found["answers"], found.get("slow_page")) == (True, slow)


@pytest.mark.parametrize(("fault", "frozen"), [(None, None), (NO_PAGE, "it is stopped")])
def test_a_process_that_goes_on_in_time_for_its_page_is_not_frozen(
    host, there, clock, monkeypatch, *, fault, frozen
):
    monkeypatch.setattr("time.monotonic", clock.monotonic)
    there.says["cmha_resource_agent.seen"] = {**TOLD, "frozen": "it is stopped"}
    there.says["cmha_page.fault"] = lambda *_, **__: clock.sleep(8) or fault
    assert host.health()["frozen"] == frozen


def test_an_http_check_that_breaks_says_nothing_of_the_page(host, there):
    def fault(*_, **__):
        raise CommandExecutionError("it broke")

    there.says["cmha_page.fault"] = fault
    found = host.health()
    assert (found["answers"], found.get("unasked_page")) == (None, "it broke")


# --- environments --------------------------------------------------------------------------------


@pytest.mark.parametrize("function", ["fitness", "health", "pending", "plan", "service"])
def test_all_is_read_in_the_environment_that_is_meant(host, there, function):
    there.conf, there.says["cmha_corosync.cluster"] = (
        "x",
        {"is": "this pair", "runs": "this pair", "seen": ""},
    )
    there.says["cmha_corosync.running"] = True
    getattr(host, function)(saltenv="prod", pillarenv="dev")
    assert there.environments == {"prod"}
    assert there.pillar_of == [{"saltenv": "prod", "pillarenv": "dev"}]


def test_a_look_tells_which_tables_the_master_has(host, there):
    there.conf = "x"
    asked, tables = [], host.__salt__["formula_map.tables"]
    host.__salt__["formula_map.tables"] = lambda *words: asked.append(words) or tables()
    host.health({"resource": "cloudera-scm-server", "tables": "a digest"}, saltenv="prod")
    assert asked == [("prod", "a digest")]


def test_a_host_backs_off_from_refused_logins_only_if_the_master_says_so(host, there):
    there.conf, seen = "x", []
    is_backing_off = host.refused_logins.is_backing_off
    host.__salt__["cmha_needs.gather"] = lambda *_, **__: seen.append(is_backing_off())
    host.health({"resource": "cloudera-scm-server", "backs_off": True})
    host.health({"resource": "cloudera-scm-server"})
    assert seen == [True, False]


def test_without_one_the_minions_own_counts(host, there):
    there.conf = "x"
    for own, read in (({}, "base"), ({"saltenv": "prod"}, "prod")):
        there.environments.clear()
        host.__opts__.pop("saltenv", None)
        host.__opts__.update(own)
        host.fitness()
        assert (there.environments, there.pillar_of[-1]) == ({read}, {})


def test_an_environment_without_the_formula_is_one_line(host, there):
    there.says["cp.cache_files"] = lambda names, **_: [False for _ in names]
    with pytest.raises(CommandExecutionError) as error:
        host.fitness(saltenv="prod")
    assert str(error.value) == (
        "cms1: the master has no salt://cmha/defaults.yaml in the environment prod; set this minion's "
        "saltenv, or add saltenv=… to the command"
    )
    assert host.health()["wrong"][0]["text"].startswith("cms1: the master has no")


def test_a_host_of_whose_pillar_a_part_does_not_render_gets_no_states(host, there):
    """Salt gives it the rest, and refuses to apply any."""
    there.says["pillar.items"] = {
        "cmha": there.pillar,
        "_errors": ["Rendering SLS 'secrets' failed"],
    }
    with pytest.raises(
        CommandExecutionError, match="^cms1: part of this host's pillar fails to render, so Salt"
    ):
        host.fitness()
    assert host.health()["wrong"] == []


def test_a_cluster_starts_with_the_watchdog_that_it_has_and_not_with_pillars(host):
    def problems(properties, starts):
        return ["SBD doesn't start"] * (starts and "stonith-watchdog-timeout" in properties)

    host.__salt__["cmha_sbd.problems"] = problems
    host._properties = lambda cib: {"stonith-watchdog-timeout": "70s"}
    cmha = {"fencing": {"sbd": None}, "pacemaker": {"properties": {}}, "node": {"name": "cms1"}}
    cmha["sbd_is_over"] = False
    assert host._sbd_unfit(cmha, False, "") == ["SBD doesn't start"]
    # one that runs can be told otherwise, and can't be restarted before
    assert host._sbd_unfit(cmha, True, "") == []
    assert host._no_restart(cmha).startswith(
        "SBD doesn't start; apply that fix with the orchestration first"
    )
    host.__salt__["sbd_devices.foreseen"] = lambda *_: ["it has a disk"]
    assert host._sbd_unfit(cmha, True, "") == ["it has a disk"]


@pytest.mark.parametrize(
    ("pillar", "skipped"),
    [
        ({}, set()),
        ({"preflight": {"skip": ["database login"]}}, {"database login"}),
        ({"timeots": {}}, {"database", "database login", "server", "dependencies"}),
    ],
)
def test_without_a_pillar_that_can_be_read_no_login_is_tried(host, there, pillar, skipped):
    asked = []
    host.__salt__["cmha_needs.gather"] = lambda *_, skipped, **__: asked.append(set(skipped))
    there.pillar.update(pillar)
    host.health(dict.fromkeys(("resource", "service"), "cloudera-scm-server"))
    assert asked == [skipped]
