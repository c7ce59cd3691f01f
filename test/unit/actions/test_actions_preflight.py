"""Whether sites can be worked on: preflight at all of them, and what the orchestration would do there."""

import copy
import threading
import time

import pytest
from pillars import IPMI, OF_CMS, SITE, site_like, with_
from sites_at_master import DEVICE, HOSTS, facts, of, west

from _cmha.actions import postponed as cmha_postponed
from _cmha.actions import preflight as cmha_fit


def test_fit_hosts(master_of, fitness):
    runner = master_of(of(SITE), **{"cmha_host.fitness": fitness})
    report = runner.preflight()
    assert (report["outputter"], report["report"], report["retcode"]) == ("cmha", "preflight", 0)
    assert (report["sites"], report["errors"]) == ({"east": ["cms", "mgmt"]}, [])
    assert [each.partition(": ")[0] for each in report["warnings"]] == (
        ["site east, pair cms"] * 2 + ["site east, pair mgmt"] * 2
    )
    assert [site["site"] for site in runner.fit_sites()["sites"]] == ["east"]


@pytest.mark.parametrize(
    ("said", "first"),
    [
        ({"canary": "east"}, True),
        ({"canary": "north"}, False),
        ({"canary": "west", "pair": "mgmt"}, False),  # it has no such pair
    ],
)
def test_a_canary_that_cannot_go_first_lets_nobody_go(master_of, pure, said, first):
    pillars = {**of(SITE), **{host: west()[host] for host in ("w-cms1", "w-cms2")}}
    for host in ("w-cms1", "w-cms2"):
        del pillars[host]["pairs"]["mgmt"]
    per_site = {host: facts(pure, pillar) for host, pillar in pillars.items()}
    fitness = {"cmha_host.fitness": lambda host, **more: per_site[host](host, **more)}
    found = master_of(pillars, **fitness).orchestration(said=said, keys=["cmha_only"])
    if first:
        assert [site["site"] for site in found["sites"]] == ["east", "west"]
        assert {"canary": "east"} in found["summary"][0]["arguments"]
    else:
        why = {
            "north": ": it isn't among the selected sites",
            "west": ": it doesn't have the pair that cmha_only:pair selects",
        }[said["canary"]]
        line = f"cmha_only:canary: the site {said['canary']} can't be the canary{why}; nothing was done"
        assert (found["sites"], found["states"], found["errors"][-1]) == ([], [], line)


@pytest.mark.parametrize(
    ("said", "order"),
    [
        (None, ["east", "north", "west"]),
        ({"sites": ["west", "east"]}, ["west", "east"]),
        ({"sites": ["north", "*"]}, ["north", "east", "west"]),
    ],
)
def test_sites_have_their_turns_as_they_were_typed(master_of, pure, said, order):
    """And not by the names of their hosts."""
    pillars = {**of(SITE), **west(), **of(site_like("north", "a-"), "a-")}
    fitness = {"cmha_host.fitness": lambda host: facts(pure, pillars[host])(host)}
    found = master_of(pillars, **fitness).orchestration(said=said, keys=["cmha_only"] * bool(said))
    assert [site["site"] for site in found["sites"]] == order


def test_a_refused_canary_has_no_summary_that_forgets_the_others(master_of, pure):
    pillars = {**of(SITE), **west(), **of(site_like("north", "n"), "n")}
    there = set(pillars) - {"cms1", "w-cms1"}
    fitness = {"cmha_host.fitness": lambda host: facts(pure, pillars[host])(host)}
    runner = master_of(pillars, there, **fitness)
    found = runner.orchestration(said={"canary": "east"}, keys=["cmha_only"])
    assert (found["summary"], found["states"]) == ([], [])
    assert found["errors"][-1].endswith("can't be the canary; nothing was done")


