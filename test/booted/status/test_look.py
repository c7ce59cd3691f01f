"""What an administrator sees of good pairs and of others: preflight, plan, status."""

import functools
import operator
import re

import facts
import pytest
from day_two import AGENT, SERVER, faults, moved, orchestrate, peer, pillar, status
from labs import CMS, MGMT
from wording import has_facts

from _cmha.master import answers

pytestmark = pytest.mark.lab(begins="converged")


# --- what a host answers -------------------------------------------------------------------------

# Those with fixed fields; elsewhere the keys are names
MAPPINGS = (
    "fitness fitness:cluster pending health health:cluster health:service health:maintenance health:host "
    f"health:pacemaker health:cluster:nodes:cms1 health:cluster:resources:{SERVER}"
).split()
# Declared, but sent only during a stop by hand
NOT_SENT = {"stopped_on"}


def test_the_unit_tests_hosts_answer_as_real_ones_do(lab):
    """All that is tested without a host stands on these answers."""
    real = lab.ask(["cms1"], "cmha_look.everything", "cmha.host")["cms1"]
    assumed = facts.answer("cmha_look.everything")
    assert sorted(real) == sorted(assumed)
    sent, expected = {}, {}
    for place in MAPPINGS:
        sent[place], here = (
            sorted(functools.reduce(operator.getitem, place.split(":"), each))
            for each in (real, assumed)
        )
        # a new fact needs only its declaration
        declared = answers.SHAPES.get(f"cmha_host.{place}", ())
        expected[place] = sorted({*here, *declared} - NOT_SENT)
    assert sent == expected


@pytest.mark.parametrize(
    ("function", "arguments"),
    [("cmha_causes.causes", ()), ("cmha_host.plan", ())],
)
def test_so_they_do_when_asked_for_one_thing(lab, function, arguments):
    real = lab.ask(["cms1"], function, *arguments)["cms1"]
    assert sorted(real) == sorted(facts.answer(function))


def test_with_nothing_to_do_the_master_compiles_each_hosts_pillar_once(lab):
    noted = "{% do salt['cmd.shell']('echo ' ~ grains.id ~ ' >>/run/compiled') %}"
    with pillar(lab, "cmha:", f"{noted}\ncmha:"):
        lab.on("master", "rm", "/run/compiled")
        done = lab.orchestrate()
        compiled = lab.on("master", "sort", "/run/compiled").split()
    # Salt compiles the master's own for each orchestration, and again for the template's state.single
    of_master = ["master_master", "master_master"]
    assert (done.code, done.changed, compiled) == (0, {}, [*CMS, *of_master, *MGMT])


# --- preflight -----------------------------------------------------------------------------------


def test_preflight_finds_nothing_against_good_pairs_and_warns(lab):
    code, data = lab.runner("cmha.preflight")
    assert (code, data["errors"]) == (0, [])
    assert data["sites"] == {"lab": ["cms", "mgmt"]}
    for pair in ("cms", "mgmt"):
        said = [each for each in data["warnings"] if each.startswith(f"site lab, pair {pair}: ")]
        assert ["fencing is off" in each for each in said] == [True]


def test_preflight_names_what_is_wrong_on_a_host(lab):
    # the one where no monitor of Pacemaker looks for the script meanwhile
    (idle,) = set(CMS) - set(lab.started("cms1", SERVER))
    with moved(lab, idle, f"/etc/init.d/{SERVER}"):
        lab.on(idle, "systemctl", "daemon-reload")
        code, data = lab.runner("cmha.preflight", "pair=cms")
    lab.on(idle, "systemctl", "daemon-reload")
    (line,) = data["errors"]
    assert code == 1
    errors = [each for each in data["findings"] if each["severity"] == "error"]
    assert [(each["code"], each["host"]) for each in errors] == [("service-not-installed", idle)]
    assert line.startswith("site lab, pair cms: ")
    assert has_facts(line, f"{SERVER} … {idle}")


def test_the_orchestration_begins_no_site_that_preflight_refuses(lab):
    lab.on("mgmt2", "sh", "-c", "cp /etc/hosts /root/hosts; echo 127.0.1.1 mgmt1 > /etc/hosts")
    done = lab.orchestrate()
    lab.on("mgmt2", "cp", "/root/hosts", "/etc/hosts")
    assert done.code != 0
    (line,) = done.failed
    assert line.startswith(
        "site lab, pair mgmt: mgmt2 resolves mgmt1, its peer's name, to a loopback address (127.0.1.1)"
    )
    assert list(done.steps) == [line]


# --- plan and status -----------------------------------------------------------------------------


def test_a_plan_of_what_is_as_it_should_be(lab):
    printed, _ = lab.shown("cmha.plan")
    assert "lab cms: nothing differs" in printed
    assert "lab mgmt: nothing differs" in printed


