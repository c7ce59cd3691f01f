"""Sites that change while somebody works: hosts go from one to another, names are new, and some minions have
yet to hear of it."""

import copy

import pytest
from pillars import IPMI, OF_CMS, SITE, with_
from sites_at_master import GOOD, facts, of, site_like, west

from _cmha.pillar import site as cmha_site


def hosts_of(site):
    return [host for pair in site["pairs"].values() for host in pair["nodes"]]


def with_own(site):
    """What the hosts of a site have for their pillar."""
    return dict.fromkeys(hosts_of(site), site)


@pytest.fixture
def live(master_of, pure):
    """A master that has kept some pillars. A host that is asked has its own compiled, which is kept."""

    def at(pillars, kept, down=(), **more):
        def asked(host):
            kept[host] = pillars[host] or {}
            return cmha_site.digest(pillars[host])

        def seen(opts, pairs):
            ids = {node["id"] for _, pair in pairs for node in pair["nodes"]} - set(down)
            return [{"health": "good"} for _ in pairs], {host: asked(host) for host in ids}

        def fitness(host):
            asked(host)
            return facts(pure, pillars[host])(host)

        return master_of(
            pillars,
            answering=[host for host in pillars if host not in down],
            utils={"actions.pair.seen": seen, **more},
            known=kept,
            **{"cmha_host.digest": asked, "cmha_host.fitness": fitness},
        )

    return at


def names(found):
    return [site["site"] for site in found["sites"]]


def test_a_host_that_was_a_site_with_a_mistake_keeps_nobody_from_its_new_one(live):
    old = {**of(SITE), **west()}
    live(old, dict(old)).status()
    east = copy.deepcopy(SITE)
    nodes = east["pairs"]["cms"]["nodes"]
    nodes["w-cms2"] = nodes.pop("cms2")
    wrong = {**site_like("west", "w-"), "colour": "blue"}
    new = {**dict.fromkeys(west(), wrong), **with_own(east), "cms2": None}
    assert names(live(new, dict(old)).orchestration(synced=True)) == ["east"]


def test_two_sites_that_exchange_a_host_are_both_seen(live):
    """One of them has a new name, too, and one minion alone has refreshed its pillar."""
    old = {**of(SITE), **west()}
    live(old, dict(old)).status()
    east, north = copy.deepcopy(SITE), site_like("north", "w-")
    mine, theirs = (site["pairs"]["cms"]["nodes"] for site in (east, north))
    mine["w-cms2"], theirs["cms2"] = mine.pop("cms2"), theirs.pop("w-cms2")
    report = live({**with_own(east), **with_own(north)}, {**old, "cms1": east}).preflight()
    assert (list(report["sites"]), report["errors"]) == (["east", "north"], [])


def test_a_lost_host_whose_kept_pillar_has_the_old_name_of_its_site(live):
    old, new = of(SITE), of({**SITE, "site": "ost"})
    live(old, dict(old)).status()
    for said in ({"pair": "mgmt"}, {"sites": ["ost"], "pair": "mgmt"}):
        runner = live(new, {**new, "cms2": old["cms2"]}, ["cms2"])
        found = runner.orchestration(said=said, keys=["cmha_only"], synced=True)
        assert (names(found), found["errors"]) == (["ost"], [])


WRONG = {host: {**pillar, "colour": "blue"} for host, pillar in west().items()}


@pytest.mark.parametrize(
    "act",
    [
        lambda runner, **site: runner.clean("cms", keep="cms1", confirm=True, **site),
        lambda runner, **site: runner.failover("cms", **site),
        lambda runner, **site: runner.leave("alpha", confirm=True, **site),
    ],
)
def test_a_site_that_nobody_can_read_may_have_one_of_that_name(master_of, noted, act):
    seen, utils = noted
    east = copy.deepcopy(SITE)
    east["pairs"]["cms"]["nodes"]["cms1"]["name"] = "alpha"
    runner = master_of({**of(east), **WRONG}, utils=utils)
    error = act(runner)["error"]
    assert "site west: pillar cmha:colour" in error
    assert "as east has; name the site with site=NAME" in error
    assert seen == []
    assert act(runner, site="east")["error"] is None
    assert len(seen) == 1