@pytest.mark.parametrize(
    ("answers", "qnetd", "warned"), [(True, "third", False), (False, None, True)]
)
def test_a_device_whose_minion_is_silent_is_left_as_it_is(master_of, pure, answers, qnetd, warned):
    site = {**copy.deepcopy(SITE), "corosync": {"quorum": {"device": DEVICE}}}
    site["pairs"]["cms"]["qnetd"] = "third"
    hosts = [*HOSTS, *(["third"] if answers else [])]
    functions = {"cmha_host.fitness": facts(pure, site), "cmd.run_stdout": lambda *_, **__: ""}
    found = master_of(of(site), hosts, **functions).fit_sites()
    assert found["errors"] == []
    assert [pair["qnetd"] for pair in found["sites"][0]["pairs"]] == [qnetd, None]
    line = "site east, pair cms: third, the minion of its quorum device, doesn't answer this master"
    assert any(each.startswith(line) for each in found["warnings"]) is warned


def test_a_site_is_refused_whose_third_host_serves_a_namesake(master_of, pure):
    site = with_("pairs:cms:qnetd", "third")
    listed = (
        'Cluster "cmf":\n    Node ID 1:\n        Client address:\t\t::ffff:198.51.100.1:51234\n'
    )
    functions = {"cmha_host.fitness": facts(pure, site), "cmd.run_stdout": lambda *_, **__: listed}
    found = master_of(of(site), [*HOSTS, "third"], **functions).fit_sites()
    (error,) = found["errors"]
    assert error.startswith("site east, pair cms: another cluster named cmf, on 198.51.100.1")
    assert found["sites"] == []


def test_a_silent_device_that_has_certified_nobody_is_an_error(master_of, pure):
    site = {**SITE, "qnetd": "third", "corosync": {"quorum": {"device": DEVICE}}}
    fitness = facts(pure, site)
    uncertified = {"cmha_host.fitness": lambda minion: fitness(minion, certified=minion != "cms1")}
    (error,) = master_of(of(site), HOSTS, **uncertified).fit_sites()["errors"]
    assert error.startswith("site east, pair cms: cms1 has no quorum device certificate for")


@pytest.mark.parametrize(
    ("node", "said"),
    [
        (
            "e5cms11",
            "there are 40 known names, among them e5cms1, e9cms1, e8cms1; salt-run cmha.sites lists them",
        ),
        ("x", "there are 40 known names; salt-run cmha.sites lists them"),
    ],
)
def test_of_many_nodes_those_are_named_that_may_be_meant(master_of, noted, node, said):
    pillars = {}
    for prefix in (f"e{number}" for number in range(10)):
        pillars.update(of(site_like(prefix, prefix), prefix))
    seen, utils = noted
    report = master_of(pillars, utils=utils).rejoin(node)
    assert seen == []
    assert report["error"] == f"no site has a node named {node}; {said}"


def test_one_pair_is_looked_at(master_of, fitness):
    asked = []
    runner = master_of(
        of(SITE), **{"cmha_host.fitness": lambda minion: asked.append(minion) or fitness(minion)}
    )
    report = runner.preflight("east", "cms")
    assert (report["sites"], report["errors"], report["retcode"]) == ({"east": ["cms"]}, [], 0)
    assert asked == ["cms1", "cms2"]


def test_a_pair_that_no_site_has(master_of, fitness):
    report = master_of(of(SITE), **{"cmha_host.fitness": fitness}).preflight(pair="csm")
    assert report["errors"] == ["no site has a pair named csm; known names: cms, mgmt"]
    assert report["retcode"] == 1


def test_a_fault_names_site_pair_and_host(master_of, fitness):
    def one_without_a_service(minion):
        return fitness(minion, has_service=minion != "mgmt2")

    report = master_of(of(SITE), **{"cmha_host.fitness": one_without_a_service}).preflight()
    assert report["errors"] == [
        "site east, pair mgmt: the service x isn't installed on mgmt2; install it first"
    ]
    assert report["retcode"] == 1


def test_a_host_that_can_not_tell(master_of, fitness):
    def broken(minion):
        return "ERROR: no cibadmin" if minion == "cms1" else fitness(minion)

    (error,) = master_of(of(SITE), **{"cmha_host.fitness": broken}).preflight()["errors"]
    assert error == "site east, pair cms: cms1: no cibadmin"


