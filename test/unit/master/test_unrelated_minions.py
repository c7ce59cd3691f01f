"""Accepted keys of hosts that are gone: whose pillar the master compiles when it looks for sites."""

import pytest
import salt.cache
from pillars import SITE
from sites_at_master import GOOD, HOSTS, of, west

GONE = [f"gone{number}" for number in range(5)]
NEEDS_GRAINS = "Jinja variable 'dict object' has no attribute 'os'"


@pytest.fixture
def status(master_of):
    """The sites that status finds beside keys without a host, and the runner that it was."""

    def run(others, site=None, *, forgotten=GONE, unrendered=(), caches=True, **arguments):
        runner = master_of(
            {**of(SITE), **others},
            answering=HOSTS,
            known=of(SITE),
            utils=GOOD,
            configured={"minion_data_cache": caches},
            forgotten=forgotten,
            unrendered=unrendered,
        )
        report = runner.status(site=site, **arguments)
        assert report["errors"] == []
        return list(report["sites"]), set(runner.read) - set(HOSTS), runner.hosts.asked

    return run


@pytest.mark.parametrize("pillar", [None, NEEDS_GRAINS])
def test_none_is_compiled_for_a_site_that_is_named(status, pillar):
    assert status(dict.fromkeys(GONE, pillar), "east") == (["east"], set(), [])


def test_nor_is_one_whose_cached_pillar_has_errors(status):
    gone = dict.fromkeys(GONE, NEEDS_GRAINS)
    assert status(gone, "east", forgotten=(), unrendered=GONE) == (["east"], set(), [])


@pytest.mark.parametrize("site", [None, "e*"])
@pytest.mark.parametrize("pillar", [None, NEEDS_GRAINS])
def test_for_all_sites_each_is_compiled_and_asked_only_the_first_time(status, pillar, site):
    gone = dict.fromkeys(GONE, pillar)
    assert status(gone, site)[:2] == (["east"], set(GONE))
    assert status(gone, site) == (["east"], set(), [])


def test_one_that_has_asked_for_its_pillar_since_counts(status):
    status(dict.fromkeys(west()), forgotten=west())
    assert status(west(), forgotten=())[0] == ["east", "west"]


def test_a_site_that_is_named_is_found_among_them_and_stays_found(status):
    status(dict.fromkeys(west()), forgotten=west())
    assert status(west(), "west", forgotten=west())[0] == ["west"]
    assert status(west(), forgotten=west())[0] == ["east", "west"]


def test_another_environment_has_its_own_list(status):
    status(dict.fromkeys(west()), forgotten=west())
    assert status(west(), forgotten=west(), pillarenv="dev")[0] == ["east", "west"]


def test_a_master_without_a_cache_of_minions_keeps_no_list(status):
    status(dict.fromkeys(west()), forgotten=west(), caches=False)
    assert status(west(), forgotten=west(), caches=False)[0] == ["east", "west"]


@pytest.mark.parametrize("entry", [{"version": 2, "minions": GONE}, {"version": 1}, "text"])
def test_a_list_in_another_form_is_made_anew(status, master_of, entry):
    opts = master_of({}).__opts__
    salt.cache.factory(opts).store("cmha/unrelated_minions", "base%3A", entry)
    assert status(dict.fromkeys(GONE))[1] == set(GONE)
    assert status(dict.fromkeys(GONE))[1] == set()
