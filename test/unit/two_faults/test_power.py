"""The power fails for a whole played site, and hosts, filer and database return in any order."""

import itertools

import pytest
from played import faults, stage
from played.world import TICK, Flaw

from _cmha.actions import advice

ORDERS = list(itertools.permutations(("hosts", "filer", "database")))
DIRECTORY = "/var/lib/cloudera-scm-server"


@pytest.fixture
def played():
    """With healers on both pairs."""
    with stage.staged("mgmt") as played:
        played.servers = played.site.pairs["cms"]
        played.site.lookers.append(lambda: played.healers.look_on_all(played.servers))
        played.choose("none")
        played.site.has_filer = False
        for pair, host in hosts(played):
            pair.cut_power(host)
        for host in played.servers.hosts:
            host.flaws.add(Flaw.NO_PORT)
        yield played


def hosts(played):
    return [(pair, host) for pair in played.site.pairs.values() for host in pair.hosts]


def bring_back(played, *parts, starts_on_boot=False, pause=200):
    for number, part in enumerate(parts):
        played.site.wait(lambda: False, pause if number else 0)
        played.site.has_filer |= part == "filer"
        for host in played.servers.hosts if part == "database" else ():
            host.flaws.discard(Flaw.NO_PORT)
        for pair, host in hosts(played) if part == "hosts" else ():
            pair.boot(host)
        for pair in played.site.pairs.values() if part == "hosts" and starts_on_boot else ():
            pair.start_cluster(*pair.hosts)


def is_all_well(played):
    are_fit = all(pair.is_fit(host) and host.is_member for pair, host in hosts(played))
    has_failures = any(pair.failures for pair in played.site.pairs.values())
    return played.is_served and are_fit and not has_failures


def screens(played):
    """By pair, the lines below its heading."""
    reports = played.reports()
    advice.advise(played.opts, stage.SITE, list(zip(played.outlines, reports)))
    assert all(len(each["problems"]) > len(each["brief"]["problems"]) for each in reports)
    return [each["brief"]["problems"] + each["brief"]["outlook"] for each in reports]


@pytest.mark.parametrize("order", ORDERS, ids=" ".join)
def test_one_recover_ends_with_two_good_pairs(played, order):
    bring_back(played, *order)
    planned = played.recover(confirm=False)
    is_unmounted = order.index("hosts") < order.index("filer")
    assert (f"mount {DIRECTORY} on cms1" in planned.steps) == is_unmounted
    done = played.recover()
    steps = [each for each in done.steps if not each.startswith("wait until")]
    assert (done.code, steps, is_all_well(played)) == (0, planned.steps, True)
    assert [each["health"] for each in played.reports()] == ["good", "good"]


@pytest.mark.parametrize("pause", [60, 4000])
@pytest.mark.parametrize("order", ORDERS, ids=" ".join)
def test_with_start_on_boot_clients_are_served_with_nobody_typing(played, order, pause):
    bring_back(played, *order, starts_on_boot=True, pause=pause)
    assert played.site.wait(lambda: played.is_served, 90 + 2 * TICK)
    assert played.site.wait(lambda: is_all_well(played), 120)


@pytest.mark.parametrize(
    ("away", "cause"), [("filer", "got no answer"), ("database", "can't connect to its database")]
)
def test_recover_says_at_once_what_is_still_away(played, away, cause):
    bring_back(played, *(each for each in ("hosts", "filer", "database") if each != away))
    began = played.site.now
    done = played.recover()
    assert (done.code, played.site.now - began <= 2 * TICK) == (1, True)
    assert (cause in done.told, "recovers by itself" in done.told) == (True, True)
    assert played.recover().steps == []
    bring_back(played, away)
    assert played.site.wait(lambda: is_all_well(played), 200)


def test_status_names_each_cause_once_and_no_cleanup(played):
    bring_back(played, "hosts", starts_on_boot=True)
    played.site.wait(lambda: False, 60)
    played.site.wait(lambda: all(each.is_at_rest for each in played.site.pairs.values()), 60)
    servers, agents = screens(played)
    assert [line.partition("; ")[0] for line in servers] == [
        f"{DIRECTORY} isn't mounted on cms1, though /etc/fstab names it",
        "cms1 can't connect to its database at db.example.com:5432 (no answer)",
        "self-healing starts cloudera-scm-server by itself once the cause is fixed",
    ]
    assert all("the same on cms2" in line for line in servers[:2])
    assert (len(agents), "see the pair cms" in agents[0]) == (3, True)
    assert "--cleanup" not in str([each["problems"] for each in played.reports()])


def test_without_healing_a_failed_start_is_still_to_be_cleaned_up(played):
    for _, host in hosts(played):
        host.flaws.add(Flaw.NO_HEALER)
    bring_back(played, "hosts", "filer", starts_on_boot=True)
    assert "--cleanup" in str(played.reports()[0]["problems"])
    assert "by itself" not in played.recover().told
    bring_back(played, "database")
    assert (played.recover().code, is_all_well(played)) == (0, True)


def test_nothing_is_mounted_in_a_pause():
    with stage.staged("cms") as played:
        played.choose("pause")
        played.site.has_filer = False
        for host in played.pair.hosts:
            played.pair.cut_power(host)
            played.pair.boot(host)
        played.site.has_filer = True
        assert played.recover().steps == ["start Corosync and Pacemaker on cms1 and cms2"]
        played.site.wait(lambda: False, 120)
        assert all(Flaw.UNMOUNTED in each.flaws for each in played.pair.hosts)


@pytest.mark.parametrize("has_failed_at_boot", [True, False])
@pytest.mark.parametrize("by", ["healing", "recover"])
def test_a_standby_gets_its_mount_only_if_that_has_failed_at_boot(by, has_failed_at_boot):
    with stage.staged("cms") as played:
        standby = played.pair.hosts[1]
        standby.flaws |= {Flaw.UNMOUNTED} | ({Flaw.NO_HEALER} if by == "recover" else set())
        standby.has_mount_failed_at_boot = has_failed_at_boot
        played.site.wait(lambda: False, 60)
        assert bool(played.recover().steps) == (by == "recover" and has_failed_at_boot)
        assert played.pair.is_fit(standby) == has_failed_at_boot


@pytest.mark.parametrize(
    ("made", "said"),
    [
        ([("each start fails", "both"), ("the service is killed", "active")], "see /var/log/"),
        ([("the host loses power with its BMC", "active")], "fence-cms1: start failed"),
    ],
)
def test_a_failure_keeps_its_logs_and_gets_no_needless_cleanup(made, said):
    with stage.staged("cms") as played:
        for name, place in made:
            played.make(faults.BY_NAME[name], place)
        played.site.wait(lambda: False, 25)
        (report,) = played.reports()
        advice.advise(played.opts, stage.SITE, [(played.outlines[0], report)])
    shown = str(report["brief"]["problems"])
    assert (said in shown, "--cleanup" in shown) == (True, False)
