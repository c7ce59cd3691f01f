"""Finding the sites at the master: good ones are worked on, wrong and silent ones are named."""

import copy
import itertools
import logging
import threading

import pytest
import salt.cache
import salt.config
from pillars import REMOVED, SITE, site_like, with_
from sites_at_master import DEVICE, GOOD, HOSTS, facts, of, west

from _cmha.master import pillar_cache as cmha_pillars
from _cmha.pillar import site as cmha_site


def test_a_good_site(master_of):
    found = master_of(of(SITE)).sites()
    assert found["errors"] == []
    (site,) = found["sites"]
    assert (site["site"], [pair["pair"] for pair in site["pairs"]]) == ("east", ["cms", "mgmt"])
    assert [node["id"] for node in site["pairs"][0]["nodes"]] == ["cms1", "cms2"]


def test_nothing_of_the_settings_leaves_the_runner(master_of):
    (site,) = master_of(of(SITE)).sites()["sites"]
    known = (
        "pair role cluster_name nodes resource service port timeouts start_on_boot qnetd device "
        "wants_certificate has_fence_devices leaves_off clients ignored skipped pinned keep api_hosts "
        "finds_device opens_firewall resets_without_quorum has_manual_fencing"
    )
    assert set(site["pairs"][0]) == set(known.split())


def test_the_device_of_a_site_may_have_its_pillar_and_is_no_node(master_of):
    site = {**SITE, "qnetd": "third", "corosync": {"quorum": {"device": DEVICE}}}
    found = master_of({**of(site), "third": site}).sites()
    assert found["errors"] == []
    pair = found["sites"][0]["pairs"][0]
    assert (pair["qnetd"], pair["device"]) == (
        "third",
        {**DEVICE, "timeout": 5000, "sync_timeout": 15000},
    )
    errors = master_of({**of(site), "fourth": site}).sites()["errors"]
    assert "no pair lists this minion, fourth" in errors[0]


def test_two_sites_and_one_of_them(master_of):
    both = {**of(SITE), **west()}
    assert [site["site"] for site in master_of(both).sites()["sites"]] == ["east", "west"]
    assert [site["site"] for site in master_of(both).sites(["west"])["sites"]] == ["west"]


@pytest.mark.parametrize(
    ("only", "found"),
    [
        ("w*", ["west"]),
        (["e*", "west"], ["east", "west"]),
        ("[ew]?st", ["east", "west"]),
        ("east", ["east"]),
    ],
)
def test_sites_by_a_glob(master_of, only, found):
    both = {**of(SITE), **west()}
    assert [site["site"] for site in master_of(both).sites(only)["sites"]] == found


def test_a_glob_that_means_nobody(master_of):
    assert master_of(of(SITE)).sites("n*")["errors"] == ["no minion's pillar names the site n*"]


def test_who_does_something_names_one_site(master_of):
    error = master_of({**of(SITE), **west()}).failover("cms", site="*st")["error"]
    assert error == "the sites east and west have a pair named cms; choose one with site=NAME"


def test_a_site_that_nobody_has(master_of):
    found = master_of(of(SITE)).sites(["north"])
    errors = ["no minion's pillar names the site north"]
    assert found == {"sites": [], "errors": errors, "retcode": 1}


def test_no_site_at_all(master_of):
    (error,) = master_of({}).sites()["errors"]
    assert error.startswith("no minion's pillar has cmha:pairs; assign the site's pillar")


def test_a_master_of_masters_is_the_wrong_one(master_of):
    (error,) = master_of({}, configured={"order_masters": True}).sites()["errors"]
    assert error.endswith("run cmha on the master that the hosts connect to")


def test_a_wrong_site_does_not_stop_another(master_of):
    found = master_of({**of(with_("pairs:cms:role", "sever")), **west()}).sites()
    assert [site["site"] for site in found["sites"]] == ["west"]
    (error,) = found["errors"]
    assert error.startswith(
        "site east: pillar cmha:pairs:cms:role: is 'sever', but must be server or agent"
    )


def test_hosts_that_disagree(master_of):
    pillars = of(SITE)
    pillars["mgmt2"]["timeouts"] = {"online": 1}
    (error,) = master_of(pillars).sites()["errors"]
    assert error.startswith("site east: cms1 and mgmt2 have different cmha pillars")


def test_a_host_without_the_pillar(master_of):
    pillars = of(SITE)
    del pillars["cms2"]
    (error,) = master_of(pillars).sites()["errors"]
    assert error.startswith("site east: cms2 is listed in pair cms, but its own pillar has no cmha")


def test_a_minion_id_that_is_mistyped(master_of):
    site = copy.deepcopy(SITE)
    site["pairs"]["cms"]["nodes"]["csm2"] = site["pairs"]["cms"]["nodes"].pop("cms2")
    (error,) = master_of(dict.fromkeys(of(SITE), site)).sites()["errors"]
    assert error.startswith("site east: csm2 is listed in pair cms, but no minion of that name")
    assert error.endswith("did you mean cms2?")


def test_a_host_that_no_pair_lists(master_of):
    pillars = {**of(SITE), "cms3": copy.deepcopy(SITE)}
    (error,) = master_of(pillars).sites()["errors"]
    assert "no pair lists this minion, cms3" in error


@pytest.mark.parametrize("silent", [{"mgmt2"}, {"cms1", "mgmt2"}])
def test_a_site_with_silent_hosts_is_not_begun(master_of, silent):
    found = master_of({**of(SITE), **west()}, {*of(SITE), *west()} - silent).sites()
    assert [site["site"] for site in found["sites"]] == ["west"]
    (error,) = found["errors"]
    each = (
        f"{host} doesn't answer this master; check that the host is up and that its salt-minion is running"
        for host in sorted(silent)
    )
    assert error == f"site east: nothing was done at this site: {'; '.join(each)}"


