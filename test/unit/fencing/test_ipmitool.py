"""The agents that call ipmitool get no password: its file stands for ipmitool."""

import os
import subprocess

import pytest
from cib_texts import xml
from pillars import IPMI, OF_CMS, PASSWORD, with_

from _cmha.cib import configuration
from _cmha.fencing import passwords
from _cmha.host.configuration import crm_change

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


# --- the BMC's key -------------------------------------------------------------------------------

KEY, KEY_FILE = "0123456789abcdef", f"{FILE}.kg"
WITH_KEY = {**IPMI, "params": {"password": "x", "hexadecimal_kg": KEY}}
TOOL_WITH_KEY = """#!/bin/sh
printf %s "$IPMI_KGKEY" | od -An -v -tx1 | tr -d ' \\n'
printf '%s\\n' '' "$@"
"""


@pytest.mark.parametrize("is_key_in_full", [False, True])
def test_the_agent_is_told_a_file_in_place_of_the_key(site_model, is_key_in_full):
    pillar = with_(OF_CMS, IPMI if is_key_in_full else WITH_KEY)
    if is_key_in_full:
        in_full = {"fence-cms1": {"params": {"hexadecimal_kg": KEY}}}
        pillar["pairs"]["cms"]["pacemaker"] = {"primitives": in_full}
    assert told(site_model, pillar)["hexadecimal_kg"] == KEY_FILE
    files = [each["file"] for each in passwords.passwords(pillar, "cms1")]
    assert os.path.basename(KEY_FILE) in files


@pytest.mark.parametrize(
    "params",
    [
        {"password_script": "/root/say", "hexadecimal_kg": KEY},
        {"password": "x", "hexadecimal_kg": "lrm://"},
        {"password": "x", "hexadecimal_kg": KEY_FILE},
    ],
    ids=["cmha's file doesn't stand for ipmitool", "Pacemaker keeps the key", "an export"],
)
def test_a_key_that_no_file_can_give_stays_as_it_is(params):
    found = passwords.in_files({"f": device(**params)}, {})["f"]["params"]
    assert found["hexadecimal_kg"] == params["hexadecimal_kg"]
    assert "hexadecimal_kg" not in str(passwords.kept("f", "fence_ipmilan", params)[1:])


def call_with_key(tmp_path, key):
    """The key in ipmitool's environment, and its arguments."""
    tool = write(tmp_path / "tool", TOOL_WITH_KEY)
    params = {"password": "x", "hexadecimal_kg": key, "ipmitool_path": tool}
    kept = passwords.kept("f", "fence_ipmilan", params)
    assert all(passwords.is_ours(each["file"], each["content"]) for each in kept)
    program, key_file = (write(tmp_path / each["file"], each["content"]) for each in kept)
    _, (in_environment, *arguments) = run(program, "-P", "", "-y", key_file, "power", "off")
    return in_environment, arguments


@pytest.mark.parametrize("first", range(1, 256, 20))
def test_ipmitool_gets_each_byte_of_the_key_in_its_environment(tmp_path, first):
    key = bytes(range(first, min(first + 20, 256))).hex()
    assert call_with_key(tmp_path, key) == (key, ["-P", "", "power", "off", "-K", "-E"])


@pytest.mark.parametrize(("key", "given"), [("410A0a", "410a0a"), ("410000", "41"), ("0000", "")])
def test_a_key_may_end_in_a_line_break_or_in_zeros(tmp_path, key, given):
    assert call_with_key(tmp_path, key) == (given, ["-P", "", "power", "off", "-K", "-E"])


@pytest.mark.parametrize("key", ["410042", "abc", "41" * 21, "it's"])
def test_a_key_that_no_environment_can_hold_is_left_to_ipmitool(tmp_path, key):
    assert call_with_key(tmp_path, key) == ("", ["-P", "", "power", "off", "-y", key, "-E"])


def test_a_key_that_is_still_in_the_cib_reaches_ipmitool(tmp_path):
    params = {"password": "x", "hexadecimal_kg": KEY, "ipmitool_path": write(tmp_path / "t", TOOL)}
    program = write(tmp_path / "f", passwords.kept("f", "fence_ipmilan", params)[0]["content"])
    assert run(program, "-y", KEY, "power") == (3, ["x", "-y", KEY, "power", "-E"])


def test_the_cib_keeps_its_key_until_both_files_are_written(monkeypatch):
    params = {"password": "x", "hexadecimal_kg": KEY}
    program, key = passwords.kept("fence-cms1", "fence_ipmilan", params)
    old = passwords.kept("fence-cms1", "fence_x", params)[0]["content"]
    declared = device(ipmitool_path=FILE, hexadecimal_kg=KEY_FILE)
    monkeypatch.setattr(crm_change, "__pillar__", {"cmha": with_(OF_CMS, WITH_KEY)})
    monkeypatch.setattr(crm_change, "__grains__", {"id": "cms1"})

    def apply(files):
        monkeypatch.setattr(crm_change, "_read", files.get)
        return crm_change._with_stored_passwords({"primitives": {"fence-cms1": declared}})[
            "primitives"
        ]

    for files in ({FILE: old}, {FILE: old, KEY_FILE: key["content"]}, {FILE: program["content"]}):
        assert apply(files)["fence-cms1"]["params"]["hexadecimal_kg"] == KEY
        assert passwords.is_told(key, {"primitives": apply(files)})
    after = apply({FILE: program["content"], KEY_FILE: key["content"]})
    assert after == {"fence-cms1": declared}
    assert not passwords.is_told(key, {"primitives": after})
