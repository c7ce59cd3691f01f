"""The screens know states by their ids and files. Each of those is in the formula's state files."""

import re

import pytest
from played_orchestration import FIRST_RUN

from _cmha.screens import host_changes, orchestrated_pair

VARIABLE = "\0"


@pytest.fixture(scope="module")
def ids(formula):
    """By state file. ``VARIABLE`` stands for what Jinja puts into an id."""

    def read(path):
        text = re.sub(r"\{\{.*?\}\}", VARIABLE, path.read_text())
        return re.findall(r"""^["']?(cmha .*?)["']?:$""", text, re.MULTILINE)

    return {f"cmha.{path.stem}": read(path) for path in formula.glob("cmha/*.sls")}


def test_each_state_that_a_screen_names_is_in_a_state_file(ids):
    named = {*host_changes._OF_STATES, *host_changes._PACKAGE_STATES, host_changes._CONF}
    assert named - {name for of_file in ids.values() for name in of_file} == set()


def test_each_state_file_that_a_screen_names_is_there(ids):
    named = {*host_changes._PROGRAMS, *host_changes._OF_FILES, *orchestrated_pair._CLUSTER_FILES}
    assert named - ids.keys() == set()


def test_the_states_of_maintenance_mode_are_in_the_files_of_the_cluster(ids):
    there = {name for sls in orchestrated_pair._CLUSTER_FILES for name in ids[sls]}
    for lead in orchestrated_pair._MAINTENANCE:
        assert any(name.startswith(lead) for name in there), lead


@pytest.mark.parametrize(
    ("sls", "verbs"), [("cmha.autostart", {"enable", "disable"}), ("cmha.start", {"start"})]
)
def test_the_states_of_services_are_known_by_their_endings(ids, sls, verbs):
    states = [host_changes.State(name, sls, "corosync", {}) for name in ids[sls]]
    assert {each.verb for each in map(host_changes._of_service, states) if each} == verbs


def test_each_state_of_the_recorded_first_run_is_still_in_its_file(ids):
    def is_there(sls, name):
        return any(re.fullmatch(re.escape(each).replace(VARIABLE, ".+"), name) for each in ids[sls])

    runs = [run for of_pair in FIRST_RUN.values() for run in of_pair.values()]
    recorded = {(sls, key.split("_|-")[1]) for run in runs for sls, key, _ in run}
    assert len(recorded) > 20
    assert [each for each in recorded if not is_there(*each)] == []
