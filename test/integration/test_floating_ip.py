"""The recipe "A floating IP" before Pacemaker's real scheduler, and what cmha foresees of it."""

import functools
import re

import pytest
import recipes
import yaml
from pillars import SITE

from _cmha.cib import heal_constraint
from _cmha.cib.dependencies import Dependencies
from _cmha.util.mappings import overlaid

SECTIONS = ("properties", "rsc_defaults", "primitives", "groups", "colocations", "orders")
NODES = '<nodes><node id="1" uname="one"/><node id="2" uname="two"/></nodes>'


class Pair:
    """A cluster in a file, whose service runs on the node one."""

    def __init__(self, cib_file, modules, model):
        self.file, self.modules = cib_file, modules
        self.service, self.address = model["resource"], f"{model['pair']}-ip"
        self.declared = {name: model["pacemaker"][name] for name in SECTIONS}
        text = re.sub(r"(?s)<nodes/>|<nodes>.*</nodes>", NODES, cib_file.path.read_text())
        cib_file.path.write_text(text)
        alone = {self.service: self.declared["primitives"][self.service]}
        modules["crm.apply"](
            {**{key: self.declared[key] for key in SECTIONS[:2]}, "primitives": alone}
        )
        self.run("--node-up=one")
        self.run("--node-up=two")

    def run(self, *events):
        """What the cluster does after these events, in its order, without the monitors."""
        said = self.file.run("crm_simulate", f"--xml-file={self.file.path}", "--in-place", *events)
        return re.findall(r"Resource action: +(\S+) +(start|stop) on (\w+)", said)

    def take_the_recipe(self):
        self.modules["crm.apply"](self.declared)
        return self.run()

    def moved(self):
        return [
            (self.service, "stop", "one"),
            (self.address, "stop", "one"),
            (self.address, "start", "two"),
            (self.service, "start", "two"),
        ]


@pytest.fixture(params=[0, 1], ids=["cms", "mgmt"])
def bare(request, cib_file, salt_modules, site_model):
    recipe = yaml.safe_load(recipes.for_clients("A floating IP"))
    site = {**SITE, "pacemaker": {"properties": {"stonith-enabled": False}}}  # a file has no fencer
    model = site_model(overlaid(site, recipe["cmha"]))["pairs"][request.param]
    return Pair(cib_file, salt_modules, model)


@pytest.fixture
def pair(bare):
    bare.take_the_recipe()
    return bare


def test_the_address_comes_to_a_running_service(bare):
    assert bare.take_the_recipe() == [(bare.address, "start", "one")]


def test_a_pruned_address_returns_and_the_service_runs_on(pair):
    done = pair.run(f"--op-inject={pair.address}_monitor_10000@one=7")
    assert done == [(pair.address, "stop", "one"), (pair.address, "start", "one")]


def test_a_move_starts_the_address_before_the_service(pair):
    pair.file.run("crm_resource", "--ban", "--resource", pair.service, "--node", "one")
    assert pair.run() == pair.moved()


def test_healing_takes_the_address_along(pair):
    nothing = {"locations": {}, "absent": {}}
    locations = heal_constraint.declare(nothing, pair.service, 90)["locations"]
    pair.modules["crm.apply"]({"locations": locations})
    pair.file.run("crm_attribute", "-N", "two", "-n", heal_constraint.ATTRIBUTE, "-v", "90")
    assert pair.run() == pair.moved()


def test_the_service_follows_an_address_that_can_not_stay(pair):
    pair.file.run("crm_resource", "--ban", "--resource", pair.address, "--node", "one")
    assert pair.run() == pair.moved()


def test_status_foresees_a_failover_only_where_the_address_can_follow(pair, library):
    survival = functools.partial(library, "crm_forecast.survival")
    assert survival(pair.service) == {"one": {"takes_over": "two", "why": []}}
    # so the standby's check validates the address
    assert Dependencies(pair.file.path.read_text()).needed_by(pair.service) == {pair.address}
    pair.file.run("crm_resource", "--ban", "--resource", pair.address, "--node", "two")
    assert survival(pair.service)["one"]["takes_over"] is None
