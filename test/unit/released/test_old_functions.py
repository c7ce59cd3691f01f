"""The utility functions of ca57d25 that are more than another name, called as that release took them."""

import contextlib
import importlib

import pytest
import yaml
from pillars import SITE, with_

from _cmha.actions import pair as pair_actions
from _cmha.actions import plan as plan_actions
from _cmha.master import client, progress
from _cmha.util import code_digest

old = importlib.import_module
DEVICE = {"model": "net", "net": {"host": "192.0.2.9", "algorithm": "lms"}}


@pytest.fixture
def site(defaults):
    return lambda pillar: old("cmha_site").site(pillar, defaults, old("cib").check_whole)


def test_a_site_becomes_a_configuration(site):
    cms, _ = site(SITE)["pairs"]
    declared = {"primitives": cms["pacemaker"]["primitives"]}
    xml = old("cib").difference(old("cib").empty(), old("cib").check(declared))["xml"]
    assert old("cib").agent(xml, primitive="cloudera-scm-server") == "lsb:cloudera-scm-server"
    assert old("cib").agent(xml, "another") is None


def test_generation_is_the_major_version(site):
    cms, _ = site(SITE)["pairs"]
    assert old("cmha_corosync").fitted(cms, generation=2)["generation"] == 2
    assert "3.x" in old("corosync_keys").unknown(
        generation=3, section="totem", key="rrp_mode", value="none"
    )
    assert old("corosync_totem").is_authenticated({"secauth": "on"}, generation=2) is True
    sizes = [
        len(yaml.safe_load(old("cmha_key").made(generation=n))["cmha"]["corosync"]["authkey"])
        for n in (2, 3)
    ]
    assert sizes[0] < sizes[1]


def test_a_name_that_a_quorum_device_has_twice(site):
    east = site(with_("pairs:cms:corosync:quorum:device", DEVICE))
    west = {**east, "site": "west"}
    taken = old("cmha_site").taken_at_device
    assert taken(east, east["pairs"][0], [east]) is None
    assert "site west" in taken(east, east["pairs"][0], [east, west])


def test_health_and_plan_of_one_pair(monkeypatch):
    for module, name in ((pair_actions, "health"), (plan_actions, "plans")):
        monkeypatch.setattr(module, name, lambda opts, pairs: [{"of": each} for each in pairs])
    one = {"of": ("east", "cms")}
    assert old("cmha_pair").health({}, "east", "cms") == one
    assert old("cmha_pair").health({}, site="east", pair="cms") == one
    assert old("cmha_pair").health({}, [("east", "cms")]) == [one]
    assert old("cmha_pair").plan({}, "east", "cms") == one


def test_the_digest_with_beacons_elsewhere_is_that_of_a_host(tmp_path, monkeypatch):
    for path in (
        "host/utils/_cmha/a.py",
        "host/beacons/b.py",
        "master/utils/_cmha/a.py",
        "_beacons/b.py",
    ):
        (tmp_path / path).parent.mkdir(parents=True)
        (tmp_path / path).write_text(path[-4:])
    of_host, beacons = code_digest.synced(str(tmp_path / "host")), [str(tmp_path / "_beacons/b.py")]
    assert old("cmha_master").code(str(tmp_path / "host")) == of_host
    monkeypatch.setattr(client, "fitness", lambda opts, hosts, ours, *_: ours)
    opts = {"extension_modules": str(tmp_path / "master")}
    assert old("cmha_master").fitness(opts, ["h1"], beacons) == of_host
    assert old("cmha_master").fitness(opts, ["h1"], beacons=beacons) == of_host
    assert old("cmha_master").fitness(opts, ["h1"], "a digest") == "a digest"


def test_a_deed_is_told_and_shown(monkeypatch):
    said = []
    monkeypatch.setattr(progress, "tell", lambda opts, *tag, **data: said.append(tag))
    monkeypatch.setattr(
        progress, "printed", lambda opts, *how: contextlib.nullcontext(said.append(how))
    )
    with old("cmha_master").told({}, "east", "cms", deed="clean", what="stop", hosts=["h1"]):
        old("cmha_master").tell({}, "east", "cms", deed="mine", outcome="done")
    with old("cmha_master").shown({}, "a line", ["h1"], at_once=False):
        pass
    assert [tag[2:] for tag in said if len(tag) == 4] == [
        ("clean", "begin"),
        ("mine", "done"),
        ("clean", "done"),
    ]
    assert said[-1] == ("a line", False)
