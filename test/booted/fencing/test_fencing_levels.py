"""Fencing by cluster-glue's agent, by a second device where the first is lost, and by a BMC that is slow. The
tests tell one story, in their order."""

import re

import pytest
from cmhalab import orders, settings, waiting
from cmhalab.fencing import without_guide
from cmhalab.settings import BMC_PASSWORD as PASSWORD
from cmhalab.settings import BMC_USER
from day_two import (
    SERVER,
    active_node,
    back,
    faults,
    it_is_good,
    nobody_can_read,
    orchestrated,
    peer,
    rejoined,
    served,
    status,
)
from labs import CMS, booted_pair

SITE = "/srv/pillar/cmha.sls"
WRONG = "not that word"
FIRST, SECOND = 0, 1
ADVICE = re.compile(
    r"crm_resource --cleanup --resource [\w-]+|stonith_admin --cleanup --history [\w-]+"
)
RECOVER = "cmha.recover site=lab confirm=True"
PROPERTIES = "properties: {dc-deadtime: 2s}"
# Beside other labs this agent takes over 2 s, which status rightly finds too long for cmha's own delay
DELAY = ", pcmk_delay_base: 12s"


@pytest.fixture(scope="module")
def lab(ready):
    with booted_pair("levels", LAB_BMC="yes") as lab:
        yield lab


@pytest.fixture(scope="module")
def site(lab):
    return lab.on("master", "cat", SITE)


def bmc(lab, host, which):
    return settings.from_environment(lab.environment).bmc_addresses(host)[which]


def change_bmc(lab, host, **how):
    orders.ask(settings.from_environment(lab.environment), "bmc", host, how=how)


def took(lab):
    """The seconds that status finds too long for the device of cms2; 0 if it doesn't."""
    said = re.search(r"fence-cms2 took ([\d.]+) s", "\n".join(faults(lab)))
    return float(said[1]) if said else 0


def by_glue(lab, site, password=PASSWORD, which=FIRST, delay=DELAY):
    more = {"cms1": delay, "cms2": ""}
    nodes = "".join(
        f"\n      {host}: {{hostname: {host}, ipaddr: {bmc(lab, host, which)}{more[host]}}}"
        for host in CMS
    )
    return without_guide(site).replace(
        "site: lab",
        f"""fencing:
    agent: external/ipmi
    params: {{userid: {BMC_USER}, passwd: "{password}", interface: lanplus}}
    nodes:{nodes}
  site: lab""",
        1,
    )


def with_second_level(lab, site):
    """As docs/fencing.md says: in Pacemaker's own words."""
    devices, places, levels = [], [], []
    for host in CMS:
        devices.append(
            f"second-{host}: {{agent: 'stonith:fence_ipmilan', operations: {{monitor: {{interval: 60s}}}}, "
            f"params: {{ip: {bmc(lab, host, SECOND)}, lanplus: true, username: {BMC_USER}, "
            f"password: '{PASSWORD}', pcmk_host_list: {host}}}}}"
        )
        places.append(
            f"second-{host}-elsewhere: {{rsc: second-{host}, node: {host}, score: -INFINITY}}"
        )
        levels += [
            f"{host}-1: {{target: {host}, index: 1, devices: [fence-{host}]}}",
            f"{host}-2: {{target: {host}, index: 2, devices: [second-{host}]}}",
        ]
    more = f"""{PROPERTIES}
    primitives: {{{", ".join(devices)}}}
    locations: {{{", ".join(places)}}}
    fencing_levels: {{{", ".join(levels)}}}"""
    return by_glue(lab, site).replace(PROPERTIES, more)


def test_a_wrong_password_is_one_line_and_nothing_is_configured(lab, site):
    orchestrated(lab)
    lab.write_pillar(by_glue(lab, site, WRONG), CMS)
    done = lab.orchestrate()
    assert done.failed == ["lab cms: see that cms1 and cms2 can fence each other"]
    for device, host in (("fence-cms1", "cms2"), ("fence-cms2", "cms1")):
        said = (
            f"{device} (stonith:external/ipmi) doesn't work from {host}: the device refused the request "
            "or "
        )
        assert said in done.printed
    assert "fence-cms1" not in lab.cib("cms1")
    for host in CMS:
        assert "fence-" not in lab.on(host, "ls", "-A", "/etc/cmha/fencing", check=False)