def test_a_silent_host_of_another_pair_is_no_obstacle(master_of, fitness):
    runner = master_of(of(SITE), set(HOSTS) - {"mgmt2"}, **{"cmha_host.fitness": fitness})
    found = runner.fit_sites(pair="cms")
    assert ([site["site"] for site in found["sites"]], found["errors"]) == (["east"], [])
    found = runner.fit_sites()
    assert found["sites"] == []
    (line,) = found["errors"]
    assert line.startswith(
        "site east: nothing was done at this site: mgmt2 doesn't answer this master"
    )


def test_a_site_with_faults_is_left_out(master_of, pure):
    pillars = {**of(SITE), **west()}
    per_site = {minion: facts(pure, pillars[minion]) for minion in pillars}

    def fitness(minion):
        return per_site[minion](minion, has_service=minion != "mgmt1")

    found = master_of(pillars, **{"cmha_host.fitness": fitness}).fit_sites()
    assert [site["site"] for site in found["sites"]] == ["west"]
    assert [each.partition(":")[0] for each in found["errors"]] == ["site east, pair mgmt"]
    assert any(
        each.startswith("site east, pair cms: nothing can fence") for each in found["warnings"]
    )


def test_of_three_sites_one_is_refused(master_of, pure):
    pillars = {**of(SITE), **west(), **of(site_like("north", "n"), "n")}
    per_site = {minion: facts(pure, pillars[minion]) for minion in pillars}

    def fitness(minion):
        return per_site[minion](minion, has_service=minion != "mgmt1")

    (summary,) = master_of(pillars, **{"cmha_host.fitness": fitness}).fit_sites()["summary"]
    assert summary["name"] == "3 sites"
    assert {"refused": ["east"]} in summary["arguments"]


@pytest.mark.parametrize("only", [None, "east"])
def test_a_name_that_another_site_has_at_the_same_device(master_of, pure, only):
    device = {"quorum": {"device": DEVICE}}
    pillars = {
        host: {**pillar, "corosync": device} for host, pillar in {**of(SITE), **west()}.items()
    }
    for pillar in pillars.values():
        pillar["pairs"]["mgmt"]["cluster_name"] = f"{pillar['site']}-mgmt"
    per_site = {host: facts(pure, pillars[host]) for host in pillars}
    runner = master_of(pillars, **{"cmha_host.fitness": lambda minion: per_site[minion](minion)})
    report = runner.preflight(only)
    assert report["errors"] == [
        f"site {site}, pair cms: pillar cmha:pairs:cms:cluster_name: site {other}, pair cms also has the "
        "cluster_name cmf, but the quorum device 192.0.2.2 requires a unique name for each pair"
        for site, other in (("east", "west"), ("west", "east"))
        if only in (None, site)
    ]
    assert runner.fit_sites(only and [only])["sites"] == []


def at_device(site, host):
    """A site's pillar with a quorum device."""
    site = {**copy.deepcopy(site), "corosync": {"quorum": {"device": copy.deepcopy(DEVICE)}}}
    site["corosync"]["quorum"]["device"]["net"]["host"] = host
    return site


def test_sites_at_other_devices_have_no_pillar_compiled(master_of, pure):
    """Their clusters have the same names, as those of most sites."""
    east, other = at_device(SITE, "192.0.2.2"), at_device(site_like("west", "w-"), "192.0.2.3")
    pillars = {**of(east), **of(other, "w-")}
    runner = master_of(pillars, known=pillars, **{"cmha_host.fitness": facts(pure, east)})
    assert (runner.preflight("east")["errors"], runner.read) == ([], [])


@pytest.mark.parametrize("only", [None, "*st"])
def test_a_site_that_has_left_a_device_is_held_against_nobody(master_of, pure, only):
    east, other = at_device(SITE, "192.0.2.2"), at_device(site_like("west", "w-"), "192.0.2.3")
    pillars = {**of(east), **of(other, "w-")}
    runner = master_of(
        pillars,
        known={**pillars, **of(at_device(other, "192.0.2.2"), "w-")},
        **{"cmha_host.fitness": lambda host: facts(pure, pillars[host])(host)},
    )
    assert runner.preflight(only)["errors"] == []