# --- what is seen doesn't depend on what is wanted --------------------------------------------------


def broken(path, value):
    return {host: with_(path, value) for host in HOSTS}


@pytest.mark.parametrize(
    ("pillars", "line"),
    [
        (broken("pairs:cms:nodez", {}), "site east: pillar cmha:pairs:cms:nodez"),
        (
            dict.fromkeys(HOSTS, "Rendering SLS 'cmha' failed:\n  x"),
            "the pillar of cms1, cms2, mgmt1, ",
        ),
    ],
)
def test_a_site_is_seen_as_it_was_known(master_of, pillars, line):
    assert master_of(of(SITE), utils=GOOD).status()["retcode"] == 0
    report = master_of(pillars, utils=GOOD).status()
    assert (report["retcode"], list(report["sites"]["east"])) == (1, ["cms", "mgmt"])
    (error,) = report["errors"]
    assert line in error
    assert "as last known, at 1970-01-01" in error
    assert "\n" not in error


def test_a_site_that_nobody_has_known_is_hidden(master_of):
    report = master_of(broken("pairs:cms:nodez", {}), utils=GOOD).status()
    assert (report["retcode"], report["sites"]) == (2, {})
    report = master_of({"cms1": "no YAML"}, utils=GOOD).status()
    assert report["errors"] == ["the pillar of cms1 doesn't render: no YAML"]


def renamed(site):
    return of({**copy.deepcopy(SITE), "site": site})


def test_a_site_whose_hosts_are_another_sites_now_is_forgotten(master_of):
    master_of(of(SITE), utils=GOOD).status()
    for _ in range(2):
        report = master_of(renamed("esat"), utils=GOOD).status()
        assert (list(report["sites"]), report["errors"], report["retcode"]) == (["esat"], [], 0)


@pytest.mark.parametrize(
    ("pillars", "said"),
    [
        (
            {},
            "site east: no minion's pillar names the site east any more; check cmha:site in the hosts' "
            "pillar",
        ),
        (of({key: each for key, each in SITE.items() if key != "site"}), "site None: pillar cmha:"),
        (renamed(["east"]), "site ['east']: pillar cmha:site"),
    ],
)
def test_a_site_that_pillar_names_no_more_is_seen_and_can_be_forgotten(master_of, pillars, said):
    master_of({**of(SITE), **west()}, utils=GOOD).status()
    runner = master_of({**pillars, **west()}, utils=GOOD)
    for _ in range(2):
        report = runner.status()
        assert (sorted(report["sites"]), report["retcode"]) == (["east", "west"], 1)
        (line,) = report["errors"]
        assert line.startswith(said)
    assert runner.forget("east")["retcode"] == 0
    assert list(runner.status()["sites"]) == ["west"]
    (again, named) = runner.forget("east"), runner.forget("west")
    assert (again["error"], again["retcode"]) == ("no site east is known", 1)
    assert named["error"].startswith("pillar still names the site west")


def test_a_verbose_status(master_of):
    assert "verbose" not in master_of(of(SITE), utils=GOOD).status()
    assert master_of(of(SITE), utils=GOOD).status(verbose=True)["verbose"] is True
    report = master_of(of(SITE), utils=GOOD).status(verbose="ture")
    assert report["errors"] == ["verbose is 'ture', but must be True or False; nothing was done"]


def test_what_is_wrong_about_all_pairs_is_about_each(master_of):
    master_of(of(SITE), utils=GOOD).status()
    report = master_of(broken("pairs", []), utils=GOOD).failover("cms")
    assert report["error"].startswith("site east: pillar cmha:pairs: ")


def test_a_host_whose_key_is_gone_hides_no_pair(master_of, monkeypatch):
    master_of(of(SITE), utils=GOOD).status()
    runner = master_of(of(SITE), utils=GOOD)
    left = lambda *_: {"minions": list(HOSTS[1:])}  # noqa: E731
    monkeypatch.setattr("salt.utils.minions.CkMinions.check_minions", left)
    report = runner.status()
    assert (report["retcode"], report["errors"]) == (0, [])


@pytest.mark.parametrize("forgotten", [HOSTS, HOSTS[:1]])
def test_a_site_is_found_of_which_the_master_has_kept_nothing(master_of, forgotten):
    """It is so after a first start of Salt 3008, which keeps the data of minions elsewhere."""
    runner = master_of(of(SITE), utils=GOOD, configured=KEPT, forgotten=forgotten)
    report = runner.status()
    assert (list(report["sites"]), report["retcode"], report["errors"]) == (["east"], 0, [])
    assert runner.hosts.asked == []


CMS = HOSTS[:2]
KEPT = {"minion_data_cache": True}


NEEDS_GRAINS = "Jinja variable 'dict object' has no attribute 'fqdn'"


@pytest.mark.parametrize("without", [NEEDS_GRAINS, None])  # or its top.sls gives it nothing
def test_a_pillar_that_needs_grains_of_which_nothing_is_kept(master_of, without):
    site = of(SITE)
    pillars = dict.fromkeys([*site, "stranger"], without)

    def refresh(minion, wait):
        pillars[minion] = site[minion]  # its question for its pillar brings its grains
        return wait

    runner = master_of(
        pillars,
        answering=site,
        utils=GOOD,
        configured=KEPT,
        forgotten=pillars,
        **{"saltutil.refresh_pillar": refresh},
    )
    report = runner.status()
    assert (list(report["sites"]), report["retcode"], report["errors"]) == (["east"], 0, [])
    assert runner.hosts.asked == ["saltutil.refresh_pillar"]


# What a host's pillar may be without its grains
WITHOUT_GRAINS = {
    "an error": NEEDS_GRAINS,
    "nothing": None,
    "another value": with_("timeouts", {"online": 1}),
}


