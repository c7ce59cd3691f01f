"""Sites at a master that isn't there: the runner, the pillars of minions, and what their hosts answer."""

import copy
import importlib
import time
from types import MappingProxyType

import facts as facts_of_hosts
import pytest
import salt.utils.yaml
from pillars import SITE, site_like

from _cmha.pillar import site as cmha_site
from _cmha.questions.table import DOOR, OTHER_CODE

TIMEOUTS = {"timeout", "gather_job_timeout"}


class Hosts:
    """What hosts answer to jobs: ``functions`` by name, each gets the minion id. It takes the place of
    Salt's client."""

    def __init__(self, answering, functions):
        self.answering, self.returners = answering, {}
        self.functions = {
            "test.ping": lambda _: True,
            "cmha_host.code": lambda _: "any",
            "cmha_look.everything": self._everything,
            **functions,
        }
        self.asked, self.environments = [], []
        self.with_other_code = set()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        pass

    def cmd_cli(self, tgt, fun, arg, *, tgt_type, expect_minions, kwarg=None, **seconds):
        """The answers as they come; those of a sync nobody reads."""
        assert seconds.keys() <= TIMEOUTS
        assert tgt_type == "list"
        if fun == DOOR:
            fun, *arg = arg
        differing = self.with_other_code if (kwarg or {}).pop("code", None) else ()
        self.asked.append(fun)
        self.environments.append(kwarg)
        if not isinstance(fun, list):
            for minion, returned in self._returns(tgt, fun, arg, kwarg):
                refusal = self._answer(f"ERROR: {OTHER_CODE}")
                yield {minion: refusal if minion in differing else returned}

    def _everything(self, minion, sls, **environment):
        """Where no cluster runs yet."""
        fitness = self.functions["cmha_host.fitness"](minion, **environment)
        if not isinstance(fitness, dict):
            return fitness
        unseen = dict.fromkeys(("to_do", "files", "pending", "health"))
        return {"fitness": fitness, **unseen, "spent": 0}

    def _returns(self, tgt, fun, arg, kwarg):
        for minion in tgt:
            if minion in self.answering:
                yield minion, self._answer(self.functions[fun](minion, *arg, **kwarg))

    @staticmethod
    def _answer(value):
        return {"ret": value, "retcode": int(str(value).startswith("ERROR"))}


def shown(pillar):
    """What Salt makes of a minion's pillar; a text is the error for which it doesn't render."""
    if isinstance(pillar, str):
        return {"_errors": [pillar]}
    return {} if pillar is None else {"cmha": pillar}


def _not_called(*_, **__):
    pytest.fail("this action must not be begun")


KINDS = ("beacons", "modules", "output", "runners", "states", "utils")