@pytest.mark.parametrize(("only", "ignored"), [(None, False), ("east", False), ("east", True)])
def test_a_management_processor_that_another_site_has_too(master_of, pure, only, ignored):
    east = with_(OF_CMS, IPMI)
    if ignored:
        east["preflight"] = {"ignore": ["other sites"]}
    copied = {"params": {}, "nodes": {f"w-{host}": own for host, own in IPMI["nodes"].items()}}
    pillars = {**of(east), **west()}
    for host in west():
        pillars[host]["pairs"]["cms"]["fencing"] = {**IPMI, **copied}
    per_site = {host: facts(pure, pillars[host]) for host in pillars}
    runner = master_of(pillars, **{"cmha_host.fitness": lambda minion: per_site[minion](minion)})
    report = runner.preflight(only)
    lines = report["warnings" if ignored else "errors"]
    assert [
        line.partition(" has the same address ")[0]
        for line in lines
        if " as the fence device of" in line
    ] == [
        f"site {site}, pair cms: fence-{host}"
        for site, hosts in (("east", ("cms1", "cms2")), ("west", ("w-cms1", "w-cms2")))
        for host in hosts
        if only in (None, site)
    ]


def test_a_pillar_that_was_mended_is_held_against_nobody(master_of, pure):
    """This master has kept the one in which west had the addresses of east."""
    pillars = {**of(with_(OF_CMS, IPMI)), **west()}
    old = west()
    for host in west():
        own = {f"w-{each}": {"ip": f"203.0.113.{each[-1]}"} for each in IPMI["nodes"]}
        copied = {f"w-{each}": address for each, address in IPMI["nodes"].items()}
        pillars[host]["pairs"]["cms"]["fencing"] = {**IPMI, "nodes": own}
        old[host]["pairs"]["cms"]["fencing"] = {**IPMI, "nodes": copied}
    per_site = {host: facts(pure, pillars[host]) for host in pillars}
    runner = master_of(
        pillars,
        known={**pillars, **old},
        **{"cmha_host.fitness": lambda minion: per_site[minion](minion)},
    )
    report = runner.preflight()
    assert [line for line in report["errors"] if " as the fence device of" in line] == []


def test_the_orchestration_of_one_pair(master_of, fitness):
    runner = master_of(of(SITE), **{"cmha_host.fitness": fitness})
    (site,) = runner.fit_sites(["east"], "mgmt")["sites"]
    assert [pair["pair"] for pair in site["pairs"]] == ["mgmt"]
    # what pillar.get gives for a key that isn't there
    (site,) = runner.fit_sites("", "")["sites"]
    assert [pair["pair"] for pair in site["pairs"]] == ["cms", "mgmt"]
    found = runner.fit_sites(None, "nosuch")
    assert found["errors"] == ["no site has a pair named nosuch; known names: cms, mgmt"]
    assert [site["pairs"] for site in found["sites"]] == [[]]


@pytest.mark.parametrize(("command", "synced"), [("preflight", 1), ("status", 0)])
def test_modules_are_synced_where_they_differ_but_never_by_status(
    master_of, fitness, command, synced
):
    questions = {"cmha_host.fitness": fitness, "cmha_host.health": lambda *_, **__: "ERROR: no"}
    runner = master_of(of(SITE), **questions)
    runner.hosts.with_other_code = {"cms2"}
    getattr(runner, command)()
    assert sum(isinstance(each, list) for each in runner.hosts.asked) == synced


def test_preflight_says_what_it_can_of_the_others(master_of, fitness):
    silent = {"cms1", "mgmt1", "mgmt2"}
    of_other = {"pillar": "another"}
    runner = master_of(
        of(SITE), silent, **{"cmha_host.fitness": lambda host: fitness(host, **of_other)}
    )
    errors = runner.preflight()["errors"]
    assert errors[0].startswith("site east, pair cms: cms2 doesn't answer this master")
    assert [line.split(" differs ")[0].rpartition(" ")[2] for line in errors[1:]] == [
        "cms1",
        "mgmt1",
        "mgmt2",
    ]
    found = runner.fit_sites()
    assert found["sites"] == []
    assert found["errors"][0].startswith("site east: nothing was done at this site: cms2 doesn't")


