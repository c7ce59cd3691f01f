"""The last release takes over fence devices that have a wrapper, as the changelog's way back has it."""

import json
import subprocess
import sys

import pytest
import releases
from pillars import with_

from _cmha.cib import configuration
from _cmha.fencing import passwords

AWS, IPMI = "stonith:fence_aws", "stonith:fence_ipmilan"
# What its orchestration does: it deletes those of its files that no device's own params name, and then
# changes the CIB
ORCHESTRATE = """
import json, sys
from _cmha.cib import configuration
from _cmha.fencing import passwords
cib, files, sections = json.load(sys.stdin)
in_use = passwords.in_use(configuration.model(cib, ["primitives"])["primitives"])
deleted = [name for name in files if passwords.is_ours(name, files[name]) and name not in in_use]
primitives = passwords.in_files(sections["primitives"], sections.get("templates", {}))
after = configuration.difference(cib, {**sections, "primitives": primitives})["xml"]
json.dump([deleted, after], sys.stdout)
"""


@pytest.fixture(scope="module")
def released(tmp_path_factory):
    return releases.unpack_utils(releases.LAST, tmp_path_factory.mktemp("released"))


def device(agent, **params):
    return {"primitives": {"pdu": {"agent": agent, "params": params}}}


def with_template(agent, in_template, in_device):
    templates = {"t": {"agent": agent, "params": in_template}}
    return {"templates": templates, **device("@t", **in_device)}


def with_set(secrets):
    login = {"score": "1", "values": secrets}
    return {"primitives": {"pdu": {"agent": AWS, "params_sets": {"login": login}}}}


@pytest.mark.parametrize(
    "sections",
    [
        device(AWS, secret_key="s3cr3t", plug="1"),
        device("stonith:external/riloe", ilo_password="s3cr3t"),
        with_template(AWS, {"region": "north"}, {"secret_key": "s3cr3t"}),
        with_template(AWS, {"secret_key": "s3cr3t"}, {"plug": "1"}),
        with_template(IPMI, {"password": "s3cr3t", "hexadecimal_kg": "6b"}, {"ip": "192.0.2.1"}),
        with_set({"secret_key": "s3cr3t"}),
    ],
)
def test_a_device_keeps_its_files_until_it_has_its_agent_and_its_secret_back(
    released, site_model, sections
):
    pillar = with_("pairs:cms:pacemaker", sections)
    model = site_model(pillar)["pairs"][0]["pacemaker"]
    declared = {key: {name: model[key][name] for name in sections[key]} for key in sections}
    cib = configuration.difference(configuration.empty(), declared)["xml"]
    assert "fence_cmha-" in cib
    kept = passwords.passwords(pillar, "cms1")
    files = {each["file"]: each["content"] for each in kept if "/" not in each["file"]}
    assert all(passwords.is_ours(*each) for each in files.items())
    command, given = [sys.executable, "-c", ORCHESTRATE], json.dumps([cib, files, sections])
    deleted, after = json.loads(
        subprocess.check_output(command, cwd=released, input=given, text=True)
    )
    assert deleted == []
    assert ("fence_cmha-" in after, "/etc/cmha" in after) == (False, False)
    assert configuration.difference(after, sections)["changes"] == {}
