"""A real master with gitfs and two real minions. The master's workers lose each race for a directory of
gitfs's cache, see test/support/gitfs_race."""

import json
import os
import shutil
import subprocess
from pathlib import Path

import pytest
import salt.config
import served

from _cmha.master import batching, fileserver, gate
from _cmha.master.client import Master
from _cmha.util import code_digest, salt_internals

HOSTS = ["cms1", "cms2"]
SECONDS = 900  # a first sync fetches over 600 files, one by one
FILES = served.REPO / "cmha/files"


def commit(repository, branch):
    who = ("-c", "user.name=x", "-c", "user.email=x@example.net")
    for words in (f"init --initial-branch={branch}", "add --force .", "commit --message=cmha"):
        command = ("git", *who, *words.split())
        subprocess.run(command, cwd=repository, check=True, capture_output=True)


def add_state(formula, name, sources):
    """A state file that installs these files of the formula in the minion's own cache."""
    states = {
        "{{ opts.cachedir }}/installed/" + source: {
            "file.managed": [{"source": f"salt://cmha/files/{source}"}, {"makedirs": True}]
        }
        for source in sources
    }
    (formula / f"cmha/{name}.sls").write_text(json.dumps(states, indent=1))


def one_file_of_each_directory():
    files = {path.parent: path for path in sorted(FILES.rglob("*")) if path.is_file()}
    return [str(path.relative_to(FILES)) for path in files.values()]


@pytest.fixture(scope="module")
def repositories(tmp_path_factory):
    """The environment prod has ``whole``; split has ``modules``, and ``states`` at a mountpoint."""
    # the image in which Salt 3006 is tried, where this machine's Python is too new for it, has none
    if shutil.which("git") is None:
        pytest.skip("needs git")
    home = tmp_path_factory.mktemp("repositories")
    add_state(served.copy_to(home / "whole"), "probe", one_file_of_each_directory())
    shutil.copytree(home / "whole", home / "modules")
    (home / "modules/cmha").rename(home / "states")
    for name, branch in (("whole", "prod"), ("modules", "split"), ("states", "split")):
        commit(home / name, branch)
    return home


@pytest.fixture(scope="module")
def master(salt_factories, repositories):
    settings = {
        "fileserver_backend": ["roots", "gitfs"],
        "gitfs_provider": "gitpython",
        "gitfs_remotes": [
            f"file://{repositories}/whole",
            f"file://{repositories}/modules",
            {f"file://{repositories}/states": [{"mountpoint": "salt://cmha"}]},
        ],
        "gitfs_update_interval": 10 * SECONDS,  # the tests update it
        "open_mode": True,
        "timeout": SECONDS,
    }
    daemon = salt_factories.salt_master_daemon("gitfs-cache", overrides=settings)
    daemon.environ["PYTHONPATH"] = str(served.REPO / "test/support/gitfs_race")
    with daemon.started(start_timeout=SECONDS):
        assert daemon.salt_run_cli().run("fileserver.update").returncode == 0
        yield daemon


@pytest.fixture(scope="module")
def minions(master):
    first, second = map(master.salt_minion_daemon, HOSTS)
    with first.started(start_timeout=SECONDS), second.started(start_timeout=SECONDS):
        yield first, second


@pytest.fixture
def cache(master):
    """gitfs's cache, cold."""
    cache = Path(master.config["cachedir"], "gitfs")
    for name in ("refs", "hash"):
        shutil.rmtree(cache / name, ignore_errors=True)
    return cache


@pytest.fixture
def opts(master, minions, cache):
    for minion in minions:
        shutil.rmtree(Path(minion.config["cachedir"], "installed"), ignore_errors=True)
    return {**salt.config.master_config(master.config_file), "saltenv": "prod"}


def assert_installed(minions, sources):
    for minion in minions:
        installed = Path(minion.config["cachedir"], "installed")
        found = {name: (installed / name).read_bytes() for name in sources}
        assert found == {name: (FILES / name).read_bytes() for name in sources}