@pytest.fixture
def new_master(master_of):
    """Has kept nothing of the hosts, until they ask for their pillar."""

    def make(without, down, site=None, utils=GOOD):
        site = site or of(SITE)
        pillars, forgotten = dict.fromkeys(site, without), set(site)
        if isinstance(without, dict):  # a file that reads a grain only for some
            pillars.update(mgmt1=SITE)

        def refresh(minion, wait):
            pillars[minion] = site[minion]
            forgotten.discard(minion)
            return wait

        return master_of(
            pillars,
            answering=site.keys() - down,
            utils=utils,
            configured=KEPT,
            forgotten=forgotten,
            **{"saltutil.refresh_pillar": refresh},
        )

    return make


@pytest.mark.parametrize("only", [None, "east"])
@pytest.mark.parametrize("down", [{"cms1"}, {"cms2", "mgmt2"}], ids=["one", "two"])
@pytest.mark.parametrize("without", WITHOUT_GRAINS)
def test_a_new_master_takes_a_site_from_the_hosts_that_answer(new_master, without, down, only):
    runner = new_master(WITHOUT_GRAINS[without], down)
    for _ in ("without a cache", "with the cache of those that answer"):
        report = runner.status(site=only)
        assert (list(report["sites"]), report["errors"]) == (["east"], [])


def test_a_new_master_acts_on_a_pair_with_a_host_that_is_down(new_master, noted):
    runner = new_master(NEEDS_GRAINS, {"cms1"}, utils=noted[1])
    assert runner.fence("cms1", is_off=True, confirm=True)["error"] is None
    assert [each[:4] for each in noted[0]] == [("fence", "east", "cms", "cms1")]


def test_a_new_master_calls_a_host_that_is_down_silent(new_master):
    (error,) = new_master(NEEDS_GRAINS, {"cms1"}).sites()["errors"]
    assert error.startswith(
        "site east: nothing was done at this site: cms1 doesn't answer this master"
    )


def test_a_new_master_sees_the_wrong_pillar_of_a_host_that_answers(new_master):
    site = {**of(SITE), "cms2": "it is broken"}
    (error,) = new_master(NEEDS_GRAINS, {"cms1"}, site).status()["errors"][:1]
    assert "cms2 is listed in pair cms, but its own pillar doesn't render: it is broken" in error


def test_a_host_that_is_down_with_kept_grains_has_its_own_pillar(master_of):
    pillars = {**of(SITE), "cms2": "it is broken"}
    runner = master_of(pillars, answering={"cms1"}, utils=GOOD, configured=KEPT)
    assert "its own pillar doesn't render: it is broken" in runner.status()["errors"][0]


def test_a_known_minion_whose_pillar_does_not_render_is_an_error(master_of):
    pillars = {**of(SITE), "stranger": NEEDS_GRAINS}
    runner = master_of(pillars, utils=GOOD, configured=KEPT)
    (line,) = runner.status()["errors"]
    assert line == f"the pillar of stranger doesn't render: {NEEDS_GRAINS}"
    assert runner.hosts.asked == []


@pytest.mark.parametrize("only", [None, "east", "e*"])
def test_a_stranger_whose_pillar_does_not_render_is_nobodys_fault(master_of, only):
    """Whether somebody names the site, or means all."""
    pillars = {**of(SITE), "web1": "Rendering failed"}
    refresh = {"saltutil.refresh_pillar": lambda minion, wait: wait}
    runner = master_of(pillars, utils=GOOD, configured=KEPT, forgotten=["web1"], **refresh)
    report = runner.status(site=only)
    assert (list(report["sites"]), report["retcode"], report["errors"]) == (["east"], 0, [])


def test_a_site_whose_pillar_did_not_render_when_it_was_kept_is_found(master_of):
    """Somebody has mended it since the last refresh."""
    runner = master_of(of(SITE), utils=GOOD, configured=KEPT, unrendered=HOSTS)
    report = runner.status()
    assert (list(report["sites"]), report["retcode"], report["errors"]) == (["east"], 0, [])


def test_a_site_whose_pillar_does_not_render_is_not_passed_over(master_of, both_fit):
    """There is another one, which is well, and a stranger."""
    both = {**of(SITE), **west()}
    master_of(both, **both_fit).preflight()
    pillars = {**both, **dict.fromkeys(HOSTS, "no such variable"), "web1": "no such variable"}
    runner = master_of(pillars, configured=KEPT, unrendered=[*HOSTS, "web1"], **both_fit)
    report = runner.preflight()
    assert report["retcode"] == 1
    assert any("the pillar of cms1" in line for line in report["errors"])
    assert not any("web1" in line for line in report["errors"])


@pytest.mark.parametrize("function", ["sites", "export"])
def test_nor_is_it_left_out_of_a_list_or_an_export(master_of, both_fit, function):
    both = {**of(SITE), **west()}
    master_of(both, **both_fit).preflight()
    pillars = {**both, **dict.fromkeys(HOSTS, "no such variable")}
    exports = {"actions.pair.exports": lambda opts, pairs, secrets: [{} for _ in pairs]}
    runner = master_of(pillars, utils=exports, configured=KEPT, unrendered=HOSTS)
    report = getattr(runner, function)()
    assert report["retcode"] == 1
    assert any("the pillar of cms1" in line for line in report["errors"])