@pytest.fixture
def master_of(load_file, formula, monkeypatch, tmp_path):
    """The runner on a master that knows ``pillars`` (minion id to pillar) and hears ``answering``. What
    its ``utils`` would do beside looking may be replaced."""

    memory = {}

    def with_pillars(
        pillars,
        answering=None,
        utils=None,
        environments=("base",),
        configured=None,
        *,
        forgotten=(),
        unrendered=(),
        known=MappingProxyType({}),
        modules=None,
        **functions,
    ):
        digest = {"cmha_host.digest": lambda minion: cmha_site.digest(pillars[minion])}
        hosts = Hosts(pillars if answering is None else answering, {**digest, **functions})
        synced, compiled, read = [], [], []

        class Kept:
            """What Salt has kept of minions."""

            def __init__(self, minions, kind, *, opts, grains_fallback, pillar_fallback):
                assert not grains_fallback and not pillar_fallback  # nobody is asked
                assert (minions, kind) == ("*", "glob") or kind == "list"
                self.minions = list(pillars) if kind == "glob" else minions
                self.opts = opts

            def get_minion_grains(self):
                return {minion: kept(minion, self.opts)[1] or {} for minion in self.minions}

            def get_minion_pillar(self):
                return {minion: kept(minion, self.opts)[2] or {} for minion in self.minions}

        def kept(minion, opts):
            assert opts["cachedir"] == str(tmp_path)
            if minion not in pillars:
                return minion, None, None
            pillar = (
                {} if pillars[minion] is None else {"cmha": {"pairs": {}, **known.get(minion, {})}}
            )
            if minion in unrendered:
                pillar = shown("it didn't render")
            # nothing is {} in Salt 3008, and None in 3006
            return (minion, {}, {}) if minion in forgotten else (minion, {"id": minion}, pillar)

        class Pillar:
            """Salt's compiler of pillars."""

            def __init__(self, opts, grains, minion, saltenv, *, pillarenv):
                # Salt merges that into what it compiles
                assert opts["pillar"] == {}
                of = {"saltenv": saltenv, "pillarenv": pillarenv}
                compiled.append({k: v for k, v in of.items() if v not in ("base", None)})
                read.append(minion)
                self.minion = minion

            def compile_pillar(self):
                return shown(pillars.get(self.minion))

        monkeypatch.setattr("salt.pillar.Pillar", Pillar)
        monkeypatch.setattr("salt.utils.master.MasterPillarUtil", Kept)
        monkeypatch.setattr("salt.utils.minions.get_minion_data", kept)
        monkeypatch.setattr("salt.client.get_local_client", lambda mopts: hosts)
        defaults = (formula / "cmha/defaults.yaml").read_text()
        fakes = {
            "master.fileserver.defaults": lambda opts, saltenv: (
                (salt.utils.yaml.safe_load(defaults), f"tables of {saltenv}")
                if saltenv in environments
                else (None, None)
            ),
            "master.fileserver.environments": lambda opts: list(environments),
            "master.fileserver.modules": lambda opts, saltenv: (
                dict.fromkeys(KINDS, ()) | (modules or {})
            ),
            "actions.pair.seen": lambda opts, pairs: ([], {}),
            "master.site_cache.recall": lambda opts: dict(memory),
            "master.site_cache.remember": lambda opts, sites: memory.update(
                {each["site"]: {"at": 0, "site": each} for each in sites}
            ),
            "master.site_cache.forget": lambda opts, name: memory.pop(name, None),
            **dict.fromkeys(("actions.failover.failover", "actions.clean.clean"), _not_called),
            **(utils or {}),
        }
        for name, fake in fakes.items():
            module, _, function = name.rpartition(".")
            monkeypatch.setattr(importlib.import_module(f"_cmha.{module}"), function, fake)
        monkeypatch.setattr(
            "salt.utils.extmods.sync", lambda opts, kind, saltenv: synced.append(saltenv)
        )
        runner = load_file(
            "_runners/cmha.py",
            opts={
                "extension_modules": "/nonexistent",
                "cachedir": str(tmp_path),
                # without it Salt 3006 finds no module, and none afterwards in the same process
                "optimization_order": [0, 1, 2],
                **(configured or {}),
            },
        )
        runner.hosts, runner.synced, runner.compiled, runner.read = hosts, synced, compiled, read
        return runner

    return with_pillars


DEVICE = {"model": "net", "net": {"host": "192.0.2.2", "algorithm": "ffsplit"}}


HOSTS = ("cms1", "cms2", "mgmt1", "mgmt2")


def of(site, prefix=""):
    return {prefix + host: copy.deepcopy(site) for host in HOSTS}


def west():
    return of(site_like("west", "w-"), "w-")


def facts(pure, site):
    """What a fit host answers to ``cmha_host.fitness``."""
    nodes = {
        minion: node["address"]
        for pair in site["pairs"].values()
        for minion, node in pair["nodes"].items()
    }

    def fitness(minion, **changes):
        here = {
            "pillar": pure("pillar.site").digest(site),
            "time": time.time(),
            "nodename": minion,
            "addresses": [nodes[minion]],
            "resolves": {each: [address] for each, address in nodes.items()},
            "service": "x",
        }
        return facts_of_hosts.answer("cmha_host.fitness", **{**here, **changes})

    return fitness


@pytest.fixture
def fitness(pure):
    return facts(pure, SITE)


@pytest.fixture
def both_fit(pure):
    """What fit hosts of two sites answer, of ``SITE`` and of ``west``."""
    east_, west_ = facts(pure, SITE), facts(pure, site_like("west", "w-"))

    def fitness(minion, **changes):
        return (west_ if minion.startswith("w-") else east_)(minion, **changes)

    return {"cmha_host.fitness": fitness}


@pytest.fixture
def noted():
    """Notes what would be done, and to whom."""
    done = []

    def action(name):
        def do(opts, site, pair, *arguments, **options):
            done.append((name, site, pair["pair"], *arguments, *options.values()))
            return {"error": None}

        return do

    names = ("failover", "leave", "rejoin", "clean", "fence")
    return done, {f"actions.{name}.{name}": action(name) for name in names}


GOOD = {"actions.pair.seen": lambda opts, pairs: ([{"health": "good"} for _ in pairs], {})}