def test_a_master_that_keeps_other_modules_orchestrates_all_the_same(master_of, fitness, tmp_path):
    """As with ``clean_dynamic_modules: false``: no sync makes them those that it serves."""
    (tmp_path / "runners").mkdir()
    (tmp_path / "runners" / "cmha_earlier.py").write_text("")
    configured = {"extension_modules": str(tmp_path)}
    runner = master_of(of(SITE), configured=configured, **{"cmha_host.fitness": fitness})
    assert runner.orchestration() is None
    found = runner.orchestration(synced=True)
    assert ([site["site"] for site in found["sites"]], found["errors"]) == (["east"], [])


@pytest.mark.parametrize("alone", [True, False])
def test_a_slow_site_holds_no_other_up(master_of, pure, monkeypatch, alone):
    """It is looked at again when it is its turn, and by itself it gets its time."""
    pillars = {**of(SITE), **west()}
    per_site = {host: facts(pure, pillar) for host, pillar in pillars.items()}
    slow = {"w-cms1": 1.5}

    def fitness(host, **more):
        time.sleep(slow.get(host, 0))
        return per_site[host](host, **more)

    monkeypatch.setattr("_cmha.actions.preflight._OTHERS_WAIT", 0.3)
    runner = master_of(pillars, **{"cmha_host.fitness": fitness})
    found = runner.orchestration(
        said={"sites": ["west"]} if alone else None, keys=["cmha_only"] * alone
    )
    late = {site["site"]: site.get("late", False) for site in found["sites"]}
    assert (late, found["errors"]) == (
        {"west": False} if alone else {"east": False, "west": True},
        [],
    )
    assert all(len(site["steps"]) > 5 for site in found["sites"])
    slow.clear()
    wrong, warnings = cmha_postponed.looked_at("west")
    assert (wrong, warnings[0].partition(": ")[0]) == ([], "site west, pair cms")


def test_nor_does_one_that_is_looked_at_again_since_its_pillar_is_new(master_of, pure, monkeypatch):
    pillars, asked, over = {**of(SITE), **west()}, [], threading.Event()

    def fitness(host):
        asked.append(host)
        if asked.count("w-cms1") > 1:
            over.wait(20)
        return facts(pure, pillars[host])(host)

    monkeypatch.setattr("_cmha.actions.preflight._OTHERS_WAIT", 2)
    old = {host: {**pillar, "alerts": False} for host, pillar in west().items()}
    runner = master_of(pillars, known={**pillars, **old}, **{"cmha_host.fitness": fitness})
    found = runner.orchestration()
    over.set()
    assert [site["site"] for site in found["sites"] if site.get("late")] == ["west"]


def test_packets_are_tried_where_corosync_runs_on_one_host_alone(master_of, both_fit):
    asked = []

    def packets(host):
        asked.append(host)
        end = {"link": 0, "key": "netmtu", "size": 1500, "largest": 1400, "mtu": 1500}
        return {"packets": [end] if host == "cms1" else []}

    functions = {
        "cmha_host.fitness": lambda host: both_fit["cmha_host.fitness"](
            host, running=host != "cms2"
        ),
        "cmha_host.packets": packets,
    }
    errors = master_of(of(SITE), **functions).preflight()["errors"]
    assert asked == ["cms1", "cms2"]
    assert any("packets of 1500 bytes don't reach cms1" in each for each in errors)


@pytest.fixture
def one_pair_unheard(both_fit):
    def fitness(host):
        missed = {"ports": {"5405": "silent"}} if host.startswith("w-cms") else {}
        return both_fit["cmha_host.fitness"](host, **missed)

    return {"cmha_host.fitness": fitness}