@pytest.mark.parametrize(
    ("kept_in", "meant", "compiled"),
    [
        (["prod"], None, 0),
        (["prod"], "prod", 0),
        (["prod", "dev"], "prod", 0),
        (["prod", "dev"], None, 4),
        (["dev"], "prod", 4),
    ],
)
def test_pillars_that_were_kept_by_their_environment(master_of, kept_in, meant, compiled):
    """As Salt 3008 keeps those of minions with a pillarenv."""
    runner = master_of(of(SITE), configured={**KEPT, "cache": "localfs"}, forgotten=HOSTS)
    runner.hosts.functions["cmha_host.digest"] = lambda host, **_: cmha_site.digest(SITE)
    cache = salt.cache.factory(runner.__opts__)
    for host, environment in itertools.product(HOSTS, kept_in):
        cache.store("pillar", f"{host}:{environment}", {"cmha": SITE})
    assert [site["site"] for site in runner.sites(pillarenv=meant)["sites"]] == ["east"]
    assert len(runner.read) == compiled


def test_one_of_before_its_site_hides_nothing(master_of):
    """A refresh doesn't reach what was kept for another environment than the minion's own."""
    runner = master_of(of(SITE), configured={**KEPT, "cache": "localfs"}, forgotten=HOSTS)
    runner.hosts.functions["cmha_host.digest"] = lambda host, **_: cmha_site.digest(SITE)
    for host in HOSTS:
        salt.cache.factory(runner.__opts__).store(
            "pillar", f"{host}:dev", {"cmha": {"alerts": True}}
        )
    assert [site["site"] for site in runner.sites(pillarenv="dev")["sites"]] == ["east"]


def test_the_summary_names_a_site_whose_pillar_does_not_render(master_of, both_fit):
    both = {**of(SITE), **west()}
    master_of(both, **both_fit).preflight()
    pillars = {**both, **dict.fromkeys(HOSTS, "no such variable")}
    runner = master_of(pillars, configured=KEPT, unrendered=HOSTS, **both_fit)
    found = runner.orchestration(synced=True)
    (summary,) = found["summary"]
    assert summary["name"] == "2 sites"
    assert {"refused": ["east"]} in summary["arguments"]


def test_a_site_that_pillar_has_lost_is_named(master_of, both_fit):
    """As by a slip in the pillar's top.sls: who works at the others hears of it."""
    both = {**of(SITE), **west()}
    master_of(both, **both_fit).preflight()
    runner = master_of({**of(SITE), **dict.fromkeys(west())}, **both_fit)
    for report in (runner.orchestration(synced=True), runner.preflight()):
        (line,) = (each for each in report["warnings"] if "any more" in each)
        assert line.startswith(
            "site west: no minion's pillar names the site west any more; check cmha:site"
        )
        assert report["errors"] == []
    named = runner.preflight("west")
    assert [line for line in named["errors"] + named["warnings"] if "west" in line] == [
        "no minion's pillar names the site west"
    ]
    elsewhere = runner.preflight(saltenv="typo")
    assert not any("any more" in line for line in elsewhere["warnings"])
    runner.forget("west")
    assert not any("any more" in line for line in runner.preflight()["warnings"])


def test_when_no_site_is_found_each_pillar_that_does_not_render_is_named(master_of):
    pillars = {"stranger": NEEDS_GRAINS}
    runner = master_of(pillars, answering=[], configured=KEPT, forgotten=pillars)
    assert f"the pillar of stranger doesn't render: {NEEDS_GRAINS}" in runner.status()["errors"]


def test_a_minion_that_has_no_pillar_of_cmha_is_passed_over(master_of):
    runner = master_of({**of(SITE), "stranger": None}, utils=GOOD)
    assert runner.status()["retcode"] == 0
    assert len(runner.compiled) == len(HOSTS)


def test_the_orchestration_begins_nothing_from_memory(master_of):
    master_of(of(SITE), utils=GOOD).status()
    found = master_of(broken("pairs:cms:nodez", {}), utils=GOOD).sites()
    assert found["sites"] == []
    assert found["errors"][0].startswith("site east: pillar cmha:pairs:cms:nodez")


MOVED = {
    "actions.failover.failover": lambda opts, site, pair, **_: {
        "error": None,
        "moves": [pair["pair"]],
    }
}


def test_a_failover_minds_only_what_is_wrong_with_its_pair(master_of):
    master_of(of(SITE), utils=GOOD).status()
    runner = master_of(broken("pairs:cms:nodez", {}), utils=MOVED)
    assert runner.failover("mgmt")["moves"] == ["mgmt"]
    refused = runner.failover("cms")
    assert refused["retcode"] == 1
    assert refused["error"].startswith("site east: pillar cmha:pairs:cms:nodez")


@pytest.mark.parametrize("pillars", [broken("totum", {}), dict.fromkeys(HOSTS, "no YAML")])
def test_what_is_wrong_with_the_whole_site_is_wrong_with_each_pair(master_of, pillars):
    master_of(of(SITE), utils=GOOD).status()
    assert master_of(pillars, utils=MOVED).failover("mgmt")["error"].startswith("site east: ")


# --- environments -----------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("environments", "configured", "said", "used"),
    [
        (["base"], {}, {}, {}),
        (["base", "prod"], {}, {}, {}),
        (["prod"], {}, {}, {"saltenv": "prod"}),  # the only one that has the formula
        (["base", "prod"], {}, {"saltenv": "prod"}, {"saltenv": "prod"}),
        (["prod", "dev"], {"saltenv": "dev"}, {}, {"saltenv": "dev"}),
        (["base"], {"pillarenv": "prod"}, {}, {"pillarenv": "prod"}),
        (["base"], {"pillarenv": "prod"}, {"pillarenv": "dev"}, {"pillarenv": "dev"}),
        (
            ["prod"],
            {"pillarenv_from_saltenv": True},
            {"saltenv": "prod"},
            {"saltenv": "prod", "pillarenv": "prod"},
        ),
    ],
)
def test_all_goes_to_the_environment_that_is_meant(  # noqa: PLR0917
    master_of, tmp_path, environments, configured, said, used
):
    def fitness(minion, **environment):
        asked.append(environment)
        return "ERROR: enough"

    asked, newer = [], tmp_path / "_utils" / "cmha_newer.py"
    newer.parent.mkdir()
    newer.write_text("another")
    runner = master_of(
        of(SITE),
        environments=environments,
        configured=configured,
        modules={"utils": [str(newer)]},
        **{"cmha_host.fitness": fitness},
    )
    report = runner.preflight(**said)
    assert report["sites"] == {"east": ["cms", "mgmt"]}
    assert asked
    assert all(each == used for each in [*asked, *runner.compiled])
    assert runner.synced == [used.get("saltenv", "base")] * 4