def test_an_agent_of_cluster_glue_fences(lab, site):
    lab.write_pillar(by_glue(lab, site), CMS)
    orchestrated(lab)
    assert orchestrated(lab).changed == {}
    it_is_good(lab)
    victim = active_node(lab)
    code, data = lab.runner("cmha.fence", victim, "confirm=True")
    assert (code, data["error"]) == (0, None)
    lab.run("activity.py")
    back(lab, victim)


def test_status_says_when_a_bmc_is_slower_than_the_delay(lab, site):
    """cms1 is fenced 4 s after cms2, as cms2 has to be off by then."""
    lab.write_pillar(by_glue(lab, site, delay=""), CMS)
    orchestrated(lab)
    change_bmc(lab, "cms2", takes=3)
    refresh = ("crm_resource", "--refresh", "--resource", "fence-cms2")
    lab.on("cms1", *refresh)
    # beside other labs the agent is too slow by itself, so only the BMC's seconds must go
    waiting.wait_until(lambda: took(lab) >= 3, 60, lambda: "status doesn't say that it is slow")
    slow = took(lab)
    change_bmc(lab, "cms2")
    lab.on("cms1", *refresh)
    waiting.wait_until(lambda: took(lab) < slow - 2, 60, lambda: "it isn't measured anew")
    lab.write_pillar(by_glue(lab, site), CMS)
    orchestrated(lab)
    waiting.wait_until(lambda: not faults(lab), 60, lambda: "status goes on saying it")


def test_nobody_can_read_the_password(lab):
    nobody_can_read(lab, PASSWORD)
    for host in CMS:
        files = lab.on(host, "stat", "--format=%a %U %n", "/etc/cmha/fencing/fence-cms1.password")
        assert files == "600 root /etc/cmha/fencing/fence-cms1.password"


def test_a_device_that_got_another_address_fences_by_that_one(lab, site):
    """The fencer has a list of its own, and some versions of Pacemaker didn't always change it."""
    lab.write_pillar(by_glue(lab, site, which=SECOND), CMS)
    orchestrated(lab)
    victim = active_node(lab)
    change_bmc(lab, victim, answer=[SECOND])
    lab.run("crash", victim)
    served(lab, peer(victim))
    lab.run("activity.py")
    back_with_its_bmcs(lab, victim)


def test_two_levels_are_taken_in_while_the_pair_runs(lab, site):
    lab.write_pillar(with_second_level(lab, site), CMS)
    with lab.client() as seen:
        orchestrated(lab)
    assert seen["missed"] == []
    assert orchestrated(lab).changed == {}
    it_is_good(lab)


def test_nobody_can_read_the_passwords_of_the_second_level_either(lab):
    nobody_can_read(lab, PASSWORD)
    for host in CMS:
        files = lab.on(host, "stat", "--format=%a %U", "/etc/cmha/fencing/second-cms1")
        assert files == "700 root"


def test_the_second_level_fences_where_the_first_is_lost(lab):
    victim = active_node(lab)
    survivor = peer(victim)
    change_bmc(lab, victim, answer=[SECOND])
    report = status(lab)[1]
    assert report["survival"][victim] == {"takes_over": survivor, "why": []}
    lab.run("crash", victim)
    served(lab, survivor)
    lab.run("activity.py")
    assert f"reboot of {victim} successful" in lab.on(
        survivor, "stonith_admin", "--history", victim
    )
    back_with_its_bmcs(lab, victim)


def told_to_clean_up(lab, host):
    """What Pacemaker noticed of a BMC that was lost, it remembers until a person says that it is over."""

    def done():
        lines = faults(lab)
        for advice in filter(None, map(ADVICE.search, lines)):
            lab.on(host, *advice.group(0).split(), check=False)
        if any(line.endswith(RECOVER) for line in lines):
            lab.runner(*RECOVER.split())
        return not lines

    # an agent that is asking a lost BMC has a minute for that
    waiting.wait_until(done, 300, lambda: "status has still something to say")


