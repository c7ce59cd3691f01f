"""The agents that call ipmitool get no password: its file stands for ipmitool."""

import subprocess

import pytest
from cib_texts import xml
from pillars import IPMI, OF_CMS, PASSWORD, with_

from _cmha.cib import configuration
from _cmha.fencing import passwords

FILE = "/etc/cmha/fencing/fence-cms1"
TOOL = '#!/bin/sh\nprintf "%s\\n" "$IPMITOOL_PASSWORD" "$@"\nexit 3\n'


def write(path, content):
    path.write_text(content)
    path.chmod(0o700)
    return str(path)


def run(*command):
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    return done.returncode, done.stdout.splitlines()


def told(site_model, pillar):
    return site_model(pillar)["pairs"][0]["pacemaker"]["primitives"]["fence-cms1"]["params"]


@pytest.mark.parametrize("name", ["password", "passwd"])
@pytest.mark.parametrize("agent", ["fence_ipmilan", "fence_idrac", "stonith:fence_ilo5"])
def test_the_agent_is_told_no_password(site_model, agent, name):
    params = told(site_model, with_(OF_CMS, {**IPMI, "agent": agent, "params": {name: "x"}}))
    assert params["ipmitool_path"] == FILE
    assert [each for each in params if "passw" in each] == []


@pytest.mark.parametrize("agent", ["fence_ilo2", "fence_ilo4_ssh", "fence_redfish"])
def test_another_agent_runs_the_file_as_a_script(site_model, agent):
    params = told(site_model, with_(OF_CMS, {**IPMI, "agent": agent}))
    assert (params["password_script"], "ipmitool_path" in params) == (FILE, False)


@pytest.mark.parametrize("password", [PASSWORD, "it's", "-n", ' ä "$x" \\n', "ends in a blank "])
def test_ipmitool_gets_the_password_in_its_environment(tmp_path, password):
    params = {"password": password, "ipmitool_path": write(tmp_path / "it's a tool", TOOL)}
    (kept,) = passwords.kept("x", "fence_ipmilan", params)
    program = write(tmp_path / "program", kept["content"])
    assert run(program, "-P", "", "a b") == (3, [password.rstrip(), "-P", "", "a b", "-E"])
    assert run(program) == (0, [password])
    assert passwords.is_ours(kept["file"], kept["content"])


@pytest.mark.parametrize(
    ("own", "called"), [("/opt/tool", "/opt/tool"), (FILE, "/usr/bin/ipmitool")]
)
def test_an_ipmitool_of_the_sites_own_is_called_by_the_file(site_model, own, called):
    pillar = with_(OF_CMS, IPMI)
    in_full = {"fence-cms1": {"params": {"ipmitool_path": own}}}
    pillar["pairs"]["cms"]["pacemaker"] = {"primitives": in_full}
    assert told(site_model, pillar)["ipmitool_path"] == FILE
    assert f"exec {called} " in passwords.passwords(pillar, "cms1")[0]["content"]


def test_an_exported_device_without_a_password_keeps_its_script():
    primitives = {"f": {"agent": "stonith:fence_ipmilan", "params": {"password_script": FILE}}}
    assert passwords.in_files(primitives, {}) == primitives


def device(**params):
    return {"agent": "stonith:fence_ipmilan", "params": params}


@pytest.mark.parametrize(
    ("before", "after"),
    [
        ({"password_script": FILE}, {"ipmitool_path": FILE}),
        ({"password": "x"}, {"ipmitool_path": FILE}),
        ({"ipmitool_path": FILE}, {"password_script": "/root/say"}),
    ],
)
def test_a_device_has_one_way_to_its_password(before, after):
    cib = xml()
    for params in (before, after):
        cib = configuration.difference(cib, {"primitives": {"f": device(**params)}})["xml"]
    assert configuration.model(cib)["primitives"]["f"]["params"] == after


def test_a_file_of_an_earlier_release_stays_a_script_until_it_is_rewritten():
    old, new = (
        passwords.kept("f", agent, {"password": "x"})[0]["content"]
        for agent in ("fence_x", "fence_ipmilan")
    )
    declared = device(ipmitool_path=FILE)
    assert passwords.as_script(declared, lambda _: old) == device(password_script=FILE)
    assert passwords.as_script(declared, lambda _: new) == declared
    assert passwords.is_same_password(old, new)
