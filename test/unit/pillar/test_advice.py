"""A mistake in pillar carries its advice as a field, whatever words that begins with."""

import copy

import pytest
import salt.utils.yaml
from pillars import SITE

from _cmha.pillar import site_list
from _cmha.util.errors import SiteError


def find(formula, pillar):
    defaults = salt.utils.yaml.safe_load((formula / "cmha/defaults.yaml").read_text())
    minions = [minion for pair in SITE["pairs"].values() for minion in pair["nodes"]]
    return site_list.read(dict.fromkeys(minions, pillar), defaults)[-1]


def test_a_setting_that_is_indented_like_a_pair_gets_its_advice(formula):
    pillar = copy.deepcopy(SITE)
    pillar["pairs"]["firewall"] = True
    (finding,) = find(formula, pillar)
    assert (finding.code, finding.path) == ("pillar-invalid", "cmha:pairs:firewall")
    assert finding.advice.startswith("indent") and ";" not in finding.text


@pytest.mark.parametrize("problem", ["is wrong", "is 'a; set b'"])
def test_the_line_is_the_text_and_then_the_advice(problem):
    mistake = SiteError("cmha:x", problem, advice="declare it")
    finding = mistake.to_finding()
    assert (finding.text, finding.advice) == (f"pillar cmha:x: {problem}", "declare it")
    assert finding.line == str(mistake)


def test_advice_shows_no_secret_either():
    mistake = SiteError("cmha:api:password", "is wrong", advice="write 'hunter2' as text")
    assert "hunter2" not in mistake.advice + mistake.line


@pytest.mark.parametrize(
    ("settings", "advice"),
    [
        ({"corosync": {"totem": {"token": 100}}}, "set a longer token timeout"),
        ({"pacemaker": {"properties": {"dc-versoin": "1"}}}, "did you mean dc-version?"),
        ({"pacemaker": {"tasg": {}}}, "did you mean tags?"),
        ({"timeouts": {"dog": 1}}, "the valid keys are"),
    ],
)
def test_a_rule_that_knows_no_path_keeps_its_advice_apart(formula, settings, advice):
    finding, *_ = find(formula, {**SITE, **settings})
    assert finding.advice.startswith(advice) and ";" not in finding.text


def test_a_minion_without_the_pillar_gets_its_advice(formula):
    defaults = salt.utils.yaml.safe_load((formula / "cmha/defaults.yaml").read_text())
    first = next(iter(SITE["pairs"]["cms"]["nodes"]))
    (finding,) = site_list.read({first: SITE}, defaults)[-1]
    assert finding.advice.startswith("assign") and ";" not in finding.text
