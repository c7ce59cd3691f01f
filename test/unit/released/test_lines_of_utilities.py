"""Utility functions that gave lines in a release give lines by their old names."""

import importlib

import pytest
from facts import answer
from pillars import SITE, with_
from sites_at_master import of

from _cmha.released.lines import FUNCTIONS

old = importlib.import_module


@pytest.mark.parametrize("forwarder", FUNCTIONS)
def test_each_is_wrapped(forwarder):
    for name in FUNCTIONS[forwarder]:
        assert getattr(old(forwarder), name).__code__.co_filename.endswith("released/lines.py")


def test_preflight(site_model):
    facts = dict.fromkeys(("cms1", "cms2"), answer("cmha_host.fitness"))
    errors, warnings = old("cmha_preflight").judge(
        site_model(SITE)["pairs"][0], facts, "0f", 1e6, 1e6
    )
    assert errors[0].startswith("cms2 has the host name cms1")
    assert warnings[1].startswith("fencing is off")


def test_what_one_gives_another_takes(site_model, defaults):
    sites = old("cmha_sites")
    recalled = {"east": {"at": 0, "site": sites.outline(site_model(SITE))}}
    pillars = of(with_("pairs:cms:port", "high"))
    models, _, errors = sites.read(pillars, defaults)
    known = sites.known(models, errors, {}, recalled, pillars)
    assert known["hidden"] == []
    assert sites.wrong_with(known, "east", "cms").startswith(
        "site east: pillar cmha:pairs:cms:port: "
    )
    assert sites.wrong_with(known, "east", "mgmt") is None


def test_after_fencing():
    report = {
        "survival": {"cms1": {"takes_over": None, "why": ["no fence device", "cms2 is offline"]}}
    }
    assert old("cmha_outlook").after_fencing(report, "cms1").endswith("is fenced: cms2 is offline")


def test_a_lock(tmp_path):
    held, opts = old("cmha_lock").held, {"cachedir": str(tmp_path)}
    with held(opts, "east", "clean") as first, held(opts, "east", "leave") as second:
        assert first is None
        assert second.startswith("site east: clean is already running on this site")