def test_a_plan_touches_nothing_and_foretells(lab):
    running = lab.on("cms1", "pidof", "corosync")
    file = lab.on("cms1", "cat", "/etc/corosync/corosync.conf")
    change = "cluster_name: cmf\n      pacemaker: {properties: {batch-limit: 5}}"
    with pillar(lab, "cluster_name: cmf", change.replace("cmf", "cmg")):
        code, data = lab.runner("cmha.plan", "pair=cms")
    plan = data["sites"]["lab"]["cms"]
    assert (code, data["errors"]) == (0, [])
    for host in CMS:
        assert [each["state"] for each in plan["hosts"][host]] == ["cmha corosync.conf"]
        assert plan["restart"]["changes"][host] == {
            "corosync": {"totem.cluster_name": {"old": "cmf", "new": "cmg"}},
            "how": "one by one",
        }
    assert sorted(plan["cluster"]["changes"]) == [
        "properties:batch-limit",
        "properties:cluster-name",
    ]
    assert lab.on("cms1", "pidof", "corosync") == running
    assert lab.on("cms1", "cat", "/etc/corosync/corosync.conf") == file


def test_what_would_keep_the_service_from_starting_is_refused(lab):
    """It would run on, and the next failover would be the first to show it."""
    before = lab.on("cms1", "cibadmin", "--query", "--scope", "configuration")
    (here,) = lab.started("cms1", SERVER)
    there = peer(here)
    ban = f"{{rsc: {SERVER}, node: {there}, score: -INFINITY}}"
    change = f"cluster_name: cmf\n      pacemaker: {{locations: {{never: {ban}}}}}"
    said = (
        f"after this change, {SERVER} could not start on any node when {here} is down: the constraint "
        f"never prevents the start: location ({SERVER} {there} -INFINITY)"
    )
    with pillar(lab, "cluster_name: cmf", change):
        code, data = lab.runner("cmha.plan", "pair=cms")
        assert code != 0
        assert said in str(data["sites"]["lab"]["cms"]["error"])
        done = lab.orchestrate()
        assert (len(done.failed), said in done.printed) == (1, True), done.printed
    assert lab.on("cms1", "cibadmin", "--query", "--scope", "configuration") == before
    ignored = f"{change}\n      preflight: {{ignore: [failover]}}"
    with pillar(lab, "cluster_name: cmf", ignored):
        code, data = lab.runner("cmha.plan", "pair=cms")
        assert code == 0
        assert list(data["sites"]["lab"]["cms"]["cluster"]["changes"]) == ["locations:never"]


def test_good_pairs(lab):
    code, data = lab.runner("cmha.status")
    problems = {pair: each["problems"] for pair, each in data["sites"]["lab"].items()}
    assert (problems, data["errors"]) == ({"cms": [], "mgmt": []}, [])
    assert (code, data["retcode"]) == (0, 0)
    for pair, hosts, service in (("cms", CMS, SERVER), ("mgmt", MGMT, AGENT)):
        report = data["sites"]["lab"][pair]
        assert report["health"] == "good"
        assert report["nodes"] == dict.fromkeys(hosts, "online")
        assert report["dc"] in hosts
        assert report["quorum"] is True
        assert report["service"]["resource"] == service
        assert report["service"]["nodes"] == lab.started(hosts[0], service)
        assert re.fullmatch(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ", report["service"]["since"])
        assert report["maintenance"] == "off"
        for key in ("failures", "leftovers", "drift", "at_boot"):
            assert not report[key]


def test_everything_that_is_not_as_it_should_be_is_said(lab):
    lab.on("cms2", "systemctl", "enable", "pacemaker")
    lab.on(
        "cms1",
        "sed",
        "-i",
        "s/version: 2/version: 2\\n    token: 7000/",
        "/etc/corosync/corosync.conf",
    )
    lab.on("cms1", "crm", "configure", "property", "maintenance-mode=true")
    lab.on("cms1", "crm", "configure", "rsc_defaults", "resource-stickiness=5")
    code, report = status(lab)
    assert (code, report["health"]) == (1, "poor")
    assert report["maintenance"] == "somebody"
    assert report["at_boot"] == {"cms2": ["pacemaker"]}
    assert report["drift"]["cms1"] == [
        "corosync.conf says totem.token 7000, but pillar says to remove it",
        "Corosync runs with totem.token unset, but corosync.conf says 7000",
        "Pacemaker's configuration differs from pillar at rsc_defaults:resource-stickiness",
    ]
    assert any("nothing fails over" in line for line in report["problems"])


def test_maintenance_that_somebody_else_has_set_stays_while_all_else_is_put_right(lab):
    done = orchestrate(lab)
    assert (done.code, done.failed) == (0, [])
    code, report = status(lab)
    assert (code, report["maintenance"]) == (1, "somebody")
    assert (report["drift"], report["at_boot"]) == ({}, {})
    lab.on("cms1", "crm", "configure", "property", "maintenance-mode=false")
    assert faults(lab) == []
    lab.on("cms1", "crm_attribute", "--name", "maintenance-mode", "--delete")