def update_for_minutes(opts, cache, monkeypatch):
    """Each update removes the empty directories that are older than a minute, so one level of them."""
    with monkeypatch.context() as patch, salt_internals.file_server(opts) as files:
        patch.setattr(os.path, "getctime", lambda _: 0)
        for _ in range(5):
            files.update()
    assert not list((cache / "hash/prod").rglob("*.hash.*"))


def test_a_host_that_asks_a_cold_cache_by_itself_loses_the_race(opts):
    found = Master(opts).need(["cms1"], "cp.cache_files", ["salt://cmha/files/alert.sh"], "prod")
    assert found == {"cms1": [False]}


def test_the_first_sync_brings_the_whole_library_also_after_updates(
    opts, minions, cache, monkeypatch
):
    for minion in minions:
        shutil.rmtree(minion.config["extension_modules"], ignore_errors=True)
    with gate.opened() as opened:
        digest, _ = opened.read_served(opts)
        update_for_minutes(opts, cache, monkeypatch)
        Master(opts).ask(HOSTS, "cmha_host.code")
    for minion in minions:
        assert code_digest.synced(minion.config["extension_modules"]) == digest


@pytest.mark.parametrize("saltenv", ["prod", "split"])
def test_hosts_get_the_first_file_of_each_directory(opts, minions, saltenv):
    with gate.opened():
        Master({**opts, "saltenv": saltenv}).apply(HOSTS, "cmha.probe")
    assert_installed(minions, one_file_of_each_directory())


def test_sites_in_threads_get_their_files(opts, minions):
    sites = {"east": ["cms1"], "west": ["cms2"]}
    with gate.opened():
        batching.each(opts, None, sites, lambda _, hosts: Master(opts).apply(hosts, "cmha.probe"))
    assert_installed(minions, one_file_of_each_directory())


def test_hosts_get_their_files_minutes_after_a_command_began(opts, minions, cache, monkeypatch):
    with gate.opened():
        Master(opts).need(HOSTS, "cmha_host.code")
        update_for_minutes(opts, cache, monkeypatch)
        Master(opts).apply(HOSTS, "cmha.probe")
    assert_installed(minions, one_file_of_each_directory())


def test_hosts_get_the_new_directory_of_a_commit(opts, minions, repositories):
    gate.Gate().read_served(opts)
    whole = repositories / "whole"
    (whole / "cmha/files/new").mkdir()
    (whole / "cmha/files/new/file").write_text("new")
    add_state(whole, "new", ["new/file"])
    commit(whole, "prod")
    with salt_internals.file_server(opts) as files:
        files.update()
        files.clear_file_list_cache({"saltenv": None})
    with gate.opened():
        Master(opts).apply(HOSTS, "cmha.new")
    for minion in minions:
        assert Path(minion.config["cachedir"], "installed/new/file").read_text() == "new"


def test_no_worker_has_to_write_a_file_that_another_may_be_serving(opts, cache):
    gate.Gate().read_served(opts)
    for name in one_file_of_each_directory():
        assert (cache / "refs/prod/cmha/files" / name).read_bytes() == (FILES / name).read_bytes()


def test_a_command_survives_another_that_makes_each_directory_first(opts, cache, monkeypatch):
    mkdir = os.mkdir

    def second(path, *arguments):
        mkdir(path, *arguments)
        if any(Path(path).is_relative_to(cache / part) for part in ("refs", "hash")):
            raise FileExistsError(path)

    monkeypatch.setattr(os, "mkdir", second)
    assert all(fileserver.defaults(opts, "prod"))
    assert gate.Gate().read_served(opts) == fileserver.code(opts)


def test_an_environment_that_is_a_path_makes_nothing_outside_the_cache(opts, tmp_path):
    for saltenv in (str(tmp_path / "absolute"), "../" * 20 + str(tmp_path / "relative")):
        salt_internals.keep_gitfs_directories(opts, saltenv, ["cmha/defaults.yaml"])
    assert not list(tmp_path.iterdir())
