"""Today's healer and that of the last release read and judge each other's surveys."""
# ruff: noqa: F811 (the fixture is imported)

import json
import os
import subprocess
import sys

import pytest
import releases
from cloudera_host import DRIVER, world  # noqa: F401 (a fixture)

# Keeps each attribute in a file, and prints it as that of the node a
ATTRD_UPDATER = """#!/bin/sh
case $1 in
    --private) printf %s "$5" >"$0.$3" ;;
    --query) printf 'name="%s" host="a" value="%s"\\n' "$4" "$(cat "$0.$4")" ;;
esac
"""
HEALER = """
import json, sys
from _cmha.checks import heal_check, heal_memory
from _cmha.host.actions import heal_tools
own = json.load(sys.stdin)
if sys.argv[1] == "active":
    heal_tools.send_survey(7, heal_check.for_peer(own, []))
else:
    cluster = heal_memory.Cluster(here="b", peer="a", seconds=90, active=["a"])
    check = heal_check.judge("server", (), cluster, own, heal_tools.read_survey("a", 7))
    print(*(fault.code for fault in check.faults))
"""


@pytest.fixture
def surveys(formula, world):
    """By release, those of a healthy pair's two hosts."""
    world.status("server", [lambda active, _: active.serve()])
    stored = (formula / f"test/data/released/surveys-{releases.LAST}.json").read_text()
    released = json.loads(stored.replace("db:3306", world.needs["a"]["reach"]["to"]))
    today = {
        part: {**released[part], "needs": world.needs[host]}
        for part, host in (("active", "a"), ("standby", "b"))
    }
    return {"released": released, "today": today}


@pytest.fixture
def healer(formula, tmp_path, surveys):
    """Has a release's code play the active host or the standby. Returns the codes of what it has found."""
    libraries = {
        "released": releases.unpack_utils(releases.LAST, tmp_path),
        "today": formula / "_utils",
    }
    (tmp_path / "attrd_updater").write_text(ATTRD_UPDATER)
    (tmp_path / "attrd_updater").chmod(0o755)

    def play(release, part):
        return subprocess.check_output(
            [sys.executable, "-c", HEALER, part],
            input=json.dumps(surveys[release][part]),
            text=True,
            cwd=libraries[release],
            env={**os.environ, "PATH": f"{tmp_path}:{os.environ['PATH']}"},
        ).split()

    return play


@pytest.mark.parametrize(("active", "standby"), [("released", "today"), ("today", "released")])
def test_a_standby_is_fit_until_it_lacks_the_driver_of_its_peer(healer, surveys, active, standby):
    healer(active, "active")
    assert healer(standby, "standby") == []
    missing = {"path": DRIVER, "fault": "is missing", "loads": False}
    surveys[standby]["standby"]["needs"]["server"]["driver"].update(missing)
    assert healer(standby, "standby") == ["jdbc-driver-missing"]
