"""A real master and a real minion, which have never synced anything: what the orchestration says."""

import json
import shutil
import subprocess
import sys

import pytest
from pillars import SITE, with_

# As salt-master runs it for a user of salt-api
FOR_A_USER = """
import sys, salt.config, salt.runner
client = salt.runner.RunnerClient(salt.config.master_config(sys.argv[1]))
print(client.cmd("state.orch", ["cmha.orchestrate"], {"user": sys.argv[2]}, print_event=False))
"""


@pytest.fixture(scope="module")
def master(salt_factories, file_root, tmp_path_factory):
    pillar = tmp_path_factory.mktemp("pillar")
    (pillar / "top.sls").write_text("base: {'*': [cmha]}")
    daemon = salt_factories.salt_master_daemon(
        "master",
        overrides={
            "file_roots": {"base": [str(file_root)]},
            "pillar_roots": {"base": [str(pillar)]},
            "open_mode": True,
            # as a hardened master has it
            "renderer_whitelist": ["jinja", "yaml", "gpg"],
            # seconds that a command may take: the first one syncs over 600 files, one by one
            "timeout": 900,
        },
    )
    daemon.pillar = pillar
    with daemon.started():
        yield daemon


@pytest.fixture(scope="module")
def minion(master):
    daemon = master.salt_minion_daemon("cms1")
    with daemon.started():
        yield daemon


@pytest.fixture
def orchestrate(master, minion):
    """Runs the orchestration with a site's pillar; its failing states' names, and all it printed."""

    def run(site, theirs=None, **told):
        """``theirs``: what else stands in the pillar of all; ``told``: what the orchestration is told."""
        (master.pillar / "cmha.sls").write_text(json.dumps({"cmha": site, **(theirs or {})}))
        answer = master.salt_cli().run("saltutil.refresh_pillar", "wait=True", minion_tgt="cms1")
        assert answer.data is True
        done = master.salt_run_cli().run("state.orch", "cmha.orchestrate", **told)
        states = next(iter(done.data["data"].values()))
        assert isinstance(states, dict), states
        failed = [state["name"] for state in states.values() if state["result"] is False]
        return done.returncode, failed, done.stdout + done.stderr

    return run


def test_a_wrong_pillar_is_one_line(orchestrate):
    code, failed, printed = orchestrate(with_("pairs:cms:role", "sever"))
    assert code != 0
    assert failed == [
        "site east: pillar cmha:pairs:cms:role: is 'sever', but must be server or agent; did you mean server?"
    ]
    assert '"code": "pillar-invalid"' in printed and '"advice": "did you mean server?"' in printed
    assert "Traceback" not in printed


def test_a_site_whose_hosts_are_not_all_enrolled_is_not_begun(orchestrate):
    code, failed, printed = orchestrate(SITE)
    assert code != 0
    (line,) = failed
    assert line.startswith("site east: cms2 is listed in pair cms, but its own pillar has no cmha")
    assert "Traceback" not in printed


def test_the_orchestration_runs_by_sudo(master, orchestrate):
    _, (line,), _ = orchestrate(SITE, env={**master.salt_run_cli().environ, "SUDO_USER": "ann"})
    assert line.startswith("site east: cms2 is listed in pair cms")


def test_the_orchestration_does_not_become_the_user_who_called_it(master, minion):
    """The user nobody can read neither the master's keys nor its cache."""
    (master.pillar / "cmha.sls").write_text(json.dumps({"cmha": SITE}))
    command = [sys.executable, "-c", FOR_A_USER, master.config_file, "nobody"]
    done = subprocess.run(command, capture_output=True, text=True, timeout=900, check=True)
    assert "site east: cms2 is listed in pair cms" in done.stdout


def test_what_belongs_under_cmha_only_is_no_orchestration_of_all(orchestrate):
    for typed, where in (
        ({"sites": ["east"]}, "sites"),
        ({"only_sites": "east"}, "only_sites"),
        # the master's own pillar has it, too
        ({"cmha": {"site": "east"}}, "cmha"),
    ):
        _, _, printed = orchestrate(SITE, pillar=typed)
        assert (
            f"{where}: isn't valid here: options of the orchestration belong under cmha_only"
            in printed
        )
    _, failed, printed = orchestrate(SITE, theirs={"sites": ["nginx"]})
    assert "isn't valid here" not in printed
    assert failed[0].startswith("site east: cms2 is listed in pair cms")


def test_a_test_run_reads_the_site_that_was_typed(orchestrate):
    """Salt 3008 masks the texts in pillar."""
    _, _, printed = orchestrate(SITE, pillar={"cmha_only": {"sites": ["north"]}}, test=True)
    assert "no minion's pillar names the site north" in printed


def test_no_site_at_all(master, orchestrate):
    code, failed, _ = orchestrate({})
    assert code != 0
    assert failed[0].startswith("no minion's pillar has cmha:pairs; assign the site's pillar")


def test_the_orchestration_needs_no_sync_before(master, orchestrate):
    shutil.rmtree(f"{master.config['extension_modules']}/runners", ignore_errors=True)
    _, failed, _ = orchestrate(with_("site", 7))
    assert failed[0].startswith("site 7: pillar cmha:site: YAML reads this name as 7, not as text")


def test_a_change_of_the_formula_counts_at_once(file_root, orchestrate):
    """Also what the first question has imported before anything is synced."""
    assert orchestrate({})[1][0].startswith("no minion's pillar")
    source = file_root / "_utils/_cmha/master/discovery.py"
    before = source.read_text()
    source.write_text(before.replace("no minion's pillar", "nobody's pillar"))
    try:
        assert orchestrate({})[1][0].startswith("nobody's pillar")
    finally:
        source.write_text(before)