@pytest.mark.parametrize(
    ("environments", "said", "line"),
    [
        (
            ["dev", "prod"],
            {},
            "environment base; the formula is in dev and prod; choose the environment with saltenv=dev",
        ),
        (
            ["prod"],
            {"saltenv": "dev"},
            "environment dev; the formula is in prod; choose the environment with saltenv=prod",
        ),
        ([], {}, "environment base; no other environment has it either"),
    ],
)
def test_an_environment_without_the_formula_is_named(master_of, environments, said, line):
    runner = master_of(of(SITE), environments=environments)
    for report in (runner.status(**said), runner.preflight(**said), runner.sites(**said)):
        assert report["errors"] == [f"this master has no salt://cmha/defaults.yaml in the {line}"]
    assert line in runner.failover("cms", **said)["error"]
    assert not runner.hosts.asked


def test_what_was_known_stays_known_in_a_wrong_environment(master_of):
    master_of(of(SITE), utils=GOOD).status()
    seen = master_of(of(SITE), utils=GOOD).status(saltenv="nosuch")
    assert (list(seen["sites"]), seen["retcode"]) == (["east"], 2)
    assert list(master_of(of(SITE), utils=GOOD).status()["sites"]) == ["east"]


# --- kept pillars -----------------------------------------------------------------------------------


def fit_host(pure, pillars):
    """A fit host of any site, which sees what its pillar says now."""
    return lambda minion: facts(pure, pillars[minion])(minion)


def healthy(pure, pillars, asked):
    """Hosts that are well, and see what their pillar says now."""

    def health(opts, pairs):
        asked.extend((site, pair["pair"]) for site, pair in pairs)
        hosts = [node["id"] for _, pair in pairs for node in pair["nodes"]]
        digests = {each: pure("pillar.site").digest(pillars[each]) for each in hosts}
        return [{"health": "good"} for _ in pairs], digests

    return health


def later(site):
    """The same site, after a change of its pillar."""
    changed = copy.deepcopy(site)
    changed["pairs"]["cms"]["cluster_name"] = "changed"
    return changed


def name_of(report):
    return report["sites"][0]["pairs"][0]["cluster_name"]


def test_where_hosts_see_what_this_master_has_kept_no_pillar_is_compiled(master_of, pure):
    both, asked = {**of(SITE), **west()}, []
    looks = {"cmha_host.fitness": fit_host(pure, both)}
    utils = {"actions.pair.seen": healthy(pure, both, asked)}
    runner = master_of(both, known=both, utils=utils, **looks)
    assert [each["site"] for each in runner.fit_sites()["sites"]] == ["east", "west"]
    assert runner.preflight()["errors"] == []
    assert set(runner.status()["sites"]) == {"east", "west"}
    assert runner.status("w*")["retcode"] == 0
    assert (runner.read, len(asked)) == ([], 6)
    assert runner.hosts.asked == ["cmha_look.everything", "cmha_host.fitness"]


def test_a_mistake_in_one_pillar_has_no_other_sites_compiled(master_of):
    """At a thousand hosts that takes minutes, before the command that somebody needs at once."""
    pillars = {**of(SITE), **west()}
    for host in of(SITE):
        pillars[host]["pairs"]["mgmt"]["rloe"] = "agent"
    runner = master_of(pillars, known=pillars)
    assert "rloe" in runner.sites("east")["errors"][0]
    assert set(runner.read) == set(of(SITE))


def test_a_site_whose_hosts_see_something_else_is_looked_at_again_and_no_other(master_of, pure):
    kept = {**of(SITE), **west()}
    pillars, asked = {**of(later(SITE)), **west()}, []
    looks = {"cmha_host.fitness": fit_host(pure, pillars)}
    utils = {"actions.pair.seen": healthy(pure, pillars, asked)}
    runner = master_of(pillars, known=kept, utils=utils, **looks)
    found = runner.fit_sites()
    assert (found["errors"], len(found["sites"]), name_of(found)) == ([], 2, "changed")
    assert runner.read == sorted(of(SITE))
    assert runner.status()["errors"] == []
    assert [site for site, _ in asked] == ["east", "east", "west", "west", "east", "east"]


def test_of_what_is_old_nothing_wrong_is_said(master_of, pure):
    """Somebody has mended pillar, and this master has kept the one before."""
    kept = of(with_("pairs:cms:role", "sever"))
    runner = master_of(of(SITE), known=kept, **{"cmha_host.fitness": fit_host(pure, of(SITE))})
    assert runner.preflight()["errors"] == []
    kept["cms2"] = later(SITE)
    assert runner.preflight()["errors"] == []


def test_what_is_wrong_by_now_is_seen(master_of, pure):
    pillars = of(with_("pairs:cms:role", "sever"))
    sees = facts(pure, SITE)
    runner = master_of(
        pillars,
        known=of(SITE),
        **{"cmha_host.fitness": lambda minion: {**sees(minion), "pillar": "another"}},
    )
    (error,) = runner.fit_sites()["errors"]
    assert error.startswith(
        "site east: pillar cmha:pairs:cms:role: is 'sever', but must be server or agent"
    )


