"""A real master and real minions: a change of the library alone reaches running processes by a sync, and
a formula in an environment of its own reaches only the minions that the top file names there."""

import json
import time
from pathlib import Path

import pytest
import served

SECONDS = 900  # a first sync fetches over 600 files, one by one
LIBRARY = "_utils/_cmha/util/versions.py"

# Added to the formula's own files, which import the package as they always do
EDITION = """
from _cmha.util import versions as of_this_test

def edition():
    return of_this_test.EDITION

def write_edition(path):
    with open(path, "w") as file:
        file.write(edition())
"""
BEACON = """
def validate(config):
    return True, ""

def beacon(config):
    write_edition(config[0]["path"])
    return []
"""


def append(path, text):
    path.write_text(path.read_text() + text)


@pytest.fixture(scope="module")
def home(tmp_path_factory):
    home = tmp_path_factory.mktemp("new_code")
    formula = served.copy_to(home / "formula")
    append(formula / LIBRARY, "\nEDITION = 'first'\n")
    append(formula / "_modules/cmha.py", EDITION)
    append(formula / "_runners/cmha.py", EDITION)
    append(formula / "_beacons/cmha_alerts.py", EDITION + BEACON)
    (home / "base").mkdir()
    (home / "base/web.sls").write_text("web: test.nop")
    (formula / "pair.sls").write_text("pair: test.nop")
    (home / "base/top.sls").write_text("{base: {'*': [web]}, cmha: {'cms*': [pair]}}")
    reaction = {"write": {"runner.cmha.write_edition": [{"path": str(home / "of_reactor")}]}}
    (home / "reaction.sls").write_text(json.dumps(reaction))
    return home


@pytest.fixture(scope="module")
def master(salt_factories, home):
    settings = {
        "file_roots": {"base": [str(home / "base")], "cmha": [str(home / "formula")]},
        "reactor": [{"edition": [str(home / "reaction.sls")]}],
        "reactor_refresh_interval": 1,  # for so long Salt keeps the runners that it has loaded
        "open_mode": True,
        "timeout": SECONDS,
    }
    with salt_factories.salt_master_daemon("new-code", overrides=settings).started() as daemon:
        yield daemon


@pytest.fixture
def change(home, request):
    """Changes one file of the library, and returns the new edition."""

    def changed():
        append(home / "formula" / LIBRARY, f"EDITION = {request.node.name!r}\n")
        return request.node.name

    return changed


def ask(master, minion, *words):
    answer = master.salt_cli().run(*words, minion_tgt=minion.id)
    assert answer.returncode == 0, answer
    return answer.data


def wait_for(what, is_so):
    deadline = time.monotonic() + SECONDS
    while not is_so():
        assert time.monotonic() < deadline, what
        time.sleep(0.2)


def text_of(path):
    return path.read_text() if path.exists() else ""


@pytest.mark.parametrize("multiprocessing", [True, False])
def test_a_minion_and_its_beacon(master, home, change, multiprocessing):
    noted = home / f"of_beacon_{multiprocessing}"
    settings = {
        "multiprocessing": multiprocessing,
        "beacons": {"cmha_alerts": [{"path": str(noted)}, {"interval": 1}]},
    }
    with master.salt_minion_daemon(f"cms-{multiprocessing}", overrides=settings).started() as cms:
        ask(master, cms, "saltutil.sync_all")
        wait_for("the beacon runs", lambda: text_of(noted))
        assert ask(master, cms, "cmha.edition") == text_of(noted)
        edition = change()
        synced = ask(master, cms, "saltutil.sync_all")
        assert [name for names in synced.values() for name in names] == [
            "utils._cmha.util.versions"
        ]
        wait_for("the beacon has the new code", lambda: text_of(noted) == edition)
        assert ask(master, cms, "cmha.edition") == edition


def test_a_runner_of_the_reactor(master, home, change):
    def run(*words):
        assert master.salt_run_cli().run(*words).returncode == 0

    def reacts_with(edition):
        run("event.send", "edition")
        return text_of(home / "of_reactor") == edition

    for suffix in ("a", "bb"):
        edition = change() + suffix
        append(home / "formula" / LIBRARY, f"EDITION += {suffix!r}\n")
        run("saltutil.sync_all", "saltenv=cmha")
        wait_for(f"the reactor has {edition}", lambda edition=edition: reacts_with(edition))


def test_a_minion_outside_the_formulas_environment_gets_nothing_of_it(master):
    with master.salt_minion_daemon("web1").started() as web:
        assert len(ask(master, web, "state.highstate")) == 1
        assert not any(ask(master, web, "saltutil.sync_all").values())
        assert not list(Path(web.config["extension_modules"]).rglob("*.py"))
