"""Pillar's ``shared_directories``. Its wrong values are in ``support/pillars.py``."""

from pillars import SITE, with_

from _cmha.cloudera import needs_layout


def test_a_pair_gets_each_path_once_and_nothing_else_changes(site_model):
    said = ["//data/./1/", "/data/1", "/a b/$(x)"]
    pairs = site_model(with_("pairs:mgmt:shared_directories", said))["pairs"]
    assert pairs[1].pop("shared_directories") == ["/data/1", "/a b/$(x)"]
    assert pairs == site_model(SITE)["pairs"]


def test_each_check_of_the_layout_can_be_skipped_and_is_documented(site_model, formula):
    pair, _ = site_model(with_("preflight:skip", list(needs_layout.ITEMS)))["pairs"]
    page = (formula / "docs/standby-checks.md").read_text()
    assert [f"\n| `{name}` |" in page for name in pair["preflight"]["skip"]] == [True] * 5
