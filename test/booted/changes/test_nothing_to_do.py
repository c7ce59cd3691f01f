"""What the orchestration would do is seen before, by a test run: so whatever somebody changes on a host is
seen, and mended by the next orchestration. Each state of the formula in turn, as the hosts list them."""

import pytest
from day_two import (
    active_node,
    orchestrated,
)
from drift import (
    CHANGES,
    HOST,
    LOOKS,
    PAIRS,
    functions_of,
    idle,
    not_mended,
    states_of,
)
from labs import CMS

pytestmark = pytest.mark.lab(begins="converged")


@pytest.fixture(scope="module")
def chunks(lab):
    """The states of a host of each pair: one of each function and name, with the pair."""
    assert lab.orchestrate().failed == []
    found = {}
    for pair in PAIRS:
        for name, each in states_of(lab, pair).items():
            found.setdefault(name, (pair, each))
    return found


def test_each_function_of_the_formula_is_known_here(chunks):
    assert functions_of(chunks) - CHANGES.keys() - LOOKS.keys() == set()


@pytest.mark.parametrize("pair", PAIRS)
def test_whatever_is_changed_is_seen_and_mended(lab, chunks, pair):
    of_pair = {name: chunk for name, (whose, chunk) in chunks.items() if whose == pair}
    assert not_mended(lab, pair, of_pair, CHANGES) == []


@pytest.mark.parametrize("change", ["chmod o+w", "chown nobody"])
def test_so_are_the_mode_and_the_owner_of_files(lab, chunks, change):
    files = [
        each["name"]
        for name, (pair, each) in chunks.items()
        if pair == "cms" and name.startswith("file.managed")
    ]
    stat = (CMS[HOST], "stat", "--format=%n %a %U", *files)
    before = lab.on(*stat)
    lab.on(CMS[HOST], *change.split(), *files)
    orchestrated(lab)
    assert lab.on(*stat) == before


def test_a_service_that_does_not_answer_is_something_to_do(lab, chunks):
    host, server = active_node(lab), "cloudera-stand-in/server.py"
    lab.on(host, "pkill", "-STOP", "--full", server)
    assert not idle(lab, "cms")
    lab.on(host, "pkill", "-CONT", "--full", server)
    assert idle(lab, "cms")
