"""docs/examples/pillar/production.sls, filled in with the commands of docs/install.md."""

from __future__ import annotations

import shutil
import subprocess
from collections.abc import Iterator
from typing import Any

import pytest
import recipes
import yaml
from facts import answer
from salt.renderers import gpg

from _cmha.checks import preflight
from _cmha.corosync import authkey
from _cmha.pillar import api_login, corosync_settings

FENCE_PASSWORD, API_PASSWORD = "the fencer's: #1", "0815"


@pytest.fixture(scope="module")
def pillar(tmp_path_factory: pytest.TempPathFactory) -> Iterator[dict[str, Any]]:
    """As the hosts get it from Salt's renderer."""
    if not shutil.which("gpg"):
        pytest.skip("needs gpg")
    commands, text = recipes.production()
    assert text.startswith("#!yaml|gpg\n")
    home = tmp_path_factory.mktemp("g")  # an agent's socket has a short path
    home.chmod(0o700)
    generate, encrypt, keygen = (each.replace("/etc/salt/gpgkeys", str(home)) for each in commands)
    try:
        _type(generate)
        recipient = keygen.removeprefix("salt-run cmha.keygen gpg=")
        printed = yaml.safe_load(authkey.made(recipient=recipient, gnupghome=str(home)))
        messages = [
            _type(encrypt, f"{FENCE_PASSWORD}\n"),
            _type(encrypt, f"{API_PASSWORD}\n"),
            printed["cmha"]["corosync"]["authkey"],
        ]
        pasted = recipes.paste(text, messages)
        with pytest.MonkeyPatch.context() as patch:
            patch.setattr(gpg, "_get_key_dir", lambda: str(home))
            patch.setattr(gpg, "__opts__", {}, raising=False)
            patch.setattr(gpg, "__salt__", {}, raising=False)
            yield gpg.render(yaml.safe_load(pasted))["cmha"]
    finally:
        subprocess.run(["gpgconf", "--homedir", home, "--kill", "all"], check=False)


def _type(command: str, typed: str = "") -> str:
    return subprocess.check_output(["sh", "-c", command], input=typed, text=True)


def _ready_hosts(pair: dict[str, Any], firewall: str) -> dict[str, Any]:
    """What hosts answer that have nothing wrong of their own, so that each finding is one of pillar."""
    return {
        node["id"]: answer(
            "cmha_host.fitness",
            pillar="0f",
            time=0.0,
            corosync="3.1.7",
            pacemaker="2.1.5",
            nodename=node["name"],
            addresses=node["addresses"],
            resolves={each["name"]: each["addresses"] for each in pair["nodes"]},
            authenticated=corosync_settings.for_version(pair, 3)["authenticated"],
            firewall=firewall,
            fence_devices=[],
        )
        for node in pair["nodes"]
    }


def test_the_secrets_arrive_as_they_were_typed(pillar: dict[str, Any], cmha_site: Any) -> None:
    login = api_login.read(pillar)
    assert login
    assert login.password == API_PASSWORD
    assert pillar["fencing"]["params"]["password"] == FENCE_PASSWORD
    assert len(cmha_site.authkey(pillar, "cms1.example.com")) == 256


@pytest.mark.parametrize("firewall", ["iptables", "firewalld"])
def test_preflight_has_no_error_and_no_warning(
    pillar: dict[str, Any], site_model: Any, firewall: str
) -> None:
    pairs = site_model(pillar)["pairs"]
    assert [pair["clients"]["port"] for pair in pairs] == [7180, 9000]
    for pair in pairs:
        assert preflight.judge(pair, _ready_hosts(pair, firewall), "0f", 0.0, 0.0) == ([], [])


def test_preflight_warns_of_the_guides_settings_on_the_same_hosts(site_model: Any) -> None:
    pair = site_model(recipes.pillar("guide")["cmha"])["pairs"][0]
    _, warnings = preflight.judge(pair, _ready_hosts(pair, "iptables"), "0f", 0.0, 0.0)
    assert {each.code for each in warnings} == {"no-authentication", "no-fencing"}


def test_preflight_has_no_warning_for_the_readmes_pillar(site_model: Any) -> None:
    for pair in site_model(recipes.readme()["cmha"])["pairs"]:
        assert preflight.judge(pair, _ready_hosts(pair, "iptables"), "0f", 0.0, 0.0) == ([], [])