def back_with_its_bmcs(lab, host):
    change_bmc(lab, host)
    rejoined(lab, host)
    told_to_clean_up(lab, peer(host))
    it_is_good(lab)


def test_status_says_when_both_levels_are_lost(lab):
    active = active_node(lab)
    change_bmc(lab, active, answer=[])
    code, report = status(lab)
    assert code == 1
    assert report["survival"][active]["takes_over"] is None
    (why,) = report["survival"][active]["why"]
    assert why.startswith(
        f"no level of the fencing topology can fence {active}: level 1 is missing "
    )
    change_bmc(lab, active)
    told_to_clean_up(lab, active)
    it_is_good(lab)


def test_a_host_whose_bmcs_died_with_it_is_off_on_a_persons_word(lab):
    victim = active_node(lab)
    survivor = peer(victim)
    change_bmc(lab, victim, answer=[])
    code, data = lab.runner("cmha.fence", victim, "is_off=True", "confirm=True")
    assert (code, data["done"]) == (1, [])
    assert data["error"] == f"refused: {victim} answers this master, so it is powered on"
    lab.run("crash", victim)
    hint = f"salt-run cmha.recover site=lab is_off={victim} confirm=True"
    waiting.wait_until(
        lambda: any(line.endswith(hint) for line in faults(lab)),
        120,
        lambda: f"status doesn't say {hint}",
    )
    code, data = lab.runner("cmha.fence", victim, "is_off=True")
    assert (code, data["error"], data["done"]) == (0, None, [])
    assert data["next"].startswith("first make sure that ")
    assert lab.started(survivor, SERVER) != [survivor]
    code, data = lab.runner("cmha.fence", victim, "is_off=True", "confirm=True")
    assert (code, data["error"]) == (0, None)
    assert data["done"][-1] == f"{SERVER} runs on {survivor}"
    lab.run("activity.py")
    back_with_its_bmcs(lab, victim)


def test_a_bmc_that_is_slow_fences_all_the_same(lab):
    victim = active_node(lab)
    survivor = peer(victim)
    change_bmc(lab, victim, takes=3)
    it_is_good(lab)
    lab.run("crash", victim)
    served(lab, survivor, 180)
    lab.run("activity.py")
    back_with_its_bmcs(lab, victim)


def test_a_device_that_pillar_has_no_more_can_still_fence(lab, site):
    """The cluster goes on with it, and with its level; so it needs its password."""
    lab.write_pillar(by_glue(lab, site), CMS)
    done = orchestrated(lab)
    (said,) = (line for line in done.warnings if "the cluster also has the fence devices" in line)
    assert "second-cms1 and second-cms2" in said
    for host in CMS:
        assert "second-cms1 second-cms2" in " ".join(
            lab.on(host, "ls", "/etc/cmha/fencing").split()
        )
    it_is_good(lab)


def test_the_passwords_of_devices_go_after_them_in_the_same_run(lab, site):
    absent = f"{PROPERTIES}\n    absent: {{primitives: [second-cms1, second-cms2]}}"
    lab.write_pillar(by_glue(lab, site).replace(PROPERTIES, absent), CMS)
    done = orchestrated(lab)
    before, after = (f"lab cms: {step}" for step in ("keep the passwords", "verify"))
    assert [
        name.startswith(after) for name in done.changed if name.startswith((before, after))
    ] == [True]
    for host in CMS:
        assert "second-" not in lab.on(host, "ls", "/etc/cmha/fencing")
    assert orchestrated(lab).changed == {}
    it_is_good(lab)


@pytest.mark.parametrize(
    ("agent", "params", "works"),
    [
        ("null", "{hostlist: cms2}", True),
        ("apcmaster", "{ipaddr: 127.0.0.1, login: a, password: b}", False),
    ],
)
def test_agents_of_cluster_glue_that_are_no_scripts_are_asked_too(lab, agent, params, works):
    answer = lab.library("cms1", "cmha_fencing.ask", f"stonith:{agent}", params, "cms2")
    assert answer["works"] is works
