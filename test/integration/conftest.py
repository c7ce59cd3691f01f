"""Pacemaker's own tools and crmsh, unpacked but not installed, on a CIB in a file."""

import functools
import os
import shutil
import subprocess
import tempfile
from pathlib import Path

import host_library
import pytest
import salt.config
import salt.loader
import salt.utils.path
from cib_files import CibFile

FORMULA = Path(__file__).resolve().parents[2]


@pytest.fixture(scope="session")
def salt_factories_default_root_dir(request):
    """One for each process: salt-factories picks a daemon's directory without a lock, so two processes may
    give two minions the same. Not below ``tmp_path``, which is too long for Salt's sockets."""
    root = Path(tempfile.mkdtemp(prefix="cmha-salt-"))
    yield root
    if not request.session.testsfailed:  # else the daemons' logs say why
        shutil.rmtree(root)


@pytest.fixture(scope="session")
def pacemaker_tools():
    """The directory that holds the tools."""
    return _tools()


@pytest.fixture(scope="session")
def pacemaker_3_tools():
    """The directory that holds Pacemaker 3's own tools, of Debian 13."""
    return _tools("--suite", "trixie")


def _tools(*options):
    found = subprocess.run(
        [FORMULA / "test/tools/pacemaker-tools", *options],
        capture_output=True,
        text=True,
        check=False,
    )
    if found.returncode != 0:
        why = found.stderr.strip().splitlines() or ["no reason given"]
        pytest.skip(f"needs Pacemaker's tools from Debian's packages: {why[-1]}")
    return found.stdout.strip()


@pytest.fixture
def cib_file(pacemaker_tools, tmp_path, monkeypatch):
    monkeypatch.setenv("PATH", f"{pacemaker_tools}:{os.environ['PATH']}")
    monkeypatch.setenv("CIB_file", str(tmp_path / "cib.xml"))
    return CibFile(tmp_path / "cib.xml")


@pytest.fixture
def another_cib_file(cib_file, tmp_path):
    return CibFile(tmp_path / "another.xml")


@pytest.fixture(scope="session")
def corosync_conf(pure):
    """The corosync.conf that a node of a pair gets, fitted to its Corosync."""
    text = pure("corosync.render").text
    return lambda cmha, node: text({**cmha, "site": "east", "node": node})


@pytest.fixture
def cib(pure):
    return pure("cib.configuration")


@pytest.fixture(scope="session")
def minion_opts(tmp_path_factory):
    home = tmp_path_factory.mktemp("minion")
    opts = salt.config.minion_config(None)
    opts.update(
        id="cms1",
        file_client="local",
        cachedir=str(home / "cache"),
        extension_modules=str(home / "extmods"),
        module_dirs=[str(FORMULA / "_modules")],
        utils_dirs=[str(FORMULA / "_utils")],
        states_dirs=[str(FORMULA / "_states")],
    )
    opts["grains"] = {
        "id": "cms1",
        "kernel": "Linux",
        "os": "Debian",
        "os_family": "Debian",
        "osrelease": "12",
        "osmajorrelease": 12,
    }
    return opts


@pytest.fixture(scope="session")
def salt_utils(minion_opts):
    return salt.loader.utils(minion_opts)


@pytest.fixture(scope="session")
def salt_modules(minion_opts, salt_utils):
    """Execution modules as Salt's own loader gives them to a minion."""
    return salt.loader.minion_mods(minion_opts, utils=salt_utils)


@pytest.fixture(scope="session")
def library(salt_modules):
    """Calls a function of the host's side, as ``crm_forecast.survival``, with what Salt's loader gives."""
    return functools.partial(salt_modules.run, host_library.call)


@pytest.fixture
def replaced(host_file, monkeypatch):
    """Puts another function in the place of one of the host's side, as ``crm.status``."""

    def replace(name, function):
        module, _, name = name.partition(".")
        place = host_file(module).removesuffix(".py").replace("/", ".")
        monkeypatch.setattr(f"_cmha.{place}.{name}", function)

    return replace


@pytest.fixture
def salt_states(minion_opts, salt_utils, salt_modules):
    serializers = salt.loader.serializers(minion_opts)
    return salt.loader.states(minion_opts, salt_modules, salt_utils, serializers)


@pytest.fixture
def no_programs(monkeypatch, tmp_path):
    """Whatever this machine has installed is no matter. Salt also looks where PATH doesn't say."""
    monkeypatch.setenv("PATH", str(tmp_path))
    monkeypatch.setattr(salt.utils.path, "which", shutil.which)