def test_a_site_that_says_nothing_is_compiled(master_of):
    runner = master_of(of(later(SITE)), answering=(), known=of(SITE))
    assert "cms1 doesn't answer this master" in runner.fit_sites()["errors"][0]
    assert runner.read == sorted(of(SITE))
    outlines = []
    health = {"actions.pair.seen": lambda opts, pairs: outlines.extend(pairs) or ([], {})}
    master_of(of(later(SITE)), known=of(SITE), utils=health).status(pair="cms")
    assert [pair["cluster_name"] for _, pair in outlines] == ["cmf", "changed"]


@pytest.mark.parametrize("only", ["new", "n*", None])
def test_a_site_that_was_renamed(master_of, pure, only):
    """By its new name, too, which this master hasn't heard."""
    pillars = of({**SITE, "site": "new"})
    runner = master_of(pillars, known=of(SITE), **{"cmha_host.fitness": fit_host(pure, pillars)})
    found = runner.fit_sites(only)
    assert ([each["site"] for each in found["sites"]], found["errors"]) == (["new"], [])


def test_a_site_that_was_renamed_is_nobodys_under_its_old_name(master_of, pure):
    pillars = of({**SITE, "site": "new"})
    runner = master_of(pillars, known=of(SITE), **{"cmha_host.fitness": fit_host(pure, pillars)})
    assert runner.fit_sites("east")["errors"] == ["no minion's pillar names the site east"]
    pillars = of(SITE)
    runner = master_of(pillars, known=of(SITE), **{"cmha_host.fitness": fit_host(pure, pillars)})
    assert runner.fit_sites("east")["errors"] == []


def test_the_minion_of_a_device_is_not_asked_what_it_sees(master_of, pure):
    site = {**SITE, "qnetd": "third", "corosync": {"quorum": {"device": DEVICE}}}
    pillars = {**of(site), "third": later(site)}
    looks = {"cmha_host.fitness": fit_host(pure, of(site))}
    runner = master_of(pillars, known={**of(site), "third": site}, **looks)
    (error,) = runner.preflight()["errors"]
    assert error.startswith("site east: cms1 and third have different cmha pillars")


@pytest.mark.parametrize("node", ["w-cms1", "w-cms2"])
def test_who_means_a_node_gets_the_pillar_of_its_site_as_it_is_now(master_of, node):
    both, done = {**of(SITE), **west()}, []
    pillars = {**both, **{minion: later(site) for minion, site in west().items()}}

    def rejoin(opts, site, pair, host, confirm):
        done.append((site, pair["cluster_name"], host))
        return {"error": None}

    runner = master_of(pillars, known=both, utils={"actions.rejoin.rejoin": rejoin})
    assert runner.rejoin(node)["error"] is None
    assert done == [("west", "changed", node)]
    assert runner.read == sorted(west())


def test_a_node_that_this_master_has_not_heard_of(master_of):
    moved = copy.deepcopy(SITE)
    node = moved["pairs"]["cms"]["nodes"].pop("cms2")
    moved["pairs"]["cms"]["nodes"]["cms3"] = node
    pillars = {("cms3" if minion == "cms2" else minion): moved for minion in of(SITE)}
    done = []
    runner = master_of(
        pillars,
        known=of(SITE),
        utils={"actions.rejoin.rejoin": lambda *about: done.append(about[3]) or {"error": None}},
    )
    assert (runner.rejoin("cms3")["error"], done) == (None, ["cms3"])
    error = runner.rejoin("cms2")["error"]
    assert error.startswith("no site has a node named cms2; known names: cms1, cms3, mgmt1, mgmt2")


def test_a_name_that_another_site_has_got_meanwhile_is_nobodys(master_of):
    """This master has kept its old one, and would fence a host that nobody has chosen."""
    sites = {
        name: {**site, "pairs": copy.deepcopy(site["pairs"])}
        for name, site in (("east", SITE), ("west", next(iter(west().values()))))
    }
    sites["east"]["pairs"]["cms"]["nodes"]["cms2"]["name"] = "n2"
    known = {**of(sites["east"]), **dict.fromkeys(west(), copy.deepcopy(sites["west"]))}
    sites["west"]["pairs"]["cms"]["nodes"]["w-cms2"]["name"] = "n2"
    pillars = {**of(sites["east"]), **dict.fromkeys(west(), sites["west"])}
    fenced = {"actions.fence.fence": lambda *_, **__: pytest.fail("it fenced one of them")}
    runner = master_of(pillars, known=known, utils=fenced)
    error = runner.fence("n2", confirm=True)["error"]
    assert error == "the sites east and west have a node named n2; choose one with site=NAME"


RENDERED = """Rendering SLS 'sites.east' failed, render error:
{}; line 7

---
[...]
      fencing:
        params: {}
        nodes:    <======================
          cms1: {{ip: 10.2.0.11}}
---"""


@pytest.mark.parametrize(
    ("why", "params", "line"),
    [
        ("Jinja variable 'bmc' is undefined", "{}", "Jinja variable 'bmc' is undefined"),
        ("expected ',', got 'hunter2'", "{password: hunter2}", "expected ********, got ********"),
    ],
)
def test_a_pillar_that_does_not_render_is_a_line_without_its_passwords(
    monkeypatch, caplog, why, params, line
):
    def compile_pillar(pillar):
        logging.getLogger("salt.pillar").critical("its lines: hunter2")
        return {"_errors": [RENDERED.format(why, params)] if pillar.opts[OPEN] is False else []}

    monkeypatch.setattr("salt.pillar.Pillar", Pillar)
    Pillar.compile_pillar = compile_pillar
    found = cmha_pillars.rendered({}, {}, "cms1", "base", None)
    assert found == {"_errors": [f"pillar file sites.east, line 7: {line}"]}
    assert "hunter2" not in caplog.text
    logging.getLogger("salt.pillar").critical("heard again")
    assert "heard again" in caplog.text