def test_a_minion_id_is_only_one_hosts(master_of, noted):
    seen, utils = noted
    assert master_of({**of(SITE), **WRONG}, utils=utils).rejoin("cms1")["error"] is None
    assert len(seen) == 1


def test_a_pair_with_other_nodes_in_pillar_is_not_taken_as_it_was(master_of, noted):
    """Where another pair's mistake keeps cmha from reading them."""
    seen, utils = noted
    master_of(of(SITE), utils=GOOD).status()
    site = copy.deepcopy(SITE)
    site["pairs"]["mgmt"]["colour"] = "blue"
    assert master_of(with_own(site), utils=utils).failover("cms")["error"] is None
    assert len(seen) == 1
    nodes = site["pairs"]["cms"]["nodes"]
    nodes["cms3"] = nodes.pop("cms2")
    error = master_of(with_own(site), utils=utils).failover("cms")["error"]
    assert "pillar cmha:pairs:mgmt:colour" in error
    assert len(seen) == 1


def test_a_new_site_whose_pillar_has_never_rendered(master_of, both_fit):
    broken = dict.fromkeys(
        west(), "pillar file sites.west, line 3: mapping values are not allowed here"
    )
    runner = master_of({**of(SITE), **broken}, unrendered=broken, **both_fit)
    no_site, not_rendered = runner.preflight(site="west")["errors"]
    assert no_site == "no minion's pillar names the site west"
    assert not_rendered.startswith(
        "the pillar of w-cms1, w-cms2, w-mgmt1, w-mgmt2 doesn't render: pillar"
    )
    assert runner.preflight()["errors"] == []  # it may be anybody's


def test_each_command_names_the_mistakes_of_both_pairs(master_of, noted):
    seen, utils = noted
    master_of(of(SITE), utils=GOOD).status()
    site = copy.deepcopy(SITE)
    site["pairs"]["cms"]["port"] = "high"
    site["pairs"]["mgmt"]["nodes"]["mgmt2"]["nodeid"] = 1
    paths = ["cmha:pairs:cms:port", "cmha:pairs:mgmt:nodes:mgmt2:nodeid"]
    runner = master_of(of(site), utils=GOOD)
    for report in (runner.status(), runner.preflight(), runner.orchestration(synced=True)):
        assert [line.split(": ")[1] for line in report["errors"]] == [
            f"pillar {it}" for it in paths
        ]
    assert paths[1] in master_of(of(site), utils=utils).failover("mgmt")["error"]
    assert seen == []


def with_password(password):
    return with_(OF_CMS, {**IPMI, "params": {**IPMI["params"], "password": password}})


@pytest.mark.parametrize("command", ["preflight", "status"])
def test_a_host_that_has_just_got_another_password_than_its_site_is_noticed(live, command):
    old = of(with_password("old"))
    runner = live({**old, "cms2": with_password("new")}, dict(old))
    assert "cms1 and cms2 have different cmha pillars" in str(getattr(runner, command)())


def test_a_password_that_has_just_become_wrong_is_refused(live):
    runner = live(of(with_password(123)), of(with_password("old")))
    assert "fencing:params:password" in runner.preflight()["errors"][0]


def test_an_unchanged_password_has_no_pillar_compiled(live):
    runner = live(of(with_password("old")), of(with_password("old")))
    runner.status()
    assert runner.read == []


def test_hosts_whose_older_code_makes_another_digest_have_their_pillars_compiled(master_of):
    pillars = of(with_password("old"))

    def seen(opts, pairs):
        return [{"health": "good"} for _ in pairs], dict.fromkeys(pillars, "with the password")

    runner = master_of(pillars, utils={"actions.pair.seen": seen}, known=pillars)
    assert runner.status()["errors"] == []
    assert sorted(runner.read) == sorted(pillars)
