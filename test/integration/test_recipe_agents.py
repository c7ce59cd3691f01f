"""The state of docs/one-server.md that points agents at the balancer, applied by a real Salt."""

import copy
import gc
import os

import one_server_page as page
import pytest
import salt.loader
from pillars import SITE

CONFIG = """[General]
# Hostname of the CM server.
# server_host=cms1
{}

# Port that the CM server is listening on.
server_port=7182
"""


@pytest.fixture
def apply(minion_opts, tmp_path, monkeypatch):
    """On a host with this config.ini, or none. Gives the file afterwards, and what systemctl was asked."""
    config, calls, systemctl = (tmp_path / name for name in ("config.ini", "calls", "systemctl"))
    calls.touch()
    systemctl.write_text(f'#!/bin/sh\n[ "$1" = --version ] || echo "$*" >>{calls}\n')
    systemctl.chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    state = page.AGENTS_STATE.replace("/etc/cloudera-scm-agent", str(tmp_path))
    (tmp_path / "agents.sls").write_text(state)

    def on_host(host, text):
        if text:
            config.write_text(text)
        opts = copy.deepcopy(minion_opts)
        opts.update(id=host, file_roots={"base": [str(tmp_path)]}, cachedir=str(tmp_path / "cache"))
        opts["grains"].update(id=host, shell="/bin/sh")
        # Salt's finalizers import. If one of an earlier test runs while Salt loads a module, that load fails
        gc.collect()
        modules = salt.loader.minion_mods(opts, utils=salt.loader.utils(opts))
        states = modules["state.sls"]("agents", pillar={} if "worker" in host else {"cmha": SITE})
        # without any state, the command salt would fail
        assert {each["result"] for each in states.values()} == {True}, states
        return config.read_text() if config.exists() else None, calls.read_text().splitlines()

    return on_host


@pytest.mark.parametrize(
    ("host", "line"),
    [
        ("worker1", "server_host = CMS2.example.com"),
        ("worker1", "server_host=10.1.0.11"),
        ("cms1.example.com", "server_host=localhost"),
    ],
)
def test_one_line_changes_and_only_a_running_agent_restarts(apply, host, line):
    assert apply(host, CONFIG.format(line)) == (
        CONFIG.format("server_host=cms.example.com"),
        ["try-restart cloudera-scm-agent"],
    )


@pytest.mark.parametrize(
    ("host", "line"),
    [
        ("worker1", "server_host=cms.example.com"),
        ("worker1", "server_host=cms1.west.example.com"),
        ("cms1.west.example.com", "server_host=localhost"),
        ("mgmt1", "server_host=cms1"),
        ("cms2", None),
    ],
)
def test_any_other_host_is_left_alone(apply, host, line):
    text = line and CONFIG.format(line)
    assert apply(host, text) == (text, [])