def test_a_key_that_stands_there_twice_is_named_with_its_line(monkeypatch):
    """As where somebody pastes the example, with its own cmha:, to the end of the file."""
    said = [
        "Rendering SLS 'east' failed, render error:",
        "while constructing a mapping",
        '  in "<unicode string>", line 1, column 1',
        "found conflicting ID 'cmha'",
        '  in "<unicode string>", line 12, column 1',
    ]
    monkeypatch.setattr("salt.pillar.Pillar", Pillar)
    Pillar.compile_pillar = lambda pillar: {"_errors": ["\n".join(said)]}
    (line,) = cmha_pillars.rendered({}, {}, "cms1", "base", None)["_errors"]
    assert line.startswith(
        "pillar file east, line 12 of the Jinja output: the key cmha appears twice; merge"
    )


OPEN = "pillar_safe_render_error"


class Pillar:
    """Salt's, which compiles what a test says."""

    def __init__(self, opts, *_, **__):
        self.opts = opts


@pytest.fixture
def pillars_at(monkeypatch, tmp_path):
    """Reads pillars where a master has kept some; and the minions whose pillar it compiles, or asks for."""

    def read(kept, now, **how):
        compiled, refreshed = [], []
        monkeypatch.setattr(cmha_pillars, "_kept_pillars", lambda opts: kept)
        monkeypatch.setattr(
            cmha_pillars, "_compile", lambda opts, minion: compiled.append(minion) or now[minion]
        )
        monkeypatch.setattr(
            cmha_pillars, "ask", lambda opts, minions, *_, **__: refreshed.extend(minions) or {}
        )
        opts = {**salt.config.master_config(None), "cachedir": str(tmp_path)}
        found, _, _ = cmha_pillars.read(opts, **how)
        return found, compiled, refreshed

    return read


@pytest.mark.parametrize(
    ("node", "how", "asks"),
    [("n2", {}, True), ("n2", {"site": "east"}, False), ("cms2", {}, False)],
)
def test_what_it_takes_to_be_sure_of_a_name(master_of, node, how, asks):
    """One host of each site tells whether this master knows the site as it is; a minion id is only one's."""
    site = copy.deepcopy(SITE)
    site["pairs"]["cms"]["nodes"]["cms2"]["name"] = "n2"
    both = {**of(site), **west()}
    runner = master_of(
        both, known=both, utils={"actions.rejoin.rejoin": lambda *_: {"error": None}}
    )
    assert runner.rejoin(node, **how)["error"] is None
    assert ("cmha_host.digest" in runner.hosts.asked, len(set(runner.read))) == (asks, 4)


@pytest.mark.parametrize("doubted", [None, ()])
def test_a_host_that_has_just_come_to_its_site(pillars_at, doubted):
    """What this master has kept of it has nothing of cmha's yet."""
    now = {minion: {"cmha": pillar} for minion, pillar in of(SITE).items()}
    kept = {**now, "mgmt1": {"ntp": "x"}}
    assert pillars_at(kept, now, doubted=doubted)[0] == of(SITE)


def test_a_stranger_beside_known_sites_is_asked_for_nothing(pillars_at):
    """The key of a host that was never cmha's, and may be gone."""
    now = {minion: {"cmha": pillar} for minion, pillar in of(SITE).items()}
    found = pillars_at({**now, "web9": None}, {**now, "web9": {}}, doubted=())
    assert found == (of(SITE), ["web9"], [])


def test_who_was_at_a_site_and_has_no_key_any_more_is_read_no_more(pillars_at):
    """A pair that was taken out of pillar, and its hosts from the master."""
    now = {minion: {"cmha": with_("pairs:mgmt", REMOVED)} for minion in CMS}
    gone = {minion: {"_errors": [NEEDS_GRAINS]} for minion in HOSTS if minion not in CMS}
    found, compiled, refreshed = pillars_at(now, {**now, **gone}, also=HOSTS, doubted=())
    assert (list(found), compiled, refreshed) == (list(CMS), [], [])


@pytest.mark.parametrize("where", [{"saltenv": "typo"}, {"pillarenv": "typo"}])
def test_in_an_environment_without_sites_none_is_forgotten(master_of, where):
    """That is no sign that pillar doesn't name it any more."""
    master_of(of(SITE), utils=GOOD).status()
    runner = master_of(dict.fromkeys(of(SITE)))
    assert runner.forget("east", **where)["error"].startswith(
        "nothing was forgotten, since that environment has no sites"
    )
    assert runner.forget("east")["error"] is None


def test_of_many_sites_a_few_are_named(master_of):
    sites = {}
    for number in range(1, 7):
        sites.update(of(site_like(f"s{number}", f"{number}-"), f"{number}-"))
    runner = master_of(sites, known=sites)
    said = "6 sites have a pair named cms (s1, s2, s3, …); choose one with site=NAME"
    assert runner.failover("cms")["error"] == said
    assert runner.read == []


@pytest.mark.parametrize("known", [True, False])
def test_a_name_that_two_pairs_of_a_site_have_for_a_node_is_nobodys(master_of, known):
    """Each in its own cluster: nobody can tell which host is meant, and nothing is done."""
    site = copy.deepcopy(SITE)
    for pair in site["pairs"].values():
        pair["nodes"][min(pair["nodes"])]["name"] = "node1"
    fenced = {"actions.fence.fence": lambda *_, **__: pytest.fail("it fenced one of them")}
    runner = master_of(of(site), known=of(site) if known else {}, utils=fenced)
    error = runner.fence("node1", confirm=True)["error"]
    assert error == (
        "the site east has two nodes named node1: cms1 in the pair cms and mgmt1 in the pair mgmt; use the "
        "minion id, as in node=cms1"
    )