@pytest.mark.parametrize(
    ("again", "said"),
    [
        ({"ports": {"5405": "heard"}}, None),
        ({"ports": {"5405": "silent"}}, "w-cms1 receives no packets from w-cms2 on UDP port 5405"),
        ("ERROR: no pillar", "w-cms1: no pillar"),
    ],
)
@pytest.mark.parametrize("action", ["preflight", "orchestration"])
def test_hosts_that_have_missed_each_other_among_many_try_again(
    master_of, one_pair_unheard, action, again, said
):
    asked = []

    functions = {
        **one_pair_unheard,
        "cmha_host.ports": lambda host: asked.append(host) or again,
    }
    errors = getattr(master_of({**of(SITE), **west()}, **functions), action)()["errors"]
    assert asked == ["w-cms1", "w-cms2"]
    assert said in errors[0] if said else errors == []


def test_the_port_that_a_first_try_has_spared_is_judged_by_a_second(master_of, pure):
    spared, tried = ({"ports": {"5404": "silent", "5405": each}} for each in ("silent", "heard"))
    functions = {
        "cmha_host.fitness": lambda host: facts(pure, SITE)(host, **spared),
        "cmha_host.ports": lambda host: tried,
    }
    errors = " ".join(master_of(of(SITE), **functions).preflight()["errors"])
    assert "5404" in errors and "5405" not in errors


@pytest.mark.parametrize("why", ["no turn", "slow"])
def test_no_other_site_waits_long_for_such_a_try(master_of, one_pair_unheard, monkeypatch, why):
    over = threading.Event()
    monkeypatch.setattr("_cmha.actions.preflight._OTHERS_WAIT", 2)
    monkeypatch.setattr("_cmha.actions.preflight._FEW_PAIRS", threading.Semaphore(why == "slow"))
    functions = {**one_pair_unheard, "cmha_host.ports": lambda host: over.wait(20)}
    found = master_of({**of(SITE), **west()}, **functions).orchestration()
    over.set()
    assert found["errors"] == []
    assert [site["site"] for site in found["sites"] if site.get("late")] == ["west"]


@pytest.mark.parametrize("why", ["firewall", "ignored", "port in use"])
def test_nobody_tries_again_where_that_would_tell_nothing(master_of, pure, why):
    pillars = {**of(SITE), **west()}
    for pillar in pillars.values() if why == "ignored" else ():
        pillar["preflight"] = {"ignore": ["reach"]}
    outcome = "can't be used on 192.0.2.11" if why == "port in use" else "silent"

    def fitness(host):
        seen = {"ports": {"5405": outcome}, "firewall_open": why != "firewall"}
        return facts(pure, pillars[host])(host, **seen)

    runner = master_of(pillars, **{"cmha_host.fitness": fitness})
    runner.preflight()
    assert set(runner.hosts.asked) == {"cmha_host.fitness"}


def test_a_defect_at_one_site_is_no_other_ones(master_of, both_fit, monkeypatch):
    judge = cmha_fit.cmha_preflight.judge

    def judged(pair, facts_, *of_question):
        return 1 / 0 if "w-cms1" in facts_ else judge(pair, facts_, *of_question)

    monkeypatch.setattr("_cmha.checks.preflight.judge", judged)
    found = master_of({**of(SITE), **west()}, **both_fit).orchestration()
    assert [site["site"] for site in found["sites"]] == ["east"]
    assert found["errors"] == [
        "site west: preflight failed with ZeroDivisionError('division by zero'), which is a bug in cmha; "
        "nothing was done"
    ]


def test_a_summary_of_sites_that_are_all_refused(master_of, both_fit):
    there = [host for host in (*HOSTS, *west()) if host not in ("cms1", "w-cms1")]
    found = master_of({**of(SITE), **west()}, there, **both_fit).orchestration()
    assert (found["sites"], found["states"]) == ([], [])
    (summary,) = found["summary"]
    assert (summary["name"], summary["function"]) == ("2 sites", "at_sites")
    assert {"refused": ["east", "west"]} in summary["arguments"]


def test_a_named_site_without_the_pair_is_told(master_of, both_fit):
    smaller = site_like("west", "w-")
    del smaller["pairs"]["mgmt"]
    pillars = {**of(SITE), **dict.fromkeys(["w-cms1", "w-cms2"], smaller)}
    report = master_of(pillars, **both_fit).preflight(site=["east", "west"], pair="mgmt")
    assert "the site west has no pair mgmt" in report["errors"]