def test_a_name_that_is_another_nodes_minion_id_is_nobodys(master_of):
    """To say the minion id wouldn't help, and could mean the wrong host."""
    site = copy.deepcopy(SITE)
    nodes = site["pairs"]["cms"]["nodes"]
    nodes["cms1"]["name"], nodes["cms2"]["name"] = "cms2", "cms1"
    fenced = {"actions.fence.fence": lambda *_, **__: pytest.fail("it fenced one of them")}
    error = master_of(of(site), utils=fenced).fence("cms2", confirm=True)["error"]
    assert error.endswith("minion id of the other; rename one of the nodes in pillar")


@pytest.mark.parametrize("empty", [{"gpg": ""}, {"gpg": "somebody", "gnupghome": ""}])
def test_a_key_for_an_empty_recipient_is_not_made(master_of, capsys, empty):
    runner = master_of(of(SITE))
    runner.__opts__["__cli"] = "salt-run"
    assert "is empty; " in runner.keygen(**empty)["error"]
    assert capsys.readouterr().out == ""


def test_what_another_site_has_at_the_same_device_is_not_taken_from_what_is_old(master_of, pure):
    device = {"quorum": {"device": DEVICE}}
    pillars = {
        host: {**pillar, "corosync": device} for host, pillar in {**of(SITE), **west()}.items()
    }
    before = {host: later(pillars[host]) for host in west()}
    looks = {"cmha_host.fitness": fit_host(pure, pillars)}
    runner = master_of(pillars, known={**pillars, **before}, **looks)
    cms, _ = runner.preflight("east")["errors"]
    assert "site west, pair cms also has the cluster_name cmf" in cms


def test_a_host_that_two_sites_claim(master_of):
    other = site_like("west", "w-")
    nodes = other["pairs"]["cms"]["nodes"]
    nodes["cms1"] = nodes.pop("w-cms1")
    pillars = {**of(SITE), **{f"w-{host}": other for host in HOSTS}}
    errors = master_of(pillars, utils=GOOD).sites()["errors"]
    assert errors == [
        "site west: cms1 is listed in pair cms, but its own pillar is for site east; a host can belong to "
        "only one site"
    ]


# --- what isn't as it was ------------------------------------------------------------------------

BROKEN = "pillar file sites.north, line 3: mapping values are not allowed here"


def test_the_only_site_that_is_slow_is_looked_at_when_it_is_its_turn(master_of, pure, monkeypatch):
    """The other one has no pair of that name."""
    smaller = site_like("west", "w-")
    del smaller["pairs"]["mgmt"]
    pillars = {**of(SITE), **dict.fromkeys(["w-cms1", "w-cms2"], smaller)}
    fit = {host: facts(pure, pillar) for host, pillar in pillars.items()}
    goes_on = threading.Event()

    def fitness(host, **more):
        if host == "mgmt1":
            goes_on.wait(20)
        return fit[host](host, **more)

    monkeypatch.setattr("_cmha.actions.preflight._OTHERS_WAIT", 0.2)
    runner = master_of(pillars, **{"cmha_host.fitness": fitness})
    found = runner.orchestration(said={"pair": "mgmt"}, keys=["cmha_only"], synced=True)
    goes_on.set()
    (summary,) = found["summary"]
    assert (summary["name"], summary["function"]) == ("1 site", "at_sites")
    assert {each["function"] for each in found["states"]} == {"reported"}


@pytest.mark.parametrize("kept", ["east", "ost"])
def test_a_site_that_was_renamed_and_broke_is_shown(master_of, kept):
    seen = {"actions.pair.seen": lambda opts, pairs: ([{"health": "good"} for _ in pairs], {})}
    master_of({**of(SITE), **west()}, utils=seen).status()
    known = {**of({**copy.deepcopy(SITE), "site": kept}), **west()}
    broken = {**dict.fromkeys(of(SITE), BROKEN), **west()}
    report = master_of(broken, utils=seen, known=known).status()
    assert {site: list(pairs) for site, pairs in report["sites"].items()}["east"] == ["cms", "mgmt"]


def test_why_a_site_with_a_new_name_is_not_found(master_of, both_fit):
    master_of({**of(SITE), **west()}, **both_fit).preflight()
    broken = {**of(SITE), **dict.fromkeys(west(), BROKEN)}
    errors = master_of(broken, unrendered=list(west()), **both_fit).preflight(site="north")[
        "errors"
    ]
    assert any(BROKEN in line for line in errors)


def test_a_host_of_a_site_whose_own_pillar_does_not_render(master_of, both_fit):
    pillars = {**of(SITE), **west(), "w-mgmt2": BROKEN}
    errors = master_of(pillars, unrendered=["w-mgmt2"], **both_fit).preflight(site="west")["errors"]
    assert (
        f"w-mgmt2 is listed in pair mgmt, but its own pillar doesn't render: {BROKEN}" in errors[0]
    )


def test_a_site_that_looks_like_a_number_has_no_such_pair(master_of, pure):
    """Of 007 in a list Salt makes a number."""
    smaller = site_like("007", "w-")
    del smaller["pairs"]["mgmt"]
    pillars = {**of(SITE), **dict.fromkeys(["w-cms1", "w-cms2"], smaller)}
    fit = {host: facts(pure, pillar) for host, pillar in pillars.items()}
    runner = master_of(
        pillars, **{"cmha_host.fitness": lambda host, **more: fit[host](host, **more)}
    )
    assert runner.preflight(site=[7, "east"], pair="mgmt")["errors"] == [
        "the site 007 has no pair mgmt"
    ]
